package listfile

import (
	"cmp"
	"slices"
	"strconv"
	"strings"
	"unicode"
	"unique"

	"github.com/motcua/motcua/adapters/officefile"
	"github.com/motcua/motcua/cmd/internal/today"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/i18n"
)

// List is a file that was read as a list.
type List struct {
	today.List
	Columns  []Column  // of the headers that have cases, from the left
	Warnings []Warning // in file order

	made calendar.Date // the day that its title gives, or 0
}

// Warning is something in a list that could not be read. The rest of the list still
// counts.
type Warning struct {
	Sheet string // "" in a file without sheets
	Line  int    // from 1
	Text  i18n.Text
}

// noListError means that a file has no header row of a list of cases.
type noListError struct {
	Columns []string // the row that looks most like a header
}

func (e *noListError) Error() string { return e.Text().EN }

// Text describes what was expected and what was found.
func (e *noListError) Text() i18n.Text {
	if len(e.Columns) == 0 {
		return i18n.T("the file has no table")
	}
	return i18n.T("not a list of cases: it needs a code column and at least two other known columns. Its columns: %s", strings.Join(e.Columns, ", "))
}

// parser finds the cases in the rows of a file.
type parser struct {
	corrections Corrections
	layout      *layout // nil before the first header
	list        *List
	indexByCode map[string]int // into list.Cases
	tables      []table        // where each of list.Cases was last seen
	epoch       int
	notCodes    bool   // the code column holds something else in some rows
	codeHeading string // another heading under which codes were seen
	seen        evidence
	rowsByUnit  map[string]int // over all columns for units
	// Caches by raw text: the same few texts and dates recur in every row.
	texts map[string]string
	dates map[string]today.Moment
}

func newParser(epoch int, corrections Corrections) *parser {
	return &parser{
		corrections: corrections,
		list:        &List{},
		indexByCode: map[string]int{},
		epoch:       epoch,
		seen:        evidence{hidden: map[string]bool{}, unreadableDue: map[string]bool{}},
		rowsByUnit:  map[string]int{},
		texts:       map[string]string{},
		dates:       map[string]today.Moment{},
	}
}

// table is a sheet with a header. It goes on below a repeated header, and on a sheet that has no header.
type table struct {
	sheet  *officefile.Sheet
	layout *layout
}

// parse finds the cases in a file. It can fail only if it finds none. The error is then a *noListError, or a hint if
// the codes are under another heading.
func parse(book *officefile.Book, corrections Corrections) (*List, error) {
	reader := newParser(book.Epoch, corrections)
	for i := range book.Sheets {
		if sheet := &book.Sheets[i]; sheet.IsHidden {
			reader.skipSheet(sheet)
		} else {
			reader.parseSheet(sheet)
		}
	}

	list := reader.list
	list.Doubts = reader.seen.doubts(list.Cases)
	list.Place = cmp.Or(list.Place, reader.placeOfRows())
	if len(list.Cases) > 0 {
		return list, nil
	}

	// A file without cases counts as an empty list only if it has a header, and checkMissedCase has seen no sign that
	// the header is misread. A file that is wrongly taken for an empty list would have the open cases of the previous
	// list reported as closed.
	header := reader.layout
	if reader.codeHeading != "" {
		expected := header.columns[header.at[Code]].Heading
		return nil, i18n.NewError("the codes are in column %q, not %q; add --column \"%s=code\"",
			reader.codeHeading, expected, reader.codeHeading)
	}
	if header == nil || reader.notCodes {
		return nil, &noListError{likelyHeadings(book)}
	}
	list.addColumns(header)
	return list, nil
}

// addColumns adds the columns of a layout that the list does not have yet.
func (l *List) addColumns(under *layout) {
	for _, c := range under.columns {
		if c.Heading != "" && !slices.Contains(l.Columns, c) {
			l.Columns = append(l.Columns, c)
		}
	}
}

func (r *parser) parseSheet(sheet *officefile.Sheet) {
	var above []string
	for _, row := range sheet.Rows {
		r.parseRow(sheet, row, above)
		above = row.Cells
	}
}

