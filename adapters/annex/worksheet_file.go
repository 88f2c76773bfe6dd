package annex

import (
	"bytes"
	"encoding/csv"
	"errors"
	"io"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"

	"github.com/motcua/motcua/adapters/internal/officefile"
	"github.com/motcua/motcua/adapters/render"
	"github.com/motcua/motcua/engine/i18n"
)

// File returns the worksheet as a file with the given name, which must end in .xlsx or .csv. [Read] reads either.
// A workbook has its headings and choices in the language. A CSV file always has the English ones, because programs
// edit it too. No cell of either is a formula.
func (w *Worksheet) File(name string, lang i18n.Lang) ([]byte, error) {
	switch strings.ToLower(filepath.Ext(name)) {
	case ".xlsx":
		return w.workbook(lang)
	case ".csv":
		// Without a byte order mark, Excel does not take the text for UTF-8.
		return append([]byte("\ufeff"), w.csv()...), nil
	}
	return nil, i18n.NewError("the name of the worksheet must end in .xlsx or .csv")
}

// csv returns the worksheet as comma-separated values.
func (w *Worksheet) csv() []byte {
	var out bytes.Buffer
	table := render.NewCSV(&out)
	for _, record := range w.Records() {
		_ = table.Write(record...) // a bytes.Buffer cannot fail
	}
	_ = table.Flush()
	return out.Bytes()
}

// readWorksheet reads a file that [Worksheet.File] wrote, also after a spreadsheet program has saved it in another
// format. It reports false if the first row is not that of a worksheet.
func readWorksheet(content []byte) (w *Worksheet, isWorksheet bool, err error) {
	records, err := worksheetRecords(content)
	if err != nil {
		return nil, false, err
	}
	if records == nil {
		return nil, false, nil
	}
	w, err = parseRecords(records)
	return w, true, err
}

// worksheetRecords returns the raw cells of a worksheet by row, or nil if the file is no worksheet.
func worksheetRecords(content []byte) ([][]string, error) {
	if len(content) > MaxFile { // readBook checks this too, but a text file does not go through it
		return nil, officefile.ErrLarge
	}
	if !isOfficeFile(content) {
		return textRecords(content)
	}

	book, err := readBook(content)
	if err != nil {
		return nil, err
	}
	// The officer may have added sheets of their own, also in front.
	for _, sheet := range book.Sheets {
		if len(sheet.Rows) > 0 && isWorksheetHeading(sheet.Rows[0].Cells) {
			return sheetRecords(sheet)
		}
	}
	return nil, nil
}

// isWorksheetHeading reports whether most of the nine headings are among the cells. It does not ask for all, so that
// a worksheet with a deleted column gets an error, and is not taken for an annex.
func isWorksheetHeading(cells []string) bool {
	found := 0
	for _, text := range cells[:min(len(cells), worksheetWidth)] {
		if slices.Contains(markColumns, headingWords.english(text)) {
			found++
		}
	}
	return found > len(markColumns)/2
}

// worksheetWidth is the most columns that a worksheet has.
var worksheetWidth = len(markColumns) + maxColumns

// sheetRecords returns the cells of a sheet, with an empty record for each empty row, so that an error can name its
// cell. Unlike those of an annex, hidden rows are read: a filter must not drop steps.
func sheetRecords(sheet officefile.Sheet) ([][]string, error) {
	var records [][]string
	for _, r := range sheet.Rows {
		if r.Line > maxRows {
			return nil, officefile.ErrLarge
		}
		if r.Line <= len(records) { // no spreadsheet program stores rows out of order
			return nil, officefile.ErrDamaged
		}

		for i, text := range r.Cells {
			r.Cells[i] = roundStored(text)
		}
		records = append(records, make([][]string, r.Line-len(records))...)
		records[r.Line-1] = r.Cells
	}
	return records, nil
}

// storedFraction matches a number with more digits than a spreadsheet shows.
var storedFraction = pattern(`^\d+\.\d{15,18}(?:E-\d)?$`)

