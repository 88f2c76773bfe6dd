package pagetest

import (
	"net/http"
	"net/url"
	"strings"
	"testing"
)

func TestSetupPageCreatesProvince(t *testing.T) {
	act, address := newSetup(t)
	address += "&province&attempt=0123456789abcdef"
	form := url.Values{"title": {"Tỉnh Mẫu"}, "name": {"Mai Thị Lan"}, "login": {"mai lan"}}
	act.expect(act.post("", address, form), http.StatusUnprocessableEntity, "Hãy chọn tài khoản khác")
	form.Set("login", "lan")
	for range 2 { // a double click
		if to := act.post("", address, form).Header().Get("Location"); !strings.HasSuffix(to, "next=%2Fadmin%2Fmembers") {
			t.Fatalf("the set-up leads to %q", to)
		}
	}

	act.expect(act.get("tinh-mau:lan", "/admin"), http.StatusOK, "/admin/members")
	if blank := act.get("tinh-mau:lan", "/admin/members.xlsx"); !strings.Contains(blank.text, "xl/workbook.xml") {
		t.Errorf("the blank workbook has the status %d", blank.Code)
	}
	act.expect(act.post("tinh-mau:lan", "/admin/members", url.Values{}), http.StatusUnprocessableEntity, "Hãy chọn một bảng")

	act.load("language: 1\ndistrict: xa-a\nprovince: tinh-mau\nunits: {ubnd: {officers: {anh: [administrator]}}}\n")
	slips := again(url.Values{}, act.get("tinh-mau:lan", "/admin/members"))
	act.expect(act.post("tinh-mau:lan", "/admin/members/slips", slips), http.StatusOK, "/password?invitation=xa-a.")
	act.expect(act.post("tinh-mau:lan", "/admin/members/slips", slips), http.StatusConflict, "đã được gửi") // a reload
	act.expect(act.post("anh", "/admin/members/slips", nil), http.StatusNotFound)
	act.expect(act.post("anh", "/admin/members/slips?district=tinh-mau", nil), http.StatusForbidden)
}
