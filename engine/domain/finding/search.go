package finding

import (
	"slices"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/attribution"
	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/history"
	"github.com/motcua/motcua/engine/domain/indicator"
	"github.com/motcua/motcua/engine/domain/sla"
)

// caseDetector looks for one suspicious pattern, such as a long idle period, in the history of a single case. Its find
// method adds a [Finding] to the search for each match.
type caseDetector interface{ find(*search) }

// search holds the state for examining one case's history for suspicious patterns. It applies each indicator of an
// indicator set in turn, and collects the results in search.found.
//
// The indicator field is the rule being applied. The delays field tracks which units have already been reported for
// delay, so that their further delays can be merged into the same findings.
type search struct {
	*history.History
	indicatorSet *IndicatorSet
	indicator    *indicator.Indicator

	found []Finding
	first int // the index in found where the current indicator's findings begin

	delays []delayEpisode
	// loops holds the findings that the case was passed back and forth. The delay detectors run later, and consult
	// these findings to avoid reporting the same delay again.
	loops []Finding
	times *attribution.Breakdown // cached by breakdown
	// getTimes, if not nil, supplies times; see [Search].
	getTimes func() *attribution.Breakdown

	allPasses attribution.Passes // cached by passes
	hasPasses bool

	stopwatch sla.Stopwatch // used by isNearlyOut

	// next is the earliest time after Until at which the findings could change without a new entry. It is complete only
	// if wantsNext is set.
	next      time.Time
	wantsNext bool
}

// isObserved reports whether the case was read from another system's event log (see [Trace]), and so has no procedure.
func (s *search) isObserved() bool { return s.Machine == nil }

// breakdown returns the case's time breakdown, which shows who used how much time. It is computed on first use, because
// most cases never need it.
func (s *search) breakdown() *attribution.Breakdown {
	switch {
	case s.times != nil:
	case s.getTimes != nil:
		s.times = s.getTimes()
	default:
		s.times = attribution.Of(s.History)
	}
	return s.times
}

// awaitNewSpan schedules another check of the case (s.next) for the next whole second, if responsibility for the case
// may have changed during the current second. The cause may be a new entry, a staff change, or the start or end of an
// officer's leave.
//
// Each party's time is measured in whole seconds, so such a change cannot affect the findings until the next second.
func (s *search) awaitNewSpan() {
	second := s.Until.Truncate(time.Second)
	isInThisSecond := func(at time.Time) bool { return !at.Before(second) && !at.After(s.Until) }

	last := &s.Entries[len(s.Entries)-1]
	spans := s.breakdown().Spans
	hasItsSpan := len(spans) > 0 && spans[len(spans)-1].Entry == last.Seq
	hasNewEntry := isInThisSecond(last.At) && !hasItsSpan
	hasNewStaff := isInThisSecond(s.ConfigLog.Organisation().NextChange(second))
	isMidnight := isInThisSecond(s.Calendar.Midnight(s.Calendar.DateOf(s.Until)))

	if hasNewEntry || hasNewStaff || (isMidnight && s.leaveChangesAt(second)) {
		s.next = calendar.Earliest(s.next, second.Add(time.Second))
	}
}

// leaveChangesAt reports whether any officer's leave begins or ends exactly at the given time. It checks the whole
// district's staff, because the leave of a substitute can affect the case too.
func (s *search) leaveChangesAt(at time.Time) bool {
	staff := s.ConfigLog.Organisation().At(s.Until)
	return slices.ContainsFunc(staff.People(), func(officer string) bool {
		return staff.AwayUntil(officer, at.Add(-calendar.Tick)).IsZero() != staff.AwayUntil(officer, at).IsZero()
	})
}

// lacksVoidedCase reports whether the case replaces a voided case whose journal is not available. Without that journal,
// the time used and the time allowed in each step are unknown, so detectors that depend on them must not blame anybody.
func (s *search) lacksVoidedCase() bool {
	return !s.Case.Predecessor.ReceivedAt.IsZero() && s.Relatives[s.Case.Follows].History == nil
}

