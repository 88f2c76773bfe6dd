package finding

import (
	"slices"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/internal/history"
	"github.com/motcua/motcua/engine/procedure"
)

// overdue finds a time limit that ran out: that of a step (a visit) if step is set, and
// otherwise a clock of the whole case.
//
// For a step, the holder who had it for most of its time is answerable. For a case it is
// the holder who overran a step's limit by most since the clock started, not the one who
// happened to hold it at the end; if all kept their limits, nobody is. The time lost is
// the time beyond that step's limit. Time after the due is not a finding:
// casefile.Ledger charges it to the holder of each moment. It cannot know an objective
// cause.
type overdue struct{ step bool }

func (d overdue) find(s *search) {
	for e := range s.reportable() {
		if !e.IsOverdue() || d.step != (e.Deadline.Timer == procedure.VisitClock) || d.step && s.isStepExcused(e, s.Until) || s.wasLateInBacklog(e) {
			continue
		}
		x := s.Expiry(e)
		if s.wasClosedByParent(x) {
			continue
		}
		f := Finding{From: x.Deadline.Due, To: x.Deadline.Due, Timer: e.Deadline.Timer}
		if d.step {
			f.Parties = []Party{s.stepHolder(e)}
		} else {
			f.From, f.Lost, f.Cites, f.Parties = s.worstDelay(x, e.Before.Clock(e.Deadline.Timer).Started, x.Deadline.Due)
		}
		if len(f.Parties) == 0 {
			continue // the case lay at a vacant desk, or with an outside body
		}
		// A recount does not change which entry proves the finding, so that the finding keeps its answers.
		f.Cites = slices.DeleteFunc(f.Cites, func(seq int64) bool { return seq > e.Seq })
		f.Cites = append(f.Cites, e.Seq)
		s.add(x.At, f)
	}
}

// wasLateInBacklog reports whether the limit that e records as overdue ran out before a backlog case was entered.
func (s *search) wasLateInBacklog(e *history.Entry) bool {
	return e.Deadline.Due.Before(s.Case.Opened) && s.isBacklog()
}

// wasClosedByParent reports whether the limit that e records as overdue ran out while the case was closed
// because its parent had ended by mistake. That mistake is reported in the parent.
func (s *search) wasClosedByParent(e *history.Entry) bool {
	return slices.ContainsFunc(s.Entries[:e.Seq-1], func(x history.Entry) bool {
		return x.Gap.Wait == casefile.WaitParent && !e.Deadline.Due.Before(x.Gap.From) && e.Deadline.Due.Before(x.Gap.To)
	})
}

// stepHolder returns the party answerable for the step that e records as overdue. That is whoever
// ended the case by mistake if the limit ran out before it was reopened, or the gap took most of it.
func (s *search) stepHolder(e *history.Entry) Party {
	e = s.Expiry(e)
	v := &e.Before.Visit
	for i := range s.Entries[:e.Seq-1] {
		x, due := &s.Entries[i], e.Deadline.Due
		if lost := s.gapTime(&x.Gap, v.Started, due); lost > 0 && (x.Gap.To.After(due) || 2*lost > runningTime(s.Calendar, v.Started, due, v.Pauses)) {
			return gapHolder(x)
		}
	}
	return s.longestHolder(e, v.Started, e.Deadline.Due, v.Pauses)
}

// overdueSteps returns the entries that record a step's expiry in [since, until], except
// those that are excused by then.
func (s *search) overdueSteps(since, until time.Time) (steps []*history.Entry) {
	for i := range s.Entries {
		e := &s.Entries[i]
		if !e.IsOverdue() || e.Deadline.Timer != procedure.VisitClock {
			continue
		}
		if due := s.Expiry(e).Deadline.Due; !due.Before(since) && !due.After(until) && !s.isStepExcused(e, until) {
			steps = append(steps, e)
		}
	}
	return steps
}

// isStepExcused reports whether nobody answers for the step that e records as overdue: it lay at a vacant desk, or
// was still within its published time when it ended, or at until.
func (s *search) isStepExcused(e *history.Entry, until time.Time) bool {
	if x := s.Expiry(e); s.isVacant(&x.Before.Holder, x.Deadline.Due) {
		return true
	}
	from := s.answerableFrom(e.Machine, e.Before)
	if !from.After(e.Before.Visit.Due) {
		return false
	}
	step := span{end: s.stepEnd(e, until)}
	if step.end.Before(s.Until) {
		step.to = e // it is over, so time will not change the answer
	}
	return !s.hasCome(from.Add(calendar.Tick), &step)
}

// answerableFrom returns the due after which the holder of a case answers for its current step, or zero if there is
// none. It is later than the step's due if a faulty table has cut the step short; see [casefile.PublishedTime].
func (s *search) answerableFrom(m *procedure.Machine, c *casefile.Case) time.Time {
	if m == nil || c.Visit.Due.IsZero() {
		return c.Visit.Due
	}
	if published, isExcused := casefile.PublishedTime(m, c); isExcused {
		if due, _, err := s.Calendar.Due(published, c.Visit.Started, c.Visit.Pauses); err == nil {
			return calendar.Later(due, c.Visit.Due)
		}
	}
	return c.Visit.Due
}

