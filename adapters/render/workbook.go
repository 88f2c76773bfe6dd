package render

import (
	"archive/zip"
	"bytes"
	"io"
	"slices"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/xuri/excelize/v2"

	"github.com/motcua/motcua/engine/calendar"
)

// sheet is a table of figures that becomes one worksheet of an Excel file. The first row is the header. Each cell is an
// int, a float64, a string or a calendar.Date.
type sheet struct {
	name string
	rows [][]any
	bold map[int]bool // the indexes of the rows to set in bold, such as totals

	footer string // printed on each page, unless it is ""
}

// workbookFont is the typeface of every cell.
const workbookFont = "Arial"

// The IDs of number formats that are built into every spreadsheet program.
const (
	twoDecimalsFormat = 2
	textFormat        = 49
)

// writeWorkbook creates an Excel workbook, calls fill to add the sheets, and writes the result to out as an .xlsx file.
func writeWorkbook(out io.Writer, fill func(*excelize.File) error) error {
	book := excelize.NewFile()
	defer book.Close() // removes the temporary files of large sheets

	if err := book.SetDocProps(&excelize.DocProperties{Creator: "motcua"}); err != nil {
		return err
	}
	if err := book.SetDefaultFont(workbookFont); err != nil {
		return err
	}

	if err := fill(book); err != nil {
		return err
	}
	packed, err := book.WriteToBuffer()
	if err != nil {
		return err
	}
	return writeSortedParts(out, packed.Bytes())
}

// writeSortedParts writes a copy of an .xlsx file (a ZIP archive) with its members sorted by name. This makes the
// output reproducible, because excelize writes streamed sheets in a random order.
func writeSortedParts(out io.Writer, book []byte) error {
	parts, err := zip.NewReader(bytes.NewReader(book), int64(len(book)))
	if err != nil {
		return err
	}
	slices.SortFunc(parts.File, func(a, b *zip.File) int { return strings.Compare(a.Name, b.Name) })

	sorted := zip.NewWriter(out)
	for _, part := range parts.File {
		if err := sorted.Copy(part); err != nil {
			return err
		}
	}
	return sorted.Close()
}

// startSheet adds a named sheet to an Excel workbook, and returns a stream for writing its rows. The index parameter is
// the sheet's position, counting from 0. The sheet's first row stays in view when scrolling. The stream stores every
// string as text, even if it looks like a formula.
func startSheet(book *excelize.File, index int, name string) (stream *excelize.StreamWriter, err error) {
	if index == 0 { // a new workbook already has one sheet
		err = book.SetSheetName(book.GetSheetName(0), name)
	} else {
		_, err = book.NewSheet(name)
	}
	if err != nil {
		return nil, err
	}

	// Clear the sheet's recorded size. A stream would leave it at one cell, and a program that trusts the size would
	// miss the other cells.
	if err := book.SetSheetDimension(name, ""); err != nil {
		return nil, err
	}

	stream, err = book.NewStreamWriter(name)
	if err != nil {
		return nil, err
	}
	heading := excelize.Panes{Freeze: true, YSplit: 1, TopLeftCell: "A2", ActivePane: "bottomLeft"}
	return stream, stream.SetPanes(&heading)
}

// cellAddress returns the spreadsheet address of a cell, such as "B2" for column 1 and row 1. Columns and rows count
// from 0. For a cell outside the sheet's limits it returns "", which excelize's stream writer rejects.
func cellAddress(column, row int) string {
	address, _ := excelize.CoordinatesToCellName(column+1, row+1)
	return address
}

// figureStyles holds the IDs of the cell styles that [addFigures] registers in an Excel workbook.
type figureStyles struct{ heading, bold, date, decimal, boldDecimal int }

// addFigures writes tables of figures into an empty Excel workbook, one worksheet for each table. It first registers
// the cell styles that the tables need.
func addFigures(book *excelize.File, sheets []sheet) (err error) {
	var styles figureStyles
	bold := &excelize.Font{Family: workbookFont, Size: 11, Bold: true}
	for _, wanted := range []struct {
		id    *int
		style excelize.Style
	}{
		{&styles.heading, excelize.Style{Font: bold, Alignment: &excelize.Alignment{Vertical: "top", WrapText: true}}},
		{&styles.bold, excelize.Style{Font: bold}},
		{&styles.date, excelize.Style{CustomNumFmt: new("dd/mm/yyyy")}},
		{&styles.decimal, excelize.Style{NumFmt: twoDecimalsFormat}},
		{&styles.boldDecimal, excelize.Style{NumFmt: twoDecimalsFormat, Font: bold}},
	} {
		if *wanted.id, err = book.NewStyle(&wanted.style); err != nil {
			return err
		}
	}

	for i, s := range sheets {
		stream, err := startSheet(book, i, s.name)
		if err != nil {
			return err
		}
		if s.footer != "" { // the stream writes the footer when it is flushed
			if err := book.SetHeaderFooter(s.name, &excelize.HeaderFooterOptions{OddFooter: "&L" + s.footer}); err != nil {
				return err
			}
		}
		if err := s.write(stream, styles); err != nil {
			return err
		}
	}
	return nil
}

// write writes the sheet's column widths and all its rows to an Excel stream, and then flushes the stream. The header
// and the rows in s.bold are set in bold.
func (s *sheet) write(stream *excelize.StreamWriter, styles figureStyles) error {
	// Go backwards so that the columns are stored in order, because the stream puts each new column before the others.
	for j := range slices.Backward(s.rows[0]) {
		if err := stream.SetColWidth(j+1, j+1, float64(s.width(j))); err != nil {
			return err
		}
	}

	for i, row := range s.rows {
		var rowStyle int
		if i == 0 {
			rowStyle = styles.heading
		} else if s.bold[i] {
			rowStyle = styles.bold
		}

		cells := mapSlice(row, func(value any) any { return styles.cell(value, rowStyle) })
		if err := stream.SetRow(cellAddress(0, i), cells); err != nil {
			return err
		}
	}
	return stream.Flush()
}

// cell converts a value to a styled Excel cell. A date gets the date style, and a zero date gives an empty cell. A
// float64 gets two decimal places, in bold if rowStyle is s.bold. Any other value gets rowStyle.
func (s figureStyles) cell(value any, rowStyle int) excelize.Cell {
	switch value := value.(type) {
	case calendar.Date:
		if value == 0 {
			return excelize.Cell{}
		}
		year, month, day := value.Civil()
		return excelize.Cell{StyleID: s.date, Value: time.Date(year, month, day, 0, 0, 0, 0, time.UTC)}
	case float64:
		if rowStyle == s.bold {
			return excelize.Cell{StyleID: s.boldDecimal, Value: value}
		}
		return excelize.Cell{StyleID: s.decimal, Value: value}
	}
	return excelize.Cell{StyleID: rowStyle, Value: value}
}

// width returns the width, in characters, for a column of the sheet. The width fits the column's longest string below
// the header, but stays between 14 and 56.
func (s *sheet) width(column int) int {
	const least, most = 14, 56
	width := least
	for _, row := range s.rows[1:] {
		if column < len(row) {
			text, _ := row[column].(string)
			width = max(width, utf8.RuneCountInString(text)+2)
		}
	}
	return min(width, most)
}
