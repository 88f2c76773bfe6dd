package finding

import (
	"fmt"
	"testing"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/attribution"
	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/domain/sla"
)

func shareOf(party attribution.Party, hours time.Duration) attribution.Share {
	return attribution.Share{Charge: attribution.Charge{Party: party, Time: hours * time.Hour}}
}

// lateAtLand returns a search, on the evening of 16 March, in a case that was due on the 13th. Land has overrun two
// steps, from the 5th and from the 10th at 09:00. The first of them ended with entry 2.
func lateAtLand(t *testing.T) *search {
	expiry := journal.DeadlineEvent{Timer: "legal", Run: 1, Class: journal.Overdue}
	s := searchIn(t, "overdue", journal.Entry{At: march(2, 8)}, journal.Entry{At: march(6, 17)},
		journal.Entry{At: march(13, 17).Add(calendar.Tick), Kind: journal.Expired, Deadline: expiry})
	s.Until = march(16, 20)
	s.Case.Timers = []sla.Timer{{Name: "legal", Active: true, Expired: true, Due: march(13, 17)}}

	a := s.times
	a.Missed = []sla.Miss{{Timer: "legal", Run: 1, Started: march(2, 8), Due: march(13, 17), Stopped: s.Until}}
	a.Spans = []attribution.Span{
		heldBy("land", "lea", march(2, 8), march(6, 17)), heldBy("land", "lou", march(6, 17), s.Until),
	}
	a.Spans[0].Visit = &attribution.StateVisit{End: &s.Entries[1]}
	a.Rows = []*attribution.Row{
		{Spans: []*attribution.Span{&a.Spans[0]}, Overrun: 15 * time.Hour, OverAt: march(5, 9)},
		{Spans: []*attribution.Span{&a.Spans[1]}, Overrun: 39 * time.Hour, OverAt: march(10, 9)},
	}
	a.Shares = []attribution.Share{shareOf(a.Spans[1].Party, 39), shareOf(a.Spans[0].Party, 15)}
	a.Lateness, a.SteadyFor = 8*time.Hour, time.Hour
	return s
}

func TestOverdueFindingCoversEveryStepThatUnitOverran(t *testing.T) {
	s := lateAtLand(t)
	overdue{}.find(s)
	wantEqual(t, "findings", s.found, []Finding{{
		Indicator: "overdue", Family: Delay, Condition: overdueShared, Timer: "legal",
		Seq: 3, Evidence: []int64{1, 2, 3},
		Since: march(13, 17).Add(calendar.Tick), At: march(16, 0), From: march(5, 9), To: march(13, 17),
		Parties: []Party{{Part: Held, Unit: "land", Officer: "lea"}, {Part: Held, Unit: "land", Officer: "lou"}},
		Shares:  []time.Duration{15 * time.Hour, 39 * time.Hour}, Lost: 54 * time.Hour, Lateness: 8 * time.Hour,
	}})
}

func TestLateUnitIsNotReportedIfLoopCoversAllItsDelayOrVoidedCaseIsUnknown(t *testing.T) {
	loopFrom := func(day int) func(*search) {
		return func(s *search) {
			s.loops = []Finding{{Seq: 3, From: march(day, 8), To: march(10, 8), Parties: []Party{{Unit: "land"}}}}
		}
	}
	for _, c := range []struct {
		name   string
		change func(*search)
		want   int
	}{
		{"a loop covers both steps", loopFrom(3), 0},
		{"a loop covers only the second", loopFrom(9), 1},
		{"the voided case is unknown", func(s *search) { s.Case.Predecessor.ReceivedAt = march(2, 8) }, 0},
	} {
		s := lateAtLand(t)
		c.change(s)
		overdue{}.find(s)
		wantEqual(t, c.name, len(s.found), c.want)
	}
}

func TestLateCaseIsCheckedAgainAtMidnightUntilItIsResolved(t *testing.T) {
	for resolved, want := range map[time.Time]time.Time{{}: march(17, 0), march(16, 17): {}} {
		s := lateAtLand(t)
		s.wantsNext, s.Resolved = true, resolved
		overdue{}.find(s)
		wantEqual(t, fmt.Sprint("next check if resolved at ", resolved), s.next, want)
	}
}

func TestSharesRestWhileCaseWaitsAndNoMissedLimitRuns(t *testing.T) {
	now := march(16, 20)
	stopped, running := sla.Miss{Stopped: march(16, 9)}, sla.Miss{Stopped: now}
	paused := sla.Miss{Stopped: now, Pauses: []calendar.Pause{{From: march(16, 9)}}}
	waiting := casefile.Case{Wait: procedure.WaitsForApplicant}
	for _, c := range []struct {
		name   string
		state  casefile.Case
		missed sla.Miss
		want   bool
	}{
		{"waiting, with the timer stopped", waiting, stopped, true},
		{"waiting, with the timer running", waiting, running, false},
		{"suspended and paused", casefile.Case{Suspension: journal.Suspension{Event: "rest"}}, paused, true},
		{"at work, with the timer stopped", casefile.Case{}, stopped, false},
	} {
		s := searchIn(t, "overdue")
		s.Until, s.Case, s.times.Missed = now, &c.state, []sla.Miss{c.missed}
		wantEqual(t, c.name, s.areSharesAtRest(), c.want)
	}
}

func TestOfficersSharesBeforeAndAfterMergerAreAddedUp(t *testing.T) {
	before, after := officerParty("land", "lea"), officerParty("land", "lea")
	before.District, after.District = "old", "new"
	var unit lateUnit
	unit.addShare(shareOf(before, 9).Charge)
	unit.addShare(shareOf(after, 10).Charge)
	wantEqual(t, "shares", unit.shares, attribution.Charges{shareOf(before, 19).Charge})
}

