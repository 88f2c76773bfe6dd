package render

import (
	"archive/zip"
	"encoding/xml"
	"fmt"
	"io"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/motcua/motcua/engine/calendar"
)

// sheet is a table of a workbook. The first row is its heading. A cell is an int, a string or a calendar.Date, and
// there are at most 26 columns.
type sheet struct {
	name string
	rows [][]any
	bold map[int]bool // by index, the rows of totals
}

// sheetStyles are the styles of cells: 0 is plain, 1 bold, 2 a date, and 3 a heading.
const sheetStyles = `<styleSheet xmlns="` + sheetSchema + `"><numFmts><numFmt numFmtId="164" formatCode="dd/mm/yyyy"/></numFmts>` +
	`<fonts><font><sz val="11"/><name val="Arial"/></font><font><b/><sz val="11"/><name val="Arial"/></font></fonts>` +
	`<fills><fill><patternFill patternType="none"/></fill><fill><patternFill patternType="gray125"/></fill></fills>` +
	`<borders><border/></borders><cellStyleXfs><xf/></cellStyleXfs>` +
	`<cellXfs><xf/><xf fontId="1" applyFont="1"/><xf numFmtId="164" applyNumberFormat="1"/>` +
	`<xf fontId="1" applyFont="1" applyAlignment="1"><alignment vertical="top" wrapText="1"/></xf></cellXfs></styleSheet>`

const (
	packageSchema = "http://schemas.openxmlformats.org/package/2006/"
	officeSchema  = "http://schemas.openxmlformats.org/officeDocument/2006/relationships"
	sheetSchema   = "http://schemas.openxmlformats.org/spreadsheetml/2006/main"
	sheetType     = "application/vnd.openxmlformats-officedocument.spreadsheetml."
)

// writeWorkbook writes an .xlsx file (ECMA-376). Text is stored as inline strings, which are never read as
// formulas.
func writeWorkbook(out io.Writer, sheets ...sheet) error {
	var types, names, links string
	var parts [][2]string
	for i, s := range sheets {
		file := fmt.Sprintf("sheet%d.xml", i+1)
		types += `<Override PartName="/xl/worksheets/` + file + `" ContentType="` + sheetType + `worksheet+xml"/>`
		names += fmt.Sprintf(`<sheet name="%s" sheetId="%d" r:id="r%[2]d"/>`, escape(s.name), i+1)
		links += fmt.Sprintf(`<Relationship Id="r%d" Type="%s/worksheet" Target="worksheets/%s"/>`, i+1, officeSchema, file)
		parts = append(parts, [2]string{"xl/worksheets/" + file, s.xml()})
	}
	const relationships = `<Relationships xmlns="` + packageSchema + `relationships">`
	w := zip.NewWriter(out)
	for _, part := range append([][2]string{
		{"[Content_Types].xml", `<Types xmlns="` + packageSchema + `content-types">` +
			`<Default Extension="rels" ContentType="application/vnd.openxmlformats-package.relationships+xml"/>` +
			`<Override PartName="/xl/workbook.xml" ContentType="` + sheetType + `sheet.main+xml"/>` +
			`<Override PartName="/xl/styles.xml" ContentType="` + sheetType + `styles+xml"/>` + types + `</Types>`},
		{"_rels/.rels", relationships + `<Relationship Id="r1" Type="` + officeSchema + `/officeDocument" Target="xl/workbook.xml"/></Relationships>`},
		{"xl/workbook.xml", `<workbook xmlns="` + sheetSchema + `" xmlns:r="` + officeSchema + `"><sheets>` + names + `</sheets></workbook>`},
		{"xl/_rels/workbook.xml.rels", relationships + links + `<Relationship Id="styles" Type="` + officeSchema + `/styles" Target="styles.xml"/></Relationships>`},
		{"xl/styles.xml", sheetStyles},
	}, parts...) {
		file, err := w.Create(part[0])
		if err != nil {
			return err
		}
		_, err = io.WriteString(file, xml.Header+part[1])
		if err != nil {
			return err
		}
	}
	return w.Close()
}

func (s *sheet) xml() string {
	var b strings.Builder
	b.WriteString(`<worksheet xmlns="` + sheetSchema + `"><sheetViews><sheetView workbookViewId="0">` +
		`<pane ySplit="1" topLeftCell="A2" activePane="bottomLeft" state="frozen"/></sheetView></sheetViews><cols>`)
	for j := range s.rows[0] {
		fmt.Fprintf(&b, `<col min="%d" max="%[1]d" width="%d" customWidth="1"/>`, j+1, s.width(j))
	}
	b.WriteString(`</cols><sheetData>`)
	for i, row := range s.rows {
		style := 0
		if i == 0 {
			style = 3
		} else if s.bold[i] {
			style = 1
		}
		fmt.Fprintf(&b, `<row r="%d">`, i+1)
		for j, cell := range row {
			switch cell := cell.(type) {
			case string:
				fmt.Fprintf(&b, `<c r="%c%d" s="%d" t="inlineStr"><is><t>%s</t></is></c>`, 'A'+j, i+1, style, escape(cell))
			case calendar.Date:
				if cell != 0 {
					fmt.Fprintf(&b, `<c r="%c%d" s="2"><v>%d</v></c>`, 'A'+j, i+1, int(cell-calendar.DateOf(2000, time.January, 1))+serialOf2000)
				}
			default:
				fmt.Fprintf(&b, `<c r="%c%d" s="%d"><v>%d</v></c>`, 'A'+j, i+1, style, cell)
			}
		}
		b.WriteString(`</row>`)
	}
	return b.String() + `</sheetData></worksheet>`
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
