package finding

import (
	"fmt"
	"testing"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/attribution"
	"github.com/motcua/motcua/engine/domain/history"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/domain/sla"
)

// canApologise is a visit to a step that offers an apology.
var canApologise = &attribution.StateVisit{State: &procedure.State{
	Transitions: []*procedure.Transition{{Issues: []procedure.IssuedDocument{procedure.Apology}}},
}}

// dueOnThe13th returns a search in a case that Lea has throughout. It is due on 13 March at 17:00, so an apology is due
// a day earlier.
func dueOnThe13th(t *testing.T, entries ...journal.Entry) *search {
	s := searchIn(t, "missing-apology", entries...)
	timer := sla.Timer{Name: "legal", Started: march(2, 8), Due: march(13, 17), Promised: march(18, 17)}
	for _, e := range s.Entries {
		e.Before.Timers = []sla.Timer{timer}
	}
	s.times.Spans = []attribution.Span{heldBy("land", "lea", march(2, 8), march(20, 17))}
	s.times.Spans[0].Visit = canApologise
	return s
}

func apologyAt(at time.Time) journal.Entry {
	return journal.Entry{At: at, Kind: journal.Stayed, Issued: []procedure.IssuedDocument{procedure.Apology}}
}

func TestOnlyFirstApologyOfTimersRunCanBeLate(t *testing.T) {
	for _, c := range []struct {
		name     string
		earlier  journal.Entry
		isTimely bool
		want     int
	}{
		{"sent on the due date", journal.Entry{}, false, 1},
		{"recorded as timely", journal.Entry{}, true, 0},
		{"one was sent as the timer started", apologyAt(march(2, 8)), false, 0},
		{"one was sent before the timer started", apologyAt(march(2, 7)), false, 1},
	} {
		s := dueOnThe13th(t, c.earlier, apologyAt(march(13, 9)))
		missingApology{}.findLate(s, &s.Entries[1], &sla.Change{Timer: "legal", Due: march(13, 17), Timely: c.isTimely})
		wantEqual(t, c.name, len(s.found), c.want)
	}
}

func TestCorrectingPromisedDateIsSecondPromiseOnlyIfDateIsLater(t *testing.T) {
	for day, want := range map[int]int{17: 0, 18: 0, 19: 1} {
		s := dueOnThe13th(t, apologyAt(march(10, 9)), journal.Entry{At: march(11, 9), Kind: journal.Corrected})
		missingApology{}.findRepeated(s, &s.Entries[1], &sla.Change{Timer: "legal", Promised: march(day, 17)})
		wantEqual(t, fmt.Sprintf("findings after a correction from 18 to %d March", day), len(s.found), want)
	}
}

func TestApologyIsJudgedByDueDateThatCorrectionsPostponed(t *testing.T) {
	due, later := march(13, 17), march(16, 17)
	for _, c := range []struct {
		name     string
		kind     journal.Kind
		timer    string
		old, due time.Time
		want     time.Time
	}{
		{"a holiday is declared", journal.Recomputed, "legal", due, later, later},
		{"a holiday is cancelled", journal.Recomputed, "legal", due, march(12, 17), due},
		{"the date stays", journal.Recomputed, "legal", due, due, due},
		{"another timer", journal.Recomputed, "inner", due, later, due},
		{"the date of a later run", journal.Recomputed, "legal", later, march(17, 17), due},
		{"the receipt was later", journal.ReceivedEarlier, "legal", due, later, later},
		{"an extension", journal.Stayed, "legal", due, later, due},
	} {
		s := searchIn(t, "missing-apology", journal.Entry{}, journal.Entry{
			Kind: c.kind, Gap: journal.Gap{From: march(3, 8), To: march(2, 8)},
			TimerChanges: []sla.Change{{Timer: c.timer, OldDue: c.old, Due: c.due}},
		})
		s.Entries[1].DayCalendar = new(calendar.Calendar)
		cal, got := s.correctedDue(&s.Entries[0], "legal", due)
		wantEqual(t, c.name, got, c.want)
		wantEqual(t, c.name+": uses the later calendar", cal == s.Entries[1].DayCalendar, c.want.After(due))
	}
}

