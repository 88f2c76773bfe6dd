package render

import (
	"errors"
	"io"
	"slices"
	"strings"
	"time"
	"unicode/utf16"
	"unicode/utf8"

	"github.com/xuri/excelize/v2"

	"github.com/motcua/motcua/engine/calendar"
)

// TextSheet is an Excel worksheet that a person can edit in a spreadsheet program. Every cell is formatted as text,
// even in rows that the person adds. This keeps "01" or "0,5" from becoming a number, and "=1" from becoming a formula.
// The only exceptions are the cells in [TextRow.Values].
type TextSheet struct {
	// Name is shown on the tab of the sheet. Excel allows 31 characters.
	Name string
	// Columns describes the columns. Their titles form the header row, which stays in view when scrolling.
	Columns []TextColumn
	// Rows are the rows below the header. A row must not have more cells than there are columns.
	Rows []TextRow
}

// TextColumn is a column of a [TextSheet].
type TextColumn struct {
	// Title is the column's text in the header row.
	Title string
	// Width is in characters.
	Width int
	// IsHidden hides the column. A spreadsheet program still saves its contents.
	IsHidden bool
	// StopsSpans keeps the column's empty cells from being merged with a long text to their left, so that they can
	// still be filled in. See [TextRow.SpansFrom].
	StopsSpans bool
	// Choices are offered in a drop-down list in every cell below the header. They must not contain a comma or a quote.
	Choices []string
	// IsClosed makes the spreadsheet program reject any text that is not in the drop-down list.
	IsClosed bool
	// RowChoices is like Choices, but is offered only in rows that have HasChoices set. It is ignored if Choices is
	// set.
	RowChoices []string
}

// TextRow is a row of a [TextSheet].
type TextRow struct {
	// Cells holds the row's texts, in column order.
	Cells []string
	// Values holds, in column order, what is written in place of a text: an int64, a float64, a calendar.Date or a local
	// time.Time. A nil or missing element leaves the text.
	Values []any
	// IsBold sets the row in bold type.
	IsBold bool
	// Tint is the row's background colour.
	Tint Tint
	// HasChoices gives the row's cells the drop-down lists in [TextColumn.RowChoices].
	HasChoices bool
	// SpansFrom lets a long text be merged with the empty cells to its right. Without merging, a sentence in a narrow
	// column could make the row taller than the screen. SpansFrom is the index of the first column whose text may be
	// merged. The value 0 turns merging off.
	SpansFrom int
}

// Add appends a cell to r. value is nil if the cell is text; see [TextRow.Values].
func (r *TextRow) Add(text string, value any) {
	r.Cells = append(r.Cells, text)
	r.Values = append(r.Values, value)
}

// Tint is the background colour of a [TextRow].
type Tint int

// The background colours that a [TextRow] can have.
const (
	TintNone Tint = iota
	TintGrey
	TintBlue
	TintYellow
)

// tintColours holds the RGB colour of each Tint except TintNone.
var tintColours = map[Tint]string{TintGrey: "F1F3F6", TintBlue: "DFE8FA", TintYellow: "FFEFB8"}

// lastSheetRow is the index of the last row that an Excel sheet can have, counting from 0.
const lastSheetRow = excelize.TotalRows - 1

// Write writes an .xlsx file that contains s, followed by any further sheets. It returns an error if writing fails, or
// if Excel does not allow a sheet's name or size.
func (s *TextSheet) Write(out io.Writer, following ...*TextSheet) error {
	return writeWorkbook(out, func(book *excelize.File) error {
		for i, sheet := range append([]*TextSheet{s}, following...) {
			if err := sheet.addTo(book, i); err != nil {
				return err
			}
		}
		return nil
	})
}

