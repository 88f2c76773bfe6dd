package annex

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/motcua/motcua/engine/domain/source"
	"github.com/motcua/motcua/engine/enginetest/testenv"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/view"
)

const (
	listHeading = "Mã TTHC;Tên thủ tục;Lĩnh vực;Quyết định;Đơn vị giải quyết;Thời hạn;Phí, lệ phí;Thành phần hồ sơ\n"
	goatsRow    = "1.900077;Cấp thẻ cho đàn dê thả núi của hộ gia đình;Chăn nuôi;7/QĐ-BNN;Phòng Kinh tế;9 Ngày làm việc;" +
		"20.000 đồng;\"Đơn xin thẻ\nẢnh đàn dê\"\n"
)

// wantParts fails the test unless file contains each of the parts. Quotation marks are ignored.
func wantParts(t *testing.T, file []byte, parts ...string) {
	t.Helper()
	for _, part := range parts {
		if !strings.Contains(strings.ReplaceAll(string(file), `"`, ""), part) {
			t.Errorf("no %q in\n%s", part, file)
		}
	}
}

// publishRow publishes the procedure of one row of a catalogue sheet.
func (r *registry) publishRow(row string) Procedure {
	r.Helper()
	p := r.read(listHeading + row).Procedures[0]
	r.put(p.Name, p.Text)
	return p
}

// checkSheet imports a catalogue sheet, whose procedures must compile, and must be unchanged by a second import.
func checkSheet(t *testing.T, content []byte) *Report {
	opts := Options{Lang: i18n.EN, Level: commune}
	report, err := Read(t.Context(), content, opts)
	if _, isInWords := errors.AsType[i18n.Error](err); isInWords {
		return &Report{}
	}
	must(t, err)
	for _, p := range report.Procedures {
		if p.IsWithheld {
			continue
		}
		must(t, lint(p.Text))
		_, _, diags := source.Lint("", p.Text, nil)
		for _, diag := range diags {
			if diag.Code == "C74" || diag.Code == "C75" {
				t.Errorf("row %d: %v", p.Line, diag)
			}
		}
		opts.Catalogue.add(p.Text, 2, true)
	}

	again, err := Read(t.Context(), content, opts)
	must(t, err)
	for _, p := range again.Procedures {
		if !p.IsWithheld && (!p.IsUnchanged || p.Note != "") {
			t.Fatalf("row %d changes again: %s\n%s", p.Line, p.Note, p.Text)
		}
	}
	return report
}

func FuzzCatalogueSheet(f *testing.F) {
	f.Add(goatsRow)
	f.Add("1.000001.H05;a: b;true;#;Sở Y tế;trong ngày;007;\"x | y\n- z\nnull\nx / y\"\n;;\n")
	f.Add("2.000001;A;1;;Phòng B;2 ngày, giờ chốt 15:00;0;applicant name\n")
	f.Fuzz(func(t *testing.T, rows string) { checkSheet(t, []byte(listHeading+rows)) })
}

func TestSampleCatalogueSheetImports82ProceduresAndAsksAbout24Rows(t *testing.T) {
	content, err := os.ReadFile(testenv.Shared(t, "definitions/province/catalogue.csv"))
	must(t, err)
	report := checkSheet(t, content)
	if len(report.Procedures) != 82+24 || report.Withheld() != 24 || len(report.LeftOut) != 194 {
		t.Error(report.Text(i18n.EN))
	}
}

func TestCatalogueSheetIsFoundBelowTitleInWorkbook(t *testing.T) {
	book := xlsxOf(t, once(xlsxRow("Danh mục")+xlsxRow("Title,Code,Sector,Decision,Division,Time limit,Fee,Documents")+
		xlsxRow("Đào giếng,1.9000030000000001,Thủy lợi,8/QĐ,Phòng Kinh tế,2 Giờ,5000,Đơn")))
	wantParts(t, allTexts(checkSheet(t, []byte(book))), "dao-gieng-1-900003", "within: 2 giờ làm việc", "fee: 5000")
}

