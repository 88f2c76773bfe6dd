package dossierlist

import (
	"slices"

	"github.com/motcua/motcua/engine/i18n"
)

// Limits on a file. The largest real lists reach a tenth of them.
const (
	maxFile    = 32 << 20  // bytes of the file
	maxUnzip   = 128 << 20 // bytes after unpacking
	maxText    = 32 << 20  // bytes of text kept from a file
	maxCells   = 2 << 20   // cells kept from a file
	maxColumns = 256       // columns beyond this are ignored
	maxLine    = 1 << 20   // bytes of a line of text
)

var (
	errLarge   = i18n.NewError("tệp quá lớn so với một danh sách hồ sơ", "the file is too large for a list of dossiers")
	errDamaged = i18n.NewError("tệp bị hỏng hoặc bị cắt; hãy xuất lại từ hệ thống", "the file is damaged or truncated; export it again")
)

// book is the text of a file in any format: its sheets with their non-empty rows.
type book struct {
	sheets []sheet
	// epoch is day 0 of serial dates, in days since 30 December 1899.
	epoch       int
	truncated   bool // the file ends inside a row
	active      int  // the index of the sheet being read
	cells, text int  // cells and bytes of text kept so far
}

// epoch1904 is the epoch of workbooks that count dates from 1904.
const epoch1904 = 1462

type sheet struct {
	name   string
	rows   []row
	merged []span
	// isHidden is set for a sheet that a spreadsheet program does not show, and hidden holds
	// the lines of such rows.
	isHidden bool
	hidden   map[int]bool
}

// row holds the raw text of each cell. line is its number in the sheet, from 1.
type row struct {
	line  int
	cells []string
}

// set writes a cell and returns by how many cells the row grew.
func (r *row) set(column int, text string) (added int) {
	added = max(column+1-len(r.cells), 0)
	r.cells = append(r.cells, make([]string, added)...)
	r.cells[column] = text
	return added
}

// span is a cell merged over the rows from and to, inclusive.
type span struct{ column, from, to int }

// addSheet starts a new sheet and makes it current.
func (b *book) addSheet(name string) {
	b.active = len(b.sheets)
	b.sheets = append(b.sheets, sheet{name: name})
}

// current returns the sheet being read, adding one if there is none.
func (b *book) current() *sheet {
	if len(b.sheets) == 0 {
		b.addSheet("")
	}
	return &b.sheets[b.active]
}

// hide records that a line of the current sheet is hidden or filtered out.
func (b *book) hide(line int) {
	s := b.current()
	if s.hidden == nil {
		s.hidden = map[int]bool{}
	}
	if b.cells++; b.cells <= maxCells {
		s.hidden[line] = true
	}
}

// merge records a merged cell in the current sheet.
func (b *book) merge(m span) {
	s := b.current()
	s.merged = append(s.merged, m)
}

// put writes a cell of the current sheet. Lines must come in order; columns count from
// 0.
func (b *book) put(line, column int, text string) error {
	if text == "" || column < 0 || column >= maxColumns {
		return nil
	}
	s := b.current()
	if len(s.rows) == 0 || s.rows[len(s.rows)-1].line != line {
		s.rows = append(s.rows, row{line: line})
		b.cells += 2
	}
	r := &s.rows[len(s.rows)-1]
	b.cells += r.set(column, text)
	if b.text += len(text); b.cells > maxCells || b.text > maxText {
		return errLarge
	}
	return nil
}

// fillMerged copies the text of each merged cell into all its rows.
func (b *book) fillMerged() error {
	steps := 0
	for _, s := range b.sheets {
		for _, m := range s.merged {
			i, found := slices.BinarySearchFunc(s.rows, m.from, func(r row, line int) int { return r.line - line })
			if !found || m.column < 0 || m.column >= len(s.rows[i].cells) {
				continue
			}
			text := s.rows[i].cells[m.column]
			for i++; i < len(s.rows) && s.rows[i].line <= m.to; i++ {
				s.rows[i].set(m.column, text)
				if steps++; steps > maxCells {
					return errLarge
				}
			}
		}
	}
	return nil
}
