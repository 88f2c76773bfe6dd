package eventlog

import (
	"bufio"
	"compress/gzip"
	"errors"
	"io"
	"slices"
	"strings"

	"golang.org/x/text/unicode/norm"

	"github.com/motcua/motcua/engine/i18n"
)

// interner saves memory by keeping one shared copy of each short string, such as an activity name that occurs in many
// events. It also normalises strings to Unicode NFC, so that names compare equal however their accents were encoded.
type interner map[string]string

const (
	maxInterned    = 1 << 14 // the maximum number of strings kept
	maxInternedLen = 64      // the maximum length of a kept string, in bytes
)

// intern returns text in Unicode NFC, reusing an earlier copy if there is one. The result never points into the memory
// of text, so it does not keep a larger string, such as a whole CSV line, from being garbage collected.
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

// keySet decides which event attributes a log reader should keep, and remembers which attribute keys have occurred in
// the file. It backs [Log.Keys] and [Log.Has].
type keySet struct {
	only []string        // the keys to keep; nil means all
	seen map[string]bool // the keys that have occurred
}

// A [keySet] remembers the attribute keys that occur in a log. These limits on the number of keys, and on their length
// in bytes, bound the memory that this takes. They do not apply to keys that the caller has asked for.
const (
	maxKeys   = 10_000
	maxKeyLen = 1 << 10
)

func newKeySet(only []string) *keySet {
	return &keySet{only: only, seen: map[string]bool{}}
}

// note records that an attribute key has occurred in the file, and reports whether the reader should keep that
// attribute.
func (k *keySet) note(key string) bool {
	isWanted := slices.Contains(k.only, key)
	if !k.seen[key] && (isWanted || (len(k.seen) < maxKeys && len(key) <= maxKeyLen)) {
		k.seen[key] = true
	}
	return isWanted || k.only == nil
}

// decompress returns a reader for the content of a log file. If the file begins with the gzip magic number, the reader
// decompresses it. The reader fails if the content exceeds l.Total bytes, or if it expands by more than l.Ratio.
func decompress(r io.Reader, l Limits) (io.Reader, error) {
	br := bufio.NewReaderSize(r, 64<<10)
	head, err := br.Peek(2)
	if err != nil && !errors.Is(err, io.EOF) {
		return nil, wrapError(err, i18n.T("cannot read the file"))
	}
	tooLong := newError("the file is longer than %d bytes", l.Total)
	raw := &limitedReader{r: br, total: l.Total, tooLong: tooLong}
	if string(head) != gzipMagic {
		return raw, nil
	}
	z, err := gzip.NewReader(raw)
	if err != nil {
		return nil, wrapError(err, i18n.T("the gzip file is damaged"))
	}
	return &limitedReader{r: &gunzip{z: z, packed: raw, ratio: l.Ratio}, total: l.Total, tooLong: tooLong}, nil
}

// gunzip is a reader that decompresses a gzip file and guards against decompression bombs. Once it has produced
// ratioThreshold bytes, it fails if the output is more than ratio times the size of the input. It reports failures as
// [*Error].
type gunzip struct {
	z      *gzip.Reader
	packed *limitedReader
	out    int64
	ratio  int64
}

// ratioThreshold is the number of decompressed bytes after which Limits.Ratio is enforced.
const ratioThreshold = 16 << 20

func (g *gunzip) Read(p []byte) (int, error) {
	n, err := g.z.Read(p)
	g.out += int64(n)
	if g.out > ratioThreshold && g.out/g.ratio > g.packed.n {
		return 0, newError("the file may be a decompression bomb: it expands to more than %d times its compressed size in the first %d bytes", g.ratio, g.packed.n)
	}
	switch {
	case err == nil || errors.Is(err, io.EOF):
		return n, err
	case errors.Is(err, io.ErrUnexpectedEOF):
		return n, newError("the compressed file is truncated at byte %d", g.packed.n)
	}
	return n, wrapError(err, i18n.T("the gzip file is damaged"))
}

// limitedReader fails once more than total bytes have been read. A caller that resets n limits each part of the input.
type limitedReader struct {
	r        io.Reader
	n, total int64 // n counts the bytes read
	tooLong  error
}

func (l *limitedReader) Read(p []byte) (int, error) {
	n, err := l.r.Read(p)
	l.n += int64(n)
	if l.n > l.total {
		return 0, l.tooLong
	}
	return n, err
}