func TestInvalidCatalogueSheetRowIsSkippedAndReportedWithRowNumberAndReason(t *testing.T) {
	for row, want := range map[string]string{
		"1.900077;A;;;Phòng Kinh tế;1 ngày":            "row 2 describes",
		"1.000001;;;;Phòng Kinh tế;1 ngày":             "title is missing",
		"1.000001;A;;;;1 ngày":                         "does not name the division",
		"1.000001;A;;;Phòng Tư pháp;1 ngày":            "no unit “Phòng Tư pháp”",
		"1.000001;A;;;Phòng Kinh tế;":                  "limit is missing",
		"1.000001;A;;;Phòng Kinh tế;1 ngày;70;000;Đơn": "more cells",
	} {
		standard := Catalogue{divisions: []view.Choice{{Value: "economy", Title: "Phòng Kinh tế, Hạ tầng và Đô thị"}}}
		report, err := Read(t.Context(), []byte(listHeading+goatsRow+row), Options{Lang: i18n.EN, Level: commune, Catalogue: standard})
		must(t, err)
		if left := report.LeftOut; len(left) != 1 || left[0].Line != 3 || !strings.Contains(left[0].Why, want) {
			t.Errorf("%s: left out %v, want %q in row 3", row, left, want)
		}
		wantParts(t, allTexts(report), "officer@economy")
	}
}

func TestAnnexAndCatalogueSheetImportsPreserveEachOthersData(t *testing.T) {
	r := newRegistry(t)
	details := []string{"sector: Chăn nuôi", "fee: 20.000 đồng", "needs: [applicant_name?, don_xin_the?, anh_dan_de?]"}
	wantParts(t, r.publishRow(goatsRow).Text, append(details, "within: 9 ngày làm việc", "not_by: tham_dinh")...)

	steps := []string{"within: 6 ngày làm việc", "Kiểm đếm đàn dê", "not_by: tham_dinh"}
	second := r.publish(r.read(goats)).Procedures[0]
	wantParts(t, second.Text, append(details, steps...)...)
	if second.Amends != 1 || len(second.Lost) > 0 {
		t.Errorf("the annex amends version %d and loses %q", second.Amends, second.Lost)
	}
	r.wantNoChange(listHeading + goatsRow)

	third := r.publishRow(r.changed(goatsRow, "20.000 đồng", "", "Ảnh đàn dê", "Sổ tiêm"))
	wantParts(t, third.Text, append(steps, "version: 3", "fee: 20.000 đồng", "don_xin_the?, so_tiem?]")...)
	if strings.Join(third.Lost, "") != "the document “Ảnh đàn dê”" || !strings.Contains(third.Note, "9 Ngày làm việc") {
		t.Errorf("the sheet loses %q and notes %q", third.Lost, third.Note)
	}
	r.wantNoChange(goats)
}

func TestEachChangedCatalogueCellUpdatesProcedureImportedFromThatRow(t *testing.T) {
	r := newRegistry(t)
	first := r.publishRow(goatsRow)
	r.put(first.Name, append([]byte("online: true\n"), first.Text...))

	row := goatsRow
	want := []string{"procedure: " + first.Name, "online: true", "code: [1.900077]", "not_by: tham_dinh"}
	for i, change := range []struct{ old, next, part string }{
		{"9 Ngày", "7 ngày", "within: 7 ngày làm việc"},
		{"Phòng Kinh tế", "Văn phòng", "owner: officer@van_phong"},
		{"7/QĐ-BNN", "8/QĐ-BNN", "decision: 8/QĐ-BNN"},
		{"thả núi", "thả đồi", "title: Cấp thẻ cho đàn dê thả đồi"},
		{"20.000", "30.000", "fee: 30.000 đồng"},
	} {
		row = r.changed(row, change.old, change.next)
		want = append(want, change.part)
		amended := r.publishRow(row)
		wantParts(t, amended.Text, want...)
		if amended.Amends != i+1 || amended.IsUnchanged || amended.Note != "" || len(amended.Lost) > 0 {
			t.Errorf("%s: amends version %d, notes %q, loses %q", change.next, amended.Amends, amended.Note, amended.Lost)
		}
		r.wantNoChange(listHeading + row)
	}

	r.wantNoChange(listHeading + "1.900077;;;8/QĐ-BNN")
}

