package finding

import (
	"slices"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/history"
	"github.com/motcua/motcua/engine/procedure"
)

// lateSupplement: the office asked the applicant for papers for the first time
// when the law no longer let it: what is missing is to be said within 3 working
// days of receipt (Decree 61/2018 art. 19.4). A case is received when it is
// opened; leaving it on the desk does not stop the time. Who had it longest
// until then answers. It cannot know a special law with another time: that is
// a parameter.
type lateSupplement struct{ within calendar.Limit }

func (d lateSupplement) find(s *search) {
	i := slices.IndexFunc(s.Entries, func(e history.Entry) bool { return e.RequestsSupplement() })
	if i <= 0 {
		return
	}
	e, received := &s.Entries[i], s.Case.Opened
	if due, _, err := s.Calendar.Due(d.within, received, nil); err == nil && e.EffectiveAt().After(due) {
		s.report(e, Finding{Cites: []int64{1}, From: received, Parties: []Party{s.longest(e, received, e.EffectiveAt(), nil)}})
	}
}

// supplementAtDeadline: a request for papers stopped or paused a clock that was
// nearly out, or past it: the restart of Decree 61/2018 art. 19.4 used to win
// time. It speaks of the time since receipt, which no restart takes back. It
// cannot know whether the paper could have been missed earlier; the 3 working
// days say that it could not.
type supplementAtDeadline struct{ left int }

func (d supplementAtDeadline) find(s *search) {
	for i := range s.Entries {
		e := &s.Entries[i]
		if !e.RequestsSupplement() || e.Outcome != "" {
			continue
		}
		for j := range e.TimerChanges {
			u := &e.TimerChanges[j]
			t := e.Before.Clock(u.Timer)
			if t == nil || u.Kind != casefile.TimerStop && u.Kind != casefile.TimerPause || !nearlyOut(e.DayCalendar, t, e.EffectiveAt(), d.left) {
				continue
			}
			s.report(e, Finding{Cites: []int64{1}, From: s.Case.Opened, Timer: u.Timer, Parties: []Party{s.longest(e, t.Started, e.EffectiveAt(), t.Pauses)}})
			break
		}
	}
}

// piecemealSupplement: a further request names a paper that could have been
// asked for at the first: all that is missing is to be said once, fully and
// exactly (Decree 61/2018 art. 11 and 15). Not so a paper asked for before, one
// that an answer brought, and any once an answer has changed a fact of the case.
// It cannot know a need that shows only inside a paper that was brought.
type piecemealSupplement struct{}

func (piecemealSupplement) find(s *search) {
	var first *history.Entry // request
	var known []string       // papers asked for since then, or brought by an answer
	for i := range s.Entries {
		e := &s.Entries[i]
		if e.RequestsSupplement() && first != nil {
			f := Finding{Cites: []int64{first.Seq}, From: first.EffectiveAt(), Parties: s.heldUntil(first.EffectiveAt(), e)}
			for _, paper := range e.Lacks {
				if !slices.Contains(known, paper) {
					f.Count++
				}
			}
			if f.Count > 0 {
				s.report(e, f)
			}
		}
		if e.RequestsSupplement() {
			if first == nil {
				first = e
			}
			known = append(known, e.Lacks...)
		}
		if first == nil || e.Before.Wait != procedure.WaitsForApplicant && e.Actor != casefile.Applicant && e.For != casefile.Applicant {
			continue
		}
		for _, d := range e.Documents {
			known = append(known, d.Name)
		}
		if slices.ContainsFunc(e.Data, func(d casefile.Datum) bool { return d.Commitment.IsZero() && d.Value != s.ValueBefore(d.Name, e.Seq) }) {
			return // a changed fact may call for any paper
		}
	}
}

// Decree 61/2018 art. 19.9: an office that will be late says so at least a day
// before, in writing, with the reason and a new date; once. None is owed for a
// limit so short that no whole day lay between its begin and its end.

// apologyBy is the close of the last day on which an apology for a clock that is
// due at an instant would be in time; zero when none is owed.
func apologyBy(cal *calendar.Calendar, t *casefile.Timer, due time.Time) time.Time {
	if due.IsZero() {
		return due
	}
	last, err := cal.BeforeDue(calendar.Limit{N: 1, Unit: calendar.WorkingDay}, due.Add(-calendar.Tick))
	if err != nil || cal.DateOf(last) <= cal.DateOf(t.Started) {
		return time.Time{}
	}
	return last
}

// lateApology: the apology came, but too late. Who had the case when it was due
// answers.
type lateApology struct{}

func (lateApology) find(s *search) {
	s.promises(func(e *history.Entry, u *casefile.TimerChange, _ *history.Entry) (f Finding, found bool) {
		if f.From = apologyBy(e.DayCalendar, e.Before.Clock(u.Timer), u.Due); u.Timely || f.From.IsZero() {
			return f, false
		}
		f.Parties = s.heldUntil(f.From, e)
		return f, true
	})
}

