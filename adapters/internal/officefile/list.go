package officefile

import (
	"bytes"
	"encoding/csv"
	"errors"
	"io"
	"strings"

	"github.com/motcua/motcua/engine/i18n"
)

// maxLine is the maximum length of a line in a CSV file, in bytes.
const maxLine = 1 << 20

// List reads a table with known column headings from a spreadsheet, HTML or CSV file. The headings are used to detect
// which separator a CSV file uses.
type List struct {
	// HasHeadings reports whether a book contains the expected headings. A CSV file is parsed with one separator after
	// another, until HasHeadings accepts the result.
	HasHeadings func(*Book) bool
}

// Read extracts the tables from the content of a file. It detects the format from the content, and supports .xlsx,
// .xls, Excel 2003 XML, HTML and CSV. For a CSV file without the expected headings, it returns an empty book.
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
	// Detect Excel 2003 XML by its namespace. Exclude HTML, because a web page saved by Excel may use that namespace
	// too.
	case strings.HasPrefix(start, "<") && strings.Contains(start, "urn:schemas-microsoft-com:office:spreadsheet") &&
		!strings.Contains(start, "<html"):
		return ReadXML(text)
	case strings.HasPrefix(start, "<"):
		return ReadHTML(text)
	}
	return l.readCSV(text)
}

// readCSV parses CSV text whose separator is unknown. It tries semicolon, comma, tab and "|", and returns the first
// result that l.HasHeadings accepts. If the first line declares a separator, as in "sep=;", only that separator is
// tried. If no result is accepted, readCSV returns an empty book.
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

	// Reject long lines now, because encoding/csv allocates all of a line's cells before Book can check its limits.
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

// splitCSV parses CSV text with the given separator into a book with at most one sheet. It tolerates stray quotes and
// rows of different lengths.
func splitCSV(text string, separator rune) (*Book, error) {
	// Limit the total number of separators. A limit on line length is not enough, because newlines inside quotes let a
	// single row span the whole file.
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
		// These settings accept any text, so an error means that the separator is invalid, such as a quote. A file can
		// choose its separator with a first line such as "sep=;".
		if err != nil {
			return nil, ErrDamaged
		}

		line, _ := reader.FieldPos(0)
		for column, value := range cells {
			if inner, ok := strings.CutPrefix(value, `="`); ok { // ="007" keeps Excel from reading text as a number
				value = strings.TrimSuffix(inner, `"`)
			}
			if err := book.Put(line, column, value); err != nil {
				return nil, err
			}
		}
	}
}