// hasCome reports whether the given time, such as a deadline, is at or before period.end. If the time is later and the
// period is still ongoing, hasCome updates s.next so that the case is examined again by that time.
//
// Detectors must use hasCome for every future time that could change their findings.
func (s *search) hasCome(at time.Time, period *span) bool {
	if !at.After(period.end) {
		return true
	}

	if period.to == nil {
		s.next = calendar.Earliest(s.next, at)
	}
	return false
}

// report adds finding f, which became true when entry e was recorded, and includes e in its evidence. If f.To is zero,
// it defaults to the time at which e took effect.
func (s *search) report(e *history.Entry, f Finding) {
	f.Evidence = append(f.Evidence, e.Seq)
	if f.To.IsZero() {
		f.To = e.EffectiveAt()
	}
	s.add(e.At, f)
}

// reportOngoing records a finding about a pattern that can keep growing, such as a case passed back and forth. Entry e
// is the one that completed the pattern. Unlike [search.report], it removes the findings about earlier stages of the
// same pattern.
func (s *search) reportOngoing(e *history.Entry, f Finding) {
	f.Evidence = append(f.Evidence, e.Seq)
	s.supersede(&f)
	s.report(e, f)
}

// supersede removes the earlier versions of f from s.found, so that a pattern that keeps growing is reported only once.
// An earlier version is a finding of the current indicator whose Evidence is a subset of f.Evidence.
//
// It sorts f.Evidence, and sets f.Since to the earliest non-zero Since among f and the removed findings.
func (s *search) supersede(f *Finding) {
	slices.Sort(f.Evidence)
	isUncited := func(seq int64) bool {
		_, isCited := slices.BinarySearch(f.Evidence, seq)
		return !isCited
	}

	kept := s.found[:s.first]
	for _, earlier := range s.found[s.first:] {
		isContinued := !slices.ContainsFunc(earlier.Evidence, isUncited)
		if !isContinued {
			kept = append(kept, earlier)
			continue
		}
		if f.Since.IsZero() || earlier.Since.Before(f.Since) {
			f.Since = earlier.Since
		}
	}
	s.found = kept
}

// add appends finding f to s.found, given the time at which it became true. It fills in the details of the current
// indicator and sorts f.Evidence, which must not be empty.
//
// If f.Since is zero, it defaults to the given time. If f.Lost is zero, it defaults to the working time from f.From to
// f.To.
func (s *search) add(at time.Time, f Finding) {
	f.Indicator = s.indicator.ID
	f.Family = FamilyOf(s.indicator.Detector)
	f.IndicatorSet = s.indicatorSet.version
	f.Parameters = s.indicator.Parameters

	slices.Sort(f.Evidence)
	f.Evidence = slices.Compact(f.Evidence)
	f.Seq = f.Evidence[len(f.Evidence)-1]
	s.markIndirect(&f)

	f.At = at
	if f.Since.IsZero() {
		f.Since = at
	}
	if f.Lost == 0 {
		f.Lost = s.Calendar.Between(f.From, f.To)
	}

	s.found = append(s.found, f)
}

// noteUnrecordedLeave sets AwayUnrecorded in s.found. Call it after the detectors, which may still change a finding.
func (s *search) noteUnrecordedLeave() {
	for i := range s.found {
		f := &s.found[i]
		if s.isObserved() || (f.Family != Delay && f.Family != BuckPassing) {
			continue
		}

		// A finding with shares charges time from the whole case. Any other is only about its own period.
		bearsOnFinding := func(leave calendar.Pause) bool {
			from, to := calendar.Later(leave.From, f.From), calendar.Earliest(leave.To, f.To)
			return len(f.Shares) > 0 || s.Calendar.Between(from, to) > 0
		}
		for _, party := range f.Parties {
			if party.Officer != "" && slices.ContainsFunc(s.breakdown().UnrecordedLeave(party.Officer), bearsOnFinding) {
				f.AwayUnrecorded = append(f.AwayUnrecorded, party)
			}
		}
	}
}

// isWorkOwed reports whether an office should be working on c: the case is open, not suspended, and not waiting for
// anybody else.
func isWorkOwed(c *casefile.Case) bool {
	return c.Started() && !c.Ended() && !c.Suspended() && c.Awaited() == ""
}

