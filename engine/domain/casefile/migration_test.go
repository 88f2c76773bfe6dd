package casefile

import (
	"reflect"
	"slices"
	"testing"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/domain/sla"
)

func TestMigrationForgetsOnlyTheWarningsOfTimersWhoseWarningsChange(t *testing.T) {
	passed := func(kind journal.Kind, timer string) PassedDeadline {
		return PassedDeadline{Kind: kind, DeadlineEvent: journal.DeadlineEvent{Timer: timer}}
	}
	want := []PassedDeadline{passed(journal.Expired, "legal"), passed(journal.Warned, "draft")}

	var c Case
	c.Fold.Deadlines = append([]PassedDeadline{passed(journal.Warned, "legal")}, want...)
	c.applyMigration(&journal.Entry{Migration: &journal.Migration{NewWarnings: []string{"legal"}}})
	if !slices.Equal(c.Fold.Deadlines, want) {
		t.Errorf("the case remembers %+v, want %+v", c.Fold.Deadlines, want)
	}
}

func TestMigrationMayChangeOnlyADueDateThatIsStillAhead(t *testing.T) {
	due, limit := march(4, 17), sla.Limit{Limit: calendar.Limit{N: 2, Unit: calendar.WorkingDay}}
	running := &sla.Timer{Active: true, Limit: limit, Due: due}
	expired := &sla.Timer{Active: true, Limit: limit, Due: due, Expired: true}
	stopped := &sla.Timer{Limit: limit, Due: due}
	same, later := sla.Change{Limit: limit, Due: due}, sla.Change{Limit: limit, Due: march(5, 17)}

	for _, tt := range []struct {
		name   string
		timer  *sla.Timer
		change sla.Change
		want   bool
	}{
		{"a timer that never started", nil, later, false},
		{"a running timer gets a new date", running, later, false},
		{"an expired timer stays as it is", expired, same, false},
		{"an expired timer gets a new date", expired, later, true},
		{"an expired timer gets a new limit", expired, sla.Change{Due: due}, true},
		{"an expiry is cleared", expired, sla.Change{Limit: limit, Due: due, DueAhead: true}, true},
		{"a stopped timer stays as it is", stopped, same, false},
		{"a stopped timer gets a new date", stopped, later, true},
	} {
		if got := rewritesFinishedTimer(tt.timer, &tt.change); got != tt.want {
			t.Errorf("%s: rewrites the past = %v, want %v", tt.name, got, tt.want)
		}
	}
}

func TestMigrationMayChangeOnlyTheVersionAndTheUnitsDivision(t *testing.T) {
	documents := []journal.Document{{Name: "deed"}}
	for _, tt := range []struct {
		changes string
		alter   func(*journal.Entry)
		isValid bool
	}{
		{"only the version", func(*journal.Entry) {}, true},
		{"the unit's division", func(e *journal.Entry) { e.Assignee.Division = "works" }, true},
		{"the state", func(e *journal.Entry) { e.To = "sign" }, false},
		{"the outcome", func(e *journal.Entry) { e.Outcome = procedure.Done }, false},
		{"a value", func(e *journal.Entry) { e.Data = []journal.FieldValue{{Name: "area"}} }, false},
		{"a document", func(e *journal.Entry) { e.Documents = documents }, false},
		{"the forms issued", func(e *journal.Entry) { e.Issued = []procedure.IssuedDocument{procedure.Result} }, false},
		{"the files issued", func(e *journal.Entry) { e.IssuedFiles = documents }, false},
		{"a mistake", func(e *journal.Entry) { e.Correction = new(journal.Correction) }, false},
		{"the unit", func(e *journal.Entry) { e.Assignee.Unit = "works" }, false},
		{"the role", func(e *journal.Entry) { e.Assignee.Role = "head" }, false},
		{"the officer", func(e *journal.Entry) { e.Assignee.Officer = "binh" }, false},
		{"whether the case came back", func(e *journal.Entry) { e.Assignee.Returned = true }, false},
		{"how the case was assigned", func(e *journal.Entry) { e.Assignee.AutoAssigned = true }, false},
	} {
		c := Case{Version: 1, Assignee: journal.Assignee{Unit: "land", Role: "officer", Officer: "an"}}
		e := journal.Entry{Kind: journal.Migrated, Migration: &journal.Migration{From: 1}, Assignee: c.Assignee}
		tt.alter(&e)
		if problem := checkMigrationEntry(&c, &e); (problem == "") != tt.isValid {
			t.Errorf("changes %s: the problem is %q, want valid = %v", tt.changes, problem, tt.isValid)
		}
	}
}

func TestRenamedStateKeepsItsVisitsAndTheRequestThatDoesItsSteps(t *testing.T) {
	c := Case{
		StateCounts: []journal.Tally{{Name: "assess", N: 2}, {Name: "check", N: 3}},
		Children:    []Child{{Name: "check", State: "check", IsSteps: true}, {Name: "check", State: "check"}},
	}
	c.RenameStates(journal.StateMap{{From: "check", To: "assess"}})

	if want := []journal.Tally{{Name: "assess", N: 5}}; !slices.Equal(c.StateCounts, want) {
		t.Errorf("the visits are %v, want %v", c.StateCounts, want)
	}
	want := []Child{{Name: "assess", State: "assess", IsSteps: true}, {Name: "check", State: "assess"}}
	if !reflect.DeepEqual(c.Children, want) {
		t.Errorf("the requests are %+v, want %+v", c.Children, want)
	}
}
