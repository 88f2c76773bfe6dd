package render

import (
	"archive/zip"
	"encoding/xml"
	"fmt"
	"io"
	"strconv"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/motcua/motcua/engine/calendar"
)

// sheet is a table of a workbook. The first row is its heading. A cell is an int, a float64, a string or a
// calendar.Date.
type sheet struct {
	name string
	rows [][]any
	bold map[int]bool // by index, the rows of totals
}

// sheetStyles is the style sheet of a workbook of figures.
const sheetStyles = `<styleSheet xmlns="` + sheetSchema + `"><numFmts><numFmt numFmtId="164" formatCode="dd/mm/yyyy"/></numFmts>` +
	`<fonts><font><sz val="11"/><name val="Arial"/></font><font><b/><sz val="11"/><name val="Arial"/></font></fonts>` +
	`<fills><fill><patternFill patternType="none"/></fill><fill><patternFill patternType="gray125"/></fill></fills>` +
	`<borders><border/></borders><cellStyleXfs><xf/></cellStyleXfs>` +
	`<cellXfs><xf/><xf fontId="1" applyFont="1"/><xf numFmtId="164" applyNumberFormat="1"/>` +
	`<xf fontId="1" applyFont="1" applyAlignment="1"><alignment vertical="top" wrapText="1"/></xf>` +
	`<xf numFmtId="2" applyNumberFormat="1"/><xf numFmtId="2" fontId="1" applyNumberFormat="1" applyFont="1"/>` +
	`</cellXfs></styleSheet>`

const (
	packageSchema = "http://schemas.openxmlformats.org/package/2006/"
	officeSchema  = "http://schemas.openxmlformats.org/officeDocument/2006/relationships"
	sheetSchema   = "http://schemas.openxmlformats.org/spreadsheetml/2006/main"
	sheetType     = "application/vnd.openxmlformats-officedocument.spreadsheetml."
)

// writeWorkbook writes a workbook of figures.
func writeWorkbook(out io.Writer, sheets ...sheet) error {
	encoded := mapSlice(sheets, func(s sheet) encodedSheet { return encodedSheet{s.name, s.xml()} })
	return packWorkbook(out, sheetStyles, encoded...)
}

// encodedSheet is the name of a sheet and its XML.
type encodedSheet struct{ name, xml string }

// packWorkbook writes an .xlsx file (ECMA-376). styles is the style sheet that the cells refer to.
func packWorkbook(out io.Writer, styles string, sheets ...encodedSheet) error {
	archive := zip.NewWriter(out)
	for _, part := range workbookParts(styles, sheets) {
		file, err := archive.Create(part.path)
		if err != nil {
			return err
		}
		if _, err := io.WriteString(file, xml.Header+part.content); err != nil {
			return err
		}
	}
	return archive.Close()
}

// workbookPart is one XML file in the zip archive of a workbook.
type workbookPart struct{ path, content string }

// workbookParts returns the files that describe a workbook, followed by one for each sheet.
func workbookParts(styles string, sheets []encodedSheet) []workbookPart {
	var sheetTypes, sheetNames, sheetLinks string
	var sheetParts []workbookPart
	for i, s := range sheets {
		id := i + 1
		file := fmt.Sprintf("sheet%d.xml", id)
		sheetTypes += `<Override PartName="/xl/worksheets/` + file + `" ContentType="` + sheetType + `worksheet+xml"/>`
		sheetNames += fmt.Sprintf(`<sheet name="%s" sheetId="%d" r:id="r%[2]d"/>`, escape(s.name), id)
		sheetLinks += fmt.Sprintf(`<Relationship Id="r%d" Type="%s/worksheet" Target="worksheets/%s"/>`, id, officeSchema, file)
		sheetParts = append(sheetParts, workbookPart{"xl/worksheets/" + file, s.xml})
	}

	contentTypes := `<Types xmlns="` + packageSchema + `content-types">` +
		`<Default Extension="rels" ContentType="application/vnd.openxmlformats-package.relationships+xml"/>` +
		`<Override PartName="/xl/workbook.xml" ContentType="` + sheetType + `sheet.main+xml"/>` +
		`<Override PartName="/xl/styles.xml" ContentType="` + sheetType + `styles+xml"/>` +
		sheetTypes + `</Types>`
	workbook := `<workbook xmlns="` + sheetSchema + `" xmlns:r="` + officeSchema + `">` +
		`<sheets>` + sheetNames + `</sheets></workbook>`

	const workbookLink = `<Relationship Id="r1" Type="` + officeSchema + `/officeDocument" Target="xl/workbook.xml"/>`
	const stylesLink = `<Relationship Id="styles" Type="` + officeSchema + `/styles" Target="styles.xml"/>`
	relationships := func(links string) string {
		return `<Relationships xmlns="` + packageSchema + `relationships">` + links + `</Relationships>`
	}

	return append([]workbookPart{
		{"[Content_Types].xml", contentTypes},
		{"_rels/.rels", relationships(workbookLink)},
		{"xl/workbook.xml", workbook},
		{"xl/_rels/workbook.xml.rels", relationships(sheetLinks + stylesLink)},
		{"xl/styles.xml", styles},
	}, sheetParts...)
}

