package casefile

import (
	"cmp"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/procedure"
)

// Timer is one time limit of a case: that of the current visit, or a declared clock. Its due dates
// were computed by Decide from its start, pauses and limit, and are copied from entries.
type Timer struct {
	Name   string // the clock's name, or procedure.VisitClock
	Active bool   // a run has started and not stopped; it may be paused
	Run    int    // number of the run, from 1; 0 if the timer never started
	// Limit is the run's allowance, extensions included. It is zero if the procedure states
	// the allowance only in words. LimitIndex is its index in the procedure's list of limits.
	Limit      procedure.Limit
	LimitIndex int
	// FirstLimitIndex is the LimitIndex with which the run started, before any correction.
	FirstLimitIndex int
	// BaseLimit and FirstLimit stand in for the limits at these two indexes once the case has migrated,
	// because the new version may not have them.
	BaseLimit, FirstLimit procedure.Limit
	// Started and Stopped belong to the latest run. FirstStarted is the start of run 1.
	Started, Stopped, FirstStarted time.Time
	// Pauses belong to the latest run. They are sorted and disjoint, and the last may be open.
	Pauses []calendar.Pause

	// FirstDue is the due date of run 1 without pauses, Due the one in force, Target the district's
	// tighter one, and Promised the date given in an apology. Each is zero if it does not apply, if
	// an open pause defers it, or if it falls beyond the end of the calendar.
	FirstDue, Due, Target, Promised time.Time

	// Expired and TargetMissed are set once an entry records that Due or Target has passed.
	Expired, TargetMissed bool
}

// Paused reports whether the timer is active and in an open pause.
func (t *Timer) Paused() bool {
	n := len(t.Pauses)
	return t.Active && n > 0 && t.Pauses[n-1].To.IsZero()
}

// BeyondCalendar returns the names of the limits that run but have no due date, because they end
// after the calendar does. They get one when the district has a longer calendar.
func (c *Case) BeyondCalendar() (timers []string) {
	add := func(t *Timer) {
		isCounted := t.Limit.Unit != 0 || t.Limit.Until != "" && c.Value(t.Limit.Until).Type != ""
		if t.Active && !t.Paused() && t.Due.IsZero() && isCounted {
			timers = append(timers, t.Name)
		}
	}
	add(&c.Visit)
	for i := range c.Clocks {
		add(&c.Clocks[i])
	}
	return timers
}

// isInRun reports whether t, which may be nil, is active in the given run.
func (t *Timer) isInRun(run int) bool { return t != nil && t.Active && t.Run == run }

// TimerChange is an entry's effect on one timer, with every result that Apply needs.
type TimerChange struct {
	Timer string // a clock's name, or procedure.VisitClock
	Kind  TimerChangeKind
	// Run, Limit, LimitIndex and FirstDue are set for a start. An extension also sets Limit,
	// and a recomputation or a migration for a receipt FirstDue.
	Run        int
	Limit      procedure.Limit
	LimitIndex int
	FirstDue   time.Time
	// Added is the amount of an extension.
	Added calendar.Limit
	// OldDue and OldTarget are the times before an extension, a moved date or a recomputation.
	OldDue, OldTarget time.Time
	// Due and Target are the times in force after the change.
	Due, Target time.Time
	// DueAhead means that the new due date is in the future, so the timer can expire again.
	DueAhead bool
	// Promised is the date given in an apology. Timely means it was given before the due date.
	Promised time.Time
	Timely   bool
	// Later means that a correction or a migration allows more time, even if a pause defers both due dates.
	Later bool
	// KeptStart is set for a start that counts from an earlier time; see Predecessor.Receipt.
	KeptStart time.Time
	// BaseLimit and FirstLimit are set for a migration, like Limit and LimitIndex; see Timer.
	BaseLimit, FirstLimit procedure.Limit
}

// TimerChangeKind names a change of a timer.
type TimerChangeKind string

const (
	// TimerStop ends a run.
	TimerStop TimerChangeKind = "stop"
	// TimerPause freezes the remaining time.
	TimerPause TimerChangeKind = "pause"
	// TimerResume ends a pause.
	TimerResume TimerChangeKind = "resume"
	// TimerStart begins a run with its full allowance.
	TimerStart TimerChangeKind = "start"
	// TimerExtend raises the limit and counts it from the same start.
	TimerExtend TimerChangeKind = "extend"
	// TimerMove moves an "until" limit to the new value of its field.
	TimerMove TimerChangeKind = "move"
	// TimerCorrect sets the limit that corrected values choose, and counts it
	// from the same start.
	TimerCorrect TimerChangeKind = "correct"
	// TimerPromise sets the promised date and leaves the due date unchanged.
	TimerPromise TimerChangeKind = "promise"
	// TimerRecompute recomputes the due dates under a corrected calendar.
	TimerRecompute TimerChangeKind = "recompute"
	// TimerBackdate counts run 1 from an earlier receipt, even if that run is over.
	TimerBackdate TimerChangeKind = "backdate"
	// TimerMigrate carries a timer over to another version, even if it has stopped.
	TimerMigrate TimerChangeKind = "migrate"
)

