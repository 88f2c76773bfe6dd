package annex_test

import (
	"archive/zip"
	"bytes"
	"encoding/csv"
	"fmt"
	"html"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"testing"
)

// This file prints invented procedures in the various layouts that provinces use. The tests in generated_test.go import
// the results.

// The columns of a printed table. The import ignores the last column.
const (
	numberColumn = iota
	dutyColumn
	actorColumn
	timeColumn
	productColumn
)

// format is a kind of file.
type format string

const (
	formatCSV       format = "csv"
	formatTabs      format = "tabs"
	formatWord      format = "Word"
	formatWordLists format = "Word with automatic lists" // no number of a title or a step is in the text
)

// layout is one way to print an annex.
type layout struct {
	Columns      []int  // in their order on the page
	Label        string // of a step, with %d for its number
	TitlesInside bool   // all procedures are in one table, and each title is a row of it
	TotalInTitle bool   // otherwise a last row gives the total
	InHours      bool
	UnitInHeader bool // the times of steps are bare numbers
	PageLength   int  // the rows after which the heading is repeated, or 0
	Format       format
}

// randomLayout returns the layout that belongs to a seed.
func randomLayout(seed uint64) layout {
	random := rand.New(rand.NewPCG(seed, 0))
	columns := []int{dutyColumn, actorColumn, timeColumn}
	random.Shuffle(len(columns), func(i, j int) { columns[i], columns[j] = columns[j], columns[i] })
	if random.IntN(2) == 0 {
		// The import treats the first column of free text as the duty, so the product must come after the duty.
		afterDuty := slices.Index(columns, dutyColumn) + 1
		columns = slices.Insert(columns, afterDuty+random.IntN(len(columns)-afterDuty+1), productColumn)
	}

	return layout{
		Columns:      append([]int{numberColumn}, columns...),
		Label:        []string{"Bước %d", "B%d", "%d"}[random.IntN(3)],
		TitlesInside: random.IntN(2) == 0,
		TotalInTitle: random.IntN(2) == 0,
		InHours:      random.IntN(2) == 0,
		UnitInHeader: random.IntN(2) == 0,
		PageLength:   []int{0, 3, 7}[random.IntN(3)],
		Format:       []format{formatCSV, formatTabs, formatWord, formatWordLists}[random.IntN(4)],
	}
}

// part says what a printed line is.
type part int

const (
	partText part = iota
	partTitle
	partHeading
	partStep
	partWait
	partTotal
)

// printed is a paragraph, or a row of a table.
type printed struct {
	part      part
	paragraph string                    // the text of a line outside the table; "" in a row
	cells     [productColumn + 1]string // indexed by the column constants, not by the order on the page
	indent    int                       // empty cells before the first
}

// print returns the lines of an annex.
func (l layout) print(known knownAnnex) []printed {
	lines := []printed{
		{paragraph: "PHỤ LỤC"},
		{paragraph: known.heading},
		{paragraph: "(Kèm theo Quyết định số 21/QĐ-UBND ngày 12/01/2026 của Chủ tịch UBND tỉnh)"},
	}
	if l.TitlesInside {
		lines = append(lines, l.heading())
	}
	for i, p := range known.procedures {
		lines = append(lines, l.printProcedure(i+1, p)...)
	}
	return l.repeatHeading(lines)
}

func (l layout) heading() printed {
	time := "Thời gian thực hiện"
	if l.UnitInHeader {
		time += " (" + l.unit() + ")"
	}
	return printed{part: partHeading, cells: [...]string{"TT", "Nội dung công việc", "Trách nhiệm", time, "Sản phẩm"}}
}

func (l layout) printProcedure(number int, p knownProcedure) []printed {
	total := l.amount(p.hours()) + " " + l.unit()
	title := printed{part: partTitle}
	title.cells[numberColumn] = strconv.Itoa(number) + "."

	var lines []printed
	if l.TitlesInside {
		title.cells[dutyColumn] = p.title
		if l.TotalInTitle {
			title.cells[timeColumn] = total
		}
		lines = append(lines, title)
	} else {
		title.paragraph = p.title
		lines = append(lines, title)
		if l.TotalInTitle {
			lines = append(lines, printed{paragraph: "Thời hạn giải quyết: " + total})
		}
		lines = append(lines, l.heading())
	}

	count := 0
	for _, step := range p.steps {
		if step.actor == "" {
			lines = append(lines, printed{part: partWait, cells: [productColumn + 1]string{dutyColumn: step.duty}})
			continue
		}
		count++
		time := l.amount(step.hours)
		if !l.UnitInHeader {
			time += " " + l.unit()
		}
		label := fmt.Sprintf(l.Label, count)
		lines = append(lines, printed{part: partStep, cells: [...]string{label, step.duty, step.actor, time, "Hồ sơ"}})
	}

	if !l.TotalInTitle {
		cells := [productColumn + 1]string{numberColumn: "Tổng thời gian giải quyết", timeColumn: total}
		lines = append(lines, printed{part: partTotal, cells: cells})
	}
	return lines
}

// repeatHeading puts the heading at the top of each page that begins within a table.
func (l layout) repeatHeading(lines []printed) []printed {
	var paged []printed
	rows := 0
	for _, line := range lines {
		if line.paragraph != "" || line.part == partHeading {
			rows = 0
		} else {
			if l.PageLength > 0 && rows == l.PageLength {
				paged = append(paged, l.heading())
				rows = 0
			}
			rows++
		}
		paged = append(paged, line)
	}
	return paged
}

