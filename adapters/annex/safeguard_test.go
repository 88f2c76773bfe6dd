package annex

import (
	"slices"
	"strings"
	"testing"

	"github.com/motcua/motcua/engine/i18n"
)

func TestResultDeliveryBeforeDecisionStepRaisesQuestion(t *testing.T) {
	const handOver = "B5;Trả kết quả;Bộ phận Một cửa;0 ngày\n"
	const posting = ";Niêm yết công khai 15 ngày;;\n"
	for name, c := range map[string]struct{ ending, questions string }{
		"before the signature":  {handOver + goatsSign, "decides"},
		"before sealing too":    {handOver + goatsSign + "B6;Đóng dấu;Văn thư;0 ngày\n", "decides"},
		"after the signature":   {goatsSign + handOver, ""},
		"before it and after":   {handOver + goatsSign + handOver, "decides"},
		"before a closing row":  {handOver + goatsSign + "B6;Lưu hồ sơ;Bộ phận Một cửa;0 ngày\n", "decides"},
		"by a clerk":            {"B5;Trả kết quả cho công dân;Văn thư;0 ngày\n" + goatsSign, "decides"},
		"the desk's name":       {"B5;Bộ phận tiếp nhận và trả kết quả chuyển hồ sơ;Văn thư;0 ngày\n" + goatsSign, ""},
		"before a wait":         {handOver + posting + goatsSign, ""},
		"the desk only submits": {"B5;Trình ký;Bộ phận Một cửa;0 ngày\n" + goatsSign, ""},
	} {
		t.Run(name, func(t *testing.T) {
			r := newRegistry(t)
			report := r.read(r.changed(goats, goatsSign, c.ending))
			r.wantQuestions(report, c.questions)
			r.publish(checkAll(report))
		})
	}
}

func TestResultDeliveryBeforeDecisionStepRaisesQuestionEvenIfRowIsMarkedChecked(t *testing.T) {
	r := newRegistry(t)
	report := r.read(r.changed(goats, goatsSign, "B5;Trả kết quả;Bộ phận Một cửa;0 ngày\n"+goatsSign))
	r.row(report, "Ký thẻ").Decides = false
	r.row(report, "Ký thẻ").IsChecked = true
	r.wantQuestions(reimported(t, report), "decides")
}

func TestReimportReadsChangedTotalTimeFromRowManuallyMarkedAsTitle(t *testing.T) {
	r := newRegistry(t)
	annex := goatsHeading + ";Cấp thẻ cho đàn dê;;4 ngày làm việc\n" + goatsCount + goatsSign
	first := r.read(annex)
	r.row(first, "Cấp thẻ").Kind = KindTitle
	r.publish(checkAll(reimported(t, first)))

	p := r.read(r.changed(annex, "3 ngày", "2 ngày", "4 ngày", "3 ngày")).Procedures[0]
	if p.Amends != 1 || p.Sums[0].Total != "3 ngày làm việc" {
		t.Errorf("amends %d with the total %q, want 1 and the new total", p.Amends, p.Sums[0].Total)
	}
}

func TestReimportKeepsRoleChosenForManuallyAddedStep(t *testing.T) {
	r := newRegistry(t)
	annex := r.changed(goats, "6 ngày", "7 ngày")
	first := r.read(annex)
	added := Row{Kind: KindStep, Cells: []string{"", "Cân dê", "Đầu mối", "1 ngày"}}
	first.Worksheet.Rows = slices.Insert(first.Worksheet.Rows, r.index(first, "Soát xét"), added)

	second := reimported(t, first)
	r.row(second, "Đầu mối").takeRole(Row{Owner: "officer@thu_y", IsChecked: true})
	r.publish(second)
	r.wantNoChange(annex)
}

func TestProcedureIsNamedAfterItsTitleNotItsSerialNumber(t *testing.T) {
	r := newRegistry(t)
	annex := r.changed(goats, goatsTitle, "Quy trình số 11\nTên thủ tục: Cấp phép vỉa hè (2.000011.H47)\n")
	if got := r.publish(r.read(annex)).Procedures[0].Name; got != "cap-phep-via-he-2-000011" {
		t.Errorf("the name is %s", got)
	}
	r.wantNoChange(annex)

	other := r.read(r.changed(annex, "Cấp phép vỉa hè (2.000011.H47)", "Đăng ký khai tử"))
	if other.Procedures[0].Amends != 0 {
		t.Error("another procedure with the same serial number amends the first")
	}
}

