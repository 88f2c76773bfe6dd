package canonical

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
	b    []byte // the frame or group
	str  string // a copy of b, made on first use
	at   int    // where in b the field after the current one begins
	last uint64 // the highest tag so far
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
	payload, ok := r.take(tag)
	if !ok {
		return 0
	}

	v, n := uvarint(payload)
	if n != len(payload) || v == 0 { // a field with the value 0 must be omitted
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
	start := r.start // take moves it to the next field
	payload, ok := r.take(tag)
	if !ok {
		return ""
	}

	if len(payload) == 0 {
		r.fail("field %d is empty and must be omitted", tag)
	}
	return r.text(tag, start, payload)
}

// Item returns the next element of a list of strings. ok is false after the last.
func (r *Reader) Item(tag uint64) (s string, ok bool) {
	start := r.start // take moves it to the next field
	payload, ok := r.take(tag)
	if !ok {
		return "", false
	}

	s = r.text(tag, start, payload)
	if r.err != nil {
		return s, false
	}
	return s, true
}

// Hash returns the field with the tag, or 32 zero bytes.
func (r *Reader) Hash(tag uint64) [32]byte {
	var zero [32]byte
	payload, ok := r.take(tag)
	if !ok {
		return zero
	}

	if len(payload) != len(zero) || [32]byte(payload) == zero { // a zero hash must be omitted
		r.fail("field %d is not a hash", tag)
		return zero
	}
	return [32]byte(payload)
}

// Instant returns the field with the tag in UTC, or the zero time.
func (r *Reader) Instant(tag uint64) time.Time {
	payload, ok := r.take(tag)
	if !ok {
		return time.Time{}
	}

	// Unlike in Uint, the value 0 is allowed: it is the start of 1970. So an empty payload needs a test of its own.
	v, n := uvarint(payload)
	if n == 0 || n != len(payload) {
		r.fail("field %d is not a minimally encoded time", tag)
		return time.Time{}
	}

	// Writing the time again must give the same bytes, and a Writer omits the zero time.
	t := time.UnixMicro(unzigzag(v)).UTC()
	if t.IsZero() {
		r.fail("field %d is not a valid time", tag)
		return time.Time{}
	}
	return t
}

// ReadGroup resets g to read the group with the tag. It returns false if the group is
// absent or a list has no more elements. The caller must check g.Done, or pass its error
// to Fail.
func (r *Reader) ReadGroup(tag uint64, g *Reader) bool {
	start := r.start // take moves it to the next field
	payload, ok := r.take(tag)
	if !ok {
		return false
	}

	*g = Reader{b: payload, str: r.asString()[start : start+len(payload)]}
	g.advance()
	return true
}

// NextTag returns the tag of the next field, or 0 after the last.
func (r *Reader) NextTag() uint64 { return r.tag }

// Repeats returns how many fields in a row have the tag of the next one: the length of its list.
func (r *Reader) Repeats() (n int) {
	if r.tag == 0 {
		return 0
	}
	for ahead := *r; ahead.tag == r.tag; ahead.advance() {
		n++
	}
	return n
}

// Empty reports whether a group has no fields.
func (r *Reader) Empty() bool { return len(r.b) == 0 }

// Fail sets the reader's error, unless err is nil or an error is already set.
func (r *Reader) Fail(err error) {
	if err == nil {
		return
	}
	if r.err == nil {
		r.err = err
		r.tag = 0 // no field matches from here on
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

// pop is the rare part of take, which is kept out of it so that take can be inlined.
func (r *Reader) pop() []byte {
	payload := r.payload
	r.advance()
	return payload
}

// advance parses the following field and makes it the current one. At the end of the data, or if that field is
// malformed, it leaves no current field.
func (r *Reader) advance() {
	r.tag = 0
	r.payload = nil
	if r.at == len(r.b) {
		return
	}

	// The tag 0 is reserved to mean that there is no field. A tag may equal the last one, because a list repeats it.
	tag, tagBytes := uvarint(r.b[r.at:])
	if tagBytes == 0 || tag == 0 || tag < r.last {
		r.fail("byte %d: the tag is invalid or out of order", r.at)
		return
	}

	size, sizeBytes := uvarint(r.b[r.at+tagBytes:])
	start := r.at + tagBytes + sizeBytes
	if sizeBytes == 0 || size > uint64(len(r.b)-start) {
		r.fail("byte %d: the field runs past the end of the data", r.at)
		return
	}

	r.tag = tag
	r.last = tag
	r.start = start
	r.at = start + int(size)
	r.payload = r.b[start:r.at]
}

// text returns a payload, which begins at start in r.b, as a part of the one string that all results share.
func (r *Reader) text(tag uint64, start int, payload []byte) string {
	if !utf8.Valid(payload) {
		r.fail("field %d is not valid UTF-8", tag)
		return ""
	}
	return r.asString()[start : start+len(payload)]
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
		// Nine bytes hold 63 bits. A tenth may add only one more, and so must be the last.
		if i == 9 && b > 1 {
			return 0, 0
		}

		v |= uint64(b&0x7f) << (7 * i)
		if b >= 0x80 { // more bytes follow
			continue
		}
		if b == 0 && i > 0 { // the number has a shorter encoding
			return 0, 0
		}
		return v, i + 1
	}
	return 0, 0
}
