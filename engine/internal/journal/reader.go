package journal

import (
	"errors"
	"fmt"
	"time"
	"unicode/utf8"
)

// ErrNotCanonical is wrapped by every error that a Reader detects.
var ErrNotCanonical = errors.New("bytes are not canonical")

// Reader reads one frame field by field, in ascending order of tag. Its first error is
// sticky: afterwards every method returns a default, so a caller can read all fields and
// check Done once. It never panics on any input. The strings it returns share one copy
// of the frame.
type Reader struct {
	b    []byte
	str  string // a copy of b, made on first use
	at   int
	last uint64
	err  error

	// The current field. tag is 0 if there is none.
	tag     uint64
	start   int // of the payload in b
	payload []byte
}

// NewReader returns a reader of the frame b, which must not change before Done. The
// reader does not modify b, and the values it returns do not refer to it.
func NewReader(b []byte) *Reader {
	r := new(Reader) // stays on the caller's stack, because NewReader is inlined
	r.Reset(b)
	return r
}

// Reset starts reading another frame.
func (r *Reader) Reset(b []byte) {
	*r = Reader{b: b}
	if len(b) == 0 || b[0] != Version {
		r.fail("a frame must begin with version %d", Version)
		return
	}
	r.at = 1
	r.advance()
}

// Uint returns the field with the tag, or 0 if it is absent.
func (r *Reader) Uint(tag uint64) uint64 {
	p, ok := r.take(tag)
	if !ok {
		return 0
	}
	v, n := uvarint(p)
	if n != len(p) || v == 0 {
		r.fail("field %d is not a minimally encoded number", tag)
		return 0
	}
	return v
}

// Int returns the field with the tag, or 0.
func (r *Reader) Int(tag uint64) int64 { return unzigzag(r.Uint(tag)) }

// Bool reports whether the field with the tag is present. Its value must be 1.
func (r *Reader) Bool(tag uint64) bool {
	switch r.Uint(tag) {
	case 0:
		return false
	case 1:
		return true
	}
	r.fail("field %d is not a boolean", tag)
	return false
}

// Text returns the field with the tag, or "".
func (r *Reader) Text(tag uint64) string {
	start := r.start
	p, ok := r.take(tag)
	if !ok {
		return ""
	}
	if len(p) == 0 {
		r.fail("field %d is empty and must be omitted", tag)
	}
	return r.text(tag, start, p)
}

// Item returns the next element of a list of strings. ok is false after the last.
func (r *Reader) Item(tag uint64) (s string, ok bool) {
	start := r.start
	p, ok := r.take(tag)
	if !ok {
		return "", false
	}
	s = r.text(tag, start, p)
	return s, r.err == nil
}

// Hash returns the field with the tag, or 32 zero bytes.
func (r *Reader) Hash(tag uint64) (h [32]byte) {
	p, ok := r.take(tag)
	if !ok {
		return h
	}
	if len(p) != len(h) || [32]byte(p) == h {
		r.fail("field %d is not a hash", tag)
		return h
	}
	return [32]byte(p)
}

// Instant returns the field with the tag in UTC, or the zero time.
func (r *Reader) Instant(tag uint64) time.Time {
	p, ok := r.take(tag)
	if !ok {
		return time.Time{}
	}
	v, n := uvarint(p)
	if n == 0 || n != len(p) {
		r.fail("field %d is not a minimally encoded time", tag)
		return time.Time{}
	}
	t := time.UnixMicro(unzigzag(v)).UTC()
	if t.IsZero() || t.UnixMicro() != unzigzag(v) {
		r.fail("field %d is not a valid time", tag)
		return time.Time{}
	}
	return t
}

// ReadGroup resets g to read the group with the tag. It returns false if the group is
// absent or a list has no more elements. The caller must check g.Done, or pass its error
// to Fail.
func (r *Reader) ReadGroup(tag uint64, g *Reader) bool {
	start := r.start
	p, ok := r.take(tag)
	if !ok {
		return false
	}
	*g = Reader{b: p, str: r.asString()[start : start+len(p)]}
	g.advance()
	return true
}

// NextTag returns the tag of the next field, or 0 after the last.
func (r *Reader) NextTag() uint64 { return r.tag }

// Repeats returns how many fields in a row have the tag of the next one: the length of its list.
func (r *Reader) Repeats() (n int) {
	for ahead := *r; ahead.tag == r.tag && r.tag != 0; ahead.advance() {
		n++
	}
	return n
}

// Empty reports whether a group has no fields.
func (r *Reader) Empty() bool { return len(r.b) == 0 }

// Fail sets the reader's error, unless err is nil or an error is already set.
func (r *Reader) Fail(err error) {
	if r.err == nil && err != nil {
		r.err, r.tag = err, 0 // no field matches from here on
	}
}

// Done returns the reader's error. An unread field is an error too, so that fields
// written by a later edition are not silently lost.
func (r *Reader) Done() error {
	if r.err == nil && r.tag != 0 {
		r.fail("field %d is unknown or out of order", r.tag)
	}
	return r.err
}

// take consumes the current field and returns its payload, if it has the tag.
func (r *Reader) take(tag uint64) ([]byte, bool) {
	if r.tag != tag {
		return nil, false // the common case, inlined: most fields are absent
	}
	return r.pop(), true
}

func (r *Reader) pop() []byte {
	p := r.payload
	r.advance()
	return p
}

// advance parses the following field and makes it the current one.
func (r *Reader) advance() {
	r.tag, r.payload = 0, nil
	if r.at == len(r.b) {
		return
	}
	tag, n := uvarint(r.b[r.at:])
	if n == 0 || tag == 0 || tag < r.last {
		r.fail("byte %d: the tag is invalid or out of order", r.at)
		return
	}
	at := r.at + n
	size, n := uvarint(r.b[at:])
	at += n
	if n == 0 || size > uint64(len(r.b)-at) {
		r.fail("byte %d: the field runs past the end of the data", r.at)
		return
	}
	r.tag, r.last = tag, tag
	r.start, r.at = at, at+int(size)
	r.payload = r.b[at:r.at]
}

func (r *Reader) text(tag uint64, start int, p []byte) string {
	if !utf8.Valid(p) {
		r.fail("field %d is not valid UTF-8", tag)
		return ""
	}
	return r.asString()[start : start+len(p)]
}

// asString returns the bytes of this frame or group as one string.
func (r *Reader) asString() string {
	if r.str == "" {
		r.str = string(r.b)
	}
	return r.str
}

func (r *Reader) fail(format string, args ...any) {
	if r.err == nil {
		r.Fail(fmt.Errorf("%w: %s", ErrNotCanonical, fmt.Sprintf(format, args...)))
	}
}

// uvarint reads a minimally encoded number. n is 0 if p does not start with one.
func uvarint(p []byte) (v uint64, n int) {
	for i, b := range p {
		if i == 10 || i == 9 && b > 1 {
			return 0, 0
		}
		v |= uint64(b&0x7f) << (7 * i)
		if b < 0x80 {
			if b == 0 && i > 0 {
				return 0, 0
			}
			return v, i + 1
		}
	}
	return 0, 0
}
