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

// walk calls visit for each token until it fails or the document ends.
func walk(r io.Reader, isHTML bool, visit func(*markup) error) error {
	m := &markup{Tokenizer: html.NewTokenizer(r), isHTML: isHTML}
	m.SetMaxBuf(maxText)
	m.AllowCDATA(true)
	for {
		m.kind = m.Next()
		switch m.kind {
		case html.ErrorToken:
			if m.Err() == io.EOF {
				return nil
			}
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
	for more {
		var a attribute
		a.key, a.value, more = m.TagAttr()
		m.attrs = append(m.attrs, a)
	}
	if !m.isHTML {
		m.NextIsNotRawText() // a workbook's Style element is not a style sheet
	}
}

func (m *markup) isText() bool { return m.kind == html.TextToken }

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
	out := &Book{}
	line := 0
	column := 0
	next := 0
	down := 0
	var value strings.Builder
	inside, whole := false, false
	err := walk(strings.NewReader(text), false, func(m *markup) error {
		switch {
		case m.isText():
			if inside {
				value.Write(m.Text())
			}
		case m.closes("workbook"):
			whole = true
		case m.opens("worksheet"):
			out.addSheet(m.attr("name"))
			line = 0
		case m.opens("date1904"):
			out.Epoch = epoch1904
		case m.opens("row"):
			line, next = m.number("index", line+1), 0
			if m.flag("hidden") {
				out.hide(line)
			}
		case m.opens("visible"):
			inside = !m.empty
			value.Reset()
		case m.closes("visible"):
			inside = false
			out.current().IsHidden = strings.HasSuffix(value.String(), "Hidden")
		case m.opens("cell"):
			column = m.number("index", next+1) - 1
			down = m.number("mergedown", 0)
			next = column + 1 + max(0, m.number("mergeacross", 0))
		case m.opens("data"):
			inside = !m.empty
			value.Reset()
		case m.closes("data"):
			inside = false
			if err := out.Put(line, column, value.String()); err != nil {
				return err
			}
			if down > 0 {
				out.merge(Span{column, line, line + down})
			}
		}
		return nil
	})
	if err != nil {
		return nil, err
	}
	if !whole {
		return nil, ErrDamaged
	}
	return out, out.fillMerged()
}

// ReadHTML reads the tables of a web page, which many systems name .xls. Each table,
// even a nested one, becomes a sheet.
func ReadHTML(text string) (*Book, error) {
	out := &Book{}
	var open []*table
	err := walk(strings.NewReader(text), true, func(m *markup) error {
		if m.opens("table") {
			if len(open) == 100 {
				return ErrDamaged
			}
			out.addSheet("")
			open = append(open, &table{book: out, sheet: out.active})
			return nil
		}
		if len(open) == 0 {
			return nil
		}
		t := open[len(open)-1]
		switch {
		case m.isText():
			if t.inside {
				t.text.Write(m.Text())
			}
		case m.opens("br"), m.opens("p"), m.opens("div"), m.opens("li"):
			t.text.WriteByte(' ')
		case m.opens("tr"):
			err := t.endRow()
			t.begun = true
			if strings.Contains(strings.ReplaceAll(m.attr("style"), " ", ""), "display:none") {
				out.active = t.sheet
				out.hide(t.line + 1)
			}
			return err
		case m.closes("tr"):
			return t.endRow()
		case m.opens("td"), m.opens("th"):
			if err := t.closeCell(); err != nil {
				return err
			}
			return t.openCell(m.number("colspan", 1), m.number("rowspan", 1))
		case m.closes("td"), m.closes("th"):
			return t.closeCell()
		case m.closes("table"):
			open = open[:len(open)-1]
			return t.endRow()
		}
		return nil
	})
	if err != nil {
		return nil, err
	}
	if len(open) > 0 {
		return nil, ErrDamaged
	}
	return out, nil
}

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
	t.begun, t.inside = true, true
	t.colspan = min(max(colspan, 1), maxColumns)
	t.rowspan = max(rowspan, 1)
	t.text.Reset()
	return t.fillSpanned()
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
	for i := 0; i < t.colspan && t.column < maxColumns; i, t.column = i+1, t.column+1 {
		if t.rowspan == 1 {
			continue
		}
		for len(t.above) <= t.column {
			t.above = append(t.above, spanningCell{})
		}
		t.above[t.column] = spanningCell{t.rowspan - 1, text}
		text = "" // only its first column gets the text
	}
	return nil
}

// endRow ends the current row, if any.
func (t *table) endRow() error {
	if err := t.closeCell(); err != nil || !t.begun {
		return err
	}
	for t.column < len(t.above) {
		if err := t.fillSpanned(); err != nil {
			return err
		}
		t.column++
	}
	t.line = t.line + 1
	t.column = 0
	t.begun = false
	return nil
}
