package finding

import (
	"slices"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/internal/attribution"
	"github.com/motcua/motcua/engine/internal/history"
	"github.com/motcua/motcua/engine/internal/indicator"
	"github.com/motcua/motcua/engine/sla"
)

// caseDetector finds one pattern in a single history.
type caseDetector interface{ find(*search) }

// search runs the case detectors of a framework over one history, one after the other.
type search struct {
	*history.History
	indicatorSet *IndicatorSet
	indicator    *indicator.Indicator

	found []Finding
	first int // the index in found where the current indicator's findings begin

	delays []delayEpisode
	// loops are the findings of a case that went back and forth. The detectors of delay run later, and ask for them.
	loops []Finding
	times *attribution.Breakdown // see account

	allPasses []journalPass // see passes
	hasPasses bool

	// next is the earliest instant after Until at which a detector could report something else. It is
	// collected only if wantsNext is set.
	next      time.Time
	wantsNext bool
}

// isObserved reports whether the history comes from the log of another system, and not from a journal.
func (s *search) isObserved() bool { return s.Machine == nil }

// breakdown returns the account of the case, which it makes at first use. Most cases need none.
func (s *search) breakdown() *attribution.Breakdown {
	if s.times == nil {
		s.times = attribution.Of(s.History)
	}
	return s.times
}

// awaitNewSpan has the case judged again in the next second, if a span may have begun in this one. A span shows in the
// account only once it has a whole second. It can then add to the evidence, or end a vacancy or an idle period.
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

// leaveChangesAt reports whether anybody's leave begins or ends at an instant. It may be that of a substitute.
func (s *search) leaveChangesAt(at time.Time) bool {
	staff := s.ConfigLog.Organisation().At(s.Until)
	return slices.ContainsFunc(staff.People(), func(officer string) bool {
		return staff.AwayUntil(officer, at.Add(-calendar.Tick)).IsZero() != staff.AwayUntil(officer, at).IsZero()
	})
}

// lacksVoidedCase reports whether the case replaces one whose journal is not at hand. The account then knows neither
// how much of each step's time had been used, nor how much had been allowed.
func (s *search) lacksVoidedCase() bool {
	return !s.Case.Predecessor.ReceivedAt.IsZero() && s.Relatives[s.Case.Follows].History == nil
}

// hasCome reports whether an instant is not after the end of a span. If it is after it and the span lasts, time alone
// will bring it, so it is noted in s.next. A detector must ask this of every instant that it waits for.
func (s *search) hasCome(at time.Time, period *span) bool {
	if !at.After(period.end) {
		return true
	}

	if period.to == nil {
		s.next = calendar.Earliest(s.next, at)
	}
	return false
}

// report adds a finding that is proven by e, and cites e. To defaults to the instant at
// which e took effect.
func (s *search) report(e *history.Entry, f Finding) {
	f.Evidence = append(f.Evidence, e.Seq)
	if f.To.IsZero() {
		f.To = e.EffectiveAt()
	}
	s.add(e.At, f)
}

// reportOngoing is like report, but replaces the earlier findings that f continues.
func (s *search) reportOngoing(e *history.Entry, f Finding) {
	f.Evidence = append(f.Evidence, e.Seq)
	s.supersede(&f)
	s.report(e, f)
}

// supersede removes the current indicator's findings that f continues: those all of whose entries it cites too.
// f takes their Since if that is earlier, or if it has none.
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

// add adds a finding that became true at an instant and fills in its indicator. Since defaults to that instant, but an
// ongoing finding brings its own. Lost defaults to the working time from From to To.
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

// isWorkOwed reports whether an office owes work on a case: it is open, not suspended
// and not waiting.
func isWorkOwed(c *casefile.Case) bool {
	return c.Started() && !c.Ended() && !c.Suspended() && c.Awaited() == ""
}

// isWithin reports whether the time between two instants is shorter than a limit.
// A caller that looks for haste passes the calendar of the day, so that a day closed later cannot prove it.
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

// expiry returns when a limit that starts at from expires, one Tick after its due. It is
// zero if that is after the end of a span, or if the calendar cannot tell.
func (s *search) expiry(limit calendar.Limit, from time.Time, period *span, pauses []calendar.Pause) time.Time {
	// This spares most entries the calendar lookup. If the span lasts, s.next may need the instant all the same.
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

// minDuration returns a lower bound on the elapsed time that a limit takes.
func minDuration(l calendar.Limit) time.Duration {
	switch l.Unit {
	case calendar.WorkingMinute, calendar.Minute:
		return time.Duration(l.N) * time.Minute
	case calendar.WorkingDay:
		return time.Duration(l.N-1) * 24 * time.Hour
	}
	return 0
}

// runningTime returns the working time in [from, to) outside the pauses.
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

// isNearlyOut reports whether a running timer has at most percent of its time left at an
// instant. cal must be the calendar that gave its due.
func isNearlyOut(cal *calendar.Calendar, timer *sla.Timer, at time.Time, percent int) bool {
	if !timer.Active || timer.Paused() || timer.Due.IsZero() {
		return false
	}

	left := cal.Between(at, timer.Due)
	all := runningTime(cal, timer.Started, timer.Due, timer.Pauses)
	return isSpent(left, all, percent)
}

// isSpent reports whether left is at most percent of all. It is false if there was no
// time at all, as on days that were declared closed later.
func isSpent(left, all time.Duration, percent int) bool {
	return all > 0 && left*100 <= all*time.Duration(percent)
}

func joinPauses(a, b []calendar.Pause) []calendar.Pause {
	if len(b) == 0 {
		return a
	}
	return calendar.MergePauses(slices.Concat(a, b))
}

// atMost returns how often the procedure allows an entry's move, or 0 for no bound.
func atMost(e *history.Entry) int {
	if e.Transition == nil {
		return 0
	}
	return e.Transition.AtMost
}

// chain is the sequence of a case's holders at one level.
type chain []history.HoldingPeriod

// party returns the holder of a holding period at a level as a party.
func party(level history.Level, part Part, period *history.HoldingPeriod) Party {
	if level == history.Officers {
		return Party{Part: part, Unit: period.Unit, Officer: period.Assignee}
	}
	return Party{Part: part, Unit: period.Assignee}
}

// openingSeq is the sequence number of the entry that opens a case.
const openingSeq = 1
