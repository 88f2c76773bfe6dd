package finding

import (
	"slices"
	"testing"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/history"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/procedure"
)

func TestSurveyCountsInSecondPassOnlyForPastPeriodOrOneProcedure(t *testing.T) {
	to := march(13, 17)
	wantEqual(t, "until now", (&Survey{To: to, Now: to}).readsTwice(), false)
	wantEqual(t, "a past period", (&Survey{To: to, Now: march(16, 8)}).readsTwice(), true)
	wantEqual(t, "one procedure", (&Survey{To: to, Procedure: "permit"}).readsTwice(), true)
}

func TestSurveyOfUnitSelectsCaseThatReachedItByEndOfPeriod(t *testing.T) {
	h := searchIn(t, "").History // it reached land on 2 March at 08:00
	wantEqual(t, "at the end", (&Survey{Unit: "land", To: march(2, 8)}).selects(h), true)
	wantEqual(t, "after the end", (&Survey{Unit: "land", To: march(2, 7)}).selects(h), false)
}

func TestSurveyIgnoresEntriesOfCasesThatItFiltersOut(t *testing.T) {
	s := Survey{Procedure: "permit"}
	s.noteWithoutHistory("c", &journal.Entry{Opening: &journal.Opening{Follows: "withdrawn"}})
	s.noteWithoutHistory("c", &journal.Entry{Kind: journal.Answered})
	wantEqual(t, "a withdrawn case that is filed again counts as replaced", s.replaced["withdrawn"], false)
	if h, err := s.historyOf("c", &journal.Entry{Migration: &journal.Migration{}}); h != nil || err != nil {
		t.Errorf("history of a migrated case = %v, %v; want none", h, err)
	}
}

// observedCase is like caseAtLand, but gives the case the ID "c" in the district "d1".
func observedCase(t *testing.T) *History {
	t.Helper()
	h := caseAtLand(t)
	h.Case.ID, h.Case.District = "c", "d1"
	return h
}

func TestSurveyQueuesCaseForReleaseOnlyIfItEndedByItself(t *testing.T) {
	for _, c := range []struct {
		name, actor string
		outcome     procedure.Outcome
		want        int
	}{
		{"it goes on", "lea", "", 0},
		{"it is granted", "lea", procedure.Done, 1},
		{"its parent closes it", journal.Parent, procedure.Withdrawn, 0},
	} {
		s := Survey{ConfigLog: theWard()}
		e := journal.Entry{Seq: 2, At: march(3, 9), Kind: journal.Moved, To: "next", Actor: c.actor, Outcome: c.outcome}
		if err := s.appendEntry("c", observedCase(t), &e); err != nil {
			t.Fatal(err)
		}
		wantEqual(t, c.name, len(s.ended), c.want)
	}
}

// A full page of cases could be reopened until 13 March at 17:00. The rows vary the first of them.
func TestSurveyReleasesEndedCaseOnlyWhenItCanNoLongerChange(t *testing.T) {
	safe := march(13, 17).Add(history.LogSkew + time.Second)
	for _, c := range []struct {
		name    string
		now     time.Time
		change  func(*Survey, *History)
		isKept  bool
		waiting int
	}{
		{"ended for good", safe, func(*Survey, *History) {}, false, 0},
		{"a reopening may yet be logged", safe.Add(-time.Second), func(*Survey, *History) {}, true, surveyPage},
		{"later entries cannot be read", safe, func(s *Survey, _ *History) { s.ReadAhead = nil }, true, surveyPage},
		{"open again", safe, func(_ *Survey, h *History) { h.Case.Outcome = "" }, true, 0},
		{"reopened and ended anew", safe, func(_ *Survey, h *History) { h.Entries[0].Outcome = "" }, true, 0},
		{
			"a correction is pending",
			safe, func(_ *Survey, h *History) { h.Case.Pending = &casefile.PendingCorrection{} }, true, 0,
		},
	} {
		h := observedCase(t)
		h.Case.Outcome, h.Entries[0].Outcome, h.Case.Calendar = procedure.Done, procedure.Done, h.Calendar.Version()
		s := Survey{
			ConfigLog: theWard(), Procedure: "permit", open: map[string]*History{"c": h},
			ended: slices.Repeat([]endedCase{{seq: 1, until: march(13, 17)}}, surveyPage),
			ReadAhead: func(page []*History) ([][]*journal.Entry, error) {
				return make([][]*journal.Entry, len(page)), nil
			},
		}
		s.ended[0].id = "c"
		c.change(&s, h)
		if err := s.finishEnded(c.now); err != nil {
			t.Fatal(err)
		}
		wantEqual(t, c.name+": is kept", s.open["c"] != nil, c.isKept)
		wantEqual(t, c.name+": cases awaiting release", len(s.ended), c.waiting)
	}
}

