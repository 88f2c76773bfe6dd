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

	// A request that a timeout ended has missed its limit too.
	ending := s.FinalEntry()
	if ending != nil && s.isRequest() && endsInSilence(ending) && !s.isPremature(ending) {
		due := ending.EffectiveAt()
		d.report(s, ending, procedure.VisitClock, due, s.responsible(&ending.Before.Visit, due))
	}
}

// endsInSilence reports whether a timeout ends a step in which an office owed work.
func endsInSilence(e *history.Entry) bool {
	if e.Move == nil || e.Move.After == nil {
		return false
	}

	// The kinds up to TriggerExpiryOf are time limits. The later ones wait for children or for documents.
	isTimeout := e.Move.After.Kind <= procedure.TriggerExpiryOf
	return isTimeout && e.Actor == casefile.Engine && isWorkOwed(e.Before)
}

// isPremature reports whether a calendar that was corrected after a timeout gives the expired limit more time.
func (s *search) isPremature(timeout *history.Entry) bool {
	t := timeout.Before.Timer(timeout.Deadline.Timer)
	return t != nil && t.Expired && !s.WasLateAt(t, timeout.EffectiveAt())
}

// wasSilencedEarly reports whether the limit that e records as overdue ran out while a request was closed, because
// silence had ended it at a due date that a closure later postponed. Reopening the request does not forfeit that
// excuse.
func (s *search) wasSilencedEarly(e *history.Entry) bool {
	if !s.isRequest() {
		return false
	}

	return slices.ContainsFunc(s.Entries, func(reopening history.Entry) bool {
		if reopening.Kind != casefile.Reopened || reopening.TakesBack == 0 || !gapContains(&reopening.Gap, e.Deadline.Due) {
			return false
		}
		ending := &s.Entries[reopening.TakesBack-1]
		timer := ending.Before.Timer(e.Deadline.Timer)
		return ending.Actor == casefile.Engine && timer != nil && timer.Expired
	})
}

// gapContains reports whether an instant lies in [gap.From, gap.To).
func gapContains(gap *casefile.Gap, at time.Time) bool {
	return !at.Before(gap.From) && at.Before(gap.To)
}

// report adds the finding about a due date that an entry proves to have been missed, unless nobody must explain the
// delay in this case or a loop explains it. If the unit has a finding for the same run of a clock, that one grows.
func (d overdue) report(search *search, proof *history.Entry, timer string, due time.Time, cause delay) {
	// An excused unit and an outside body owe no explanation, and an asked office gives its own in the request. A voided
	// case that was late already has the finding itself.
	if !cause.isAnswerable() || search.ranOutInVoidedCase(due) {
		return
	}

	found := Finding{
		Condition: d.condition(search, timer, due, cause),
		Cites:     append(search.evidenceOf(cause), proof.Seq),
		Since:     proof.At,
		From:      due,
		To:        due,
		Lost:      cause.used,
		Timer:     timer,
		Parties:   []Party{cause.party()},
	}
	// A party that went over its limit is charged only with the excess, because the time before that was its to use.
	if cause.isOver() {
		found.From = calendar.Sooner(due, cause.overAt)
		found.Lost = cause.excess()
	}

	// A holder's time may include some that this case's journal does not show, so the finding says where it comes from.
	// The sentence for a gap already states the cause of the lost time.
	if cause.debt == owedByHolder && slices.ContainsFunc(cause.stints, stint.isInherited) {
		found.Condition = i18n.T("%v. That includes its time in the voided case that this one replaces", found.Condition)
	}
	if search.wasBackdatedAfter(proof, timer, due) {
		found.Condition = i18n.T("%v. This goes by the due date known at the time; an earlier receipt was recorded afterwards", found.Condition)
	}

	// If the step under way was followed to its own limit, the party is known only once that limit has passed.
	if cause.until.After(proof.At) {
		found.Since = cause.until.Add(calendar.Tick)
	}

	// A request that was answered late has lost at least the time from its due date to the answer. An ending that no
	// officer made, such as a timeout or a recall by the parent, is not an answer.
	if answer := search.FinalEntry(); answer != nil && search.isRequest() && answer.ByOfficer() {
		found.Cites = append(found.Cites, answer.Seq)
		found.Lost = max(found.Lost, search.Calendar.Between(due, answer.EffectiveAt()))
	}

	lastCited := &search.Entries[slices.Max(found.Cites)-1]
	found.At = calendar.Later(found.Since, lastCited.At)
	if !search.isInLoop(cause.unit, found.From, found.From) {
		search.addDelay(found, proof.Before)
	}
}

