package canonical

import (
	"encoding/binary"
	"slices"
	"time"
)

// Version is the version of the encoding. It is the first byte of every encoded frame.
const Version = 1

// Writer encodes one frame: a sequence of tagged fields with exactly one valid encoding, so that it can be hashed.
// Fields must be written in ascending order of tag; any other order is a programming error, and panics.
//
// The zero Writer is not usable; call NewWriter or Reset. A Writer is not safe for concurrent use.
type Writer struct {
	b    []byte
	last uint64 // the last tag written in the current group
}

// NewWriter returns a Writer that appends its output to dst, which may be nil.
func NewWriter(dst []byte) *Writer {
	w := new(Writer)
	w.Reset(dst)
	return w
}

// Reset discards the writer's state, and starts a new encoding that is appended to dst.
func (w *Writer) Reset(dst []byte) {
	w.b = append(dst, Version)
	w.last = 0
}

// Bytes returns the buffer that was passed to NewWriter or Reset, with the encoded fields appended. The writer keeps
// using that buffer until the next Reset.
func (w *Writer) Bytes() []byte { return w.b }

// Uint writes an unsigned integer field. The field is omitted if v is 0.
func (w *Writer) Uint(tag, v uint64) {
	if v == 0 {
		return
	}
	w.writeHeader(tag, sizeUvarint(v))
	w.b = binary.AppendUvarint(w.b, v)
}

// Int writes a signed integer field. The field is omitted if v is 0.
func (w *Writer) Int(tag uint64, v int64) { w.Uint(tag, zigzag(v)) }

// Bool writes a boolean field. The field is omitted if v is false.
func (w *Writer) Bool(tag uint64, v bool) {
	if v {
		w.Uint(tag, 1)
	}
}

// Text writes a string field. The field is omitted if s is empty.
func (w *Writer) Text(tag uint64, s string) {
	if s != "" {
		w.Item(tag, s)
	}
}

// Item writes one element of a list of strings. Call it with the same tag for each element. Unlike Text, it also writes
// an empty string.
func (w *Writer) Item(tag uint64, s string) {
	w.writeHeader(tag, len(s))
	w.b = append(w.b, s...)
}

// Hash writes a 32-byte hash field. The field is omitted if h is all zeros.
func (w *Writer) Hash(tag uint64, h [32]byte) {
	if h != [32]byte{} {
		w.writeHeader(tag, len(h))
		w.b = append(w.b, h[:]...)
	}
}

// Instant writes a time field, truncated to microseconds. The field is omitted if t is the zero time.
func (w *Writer) Instant(tag uint64, t time.Time) {
	if t.IsZero() {
		return
	}
	v := zigzag(t.UnixMicro())
	w.writeHeader(tag, sizeUvarint(v))
	w.b = binary.AppendUvarint(w.b, v)
}

// OpenGroup is a group of nested fields that is still being written. [Writer.Begin] returns it, and the caller must
// pass it to [Writer.End] or [Writer.EndOptional].
type OpenGroup struct {
	tag   uint64
	outer uint64 // the Writer's last tag in the enclosing group
	at    int    // the offset in the buffer at which the group begins
}

// Begin starts a group, which is a field that contains nested fields. The tags of the nested fields are independent of
// the tags outside the group. Close the group with [Writer.End] or [Writer.EndOptional]. Groups may be nested.
func (w *Writer) Begin(tag uint64) OpenGroup {
	w.checkOrder(tag)
	g := OpenGroup{tag: tag, outer: w.last, at: len(w.b)}
	w.last = 0
	return g
}

// End closes a group of nested fields that [Writer.Begin] started. It writes the group even if it is empty, which is
// necessary for an element of a list.
func (w *Writer) End(g OpenGroup) {
	// The length is known only now, so shift the payload to make room for the tag and the length.
	size := len(w.b) - g.at
	headerSize := sizeUvarint(g.tag) + sizeUvarint(uint64(size))
	w.b = slices.Grow(w.b, headerSize)[:len(w.b)+headerSize]
	copy(w.b[g.at+headerSize:], w.b[g.at:g.at+size])

	tagBytes := binary.PutUvarint(w.b[g.at:], g.tag)
	binary.PutUvarint(w.b[g.at+tagBytes:], uint64(size))
	w.last = g.outer
}

// EndOptional closes a group of nested fields like [Writer.End], but omits the group if it is empty.
func (w *Writer) EndOptional(g OpenGroup) {
	if len(w.b) == g.at {
		w.last = g.outer
		return
	}
	w.End(g)
}

func (w *Writer) writeHeader(tag uint64, size int) {
	w.checkOrder(tag)
	w.b = binary.AppendUvarint(w.b, tag)
	w.b = binary.AppendUvarint(w.b, uint64(size))
}

func (w *Writer) checkOrder(tag uint64) {
	if tag == 0 || tag < w.last {
		panic("canonical: tags out of order")
	}
	w.last = tag
}

func zigzag(v int64) uint64   { return uint64(v)<<1 ^ uint64(v>>63) }
func unzigzag(v uint64) int64 { return int64(v>>1) ^ -int64(v&1) }

func sizeUvarint(v uint64) int {
	n := 1
	for v >= 0x80 {
		v >>= 7
		n++
	}
	return n
}
