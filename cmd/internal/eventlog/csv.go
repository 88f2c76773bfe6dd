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

// csvReader is the [Log] for a CSV file (RFC 4180, also with other separators), which has a header and then one event
// per line. The events of a case may be scattered through the file, so csvReader buffers the wanted columns of the
// whole file before it yields the first case.
type csvReader struct {
	in         io.Reader
	o          Options
	limiter    *recordLimiter
	csv        *csv.Reader
	line       int // the line on which the latest record began
	skipped    int // the number of lines before the header
	order      DateOrder
	table      table
	names      interner
	columns    []string // all column names, from the header
	keys       []string // the names of the columns that are kept, in file order
	keyColumns []int    // the column index of each element of keys
	timeKey    string   // the name of the column that holds each event's time
	caseColumn int      // the index of the column that holds the case ID
	unused     []unusedColumn
	trace      Trace
	attrs      []Attribute
}

// The default names of the case ID column and the time column. They are the names that result when an XES file is
// converted to CSV.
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

// Orphans implements [Log]. It always returns 0, because every line belongs to a case. Lines with an empty case ID form
// one unnamed case.
func (s *csvReader) Orphans() int { return 0 }

// Keys implements [Log]. It returns the names of all columns, sorted.
func (s *csvReader) Keys() []string { return slices.Compact(slices.Sorted(slices.Values(s.columns))) }

// Has implements [Log]. It reports whether the file has a column named key.
func (s *csvReader) Has(key string) bool { return slices.Contains(s.columns, key) }

// Traces implements [Log]. It reads the whole file first, and then yields the cases in the order of their first lines.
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