func TestSheetRowAmendsProcedureCompletelyOrNotAtAll(t *testing.T) {
	r := newRegistry(t)
	opts := Options{Lang: i18n.EN, Level: commune}
	opts.Catalogue.divisions = []view.Choice{{Value: "kinh_te", Title: "Phòng Kinh tế"}}
	opts.Catalogue.add(r.publishRow(goatsRow).Text, 2, true)

	for old, bad := range map[string]string{"9 Ngày làm việc": "7", "Phòng Kinh tế": "Phòng Tư pháp"} {
		report, err := Read(t.Context(), []byte(listHeading+r.changed(goatsRow, old, bad, "20.000", "30.000")), opts)
		must(t, err)
		if len(allTexts(report)) > 0 || len(report.LeftOut)+report.Withheld() != 1 {
			t.Errorf("%s gives\n%s", bad, report.Text(i18n.EN))
		}
	}
}

func TestImportOfOutdatedCatalogueRowWarnsThatNewerLegalDecisionIsDropped(t *testing.T) {
	r := newRegistry(t)
	opts := Options{Lang: i18n.EN, Level: commune}
	later := r.publishRow(r.changed(goatsRow, "7/QĐ", "8/QĐ")).Text
	opts.Catalogue.add(later, 3, true).formerDecisions = []string{i18n.Fold("7/QĐ-BNN")}

	report, err := Read(t.Context(), []byte(listHeading+goatsRow), opts)
	must(t, err)
	if lost := report.Procedures[0].Lost; len(lost) != 1 || !strings.Contains(lost[0], "8/QĐ-BNN") {
		t.Errorf("the row loses %q", lost)
	}
}

func TestOnlyDocumentsMarkedMandatoryInCatalogueRowAreRequiredByImportedProcedure(t *testing.T) {
	r := newRegistry(t)
	row := r.changed(goatsRow, "Đơn xin thẻ", "Đơn xin thẻ (bắt buộc)")
	wantParts(t, r.publishRow(row).Text, "don_xin_the, anh_dan_de?]", "don_xin_the: Đơn xin thẻ\n")
	r.wantNoChange(listHeading + row)

	r.publish(r.read(goats))
	moved := r.publishRow(r.changed(goatsRow, "Ảnh đàn dê", "Ảnh đàn dê (Bắt buộc)."))
	wantParts(t, moved.Text, "don_xin_the?, anh_dan_de]")
	if strings.Join(moved.Lost, "") != "the requirement to bring “Đơn xin thẻ”" {
		t.Errorf("the row loses %q", moved.Lost)
	}
}

func TestProcedureSplitIntoVariantsKeepsDocumentsAndFeeInEachVariant(t *testing.T) {
	r := newRegistry(t)
	r.publishRow(goatsRow)
	_, steps, _ := strings.Cut(goats, goatsTitle)
	split := r.changed(goats, goatsTitle, goatsTitle+"1.1. Trường hợp cấp mới\n") + "1.2. Trường hợp mất thẻ\n" + steps

	for _, annex := range []string{split, r.changed(split, " (Mã TTHC: 1.900077)", "")} {
		cases := r.read(annex).Procedures
		if len(cases) != 2 || cases[0].Name == cases[1].Name {
			t.Fatalf("the cases are %+v", cases)
		}
		for _, p := range cases {
			wantParts(t, p.Text, "procedure: "+p.Name+"\n", "code: [1.900077]", "fee: 20.000 đồng", "anh_dan_de?", "Kiểm đếm")
			if annex != split && !p.IsWithheld {
				t.Errorf("%s is matched without a code, and without a question", p.Name)
			}
		}
	}
}

func TestAnnexStepsReplaceDefaultStepsWithoutDuplicatingSeparationOfDutiesRule(t *testing.T) {
	r := newRegistry(t)
	r.publishRow(goatsRow)
	twoSignatures := r.changed(goats, "Soát xét thẻ;Lãnh đạo Phòng Kinh tế", "Ký duyệt;Chủ tịch UBND xã")
	if p := r.read(twoSignatures).Procedures[0]; len(p.Lost) > 0 || strings.Count(string(p.Text), "not_by") != 1 {
		t.Errorf("the annex loses %q, and gives\n%s", p.Lost, p.Text)
	}
}

