package finding

import (
	"cmp"
	"slices"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/history"
	"github.com/motcua/motcua/engine/procedure"
)

// The conditions of overdue.
var (
	overdueOverLimit     = i18n.T("«{timer}» ran out on {to}; the time allowed for the step at {holder} was used up on {from}")
	overdueAtLimit       = i18n.T("«{timer}» ran out on {to} while the case was with {holder}, who had used all the time allowed for the step")
	overdueThenOverLimit = i18n.T("«{timer}» ran out on {to} while the case was with {holder}, whose step then became late too")
	overdueLongest       = i18n.T("«{timer}» ran out on {to}; no unit exceeded the time allowed for its step, and the case was longest with {holder} ({lost} of working time)")
	overdueInGap         = i18n.T("«{timer}» ran out on {to}; from {from}, {lost} of working time was lost because {holder} ended the case by mistake")
	overdueEnteredLate   = i18n.T("«{timer}» ran out on {to}; from {from}, {lost} of working time was lost because {holder} entered the application late")
	overdueSuppliedLate  = i18n.T("«{timer}» ran out on {to}; from {from}, {lost} of working time was lost because {holder} entered the applicant's documents late")
	overdueReplacedLate  = i18n.T("«{timer}» ran out on {to}; {lost} of working time was lost because {holder} had the case voided, and it was entered again late")
	overdueOverVisits    = i18n.T("«{timer}» ran out on {to}; {holder} had the same step more than once, and had used up its time by {from}")
	overdueRequest       = i18n.T("{holder} had not answered another office's request by the deadline, {to}")
)

// overdue finds a case clock, or the limit of a request to another office, that ran out. It names the party that
// [search.responsible] finds, and not whoever held the case at the end. The time lost is the time beyond the limit of
// that party's step or, if the party kept the limit, all of its time. It cannot know an objective cause.
type overdue struct{}

func (d overdue) find(s *search) {
	for i := range s.Entries {
		e := &s.Entries[i]
		if s.makesCaseLate(e) {
			d.report(s, e, e.Deadline.Timer, s.Expiry(e).Deadline.Due, s.delayOf(e))
		}
	}
	if e := s.FinalEntry(); e != nil && s.isRequest() && endsInSilence(e) && !s.isPremature(e) {
		due := e.EffectiveAt()
		d.report(s, e, procedure.VisitClock, due, s.responsible(&e.Before.Visit, due))
	}
}

// endsInSilence reports whether a timeout ends a step in which an office owed work.
func endsInSilence(e *history.Entry) bool {
	isTimeout := e.Move != nil && e.Move.After != nil && e.Move.After.Kind <= procedure.TriggerExpiryOf
	return isTimeout && e.Actor == casefile.Engine && isWorkOwed(e.Before)
}

// isPremature reports whether a calendar that was corrected after a timeout gives the expired limit more time.
func (s *search) isPremature(timeout *history.Entry) bool {
	t := timeout.Before.Timer(timeout.Deadline.Timer)
	return t != nil && t.Expired && !s.WasLateAt(t, timeout.EffectiveAt())
}

// wasSilencedEarly reports whether the limit that e records as overdue ran out while a request was closed, because
// silence had ended it at a due date that a closure later postponed. Reopening the request does not forfeit that excuse.
func (s *search) wasSilencedEarly(e *history.Entry) bool {
	due := e.Deadline.Due
	return s.isRequest() && slices.ContainsFunc(s.Entries, func(x history.Entry) bool {
		if x.Kind != casefile.Reopened || x.TakesBack == 0 || due.Before(x.Gap.From) || !due.Before(x.Gap.To) {
			return false
		}
		ending := &s.Entries[x.TakesBack-1]
		t := ending.Before.Timer(e.Deadline.Timer)
		return ending.Actor == casefile.Engine && t != nil && t.Expired
	})
}

// report adds the finding about a due date that e proves to have been missed.
func (overdue) report(s *search, e *history.Entry, timer string, due time.Time, d delay) {
	if !d.isAnswerable() || s.ranOutInVoidedCase(due) {
		return
	}
	f := Finding{Condition: overdueLongest, From: due, To: due, Lost: d.used, Timer: timer, Parties: []Party{d.party()}}
	if d.isOver() {
		f.Condition = overdueOverLimit
		f.From = d.overAt
		f.Lost = d.excess()
	}
	if f.From.After(due) {
		f.Condition = overdueThenOverLimit
		f.From = due
	}
	switch {
	case d.debt == owedInGap:
		f.Condition = s.gapCondition(d.stints)
	case s.isRequest() && (timer == procedure.VisitClock || d.overAt.Equal(due)):
		f.Condition = overdueRequest
	case d.overAt.Equal(due):
		f.Condition = overdueAtLimit
	case d.isOver() && d.overAt.Before(due) && d.stints[0].visit != d.stints[len(d.stints)-1].visit:
		f.Condition = overdueOverVisits
	}
	if d.debt == owedByHolder && slices.ContainsFunc(d.stints, stint.isInherited) {
		f.Condition = i18n.T("%v. That includes its time in the voided case that this one replaces", f.Condition)
	}
	if s.wasBackdatedAfter(e, timer, due) {
		f.Condition = i18n.T("%v. This goes by the due date known at the time; an earlier receipt was recorded afterwards", f.Condition)
	}
	f.Cites = append(s.evidenceOf(d), e.Seq)
	f.Since = e.At
	if d.until.After(e.At) {
		f.Since = d.until.Add(calendar.Tick)
	}
	if answer := s.FinalEntry(); answer != nil && s.isRequest() && answer.ByOfficer() {
		f.Cites = append(f.Cites, answer.Seq)
		f.Lost = max(f.Lost, s.Calendar.Between(due, answer.EffectiveAt()))
	}
	f.At = calendar.Later(f.Since, s.Entries[slices.Max(f.Cites)-1].At)
	if !s.isInLoop(d.unit, f.From, f.From) {
		s.addDelay(f, e.Before)
	}
}

