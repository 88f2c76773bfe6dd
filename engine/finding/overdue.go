package finding

import (
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/casefile"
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
		if !e.IsOverdue() || d.step != (e.Deadline.Timer == procedure.VisitClock) || d.step && s.isVacant(&e.Before.Holder, e.Deadline.Due) {
			continue
		}
		f := Finding{From: e.Deadline.Due, To: e.Deadline.Due, Timer: e.Deadline.Timer}
		if d.step {
			f.Parties = []Party{s.stepHolder(e)}
		} else {
			f.From, f.Lost, f.Cites, f.Parties = s.worstDelay(e, e.Before.Clock(e.Deadline.Timer).Started, e.Deadline.Due)
		}
		if len(f.Parties) == 0 {
			continue // it lay where nobody could act
		}
		s.report(e, f)
	}
}

// stepHolder is who answers for a step that ran over its limit.
func (s *search) stepHolder(e *history.Entry) Party {
	v := &e.Before.Visit
	return s.longestHolder(e, v.Started, e.Deadline.Due, v.Pauses)
}

// overdueSteps are the steps that ran over their limits in [since, until], by the entries
// that say so, but for those that nobody could have done.
func (s *search) overdueSteps(since, until time.Time) (steps []*history.Entry) {
	for i := range s.Entries {
		if e := &s.Entries[i]; e.IsOverdue() && e.Deadline.Timer == procedure.VisitClock &&
			!e.Deadline.Due.Before(since) && !e.Deadline.Due.After(until) && !s.isVacant(&e.Before.Holder, e.Deadline.Due) {
			steps = append(steps, e)
		}
	}
	return steps
}

// stepEnd is when the step of an entry was left, until an instant at the latest.
func (s *search) stepEnd(e *history.Entry, until time.Time) time.Time {
	for i := e.Seq; i < int64(len(s.Entries)); i++ {
		if x := &s.Entries[i]; x.Kind.ChangesState() && x.EffectiveAt().Before(until) {
			return x.EffectiveAt()
		}
	}
	return until
}

// worstDelay is who let a case fall behind in [since, until]: who had the step that
// ran over its own limit by most, from when on and by how much; with the entry
// that says so. Who had the case before e, if it is another, has only received it; a
// desk where nobody could act has no part in it.
func (s *search) worstDelay(e *history.Entry, since, until time.Time) (from time.Time, lost time.Duration, cites []int64, parties []Party) {
	from = until
	for _, x := range s.overdueSteps(since, until) {
		if over := s.Calendar.Between(x.Deadline.Due, s.stepEnd(x, until)); parties == nil || over >= lost {
			from, lost, cites, parties = x.Deadline.Due, over, nil, []Party{s.stepHolder(x)}
			if x.Seq < e.Seq { // else it is said at the same instant
				cites = []int64{x.Seq}
			}
		}
	}
	if h := holder(Received, e); (len(parties) == 0 || parties[0].Unit != h.Unit) && !s.isVacant(&e.Before.Holder, until) {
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
		if e := &s.Entries[i]; isWorkOwed(e.Before) && e.Before.Visit.Expired && e.Route != history.Relieved && !e.Holder.IsZero() &&
			(e.Holder.Unit != e.Before.Holder.Unit || e.Holder.Role != e.Before.Holder.Role) {
			d.checkHandover(s, e)
		}
	}
}

// checkHandover looks at an entry that hands a late step on.
func (d latePass) checkHandover(s *search, e *history.Entry) {
	held, now := s.arrivalBefore(e), e.EffectiveAt()
	since := held.EffectiveAt()
	for i := held.Seq; i < e.Seq-1; i++ {
		if s.Entries[i].IsWork() {
			return
		}
	}
	late := s.overdueSteps(e.Before.Visit.Started, now)
	for i := range e.Before.Clocks {
		k := &e.Before.Clocks[i]
		if !k.Active || !k.Due.After(since) || len(late) == 0 {
			continue
		}
		had, kept := runningTime(e.DayCalendar, since, k.Due, k.Pauses), runningTime(e.DayCalendar, since, now, k.Pauses)
		if 100*kept < time.Duration(d.share)*had || 100*had < time.Duration(d.least)*runningTime(e.DayCalendar, k.Started, k.Due, k.Pauses) {
			continue
		}
		f := Finding{Cites: []int64{held.Seq}, From: since, Lost: runningTime(s.Calendar, since, now, k.Pauses), Timer: k.Name}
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
	_, _, cites, parties := s.worstDelay(e, late.Started, now)
	s.report(e, Finding{
		Cites: cites, Parties: parties, Timer: late.Name,
		From: late.Due, Lost: runningTime(s.Calendar, late.Due, now, late.Pauses),
	})
}

// noReply: a unit that another case had asked said nothing until the procedure
// went on without it, whatever its silence then means. It cannot know whether the
// question had reached anybody.
type noReply struct{}

func (noReply) find(s *search) {
	e := s.FinalEntry()
	if e == nil || s.Case.Parent.Case == "" || e.Actor != casefile.Engine || !isWorkOwed(e.Before) ||
		e.Move == nil || e.Move.After == nil || e.Move.After.Kind > procedure.TriggerExpiryOf {
		return
	}
	v, now := &e.Before.Visit, e.EffectiveAt()
	s.report(e, Finding{
		Parties: []Party{s.longestHolder(e, v.Started, now, v.Pauses)},
		From:    v.Started, Lost: runningTime(s.Calendar, v.Started, now, v.Pauses),
	})
}

// isVacant reports whether nobody in a unit could act just before an instant: what was due
// there then is nobody's doing, and the head's to solve.
func (s *search) isVacant(h *casefile.Holder, due time.Time) bool {
	return len(s.Register.Organisation().Vacancies(h.Unit, h.Role, due.Add(-calendar.Tick), due)) > 0
}
