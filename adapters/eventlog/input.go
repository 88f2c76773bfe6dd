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
)

// interner keeps one copy of short strings that come again and again, by how they were
// read: letters that a program took apart are put together, so that a name is one.
type interner map[string]string

const (
	maxInterned    = 1 << 14 // strings kept
	maxInternedLen = 64      // bytes of the longest kept
)

func (in interner) fromBytes(b []byte) string {
	if s, ok := in[string(b)]; ok {
		return s
	}
	return in.keep(string(b))
}

func (in interner) keep(t string) string {
	s := norm.NFC.String(t)
	if len(t) <= maxInternedLen && len(in) < maxInterned {
		in[t] = s
	}
	return s
}

// fromString is string for a text that stands in a longer one, which is not kept.
func (in interner) fromString(t string) string {
	if s, ok := in[t]; ok {
		return s
	}
	return in.keep(strings.Clone(t))
}

// keySet knows which keys of event attributes are wanted, and which were met.
type keySet struct {
	only   []string            // nil: all are wanted
	seen   []bool              // by only
	others map[string]struct{} // the others that were met
}

// What a file may make us remember of its keys.
const (
	maxKeys   = 10_000
	maxKeyLen = 1 << 10
)

func newKeySet(only []string) *keySet {
	return &keySet{only: only, seen: make([]bool, len(only)), others: map[string]struct{}{}}
}

// note remembers a key and says whether it is wanted.
func (k *keySet) note(key []byte) bool {
	for i, o := range k.only {
		if string(key) == o {
			k.seen[i] = true
			return true
		}
	}
	if _, ok := k.others[string(key)]; !ok && len(k.others) < maxKeys && len(key) <= maxKeyLen {
		k.others[string(key)] = struct{}{}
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

// decompress gives the bytes of a log, decompressed when the first two say gzip.
func decompress(r io.Reader, l Limits) (io.Reader, error) {
	br := bufio.NewReaderSize(r, 64<<10)
	head, err := br.Peek(2)
	if err != nil && !errors.Is(err, io.EOF) {
		return nil, wrapError(err, "không đọc được tệp", "cannot read the file")
	}
	if len(head) < 2 || head[0] != 0x1f || head[1] != 0x8b {
		return &limitedReader{r: br, left: l.Total, total: l.Total}, nil
	}
	packed := &countingReader{r: br}
	z, err := gzip.NewReader(packed)
	if err != nil {
		return nil, wrapError(err, "tệp gzip hỏng", "the gzip file is damaged")
	}
	return &limitedReader{r: &gunzip{z: z, packed: packed, ratio: l.Ratio}, left: l.Total, total: l.Total}, nil
}

// countingReader counts what passes, and lets gzip read bytes from its buffer.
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
	if err == nil {
		c.n++
	}
	return b, err
}

// gunzip turns errors of decompression into ours, and stops when the file
// swells without measure.
type gunzip struct {
	z      *gzip.Reader
	packed *countingReader
	out    int64
	ratio  int64
}

// ratioThreshold is what may come out before the ratio is watched.
const ratioThreshold = 16 << 20

func (g *gunzip) Read(p []byte) (int, error) {
	n, err := g.z.Read(p)
	g.out += int64(n)
	if g.out > ratioThreshold && g.out/g.ratio > g.packed.n {
		return 0, newError("tệp nén nở ra hơn %d lần sau %d byte: có thể là bom nén", "the file swells more than %d times after %d compressed bytes: this may be a bomb", g.ratio, g.packed.n)
	}
	switch {
	case err == nil || errors.Is(err, io.EOF):
		return n, err
	case errors.Is(err, io.ErrUnexpectedEOF):
		return n, newError("tệp nén bị cắt cụt ở byte %d", "the compressed file is cut off at byte %d", g.packed.n)
	}
	return n, wrapError(err, "tệp gzip hỏng", "the gzip file is damaged")
}

// limitedReader refuses to give more than total bytes.
type limitedReader struct {
	r           io.Reader
	left, total int64
}

func (l *limitedReader) Read(p []byte) (int, error) {
	if int64(len(p)) > l.left+1 { // one more, to see whether there is one
		p = p[:l.left+1]
	}
	n, err := l.r.Read(p)
	if l.left -= int64(n); l.left < 0 {
		return 0, newError("tệp dài quá %d byte", "the file is longer than %d bytes", l.total)
	}
	return n, err
}

// recordLimiter lets so many bytes pass for one record, give or take a buffer: the CSV
// reader itself would hold a record of any length.
type recordLimiter struct {
	r           io.Reader
	left, limit int
}

func (g *recordLimiter) Read(p []byte) (int, error) {
	if g.left <= 0 {
		return 0, newError("một dòng dài quá %d byte", "a line is longer than %d bytes", g.limit)
	}
	n, err := g.r.Read(p)
	g.left -= n
	return n, err
}