// addTo writes the sheet, with its header and rows, into an Excel workbook. The index parameter is the sheet's
// position, counting from 0. Sheets must be added in order.
func (s *TextSheet) addTo(book *excelize.File, index int) error {
	stream, err := startSheet(book, index, s.Name)
	if err != nil {
		return err
	}

	// Suppress the warning that Excel would show on every number that is stored as text.
	allCells := "A1:" + cellAddress(len(s.Columns)-1, lastSheetRow)
	if err := book.AddIgnoredErrors(s.Name, allCells, excelize.IgnoredErrorsNumberStoredAsText); err != nil {
		return err
	}

	// Go backwards so that the columns are stored in order, because the stream puts each new column before the others.
	for j, column := range slices.Backward(s.Columns) {
		if err := column.format(book, stream, j+1); err != nil {
			return err
		}
		if err := s.offerChoices(book, j); err != nil {
			return err
		}
	}

	titles := mapSlice(s.Columns, func(c TextColumn) string { return c.Title })
	heading := TextRow{Cells: titles, IsBold: true, Tint: TintGrey}
	for i, row := range append([]TextRow{heading}, s.Rows...) {
		if err := s.writeRow(book, stream, i, row); err != nil {
			return err
		}
	}
	return stream.Flush()
}

// format sets the column's width and visibility in an Excel sheet. It also makes text the column's default format,
// which applies to cells that a person adds later. The number parameter is the column's position, counting from 1.
func (c TextColumn) format(book *excelize.File, stream *excelize.StreamWriter, number int) error {
	plain, err := book.NewStyle(TextRow{}.style())
	if err != nil {
		return err
	}
	return errors.Join(
		stream.SetColStyle(number, number, plain),
		stream.SetColWidth(number, number, float64(c.Width)),
		stream.SetColVisible(number, number, !c.IsHidden),
	)
}

// style returns the Excel style for the row's cells: wrapped text with thin borders, and the row's boldness and
// background colour.
func (r TextRow) style() *excelize.Style {
	style := &excelize.Style{
		NumFmt:    textFormat,
		Font:      &excelize.Font{Family: workbookFont, Size: 10, Bold: r.IsBold},
		Alignment: &excelize.Alignment{Vertical: "top", WrapText: true},
	}

	const solidFill, thinLine = 1, 1
	if colour, ok := tintColours[r.Tint]; ok {
		style.Fill = excelize.Fill{Type: "pattern", Pattern: solidFill, Color: []string{colour}}
	}
	// Draw borders, because a background colour hides the spreadsheet's grid lines.
	for _, side := range []string{"left", "right", "top", "bottom"} {
		style.Border = append(style.Border, excelize.Border{Type: side, Style: thinLine, Color: "D0D5DD"})
	}
	return style
}

// writeRow writes one row of an Excel sheet, and makes it tall enough for its wrapped text. The index parameter is the
// row's position, where 0 is the header. A long text may be merged with the empty cells to its right; see
// [TextRow.SpansFrom].
func (s *TextSheet) writeRow(book *excelize.File, stream *excelize.StreamWriter, index int, row TextRow) error {
	style, err := book.NewStyle(row.style()) // excelize reuses the ID of an equal style
	if err != nil {
		return err
	}
	texts := make([]string, len(s.Columns))
	copy(texts, row.Cells)

	lines := 1
	for j, text := range texts {
		last, width := s.span(texts, j, row.SpansFrom)
		if last > j {
			if err := stream.MergeCell(cellAddress(j, index), cellAddress(last, index)); err != nil {
				return err
			}
		}
		if !s.Columns[j].IsHidden {
			lines = max(lines, wrappedLines(text, width))
		}
	}

	// Set the height, because not every spreadsheet program fits rows to their text when it opens a file. Do not set it
	// for a single line, because a row with a fixed height no longer grows as a person types.
	var options excelize.RowOpts
	if lines > 1 {
		const pointsPerLine = 13
		options.Height = float64(min(lines*pointsPerLine+3, excelize.MaxRowHeight))
	}

	cells := mapSlice(texts, func(text string) any {
		if text == "" { // write an empty cell too, to give it the row's background
			return excelize.Cell{StyleID: style}
		}
		return excelize.Cell{StyleID: style, Value: text}
	})
	for j, value := range row.Values {
		if value == nil {
			continue
		}
		if cells[j], err = row.typedCell(book, value); err != nil {
			return err
		}
	}
	return stream.SetRow(cellAddress(0, index), cells, options)
}

