package render

import (
	"fmt"
	"io"
	"strings"
	"unicode/utf8"
)

// TextSheet is a workbook of one sheet, which a person corrects in a spreadsheet program. Every cell has the format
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

// tintColours has the colour of each Tint after TintNone, as ARGB.
var tintColours = []string{"FFF1F3F6", "FFDFE8FA", "FFFFEFB8"}

// Write writes the workbook as an .xlsx file. It fails only if writing to out fails.
func (s *TextSheet) Write(out io.Writer) error {
	return packWorkbook(out, textStyles(), encodedSheet{s.Name, s.xml()})
}

// textStyles returns a style sheet with the styles that [TextRow.style] numbers.
func textStyles() string {
	// Excel reserves the first two fills.
	fills := []string{`<patternFill patternType="none"/>`, `<patternFill patternType="gray125"/>`}
	fillOfTint := []int{0}
	for _, colour := range tintColours {
		fillOfTint = append(fillOfTint, len(fills))
		fills = append(fills, `<patternFill patternType="solid"><fgColor rgb="`+colour+`"/></patternFill>`)
	}

	// The number format 49 is text.
	const style = `<xf numFmtId="49" fontId="%d" fillId="%d" borderId="1" xfId="0" applyNumberFormat="1" applyFont="1" ` +
		`applyFill="1" applyBorder="1" applyAlignment="1"><alignment vertical="top" wrapText="1"/></xf>`
	const plainFont, boldFont = 0, 1
	styles := `<xf/>`
	for _, fill := range fillOfTint {
		styles += fmt.Sprintf(style, plainFont, fill) + fmt.Sprintf(style, boldFont, fill)
	}

	// A background hides the grid, so the cells have borders.
	border := ""
	for _, side := range []string{"left", "right", "top", "bottom"} {
		border += `<` + side + ` style="thin"><color rgb="FFD0D5DD"/></` + side + `>`
	}

	const font = `<sz val="10"/><name val="Arial"/>`
	return `<styleSheet xmlns="` + sheetSchema + `">` +
		`<fonts><font>` + font + `</font><font><b/>` + font + `</font></fonts>` +
		`<fills><fill>` + strings.Join(fills, `</fill><fill>`) + `</fill></fills>` +
		`<borders><border/><border>` + border + `</border></borders>` +
		`<cellStyleXfs><xf/></cellStyleXfs><cellXfs>` + styles + `</cellXfs></styleSheet>`
}

// style returns the index of the row's style. After the default style, each tint has a plain and a bold one.
func (r TextRow) style() int {
	style := 1 + 2*int(r.Tint)
	if r.IsBold {
		style++
	}
	return style
}

// xml returns the sheet. Excel demands its elements in this order.
func (s *TextSheet) xml() string {
	var out strings.Builder
	heading := TextRow{IsBold: true, Tint: TintGrey}
	out.WriteString(sheetStart + `<cols>`)
	for j, column := range s.Columns {
		heading.Cells = append(heading.Cells, column.Title)
		fmt.Fprintf(&out, `<col min="%d" max="%[1]d" width="%d" customWidth="1" style="%d" hidden="%t"/>`,
			j+1, column.Width, TextRow{}.style(), column.IsHidden)
	}

	out.WriteString(`</cols><sheetData>`)
	merged := s.writeRow(&out, 0, heading)
	for i, row := range s.Rows {
		merged = append(merged, s.writeRow(&out, i+1, row)...)
	}
	out.WriteString(`</sheetData>`)

	writeGroup(&out, "mergeCells", merged)
	writeGroup(&out, "dataValidations", s.validations())

	// Excel would put a warning on each number that is stored as text.
	fmt.Fprintf(&out, `<ignoredErrors><ignoredError sqref="A1:%s" numberStoredAsText="1"/></ignoredErrors></worksheet>`,
		cellAddress(len(s.Columns)-1, lastSheetRow))
	return out.String()
}

// lastSheetRow is the last row that a sheet can have, counted from 0.
const lastSheetRow = 1<<20 - 1

// writeGroup writes elements inside a parent. It omits an empty parent, which Excel takes for damage.
func writeGroup(out *strings.Builder, parent string, elements []string) {
	if len(elements) > 0 {
		fmt.Fprintf(out, `<%s count="%d">%s</%[1]s>`, parent, len(elements), strings.Join(elements, ""))
	}
}

// writeRow writes the row with an index, and returns the elements that merge its cells.
func (s *TextSheet) writeRow(out *strings.Builder, index int, row TextRow) (merged []string) {
	cells := make([]string, len(s.Columns))
	copy(cells, row.Cells)

	lines := 1
	for j, text := range cells {
		last, width := s.span(cells, j, row.SpansFrom)
		if last > j {
			merged = append(merged, `<mergeCell ref="`+cellAddress(j, index)+":"+cellAddress(last, index)+`"/>`)
		}
		if !s.Columns[j].IsHidden {
			lines = max(lines, wrappedLines(text, width))
		}
	}

	// Not every spreadsheet program fits the rows to their text on opening, so each row gets a height. Those that do
	// overlook merged cells, so a row that has any is marked as having a fixed height.
	const pointsPerLine, mostPoints = 13, 409 // Excel allows no higher row
	height := min(lines*pointsPerLine+3, mostPoints)
	fmt.Fprintf(out, `<row r="%d" ht="%d" customHeight="%t">`, index+1, height, len(merged) > 0)

	for j, text := range cells {
		if text == "" { // it is written all the same, to give it the row's background
			fmt.Fprintf(out, `<c r="%s" s="%d"/>`, cellAddress(j, index), row.style())
		} else {
			writeSheetCell(out, cellAddress(j, index), row.style(), text)
		}
	}
	out.WriteString(`</row>`)
	return merged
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

// validations returns the elements that offer the choices.
func (s *TextSheet) validations() []string {
	var elements []string
	for j, column := range s.Columns {
		if len(column.Choices) > 0 {
			wholeColumn := cellAddress(j, 1) + ":" + cellAddress(j, lastSheetRow)
			elements = append(elements, validation(wholeColumn, column.Choices, column.IsClosed))
		}
		if len(column.RowChoices) == 0 {
			continue
		}

		var addresses []string
		for i, row := range s.Rows {
			if row.HasChoices {
				addresses = append(addresses, cellAddress(j, i+1))
			}
		}
		if len(addresses) > 0 { // it is empty if no row has HasChoices, and a validation needs cells
			elements = append(elements, validation(strings.Join(addresses, " "), column.RowChoices, column.IsClosed))
		}
	}
	return elements
}

// validation returns the element that offers choices in some cells. Excel takes a list of more than 255 characters
// for damage, so the choices that do not fit are left out.
func validation(cells string, choices []string, isClosed bool) string {
	var fitting []string
	room := 255
	for _, choice := range choices {
		if size := utf8.RuneCountInString(choice) + len(","); size <= room {
			fitting = append(fitting, choice)
			room -= size
		}
	}

	const element = `<dataValidation type="list" allowBlank="1" showErrorMessage="%t" sqref="%s">` +
		`<formula1>"%s"</formula1></dataValidation>`
	return fmt.Sprintf(element, isClosed, cells, escape(strings.Join(fitting, ",")))
}