// secondApology: a date was promised, and then another one for the same run of
// the clock.
type secondApology struct{}

func (secondApology) find(s *search) {
	s.promises(func(e *history.Entry, u *casefile.TimerChange, last *history.Entry) (f Finding, found bool) {
		if !apologised(last, e.Before.Clock(u.Timer)) {
			return f, false
		}
		return Finding{Cites: []int64{last.Seq}, From: last.EffectiveAt(), Parties: []Party{holder(Held, e)}}, true
	})
}

// promises looks at each date that was promised, with the last apology before it,
// and reports at most one finding for an entry.
func (s *search) promises(look func(e *history.Entry, u *casefile.TimerChange, last *history.Entry) (f Finding, found bool)) {
	for i := range s.Entries {
		e := &s.Entries[i]
		for j := range e.TimerChanges {
			u := &e.TimerChanges[j]
			if u.Kind != casefile.TimerPromise {
				continue
			}
			if f, found := look(e, u, s.apology(e)); found {
				f.Timer = u.Timer
				s.report(e, f)
				break
			}
		}
	}
}

// apology is the last one before an entry, or nil.
func (s *search) apology(before *history.Entry) *history.Entry {
	for i := before.Seq - 2; i >= 0; i-- {
		if e := &s.Entries[i]; slices.Contains(e.Issued, procedure.Apology) {
			return e
		}
	}
	return nil
}

// apologised reports whether the last apology was given in a clock's present run.
func apologised(last *history.Entry, t *casefile.Timer) bool {
	return last != nil && !last.EffectiveAt().Before(t.Started)
}

// missingApology: a clock ran out in silence, where the procedure offered an
// apology to the holder.
type missingApology struct{}

func (missingApology) find(s *search) {
	for i := range s.Entries {
		e := &s.Entries[i]
		if e.Kind != casefile.Expired || e.Refuted || e.Deadline.Timer == procedure.VisitClock {
			continue
		}
		t := e.Before.Clock(e.Deadline.Timer)
		by := apologyBy(e.DayCalendar, t, e.Deadline.Due)
		if !by.IsZero() && !apologised(s.apology(e), t) && offers(s.Machine.State(e.Before.State), procedure.Apology) {
			s.report(e, Finding{From: by, To: e.Deadline.Due, Timer: e.Deadline.Timer, Parties: s.heldUntil(by, e)})
		}
	}
}

// offers reports whether a person can issue a slip in a state.
func offers(state *procedure.State, slip procedure.IssuedDocument) bool {
	return slices.ContainsFunc(state.Moves, func(m *procedure.Move) bool {
		return !m.Automatic() && (slices.Contains(m.Issues, slip) ||
			slices.ContainsFunc(m.Branches, func(b procedure.Branch) bool { return slices.Contains(b.Issues, slip) }))
	})
}

// misdated: an officer wrote a date of receipt that lies further from the
// opening of the case than a limit allows. Clocks run from the opening,
// whatever is written. Who wrote it answers; what is lost is the working time
// between the two dates.
//
// Before the opening (backdated), the dossier lay about for a time that no
// clock has counted; after it (postdated), the result was promised later than
// the law gives. A working day either way is lawful: what comes as the desk
// closes, or on a closed day, is entered on the next open one, and what comes
// after the cut-off is received on the next. So is the date of an earlier case
// that this one follows, and that of papers the applicant was asked for. A date
// that was corrected is no longer spoken of.
//
// A procedure without that field, or where it is no date or instant, is not
// measured. It cannot know why a dossier was entered late: a system may have
// been down for days.
type misdated struct {
	field string
	apart calendar.Limit
	after bool // the opening; else before it
}

func (d misdated) find(s *search) {
	for _, e := range slices.Backward(s.Entries) {
		i := slices.IndexFunc(e.Data, func(g casefile.Datum) bool { return g.Name == d.field })
		if i < 0 || e.Kind == casefile.RefusedByPolicy || e.Data[i].Value == s.ValueBefore(d.field, e.Seq) {
			continue
		}
		if f, wrong := d.compare(s, &e, e.Data[i].Value); wrong && e.ByOfficer() {
			f.Parties = []Party{s.writer(&e)}
			s.report(&e, f)
		}
		return
	}
}

// compare holds a date of receipt against the opening of the case.
func (d misdated) compare(s *search, e *history.Entry, written procedure.Value) (f Finding, wrong bool) {
	date, ok := s.dateOf(written)
	if !ok {
		return f, false
	}
	// Papers were received from the opening of the case on, or of the first that it
	// follows; until now, once the applicant was asked for some.
	f.From, f.To = s.endOf(date), s.Case.Received()
	if d.after {
		f.From, f.To = s.Case.Opened, f.From
		if slices.ContainsFunc(s.Entries[:e.Seq-1], func(x history.Entry) bool { return x.RequestsSupplement() }) {
			f.From = e.EffectiveAt()
		}
	}
	from, to := s.Calendar.DateOf(f.From), s.Calendar.DateOf(f.To)
	if from >= to {
		return f, false
	}
	f.Lost = s.Calendar.Between(s.endOf(from), s.endOf(to))
	full, _, err := s.Calendar.Due(d.apart, f.From, nil)
	return f, err == nil && s.Calendar.DateOf(full.Add(-calendar.Tick)) < to
}

