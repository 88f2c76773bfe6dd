package city

import (
	"testing"
	"time"

	"github.com/motcua/motcua/adapters/memory"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/organisation"
	"github.com/motcua/motcua/engine/domain/sla"
	"github.com/motcua/motcua/procedures"
)

// december returns 17:00 in Vietnam on the given day of December 2026.
func december(day int) time.Time { return time.Date(2026, time.December, day, 10, 0, 0, 0, time.UTC) }

// processOn14December returns a process for a disability certificate that Vui has had to draft since 3 December.
func processOn14December(t *testing.T) *process {
	t.Helper()
	files, err := SampleDistricts(len(procedures.Wards()))
	if err != nil {
		t.Fatal(err)
	}
	town, err := New(t.Context(), Config{Store: memory.New(memory.Config{Virtual: true})}, files)
	if err != nil {
		t.Fatal(err)
	}
	town.now = december(14)
	return &process{
		site:      site{town.districts[0], town.models["disability-level"]},
		latest:    observation{State: "post", Assignee: journal.Assignee{Unit: "social", Officer: "vui"}},
		heldSince: december(3),
	}
}

// takeLabels removes all of the city's labels, and returns those of one indicator.
func takeLabels(c *City, indicator string) (labels []Label) {
	for _, label := range c.labels {
		if label.Indicator == indicator {
			labels = append(labels, label)
		}
	}
	c.labels = nil
	return labels
}

func TestMissedTimerIsLabelledLateOnlyIfItGaveTheApplicantsDate(t *testing.T) {
	p := processOn14December(t)
	whole := sla.Timer{Name: "whole", Active: true, Started: december(1), FirstStarted: december(1), Due: december(30)}
	part := sla.Timer{Name: "part", Active: true, Started: december(3), FirstStarted: december(3), Due: december(10)}
	for _, c := range []struct {
		name   string
		timers []sla.Timer
		want   int
	}{
		{"the only timer", []sla.Timer{part}, 1},
		{"a timer within another", []sla.Timer{whole, part}, 0},
	} {
		p.file.Timers, p.latest.Timers = c.timers, c.timers
		if missed, _ := p.missedLimits(); len(missed) != c.want {
			t.Errorf("%s: got %d missed limits, want %d", c.name, len(missed), c.want)
		}

		idle := idlePeriod{observation: p.latest, from: december(3), activeSince: december(3), touchedAt: december(3)}
		p.labelIdlePeriod(&idle, p.city.now)
		if got := takeLabels(p.city, "missing-apology"); len(got) != c.want {
			t.Errorf("%s: got %d missing apologies, want %d", c.name, len(got), c.want)
		}
	}
}

func TestReturnMayBeReportedOnlyAfterTheStepsDueDate(t *testing.T) {
	p := processOn14December(t)
	p.latest.Due = december(15)
	p.labelLateReturn()
	if got := takeLabels(p.city, "passed-on"); len(got) != 0 {
		t.Errorf("a timely return was labelled %+v", got)
	}

	p.latest.Due = december(8)
	p.labelLateReturn()
	if got := takeLabels(p.city, "passed-on"); len(got) != 1 || got[0].Ambiguous == "" {
		t.Errorf("a late return was labelled %+v, want one ambiguous label", got)
	}
}

func TestLateAnswerIsBlamedOutrightOnlyIfOfficerTookNoLeaveMeanwhile(t *testing.T) {
	p := processOn14December(t)
	for day, want := range map[int]int{2: 1, 14: 0, 15: 1} {
		date := p.cal.DateOf(december(day))
		p.district.file.Leave = []organisation.Leave{{Officer: "vui", From: date, To: date}}
		p.labelLateAnswer(p.latest.Assignee, december(3))
		if got := takeLabels(p.city, "overdue"); len(got) != want {
			t.Errorf("leave on %d December: got %d labels, want %d", day, len(got), want)
		}
	}
}
