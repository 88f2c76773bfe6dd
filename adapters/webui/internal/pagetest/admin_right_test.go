package pagetest

import (
	"net/http"
	"net/url"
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