// roundStored returns a number as a spreadsheet shows it, and any other text unchanged. In a cell that has lost the
// format of text, Excel stores 1.1 as 1.1000000000000001.
func roundStored(text string) string {
	if !storedFraction().MatchString(text) {
		return text
	}
	number, err := strconv.ParseFloat(text, 64)
	if err != nil {
		return text
	}
	const shownDigits = 15
	return strconv.FormatFloat(number, 'g', shownDigits, 64)
}

// textRecords returns the cells of a worksheet that was saved as text, or nil if the text is no worksheet.
func textRecords(content []byte) ([][]string, error) {
	separator, ok := worksheetSeparator(decodeText(content))
	if !ok {
		return nil, nil
	}
	return delimitedRecords(content, separator)
}

// delimitedRecords returns a record for each row of a sheet that a spreadsheet program has saved as text.
func delimitedRecords(content []byte, separator rune) ([][]string, error) {
	text := decodeText(content)
	if err := checkTextSize(text); err != nil {
		return nil, err
	}

	// Excel's plain "CSV" is in a code page, and has a question mark for each letter that the code page lacks. UTF-16
	// is not valid UTF-8 either, but loses no letters. Its zero bytes tell it from a code page.
	isUTF16 := bytes.IndexByte(content, 0) >= 0
	isCodePage := !isUTF16 && !utf8.Valid(content)
	if isCodePage && lostLetter().MatchString(text) {
		return nil, i18n.NewError("the worksheet lost Vietnamese letters when it was saved; save it as .xlsx or as CSV UTF-8")
	}

	// LazyQuotes stays off, because a stray quote could swallow the rows after it.
	reader := csv.NewReader(strings.NewReader(text))
	reader.Comma = separator
	reader.FieldsPerRecord = -1

	var records [][]string
	for {
		skipped := leadingEmptyLines(text[reader.InputOffset():])
		record, err := reader.Read()
		if errors.Is(err, io.EOF) {
			return records, nil
		}

		// The reader skips empty lines, but a spreadsheet shows them as rows, and an error must name the right one.
		records = append(records, make([][]string, skipped)...)
		if err != nil { // with a valid separator and rows of any length, only a quote can cause it
			return nil, i18n.NewError("row %d of the worksheet has a quotation mark out of place", len(records)+1)
		}
		records = append(records, record)
	}
}

// leadingEmptyLines counts the empty lines with which a text begins.
func leadingEmptyLines(text string) int {
	end := len(text) - len(strings.TrimLeft(text, "\r\n"))
	return strings.Count(text[:end], "\n")
}

// lostLetter matches a question mark inside a word.
var lostLetter = pattern(`\pL\?\pL`)

// worksheetSeparator returns the separator at which the first line splits into the heading of a worksheet. A
// spreadsheet program chooses it by the regional settings.
func worksheetSeparator(text string) (separator rune, ok bool) {
	firstLine, _, _ := strings.Cut(text[:min(len(text), maxCell)], "\n")
	firstLine = strings.ReplaceAll(firstLine, `"`, "")
	for _, separator := range ",;\t" {
		if isWorksheetHeading(strings.Split(firstLine, string(separator))) {
			return separator, true
		}
	}
	return 0, false
}

// parseRecords returns the worksheet that has the raw cells, in either language. It changes the records.
func parseRecords(records [][]string) (*Worksheet, error) {
	if err := checkHeading(records[0]); err != nil {
		return nil, err
	}

	var budget textBudget
	for _, record := range records[1:] {
		if err := budget.spend(record); err != nil {
			return nil, err
		}
		// The kind says which words the other cells have, so it comes first.
		if len(record) > kindColumn {
			record[kindColumn] = kindWords.english(record[kindColumn])
			translateMarks(record[:min(len(record), worksheetWidth)], glossary.english)
		}
	}
	return ParseWorksheet(records)
}

// checkHeading returns an error unless the nine columns are in their places.
func checkHeading(cells []string) error {
	for i, name := range markColumns {
		if i >= len(cells) || headingWords.english(cells[i]) != name {
			cell := string(rune('A'+i)) + "1"
			wanted := i18n.Text{VI: headingWords.vietnamese(name), EN: name}
			return i18n.NewError("cell %s must be «%v»; keep the first row and the first nine columns of the worksheet as they were written", cell, wanted)
		}
	}
	return nil
}