// skipSheet leaves a hidden sheet out, because it may be an old one, but records which cases it has.
func (r *parser) skipSheet(sheet *officefile.Sheet) {
	hidden := newParser(r.epoch, r.corrections)
	if r.layout != nil { // a sheet without a header continues the one before it
		hidden.layout = new(*r.layout)
	}
	hidden.parseSheet(sheet)

	for _, found := range hidden.list.Cases {
		r.seen.onHiddenSheets = append(r.seen.onHiddenSheets, found.Code)
	}
	if hidden.seen.rows > 0 {
		r.warn(sheet.Name, sheet.Rows[0].Line, "the sheet is hidden and is left out")
	}
}

// parseRow reads a row as a case, as a header, or else as a remark. above has the cells of the row before.
func (r *parser) parseRow(sheet *officefile.Sheet, row officefile.Row, above []string) {
	if r.layout != nil {
		if code := r.codeOf(row.Cells); code != "" {
			// The columns are added at the first case, so that a table without cases, such as one of statistics, does
			// not add its own.
			if !r.layout.hasCases {
				r.layout.hasCases = true
				r.list.addColumns(r.layout)
			}
			r.addCase(code, sheet, row)
			return
		}
	}

	if header := findLayout(above, row.Cells, r.corrections); header != nil {
		r.layout = header
		return
	}

	r.readRemark(row.Cells)
	// Above the first header, a row is part of the title, which may name the office.
	if r.layout == nil {
		r.findPlace(row.Cells)
		if countFilled(row.Cells) > 2 && slices.ContainsFunc(row.Cells, today.IsOfficialCode) { // not a label and a filter
			r.skipRow(sheet, row)
		}
		return
	}
	r.checkMissedCase(sheet, row)
}

func (r *parser) warn(sheet string, line int, msg i18n.Msg, args ...any) {
	r.list.Warnings = append(r.list.Warnings, Warning{sheet, line, i18n.T(msg, args...)})
}

// addCase adds the case in a row. Among rows with the same code, the last counts,
// but a hidden row never replaces a visible one.
func (r *parser) addCase(code string, sheet *officefile.Sheet, row officefile.Row) {
	// found.Code equals code, but is interned. The maps store that one, so that they do not retain the row's text.
	found := r.readCase(code, sheet, row)
	r.seen.rows++
	r.seen.addDue(r.layout.raw(row.Cells, Due), found.Due)
	// The cell is filled in, but gave no date. If the list turns out to put the month first, evidence.doubts may count
	// the case among those with a swapped date.
	if found.Due.IsZero() && r.layout.value(row.Cells, Due) != "" {
		r.seen.unreadableDue[found.Code] = true
	}

	isHidden := sheet.Hidden[row.Line]
	if i, isRepeated := r.indexByCode[code]; isRepeated {
		// A hidden row may be an old one, so a visible row wins over it without raising a doubt. Two rows that are both
		// visible or both hidden have equal weight, and are compared.
		if isHidden == r.seen.hidden[code] {
			// A system may list a row for each step of a case, so within one table addRepeated accepts a row that can
			// be a later step. A table goes on below a repeated header, where only the layout is new, and on a sheet
			// without a header, where only the sheet is.
			isOneTable := r.tables[i].sheet == sheet || r.tables[i].layout == r.layout
			r.seen.addRepeated(&r.list.Cases[i], &found, isOneTable)
		} else if isHidden {
			return
		}
		r.list.Cases[i] = found
		r.tables[i] = table{sheet, r.layout}
		r.seen.hidden[found.Code] = isHidden
		return
	}

	// placeOfRows uses these counts to name the office if the title does not. Any column for units may name it, even
	// one that is not imported. A row is shorter than its header if its last cells are empty.
	for i, column := range r.layout.columns {
		if column.Meaning == Unit && i < len(row.Cells) {
			r.rowsByUnit[r.text(row.Cells[i])]++
		}
	}
	r.seen.hidden[found.Code] = isHidden
	r.indexByCode[found.Code] = len(r.list.Cases)
	r.list.Cases = append(r.list.Cases, found)
	r.tables = append(r.tables, table{sheet, r.layout})
}

