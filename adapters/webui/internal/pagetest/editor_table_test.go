package pagetest

import (
	"fmt"
	"maps"
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"testing"

	"golang.org/x/net/html"
)

// treeAnnex is pasted from Word. The times of its table add up to 4 days, not to its total.
const treeAnnex = "1. Thủ tục cấp phép chặt hạ cây xanh (Mã TTHC: 1.002693)\n" +
	"TT\tNội dung công việc\tTrách nhiệm\tThời gian\n" +
	"B1\tTiếp nhận, kiểm tra hồ sơ, chuyển phòng chuyên môn\tCông chức Trung tâm Phục vụ hành chính công\t0,5 ngày\n" +
	"B2\tThẩm định hồ sơ, kiểm tra thực địa, dự thảo giấy phép\tChuyên viên Phòng Kinh tế\t2 ngày\n" +
	"B3\tCho ý kiến về cây cần bảo tồn\tHội đồng tư vấn\t1 ngày\n" +
	"B4\tKý duyệt\tChủ tịch UBND xã\t04 giờ\n" +
	"B5\tTrả kết quả\tBộ phận Một cửa\tGiờ hành chính\n" +
	"Tổng thời gian\t\t\t05 ngày làm việc\n"

// untimedTable cannot become a procedure.
const untimedTable = "\n2. Thủ tục xét tuyển\nTT\tNội dung công việc\tTrách nhiệm\tThời gian\nB1\tNhận\tMột cửa\tKhông quy định\n"

// sent returns what a browser would send of the form that has a field, without any button.
func sent(on response, field string) url.Values {
	for form := range parsePage(on).Descendants() {
		values := url.Values{}
		if form.Data != "form" {
			continue
		}
		for e := range form.Descendants() {
			has := func(e *html.Node, key string) bool {
				return slices.ContainsFunc(e.Attr, func(a html.Attribute) bool { return a.Key == key })
			}
			switch name := attribute(e, "name"); {
			case e.Data == "textarea" && e.FirstChild != nil:
				values.Add(name, strings.ReplaceAll(e.FirstChild.Data, "\n", "\r\n"))
			case e.Data == "textarea", e.Data == "input" && (!slices.Contains([]string{"checkbox", "radio"}, attribute(e, "type")) || has(e, "checked")):
				values.Add(name, attribute(e, "value"))
			case e.Data == "option" && has(e, "selected") && !has(e.Parent, "form"):
				values.Add(attribute(e.Parent, "name"), attribute(e, "value"))
			}
		}
		if values.Has(field) {
			return values
		}
	}
	return nil
}

// Switching between the two views must preserve every edit, even an invalid one.
func TestEditorTableAndFileViewsEditSameDraft(t *testing.T) {
	p := newFixture(t)
	imported := p.confirmAll("an", p.post("an", "/editor/annex", url.Values{"pasted": {treeAnnex}}))
	page := p.submit("an", "/editor", sent(imported, "text"))
	press := func(button, value string, edit func(url.Values), words ...string) {
		t.Helper()
		form := sent(page, "text")
		if form.Set(button, value); edit != nil {
			edit(form)
		}
		page = p.submit("an", "/editor", form)
		p.expect(page, 200, words...)
	}
	p.expect(page, 200, `cộng lại <b class="danger">4 ngày làm việc</b>, ít hơn tổng thời hạn <b>05 ngày làm việc</b>`,
		"<small>Hội đồng tư vấn</small>", "chưa ghi số quyết định")
	before := sent(page, "text").Get("text")
	if press("", "", nil); sent(page, "text").Get("text") != before {
		t.Errorf("an untouched table has changed the file:\n%s", page.text)
	}
	press("", "", func(f url.Values) { f["cell.steps.within"][1] = `ba "ngay": #` },
		"1 lỗi phải sửa", `<a href="#c-within2">Thời gian, bước 2</a>`, `value="ba "ngay": #"`, `bước 2" aria-invalid="true"`)
	press("add", "2", func(f url.Values) { f["cell.steps.within"][1] = "2,5 ngày" }, "Người làm, bước mới")
	press("cell.up", "3", func(f url.Values) {
		f["cell.steps.owner"][2], f["cell.steps.within"][2], f["cell.steps.duty"][2] = "Trưởng phòng Kinh tế", "1/2 ngày", "Xem xét"
		f["cell.documents.title"][0], f["cell.data.title"][1] = "Ảnh chụp cây", "Số cây"
		f["cell.data.type"][1], f["cell.data.personal"], f["cell.documents.optional"] = "integer", []string{"0"}, []string{"0"}
		f.Set("cell.fee", "50000")
	}, "<b>6 bước</b> cộng lại <b>5 ngày làm việc</b>, khớp")
	if got := fmt.Sprint(sent(page, "text")["cell.steps"]); got != "[tiep_nhan_kiem_tra tham_dinh_ho_so cho_y_kien_ve xem_xet ky_duyet collect]" {
		t.Errorf("the steps are %s", got)
	}
	press("show", "file", nil, `<li id="L1">`, "owner: head@kinh_te", "fee: 50000",
		`needs: ["applicant_name?", "anh_chup_cay?", so_cay]`, "so_cay: {title: Số cây, type: integer}")
	press("show", "table", func(f url.Values) { f.Set("text", f.Get("text")+"warn_at: never\n") }, "Tệp YAML, dòng ")
	press("cell.remove", "2", nil, "warn_at: never")
	// The rows of the annex stay as they were imported.
	shown := regexp.MustCompile(`(?m)^annex: \|\r?\n(?:  .*\n)*`).ReplaceAllString(page.text, "")
	if strings.Contains(shown, "hoi_dong") || strings.Contains(shown, "cho_y_kien") {
		t.Errorf("the step is still there:\n%s", page.text)
	}
	p.expect(p.post("an", "/editor", url.Values{"text": {permit}, "cell.title": {"x"}}), http.StatusUnprocessableEntity)
}

