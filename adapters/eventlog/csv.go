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
)

// csvReader reads a log in CSV after RFC 4180, or with semicolons or tabs for
// commas: a header, then one event a line. The events of a case may be
// scattered, so all cells that are wanted are held before the first case is
// given; equal short texts are held once.
type csvReader struct {
	in         io.Reader
	o          Options
	limiter    *recordLimiter
	csv        *csv.Reader
	line       int // where the last line that was read begins
	skipped    int // lines before the header
	order      DateOrder
	table      table
	names      interner
	columns    []string // the columns
	keys       []string // those that are held, in their order
	keyColumns []int    // where each of them stands in a line
	timeKey    string   // the name of the column of instants
	caseColumn int      // the column of the case
	trace      Trace
	attrs      []Attribute
}

// The columns that a flattened XES file has.
const (
	csvCase    = "case:concept:name"
	csvInstant = "time:timestamp"
)

func newCSV(r io.Reader, o Options) *csvReader {
	return &csvReader{in: r, o: o, names: interner{}, table: table{byID: map[string]int32{}}, timeKey: cmp.Or(o.Instant, csvInstant)}
}

// Orphans is 0: every line has a case, if only the one without a name.
func (s *csvReader) Orphans() int { return 0 }

// Keys are the columns, sorted.
func (s *csvReader) Keys() []string { return slices.Compact(slices.Sorted(slices.Values(s.columns))) }

// Has says whether there is such a column.
func (s *csvReader) Has(key string) bool { return slices.Contains(s.columns, key) }

// Traces reads the whole file, then gives its cases.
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

func (s *csvReader) read() error {
	br := bufio.NewReaderSize(s.in, 64<<10)
	head, _ := br.Peek(4) // an error comes again
	if e := checkMagic(head); e != nil {
		return e.at(1, 1)
	}
	skipByteOrderMark(br)
	s.limiter = &recordLimiter{r: br, limit: s.o.Limits.Token}
	head, _ = br.Peek(br.Size()) // an error comes again
	comma, told := declaredSeparator(head)
	if told > 0 {
		_, _ = br.Discard(told) // just peeked at
		s.skipped, head = 1, head[told:]
	}
	s.csv = csv.NewReader(&crEscaper{r: s.limiter, bareCR: !bytes.Contains(head, []byte("\n"))})
	if s.csv.Comma = comma; told == 0 {
		s.csv.Comma = guessSeparator(string(head))
	}
	s.csv.ReuseRecord = true
	if err := s.readHeader(); err != nil {
		return err
	}
	var held int64
	for {
		record, err := s.readRecord()
		if err == io.EOF {
			s.normaliseDates()
			return nil
		}
		if err != nil {
			return err
		}
		row := s.table.add(s.names.fromString(record[s.caseColumn]), s.line)
		for i, column := range s.keyColumns {
			row[i] = s.names.fromString(record[column])
			held += int64(len(row[i]) + 16)
		}
		if held += int64(len(record[s.caseColumn]) + 8); held > s.o.Limits.Buffered {
			return errLogTooLarge(s.o.Limits.Buffered).at(s.line, 1)
		}
	}
}

// readRecord reads one line of cells.
func (s *csvReader) readRecord() ([]string, error) {
	s.limiter.left = s.limiter.limit
	record, err := s.csv.Read()
	var broken *csv.ParseError
	var ours *Error
	switch {
	case err == nil:
		s.line, _ = s.csv.FieldPos(0)
		s.line += s.skipped
	case err == io.EOF:
	case errors.As(err, &ours):
		if ours.Line == 0 {
			ours.Line, ours.Col = s.line+1, 1
		}
		return nil, ours
	case errors.As(err, &broken):
		return nil, csvError(broken.Err).at(broken.Line+s.skipped, broken.Column)
	default:
		return nil, errRead(err)
	}
	for i, cell := range record {
		if !utf8.ValidString(cell) {
			record[i] = strings.ReplaceAll(cell, escapedCR, "\r")
		}
		if !utf8.ValidString(record[i]) {
			line, col := s.csv.FieldPos(i)
			return nil, errNotUTF8().at(line+s.skipped, col)
		}
	}
	return record, err
}

// declaredSeparator reads the line "sep=;" by which spreadsheets are told what
// stands between the cells, and how long it is; 0 if there is none.
func declaredSeparator(head []byte) (comma rune, length int) {
	line, _, found := bytes.Cut(head, []byte("\n"))
	if !found {
		line, _, found = bytes.Cut(head, []byte("\r"))
	}
	text := strings.Trim(strings.ToLower(string(line)), "\"\r")
	if char, told := strings.CutPrefix(text, "sep="); found && told && len(char) == 1 && strings.Contains(",;\t|", char) {
		return rune(char[0]), len(line) + 1
	}
	return 0, 0
}

// normaliseDates brings the columns that hold times to the standard form.
func (s *csvReader) normaliseDates() {
	for i, key := range s.keys {
		if key == s.timeKey {
			s.order = s.table.normaliseDates(i, s.o.Dates)
		} else if key == s.o.Deadline {
			s.table.normaliseDates(i, s.o.Dates)
		}
	}
}

// Dates is the order that was found, or given.
func (s *csvReader) Dates() DateOrder { return s.order }

