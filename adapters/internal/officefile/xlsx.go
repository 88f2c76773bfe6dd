package officefile

import (
	"archive/zip"
	"bytes"
	"io"
	"path"
	"slices"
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

// walkPart walks the XML of a part, matching its name in any case and with either kind of slash. A missing part is
// treated as empty, because some are optional, such as the shared strings.
func (a *archive) walkPart(name string, visit func(*markup) error) error {
	i := slices.IndexFunc(a.File, func(f *zip.File) bool {
		return strings.EqualFold(strings.ReplaceAll(f.Name, `\`, "/"), name)
	})
	if i < 0 {
		return nil
	}

	part, err := a.File[i].Open()
	if err != nil {
		return ErrDamaged
	}
	defer part.Close()

	// walk takes a spent budget for the end of the part, so the budget is checked before its result.
	a.left.R = part
	err = walk(&a.left, false, visit)
	if a.left.N <= 0 {
		return ErrLarge
	}
	return err
}

// relations returns the parts that a part refers to, keyed both by relationship id and
// by the last segment of the relationship type. The part "" stands for the archive as a whole.
func (a *archive) relations(part string) (map[string]string, error) {
	dir, base := path.Split(part)
	targets := map[string]string{}
	count := 0
	err := a.walkPart(dir+"_rels/"+base+".rels", func(token *markup) error {
		if !token.opens("relationship") {
			return nil
		}
		count++
		if count > maxParts {
			return ErrLarge
		}

		// A target is relative to the folder of the part, unless it begins with a slash.
		target := strings.ReplaceAll(token.attr("target"), `\`, "/")
		if !strings.HasPrefix(target, "/") {
			target = dir + target
		}
		target = strings.TrimPrefix(path.Clean(target), "/")

		targets[token.attr("id")] = target
		targets[path.Base(token.attr("type"))] = target
		return nil
	})
	if err != nil {
		return nil, err
	}
	return targets, nil
}

// ReadXLSX reads a workbook of Excel 2007 or later. It uses the stored values of
// formulas and ignores macros.
func ReadXLSX(content []byte) (*Book, error) {
	zipped, err := openArchive(content)
	if err != nil {
		return nil, err
	}
	root, err := zipped.relations("")
	if err != nil {
		return nil, err
	}

	mainPart := root["officeDocument"]
	targets, err := zipped.relations(mainPart)
	if err != nil {
		return nil, err
	}
	sheets, err := zipped.listSheets(mainPart)
	if err != nil {
		return nil, err
	}
	if len(sheets) == 0 { // some other ZIP archive, such as a .docx
		return nil, i18n.NewError("the file is not a spreadsheet; save it as .xlsx or .csv")
	}

	shared, err := zipped.sharedStrings(targets["sharedStrings"])
	if err != nil {
		return nil, err
	}

	book := &Book{}
	for _, sheet := range sheets {
		book.addSheet(sheet.name)
		book.current().IsHidden = sheet.state == "hidden" || sheet.state == "veryHidden"
		reader := &sheetReader{book: book, shared: shared}
		if err := zipped.walkPart(targets[sheet.id], book.bounded(reader.visit)); err != nil {
			return nil, err
		}
	}
	if err := book.fillMerged(); err != nil {
		return nil, err
	}
	return book, nil
}

// sheetRef is a sheet as its workbook lists it. id is that of the relationship which leads to its part.
type sheetRef struct{ name, id, state string }

// listSheets reads the main part of a workbook, which names its sheets.
func (a *archive) listSheets(part string) (sheets []sheetRef, err error) {
	err = a.walkPart(part, func(token *markup) error {
		switch {
		case token.opens("sheet") && len(sheets) == maxSheets:
			return ErrLarge
		case token.opens("sheet"):
			sheets = append(sheets, sheetRef{name: token.attr("name"), id: token.attr("id"), state: token.attr("state")})
		}
		return nil
	})
	if err != nil {
		return nil, err
	}
	return sheets, nil
}

// sharedStrings reads the table of strings that cells refer to by index, without
// phonetic runs.
func (a *archive) sharedStrings(part string) ([]string, error) {
	var shared []string
	var text strings.Builder
	inside := false
	phonetic := false
	size := 0

	// si is a string and t a piece of its text. rph is a guide to pronunciation, whose t is no part of the string. An
	// empty element, such as <t/>, has no closing token that would reset a flag.
	err := a.walkPart(part, func(token *markup) error {
		switch {
		case token.opens("t"):
			inside = !phonetic && !token.empty
		case token.closes("t"):
			inside = false
		case token.opens("rph"):
			phonetic = !token.empty
		case token.closes("rph"):
			phonetic = false
		case token.isText() && inside:
			return token.appendText(&text)
		case token.closes("si"), token.opens("si") && token.empty: // an empty string has an index too
			shared = append(shared, cellEscapes.Replace(text.String()))
			size += text.Len() + stringOverhead
			if size > maxText {
				return ErrLarge
			}
			text.Reset()
		}
		return nil
	})
	if err != nil {
		return nil, err
	}
	return shared, nil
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

// visit reads one token of the sheet. c is a cell, v its value, and t the text of an inline string.
func (c *sheetReader) visit(token *markup) error {
	switch {
	case token.isText():
		if c.inside {
			return token.appendText(&c.value)
		}
	case token.opens("row"):
		// A row or a cell may omit its position, and then follows the one before.
		c.line = token.number("r", c.line+1)
		c.column = -1
		if token.flag("hidden") {
			c.book.hide(c.line)
		}
	case token.opens("c"):
		c.column++
		if ref := token.attr("r"); ref != "" {
			c.column, _ = parseCellRef(ref)
		}
		c.kind = token.attr("t")
		c.value.Reset()
	case token.opens("v"), token.opens("t"):
		c.inside = !token.empty // an empty element, such as <v/>, has no closing token that would reset the flag
	case token.closes("v"), token.closes("t"):
		c.inside = false
	case token.closes("c"):
		return c.endCell()
	case token.opens("mergecell"):
		c.merge(token.attr("ref"))
	}
	return nil
}

// endCell writes the cell that has just been read.
func (c *sheetReader) endCell() error {
	text := c.value.String()
	if c.kind == "s" {
		index, err := strconv.Atoi(strings.TrimSpace(text))
		if err != nil {
			return ErrDamaged
		}
		if index < 0 || index >= len(c.shared) {
			return ErrDamaged
		}
		text = c.shared[index]
	} else if c.kind != "" { // a cell without a type is a number
		text = cellEscapes.Replace(text)
	}
	return c.book.Put(c.line, c.column, text)
}

// merge records a range of merged cells, such as "A2:B5", if it spans several rows.
func (c *sheetReader) merge(ref string) {
	from, to, _ := strings.Cut(ref, ":")
	column, top := parseCellRef(from)
	_, bottom := parseCellRef(to)
	if bottom > top {
		c.book.merge(MergedCell{Column: column, From: top, To: bottom})
	}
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

// cellEscapes replaces the escaped carriage returns of workbooks with spaces, and restores escaped underscores.
var cellEscapes = strings.NewReplacer("_x000D_", " ", "_x005F_", "_")
