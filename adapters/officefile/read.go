package officefile

import (
	"bytes"
	"errors"
	"io"
	"regexp"
	"strings"

	"github.com/motcua/motcua/engine/i18n"
)

// Layout tells [Read] what a caller expects of delimited text. It does not affect Word and Excel files.
type Layout struct {
	// IsHeading reports whether cells are column headings that the caller knows. It must not be nil.
	IsHeading func(cells []string) bool
	// MendPasted, if not nil, repairs the rows of tab-separated text. The rows still have their empty cells.
	MendPasted func([]Row) []Row
}

// Read extracts the tables from a Word document (.docx), an Excel workbook (.xlsx or .xls) or delimited text. It
// detects the format from content. Any error is an [i18n.Error] that tells the user what to do.
func Read(content []byte, layout Layout) (*Book, error) {
	switch {
	case len(content) > MaxFile:
		return nil, ErrLarge
	case bytes.HasPrefix(content, []byte("PK\x03\x04")):
		return readArchive(content)
	case bytes.HasPrefix(content, []byte("\xD0\xCF\x11\xE0")): // a compound file of Office 97-2003
		return readXLS(content)
	}
	return readText(content, layout)
}

// readText returns delimited text as a book with at most one sheet.
func readText(content []byte, layout Layout) (*Book, error) {
	reader, err := NewTextReader(bytes.NewReader(content), layout.IsHeading)
	if err != nil {
		return nil, err
	}
	rows, err := readRows(reader)
	if err != nil {
		return nil, err
	}
	if reader.separator == '\t' && layout.MendPasted != nil {
		rows = layout.MendPasted(rows)
	}

	book := &Book{}
	for _, row := range rows {
		for column, text := range row.Cells {
			if err := book.put(row.Line, column, text); err != nil {
				return nil, err
			}
		}
	}
	return book, nil
}

// lostLetter matches a syllable that has a question mark in place of a letter, as Excel's plain "CSV" writes
// "Ph??ng". It also matches the replacement character, which a wrong conversion leaves.
var lostLetter = regexp.MustCompile(`(?:^|\s)\pL{1,4}\?+\pL{1,3}(?:$|[\s,.;:])|\x{fffd}`)

// readRows returns all rows of reader but the empty lines. It refuses text that has lost letters, because they would
// become part of identifiers that can never be corrected.
func readRows(reader *TextReader) (rows []Row, err error) {
	for size := 0; size <= maxCells; {
		row, err := reader.Read()
		if errors.Is(err, io.EOF) {
			return rows, nil
		}
		if err != nil {
			return nil, err
		}

		cells := make([]string, min(len(row.Cells), maxColumns))
		for i := range cells {
			cells[i] = i18n.Normalise(row.Cells[i])
			if strings.ContainsAny(cells[i], "?\ufffd") && lostLetter.MatchString(cells[i]) {
				return nil, i18n.NewError("row %d lost Vietnamese letters when it was saved, as in “%s”; save the original as .xlsx or “CSV UTF-8”",
					row.Line, strings.TrimSpace(lostLetter.FindString(cells[i])))
			}
		}
		if len(cells) > 1 || cells[0] != "" {
			rows = append(rows, Row{Line: row.Line, Cells: cells})
		}
		size += len(row.Cells) + rowCost
	}
	return nil, ErrLarge
}
