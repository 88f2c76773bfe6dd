package eventlog

import (
	"bufio"
	"bytes"
	"cmp"
	"errors"
	"io"
	"iter"
	"path"
	"strings"

	"golang.org/x/text/encoding"

	"github.com/motcua/motcua/engine/i18n"
)

// Log reads an event log, whatever its file format. Use [Open] to get a Log.
type Log interface {
	// Traces yields each case with its events, in the order in which the file introduces the cases. A trace is valid
	// only until the next trace is yielded. An error ends the sequence, and is always an [*Error].
	Traces() iter.Seq2[*Trace, error]
	// Orphans returns how many of the events read so far belong to no case.
	Orphans() int
	// Keys returns the sorted keys of the event attributes read so far.
	Keys() []string
	// Has reports whether any event read so far has an attribute with the given key.
	Has(key string) bool
	// Dates returns the order of day, month and year in the log's dates. Call it after reading the traces.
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

// Open returns a [Log] that reads an event log from r, and the log's format. The log may be gzipped. The format is
// chosen by the extension of the file name or, if the extension is unknown, by the first bytes of the content. The
// caller remains responsible for closing r.
func Open(r io.Reader, name string, o Options) (Log, Format, error) {
	o.Limits = o.Limits.withDefaults()
	in, err := decompress(r, o.Limits)
	if err != nil {
		return nil, 0, err
	}
	br := bufio.NewReaderSize(in, 64<<10)
	// Ignore any error from Peek. gzip and the size limit return their errors again on the next read, and r is expected
	// to do the same.
	head, _ := br.Peek(512)
	switch {
	case bytes.HasPrefix(head, []byte(gzipMagic)):
		return nil, 0, newError("the file is compressed with gzip twice")
	case bytes.HasPrefix(head, []byte("SQLite format 3")):
		return nil, 0, newError("this is an SQLite database; of OCEL 2.0, only the JSON form is supported")
	}

	format, ok := formatByExtension[path.Ext(strings.TrimSuffix(strings.ToLower(name), ".gz"))]
	if !ok || bytes.HasPrefix(head, []byte(zipMagic)) {
		format = sniff(head)
	}
	switch format {
	case CSV:
		return newCSV(br, o), CSV, nil
	case OCEL:
		return newOCEL(i18n.NewReader(br), o), OCEL, nil
	}
	return newXESReader(i18n.NewReader(br), o), XES, nil
}

const gzipMagic, zipMagic = "\x1f\x8b", "PK\x03\x04"

// formatByExtension maps file name extensions to formats. Any final ".gz" is removed before the lookup.
var formatByExtension = map[string]Format{".xes": XES, ".xml": XES, ".csv": CSV, ".json": OCEL, ".jsonocel": OCEL}

// sniff guesses the format of a log from its first bytes: "<" means XES, "{" means OCEL, and anything else a table.
func sniff(head []byte) Format {
	text, _ := io.ReadAll(i18n.NewReader(bytes.NewReader(head))) // head may end within a character
	text = bytes.TrimSpace(text)
	switch {
	case bytes.HasPrefix(text, []byte("<")):
		return XES
	case bytes.HasPrefix(text, []byte("{")):
		return OCEL
	}
	return CSV
}

// Options configures how [Open] reads a log. The zero value keeps all attributes, and uses the default limits and
// column names.
type Options struct {
	Limits Limits // zero fields take their values from DefaultLimits
	// Only, if not nil, lists the event attributes to keep. Skipping the other attributes makes reading faster.
	// [Log.Keys] still lists the skipped attributes.
	Only []string
	// Case says how events are grouped into cases. For CSV it is the column that holds the case ID, by default
	// case:concept:name. For OCEL it is the type of the objects that are cases. The default is the log's only object
	// type, or "case" if there are several types.
	Case string
	// Instant names the CSV column that holds each event's time. The default is time:timestamp.
	Instant string
	// Start, if set, names the CSV column that holds the time at which each activity began.
	Start string
	// Deadline, if set, names the CSV column that holds due dates, so that they are parsed as times too.
	Deadline string
	// Dates is the order of day, month and year in a CSV file. If it is nil, the order is detected from the data.
	Dates *DateOrder
}

// Limits bounds the resources that reading a log may use, as a defence against malicious files.
type Limits struct {
	Token    int   // bytes in one XML tag, comment or run of text, or in one JSON value
	Depth    int   // nesting depth of XML elements
	Trace    int   // bytes in the keys and values of one case
	Total    int64 // bytes in the whole file, after decompression
	Buffered int64 // bytes held in memory for a CSV or OCEL log
	Ratio    int64 // decompressed bytes per compressed byte
}

// DefaultLimits is generous enough for every log that we know of. The largest public logs have cases of a few
// megabytes, and compress to a hundredth of their size.
var DefaultLimits = Limits{Token: 1 << 20, Depth: 64, Trace: 64 << 20, Total: 64 << 30, Buffered: 256 << 20, Ratio: 500}

// traceItemOverhead is the number of bytes that each event and each attribute counts towards Limits.Trace, in addition
// to its text. Otherwise a case could have any number of empty events or attributes.
const traceItemOverhead = 64

// withDefaults returns a copy of l in which each zero field has its value from DefaultLimits.
func (l Limits) withDefaults() Limits {
	d := DefaultLimits
	return Limits{
		Token: cmp.Or(l.Token, d.Token), Depth: cmp.Or(l.Depth, d.Depth), Trace: cmp.Or(l.Trace, d.Trace),
		Total: cmp.Or(l.Total, d.Total), Buffered: cmp.Or(l.Buffered, d.Buffered), Ratio: cmp.Or(l.Ratio, d.Ratio),
	}
}

// Error describes what is wrong with a log file, and where. Line and Col start at 1, and Col counts bytes. Both are 0
// if the error has no position, as for a damaged gzip file.
type Error struct {
	Line, Col int
	text      i18n.Text
	cause     error
}

func (e *Error) Error() string { return e.Text().EN }

// Text returns the error message in Vietnamese and English, with the position if it is known.
func (e *Error) Text() i18n.Text {
	if e.Line == 0 {
		return e.text
	}
	return i18n.T("line %d, column %d: %s", e.Line, e.Col, e.text)
}

// Unwrap returns the underlying error, if any.
func (e *Error) Unwrap() error { return e.cause }

// at sets the error's line and column, and returns e.
func (e *Error) at(line, col int) *Error {
	e.Line = line
	e.Col = col
	return e
}

// newError returns an Error without a position.
func newError(msg i18n.Msg, args ...any) *Error { return &Error{text: i18n.T(msg, args...)} }

// wrapError returns an Error that wraps cause and has the message "label: cause". The error has no position.
func wrapError(cause error, label i18n.Text) *Error {
	return &Error{text: i18n.T("%s: %s", label, cause), cause: cause}
}

// Errors that the readers of several formats share. Each function returns a new value, because the caller may set its
// position.

// logError converts an error from a decoder, or from the readers that feed it, to an [*Error].
func logError(err error) *Error {
	if own, ok := errors.AsType[*Error](err); ok {
		return own
	}
	if translated, ok := errors.AsType[i18n.Error](err); ok {
		return &Error{text: translated.Text(), cause: err}
	}
	if errors.Is(err, encoding.ErrInvalidUTF8) {
		return newError("the text is not in UTF-8; save the file in that encoding")
	}
	return wrapError(err, i18n.T("cannot read the rest of the file"))
}

func errTraceTooLong(limit int) *Error {
	return newError("one case (trace) in the log is longer than %d bytes", limit)
}

func errLogTooLarge(limit int64) *Error {
	return newError("the log needs more than %d MB of memory; split it, or convert it to XES", limit>>20)
}
