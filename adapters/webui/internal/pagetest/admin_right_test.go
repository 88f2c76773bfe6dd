package pagetest

import (
	"net/http"
	"net/url"
	"regexp"
	"testing"
)

// newDelta returns a fixture with the province "delta", which Lan administers, and three wards. Each ward has its own
// administrator with the ID "khoa".
func newDelta(t *testing.T) *fixture {
	act := newFixtureOf(t, nil)
	act.load(`language: 1
district: delta
province: delta
calendar: vietnam
units: {office: {title: Office, level: province, officers: {lan: [administrator]}}}
roles: {administrator: office}
wards:
  units: {desk: {title: Desk, level: commune}, back: {title: Back office, parent: desk}}
  roles: {clerk: desk}
`)
	for _, ward := range []string{"xa-a", "xa-b", "xa-c"} {
		act.load("language: 1\nprovince: delta\ndistrict: " + ward + `
units: {desk: {officers: {khoa: [administrator], an: {name: An, roles: [clerk]}}}}`)
	}
	return act
}

func TestAdministratorOfWardInProvinceCanEditStaffButNotCalendarOrProcedures(t *testing.T) {
	act := newDelta(t)
	for _, address := range []string{
		"/admin/hours", "/admin/closure", "/admin/year", "/admin/storm", "/editor", "/editor/annex",
	} {
		act.expectNone(act.get("khoa", "/admin"), address)
		act.expectNone(act.get("khoa", "/procedures"), address)
		act.expect(act.get("khoa", address), http.StatusForbidden, "quản trị viên của tỉnh")
	}
	act.expect(act.get("delta:lan", "/admin?district=xa-a"), http.StatusOK, "/admin/hours", "/admin/closure")

	// The province binds the role of clerk to a unit. Moving the only clerk to another unit must not change that
	// binding.
	const post = "/admin/officer?officer=an&unit=desk"
	act.change(post, url.Values{"unit": {"back"}}, "Back office")
	act.change("/admin/unit?unit=desk", url.Values{"phone": {"0238 123"}}, "0238 123")
}

func TestStormClosureAppliesOnlyToSelectedWards(t *testing.T) {
	act := newDelta(t)
	form := url.Values{"date": {"2026-11-17"}, "reason": {"Bão số 9"}, "districts": {"xa-a", "xa-b"}}
	preview := act.post("delta:lan", "/admin/storm", form)
	act.expect(preview, http.StatusOK, "xa-a, xa-b")
	act.expectNone(act.get("khoa", "/admin"), "Bão số 9")

	act.expect(act.post("delta:lan", "/admin/storm", again(form, preview)), http.StatusOK, "Đã ghi", "xa-a, xa-b")
	act.expectFile("Bão số 9")
	act.expect(act.get("xa-b:khoa", "/admin"), http.StatusOK, "Bão số 9")
	act.expectNone(act.get("xa-c:khoa", "/admin"), "Bão số 9")
}

func TestProvincesAdministratorCanUploadScheduleAndCancelMerger(t *testing.T) {
	const merger = `language: 1
province: delta
district: xa-moi
title: Xã Mới
continues: [xa-a]
units: {desk: {officers: {khoa: [administrator], an: {name: An, roles: [clerk]}}}}`

	for _, address := range []string{"/admin/file", "/admin/file?district=xa-a"} {
		act := newDelta(t)
		upload := func(on string) {
			t.Helper()
			form := url.Values{"upload": {merger}, "on": {on}}
			preview := act.post("delta:lan", address, form)
			act.expect(preview, http.StatusOK, "Xã Mới", `name="confirm"`)
			act.expect(act.post("delta:lan", address, again(form, preview)), http.StatusOK, "Xã Mới", "ghi")
		}
		act.expect(act.post("khoa", "/admin/file", url.Values{"upload": {merger}}), http.StatusForbidden)

		upload("2026-12-01")
		act.expect(act.get("khoa", "/admin"), http.StatusOK, "Xã Mới")
		act.expect(act.post("khoa", "/admin/officer", url.Values{"name": {"Lê Đan"}, "unit": {"desk"}, "roles": {"clerk"}}),
			http.StatusOK, "Lê Đan sẽ chấm dứt khi sáp nhập vào “Xã Mới”")

		page := act.get("delta:lan", "/admin")
		act.expect(page, http.StatusOK, "sáp nhập vào “Xã Mới”")
		cancel := regexp.MustCompile(`action="(/admin/cancellation[^"]+)"`).FindStringSubmatch(page.text)
		act.expect(act.post("delta:lan", cancel[1], url.Values{"sure": {"1"}}), http.StatusOK)
		act.expectNone(act.get("khoa", "/admin"), "sáp nhập vào “Xã Mới”")

		upload("")
		act.expect(act.get("delta:lan", "/admin?district=xa-moi"), http.StatusOK, "Xã Mới")
	}
}

func TestProvincesAdministratorCanUploadFileInWhichWardAbsorbsAnother(t *testing.T) {
	act := newDelta(t)
	act.load("language: 1\nprovince: delta\ndistrict: xa-d\nunits: {desk: {officers: {dao: [clerk]}}}")
	form := url.Values{"upload": {`language: 1
province: delta
district: xa-a
continues: [xa-d]
units: {desk: {officers: {khoa: [administrator], an: {name: An, roles: [clerk]}, dao: [clerk]}}}`}}

	const address = "/admin/file?district=xa-a"
	act.post("delta:lan", address, again(form, act.post("delta:lan", address, form)))
	act.expectFile("xa-d", "dao")
}