// applyTimerChanges applies the entry's timer changes. It returns why one does not fit,
// or "".
func (c *Case) applyTimerChanges(e *Entry) string {
	for i := range e.TimerChanges {
		change := &e.TimerChanges[i]
		t := c.Timer(change.Timer)
		if t == nil {
			if change.Kind != TimerStart {
				return "changes a timer that never started"
			}
			c.Clocks = upsert(c.Clocks, change.Timer, Timer{Name: change.Timer}, func(t *Timer) string { return t.Name })
			t = c.Clock(change.Timer)
		}
		if change.Kind != TimerStart && change.Kind != TimerBackdate && change.Kind != TimerMigrate && !t.Active {
			return "changes a timer that is not active"
		}
		if t.Expired && change.Kind != TimerStart && !change.DueAhead {
			c.fold.moveUsedDue(t, change.Due)
		}
		if change.Kind == TimerBackdate {
			t.backdate(change, e.Gap.From)
			continue
		}
		t.apply(change, e.EffectiveAt())
	}
	return ""
}

// moveUsedDue keeps the automatic moves of an expired timer used up when its due moves
// to an instant that has also passed.
func (f *foldState) moveUsedDue(t *Timer, due time.Time) {
	for i := range f.usedMoves {
		if f.usedMoves[i].timer == t.Name && f.usedMoves[i].due.Equal(t.Due) {
			f.usedMoves[i].due = due
		}
	}
}

// apply makes one change, effective at the given instant.
func (t *Timer) apply(change *TimerChange, at time.Time) {
	switch change.Kind {
	case TimerStart:
		t.start(change, cmp.Or(change.KeptStart, at))
		return
	case TimerStop:
		t.resume(at)
		t.Active, t.Stopped = false, at
		return
	case TimerPromise:
		t.Promised = change.Promised
		return
	case TimerPause:
		t.pause(at)
	case TimerResume:
		t.resume(at)
	case TimerExtend:
		t.Limit = change.Limit
	case TimerCorrect:
		if change.LimitIndex != t.LimitIndex {
			t.BaseLimit = procedure.Limit{}
		}
		t.Limit, t.LimitIndex = change.Limit, change.LimitIndex
	case TimerMigrate:
		t.Limit = change.Limit
		t.LimitIndex = change.LimitIndex
		t.FirstLimitIndex = change.LimitIndex
		t.BaseLimit = change.BaseLimit
		t.FirstLimit = change.FirstLimit
		t.FirstDue = cmp.Or(change.FirstDue, t.FirstDue)
	case TimerRecompute:
		if t.Run == 1 {
			t.FirstDue = change.FirstDue
		}
	}
	t.Due, t.Target = change.Due, change.Target
	if change.DueAhead {
		t.Expired = false
	}
}

// start begins a run. The promise and the first due of run 1 are kept.
func (t *Timer) start(change *TimerChange, at time.Time) {
	pauses := t.Pauses[:0]
	if cap(pauses) == 0 {
		pauses = make([]calendar.Pause, 0, spareCapacity)
	}
	since := t.FirstStarted
	first := t.FirstDue
	firstLimit := t.FirstLimit
	if change.Run == 1 || change.Timer == procedure.VisitClock {
		since = at
		first = change.FirstDue
		firstLimit = procedure.Limit{}
	}
	*t = Timer{
		Name: change.Timer, Active: true, Run: change.Run, Limit: change.Limit, LimitIndex: change.LimitIndex, Started: at, FirstStarted: since,
		FirstLimitIndex: change.LimitIndex, FirstLimit: firstLimit, Pauses: pauses,
		FirstDue: first, Due: change.Due, Target: change.Target, Promised: t.Promised,
	}
}

// backdate moves the start of run 1 to an earlier instant.
func (t *Timer) backdate(change *TimerChange, start time.Time) {
	if t.Run == 1 {
		t.Started = start
	}
	t.FirstStarted = start
	t.FirstDue = change.FirstDue
	t.Due = change.Due
	t.Target = change.Target
}

// pause opens a pause, or reopens one that ended at this instant.
func (t *Timer) pause(at time.Time) {
	if n := len(t.Pauses); n > 0 && t.Pauses[n-1].To.Equal(at) {
		t.Pauses[n-1].To = time.Time{}
		return
	}
	t.Pauses = append(t.Pauses, calendar.Pause{From: at})
}

// resume ends an open pause. A pause of zero length is removed.
func (t *Timer) resume(at time.Time) {
	n := len(t.Pauses)
	if n == 0 || !t.Pauses[n-1].To.IsZero() {
		return
	}
	if t.Pauses[n-1].From.Equal(at) {
		t.Pauses = t.Pauses[:n-1]
		return
	}
	t.Pauses[n-1].To = at
}
