package record

import (
	"encoding/hex"
	"strconv"
	"strings"
)

// ETag names the point of a hash chain, a case's journal or a district's register, from which a change was prepared.
// The sequence number alone would not do, because after a restore another entry may get the same number. The zero
// Base names nothing.
type ETag struct {
	Seq  int64
	hash [8]byte // the beginning of the hash at Seq
}

// NewETag returns the base for the entry or record that has a sequence number and a hash.
func NewETag(seq int64, hash [32]byte) ETag { return ETag{Seq: seq, hash: [8]byte(hash[:])} }

// ParseETag reads what [Base.String] wrote, and reports whether text has that form.
func ParseETag(text string) (b ETag, ok bool) {
	// Errors are ignored, because the comparison at the end finds them all.
	seq, digits, _ := strings.Cut(text, "-")
	b.Seq, _ = strconv.ParseInt(seq, 10, 64)
	hash, _ := hex.DecodeString(digits)
	copy(b.hash[:], hash)
	return b, b.String() == text
}

// String returns a text such as "3-9f2c1a7be0d34455", or "" for a base that names nothing.
func (b ETag) String() string {
	if b.Seq <= 0 || b.hash == [8]byte{} {
		return ""
	}
	return strconv.FormatInt(b.Seq, 10) + "-" + hex.EncodeToString(b.hash[:])
}