func TestCatalogueRowWithMatchingCodeAddsOptionalDocumentToBundledCommuneProcedure(t *testing.T) {
	files, _ := filepath.Glob(testenv.Root(t) + "/procedures/catalogue/*.yaml")
	completed := 0
	for _, name := range files {
		file, err := os.ReadFile(name)
		must(t, err)
		if source.KindOf(file) != source.KindProcedure {
			continue
		}

		r := newRegistry(t)
		r.put(name, file)
		heading := source.ReadHeading(file)
		if code := nationalCode().FindString(heading.Code); code != "" && heading.Level != province {
			wantParts(t, r.publishRow(code+";;;;;;;Sổ tiêm").Text, "procedure: "+heading.Name, "so_tiem?")
			completed++
		}
	}
	if completed == 0 {
		t.Error("no procedure has a code")
	}
}

func TestTitleThatExtendsPublishedProcedureTitleRaisesQuestionWhetherItAmendsIt(t *testing.T) {
	r := newRegistry(t)
	r.publish(r.read(r.changed(goats, goatsTitle, "1. Cấp thẻ\n")))
	r.wantQuestions(r.read(goats), QuestionAmends)
	r.wantQuestions(r.read(listHeading+goatsRow), QuestionAmends)
	wantParts(t, r.publishRow("1.900077;Cấp thẻ").Text, "procedure: cap-the\n", "code: [1.900077]")
}

func TestImportedProcedureGetsApplicantNameFieldAndSeparationOfDutiesRule(t *testing.T) {
	parts := []string{"  applicant_name:", "needs: [applicant_name?]", "not_by: kiem_dem_dan_de"}
	r := newRegistry(t)
	first := r.publish(r.read(goats)).Procedures[0]
	wantParts(t, first.Text, parts...)
}

func TestProcedureSectorIsReadFromHeadingAboveItsTable(t *testing.T) {
	for _, top := range []string{
		"II. LĨNH VỰC CHĂN NUÔI (02 TTHC)\n" + goatsTitle,
		"QUY TRÌNH NỘI BỘ LĨNH VỰC CHĂN NUÔI THUỘC THẨM QUYỀN CỦA XÃ\n" + goatsTitle,
		"I. Lĩnh vực chăn nuôi\n1. Cấp phép trong lĩnh vực khác\n",
		goatsTitle + "Lĩnh vực: Chăn nuôi\n",
	} {
		r := newRegistry(t)
		annex := r.changed(goats, goatsTitle, top) + "III. LĨNH VỰC THỦY LỢI\n" + plain
		report := r.publish(r.read(annex))
		wantParts(t, report.Procedures[0].Text, "sector: Chăn nuôi\n")
		wantParts(t, report.Procedures[1].Text, "sector: Thủy lợi\n")
		r.wantNoChange(annex)
		r.wantNoChange(plain)
	}
}

func TestCutOffHourBesideTimeLimitIsImportedAndUnrecognisedConditionRaisesQuestion(t *testing.T) {
	for qualifier, want := range map[string]string{
		" (nhận sau 15 giờ thì tính từ hôm sau)": QuestionTime,
		" (trước 15h00)":                   QuestionTime,
		" kể từ ngày nộp thuế":             QuestionTime,
		", không kể thời gian niêm yết":    QuestionTime,
		" cho mỗi thửa":                    QuestionTime,
		" kể từ ngày nhận đủ hồ sơ hợp lệ": "",
	} {
		r := newRegistry(t)
		for _, place := range []string{"3 ngày", "6 ngày làm việc", "Tổng thời gian"} {
			r.wantQuestions(r.read(r.changed(goats, place, place+qualifier)), want)
		}
		r.wantQuestions(r.read(r.changed(goats, goatsTitle, goatsTitle+"Thời hạn: 6 ngày"+qualifier+"\n")), want)
	}

	r := newRegistry(t)
	remarked := goats + "Ghi chú: hồ sơ nhận sau 15 giờ tính từ hôm sau\n"
	r.wantQuestions(r.read(remarked), QuestionTime)

	for _, content := range []string{goats, listHeading + goatsRow} {
		report := r.read(r.changed(content, "làm việc", "làm việc (giờ chốt 15:00)"))
		r.wantQuestions(report, "")
		wantParts(t, allTexts(report), "ngày làm việc, giờ chốt 15:00\n")
	}
}
