package annex

import (
	"cmp"
	"slices"
	"strings"

	"github.com/motcua/motcua/adapters/officefile"
	"github.com/motcua/motcua/engine/i18n"
)

// The kinds of column that the importer recognises in a list of procedures. The values are not positions: a file may
// have these columns in any order.
const (
	codeColumn = iota
	titleColumn
	limitColumn
	answerColumn // the column that a worksheet adds, for the time limit to import
	feeColumn
	sectorColumn
	decisionColumn
	divisionColumn
	documentsColumn
	levelColumn
)

// headingStarts lists, for each kind of column in a list of procedures, the Vietnamese and English phrases that can
// begin its heading. The phrases are in lower case without diacritics, as [words] returns them.
var headingStarts = [][]string{
	codeColumn:      {"ma tthc", "ma thu tuc", "ma so", "ma ho so", "so ho so", "code", "national code"},
	titleColumn:     {"ten thu tuc", "ten tthc", "title"},
	limitColumn:     {"thoi han", "thoi gian giai quyet", "thoi gian thuc hien", "time limit"},
	answerColumn:    {"de xuat thoi han", "proposed limit"},
	feeColumn:       {"phi", "le phi", "muc phi", "fee", "fees"},
	sectorColumn:    {"linh vuc", "sector"},
	decisionColumn:  {"quyet dinh", "decision"},
	divisionColumn:  {"don vi giai quyet", "don vi thuc hien", "co quan giai quyet", "co quan thuc hien", "division"},
	documentsColumn: {"thanh phan ho so", "documents"},
	levelColumn:     {"cap thuc hien", "cap giai quyet", "level"},
}

// numberHeadings lists the Vietnamese headings for a column of row numbers, in lower case without diacritics.
var numberHeadings = []string{"stt", "tt", "so tt"}

// columnOf returns the kind of column that a heading names, such as feeColumn for "Lệ phí" (fee). It returns -1 if the
// heading is not recognised.
func columnOf(heading string) int {
	text := words(heading)
	if text == "thu tuc hanh chinh" { // require an exact match, because section titles also begin with these words
		return titleColumn
	}
	return slices.IndexFunc(headingStarts, func(starts []string) bool { return begins(text, starts...) })
}

// columnsOf locates the recognised columns in a row of headings. The result is indexed by the kind of column: for
// example, positions[feeColumn] is the index of the first heading for fees, or -1 if there is none.
func columnsOf(headings []string) (positions []int) {
	positions = slices.Repeat([]int{-1}, len(headingStarts))
	for position, heading := range slices.Backward(headings) {
		if column := columnOf(heading); column >= 0 {
			positions[column] = position
		}
	}
	return positions
}

// isListHeading reports whether a row holds the column headings of a list of procedures. The row must have headings for
// a title and a time limit. The caption of an annex can begin with the same words, so unless the row also has a heading
// for fees, it must not state a time limit.
func isListHeading(cells []string) bool {
	if len(cells) < 2 { // a quick exit for paragraphs of text, which are common
		return false
	}
	columns := columnsOf(cells)
	if min(columns[titleColumn], columns[limitColumn]) < 0 {
		return false
	}

	statesLimit := func(cell string) bool { return len(allAmounts(cell)) > 0 }
	return columns[feeColumn] >= 0 || !slices.ContainsFunc(cells, statesLimit)
}

// listsSteps reports whether a table that has the headings of a list is really a table of steps. Both can have a column
// such as "Trình tự" (sequence) or "Người ký" (signer). But a list gives each procedure one row, whereas a step's row
// mostly has no title, or repeats the one above. rows may go on beyond the end of the table.
func listsSteps(headings []string, rows []officefile.Row) bool {
	columns := columnsOf(headings)
	isOfSteps := func(heading string) bool { return stepsHeading().MatchString(words(heading)) }
	if columns[feeColumn] >= 0 || !slices.ContainsFunc(headings, isOfSteps) {
		return false
	}

	var titled, untitled int
	var above string
	for _, r := range rows {
		if isListHeading(r.Cells) {
			break
		}
		cells := row{cells: r.Cells}
		title, within := cells.cell(columns[titleColumn]), cells.cell(columns[limitColumn])
		switch {
		case within == "" || within == title: // a caption, which may be merged across the columns
		case title == "" || title == above:
			untitled++
		case isNoItemNumber(title):
			titled++
		}
		above = cmp.Or(title, above)
	}
	return untitled >= titled
}

// stepsHeading matches the heading of a column that says what a step is, or who does it. The text must be in the form
// that [words] returns.
var stepsHeading = pattern(`^(?:(?:cac |thu tu |ten )?buoc|trinh tu|(?:noi dung )?cong viec|trach nhiem|nguoi)\b`)

// joinHeadingRows returns the rows of a sheet with each two-row heading merged into a single row. Two rows are merged
// only if together they form the column headings of a list of procedures.
func joinHeadingRows(rows []officefile.Row) (joined []officefile.Row) {
	for i, r := range rows {
		if i > 0 && hasSubheadings(rows[i-1].Cells, r.Cells) {
			if headings := joinHeadings(rows[i-1].Cells, r.Cells); isListHeading(headings) {
				joined[len(joined)-1].Cells = headings
				continue
			}
		}
		joined = append(joined, r)
	}
	return joined
}

