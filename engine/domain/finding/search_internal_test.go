package finding

import (
	"sync"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/attribution"
	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/history"
	"github.com/motcua/motcua/engine/domain/indicator"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/organisation"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/domain/sla"
	"github.com/motcua/motcua/procedures"
)

// march returns a local time in March 2026. Its Mondays are the 2nd, 9th, 16th and 23rd, and it has no holiday. Offices
// work from 08:00 to 12:00 and from 13:00 to 17:00.
func march(day, hour int) time.Time { return time.Date(2026, 3, day, hour-7, 0, 0, 0, time.UTC) }

func workingDays(n int64) calendar.Limit { return calendar.Limit{N: n, Unit: calendar.WorkingDay} }

// ward is a configuration log with the units land and works under a board. Hal heads land, Wes heads works, and the
// chair heads the board. Lea has worked at land, and the ward has used the procedure "permit", since 29 January. Hal is
// on leave on 24 March, and Lou joins land on 26 March at 09:00.
type ward struct {
	ForeignSystem
	staff *organisation.Timeline
}

func (w ward) Organisation() *organisation.Timeline { return w.staff }

var theWard = sync.OnceValue(func() ward {
	hours, err := procedures.Calendar("vietnam")
	if err != nil {
		panic(err)
	}
	unit := func(id, parent, head string) organisation.Unit {
		officers := []organisation.Officer{{ID: head}}
		return organisation.Unit{ID: id, Parent: parent, Level: "commune", Head: head, Officers: officers}
	}
	away := calendar.DateOf(2026, 3, 24)
	file := organisation.File{
		District: "d1",
		Units: []organisation.Unit{
			unit("board", "", "chair"), unit("land", "board", "hal"), unit("works", "board", "wes"),
		},
		Leave: []organisation.Leave{{Officer: "hal", From: away, To: away}},

		Procedures: []organisation.Procedure{{Name: "permit", Version: 1}},
	}

	var staff *organisation.Timeline
	var old []organisation.Fact
	for i, joined := range []time.Time{march(-30, 8), march(26, 9)} {
		land := file.Unit("land")
		land.Officers = append(land.Officers, organisation.Officer{ID: []string{"lea", "lou"}[i]})
		if staff, err = staff.With(int64(i+1), joined, hours.Zone(), organisation.Diff(old, file.Facts())); err != nil {
			panic(err)
		}
		old = file.Facts()
	}
	return ward{ForeignSystem{Hours: hours}, staff}
})

// caseAtLand returns the history of a case that land got on 2 March at 08:00.
func caseAtLand(t *testing.T) *History {
	t.Helper()
	h := history.New(theWard(), nil)
	if err := h.Observe(history.Observation{At: march(2, 8), Assignee: journal.Assignee{Unit: "land"}}); err != nil {
		t.Fatal(err)
	}
	return h
}

// searchIn returns a search by the named detector in a case of the ward that was opened on 2 March at 08:00 and has the
// given entries. The case's time breakdown is empty, so that a test can fill in the part that its rule reads.
func searchIn(t *testing.T, detector string, entries ...journal.Entry) *search {
	t.Helper()
	h := caseAtLand(t)
	h.Until = march(2, 8)
	times := attribution.Of(h)
	times.Spans, times.Rows = nil, nil

	h.Machine, h.Entries = &procedure.Machine{}, nil
	for i, e := range entries {
		e.Seq = int64(i + 1)
		before := &casefile.Case{Seq: int64(i), Assignee: h.Case.Assignee}
		h.Entries = append(h.Entries, history.Entry{
			Entry: &e, Before: before, Machine: h.Machine, DayCalendar: h.Calendar,
		})
	}
	rule := &Indicator{ID: detector, Detector: detector}
	return &search{History: h, times: times, indicator: rule, indicatorSet: &IndicatorSet{}}
}

func unitParty(unit string) attribution.Party {
	return attribution.Party{Kind: attribution.UnitParty, Unit: unit}
}

func officerParty(unit, officer string) attribution.Party {
	return attribution.Party{Kind: attribution.OfficerParty, Unit: unit, Officer: officer}
}

// spanOf returns a span that is party's for the given reason.
func spanOf(reason attribution.Reason, party attribution.Party, from, to time.Time) attribution.Span {
	cause := attribution.Cause{Reason: reason, Party: party}
	assignee := journal.Assignee{Unit: party.Unit, Officer: party.Officer}
	return attribution.Span{From: from, To: to, Entry: 1, Cause: cause, Unruled: cause, Assignee: assignee}
}

func heldBy(unit, officer string, from, to time.Time) attribution.Span {
	return spanOf(attribution.Held, officerParty(unit, officer), from, to)
}

// wantEqual fails the test if got differs from want. The rule says what was compared, or in which situation.
func wantEqual[T any](t *testing.T, rule string, got, want T) {
	t.Helper()
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("%s (-want +got):\n%s", rule, diff)
	}
}

