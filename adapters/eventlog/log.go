package eventlog

import (
	"bufio"
	"bytes"
	"cmp"
	"io"
	"iter"
	"path"
	"strings"

	"github.com/motcua/motcua/engine/calendar"
)

// Log gives the cases of a log, whatever its format.
type Log interface {
	// Traces gives the cases in the order of the file, of scattered ones in
	// that of their first events. Each is valid until the next. After an
	// error, which is an [*Error], nothing follows.
	Traces() iter.Seq2[*Trace, error]
	// Orphans is how many events stood outside any case so far.
	Orphans() int
	// Keys are the keys of event attributes that the log has, sorted; those
	// read so far, if it is read as it goes.
	Keys() []string
	// Has says whether the log has the key.
	Has(key string) bool
	// Dates is how the log writes dates, once it is read.
	Dates() DateOrder
}

// Format is how a log is written.
type Format uint8

// The formats that are read.
const (
	XES Format = iota
	CSV
	OCEL
)

// Open finds the format of a log, by its name and else by its first bytes,
// and makes a reader for it. The caller closes the file.
func Open(r io.Reader, name string, o Options) (Log, Format, error) {
	o.Limits = o.Limits.withDefaults()
	in, err := decompress(r, o.Limits)
	if err != nil {
		return nil, 0, err
	}
	br := bufio.NewReaderSize(in, 64<<10)
	f, ok := formatByExtension[path.Ext(strings.TrimSuffix(strings.ToLower(name), ".gz"))]
	if !ok {
		// An error comes again to whoever reads on.
		head, _ := br.Peek(512)
		f = sniff(head)
	}
	switch f {
	case CSV:
		return newCSV(br, o), CSV, nil
	case OCEL:
		skipByteOrderMark(br)
		return newOCEL(br, o), OCEL, nil
	}
	x := NewXESReader(br, o)
	x.decompressed = true
	return x, XES, nil
}

// byteOrderMark is the byte order mark that some programs put before UTF-8.
const byteOrderMark = "\xef\xbb\xbf"

// skipByteOrderMark drops it.
func skipByteOrderMark(br *bufio.Reader) {
	if head, _ := br.Peek(len(byteOrderMark)); string(head) == byteOrderMark { // an error comes again
		_, _ = br.Discard(len(byteOrderMark)) // just peeked at
	}
}

// formatByExtension maps the ends of file names, before any ".gz", to formats.
var formatByExtension = map[string]Format{".xes": XES, ".xml": XES, ".csv": CSV, ".json": OCEL, ".jsonocel": OCEL}

// sniff guesses the format from the first bytes: XML begins with a tag, JSON
// with a brace, and nothing else is known of CSV.
func sniff(head []byte) Format {
	head = bytes.TrimLeft(bytes.TrimPrefix(head, []byte(byteOrderMark)), " \t\r\n")
	switch {
	case len(head) == 0, head[0] == '<', checkMagic(head) != nil:
		return XES
	case head[0] == '{':
		return OCEL
	}
	return CSV
}

// checkMagic names the commonest files that are no log at all.
func checkMagic(head []byte) *Error {
	switch {
	case bytes.HasPrefix(head, []byte("PK\x03\x04")):
		return newError("đây là tệp zip: giải nén trước", "this is a zip archive: unpack it first")
	case bytes.HasPrefix(head, []byte("\x1f\x8b")):
		return newError("tệp được nén gzip hai lần", "the file is compressed with gzip twice")
	case bytes.HasPrefix(head, []byte("\xff\xfe")), bytes.HasPrefix(head, []byte("\xfe\xff")):
		return newError("tệp theo UTF-16: chuyển sang UTF-8", "the file is UTF-16: convert it to UTF-8")
	}
	return nil
}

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

// withDefaults replaces the limits that are 0 by the defaults.
func (l Limits) withDefaults() Limits {
	d := DefaultLimits
	return Limits{
		Token: cmp.Or(l.Token, d.Token), Depth: cmp.Or(l.Depth, d.Depth), Trace: cmp.Or(l.Trace, d.Trace),
		Total: cmp.Or(l.Total, d.Total), Buffered: cmp.Or(l.Buffered, d.Buffered), Ratio: cmp.Or(l.Ratio, d.Ratio),
	}
}
