package eventlog

import (
	"bufio"
	"bytes"
	"cmp"
	"encoding/csv"
	"errors"
	"io"
	"iter"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/motcua/motcua/engine/i18n"
)

// csvReader reads a CSV log (RFC 4180, also with semicolons or tabs): a header, then one
// event per line. The events of a case may be scattered, so all wanted cells are
// buffered before the first case is yielded. Equal short strings are stored once.
type csvReader struct {
	in         io.Reader
	o          Options
	limiter    *recordLimiter
	csv        *csv.Reader
	line       int // where the last record began
	skipped    int // lines before the header
	order      DateOrder
	table      table
	names      interner
	columns    []string // the header
	keys       []string // the columns that are kept, in file order
	keyColumns []int    // the index of each key in a record
	timeKey    string   // the name of the column of instants
	caseColumn int      // the index of the column of case ids
	unused     []unusedColumn
	trace      Trace
	attrs      []Attribute
}

// The default columns, which are those of a flattened XES file.
const (
	csvCase    = "case:concept:name"
	csvInstant = "time:timestamp"
)

func newCSV(in io.Reader, opts Options) *csvReader {
	return &csvReader{
		in:      in,
		o:       opts,
		names:   interner{},
		table:   table{byID: map[string]int32{}},
		timeKey: cmp.Or(opts.Instant, csvInstant),
	}
}

// Orphans returns 0: every line belongs to a case, if only the unnamed one.
func (s *csvReader) Orphans() int { return 0 }

// Keys returns the column names, sorted.
func (s *csvReader) Keys() []string { return slices.Compact(slices.Sorted(slices.Values(s.columns))) }

// Has reports whether the column exists.
func (s *csvReader) Has(key string) bool { return slices.Contains(s.columns, key) }

// Traces reads the whole file, then yields its cases.
func (s *csvReader) Traces() iter.Seq2[*Trace, error] {
	return func(yield func(*Trace, error) bool) {
		if err := s.read(); err != nil {
			yield(nil, err)
			return
		}
		for c := range s.table.ids {
			if err := s.assemble(c); err != nil {
				yield(nil, err)
				return
			}
			if !yield(&s.trace, nil) {
				return
			}
		}
	}
}

// read buffers the wanted cells of the whole file in s.table.
func (s *csvReader) read() error {
	if err := s.start(); err != nil {
		return err
	}
	if err := s.readHeader(); err != nil {
		return err
	}

	// What a cell and a row take in memory besides their text, in bytes.
	const cellOverhead, rowOverhead = 16, 8
	var buffered int64
	for {
		record, err := s.readRecord()
		if isEndOfRecords(err) {
			s.normaliseDates() // detecting the order of day and month takes the whole column
			return nil
		}
		if err != nil {
			return err
		}
		s.inspectUnused(record)

		caseID := record[s.caseColumn]
		row := s.table.add(s.names.intern(caseID), s.line)
		for i, column := range s.keyColumns {
			row[i] = s.names.intern(record[column])
			buffered += int64(len(row[i]) + cellOverhead)
		}

		buffered += int64(len(caseID) + rowOverhead)
		if buffered > s.o.Limits.Buffered {
			return errLogTooLarge(s.o.Limits.Buffered).at(s.line, 1)
		}
	}
}

// start sets up s.csv with the separator and the line ending that the beginning of the file shows.
func (s *csvReader) start() error {
	in := bufio.NewReaderSize(s.in, 64<<10)
	magic, _ := in.Peek(4) // a later read is trusted to repeat the error
	if problem := checkMagic(magic); problem != nil {
		return problem.at(1, 1)
	}
	skipByteOrderMark(in)

	head, _ := in.Peek(in.Size()) // the error is left to a later read, as above
	separator, declarationLength := declaredSeparator(head)
	if declarationLength > 0 {
		_, _ = in.Discard(declarationLength) // cannot fail after Peek
		s.skipped = 1
		head = head[declarationLength:]
	} else {
		separator = guessSeparator(string(head))
	}

	s.limiter = &recordLimiter{r: in, limit: s.o.Limits.Token}
	// If the beginning of the file has no \n at all, its lines are taken to end in \r alone.
	s.csv = csv.NewReader(&crEscaper{r: s.limiter, bareCR: !bytes.Contains(head, []byte("\n"))})
	s.csv.Comma = separator
	s.csv.ReuseRecord = true
	return nil
}

