package finding

import (
	"slices"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/finding/indicator"
	"github.com/motcua/motcua/engine/history"
	"github.com/motcua/motcua/engine/procedure"
)

// overdue: a time limit ran out. One of a visit speaks of the step, one of a
// clock of the whole case.
//
// Who answers for a step is who had it for most of its time. For a case it is
// who ran over the limit of a step by most since the clock began, not whoever
// had the bad luck to hold it in the end; if all kept to theirs, nobody does.
// What is lost is the time beyond that step's limit. Time after due is charged to
// the holders of each moment by casefile.Ledger, and is no finding. It cannot know
// an objective cause.
type overdue struct{ step bool }

func (d overdue) find(s *search) {
	for i := range s.Entries {
		e := &s.Entries[i]
		if !e.IsOverdue() || d.step != (e.Deadline.Timer == procedure.VisitClock) || d.step && s.vacant(&e.Before.Holder, e.Deadline.Due) {
			continue
		}
		f := Finding{From: e.Deadline.Due, To: e.Deadline.Due, Timer: e.Deadline.Timer}
		if d.step {
			f.Parties = []Party{s.slow(e)}
		} else {
			f.From, f.Lost, f.Cites, f.Parties = s.behind(e, e.Before.Clock(e.Deadline.Timer).Started, e.Deadline.Due)
		}
		if len(f.Parties) == 0 {
			continue // it lay where nobody could act
		}
		s.report(e, f)
	}
}

// slow is who answers for a step that ran over its limit.
func (s *search) slow(e *history.Entry) Party {
	v := &e.Before.Visit
	return s.longest(e, v.Started, e.Deadline.Due, v.Pauses)
}

// over are the steps that ran over their limits in [since, until], by the entries
// that say so, but for those that nobody could have done.
func (s *search) over(since, until time.Time) (steps []*history.Entry) {
	for i := range s.Entries {
		if e := &s.Entries[i]; e.IsOverdue() && e.Deadline.Timer == procedure.VisitClock &&
			!e.Deadline.Due.Before(since) && !e.Deadline.Due.After(until) && !s.vacant(&e.Before.Holder, e.Deadline.Due) {
			steps = append(steps, e)
		}
	}
	return steps
}

// left is when the step of an entry was left, until an instant at the latest.
func (s *search) left(e *history.Entry, until time.Time) time.Time {
	for i := e.Seq; i < int64(len(s.Entries)); i++ {
		if x := &s.Entries[i]; x.Kind.ChangesState() && x.EffectiveAt().Before(until) {
			return x.EffectiveAt()
		}
	}
	return until
}

// behind is who let a case fall behind in [since, until]: who had the step that
// ran over its own limit by most, from when on and by how much; with the entry
// that says so. Who had the case before e, if it is another, has only received it; a
// desk where nobody could act has no part in it.
func (s *search) behind(e *history.Entry, since, until time.Time) (from time.Time, lost time.Duration, cites []int64, parties []Party) {
	from = until
	for _, x := range s.over(since, until) {
		if over := s.Calendar.Between(x.Deadline.Due, s.left(x, until)); parties == nil || over >= lost {
			from, lost, cites, parties = x.Deadline.Due, over, nil, []Party{s.slow(x)}
			if x.Seq < e.Seq { // else it is said at the same instant
				cites = []int64{x.Seq}
			}
		}
	}
	if h := holder(Received, e); (len(parties) == 0 || parties[0].Unit != h.Unit) && !s.vacant(&e.Before.Holder, until) {
		parties = append(parties, h)
	}
	return from, lost, cites, parties
}

// latePass: a holder ran over the step's limit without doing anything, let most
// of what was left of a clock pass so, and then handed the case on: whoever
// received it inherits a dying clock (literature: shelving, late pass). Who kept
// to the limit of the step has shelved nothing, nor has who got the case when
// little was left; handing it round inside a unit is for its head to know, and
// a unit that lost the task had to hand it on. It cannot know of work that left
// no entry.
type latePass struct{ share, least int }

func (d latePass) find(s *search) {
	for i := range s.Entries {
		if e := &s.Entries[i]; working(e.Before) && e.Before.Visit.Expired && e.Route != history.Relieved && !e.Holder.IsZero() &&
			(e.Holder.Unit != e.Before.Holder.Unit || e.Holder.Role != e.Before.Holder.Role) {
			d.pass(s, e)
		}
	}
}

