package console_test

import (
	"net/http"
	"net/url"
	"regexp"
	"strings"
	"testing"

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
