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

// sheet is a table of a workbook. The first row is its heading. A cell is an int, a float64, a string or a
// calendar.Date.
type sheet struct {
	name string
	rows [][]any
	bold map[int]bool // by index, the rows of totals
}

// workbookFont is the typeface of every cell.
const workbookFont = "Arial"

// The numbers of formats that every spreadsheet program has built in.
const (
	twoDecimalsFormat = 2
	textFormat        = 49
)

// writeWorkbook writes an .xlsx file with the sheets that fill adds.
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

// writeSortedParts copies a workbook with its parts sorted by name. excelize writes streamed sheets in a random order,
// and the same figures should give the same file.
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

// startSheet begins the sheet with an index, whose first row stays in view. The stream stores a string as text, even if
// it looks like a formula.
func startSheet(book *excelize.File, index int, name string) (stream *excelize.StreamWriter, err error) {
	if index == 0 { // a new workbook already has one sheet
		err = book.SetSheetName(book.GetSheetName(0), name)
	} else {
		_, err = book.NewSheet(name)
	}
	if err != nil {
		return nil, err
	}

	// A stream would leave the stated size at one cell, and a reader that trusts it would miss the others.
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

// cellAddress returns an address such as "B2". The column and the row count from 0. Beyond the edge of a sheet the
// address is "", which a stream rejects.
func cellAddress(column, row int) string {
	address, _ := excelize.CoordinatesToCellName(column+1, row+1)
	return address
}

// figureStyles has the ids that a workbook of figures gave its styles.
type figureStyles struct{ heading, bold, date, decimal, boldDecimal int }

// addFigures adds sheets of figures to an empty workbook.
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
		if err := s.write(stream, styles); err != nil {
			return err
		}
	}
	return nil
}

// write writes the widths of the columns and all rows, and ends the stream.
func (s *sheet) write(stream *excelize.StreamWriter, styles figureStyles) error {
	// A stream puts each column before those that it has, so going backwards stores them in order.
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

// cell gives a value the style of its type, or else that of its row. A zero date leaves the cell empty.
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

// width returns the width of a column in characters. It fits the texts below the heading, within limits.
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
