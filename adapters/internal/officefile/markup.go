package officefile

import (
	"bytes"
	"io"
	"strconv"
	"strings"

	"golang.org/x/net/html"
)

// markup is the current token of an XML or HTML document. Names are in lower case,
// without a namespace prefix.
type markup struct {
	*html.Tokenizer
	isHTML bool
	kind   html.TokenType
	name   []byte
	empty  bool // <name/>
	attrs  []attribute
}

type attribute struct{ key, value []byte }

// maxAttributes is how many attributes of a tag are kept. The tags that are read have far fewer.
const maxAttributes = 100

// maxAttribute is how many bytes of an attribute are kept in XML. Those that are read are short names and paths.
const maxAttribute = 500

// walk calls visit for each token until it fails or the document ends.
func walk(r io.Reader, isHTML bool, visit func(*markup) error) error {
	m := &markup{Tokenizer: html.NewTokenizer(r), isHTML: isHTML}
	m.SetMaxBuf(maxToken)
	m.AllowCDATA(true)
	for {
		m.kind = m.Next()
		switch m.kind {
		case html.ErrorToken:
			if m.Err() == io.EOF { //nolint:errorlint // a wrapped EOF is a read that failed, not the end
				return nil
			}
			// A read has failed, as on a corrupt part of an archive, or one token is longer than maxToken.
			return ErrDamaged
		case html.StartTagToken, html.SelfClosingTagToken, html.EndTagToken:
			m.readTag()
		}
		if err := visit(m); err != nil {
			return err
		}
	}
}

func (m *markup) readTag() {
	name, more := m.TagName()
	if _, after, found := bytes.Cut(name, []byte(":")); found {
		name = after
	}
	m.name = name
	m.empty = m.kind == html.SelfClosingTagToken
	m.attrs = m.attrs[:0]
	for more && len(m.attrs) < maxAttributes {
		var a attribute
		a.key, a.value, more = m.TagAttr()
		if !m.isHTML {
			a.value = a.value[:min(len(a.value), maxAttribute)]
		}
		m.attrs = append(m.attrs, a)
	}
	if !m.isHTML {
		m.NextIsNotRawText() // a workbook's Style element is not a style sheet
	}
}

func (m *markup) isText() bool { return m.kind == html.TextToken }

// appendText adds the token's text to that of a cell, which any number of tokens may make up.
func (m *markup) appendText(cell *strings.Builder) error {
	cell.Write(m.Text())
	if cell.Len() > maxCell {
		return ErrLarge
	}
	return nil
}

func (m *markup) opens(name string) bool {
	return string(m.name) == name && (m.kind == html.StartTagToken || m.kind == html.SelfClosingTagToken)
}

func (m *markup) closes(name string) bool {
	return string(m.name) == name && m.kind == html.EndTagToken
}

// attr returns an attribute by its lower-case name, ignoring any prefix.
func (m *markup) attr(name string) string {
	for _, a := range m.attrs {
		if key := a.key; string(key[bytes.IndexByte(key, ':')+1:]) == name {
			return string(a.value)
		}
	}
	return ""
}

// flag reports whether a boolean attribute is true.
func (m *markup) flag(name string) bool { return m.attr(name) == "1" || m.attr(name) == "true" }

// number returns an attribute as an integer, or the fallback if it is not one.
func (m *markup) number(name string, fallback int) int {
	if s := strings.TrimSpace(m.attr(name)); s != "" {
		if n, err := strconv.Atoi(s); err == nil {
			return n
		}
	}
	return fallback
}

// ReadXML reads an Excel 2003 XML spreadsheet.
func ReadXML(text string) (*Book, error) {
	reader := &xmlReader{book: &Book{}}
	if err := walk(strings.NewReader(text), false, reader.book.bounded(reader.visit)); err != nil {
		return nil, err
	}
	if !reader.whole {
		return nil, ErrDamaged
	}
	if err := reader.book.fillMerged(); err != nil {
		return nil, err
	}
	return reader.book, nil
}

// xmlReader reads the sheets of an Excel 2003 XML spreadsheet.
type xmlReader struct {
	book         *Book
	line, column int // of the current cell
	nextColumn   int // of the next cell, unless that gives its own
	mergeDown    int // how many further rows the current cell covers
	value        strings.Builder
	inside       bool // within an element whose text goes to value
	inNote       bool // within the Comment element of a cell
	whole        bool // the workbook has ended
}

// visit reads one token of the workbook. A row or a cell without an index follows the one before.
func (x *xmlReader) visit(token *markup) error {
	switch {
	case x.inNote: // a note has a Data element too, which is not the cell's value
		x.inNote = !token.closes("comment")
	case token.opens("comment"):
		x.inNote = !token.empty
	case token.isText():
		if x.inside {
			return token.appendText(&x.value)
		}
	case token.closes("workbook"):
		x.whole = true
	case token.opens("worksheet"):
		x.book.addSheet(token.attr("name"))
		x.line = 0
	case token.opens("row"):
		x.line = token.number("index", x.line+1)
		x.nextColumn = 0
		if token.flag("hidden") {
			x.book.hide(x.line)
		}
	case token.opens("cell"):
		x.column = token.number("index", x.nextColumn+1) - 1 // the file counts from 1
		x.mergeDown = token.number("mergedown", 0)
		x.nextColumn = x.column + 1 + max(0, token.number("mergeacross", 0))
	case token.opens("visible"), token.opens("data"):
		x.inside = !token.empty // an empty element, such as <Data/>, has no closing token that would reset the flag
		x.value.Reset()
	case token.closes("visible"): // its text is SheetVisible, SheetHidden or SheetVeryHidden
		x.inside = false
		x.book.current().IsHidden = strings.HasSuffix(x.value.String(), "Hidden")
	case token.closes("data"):
		x.inside = false
		if err := x.book.Put(x.line, x.column, x.value.String()); err != nil {
			return err
		}
		// Only the first row of a merged cell stores its text. fillMerged copies it to the rows below.
		if x.mergeDown > 0 {
			x.book.merge(MergedCell{Column: x.column, From: x.line, To: x.line + x.mergeDown})
		}
	}
	return nil
}

