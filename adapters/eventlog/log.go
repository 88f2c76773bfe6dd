package eventlog

import (
	"bufio"
	"bytes"
	"io"
	"iter"
	"path"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/i18n"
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
	in, err := plain(r, o.Limits)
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
		unmark(br)
		return newOCEL(br, o), OCEL, nil
	}
	x := NewXESReader(br, o)
	x.decompressed = true
	return x, XES, nil
}

// mark is the byte order mark that some programs put before UTF-8.
const mark = "\xef\xbb\xbf"

// unmark drops it.
func unmark(br *bufio.Reader) {
	if head, _ := br.Peek(len(mark)); string(head) == mark { // an error comes again
		_, _ = br.Discard(len(mark)) // just peeked at
	}
}

// formatByExtension maps the ends of file names, before any ".gz", to formats.
var formatByExtension = map[string]Format{".xes": XES, ".xml": XES, ".csv": CSV, ".json": OCEL, ".jsonocel": OCEL}

// sniff guesses the format from the first bytes: XML begins with a tag, JSON
// with a brace, and nothing else is known of CSV.
func sniff(head []byte) Format {
	head = bytes.TrimLeft(bytes.TrimPrefix(head, []byte(mark)), " \t\r\n")
	switch {
	case len(head) == 0, head[0] == '<', foreign(head) != nil:
		return XES
	case head[0] == '{':
		return OCEL
	}
	return CSV
}

// foreign names the commonest files that are no log at all.
func foreign(head []byte) *Error {
	switch {
	case bytes.HasPrefix(head, []byte("PK\x03\x04")):
		return fault("đây là tệp zip: giải nén trước", "this is a zip archive: unpack it first")
	case bytes.HasPrefix(head, []byte("\x1f\x8b")):
		return fault("tệp được nén gzip hai lần", "the file is compressed with gzip twice")
	case bytes.HasPrefix(head, []byte("\xff\xfe")), bytes.HasPrefix(head, []byte("\xfe\xff")):
		return fault("tệp theo UTF-16: chuyển sang UTF-8", "the file is UTF-16: convert it to UTF-8")
	}
	return nil
}

// Clone is a copy that the reader does not overwrite.
func (t *Trace) Clone() *Trace {
	c := &Trace{Index: t.Index, Line: t.Line, Attrs: slices.Clone(t.Attrs), Events: slices.Clone(t.Events)}
	for i := range c.Events {
		c.Events[i].Attrs = slices.Clone(c.Events[i].Attrs)
	}
	return c
}

// Sort orders the events by their instants. Events of one instant keep the
// order of the file, which is the only evidence there is, and an event
// without an instant stays behind the one it follows in the file.
func (t *Trace) Sort() {
	type placed struct {
		at    time.Time
		event Event
	}
	order := make([]placed, len(t.Events))
	var last time.Time
	for i, e := range t.Events {
		if !e.At.IsZero() {
			last = e.At
		}
		order[i] = placed{last, e}
	}
	byInstant := func(a, b placed) int { return a.at.Compare(b.at) }
	if slices.IsSortedFunc(order, byInstant) {
		return
	}
	slices.SortStableFunc(order, byInstant)
	for i, p := range order {
		t.Events[i] = p.event
	}
}

// Kind is the type of an attribute, as the file declares it.
type Kind uint8

// The kinds of XES. A list keeps an order, a container is a bag of keys.
const (
	String Kind = iota
	Date
	Int
	Float
	Boolean
	ID
	List
	Container
)

var kindNames = [...]string{"string", "date", "int", "float", "boolean", "id", "list", "container"}

// String is the name of the kind in XES.
func (k Kind) String() string { return kindNames[k] }

func kindOf(element []byte) (Kind, bool) {
	for k, name := range kindNames {
		if string(element) == name {
			return Kind(k), true
		}
	}
	return 0, false
}

// Attribute is one key with its value, as the file writes it. Children are
// the elements of a list or container, or what the file says about the
// attribute itself; they are never attributes of the event.
type Attribute struct {
	Key      string
	Kind     Kind
	Text     string // the value as written, empty for lists and containers
	NoValue  bool   // the file gives no value, not even an empty one
	Children []Attribute
}

// Int is the value as a whole number; 12.0 and 1.2E1 count as 12.
func (a Attribute) Int() (int64, bool) {
	s := strings.TrimSpace(a.Text)
	if n, err := strconv.ParseInt(s, 10, 64); err == nil {
		return n, true
	}
	f, err := strconv.ParseFloat(s, 64)
	if n := int64(f); err == nil && f >= -1<<53 && f <= 1<<53 && float64(n) == f {
		return n, true
	}
	return 0, false
}

