package eventlog

import (
	"bufio"
	"cmp"
	"errors"
	"io"
	"iter"
	"slices"
	"strings"

	"github.com/motcua/motcua/adapters/officefile"
)

// csvReader is the [Log] for a table in a CSV file or an .xlsx workbook, which has a header and then one event
// per row. The events of a case may be scattered through the file, so csvReader buffers the wanted columns of the
// whole file before it yields the first case.
type csvReader struct {
	in         *bufio.Reader
	o          Options
	line       int   // the line on which the latest record began
	buffered   int64 // the estimated size of table, in bytes
	order      DateOrder
	table      table
	names      interner
	columns    []string // all column names, from the header
	keys       []string // the names of the columns that are kept, in file order
	keyColumns []int    // the column index of each element of keys
	caseKey    string   // the name of the column that holds the case ID
	timeKey    string   // the name of the column that holds each event's time
	caseColumn int      // the index of the column that holds the case ID
	unused     []unusedColumn
	unread     []string // the names of a workbook's other sheets that are not empty
	trace      Trace
	attrs      []Attribute
}

// The default names of the case ID column and the time column. They are the names that result when an XES file is
// converted to CSV.
const (
	csvCase    = "case:concept:name"
	csvInstant = "time:timestamp"
)

func newCSV(in *bufio.Reader, opts Options) *csvReader {
	return &csvReader{
		in:      in,
		o:       opts,
		names:   interner{},
		table:   table{byID: map[string]int32{}},
		caseKey: cmp.Or(opts.Case, csvCase),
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
	var widest []string // of the rows above the header, such as a title
	for record, err := range s.rows {
		switch {
		case err != nil:
			return logError(err)
		case !slices.ContainsFunc(record, isFilled):
		case s.columns != nil:
			err = s.addRecord(record)
		case s.isHeader(record):
			err = s.readHeader(record)
		case s.line > maxTitleLines && widest != nil:
			return s.readHeader(widest) // reports the missing column
		case len(record) > len(widest):
			widest = slices.Clone(record)
		}
		if err != nil {
			return err
		}
	}

	switch {
	case s.columns == nil && widest == nil:
		return newError("the file is empty").at(1, 1)
	case s.columns == nil:
		return s.readHeader(widest)
	}
	s.normaliseDates() // done last, because detecting the order of day and month needs the whole column
	return nil
}

// maxTitleLines is the number of lines that may come before the header.
const maxTitleLines = 20

func isFilled(cell string) bool { return strings.TrimSpace(cell) != "" }

// addRecord adds one event to s.table. Spaces around a value do not count, so "HS-1 " is the case "HS-1".
func (s *csvReader) addRecord(record []string) error {
	if len(record) < len(s.columns) || slices.ContainsFunc(record[len(s.columns):], isFilled) {
		return newError("the number of cells differs from the header").at(s.line, 1)
	}
	if err := s.checkCells(record); err != nil {
		return err
	}
	s.inspectUnused(record)

	// The estimated memory that a cell, a row and a case need in addition to their text, in bytes.
	const cellOverhead, rowOverhead, caseOverhead = 16, 8, 96
	cases := len(s.table.ids)
	caseID := plainName(record[s.caseColumn])
	row := s.table.add(s.names.intern(caseID), s.line)
	for i, column := range s.keyColumns {
		row[i] = s.names.intern(strings.TrimSpace(record[column]))
		s.buffered += int64(len(row[i]) + cellOverhead)
	}

	s.buffered += int64(rowOverhead + (len(s.table.ids)-cases)*(len(caseID)+caseOverhead))
	if s.buffered > s.o.Limits.Buffered {
		return errLogTooLarge(s.o.Limits.Buffered).at(s.line, 1)
	}
	return nil
}

// checkCells returns an error if the case ID or a kept cell of record could not be read reliably.
func (s *csvReader) checkCells(record []string) error {
	for column, cell := range record {
		err := officefile.CheckCells(cell)
		if err != nil && (column == s.caseColumn || slices.Contains(s.keyColumns, column)) {
			return logError(err).at(s.line, column+1)
		}
	}
	return nil
}

// rows yields the cells of each row of the file, and keeps s.line up to date. In a workbook, it reads the first sheet
// that has the column of case IDs, and lists the others in s.unread.
func (s *csvReader) rows(yield func([]string, error) bool) {
	if head, _ := s.in.Peek(len(zipMagic)); string(head) == zipMagic { // a later read returns any error
		s.workbookRows(yield)
		return
	}

	reader, err := officefile.NewTextReader(s.in, s.isHeader)
	for err == nil {
		var row officefile.Row
		if row, err = reader.Read(); err == nil {
			s.line = reader.Line()
			if !yield(row.Cells, nil) {
				return
			}
		}
	}
	if err != io.EOF { //nolint:errorlint // an *Error that wraps an EOF is a read that failed
		yield(nil, err)
	}
}

func (s *csvReader) workbookRows(yield func([]string, error) bool) {
	content, readErr := io.ReadAll(io.LimitReader(s.in, officefile.MaxFile+1))
	book, err := officefile.Read(content, officefile.Layout{IsHeading: s.isHeader})
	if errors.Is(err, officefile.ErrFormat) {
		err = newError("this is a zip archive: unpack it first")
	}
	if err := cmp.Or(readErr, err); err != nil || len(book.Sheets) == 0 {
		yield(nil, cmp.Or(err, officefile.ErrDamaged))
		return
	}

	hasHeader := func(sheet officefile.Sheet) bool {
		return !sheet.IsHidden && slices.ContainsFunc(sheet.Rows, func(r officefile.Row) bool { return s.isHeader(r.Cells) })
	}
	chosen := max(slices.IndexFunc(book.Sheets, hasHeader), 0)
	for i, sheet := range book.Sheets {
		if i != chosen && len(sheet.Rows) > 0 {
			s.unread = append(s.unread, sheet.Name)
		}
	}

	for _, row := range book.Sheets[chosen].Rows {
		s.line = row.Line
		missing := make([]string, max(len(s.columns)-len(row.Cells), 0)) // a sheet does not store empty cells
		if !yield(append(row.Cells, missing...), nil) {
			return
		}
	}
}

// isHeader reports whether cells include the name of the column of case IDs.
func (s *csvReader) isHeader(cells []string) bool {
	return slices.ContainsFunc(cells, func(cell string) bool { return strings.EqualFold(plainName(cell), s.caseKey) })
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

// readHeader reads the column names, and selects the columns to keep according to Options.Only. If several columns have
// the same name, the last is used. It returns an error if the case ID column is missing, or if Options.Instant or
// Options.Start names a missing column.
func (s *csvReader) readHeader(record []string) error {
	if len(record) > maxKeys {
		return newError("the header has more than %d columns", maxKeys).at(s.line, 1)
	}

	// Spell each name as the caller does, unless the file has that spelling too.
	wanted := append([]string{s.caseKey, s.timeKey}, s.o.Only...)
	for _, name := range record {
		name = plainName(name)
		i := slices.IndexFunc(wanted, func(key string) bool { return strings.EqualFold(key, name) })
		if i >= 0 && !slices.Contains(record, wanted[i]) {
			name = wanted[i]
		}
		s.columns = append(s.columns, s.names.intern(name))
	}

	// The case ID column is always required, because events cannot be grouped without it. A time column is required
	// only if the caller named it, because a log without times can still be analysed in file order.
	s.caseColumn = s.column(s.caseKey)
	if s.caseColumn < 0 {
		return s.errNoColumn(s.caseKey, "--case-column").at(1, 1)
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
