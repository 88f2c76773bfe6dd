package engine_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/motcua/motcua/engine"
)

func TestADuplicateSharesANameAnApplicantOrAScan(t *testing.T) {
	c := virtualCity(t)
	with := func(name, applicant, content string) engine.Opening {
		o := opening("")
		o.Values["name"], o.Applicant, o.Documents["form"] = name, applicant, c.receive(content).ID
		return o
	}
	first, err := c.OpenCase(t.Context(), with("Mai Thị Hoa", "001190012345", "her scan"))
	must(t, err)
	check := func(what string, o engine.Opening, want ...string) {
		t.Helper()
		if got, err := c.Duplicates(t.Context(), o); err != nil || !slices.Equal(got, want) {
			t.Errorf("%s: %q, %v", what, got, err)
		}
	}
	check("the name", with("mai thi hoa", "", "another"), first.Number)
	check("the applicant", with("Mai Thị Hao", "001 190 012 345", "another"), first.Number)
	check("the scan", with("Mai Thị Hao", "", "her scan"), first.Number)
	check("nothing", with("Mai Thị", "00119", "another"))

	second, err := c.OpenCase(t.Context(), with("Lê Na", "", "her scan"))
	must(t, err)
	if answer, err := c.Describe(t.Context(), second); err != nil || !strings.Contains(deref(answer.Notice), first.Number) {
		t.Errorf("the notice is %q: %v", deref(answer.Notice), err)
	}
	_, err = c.Do(t.Context(), first.Case, erasure("form"))
	must(t, err)
	check("an erased scan", with("Mai Thị Hao", "", "her scan"), second.Number)
	c.checkAudit()
}
