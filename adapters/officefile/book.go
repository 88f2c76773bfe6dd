// Package officefile reads the tables that users bring: Word documents, Excel workbooks, CSV files and pasted text.
// Every import calls it, and then interprets the cells. The files are untrusted, so the package limits the memory and
// time that one can consume.
//
// [Read] returns a whole file as a [Book], and a [TextReader] streams delimited text of any length. Text that is struck
// out or hidden is left out, and so are raised footnote marks. [Clean] prepares a cell for display and comparison.
// What cannot be read reliably is marked in the text, so callers must pass the cells that they use to [CheckCells].
//
// The API of this package may change in any release.
package officefile

import (
	"slices"

	"github.com/motcua/motcua/engine/i18n"
)

// MaxFile is the maximum size of an input file, in bytes. Callers should reject larger files.
const MaxFile = 32 << 20

// Limits on the content of a file, which keep a malicious upload from exhausting memory.
const (
	maxUnzip   = 128 << 20 // bytes after unpacking
	maxText    = 32 << 20  // bytes of text kept from a file
	maxToken   = 4 << 20   // bytes of one XML token; parsing a tag's attributes needs many times its size
	maxCells   = 2 << 20   // cells kept from a file, in all its sheets together
	maxCell    = 1 << 20   // bytes of one cell; Excel allows 32,767 characters
	maxColumns = 256       // columns beyond this are ignored
	maxParts   = 10_000    // files in a ZIP archive
	maxDepth   = 200       // levels of XML elements
	maxSheets  = 1000      // sheets in a workbook
)

// Rows, merged cells and sheets use memory too, so they also count towards maxCells. Each cost is the number of cells
// that use about the same amount of memory.
const (
	rowCost   = 2
	mergeCost = 2
	sheetCost = 8
)

// stringOverhead is the size of a string header in bytes. It is added to the length of each string in a workbook's
// string table, so that even empty strings count towards maxText.
const stringOverhead = 16

// ErrLarge means that a file exceeds a size limit, and ErrDamaged that it is malformed or truncated. ErrFormat means
// that the package does not read the file's format.
var (
	ErrLarge   = i18n.NewError("the file is too large or nested too deeply; split it into several")
	ErrDamaged = i18n.NewError("the file is damaged or truncated; export it again")
	ErrFormat  = i18n.NewError("this kind of file cannot be read; save it as .docx, .xlsx or “CSV UTF-8”, without a password")
)

// Book holds the text extracted from a file, as sheets of rows. All file formats are converted to this form. Empty rows
// are omitted.
type Book struct {
	Sheets      []Sheet
	cells, text int // cells and bytes of text stored so far, for checkSize
}

// Sheet is one table of text in a [Book]. It holds a spreadsheet's sheet, or a whole Word or CSV file.
type Sheet struct {
	Name   string
	Rows   []Row
	Merged []MergedCell
	// IsHidden is true if a spreadsheet program hides the whole sheet. Hidden is the set of line numbers of the hidden
	// rows, which are still included in Rows.
	IsHidden bool
	Hidden   map[int]bool
}

// Row is one row of a [Sheet]. Line is the row's number in the sheet, starting at 1. Cells holds the raw text of each
// cell, indexed by column.
type Row struct {
	Line  int
	Cells []string
}

// checkSize returns [ErrLarge] if the book holds more than maxCells cells or maxText bytes of text.
func (b *Book) checkSize() error {
	if b.cells > maxCells || b.text > maxText {
		return ErrLarge
	}
	return nil
}

// set stores text in the given column, and grows the row with empty cells if it is too short. It returns the number of
// cells added.
func (r *Row) set(column int, text string) (added int) {
	added = max(column+1-len(r.Cells), 0)
	r.Cells = append(r.Cells, make([]string, added)...)
	r.Cells[column] = text
	return added
}

// MergedCell describes a cell that spans several rows of a [Sheet]. From and To are its first and last line numbers,
// and Column counts from 0. The sheet repeats the cell's text in each of those rows, except in rows that it omits as
// empty.
type MergedCell struct{ Column, From, To int }

// addSheet appends an empty sheet to the book. Later calls of put write to that sheet.
func (b *Book) addSheet(name string) {
	b.Sheets = append(b.Sheets, Sheet{Name: name})
	b.cells += sheetCost
}

// current returns the sheet being filled. If the book has no sheet yet, current adds an unnamed sheet.
func (b *Book) current() *Sheet {
	if len(b.Sheets) == 0 {
		b.addSheet("")
	}
	return &b.Sheets[len(b.Sheets)-1]
}

// hide marks the row with the given line number as hidden in the sheet being filled. It is called for rows that the
// user has hidden or filtered out. The mark takes memory, so it counts as one cell towards the book's size limit.
func (b *Book) hide(line int) {
	sheet := b.current()
	if sheet.Hidden == nil {
		sheet.Hidden = map[int]bool{}
	}
	sheet.Hidden[line] = true
	b.cells++
}

// merge records that a cell spans several rows of the sheet being filled. A later call of fillMerged copies the cell's
// text into those rows. A range within one row needs no copy, and is ignored.
func (b *Book) merge(m MergedCell) {
	if m.To <= m.From {
		return
	}
	s := b.current()
	s.Merged = append(s.Merged, m)
	b.cells += mergeCost
}

// put stores the text of one cell in the sheet being filled. The line parameter is the row's number, counted from 1;
// rows must be stored in ascending order. Columns count from 0. put ignores empty text, and columns outside the range 0
// to 255. It returns [ErrLarge] if the cell or the book exceeds a size limit.
func (b *Book) put(line, column int, text string) error {
	text = markSymbols(withoutFootnotes(text))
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

// fillMerged copies the text of each vertically merged cell from its top row into the other rows that it spans. Readers
// call it after parsing a file, because files store that text only once. Empty rows are not stored, and so get no copy.
// It returns [ErrLarge] if the copies make the book too large.
func (b *Book) fillMerged() error {
	for _, sheet := range b.Sheets {
		rows := sheet.Rows
		for _, merged := range sheet.Merged {
			top, found := slices.BinarySearchFunc(rows, merged.From, func(r Row, line int) int { return r.Line - line })
			// put does not store an empty cell, so the top row may be missing or may end before the column. There is
			// no text to copy then. A malformed range can give a negative column.
			if !found || merged.Column < 0 || merged.Column >= len(rows[top].Cells) {
				continue
			}

			text := rows[top].Cells[merged.Column]
			for i := top + 1; i < len(rows) && rows[i].Line <= merged.To; i++ {
				// Count each copy as a cell even if the row does not grow, because overlapping ranges could otherwise
				// cause unlimited work. Count its text too, because the caller will clean and keep each copy.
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