// wasBackdatedAfter reports whether an earlier receipt shortened a limit that e had already recorded as overdue. The
// finding keeps its due date, because a correction could otherwise pass a unit's delay to the desk.
func (s *search) wasBackdatedAfter(e *history.Entry, timer string, due time.Time) bool {
	shortens := func(x casefile.TimerChange) bool { return x.Timer == timer && x.OldDue.Equal(due) && x.Due.Before(due) }
	return slices.ContainsFunc(s.Entries[e.Seq:], func(later history.Entry) bool {
		return later.Kind == casefile.ReceivedEarlier && slices.ContainsFunc(later.TimerChanges, shortens)
	})
}

// gapCondition returns the condition that names the cause of the longest of some gaps.
func (s *search) gapCondition(gaps []stint) i18n.Text {
	longest := slices.MaxFunc(gaps, func(a, b stint) int {
		return cmp.Compare(s.Calendar.Between(a.from, a.to), s.Calendar.Between(b.from, b.to))
	})
	switch longest.gap {
	case casefile.Voided:
		return overdueReplacedLate
	case casefile.ReceivedEarlier:
		return overdueEnteredLate
	case casefile.Moved:
		return overdueSuppliedLate
	}
	return overdueInGap
}

// evidenceOf returns the entries that gave the responsible party the case, and those that record its late steps.
func (s *search) evidenceOf(d delay) []int64 {
	var cites []int64
	for _, x := range d.stints {
		cites = append(cites, x.seq)
	}
	for i := range s.Entries {
		e := &s.Entries[i]
		if !e.IsOverdue() || e.Deadline.Timer != procedure.VisitClock || e.Deadline.Due.After(d.until) {
			continue
		}
		if slices.ContainsFunc(d.stints, func(x stint) bool { return x.visit == e.Before.Visits }) {
			cites = append(cites, e.Seq)
		}
	}
	return cites
}

// delayEpisode is one run of a clock for one responsible unit.
type delayEpisode struct {
	index int            // of its finding in search.found
	state *casefile.Case // when the delay arose
}

// addDelay adds a finding, which has its At and Since, about a delay that arose while the case stood as c. If the
// episode has a finding already, that one grows by the evidence of f.
func (s *search) addDelay(f Finding, c *casefile.Case) {
	for _, episode := range s.delays {
		known := &s.found[episode.index]
		if known.Parties[0].Unit != f.Parties[0].Unit || !isSameRun(episode.state, c) {
			continue
		}
		known.Cites = append(known.Cites, f.Cites...)
		slices.Sort(known.Cites)
		known.Cites = slices.Compact(known.Cites)
		known.Seq = slices.Max(known.Cites)
		known.At = calendar.Later(known.At, f.At)
		known.Since = calendar.Sooner(known.Since, f.Since)
		return
	}
	s.delays = append(s.delays, delayEpisode{len(s.found), c})
	s.add(f.At, f)
}

// isSameRun reports whether two states of a case lie in the same run of a clock, or both outside any.
func isSameRun(a, b *casefile.Case) bool {
	if !hasRunningClock(a) {
		return !hasRunningClock(b)
	}
	return slices.ContainsFunc(a.Clocks, func(k casefile.Timer) bool {
		other := b.Clock(k.Name)
		return k.Active && other != nil && other.Active && other.Run == k.Run
	})
}

// loopLife is how long after its last handover a loop still explains a delay. Without such a bound, a unit could answer
// for the loop and then shelve the case for good.
var loopLife = calendar.Limit{N: 10, Unit: calendar.WorkingDay}

// isInLoop reports whether a unit answers for a loop that had begun when a delay arose, that no progress had ended by
// then, and that the delay has not outlived. Such a delay belongs to the loop's finding.
func (s *search) isInLoop(unit string, at, until time.Time) bool {
	// The loops in s.found will not do: FindLatest leaves out earlier ones, and Find may add designed ones.
	loops := search{History: s.History, framework: s.framework}
	for _, c := range s.framework.cases {
		if c.indicator.Detector == "ping-pong" {
			loops.indicator = c.indicator
			c.detector.find(&loops)
		}
	}
	return slices.ContainsFunc(loops.found, func(loop Finding) bool {
		isParty := slices.ContainsFunc(loop.Answerable(), func(p Party) bool { return p.Unit == unit })
		hasEnded := slices.ContainsFunc(s.Entries[loop.Seq:], func(e history.Entry) bool { return e.IsProgress && e.EffectiveAt().Before(at) })
		return isParty && !at.Before(loop.From) && !hasEnded && isWithin(s.Calendar, loopLife, loop.To, until)
	})
}