// Bool is the value as true or false, whatever its case; 1 and 0 count.
func (a Attribute) Bool() (value, ok bool) {
	switch strings.ToLower(strings.TrimSpace(a.Text)) {
	case "true", "1":
		return true, true
	case "false", "0":
		return false, true
	}
	return false, false
}

// Time is the value as an instant in UTC. A value without an offset is local;
// with nil it is none.
func (a Attribute) Time(local *calendar.Offset) (time.Time, bool) {
	t, err := parseTime(strings.TrimSpace(a.Text), local)
	return t, err == nil
}

// Event is one line of a case's history.
type Event struct {
	Seq   int       // place in the trace as the file has it, from 0
	Line  int       // of the file; 0: not known
	At    time.Time // its time:timestamp in UTC; zero: the file gives none
	Attrs []Attribute
}

// Get finds a direct attribute; the first one if the file repeats the key.
func (e *Event) Get(key string) (Attribute, bool) { return find(e.Attrs, key) }

// Trace is one case. It belongs to the reader and is overwritten by the next:
// a caller that keeps it makes a Clone.
type Trace struct {
	Index  int // place in the file, from 0
	Line   int // where it begins
	Attrs  []Attribute
	Events []Event
}

// ID is the case's id, byte for byte; empty when the file gives none.
func (t *Trace) ID() string { return textOf(t.Attrs, "concept:name") }

// Get finds a direct attribute of the case.
func (t *Trace) Get(key string) (Attribute, bool) { return find(t.Attrs, key) }

func find(attrs []Attribute, key string) (Attribute, bool) {
	for _, a := range attrs {
		if a.Key == key {
			return a, true
		}
	}
	return Attribute{}, false
}

// LastText finds a direct attribute among those of an event or a case: the last one
// if the key is repeated, and false if that one has no value.
func LastText(attrs []Attribute, key string) (text string, ok bool) {
	for i := len(attrs) - 1; i >= 0; i-- {
		if attrs[i].Key == key {
			return attrs[i].Text, !attrs[i].NoValue
		}
	}
	return "", false
}

func textOf(attrs []Attribute, key string) string {
	a, _ := find(attrs, key)
	return a.Text
}

// IsMissing says whether the text of a unit, a role or a person means that
// there is none. Which of these a log uses differs; the raw text is kept.
func IsMissing(text string) bool {
	switch strings.TrimSpace(text) {
	case "", "-", "EMPTY", "UNKNOWN", "MISSING", "NA", "NaN", "nan", "?":
		return true
	}
	return false
}

// Error says where a file is wrong, and what. Line and column count from 1,
// the column in bytes; both are 0 when the file has no lines, as in a broken
// archive.
type Error struct {
	Line, Col int
	what      i18n.Text
	cause     error
}

func (e *Error) Error() string { return e.Text().EN }

// Text is the error in both languages.
func (e *Error) Text() i18n.Text {
	if e.Line == 0 {
		return e.what
	}
	return i18n.Textf("dòng %d, cột %d: %s", "line %d, column %d: %s", e.Line, e.Col, e.what)
}

// Unwrap gives the error of the reader below, if one caused this.
func (e *Error) Unwrap() error { return e.cause }

// fault makes an Error without a position; the scanner adds it.
func fault(vi, en string, args ...any) *Error { return &Error{what: i18n.Textf(vi, en, args...)} }

// because is fault with the error that caused it.
func because(cause error, vi, en string) *Error {
	return &Error{what: i18n.Textf(vi+": %s", en+": %s", cause), cause: cause}
}

// at sets the position of the error and returns it.
func (e *Error) at(line, col int) *Error {
	e.Line, e.Col = line, col
	return e
}

// Errors that several formats share. Each call returns a new one, because the caller sets
// its position.

func errNotUTF8() *Error { return fault("chữ không theo UTF-8", "text that is not UTF-8") }

func errRead(cause error) *Error {
	return because(cause, "không đọc tiếp được", "cannot read on")
}

func errTraceTooLong(limit int) *Error {
	return fault("một hồ sơ dài quá %d byte", "one trace is longer than %d bytes", limit)
}

func errLogTooLarge(limit int64) *Error {
	return fault("nhật ký cần giữ hơn %d byte trong bộ nhớ", "the log needs more than %d bytes to be held in memory", limit)
}
