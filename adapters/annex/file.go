package annex

import (
	"bytes"
	"encoding/csv"
	"errors"
	"io"
	"slices"
	"strings"

	"github.com/motcua/motcua/adapters/internal/officefile"
	"github.com/motcua/motcua/engine/i18n"
)

// cleanCell returns the text of a cell as it is hashed and compared. A cell of an annex and the same cell in a
// worksheet give the same text, whichever format carried them.
func cleanCell(raw string) string {
	// Only the start is cleaned, as the rest would be cut off anyway. Eight bytes hold a letter with its accents.
	text := officefile.Clean(strings.ToValidUTF8(raw[:min(len(raw), 8*maxCell)], ""))
	if strings.Contains(text, "'") {
		text = officefile.Clean(formulaGuard().ReplaceAllString(text, "$1$2"))
	}
	return shorten(text, maxCell)
}

// formulaGuard matches the apostrophe that render.CSV puts before what could begin a formula. It takes all apostrophes
// there, even the annex's own, so that a text is the same however often it was written and read.
var formulaGuard = pattern(`(^|;)'[' ]*?([ "]*[-=+@])`)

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

// filled returns the texts that the row has of its own, and so none of a cell that continues the one above.
func (r row) filled() []string {
	var texts []string
	for column, text := range r.cells {
		isMerged := r.merged&(1<<column) != 0
		if text != "" && !isMerged {
			texts = append(texts, text)
		}
	}
	return texts
}

func (r row) text() string { return strings.Join(r.filled(), " ") }

// cleaned is like filled, for a record whose cells have not been through cleanCell.
func (r row) cleaned() []string {
	var texts []string
	for _, cell := range r.filled() {
		if text := cleanCell(cell); text != "" {
			texts = append(texts, text)
		}
	}
	return texts
}

// omission is a part of a file that is not read.
type omission struct {
	line int
	why  i18n.Text
}

var errFormat = i18n.NewError("this kind of file cannot be read; save it as .docx, .xlsx or .csv, without a password")

// readSheets returns the rows of each sheet of a file. It skips hidden sheets and rows, because the person who imports
// the file does not see them, and lists them, in case they were hidden by mistake. Hidden columns and Word's hidden
// text are not detected, and are read like the rest.
func readSheets(content []byte) (sheets [][]row, skipped []omission, err error) {
	book, err := readBook(content)
	if err != nil {
		return nil, nil, err
	}
	if err := checkBookSize(book); err != nil {
		return nil, nil, err
	}

	for _, sheet := range book.Sheets {
		if sheet.IsHidden {
			skipped = append(skipped, omission{1, i18n.T("the sheet %q is hidden", shorten(sheet.Name, 80))})
			continue
		}

		var visible []row
		for _, r := range rowsOf(sheet) {
			if sheet.Hidden[r.line] {
				skipped = append(skipped, omission{r.line, i18n.T("the row is hidden: «%s»", shorten(r.text(), 80))})
				continue
			}
			visible = append(visible, r)
		}
		sheets = append(sheets, visible)
	}
	return sheets, skipped, nil
}

