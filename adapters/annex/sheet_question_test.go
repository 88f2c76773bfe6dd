package annex

import (
	"bytes"
	"slices"
	"strings"
	"testing"

	"github.com/motcua/motcua/engine/i18n"
)

func withLimit(cell string) string {
	return strings.Replace(digRow, "10 ngày làm việc", `"`+cell+`"`, 1)
}

// readAgain imports the worksheet of a list's report.
func readAgain(t *testing.T, report *Report, opts Options) *Report {
	t.Helper()
	return readList(t, string(report.Worksheet.csv()), opts)
}

func TestDoubtfulLimitIsProposedOnlyIfCellHasOneAndImportedOnlyOnceChecked(t *testing.T) {
	for _, test := range []struct{ heading, cell, want string }{
		{"", "Bảy (07) ngày làm việc", "7 ngày làm việc"},
		{"", "Trong thời hạn mười lăm (15) ngày", "15 ngày"},
		{"", "04 ngày làm việc. Nếu từ chối thì báo cho người nộp.", "04 ngày làm việc"},
		{"", "4 ngày (32 giờ) sau khi đo đạc", "4 ngày"},
		{"", "6 ngày, theo Quyết định số 77 ngày 05 tháng 11 năm 2025", "6 ngày"},
		{"", "Trả ngay trong ngày, hoặc hôm sau nếu nhận sau 15 giờ", "trong ngày, giờ chốt 15:00"},
		{"", "04 ngày làm việc. Nếu từ chối thì báo ngay trong ngày.", ""},
		{"", "Trong 05 ngày làm việc, cán bộ xem giấy tờ. Trong 15 ngày, Ủy ban ra quyết định.", ""},
		{"", "5 ngày để kiểm tra và 5 ngày để quyết định", ""},
		{"", "Ba (03) ngày để kiểm tra, 10 ngày để quyết định", ""},
		{"", "03 ngày để kiểm tra, mười lăm ngày để quyết định", ""},
		{"", "2 ngày để kiểm tra, 3-5 ngày để quyết định", ""},
		{"", "Trong ngày làm việc tiếp theo", ""},
		{"", "Trước ngày 15 tháng 12 năm 2026", ""},
		{"", "Trước ngày 15 tháng 12 năm sau", ""},
		{"", "- 15 ngày;\n- xác minh thì thêm 3 ngày làm việc", ""},
		{"", "Trả ngay trong ngày, hoặc hôm sau nếu nhận sau 15 giờ; có thể thêm 2 ngày", ""},
		{"", "1 ngày (trước 15 giờ)", "1 ngày"},
		{"", "05 ngày (ngày làm việc)", "05 ngày làm việc"},
		{"", "05 ngày (40 giờ làm việc)", "05 ngày làm việc"},
		{" (ngày làm việc)", "05 ngày", "05 ngày làm việc"},
		{" (ngày làm việc)", "5", "5 ngày làm việc"},
		{" (ngày)", "5", "5 ngày"},
		{"", "24 giờ", "24 giờ"},
		{"", "16 giờ", "16 giờ làm việc"},
		{"", "7", ""},
		{"", "3-5 ngày", ""},
		{"", "Không quy định", ""},
	} {
		t.Run(test.cell+test.heading, func(t *testing.T) {
			list := strings.Replace(printedHeading, "giải quyết", "giải quyết"+test.heading, 1) + withLimit(test.cell)
			opts := Options{Accept: true}
			report := readAgain(t, readList(t, list, opts), opts)
			wantRows(t, report, "")
			if len(report.Questions) != 1 || report.Questions[0].Answer != test.want {
				t.Fatalf("questions %+v, want one that proposes %q", report.Questions, test.want)
			}

			answered := readAgain(t, checkAll(report), opts)
			if test.want == "" {
				wantRows(t, answered, "")
				return
			}
			wantRows(t, answered, "Đào giếng")
			wantParts(t, allTexts(answered), "within: "+test.want+"\n")
		})
	}
}

