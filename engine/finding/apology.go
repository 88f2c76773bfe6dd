package finding

import (
	"slices"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/internal/history"
	"github.com/motcua/motcua/engine/procedure"
)

// Under Decree 61/2018 art. 19.9, an office that will be late must apologise in writing
// at least a day before, with the reason and a new date, and may do so only once. No
// apology is owed for a limit so short that no whole day lies between its start and end.

// apologyDeadline returns the close of the last day on which an apology for a clock with
// that due is in time. It is zero if no apology is owed.
func apologyDeadline(cal *calendar.Calendar, t *casefile.Timer, due time.Time) time.Time {
	if due.IsZero() {
		return due
	}
	last, err := cal.BeforeDue(calendar.Limit{N: 1, Unit: calendar.WorkingDay}, due.Add(-calendar.Tick))
	if err != nil || cal.DateOf(last) <= cal.DateOf(t.Started) {
		return time.Time{}
	}
	return last
}

// wasShortened reports whether a migration brought the due of a clock forward between an instant and an
// entry. At that instant nobody knew that an apology was owed.
func (s *search) wasShortened(clock string, since time.Time, e *history.Entry) bool {
	return slices.ContainsFunc(s.Entries[:e.Seq-1], func(x history.Entry) bool {
		return x.Kind == casefile.Migrated && x.At.After(since) &&
			slices.ContainsFunc(x.TimerChanges, func(u casefile.TimerChange) bool { return u.Timer == clock && u.Due.Before(u.OldDue) })
	})
}

// lateApology finds an apology that came too late. The unit that held the case at the
// apology's deadline is answerable.
type lateApology struct{}

func (lateApology) find(s *search) {
	s.eachPromise(func(e *history.Entry, u *casefile.TimerChange, _ *history.Entry) (f Finding, found bool) {
		if f.From = apologyDeadline(e.DayCalendar, e.Before.Clock(u.Timer), u.Due); u.Timely || f.From.IsZero() || s.wasShortened(u.Timer, f.From, e) {
			return f, false
		}
		f.Parties = s.holderUntil(f.From, e)
		return f, true
	})
}

// secondApology finds a second promised date within one run of a clock.
type secondApology struct{}

func (secondApology) find(s *search) {
	s.eachPromise(func(e *history.Entry, u *casefile.TimerChange, last *history.Entry) (f Finding, found bool) {
		if !hasApologised(last, e.Before.Clock(u.Timer)) {
			return f, false
		}
		return Finding{Cites: []int64{last.Seq}, From: last.EffectiveAt(), Parties: []Party{holder(Held, e)}}, true
	})
}

// eachPromise calls look for each promised date, with the last apology before it, and
// reports at most one finding for an entry.
func (s *search) eachPromise(look func(e *history.Entry, u *casefile.TimerChange, last *history.Entry) (f Finding, found bool)) {
	for e := range s.reportable() {
		for j := range e.TimerChanges {
			u := &e.TimerChanges[j]
			if u.Kind != casefile.TimerPromise {
				continue
			}
			if f, found := look(e, u, s.lastApology(e)); found {
				f.Timer = u.Timer
				s.report(e, f)
				break
			}
		}
	}
}

// lastApology returns the last apology before an entry, or nil.
func (s *search) lastApology(before *history.Entry) *history.Entry {
	for i := before.Seq - 2; i >= 0; i-- {
		if e := &s.Entries[i]; slices.Contains(e.Issued, procedure.Apology) {
			return e
		}
	}
	return nil
}

// hasApologised reports whether the last apology was given in a clock's current run.
func hasApologised(last *history.Entry, t *casefile.Timer) bool {
	return last != nil && !last.EffectiveAt().Before(t.Started)
}

// missingApology finds a clock that ran out without an apology although the procedure
// let the holder issue one. Nobody could issue one for a case that was not entered yet when it was owed.
type missingApology struct{}

func (missingApology) find(s *search) {
	for e := range s.reportable() {
		if e.Kind != casefile.Expired || e.Refuted || e.Deadline.Timer == procedure.VisitClock {
			continue
		}
		t := e.Before.Clock(e.Deadline.Timer)
		by := apologyDeadline(e.DayCalendar, t, e.Deadline.Due)
		if by.After(s.Case.Opened) && !s.wasShortened(t.Name, by, e) && !hasApologised(s.lastApology(e), t) &&
			offers(e.Machine.State(e.Before.State), procedure.Apology) {
			s.report(e, Finding{From: by, To: e.Deadline.Due, Timer: e.Deadline.Timer, Parties: s.holderUntil(by, e)})
		}
	}
}

// offers reports whether a person can issue the document in a state.
func offers(state *procedure.State, slip procedure.IssuedDocument) bool {
	return slices.ContainsFunc(state.Moves, func(m *procedure.Move) bool {
		return !m.Automatic() && (slices.Contains(m.Issues, slip) ||
			slices.ContainsFunc(m.Branches, func(b procedure.Branch) bool { return slices.Contains(b.Issues, slip) }))
	})
}
