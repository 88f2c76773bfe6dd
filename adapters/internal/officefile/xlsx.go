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

// archive is an open .xlsx or .docx file. Both formats are ZIP archives of XML files, called parts. All parts are read
// through one LimitedReader, which caps the total unpacked size to guard against ZIP bombs.
type archive struct {
	*zip.Reader
	left io.LimitedReader
}

// openArchive opens the content of an .xlsx or .docx file as a ZIP archive. It returns [ErrLarge] if the archive has
// more than maxParts files, because many tiny files cost time without reaching the limit on unpacked bytes.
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

// walkPart parses the named XML file in the archive, and calls visit for each token. File names are compared without
// regard to case or to the direction of slashes. A missing file is treated as empty, because some files are optional.
// walkPart returns [ErrLarge] if too many bytes have been unpacked from the archive in total.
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

	// Limit the unpacked bytes. The parser cannot tell that limit from the normal end of the file, so check afterwards
	// whether it was reached.
	a.left.R = part
	err = walk(&a.left, false, visit)
	if a.left.N <= 0 {
		return ErrLarge
	}
	return err
}

// relations returns the paths of the files that a given file in an .xlsx or .docx archive links to. Pass "" for the
// archive's top-level links.
//
// Each path can be looked up by the link's id, such as "rId1", or by its type, such as "sharedStrings".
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

// ReadXLSX extracts the cell text from an .xlsx workbook (Excel 2007 or later). For a formula, it uses the result saved
// in the file. It ignores macros.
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

// sheetRef is one item in an .xlsx workbook's list of sheets. The id field is the key under which [archive.relations]
// returns the path of the sheet's XML file. The state field says whether the sheet is hidden.
type sheetRef struct{ name, id, state string }

// listSheets returns the sheets of an .xlsx workbook, in order. The part parameter is the path of the workbook's main
// XML file, such as "xl/workbook.xml". It returns [ErrLarge] if there are more than maxSheets sheets.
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

// sharedStrings returns the string table of an .xlsx workbook. Text cells refer to these strings by index. The part
// parameter is the path of the table's XML file in the archive. Pronunciation hints are omitted from the strings.
func (a *archive) sharedStrings(part string) ([]string, error) {
	var shared []string
	var text strings.Builder
	inside := false
	phonetic := false
	size := 0

	// <si> is one string, and each <t> in it holds a piece of the text. <rPh> is a pronunciation hint. A self-closing
	// element such as <t/> must not set a flag, because no end tag would reset the flag.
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

// sheetReader holds the state for parsing the XML of one .xlsx sheet into a [Book].
type sheetReader struct {
	book         *Book
	shared       []string
	line, column int
	kind         string // the cell's type; "s" means that value is an index into shared
	value        strings.Builder
	inside       bool // whether text is being collected in value
}

// visit handles one XML token of an .xlsx sheet, and stores each finished cell in c.book. In the XML, <c> is a cell,
// <v> holds the cell's value, and <t> holds text that is stored directly in the cell.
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

// endCell stores the .xlsx cell that has just been parsed in c.book. A cell of type "s" holds an index into the
// workbook's string table, and is replaced by that string. endCell returns [ErrDamaged] if the index is invalid.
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

// merge records a range of merged cells, such as "A2:B5", so that the cell's text can later be copied into the rows
// below. A range within a single row needs no copy, and is ignored.
func (c *sheetReader) merge(ref string) {
	from, to, _ := strings.Cut(ref, ":")
	column, top := parseCellRef(from)
	_, bottom := parseCellRef(to)
	if bottom > top {
		c.book.merge(MergedCell{Column: column, From: top, To: bottom})
	}
}

// parseCellRef parses a spreadsheet cell reference. Columns count from 0 and lines from 1, so "AB12" gives column 27
// and line 12. The column is -1 if there are no letters, and the line is 0 if there is no number.
func parseCellRef(at string) (column, line int) {
	i := 0
	for ; i < len(at) && i < 4 && at[i]|' ' >= 'a' && at[i]|' ' <= 'z'; i++ {
		column = column*26 + int(at[i]|' '-'a') + 1
	}
	line, _ = strconv.Atoi(at[i:])
	return column - 1, line
}

// cellEscapes decodes two escape sequences in .xlsx text. An escaped carriage return becomes a space, and an escaped
// underscore becomes "_".
var cellEscapes = strings.NewReplacer("_x000D_", " ", "_x005F_", "_")
