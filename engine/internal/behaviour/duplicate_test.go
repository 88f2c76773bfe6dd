package behaviour

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/motcua/motcua/engine"
	. "github.com/motcua/motcua/engine/internal/testcity"
)

func TestADuplicateSharesANameAnApplicantOrAScan(t *testing.T) {
	c := VirtualCity(t)
	with := func(name, applicant, content string) engine.Opening {
		o := PermitOpening("")
		o.Input["name"], o.Applicant, o.Input["form"] = name, applicant, receive(c, content).ID
		return o
	}
	first, err := c.OpenCase(t.Context(), with("Mai Thị Hoa", "001190012345", "her scan"))
	Must(t, err)
	check := func(what string, o engine.Opening, want ...string) {
		t.Helper()
		if got, err := c.Duplicates(t.Context(), o); err != nil || !slices.Equal(got, want) {
			t.Errorf("%s: Duplicates = %q, %v; want %q", what, got, err, want)
		}
	}
	check("the name", with("mai thi hoa", "", "another"), first.Number)
	check("the applicant", with("Mai Thị Hao", "001 190 012 345", "another"), first.Number)
	check("the scan", with("Mai Thị Hao", "", "her scan"), first.Number)
	check("nothing", with("Mai Thị", "00119", "another"))

	second, err := c.OpenCase(t.Context(), with("Lê Na", "", "her scan"))
	Must(t, err)
	if answer, err := c.Describe(t.Context(), second); err != nil || !strings.Contains(Deref(answer.Warning), first.Number) {
		t.Errorf("the notice is %q: %v", Deref(answer.Warning), err)
	}
	_, err = c.Do(t.Context(), first.Case, Erasure("form"))
	Must(t, err)
	check("an erased scan", with("Mai Thị Hao", "", "her scan"), second.Number)
	c.CheckAudit()
}

func TestADuplicateIsFoundAcrossAMerger(t *testing.T) {
	c := VirtualCity(t)
	o := PermitOpening("")
	o.Key = "PP-1"
	first, err := c.OpenCase(t.Context(), o)
	Must(t, err)

	c.Load(Replaced(Ward, "district: ward", "district: town\ncontinues: [ward]"))
	Must(t, c.Advance(t.Context(), march(3, 9)))
	town := c.InDistrict("town")
	o.At = time.Time{}

	for key, want := range map[string][]string{"": {first.Number}, "PP-2": {first.Number}, "PP-1": nil} {
		o.Key = key
		if got, err := town.Duplicates(t.Context(), o); err != nil || !slices.Equal(got, want) {
			t.Errorf("with the key %q: %q, %v; want %q", key, got, err, want)
		}
	}

	o.Key = ""
	second, err := town.OpenCase(t.Context(), o)
	Must(t, err)
	answer, err := town.Describe(t.Context(), second)
	if err != nil || !strings.Contains(Deref(answer.Warning), first.Number) {
		t.Errorf("the notice is %q: %v", Deref(answer.Warning), err)
	}
}