// readRecord reads one record and checks that it is UTF-8. It returns io.EOF after the last.
func (s *csvReader) readRecord() ([]string, error) {
	s.limiter.left = s.limiter.limit // the limit is for each record
	record, err := s.csv.Read()
	if err == io.EOF {
		return nil, err
	}
	if err != nil {
		return nil, s.recordError(err)
	}
	s.line, _ = s.csv.FieldPos(0)
	s.line += s.skipped

	for i, cell := range record {
		if utf8.ValidString(cell) {
			continue
		}
		// crEscaper has replaced each \r inside quotes with an invalid byte. The cell may be valid with those restored.
		record[i] = strings.ReplaceAll(cell, escapedCR, "\r")
		if !utf8.ValidString(record[i]) {
			line, col := s.csv.FieldPos(i)
			return nil, errNotUTF8().at(line+s.skipped, col)
		}
	}
	return record, nil
}

// isEndOfRecords reports whether an error of readRecord means that the last record has been read.
func isEndOfRecords(err error) bool {
	return err == io.EOF //nolint:errorlint // an *Error that wraps an EOF is a read that failed
}

// recordError converts an error of the CSV decoder, or of the readers beneath it, to an *Error.
func (s *csvReader) recordError(err error) *Error {
	if logErr, ok := errors.AsType[*Error](err); ok {
		if logErr.Line == 0 { // the readers that enforce the limits do not count lines
			return logErr.at(s.line+1, 1)
		}
		return logErr
	}
	if parseErr, ok := errors.AsType[*csv.ParseError](err); ok {
		return csvError(parseErr.Err).at(parseErr.Line+s.skipped, parseErr.Column)
	}
	return errRead(err)
}

// declaredSeparator parses a first line such as "sep=;", which tells spreadsheets the
// separator. length is that line's length, or 0 if there is none.
func declaredSeparator(head []byte) (comma rune, length int) {
	line, _, isWholeLine := bytes.Cut(head, []byte("\n"))
	if !isWholeLine {
		line, _, isWholeLine = bytes.Cut(head, []byte("\r"))
	}

	text := strings.Trim(strings.ToLower(string(line)), "\"\r")
	separator, isDeclaration := strings.CutPrefix(text, "sep=")
	isSupported := len(separator) == 1 && strings.Contains(",;\t|", separator)
	if isWholeLine && isDeclaration && isSupported {
		return rune(separator[0]), len(line) + 1
	}
	return 0, 0
}

// normaliseDates rewrites the time columns in the standard form. Starts and completions have the same date order.
func (s *csvReader) normaliseDates() {
	var times []int
	for i, key := range s.keys {
		switch key {
		case "": // a column without a name must not match an option that is not set
		case s.timeKey, s.o.Start:
			times = append(times, i)
		case s.o.Deadline:
			s.table.normaliseDates([]int{i}, s.o.Dates)
		}
	}
	if len(times) > 0 {
		s.order = s.table.normaliseDates(times, s.o.Dates)
	}
}

// unusedColumn is a column that is not kept, and what its cells have held so far.
type unusedColumn struct {
	index             int
	hasTime, hasOther bool
}

// inspectUnused notes what a record has in the columns that are not kept.
func (s *csvReader) inspectUnused(record []string) {
	for i := range s.unused {
		c := &s.unused[i]
		switch {
		case c.hasOther || record[c.index] == "":
		case isTime(record[c.index]):
			c.hasTime = true
		default:
			c.hasOther = true
		}
	}
}

