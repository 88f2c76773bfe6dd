package journal

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/motcua/motcua/engine/internal/canonical"
)

// codec writes fields as canonical bytes or reads them back. The methods in encode.go
// describe each group once for both directions, so reader and writer cannot disagree. A
// codec stays on the stack, and an empty field, as most are, costs one comparison.
type codec struct {
	isReading bool
	next      uint64 // tag of the next field to read in this group; 0 at its end and when writing
	depth     int
	w         canonical.Writer
	open      [maxDepth]canonical.OpenGroup // the groups being written
	r         [maxDepth]canonical.Reader    // the frame and the groups being read
}

// maxDepth is the deepest nesting of groups, the frame included.
const maxDepth = 7

func (c *codec) beginReading(b []byte) {
	c.isReading = true
	c.r[0].Reset(b)
	c.next = c.r[0].NextTag()
}

// fail records a decoding error.
func (c *codec) fail(format string, args ...any) {
	c.r[c.depth].Fail(fmt.Errorf("%w: "+format, append([]any{canonical.ErrNotCanonical}, args...)...))
	c.next = 0
}

// reader returns the reader of the current group.
func (c *codec) reader() *canonical.Reader { return &c.r[c.depth] }

// str codes a string. It is split from strOf so that the test for an empty field is inlined;
// the same goes for num, instant and begin.
func str[T ~string](c *codec, tag uint64, v *T) {
	if c.next == tag || *v != "" {
		strOf(c, tag, v)
	}
}

func strOf[T ~string](c *codec, tag uint64, v *T) {
	if !c.isReading {
		c.w.Item(tag, string(*v))
		return
	}
	*v = T(c.reader().Text(tag))
	c.next = c.reader().NextTag()
}

// strs codes a list of strings, by repeating the tag.
func strs[T ~string](c *codec, tag uint64, list *[]T) {
	for i := range *list { // empty when reading
		c.w.Item(tag, string((*list)[i]))
	}

	for c.next == tag { // never when writing
		s, _ := c.reader().Item(tag)
		*list = append(*list, T(s))
		c.next = c.reader().NextTag()
	}
}

// officerIDs codes a list of officers as one text. A space separates their ids, which cannot contain one.
func officerIDs(c *codec, tag uint64, ids *[]string) {
	if c.next == tag || len(*ids) > 0 {
		officerIDsOf(c, tag, ids)
	}
}

func officerIDsOf(c *codec, tag uint64, ids *[]string) {
	if !c.isReading {
		c.w.Item(tag, strings.Join(*ids, " "))
		return
	}
	*ids = strings.Split(c.reader().Text(tag), " ")
	c.next = c.reader().NextTag()
}

// num codes a number that is never negative.
func num[T ~int | ~int64 | ~uint64](c *codec, tag uint64, v *T) {
	if c.next == tag || *v != 0 {
		numOf(c, tag, v)
	}
}

func numOf[T ~int | ~int64 | ~uint64](c *codec, tag uint64, v *T) {
	if !c.isReading {
		c.w.Uint(tag, uint64(*v))
		return
	}
	*v = T(c.reader().Uint(tag))
	c.next = c.reader().NextTag()
}

// nums codes a list of sequence numbers.
func (c *codec) nums(tag uint64, list *[]int64) {
	for _, n := range *list { // empty when reading
		c.w.Uint(tag, uint64(n))
	}

	for c.next == tag { // never when writing
		var n int64
		numOf(c, tag, &n)
		*list = append(*list, n)
	}
}

func (c *codec) signed(tag uint64, v *int64) {
	if !c.isReading {
		c.w.Int(tag, *v)
	} else if c.next == tag {
		*v = c.reader().Int(tag)
		c.next = c.reader().NextTag()
	}
}

func (c *codec) boolean(tag uint64, v *bool) {
	if !c.isReading {
		c.w.Bool(tag, *v)
	} else if c.next == tag {
		*v = c.reader().Bool(tag)
		c.next = c.reader().NextTag()
	}
}

func hash[T ~[32]byte](c *codec, tag uint64, v *T) {
	if !c.isReading {
		c.w.Hash(tag, *v)
	} else if c.next == tag {
		*v = T(c.reader().Hash(tag))
		c.next = c.reader().NextTag()
	}
}

func (c *codec) instant(tag uint64, v *time.Time) {
	if c.next == tag || !c.isReading {
		c.instantOf(tag, v)
	}
}

func (c *codec) instantOf(tag uint64, v *time.Time) {
	if !c.isReading {
		c.w.Instant(tag, *v)
		return
	}
	*v = c.reader().Instant(tag)
	c.next = c.reader().NextTag()
}

// begin opens a group, which the caller closes with end or endOptional. It returns false
// when reading bytes that lack the group.
func (c *codec) begin(tag uint64) bool { return (c.next == tag || !c.isReading) && c.enter(tag) }

func (c *codec) enter(tag uint64) bool {
	if c.isReading {
		c.reader().ReadGroup(tag, &c.r[c.depth+1])
		c.next = c.r[c.depth+1].NextTag()
	} else {
		c.open[c.depth] = c.w.Begin(tag)
	}
	c.depth++
	return true
}

// end closes a group that is written even if it is empty, such as a list element.
func (c *codec) end() {
	c.depth--
	if !c.isReading {
		c.w.End(c.open[c.depth])
		return
	}

	groupErr := c.r[c.depth+1].Done()
	c.reader().Fail(groupErr) // does nothing if the group was read without an error
	c.next = c.reader().NextTag()
}

// endOptional closes a group that is omitted if it is empty.
func (c *codec) endOptional() {
	if !c.isReading {
		c.depth--
		c.w.EndOptional(c.open[c.depth])
		return
	}

	// Otherwise two encodings, with different hashes, would decode to the same value.
	if c.reader().Empty() {
		c.fail("an empty group must be omitted")
	}
	c.end()
}

// each opens element i of a list of groups, appending it first when reading. It returns
// false after the last element.
func each[T any](c *codec, tag uint64, list *[]T, i int) bool {
	if !c.isReading {
		return i < len(*list) && c.begin(tag)
	}
	if c.next != tag {
		return false
	}

	if i == 0 { // elements are large, so growing would cost more than counting
		*list = slices.Grow(*list, c.reader().Repeats())
	}
	var element T
	*list = append(*list, element)
	return c.begin(tag)
}
