// Package officefile reads the text of office files: workbooks of every age, Word documents, and
// plain text in the encodings that offices use. Memory and time are bounded whatever a file
// contains. What the text means is for the packages that call it.
//
// Each reader, such as [ReadXLSX] or [ReadHTML], returns a [Book] with the raw text of the cells. [Decode] turns the
// bytes of a text file into a string, and [Clean] prepares the text of a cell for display and comparison.
package officefile

import (
	"slices"

	"github.com/motcua/motcua/engine/i18n"
)

// MaxFile is the most bytes that a caller should read of a file.
const MaxFile = 32 << 20

// Limits on the content of a file. The largest real lists of dossiers reach a tenth of them.
const (
	maxUnzip   = 128 << 20 // bytes after unpacking
	maxText    = 32 << 20  // bytes of text kept from a file
	maxToken   = 4 << 20   // bytes of one tag or one text in XML or HTML; a tag's attributes take many times that
	maxCells   = 2 << 20   // cells kept from a file, in all its sheets together
	maxCell    = 1 << 20   // bytes of one cell; Excel allows 32,767 letters
	maxColumns = 256       // columns beyond this are ignored
	maxParts   = 10_000    // files in an archive, and relationships of one of them
	maxSheets  = 1000      // sheets that a workbook lists
)

// Whatever else a book keeps counts towards maxCells, as the number of cells that take about the same memory.
const (
	rowCost   = 2
	mergeCost = 2
	sheetCost = 8
)

// stringOverhead is the memory that a string takes besides its bytes. It makes empty strings count towards maxText.
const stringOverhead = 16

// The errors of a file that exceeds a limit, and of one that cannot be read to its end.
var (
	ErrLarge   = i18n.NewError("the file is too large; split it into several")
	ErrDamaged = i18n.NewError("the file is damaged or truncated; export it again")
)

// Book is the text of a file in any format: its sheets with their non-empty rows.
type Book struct {
	Sheets      []Sheet
	active      int // the index of the sheet being read
	cells, text int // cells and bytes of text kept so far
}

// Sheet is a sheet of a workbook, a table of a web page, or a whole text.
type Sheet struct {
	Name   string
	Rows   []Row
	Merged []MergedCell
	// IsHidden is set for a sheet that a spreadsheet program does not show, and Hidden holds
	// the lines of such rows.
	IsHidden bool
	Hidden   map[int]bool
}

// Row holds the raw text of each cell. Line is its number in the sheet, from 1.
type Row struct {
	Line  int
	Cells []string
}

// checkSize returns [ErrLarge] once the book has spent its budget of cells or of text.
func (b *Book) checkSize() error {
	if b.cells > maxCells || b.text > maxText {
		return ErrLarge
	}
	return nil
}

// bounded returns a visitor that ends a walk as soon as the book is too large.
func (b *Book) bounded(visit func(*markup) error) func(*markup) error {
	return func(token *markup) error {
		if err := visit(token); err != nil {
			return err
		}
		return b.checkSize()
	}
}

// set writes a cell and returns by how many cells the row grew.
func (r *Row) set(column int, text string) (added int) {
	added = max(column+1-len(r.Cells), 0)
	r.Cells = append(r.Cells, make([]string, added)...)
	r.Cells[column] = text
	return added
}

// MergedCell is a cell merged over the lines From and To, inclusive. Each of its rows holds its text.
type MergedCell struct{ Column, From, To int }

// addSheet starts a new sheet and makes it current.
func (b *Book) addSheet(name string) {
	b.active = len(b.Sheets)
	b.Sheets = append(b.Sheets, Sheet{Name: name})
	b.cells += sheetCost
}

// current returns the sheet being read, adding one if there is none.
func (b *Book) current() *Sheet {
	if len(b.Sheets) == 0 {
		b.addSheet("")
	}
	return &b.Sheets[b.active]
}

// hide records that a line of the current sheet is hidden or filtered out.
func (b *Book) hide(line int) {
	sheet := b.current()
	if sheet.Hidden == nil {
		sheet.Hidden = map[int]bool{}
	}
	sheet.Hidden[line] = true
	b.cells++
}

// merge records a merged cell in the current sheet.
func (b *Book) merge(m MergedCell) {
	s := b.current()
	s.Merged = append(s.Merged, m)
	b.cells += mergeCost
}

// Put writes a cell of the current sheet. Lines must come in order; columns count from
// 0. The error is [ErrLarge].
func (b *Book) Put(line, column int, text string) error {
	if text == "" || column < 0 || column >= maxColumns {
		return nil
	}
	if len(text) > maxCell {
		return ErrLarge
	}

	sheet := b.current()
	if len(sheet.Rows) == 0 || sheet.Rows[len(sheet.Rows)-1].Line != line {
		sheet.Rows = append(sheet.Rows, Row{Line: line})
		b.cells += rowCost
	}
	row := &sheet.Rows[len(sheet.Rows)-1]
	b.cells += row.set(column, text)
	b.text += len(text)
	return b.checkSize()
}

// fillMerged copies the text of each merged cell into the rows that it covers. It adds no row that was not stored.
func (b *Book) fillMerged() error {
	for _, sheet := range b.Sheets {
		rows := sheet.Rows
		for _, merged := range sheet.Merged {
			top, found := slices.BinarySearchFunc(rows, merged.From, func(r Row, line int) int { return r.Line - line })
			// Put does not store an empty cell, so the top row may be missing or may end before the column. There is
			// no text to copy then. A malformed range can give a negative column.
			if !found || merged.Column < 0 || merged.Column >= len(rows[top].Cells) {
				continue
			}

			text := rows[top].Cells[merged.Column]
			for i := top + 1; i < len(rows) && rows[i].Line <= merged.To; i++ {
				// A copy counts even if its row does not grow, because ranges may overlap. Its text counts too, because
				// the caller will clean and keep each copy.
				added := rows[i].set(merged.Column, text)
				b.cells += max(added, 1)
				b.text += len(text)
				if err := b.checkSize(); err != nil {
					return err
				}
			}
		}
	}
	return nil
}
