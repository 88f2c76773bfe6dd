package annex

import (
	"archive/zip"
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/unicode/norm"

	"github.com/motcua/motcua/engine/domain/source"
	"github.com/motcua/motcua/engine/enginetest/testenv"
	"github.com/motcua/motcua/engine/i18n"
)

func must(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// The rows of a minimal annex, and the line that describe returns for that annex.
const (
	title = "1. Thủ tục cấp phép (Mã TTHC: 1.000001)\n"
	head  = "TT;Nội dung công việc;Trách nhiệm;Thời gian\n"
	one   = "B1;Tiếp nhận;Bộ phận Một cửa;0,5 ngày\n"
	two   = "B2;Ký giấy phép;Chủ tịch UBND xã;2,5 ngày\n"
	total = "Tổng thời gian;;;03 ngày làm việc\n"
	plain = title + head + one + two + total

	begin   = "1 Cấp phép, 03 ngày lv: "
	plainly = begin + "one_stop(0,5 ngày) *signer(2,5 ngày)"
)

// imported returns the report of an annex or a worksheet.
func imported(t testing.TB, content string) *Report {
	t.Helper()
	report, err := Read(t.Context(), []byte(content), Options{Lang: i18n.EN})
	must(t, err)
	return report
}

// describe returns a line for each procedure, each unanswered question and each part that was left out. A star marks
// the deciding step, and "lv" abbreviates "làm việc" (working).
func describe(report *Report) (lines []string) {
	for _, p := range report.Procedures {
		line := fmt.Sprintf("%d %s, %s", p.Line, p.Title, p.Sums[0].Total)
		for _, class := range p.Sums[1:] {
			line += fmt.Sprintf(", %s %s", class.Class, class.Total)
		}
		line += ":"
		for _, step := range p.Steps {
			line += " " + describeStep(step)
		}
		lines = append(lines, strings.ReplaceAll(line, working, " lv"))
	}

	for _, question := range report.Questions {
		lines = append(lines, fmt.Sprint(question.Code, question.Lines))
	}
	for _, left := range report.LeftOut {
		lines = append(lines, fmt.Sprint("left out: ", left.Line))
	}
	return lines
}

func describeStep(step Step) string {
	if step.Name == collect {
		return collect
	}

	text := step.Owner + step.WaitsFor
	if step.At != "" {
		text = step.At + "/" + text
	}
	if step.Decides {
		text = "*" + text
	}
	if step.Within != "" {
		text += "(" + step.Within + ")"
	}
	return text
}

// check fails the test unless describe returns the lines in want.
func check(t *testing.T, report *Report, want ...string) {
	t.Helper()
	if got := describe(report); !slices.Equal(got, want) {
		t.Errorf("got\n%s\nwant\n%s\n%v", strings.Join(got, "\n"), strings.Join(want, "\n"), report.LeftOut)
	}
}

// checkAnnexes runs a subtest for each element of cases. The first string of an element is the annex, and the others
// are the lines that describe must return.
func checkAnnexes(t *testing.T, cases map[string][]string) {
	for name, c := range cases {
		t.Run(name, func(t *testing.T) { check(t, imported(t, c[0]), c[1:]...) })
	}
}

func zipOf(t testing.TB, main string, parts ...string) string {
	var b bytes.Buffer
	z := zip.NewWriter(&b)
	parts = append(parts, "_rels/.rels", `<Relationships><Relationship Id="a" Type="x/officeDocument" Target="`+main+`"/></Relationships>`)
	for i := 0; i < len(parts); i += 2 {
		w, err := z.Create(parts[i])
		must(t, err)
		_, err = w.Write([]byte(parts[i+1]))
		must(t, err)
	}
	must(t, z.Close())
	return b.String()
}

func wordFile(t testing.TB, body string) string {
	return zipOf(t, "word/document.xml", "word/document.xml", "<w:document><w:body>"+body+"</w:body></w:document>")
}

// markUp converts semicolon-separated text to markup, by wrapping each row and each cell.
func markUp(text, row, cell string) string {
	var rows string
	for line := range strings.Lines(text) {
		var cells string
		for c := range strings.SplitSeq(strings.TrimSpace(line), ";") {
			cells += fmt.Sprintf(cell, c)
		}
		rows += fmt.Sprintf(row, cells)
	}
	return rows
}

func wordRows(text string) string {
	return markUp(text, "<w:tr>%s</w:tr>", "<w:tc><w:p><w:r><w:t>%s</w:t></w:r></w:p></w:tc>")
}

func TestReportOnProseDocumentExplainsThatOnlyTablesAreRead(t *testing.T) {
	const prose = `1. Cấp lại giấy phép (Mã TTHC: 1.000001)
Bước 1: Bộ phận Một cửa tiếp nhận hồ sơ trong 0,5 ngày.
Bước 2: Chủ tịch UBND xã ký duyệt, thời gian 2,5 ngày.
Tổng thời gian: 3 ngày làm việc`
	paragraphs := markUp(prose, "<w:p>%s</w:p>", "<w:r><w:t>%s</w:t></w:r>")
	letterhead := "<w:tbl>" + wordRows("ỦY BAN NHÂN DÂN TỈNH;CỘNG HÒA XÃ HỘI CHỦ NGHĨA VIỆT NAM") + "</w:tbl>"

	for name, content := range map[string]string{
		"text":                   prose,
		"Word":                   wordFile(t, paragraphs),
		"Word with a letterhead": wordFile(t, letterhead+paragraphs),
	} {
		for lang, want := range map[i18n.Lang]string{i18n.EN: "copy the steps into a table", i18n.VI: "chỉ đọc được bảng"} {
			report, err := Read(t.Context(), []byte(content), Options{Lang: lang})
			must(t, err)

			check(t, report, "left out: 1")
			if got := fmt.Sprint(report.LeftOut); !strings.Contains(got, want) {
				t.Errorf("%s: got %s, want %q in it", name, got, want)
			}
		}
	}
}

func TestImportReadsSameProcedureFromEveryFileFormat(t *testing.T) {
	tabs := strings.ReplaceAll(plain, ";", "\t")
	utf16, _ := unicode.UTF16(unicode.LittleEndian, unicode.UseBOM).NewEncoder().String(tabs)
	wordTitle := "<w:p><w:t>" + title + "</w:t></w:p>"
	deleted := strings.Replace(wordRows("B9;Cũ;Chuyên viên;9 ngày"), "<w:tr>", "<w:tr><w:trPr><w:del/></w:trPr>", 1)
	for name, content := range map[string]string{
		"commas":            markUp(plain, "%s\r\n", `"%s",`),
		"tabs":              tabs,
		"pasted from Word":  strings.Replace(tabs, "Ký giấy phép", "\"Ký\" giấy phép\n- ghi sổ\n- lưu", 1),
		"Markdown":          title + markUp(head, "|%s\n|---|---|\n", " **%s** |") + markUp(one+two+total, "|%s\n", " %s |"),
		"UTF-16":            utf16,
		"decomposed":        norm.NFD.String(plain),
		"tracked changes":   wordFile(t, wordTitle+"<w:tbl>"+wordRows(head+one)+deleted+wordRows(two+total)+"</w:tbl>"),
		"a table in a cell": wordFile(t, "<w:tbl><w:tr><w:tc>"+wordTitle+"<w:tbl>"+wordRows(head+one+two+total)+"</w:tbl><w:p/></w:tc></w:tr></w:tbl>"),
		"a workbook":        xlsxOf(t, once(markUp(plain, "<row>%s</row>", `<c t="inlineStr"><is><t>%s</t></is></c>`))),
	} {
		t.Run(name, func(t *testing.T) { check(t, imported(t, content), plainly) })
	}
}

// LibreOffice wrote annex.docx. Its first table has merged cells and a row that runs over a page.
// The second is cut into three tables on three pages, the last without headings.
func TestImportReadsWordTablesWithMergedCellsAndPageBreaks(t *testing.T) {
	content, err := os.ReadFile("testdata/annex.docx")
	must(t, err)
	report := imported(t, string(content))

	check(t, report,
		"3 Cấp phép chặt hạ cây xanh, 6 ngày lv: one_stop(0,5 ngày lv) officer(3 ngày lv) officer(1 ngày lv) head(1,5 ngày lv) *signer(as xem_xet)",
		"12 Cấp lại giấy phép, 03 ngày lv: one_stop(1 ngày lv) *signer(2 ngày lv) collect")
	if !strings.HasPrefix(report.Decision, "12/QĐ-UBND") {
		t.Errorf("the decision is %q", report.Decision)
	}
}

func TestSaveRefusesToOverwriteProcedureFileWithDifferentContent(t *testing.T) {
	folder := t.TempDir()
	worksheet := filepath.Join(folder, "w.csv")
	files := func() string {
		paths, err := filepath.Glob(filepath.Join(folder, "*"))
		must(t, err)
		return strings.ReplaceAll(strings.Join(paths, " "), folder+string(filepath.Separator), "")
	}
	const want = "cap-phep-1-000001-2.yaml cap-phep-1-000001.yaml w.csv"

	for range 2 {
		must(t, imported(t, plain+plain).Save(folder, worksheet, i18n.EN))
	}
	if files() != want {
		t.Errorf("the same annex twice gives %s", files())
	}

	// The first procedure is new, but the name of the second is taken.
	other := strings.Replace(plain, "cấp phép", "cấp lại", 1) + strings.Replace(plain, "Tiếp nhận", "Nhận đơn", 1)
	err := imported(t, other).Save(folder, filepath.Join(folder, "other.csv"), i18n.EN)
	if _, isRefused := errors.AsType[i18n.Error](err); !isRefused || files() != want {
		t.Errorf("a taken name gives %v, and the files %s", err, files())
	}
}

func TestProcedureWithoutTotalTimeIsWrittenOnceItsQuestionIsAnsweredInSavedWorksheet(t *testing.T) {
	folder := t.TempDir()
	worksheet := filepath.Join(folder, "w.csv")
	report := imported(t, title+head+one+two)
	must(t, report.Save(folder, worksheet, i18n.EN))
	if report.Procedures[0].File != nil {
		t.Fatal("a procedure without a total was written")
	}

	rowAt(t, report, 1).IsChecked = true
	answered, err := report.Worksheet.File(worksheet, i18n.EN)
	must(t, err)
	must(t, os.WriteFile(worksheet, answered, 0o644))

	report = imported(t, string(answered))
	must(t, report.Save(folder, worksheet, i18n.EN))
	if report.Procedures[0].File == nil {
		t.Error("the procedure was not written after the answer")
	}
}

func TestSaveRefusesToOverwriteSourceAnnexWithWorksheet(t *testing.T) {
	folder := t.TempDir()
	annex := filepath.Join(folder, "annex.csv")
	must(t, os.WriteFile(annex, []byte(plain), 0o644))

	err := imported(t, plain).Save(folder, annex, i18n.EN)
	if _, isRefused := errors.AsType[i18n.Error](err); !isRefused {
		t.Errorf("got %v, want a refusal of the name", err)
	}
}

func TestImportRejectsHostileFilesWithReadableError(t *testing.T) {
	testenv.NeedFull(t)
	word := wordFile(t, "<w:tbl>"+wordRows(plain)+"</w:tbl>")
	for name, c := range map[string]struct{ content, want string }{
		"a cut archive":         {word[:len(word)/2], "damaged"},
		"a table without end":   {wordFile(t, "<w:tbl>"+wordRows(plain)), "damaged"},
		"a bomb of cells":       {wordFile(t, "<w:tbl><w:tr>"+strings.Repeat("</w:tc>", 600_000)), "too large"},
		"another archive":       {zipOf(t, "a"), "save it as .docx"},
		"a cut Office 97 file":  {"\xD0\xCF\x11\xE0" + strings.Repeat("\x00", 600), "damaged"},
		"a PDF":                 {"%PDF-1.7\n", "save it as .docx"},
		"a line without end":    {strings.Repeat(",", 2<<20), "too large"},
		"lines without end":     {strings.Repeat(",\n", 1<<20), "too large"},
		"thousands of headings": {strings.Repeat(title+head+one, maxTables+1), "more than 5000 tables"},
	} {
		_, err := Read(t.Context(), []byte(c.content), Options{Lang: i18n.EN})
		if _, ok := errors.AsType[i18n.Error](err); !ok || !strings.Contains(err.Error(), c.want) {
			t.Errorf("Read of %s: %v; want a translated error with %q", name, err, c.want)
		}
	}
}

// FuzzRead checks that any text, alone or as the body of a Word file, yields a readable error or a report that is not
// empty. Every generated procedure must compile.
func FuzzRead(f *testing.F) {
	f.Add(plain+"b) Trường hợp \"x\": |\n"+head+"I;Xã;;\n"+one+";Ký;Chủ tịch;\n"+total, false)
	f.Add(strings.ReplaceAll(plain, ";", "\t"), false)
	f.Add("<w:tbl>"+wordRows(plain)+`<w:tr><w:tc><w:gridSpan w:val="2"/><w:vMerge/></w:tc></w:tr></w:tbl>`, true)
	f.Fuzz(func(t *testing.T, content string, inWord bool) {
		if inWord {
			content = wordFile(t, content)
		}
		r, err := Read(t.Context(), []byte(content), Options{Lang: i18n.VI})
		if err != nil {
			if _, ok := errors.AsType[i18n.Error](err); !ok {
				t.Fatal(err)
			}
			return
		}
		if len(r.Procedures)+len(r.LeftOut) == 0 {
			t.Error("the report is empty")
		}
		for _, p := range r.Procedures {
			if m, _, diags := source.Procedure("", p.Text, nil); m == nil {
				t.Errorf("the imported procedure does not compile: %v\n%s", diags, p.Text)
			}
		}
	})
}

func TestImportStopsWhenContextIsCancelled(t *testing.T) {
	ctx, hangUp := context.WithCancel(t.Context())
	defer hangUp()
	opts := Options{Lang: i18n.EN}
	whole, err := Read(ctx, []byte(seedAnnex), opts)
	if err != nil || len(whole.Procedures) == 0 {
		t.Fatalf("Read = %v, %v; want procedures", whole, err)
	}

	hangUp()
	if _, err := Read(ctx, []byte(seedAnnex), opts); !errors.Is(err, context.Canceled) {
		t.Errorf("Read after the hang-up = %v, want context.Canceled", err)
	}
	if built := whole.Worksheet.build(ctx, nil, &opts).Procedures; len(built) > 0 {
		t.Errorf("build made %d procedures after the hang-up, want none", len(built))
	}
}