// isWithin reports whether the interval [from, to) is shorter than the given time limit. It returns false if the
// calendar cannot compute when the limit ends.
func isWithin(cal *calendar.Calendar, limit calendar.Limit, from, to time.Time) bool {
	if to.Sub(from) < minDuration(limit) {
		return true
	}

	due, _, err := cal.Due(limit, from, nil)
	if err != nil {
		return false
	}
	return to.Before(due)
}

// expiry returns when a time limit expires, given its start time and the pauses during which it does not run. That is
// one [calendar.Tick] after its due date.
//
// It returns the zero time if the limit does not expire by the end of the given period, or if the calendar cannot
// compute the due date.
func (s *search) expiry(limit calendar.Limit, from time.Time, period *span, pauses []calendar.Pause) time.Time {
	// Skip computing the due date if the period is clearly shorter than the limit. The exception is an ongoing period,
	// where hasCome may need the date to schedule the next check of the case.
	isTooShort := period.end.Sub(from) < minDuration(limit)
	isNeededForNext := period.to == nil && s.wantsNext
	if isTooShort && !isNeededForNext {
		return time.Time{}
	}

	due, _, err := s.Calendar.Due(limit, from, pauses)
	if err != nil {
		return time.Time{}
	}

	expires := due.Add(calendar.Tick)
	if due.IsZero() || !s.hasCome(expires, period) {
		return time.Time{}
	}
	return expires
}

// minDuration returns a lower bound on the elapsed time that l takes in any calendar, as a cheap check before computing
// a due date. For example, 3 working days take at least 48 hours.
func minDuration(l calendar.Limit) time.Duration {
	switch l.Unit {
	case calendar.WorkingMinute, calendar.Minute:
		return time.Duration(l.N) * time.Minute
	case calendar.WorkingDay:
		return time.Duration(l.N-1) * 24 * time.Hour
	}
	return 0
}

// runningTime returns the working time in [from, to), excluding pauses. The pauses must not overlap.
func runningTime(cal *calendar.Calendar, from, to time.Time, pauses []calendar.Pause) time.Duration {
	sum := cal.Between(from, to)
	for _, p := range pauses {
		if p.Open() || p.To.After(to) {
			p.To = to
		}
		sum -= cal.Between(calendar.Later(p.From, from), p.To)
	}
	return sum
}

// isNearlyOut reports whether a timer has at most the given percentage of its working time left at the given moment. It
// returns false if the timer is stopped, is paused or has no due date. The calendar must be the one that was used to
// compute timer.Due.
func (s *search) isNearlyOut(cal *calendar.Calendar, timer *sla.Timer, at time.Time, percent int) bool {
	if !timer.Active || timer.Paused() || timer.Due.IsZero() {
		return false
	}

	left := cal.Between(at, timer.Due)
	all := s.stopwatch.Until(runningTime, cal, timer, timer.Due)
	return isSpent(left, all, percent)
}

// isSpent reports whether a time budget is nearly used up: the time left is at most the given percentage of the total.
// It returns false if the total is zero, which can happen when working days are later declared holidays.
func isSpent(left, all time.Duration, percent int) bool {
	return all > 0 && left*100 <= all*time.Duration(percent)
}

func joinPauses(a, b []calendar.Pause) []calendar.Pause {
	if len(b) == 0 {
		return a
	}
	return calendar.MergePauses(slices.Concat(a, b))
}

// atMost returns how many times the procedure allows e's transition to be taken. It returns 0 if there is no limit, or
// if e is not a transition.
func atMost(e *history.Entry) int {
	if e.Transition == nil {
		return 0
	}
	return e.Transition.AtMost
}

// chain lists, in order, the periods for which each unit held a case, or the periods for which each officer held it.
type chain []history.HoldingPeriod

// party returns the unit or officer that held the case during the given period, as a participant in a finding. level
// says whether period.Assignee is an officer or a unit.
func party(level history.Level, part Part, period *history.HoldingPeriod) Party {
	if level == history.Officers {
		return Party{Part: part, Unit: period.Unit, Officer: period.Assignee}
	}
	return Party{Part: part, Unit: period.Assignee}
}

// openingSeq is the sequence number of the entry that opens a case.
const openingSeq = 1
