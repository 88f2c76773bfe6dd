package officefile

import (
	"cmp"
	"slices"
	"strings"
)

// readDOCX extracts the text of a Word document, whose body is in the part mainPart.
//
// The document becomes one sheet. Each table row becomes a row of the sheet, and so does each paragraph outside a
// table. Tracked changes are treated as accepted. A paragraph in a numbered list begins with its number, but bullets
// are omitted. Each paragraph of a cell is a line of its text.
func readDOCX(zipped *archive, mainPart string) (*Book, error) {
	lists, err := readNumbering(zipped)
	if err != nil {
		return nil, err
	}

	reader := &wordReader{book: &Book{}, lists: lists, styles: map[string]font{}}
	if err := zipped.walkPart(stylesPart, reader.styleVisitor()); err != nil {
		return nil, err
	}
	if err := zipped.walkPart(mainPart, reader.visit); err != nil {
		return nil, err
	}
	if !reader.whole { // the main part is missing or truncated, which walkPart does not report
		return nil, ErrDamaged
	}
	return reader.book, reader.book.fillMerged()
}

const stylesPart, numberingPart = "word/styles.xml", "word/numbering.xml"

// wordReader holds the state for converting the XML of a Word document's body into a [Book].
type wordReader struct {
	book   *Book
	line   int // number of the last line written to book
	text   strings.Builder
	inside bool // whether the parser is in a <t> element, which holds visible text
	whole  bool // whether the body was read to its end

	// Each of these is the XML depth of an open element, or 0 if there is none.
	skipped    int // its content is ignored
	unknown    int // its text goes into an [unread] mark
	formatting int // its content need not be among knownElements
	frame      int // the drawing whose text box is being read

	inRun      bool // whether the parser is in an <r> element
	fieldStart int  // the value of size at the start of the latest field, such as a page number
	runsOn     bool // whether a tracked change deletes the end of the current paragraph

	lists *numbering // the document's numbered and bulleted lists
	item  listItem   // the list and level of the current paragraph

	styles         map[string]font // by the style's id
	paragraph, run font            // of the current paragraph's style, and of the current piece of text

	depth   int          // number of open tables
	rows    [][]wordCell // rows of the current table that are not yet written to book
	row     []wordCell
	cell    wordCell
	grid    int  // column of the table's layout grid at which the next cell starts
	deleted bool // whether a tracked change deletes the current row
	inRowPr bool
	size    int // estimated bytes of memory for the text, cells and rows seen so far
}

// wordCell is one cell of a table in a Word document.
type wordCell struct {
	text        string
	start, span int  // first column and width in the table's layout grid
	continues   bool // whether the cell is merged with the cell above
}

// skippedElements lists the Word XML elements whose content is ignored. They hold either the state before a tracked
// change, or a duplicate of text that appears elsewhere.
var skippedElements = []string{"fallback", "movefrom", "pprchange", "rprchange", "tcprchange", "trprchange"}

// knownElements lists the Word XML elements that are read, that only wrap others, or that show nothing of a cell's
// value. formattingElements lists those that describe how text looks. Any other element is marked as [unread].
var (
	knownElements = strings.Fields(`document body tbl tr tc p r t br cr tab ptab nobreakhyphen softhyphen
		ins del moveto movefrom deltext instrtext delinstrtext fldsimple hyperlink smarttag customxml sdt sdtcontent
		alternatecontent choice fallback dir bdo prooferr lastrenderedpagebreak permstart permend bookmarkstart
		bookmarkend commentrangestart commentrangeend commentreference footnotereference endnotereference
		movefromrangestart movefromrangeend movetorangestart movetorangeend`)
	formattingElements = strings.Fields(`ppr rpr tblpr tblprex tblgrid trpr tcpr sectpr sdtpr sdtendpr smarttagpr
		customxmlpr fldchar background`)
)

// visit handles one XML token of a Word document's body. It collects the visible text, and writes each finished
// paragraph or table to w.book. In Word's XML, <p> is a paragraph and <t> holds text.
func (w *wordReader) visit(token *markup) error {
	// Check the size here, because a paragraph or table is buffered until it ends, and the checks in Book.put would
	// come too late.
	if w.size > maxText || w.text.Len() > maxCell {
		return ErrLarge
	}

	if w.skipped != 0 {
		if token.depth < w.skipped {
			w.skipped = 0
		}
		return nil
	}

	switch {
	case token.opens("t"), token.closes("t"):
		w.inside = token.opens("t") && !token.empty
	case w.visitUnknown(token):
	case token.isText():
		// Ignore text outside <t>, such as a field code, because it is not visible text.
		if w.inside {
			w.write(w.run.apply(string(token.Text())))
		}
	case token.opens("br"), token.opens("cr"):
		w.text.WriteByte('\n')
	case token.opens("tab"), token.opens("ptab"):
		w.text.WriteByte(' ')
	case token.opens("nobreakhyphen"): // Word stores this hyphen as an element, not as a character
		w.text.WriteString(w.run.apply("-"))
	case token.closes("p"), token.opens("p") && token.empty:
		return w.endParagraph()
	case token.closes("body"):
		w.whole = w.depth == 0 // a table that is still open has rows that were never written
	case !token.empty && slices.ContainsFunc(skippedElements, token.opens),
		!token.empty && token.opens("del") && w.formatting == 0:
		w.skipped = token.depth
	default:
		w.visitFont(token)
		w.visitList(token)
		return w.visitTable(token)
	}
	return nil
}

