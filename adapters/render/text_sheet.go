package render

import (
	"errors"
	"io"
	"slices"
	"strings"
	"unicode/utf16"
	"unicode/utf8"

	"github.com/xuri/excelize/v2"
)

// TextSheet is a sheet of a workbook, which a person corrects in a spreadsheet program. Every cell has the format
// of text, also in rows that the person adds, so that "01" or "0,5" does not become a number, nor "=1" a formula.
type TextSheet struct {
	// Name is shown on the tab of the sheet. Excel allows 31 characters.
	Name string
	// Columns gives the heading, which stays in view.
	Columns []TextColumn
	// Rows follow the heading. None may have more cells than there are columns.
	Rows []TextRow
}

// TextColumn is a column of a [TextSheet].
type TextColumn struct {
	// Title is the column's cell in the heading.
	Title string
	// Width is in characters.
	Width int
	// IsHidden keeps the column out of sight. A spreadsheet program still saves it.
	IsHidden bool
	// StopsSpans keeps the empty cells of the column from being merged, so that they can be filled in.
	StopsSpans bool
	// Choices are offered in each cell below the heading. They must not contain a comma or a quote.
	Choices []string
	// IsClosed makes the spreadsheet program refuse a text that is not among the choices.
	IsClosed bool
	// RowChoices are offered in the rows that have HasChoices. A column has either these or Choices.
	RowChoices []string
}

// TextRow is a row of a [TextSheet].
type TextRow struct {
	// Cells has the texts, by column.
	Cells []string
	// IsBold sets the row in bold type.
	IsBold bool
	// Tint is the row's background.
	Tint Tint
	// HasChoices offers the RowChoices of each column.
	HasChoices bool
	// SpansFrom, unless it is 0, is the first column in which a long text is merged with the empty cells after it. In
	// a narrow column, a sentence would otherwise make the row taller than the screen.
	SpansFrom int
}

// Tint is the background of a [TextRow].
type Tint int

// The backgrounds of rows.
const (
	TintNone Tint = iota
	TintGrey
	TintBlue
	TintYellow
)

// tintColours has the colour of each Tint but TintNone.
var tintColours = map[Tint]string{TintGrey: "F1F3F6", TintBlue: "DFE8FA", TintYellow: "FFEFB8"}

// lastSheetRow is the last row that a sheet can have, counted from 0.
const lastSheetRow = excelize.TotalRows - 1

// Write writes an .xlsx file with the sheet and any that follow it. It fails if writing fails, or if Excel does not
// allow the name or the size of a sheet.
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

// addTo adds the sheet to a workbook, at an index.
func (s *TextSheet) addTo(book *excelize.File, index int) error {
	stream, err := startSheet(book, index, s.Name)
	if err != nil {
		return err
	}

	// Excel would put a warning on each number that is stored as text.
	allCells := "A1:" + cellAddress(len(s.Columns)-1, lastSheetRow)
	if err := book.AddIgnoredErrors(s.Name, allCells, excelize.IgnoredErrorsNumberStoredAsText); err != nil {
		return err
	}

	// A stream puts each column before those that it has, so going backwards stores them in order.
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

// format sets the width and visibility of the column, and the style of the cells that a person adds. Its number counts
// from 1.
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

// style returns the style of the row's cells.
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
	// A background hides the grid, so the cells have borders.
	for _, side := range []string{"left", "right", "top", "bottom"} {
		style.Border = append(style.Border, excelize.Border{Type: side, Style: thinLine, Color: "D0D5DD"})
	}
	return style
}

// writeRow writes the row with an index, and merges its long texts with the empty cells after them.
func (s *TextSheet) writeRow(book *excelize.File, stream *excelize.StreamWriter, index int, row TextRow) error {
	style, err := book.NewStyle(row.style()) // equal styles share an id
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

	// Not every spreadsheet program fits the rows to their text on opening. A row that is given a height no longer
	// grows as a person types, so a row of one line gets none.
	var options excelize.RowOpts
	if lines > 1 {
		const pointsPerLine = 13
		options.Height = float64(min(lines*pointsPerLine+3, excelize.MaxRowHeight))
	}

	cells := mapSlice(texts, func(text string) any {
		if text == "" { // it is written all the same, to give it the row's background
			return excelize.Cell{StyleID: style}
		}
		return excelize.Cell{StyleID: style, Value: text}
	})
	return stream.SetRow(cellAddress(0, index), cells, options)
}

// span returns the last column that the text in a column covers, and the width that it has then. It takes no more
// empty cells than it needs for one line.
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

// wrappedLines estimates how many lines a text takes in a width. It adds a tenth for capitals, bold type and the
// breaks between words.
func wrappedLines(text string, width int) int {
	return 1 + utf8.RuneCountInString(text)*11/10/max(width, 1)
}

// offerChoices adds the drop-down list of the column with an index, if it has one.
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

// usableChoices leaves out the choices that do not fit in Excel's limit on a list, and those that begin with "=", which
// could make excelize write the list as a formula.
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
