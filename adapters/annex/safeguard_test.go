package annex

import (
	"strings"
	"testing"

	"github.com/motcua/motcua/engine/i18n"
)

func TestAHandOverBeforeTheDecisionIsAskedAbout(t *testing.T) {
	const handOver = "B5;Trả kết quả;Bộ phận Một cửa;0 ngày\n"
	const posting = ";Niêm yết công khai 15 ngày;;\n"
	for name, c := range map[string]struct{ ending, doubts string }{
		"before the signature":  {handOver + goatsSign, "decides"},
		"before sealing too":    {handOver + goatsSign + "B6;Đóng dấu;Văn thư;0 ngày\n", "decides"},
		"after the signature":   {goatsSign + handOver, ""},
		"before it and after":   {handOver + goatsSign + handOver, ""},
		"before a wait":         {handOver + posting + goatsSign, ""},
		"the desk only submits": {"B5;Trình ký;Bộ phận Một cửa;0 ngày\n" + goatsSign, ""},
	} {
		t.Run(name, func(t *testing.T) {
			r := newRegistry(t)
			report := r.read(r.changed(goats, goatsSign, c.ending))
			r.wantDoubts(report, c.doubts)
			r.publish(checkAll(report))
		})
	}
}

func TestADocumentThatTheDeskIssuesUnsignedIsAskedAbout(t *testing.T) {
	r := newRegistry(t)
	report := r.read(goats)
	r.row(report, "Nhận hồ sơ").Issues = "Giấy chứng nhận"
	r.wantDoubts(reimported(t, report), "row")

	r.row(report, "Nhận hồ sơ").IsChecked = true
	r.publish(report)
	r.wantNoChange(goats)
}

func TestARemovedWaitIsLost(t *testing.T) {
	r := newRegistry(t)
	r.publish(r.read(r.changed(goats, goatsSign, ";Niêm yết công khai 15 ngày;;\n"+goatsSign)))

	const want = "! lost: the wait «Niêm yết công khai 15 ngày»"
	if text := r.read(goats).Text(i18n.EN); !strings.Contains(text, want) {
		t.Errorf("no %q in\n%s", want, text)
	}
}

func TestUnchangedProceduresAreCounted(t *testing.T) {
	r := newRegistry(t)
	r.publish(r.read(goats))

	const want = "Written: 1. Unchanged: 1. Withheld: 0. Left out: 0."
	if text := r.read(goats + plain).Text(i18n.EN); !strings.Contains(text, want) {
		t.Errorf("no %q in\n%s", want, text)
	}
}

func TestAnOfficeTakesItsTitleFromAnotherTable(t *testing.T) {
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

func TestASecondDecisionHintsAtItsCauses(t *testing.T) {
	deciding := []string{"", "", "step", "", "", "x"}
	_, err := ParseWorksheet([][]string{markColumns, deciding, deciding})
	for _, want := range []string{"a title is missing", "sorted by the column «line»"} {
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("no %q in %v", want, err)
		}
	}
}
