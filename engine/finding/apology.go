package finding

import (
	"slices"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/history"
	"github.com/motcua/motcua/engine/procedure"
)

// missingApology finds a delay that was not announced as the law requires. Under Decree 61/2018 art. 19.9, an office
// that will be late must apologise in writing at least a day before, with the reason and a new date, and may do so only
// once. No apology is owed for a limit so short that no whole day lies between its start and end. All apologies of a
// case are one episode.
type missingApology struct{}

// The conditions of missingApology.
var (
	apologyOmitted     = i18n.T("«{timer}» ran out on {to} without an apology or a new date, which {holder} had to send by {from}")
	apologyRepeated    = i18n.T("The applicant was promised a new date on {from}, and {holder} promised another on {to}; the law allows only one")
	apologyLate        = i18n.T("{holder} had to send an apology with a new date by {from}, but it was sent on {to}")
	apologiesBySeveral = i18n.T("Between {from} and {to}, the applicant did not get one timely apology with a new date that was kept; {holder} each had a part in that")
)

func (d missingApology) find(s *search) {
	for i := range s.Entries {
		d.findOmitted(s, &s.Entries[i])
	}
	s.eachPromise(d.findRepeated)
	s.eachPromise(d.findLate)
	s.mergeEpisode(apologiesBySeveral)
}

// findOmitted finds a clock that ran out without an apology although the procedure let the holder issue one. Nobody
// could issue one for a case that was not entered yet when it was owed.
func (missingApology) findOmitted(s *search, e *history.Entry) {
	if e.Kind != casefile.Expired || e.Refuted || e.Deadline.Timer == procedure.VisitClock {
		return
	}
	expiry := s.Expiry(e)
	t := e.Before.Clock(e.Deadline.Timer)
	if hasApologised(s.lastApology(expiry), t) || !couldApologise(expiry) {
		return
	}
	cal, due := s.correctedDue(e, t.Name, e.Deadline.Due)
	by := apologyDeadline(cal, t, due)
	if p, ok := s.owedApology(t.Name, by, expiry); ok {
		s.report(e, Finding{Condition: apologyOmitted, From: by, To: due, Timer: t.Name, Parties: []Party{p}})
	}
}

// findRepeated finds a second promised date within one run of a clock.
func (missingApology) findRepeated(s *search, e *history.Entry, u *casefile.TimerChange) {
	last := s.lastApology(e)
	if hasApologised(last, e.Before.Clock(u.Timer)) {
		s.report(e, Finding{Condition: apologyRepeated, Cites: []int64{last.Seq}, From: last.EffectiveAt(), Timer: u.Timer, Parties: []Party{s.actor(e)}})
	}
}

// findLate finds a first apology that came too late. Whoever owed it is answerable, and not whoever made up for that.
func (missingApology) findLate(s *search, e *history.Entry, u *casefile.TimerChange) {
	t := e.Before.Clock(u.Timer)
	if u.Timely || hasApologised(s.lastApology(e), t) {
		return
	}
	cal, due := s.correctedDue(e, u.Timer, u.Due)
	if cal.DateOf(e.At) < cal.DueDate(due) {
		return
	}
	by := apologyDeadline(cal, t, due)
	if p, ok := s.owedApology(u.Timer, by, e); ok {
		s.report(e, Finding{Condition: apologyLate, From: by, Timer: u.Timer, Parties: []Party{p}})
	}
}

// correctedDue returns the due date that a clock had at an entry, as postponed by the closures that were entered since,
// and the calendar that gave it.
func (s *search) correctedDue(e *history.Entry, clock string, due time.Time) (*calendar.Calendar, time.Time) {
	cal := e.DayCalendar
	for _, later := range s.Entries[e.Seq:] {
		for i := range later.TimerChanges {
			u := &later.TimerChanges[i]
			if later.Kind == casefile.Recomputed && u.Timer == clock && u.OldDue.Equal(due) && u.Due.After(due) {
				cal = later.DayCalendar
				due = u.Due
			}
		}
	}
	for _, r := range s.Recounts { // a survey also knows of closures that were entered after its period
		if r.Entry.At.After(s.Until) && r.Timer == clock && r.OldDue.Equal(due) {
			cal = s.Register.Calendar(r.Entry.Calendar)
			due = r.Due
		}
	}
	return cal, due
}

// eachPromise calls look for each promised date.
func (s *search) eachPromise(look func(*search, *history.Entry, *casefile.TimerChange)) {
	for i := range s.Entries {
		e := &s.Entries[i]
		for j := range e.TimerChanges {
			if u := &e.TimerChanges[j]; u.Kind == casefile.TimerPromise {
				look(s, e, u)
			}
		}
	}
}

// owedApology returns who had to apologise for a clock by a deadline before e, and whether anybody had to. That is
// whoever could have done so for longest on the last day or, if no holder owed work then, the holder at the deadline.
// While the case had ended by mistake, it is whoever is charged with that time. An absent officer is not named.
func (s *search) owedApology(clock string, by time.Time, e *history.Entry) (Party, bool) {
	t := e.Before.Clock(clock)
	if s.hasApologisedBeforeVoid(t) {
		return Party{}, false
	}
	if !by.After(s.Case.Opened) {
		return s.owedApologyBeforeVoid(t, by)
	}
	if s.wasShortened(clock, by, e) {
		return Party{}, false
	}
	next := e // the first entry after the deadline
	for i := e.Seq - 2; i > 0; i-- {
		x := &s.Entries[i]
		isInGap := x.Gap.From.Before(by) && by.Before(x.Gap.To)
		if isInGap && x.HasGapAtOtherDesk() {
			return Party{}, false
		}
		if isInGap && !x.Gap.Holder.IsZero() {
			return gapHolder(x), x.Gap.Wait == ""
		}
		if !x.EffectiveAt().Before(by) {
			next = x
		}
	}
	if steps := s.timeToApologise(by); len(steps) > 0 {
		return longestUnit(steps).party(), true
	}
	if !couldApologise(next) {
		return Party{}, false
	}
	p := holder(Held, next)
	if len(s.Register.Organisation().Absences(p.Officer, by.Add(-time.Minute), by)) > 0 {
		p.Officer = ""
	}
	return p, p.Unit != ""
}

// timeToApologise returns the time that holders spent, on the day of a deadline, in steps that let them apologise.
func (s *search) timeToApologise(by time.Time) []*stepTime {
	able := slices.DeleteFunc(s.stints(), func(x stint) bool {
		return x.debt != owedByHolder || int(x.seq) == len(s.Entries) || !couldApologise(&s.Entries[x.seq])
	})
	day := s.Calendar.DateOf(by.Add(-calendar.Tick))
	return s.timeUsed(able, s.Calendar.Midnight(day), by, nil)
}

// couldApologise reports whether the procedure offered an apology just before an entry.
func couldApologise(e *history.Entry) bool {
	state := e.Machine.State(e.Before.State)
	return state != nil && offers(state, procedure.Apology)
}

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

// offers reports whether a person can issue the document in a state.
func offers(state *procedure.State, slip procedure.IssuedDocument) bool {
	return slices.ContainsFunc(state.Moves, func(m *procedure.Move) bool {
		return !m.Automatic() && (slices.Contains(m.Issues, slip) ||
			slices.ContainsFunc(m.Branches, func(b procedure.Branch) bool { return slices.Contains(b.Issues, slip) }))
	})
}
