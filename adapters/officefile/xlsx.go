package officefile

import (
	"bytes"
	"cmp"
	"errors"
	"strings"

	"github.com/xuri/excelize/v2"

	"github.com/motcua/motcua/engine/i18n"
)

// readXLSX extracts the cell text from an .xlsx workbook, which must have passed [checkWorkbook]. For a formula, it uses
// the result saved in the file.
func readXLSX(content []byte) (book *Book, err error) {
	defer func() {
		_, isInWords := errors.AsType[i18n.Error](err)
		if recover() != nil || (err != nil && !isInWords) { // excelize panics on some malformed sheets
			book, err = nil, ErrDamaged
		}
	}()

	// With equal limits, excelize writes no temporary files, so the file need not be closed.
	file, err := excelize.OpenReader(bytes.NewReader(content),
		excelize.Options{RawCellValue: true, UnzipSizeLimit: maxUnzip, UnzipXMLSizeLimit: maxUnzip})
	if err != nil {
		return nil, err
	}

	reader := &xlsxReader{File: file, book: &Book{}, fonts: map[int]*excelize.Font{}}
	reader.readFormats()
	for _, reader.sheet = range file.GetSheetList() {
		if err := reader.readSheet(); err != nil {
			return nil, err
		}
	}
	return reader.book, reader.book.fillMerged()
}

// xlsxReader copies the sheets of a workbook into a [Book].
type xlsxReader struct {
	File    *excelize.File
	book    *Book
	sheet   string                 // the name of the sheet being read
	fonts   map[int]*excelize.Font // by the style's index, because excelize builds a style anew for each call
	formats *numberFormats
}

// readFormats sets x.formats. It does not use GetStyle, which ignores a workbook's own code for a built-in format.
func (x *xlsxReader) readFormats() {
	properties, _ := x.File.GetWorkbookProps() // cannot fail once the workbook is open
	x.formats = newNumberFormats()
	x.formats.is1904 = *cmp.Or(properties.Date1904, new(false))
	if defined := x.File.Styles.NumFmts; defined != nil {
		for _, format := range defined.NumFmt {
			x.formats.define(format.NumFmtID, format.FormatCode)
		}
	}
}

func (x *xlsxReader) readSheet() error {
	merged, err := x.File.GetMergeCells(x.sheet, true)
	if err != nil && strings.HasSuffix(err.Error(), "is not a worksheet") { // a chart; the error has no type
		return nil
	}
	if err != nil {
		return err
	}
	isVisible, _ := x.File.GetSheetVisible(x.sheet) // fails only for an invalid name, as the call above does
	x.book.addSheet(x.sheet)
	x.book.current().IsHidden = !isVisible

	// Refuse sheets that share their content, because checkWorkbook has counted it only once.
	parsed := 0
	for range x.File.Sheet.Range {
		parsed++
	}
	if parsed < len(x.book.Sheets) {
		return ErrDamaged
	}

	for _, cells := range merged {
		area := areaOf(cells[0])
		x.book.merge(MergedCell{Column: area.Min.X - 1, From: area.Min.Y, To: area.Max.Y - 1})
	}
	// Otherwise excelize would search the merged ranges for each cell that it is asked about.
	if err := x.File.UnmergeCell(x.sheet, "A1", "XFD1048576"); err != nil {
		return err
	}
	return x.readRows()
}

func (x *xlsxReader) readRows() error {
	rows, err := x.File.Rows(x.sheet)
	if err != nil {
		return err
	}
	for line := 1; rows.Next(); line++ {
		isHidden := rows.GetRowOpts().Hidden
		values, err := rows.Columns()
		if err != nil {
			return err
		}
		if isHidden && len(values) > 0 {
			x.book.hide(line)
		}

		for column, value := range values[:min(len(values), maxColumns)] {
			if value == "" {
				continue
			}
			name, _ := excelize.CoordinatesToCellName(column+1, line) // excelize has checked the position
			text, err := x.textOf(name, value)
			if err := cmp.Or(err, x.book.put(line, column, text)); err != nil {
				return err
			}
		}
	}
	return rows.Close()
}

// textOf returns the text of a cell such as "B2", given its raw value.
func (x *xlsxReader) textOf(cell, value string) (string, error) {
	index, styleErr := x.File.GetCellStyle(x.sheet, cell)
	kind, typeErr := x.File.GetCellType(x.sheet, cell)
	runs, runsErr := x.File.GetCellRichText(x.sheet, cell)
	if x.fonts[index] == nil {
		style, _ := x.File.GetStyle(index) // nil if the workbook has no such style
		x.fonts[index] = cmp.Or(cmp.Or(style, &excelize.Style{}).Font, &excelize.Font{})
	}
	format := 0
	if styles := x.File.Styles.CellXfs; styles != nil && index >= 0 && index < len(styles.Xf) {
		format = *cmp.Or(styles.Xf[index].NumFmtID, new(0))
	}

	switch kind {
	case excelize.CellTypeUnset, excelize.CellTypeNumber:
		value, format = x.formats.number(value, format), 0
	case excelize.CellTypeBool:
		value = formatBool(value != "0")
	case excelize.CellTypeError:
		value = unread(value)
	}
	if len(runs) == 0 || (len(runs) == 1 && runs[0].Font == nil) {
		runs = []excelize.RichTextRun{{Text: value}}
	}

	var text strings.Builder
	for _, run := range runs {
		own := cmp.Or(run.Font, x.fonts[index])
		isRaised, isLowered := own.VertAlign == "superscript", own.VertAlign == "subscript"
		text.WriteString(font{isStruck: own.Strike, isRaised: isRaised, isLowered: isLowered}.apply(run.Text))
	}
	return x.formats.text(strings.ReplaceAll(text.String(), "_x000D_", ""), format), cmp.Or(styleErr, typeErr, runsErr)
}
