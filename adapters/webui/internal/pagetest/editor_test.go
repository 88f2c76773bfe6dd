package pagetest

import (
	"bytes"
	"compress/flate"
	"encoding/base64"
	"encoding/json"
	"maps"
	"net/http"
	"net/http/httptest"
	"net/url"
	"regexp"
	"strings"
	"testing"

	"github.com/motcua/motcua/engine/i18n"
)

// formOf returns the form of a page as a browser would submit it, with a button pressed.
func formOf(on response, more url.Values) url.Values {
	form := url.Values{}
	input := regexp.MustCompile(`<input type="(hidden|checkbox|datetime-local)" name="([^"]*)" value="([^"]*)"( checked)?`)
	for _, f := range input.FindAllStringSubmatch(on.text, -1) {
		if f[1] != "checkbox" || f[4] != "" {
			form.Add(f[2], f[3])
		}
	}
	if text := regexp.MustCompile(`(?s)<textarea name="text"[^>]*>\n(.*?)</textarea>`).FindStringSubmatch(on.text); text != nil {
		form.Set("text", text[1])
	}
	if who := regexp.MustCompile(`<option value="([^"]*)" selected>`).FindStringSubmatch(on.text); who != nil {
		form.Set("actor", who[1])
	}
	maps.Copy(form, more)
	return form
}

// submit posts a form and follows the redirect to the resulting page.
func (act *fixture) submit(officer, address string, form url.Values) response {
	act.t.Helper()
	got := act.post(officer, address, form)
	if got.Code != http.StatusSeeOther {
		act.t.Fatalf("%s answers the form itself, so Back would ask to send it again: %d", address, got.Code)
	}
	return act.get(officer, got.Header().Get("Location"))
}

// The test also checks that a copy of a published procedure gets the next version number.
func TestEditorLinksLinterDiagnosticsToTheirLines(t *testing.T) {
	p := newFixture(t)
	p.expect(p.get("an", "/editor"), 200, "procedure: thu-tuc-moi", "Tên thủ tục, dự thảo phiên bản 1")
	page := p.get("an", "/editor?from=permit")
	p.expect(page, 200, "version: 2", "<b>Cấp giấy phép</b> phải xong trong <b>5 ngày làm việc</b>, qua 2 bước")
	broken := formOf(page, url.Values{"show": {"file"}})
	broken.Set("text", strings.ReplaceAll(strings.Replace(broken.Get("text"), "to: sign}", "to: nowhere}", 1), "\n", "\r\n"))
	page = p.submit("an", "/editor", broken)
	p.expect(page, 200, "lỗi phải sửa", `<a href="#L23" data-at="23 59">Dòng 23, cột 59</a> `, `<li id="L23">`, "nowhere")
	p.expect(p.submit("an", "/editor/walk", broken), 200, "lỗi phải sửa")
	got := p.post("an", "/editor/file", broken)
	if got.Header().Get("Content-Disposition") != "attachment; filename*=UTF-8''permit.yaml" || !strings.Contains(got.Body.String(), "to: nowhere}\n") {
		t.Errorf("POST /editor/file = %v\n%s\nwant the edited text as the download permit.yaml, with LF line ends", got.Header(), got.text)
	}
	const dated = `
language: 1
procedure: dated
version: 1
title: Giấy phép | Permit
legal: {basis: [Thử]}
roles: {desk: Một cửa | Desk}
data:
  deadline: {type: instant, by: office, title: Hạn quyết định đã ghi vào sổ | Deadline as registered}
timers:
  legal: {title: Thời hạn | Time limit, basis: [Thử], within: until deadline}
open: {title: Tiếp nhận | Receive, by: desk, needs: [deadline], issues: receipt, to: check}
states:
  check:
    owner: desk
    duty: Kiểm tra | Check
    within: 2 working days
    transitions:
      grant: {title: Cấp phép | Grant, to: done}
  done: {title: Xong | Done, outcome: done}
`
	p.expect(p.post("an", "/editor/check", url.Values{"text": {dated}}), 200, "phải xong chậm nhất vào <b>hạn quyết định đã ghi vào sổ</b>, qua")
	p.expect(p.post("an", "/editor", url.Values{"text": {strings.Repeat("x", 1<<20)}}), http.StatusUnprocessableEntity, "quá lớn")
	p.expect(p.get("an", "/editor?form=abc"), http.StatusUnprocessableEntity, "không trọn vẹn")
}