func TestSubjectLineBelowGenericProcedureTitleRaisesQuestionButCodeOrSectorLineDoesNot(t *testing.T) {
	for lines, questions := range map[string]string{
		"Quy trình số 11\nVề việc: Cấp thẻ\n":       "row",
		"Quy trình nội bộ\nTên thủ tục: Cấp thẻ\n":  "row",
		"Quy trình số 11\nMã TTHC: 1.900077\n":      "",
		"Cấp thẻ cho đàn dê\nLĩnh vực: Chăn nuôi\n": "",
	} {
		t.Run(lines, func(t *testing.T) {
			r := newRegistry(t)
			r.wantQuestions(r.read(r.changed(goats, goatsTitle, lines)), questions)
		})
	}
}

func TestTableWithPublishedTitleButDifferentSubjectLineAsksWhetherItAmendsThatProcedure(t *testing.T) {
	r := newRegistry(t)
	annex := r.changed(goats, goatsTitle, "Quy trình nội bộ\nVề việc: Cấp thẻ\n")
	r.publish(r.read(annex))
	r.wantNoChange(annex)

	other := r.changed(annex, "Cấp thẻ", "Đăng ký khai tử", "Kiểm đếm đàn dê", "Xác minh")
	r.wantQuestions(r.read(other), "amends")
	r.publish(checkAll(r.read(other)))
	r.wantNoChange(other)
}

func TestReceptionStepThatIssuesCertificateRaisesQuestion(t *testing.T) {
	r := newRegistry(t)
	report := r.read(goats)
	r.row(report, "Nhận hồ sơ").Issues = "Giấy chứng nhận"
	r.wantQuestions(reimported(t, report), "row")

	r.row(report, "Nhận hồ sơ").IsChecked = true
	r.publish(report)
	r.wantNoChange(goats)
}

func TestImportReportWarnsWhenWaitingStepIsDropped(t *testing.T) {
	r := newRegistry(t)
	r.publish(r.read(r.changed(goats, goatsSign, ";Niêm yết công khai 15 ngày;;\n"+goatsSign)))

	const want = "! this import drops: the waiting step “Niêm yết công khai 15 ngày”"
	if text := r.read(goats).Text(i18n.EN); !strings.Contains(text, want) {
		t.Errorf("no %q in\n%s", want, text)
	}
}

func TestImportReportCountsUnchangedProceduresSeparatelyFromWrittenOnes(t *testing.T) {
	r := newRegistry(t)
	r.publish(r.read(goats))

	const want = "Written: 1. Unchanged: 1. Held back: 0. Left out: 0."
	if text := r.read(goats + plain).Text(i18n.EN); !strings.Contains(text, want) {
		t.Errorf("no %q in\n%s", want, text)
	}
}

func TestOfficeNamedOnlyInAnotherTableGetsItsTitleFromThatTable(t *testing.T) {
	const branch = "Chi nhánh Văn phòng đăng ký đất đai"
	r := newRegistry(t)
	annex := goats + r.changed(plain, "Bộ phận Một cửa", branch)
	report := checkAll(r.read(annex))
	r.row(report, "Kiểm đếm").At = propose(branch).at

	offices := r.publish(report).Procedures[0].Offices
	if len(offices) != 1 || offices[0].Title != branch {
		t.Errorf("the offices are %v, want %s", offices, branch)
	}
	r.wantNoChange(annex)
}

func TestWorksheetErrorForTwoDecisionStepsSuggestsMissingTitleOrWrongRowOrder(t *testing.T) {
	deciding := []string{"", "", "step", "", "", "x"}
	_, err := ParseWorksheet([][]string{markColumns, deciding, deciding})
	for _, want := range []string{"add the procedure title if one is missing", "sorting on the column “line”"} {
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("no %q in %v", want, err)
		}
	}
}