// read reads the whole file and stores the wanted columns in s.table, with their times converted to the standard form.
// It fails if the table would need more memory than Limits.Buffered.
func (s *csvReader) read() error {
	if err := s.start(); err != nil {
		return err
	}
	if err := s.readHeader(); err != nil {
		return err
	}

	// The estimated memory that a cell and a row need in addition to their text, in bytes.
	const cellOverhead, rowOverhead = 16, 8
	var buffered int64
	for {
		record, err := s.readRecord()
		if isEndOfRecords(err) {
			s.normaliseDates() // done last, because detecting the order of day and month needs the whole column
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

// start creates the CSV decoder s.csv. It detects the separator and the line ending from the first 64 KiB of the file.
// It returns an error if the file is recognisably something else, such as a zip archive.
func (s *csvReader) start() error {
	in := bufio.NewReaderSize(s.in, 64<<10)
	magic, _ := in.Peek(4) // a later read is expected to return any error again
	if problem := checkMagic(magic); problem != nil {
		return problem.at(1, 1)
	}
	skipByteOrderMark(in)

	head, _ := in.Peek(in.Size()) // as above, a later read returns any error
	separator, declarationLength := declaredSeparator(head)
	if declarationLength > 0 {
		_, _ = in.Discard(declarationLength) // cannot fail after Peek
		s.skipped = 1
		head = head[declarationLength:]
	} else {
		separator = guessSeparator(string(head))
	}

	s.limiter = &recordLimiter{r: in, limit: s.o.Limits.Token}
	// If the beginning of the file contains no \n, assume that its lines end in \r alone.
	s.csv = csv.NewReader(&crEscaper{r: s.limiter, bareCR: !bytes.Contains(head, []byte("\n"))})
	s.csv.Comma = separator
	s.csv.ReuseRecord = true
	return nil
}

// readRecord returns the cells of the next record, and stores the record's line number in s.line. It returns io.EOF
// after the last record, and an [*Error] if the record is malformed or is not UTF-8. The next call reuses the returned
// slice.
func (s *csvReader) readRecord() ([]string, error) {
	s.limiter.left = s.limiter.limit // the size limit applies to each record separately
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
		// A \r inside quotes was disguised as an invalid byte, so that encoding/csv would not drop it; see crEscaper.
		// Restore the \r, and check again.
		record[i] = strings.ReplaceAll(cell, escapedCR, "\r")
		if !utf8.ValidString(record[i]) {
			line, col := s.csv.FieldPos(i)
			return nil, errNotUTF8().at(line+s.skipped, col)
		}
	}
	return record, nil
}

// isEndOfRecords reports whether err, an error from readRecord, is the normal end of the file rather than a failure.
func isEndOfRecords(err error) bool {
	return err == io.EOF //nolint:errorlint // an *Error that wraps an EOF is a read that failed
}

// recordError converts an error from the CSV decoder, or from the readers that feed it, to an [*Error]. It adds the
// position in the file where possible.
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

// declaredSeparator looks for a first line such as "sep=;", which tells spreadsheet programs the separator of a CSV
// file. The head parameter is the beginning of the file. The results are the separator and the length of that line in
// bytes, including the line ending. Both are 0 if there is no such line.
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

// normaliseDates converts the buffered times to the form 2026-03-02T08:05:00. It assumes that the columns of event
// times and start times write day, month and year in the same order, and stores that order in s.order. The deadline
// column may use a different order.
func (s *csvReader) normaliseDates() {
	var times []int
	for i, key := range s.keys {
		switch key {
		case "": // an unnamed column would otherwise match an option that is unset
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

// unusedColumn records whether a CSV column that the analysis does not use has held times, other values, or both. A
// column with only times is pointed out to the user, because it may say when each activity began.
type unusedColumn struct {
	index             int
	hasTime, hasOther bool
}

// inspectUnused examines one CSV record for [csvReader.unusedTimes], which lists the unused columns that contain only
// times. For each column in s.unused, it notes whether the cell holds a time or something else. Empty cells are
// ignored.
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

// unusedTimes returns the names of the columns that contain only times, but that the reader was not asked to keep. The
// report lists these columns, because one of them may hold start times that the user should name with --start-column.
func (s *csvReader) unusedTimes() (names []string) {
	for _, c := range s.unused {
		if c.hasTime && !c.hasOther {
			names = append(names, s.columns[c.index])
		}
	}
	return names
}

// Dates implements [Log]. It returns the order of day, month and year in the file's dates, as set in Options.Dates or
// else as detected.
func (s *csvReader) Dates() DateOrder { return s.order }

// guessSeparator guesses the separator of a CSV file from the first line of head, ignoring quoted text. It returns a
// comma if the line contains a comma. Otherwise it returns the first semicolon or tab, which spreadsheets use in
// locales with a decimal comma. The default is a comma.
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

// readHeader reads the column names, and selects the columns to keep according to Options.Only. If several columns have
// the same name, the last is used. It returns an error if the case ID column is missing, or if Options.Instant or
// Options.Start names a missing column.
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

	// The case ID column is always required, because events cannot be grouped without it. A time column is required
	// only if the caller named it, because a log without times can still be analysed in file order.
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
			// Track a column that is not kept, in case it holds times that the user should know about; see unusedTimes.
			// The case ID column needs no tracking, because it is in use.
			s.unused = append(s.unused, unusedColumn{index: i})
		}
	}
	s.table.width = len(s.keys)
	return nil
}

// column returns the index of the last column with the given name, or -1 if there is no such column.
func (s *csvReader) column(name string) int {
	for i, h := range slices.Backward(s.columns) {
		if h == name {
			return i
		}
	}
	return -1
}

func (s *csvReader) errNoColumn(name, flag string) *Error {
	return newError("there is no column %q; name the right column with %s; the log has these columns: %s", name, flag, strings.Join(s.Keys(), ", "))
}

// assemble fills s.trace with one case and its events from the buffered rows. The index parameter is the case's
// position in s.table.ids. It returns an error if the case is larger than Limits.Trace.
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

			// A column whose name begins with "case:" is an attribute of the whole case, repeated in every row. Take
			// its value from the first row. Skip the standard case ID column, because the ID was added above.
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

	// Slice s.attrs only now, because the appends above may have reallocated it.
	width := len(s.keys)
	for i := range trace.Events {
		from, to := i*width, (i+1)*width
		trace.Events[i].Attrs = s.attrs[from:to:to]
	}
	return nil
}

// crEscaper is a reader that preserves carriage returns inside quoted CSV cells, because encoding/csv would turn \r\n
// into \n. It replaces each such \r with the byte escapedCR, which never occurs in valid UTF-8. [csvReader.readRecord]
// restores the \r afterwards.
//
// If the file itself contains escapedCR, that byte is replaced with another invalid byte, so that it is not mistaken
// for \r.
type crEscaper struct {
	r      io.Reader
	quoted bool // the next byte is inside quotes
	bareCR bool // lines end in \r alone, as in some Mac exports, so an unquoted \r becomes \n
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

// table holds the rows of a CSV log in memory, grouped by case. The rows of each case form a linked list, in file
// order. Cells are stored in fixed-size blocks (slabs), so that existing cells are not copied when the table grows.
type table struct {
	ids   []string
	byID  map[string]int32
	width int     // the number of cells in a row
	first []int32 // for each case, its first row
	last  []int32
	next  []int32 // for each row, the next row of the same case, or -1
	lines []int32 // for each row, its line number in the file
	slabs [][]string
}

// slabRows is the number of rows in each block of table.slabs.
const slabRows = 4096

// add appends a row to the case with the given ID, and returns the row's empty cells for the caller to fill. The line
// parameter is the row's line number in the file.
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

// rows yields the line number and the cells of each row of one case, in file order. c is the case's index in t.ids.
func (t *table) rows(c int) iter.Seq2[int, []string] {
	return func(yield func(int, []string) bool) {
		for row := t.first[c]; row >= 0; row = t.next[row] {
			if !yield(int(t.lines[row]), t.row(row)) {
				return
			}
		}
	}
}

// filledCells yields a pointer to every non-empty cell in the given columns, so that the caller can read or replace the
// cell.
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
