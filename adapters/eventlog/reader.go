package eventlog

import (
	"bufio"
	"cmp"
	"compress/gzip"
	"errors"
	"io"
	"iter"
	"maps"
	"slices"
	"strings"

	"golang.org/x/text/unicode/norm"

	"github.com/motcua/motcua/engine/calendar"
)

// Limits bound what a file may ask of the machine.
type Limits struct {
	Token    int   // bytes of one tag, comment or run of text
	Depth    int   // elements inside each other
	Trace    int   // bytes of the keys and values of one trace
	Total    int64 // bytes after decompression
	Buffered int64 // bytes of a log whose cases are scattered, and which is held for that
	Ratio    int64 // bytes after decompression for each byte before
}

// DefaultLimits let every log pass that we know of: the largest public ones
// have traces of some megabytes and compress to a hundredth.
var DefaultLimits = Limits{Token: 1 << 20, Depth: 64, Trace: 64 << 20, Total: 64 << 30, Buffered: 1 << 30, Ratio: 500}

// Options of a reader. The zero value reads any XES file whose instants bear
// an offset.
type Options struct {
	Offset *calendar.Offset // of instants that bear none; nil: they are an error
	Limits Limits           // fields that are 0 take the default
	// Only names the attributes of events that are kept; nil: all are. The
	// others are read past, which is faster, and still listed by Keys.
	Only []string
	// SkipTimes leaves the instant of every event zero. It is for callers who read
	// them themselves, by Instant, and to whom a bad one is none.
	SkipTimes bool
	// Case names the column of a CSV file that holds the case, or the type of
	// the objects of OCEL that are the cases; "" is the only type, or "case".
	Case string
	// Instant names the column of a CSV file that holds the time; "" is
	// time:timestamp. XES has no choice.
	Instant string
	// Deadline names a further column of a CSV file that holds times.
	Deadline string
	// Dates is how a CSV file writes its dates; nil: found by the whole column.
	Dates *DateOrder
}

// withDefaults replaces the limits that are 0 by the defaults.
func (l Limits) withDefaults() Limits {
	d := DefaultLimits
	return Limits{
		Token: cmp.Or(l.Token, d.Token), Depth: cmp.Or(l.Depth, d.Depth), Trace: cmp.Or(l.Trace, d.Trace),
		Total: cmp.Or(l.Total, d.Total), Buffered: cmp.Or(l.Buffered, d.Buffered), Ratio: cmp.Or(l.Ratio, d.Ratio),
	}
}

// XESReader reads one XES file from front to back, once.
type XESReader struct {
	in           io.Reader
	decompressed bool // in has passed through plain already
	o            Options
	s            *scanner
	trace        Trace
	own          []Attribute // attributes of the present trace
	flat         []Attribute // attributes of its events
	spans        []span      // which of flat belong to which event
	size         int         // bytes kept for the present trace
	names        interner
	keys         *keyring
	loose        int
	index        int
}

// span is a half-open range of Reader.flat.
type span struct{ from, to int }

// NewXESReader makes a reader over a file that the caller opens and closes.
func NewXESReader(r io.Reader, o Options) *XESReader {
	o.Limits = o.Limits.withDefaults()
	return &XESReader{in: r, o: o, names: interner{}, keys: newKeyring(o.Only)}
}

// Orphans is how many events stood outside any trace so far. They belong to no
// case that the file names, and are passed over.
func (r *XESReader) Orphans() int { return r.loose }

// Keys are the keys of the attributes of events read so far, sorted; of very
// many, some.
func (r *XESReader) Keys() []string { return r.keys.sorted() }

// Has says whether some event so far had the attribute.
func (r *XESReader) Has(key string) bool { return r.keys.has(key) }

// Dates is "": XES has the standard form.
func (r *XESReader) Dates() DateOrder { return "" }

// Traces gives the traces in the order of the file. Each one is valid until
// the next. After an error, which is an [*Error], nothing follows.
func (r *XESReader) Traces() iter.Seq2[*Trace, error] {
	return func(yield func(*Trace, error) bool) {
		if err := r.start(); err != nil {
			yield(nil, err)
			return
		}
		for {
			ok, err := r.next()
			if err != nil {
				yield(nil, err)
				return
			}
			if !ok || !yield(&r.trace, nil) {
				return
			}
		}
	}
}

// interner keeps one copy of short strings that come again and again, by how they were
// read: letters that a program took apart are put together, so that a name is one.
type interner map[string]string

