package canonical

import (
	"errors"
	"fmt"
	"time"
	"unicode/utf8"
)

// ErrNotCanonical is wrapped by every error that a Reader detects.
var ErrNotCanonical = errors.New("bytes are not canonical")

// Reader decodes one frame: a sequence of tagged fields written by a [Writer]. The fields must be read in ascending
// order of tag.
//
// The first error is sticky. After an error, reading a field returns the zero value, so a caller can read all fields
// and then check [Reader.Done] once. No input makes a Reader panic. The returned strings all share one copy of the
// frame.
type Reader struct {
	b    []byte // the frame, or the nested group, that is being read
	str  string // b as a string, copied on first use
	at   int    // the offset in b of the field after the current one
	last uint64 // the highest tag seen so far
	err  error

	// The current field, which is the next one to be read. tag is 0 if there is none.
	tag     uint64
	start   int // the offset of payload in b
	payload []byte
}

// NewReader returns a Reader that decodes b. The caller must not modify b before calling Done. The Reader does not
// modify b, and the values that it returns do not alias b.
func NewReader(b []byte) *Reader {
	r := new(Reader) // stays on the caller's stack, because NewReader is inlined
	r.Reset(b)
	return r
}

// Reset discards the reader's state, including any error, and starts decoding b.
func (r *Reader) Reset(b []byte) {
	*r = Reader{b: b}
	if len(b) == 0 || b[0] != Version {
		r.fail("a frame must begin with version %d", Version)
		return
	}
	r.at = 1
	r.advance()
}

// Uint reads the unsigned integer field with the given tag. It returns 0 if the field is absent.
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

// Int reads the signed integer field with the given tag. It returns 0 if the field is absent.
func (r *Reader) Int(tag uint64) int64 { return unzigzag(r.Uint(tag)) }

// Bool reads the boolean field with the given tag. False is encoded by omitting the field, so a field that is present
// must have the value 1.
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

// Text reads the string field with the given tag. It returns "" if the field is absent.
func (r *Reader) Text(tag uint64) string {
	start := r.start // save it, because take advances to the next field
	payload, ok := r.take(tag)
	if !ok {
		return ""
	}

	if len(payload) == 0 {
		r.fail("field %d is empty and must be omitted", tag)
	}
	return r.text(tag, start, payload)
}

// Item reads the next element of a list of strings, which is encoded as consecutive fields with the same tag. It
// returns false at the end of the list, or after an error.
func (r *Reader) Item(tag uint64) (s string, ok bool) {
	start := r.start // save it, because take advances to the next field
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

// Hash reads the 32-byte hash field with the given tag. It returns 32 zero bytes if the field is absent.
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

// Instant reads the time field with the given tag, in UTC. It returns the zero time if the field is absent.
func (r *Reader) Instant(tag uint64) time.Time {
	payload, ok := r.take(tag)
	if !ok {
		return time.Time{}
	}

	// An encoded 0 is valid, and means the start of 1970. An empty payload also decodes as 0, so detect it by its
	// length.
	v, n := uvarint(payload)
	if n == 0 || n != len(payload) {
		r.fail("field %d is not a minimally encoded time", tag)
		return time.Time{}
	}

	// Reject the zero time.Time (year 1). A Writer omits it, so encoding the result again would give different bytes.
	t := time.UnixMicro(unzigzag(v)).UTC()
	if t.IsZero() {
		r.fail("field %d is not a valid time", tag)
		return time.Time{}
	}
	return t
}

// ReadGroup starts reading a group, which is a field that contains nested fields. If the next field has the given tag,
// ReadGroup resets g to read the nested fields and returns true. For a list of groups, call it until it returns false.
//
// Errors in the group are not reported by r. The caller must check g.Done, or pass its result to r.Fail.
func (r *Reader) ReadGroup(tag uint64, g *Reader) bool {
	start := r.start // save it, because take advances to the next field
	payload, ok := r.take(tag)
	if !ok {
		return false
	}

	*g = Reader{b: payload, str: r.asString()[start : start+len(payload)]}
	g.advance()
	return true
}

// NextTag returns the tag of the next unread field. It returns 0 at the end of the data, or after an error.
func (r *Reader) NextTag() uint64 { return r.tag }

// Repeats returns the length of the list that is about to be read, so that the caller can preallocate a slice. It
// counts the consecutive fields that have the same tag as the next field, without consuming them.
func (r *Reader) Repeats() (n int) {
	if r.tag == 0 {
		return 0
	}
	for ahead := *r; ahead.tag == r.tag; ahead.advance() {
		n++
	}
	return n
}

// Empty reports whether the group being read has no fields. It is meant for a Reader that [Reader.ReadGroup] has set
// up.
func (r *Reader) Empty() bool { return len(r.b) == 0 }

// Fail records err as the reader's error, which stops all further reading. It does nothing if err is nil or the reader
// already has an error.
func (r *Reader) Fail(err error) {
	if err == nil {
		return
	}
	if r.err == nil {
		r.err = err
		r.tag = 0 // no field matches from here on
	}
}

// Done returns the first error that occurred while reading. Call it after reading all known fields. A field that
// remains unread is an error too, so that data written by a newer release is not silently lost.
func (r *Reader) Done() error {
	if r.err == nil && r.tag != 0 {
		r.fail("field %d is unknown or out of order", r.tag)
	}
	return r.err
}

// take consumes the next unread field and returns its payload, if that field has the given tag. Otherwise it consumes
// nothing and returns false.
func (r *Reader) take(tag uint64) ([]byte, bool) {
	if r.tag != tag {
		return nil, false // the common case, inlined: most fields are absent
	}
	return r.pop(), true
}

// pop consumes the next unread field and returns its payload. It is separate from take so that take is small enough to
// be inlined.
func (r *Reader) pop() []byte {
	payload := r.payload
	r.advance()
	return payload
}

// advance parses the tag and length of the field at offset r.at, and makes that field the next one to be read. At the
// end of the data it sets r.tag to 0. If the field is malformed, it sets r.tag to 0 and records an error.
func (r *Reader) advance() {
	r.tag = 0
	r.payload = nil
	if r.at == len(r.b) {
		return
	}

	// Tag 0 is reserved to mean "no field". A tag may equal the previous tag, because a list repeats its tag.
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

// text checks that a field's payload is valid UTF-8, and returns it as a string. The start parameter is the payload's
// offset in r.b. The result is a substring of one shared copy of r.b, which avoids an allocation for each field.
func (r *Reader) text(tag uint64, start int, payload []byte) string {
	if !utf8.Valid(payload) {
		r.fail("field %d is not valid UTF-8", tag)
		return ""
	}
	return r.asString()[start : start+len(payload)]
}

// asString returns r.b as a string. It copies the bytes only on the first call.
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

// uvarint decodes an unsigned varint from the start of p, and returns its value and its length in bytes. The length is
// 0 if the varint is truncated, overflows 64 bits, or is longer than necessary.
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
