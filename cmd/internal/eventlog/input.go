package eventlog

import (
	"bufio"
	"compress/gzip"
	"errors"
	"io"
	"maps"
	"slices"
	"strings"

	"golang.org/x/text/unicode/norm"

	"github.com/motcua/motcua/engine/i18n"
)

// interner keeps one copy of short, recurring strings. It also normalises them to NFC,
// so that a name is the same however a program encoded its accents.
type interner map[string]string

const (
	maxInterned    = 1 << 14 // the most strings kept
	maxInternedLen = 64      // the longest string kept, in bytes
)

// intern returns the shared copy of a text. It does not retain a longer string that contains the text.
func (in interner) intern(text string) string {
	if shared, ok := in[text]; ok {
		return shared
	}

	text = strings.Clone(text)
	shared := norm.NFC.String(text)
	if len(text) <= maxInternedLen && len(in) < maxInterned {
		in[text] = shared
	}
	return shared
}

// keySet tracks which event attribute keys are wanted and which have occurred.
type keySet struct {
	only   []string            // the wanted keys; nil means all
	seen   []bool              // indexed like only
	others map[string]struct{} // the other keys that occurred
}

// Bounds on the number and length of the keys that a keySet remembers.
const (
	maxKeys   = 10_000
	maxKeyLen = 1 << 10
)

func newKeySet(only []string) *keySet {
	return &keySet{only: only, seen: make([]bool, len(only)), others: map[string]struct{}{}}
}

// note records a key and reports whether it is wanted.
func (k *keySet) note(key string) bool {
	for i, o := range k.only {
		if key == o {
			k.seen[i] = true
			return true
		}
	}
	if _, ok := k.others[key]; !ok && len(k.others) < maxKeys && len(key) <= maxKeyLen {
		k.others[key] = struct{}{}
	}
	return k.only == nil
}

func (k *keySet) has(key string) bool {
	if i := slices.Index(k.only, key); i >= 0 && k.seen[i] {
		return true
	}
	_, ok := k.others[key]
	return ok
}

func (k *keySet) sorted() []string {
	keys := slices.Collect(maps.Keys(k.others))
	for i, o := range k.only {
		if k.seen[i] {
			keys = append(keys, o)
		}
	}
	slices.Sort(keys)
	return slices.Compact(keys)
}

// decompress returns the content of a log within the limits, gunzipped if it starts with
// the gzip magic number.
func decompress(r io.Reader, l Limits) (io.Reader, error) {
	br := bufio.NewReaderSize(r, 64<<10)
	head, err := br.Peek(2)
	if err != nil && !errors.Is(err, io.EOF) {
		return nil, wrapError(err, i18n.T("cannot read the file"))
	}
	if len(head) < 2 || head[0] != 0x1f || head[1] != 0x8b {
		return &limitedReader{r: br, left: l.Total, total: l.Total}, nil
	}
	packed := &countingReader{r: br}
	z, err := gzip.NewReader(packed)
	if err != nil {
		return nil, wrapError(err, i18n.T("the gzip file is damaged"))
	}
	return &limitedReader{r: &gunzip{z: z, packed: packed, ratio: l.Ratio}, left: l.Total, total: l.Total}, nil
}

// countingReader counts the bytes read. It is an io.ByteReader, so that gzip does not
// add a buffer and read ahead.
type countingReader struct {
	r *bufio.Reader
	n int64
}

func (c *countingReader) Read(p []byte) (int, error) {
	n, err := c.r.Read(p)
	c.n += int64(n)
	return n, err
}

func (c *countingReader) ReadByte() (byte, error) {
	b, err := c.r.ReadByte()
	if err != nil {
		return b, err
	}
	c.n++
	return b, nil
}

// gunzip converts decompression errors to *Error and stops a decompression bomb.
type gunzip struct {
	z      *gzip.Reader
	packed *countingReader
	out    int64
	ratio  int64
}

// ratioThreshold is the number of bytes that may come out before Limits.Ratio applies.
const ratioThreshold = 16 << 20

func (g *gunzip) Read(p []byte) (int, error) {
	n, err := g.z.Read(p)
	g.out += int64(n)
	if g.out > ratioThreshold && g.out/g.ratio > g.packed.n {
		return 0, newError("the file expands more than %d times after %d compressed bytes: it may be a decompression bomb", g.ratio, g.packed.n)
	}
	switch {
	case err == nil || errors.Is(err, io.EOF):
		return n, err
	case errors.Is(err, io.ErrUnexpectedEOF):
		return n, newError("the compressed file is truncated at byte %d", g.packed.n)
	}
	return n, wrapError(err, i18n.T("the gzip file is damaged"))
}

// limitedReader fails once more than total bytes have been read.
type limitedReader struct {
	r           io.Reader
	left, total int64
}

func (l *limitedReader) Read(p []byte) (int, error) {
	if int64(len(p)) > l.left+1 { // one extra byte shows whether the limit is exceeded
		p = p[:l.left+1]
	}

	n, err := l.r.Read(p)
	l.left -= int64(n)
	if l.left < 0 {
		return 0, newError("the file is longer than %d bytes", l.total)
	}
	return n, err
}

// recordLimiter bounds the bytes read for one record, give or take a buffer, because the
// CSV and JSON decoders would buffer a record of any length. Its user resets left before
// each record.
type recordLimiter struct {
	r           io.Reader
	left, limit int
}

func (g *recordLimiter) Read(p []byte) (int, error) {
	if g.left <= 0 {
		return 0, newError("a line is longer than %d bytes", g.limit)
	}
	n, err := g.r.Read(p)
	g.left -= n
	return n, err
}
