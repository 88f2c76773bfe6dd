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

// cleanCell normalises the text of a cell for hashing and comparison, and truncates it to maxCell characters. A cell
// gives the same result whether it is read from the original document or from a saved worksheet, in any file format. To
// that end, cleanCell removes the apostrophe that a CSV file puts before text that looks like a formula.
func cleanCell(raw string) string {
	// Clean only the start, because the rest is truncated anyway. Eight bytes are enough for a letter with its accents.
	text := officefile.Clean(strings.ToValidUTF8(raw[:min(len(raw), 8*maxCell)], ""))
	if strings.Contains(text, "'") {
		text = officefile.Clean(formulaGuard().ReplaceAllString(text, "$1$2"))
	}
	return shorten(text, maxCell)
}

// formulaGuard matches the apostrophe that render.CSV inserts to stop a spreadsheet from treating a cell as a formula.
// It also matches any apostrophes that the original text had there, so that saving and reading a cell repeatedly does
// not change it.
var formulaGuard = pattern(`(^|;)'[' ]*?([ "]*[-=+@])`)

// row is a row of cells as read from the imported file, before it is interpreted.
type row struct {
	line   int
	cells  []string
	merged uint32 // bit i is set if cell i is merged with the cell above, and repeats its text
}

// cell returns the text in a column, or "" if there is no such column.
func (r row) cell(column int) string {
	if column < 0 || column >= len(r.cells) {
		return ""
	}
	return r.cells[column]
}

// filled returns the texts of the row's non-empty cells. It omits cells that are merged with the cell above, because
// they only repeat that cell's text.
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

// cleaned returns the row's non-empty cells after normalising them with cleanCell. It omits cells that are merged with
// the cell above. For a row that is already normalised, use [row.filled].
func (r row) cleaned() []string {
	var texts []string
	for _, cell := range r.filled() {
		if text := cleanCell(cell); text != "" {
			texts = append(texts, text)
		}
	}
	return texts
}

// omission describes a hidden sheet or row that the import skipped.
type omission struct {
	line int
	why  i18n.Text
}

var errFormat = i18n.NewError("this kind of file cannot be read; save it as .docx, .xlsx or .csv, without a password")

// readSheets parses a file and returns the non-empty rows of each sheet. It skips hidden sheets and rows, because the
// user does not see them. The second result lists them, in case they were hidden by mistake.
//
// Hidden columns and Word's hidden text are not detected, so they are read normally.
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
				skipped = append(skipped, omission{r.line, i18n.T("the row is hidden: “%s”", shorten(r.text(), 80))})
				continue
			}
			visible = append(visible, r)
		}
		sheets = append(sheets, visible)
	}
	return sheets, skipped, nil
}

// rowsOf returns the non-empty rows of s, with their cells normalised and their vertically merged cells flagged.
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

// Magic numbers at the start of Microsoft Office files.
var (
	zipMark      = []byte("PK")               // a ZIP archive, such as .docx or .xlsx
	compoundMark = []byte("\xD0\xCF\x11\xE0") // the container format of .xls and .doc
)

// isOfficeFile reports whether content starts with the magic number of a Word or Excel file.
func isOfficeFile(content []byte) bool {
	return bytes.HasPrefix(content, zipMark) || bytes.HasPrefix(content, compoundMark)
}

// readBook parses a Word document (.docx), an Excel workbook or delimited text, and returns its cells. It detects the
// format from the first bytes, and returns errFormat for unsupported formats such as PDF.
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
			// The file is most likely an old Word document. Return errFormat, which suggests .docx as well as .xlsx;
			// the error from ReadXLS suggests only .xlsx. A locked or damaged workbook gets the same advice.
			return nil, errFormat
		}
		return book, nil
	}

	text := decodeText(b)
	start := strings.TrimSpace(text[:min(len(text), 4096)])
	// Reject binary data (a NUL near the start), PDF, RTF, HTML and XML. The advice in errFormat is more helpful than a
	// report that no table was found.
	if strings.ContainsRune(start, 0) || hasPrefix(start, "%PDF", `{\rtf`, "<") {
		return nil, errFormat
	}
	return readText(text)
}

// decodeText converts content to UTF-8, and normalises its line endings to "\n".
func decodeText(content []byte) string {
	return strings.NewReplacer("\r\n", "\n", "\r", "\n").Replace(officefile.Decode(content))
}

// separators lists the characters that can separate cells in a text file, in order of preference.
const separators = "\t|,;"

// readText parses delimited text, such as CSV, whose separator is unknown. It tries each separator, and returns the
// result that looks most like tables of procedure steps; see tableScore.
func readText(text string) (*officefile.Book, error) {
	if err := checkTextSize(text); err != nil {
		return nil, err
	}

	best := &officefile.Book{} // stays empty if the text has no separator; Read then reports that there is no table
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

		// On a tie, keep the earlier separator. Commas and semicolons come last, because they also occur in prose.
		if score := tableScore(records); score > bestScore {
			best = book
			bestScore = score
		}
	}
	return best, nil
}

// bookOf returns a workbook with a single sheet that contains records.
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

// tableScore rates how much the given rows look like tables of procedure steps. To find a text file's cell separator,
// readText tries each one and keeps the result with the highest score. The score mainly counts header rows; rows with a
// step number only break ties.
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

// split splits delimited text into rows and cells. It does not normalise the cells.
func split(text string, separator rune) []row {
	// Try CSV quoting first, as spreadsheets write it. If that fails, treat quotation marks as ordinary characters, so
	// that a stray one cannot swallow the following rows.
	records, ok := splitQuoted(text, separator)
	if !ok {
		records = splitLines(text, separator)
	}

	if separator == '\t' {
		return joinBroken(records)
	}
	return records
}

// splitQuoted parses text using CSV quoting rules, as written by spreadsheet programs. It returns false if the text
// seems to come from another source, and the caller then uses splitLines.
func splitQuoted(text string, separator rune) (records []row, ok bool) {
	// Vertical bars suggest a Markdown table, which splitLines handles.
	if separator == '|' {
		return nil, false
	}

	reader := csv.NewReader(strings.NewReader(text))
	reader.Comma = separator
	reader.FieldsPerRecord = -1
	reader.ReuseRecord = true
	// In tab-separated text, a stray quote suggests that the text was pasted from Word, so fail and leave it to
	// splitLines. Commas and semicolons suggest a CSV file, so tolerate stray quotes there.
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

// splitLines splits text into one row per line, treating quotation marks as ordinary characters. If separator is '|',
// it parses the text as a Markdown table.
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

// joinBroken repairs the rows of a table that was pasted from Word. Pasting starts a new line for each paragraph of a
// cell, which breaks one row into several short rows. joinBroken joins a short row with the following lines if the
// result has exactly as many cells as the header row.
func joinBroken(records []row) []row {
	var mended []row
	width := 0 // the number of cells in the latest header row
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

// extendCells reassembles a table row that was broken across several lines. It appends the following lines to a copy of
// cells until there are at least width cells, or until a line starts a new step or total. It returns the extended row
// and the number of lines consumed.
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

		// The line's first cell is another paragraph of the row's last cell.
		last := len(extended) - 1
		extended[last] = shorten(extended[last], maxCell) + " " + shorten(next.cells[0], maxCell)
		extended = append(extended, next.cells[1:]...)
		taken++
	}
	return extended, taken
}