func (w *wordReader) write(text string) {
	w.text.WriteString(text)
	w.size += len(text)
}

// endParagraph ends a line of the current cell. Outside a table, it writes the paragraph to w.book as a row.
func (w *wordReader) endParagraph() error {
	if w.depth == 0 {
		w.line++
		return w.book.put(w.line, 0, w.take())
	}
	if !w.runsOn {
		w.text.WriteByte('\n')
	}
	return nil
}

// visitUnknown writes an [unread] mark for each visible element that the reader does not understand, with the text
// inside it. It reports whether token belongs to such an element.
func (w *wordReader) visitUnknown(token *markup) bool {
	if token.depth < w.formatting {
		w.formatting = 0
	}
	name := string(token.name)
	isVisible := !w.inRun || (!w.run.isStruck && !w.run.isHidden) // an equation stands between the runs

	switch {
	case token.depth < w.unknown:
		w.unknown = 0
		w.write(unreadEnd)
	case w.unknown != 0:
		if token.isText() && w.inside {
			w.write(" " + string(token.Text()))
		}
	case name == "txbxcontent" && !token.isText() && !token.empty: // check its text, but not the drawing around it
		w.frame, w.formatting = w.formatting, w.frame
	case !token.opens(name), w.formatting != 0:
		return false
	case name == "fldchar" && token.attr("fldchartype") == "end" && w.size == w.fieldStart && isVisible,
		name == "fldsimple" && token.empty:
		w.write(unread("FIELD")) // Word draws a field that has no saved text, such as the fraction EQ \f(1,2)
	// Outside a table, a drawing is a seal, a line under a heading, or a frame whose text is read.
	case slices.Contains(formattingElements, name), w.depth == 0 && (name == "drawing" || name == "pict"):
		if token.attr("fldchartype") == "begin" {
			w.fieldStart = w.size
		}
		if !token.empty {
			w.formatting = token.depth
		}
		return false
	case slices.Contains(knownElements, name), token.empty && !isVisible:
		return false
	case !isVisible:
		w.skipped = token.depth
	case token.empty:
		w.write(unread(strings.ToUpper(name)))
	default:
		w.unknown = token.depth
		w.write(unreadStart + strings.ToUpper(name))
	}
	return true
}

// visitFont keeps w.run up to date. A run (<r>) is a piece of text in one font. It starts with the font of its
// paragraph's style, which its own style and properties then override.
func (w *wordReader) visitFont(token *markup) {
	isOn := func() bool { return !slices.Contains([]string{"0", "false", "off"}, token.attr("val")) }
	switch {
	case token.opens("p"), token.opens("pstyle"):
		w.paragraph = w.styles[token.attr("val")]
	case token.opens("r"):
		w.run, w.inRun = w.paragraph, true
	case token.closes("r"):
		w.inRun = false
	case token.opens("rstyle"), token.opens("basedon"):
		w.run = cmp.Or(w.styles[token.attr("val")], w.run)
	case token.opens("strike"):
		w.run.isStruck = isOn()
	case token.opens("dstrike"):
		w.run.isStruck = w.run.isStruck || isOn()
	case token.opens("vanish"):
		w.run.isHidden = isOn()
	case token.opens("vertalign"):
		w.run.isRaised = token.attr("val") == "superscript"
		w.run.isLowered = token.attr("val") == "subscript"
	case token.opens("position"): // in half points; converters of PDF files move ordinary text by up to a point
		w.run.isShifted = !slices.Contains([]string{"-2", "-1", "0", "1", "2"}, token.attr("val"))
	}
}

// styleVisitor returns a token callback that fills w.styles from the document's styles.xml.
func (w *wordReader) styleVisitor() func(*markup) error {
	var id string
	return func(token *markup) error {
		w.visitFont(token)
		if token.opens("style") {
			id, w.run = token.attr("styleid"), font{}
		}
		if token.closes("style") && w.run != (font{}) && len(w.styles) < maxParts {
			w.styles[id] = w.run
		}
		return nil
	}
}