// stepEnd returns when the case left the step of an entry, but no later than until.
func (s *search) stepEnd(e *history.Entry, until time.Time) time.Time {
	for i := e.Seq; i < int64(len(s.Entries)); i++ {
		if x := &s.Entries[i]; (x.Kind.ChangesState() || x.IsReturnToWait()) && x.EffectiveAt().Before(until) {
			return x.EffectiveAt()
		}
	}
	return until
}

// gapTime returns the working time of a gap in [since, until] in which an office owed work.
func (s *search) gapTime(g *casefile.Gap, since, until time.Time) time.Duration {
	if g.Holder.IsZero() || g.Wait != "" {
		return 0
	}
	if g.To.Before(until) {
		until = g.To
	}
	return s.Calendar.Between(calendar.Later(g.From, since), until)
}

// worstDelay finds the step that overran its limit by most in [since, until] and returns
// the start and length of the overrun, the entry that records it, and its holder. The
// holder before e is added as Received if it is another unit, unless its desk was
// vacant. A gap counts as an overrun from its start.
func (s *search) worstDelay(e *history.Entry, since, until time.Time) (from time.Time, lost time.Duration, cites []int64, parties []Party) {
	from = until
	for _, x := range s.overdueSteps(since, until) {
		due := s.Expiry(x).Deadline.Due
		if over := s.Calendar.Between(due, s.stepEnd(x, until)); parties == nil || over >= lost {
			from, lost, cites, parties = due, over, nil, []Party{s.stepHolder(x)}
			if x.Seq < e.Seq { // otherwise it is written after e, at the same instant
				cites = []int64{x.Seq}
			}
		}
	}
	for i := range s.Entries[:e.Seq-1] {
		x := &s.Entries[i]
		if over := s.gapTime(&x.Gap, since, until); over > lost {
			from, lost, cites, parties = calendar.Later(x.Gap.From, since), over, []int64{x.Seq}, []Party{gapHolder(x)}
		}
	}
	if h := holder(Received, e); (len(parties) == 0 || parties[0].Unit != h.Unit) && !s.isVacant(&e.Before.Holder, until) && e.Agency().IsZero() {
		parties = append(parties, h)
	}
	return from, lost, cites, parties
}

// latePass finds a holder who overran the step's limit without doing anything, used up
// most of what was left of a clock, and then handed the case on, so that the receiver
// inherits a dying clock (shelving, or late pass, in the literature). It ignores a
// holder who kept the step's limit or got the case with little time left, handovers
// within a unit, which are its head's business, and a unit that was relieved of the
// task. It cannot know of work that left no entry.
type latePass struct{ share, least int }

func (d latePass) find(s *search) {
	// A corrected calendar may record the overrun after the handover.
	if !s.mayReport(handsLateStepOn) && !s.mayReport((*history.Entry).IsOverdue) {
		return
	}
	for i := range s.Entries {
		if e := &s.Entries[i]; handsLateStepOn(e) {
			d.checkHandover(s, e)
		}
	}
}

func handsLateStepOn(e *history.Entry) bool {
	return isWorkOwed(e.Before) && e.Before.Visit.Expired && e.Route != history.Relieved && !e.Holder.IsZero() &&
		(e.Holder.Unit != e.Before.Holder.Unit || e.Holder.Role != e.Before.Holder.Role)
}

// checkHandover examines an entry that hands a late step on.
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
		had := runningTime(e.DayCalendar, since, k.Due, k.Pauses)
		kept := runningTime(e.DayCalendar, since, now, k.Pauses)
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

// lateReply finds a consulted unit that answered after its limit. The time lost runs
// from the due to the answer. An answer that was no longer needed does not count, nor
// does an automatic one. It cannot know what the answer was worth.
type lateReply struct{}

func (lateReply) find(s *search) {
	e := s.FinalEntry()
	if e == nil || s.Case.Parent.Case == "" || !e.ByOfficer() || e.Outcome != procedure.Done && e.Outcome != procedure.Refused {
		return
	}
	now := e.EffectiveAt()
	late := &e.Before.Visit
	for i := range e.Before.Clocks {
		if k := &e.Before.Clocks[i]; k.Active && s.WasLateAt(k, now) && (!s.WasLateAt(late, now) || s.DueOf(k).Before(s.DueOf(late))) {
			late = k
		}
	}
	if !s.WasLateAt(late, now) {
		return
	}
	due := s.DueOf(late)
	_, _, cites, parties := s.worstDelay(e, late.Started, now)
	if len(parties) == 0 && !e.Agency().IsZero() {
		return // the desk only recorded the answer of an outside body
	}
	s.report(e, Finding{
		Cites: cites, Parties: parties, Timer: late.Name,
		From: due, Lost: runningTime(s.Calendar, due, now, late.Pauses),
	})
}

// noReply finds a consulted unit that stayed silent until the procedure went on without
// it, whatever that silence means. It cannot know whether the question reached anybody.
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

// isVacant reports whether nobody in the holding unit could act just before a due.
// Missing that due is nobody's fault, and is for the unit's head to solve.
func (s *search) isVacant(h *casefile.Holder, due time.Time) bool {
	return len(s.Register.Organisation().Vacancies(h.Unit, h.Role, due.Add(-calendar.Tick), due)) > 0
}
