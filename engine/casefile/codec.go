package casefile

import (
	"fmt"
	"time"

	"github.com/motcua/motcua/engine/journal"
)

// codec writes fields to canonical bytes, or reads them back. Each group is described
// once for both ways, so that what is written is what is read. Nothing of it leaves
// the stack, and a field that is empty, as most are, costs one comparison.
type codec struct {
	reads bool
	next  uint64 // tag of the field to be read next in this group; 0: none, or it writes
	depth int
	w     journal.Writer
	open  [nested]journal.OpenGroup // the groups being written
	r     [nested]journal.Reader    // of the frame, and of the groups being read
}

// nested is how deep groups stand in each other at most, the frame included.
const nested = 6

// read begins to read a frame.
func (c *codec) read(b []byte) {
	c.reads = true
	c.r[0].Reset(b)
	c.next = c.r[0].NextTag()
}

// fail makes a codec that reads say why the bytes are none.
func (c *codec) fail(format string, args ...any) {
	c.r[c.depth].Fail(fmt.Errorf("%w: "+format, append([]any{journal.ErrNotCanonical}, args...)...))
	c.next = 0
}

// now is the reader of the present group, whose next field is taken.
func (c *codec) now() *journal.Reader { return &c.r[c.depth] }

func str[T ~string](c *codec, tag uint64, v *T) {
	if c.next == tag || *v != "" {
		strOf(c, tag, v)
	}
}

func strOf[T ~string](c *codec, tag uint64, v *T) {
	if !c.reads {
		c.w.Item(tag, string(*v))
		return
	}
	*v = T(c.now().Text(tag))
	c.next = c.now().NextTag()
}

func strs[T ~string](c *codec, tag uint64, list *[]T) {
	for i := range *list { // none when it reads
		c.w.Item(tag, string((*list)[i]))
	}
	for c.next == tag {
		s, _ := c.now().Item(tag)
		*list = append(*list, T(s))
		c.next = c.now().NextTag()
	}
}

// num is for what is never negative.
func num[T ~int | ~int64 | ~uint64](c *codec, tag uint64, v *T) {
	if c.next == tag || *v != 0 {
		numOf(c, tag, v)
	}
}

func numOf[T ~int | ~int64 | ~uint64](c *codec, tag uint64, v *T) {
	if !c.reads {
		c.w.Uint(tag, uint64(*v))
		return
	}
	*v = T(c.now().Uint(tag))
	c.next = c.now().NextTag()
}

// nums is a list of sequence numbers.
func (c *codec) nums(tag uint64, list *[]int64) {
	for _, n := range *list { // none when it reads
		c.w.Uint(tag, uint64(n))
	}
	for c.next == tag {
		var n int64
		numOf(c, tag, &n)
		*list = append(*list, n)
	}
}

func (c *codec) signed(tag uint64, v *int64) {
	if !c.reads {
		c.w.Int(tag, *v)
	} else if c.next == tag {
		*v = c.now().Int(tag)
		c.next = c.now().NextTag()
	}
}

func (c *codec) truth(tag uint64, v *bool) {
	if !c.reads {
		c.w.Bool(tag, *v)
	} else if c.next == tag {
		*v = c.now().Bool(tag)
		c.next = c.now().NextTag()
	}
}

func hash[T ~[32]byte](c *codec, tag uint64, v *T) {
	if !c.reads {
		c.w.Hash(tag, *v)
	} else if c.next == tag {
		*v = T(c.now().Hash(tag))
		c.next = c.now().NextTag()
	}
}

func (c *codec) instant(tag uint64, v *time.Time) {
	if c.next == tag || !c.reads {
		c.instantOf(tag, v)
	}
}

func (c *codec) instantOf(tag uint64, v *time.Time) {
	if !c.reads {
		c.w.Instant(tag, *v)
		return
	}
	*v = c.now().Instant(tag)
	c.next = c.now().NextTag()
}

// begin opens a group; false when the bytes have none. Its fields follow, then end.
func (c *codec) begin(tag uint64) bool { return (c.next == tag || !c.reads) && c.enter(tag) }

func (c *codec) enter(tag uint64) bool {
	if c.reads {
		c.now().ReadGroup(tag, &c.r[c.depth+1])
		c.next = c.r[c.depth+1].NextTag()
	} else {
		c.open[c.depth] = c.w.Begin(tag)
	}
	c.depth++
	return true
}

// end closes an element of a list, which is written even if it is empty.
func (c *codec) end() {
	if c.depth--; !c.reads {
		c.w.End(c.open[c.depth])
		return
	}
	c.now().Fail(c.r[c.depth+1].Done())
	c.next = c.now().NextTag()
}

// endOptional closes a group that is not written when it is empty.
func (c *codec) endOptional() {
	if !c.reads {
		c.depth--
		c.w.EndOptional(c.open[c.depth])
		return
	}
	if c.now().Empty() {
		c.fail("a group is written though empty")
	}
	c.end()
}

// each opens the i-th element of a list of groups, which begins to exist when it is
// read; false after the last.
func each[T any](c *codec, tag uint64, list *[]T, i int) bool {
	if !c.reads {
		return i < len(*list) && c.begin(tag)
	}
	if c.next != tag {
		return false
	}
	*list = append(*list, *new(T))
	return c.begin(tag)
}
