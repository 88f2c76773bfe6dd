package officefile

import (
	"slices"
	"strings"
)

// ReadPackage reads a Word document (.docx) or, if the file is not one, a workbook as [ReadXLSX]
// does. A document becomes one sheet, in which each paragraph outside tables and each row of a
// table is a line. Text that a tracked change inserts is included, and text that one deletes is not.
// A paragraph of an automatic list begins with its number. Bullets are left out.
func ReadPackage(content []byte) (*Book, error) {
	zipped, err := openArchive(content)
	if err != nil {
		return nil, err
	}
	root, err := zipped.relations("")
	if err != nil {
		return nil, err
	}

	// Both formats are ZIP archives. Word keeps the main part in the folder word, and Excel in xl.
	mainPart := root["officeDocument"]
	if !strings.HasPrefix(strings.ToLower(mainPart), "word/") {
		return ReadXLSX(content)
	}

	lists, err := readNumbering(zipped, mainPart)
	if err != nil {
		return nil, err
	}

	reader := &wordReader{book: &Book{}, lists: lists}
	if err := zipped.walkPart(mainPart, reader.book.bounded(reader.visit)); err != nil {
		return nil, err
	}
	if !reader.whole { // the main part is missing or truncated, which walkPart does not report
		return nil, ErrDamaged
	}
	if err := reader.book.fillMerged(); err != nil {
		return nil, err
	}
	return reader.book, nil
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

	lists *numbering // the document's automatic lists
	item  listItem   // the place in a list that the properties of the current paragraph give it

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
var leftOut = []string{"fallback", "movefrom", "pprchange", "tcprchange", "trprchange"}

// visit reads one token of the document. In Word's XML, t holds text and p is a paragraph. An empty element, such as
// <p/>, has no end tag.
func (w *wordReader) visit(token *markup) error {
	// The text of a paragraph or a table is held here until that ends, so the limits of Book.Put would apply too late.
	if w.size > maxText || w.text.Len() > maxCell {
		return ErrLarge
	}

	switch {
	case w.skipped != "":
		w.skip(token)
	case token.isText():
		// Text outside t is not what a reader sees: it is a tracked deletion or the code of a field, for example.
		if w.inside {
			n, _ := w.text.Write(token.Text())
			w.size += n
		}
	case token.opens("t"), token.closes("t"):
		w.inside = token.opens("t") && !token.empty
	case token.opens("br"), token.opens("cr"), token.opens("tab"): // each separates words
		w.text.WriteByte(' ')
	case token.opens("nobreakhyphen"): // Word stores this hyphen as an element, not as a character
		w.text.WriteByte('-')
	case token.closes("p"), token.opens("p") && token.empty:
		if w.depth > 0 { // the paragraphs of a cell are one text
			w.text.WriteByte(' ')
			return nil
		}
		w.line++
		return w.book.Put(w.line, 0, w.take())
	case token.closes("body"):
		w.whole = w.depth == 0 // a table that is still open has rows that were never written
	case !token.empty && slices.ContainsFunc(leftOut, token.opens):
		w.skipped = string(token.name)
		w.nested = 1
	default:
		w.visitList(token)
		return w.visitTable(token)
	}
	return nil
}

// visitList finds a paragraph's list among its properties, and writes its number where they end, before its text.
func (w *wordReader) visitList(token *markup) {
	switch {
	case token.opens("ppr"):
		w.item = listItem{}
	case token.opens("pstyle"): // the style comes first, so the paragraph's own list and level prevail
		w.item = w.lists.styles[token.attr("val")]
	case token.opens("numid"):
		w.item.list = token.attr("val")
	case token.opens("ilvl"):
		w.item.level = levelOf(token, "val")
	case token.opens("del"): // among the properties, it says that a tracked change deletes the paragraph
		w.item = listItem{}
	case token.closes("ppr") && !w.deleted:
		if number := w.lists.next(w.item); number != "" {
			n, _ := w.text.WriteString(number + " ")
			w.size += n
		}
	}
}

// skip passes over a token inside an element that is left out, and finds the end of that element.
func (w *wordReader) skip(token *markup) {
	switch {
	case token.opens(w.skipped) && !token.empty:
		w.nested++
	case token.closes(w.skipped):
		w.nested--
		if w.nested == 0 {
			w.skipped = ""
		}
	}
}

// visitTable reads the structure of tables. A table within a cell interrupts the outer table.
func (w *wordReader) visitTable(token *markup) error {
	switch {
	case token.opens("tbl") && !token.empty:
		w.depth++
		// A sheet cannot nest tables, so the outer rows are written up to here, and the inner ones follow them.
		if w.depth > 1 {
			w.endCell()
			w.endRow()
		}
		return w.writeRows()
	case w.depth == 0:
		// The elements below matter only inside a table.
	case token.closes("tbl"):
		w.depth--
		return w.writeRows()
	case token.opens("trpr"), token.closes("trpr"):
		w.inRowPr = token.opens("trpr") && !token.empty
	case token.opens("del"):
		// Only among the properties of a row does it delete the whole row.
		w.deleted = w.deleted || w.inRowPr
	case token.opens("gridbefore"): // the row begins with this many unused columns
		w.grid = min(max(token.number("val", 0), 0), maxColumns)
	case token.opens("gridspan"): // the cell covers this many columns
		w.cell.span = min(token.number("val", 1), maxColumns)
	case token.opens("vmerge"): // "restart" marks the top one of vertically merged cells
		w.cell.continues = token.attr("val") != "restart"
	case token.closes("tc"):
		w.endCell()
	case token.closes("tr"):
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
	if len(w.rows) == 0 { // as at the start of a table; MaxFunc would panic
		return nil
	}

	widest := slices.MaxFunc(w.rows, func(a, b []wordCell) int { return len(a) - len(b) })
	// A merged cell is recorded when it ends, and only if it covers several lines. From is 0 until a cell has begun in
	// the column.
	var open [maxColumns]MergedCell // by column, the cell that the next row may continue
	end := func(column int) {
		if s := open[column]; s.From > 0 && s.To > s.From {
			w.book.merge(s)
		}
	}

	for _, row := range w.rows {
		w.line++
		column := -1
		for _, cell := range row {
			// In a shorter row, a cell goes to the column of the widest row in which it starts, or to the next free one.
			column++
			for len(row) < len(widest) && column+1 < len(widest) && widest[column+1].start <= cell.start {
				column++
			}
			if column >= maxColumns { // a book ignores these columns, and open has no place for them
				break
			}

			// A continuing cell stays separate if it has text, which merging would overwrite, or if the line above
			// has no cell in this column.
			if cell.continues && cell.text == "" && open[column].To == w.line-1 {
				open[column].To = w.line
				continue
			}
			end(column)
			open[column] = MergedCell{Column: column, From: w.line, To: w.line}
			if err := w.book.Put(w.line, column, cell.text); err != nil {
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
