package annex

import (
	"slices"
	"strings"

	"github.com/motcua/motcua/adapters/officefile"
	"github.com/motcua/motcua/engine/i18n"
)

// cleanCell normalises the text of a cell for hashing and comparison, and truncates it to maxCell characters. A cell
// gives the same result whether it is read from the original document or from a saved worksheet, in any file format. To
// that end, cleanCell removes the apostrophe that a CSV file puts before text that looks like a formula.
func cleanCell(raw string) string {
	// Clean only the start, because the rest is truncated anyway. Eight bytes are enough for a letter with its accents.
	text := officefile.Clean(strings.ToValidUTF8(raw[:min(len(raw), 8*maxCell)], ""))
	if strings.Contains(text, "'") {
		text = officefile.Clean(formulaGuard().ReplaceAllString(text, "$1$2"))
	}
	return shorten(text, maxCell)
}

// formulaGuard matches the apostrophe that render.CSV inserts to stop a spreadsheet from treating a cell as a formula.
// It also matches any apostrophes that the original text had there, so that saving and reading a cell repeatedly does
// not change it.
var formulaGuard = pattern(`(^|;)'[' ]*?([ "]*[-=+@])`)

// row is a row of cells as read from the imported file, before it is interpreted.
type row struct {
	line   int
	cells  []string
	merged uint32 // bit i is set if cell i is merged with the cell above, and repeats its text
}

// cell returns the text in a column, or "" if there is no such column.
func (r row) cell(column int) string {
	if column < 0 || column >= len(r.cells) {
		return ""
	}
	return r.cells[column]
}

// filled returns the texts of the row's non-empty cells. It omits cells that are merged with the cell above, because
// they only repeat that cell's text.
func (r row) filled() []string {
	var texts []string
	for column, text := range r.cells {
		isMerged := r.merged&(1<<column) != 0
		if text != "" && !isMerged {
			texts = append(texts, text)
		}
	}
	return texts
}

func (r row) text() string { return strings.Join(r.filled(), " ") }

// cleaned returns the row's non-empty cells after normalising them with cleanCell. It omits cells that are merged with
// the cell above. For a row that is already normalised, use [row.filled].
func (r row) cleaned() []string {
	var texts []string
	for _, cell := range r.filled() {
		if text := cleanCell(cell); text != "" {
			texts = append(texts, text)
		}
	}
	return texts
}

// omission describes a hidden sheet or row that the import skipped.
type omission struct {
	line int
	why  i18n.Text
}

// visibleRows returns the non-empty rows of each sheet of book. It skips hidden sheets and rows, because the user does
// not see them. The second result lists them, in case they were hidden by mistake. Hidden columns are read normally.
func visibleRows(book *officefile.Book) (sheets [][]row, skipped []omission) {
	for _, sheet := range book.Sheets {
		if sheet.IsHidden {
			skipped = append(skipped, omission{1, i18n.T("the sheet %q is hidden", shorten(sheet.Name, 80))})
			continue
		}

		var visible []row
		for _, r := range rowsOf(sheet) {
			if sheet.Hidden[r.line] {
				skipped = append(skipped, omission{r.line, i18n.T("the row is hidden: “%s”", shorten(r.text(), 80))})
				continue
			}
			visible = append(visible, r)
		}
		sheets = append(sheets, visible)
	}
	return sheets, skipped
}

// rowsOf returns the non-empty rows of s, with their cells normalised and their vertically merged cells flagged.
func rowsOf(s officefile.Sheet) []row {
	rows := make([]row, len(s.Rows))
	for i, r := range s.Rows {
		rows[i] = row{line: r.Line, cells: r.Cells[:min(len(r.Cells), maxColumns)]}
		for j, c := range rows[i].cells {
			rows[i].cells[j] = cleanCell(c)
		}
	}
	for _, m := range s.Merged {
		i, found := slices.BinarySearchFunc(rows, m.From, func(r row, line int) int { return r.line - line })
		if !found || rows[i].cell(m.Column) == "" {
			continue
		}
		for i++; i < len(rows) && rows[i].line <= m.To; i++ {
			rows[i].merged |= 1 << m.Column
		}
	}
	return slices.DeleteFunc(rows, func(r row) bool { return len(r.filled()) == 0 })
}

// readBook returns the cells of an annex, a catalogue sheet or a worksheet, in any format.
func readBook(content []byte) (*officefile.Book, error) {
	book, err := officefile.Read(content, officefile.Layout{IsHeading: isAnyHeading, MendPasted: joinBroken})
	if err != nil {
		return nil, err
	}
	return book, checkBookSize(book)
}

func isAnyHeading(cells []string) bool {
	cells = cells[:min(len(cells), worksheetWidth)]
	return isWorksheetHeading(cells) || isListHeading(cells) || isHeading(row{cells: cells}.cleaned())
}

// joinBroken repairs the rows of a table that was pasted from Word. Pasting starts a new line for each paragraph of a
// cell, which breaks one row into several short rows. joinBroken joins a short row with the following lines if the
// result has exactly as many cells as the header row. It leaves worksheets and catalogue sheets alone, because their
// rows may be short.
func joinBroken(records []officefile.Row) []officefile.Row {
	if len(records) == 0 || len(records) > maxRows || isWorksheetHeading(records[0].Cells) ||
		isList(joinHeadingRows(records)) {
		return records
	}

	var mended []officefile.Row
	width := 0 // the number of cells in the latest header row
	for i := 0; i < len(records); i++ {
		r := records[i]
		if texts := (row{cells: r.Cells}).cleaned(); isHeading(texts) {
			width = len(r.Cells)
		} else if len(r.Cells) > 1 && !isTotal(texts) {
			following := records[i+1 : min(len(records), i+60)]
			if cells, taken := extendCells(r.Cells, following, width); len(cells) == width {
				r.Cells = cells
				i += taken
			}
		}

		mended = append(mended, r)
	}
	return mended
}

// extendCells reassembles a table row that was broken across several lines. It appends the following lines to a copy of
// cells until there are at least width cells, or until a line starts a new step or total. It returns the extended row
// and the number of lines consumed.
func extendCells(cells []string, following []officefile.Row, width int) (extended []string, taken int) {
	extended = slices.Clone(cells)
	for _, next := range following {
		if len(extended) >= width {
			break
		}
		beginsStep := len(next.Cells) > 1 && isLabel(cleanCell(next.Cells[0]))
		if beginsStep || isTotal(row{cells: next.Cells}.cleaned()) {
			break
		}

		// The line's first cell is another paragraph of the row's last cell.
		last := len(extended) - 1
		extended[last] = shorten(extended[last], maxCell) + " " + shorten(next.Cells[0], maxCell)
		extended = append(extended, next.Cells[1:]...)
		taken++
	}
	return extended, taken
}
