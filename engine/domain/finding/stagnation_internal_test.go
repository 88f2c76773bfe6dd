package finding

import (
	"fmt"
	"testing"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/attribution"
	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/history"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/domain/sla"
)

// untouched returns a search in a case of land, and the 80 working hours from 2 to 13 March in which nobody touched it.
func untouched(t *testing.T, spans ...attribution.Span) (*search, span) {
	s := searchIn(t, "idle", journal.Entry{At: march(2, 8)}, journal.Entry{At: march(13, 17)})
	s.times.Spans = spans
	return s, span{from: &s.Entries[0], to: &s.Entries[1], end: march(13, 17), state: s.Entries[1].Before}
}

func TestIdleTimeIsOfficersOnlyWhileTheyCouldHaveWorked(t *testing.T) {
	lea := func(from, to time.Time) attribution.Span { return heldBy("land", "lea", from, to) }
	start, end := march(2, 8), march(13, 17)
	type spans = []attribution.Span
	// except gives Lea the case throughout, except for the whole of the days from first to last.
	except := func(reason attribution.Reason, first, last int) spans {
		from, to := march(first, 8), march(last+1, 8)
		return spans{lea(start, from), spanOf(reason, unitParty("land"), from, to), lea(to, end)}
	}
	waiting := spanOf(attribution.Waiting, attribution.Party{}, start, end)

	for _, c := range []struct {
		name  string
		spans spans
		want  string
	}{
		{"held throughout", spans{lea(start, end)}, "land/lea 80"},
		{"a day of leave", except(attribution.Leave, 9, 9), "land/lea 72"},
		{"a day in the queue", except(attribution.Unassigned, 9, 9), "land/lea 72"},
		{"a day on which a head has ruled", except(attribution.Ruled, 9, 9), "land/lea 72"},
		{"in the queue until the last day", except(attribution.Unassigned, 2, 12), "land/ 80"},
		{"ruled on until the last day", except(attribution.Ruled, 2, 12), ""},
		{"taken over at the end", spans{lea(start, end), heldBy("land", "lou", end, march(16, 9))}, "land/lea 80"},
		{"held only until the start", spans{lea(march(1, 8), start), waiting}, "land/ 80"},
	} {
		s, period := untouched(t, c.spans...)
		got := ""
		if f, isLong := s.longSpan(period, workingDays(2), time.Time{}, nil); isLong {
			got = fmt.Sprint(f.Parties[0].Unit, "/", f.Parties[0].Officer, " ", f.Lost.Hours())
			wantEqual(t, c.name+": counted again", s.idleTime(&f, nil), f.Lost)
		}
		wantEqual(t, c.name, got, c.want)
	}
}

// Limits of 2, 4 and 8 working days end on 4, 6 and 12 March.
func TestOngoingStallIsRenewedWheneverItsLengthDoubles(t *testing.T) {
	s, period := untouched(t, heldBy("land", "lea", march(2, 8), march(13, 17)))
	period.to = nil
	f, _ := s.longSpan(period, workingDays(2), time.Time{}, nil)
	wantEqual(t, "since", f.Since, march(4, 17).Add(calendar.Tick))
	wantEqual(t, "renewed", f.At, march(12, 17).Add(calendar.Tick))

	period.from.At, period.from.Effective = march(10, 9), march(2, 8)
	f, _ = s.longSpan(period, workingDays(2), time.Time{}, nil)
	wantEqual(t, "since, if its first entry was made on the 10th", f.Since, march(10, 9))
}

func TestWaitForAnotherOfficeOrForVoidIsNotIdleTime(t *testing.T) {
	for name, wait := range map[string]attribution.Span{
		"an opinion":     {AwaitsOpinion: true},
		"a late office":  {Unruled: attribution.Cause{Reason: attribution.Asked}},
		"a head's check": {Correction: journal.CorrectionRequested},
	} {
		wantEqual(t, name, isUnusable(&wait), true)
	}
}

func TestLastIdlePeriodRunsUntilNowUnlessCaseHasEndedOrWasReady(t *testing.T) {
	s := searchIn(t, "idle", journal.Entry{At: march(2, 8)}, journal.Entry{At: march(4, 8)})
	s.Until, s.Resolved = march(9, 8), march(6, 8)
	ends := func() (list []time.Time) {
		s.eachSpan(func(*history.Entry) bool { return true }, func(period span) { list = append(list, period.end) })
		return list
	}
	wantEqual(t, "open", ends(), []time.Time{march(4, 8), march(9, 8)})
	s.ReadyEarlier = &journal.Entry{}
	wantEqual(t, "ready on paper", ends(), []time.Time{march(4, 8), march(6, 8)})
	s.Case.Outcome = procedure.Done
	wantEqual(t, "ended", ends(), []time.Time{march(4, 8)})
}

func TestCurrentPauseStopsExcusingOnceApplicantHasSuppliedEverything(t *testing.T) {
	for _, c := range []struct {
		name       string
		resumed    time.Time
		isSupplied bool
		want       int
	}{
		{"still waiting", time.Time{}, false, 1},
		{"supplied", time.Time{}, true, 0},
		{"a pause that is over", march(4, 8), true, 1},
	} {
		timer := sla.Timer{Active: true, Pauses: []calendar.Pause{{From: march(3, 8), To: c.resumed}}}
		period := span{state: &casefile.Case{Supplied: c.isSupplied, StepTimer: timer}}
		wantEqual(t, c.name, len(period.pauses()), c.want)
	}
}
