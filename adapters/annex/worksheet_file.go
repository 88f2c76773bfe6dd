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

// File returns the worksheet as the contents of a file that the user can edit and [Read] can import. The extension of
// name selects the format, and must be .xlsx or .csv.
//
// An .xlsx file has Vietnamese headings and keywords if lang is Vietnamese, and English ones otherwise. A CSV file
// always has them in English, because scripts also edit it. Neither format contains formulas.
func (w *Worksheet) File(name string, lang i18n.Lang) ([]byte, error) {
	switch strings.ToLower(filepath.Ext(name)) {
	case ".xlsx":
		return w.workbook(lang)
	case ".csv":
		return append([]byte(render.ByteOrderMark), w.csv()...), nil
	}
	return nil, i18n.NewError("the name of the worksheet must end in .xlsx or .csv")
}

func (w *Worksheet) csv() []byte {
	var out bytes.Buffer
	table := render.NewCSV(&out)
	for _, record := range w.Records() {
		_ = table.Write(record...) // writing to a bytes.Buffer cannot fail
	}
	_ = table.Flush()
	return out.Bytes()
}

// readWorksheet parses a file that was written by [Worksheet.File], even if a spreadsheet program has since saved it in
// another format. The isWorksheet result is false if the file does not have a worksheet's header row.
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

// worksheetRecords returns the rows of raw cells in a saved [Worksheet], which may be an office file or delimited text.
// It returns nil and no error if the file does not have a worksheet's header row.
func worksheetRecords(content []byte) ([][]string, error) {
	if len(content) > MaxFile { // readBook also checks the size, but is not called for text files
		return nil, officefile.ErrLarge
	}
	if !isOfficeFile(content) {
		return textRecords(content)
	}

	book, err := readBook(content)
	if err != nil {
		return nil, err
	}
	// Search all sheets, because the user may have inserted other sheets before the worksheet.
	for _, sheet := range book.Sheets {
		if len(sheet.Rows) > 0 && isWorksheetHeading(sheet.Rows[0].Cells) {
			return sheetRecords(sheet)
		}
	}
	return nil, nil
}

// isWorksheetHeading reports whether the cells are the header row of a saved [Worksheet]. More than half of the names
// in [markColumns] must be present. It does not require all names, so that a worksheet with a deleted column is
// reported as invalid instead of being imported as a new document.
func isWorksheetHeading(cells []string) bool {
	found := 0
	for _, text := range cells[:min(len(cells), worksheetWidth)] {
		if slices.Contains(markColumns, headingWords.english(text)) {
			found++
		}
	}
	return found > len(markColumns)/2
}

// worksheetWidth is the maximum number of columns in a worksheet file.
var worksheetWidth = len(markColumns) + maxColumns

// sheetRecords returns the cells of a spreadsheet, with one record for each row. Empty rows get empty records, so that
// error messages can give the right row number. Hidden rows are included, because a filter that the user left active
// must not remove steps from a procedure.
func sheetRecords(sheet officefile.Sheet) ([][]string, error) {
	var records [][]string
	for _, r := range sheet.Rows {
		if r.Line > maxRows {
			return nil, officefile.ErrLarge
		}
		if r.Line <= len(records) { // spreadsheet programs always store rows in order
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

// storedFraction matches a decimal number that has more digits than a spreadsheet program displays.
var storedFraction = pattern(`^\d+\.\d{15,18}(?:E-\d)?$`)

// roundStored removes floating-point noise from the text of a spreadsheet cell. For example, Excel may store the step
// number 1.1 as "1.1000000000000001", which roundStored turns back into "1.1". Any other text is returned unchanged.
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

// textRecords returns the rows of cells in a [Worksheet] that was saved as delimited text. It returns nil and no error
// if the first line is not a worksheet's header row.
func textRecords(content []byte) ([][]string, error) {
	separator, ok := worksheetSeparator(decodeText(content))
	if !ok {
		return nil, nil
	}
	return delimitedRecords(content, separator)
}

// delimitedRecords parses CSV or similar text that a spreadsheet program has saved, and returns one record for each
// row. Empty lines get empty records, so that the row numbers match the spreadsheet. It returns an error if the text is
// too large, has a stray quotation mark, or lost Vietnamese letters when it was saved.
func delimitedRecords(content []byte, separator rune) ([][]string, error) {
	text := decodeText(content)
	if err := checkTextSize(text); err != nil {
		return nil, err
	}

	// Excel's plain "CSV" format uses a legacy code page, and writes "?" for each letter that the code page lacks.
	// UTF-16 is also invalid as UTF-8 but loses no letters, so recognise it by its zero bytes.
	isUTF16 := bytes.IndexByte(content, 0) >= 0
	isCodePage := !isUTF16 && !utf8.Valid(content)
	if isCodePage && lostLetter().MatchString(text) {
		return nil, i18n.NewError("the worksheet lost Vietnamese letters when it was saved; save it as .xlsx or as CSV UTF-8")
	}

	// Leave LazyQuotes off, because a stray quotation mark could swallow the rows after it.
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

		// Add a record for each empty line that the reader skipped, because a spreadsheet counts those lines as rows.
		records = append(records, make([][]string, skipped)...)
		if err != nil { // with these settings, only a misplaced quotation mark causes an error
			return nil, i18n.NewError("row %d of the worksheet has a quotation mark out of place; remove the mark, or save the worksheet as .xlsx", len(records)+1)
		}
		records = append(records, record)
	}
}

// leadingEmptyLines returns the number of empty lines at the start of text.
func leadingEmptyLines(text string) int {
	end := len(text) - len(strings.TrimLeft(text, "\r\n"))
	return strings.Count(text[:end], "\n")
}

// lostLetter matches a question mark inside a word, which shows that a letter was lost when the file was saved.
var lostLetter = pattern(`\pL\?\pL`)

// worksheetSeparator detects whether a [Worksheet] that was saved as text uses commas, semicolons or tabs. Spreadsheet
// programs choose the separator according to the regional settings. The function returns false if no separator splits
// the first line into a worksheet's header row.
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

// parseRecords validates and parses the raw cells of a saved [Worksheet]. The first record must be the header row.
// Keywords may be in Vietnamese or English, and the function translates them to English in place.
func parseRecords(records [][]string) (*Worksheet, error) {
	if err := checkHeading(records[0]); err != nil {
		return nil, err
	}

	var budget textBudget
	for _, record := range records[1:] {
		if err := budget.spend(record); err != nil {
			return nil, err
		}
		// Translate the kind first, because translateMarks depends on it.
		if len(record) > kindColumn {
			record[kindColumn] = kindWords.english(record[kindColumn])
			translateMarks(record[:min(len(record), worksheetWidth)], glossary.english)
		}
	}
	return ParseWorksheet(records)
}

// checkHeading returns an error unless a worksheet's header row begins with the names in [markColumns], in order. The
// names may be in Vietnamese or English.
func checkHeading(cells []string) error {
	for i, name := range markColumns {
		if i >= len(cells) || headingWords.english(cells[i]) != name {
			cell := string(rune('A'+i)) + "1"
			wanted := i18n.Text{VI: headingWords.vietnamese(name), EN: name}
			return i18n.NewError("the heading in cell %s must be “%v”; restore the worksheet's original headings and the order of its first nine columns", cell, wanted)
		}
	}
	return nil
}
