package pagetest

import (
	"net/http"
	"net/url"
	"strings"
	"testing"
)

func TestProcedureListImportAssignsProceduresToDivisionEnteredInForm(t *testing.T) {
	const list = `STT;Tên thủ tục hành chính;Thời hạn giải quyết;Địa điểm thực hiện;Phí, lệ phí
1;Đào giếng (1.900004);10 ngày làm việc;Trung tâm;Không
B;THỦ TỤC HÀNH CHÍNH BỊ BÃI BỎ
1;Lấp giếng (1.900005);05 ngày làm việc;Trung tâm;Không
`
	act := newStandardProvince(t, 1)
	act.expect(act.get(jurist, annexURL), http.StatusOK, `name="division"`)
	page := act.post(jurist, annexURL, url.Values{"pasted": {list}, "division": {"Phòng Kinh tế"}, "decision": {"9/QĐ-UBND"}})
	act.expect(page, http.StatusOK, "1 thủ tục mới", "theo dòng 3, thủ tục này đã bị bãi bỏ", "«Địa điểm thực hiện»")

	form := sent(page, "worksheet")
	form.Set("publish", "1")
	act.expect(act.post(jurist, annexURL, form), http.StatusSeeOther)
	if files := act.publishedFiles(); len(files) != 1 || !strings.Contains(files["dao-gieng-1-900004"], "officer@kinh_te") {
		t.Errorf("published %v, want only the well, examined by the economic division", files)
	}
}