// typedCell returns the cell for an element of r.Values, in the row's style.
func (r TextRow) typedCell(book *excelize.File, value any) (cell excelize.Cell, err error) {
	style := r.style()
	style.NumFmt = 0
	cell.Value = value
	switch value := value.(type) {
	case int64:
		style.CustomNumFmt = new("#,##0")
	case calendar.Date:
		year, month, day := value.Civil()
		cell.Value = time.Date(year, month, day, 0, 0, 0, 0, time.UTC)
		style.CustomNumFmt = new("dd/mm/yyyy")
	case time.Time:
		style.CustomNumFmt = new("dd/mm/yyyy hh:mm")
	}

	cell.StyleID, err = book.NewStyle(style)
	return cell, err
}

// span decides how far a long text in a spreadsheet row extends into the empty cells to its right. The text is
// cells[column], and it takes no more cells than it needs to fit on one line. The results are the index of the last
// column covered, and the combined width in characters.
//
// The spansFrom parameter is the index of the first column whose text may extend. The value 0 means that no text may
// extend.
func (s *TextSheet) span(cells []string, column, spansFrom int) (last, width int) {
	last = column
	width = s.Columns[column].Width
	if spansFrom == 0 || column < spansFrom {
		return last, width
	}

	isFree := func(next int) bool { return next < len(cells) && cells[next] == "" && !s.Columns[next].StopsSpans }
	for isFree(last+1) && wrappedLines(cells[column], width) > 1 {
		last++
		width += s.Columns[last].Width
	}
	return last, width
}

// wrappedLines estimates how many lines a text needs in a spreadsheet cell that is width characters wide. It adds a
// tenth to the text's length to allow for capitals, bold type and word breaks.
func wrappedLines(text string, width int) int {
	return 1 + utf8.RuneCountInString(text)*11/10/max(width, 1)
}

// offerChoices adds a drop-down list to one column of an Excel sheet, selected by its index. If the column has Choices,
// every row below the header offers them. If it has only RowChoices, just the rows with HasChoices set offer those. A
// column with neither gets no list.
func (s *TextSheet) offerChoices(book *excelize.File, index int) error {
	column := s.Columns[index]
	choices := column.Choices
	var cells []string
	if len(choices) > 0 {
		cells = []string{cellAddress(index, 1) + ":" + cellAddress(index, lastSheetRow)}
	} else {
		choices = column.RowChoices
		for i, row := range s.Rows {
			if row.HasChoices {
				cells = append(cells, cellAddress(index, i+1))
			}
		}
	}
	if len(choices) == 0 || len(cells) == 0 {
		return nil
	}

	list := excelize.DataValidation{Sqref: strings.Join(cells, " "), AllowBlank: true, ShowErrorMessage: column.IsClosed}
	if err := list.SetDropList(usableChoices(choices)); err != nil {
		return err
	}
	return book.AddDataValidation(s.Name, &list)
}

// usableChoices returns the choices that can go into an Excel drop-down list. It drops choices that would exceed
// Excel's limit on the list's total length. It also drops choices that begin with "=", which could make excelize write
// the list as a formula.
func usableChoices(choices []string) (usable []string) {
	room := excelize.MaxFieldLength
	for _, choice := range choices {
		size := len(utf16.Encode([]rune(choice))) + len(",")
		if size <= room && !strings.HasPrefix(choice, "=") {
			usable = append(usable, choice)
			room -= size
		}
	}
	return usable
}
