package eventlog

import (
	"bufio"
	"bytes"
	"cmp"
	"io"
	"iter"
	"path"
	"strings"

	"github.com/motcua/motcua/engine/i18n"
)

// Log is an event log in any format.
type Log interface {
	// Traces yields the cases in file order; scattered cases come in the order of their
	// first events. A trace is valid until the next is yielded. An error, always an
	// [*Error], ends the sequence.
	Traces() iter.Seq2[*Trace, error]
	// Orphans returns the number of events so far that belong to no case.
	Orphans() int
	// Keys returns the sorted keys of the event attributes read so far.
	Keys() []string
	// Has reports whether an event read so far has the key.
	Has(key string) bool
	// Dates returns how the log writes dates, once it has been read.
	Dates() DateOrder
}

// Format is the file format of a log.
type Format uint8

// The supported formats.
const (
	XES Format = iota
	CSV
	OCEL
)

// Open returns a reader for a log. It detects the format from the name or, failing that,
// from the first bytes. The caller closes r.
func Open(r io.Reader, name string, o Options) (Log, Format, error) {
	o.Limits = o.Limits.withDefaults()
	in, err := decompress(r, o.Limits)
	if err != nil {
		return nil, 0, err
	}
	br := bufio.NewReaderSize(in, 64<<10)
	f, ok := formatByExtension[path.Ext(strings.TrimSuffix(strings.ToLower(name), ".gz"))]
	if !ok {
		// Peek clears an error. gzip and the size limit repeat theirs on the next read, and r is trusted to do so too.
		head, _ := br.Peek(512)
		f = sniff(head)
	}
	switch f {
	case CSV:
		return newCSV(br, o), CSV, nil
	case OCEL:
		skipByteOrderMark(br) // the other two readers do this themselves
		return newOCEL(br, o), OCEL, nil
	}
	x := newXESReader(br, o)
	x.decompressed = true // done above, so the reader must not do it again
	return x, XES, nil
}

// byteOrderMark is what some programs put before UTF-8 text.
const byteOrderMark = "\xef\xbb\xbf"

func skipByteOrderMark(br *bufio.Reader) {
	if head, _ := br.Peek(len(byteOrderMark)); string(head) == byteOrderMark { // an error is left to a later read
		_, _ = br.Discard(len(byteOrderMark)) // cannot fail after Peek
	}
}

// formatByExtension maps the ends of file names, before any ".gz", to formats.
var formatByExtension = map[string]Format{".xes": XES, ".xml": XES, ".csv": CSV, ".json": OCEL, ".jsonocel": OCEL}

// sniff guesses the format from the first bytes: a tag means XES, a brace OCEL, and
// other text CSV.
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

// checkMagic returns a helpful error for the commonest files that cannot be read as a
// log.
func checkMagic(head []byte) *Error {
	switch {
	case bytes.HasPrefix(head, []byte("PK\x03\x04")):
		return newError("this is a zip archive: unpack it first")
	case bytes.HasPrefix(head, []byte("\x1f\x8b")):
		return newError("the file is compressed with gzip twice")
	case bytes.HasPrefix(head, []byte("\xff\xfe")), bytes.HasPrefix(head, []byte("\xfe\xff")):
		return newError("the file is UTF-16: convert it to UTF-8")
	}
	return nil
}

// Options configure a reader. The zero value reads any XES file.
type Options struct {
	Limits Limits // zero fields take the default
	// Only names the event attributes to keep; nil keeps all. The others are skipped, which
	// is faster, but Keys still lists them.
	Only []string
	// Case names the CSV column with the case id, or the OCEL object type of the cases. The
	// default is case:concept:name for CSV, and the only type or else "case" for OCEL.
	Case string
	// Instant names the CSV column with the time. The default, and the only choice for XES,
	// is time:timestamp.
	Instant string
	// Start names the CSV column with the time at which the activity of a row began.
	Start string
	// Deadline names another CSV column that holds times.
	Deadline string
	// Dates is how a CSV file writes dates. If nil, it is detected from the whole column.
	Dates *DateOrder
}

// Limits bound the resources that a file may consume.
type Limits struct {
	Token    int   // bytes of one tag, comment or run of text
	Depth    int   // nesting depth of elements
	Trace    int   // bytes of the keys and values of one trace
	Total    int64 // bytes after decompression
	Buffered int64 // bytes buffered for a log whose cases are scattered
	Ratio    int64 // decompressed bytes per compressed byte
}

// DefaultLimits admit every log that we know of. The largest public logs have traces of
// a few megabytes and compress to a hundredth.
var DefaultLimits = Limits{Token: 1 << 20, Depth: 64, Trace: 64 << 20, Total: 64 << 30, Buffered: 1 << 30, Ratio: 500}

// traceItemOverhead is what each event and each attribute counts towards Limits.Trace besides its text, in bytes.
// Without it, a trace could have any number of empty ones.
const traceItemOverhead = 64

// withDefaults replaces the limits that are 0 by the defaults.
func (l Limits) withDefaults() Limits {
	d := DefaultLimits
	return Limits{
		Token: cmp.Or(l.Token, d.Token), Depth: cmp.Or(l.Depth, d.Depth), Trace: cmp.Or(l.Trace, d.Trace),
		Total: cmp.Or(l.Total, d.Total), Buffered: cmp.Or(l.Buffered, d.Buffered), Ratio: cmp.Or(l.Ratio, d.Ratio),
	}
}

// Error describes what is wrong with a file, and where. Line and Col count from 1, Col
// in bytes. Both are 0 if there is no position, as in a damaged archive.
type Error struct {
	Line, Col int
	text      i18n.Text
	cause     error
}

func (e *Error) Error() string { return e.Text().EN }

// Text returns the message in both languages.
func (e *Error) Text() i18n.Text {
	if e.Line == 0 {
		return e.text
	}
	return i18n.T("line %d, column %d: %s", e.Line, e.Col, e.text)
}

// Unwrap returns the underlying error, if any.
func (e *Error) Unwrap() error { return e.cause }

// at sets the position of the error and returns it.
func (e *Error) at(line, col int) *Error {
	e.Line = line
	e.Col = col
	return e
}

// newError returns an Error without a position.
func newError(msg i18n.Msg, args ...any) *Error { return &Error{text: i18n.T(msg, args...)} }

// wrapError returns an Error without a position that wraps cause.
func wrapError(cause error, label i18n.Text) *Error {
	return &Error{text: i18n.T("%s: %s", label, cause), cause: cause}
}

// Errors that several formats share. Each call returns a new one, because the caller sets
// its position.

func errNotUTF8() *Error { return newError("the text is not UTF-8") }

func errRead(cause error) *Error {
	return wrapError(cause, i18n.T("cannot read the rest of the file"))
}

func errTraceTooLong(limit int) *Error {
	return newError("one case (trace) in the log is longer than %d bytes", limit)
}

func errLogTooLarge(limit int64) *Error {
	return newError("the log needs more than %d bytes of memory", limit)
}
