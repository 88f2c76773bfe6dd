package console_test

import (
	"context"
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"testing"

	"golang.org/x/net/html"

	"github.com/motcua/motcua/adapters/console/browsertest"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/view"
)

// jurist administers all wards of newProvince, and may read their reports.
const jurist = "tinh:van"

// newProvince has a number of wards, the first of which is xa-a. They run the permit, and khoa administers each.
func newProvince(t *testing.T, wards int) *fixture {
	p := newFixture(t)
	p.load("language: 1\ndistrict: tinh\ntitle: Tỉnh Sông An\ncalendar: vietnam\n" +
		"units: {so: {title: Sở Tư pháp, officers: {van: {name: Trịnh Thu Vân, roles: [administrator, auditor]}}}}\nroles: {administrator: so, auditor: so}\n")
	file := strings.NewReplacer("officers: {chi:", "officers: {khoa: [administrator], chi:",
		"signer: [lanh-dao]", `signer: [lanh-dao], administrator: [lanh-dao, "tinh:so"], auditor: ["tinh:so"]`).Replace(wardFile)
	p.load(file)
	for i := 2; i <= wards; i++ {
		p.load(strings.NewReplacer("xa-a", fmt.Sprint("xa-", i), "Xã A | Ward A", fmt.Sprint("Xã ", i)).Replace(file))
	}
	return p
}

// A jurist needs no YAML, no shell and no scripts.
func TestFromAnAnnexToACaseInForceIn120Wards(t *testing.T) {
	const name = "cap-phep-chat-ha-cay-xanh-1-002693"
	b, p := browsertest.Start(t), newProvince(t, 120)
	s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		who := jurist
		if strings.HasPrefix(r.URL.Path, "/reception") || strings.HasPrefix(r.URL.Path, "/cases") {
			who = "xa-120:an"
		}
		p.ServeHTTP(w, r.WithContext(context.WithValue(r.Context(), userKey{}, who)))
	}))
	defer s.Close()
	b.Scripts(false)
	b.Open(s.URL + "/editor/annex")
	b.Upload("Hoặc chọn tệp", writePage(t, "phu-luc.txt", "(Kèm theo Quyết định số 12/QĐ-UBND)\n"+treeAnnex+untimedTable))
	b.Submit("Đọc bảng")
	b.Expect("Đọc được 1 thủ tục; bỏ qua 1 phần")
	b.Inspect("annex")

	b.Submit("1. Thủ tục cấp phép")
	b.Expect("5 bước cộng lại 4 ngày làm việc, ít hơn")
	b.Type("Thời gian, bước 2", "3 ngày")
	b.Submit("Mở thử một hồ sơ")
	b.Submit("Xác nhận")
	b.Expect("Bộ phận Một cửa", "Không có gì được lưu")
	b.Submit("Sửa thủ tục")
	b.Expect("5 bước cộng lại 5 ngày làm việc, khớp", "Đường đi của hồ sơ")
	b.Inspect("table")
	b.Submit("Công bố")
	b.Submit("Công bố cho mọi địa phương")

	b.Expect("120 trên 120 địa phương chưa sẵn sàng")
	b.Type("Bộ phận Một cửa", "Một cửa")
	b.Type("Công chức chuyên môn", "Một cửa")
	b.Type("Hội đồng tư vấn", "Người ký")
	b.Type("Từ ngày", "2026-11-18")
	b.Submit("Xem trước")
	b.Expect("Có hiệu lực từ 18/11/2026: 120 địa phương")
	b.Inspect("adopt")
	b.Submit("Xác nhận")
	b.Expect("Đã ghi cho 120 địa phương")

	runs := func() (n int) {
		all, err := p.Operator().Districts(t.Context())
		p.check(err)
		for _, d := range all.Districts {
			n += d.Runs(name).Version
		}
		return n
	}
	before := runs()
	p.check(p.Advance(t.Context(), monday.AddDate(0, 0, 2)))
	if after := runs(); before != 0 || after != 120 {
		t.Fatalf("it is in force in %d wards before its date, and in %d after", before, after)
	}
	b.Open(s.URL + "/reception?procedure=" + name)
	b.Type("Họ tên người nộp", "Trần Thị Nở")
	b.Submit("Tiếp nhận, in")
	b.Expect("Trần Thị Nở", "Cấp phép chặt hạ cây xanh", "26/11/2026") // the 24th is a holiday

	// With scripts, the table of the next version is checked while it is typed.
	b.Scripts(true)
	b.Open(s.URL + "/editor?lang=en&from=" + name)
	b.Expect("draft of version 2", "Nothing has changed yet")
	b.Type("Time, step 2", "4 days")
	b.Eval(`new Promise((done) => { const look = () => document.querySelector("h1 .late") ? done() : setTimeout(look, 20); look() })`)
	b.Expect("5 steps with a sum of 6 ngày làm việc, more than", "Compared with version 1")
	b.Submit("How many recent cases")
	b.Expect("0 of 1 case would have been late")
	b.Inspect("next-version")
}