// committeeFile is a procedure that marks its second step as the deciding one, although the fourth step should be.
const committeeFile = `language: 1
procedure: ben-khach
version: 1
title: Mở bến khách | Opening a landing
legal: {basis: [Luật]}
follows: one-stop-3
within: 8 ngày làm việc
steps:
  examine: {owner: officer@so, written: Chuyên viên Sở, within: 4 ngày, duty: Thẩm định | Examine}
  submit: {owner: signer@so, written: Lãnh đạo Sở, within: 1 ngày, duty: Ký tờ trình | Sign the submission, decides: true}
  send: {owner: clerk@so, written: Văn thư Sở, within: 1 ngày, duty: Gửi hồ sơ | Send the case}
  approve: {owner: officer@tinh, written: UBND tỉnh, within: 2 ngày, duty: Phê duyệt | Approve}
  collect: {owner: one_stop, duty: Trả kết quả | Hand over}
`

func TestEditorTableTracksWhichStepDecidesCaseAsRowsAreMovedOrRemoved(t *testing.T) {
	p := newFixture(t)
	page := p.submit("an", "/editor", url.Values{"text": {committeeFile}})
	press := func(more url.Values, checked string, words ...string) {
		t.Helper()
		form := sent(page, "text")
		maps.Copy(form, more)
		page = p.submit("an", "/editor", form)
		p.expect(page, 200, words...)
		if got := strings.Join(sent(page, "text")["cell.steps.decides"], " "); got != checked {
			t.Errorf("after %v, the checked row is %q, want %q", more, got, checked)
		}
	}
	press(nil, "1", "Bước 2 quyết định hồ sơ: Lãnh đạo Sở.")
	press(url.Values{"cell.steps.decides": {"3"}}, "3", "Bước 4 quyết định hồ sơ: UBND tỉnh.", "UBND tỉnh. Quyết định hồ sơ")
	press(url.Values{"add": {"1"}}, "4", "Bước 4 quyết định")
	press(url.Values{"cell.up": {"4"}}, "2", "Bước 3 quyết định hồ sơ: UBND tỉnh.")
	press(url.Values{"cell.remove": {"1"}}, "1", "Bước 2 quyết định hồ sơ: UBND tỉnh.")
	press(url.Values{"cell.remove": {"1"}}, "", "1 lỗi phải sửa", "Hãy chọn một bước quyết định hồ sơ.")
	press(url.Values{"cell.steps.decides": {"0"}}, "0", "Bước 1 quyết định hồ sơ: Chuyên viên Sở.")
}

func TestEditorLetsUserChooseStepThatDecidesCaseWithoutJavaScript(t *testing.T) {
	p := newFixture(t)
	user := "an"
	b, site := p.browse(&user)
	b.Scripts(false)
	draft := p.post(user, "/editor", url.Values{"text": {committeeFile}}).Header().Get("Location")
	b.Open(site + draft + "&lang=en")
	b.Click("Decides, step 4")
	b.Submit("Check")
	b.Expect("Step 4 decides the case: UBND tỉnh.")
	b.Inspect("deciding-step-en")
	b.Open(b.Eval("location.href") + "&lang=vi")
	b.Expect("Bước 4 quyết định hồ sơ: UBND tỉnh.")
	b.Inspect("deciding-step-vi")
}

func TestEditorTableEditsStepOfficesWaitsAndTimeLimitsPerDistrictClass(t *testing.T) {
	p := newFixture(t)
	page := p.submit("an", "/editor", url.Values{"text": {committeeFile}})
	press := func(edit func(url.Values), words ...string) {
		t.Helper()
		form := sent(page, "text")
		edit(form)
		page = p.submit("an", "/editor", form)
		p.expect(page, 200, words...)
	}

	press(func(f url.Values) {
		f["cell.classes"][0], f["cell.classes.title"][0] = "remote", "Miền núi"
		f["cell.documents.title"][0] = "Tờ trình"
		f["cell.steps.at"][3] = "Ủy ban tỉnh"
		f["cell.steps.waits_for"][2] = "date"
	})
	press(func(f url.Values) {
		f["cell.steps.within_in.remote"][0] = "sáu ngày"
		f["cell.steps.issues"][1] = "to_trinh"
		f.Set("cell.within_in.remote", "10 ngày làm việc")
	}, "1 lỗi phải sửa", `<a href="#c-in1-remote">Miền núi, bước 1</a>`)
	press(func(f url.Values) { f["cell.steps.within_in.remote"][0] = "6 ngày" },
		`name="cell.steps.within_in.remote" value="6 ngày" list="limits"`) // a class takes only a limit, not "as step 1"

	file := sent(page, "text").Get("text")
	for _, part := range []string{
		"classes: {remote: Miền núi}", "within_in: {remote: 10 ngày làm việc}", "Examine, within_in: {remote: 6 ngày}}",
		"decides: true, issues: to_trinh}", "Send the case, waits_for: date}", "Approve, at: uy_ban_tinh}", "uy_ban_tinh: Ủy ban tỉnh",
	} {
		if !strings.Contains(file, part) {
			t.Errorf("the file lacks %q:\n%s", part, file)
		}
	}

	user := "an"
	b, site := p.browse(&user)
	b.Scripts(false)
	b.Open(site + p.post(user, "/editor", url.Values{"text": {file}}).Header().Get("Location"))
	b.Expect("Nhóm địa bàn")
	b.Inspect("table-across")
}
