package decider

import (
	"errors"
	"testing"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/journal"
)

// For the notation of times and commands, see world_test.go.

// correction is the Calendars of a district that has just replaced its calendar.
type correction struct{ old, corrected *calendar.Calendar }

func (c correction) CalendarAt(time.Time) *calendar.Calendar { return c.corrected }
func (c correction) Calendar(string) *calendar.Calendar      { return c.old }

// correct records a calendar with the given closures, in force from when, and sweeps the case.
func (w *world) correct(tb testing.TB, when string, closed ...string) {
	tb.Helper()
	org, err := w.org.With(w.org.Latest().Position()+1, at(when).Add(-calendar.Tick), calendar.Vietnam.Zone(), nil)
	if err != nil {
		tb.Fatal(err)
	}
	calendars := correction{w.cal, weekdays(tb, closed...)}
	w.org, w.cal = org, calendars.corrected
	if err := DecideIn(w.m, calendars, w.org, w.c, nil, at(when), &w.buf); err != nil {
		tb.Fatal(err)
	}
	w.applyEntries(tb)
}

func TestAddingDayOffToCalendarPostponesDueDatesOfOpenCase(t *testing.T) {
	w := opened(t, "floors=3")
	w.correct(t, "2026-03-02 12:00", "2026-03-03")
	e := w.journal[len(w.journal)-1]
	if e.Kind != journal.Recomputed || e.Calendar != w.cal.Version() || w.c.Calendar != w.cal.Version() {
		t.Fatalf("after the correction: last entry %+v, case on calendar %v; want recomputed, both on %v", e, w.c.Calendar, w.cal.Version())
	}
	w.due(t, "legal", "2026-03-17 17:00")
	w.due(t, "visit", "2026-03-05 09:00")
	for _, u := range e.TimerChanges {
		if u.Timer == "legal" && (!u.OldDue.Equal(at("2026-03-16 17:00")) || !u.FirstDue.Equal(at("2026-03-17 17:00"))) {
			t.Errorf("change of the legal timer = %+v; want old due 2026-03-16 17:00, first due 2026-03-17 17:00", u)
		}
	}
	if !w.buf.Wake.Equal(at("2026-03-04 16:00")) {
		t.Errorf("wakes at %v", w.buf.Wake.In(local))
	}
	before := len(w.journal)
	w.correct(t, "2026-03-02 12:00", "2026-03-03")
	if len(w.journal) != before {
		t.Error("the same calendar is recomputed twice")
	}
	if !w.buf.Wake.Equal(at("2026-03-04 16:00")) {
		t.Errorf("wakes at %v", w.buf.Wake.In(local))
	}
	// An ended case has no due dates left to recalculate, and accepts any calendar.
	w.do(t, "2026-03-02 13:00", "applicant withdraw")
	w.cal = weekdays(t)
	w.refused(t, "2026-03-02 14:00", "han checked", casefile.CodeClosed)
}

func TestCalendarCorrectionRetractsExpiryThatNoLongerHolds(t *testing.T) {
	w := opened(t, "floors=3")
	w.correct(t, "2026-03-04 12:00", "2026-03-03")
	if w.kinds(3) != "expired recomputed lifted" || w.c.StepTimer.Expired {
		t.Fatalf("after the correction: entries %q, visit expired %v; want expired recomputed lifted, false", w.kinds(3), w.c.StepTimer.Expired)
	}
	w.due(t, "visit", "2026-03-05 09:00")
	w.sweep(t, "2026-03-05 12:00")
	if w.kinds(1) != "expired" {
		t.Errorf("entries after the new due date = %q; want expired last", w.kinds(2))
	}
}

func TestCalendarCorrectionRecordsTimerExpiryAgainIfNewDueDateHasAlsoPassed(t *testing.T) {
	w := opened(t, "floors=3")
	w.correct(t, "2026-03-05 12:00", "2026-03-03")
	e := w.journal[len(w.journal)-1]
	if w.kinds(3) != "recomputed lifted expired" || !e.Deadline.Due.Equal(at("2026-03-05 09:00")) || !e.At.Equal(at("2026-03-05 12:00")) {
		t.Errorf("after the correction: entries %q, the last %+v; want recomputed lifted expired, due 2026-03-05 09:00 and recorded at 12:00", w.kinds(3), e)
	}
}

func TestCalendarCorrectionToEarlierDueDateKeepsExpiry(t *testing.T) {
	w := newWorld(t, "permit")
	w.cal = weekdays(t, "2026-03-03")
	w.do(t, "2026-03-02 09:00", "applicant open application owner_name=An unit=north floors=3")
	w.correct(t, "2026-03-05 12:00")
	if w.kinds(2) != "expired recomputed" || !w.c.StepTimer.Expired {
		t.Errorf("after the correction: entries %q, visit expired %v; want expired recomputed, true", w.kinds(2), w.c.StepTimer.Expired)
	}
	w.due(t, "visit", "2026-03-04 09:00")
}

func TestCommandIsRejectedIfCalendarVersionDiffersFromOneRecordedInCase(t *testing.T) {
	w := opened(t, "floors=3")
	w.cal = weekdays(t, "2026-03-03")
	if err := w.send(t, w.cmd("han checked"), at("2026-03-02 10:00")); !errors.Is(err, errCalendar) {
		t.Errorf("checked with another calendar = %v; want errCalendar", err)
	}
	// A command cannot introduce a corrected calendar, because that could hide an expiry.
	if err := w.send(t, &Command{Event: journal.EventRecompute}, at("2026-03-05 10:00")); !errors.Is(err, errCalendar) {
		t.Errorf("recompute with another calendar = %v; want errCalendar", err)
	}
}