// ReadHTML reads the tables of a web page, which many systems name .xls. Each table,
// even a nested one, becomes a sheet.
func ReadHTML(text string) (*Book, error) {
	book := &Book{}
	var open []*table // the tables that have not ended, the innermost last
	visit := func(token *markup) error {
		if token.opens("table") {
			if len(open) == maxNestedTables { // each open table takes memory
				return ErrDamaged
			}
			book.addSheet("")
			open = append(open, &table{book: book, sheet: book.active})
			return nil
		}
		if len(open) == 0 { // text outside the tables belongs to no cell
			return nil
		}

		innermost := open[len(open)-1]
		if token.closes("table") {
			open = open[:len(open)-1]
			return innermost.endRow()
		}
		return innermost.visit(token)
	}
	if err := walk(strings.NewReader(text), true, book.bounded(visit)); err != nil {
		return nil, err
	}

	if len(open) > 0 { // a table without its end tag suggests a truncated page, from which rows may be missing
		return nil, ErrDamaged
	}
	return book, nil
}

// maxNestedTables is the most tables of a web page that may be open at once.
const maxNestedTables = 100

// table is an HTML table being read. A cell that spans rows shifts the cells of the
// following rows to the right.
type table struct {
	book             *Book
	sheet            int // the index in book.sheets
	line, column     int // of the current cell, from 0
	begun            bool
	inside           bool
	colspan, rowspan int
	text             strings.Builder
	above            []spanningCell // by column
}

// spanningCell is a cell of an earlier row that covers a number of further rows.
type spanningCell struct {
	rows int
	text string
}

func (t *table) openCell(colspan, rowspan int) error {
	t.begun = true
	t.inside = true
	t.colspan = min(max(colspan, 1), maxColumns)
	t.rowspan = max(rowspan, 1)
	t.text.Reset()
	return t.fillSpanned()
}

// visit reads a token inside the table. HTML may omit end tags, so a new row or cell also ends the one before.
func (t *table) visit(token *markup) error {
	switch {
	case token.isText():
		if t.inside {
			return token.appendText(&t.text)
		}
	case token.opens("br"), token.opens("p"), token.opens("div"), token.opens("li"): // each separates words
		t.text.WriteByte(' ')
	case token.opens("tr"):
		if err := t.endRow(); err != nil {
			return err
		}
		t.begun = true
		// The row is still read, but it is marked like a hidden row of a workbook, and the caller decides about it.
		if style := strings.ReplaceAll(token.attr("style"), " ", ""); strings.Contains(style, "display:none") {
			t.book.active = t.sheet // a nested table may have made its own sheet the current one
			t.book.hide(t.line + 1)
		}
	case token.closes("tr"):
		return t.endRow()
	case token.opens("td"), token.opens("th"):
		if err := t.closeCell(); err != nil {
			return err
		}
		return t.openCell(token.number("colspan", 1), token.number("rowspan", 1))
	case token.closes("td"), token.closes("th"):
		return t.closeCell()
	}
	return nil
}

// fillSpanned fills and skips the next columns that cells from above cover.
func (t *table) fillSpanned() error {
	for ; t.column < len(t.above) && t.above[t.column].rows > 0; t.column++ {
		t.above[t.column].rows--
		if err := t.put(t.above[t.column].text); err != nil {
			return err
		}
	}
	return nil
}

func (t *table) put(text string) error {
	t.book.active = t.sheet
	return t.book.Put(t.line+1, t.column, text)
}

// closeCell ends the open cell, if any.
func (t *table) closeCell() error {
	if !t.inside {
		return nil
	}
	t.inside = false

	text := strings.TrimSpace(t.text.String())
	if err := t.put(text); err != nil {
		return err
	}

	// Move past the columns of the cell. If it spans rows, reserve those columns in the rows below.
	end := min(t.column+t.colspan, maxColumns)
	for ; t.column < end; t.column++ {
		if t.rowspan == 1 {
			continue
		}
		for len(t.above) <= t.column {
			t.above = append(t.above, spanningCell{})
		}
		t.above[t.column] = spanningCell{rows: t.rowspan - 1, text: text}
		text = "" // only its first column gets the text
	}
	return nil
}

// endRow ends the current row, if any.
func (t *table) endRow() error {
	if err := t.closeCell(); err != nil {
		return err
	}
	// Both </tr> and the next <tr> come here, and the row must be counted once.
	if !t.begun {
		return nil
	}

	// Cells from above may also cover columns after the row's last cell.
	for t.column < len(t.above) {
		if err := t.fillSpanned(); err != nil {
			return err
		}
		t.column++
	}

	t.line++
	t.column = 0
	t.begun = false
	return nil
}
