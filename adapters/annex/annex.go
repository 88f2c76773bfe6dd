// Package annex reads the annex of a decision that publishes procedures as tables of steps (quy
// trình nội bộ), and writes each table as a procedure in the short form.
//
//	report, err := annex.Read("1582.docx", content, i18n.VI)
//	err = report.Save("procedures")
//
// Columns are found by the meaning of their headings, in any order. Published numbers are never
// changed. Whatever had to be interpreted, or could not be used, is named among the problems of
// its procedure, and a table that cannot become a procedure is named with the reason.
package annex

import (
	"bytes"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/motcua/motcua/adapters/internal/office"
	"github.com/motcua/motcua/engine/i18n"
)

// Report says what became of each table of an annex. Its texts are in the language given to [Read].
type Report struct {
	Procedures []Procedure `json:"procedures"`
	LeftOut    []LeftOut   `json:"left_out"`
}

// Procedure is a table that became a procedure which compiles.
type Procedure struct {
	// Line is that of the table's title, from 1, or of its headings if it has none. In a workbook
	// it is the row of the sheet. In a Word file each paragraph and each row of a table is a line.
	Line int `json:"line"`
	// Title is as written.
	Title string `json:"title"`
	// File is the path that [Report.Save] wrote.
	File  string `json:"file"`
	Steps []Step `json:"steps"`
	// Total is the published total as a limit, such as "10 ngày làm việc", or nil if there is none.
	Total *string `json:"total"`
	// Problems lists what a person should check.
	Problems []string `json:"problems"`

	name, title string // as in the file
	codes       []string
	body        string // the file after its name
}

// Step is a row of a table, as written. Time is empty if the row shares the cell above.
type Step struct {
	Role string `json:"role"`
	Time string `json:"time"`
}

// LeftOut is a table, or another part of the file, that did not become a procedure.
type LeftOut struct {
	Line int    `json:"line"`
	Why  string `json:"why"`
}

// MaxFile is the most bytes that [Read] accepts.
const MaxFile = office.MaxFile

// maxTables is above the number of procedures in a whole province.
const maxTables = 5000

// Read reads an annex from a Word document (.docx), a workbook, or text whose cells are separated
// by commas, semicolons, tabs or bars. The content decides the format. The name of the file is
// cited as the legal basis if the annex does not name its decision. An error is an [i18n.Error],
// and means that the file could not be read at all.
func Read(file string, content []byte, lang i18n.Lang) (*Report, error) {
	sheets, skipped, err := readSheets(content)
	if err != nil {
		return nil, err
	}
	var tables []*table
	for _, rows := range sheets {
		tables = append(tables, findTables(rows)...)
	}
	if len(tables) > maxTables {
		return nil, i18n.NewError("tệp có hơn %d bảng; hãy chia thành nhiều tệp", "the file has more than %d tables; split it into several", maxTables)
	}
	r := &Report{Procedures: []Procedure{}, LeftOut: []LeftOut{}}
	leaveOut := func(line int, why i18n.Text) { r.LeftOut = append(r.LeftOut, LeftOut{line, why.In(lang)}) }
	for _, s := range skipped {
		leaveOut(s.line, s.why)
	}
	from := origin{file: filepath.Base(file), decision: findDecision(sheets), lang: lang}
	for _, t := range tables {
		if p, err := t.procedure(from); err != nil {
			leaveOut(t.line, i18n.Textf("«%s»: %v", "«%s»: %v", shorten(t.title, 80), err))
		} else {
			r.Procedures = append(r.Procedures, p)
		}
	}
	if len(tables) == 0 {
		leaveOut(1, i18n.Text{
			VI: "không thấy bảng nào; cần một dòng tiêu đề có cột người thực hiện và cột thời gian, các ô cách nhau bằng tab, dấu phẩy, ; hoặc |",
			EN: "no table was found; it needs a row of headings with a column for who acts and one for the time, and cells separated by tabs, commas, ; or |"})
	}
	return r, nil
}

// Source returns the file of the procedure under the given name.
func (p *Procedure) Source(name string) []byte {
	return []byte("language: 1\nprocedure: " + name + "\n" + p.body)
}

// Save writes each procedure into the folder, which it creates if necessary, and sets its File.
// A name comes from the title. No file is ever overwritten: if another text has the name, the
// new one gets a number after it. Saving the same annex again changes nothing.
func (r *Report) Save(folder string) error {
	if len(r.Procedures) == 0 {
		return nil
	}
	if err := os.MkdirAll(folder, 0o755); err != nil {
		return err
	}
	tried := map[string]int{}
	used := map[string]bool{}
	for i := range r.Procedures {
		p := &r.Procedures[i]
		for saved := false; !saved; {
			name := p.name
			if tried[p.name]++; tried[p.name] > 1 {
				name = fmt.Sprint(name, "-", tried[p.name])
			}
			if used[name] {
				continue
			}
			var err error
			p.File = filepath.Join(folder, name+".yaml")
			if saved, err = writeNew(p.File, p.Source(name)); err != nil {
				return err
			}
			used[name] = true
		}
	}
	return nil
}

// writeNew writes a file unless it exists, and reports whether it then has this text.
func writeNew(file string, text []byte) (bool, error) {
	f, err := os.OpenFile(file, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o644)
	if errors.Is(err, fs.ErrExist) {
		old, _ := os.ReadFile(file) // an unreadable file is another text
		return bytes.Equal(old, text), nil
	}
	if err != nil {
		return false, err
	}
	_, err = f.Write(text)
	return true, errors.Join(err, f.Close())
}

// Text returns the report for a terminal.
func (r *Report) Text(lang i18n.Lang) string {
	var lines []string
	say := func(vi, en string, args ...any) { lines = append(lines, i18n.Textf(vi, en, args...).In(lang)) }
	for _, p := range r.Procedures {
		total := i18n.Text{VI: "không ghi", EN: "not given"}
		if p.Total != nil {
			total = i18n.Verbatim(*p.Total)
		}
		say("dòng %d: %s (số bước: %d, tổng: %s)", "line %d: %s (steps: %d, total: %s)", p.Line, p.File, len(p.Steps), total)
		for _, problem := range p.Problems {
			lines = append(lines, "  ! "+problem)
		}
	}
	for _, l := range r.LeftOut {
		say("dòng %d: bỏ qua: %s", "line %d: left out: %s", l.Line, l.Why)
	}
	doubtful := slices.DeleteFunc(slices.Clone(r.Procedures), func(p Procedure) bool { return len(p.Problems) == 0 })
	say("Đã viết: %d, trong đó cần xem lại: %d. Bỏ qua: %d.", "Written: %d, of which with problems: %d. Left out: %d.", len(r.Procedures), len(doubtful), len(r.LeftOut))
	if len(r.Procedures) > 0 {
		say("Vai trò được xếp theo từ ngữ; hãy đối chiếu với lời trong bảng, ghi ở trên mỗi bước.",
			"Roles were sorted by their words; compare each with the table's own text, which stands above the step.")
	}
	return strings.Join(lines, "\n") + "\n"
}