// sheetStart begins the XML of a sheet whose first row stays in view.
const sheetStart = `<worksheet xmlns="` + sheetSchema + `"><sheetViews><sheetView workbookViewId="0">` +
	`<pane ySplit="1" topLeftCell="A2" activePane="bottomLeft" state="frozen"/></sheetView></sheetViews>`

// xml returns the worksheet, with its heading frozen at the top.
func (s *sheet) xml() string {
	var out strings.Builder
	out.WriteString(sheetStart + `<cols>`)
	for j := range s.rows[0] {
		fmt.Fprintf(&out, `<col min="%d" max="%[1]d" width="%d" customWidth="1"/>`, j+1, s.width(j))
	}
	out.WriteString(`</cols><sheetData>`)

	for i, row := range s.rows {
		style := plainCellStyle
		if i == 0 {
			style = headingCellStyle
		} else if s.bold[i] {
			style = boldCellStyle
		}

		fmt.Fprintf(&out, `<row r="%d">`, i+1)
		for j, cell := range row {
			writeSheetCell(&out, cellAddress(j, i), style, cell)
		}
		out.WriteString(`</row>`)
	}
	return out.String() + `</sheetData></worksheet>`
}

// The styles of cells, as indices into the cellXfs of sheetStyles.
const (
	plainCellStyle = iota
	boldCellStyle
	dateCellStyle
	headingCellStyle
	decimalCellStyle // shows two decimal places
	boldDecimalCellStyle
)

// cellAddress returns an address such as "B2" or "AA1". The column and the row count from 0.
func cellAddress(column, row int) string {
	letters := ""
	for n := column + 1; n > 0; n = (n - 1) / 26 {
		letters = string(rune('A'+(n-1)%26)) + letters
	}
	return letters + strconv.Itoa(row+1)
}

// writeSheetCell writes the cell at an address. Text is stored as an inline string, which is never read as a formula.
// A zero date leaves the cell empty.
func writeSheetCell(out *strings.Builder, address string, style int, cell any) {
	switch cell := cell.(type) {
	case string:
		fmt.Fprintf(out, `<c r="%s" s="%d" t="inlineStr"><is><t>%s</t></is></c>`, address, style, escape(cell))
	case calendar.Date:
		if cell != 0 {
			serial := serialOf2000 + int(cell-calendar.DateOf(2000, time.January, 1))
			fmt.Fprintf(out, `<c r="%s" s="%d"><v>%d</v></c>`, address, dateCellStyle, serial)
		}
	case float64:
		decimalStyle := decimalCellStyle
		if style == boldCellStyle {
			decimalStyle = boldDecimalCellStyle
		}
		fmt.Fprintf(out, `<c r="%s" s="%d"><v>%s</v></c>`, address, decimalStyle, csvNumber(cell))
	default:
		fmt.Fprintf(out, `<c r="%s" s="%d"><v>%d</v></c>`, address, style, cell)
	}
}

// serialOf2000 is the number by which a spreadsheet stores 1 January 2000.
const serialOf2000 = 36526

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