// visitList restores the number of a paragraph in a numbered list, because Word does not store that number in the text.
// It reads the list and level from the tokens of the paragraph's properties (<pPr>). When the properties end, it writes
// the number to w.text, ahead of the paragraph's text.
func (w *wordReader) visitList(token *markup) {
	switch {
	case token.opens("p"):
		w.runsOn = false
	case token.opens("ppr"):
		w.item = listItem{}
	case token.opens("pstyle"): // the style comes first, so the paragraph's own list and level override it
		w.item = w.lists.styles[token.attr("val")]
	case token.opens("numid"):
		w.item.list = token.attr("val")
	case token.opens("ilvl"):
		w.item.level = levelOf(token, "val")
	case token.opens("del"): // in the properties, <del> means that a tracked change deletes the paragraph
		w.item = listItem{}
		w.runsOn = true
	case token.closes("ppr") && !w.deleted:
		if number := w.lists.next(w.item); number != "" {
			w.write(number + " ")
		}
	}
}

// visitTable handles the XML tokens that make up a Word table: <tbl> (table), <tr> (row), <tc> (cell) and their
// properties. It buffers the rows, and writes them to w.book when the table ends. A nested table is flattened: its rows
// appear between the rows of the outer table.
func (w *wordReader) visitTable(token *markup) error {
	switch {
	case token.opens("tbl") && !token.empty:
		w.depth++
		// A sheet cannot nest tables, so write the outer table's rows so far before the inner table starts.
		if w.depth > 1 {
			if len(w.row) > 0 { // the rest of the cell will be in other rows
				w.write(unread("TABLE"))
			}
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
		// <del> deletes the whole row only if it appears in the row's properties.
		w.deleted = w.deleted || w.inRowPr
	case token.opens("gridbefore"): // the row begins with this many unused columns
		w.grid = min(max(token.number("val", 0), 0), maxColumns)
	case token.opens("gridspan"): // the cell covers this many columns
		w.cell.span = min(token.number("val", 1), maxColumns)
	case token.opens("vmerge"): // "restart" marks the top cell of a vertical merge
		w.cell.continues = token.attr("val") != "restart"
	case token.closes("tc"):
		w.endCell()
	case token.closes("tr"):
		w.endRow()
	}
	return nil
}

// take returns the buffered text without surrounding white space, and empties the buffer.
func (w *wordReader) take() string {
	defer w.text.Reset()
	return strings.TrimSpace(w.text.String())
}

// endCell appends the finished table cell to w.row, and prepares for the next cell. It adds an estimate of the cell's
// memory to w.size.
func (w *wordReader) endCell() {
	w.row = append(w.row, wordCell{text: w.take(), start: w.grid, continues: w.cell.continues})
	w.grid += max(w.cell.span, 1)
	w.cell = wordCell{}
	w.size += 64
}

// endRow appends the finished table row to w.rows, unless a tracked change deletes the row. It then prepares for the
// next row, and adds an estimate of the row's memory to w.size.
func (w *wordReader) endRow() {
	if !w.deleted {
		w.rows = append(w.rows, w.row)
	}
	w.row = nil
	w.grid = 0
	w.deleted = false
	w.size += 32
}

// writeRows writes the buffered rows of a Word table to w.book, records their vertically merged cells, and clears
// w.rows.
//
// The row with the most cells defines the columns. Word's own layout grid is unsuitable, because a table that was
// edited by hand often has invisibly narrow columns.
func (w *wordReader) writeRows() error {
	if len(w.rows) == 0 { // as at the start of a table; MaxFunc would panic
		return nil
	}

	widest := slices.MaxFunc(w.rows, func(a, b []wordCell) int { return len(a) - len(b) })
	// Track the latest cell in each column, because later rows may extend it downwards. Once it can grow no further,
	// record it as merged if it covers several rows.
	var open [maxColumns]MergedCell // indexed by column

	for _, row := range w.rows {
		w.line++
		column := -1
		for _, cell := range row {
			// If this row has fewer cells than the widest row, align the cell with the column in which it starts. If
			// that column is taken, use the next free column.
			column++
			for len(row) < len(widest) && column+1 < len(widest) && widest[column+1].start <= cell.start {
				column++
			}
			if column >= maxColumns { // a Book ignores these columns, and the array has no room for them
				break
			}

			// Merge the cell with the cell above, if there is such a cell. Keep it separate if it has text, because
			// merging would overwrite that text.
			if cell.continues && cell.text == "" && open[column].To == w.line-1 {
				open[column].To = w.line
				continue
			}
			w.book.merge(open[column])
			open[column] = MergedCell{Column: column, From: w.line, To: w.line}
			if err := w.book.put(w.line, column, cell.text); err != nil {
				return err
			}
		}
	}

	for column := range min(len(widest), maxColumns) {
		w.book.merge(open[column])
	}
	w.rows = nil
	return nil
}
