package webui_test

import (
	"net/http"
	"net/url"
	"regexp"
	"strings"
	"testing"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/procedures"
)

// A ward ticks every shipped procedure, answers one page of questions, and runs them all.
func TestAllMissingRolesAreAskedAtOnce(t *testing.T) {
	act := newFixtureOf(t, procedures.Load)
	act.load(`{language: 1, district: xa-a, calendar: vietnam, roles: {}, procedures: {},
  units: {ubnd: {title: UBND, head: khoa, officers: {khoa: [administrator], an: {name: Nguyễn Văn An}}}}}`)
	act.expect(act.post("khoa", "/admin/procedures", url.Values{"procedures": {"birth-bundle"}}), http.StatusUnprocessableEntity, `value="birth-registration" checked`)
	form := url.Values{"procedures": procedures.Names()}
	page := act.post("khoa", "/admin/procedures", form)
	for _, question := range regexp.MustCompile(`<select name="(role\.\w+)"[^>]*><option[^>]*></option><option value="([^"]+)"`).FindAllStringSubmatch(page.text, -1) {
		if form.Has(question[1]) {
			t.Errorf("%s is asked twice", question[1])
		}
		form.Set(question[1], question[2])
	}
	act.change("/admin/procedures", form)
	if d, err := act.in("xa-a").District(t.Context()); err != nil || len(d.Procedures) != len(procedures.Names()) {
		t.Errorf("%d procedures: %v", len(d.Procedures), err)
	}
	act.change("/admin/procedures", url.Values{"was.procedures": {"certified-copy"}}, ": bỏ")
	if strings.Contains(act.districtFile(), "certified-copy") {
		t.Error("it is still in force")
	}
}

// No file can drop what was adopted, or bring back what was withdrawn. A tick can.
func TestAnAdoptedProcedureIsUntickedAndTicked(t *testing.T) {
	act, _ := newAdministered(t)
	_, err := admin.For(act.As(engine.Identity{District: "xa-a", Officer: "khoa"})).Adopt(t.Context(), admin.Adoption{Procedure: "permit"})
	act.check(err)
	act.change("/admin/procedures", url.Values{"was.procedures": {"permit"}, "on": {"2026-11-18"}}, "Thôi áp dụng Cấp giấy phép")
	act.expect(act.get("an", "/history"), http.StatusOK, "Cấp giấy phép, phiên bản 1 (Xã A): thu hồi từ 18/11/2026")
	act.check(act.Advance(t.Context(), monday.AddDate(0, 0, 3)))
	act.expectFile("no permit")
	act.change("/admin/departure?officer=chi", url.Values{})
	act.change("/admin/procedures", url.Values{"procedures": {"permit"}, "role.signer": {"mot-cua an"}}, "Áp dụng Cấp giấy phép, phiên bản 1")
	act.expectFile("permit")
}