func TestCaseIsCheckedAgainNextSecondIfItMayHaveChangedHandsInThisOne(t *testing.T) {
	const half = time.Second / 2
	for _, c := range []struct {
		name           string
		entered, until time.Time
		spans          []attribution.Span
		want           bool
	}{
		{"an entry on the second", march(3, 9), march(3, 9), nil, true},
		{"an entry that has no span yet", march(3, 9), march(3, 9).Add(half), []attribution.Span{{Entry: 1}}, true},
		{"an entry that has its span", march(3, 9), march(3, 9).Add(half), []attribution.Span{{Entry: 2}}, false},
		{"an older entry", march(3, 9), march(3, 9).Add(time.Second), nil, false},
		{"an officer joins", march(3, 9), march(26, 9).Add(half), nil, true},
		{"leave begins", march(3, 9), march(24, 0), nil, true},
		{"leave ends", march(3, 9), march(25, 0), nil, true},
		{"any other midnight", march(3, 9), march(23, 0), nil, false},
	} {
		s := searchIn(t, "overdue", journal.Entry{}, journal.Entry{At: c.entered})
		s.Until, s.times.Spans = c.until, c.spans
		s.awaitNewSpan()

		var want time.Time
		if c.want {
			want = c.until.Truncate(time.Second).Add(time.Second)
		}
		wantEqual(t, c.name, s.next, want)
	}
}

func TestLimitOfOngoingPeriodSchedulesNextCheck(t *testing.T) {
	s := searchIn(t, "idle")
	s.wantsNext = true
	wantEqual(t, "expiry", s.expiry(workingDays(3), march(2, 8), &span{end: march(2, 9)}, nil), time.Time{})
	wantEqual(t, "next check", s.next, march(5, 17).Add(calendar.Tick))
}

func TestFindingCarriesItsThresholdsAndDatesFromWhenItBecameTrue(t *testing.T) {
	s := searchIn(t, "improper-supplement")
	s.indicator.Parameters = []indicator.Parameter{{Name: "allowed", Value: "1"}}
	s.add(march(4, 9), Finding{Evidence: []int64{3, 1, 3}, From: march(2, 8), To: march(3, 10)})
	wantEqual(t, "findings", s.found, []Finding{{
		Indicator: "improper-supplement", Family: Applicants, Parameters: s.indicator.Parameters,
		Seq: 3, Evidence: []int64{1, 3}, At: march(4, 9), Since: march(4, 9),
		From: march(2, 8), To: march(3, 10), Lost: 10 * time.Hour,
	}})
}

func TestGrowingPatternReplacesItsEarlierStagesAndKeepsTheirFirstDate(t *testing.T) {
	s := searchIn(t, "rallies", make([]journal.Entry, 6)...)
	other := Finding{Evidence: []int64{1, 2}, Since: march(2, 9)}
	s.found = []Finding{
		{Evidence: []int64{2, 3}, Since: march(4, 9)},
		other,
		{Evidence: []int64{3, 4}, Since: march(3, 9)},
		{Evidence: []int64{4, 6}, Since: march(5, 9)},
	}
	s.reportOngoing(&s.Entries[5], Finding{Evidence: []int64{4, 3, 2}})
	if len(s.found) != 2 {
		t.Fatalf("found %+v, want the other pattern and the whole of this one", s.found)
	}
	wantEqual(t, "the other pattern", s.found[0], other)
	wantEqual(t, "first date", s.found[1].Since, march(3, 9))
}

func TestWorkIsOwedOnlyOnOpenCaseThatWaitsForNobody(t *testing.T) {
	for _, c := range []struct {
		name  string
		state casefile.Case
		want  bool
	}{
		{"open", casefile.Case{Seq: 1}, true},
		{"not yet opened", casefile.Case{}, false},
		{"ended", casefile.Case{Seq: 2, Outcome: procedure.Done}, false},
		{"suspended", casefile.Case{Seq: 2, Suspension: journal.Suspension{Event: "rest"}}, false},
		{"waiting", casefile.Case{Seq: 2, Wait: procedure.WaitsForApplicant}, false},
	} {
		wantEqual(t, c.name, isWorkOwed(&c.state), c.want)
	}
}

// The period is Tuesday 3 March, which has 8 working hours.
func TestRunningTimeLeavesOutOnlyThePartOfPauseInsidePeriod(t *testing.T) {
	for _, c := range []struct {
		name  string
		pause calendar.Pause
		hours float64
	}{
		{"inside", calendar.Pause{From: march(3, 9), To: march(3, 11)}, 6},
		{"begun before", calendar.Pause{From: march(2, 9), To: march(3, 9)}, 7},
		{"ended afterwards", calendar.Pause{From: march(3, 14), To: march(5, 9)}, 5},
		{"not yet ended", calendar.Pause{From: march(3, 13)}, 4},
	} {
		got := runningTime(theWard().Hours, march(3, 8), march(3, 17), []calendar.Pause{c.pause})
		wantEqual(t, c.name, got.Hours(), c.hours)
	}
}

// The timer has the 40 hours from 2 to 6 March, so a tenth is left on Friday at 13:00.
func TestOnlyRunningTimerWithLittleTimeLeftIsNearlyOut(t *testing.T) {
	running := sla.Timer{Active: true, Started: march(2, 8), Due: march(6, 17)}
	stopped, paused := running, running
	stopped.Active = false
	paused.Pauses = []calendar.Pause{{From: march(6, 16)}}
	for _, c := range []struct {
		name  string
		timer sla.Timer
		at    time.Time
		want  bool
	}{
		{"more than a tenth left", running, march(6, 11), false},
		{"a tenth left", running, march(6, 13), true},
		{"stopped", stopped, march(6, 16), false},
		{"paused", paused, march(6, 16), false},
		{"no working time", sla.Timer{Active: true, Started: march(7, 8), Due: march(8, 17)}, march(8, 9), false},
	} {
		wantEqual(t, c.name, isNearlyOut(theWard().Hours, &c.timer, c.at, 10), c.want)
	}
}
