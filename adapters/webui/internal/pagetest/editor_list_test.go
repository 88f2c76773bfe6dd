package pagetest

import (
	"net/http"
	"net/url"
	"strings"
	"testing"
	"time"

	"github.com/motcua/motcua/engine"
)

func TestProcedureListImportAssignsProceduresToDivisionEnteredInForm(t *testing.T) {
	const list = `STT;Tên thủ tục hành chính;Thời hạn giải quyết;Địa điểm thực hiện;Phí, lệ phí
1;Đào giếng (1.900004);10 ngày làm việc;Trung tâm;Không
B;THỦ TỤC HÀNH CHÍNH BỊ BÃI BỎ
1;Lấp giếng (1.900005);05 ngày làm việc;Trung tâm;Không
`
	act := newStandardProvince(t, 1)
	act.expect(act.get(jurist, annexURL), http.StatusOK, `name="division"`)
	page := act.post(jurist, annexURL, url.Values{"pasted": {list}, "level": {"commune"}, "division": {"Phòng Kinh tế"}, "decision": {"9/QĐ-UBND"}})
	act.expect(page, http.StatusOK, "1 thủ tục mới", "theo dòng 3, thủ tục này đã bị bãi bỏ", "“Địa điểm thực hiện”")

	form := sent(page, "worksheet")
	form.Set("publish", "1")
	act.expect(act.post(jurist, annexURL, form), http.StatusSeeOther)
	if files := act.publishedFiles(); len(files) != 1 || !strings.Contains(files["dao-gieng-1-900004"], "officer@kinh_te") {
		t.Errorf("published %v, want only the well, examined by the economic division", files)
	}
}

func TestListWithLimitsInSentencesIsAnsweredInBrowserAndRuns(t *testing.T) {
	const list = `Mã TTHC;Tên thủ tục hành chính;Thời hạn giải quyết;Phí, lệ phí
1.900004;Đào giếng;Ba (03) ngày làm việc. Nếu phải xác minh thì 04 ngày làm việc.;Không
1.900005;Lấp giếng;Ba (03) ngày làm việc. Nếu phải xác minh thì 04 ngày làm việc.;Không
;Xây bể nước;2 ngày làm việc;Không
1.900007;Báo sạt lở;24 giờ;Không
`
	act := newStandardProvince(t, 1)
	user := jurist
	b, site := act.browse(&user)
	b.Open(site + annexURL + "?lang=vi")
	b.Type("Dán bảng", list)
	b.Type("Phòng thẩm định", "Phòng Kinh tế")
	b.Type("Quyết định", "9/QĐ-UBND")
	b.Submit("Đọc bảng")
	b.Expect("0 thủ tục mới; 4 dòng cần trả lời", "cấp xã hay cấp tỉnh?")
	b.Inspect("list-level")
	b.Type("Cấp", "Cấp xã")
	b.Submit("Cập nhật câu trả lời")
	b.Expect("0 thủ tục mới; 4 dòng cần trả lời", "Dòng 2, 3: Đào giếng; Lấp giếng")

	b.Type("Thời hạn, dòng 2, 3", "4 ngày làm việc")
	b.Click("Đã kiểm tra, dòng 2, 3")
	b.Type("Mã thủ tục, dòng 4", "1.900006")
	b.Submit("Cập nhật câu trả lời")
	b.Expect("3 thủ tục mới; 1 dòng cần trả lời")
	b.Inspect("list-questions")
	b.Submit("Công bố, rồi chọn")
	b.Submit("Xác nhận")
	if files := act.publishedFiles(); len(files) != 3 || files["bao-sat-lo-1-900007"] != "" {
		t.Fatalf("published %v, want the three answered rows", files)
	}

	// Four working days after Monday 16 November end on Friday the 20th.
	opening := engine.Opening{Procedure: "lap-gieng-1-900005", Command: engine.Command{Actor: "an"}}
	opened, err := act.in("xa-1").OpenCase(t.Context(), opening)
	act.check(err)
	detail, err := act.in("xa-1").Case(t.Context(), opened.Case)
	act.check(err)
	if due := detail.Result.Due.Format(time.DateOnly); due != "2026-11-20" {
		t.Errorf("the case is due on %s, want 2026-11-20", due)
	}
}

func TestAcceptingNewTitlesOnImportPageAnswersNoQuestionAboutLimit(t *testing.T) {
	const list = "Code;Title;Time limit;Fee;Decision;Division\n1.900007;Báo sạt lở;24 giờ;;9/QĐ-UBND;Phòng Kinh tế\n"
	act := newStandardProvince(t, 1)
	form := url.Values{"pasted": {list}, "level": {"commune"}, "accept": {"1"}, "publish": {"1"}}
	act.expect(act.post(jurist, annexURL, form), http.StatusOK, "1 dòng cần trả lời")
	if files := act.publishedFiles(); len(files) > 0 {
		t.Errorf("published %v without an answer", files)
	}
}
