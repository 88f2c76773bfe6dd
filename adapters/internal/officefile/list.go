package officefile

import (
	"bytes"
	"encoding/csv"
	"errors"
	"io"
	"strings"

	"github.com/motcua/motcua/engine/i18n"
)

// maxLine is the most bytes in a line of text.
const maxLine = 1 << 20

// List describes a kind of table, so that it can be recognised in delimited text.
type List struct {
	// HasHeadings reports whether a book has the headings of the list, and so was split at the right separator.
	HasHeadings func(*Book) bool
}

// Read reads a file, detecting the format from its content, not its name.
func (l List) Read(b []byte) (*Book, error) {
	switch {
	case len(b) > MaxFile:
		return nil, ErrLarge
	case bytes.HasPrefix(b, []byte("PK")): // a ZIP archive
		return ReadXLSX(b)
	case bytes.HasPrefix(b, []byte("\xD0\xCF\x11\xE0")): // a compound file of Office 97-2003
		return ReadXLS(b)
	}
	text := Decode(b)
	start := strings.ToLower(strings.TrimSpace(text[:min(len(text), 4096)]))
	switch {
	case strings.ContainsRune(start, 0): // some other binary format
		return nil, i18n.NewError("the file cannot be read as a table; export it again as .xlsx or .csv")
	// This is the XML format of Excel 2003. A web page that Excel has saved may name the same namespace.
	case strings.HasPrefix(start, "<") && strings.Contains(start, "urn:schemas-microsoft-com:office:spreadsheet") &&
		!strings.Contains(start, "<html"):
		return ReadXML(text)
	case strings.HasPrefix(start, "<"):
		return ReadHTML(text)
	}
	return l.readCSV(text)
}

// readCSV reads delimited text. It uses the separator that "sep=" declares, or else the
// first of semicolon, comma, tab and bar that yields a header row. Without one, the book is empty.
func (l List) readCSV(text string) (*Book, error) {
	// Some files end their lines with a carriage return alone, which encoding/csv does not recognise.
	if !strings.Contains(text, "\n") {
		text = strings.ReplaceAll(text, "\r", "\n")
	}

	separators := ";,\t|"
	// By a convention of Excel, a first line such as "sep=;" declares the separator, and is not a row.
	if first, rest, _ := strings.Cut(text, "\n"); len(first) >= 5 && strings.EqualFold(first[:4], "sep=") {
		separators = first[4:5]
		text = rest
	}

	// encoding/csv splits a whole line into cells before the limits of a Book apply to them.
	for line := range strings.Lines(text) {
		if len(line) > maxLine {
			return nil, ErrLarge
		}
	}

	for _, separator := range separators {
		book, err := splitCSV(text, separator)
		if err != nil {
			return nil, err
		}
		if l.HasHeadings(book) {
			return book, nil
		}
	}
	return &Book{}, nil
}

// splitCSV reads text with one separator.
func splitCSV(text string, separator rune) (*Book, error) {
	// The length of a line does not bound the cells of a row, which quoted line ends can carry through the whole file.
	if strings.Count(text, string(separator)) > maxCells {
		return nil, ErrLarge
	}

	reader := csv.NewReader(strings.NewReader(text))
	reader.Comma = separator
	reader.FieldsPerRecord = -1
	reader.LazyQuotes = true
	reader.ReuseRecord = true

	book := &Book{}
	for {
		cells, err := reader.Read()
		if errors.Is(err, io.EOF) {
			return book, nil
		}
		if err != nil { // these settings accept any text, so "sep=" has declared an invalid separator, such as a quote
			return nil, ErrDamaged
		}

		line, _ := reader.FieldPos(0)
		for column, value := range cells {
			if inner, ok := strings.CutPrefix(value, `="`); ok { // Excel's way to keep text from becoming a number
				value = strings.TrimSuffix(inner, `"`)
			}
			if err := book.Put(line, column, value); err != nil {
				return nil, err
			}
		}
	}
}
