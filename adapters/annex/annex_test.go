package annex

import (
	"archive/zip"
	"bytes"
	"errors"
	"fmt"
	"os"
	"strings"
	"testing"

	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/unicode/norm"
	"golang.org/x/tools/txtar"

	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/procedure/source"
)

// describe imports a file, runs a case of each procedure, and returns a line for each procedure,
// each problem and each thing left out.
func describe(t *testing.T, content string) string {
	t.Helper()
	r, err := Read([]byte(content), Options{Lang: i18n.EN})
	must(t, err)
	must(t, r.Save(t.TempDir()))
	var b strings.Builder
	for _, p := range r.Procedures {
		m := runToEnd(t, p)
		fmt.Fprintf(&b, "%d %s [%s] %s:", p.Line, m.Title.VI, m.Code, m.Clock("legal").Within.Text().EN)
		for _, s := range source.ReadTable(p.Text, i18n.VI).Steps {
			_, rest, _ := strings.Cut(string(p.Text), "\n  "+s.Name+":\n    owner: ")
			owner, _, _ := strings.Cut(rest, "\n")
			switch {
			case s.Name == collect:
				b.WriteString(" collect")
			case s.Within != "":
				fmt.Fprintf(&b, " %s(%s)", owner, strings.ReplaceAll(s.Within, working, " lv"))
			default:
				b.WriteString(" " + owner)
			}
		}
		b.WriteString("\n")
		for _, problem := range p.Problems {
			b.WriteString("! " + problem + "\n")
		}
	}
	for _, l := range r.LeftOut {
		fmt.Fprintf(&b, "%d left out: %s\n", l.Line, l.Why)
	}
	return b.String()
}

// check compares the lines of describe with those wanted, each of which may stop short.
func check(t *testing.T, content string, want ...string) {
	t.Helper()
	got := describe(t, content)
	lines := strings.Split(strings.TrimSpace(got), "\n")
	same := len(lines) == len(want)
	for i := 0; same && i < len(want); i++ {
		same = strings.HasPrefix(lines[i], want[i])
	}
	if !same {
		t.Errorf("got\n%swant\n%s", got, strings.Join(want, "\n"))
	}
}

const (
	title = "1. Thủ tục cấp phép (Mã TTHC: 1.000001)\n"
	head  = "TT;Nội dung công việc;Trách nhiệm;Thời gian\n"
	one   = "B1;Tiếp nhận;Bộ phận Một cửa;0,5 ngày\n"
	two   = "B2;Thẩm định;Chuyên viên;2,5 ngày\n"
	total = "Tổng thời gian;;;03 ngày làm việc\n"
	plain = title + head + one + two + total

	begin   = "1 Cấp phép [1.000001] 3 working days: "
	plainly = begin + "one_stop(0,5 ngày) officer(2,5 ngày)"
)