// guessSeparator finds what stands between the cells: a comma, or what spreadsheets
// write where a comma stands in numbers, if the header has none.
func guessSeparator(head string) rune {
	found, quoted := ',', false
	for _, c := range head {
		switch {
		case c == '"':
			quoted = !quoted
		case quoted:
		case c == ',':
			return c
		case c == '\n':
			return found
		case found == ',' && (c == ';' || c == '\t'):
			found = c
		}
	}
	return found
}

func csvError(err error) *Error {
	switch err {
	case csv.ErrFieldCount:
		return newError("số ô khác với dòng tiêu đề", "the number of cells differs from the header")
	case csv.ErrQuote, csv.ErrBareQuote:
		return newError("dấu ngoặc kép sai chỗ hoặc chưa đóng", "a quote that is misplaced or not closed")
	}
	return wrapError(err, "dòng CSV không đọc được", "a line that is no CSV")
}

// readHeader reads the names of the columns and finds those that are wanted. Of
// equal names the last counts, as everywhere.
func (s *csvReader) readHeader() error {
	record, err := s.readRecord()
	if err == io.EOF {
		return newError("tệp trống", "the file is empty").at(1, 1)
	}
	if err != nil {
		return err
	}
	for _, name := range record {
		s.columns = append(s.columns, s.names.fromString(name))
	}
	name := cmp.Or(s.o.Case, csvCase)
	if s.caseColumn = s.column(name); s.caseColumn < 0 {
		return s.errNoColumn(name, "--case-column").at(1, 1)
	}
	if s.o.Instant != "" && s.column(s.timeKey) < 0 {
		return s.errNoColumn(s.timeKey, "--time-column").at(1, 1)
	}
	for i, name := range s.columns {
		wanted := s.o.Only == nil || slices.Contains(s.o.Only, name) || name == s.timeKey
		if wanted && s.column(name) == i {
			s.keys, s.keyColumns = append(s.keys, name), append(s.keyColumns, i)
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
	return newError("không có cột %q; nêu %s, nhật ký có: %s", "there is no column %q; give %s, the log has: %s", name, flag, strings.Join(s.Keys(), ", "))
}

// assemble puts a case together.
func (s *csvReader) assemble(c int) error {
	t := &s.trace
	*t = Trace{Index: c, Events: t.Events[:0], Attrs: append(t.Attrs[:0], Attribute{Key: "concept:name", Text: s.table.ids[c]})}
	s.attrs = s.attrs[:0]
	size := 0
	for line, row := range s.table.rows(c) {
		e := Event{Seq: len(t.Events), Line: line}
		for i, key := range s.keys {
			s.attrs = append(s.attrs, Attribute{Key: key, Text: row[i]})
			size += len(key) + len(row[i]) + 64
			if own, ok := strings.CutPrefix(key, "case:"); ok && e.Seq == 0 && key != csvCase {
				t.Attrs = append(t.Attrs, Attribute{Key: own, Text: row[i]})
			}
			if !s.o.SkipTimes && key == s.timeKey {
				e.At, _ = parseTime(row[i], s.o.Offset)
			}
		}
		t.Events = append(t.Events, e)
		if size += 64; size > s.o.Limits.Trace {
			return errTraceTooLong(s.o.Limits.Trace)
		}
	}
	n := len(s.keys)
	for i := range t.Events {
		t.Events[i].Attrs = s.attrs[i*n : (i+1)*n : (i+1)*n]
	}
	return nil
}

// crEscaper saves each \r within quotes from the CSV reader, which drops those of
// line ends there: on its way it is kept, a byte that is in no text in UTF-8. One
// that the file has becomes another such byte.
type crEscaper struct {
	r      io.Reader
	quoted bool // the next byte stands within quotes
	bareCR bool // lines end in \r alone, as some exports for the Mac have it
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

// table holds the cells of events, and which case each belongs to. Cells
// stand in slabs, so that a table that grows is not copied.
type table struct {
	ids   []string
	byID  map[string]int32
	width int     // cells in a row
	first []int32 // row of each case's first event
	last  []int32
	next  []int32 // the row of the same case after each row, -1: none
	lines []int32 // of the file, by row
	slabs [][]string
}

// slabRows are the rows of one slab.
const slabRows = 4096

// add appends a row to a case, and gives its cells to be filled. line
// is where the file has it.
func (t *table) add(id string, line int) []string {
	row := int32(len(t.next))
	c, ok := t.byID[id]
	if ok {
		t.next[t.last[c]] = row
		t.last[c] = row
	} else {
		t.byID[id] = int32(len(t.ids))
		t.ids, t.first, t.last = append(t.ids, id), append(t.first, row), append(t.last, row)
	}
	t.next, t.lines = append(t.next, -1), append(t.lines, int32(line))
	if row%slabRows == 0 {
		t.slabs = append(t.slabs, make([]string, slabRows*t.width))
	}
	return t.row(row)
}

func (t *table) row(row int32) []string {
	from := int(row%slabRows) * t.width
	return t.slabs[row/slabRows][from : from+t.width]
}

// rows gives the rows of a case in the order they came, with their lines.
func (t *table) rows(c int) iter.Seq2[int, []string] {
	return func(yield func(int, []string) bool) {
		for row := t.first[c]; row >= 0; row = t.next[row] {
			if !yield(int(t.lines[row]), t.row(row)) {
				return
			}
		}
	}
}
