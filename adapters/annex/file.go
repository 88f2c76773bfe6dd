package annex

import (
	"bytes"
	"encoding/csv"
	"io"
	"slices"
	"strings"

	"github.com/motcua/motcua/adapters/internal/officefile"
	"github.com/motcua/motcua/engine/i18n"
)

// Limits on what is kept of a file.
const (
	maxRows    = 200_000
	maxColumns = 32
	maxCell    = 4000    // letters
	maxLine    = 1 << 20 // bytes
)

// row is a line of the file that has some text.
type row struct {
	line   int
	cells  []string
	merged uint32 // a bit for each cell that continues the one above, and repeats its text
}

// cell returns the text in a column, or "" if there is no such column.
func (r row) cell(column int) string {
	if column < 0 || column >= len(r.cells) {
		return ""
	}
	return r.cells[column]
}

// own is like cell, but a cell that continues the one above is empty.
func (r row) own(column int) string {
	if column < 0 || r.merged&(1<<column) != 0 {
		return ""
	}
	return r.cell(column)
}

// filled returns the texts that the row has of its own.
func (r row) filled() []string {
	var texts []string
	for i := range r.cells {
		if c := r.own(i); c != "" {
			texts = append(texts, c)
		}
	}
	return texts
}

func (r row) text() string { return strings.Join(r.filled(), " ") }

// omission is a part of a file that is not read.
type omission struct {
	line int
	why  i18n.Text
}

var errFormat = i18n.NewError("this kind of file cannot be read; save it as .docx, .xlsx or .csv, without a password")

// readSheets returns the rows of each sheet of a file.
func readSheets(b []byte) (sheets [][]row, skipped []omission, err error) {
	book, err := readBook(b)
	if err != nil {
		return nil, nil, err
	}
	count := 0
	for _, s := range book.Sheets {
		if count += len(s.Rows); count > maxRows {
			return nil, nil, officefile.ErrLarge
		}
		if s.IsHidden {
			skipped = append(skipped, omission{1, i18n.T("the sheet %q is hidden", shorten(s.Name, 80))})
			continue
		}
		rows := slices.DeleteFunc(rowsOf(s), func(r row) bool {
			if s.Hidden[r.line] {
				skipped = append(skipped, omission{r.line, i18n.T("the row is hidden: «%s»", shorten(r.text(), 80))})
			}
			return s.Hidden[r.line]
		})
		sheets = append(sheets, rows)
	}
	return sheets, skipped, nil
}

func rowsOf(s officefile.Sheet) []row {
	rows := make([]row, len(s.Rows))
	for i, r := range s.Rows {
		rows[i] = row{line: r.Line, cells: r.Cells[:min(len(r.Cells), maxColumns)]}
		for j, c := range rows[i].cells {
			rows[i].cells[j] = shorten(officefile.Clean(strings.ToValidUTF8(c[:min(len(c), 8*maxCell)], "")), maxCell)
		}
	}
	for _, m := range s.Merged {
		i, found := slices.BinarySearchFunc(rows, m.From, func(r row, line int) int { return r.line - line })
		if !found || rows[i].cell(m.Column) == "" {
			continue
		}
		for i++; i < len(rows) && rows[i].line <= m.To; i++ {
			rows[i].merged |= 1 << m.Column
		}
	}
	return slices.DeleteFunc(rows, func(r row) bool { return len(r.filled()) == 0 })
}

func readBook(b []byte) (*officefile.Book, error) {
	switch {
	case len(b) > officefile.MaxFile:
		return nil, officefile.ErrLarge
	case bytes.HasPrefix(b, []byte("PK")):
		return officefile.ReadPackage(b)
	case bytes.HasPrefix(b, []byte("\xD0\xCF\x11\xE0")):
		book, err := officefile.ReadXLS(b)
		if err != nil {
			return nil, errFormat // most likely an old Word file
		}
		return book, nil
	}
	text := strings.NewReplacer("\r\n", "\n", "\r", "\n").Replace(officefile.Decode(b))
	start := strings.TrimSpace(text[:min(len(text), 4096)])
	if strings.ContainsRune(start, 0) || hasPrefix(start, "%PDF", `{\rtf`, "<") {
		return nil, errFormat
	}
	return readText(text)
}

// readText splits text at the separator that yields the most rows of headings.
func readText(text string) (*officefile.Book, error) {
	if strings.Count(text, "\n") > maxRows {
		return nil, officefile.ErrLarge
	}
	for line := range strings.Lines(text) {
		if len(line) > maxLine {
			return nil, officefile.ErrLarge
		}
	}
	best, most := &officefile.Book{}, -1
	for _, separator := range "\t|,;" {
		if !strings.ContainsRune(text, separator) {
			continue
		}
		records := split(text, separator)
		headings, labels := 0, 0
		book := &officefile.Book{}
		for _, r := range records {
			if _, ok := readHeadings(r); ok {
				headings++
			} else if len(r.cells) > 1 && stepLabel().MatchString(words(r.cells[0])) {
				labels++
			}
			for i, c := range r.cells {
				if err := book.Put(r.line, i, c); err != nil {
					return nil, err
				}
			}
		}
		if score := headings*100 + min(labels, 99); score > most {
			best, most = book, score
		}
	}
	return best, nil
}

// split returns the records of delimited text, not yet cleaned.
func split(text string, separator rune) []row {
	var records []row
	add := func(line int, cells []string) {
		records = append(records, row{line: line, cells: slices.Clone(cells[:min(len(cells), maxColumns)])})
	}
	// Spreadsheets quote a cell and end it with the closing quote. In text from elsewhere a quote
	// is only a letter, and would swallow the rows after it.
	reader := csv.NewReader(strings.NewReader(text))
	reader.Comma = separator
	reader.FieldsPerRecord = -1
	reader.ReuseRecord = true
	reader.LazyQuotes = separator == ',' || separator == ';'
	for separator != '|' {
		cells, err := reader.Read()
		if err == io.EOF && separator == '\t' {
			return joinBroken(records)
		} else if err == io.EOF {
			return records
		} else if err != nil {
			break
		}
		line, _ := reader.FieldPos(0)
		add(line, cells)
	}
	records = nil
	for i, line := range strings.Split(text, "\n") {
		if separator == '|' { // as in Markdown
			if strings.Trim(line, "|-: ") == "" {
				continue
			}
			line = strings.NewReplacer("**", "", "<br>", " ").Replace(strings.TrimPrefix(strings.TrimSpace(line), "|"))
		}
		add(i+1, strings.SplitN(line, string(separator), maxColumns+1))
	}
	if separator == '\t' {
		return joinBroken(records)
	}
	return records
}

// joinBroken mends the rows of a table that was pasted from Word, where each paragraph of a cell
// begins a new line. A short row takes the lines after it if they make it exactly as wide as
// the headings.
func joinBroken(records []row) []row {
	var out []row
	width := 0
	for i := 0; i < len(records); i++ {
		r := records[i]
		if _, ok := readHeadings(r); ok {
			width = len(r.cells)
		} else if len(r.cells) > 1 && !isTotal(r) {
			cells, j := slices.Clone(r.cells), i+1
			for ; len(cells) < width && j < min(len(records), i+60); j++ {
				next := records[j]
				if len(next.cells) > 1 && isLabel(next.cells[0]) || isTotal(next) {
					break
				}
				cells[len(cells)-1] += " " + shorten(next.cells[0], maxCell)
				cells = append(cells, next.cells[1:]...)
			}
			if len(cells) == width {
				r.cells, i = cells, j-1
			}
		}
		out = append(out, r)
	}
	return out
}