// The second step is always land's. The rows vary the first.
func TestUnitsFindingCitesStepThatOverranOrThatItIsChargedFor(t *testing.T) {
	type step = attribution.Row
	works := unitParty("works")
	for _, c := range []struct {
		name   string
		change func(*step)
		want   int
	}{
		{"it overran", func(*step) {}, 2},
		{"it kept its limit", func(r *step) { r.Overrun = 0 }, 1},
		{"it kept its limit, but lost time", func(r *step) { r.Overrun, r.Spans[0].Overrun = 0, time.Hour }, 2},
		{"it overran before the timer began", func(r *step) { r.Spans[0].To = march(2, 8) }, 1},
		{"a head moved it to another unit", func(r *step) { r.Spans[0].Party = works }, 2},
		{"a head moved it to this unit", func(r *step) { r.Spans[0].Unruled.Party = works }, 2},
		{"only another unit lost time in it", func(r *step) {
			r.Overrun = 0
			r.Spans = append(r.Spans, &attribution.Span{Cause: attribution.Cause{Party: works}, Overrun: time.Hour})
		}, 1},
	} {
		a := lateAtLand(t).times
		c.change(a.Rows[0])
		wantEqual(t, c.name+": steps", len(newLateUnit(a, "land").rows), c.want)
	}
}

func TestProofOfMissedLimitIsItsExpiryOrCorrectionThatMovedIt(t *testing.T) {
	expiry := func(run int) journal.Entry {
		deadline := journal.DeadlineEvent{Timer: "legal", Run: run, Class: journal.Overdue}
		return journal.Entry{Kind: journal.Expired, Deadline: deadline}
	}
	backdating := func(timer string) journal.Entry {
		changes := []sla.Change{{Timer: timer, OldDue: march(13, 17), Due: march(12, 17)}}
		return journal.Entry{Kind: journal.ReceivedEarlier, TimerChanges: changes}
	}
	for _, c := range []struct {
		name          string
		second, third journal.Entry
		want          int64
	}{
		{"the expiry of its own run", expiry(1), expiry(2), 3},
		{"the first correction", backdating("inner"), backdating("inner"), 2},
		{"a later correction that moved it", backdating("legal"), backdating("legal"), 3},
	} {
		s := searchIn(t, "overdue", journal.Entry{}, c.second, c.third)
		wantEqual(t, c.name, s.proofOf(&sla.Miss{Timer: "legal", Run: 2}).Seq, c.want)
	}
}

func TestGapInVoidedCaseIsNotTakenForSilenceInItsReplacement(t *testing.T) {
	reopening := journal.Entry{Kind: journal.Reopened, TakesBack: 1}
	s := searchIn(t, "overdue", journal.Entry{Actor: journal.Engine}, reopening)
	gap := attribution.Span{Correction: journal.Reopened, Entry: 2}
	wantEqual(t, "in this case", s.isGapAfterSilence(&gap), true)
	gap.IsReplaced = true
	wantEqual(t, "in the voided case", s.isGapAfterSilence(&gap), false)
}

func TestUnitHadCaseAtDeadlineIfItWasAssignedJustBefore(t *testing.T) {
	deadline := march(13, 17)
	for _, c := range []struct {
		name string
		span attribution.Span
		want bool
	}{
		{"until the deadline", heldBy("land", "lea", march(9, 8), deadline), true},
		{"until an hour before", heldBy("land", "lea", march(9, 8), march(13, 16)), false},
		{"from the deadline", heldBy("land", "lea", deadline, march(16, 9)), false},
		{"another unit", heldBy("works", "wes", march(9, 8), march(16, 9)), false},
	} {
		unit := lateUnit{id: "land", spans: []*attribution.Span{&c.span}}
		wantEqual(t, c.name, unit.hadCaseAt(deadline), c.want)
	}
}

// With one missed limit, five times a share and the total come at most 6 hours closer in each hour.
func TestNamedPartiesStayTheSameUntilShareCanCrossThreshold(t *testing.T) {
	for _, c := range []struct {
		name         string
		own, outside time.Duration
		isIncomplete bool
		hours        float64
	}{
		{"6 of 60 hours may reach 8", 6, 54, false, 2},
		{"2 of 16 hours may reach a fifth", 2, 14, false, 1},
		{"3 of 9 hours may fall below a fifth", 3, 6, false, 1},
		{"a newcomer may reach a fifth of 15 hours", 12, 3, false, 2.5},
		{"a newcomer may reach 8 hours", 8, 64, false, 8},
		{"3 hours of an unknown total may reach 8", 3, 6, true, 5},
	} {
		a := lateAtLand(t).times
		a.IsIncomplete = c.isIncomplete
		a.Shares = []attribution.Share{
			shareOf(unitParty("land"), c.own), shareOf(attribution.Party{Kind: attribution.OutsideParty}, c.outside),
		}
		wantEqual(t, c.name, timeToNextNaming(a).Hours(), c.hours)
	}
}

func TestCheckWithinLessThanWorkingMinuteWaitsOnlyUntilOfficeOpens(t *testing.T) {
	s := searchIn(t, "overdue")
	s.Until = march(3, 6)
	wantEqual(t, "59 seconds", s.afterWorkingTimeFromNow(59*time.Second), march(3, 8))
	wantEqual(t, "a minute", s.afterWorkingTimeFromNow(time.Minute), march(3, 8).Add(time.Minute))
}
