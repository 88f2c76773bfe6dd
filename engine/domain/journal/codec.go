package journal

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/motcua/motcua/engine/domain/canonical"
)

// codec encodes or decodes the fields of an entry, depending on isReading. The encoding is a sequence of fields in
// ascending order of their numeric tags. A field can be a group, which contains further fields.
//
// The methods in encode.go list each struct's fields once for both directions, so the encoder and the decoder cannot
// disagree. A codec stays on the stack, and skipping an empty field, which is the usual case, costs only a comparison.
type codec struct {
	isReading bool
	// When reading, next is the tag of the next field in the current group, or 0 at the group's end. When writing, it
	// is always 0.
	next  uint64
	depth int
	w     canonical.Writer
	open  [maxDepth]canonical.OpenGroup // when writing, the groups that are open
	// When reading, r[0] reads the top level and r[depth] reads the current group.
	r [maxDepth]canonical.Reader
}

// maxDepth is the deepest nesting of groups in an encoded entry, counting the top level.
const maxDepth = 7

// beginReading prepares a new codec to decode b. Without this call, a codec encodes.
func (c *codec) beginReading(b []byte) {
	c.isReading = true
	c.r[0].Reset(b)
	c.next = c.r[0].NextTag()
}

// fail records a decoding error that wraps canonical.ErrNotCanonical, and skips the remaining fields at the current
// level of nesting.
func (c *codec) fail(format string, args ...any) {
	c.r[c.depth].Fail(fmt.Errorf("%w: "+format, append([]any{canonical.ErrNotCanonical}, args...)...))
	c.next = 0
}

func (c *codec) reader() *canonical.Reader { return &c.r[c.depth] }

// str writes *v as the field with the given tag or, if c is decoding, reads that field into *v. An empty string is
// omitted from the encoding.
//
// The work is done by strOf, so that str is small enough to be inlined. The methods num, instant and begin have
// similar helpers for the same reason.
func (c *codec) str[T ~string](tag uint64, v *T) {
	if c.next == tag || *v != "" {
		c.strOf(tag, v)
	}
}

func (c *codec) strOf[T ~string](tag uint64, v *T) {
	if !c.isReading {
		c.w.Item(tag, string(*v))
		return
	}
	*v = T(c.reader().Text(tag))
	c.next = c.reader().NextTag()
}

// strs writes *list or, if c is decoding, reads into *list. Each string is a separate field with the same tag.
func (c *codec) strs[T ~string](tag uint64, list *[]T) {
	for i := range *list { // the list is empty when reading
		c.w.Item(tag, string((*list)[i]))
	}

	for c.next == tag { // never true when writing
		s, _ := c.reader().Item(tag)
		*list = append(*list, T(s))
		c.next = c.reader().NextTag()
	}
}

// officerIDs writes *ids or, if c is decoding, reads into *ids. The list is stored as one string with spaces between
// the ids, which is safe because an officer's id cannot contain a space.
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

// num writes *v as the field with the given tag or, if c is decoding, reads that field into *v. The number must not be
// negative. Zero is omitted from the encoding.
func (c *codec) num[T ~int | ~int64 | ~uint64](tag uint64, v *T) {
	if c.next == tag || *v != 0 {
		c.numOf(tag, v)
	}
}

func (c *codec) numOf[T ~int | ~int64 | ~uint64](tag uint64, v *T) {
	if !c.isReading {
		c.w.Uint(tag, uint64(*v))
		return
	}
	*v = T(c.reader().Uint(tag))
	c.next = c.reader().NextTag()
}

// nums writes *list or, if c is decoding, reads into *list. The elements are sequence numbers of entries, and each is a
// separate field with the same tag.
func (c *codec) nums(tag uint64, list *[]int64) {
	for _, n := range *list { // the list is empty when reading
		c.w.Uint(tag, uint64(n))
	}

	for c.next == tag { // never true when writing
		var n int64
		c.numOf(tag, &n)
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

// begin starts to write or read a group (a nested set of fields) with the given tag. It returns false if c is decoding
// and the input has no such group. If it returns true, the caller must close the group with end or endOptional.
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

// end closes a group that was opened by a call of begin() or each(). The group is written even if it is empty, because
// it may be an element of a list. When decoding, any error inside the group is passed on to the enclosing reader.
func (c *codec) end() {
	c.depth--
	if !c.isReading {
		c.w.End(c.open[c.depth])
		return
	}

	groupErr := c.r[c.depth+1].Done()
	c.reader().Fail(groupErr) // does nothing if groupErr is nil
	c.next = c.reader().NextTag()
}

// endOptional closes the group opened by [codec.begin]. Unlike [codec.end], it omits an empty group when encoding, and
// rejects an empty group when decoding.
func (c *codec) endOptional() {
	if !c.isReading {
		c.depth--
		c.w.EndOptional(c.open[c.depth])
		return
	}

	// Reject an empty group, because otherwise two encodings with different hashes would decode to the same value.
	if c.reader().Empty() {
		c.fail("an empty group must be omitted")
	}
	c.end()
}

// each drives a loop that encodes or decodes a list of structs. It opens the nested group of fields for element i, and
// returns false if there is no such element. When decoding, it first appends a zero element to *list. Use it like this:
//
//	for i := 0; c.each(tag, &list, i); i++ {
//		c.str(1, &list[i].Name)
//		c.end()
//	}
func (c *codec) each[T any](tag uint64, list *[]T, i int) bool {
	if !c.isReading {
		return i < len(*list) && c.begin(tag)
	}
	if c.next != tag {
		return false
	}

	if i == 0 { // allocate once: elements are large, so counting them is cheaper than growing the slice
		*list = slices.Grow(*list, c.reader().Repeats())
	}
	var element T
	*list = append(*list, element)
	return c.begin(tag)
}
