package annex

import (
	"cmp"
	"slices"

	"github.com/motcua/motcua/adapters/internal/officefile"
	"github.com/motcua/motcua/engine/i18n"
)

// The columns of a catalogue sheet, which may stand in any order.
const (
	codeColumn = iota
	titleColumn
	limitColumn
	feeColumn
	sectorColumn
	decisionColumn
	divisionColumn
	documentsColumn
	levelColumn
)

// headingStarts has the ways in which the heading of each column can begin, in the form that [words] returns.
var headingStarts = [][]string{
	codeColumn:      {"ma tthc", "ma thu tuc", "ma so", "ma ho so", "so ho so", "code", "national code"},
	titleColumn:     {"ten thu tuc", "ten tthc", "title"},
	limitColumn:     {"thoi han", "thoi gian giai quyet", "thoi gian thuc hien", "time limit"},
	feeColumn:       {"phi", "le phi", "muc phi", "fee", "fees"},
	sectorColumn:    {"linh vuc", "sector"},
	decisionColumn:  {"quyet dinh", "decision"},
	divisionColumn:  {"don vi giai quyet", "don vi thuc hien", "co quan giai quyet", "co quan thuc hien", "division"},
	documentsColumn: {"thanh phan ho so", "documents"},
	levelColumn:     {"cap thuc hien", "cap giai quyet", "level"},
}

// numberHeadings are the headings of the column that numbers the rows, in the form that [words] returns.
var numberHeadings = []string{"stt", "tt", "so tt"}

// columnOf returns the column that a heading names, or -1.
func columnOf(heading string) int {
	text := words(heading)
	if text == "thu tuc hanh chinh" { // only as the whole heading, because the title of a section begins like that too
		return titleColumn
	}
	return slices.IndexFunc(headingStarts, func(starts []string) bool { return begins(text, starts...) })
}

// columnsOf returns the position of each column among some headings, or -1 for a column that they lack.
func columnsOf(headings []string) (positions []int) {
	positions = slices.Repeat([]int{-1}, len(headingStarts))
	for position, heading := range slices.Backward(headings) {
		if column := columnOf(heading); column >= 0 {
			positions[column] = position
		}
	}
	return positions
}

// isListHeading reports whether a row has the headings that make a table a catalogue sheet: a title, a time limit and a
// fee. The first two are not enough, because a table of steps may have them.
func isListHeading(cells []string) bool {
	if len(cells) < 3 { // most rows of an annex are paragraphs
		return false
	}
	columns := columnsOf(cells)
	return min(columns[titleColumn], columns[limitColumn], columns[feeColumn]) >= 0
}

// joinHeadingRows returns the rows of a sheet, with one row in place of the headings of a list that take two.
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

// hasSubheadings reports whether the lower of two rows divides a cell of the upper row into several columns. A cell
// that spans several columns or rows is either empty or repeated in the later ones.
func hasSubheadings(upper, lower []string) bool {
	above, below := row{cells: upper}, row{cells: lower}
	if len(above.filled()) < 3 || slices.ContainsFunc(slices.Concat(upper, lower), nationalCode().MatchString) {
		return false
	}

	isNew := func(i int) bool { return below.cell(i) != "" && below.cell(i) != above.cell(i) }
	for i := 1; i < len(lower); i++ {
		isSpanned := above.cell(i) == "" || above.cell(i) == above.cell(i-1)
		if isSpanned && isNew(i-1) && isNew(i) && below.cell(i) != below.cell(i-1) {
			// The first heading has no subheading, whereas a caption or the row "(1) (2) (3)" has its number there.
			return !isNew(slices.IndexFunc(upper, func(cell string) bool { return cell != "" }))
		}
	}
	return false
}

// joinHeadings returns one heading for each column of two rows. A subheading that names a column stands alone, as "Mã
// TTHC" does under "Thông tin thủ tục". Any other follows the heading above, as in "Thời hạn giải quyết Sau cắt giảm".
func joinHeadings(upper, lower []string) (headings []string) {
	var group string
	for i := range max(len(upper), len(lower)) {
		above, below := row{cells: upper}.cell(i), row{cells: lower}.cell(i)
		group = cmp.Or(above, group)
		switch {
		case below == "":
			headings = append(headings, above)
		case below == above || columnOf(below) >= 0:
			headings = append(headings, below)
		default:
			headings = append(headings, group+" "+below)
		}
	}
	return headings
}

// listTable describes one table of a catalogue sheet by its row of headings.
type listTable struct {
	headings   []string
	columns    []int // the position of each column among the headings, or -1
	repealLine int   // the row of the headings if they say that the procedures are repealed, or 0
	diagnostic error // why no row of the table can be imported, or nil
}

// newListTable returns the table that begins with a row of headings.
func newListTable(r officefile.Row) *listTable {
	table := &listTable{columns: columnsOf(r.Cells)}
	for _, cell := range r.Cells {
		table.headings = append(table.headings, shorten(cleanCell(cell), 120))
	}

	// A table of amendments can mention repeals too, as in "Văn bản quy định việc sửa đổi, bãi bỏ". A table with columns
	// for both replaced procedures and their successors is reported for those columns, and not as repealed.
	isOfRepeal := func(heading string) bool {
		return repealWords().MatchString(heading) && !has(words(heading), "sua doi")
	}
	table.diagnostic = table.checkDistinctColumns()
	if table.diagnostic == nil && slices.ContainsFunc(table.headings, isOfRepeal) {
		table.repealLine = r.Line
	}

	if !isListHeading(r.Cells) {
		table.diagnostic = i18n.NewError("this row's table needs columns for the title, the time limit and the fee; add the missing columns")
	}
	return table
}

// checkDistinctColumns returns an error if the table has two columns of codes, titles, time limits or fees. Taking the
// first could import a replaced procedure, or a time limit from before it was shortened.
func (t *listTable) checkDistinctColumns() error {
	for position, heading := range t.headings {
		column := columnOf(heading)
		isEssential := slices.Contains([]int{codeColumn, titleColumn, limitColumn, feeColumn}, column)
		if isEssential && t.columns[column] != position {
			return i18n.NewError("the columns «%s» and «%s» are of the same kind; merge them, or delete the one that does not apply",
				t.headings[t.columns[column]], heading)
		}
	}
	return nil
}

// ignoredColumns names the columns that have a text in some row but are not read, apart from the numbers of the rows.
func (s *catalogueSheet) ignoredColumns(lang i18n.Lang) (names []string) {
	for _, r := range s.rows {
		if r.table.diagnostic != nil {
			continue
		}
		for position, heading := range r.table.headings {
			isEmpty := row{cells: r.Cells}.cell(position) == ""
			if isEmpty || slices.Contains(r.table.columns, position) || begins(words(heading), numberHeadings...) {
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