var confirmation = regexp.MustCompile(`name="sure" value="([^"]*)"`)

// Nothing is recorded but what was previewed, and only by an administrator of the wards.
func TestAdoptionIsPreviewedAndKeepsToTheRights(t *testing.T) {
	const page = "/procedures/permit/adopt?version=2"
	p := newProvince(t, 3)
	_, err := admin.For(p.Operator()).Publish(t.Context(), engine.File{Name: "permit.yaml", Text: []byte(strings.Replace(permit, "version: 1", "version: 2", 1))})
	p.check(err)
	expectVersions := func(want string) {
		t.Helper()
		got := ""
		for _, ward := range []string{"xa-a", "xa-2", "xa-3"} {
			var d view.District
			d, err = p.in(ward).District(t.Context())
			p.check(err)
			got += fmt.Sprint(d.Runs("permit").Version)
		}
		if got != want {
			t.Fatalf("the versions are %s, want %s", got, want)
		}
	}
	confirm := func(who, address string, form url.Values) url.Values {
		t.Helper()
		preview := p.post(who, address, form)
		p.expect(preview, 200, "chưa ghi gì")
		form.Set("sure", confirmation.FindStringSubmatch(preview.text)[1])
		return form
	}
	all := confirm(jurist, page, url.Values{})
	for who, status := range map[string]int{"": 303, "an": 403, "chi": 403, "nobody": 403, "khoa": 403} { // it is only published
		p.expect(p.get(who, page), status)
		p.expect(p.post(who, page, all), status)
	}
	for who, status := range map[string]int{"": 303, "nobody": 403, "an": 200} {
		p.expect(p.get(who, "/editor/annex"), status)
		p.expect(p.post(who, "/editor/annex", url.Values{"pasted": {untimedTable}}), status)
	}
	all.Set("district", "xa-2")
	p.expect(p.post(jurist, page, all), 200, "khác lúc xem trước")
	p.expect(p.post(jurist, page, url.Values{"on": {"2026-01-01"}}), http.StatusUnprocessableEntity, "đã qua", `value="2026-01-01"`)
	expectVersions("111")

	p.post(jurist, page, confirm(jurist, page, url.Values{"district": {"xa-2", "xa-3"}}))
	p.expect(p.post("khoa", page, confirm("khoa", page, url.Values{"district": {"xa-2"}})), 200, "Đã ghi cho <b>1 địa phương")
	expectVersions("222")
	p.expect(p.post(jurist, page, confirm(jurist, page, url.Values{})), 200, "Đã ghi cho <b>3 địa phương")
	p.expect(p.get("khoa", page+"&undo=withdraw"), http.StatusForbidden)
	p.post(jurist, page+"&undo=withdraw", confirm(jurist, page+"&undo=withdraw", url.Values{"district": {"xa-3"}}))
	expectVersions("221")
}

func TestEditorLooksBack(t *testing.T) {
	p := newProvince(t, 1)
	p.move(p.fileCase("Lê Văn Tám"), "an", "submit")
	p.check(p.Advance(t.Context(), monday.AddDate(0, 0, 3)))
	draft := url.Values{"look": {"1"}, "text": {strings.Replace(permit, "within: 5 working days", "within: 1 working day", 1)}}
	p.expect(p.submit(jurist, "/editor", draft), 200, "So với bản 1", `<b class="late">1 trên 1 hồ sơ sẽ quá hạn, so với 0 thực tế`)
	p.expect(p.submit("khoa", "/editor", draft), 200, "cần quyền xem báo cáo", "within: 1 working day")
}