// Bình is an officer of the division whose step belongs to officer@kinh_te.
func TestProcedureTrialRunOffersOfficersOfDivisionThatOwnsStep(t *testing.T) {
	p, _ := newLicence(t)
	page := p.get("an", "/editor/walk?from=permit")
	p.expect(page, http.StatusOK, `<option value="binh">Lê Thị Bình, Phòng Kinh tế</option>`)
}

// A trial uses the ward's officers. Each request replays all steps against the current
// file, and the ward's data is untouched.
func TestTrialRunOfDraftLeavesWardDataUnchanged(t *testing.T) {
	p := newFixture(t)
	walk := func(on response, more url.Values, words ...string) response {
		t.Helper()
		got := p.submit("an", "/editor/walk", formOf(on, more))
		p.expect(got, 200, words...)
		return got
	}
	page := p.get("an", "/editor/walk?from=permit")
	p.expect(page, 200, `name="value.owner"`, `<option value="an" selected>Nguyễn Văn An, Một cửa</option>`)
	walk(page, url.Values{"sure": {"open"}}, `class="notice is-error"`, "Cần xem lại: ")
	page = walk(page, url.Values{"sure": {"open"}, "value.owner": {"Trần Thị Nở"}}, "<b>Một cửa</b>", "<b>Kiểm tra, trình ký</b>", ">Trình ký</button>")
	walk(page, url.Values{"wait": {"1"}, "at": {"2026-11-30T09:00"}}, "Chậm bước 49 giờ", "Chậm bước", "Chưa có thao tác xử lý")
	asked := walk(page, url.Values{"do": {"ask"}}, `name="lacks" value="drawing"`)
	asked = walk(asked, url.Values{"sure": {"ask"}, "lacks": {"drawing"}, "value.reason": {"Thiếu mặt cắt"}}, "chờ người nộp", "thiếu: Bản vẽ")
	walk(asked, url.Values{"do": {"bring"}}, `name="document.drawing" value="1" checked`)
	// Choosing another actor submits the open form without a button. That must not make the transition, even if the
	// form has no fields.
	walk(page, url.Values{"open": {"submit"}}, `name="sure" value="submit"`)
	page = walk(page, url.Values{"do": {"submit"}}, "<b>Lãnh đạo</b>", "<b>Ký</b>", `<option value="chi" selected>`)
	walk(page, url.Values{"back": {"1"}}, "<b>Kiểm tra, trình ký</b>")

	changed := formOf(page, url.Values{"do": {"sign"}})
	changed.Set("text", strings.Replace(changed.Get("text"), "title: Trình ký | Submit,", "title: Trình ký | Submit, needs: [floors],", 1))
	p.expect(p.submit("an", "/editor/walk", changed), 200, "Bước 2 không còn làm được: ", "<b>Kiểm tra, trình ký</b>")
	page = walk(page, url.Values{"do": {"sign"}}, "<b>Đã cấp</b>")
	if strings.Contains(page.text, `name="actor"`) {
		t.Error("somebody can act in a case that has ended")
	}
	part := formOf(page, nil)
	delete(part, "step")
	part.Set("text", strings.NewReplacer("by: desk, needs: [owner]", "by: parent, needs: [owner]").Replace(part.Get("text")))
	p.expect(p.submit("an", "/editor/walk", part), 200, "chỉ dùng cho hồ sơ thành phần")
	p.expect(p.get("an", "/"), 200, "Không có hồ sơ nào phải xử lý")
	if number := p.fileCase("Lê Văn Tám"); !strings.HasSuffix(number, "-0001") {
		t.Errorf("the trial used up the numbers before %s", number)
	}
}

