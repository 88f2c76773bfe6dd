package sla

import (
	"slices"
	"time"

	"github.com/motcua/motcua/engine/calendar"
)

// StepTimer is the name of the timer that counts the time limit of a case's current step. It restarts for each step,
// and for each new [Holder]. Every restart resets Timer.FirstDue and Timer.FirstStarted, which other timers keep from
// their first run.
const StepTimer = "visit"

// Timer tracks one time limit of a case. A timer can be restarted, and each period from a start to a stop is called a
// run. The zero value is a timer that has never started.
type Timer struct {
	Name   string // chosen by the caller, or StepTimer
	Active bool   // a run has started and not stopped; it may be paused
	Run    int    // number of the run, from 1; 0 if the timer never started

	// Limit is the time allowed for the run, including extensions. If Limit is zero, the run is never due.
	Limit Limit
	// LimitIndex says which limit applies to the run, if the procedure declares several alternatives for the timer.
	LimitIndex int
	// FirstLimitIndex is the LimitIndex with which the run started. The two differ if a correction of the case's data
	// has since selected another alternative.
	FirstLimitIndex int
	// BaseLimit, if set, is the run's limit before extensions. It overrides the limit that the procedure declares at
	// LimitIndex, as is needed when the case has migrated to a version that declares a different limit. FirstLimit
	// overrides the limit at FirstLimitIndex in the same way.
	BaseLimit, FirstLimit Limit
	// Balance is set if the case has come back to a step, or has changed hands in it.
	Balance Balance

	// Started and Stopped are the start and the end of the latest run. FirstStarted is the start of run 1.
	Started, Stopped, FirstStarted time.Time
	// Pauses lists the pauses of the latest run, sorted and without overlaps. The last pause may be open (not yet
	// ended). A snapshot in a history may list only its latest pauses, so read it with [Timer.PausesSince].
	Pauses []calendar.Pause
	// OlderPauses holds the pauses before Pauses. Only [Timer.Freeze] sets it, and it is never modified or stored.
	OlderPauses []calendar.Pause `json:"-"`

	// These dates are zero if they do not apply, are not known until a pause ends, or are beyond the end of the
	// calendar:
	//
	//   - FirstDue is the due date of run 1, ignoring pauses.
	//   - Due is the current due date.
	//   - Promised is the date given to the applicant in an apology for a delay.
	FirstDue, Due, Promised time.Time

	// Expired is set by the caller, once it has recorded that Due has passed.
	Expired bool
	// FromReception is set by the caller if run 1 began when the application was received. Correcting the time of
	// receipt then also moves the start of the timer.
	FromReception bool
	// Past holds the timer's earlier limits, which an extension or a restart has replaced, oldest first.
	// [Timer.KeepLimit] adds them, so that a missed limit is not forgotten. Copies of a timer share the slice, so clone
	// it before modifying it.
	Past []PastLimit
}

// Paused reports whether the timer is currently paused. A stopped timer is not paused.
func (t *Timer) Paused() bool {
	n := len(t.Pauses)
	return t.Active && n > 0 && t.Pauses[n-1].To.IsZero()
}

// IsInRun reports whether t is active and t.Run equals the given number. A timer can be started several times, and Run
// tells those runs apart. IsInRun returns false if t is nil.
func (t *Timer) IsInRun(run int) bool { return t != nil && t.Active && t.Run == run }

// WasActiveAt reports whether any run of t had started, and had not stopped, at the given time. A run that is active
// now counts as active at any time since its start.
func (t *Timer) WasActiveAt(at time.Time) bool {
	covers := func(past PastLimit) bool { return !at.Before(past.Started) && at.Before(past.Stopped) }
	isInLatestRun := !at.Before(t.Started) && (t.Active || at.Before(t.Stopped))
	return isInLatestRun || slices.ContainsFunc(t.Past, covers)
}

// PromisedAfterDue returns t.Promised if that date is later than the due date, and otherwise zero. It also returns zero
// if t is nil, or is paused without a due date, because the two dates cannot be compared then.
func (t *Timer) PromisedAfterDue() time.Time {
	if t == nil {
		return time.Time{}
	}

	isDueDeferred := t.Paused() && t.Due.IsZero()
	if isDueDeferred || !t.Promised.After(t.Due) {
		return time.Time{}
	}
	return t.Promised
}

// WasLate reports whether t has missed a deadline in either of two ways:
//
//   - t stopped after its due date
//   - an earlier limit had already run out when it was replaced, for example by an extension
//
// A timer that is still active and has only passed its current due date does not count.
//
// WasLate compares dates and ignores t.Expired, which may never have been set, for example if the timer's start was
// backdated.
func (t *Timer) WasLate() bool {
	for i := range t.Past {
		if t.Past[i].EndedLate() {
			return true
		}
	}
	return t.EndedLate()
}

// EndedLate reports whether the latest run has stopped, and did so after its due date.
func (t *Timer) EndedLate() bool { return !t.Active && !t.Due.IsZero() && t.Stopped.After(t.Due) }

// StoppedInPause reports whether t was stopped during a pause with time still left. Its Due is then zero.
func (t *Timer) StoppedInPause() bool {
	hadTimeLeft := t.Due.IsZero() // a paused timer has a due date only if that passed before the pause
	return !t.Active && hadTimeLeft && len(t.Pauses) > 0 && t.Pauses[len(t.Pauses)-1].To.Equal(t.Stopped)
}

// FinalDue returns the due date to display for t. That is t.Due, unless t stopped in a pause. It is then the date in
// cal that t would have got by resuming at that moment. For example, a limit in days that is due on 15 June, is paused
// on the 8th and stops on the 10th has the final due date 17 June.
//
// The result is zero for such a timer if its limit ends on a fixed date, which t does not hold.
func (t *Timer) FinalDue(cal *calendar.Calendar) time.Time {
	if !t.StoppedInPause() || t.Limit.Until != "" {
		return t.Due
	}
	due, _ := Counter{Calendar: cal}.LimitDue(t.Limit, t.Started, t.PausesSince(time.Time{})) // zero after an error
	return due
}

// CountedPauses returns the pauses to pass to the calendar when computing t.Due.
//
// Those are all its pauses, unless t stopped in a pause. Stopping closed that pause, but the remaining time never ran,
// so t.Due must stay zero. CountedPauses then returns a copy in which the last pause is open.
func (t *Timer) CountedPauses() []calendar.Pause {
	pauses := t.PausesSince(time.Time{})
	if !t.StoppedInPause() {
		return pauses
	}

	pauses = slices.Clone(pauses)
	pauses[len(pauses)-1].To = time.Time{}
	return pauses
}
