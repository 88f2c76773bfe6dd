package casefile

import (
	"cmp"
	"slices"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/sla"
)

// This file decides whether a case is late. A case is late if it missed a date that was due to the applicant, which is
// the due date of the timer that was its [Case.ResultTimer] at that moment. Any other due date is internal, and missing
// it is like missing the limit of a step.

// ResultTimer returns the timer that gives the date on which the applicant is due to get the result. It returns nil if
// the case has ended or no such timer is active.
//
// Several timers in c.Timers may be active, some of which limit only a part of the work. ResultTimer chooses the timer
// that started first and, in a tie, the timer whose date was on the applicant's receipt: that with the latest original
// due date. So pausing or restarting an inner timer never makes it the applicant's.
func (c *Case) ResultTimer() *sla.Timer {
	if c.Ended() {
		return nil
	}
	// A child case may have only a step timer, which then gives the date of its result. The timer is not used while the
	// case is waiting, because it then counts somebody else's time.
	if !c.IsStepTimer(sla.StepTimer) && c.Wait == "" {
		return &c.StepTimer
	}

	var result *sla.Timer
	for i := range c.Timers {
		if timer := &c.Timers[i]; timer.Active && (result == nil || encloses(timer, result)) {
			result = timer
		}
	}
	return result
}

// LastResultTimer returns the [Case.ResultTimer] or, if no timer is active, the timer that stopped last. It returns nil
// if no timer has started.
func (c *Case) LastResultTimer() (last *sla.Timer) {
	if timer := c.ResultTimer(); timer != nil {
		return timer
	}
	for i := range c.Timers {
		if timer := &c.Timers[i]; last == nil || timer.Stopped.After(last.Stopped) ||
			(timer.Stopped.Equal(last.Stopped) && encloses(timer, last)) {
			last = timer
		}
	}
	return last
}

// ResultDue says when the result of a case is due. A date is zero if there is none, as while the timer is paused.
type ResultDue struct {
	Legal time.Time // the date that the law sets, by which figures judge the case
	Told  time.Time // the date to tell the applicant: Legal, or a later date that an apology has promised
	Limit sla.Limit // the time limit from which Legal was counted
}

// Due returns the dates of the [Case.LastResultTimer]. Every paper, page and message takes its due date from here.
func (c *Case) Due() ResultDue {
	timer := c.LastResultTimer()
	if timer == nil {
		return ResultDue{}
	}
	return ResultDue{Legal: timer.Due, Told: calendar.Later(timer.Due, timer.Promised), Limit: timer.Limit}
}

// encloses reports whether outer rather than inner gives the applicant's date while both are active.
func encloses(outer, inner *sla.Timer) bool {
	switch {
	case !outer.FirstStarted.Equal(inner.FirstStarted):
		return outer.FirstStarted.Before(inner.FirstStarted)
	case !outer.FirstDue.Equal(inner.FirstDue):
		return calendar.IsLater(outer.FirstDue, inner.FirstDue) // a zero date is beyond the calendar
	}
	return outer.Due.After(inner.Due)
}

// IsInternalDue reports whether due, a present or former due date of the named timer, binds the office only internally,
// so that missing it does not make the case late. That is so for the limit of a step, and for a timer that was not the
// [Case.ResultTimer] at that date.
//
// For example, a request arrives on 2 March. Its draft is due on the 16th, and its answer on the 30th. The 16th is
// internal, because the timer of the answer was active then.
//
// If the timer stopped before due, it is judged as it was just before it stopped. The result is false for a timer that
// only measures a period.
func (c *Case) IsInternalDue(timer string, due time.Time) bool {
	i := slices.IndexFunc(c.Timers, func(t sla.Timer) bool { return t.Name == timer })
	if i < 0 {
		return c.IsStepTimer(timer)
	}

	inner := &c.Timers[i]
	at := cmp.Or(due, inner.Started) // a paused timer has no due date
	if inner.Limit.IsDated() {       // its date may have passed before any timer started
		at = calendar.Later(at, inner.FirstStarted)
	}
	if !inner.Active {
		at = calendar.Earliest(at, inner.Stopped.Add(-calendar.Tick))
	}
	for j := range c.Timers {
		if outer := &c.Timers[j]; encloses(outer, inner) && outer.WasActiveAt(at) {
			return true
		}
	}
	return false
}

// MissedResultDues returns the limits of t that made the case late by until, oldest first. These are the limits that
// [sla.Timer.Missed] returns, without the internal ones.
func (c *Case) MissedResultDues(t *sla.Timer, until time.Time) []sla.Miss {
	return slices.DeleteFunc(t.Missed(until), func(miss sla.Miss) bool { return c.IsInternalDue(t.Name, miss.Due) })
}

// WasOverdueOnArrival reports whether t depends on a date that had already made it overdue when the application was
// first received. A date that the office brought forward afterwards does not count.
func (c *Case) WasOverdueOnArrival(t *sla.Timer) bool {
	return t != nil && t.Limit.IsDated() && c.precedesReceipt(t.FirstDue)
}

// FirstAvoidableMiss returns the first due date that made the case late by until, or zero if there is none. It leaves
// out the dates that had passed when the case arrived; see [Case.WasOverdueOnArrival].
func (c *Case) FirstAvoidableMiss(until time.Time) (due time.Time) {
	for i := range c.Timers {
		timer := &c.Timers[i]
		for _, miss := range c.MissedResultDues(timer, until) {
			if !c.WasOverdueOnArrival(timer) || !c.precedesReceipt(miss.Due) {
				due = calendar.Earliest(due, miss.Due)
			}
		}
	}
	return due
}

func (c *Case) precedesReceipt(due time.Time) bool {
	return !due.IsZero() && due.Before(calendar.Earliest(c.CountsFrom(), c.Received()))
}

// HasMissedLimit reports whether the case has ever missed a date that was due to the applicant, even if the timer has
// since stopped, restarted or been extended. In a child case, the applicant is the office that asked.
func (c *Case) HasMissedLimit() bool {
	madeLate := func(t sla.Timer) bool {
		if (t.Expired || t.EndedLate()) && !c.IsInternalDue(t.Name, t.Due) {
			return true
		}
		return slices.ContainsFunc(t.Past, func(past sla.PastLimit) bool {
			return past.EndedLate() && !c.IsInternalDue(t.Name, past.Due)
		})
	}
	return madeLate(c.StepTimer) || slices.ContainsFunc(c.Timers, madeLate)
}

// HasMissedLimitUnder is [Case.HasMissedLimit] for a decision under the given rules. Without
// [journal.Edition.ExcusesInnerTimers], missing any declared timer makes a case late.
func (c *Case) HasMissedLimitUnder(rules journal.Edition) bool {
	hasRunOut := func(t sla.Timer) bool { return t.Expired || t.WasLate() }
	return c.HasMissedLimit() || (!rules.ExcusesInnerTimers() && slices.ContainsFunc(c.Timers, hasRunOut))
}

// IsPastResultDue reports whether the case is still open although the date for its result has passed. In a child case,
// that is the date for its answer.
func (c *Case) IsPastResultDue() bool {
	t := c.ResultTimer()
	return t != nil && t.Expired && !c.IsInternalDue(t.Name, t.Due)
}

// IsResultOverdue is like [Case.IsPastResultDue], but returns false for a child case, because a late child is only a
// late step of its parent's application.
func (c *Case) IsResultOverdue() bool { return c.Parent.Case == "" && c.IsPastResultDue() }