func (l layout) unit() string {
	if l.InHours {
		return "giờ làm việc"
	}
	return "ngày làm việc"
}

// amount writes working hours as a number of the layout's unit.
func (l layout) amount(hours int) string {
	if l.InHours {
		return fmt.Sprintf("%02d", hours)
	}
	return strings.Replace(fmt.Sprint(float64(hours)/8), ".", ",", 1)
}

// texts returns the cells of a row in their order on the page, or the one text of a paragraph.
func (l layout) texts(line printed) []string {
	if line.paragraph != "" {
		return []string{strings.TrimSpace(line.cells[numberColumn] + " " + line.paragraph)}
	}
	texts := make([]string, line.indent)
	for _, column := range l.Columns {
		texts = append(texts, line.cells[column])
	}
	return texts
}

// file returns the lines as a file of the layout's format.
func (l layout) file(t *testing.T, lines []printed) []byte {
	if l.Format == formatWord || l.Format == formatWordLists {
		return l.wordFile(t, lines)
	}

	var file bytes.Buffer
	writer := csv.NewWriter(&file)
	if l.Format == formatTabs {
		writer.Comma = '\t'
	}
	for _, line := range lines {
		must(t, writer.Write(l.texts(line)))
	}
	writer.Flush()
	return file.Bytes()
}

// wordFile returns the lines as a .docx file. It has one list, with titles at the first level and steps at the second.
func (l layout) wordFile(t *testing.T, lines []printed) []byte {
	var body strings.Builder
	for i, line := range lines {
		if line.paragraph != "" {
			body.WriteString(l.wordParagraph(line, l.texts(line)[0]))
			continue
		}

		above := lines[i-1] // an annex begins with a paragraph
		if above.paragraph != "" {
			body.WriteString("<w:tbl>")
		}
		body.WriteString(l.wordRow(line, above))
		if i+1 == len(lines) || lines[i+1].paragraph != "" {
			body.WriteString("</w:tbl>")
		}
	}

	const level = `<w:lvl w:ilvl="%d"><w:start w:val="1"/><w:numFmt w:val="decimal"/><w:lvlText w:val="%s"/></w:lvl>`
	levels := fmt.Sprintf(level, 0, "%1.") + fmt.Sprintf(level, 1, strings.Replace(l.Label, "%d", "%2", 1))
	var file bytes.Buffer
	archive := zip.NewWriter(&file)
	for name, text := range map[string]string{
		"_rels/.rels":                  `<Relationship Id="a" Type="x/officeDocument" Target="word/document.xml"/>`,
		"word/_rels/document.xml.rels": `<Relationship Id="a" Type="x/numbering" Target="numbering.xml"/>`,
		"word/document.xml":            "<w:document><w:body>" + body.String() + "</w:body></w:document>",
		"word/numbering.xml": `<w:abstractNum w:abstractNumId="0">` + levels + `</w:abstractNum>` +
			`<w:num w:numId="1"><w:abstractNumId w:val="0"/></w:num>`,
	} {
		part, err := archive.Create(name)
		must(t, err)
		_, err = part.Write([]byte(text))
		must(t, err)
	}
	must(t, archive.Close())
	return file.Bytes()
}

// wordRow returns a row with merged cells. A step shares an actor or a product with the step above it. In other rows,
// a text spreads over the empty cells to its right.
func (l layout) wordRow(line, above printed) string {
	row := "<w:tr>" + strings.Repeat("<w:tc><w:p/></w:tc>", line.indent)
	for i := 0; i < len(l.Columns); i++ {
		column := l.Columns[i]
		text := line.cells[column]
		properties := ""

		if line.part == partStep && (column == actorColumn || column == productColumn) {
			properties = `<w:vMerge w:val="restart"/>`
			if above.part == partStep && above.indent == line.indent && above.cells[column] == text {
				properties = "<w:vMerge/>"
				text = ""
			}
		} else if line.part != partStep && text != "" {
			span := 1
			for i+1 < len(l.Columns) && line.cells[l.Columns[i+1]] == "" {
				span++
				i++
			}
			properties = fmt.Sprintf(`<w:gridSpan w:val="%d"/>`, span)
		}

		paragraph := l.wordParagraph(printed{}, text)
		if column == numberColumn {
			paragraph = l.wordParagraph(line, text)
		}
		row += "<w:tc><w:tcPr>" + properties + "</w:tcPr>" + paragraph + "</w:tc>"
	}
	return row + "</w:tr>"
}

// wordParagraph returns a text as a paragraph. With automatic lists, Word supplies the line's number at its beginning.
func (l layout) wordParagraph(line printed, text string) string {
	properties := ""
	number := line.cells[numberColumn]
	level := slices.Index([]part{partTitle, partStep}, line.part)
	if l.Format == formatWordLists && level >= 0 && number != "" {
		properties = fmt.Sprintf(`<w:pPr><w:numPr><w:ilvl w:val="%d"/><w:numId w:val="1"/></w:numPr></w:pPr>`, level)
		text = strings.TrimPrefix(text, number)
	}
	return "<w:p>" + properties + "<w:r><w:t>" + html.EscapeString(text) + "</w:t></w:r></w:p>"
}