// hasSubheadings reports whether two adjacent rows form a two-row table heading. They do if a cell of the upper row
// spans several columns, and the lower row gives those columns different subheadings. A merged cell appears in the
// input as its text followed by empty cells or by copies of the text.
func hasSubheadings(upper, lower []string) bool {
	above, below := row{cells: upper}, row{cells: lower}
	if len(above.filled()) < 3 || slices.ContainsFunc(slices.Concat(upper, lower), nationalCode().MatchString) {
		return false
	}

	isNew := func(i int) bool { return below.cell(i) != "" && below.cell(i) != above.cell(i) }
	for i := 1; i < len(lower); i++ {
		isSpanned := above.cell(i) == "" || above.cell(i) == above.cell(i-1)
		if isSpanned && isNew(i-1) && isNew(i) && below.cell(i) != below.cell(i-1) {
			// A real heading has no subheading in its first column. A caption, or a row of column numbers such as "(1)
			// (2) (3)", has a number there.
			return !isNew(slices.IndexFunc(upper, func(cell string) bool { return cell != "" }))
		}
	}
	return false
}

// joinHeadings merges a two-row table heading into one heading for each column. A subheading that is recognised by
// itself is used alone: "Code" under "Details" gives "Code". Any other subheading is appended to the heading above it:
// "After reduction" under "Time limit" gives "Time limit After reduction".
func joinHeadings(upper, lower []string) (headings []string) {
	var group string
	for i := range max(len(upper), len(lower)) {
		above, below := row{cells: upper}.cell(i), row{cells: lower}.cell(i)
		group = cmp.Or(above, group)
		switch {
		case below == "":
			headings = append(headings, above)
		case below != above && columnOf(below) == feeColumn: // keep the unit and the channel of the heading above
			headings = append(headings, strings.TrimSpace(below+" "+partOf(group).channel+" "+feeUnit().FindString(words(group))))
		case below == above || columnOf(below) >= 0:
			headings = append(headings, below)
		default:
			headings = append(headings, group+" "+below)
		}
	}
	return headings
}

// listTable describes the columns of one table in a list of procedures. A list may consist of several tables with
// different columns.
type listTable struct {
	line       int // the line of the headings
	headings   []string
	columns    []int   // the index in headings for each kind of column, such as feeColumn, or -1
	positions  [][]int // for each kind, the indexes of all columns that are read; only fees and limits can have several
	feeUnit    string  // the caption that states the unit of the fees, or ""
	repealLine int     // the line of the headings if they mark the procedures as repealed, or 0
	diagnostic error   // why none of the table's rows can be imported, or nil
}

// newListTable parses the heading row of a table in a list of procedures. If required columns are missing or
// duplicated, the result's diagnostic field says so.
func newListTable(r officefile.Row) *listTable {
	table := &listTable{line: r.Line, columns: columnsOf(r.Cells)}
	for _, cell := range r.Cells {
		table.headings = append(table.headings, shorten(cleanCell(cell), 120))
	}

	// A heading that mentions a repeal marks the whole table as repealed, with two exceptions:
	//
	//   - The heading also says "sửa đổi" (amend), so the table lists amendments.
	//   - The table has duplicate columns, so it may list old procedures beside their successors. It is rejected for
	//     the duplicates instead.
	isOfRepeal := func(heading string) bool {
		return repealWords().MatchString(heading) && !has(words(heading), "sua doi")
	}
	table.diagnostic = table.findPositions()
	if table.diagnostic == nil && slices.ContainsFunc(table.headings, isOfRepeal) {
		table.repealLine = r.Line
	}

	if !isListHeading(r.Cells) {
		table.diagnostic = i18n.NewError("this row's table needs columns for the title and the time limit; add the missing columns")
	}
	return table
}

// heading returns the heading of a kind of column, such as feeColumn, or "" if the table has no such column.
func (t *listTable) heading(column int) string { return row{cells: t.headings}.cell(t.columns[column]) }

// findPositions fills in t.positions. It returns an error if the table has two columns of codes, titles, time limits or
// fees, unless they complement each other. Such a table often shows old and new values side by side, so using the first
// column could import an obsolete value.
func (t *listTable) findPositions() error {
	t.positions = make([][]int, len(headingStarts))
	for position, heading := range t.headings {
		column := columnOf(heading)
		isEssential := slices.Contains([]int{codeColumn, titleColumn, limitColumn, feeColumn}, column)
		if column < 0 || (!isEssential && len(t.positions[column]) > 0) {
			continue
		}

		for _, other := range t.positions[column] {
			if column == codeColumn || column == titleColumn || !partOf(heading).complements(partOf(t.headings[other])) {
				return i18n.NewError("the columns “%s” and “%s” are of the same kind; merge them, or delete the one that does not apply",
					t.headings[other], heading)
			}
		}
		t.positions[column] = append(t.positions[column], position)
	}
	return nil
}

// ignoredColumns returns the headings of the columns that contain data but are not imported, so that the report can
// tell the user. It omits the column of row numbers. A column without a heading is listed as "column N".
func (s *catalogueSheet) ignoredColumns(lang i18n.Lang) (names []string) {
	for _, r := range s.rows {
		if r.table.diagnostic != nil {
			continue
		}
		read := slices.Concat(r.table.positions...)
		for position, heading := range r.table.headings {
			isEmpty := row{cells: r.Cells}.cell(position) == ""
			if isEmpty || slices.Contains(read, position) || begins(words(heading), numberHeadings...) {
				continue
			}
			if heading == "" {
				heading = i18n.T("column %d", position+1).In(lang)
			}
			if len(names) < maxColumns && !slices.Contains(names, heading) {
				names = append(names, heading)
			}
		}
	}
	return names
}