func TestIdenticalCellsShareOneQuestionWhoseAnswerMustBeClear(t *testing.T) {
	list := printedHeading + withLimit("7") + strings.Replace(fillRow, "05 ngày làm việc", "7", 1) + dredgeRow
	report := readList(t, list, Options{})
	for _, answer := range []string{"8", "8 hoặc 9 ngày", "8 working days"} {
		wantRows(t, report, "Nạo vét giếng")
		if len(report.Questions) != 1 || !slices.Equal(report.Questions[0].Lines, []int{2, 3}) {
			t.Fatalf("questions %+v, want one about lines 2 and 3", report.Questions)
		}
		report.Worksheet.Answer(report.Questions[0], answer, true)
		report = readAgain(t, report, Options{})
	}
	wantRows(t, report, "Đào giếng, Lấp giếng, Nạo vét giếng")
	wantParts(t, report.Procedures[1].Text, "within: 8 working days")
}

func TestMissingCodeIsQuestionThatOnlyCodeAnswers(t *testing.T) {
	opts := Options{Division: "Phòng Kinh tế", Accept: true}
	report := readList(t, "Tên TTHC;Thời hạn;Phí\nXây bể;3 ngày;Không\n", opts)
	for _, answer := range []string{"", "1.90008", "1.900080"} {
		wantRows(t, report, "")
		newRegistry(t).wantQuestions(report, QuestionCode)
		report.Worksheet.Answer(report.Questions[0], answer, true)
		report = readAgain(t, checkAll(report), opts)
	}
	wantParts(t, allTexts(report), "code: [1.900080]")
}

func TestWorksheetOfListKeepsDocumentsAndLevelAndOmitsRepealedRows(t *testing.T) {
	list := listHeading + strings.NewReplacer("Đơn", "- Đơn", "Ảnh", "+ Ảnh").Replace(goatsRow) +
		printedHeading + digRow + "B;TTHC BỊ BÃI BỎ\n" + fillRow
	opts := Options{Level: province}
	report := readList(t, list, opts)

	for _, name := range []string{"w.csv", "w.xlsx"} {
		file := string(fileOf(t, report.Worksheet, name, i18n.VI))
		if again := allTexts(readList(t, file, opts)); !bytes.Equal(again, allTexts(report)) {
			t.Errorf("%s builds\n%s\ninstead of\n%s", name, again, allTexts(report))
		}
		wantRows(t, readList(t, file, Options{}), "", "2: the row describes a province", "4: the row describes a province")
	}
}

func TestDoubtfulLimitRaisesNoQuestionIfProcedureHasItsOwnSteps(t *testing.T) {
	r := newRegistry(t)
	r.publish(r.read(goats))
	report := r.read(listHeading + r.changed(goatsRow, "9 Ngày làm việc", "9"))
	r.wantQuestions(report, "")
	wantParts(t, allTexts(report), "within: 6 ngày làm việc", "fee: 20.000 đồng")
}

func TestLevelThatNothingStatesIsQuestionThatOnlyOptionAnswers(t *testing.T) {
	read := func(content, level string) *Report {
		report, err := Read(t.Context(), []byte(content), Options{Lang: i18n.EN, Level: level, Accept: true})
		must(t, err)
		return report
	}
	for _, caption := range []string{"", "DANH MỤC THỦ TỤC VỀ ĐIỆN DO SỞ CÔNG THƯƠNG GIẢI QUYẾT\n", "DANH MỤC CẤP TỈNH, CẤP XÃ\n"} {
		report := read(caption+printedHeading+digRow+fillRow+"B;CẤP XÃ\n"+dredgeRow, "")
		worksheet := string(checkAll(report).Worksheet.csv())
		for _, asked := range []*Report{report, read(worksheet, "")} {
			wantRows(t, asked, "Nạo vét giếng")
			newRegistry(t).wantQuestions(asked, QuestionLevel)
		}

		answered := read(worksheet, province)
		if got := answered.Procedures; len(got) != 2 || answered.Withheld() > 0 || got[0].Level != province {
			t.Errorf("with the level, the import gives\n%s\nwant two procedures of the province", answered.Text(i18n.EN))
		}
	}
}