const (
	internMost = 1 << 14 // strings kept
	internLong = 64      // bytes of the longest kept
)

func (in interner) string(b []byte) string {
	if s, ok := in[string(b)]; ok {
		return s
	}
	return in.keep(string(b))
}

func (in interner) keep(t string) string {
	s := norm.NFC.String(t)
	if len(t) <= internLong && len(in) < internMost {
		in[t] = s
	}
	return s
}

// text is string for a text that stands in a longer one, which is not kept.
func (in interner) text(t string) string {
	if s, ok := in[t]; ok {
		return s
	}
	return in.keep(strings.Clone(t))
}

// keyring knows which keys of event attributes are wanted, and which were met.
type keyring struct {
	only []string            // nil: all are wanted
	met  []bool              // by only
	all  map[string]struct{} // the others that were met
}

// What a file may make us remember of its keys.
const (
	keysMost = 10_000
	keysLong = 1 << 10
)

func newKeyring(only []string) *keyring {
	return &keyring{only: only, met: make([]bool, len(only)), all: map[string]struct{}{}}
}

// note remembers a key and says whether it is wanted.
func (k *keyring) note(key []byte) bool {
	for i, o := range k.only {
		if string(key) == o {
			k.met[i] = true
			return true
		}
	}
	if _, ok := k.all[string(key)]; !ok && len(k.all) < keysMost && len(key) <= keysLong {
		k.all[string(key)] = struct{}{}
	}
	return k.only == nil
}

func (k *keyring) has(key string) bool {
	if i := slices.Index(k.only, key); i >= 0 && k.met[i] {
		return true
	}
	_, ok := k.all[key]
	return ok
}

func (k *keyring) sorted() []string {
	keys := slices.Collect(maps.Keys(k.all))
	for i, o := range k.only {
		if k.met[i] {
			keys = append(keys, o)
		}
	}
	slices.Sort(keys)
	return slices.Compact(keys)
}

// plain gives the bytes of a log, decompressed when the first two say gzip.
func plain(r io.Reader, l Limits) (io.Reader, error) {
	br := bufio.NewReaderSize(r, 64<<10)
	head, err := br.Peek(2)
	if err != nil && !errors.Is(err, io.EOF) {
		return nil, because(err, "không đọc được tệp", "cannot read the file")
	}
	if len(head) < 2 || head[0] != 0x1f || head[1] != 0x8b {
		return &limited{r: br, left: l.Total, total: l.Total}, nil
	}
	packed := &counted{r: br}
	z, err := gzip.NewReader(packed)
	if err != nil {
		return nil, because(err, "tệp gzip hỏng", "the gzip file is damaged")
	}
	return &limited{r: &gunzip{z: z, packed: packed, ratio: l.Ratio}, left: l.Total, total: l.Total}, nil
}

// counted counts what passes, and lets gzip read bytes from its buffer.
type counted struct {
	r *bufio.Reader
	n int64
}

func (c *counted) Read(p []byte) (int, error) {
	n, err := c.r.Read(p)
	c.n += int64(n)
	return n, err
}

func (c *counted) ReadByte() (byte, error) {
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
	packed *counted
	out    int64
	ratio  int64
}

// calm is what may come out before the ratio is watched.
const calm = 16 << 20

func (g *gunzip) Read(p []byte) (int, error) {
	n, err := g.z.Read(p)
	g.out += int64(n)
	if g.out > calm && g.out/g.ratio > g.packed.n {
		return 0, fault("tệp nén nở ra hơn %d lần sau %d byte: có thể là bom nén", "the file swells more than %d times after %d compressed bytes: this may be a bomb", g.ratio, g.packed.n)
	}
	switch {
	case err == nil || errors.Is(err, io.EOF):
		return n, err
	case errors.Is(err, io.ErrUnexpectedEOF):
		return n, fault("tệp nén bị cắt cụt ở byte %d", "the compressed file is cut off at byte %d", g.packed.n)
	}
	return n, because(err, "tệp gzip hỏng", "the gzip file is damaged")
}

// limited refuses to give more than total bytes.
type limited struct {
	r           io.Reader
	left, total int64
}

func (l *limited) Read(p []byte) (int, error) {
	if int64(len(p)) > l.left+1 { // one more, to see whether there is one
		p = p[:l.left+1]
	}
	n, err := l.r.Read(p)
	if l.left -= int64(n); l.left < 0 {
		return 0, fault("tệp dài quá %d byte", "the file is longer than %d bytes", l.total)
	}
	return n, err
}
