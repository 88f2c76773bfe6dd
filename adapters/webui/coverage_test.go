package webui_test

import (
	"context"
	"fmt"
	"html"
	"net/http"
	"net/http/httptest"
	"net/url"
	"regexp"
	"strings"
	"testing"

	"github.com/motcua/motcua/adapters/browsertest"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/calendar"
)

// provinceFixture has twelve wards, which Van of the province administers. They differ in the permit,
// of which version 3 is scheduled, and three of them lack the licence.
func provinceFixture(t *testing.T) *fixture {
	p := newFixture(t)
	publish := func(replacements ...string) {
		_, err := admin.For(p.Operator()).Publish(t.Context(), engine.File{Name: "p.yaml", Text: []byte(strings.NewReplacer(replacements...).Replace(permit))})
		p.check(err)
	}
	for name, title := range map[string]string{"licence": "Đăng ký hộ kinh doanh | Licence", "birth": "Đăng ký khai sinh | Birth", "burial": "Trợ cấp mai táng | Burial"} {
		publish("procedure: permit", "procedure: "+name, "Cấp giấy phép | Permit", title)
	}
	p.load("language: 1\ndistrict: tinh\ntitle: Tỉnh\ncalendar: vietnam\nunits: {so: {title: Sở, officers: {van: [administrator]}}}\nroles: {administrator: so}")
	var wards []string
	for i := range 12 {
		runs := "[permit, birth, licence]"
		if wards = append(wards, fmt.Sprintf("xa-%c", 'a'+i)); i >= 9 {
			runs = "[permit, birth]"
		}
		p.load(strings.NewReplacer("xa-a", wards[i], "Xã A | Ward A", fmt.Sprintf("Xã %c", 'A'+i), "{permit: {version: 1}}", runs,
			"roles: {desk", `roles: {administrator: "tinh:so", desk`).Replace(wardFile))
	}
	p.fileCase("Hà Văn Tư")
	publish("version: 1", "version: 2")
	publish("version: 1", "version: 3", "within: 5 working days", "within: 4 working days")
	for _, a := range []admin.Adoption{{Version: 2, Districts: wards[5:]}, {Version: 3, On: calendar.DateOf(2027, 1, 1)}} {
		a.Procedure = "permit"
		_, err := admin.For(p.Operator()).Adopt(t.Context(), a)
		p.check(err)
	}
	p.check(p.RunOnce(t.Context()))
	return p
}

func TestCoverageSaysWhichWardsLackWhat(t *testing.T) {
	p := provinceFixture(t)
	page := p.get("tinh:van", "/coverage")
	p.expect(page, http.StatusOK, "1 trên 3 thủ tục", "cả 12 địa phương", "Phiên bản 2: 7 địa phương", "Phiên bản 1: Xã A, Xã B và", "3 nơi khác",
		"1 hồ sơ đang giải quyết vẫn theo phiên bản 1", "Chưa áp dụng: Xã J, Xã K, Xã L", "Áp dụng phiên bản 2", "01/01/2027", "4 ngày làm việc", "Hủy lịch", "Trợ cấp mai táng")
	p.expect(p.get("tinh:van", "/coverage?format=csv"), http.StatusOK, "Đăng ký hộ kinh doanh,Xã I,1", "Đăng ký hộ kinh doanh,Xã J,")

	cancel := url.Values{"procedure": {"permit"}, "version": {"3"}}
	if page := p.get("xa-b:an", "/coverage"); strings.Contains(page.text, "Hủy lịch") || strings.Contains(page.text, "vẫn theo phiên bản") {
		t.Errorf("a clerk of another ward sees: %s", page.text)
	}
	p.expect(p.post("an", "/coverage/cancel", cancel), http.StatusForbidden)
	p.expect(p.post("tinh:van", "/coverage/cancel", url.Values{"procedure": {"permit"}}), http.StatusNotFound)
	p.expect(p.get("tinh:van", "/coverage"), http.StatusOK, "01/01/2027")
	p.post("tinh:van", "/coverage/cancel", cancel)
	if page := p.get("tinh:van", "/coverage"); strings.Contains(page.text, "01/01/2027") {
		t.Errorf("still scheduled: %s", page.text)
	}
	p.expect(p.post("tinh:van", "/coverage/cancel", cancel), http.StatusNotFound, "không có trong lịch áp dụng")
}

func TestCoverageInABrowser(t *testing.T) {
	browsertest.Chromium(t) // skips the test before its fixture is built
	p := provinceFixture(t)
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		p.ServeHTTP(w, r.WithContext(context.WithValue(r.Context(), userKey{}, "tinh:van")))
	}))
	t.Cleanup(server.Close)
	b := browsertest.Start(t)
	b.Scripts(false)
	b.Open(server.URL + "/coverage")
	b.Click("Hủy lịch")
	b.Inspect("coverage")
	b.Submit("Xác nhận hủy")
	b.Expect("Áp dụng phiên bản 3")
}

func TestCoverageLeadsToTheWardsThatLackAProcedure(t *testing.T) {
	p := provinceFixture(t)
	link := regexp.MustCompile(`href="(/procedures/licence/adopt[^"]*)"`).FindStringSubmatch(p.get("tinh:van", "/coverage").Body.String())
	preview := p.get("tinh:van", html.UnescapeString(link[1]))
	p.expect(preview, http.StatusOK, "từ bây giờ: Xã J, Xã K, Xã L")
	form := url.Values{"district": {"xa-j", "xa-k", "xa-l"}, "sure": {confirmation.FindStringSubmatch(preview.text)[1]}}
	p.expect(p.post("tinh:van", "/procedures/licence/adopt?version=1", form), http.StatusOK, "Đã ghi cho <b>3 địa phương")
}
