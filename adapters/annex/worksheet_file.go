package annex

import (
	"bytes"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"github.com/motcua/motcua/adapters/officefile"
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
// another format. The isWorksheet result is false if book does not have a worksheet's header row.
func readWorksheet(book *officefile.Book) (w *Worksheet, isWorksheet bool, err error) {
	// Search all sheets, because the user may have inserted other sheets before the worksheet.
	for _, sheet := range book.Sheets {
		if len(sheet.Rows) == 0 || !isWorksheetHeading(sheet.Rows[0].Cells) {
			continue
		}
		records, err := sheetRecords(sheet)
		if err != nil {
			return nil, true, err
		}
		w, err = parseRecords(records)
		return w, true, err
	}
	return nil, false, nil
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

// parseRecords validates and parses the raw cells of a saved [Worksheet]. The first record must be the header row.
// Keywords may be in Vietnamese or English, and the function translates them to English in place.
func parseRecords(records [][]string) (*Worksheet, error) {
	if err := checkHeading(records[0]); err != nil {
		return nil, err
	}

	for _, record := range records[1:] {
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