// condition chooses the sentence for a missed due date, by when the responsible party went over the limit of its step.
func (overdue) condition(s *search, timer string, due time.Time, cause delay) i18n.Text {
	ranOutTogether := cause.overAt.Equal(due)
	switch {
	case cause.debt == owedInGap:
		return s.gapCondition(cause.stints)
	case s.isRequest() && (timer == procedure.VisitClock || ranOutTogether):
		// A request is a case that another case opened, and the limit of its step is the time to answer. A clock that runs
		// out together with that limit marks the same deadline.
		return overdueRequest
	case ranOutTogether:
		return overdueAtLimit
	case !cause.isOver():
		return overdueLongest
	case cause.overAt.After(due):
		return overdueThenOverLimit
	}

	// The step's time was used up before the due date.
	first, last := &cause.stints[0], &cause.stints[len(cause.stints)-1]
	if first.visit != last.visit {
		return overdueOverVisits
	}
	return overdueOverLimit
}

// wasBackdatedAfter reports whether an earlier receipt shortened a limit that e had already recorded as overdue. The
// finding keeps its due date, because a correction could otherwise pass a unit's delay to the desk.
func (s *search) wasBackdatedAfter(e *history.Entry, timer string, due time.Time) bool {
	shortens := func(change casefile.TimerChange) bool {
		return change.Timer == timer && change.OldDue.Equal(due) && change.Due.Before(due)
	}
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
	case casefile.Moved: // a move has a gap if it states that the documents came earlier
		return overdueSuppliedLate
	}
	return overdueInGap
}

// evidenceOf returns the entries that gave the responsible party the case, and those that record its late steps.
func (s *search) evidenceOf(cause delay) []int64 {
	var cites []int64
	for _, x := range cause.stints {
		cites = append(cites, x.seq)
	}

	for i := range s.Entries {
		e := &s.Entries[i]
		isLateStep := e.IsOverdue() && e.Deadline.Timer == procedure.VisitClock
		if !isLateStep || e.Deadline.Due.After(cause.until) {
			continue
		}
		if slices.ContainsFunc(cause.stints, func(x stint) bool { return x.visit == e.Before.Visits }) {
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
	known := s.findingOfEpisode(f.Parties[0].Unit, c)
	if known == nil {
		s.delays = append(s.delays, delayEpisode{index: len(s.found), state: c})
		s.add(f.At, f)
		return
	}

	known.Cites = append(known.Cites, f.Cites...)
	slices.Sort(known.Cites)
	known.Cites = slices.Compact(known.Cites)
	known.Seq = slices.Max(known.Cites)

	known.At = calendar.Later(known.At, f.At)
	known.Since = calendar.Sooner(known.Since, f.Since)
}

// findingOfEpisode returns the finding about a unit's delay in the same run of a clock as c, or nil.
func (s *search) findingOfEpisode(unit string, c *casefile.Case) *Finding {
	for _, episode := range s.delays {
		f := &s.found[episode.index]
		if f.Parties[0].Unit == unit && isSameRun(episode.state, c) {
			return f
		}
	}
	return nil
}

// isSameRun reports whether two states of a case lie in the same run of a clock, or both outside any.
func isSameRun(a, b *casefile.Case) bool {
	if !hasRunningClock(a) {
		return !hasRunningClock(b)
	}

	return slices.ContainsFunc(a.Clocks, func(clock casefile.Timer) bool {
		other := b.Clock(clock.Name)
		return clock.Active && other != nil && other.Active && other.Run == clock.Run
	})
}

// loopLife is how long after its last handover a loop still explains a delay. Without such a bound, a unit could answer
// for the loop and then shelve the case for good.
var loopLife = calendar.Limit{N: 10, Unit: calendar.WorkingDay}

// allLoops returns the findings of the detector "ping-pong", which it runs only once. The loops in s.found will not
// do: FindLatest leaves out earlier ones, and Find may add designed ones.
func (s *search) allLoops() []Finding {
	if s.loops != nil {
		return s.loops.found
	}

	s.loops = &search{History: s.History, framework: s.framework}
	for _, c := range s.framework.cases {
		if c.indicator.Detector == "ping-pong" {
			s.loops.indicator = c.indicator
			c.detector.find(s.loops)
		}
	}
	return s.loops.found
}

// isInLoop reports whether a unit answers for a loop that had begun when a delay arose, that no progress had ended by
// then, and that the delay has not outlived. Such a delay belongs to the loop's finding.
func (s *search) isInLoop(unit string, arose, until time.Time) bool {
	isEarlierProgress := func(e history.Entry) bool { return e.IsProgress && e.EffectiveAt().Before(arose) }
	return slices.ContainsFunc(s.allLoops(), func(loop Finding) bool {
		isParty := slices.ContainsFunc(loop.Answerable(), func(p Party) bool { return p.Unit == unit })
		hadBegun := !arose.Before(loop.From)
		hadEnded := slices.ContainsFunc(s.Entries[loop.Seq:], isEarlierProgress)
		return isParty && hadBegun && !hadEnded && isWithin(s.Calendar, loopLife, loop.To, until)
	})
}
