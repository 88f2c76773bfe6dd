package decider

import (
	"slices"
	"testing"

	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/organisation"
	"github.com/motcua/motcua/engine/domain/procedure"
)

func TestRequestCanBeMadeOnlyInAnOpenCaseEvenIfNoFurtherOpinionIsAllowed(t *testing.T) {
	w := newWorld(t, banner+"confidential: true\n")
	offered := func() []Option { return requestOptions(w.m, w.org, w.c, w.cmd("duc note"), inMarch("02 10:00")) }
	if got := offered(); got != nil {
		t.Errorf("before the opening, the options are %+v", got)
	}
	w.do(t, "2026-03-02 09:00", "duc open lit=false")
	if got := offered(); len(got) == 0 || got[0].Event != journal.EventRequestAsk {
		t.Errorf("the options are %+v, want one to ask", got)
	}
	w.c.Outcome = procedure.Withdrawn
	if got := offered(); got != nil {
		t.Errorf("after the end, the options are %+v", got)
	}

	w = atOffice(t, boundary+"confidential: true\n", "hill")
	if got := w.commandDecider("02 10:00", "dao note").declaredChoices(); len(got) != 1 || got[0].Value != "books" {
		t.Errorf("a confidential case may ask %+v, want only the opinion and not the steps", got)
	}
}

func TestFormOffersEachUnitElsewhereOnceIfItHasARoleOrAStandingObjection(t *testing.T) {
	w, _ := askingSafety(t)
	w.org = timeline(t, organisation.File{District: "d1", Roles: []organisation.Binding{
		{Role: "fire", Units: []string{"hill:fire"}}, {Role: "agency", Units: []string{"hill:fire", "hill:power"}},
	}})
	d := w.commandDecider("02 10:00", "duc note")
	d.c.Children = []casefile.Child{
		{ID: "1", Name: "hill:fire", District: "hill", IsBinding: true, Outcome: procedure.Refused},
		{ID: "2", Name: "hill:agreed", District: "hill", IsBinding: true, Outcome: procedure.Done},
		{ID: "3", Name: "safety", District: "hill", Outcome: procedure.Refused},
		{ID: "4", Name: "dissolved", District: "d1", IsBinding: true, Outcome: procedure.Refused},
	}
	var got []string
	for _, choice := range d.adviserChoices() {
		got = append(got, choice.Value)
	}
	if want := []string{"hill:fire", "hill:power"}; !slices.Equal(got, want) {
		t.Errorf("the form offers %q, want %q", got, want)
	}
}

func TestChildThatTheCaseNoLongerRequiresIsOfferedForRecall(t *testing.T) {
	w := opened(t, "floors=9") // the child water is required above 12 floors
	w.do(t, "2026-03-02 10:00", "han checked")
	w.manage(t, "2026-03-02 11:00", "han request.ask water", "")
	options := requestOptions(w.m, w.org, w.c, w.cmd("han note"), w.c.At)
	if !slices.ContainsFunc(options, func(o Option) bool { return o.Event == journal.EventRequestRecall }) {
		t.Errorf("the options are %+v, want a recall among them", options)
	}

	d := w.commandDecider("02 11:00", "han "+journal.EventRequestRecall)
	d.facts = casefile.Facts{}
	var form Option
	err := d.recallRequestForm(&form, nil, w.c.At)
	if got := form.Fields[0].Choices; err != nil || len(got) != 1 || got[0].Value != "water" {
		t.Errorf("the form offers %+v (%v), want only water", got, err)
	}
}