// The report ends on 20 March at 17:00.
func TestPastReportJudgesApologyByCalendarThatWasCorrectedSince(t *testing.T) {
	due, later := march(13, 17), march(16, 17)
	for _, c := range []struct {
		name, timer       string
		old, at, wantsDue time.Time
	}{
		{"after the period", "legal", due, march(23, 9), later},
		{"within the period, whose entries show it", "legal", due, march(20, 17), due},
		{"another timer", "inner", due, march(23, 9), due},
		{"another due date", "legal", march(12, 17), march(23, 9), due},
	} {
		s := searchIn(t, "missing-apology", journal.Entry{})
		s.Until, s.Entries[0].DayCalendar = march(20, 17), new(calendar.Calendar)
		s.Recalculations = []history.Recalculation{
			{Timer: c.timer, OldDue: c.old, Due: later, Entry: &journal.Entry{At: c.at}},
		}
		cal, got := s.correctedDue(&s.Entries[0], "legal", due)
		wantEqual(t, c.name, got, c.wantsDue)
		wantEqual(t, c.name+": uses the later calendar", cal == theWard().Hours, c.wantsDue.After(due))
	}
}

func TestNobodyOwesApologyWhoCouldNotHaveSentIt(t *testing.T) {
	const waits = "applicant"
	for _, c := range []struct {
		name   string
		change func(*search, *attribution.Span)
		want   bool
	}{
		{"the holder had time", func(*search, *attribution.Span) {}, true},
		{"opened at the deadline", func(s *search, _ *attribution.Span) { s.Case.Opened = march(12, 17) }, false},
		{"the voided case is unknown", func(s *search, _ *attribution.Span) {
			s.Case.Predecessor.ReceivedAt = march(2, 8)
		}, false},
		{"ended by mistake", func(_ *search, p *attribution.Span) { p.Visit = nil }, true},
		{"ended by mistake in a wait", func(_ *search, p *attribution.Span) { p.Visit, p.Wait = nil, waits }, false},
		{"waiting", func(_ *search, p *attribution.Span) { p.Wait = waits }, true},
		{"waiting and excused", func(_ *search, p *attribution.Span) {
			p.Wait, p.Party = waits, attribution.Party{Kind: attribution.ExcusedParty}
		}, false},
		{"an unknown step", func(_ *search, p *attribution.Span) { p.Visit = &attribution.StateVisit{} }, false},
	} {
		s := dueOnThe13th(t, journal.Entry{})
		c.change(s, &s.times.Spans[0])
		_, isOwed := s.owedApology("legal", march(12, 17), march(13, 17), &s.Entries[0])
		wantEqual(t, c.name, isOwed, c.want)
	}
}

func TestOfficerOwesApologyOnlyWithMoreThanHalfOfUnitsTimeOnLastDay(t *testing.T) {
	for handedOver, want := range map[int]attribution.Party{
		9:  officerParty("land", "lou"),
		10: unitParty("land"),
		11: officerParty("land", "lea"),
	} {
		s := searchIn(t, "missing-apology")
		s.times.Spans = []attribution.Span{
			heldBy("land", "lea", march(2, 8), march(12, handedOver)),
			heldBy("land", "lou", march(12, handedOver), march(12, 12)),
			heldBy("works", "wes", march(12, 12), march(12, 16)), // 3 hours, against the 4 of land
		}
		for i := range s.times.Spans {
			s.times.Spans[i].Visit = canApologise
		}
		got, _ := s.longestAbleToApologise(march(12, 17))
		wantEqual(t, fmt.Sprintf("Lou gets the case at %d:00", handedOver), got, want)
	}
}

func TestOnlyMigrationAfterDeadlineThatShortensTimerExcusesMissingApology(t *testing.T) {
	deadline := march(12, 17)
	for _, c := range []struct {
		name, timer string
		kind        journal.Kind
		at, due     time.Time
		want        bool
	}{
		{"shortened", "legal", journal.Migrated, march(13, 9), march(13, 17), true},
		{"shortened by the deadline", "legal", journal.Migrated, deadline, march(13, 17), false},
		{"unchanged", "legal", journal.Migrated, march(13, 9), march(20, 17), false},
		{"another timer", "inner", journal.Migrated, march(13, 9), march(13, 17), false},
		{"shortened by a correction", "legal", journal.Corrected, march(13, 9), march(13, 17), false},
	} {
		changes := []sla.Change{{Timer: c.timer, OldDue: march(20, 17), Due: c.due}}
		change := journal.Entry{At: c.at, Kind: c.kind, TimerChanges: changes}
		s := searchIn(t, "missing-apology", change, journal.Entry{})
		wantEqual(t, c.name, s.wasShortened("legal", deadline, &s.Entries[1]), c.want)
	}
}

func TestStepOffersApologyThatOnlyOneBranchIssues(t *testing.T) {
	branches := []procedure.Branch{{}, {Issues: []procedure.IssuedDocument{procedure.Apology}}}
	state := &procedure.State{Transitions: []*procedure.Transition{{Branches: branches}}}
	wantEqual(t, "offers an apology", offers(state, procedure.Apology), true)
}
