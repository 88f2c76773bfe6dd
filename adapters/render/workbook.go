package render

import (
	"archive/zip"
	"encoding/xml"
	"fmt"
	"io"
	"strings"
)

// sheet is a table of a workbook. The first row is its heading. A cell is an int or a string, and
// there are at most 26 columns.
type sheet struct {
	name string
	rows [][]any
}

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
			`<Override PartName="/xl/workbook.xml" ContentType="` + sheetType + `sheet.main+xml"/>` + types + `</Types>`},
		{"_rels/.rels", relationships + `<Relationship Id="r1" Type="` + officeSchema + `/officeDocument" Target="xl/workbook.xml"/></Relationships>`},
		{"xl/workbook.xml", `<workbook xmlns="` + sheetSchema + `" xmlns:r="` + officeSchema + `"><sheets>` + names + `</sheets></workbook>`},
		{"xl/_rels/workbook.xml.rels", relationships + links + `</Relationships>`},
	}, parts...) {
		file, err := w.Create(part[0])
		if err == nil {
			_, err = io.WriteString(file, xml.Header+part[1])
		}
		if err != nil {
			return err
		}
	}
	return w.Close()
}

func (s *sheet) xml() string {
	var b strings.Builder
	b.WriteString(`<worksheet xmlns="` + sheetSchema + `"><cols><col min="1" max="1" width="48" customWidth="1"/>` +
		`<col min="2" max="26" width="22" customWidth="1"/></cols><sheetData>`)
	for i, row := range s.rows {
		fmt.Fprintf(&b, `<row r="%d">`, i+1)
		for j, cell := range row {
			if text, ok := cell.(string); ok {
				fmt.Fprintf(&b, `<c r="%c%d" t="inlineStr"><is><t>%s</t></is></c>`, 'A'+j, i+1, escape(text))
			} else {
				fmt.Fprintf(&b, `<c r="%c%d"><v>%d</v></c>`, 'A'+j, i+1, cell)
			}
		}
		b.WriteString(`</row>`)
	}
	return b.String() + `</sheetData></worksheet>`
}
