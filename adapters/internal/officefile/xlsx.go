package officefile

import (
	"archive/zip"
	"bytes"
	"io"
	"path"
	"strconv"
	"strings"

	"github.com/motcua/motcua/engine/i18n"
)

// archive is an .xlsx file with a budget of bytes that may still be unpacked.
type archive struct {
	*zip.Reader
	left io.LimitedReader
}

// openArchive opens an .xlsx or .docx file. Small elements cost work that the budget of bytes does not limit, so the
// readers also count parts, relationships and sheets.
func openArchive(b []byte) (*archive, error) {
	z, err := zip.NewReader(bytes.NewReader(b), int64(len(b)))
	if err != nil {
		return nil, ErrDamaged
	}
	if len(z.File) > maxParts {
		return nil, ErrLarge
	}
	return &archive{z, io.LimitedReader{N: maxUnzip}}, nil
}

// walkPart walks the XML of a part, matching its name in any case. A missing part is
// treated as empty.
func (a *archive) walkPart(name string, visit func(*markup) error) error {
	for _, f := range a.File {
		if !strings.EqualFold(strings.ReplaceAll(f.Name, `\`, "/"), name) {
			continue
		}
		r, err := f.Open()
		if err != nil {
			return ErrDamaged
		}
		defer r.Close()
		a.left.R = r
		err = walk(&a.left, false, visit)
		if a.left.N <= 0 {
			return ErrLarge
		}
		return err
	}
	return nil
}

// relations returns the parts that a part refers to, keyed both by relationship id and
// by the last segment of the relationship type.
func (a *archive) relations(part string) (map[string]string, error) {
	dir, base := path.Split(part)
	targets, count := map[string]string{}, 0
	err := a.walkPart(dir+"_rels/"+base+".rels", func(m *markup) error {
		if m.opens("relationship") {
			if count++; count > maxParts {
				return ErrLarge
			}
			target := strings.ReplaceAll(m.attr("target"), `\`, "/")
			if !strings.HasPrefix(target, "/") {
				target = dir + target
			}
			target = strings.TrimPrefix(path.Clean(target), "/")
			targets[m.attr("id")], targets[path.Base(m.attr("type"))] = target, target
		}
		return nil
	})
	return targets, err
}

// ReadXLSX reads a workbook of Excel 2007 or later. It uses the stored values of
// formulas and ignores macros.
func ReadXLSX(b []byte) (*Book, error) {
	a, err := openArchive(b)
	if err != nil {
		return nil, err
	}
	out := &Book{}
	root, err := a.relations("")
	if err != nil {
		return nil, err
	}
	workbook := root["officeDocument"]
	targets, err := a.relations(workbook)
	if err != nil {
		return nil, err
	}
	type sheetRef struct{ name, part, state string }
	var sheets []sheetRef
	err = a.walkPart(workbook, func(m *markup) error {
		switch {
		case m.opens("workbookpr") && m.flag("date1904"):
			out.Epoch = epoch1904
		case m.opens("sheet") && len(sheets) == maxSheets:
			return ErrLarge
		case m.opens("sheet"):
			sheets = append(sheets, sheetRef{m.attr("name"), targets[m.attr("id")], m.attr("state")})
		}
		return nil
	})
	if err != nil {
		return nil, err
	}
	if len(sheets) == 0 {
		return nil, i18n.NewError("the file is not a spreadsheet; save it as .xlsx or .csv")
	}
	shared, err := a.sharedStrings(targets["sharedStrings"])
	if err != nil {
		return nil, err
	}
	for _, p := range sheets {
		out.addSheet(p.name)
		out.current().IsHidden = p.state == "hidden" || p.state == "veryHidden"
		if err := a.walkPart(p.part, (&sheetReader{book: out, shared: shared}).visit); err != nil {
			return nil, err
		}
	}
	return out, out.fillMerged()
}

// sharedStrings reads the table of strings that cells refer to by index, without
// phonetic runs.
func (a *archive) sharedStrings(part string) ([]string, error) {
	var shared []string
	var text strings.Builder
	inside := false
	phonetic := false
	size := 0
	err := a.walkPart(part, func(m *markup) error {
		switch {
		case m.opens("t"):
			inside = !phonetic && !m.empty
		case m.closes("t"):
			inside = false
		case m.opens("rph"):
			phonetic = !m.empty
		case m.closes("rph"):
			phonetic = false
		case m.isText() && inside:
			text.Write(m.Text())
		case m.closes("si"), m.opens("si") && m.empty:
			shared = append(shared, unescapeCR(text.String()))
			if size += text.Len() + 16; size > maxText {
				return ErrLarge
			}
			text.Reset()
		}
		return nil
	})
	return shared, err
}

// sheetReader reads the cells of one sheet.
type sheetReader struct {
	book         *Book
	shared       []string
	line, column int
	kind         string // the cell's type; "s" is a shared string
	value        strings.Builder
	inside       bool // within the cell's value or text
}

func (c *sheetReader) visit(m *markup) error {
	switch {
	case m.isText():
		if c.inside {
			c.value.Write(m.Text())
		}
	case m.opens("c"):
		c.column++
		if at := m.attr("r"); at != "" {
			c.column, _ = parseCellRef(at)
		}
		c.kind = m.attr("t")
		c.value.Reset()
	case m.opens("v"), m.opens("t"):
		c.inside = !m.empty
	case m.closes("v"), m.closes("t"):
		c.inside = false
	case m.closes("c"):
		text := c.value.String()
		if c.kind == "s" {
			n, err := strconv.Atoi(strings.TrimSpace(text))
			if err != nil || n < 0 || n >= len(c.shared) {
				return ErrDamaged
			}
			text = c.shared[n]
		} else if c.kind != "" {
			text = unescapeCR(text)
		}
		return c.book.Put(c.line, c.column, text)
	case m.opens("row"):
		c.line, c.column = m.number("r", c.line+1), -1
		if m.flag("hidden") {
			c.book.hide(c.line)
		}
	case m.opens("mergecell"):
		from, to, _ := strings.Cut(m.attr("ref"), ":")
		column, top := parseCellRef(from)
		if _, bottom := parseCellRef(to); bottom > top {
			c.book.merge(Span{column, top, bottom})
		}
		if len(c.book.current().Merged) > maxCells {
			return ErrLarge
		}
	}
	return nil
}

// parseCellRef parses "AB12" as column 27 and line 12. A missing column is -1, a missing
// line 0.
func parseCellRef(at string) (column, line int) {
	i := 0
	for ; i < len(at) && i < 4 && at[i]|' ' >= 'a' && at[i]|' ' <= 'z'; i++ {
		column = column*26 + int(at[i]|' '-'a') + 1
	}
	line, _ = strconv.Atoi(at[i:])
	return column - 1, line
}

// unescapeCR replaces the escaped carriage returns of workbooks with spaces.
func unescapeCR(s string) string { return strings.ReplaceAll(s, "_x000D_", " ") }