// readCase returns the case in a row. It warns of a due date or an end date that cannot be read.
func (r *parser) readCase(code string, sheet *officefile.Sheet, row officefile.Row) today.Case {
	text := func(meaning Meaning) string { return r.text(r.layout.raw(row.Cells, meaning)) }
	date := func(meaning Meaning) today.Moment {
		moment, ok := r.date(r.layout.raw(row.Cells, meaning))
		if !ok && (meaning == Due || meaning == Ended) { // these two decide whether the case is overdue
			written := strconv.Quote(r.layout.value(row.Cells, meaning))
			r.warn(sheet.Name, row.Line, "cannot read the date %s of case %s", written, code)
		}
		return moment
	}

	found := today.Case{
		Code:      unique.Make(code).Value(),
		Unit:      text(Unit),
		Officer:   text(Officer),
		Status:    text(Status),
		Procedure: text(Procedure),
		Field:     text(Field),
		Due:       date(Due),
		Received:  date(Received),
		Filed:     date(Filed),
		Ended:     date(Ended),
	}
	found.Condition = today.ConditionOf(found.Status, found.Ended)
	return found
}

// text cleans and interns a text, so that the rows of a file share one copy, which does not retain the line that it
// came from.
func (r *parser) text(raw string) string {
	s, ok := r.texts[raw]
	if !ok {
		s = unique.Make(officefile.Clean(raw)).Value()
		r.texts[raw] = s
	}
	return s
}

// date is [parseMoment] with a cache.
func (r *parser) date(raw string) (today.Moment, bool) {
	if moment, ok := r.dates[raw]; ok {
		return moment, true
	}

	moment, ok := parseMoment(officefile.Clean(raw), r.epoch)
	if ok {
		r.dates[raw] = moment
	}
	return moment, ok
}

// committee lists the folded ways to write "People's Committee".
//
//i18n:keep vocabulary
var committee = []string{"ubnd", "ủybannhândân", "uỷbannhândân"}

// findPlace looks for the name of the office in a title row. An office is often printed
// below its superior, so the last one counts.
func (r *parser) findPlace(cells []string) {
	for i := range cells {
		if title := cell(cells, i); isCommittee(title) {
			r.list.Place = title
		}
	}
}

func isCommittee(title string) bool {
	name := fold(title)
	beginsName := func(prefix string) bool { return strings.HasPrefix(name, prefix) }
	return len(title) < 200 && slices.ContainsFunc(committee, beginsName)
}

// placeOfRows returns the committee that the columns for units name more than once for every two cases, or "".
func (r *parser) placeOfRows() (place string) {
	for title, rows := range r.rowsByUnit {
		if 2*rows > len(r.list.Cases) && isCommittee(title) {
			place = max(place, title)
		}
	}
	return place
}

// likelyHeadings returns the texts of the row that looks most like a header: among the first 100 rows of each sheet,
// the one with the most short cells without digits, up to 40.
func likelyHeadings(b *officefile.Book) []string {
	var best []string
	for _, s := range b.Sheets {
		for _, row := range s.Rows[:min(len(s.Rows), 100)] {
			var texts []string
			for i := range row.Cells {
				if c := cell(row.Cells, i); c != "" && len(c) < 100 && !strings.ContainsFunc(c, unicode.IsDigit) {
					texts = append(texts, c)
				}
			}
			if len(texts) > len(best) && len(texts) <= 40 {
				best = texts
			}
		}
	}
	return best
}

// hasHeadings reports whether a file has a header row, ignoring corrections.
func hasHeadings(b *officefile.Book) bool {
	for _, s := range b.Sheets {
		var above []string
		for _, row := range s.Rows {
			if findLayout(above, row.Cells, nil) != nil {
				return true
			}
			above = row.Cells
		}
	}
	return false
}