func TestReleasedCaseGetsRestOfPeriodsEntriesAndLaterRulings(t *testing.T) {
	ahead := []*journal.Entry{
		{Seq: 2, At: march(13, 17), Kind: journal.Moved, To: "next"},
		{Seq: 3, At: march(16, 9), Kind: journal.Noted},
		{Seq: 4, At: march(17, 9), Kind: journal.Ruled},
	}
	s := Survey{To: march(13, 17), later: map[string][]*journal.Entry{}}
	s.ReadAhead = func([]*History) ([][]*journal.Entry, error) { return [][]*journal.Entry{ahead}, nil }
	h := observedCase(t)
	if err := s.addEntriesAhead([]*History{h}); err != nil {
		t.Fatal(err)
	}
	if len(h.Entries) != 2 || !slices.Equal(s.later["c"], ahead[2:]) {
		t.Errorf("%d entries and %d in hindsight, want 2 and the ruling", len(h.Entries), len(s.later["c"]))
	}
}

func TestFinishSortsResultsAndDropsThoseOutsideSurveyOrTakenOverByReplacement(t *testing.T) {
	inCase := func(id string, day int, untilReplaced bool) CaseFinding {
		return CaseFinding{Case: id, Finding: Finding{At: march(day, 9), UntilReplaced: untilReplaced}}
	}
	ofUnit := func(unit string, day int) OfficeFinding { return OfficeFinding{Unit: unit, At: march(day, 9)} }
	s := Survey{
		From: march(9, 9), Unit: "land", replaced: map[string]bool{"replaced": true},
		Breakdowns: []Breakdown{{Case: "b"}, {Case: "a"}},
		Cases: []CaseFinding{
			inCase("replaced", 12, false), inCase("voided", 11, true), inCase("replaced", 10, true),
		},
		pending: slices.Repeat([]pendingFinding{{found: []Finding{{}}}}, 3),
		office: &officeScan{found: []OfficeFinding{
			ofUnit("land", 12), ofUnit("land", 9), ofUnit("land", 6), ofUnit("works", 10),
		}},
	}
	for range 2 { // a further log that is empty changes nothing
		if err := s.Finish(); err != nil {
			t.Fatal(err)
		}
		wantEqual(t, "on cases", s.Cases, []CaseFinding{inCase("voided", 11, true), inCase("replaced", 12, false)})
		wantEqual(t, "on offices", s.Offices, []OfficeFinding{ofUnit("land", 9), ofUnit("land", 12)})
		wantEqual(t, "breakdowns", s.Breakdowns, []Breakdown{{Case: "a"}, {Case: "b"}})
	}
}

// A scan of the first quarter is under way.
func TestOfficeScanRestartsWithEachQuarterAndIndicatorSet(t *testing.T) {
	first, other, newYear := setOf(t), setOf(t), time.Date(2026, 1, 1, -7, 0, 0, 0, time.UTC)
	for _, c := range []struct {
		name             string
		at               time.Time
		kind             journal.Kind
		set              *IndicatorSet
		isRead, restarts bool
	}{
		{"the last moment of the quarter before", newYear.Add(-calendar.Tick), journal.Moved, first, false, false},
		{"the first moment of the quarter", newYear, journal.Moved, first, true, false},
		{"the first moment of the next", march(31, 24), journal.Moved, first, true, true},
		{"another indicator set", march(9, 9), journal.Moved, other, true, true},
		{"an answer to a finding", march(9, 9), journal.Answered, first, false, false},
	} {
		log := theWard()
		log.Indicators = c.set
		scan := newOfficeScan(first, log.Hours, march(2, 8))
		s := Survey{ConfigLog: log, office: scan}
		s.scanOffices(observedCase(t), &journal.Entry{At: c.at, Kind: c.kind})
		wantEqual(t, c.name+": is read", s.office.entry != nil, c.isRead)
		wantEqual(t, c.name+": starts a new scan", s.office != scan && s.office.district == "d1", c.restarts)
	}
}
