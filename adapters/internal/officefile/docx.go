package officefile

import (
	"slices"
	"strings"
)

// ReadPackage reads a Word document (.docx) or, if the file is not one, a workbook as [ReadXLSX]
// does. A document becomes one sheet, in which each paragraph outside tables and each row of a
// table is a line. Tracked changes count as accepted. Numbers that Word generates for lists are
// not part of the text.
func ReadPackage(b []byte) (*Book, error) {
	a, err := openArchive(b)
	if err != nil {
		return nil, err
	}
	root, err := a.relations("")
	if err != nil {
		return nil, err
	}
	part := root["officeDocument"]
	if !strings.HasPrefix(strings.ToLower(part), "word/") {
		return ReadXLSX(b)
	}
	w := &wordReader{book: &Book{}}
	if err := a.walkPart(part, w.visit); err != nil {
		return nil, err
	}
	if !w.whole {
		return nil, ErrDamaged
	}
	return w.book, w.book.fillMerged()
}

// wordReader reads the body of a document.
type wordReader struct {
	book   *Book
	line   int // the last line written
	text   strings.Builder
	inside bool // within a run's text
	whole  bool // the body has ended

	// skipped names the element whose content is being left out, and nested counts those of
	// the same name within it.
	skipped string
	nested  int

	depth   int          // of tables
	rows    [][]wordCell // of the current table, not yet written
	row     []wordCell
	cell    wordCell
	grid    int  // the column of the table's grid at which the next cell starts
	deleted bool // the row is a tracked deletion
	inRowPr bool
	size    int // cells and bytes of text seen so far
}

type wordCell struct {
	text        string
	start, span int  // in columns of the grid
	continues   bool // it is merged with the cell above
}

// leftOut lists the elements that hold an earlier state of the document, or a copy of some text.
var leftOut = []string{"fallback", "movefrom", "tcprchange", "trprchange"}

func (w *wordReader) visit(m *markup) error {
	if w.size > maxText {
		return ErrLarge
	}
	switch {
	case w.skipped != "":
		if m.opens(w.skipped) && !m.empty {
			w.nested++
		} else if m.closes(w.skipped) {
			if w.nested--; w.nested == 0 {
				w.skipped = ""
			}
		}
	case m.isText():
		if w.inside {
			n, _ := w.text.Write(m.Text())
			w.size += n
		}
	case m.opens("t"), m.closes("t"):
		w.inside = m.opens("t") && !m.empty
	case m.opens("br"), m.opens("cr"), m.opens("tab"):
		w.text.WriteByte(' ')
	case m.opens("nobreakhyphen"):
		w.text.WriteByte('-')
	case m.closes("p"), m.opens("p") && m.empty:
		if w.depth > 0 {
			w.text.WriteByte(' ')
			return nil
		}
		w.line++
		return w.book.Put(w.line, 0, w.take())
	case m.closes("body"):
		w.whole = w.depth == 0
	case !m.empty && slices.ContainsFunc(leftOut, m.opens):
		w.skipped, w.nested = string(m.name), 1
	default:
		return w.visitTable(m)
	}
	return nil
}

// visitTable reads the structure of tables. A table within a cell interrupts the outer table.
func (w *wordReader) visitTable(m *markup) error {
	switch {
	case m.opens("tbl") && !m.empty:
		if w.depth++; w.depth > 1 {
			w.endCell()
			w.endRow()
		}
		return w.writeRows()
	case w.depth == 0:
	case m.closes("tbl"):
		w.depth--
		return w.writeRows()
	case m.opens("trpr"), m.closes("trpr"):
		w.inRowPr = m.opens("trpr") && !m.empty
	case m.opens("del"):
		w.deleted = w.deleted || w.inRowPr
	case m.opens("gridbefore"):
		w.grid = min(max(m.number("val", 0), 0), maxColumns)
	case m.opens("gridspan"):
		w.cell.span = min(m.number("val", 1), maxColumns)
	case m.opens("vmerge"):
		w.cell.continues = m.attr("val") != "restart"
	case m.closes("tc"):
		w.endCell()
	case m.closes("tr"):
		w.endRow()
	}
	return nil
}

func (w *wordReader) take() string {
	defer w.text.Reset()
	return strings.TrimSpace(w.text.String())
}

func (w *wordReader) endCell() {
	w.row = append(w.row, wordCell{text: w.take(), start: w.grid, continues: w.cell.continues})
	w.grid += max(w.cell.span, 1)
	w.cell = wordCell{}
	w.size += 64
}

func (w *wordReader) endRow() {
	if !w.deleted {
		w.rows = append(w.rows, w.row)
	}
	w.row = nil
	w.grid = 0
	w.deleted = false
	w.size += 32
}

// writeRows writes the rows read so far. The grid of a table that was edited by hand has slivers
// that no reader sees, so the columns are those of the row with the most cells.
func (w *wordReader) writeRows() error {
	if len(w.rows) == 0 {
		return nil
	}
	widest := slices.MaxFunc(w.rows, func(a, b []wordCell) int { return len(a) - len(b) })
	var open [maxColumns]Span // by column, the cell that the next row may continue
	end := func(column int) {
		if s := open[column]; s.From > 0 && s.To > s.From {
			w.book.merge(s)
		}
	}
	for _, row := range w.rows {
		w.line++
		column := -1
		for _, c := range row {
			column++
			for len(row) < len(widest) && column+1 < len(widest) && widest[column+1].start <= c.start {
				column++
			}
			if column >= maxColumns {
				break
			}
			if c.continues && c.text == "" && open[column].To == w.line-1 {
				open[column].To = w.line
				continue
			}
			end(column)
			open[column] = Span{column, w.line, w.line}
			if err := w.book.Put(w.line, column, c.text); err != nil {
				return err
			}
		}
	}
	for column := range min(len(widest), maxColumns) {
		end(column)
	}
	w.rows = nil
	return nil
}
