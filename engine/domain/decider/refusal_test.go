package decider

import (
	"maps"
	"slices"
	"testing"

	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/organisation"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/i18n"
)

func TestRefusalHasTitlesOfItsUnitsOrInputsButNoneForOtherNames(t *testing.T) {
	north := i18n.Text{VI: "Phòng Bắc", EN: "North office"}
	titled := district
	titled.Units = slices.Clone(district.Units)
	i := slices.IndexFunc(titled.Units, func(u organisation.Unit) bool { return u.ID == "north" })
	titled.Units[i].Title = north
	d := env{m: machine(t, "permit"), view: timeline(t, titled).At(inMarch("02 09:00")), c: &casefile.Case{}}
	for code, want := range map[casefile.Code]map[string]i18n.Text{
		casefile.CodeNameTheUnit: {"north": north},
		casefile.CodeLoopPolicy:  {"north": north},
		casefile.CodeNeeds:       {"floors": d.m.Field("floors").Title},
	} {
		if got := asRefusal(d.refuse(code, i18n.Text{}, "north", "floors", "han")).Titles; !maps.Equal(got, want) {
			t.Errorf("%s: the titles are %v, want %v", code, got, want)
		}
	}
}

func TestRefusalWithoutACommandBlamesNoInputAndNamesNoOfficer(t *testing.T) {
	d := env{m: machine(t, "permit"), c: &casefile.Case{Assignee: journal.Assignee{Officer: "han"}}}
	if got := asRefusal(d.refuse(casefile.CodeNeeds, i18n.Text{}, "drawings")).Fields; got != nil {
		t.Errorf("the bad inputs are %v, want none", got)
	}
	if got := d.notYoursArgs(byAssignee); !maps.Equal(got, map[string]string{"by": procedure.ByAssignee}) {
		t.Errorf("the details are %v, want only who may act", got)
	}
}

func TestRefusalAsksToChooseADocumentIfARequestNamesNone(t *testing.T) {
	r := opened(t, "floors=3").refused(t, "2026-03-02 10:00", "han request", casefile.CodeNeeds)
	got := map[string]i18n.Text{}
	for _, bad := range r.Fields {
		got[bad.Key] = bad.Reason
	}
	want := map[string]i18n.Text{"lacks": i18n.T("choose at least one document"), "reason": textMissing(labelReason)}
	if !maps.Equal(got, want) {
		t.Errorf("the messages are %v, want %v", got, want)
	}
}

func TestRefusalSuggestsTheSameActionOnlyIfOtherInputCouldHelp(t *testing.T) {
	w, now := opened(t, "floors=3"), inMarch("02 10:00")
	d := env{m: w.m, cal: w.cal, org: w.org, view: w.org.At(now), c: w.c, cmd: w.cmd("han checked")}
	for code, want := range map[casefile.Code]bool{
		casefile.CodeNeeds: true, casefile.CodeLoopPolicy: false, casefile.CodeContinued: false,
	} {
		r := asRefusal(d.refuse(code, i18n.Text{}))
		d.listAllowed(r, now)
		if slices.Contains(r.Allowed, "checked") != want || !slices.Contains(r.Allowed, "plan") {
			t.Errorf("%s: allowed are %q, want plan, and checked = %v", code, r.Allowed, want)
		}
	}
}