// An authorised user publishes from the editor, which shows the catalogue's objections.
func TestProcedureIsPublishedFromTheEditor(t *testing.T) {
	p := newFixture(t)
	page := p.get("an", "/editor?from=permit")
	if strings.Contains(page.text, "/editor/publish") {
		t.Error("an officer is offered to publish")
	}
	p.expect(p.post("an", "/editor/publish", formOf(page, url.Values{"sure": {"1"}})), http.StatusForbidden, "procedure: permit")
	p.load(strings.NewReplacer(
		"[signer]}", "[signer, administrator]}",
		"signer: [lanh-dao]", "signer: [lanh-dao], administrator: [lanh-dao]",
	).Replace(wardFile))
	page = p.get("chi", "/editor?from=permit")
	p.expect(page, 200, `formaction="/editor/publish"`)
	p.expect(p.post("chi", "/editor/publish", formOf(p.get("chi", "/editor"), nil)), 200,
		"3 lỗi phải sửa", "còn như trong mẫu", `href="#c-procedure"`, `href="#c-title"`, `href="#c-legal"`)
	p.expect(p.post("chi", "/editor/publish", formOf(page, nil)), 200, "Công bố “Cấp giấy phép”, phiên bản 2, cho mọi địa phương?", `name="sure"`)
	p.expect(p.get("an", "/procedures/permit?version=2"), http.StatusNotFound)
	sure := url.Values{"sure": {"1"}}
	p.expect(p.post("chi", "/editor/publish", formOf(page, sure)), 200, "1 lỗi phải sửa", "national_status")
	form := formOf(page, sure)
	duty := regexp.MustCompile(`(?m)^    (duty: .*)$`)
	text := strings.ReplaceAll(form.Get("text"), "outcome:", "national_status: 9, outcome:")
	form.Set("text", duty.ReplaceAllString(text, "    $1\n    national_status: 4"))
	got := p.post("chi", "/editor/publish", form)
	if to := got.Header().Get("Location"); to != "/procedures/permit/adopt?version=2" {
		t.Fatalf("POST /editor/publish = %d to %q, want a redirect to the adoption of version 2:\n%s", got.Code, to, got.text)
	}
	p.expect(p.get("an", "/procedures/permit?version=2"), 200, "permit · phiên bản 2", `<b>Xã A</b> <a href="?version=1">phiên bản 1</a>`)
	form.Set("text", strings.Replace(form.Get("text"), "within: 30 days", "within: 60 days", 1))
	p.expect(p.post("chi", "/editor/publish", form), http.StatusUnprocessableEntity, `class="notice is-error"`, "hãy ghi version: 3")
}

// A form packed into a URL can have a field without values, which no browser would send.
func TestTrialRunPageReportsValidationErrorForValuelessFieldInURLEncodedForm(t *testing.T) {
	p := newFixture(t)
	form := url.Values{"text": {permit}, "actor": {"an"}, "sure": {"open"}, "value.owner": {}}
	var packed bytes.Buffer
	w, err := flate.NewWriter(&packed, flate.BestSpeed)
	p.check(err)
	p.check(json.NewEncoder(w).Encode(form))
	p.check(w.Close())
	p.expect(p.get("an", "/editor/walk?form="+base64.RawURLEncoding.EncodeToString(packed.Bytes())), 200, "Cần xem lại: chủ hộ.")
}

func TestEditorStartsWithEnglishTemplateOutsideVietnam(t *testing.T) {
	act := newFixture(t)
	act.load(strings.NewReplacer("xa-a", "shire", "calendar: vietnam", "calendar: england").Replace(wardFile))
	r := httptest.NewRequestWithContext(t.Context(), http.MethodGet, "/editor", nil)
	r.Header.Set("Accept-Language", "en")
	if text := formOf(act.send("shire:an", r), nil).Get("text"); !strings.Contains(text, "procedure: new-procedure") || i18n.Verbatim(text).HasVietnamese() {
		t.Errorf("it begins with %s", text)
	}
}
