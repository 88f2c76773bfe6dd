package decider

import (
	"slices"
	"testing"

	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/journal"
)

// For the notation of times and commands, see world_test.go.

// surveyProcedure gives remote places 10 working days instead of 5. Both tables add up to their total.
const surveyProcedure = `language: 1
procedure: survey
version: 1
title: Survey a plot
legal: {basis: [Sample]}
classes: {remote: Remote communes}
roles: {desk: Desk, fire: Surveyor}
data: {place: {type: district, title: Where the plot lies}}
timers:
  appeal: {title: Appeal, basis: [Sample], within: 3 days, deadline: false}
  legal:
    title: Time limit
    basis: [Sample]
    within: [{when: "'remote' in classes", within: 80 working hours}, 40 working hours]
open: {title: File, by: desk, needs: ["place?"], to: measure}
states:
  measure:
    owner: desk
    duty: Measure
    within: [{when: "'remote' in classes", within: 56 of 80 working hours}, 16 of 40 working hours]
    transitions: {measured: {title: Measured, to: ask}}
  ask:
    owner: desk
    duty: Wait
    waits_for: child
    within: rest of the total
    opens: {view: {at: fire, within: 2 working days}}
    transitions: {heard: {title: Heard, after: all children, to: done}}
  done: {title: Done, outcome: done}
`

// doWithClasses is world.do for a command that comes with the classes of another district.
func (w *world) doWithClasses(t *testing.T, when, line string, classes ...string) {
	t.Helper()
	cmd := w.cmd(line)
	cmd.Classes = classes
	if err := w.send(t, cmd, at(when)); err != nil {
		t.Fatalf("sending %q with classes %q: %v", line, classes, err)
	}
}

func TestNewCaseCopiesDistrictCategoriesFromPlaceFieldOrElseFromOwnDistrict(t *testing.T) {
	remote := []string{"remote"}
	for name, test := range map[string]struct {
		own, ofPlace []string
		place        string
		want         []string
	}{
		"no place":                     {own: remote, want: remote},
		"the place other":              {own: remote, place: " place=other", want: remote},
		"its own district":             {own: remote, place: " place=d1", want: remote},
		"a remote place":               {ofPlace: remote, place: " place=hills", want: remote},
		"a place in town":              {own: remote, place: " place=town"},
		"classes that nobody asks for": {ofPlace: remote},
	} {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t, surveyProcedure)
			file := district
			file.Classes = test.own
			w.org = timeline(t, file)
			w.doWithClasses(t, "2026-03-02 08:00", "dao open"+test.place, test.ofPlace...)

			if !slices.Equal(w.c.Classes, test.want) {
				t.Fatalf("classes %v, want %v", w.c.Classes, test.want)
			}
			if test.want == nil {
				w.due(t, "legal", "2026-03-06 17:00")
				w.due(t, "visit", "2026-03-03 17:00")
			} else {
				w.due(t, "legal", "2026-03-13 17:00")
				w.due(t, "visit", "2026-03-10 17:00")
			}

			asked := w.do(t, "2026-03-02 10:00", "dao measured").ChildRequests[0]
			if !slices.Equal(asked.Classes, test.want) {
				t.Errorf("the request has the classes %v, want %v", asked.Classes, test.want)
			}
		})
	}
}

func TestCorrectingPlaceToRemoteDistrictRecomputesCaseAndStepDueDates(t *testing.T) {
	w := newWorld(t, surveyProcedure)
	w.doWithClasses(t, "2026-03-02 08:00", "duc open place=town")

	w.doWithClasses(t, "2026-03-02 09:00", "duc correction.replace place=hills reason=slip", "remote")
	if w.c.Pending == nil || len(w.c.Classes) > 0 {
		t.Fatalf("no head was needed: pending %v, classes %v", w.c.Pending, w.c.Classes)
	}
	if got := casefile.ForeignPlace(w.m, w.c, journal.EventConfirm, ""); got != "hills" {
		t.Errorf("the confirmation needs the classes of %q", got)
	}

	w.doWithClasses(t, "2026-03-02 10:00", "dao correction.confirm", "remote")
	w.due(t, "legal", "2026-03-13 17:00")
	w.due(t, "visit", "2026-03-10 17:00")
	if published, _ := casefile.PublishedTime(w.m, w.c); published.N != 56*60 {
		t.Errorf("the published time is %v", published)
	}

	w.do(t, "2026-03-02 11:00", "duc correction.replace place=other reason=slip")
	w.do(t, "2026-03-02 11:30", "dao correction.confirm")
	w.due(t, "legal", "2026-03-06 17:00")
	w.due(t, "visit", "2026-03-03 17:00")
}

// A correction that moves the land to the district hills waits for confirmation. No later command names a place itself.
func TestConfirmationConcernsThePlaceOfThePendingCorrection(t *testing.T) {
	w := newWorld(t, surveyProcedure)
	w.doWithClasses(t, "2026-03-02 08:00", "duc open place=town")
	if got := casefile.ForeignPlace(w.m, w.c, journal.EventConfirm, ""); got != "" {
		t.Errorf("with nothing to confirm, ForeignPlace() = %q, want none", got)
	}

	w.doWithClasses(t, "2026-03-02 09:00", "duc correction.replace place=hills reason=slip", "remote")
	for event, want := range map[string]string{journal.EventConfirm: "hills", "sign": ""} {
		if got := casefile.ForeignPlace(w.m, w.c, event, ""); got != want {
			t.Errorf("ForeignPlace() for the event %q = %q, want %q", event, got, want)
		}
	}
}

func TestCaseWithoutAPlaceTakesTheClassesOfItsDistrict(t *testing.T) {
	classified := district
	classified.Classes = []string{"island"}
	w := newWorld(t, banner)
	w.org = timeline(t, classified)
	if got := w.do(t, "2026-03-02 09:00", "duc open lit=false").Classes; !slices.Equal(got, classified.Classes) {
		t.Errorf("the classes are %q, want %q", got, classified.Classes)
	}
}
