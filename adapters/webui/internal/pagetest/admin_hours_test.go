package pagetest

import (
	"fmt"
	"net/http"
	"net/url"
	"strings"
	"testing"

	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/domain/source"
)

// typeHours returns the form of the office hours as a browser would send it, with some days typed anew.
func (act *fixture) typeHours(days url.Values) url.Values {
	return filledIn(act.get("khoa", "/admin/hours"), days)
}

func TestAdministratorCanEditOfficeHours(t *testing.T) {
	act, number := newAdministered(t)
	act.expect(act.get("khoa", "/admin"), http.StatusOK, `href="/admin/hours"`, "08:00–12:00, 13:00–17:00")
	act.expect(act.post("khoa", "/admin/hours", act.typeHours(nil)), http.StatusOK, "Không có gì thay đổi")

	overlapping := act.typeHours(url.Values{"friday": {"08:00-12:00, 11:00-17:00"}})
	act.expect(act.post("khoa", "/admin/hours", overlapping), http.StatusUnprocessableEntity, "Hãy ghi giờ như")
	onlySaturday := act.typeHours(url.Values{
		"monday": {""}, "tuesday": {""}, "wednesday": {""}, "thursday": {""}, "friday": {""}, "saturday": {"08:00-11:00"},
	})
	act.expect(act.post("khoa", "/admin/hours", onlySaturday), http.StatusUnprocessableEntity, "ít nhất một ngày làm việc")

	// The case is due on Wednesday, when the office closes.
	shorter := act.typeHours(url.Values{"wednesday": {"08:00-11:00"}, "saturday": {"07:30 – 11:30"}})
	act.change("/admin/hours", shorter, number, "18/11/2026 11:00", "thứ tư 08:00-11:00", "“thứ bảy”")
	act.expectFile(`days: "mon-tue, thu-fri"`, "days: wed", "days: sat")
	act.expect(act.get("khoa", "/admin/hours"), http.StatusOK, `value="07:30–11:30"`)
}

func TestOfficeHoursCanBeTypedAsOfficesWriteThem(t *testing.T) {
	act, _ := newAdministered(t)
	for _, wrong := range []string{"7h3-11h", "7h75-11h", "117h-11h", "7-11"} {
		form := act.typeHours(url.Values{"monday": {wrong}})
		act.expect(act.post("khoa", "/admin/hours", form), http.StatusUnprocessableEntity, "Hãy ghi giờ như")
	}

	act.change("/admin/hours", act.typeHours(url.Values{
		"monday": {"7h30-11h30, 13h-17h"}, "tuesday": {"7:30 – 11:30; 13H00 - 17H00"},
		"wednesday": {"7g30-11g30, 13g-17g"}, "thursday": {"7 giờ 30 phút - 11 giờ 30, 13 giờ - 17 giờ"},
		"friday": {"07h30'-11h30p,13:00-17:00"},
	}))
	got := fmt.Sprint(source.District("", []byte(act.districtFile())).File.Sessions)
	if want := "[{mon-fri [07:30-11:30 13:00-17:00] }]"; got != want {
		t.Errorf("the sessions are %s, want %s", got, want)
	}
}

func TestEditingOfficeHoursPreservesSeasonalHours(t *testing.T) {
	act, _ := newAdministered(t)
	act.load(act.districtFile() + `sessions:
  - {days: mon-fri, hours: ["07:00-11:00"], season: 06-01..08-31}
  - {days: mon-fri, hours: ["08:00-12:00"]}
`)
	act.change("/admin/hours", act.typeHours(url.Values{"friday": {"09:00-12:00"}}))

	got := fmt.Sprint(source.District("", []byte(act.districtFile())).File.Sessions)
	if want := "[{mon-fri [07:00-11:00] 06-01..08-31} {mon-thu [08:00-12:00] } {fri [09:00-12:00] }]"; got != want {
		t.Errorf("the sessions are %s, want %s", got, want)
	}
}

func TestAdministratorCanSetUnitEmailAndAssignmentRule(t *testing.T) {
	act, _ := newAdministered(t)
	const address = "/admin/unit?unit=mot-cua"
	form := filledIn(act.get("khoa", address), url.Values{"email": {"motcua@xa.example"}, "assignment": {"least_loaded"}})
	act.change(address, form, "motcua@xa.example", "ít hồ sơ nhất")
	act.expectFile("motcua@xa.example", "assignment: least_loaded")
}

func TestWardSetupFormSavesOfficeHoursAndContactDetails(t *testing.T) {
	act, address := newSetup(t)
	page := act.post("", address, filledIn(act.get("", address), url.Values{
		"ward": {"Xã A"}, "pasted": {wardStaff}, "procedures": {"certified-copy"}, "email": {"một cửa"},
	}))
	act.expect(page, http.StatusOK, "Hãy viết như ten@phuong.gov.vn")

	typed := url.Values{
		"hours": {"07:30-11:30, 13:30-17:00"}, "phone": {"0900 000 100"}, "address": {"12 phố Chợ"},
		"email": {"motcua@xa.example"}, "administrator": {"khoatv"}, "finish": {"1"},
	}
	act.expect(act.post("", address, filledIn(page, typed)), http.StatusSeeOther)

	exported, err := admin.For(act.in("xa-a")).DistrictFile(t.Context())
	act.check(err)
	file := source.District("", []byte(exported.File)).File
	desk := file.Unit("trung-tam-phuc-vu-hanh-chinh-cong")
	got := strings.Join([]string{fmt.Sprint(file.Sessions), desk.Phone, desk.Address, desk.Email}, "; ")
	if want := "[{mon-fri [07:30-11:30 13:30-17:00] }]; 0900 000 100; 12 phố Chợ; motcua@xa.example"; got != want {
		t.Errorf("the ward has %s, want %s", got, want)
	}
}

func TestOfficeHoursAndUnitFormsHaveNoAccessibilityViolationsOrOverflow(t *testing.T) {
	act, _ := newAdministered(t)
	b, site := act.browse(new("khoa"))
	b.Scripts(false)
	b.Open(site + "/admin/hours")
	b.Type("Thứ bảy", "07:30-11:30")
	b.Submit("Xem trước")
	b.Inspect("admin-hours")
	b.Open(site + "/admin/unit?unit=mot-cua")
	b.Inspect("admin-unit")
}
