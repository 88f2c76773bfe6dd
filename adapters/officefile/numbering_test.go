package officefile

import (
	"archive/zip"
	"bytes"
	"fmt"
	"io"
	"slices"
	"testing"
)

func TestAutomaticListsAreNumberedAsWordShowsThem(t *testing.T) {
	level := func(index int, format, pattern string) string {
		const form = `<w:lvl w:ilvl="%d"><w:start w:val="1"/><w:numFmt w:val="%s"/><w:lvlText w:val="%s"/></w:lvl>`
		return fmt.Sprintf(form, index, format, pattern)
	}
	lists := `<w:abstractNum w:abstractNumId="7">` + level(0, "upperRoman", "%1.") + level(1, "decimal", "Bước %2") +
		level(2, "lowerLetter", "%2.%3)") + level(3, "bullet", "-") + `</w:abstractNum>` +
		`<w:num w:numId="1"><w:abstractNumId w:val="7"/></w:num>` +
		`<w:num w:numId="2"><w:abstractNumId w:val="7"/>` +
		`<w:lvlOverride w:ilvl="1"><w:startOverride w:val="5"/></w:lvlOverride></w:num>`
	item := func(list, level int) string {
		return fmt.Sprintf(`<w:numPr><w:ilvl w:val="%d"/><w:numId w:val="%d"/></w:numPr>`, level, list)
	}
	const heading = `<w:pStyle w:val="Heading1"/>`

	var body string
	var want []string
	for _, paragraph := range []struct{ properties, want string }{
		{heading, "I. x"},
		{item(1, 1), "Bước 1 x"},
		{item(1, 1) + "<w:rPr><w:del/></w:rPr>", "x"},
		{"<w:pPrChange><w:pPr>" + item(1, 1) + "</w:pPr></w:pPrChange>", "x"},
		{item(1, 1), "Bước 2 x"},
		{item(1, 2), "2.a) x"},
		{item(1, 3), "x"},
		{item(1, 2), "2.b) x"},
		{heading + item(0, 0), "x"}, // list 0 takes a paragraph out of its style's list
		{heading, "II. x"},
		{item(1, 1), "Bước 1 x"},
		{item(2, 1), "Bước 5 x"},
		{item(2, 1), "Bước 6 x"},
		{heading, "III. x"},
		{item(1, 1), "Bước 1 x"}, // the start of list 2 is not that of list 1
		{heading, "IV. x"},
		{item(2, 1), "Bước 5 x"},
		{item(1, 99), "x"},
	} {
		body += "<w:p><w:pPr>" + paragraph.properties + "</w:pPr><w:r><w:t>x</w:t></w:r></w:p>"
		want = append(want, paragraph.want)
	}

	var file bytes.Buffer
	zipped := zip.NewWriter(&file)
	for name, text := range map[string]string{
		"_rels/.rels": `<Relationship Id="a" Type="x/officeDocument" Target="word/document.xml"/>`,
		"word/_rels/document.xml.rels": `<Relationship Id="a" Type="x/numbering" Target="numbering.xml"/>` +
			`<Relationship Id="b" Type="x/styles" Target="styles.xml"/>`,
		"word/document.xml":  "<w:document><w:body>" + body + "</w:body></w:document>",
		"word/numbering.xml": lists,
		"word/styles.xml":    `<w:style w:styleId="Heading1"><w:pPr>` + item(1, 0) + `</w:pPr></w:style>`,
	} {
		part, err := zipped.Create(name)
		if err != nil {
			t.Fatal(err)
		}
		if _, err := io.WriteString(part, text); err != nil {
			t.Fatal(err)
		}
	}
	if err := zipped.Close(); err != nil {
		t.Fatal(err)
	}

	book, err := Read(file.Bytes(), staffList)
	if err != nil {
		t.Fatal(err)
	}
	var got []string
	for _, row := range book.Sheets[0].Rows {
		got = append(got, row.Cells[0])
	}
	if !slices.Equal(got, want) {
		t.Errorf("got  %q\nwant %q", got, want)
	}
}
