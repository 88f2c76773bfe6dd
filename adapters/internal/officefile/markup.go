package officefile

import (
	"bytes"
	"io"
	"strconv"
	"strings"

	"golang.org/x/net/html"
)

// markup is the current token of an XML or HTML document that [walk] is parsing. Tag names are in lower case and have
// no namespace prefix, so <w:pPr> has the name "ppr".
type markup struct {
	*html.Tokenizer
	isHTML bool
	kind   html.TokenType
	name   []byte
	empty  bool // whether the tag is self-closing, like <name/>, and so has no end tag
	attrs  []attribute
}

type attribute struct{ key, value []byte }

// maxAttributes is the maximum number of attributes that are kept for one tag. The tags that this package needs have
// far fewer.
const maxAttributes = 100

// maxAttribute is the length in bytes at which an XML attribute value is cut off. This package needs only short names
// and paths.
const maxAttribute = 500

// walk tokenises the document in r, and calls visit for each token. The document is HTML if isHTML is true, and
// otherwise XML. The token is valid only during the call. walk stops at the first error from visit and returns that
// error. It returns [ErrDamaged] if the document cannot be read.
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

// readTag stores the name and attributes of the tag that the tokenizer has just read, and notes whether the tag is
// self-closing. It drops the name's namespace prefix.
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
		m.NextIsNotRawText() // parse the content of XML's <Style> as tags, not as CSS
	}
}

func (m *markup) isText() bool { return m.kind == html.TextToken }

// appendText appends the current token's text to the builder, which collects the content of one table cell. It returns
// [ErrLarge] if that content exceeds maxCell bytes.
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

// attr returns the value of the current tag's attribute with the given lower-case name, or "" if there is no such
// attribute. Namespace prefixes are ignored, so "val" matches w:val.
func (m *markup) attr(name string) string {
	for _, a := range m.attrs {
		if key := a.key; string(key[bytes.IndexByte(key, ':')+1:]) == name {
			return string(a.value)
		}
	}
	return ""
}

// flag reports whether the named attribute of the current tag is "1" or "true".
func (m *markup) flag(name string) bool { return m.attr(name) == "1" || m.attr(name) == "true" }

// number returns the named attribute of the current tag as an integer. It returns fallback if the attribute is missing
// or is not an integer.
func (m *markup) number(name string, fallback int) int {
	if s := strings.TrimSpace(m.attr(name)); s != "" {
		if n, err := strconv.Atoi(s); err == nil {
			return n
		}
	}
	return fallback
}

// ReadXML extracts the cell text from a spreadsheet in the XML format of Excel 2003. It returns [ErrDamaged] if the XML
// is truncated.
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

// xmlReader holds the state for converting an Excel 2003 XML spreadsheet into a [Book].
type xmlReader struct {
	book         *Book
	line, column int // position of the current cell
	nextColumn   int // column of the next cell, unless that cell has an Index attribute
	mergeDown    int // how many further rows the current cell covers
	value        strings.Builder
	inside       bool // whether text is being collected in value
	inNote       bool // whether the parser is in a cell's <Comment>
	whole        bool // whether </Workbook> has been read
}

// visit handles one token of an Excel 2003 XML spreadsheet, and stores each finished cell in x.book. A row or cell
// without an Index attribute directly follows the previous row or cell.
func (x *xmlReader) visit(token *markup) error {
	switch {
	case x.inNote: // skip a comment, because its <Data> is not the cell's value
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

// ReadHTML extracts the tables from an HTML page. Many systems export such pages with the extension .xls. Each table
// becomes a sheet of its own, even if it is nested in another table. ReadHTML returns [ErrDamaged] if a table is not
// closed.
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

// maxNestedTables is the maximum depth to which HTML tables may be nested.
const maxNestedTables = 100

// table holds the state for converting one HTML table into a sheet of a [Book]. It remembers cells that span several
// rows, because they push the cells of later rows to the right.
//
// The field "begun" is true while a row is open. The field "inside" is true while a cell is open.
type table struct {
	book             *Book
	sheet            int // index of the table's sheet in book.Sheets
	line, column     int // position of the current cell, counted from 0
	begun            bool
	inside           bool
	colspan, rowspan int
	text             strings.Builder
	above            []spanningCell // cells of earlier rows that extend downwards, indexed by column
}

// spanningCell is an HTML table cell whose rowspan extends into later rows. The rows field is the number of rows that
// the cell has yet to cover.
type spanningCell struct {
	rows int
	text string
}

// openCell starts a new cell of an HTML table. The cell goes in the next column that no cell of an earlier row covers.
func (t *table) openCell(colspan, rowspan int) error {
	t.begun = true
	t.inside = true
	t.colspan = min(max(colspan, 1), maxColumns)
	t.rowspan = max(rowspan, 1)
	t.text.Reset()
	return t.fillSpanned()
}

// visit handles one token inside an HTML table, and stores each finished cell in t.book. Because HTML may omit end
// tags, the start of a row or cell also ends the previous row or cell.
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
		// Read a row with display:none as usual, but mark it as hidden, so that the caller can decide what to do with
		// it.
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

// fillSpanned handles HTML cells that extend from an earlier row into the current row (rowspan). While such a cell
// covers the current column, fillSpanned copies its text there and moves to the next column.
func (t *table) fillSpanned() error {
	for ; t.column < len(t.above) && t.above[t.column].rows > 0; t.column++ {
		t.above[t.column].rows--
		if err := t.put(t.above[t.column].text); err != nil {
			return err
		}
	}
	return nil
}

// put stores text at the table's current line and column. It first selects the table's sheet, because a nested table
// may have selected another sheet.
func (t *table) put(text string) error {
	t.book.active = t.sheet
	return t.book.Put(t.line+1, t.column, text)
}

// closeCell stores the text of the current HTML cell, and advances t.column past the cell. If the cell has a rowspan,
// closeCell records the cell in t.above for the following rows. It does nothing if no cell is open.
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
		text = "" // only the cell's first column gets the text
	}
	return nil
}

// endRow finishes the current row of an HTML table, including any open cell, and advances to the next line. It does
// nothing if no row has begun.
func (t *table) endRow() error {
	if err := t.closeCell(); err != nil {
		return err
	}
	// endRow is called for both </tr> and the next <tr>, so avoid counting the row twice.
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