// pass looks at an entry that hands a late step on.
func (d latePass) pass(s *search, e *history.Entry) {
	held, now := s.held(e), e.EffectiveAt()
	since := held.EffectiveAt()
	for i := held.Seq; i < e.Seq-1; i++ {
		if s.Entries[i].IsWork() {
			return
		}
	}
	late := s.over(e.Before.Visit.Started, now)
	for i := range e.Before.Clocks {
		k := &e.Before.Clocks[i]
		if !k.Active || !k.Due.After(since) || len(late) == 0 {
			continue
		}
		had, kept := ran(e.DayCalendar, since, k.Due, k.Pauses), ran(e.DayCalendar, since, now, k.Pauses)
		if 100*kept < time.Duration(d.share)*had || 100*had < time.Duration(d.least)*ran(e.DayCalendar, k.Started, k.Due, k.Pauses) {
			continue
		}
		f := Finding{Cites: []int64{held.Seq}, From: since, Lost: ran(s.Calendar, since, now, k.Pauses), Timer: k.Name}
		for _, x := range late {
			f.Cites = append(f.Cites, x.Seq)
		}
		f.Parties = []Party{holder(Held, e), {Part: Received, Unit: e.Holder.Unit, Officer: e.Holder.Officer}}
		s.report(e, f)
		return
	}
}

// lateReply: a unit that another case had asked answered after its limit. What is
// lost is the time from due to the answer. An answer nobody needed any more, or
// one that a procedure gives by itself, is none. It cannot know what the answer
// was worth.
type lateReply struct{}

func (lateReply) find(s *search) {
	e := s.FinalEntry()
	if e == nil || s.Case.Parent.Case == "" || !e.ByOfficer() || e.Outcome != procedure.Done && e.Outcome != procedure.Refused {
		return
	}
	late := &e.Before.Visit
	for i := range e.Before.Clocks {
		if k := &e.Before.Clocks[i]; k.Active && k.Expired && (!late.Expired || k.Due.Before(late.Due)) {
			late = k
		}
	}
	if !late.Expired {
		return
	}
	now := e.EffectiveAt()
	_, _, cites, parties := s.behind(e, late.Started, now)
	s.report(e, Finding{
		Cites: cites, Parties: parties, Timer: late.Name,
		From: late.Due, Lost: ran(s.Calendar, late.Due, now, late.Pauses),
	})
}

// noReply: a unit that another case had asked said nothing until the procedure
// went on without it, whatever its silence then means. It cannot know whether the
// question had reached anybody.
type noReply struct{}

func (noReply) find(s *search) {
	e := s.FinalEntry()
	if e == nil || s.Case.Parent.Case == "" || e.Actor != casefile.Engine || !working(e.Before) ||
		e.Move == nil || e.Move.After == nil || e.Move.After.Kind > procedure.TriggerExpiryOf {
		return
	}
	v, now := &e.Before.Visit, e.EffectiveAt()
	s.report(e, Finding{
		Parties: []Party{s.longest(e, v.Started, now, v.Pauses)},
		From:    v.Started, Lost: ran(s.Calendar, v.Started, now, v.Pauses),
	})
}

// dueMoved: the due of a clock was put off, by an extension or a new date,
// after it had passed, or more often than lawful, or without any ground where
// the procedure asks for one. A move that the procedure itself allows several
// times may put it off as often. It cannot know whether a ground is good.
type dueMoved struct{ times int }

func (d dueMoved) find(s *search) {
	moved := map[string][]int64{} // entries, by clock, in its present run
	for i := range s.Entries {
		e, told := &s.Entries[i], false
		for j := range e.TimerChanges {
			u := &e.TimerChanges[j]
			if u.Kind == casefile.TimerStart {
				delete(moved, u.Timer)
			}
			if !putsOff(e, u) {
				continue
			}
			before := moved[u.Timer]
			moved[u.Timer] = append(before, e.Seq)
			f := Finding{Count: len(before) + 1, From: u.OldDue, To: u.Due, Timer: u.Timer, Parties: []Party{holder(Held, e)}}
			if told || !e.Before.Clock(u.Timer).Expired && f.Count <= max(d.times, atMost(e)) && !groundless(e) {
				continue
			}
			if len(before) > 0 {
				f.Cites = []int64{before[len(before)-1]}
			}
			if f.From.IsZero() || f.To.IsZero() { // it stands still
				f.From, f.To = e.EffectiveAt(), e.EffectiveAt()
			}
			s.report(e, f)
			told = true
		}
	}
}

// putsOff reports whether somebody gives a clock of the case a later due by an
// entry: an extension, or a later date. One set while the case waited makes good
// what the office lost by it.
func putsOff(e *history.Entry, u *casefile.TimerChange) bool {
	if u.Timer == procedure.VisitClock || e.Kind == casefile.ChildEnded {
		return false
	}
	return u.Kind == casefile.TimerExtend || u.Kind == casefile.TimerMove && e.Before.Wait == "" && !u.OldDue.IsZero() && u.Due.After(u.OldDue)
}