// dateOf is the date that a value says, the calendar's first or last for one
// beyond it; false when it says none.
func (s *search) dateOf(v procedure.Value) (d calendar.Date, ok bool) {
	switch v.Type {
	case procedure.Date:
		d, _ = calendar.ParseDate(v.Text)
	case procedure.Instant:
		d = s.Calendar.DateOf(v.Time)
	default:
		return d, false
	}
	valid := s.Calendar.Data()
	return min(max(d, valid.From), valid.To), true
}

// endOf is the last instant of a date.
func (s *search) endOf(d calendar.Date) time.Time {
	year, month, day := d.Civil()
	return time.Date(year, month, day+1, 0, -int(s.Calendar.Offset()), 0, 0, time.UTC).Add(-calendar.Tick)
}

// writer is the officer who made an entry, in the unit for which they may; the
// holder's, if the move is theirs.
func (s *search) writer(e *history.Entry) Party {
	p := Party{Part: Held, Unit: e.Before.Holder.Unit, Officer: e.Actor}
	if e.Move == nil || slices.Contains(e.Move.By, procedure.ByHolder) {
		return p
	}
	view := s.Register.Organisation().At(e.At)
	for _, role := range e.Move.By {
		for _, unit := range view.BoundUnits(s.Machine.Name, role) {
			if view.HasRole(e.Actor, unit, role) || view.HasRole(e.For, unit, role) {
				p.Unit = unit
				return p
			}
		}
	}
	return p
}

// refiled: a case was withdrawn or refused when its time was nearly out, and
// filed again soon, so that the clock began anew. Who had it last answers. It
// speaks of the time since the first receipt. A file given back early costs
// nobody a clock. It cannot know whether the papers are the same, nor who wished
// the withdrawal.
type refiled struct {
	within calendar.Limit
	left   int
}

func (d refiled) find(s *search) {
	b := s.follows(d.within)
	if b == nil || b.Outcome != procedure.Withdrawn && b.Outcome != procedure.Refused || b.Due.IsZero() {
		return
	}
	if cal := s.Entries[0].DayCalendar; spent(cal.Between(b.Ended, b.Due), cal.Between(b.Since, b.Due), d.left) {
		s.report(&s.Entries[0], Finding{From: b.FirstOpened, Parties: lastOf(b)})
	}
}

// mutualRefusal: two offices refused one matter, one after the other, each soon
// after it came: either says that it is the other's, and nobody has it. A file
// that one office refuses twice wants something; that is no matter of whose it
// is. It cannot know the grounds: two refusals may both be lawful.
type mutualRefusal struct{ within calendar.Limit }

func (d mutualRefusal) find(s *search) {
	e, b := s.FinalEntry(), &s.Case.Predecessor
	if e == nil || !turnsAway(e.Outcome) || !turnsAway(b.Outcome) || b.Unit == "" || b.Unit == e.Before.Holder.Unit {
		return
	}
	if within(e.DayCalendar, d.within, b.FirstOpened, b.Ended) && within(e.DayCalendar, d.within, s.Case.Opened, e.EffectiveAt()) {
		s.report(e, Finding{From: b.FirstOpened, Parties: []Party{{Part: Returned, Unit: b.Unit, Officer: b.Officer}, holder(Returned, e)}})
	}
}

// turnsAway reports whether an outcome sends the applicant elsewhere.
func turnsAway(o procedure.Outcome) bool { return o == procedure.Refused || o == procedure.Transferred }

// reopened: a case came to its result, and soon somebody opened another of the
// same procedure to go on with it: the result was none. An appeal is another
// procedure. It cannot know whose fault the new work is.
type reopened struct{ within calendar.Limit }

func (d reopened) find(s *search) {
	if b := s.follows(d.within); b != nil && b.Outcome == procedure.Done {
		s.report(&s.Entries[0], Finding{From: b.Ended, Parties: lastOf(b)})
	}
}

// follows is the case of the same procedure that this one follows, if it ended no
// longer ago than a limit.
func (s *search) follows(within calendar.Limit) *casefile.Predecessor {
	b, e := &s.Case.Predecessor, &s.Entries[0]
	if b.Ended.IsZero() {
		return nil
	}
	if until, _, err := e.DayCalendar.Due(within, b.Ended, nil); err != nil || e.EffectiveAt().After(until) {
		return nil
	}
	return b
}

// lastOf is who had an earlier case last while an office had to work.
func lastOf(b *casefile.Predecessor) []Party {
	return []Party{{Part: Held, Unit: b.Unit, Officer: b.Officer}}
}
