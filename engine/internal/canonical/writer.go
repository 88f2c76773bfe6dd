package canonical

import (
	"encoding/binary"
	"slices"
	"time"
)

// Version is the first byte of every frame of this edition.
const Version = 1

// Writer appends the canonical form of one frame to a buffer. Tags must be written in
// ascending order, and any other order panics because it is a programming error. The
// zero Writer is not ready: use NewWriter or Reset. It is not safe for concurrent use.
type Writer struct {
	b    []byte
	last uint64 // the last tag written in the current group
}

// NewWriter starts a frame at the end of dst.
func NewWriter(dst []byte) *Writer {
	w := new(Writer)
	w.Reset(dst)
	return w
}

// Reset starts a new frame at the end of dst.
func (w *Writer) Reset(dst []byte) {
	w.b = append(dst, Version)
	w.last = 0
}

// Bytes returns dst with the frame appended. The writer owns it until the next Reset.
func (w *Writer) Bytes() []byte { return w.b }

// Uint writes v unless it is 0.
func (w *Writer) Uint(tag, v uint64) {
	if v == 0 {
		return
	}
	w.writeHeader(tag, sizeUvarint(v))
	w.b = binary.AppendUvarint(w.b, v)
}

// Int writes v unless it is 0.
func (w *Writer) Int(tag uint64, v int64) { w.Uint(tag, zigzag(v)) }

// Bool writes v unless it is false.
func (w *Writer) Bool(tag uint64, v bool) {
	if v {
		w.Uint(tag, 1)
	}
}

// Text writes s unless it is empty.
func (w *Writer) Text(tag uint64, s string) {
	if s != "" {
		w.Item(tag, s)
	}
}

// Item writes one element of a list of strings, even an empty one.
func (w *Writer) Item(tag uint64, s string) {
	w.writeHeader(tag, len(s))
	w.b = append(w.b, s...)
}

// Hash writes h unless it is all zero.
func (w *Writer) Hash(tag uint64, h [32]byte) {
	if h != [32]byte{} {
		w.writeHeader(tag, len(h))
		w.b = append(w.b, h[:]...)
	}
}

// Instant writes t, truncated to microseconds, unless it is the zero time.
func (w *Writer) Instant(tag uint64, t time.Time) {
	if t.IsZero() {
		return
	}
	v := zigzag(t.UnixMicro())
	w.writeHeader(tag, sizeUvarint(v))
	w.b = binary.AppendUvarint(w.b, v)
}

// OpenGroup is a group that has been begun and not ended.
type OpenGroup struct {
	tag   uint64
	outer uint64 // the Writer's last tag in the enclosing group
	at    int    // where in the buffer the group begins
}

// Begin opens a group, whose fields have tags of their own. Groups may be nested.
func (w *Writer) Begin(tag uint64) OpenGroup {
	w.checkOrder(tag)
	g := OpenGroup{tag: tag, outer: w.last, at: len(w.b)}
	w.last = 0
	return g
}

// End closes a group and writes it even if it is empty, as a list element needs.
func (w *Writer) End(g OpenGroup) {
	// The length is known only now, so the payload moves up to make room for the tag and the length.
	size := len(w.b) - g.at
	headerSize := sizeUvarint(g.tag) + sizeUvarint(uint64(size))
	w.b = slices.Grow(w.b, headerSize)[:len(w.b)+headerSize]
	copy(w.b[g.at+headerSize:], w.b[g.at:g.at+size])

	tagBytes := binary.PutUvarint(w.b[g.at:], g.tag)
	binary.PutUvarint(w.b[g.at+tagBytes:], uint64(size))
	w.last = g.outer
}

// EndOptional closes a group and omits it if it is empty.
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