// The tables of an annex are published together, or none is.
func TestAnAnnexIsPublishedAtOnce(t *testing.T) {
	p, sound := newProvince(t, 1), strings.Replace(treeAnnex, "\t2 ngày", "\t3 ngày", 1)
	page := p.post(jurist, "/editor/annex", url.Values{"pasted": {strings.Repeat(sound, 3) + treeAnnex}})
	form := url.Values{}
	for e := range parsePage(page).Descendants() {
		if attribute(e, "name") == "draft" && slices.ContainsFunc(e.Attr, func(a html.Attribute) bool { return a.Key == "checked" }) {
			form.Add("draft", strings.ReplaceAll(attribute(e, "value"), "\n", "\r\n"))
		}
	}
	const address = "/editor/annex?publish"
	p.expect(p.post(jurist, address, form), http.StatusUnprocessableEntity, "Chưa công bố gì", "chặt hạ cây xanh", "còn như trong mẫu")
	form.Set("basis", "Quyết định 12/QĐ-UBND")
	p.expect(p.post("khoa", address, form), http.StatusForbidden)
	faulty := url.Values{"basis": form["basis"], "draft": {form.Get("draft"), strings.Replace(form["draft"][1], "follows: one-stop-1", "follows: none", 1)}}
	p.expect(p.post(jurist, address, faulty), http.StatusUnprocessableEntity, "Chưa công bố gì", "chặt hạ cây xanh")
	if page := p.get(jurist, "/coverage"); strings.Contains(page.text, "cây xanh") {
		t.Error("some were published")
	}
	p.expect(p.post(jurist, address, form), 200, "Đã công bố <b>3 thủ tục")
	p.expect(p.get(jurist, "/procedures/cap-phep-chat-ha-cay-xanh-1-002693-3"), 200, "Quyết định 12/QĐ-UBND")
}

// Drafts and links start from the version in force, not from a later one that is only published.
func TestPagesBuildOnTheVersionInForce(t *testing.T) {
	p := newProvince(t, 1)
	later := strings.NewReplacer("version: 1", "version: 6", "within: 5 working days", "within: 60 working days").Replace(permit)
	_, err := admin.For(p.Operator()).Publish(t.Context(), engine.File{Name: "permit.yaml", Text: []byte(later)})
	p.check(err)
	p.expect(p.get(jurist, "/editor?from=permit"), 200, "version: 7", "within: 5 working days", "So với bản 1")
	annex := strings.Replace(treeAnnex, "cấp phép chặt hạ cây xanh (Mã TTHC: 1.002693)", "cấp giấy phép", 1) + untimedTable
	p.expect(p.post(jurist, "/editor/annex", url.Values{"pasted": {annex}}), 200, "procedure: permit\nversion: 7\n", "bản 1 đã công bố")
	if page := p.get(jurist, "/procedures/permit"); page.Code != 200 || strings.Contains(page.text, "60 ngày") {
		t.Error(page.text)
	}
}

func TestAnOldPreviewUndoesNoLaterAdoption(t *testing.T) {
	const page = "/procedures/permit/adopt?version=2"
	p := newProvince(t, 1)
	for _, version := range []string{"version: 2", "version: 3"} {
		_, err := admin.For(p.Operator()).Publish(t.Context(), engine.File{Name: "permit.yaml", Text: []byte(strings.Replace(permit, "version: 1", version, 1))})
		p.check(err)
	}
	form := url.Values{"sure": {confirmation.FindStringSubmatch(p.post(jurist, page, url.Values{}).text)[1]}}
	_, err := admin.For(p.Operator()).Adopt(t.Context(), admin.Adoption{Procedure: "permit", Version: 3})
	p.check(err)
	p.expect(p.post(jurist, page, form), http.StatusOK, "khác lúc xem trước, nên chưa ghi gì")
}