func TestDialects(t *testing.T) {
	for name, c := range map[string][]string{
		"plain": {plain, plainly},
		"other headings in another order": {title + "Thời hạn giải quyết;Đơn vị giải quyết;Các bước;Trình tự\n0,5 ngày;Một cửa;Bước 1;Nhận\n2,5 ngày;Công chức;Bước 2;Xét\n" +
			"3 ngày làm việc;;Tổng cộng;\n", plainly},
		"the name of a step is its duty": {title + "Số TT;Tên bước;Phân công nhiệm vụ;Thời gian\n(1);(2);(3);(4)\n1;Nhận;Một cửa;0,5 ngày\n2;Xét;Công chức;2,5 ngày\n" + total, plainly},
		"the unit in the heading": {title + "STT;Bước thực hiện;Người thực hiện;Thời gian (ngày làm việc)\n1;Nhận;Một cửa;1,0\n2;Xét;Công chức;2.0\n;Tổng;;3\n",
			begin + "one_stop(1,0 ngày lv) officer(2.0 ngày lv)"},
		"hours of 8 to the day": {title + "TT;Trình tự;Trách nhiệm;Thời gian (tính mỗi ngày 08 giờ)\nB1;Nhận;Một cửa;04 giờ\nB2;Xét;Công chức;108 giờ\nTổng;;;14 ngày x 08 giờ = 112 giờ\n",
			"1 Cấp phép [1.000001] 112 working hours: one_stop(04 giờ lv) officer(108 giờ lv)"},
		"working days under a total in days": {title + "TT;Trình tự;Trách nhiệm;Thời gian (ngày làm việc)\nB1;Xét;Công chức;3\nTổng;;;3 ngày\n",
			"1 Cấp phép [1.000001] 3 days: officer(3 ngày lv)", "! the heading says working days"},
		"the total above":          {title + "Thời hạn giải quyết: 03 (ba) ngày làm việc, kể từ ngày 01 tháng 7\n" + head + one + two, plainly},
		"the total under":          {title + head + one + two + "Tổng thời gian giải quyết: 3 ngày làm việc\n", plainly},
		"two totals":               {title + "Thời hạn: 5 ngày\n" + head + one + two + total, plainly, "! the text above the table says 5 ngày"},
		"no total":                 {title + head + one + two, "1 Cấp phép [1.000001] 3 days:", "! the table states no total"},
		"a total with a branch":    {title + head + one + two + "Tổng;;;3 ngày làm việc, hoặc 30 ngày nếu xác minh\n", plainly, "! line 5: «3 ngày làm việc, hoặc 30"},
		"a branch in brackets":     {title + head + one + two + "Tổng;;;3 ngày làm việc (vùng sâu 09 ngày)\n", plainly, "! line 5: «3 ngày làm việc (vùng sâu 09 ngày)» names several"},
		"words after the total":    {title + head + one + two + "Tổng;;;3 ngày làm việc (vùng sâu gấp đôi)\n", plainly, "! line 5: «3 ngày làm việc (vùng sâu gấp đôi)» was read as"},
		"a proviso in its label":   {title + head + one + two + "Tổng thời gian (không kể niêm yết);;;3 ngày làm việc\n", plainly, "! line 5: «Tổng thời gian (không kể niêm yết)"},
		"a branch in the title":    {"1. Cấp phép (1.000001) - Thời hạn giải quyết: 3 ngày làm việc (xã đảo 5 ngày)\n" + head + one + two, plainly, "! line 1: «Thời hạn giải quyết: 3"},
		"a second limit above":     {title + "Thời hạn: 3 ngày làm việc\nThời hạn ở xã đảo: 5 ngày\n" + head + one + two, plainly, "! line 3, above the table"},
		"words before a colon":     {"1. Quy trình cho xã đảo: Cấp phép (1.000001)\n" + head + one + two + total, plainly, "! the title «1. Quy trình cho xã đảo"},
		"two people in a step":     {title + head + one + "B2;Xét;Chuyên viên và Trưởng phòng;2,5 ngày\n" + total, begin, "! line 4: «Chuyên viên và Trưởng phòng» names several people"},
		"a sum that differs":       {title + head + one + total, begin + "one_stop(0,5 ngày)", "! the steps add up to 0,5 ngày but"},
		"several codes":            {"1. Thủ tục cấp phép (1.000001, 2.000002.H05)\n" + head + one + two + total, "1 Cấp phép [1.000001, 2.000002] 3"},
		"a merged time":            {title + head + one + two + "B3;Ký;Chủ tịch;\n" + total, plainly + " signer(như bước 2)", "! line 5 has no time of its own"},
		"a range":                  {title + head + one + two + "B3;Ký;Chủ tịch;3-5 ngày\n" + total, plainly + " signer", "! line 5: «3-5 ngày» is not one limit"},
		"a time of day":            {title + head + one + two + "B3;Ký;Chủ tịch;Ngay sau khi nhận, trước 15 giờ\n" + total, plainly + " signer", "! line 5: «Ngay sau"},
		"rows without an amount":   {title + head + one + two + "B3;Niêm yết;Hội đồng;Không tính thời gian\nB4;Ký;Chủ tịch;Không quy định\nB5;Trả kết quả;Một cửa;Giờ hành chính\n" + total, plainly + " officer@hoi_dong(Không tính thời gian) signer collect", "! line 5 is not counted"},
		"sub-steps under a sum":    {title + head + one + "B2;Giải quyết;Sở;2,5 ngày\n;Xét;Chuyên viên;2 ngày\n;Ký;Chủ tịch;1/2 ngày\n" + total, begin + "one_stop(0,5 ngày) officer(2 ngày) signer(1/2 ngày)", "! line 4 is the total of a part"},
		"only subtotals":           {title + head + one + "Cộng;;;0,5 ngày\n" + two + "Cộng;;;2,5 ngày\n", "1 Cấp phép [1.000001] 3 days:", "! line 4 is the total of a part", "! line 6 is the total of a part", "! the table states no total"},
		"two offices":              {title + head + "I;Tại xã;;\nB1;Xét;Công chức xã;1 ngày\nII;Tại Sở;;2 ngày\nB1;Xét;Chuyên viên Sở;2 ngày\n" + total, begin + "officer(1 ngày) officer@so(2 ngày)", "! line 3 is not a step", "! line 5 is not a step", "! no row clearly signs"},
		"headings on a new page":   {title + head + one + "\n12\n" + head + two + total, plainly, "! line 5 is not a step"},
		"two procedures, one head": {plain + "2. Thủ tục cấp lại (1.000002);;;\n" + one + two + total, plainly, "6 Cấp lại [1.000002] 3"},
		"a table for each case": {title + "a) Trường hợp mới\n" + head + one + two + total + "b) Trường hợp cũ\n" + head + one + two + total,
			"2 Cấp phép. Trường hợp mới [1.000001]", "! it was read as a case", "7 Cấp phép. Trường hợp cũ [1.000001]", "! it was read as a case"},
		"a note":                 {plain + "Ghi chú: thêm 2 ngày ở xã đảo\n", plainly, "! line 6, after the table, was not used"},
		"no limits":              {title + head + "B1;Nhận;Một cửa;Không quy định\n", "1 left out: «1. Thủ tục cấp phép (Mã TTHC: 1.000001)»: no step has a limit"},
		"no column of times":     {title + "TT;Nội dung;Trách nhiệm\nB1;Nhận;Một cửa\n", "1 left out: «1. Thủ tục cấp phép (Mã TTHC: 1.000001)»: the table has no column for the time"},
		"no headings":            {title + one + two, "1 left out: «1. Thủ tục cấp phép (Mã TTHC: 1.000001)»: the table has no headings"},
		"unknown headings":       {plain + "\n2. Cấp lại\nA;Việc;Ai;Bao lâu\n" + one + two + total, plainly, "7 left out: «2. Cấp lại»: the table has no headings"},
		"a total in plain hours": {title + head + "B1;Xét;Công chức;40 giờ\nTổng;;;40 giờ\n", "1 Cấp phép [1.000001] 40 working hours:", "! the total of 40 giờ is counted in office hours"},
		"the same day": {title + head + "B1;Xét;Công chức;Ngay trong ngày làm việc, nếu nhận hồ sơ sau 15 giờ thì trả trong ngày làm việc tiếp theo\nTổng;;;Trong ngày, nếu nhận sau 15 giờ thì hôm sau\n",
			"1 Cấp phép [1.000001] same day, cut-off 15:00: officer(trong ngày, giờ chốt 15:00)", "! line 4: «Trong ngày, nếu", "! line 3: «Ngay trong ngày"},
		"headings in the title": {"B. THỦ TỤC HÀNH CHÍNH CẤP XÃ I. LĨNH VỰC ĐẤT ĐAI " + plain, plainly},
		"a list in the title":   {"1. Cấp phép (1.000001) 2. Cấp lại\n" + head + one + two + total, "1 Cấp phép 2. Cấp lại", "! the title is long or has a number inside"},
		"another column": {title + "TT;Nội dung công việc;Trách nhiệm;Thời gian;Cơ quan phối hợp;Ghi chú\nB1;Nhận;Một cửa;0,5 ngày;Không;Mẫu 01\nB2;Xét;Công chức;2,5 ngày;Công an;Thêm 2 ngày ở đảo\n" + total,
			plainly, "! line 4, in the column «Cơ quan phối hợp»", "! line 4, in the column «Ghi chú»"},
		"no table": {"Kính gửi, các phòng\n", "1 left out: no table was found"},
	} {
		t.Run(name, func(t *testing.T) { check(t, c[0], c[1:]...) })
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

// markUp wraps each row and each cell of a text with semicolons.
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

func TestFormats(t *testing.T) {
	tabs := strings.ReplaceAll(plain, ";", "\t")
	utf16, _ := unicode.UTF16(unicode.LittleEndian, unicode.UseBOM).NewEncoder().String(tabs)
	wordTitle := "<w:p><w:t>" + title + "</w:t></w:p>"
	deleted := strings.Replace(wordRows("B9;Cũ;Chuyên viên;9 ngày"), "<w:tr>", "<w:tr><w:trPr><w:del/></w:trPr>", 1)
	for name, content := range map[string]string{
		"commas":            markUp(plain, "%s\r\n", `"%s",`),
		"tabs":              tabs,
		"pasted from Word":  strings.Replace(tabs, "Thẩm định", "\"Thẩm\" định\n- dự thảo\n- trình", 1),
		"Markdown":          title + markUp(head, "|%s\n|---|---|\n", " **%s** |") + markUp(one+two+total, "|%s\n", " %s |"),
		"UTF-16":            utf16,
		"decomposed":        norm.NFD.String(plain),
		"tracked changes":   wordFile(t, wordTitle+"<w:tbl>"+wordRows(head+one)+deleted+wordRows(two+total)+"</w:tbl>"),
		"a table in a cell": wordFile(t, "<w:tbl><w:tr><w:tc>"+wordTitle+"<w:tbl>"+wordRows(head+one+two+total)+"</w:tbl><w:p/></w:tc></w:tr></w:tbl>"),
		"a workbook": zipOf(t, "book.xml", "book.xml", `<sheet name="A" r:id="s"/>`, "_rels/book.xml.rels", `<Relationship Id="s" Type="x/worksheet" Target="s.xml"/>`,
			"s.xml", markUp(plain, "<row>%s</row>", `<c t="inlineStr"><t>%s</t></c>`)),
	} {
		t.Run(name, func(t *testing.T) { check(t, content, plainly) })
	}
}

// LibreOffice wrote annex.docx. Its first table has merged cells and a row that runs over a page.
// The second is cut into three tables on three pages, the last without headings.
func TestWordFile(t *testing.T) {
	b, err := os.ReadFile("testdata/annex.docx")
	must(t, err)
	check(t, string(b),
		"3 Cấp phép chặt hạ cây xanh [1.000001] 6 working days: one_stop(0,5 ngày lv) officer(3 ngày lv) officer(1 ngày lv) head(1,5 ngày lv) signer(như bước 4)",
		"! line 10 has no time of its own",
		"12 Cấp lại giấy phép [] 3 working days: one_stop(1 ngày lv) signer(2 ngày lv) collect",
		"! line 14 is not a step", "! line 16 is not a step")
	r, err := Read(b, Options{Lang: i18n.VI})
	must(t, err)
	if text := r.Procedures[1].Text; !bytes.Contains(text, []byte(`decision: "12/QĐ-UBND`)) {
		t.Errorf("the decision is not cited:\n%s", text)
	}
}

func TestSaveNeverOverwrites(t *testing.T) {
	folder := t.TempDir()
	save := func(content string) (files string) {
		r, err := Read([]byte(content), Options{Lang: i18n.EN})
		must(t, err)
		must(t, r.Save(folder))
		for _, p := range r.Procedures {
			files += p.File[len(folder)+1:] + " "
		}
		return files
	}
	for range 2 {
		if got := save(plain + plain); got != "cap-phep-1-000001.yaml cap-phep-1-000001-2.yaml " {
			t.Error(got)
		}
	}
	if got := save(title + head + one); got != "cap-phep-1-000001-3.yaml " {
		t.Error(got)
	}
}

func TestHostileFiles(t *testing.T) {
	if testing.Short() {
		t.Skip("SKIPPED: -short reads no hostile files")
	}
	word := wordFile(t, "<w:tbl>"+wordRows(plain)+"</w:tbl>")
	for name, c := range map[string]struct{ content, want string }{
		"a cut archive":         {word[:len(word)/2], "damaged"},
		"a table without end":   {wordFile(t, "<w:tbl>"+wordRows(plain)), "damaged"},
		"a bomb of cells":       {wordFile(t, "<w:tbl><w:tr>"+strings.Repeat("</w:tc>", 600_000)), "too large"},
		"another archive":       {zipOf(t, "a"), "not a spreadsheet"},
		"an old Word file":      {"\xD0\xCF\x11\xE0" + strings.Repeat("\x00", 600), "save it as .docx"},
		"a PDF":                 {"%PDF-1.7\n", "save it as .docx"},
		"a line without end":    {strings.Repeat(",", 2<<20), "too large"},
		"lines without end":     {strings.Repeat(",\n", 1<<20), "too large"},
		"thousands of headings": {strings.Repeat(head+one, maxTables+1), "more than 5000 tables"},
	} {
		_, err := Read([]byte(c.content), Options{Lang: i18n.EN})
		if _, ok := errors.AsType[i18n.Error](err); !ok || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%s: %v", name, err)
		}
	}
}

// FuzzRead checks that any text, also as the body of a Word file, gets an error in words or a
// report that says something, and that whatever is written compiles.
func FuzzRead(f *testing.F) {
	f.Add(plain+"b) Trường hợp \"x\": |\n"+head+"I;Xã;;\n"+one+";Ký;Chủ tịch;\n"+total, false)
	f.Add(strings.ReplaceAll(plain, ";", "\t"), false)
	f.Add("<w:tbl>"+wordRows(plain)+`<w:tr><w:tc><w:gridSpan w:val="2"/><w:vMerge/></w:tc></w:tr></w:tbl>`, true)
	f.Fuzz(func(t *testing.T, content string, inWord bool) {
		if inWord {
			content = wordFile(t, content)
		}
		r, err := Read([]byte(content), Options{Lang: i18n.VI})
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
			if m, _, faults := source.Procedure("", p.Text, nil); m == nil {
				t.Errorf("%v\n%s", faults, p.Text)
			}
		}
	})
}

func TestDialectsOfOtherProvinces(t *testing.T) {
	archive, err := txtar.ParseFile("testdata/dialects.txt")
	must(t, err)
	for _, f := range archive.Files {
		parts := strings.Split(strings.TrimSpace(string(f.Data)), "\n=> ")
		t.Run(f.Name, func(t *testing.T) { check(t, parts[0], parts[1:]...) })
	}
}