// unusedTimes returns the names of the columns that were not kept although every value in them is a time.
func (s *csvReader) unusedTimes() (names []string) {
	for _, c := range s.unused {
		if c.hasTime && !c.hasOther {
			names = append(names, s.columns[c.index])
		}
	}
	return names
}

// Dates returns the date order that was given or detected.
func (s *csvReader) Dates() DateOrder { return s.order }

// guessSeparator returns a comma if the header has one outside quotes. Otherwise it returns the first
// semicolon or tab, which spreadsheets use in locales with a decimal comma, or else a comma.
func guessSeparator(head string) rune {
	found, quoted := ',', false
	for _, c := range head {
		switch {
		case c == '"':
			quoted = !quoted
		case quoted:
		case c == ',':
			return c
		case c == '\n', c == '\r':
			return found
		case found == ',' && (c == ';' || c == '\t'):
			found = c
		}
	}
	return found
}

func csvError(err error) *Error {
	switch {
	case errors.Is(err, csv.ErrFieldCount):
		return newError("the number of cells differs from the header")
	case errors.Is(err, csv.ErrQuote), errors.Is(err, csv.ErrBareQuote):
		return newError("a quote is misplaced or not closed")
	}
	return wrapError(err, i18n.T("the line is not valid CSV"))
}

// readHeader reads the column names and selects the wanted columns. Among columns with
// the same name, the last counts.
func (s *csvReader) readHeader() error {
	record, err := s.readRecord()
	if isEndOfRecords(err) {
		return newError("the file is empty").at(1, 1)
	}
	if err != nil {
		return err
	}
	for _, name := range record {
		s.columns = append(s.columns, s.names.intern(name))
	}

	// Without the case column no trace can be formed. A column of times must exist only if the caller named it, because
	// a log without times can still be analysed in file order.
	caseKey := cmp.Or(s.o.Case, csvCase)
	s.caseColumn = s.column(caseKey)
	if s.caseColumn < 0 {
		return s.errNoColumn(caseKey, "--case-column").at(1, 1)
	}
	if s.o.Instant != "" && s.column(s.timeKey) < 0 {
		return s.errNoColumn(s.timeKey, "--time-column").at(1, 1)
	}
	if s.o.Start != "" && s.column(s.o.Start) < 0 {
		return s.errNoColumn(s.o.Start, "--start-column").at(1, 1)
	}

	for i, name := range s.columns {
		isWanted := s.o.Only == nil || slices.Contains(s.o.Only, name)
		if isWanted && s.column(name) == i {
			s.keys = append(s.keys, name)
			s.keyColumns = append(s.keyColumns, i)
		} else if i != s.caseColumn {
			// The column is not kept, but is watched in case it holds times that the user should name; see unusedTimes.
			// The case column is exempt, because it is in use as the id.
			s.unused = append(s.unused, unusedColumn{index: i})
		}
	}
	s.table.width = len(s.keys)
	return nil
}

func (s *csvReader) column(name string) int {
	for i, h := range slices.Backward(s.columns) {
		if h == name {
			return i
		}
	}
	return -1
}

func (s *csvReader) errNoColumn(name, flag string) *Error {
	return newError("there is no column %q; specify %s; the log has: %s", name, flag, strings.Join(s.Keys(), ", "))
}