func rowsOf(s officefile.Sheet) []row {
	rows := make([]row, len(s.Rows))
	for i, r := range s.Rows {
		rows[i] = row{line: r.Line, cells: r.Cells[:min(len(r.Cells), maxColumns)]}
		for j, c := range rows[i].cells {
			rows[i].cells[j] = cleanCell(c)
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

// The first bytes of office files.
var (
	zipMark      = []byte("PK")               // a ZIP archive, as .docx and .xlsx are
	compoundMark = []byte("\xD0\xCF\x11\xE0") // the container of .xls and .doc
)

// isOfficeFile reports whether a file begins like a document or a workbook, and so is no plain text.
func isOfficeFile(content []byte) bool {
	return bytes.HasPrefix(content, zipMark) || bytes.HasPrefix(content, compoundMark)
}

// readBook recognises the format of a file by its first bytes, and returns its cells.
func readBook(b []byte) (*officefile.Book, error) {
	switch {
	case len(b) > officefile.MaxFile:
		return nil, officefile.ErrLarge
	case bytes.HasPrefix(b, zipMark):
		return officefile.ReadPackage(b)
	case bytes.HasPrefix(b, compoundMark):
		book, err := officefile.ReadXLS(b)
		if errors.Is(err, officefile.ErrLarge) {
			return nil, err
		}
		if err != nil {
			// An old Word file is the likeliest cause. ReadXLS would advise saving it as .xlsx, whereas errFormat names
			// .docx too. The rarer errors, as for a locked or damaged workbook, get the same advice.
			return nil, errFormat
		}
		return book, nil
	}

	text := decodeText(b)
	start := strings.TrimSpace(text[:min(len(text), 4096)])
	// A NUL near the start marks binary data. That, and a file that begins like PDF, RTF, HTML or XML, is refused,
	// because the advice of errFormat helps more than a report that no table was found.
	if strings.ContainsRune(start, 0) || hasPrefix(start, "%PDF", `{\rtf`, "<") {
		return nil, errFormat
	}
	return readText(text)
}

// decodeText returns the text of a file, with "\n" for each kind of line end.
func decodeText(content []byte) string {
	return strings.NewReplacer("\r\n", "\n", "\r", "\n").Replace(officefile.Decode(content))
}

// separators has the characters that may stand between the cells of an annex in plain text.
const separators = "\t|,;"

// readText splits text at the separator that yields the most rows of headings.
func readText(text string) (*officefile.Book, error) {
	if err := checkTextSize(text); err != nil {
		return nil, err
	}

	best := &officefile.Book{} // text without any separator has no table, which Read reports
	bestScore := -1
	for _, separator := range separators {
		if !strings.ContainsRune(text, separator) {
			continue
		}
		records := split(text, separator)
		book, err := bookOf(records)
		if err != nil {
			return nil, err
		}

		// On a tie the earlier separator stays. Commas and semicolons come last, as they also occur in ordinary text.
		if score := tableScore(records); score > bestScore {
			best = book
			bestScore = score
		}
	}
	return best, nil
}

// bookOf returns a book whose only sheet has the records.
func bookOf(records []row) (*officefile.Book, error) {
	book := &officefile.Book{}
	for _, r := range records {
		for column, text := range r.cells {
			if err := book.Put(r.line, column, text); err != nil {
				return nil, err
			}
		}
	}
	return book, nil
}

// tableScore measures how much the records look like tables of steps. Rows with the number of a step in a cell only
// break a tie between equal numbers of rows of headings.
func tableScore(records []row) int {
	headings, labels := 0, 0
	for _, r := range records {
		if texts := r.cleaned(); isHeading(texts) {
			headings++
		} else if len(texts) > 2 && slices.ContainsFunc(texts, isLabel) {
			labels++
		}
	}
	return headings*100 + min(labels, 99)
}

// split returns the records of delimited text, not yet cleaned.
func split(text string, separator rune) []row {
	// Spreadsheets quote a cell and end it with the closing quote. In text from elsewhere a quote
	// is only a letter, and would swallow the rows after it.
	records, ok := splitQuoted(text, separator)
	if !ok {
		records = splitLines(text, separator)
	}

	if separator == '\t' {
		return joinBroken(records)
	}
	return records
}

// splitQuoted reads text as a spreadsheet writes it. It reports false if the text seems to come from elsewhere.
func splitQuoted(text string, separator rune) (records []row, ok bool) {
	// Text with bars is taken for a Markdown table, which splitLines reads.
	if separator == '|' {
		return nil, false
	}

	reader := csv.NewReader(strings.NewReader(text))
	reader.Comma = separator
	reader.FieldsPerRecord = -1
	reader.ReuseRecord = true
	// With tabs, a stray quote suggests text that was pasted from Word. It is then an error, which leaves the text to
	// splitLines. Commas and semicolons suggest a CSV file, in which a stray quote is tolerated.
	reader.LazyQuotes = separator == ',' || separator == ';'

	for {
		cells, err := reader.Read()
		if err == io.EOF {
			return records, true
		}
		if err != nil {
			return nil, false
		}
		line, _ := reader.FieldPos(0)
		records = append(records, newRecord(line, cells))
	}
}

// splitLines makes a record of each line, and gives quotes no meaning. Text with bars is read as a Markdown table.
func splitLines(text string, separator rune) []row {
	var records []row
	for i, line := range strings.Split(text, "\n") {
		if separator == '|' {
			if isRule := strings.Trim(line, "|-: ") == ""; isRule {
				continue
			}
			line = strings.TrimPrefix(strings.TrimSpace(line), "|")
			line = strings.NewReplacer("**", "", "<br>", " ").Replace(line)
		}
		cells := strings.SplitN(line, string(separator), maxColumns+1)
		records = append(records, newRecord(i+1, cells))
	}
	return records
}

// newRecord returns a row with a copy of at most maxColumns cells.
func newRecord(line int, cells []string) row {
	return row{line: line, cells: slices.Clone(cells[:min(len(cells), maxColumns)])}
}

// joinBroken mends the rows of a table that was pasted from Word, where each paragraph of a cell
// begins a new line. A short row takes the lines after it if they make it exactly as wide as
// the headings.
func joinBroken(records []row) []row {
	var mended []row
	width := 0 // of the latest headings
	for i := 0; i < len(records); i++ {
		r := records[i]
		if isHeading(r.cleaned()) {
			width = len(r.cells)
		} else if len(r.cells) > 1 && !isTotal(r.cleaned()) {
			following := records[i+1 : min(len(records), i+60)]
			if cells, taken := extendCells(r.cells, following, width); len(cells) == width {
				r.cells = cells
				i += taken
			}
		}

		mended = append(mended, r)
	}
	return mended
}

// extendCells continues the cells of a row with the following lines, until it has at least width cells or another row
// begins. It returns the new cells, and the number of lines that it took.
func extendCells(cells []string, following []row, width int) (extended []string, taken int) {
	extended = slices.Clone(cells)
	for _, next := range following {
		if len(extended) >= width {
			break
		}
		beginsStep := len(next.cells) > 1 && isLabel(cleanCell(next.cells[0]))
		if beginsStep || isTotal(next.cleaned()) {
			break
		}

		// Up to its first separator, the line is another paragraph of the last cell.
		last := len(extended) - 1
		extended[last] = shorten(extended[last], maxCell) + " " + shorten(next.cells[0], maxCell)
		extended = append(extended, next.cells[1:]...)
		taken++
	}
	return extended, taken
}
