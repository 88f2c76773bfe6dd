package record

import (
	"encoding/hex"
	"strconv"
	"strings"
)

// ETag identifies one version of a case's journal or of a district's configuration log. A client sends the ETag with a
// change, so that the engine can detect whether the client's view was out of date.
//
// It includes part of a hash, because sequence numbers can be reused after the database is restored from a backup. The
// zero ETag identifies no version.
type ETag struct {
	Seq  int64
	hash [8]byte // prefix of the hash of entry number Seq
}

// NewETag returns the ETag for a log whose last entry has the given sequence number and hash.
func NewETag(seq int64, hash [32]byte) ETag { return ETag{Seq: seq, hash: [8]byte(hash[:])} }

// ParseETag parses the output of [ETag.String], such as "3-9f2c1a7be0d34455", and reports whether the text is valid.
// The empty string is valid, and gives the zero ETag.
func ParseETag(text string) (b ETag, ok bool) {
	// Ignore errors here, because the round-trip comparison at the end catches them all.
	seq, digits, _ := strings.Cut(text, "-")
	b.Seq, _ = strconv.ParseInt(seq, 10, 64)
	hash, _ := hex.DecodeString(digits)
	copy(b.hash[:], hash)
	return b, b.String() == text
}

// String formats the ETag as its sequence number and hash prefix, such as "3-9f2c1a7be0d34455". It returns "" for the
// zero ETag.
func (b ETag) String() string {
	if b.Seq <= 0 || b.hash == [8]byte{} {
		return ""
	}
	return strconv.FormatInt(b.Seq, 10) + "-" + hex.EncodeToString(b.hash[:])
}