// assemble builds, in s.trace, the trace of the case with that index in the table.
func (s *csvReader) assemble(index int) error {
	trace := &s.trace
	id := Attribute{Key: "concept:name", Text: s.table.ids[index]}
	*trace = Trace{Index: index, Events: trace.Events[:0], Attrs: append(trace.Attrs[:0], id)}
	s.attrs = s.attrs[:0]

	size := 0
	for line, row := range s.table.rows(index) {
		event := Event{Seq: len(trace.Events), Line: line}
		for i, key := range s.keys {
			s.attrs = append(s.attrs, Attribute{Key: key, Text: row[i]})
			size += len(key) + len(row[i]) + traceItemOverhead

			// A flattened log repeats the attributes of the case in every row. The first row counts. csvCase would
			// become a second concept:name, beside the id.
			if caseKey, isOfCase := strings.CutPrefix(key, "case:"); isOfCase && event.Seq == 0 && key != csvCase {
				trace.Attrs = append(trace.Attrs, Attribute{Key: caseKey, Text: row[i]})
			}
		}
		trace.Events = append(trace.Events, event)

		size += traceItemOverhead
		if size > s.o.Limits.Trace {
			return errTraceTooLong(s.o.Limits.Trace)
		}
	}

	// The events get their parts of s.attrs only now, because appending may have moved it.
	width := len(s.keys)
	for i := range trace.Events {
		from, to := i*width, (i+1)*width
		trace.Events[i].Attrs = s.attrs[from:to:to]
	}
	return nil
}

// crEscaper protects \r inside quotes from encoding/csv, which would drop it before \n.
// It replaces the byte with escapedCR, which valid UTF-8 never contains. If the file
// itself has that byte, it becomes another invalid one.
type crEscaper struct {
	r      io.Reader
	quoted bool // the next byte is inside quotes
	bareCR bool // lines end in \r alone, as in some Mac exports
}

const escapedCR = "\xff"

func (r *crEscaper) Read(p []byte) (int, error) {
	n, err := r.r.Read(p)
	for i, c := range p[:n] {
		switch {
		case c == '"':
			r.quoted = !r.quoted
		case c == '\r' && r.quoted:
			p[i] = escapedCR[0]
		case c == '\r' && r.bareCR:
			p[i] = '\n'
		case c == escapedCR[0]:
			p[i] = 0xfe
		}
	}
	return n, err
}

// table buffers the cells of all events, with a linked list of rows for each case. Cells
// are stored in slabs, so that growing the table copies nothing.
type table struct {
	ids   []string
	byID  map[string]int32
	width int     // cells in a row
	first []int32 // the first row of each case
	last  []int32
	next  []int32 // by row: the next row of the same case, or -1
	lines []int32 // by row: the line in the file
	slabs [][]string
}

// slabRows is the number of rows in a slab.
const slabRows = 4096

// add appends a row to a case and returns its cells for the caller to fill.
func (t *table) add(id string, line int) []string {
	row := int32(len(t.next))
	if index, known := t.byID[id]; known {
		t.next[t.last[index]] = row
		t.last[index] = row
	} else {
		t.byID[id] = int32(len(t.ids))
		t.ids = append(t.ids, id)
		t.first = append(t.first, row)
		t.last = append(t.last, row)
	}

	t.next = append(t.next, -1)
	t.lines = append(t.lines, int32(line))
	if row%slabRows == 0 {
		t.slabs = append(t.slabs, make([]string, slabRows*t.width))
	}
	return t.row(row)
}

func (t *table) row(row int32) []string {
	from := int(row%slabRows) * t.width
	return t.slabs[row/slabRows][from : from+t.width]
}

// rows yields the line number and cells of each row of a case, in file order.
func (t *table) rows(c int) iter.Seq2[int, []string] {
	return func(yield func(int, []string) bool) {
		for row := t.first[c]; row >= 0; row = t.next[row] {
			if !yield(int(t.lines[row]), t.row(row)) {
				return
			}
		}
	}
}

// filledCells yields the cells of some columns that are not empty.
func (t *table) filledCells(columns []int) iter.Seq[*string] {
	return func(yield func(*string) bool) {
		for row := range t.next {
			for _, column := range columns {
				cell := &t.row(int32(row))[column]
				if *cell != "" && !yield(cell) {
					return
				}
			}
		}
	}
}
