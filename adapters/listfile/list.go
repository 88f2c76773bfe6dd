package listfile

import (
	"cmp"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"unicode"
	"unique"

	"github.com/motcua/motcua/adapters/internal/officefile"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/externallist"
	"github.com/motcua/motcua/engine/i18n"
)

// codePattern matches an official code: office, day of filing, serial number.
var codePattern = regexp.MustCompile(`^\S+-\d{6}-\d{4,7}$`)

// List is a file that was read as a list.
type List struct {
	externallist.List
	Columns  []Column  // of the headers that have cases, from the left
	Warnings []Warning // in file order

	made       calendar.Date // the day that its title gives, or 0
	copyNumber int           // of an upload that a browser has numbered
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

// misplacedCodes means that the codes stand under another heading than that for codes.
type misplacedCodes struct{ found, expected string }

func (e *misplacedCodes) Error() string { return e.Text().EN }

// Text names both headings, and the correction.
func (e *misplacedCodes) Text() i18n.Text {
	return i18n.T("the codes are in column %q, not %q; add --column \"%s=code\"", e.found, e.expected, e.found)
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
	dates map[string]externallist.Moment
}

// table is a sheet with a header. It goes on below a repeated header, and on a sheet that has no header.
type table struct {
	sheet  *officefile.Sheet
	layout *layout
}

// parse finds the cases in a file. It can fail only if it finds none. The error is then a *noListError, or a hint if
// the codes are under another heading.
func parse(book *officefile.Book, corrections Corrections) (*List, error) {
	list := &List{}
	reader := &parser{
		corrections: corrections,
		list:        list,
		indexByCode: map[string]int{},
		epoch:       book.Epoch,
		seen:        evidence{hidden: map[string]bool{}, unreadableDue: map[string]bool{}},
		rowsByUnit:  map[string]int{},
		texts:       map[string]string{},
		dates:       map[string]externallist.Moment{},
	}
	for i := range book.Sheets {
		reader.parseSheet(&book.Sheets[i])
	}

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
		return nil, &misplacedCodes{found: reader.codeHeading, expected: header.columns[header.at[Code]].Heading}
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

// parseSheet reads a sheet. A hidden one is left out, with a warning if it has cases.
func (r *parser) parseSheet(s *officefile.Sheet) {
	var above []string
	for _, row := range s.Rows {
		if !s.IsHidden {
			r.parseRow(s, row, above)
		} else if slices.ContainsFunc(row.Cells, codePattern.MatchString) {
			r.warn(s.Name, row.Line, "the sheet is hidden and is left out")
			return
		}
		above = row.Cells
	}
}

// parseRow reads a row as a case, as a header, or else as a remark. above has the cells of the row before.
func (r *parser) parseRow(sheet *officefile.Sheet, row officefile.Row, above []string) {
	if r.layout != nil {
		// A code has no spaces, so any words that follow it are dropped, as in "H1.2-261201-0001 - Số phiếu: 12".
		code, _, _ := strings.Cut(r.layout.value(row.Cells, Code), " ")
		if codePattern.MatchString(code) {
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
		return
	}
	r.checkMissedCase(sheet, row)
}

// checkMissedCase looks for signs that a row under a header is a case, although its code column has no valid code. If
// the file turns out to have no case, parse rejects it for the signs in r.codeHeading and r.notCodes.
func (r *parser) checkMissedCase(sheet *officefile.Sheet, row officefile.Row) {
	// A code under another heading lets parse suggest that column. A cell beyond the header has no heading to suggest.
	for i, text := range row.Cells {
		if i < len(r.layout.columns) && codePattern.MatchString(text) {
			r.codeHeading = r.layout.columns[i].Heading
			r.notCodes = true // so that the file is rejected even if that heading is empty
		}
	}

	// A plain number suggests that the column counts cases, as in a table of statistics.
	code := r.layout.value(row.Cells, Code)
	if _, err := strconv.Atoi(code); err == nil {
		r.notCodes = true
		return
	}

	// A row with some code and a due date is a case. It is counted, because a total that the file states includes it.
	// A date alone is too little: a row with an empty code cell is passed over like a subheading or a signature.
	// parseMoment accepts an empty cell too, and returns the zero moment for it.
	due, ok := parseMoment(r.layout.value(row.Cells, Due), r.epoch)
	if ok && code != "" && !due.IsZero() {
		r.seen.rows++
		r.warn(sheet.Name, row.Line, "the code %s is malformed; the row is skipped", strconv.Quote(code))
	}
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
func (r *parser) readCase(code string, sheet *officefile.Sheet, row officefile.Row) externallist.Case {
	text := func(meaning Meaning) string { return r.text(r.layout.raw(row.Cells, meaning)) }
	date := func(meaning Meaning) externallist.Moment {
		moment, ok := r.date(r.layout.raw(row.Cells, meaning))
		if !ok && (meaning == Due || meaning == Ended) { // these two decide whether the case is overdue
			written := strconv.Quote(r.layout.value(row.Cells, meaning))
			r.warn(sheet.Name, row.Line, "cannot read the date %s of case %s", written, code)
		}
		return moment
	}

	found := externallist.Case{
		Code:      unique.Make(code).Value(),
		Unit:      text(Unit),
		Officer:   text(Officer),
		Status:    text(Status),
		Procedure: text(Procedure),
		Field:     text(Field),
		Applicant: text(Applicant),
		Phone:     text(Phone),
		Due:       date(Due),
		Received:  date(Received),
		Filed:     date(Filed),
		Ended:     date(Ended),
	}
	found.Condition = externallist.ConditionOf(found.Status, found.Ended)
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
func (r *parser) date(raw string) (externallist.Moment, bool) {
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