// groundless reports whether a move could have carried a ground, and did not.
func groundless(e *history.Entry) bool {
	return e.Move != nil && len(e.Move.Needs) > 0 && e.Reason.IsZero() && len(e.Documents)+len(e.Data) == 0
}

// liftedOverdue: a clock had run out, and a calendar corrected only afterwards
// gave it more time. A closure recorded before the days it closes lifts nothing,
// nor does one after which the case is late all the same. Nobody is at fault by
// it; it is to be seen. It cannot know when a closure was decided, only when it
// was recorded.
type liftedOverdue struct{}

func (liftedOverdue) find(s *search) {
	for i := range s.Entries {
		e := &s.Entries[i]
		if e.Kind != casefile.Lifted || e.Deadline.Class != casefile.Overdue {
			continue
		}
		// What is lifted because a child's end came late has kept its due.
		if t := e.Before.Clock(e.Deadline.Timer); t != nil && t.Due.After(e.EffectiveAt()) {
			s.report(e, Finding{Cites: []int64{e.Deadline.Lifts}, From: e.Deadline.Due, Timer: t.Name, Parties: s.heldUntil(e.Deadline.Due, e)})
		}
	}
}

// emptyStep: a unit clicked a step on within minutes, without the papers or
// facts that the procedure lets it add, so that the step looks done in time;
// later, with the work still before it or sent back to it, it ran over a limit.
// Quick work that adds something is none, nor a step that has nothing to add,
// nor lateness at others. It cannot know whether an optional paper was needed.
type emptyStep struct{ under calendar.Limit }

func (d emptyStep) find(s *search) {
	var empty *history.Entry // the last such step, until its unit was late
	brought := false         // the present visit has added papers or facts to the case
	for i := range s.Entries {
		e := &s.Entries[i]
		brought = brought || len(e.Documents)+len(e.Data) > 0
		switch {
		case e.Kind == casefile.Moved:
			if !brought && !e.Route.IsDetour() && e.ByOfficer() && e.Before.Wait == "" && carries(e.Move) {
				empty = e
			}
			brought = false
		case e.Kind == casefile.Opened:
			brought = false
		case empty != nil && e.IsOverdue() && e.Before.Holder.Unit == empty.Before.Holder.Unit:
			since := empty.Before.Visit.Started
			if long, _, err := empty.DayCalendar.Due(d.under, since, nil); err == nil && !empty.EffectiveAt().After(long) {
				s.report(e, Finding{Cites: []int64{empty.Seq}, From: since, To: e.Deadline.Due, Timer: e.Deadline.Timer, Parties: []Party{holder(Held, empty)}})
			}
			empty = nil
		}
	}
}

// carries reports whether a move can bring papers or facts.
func carries(mv *procedure.Move) bool {
	return mv != nil && slices.ContainsFunc(mv.Needs, func(n procedure.Need) bool {
		return n.Name != procedure.NeedReason && n.Name != procedure.NeedLacks
	})
}

// early is praise: a case came to its result with much of each clock left, a
// working day at least, and nothing was found against it. It speaks of the time
// that was saved. It cannot know whether the result is right.
type early struct {
	left  int
	least calendar.Limit
}

func (d early) find(s *search) {
	e := s.FinalEntry()
	if e == nil || e.Outcome != procedure.Done || slices.ContainsFunc(s.found, s.against) {
		return
	}
	f := Finding{}
	for i := range e.Before.Clocks {
		t := &e.Before.Clocks[i]
		at := t.Stopped
		if t.Active {
			at = e.EffectiveAt()
		}
		if !d.well(s, t, at) {
			return
		}
		if saved := s.Calendar.Between(at, t.Due); f.Lost == 0 || saved < f.Lost {
			f.From, f.To, f.Lost, f.Timer = at, t.Due, saved, t.Name
		}
	}
	if f.Timer == "" {
		return
	}
	for _, h := range s.Holds[history.Units] {
		if p := (Party{Part: Held, Unit: h.Holder}); !slices.Contains(f.Parties, p) {
			f.Parties = append(f.Parties, p)
		}
	}
	s.report(e, f)
}

// against reports whether a finding speaks against a case.
func (s *search) against(f Finding) bool {
	g := s.framework.Indicator(f.Indicator).Severity
	return g == indicator.Serious || g == indicator.Warning
}

// well reports whether a clock that stopped at an instant had much left.
func (d early) well(s *search, t *casefile.Timer, at time.Time) bool {
	if t.Due.IsZero() {
		return false
	}
	ahead, _, err := s.Calendar.Due(d.least, at, nil)
	left := s.Calendar.Between(at, t.Due)
	return err == nil && !ahead.After(t.Due) && left*100 >= ran(s.Calendar, t.Started, t.Due, t.Pauses)*time.Duration(d.left)
}
