package casefile

import (
	"cmp"
	"slices"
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
	// FromReception means that reception started run 1, so that a stated receipt moves its start.
	FromReception bool
	// Past holds the limits that no longer apply, the oldest first. The visit's timer keeps only those that
	// were recorded as overdue. Copies of a case share the list, so it is replaced and never modified.
	Past []PastLimit
}

// PastLimit is a time limit that a new run, an extension or a new date has replaced. The first six fields are those
// that its [Timer] had, except that Stopped is when the limit ceased to apply.
type PastLimit struct {
	Run              int
	Limit            procedure.Limit
	Started, Stopped time.Time
	Pauses           []calendar.Pause
	Due              time.Time
	// ExtendedBy is the event of the move that extended the limit, or "". Added is the amount of that extension.
	ExtendedBy string
	Added      calendar.Limit
	// seq is the entry that replaced the limit. It is 0 if that entry belongs to a voided case.
	seq int64
}

// timer returns the limit as a timer that has stopped.
func (p *PastLimit) timer() *Timer {
	return &Timer{Run: p.Run, Limit: p.Limit, Started: p.Started, Stopped: p.Stopped, Pauses: p.Pauses, Due: p.Due}
}

func (p *PastLimit) endedLate() bool { return !p.Due.IsZero() && p.Stopped.After(p.Due) }

// WasLate reports whether the timer stopped after its due date, or one of its past limits ran out before it was
// replaced. An earlier receipt or a voided case can make that so without an Expired entry.
func (t *Timer) WasLate() bool {
	for i := range t.Past {
		if t.Past[i].endedLate() {
			return true
		}
	}
	return t.endedLate()
}

// endedLate reports whether the latest run has stopped, and did so after its due date.
func (t *Timer) endedLate() bool { return !t.Active && !t.Due.IsZero() && t.Stopped.After(t.Due) }

// extensions returns the past limits that extensions of the latest run replaced, the oldest first.
func (t *Timer) extensions() []PastLimit {
	isOther := func(p PastLimit) bool { return p.Run != t.Run || p.ExtendedBy == "" }
	return slices.DeleteFunc(slices.Clone(t.Past), isOther)
}

// unextendedLimit returns the limit of a clock's latest run without its extensions.
func (t *Timer) unextendedLimit() procedure.Limit {
	limit := t.Limit
	for _, past := range t.extensions() {
		limit.N -= max(past.Added.N, 1) // "same day" may have an N of 0
	}
	return limit
}

// pastLimitOf returns the past limit that an Expired entry of the timer refers to, or nil.
func (t *Timer) pastLimitOf(expiry *passedDeadline) *PastLimit {
	for i := range t.Past {
		if past := &t.Past[i]; past.Run == expiry.Run && past.seq > expiry.seq {
			return past
		}
	}
	return nil
}

// Paused reports whether the timer is active and in an open pause.
func (t *Timer) Paused() bool {
	n := len(t.Pauses)
	return t.Active && n > 0 && t.Pauses[n-1].To.IsZero()
}

// BeyondCalendar returns the names of the limits that run but have no due date, because the calendar does not cover
// their end. They get one when the district has a calendar that does.
func (c *Case) BeyondCalendar() (timers []string) {
	add := func(t *Timer) {
		if !t.Active || t.Paused() || !t.Due.IsZero() {
			return
		}

		// A timer also lacks a due date if its limit is stated only in words, or its date is not known yet.
		hasAmount := t.Limit.Unit != 0
		hasDate := t.Limit.Until != "" && c.Value(t.Limit.Until).Type != ""
		if hasAmount || hasDate {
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
	// Run, Limit, LimitIndex and FirstDue are set for a start and an inheritance. An extension also sets Limit,
	// a recount Run, and a recomputation or a migration for a receipt FirstDue.
	Run        int
	Limit      procedure.Limit
	LimitIndex int
	FirstDue   time.Time
	// Added is the amount of an extension. For TimerCorrectExtension it is the new amount, or zero for none.
	Added calendar.Limit
	// Extension is set for TimerCorrectExtension. It is the entry whose extension is corrected.
	Extension int64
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
	// KeptStart is set if a start or a resumption counts from an earlier time: a stated receipt, or that of a
	// voided case. For an inheritance it is the start of the run.
	KeptStart time.Time
	// BaseLimit and FirstLimit are set for a migration and for TimerFollow, like Limit; see Timer. BaseLimit is
	// also set if a replacement chooses another limit for an inherited clock, or a correction recounts a share.
	BaseLimit, FirstLimit procedure.Limit
	// Past is set for the recount of a past limit. It is that limit's position in Timer.Past, from 1.
	Past int
	// IsPeriod is set for the start of a clock that is no deadline; see Case.Periods.
	IsPeriod bool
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
	// TimerFollow gives a step the time that the same move adds to a clock.
	TimerFollow TimerChangeKind = "follow"
	// TimerInherit takes a clock over from a voided case, as it stood there.
	TimerInherit TimerChangeKind = "inherit"
	// TimerRecount gives a new due date to a run that has stopped, or to a past limit.
	TimerRecount TimerChangeKind = "recount"
	// TimerMove moves an "until" limit to the new value of its field.
	TimerMove TimerChangeKind = "move"
	// TimerCorrect sets the limit that corrected values choose, and counts it
	// from the same start.
	TimerCorrect TimerChangeKind = "correct"
	// TimerCorrectExtension sets the limit that a corrected extension leaves, and counts it from the same start. It
	// also adjusts a step that got time from the extension of a clock.
	TimerCorrectExtension TimerChangeKind = "correct_extension"
	// TimerPromise sets the promised date and leaves the due date unchanged.
	TimerPromise TimerChangeKind = "promise"
	// TimerRecompute recomputes the due dates under a corrected calendar.
	TimerRecompute TimerChangeKind = "recompute"
	// TimerBackdate counts run 1 from an earlier receipt, even if that run is over.
	TimerBackdate TimerChangeKind = "backdate"
	// TimerMigrate carries a timer over to another version, even if it has stopped.
	TimerMigrate TimerChangeKind = "migrate"
)

// applyTimerChanges applies the entry's timer changes. It returns why one does not fit, or "".
func (c *Case) applyTimerChanges(e *Entry) string {
	isReception := c.isReception(e)
	for i := range e.TimerChanges {
		change := &e.TimerChanges[i]
		if reason := c.checkTimerChange(change); reason != "" {
			return reason
		}
		timer := c.ensureTimer(change)

		// The automatic moves that an expiry has used up are tied to its due date. If the timer stays expired they must
		// follow the new date, or they would fire again. A new run or a due date in the future ends the expiry, and a
		// recount concerns only a limit that has ended. A promise moves no date: it carries the clock's due date from
		// before the entry. A stop is not excepted, because no move fires for a timer that has stopped.
		staysExpired := timer.Expired && change.Kind != TimerStart && change.Kind != TimerRecount && !change.DueAhead
		if staysExpired && change.Kind != TimerPromise {
			c.fold.moveUsedDue(timer, change.Due)
		}
		if c.keepsReplacedLimit(timer, change) {
			timer.keepLimit(change, e)
		}
		c.recordGranted(timer, change, e)
		c.changeTimer(timer, change, e)

		// An officer may later state that the application came earlier. That moves the start of a clock which was
		// started at the reception of the case. It moves no visit and no later run.
		startsClockFirstTime := change.Kind == TimerStart && change.Run == 1 && timer != &c.Visit
		if startsClockFirstTime {
			timer.FromReception = isReception
		}
	}
	return ""
}

// ensureTimer returns the timer of a change. It first adds a clock or a period that the case does not have yet.
func (c *Case) ensureTimer(change *TimerChange) *Timer {
	name := change.Timer
	if timer := c.Timer(name); timer != nil {
		return timer
	}

	list := &c.Clocks
	if change.IsPeriod {
		list = &c.Periods
	}
	*list = upsert(*list, name, Timer{Name: name}, func(t *Timer) string { return t.Name })
	return c.Clock(name)
}

// checkTimerChange returns why a change does not fit its timer, or "".
func (c *Case) checkTimerChange(change *TimerChange) string {
	timer := c.Timer(change.Timer)

	// Only a start and an inheritance can create a timer.
	switch {
	case change.Kind == TimerStart:
		return ""
	case change.Kind == TimerInherit:
		if timer != nil || c.Predecessor.clock(change.Timer) == nil {
			return "inherits a clock that has started, or that the voided case did not have"
		}
		return ""
	case timer == nil:
		return "changes a timer that never started"
	}

	switch change.Kind {
	case TimerRecount:
		// Past counts from 1, and 0 means the latest run, which must have stopped.
		isOutOfRange := change.Past < 0 || change.Past > len(timer.Past)
		isStillRunning := change.Past == 0 && timer.Active
		if isOutOfRange || isStillRunning {
			return "recounts a limit that has not ended"
		}
	case TimerBackdate, TimerMigrate:
		// These also apply to a timer that has stopped: an earlier receipt can make a finished run late, and a
		// migration carries every timer over to the other version.
	default:
		if !timer.Active {
			return "changes a timer that is not active"
		}
	}
	return ""
}

// changeTimer makes one change of an entry to t, which is a timer of the case or a copy of one.
func (c *Case) changeTimer(t *Timer, change *TimerChange, e *Entry) {
	switch change.Kind {
	case TimerInherit:
		t.inherit(c.Predecessor.clock(change.Timer), change)
	case TimerBackdate:
		t.backdate(change, e.Gap.From)
	case TimerRecount:
		t.applyRecount(change)
	default:
		t.apply(change, cmp.Or(change.KeptStart, e.EffectiveAt()))
	}
}

// keepsReplacedLimit reports whether a change replaces a limit that belongs in Timer.Past.
func (c *Case) keepsReplacedLimit(t *Timer, change *TimerChange) bool {
	switch change.Kind {
	case TimerStart, TimerExtend, TimerFollow, TimerMove:
		return t.Run > 0 && (t != &c.Visit || c.isStepOverdue())
	}
	return false
}

// isStepOverdue reports whether an Expired entry records the current step as overdue.
func (c *Case) isStepOverdue() bool {
	if !c.Visit.Expired {
		return false
	}
	return slices.ContainsFunc(c.fold.deadlines, func(p passedDeadline) bool {
		return p.isOverdue() && p.Timer == procedure.VisitClock && p.Run == c.Visit.Run
	})
}

// keepLimit adds to Past the limit that a change is about to replace.
func (t *Timer) keepLimit(change *TimerChange, e *Entry) {
	// Stop a copy, because the timer itself may go on.
	old := *t
	old.Pauses = slices.Clone(t.Pauses)
	if old.Active { // a clock that starts another run has stopped already, and keeps that time
		old.stop(e.EffectiveAt())
	}

	past := PastLimit{
		Run:     old.Run,
		Limit:   old.Limit,
		Started: old.Started,
		Stopped: old.Stopped,
		Pauses:  old.Pauses,
		Due:     old.Due,
		seq:     e.Seq,
	}
	// The replacement of a voided case counts the extensions by these fields, and subtracts them to find the original
	// limit. TimerFollow only passes a clock's extension on to the step, so it is not recorded as another.
	if change.Kind == TimerExtend {
		past.ExtendedBy = e.Event
		past.Added = change.Added
	}

	t.Past = append(slices.Clip(t.Past), past) // clipped, because copies of the case share the list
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
		t.start(change, at)
		return
	case TimerStop:
		t.stop(at)
		return
	case TimerPromise:
		t.Promised = change.Promised
		return

	// The remaining kinds also get the due dates of the change, below. TimerMove gets nothing else, so it has no case.
	case TimerPause:
		t.pause(at)
	case TimerResume:
		t.resume(at)
	case TimerExtend, TimerCorrectExtension:
		t.Limit = change.Limit
	case TimerFollow:
		t.Limit = change.Limit
		t.BaseLimit = change.BaseLimit
		t.FirstLimit = change.FirstLimit
	case TimerCorrect:
		if change.LimitIndex != t.LimitIndex { // BaseLimit stood in for the limit at the old index
			t.BaseLimit = procedure.Limit{}
		}
		// The change has a BaseLimit only if the replacement of a voided case chooses the limit of an inherited clock, or
		// a correction recounts a share of the total.
		t.BaseLimit = cmp.Or(change.BaseLimit, t.BaseLimit)
		t.Limit = change.Limit
		t.LimitIndex = change.LimitIndex
	case TimerMigrate:
		t.Limit = change.Limit
		t.LimitIndex = change.LimitIndex
		t.FirstLimitIndex = change.LimitIndex
		t.BaseLimit = change.BaseLimit
		t.FirstLimit = change.FirstLimit
		t.FirstDue = cmp.Or(change.FirstDue, t.FirstDue) // only a migration for an earlier receipt changes it
	case TimerRecompute:
		// A clock's FirstDue belongs to run 1, so a later run leaves it alone. A later visit is a later run too, and so
		// keeps the date of the former calendar. That does no harm, because no lateness is judged by a visit's FirstDue.
		if t.Run == 1 {
			t.FirstDue = change.FirstDue
		}
	}

	t.Due = change.Due
	t.Target = change.Target
	if change.DueAhead {
		t.Expired = false
	}
}

// start begins a run. The promise, the past limits and FromReception are kept. A later run of a clock also keeps
// FirstStarted, FirstDue and FirstLimit.
func (t *Timer) start(change *TimerChange, at time.Time) {
	// Reuse or reserve room for pauses, so that applying the first of them allocates nothing.
	pauses := t.Pauses[:0]
	if cap(pauses) == 0 {
		pauses = make([]calendar.Pause, 0, spareCapacity)
	}

	// Each visit has a limit of its own, so it counts as a first run.
	firstStarted := t.FirstStarted
	firstDue := t.FirstDue
	firstLimit := t.FirstLimit
	if change.Run == 1 || change.Timer == procedure.VisitClock {
		firstStarted = at
		firstDue = change.FirstDue
		firstLimit = procedure.Limit{}
	}

	*t = Timer{
		Name:            change.Timer,
		Active:          true,
		Run:             change.Run,
		Limit:           change.Limit,
		LimitIndex:      change.LimitIndex,
		FirstLimitIndex: change.LimitIndex,
		FirstLimit:      firstLimit,
		Started:         at,
		FirstStarted:    firstStarted,
		Pauses:          pauses,
		FirstDue:        firstDue,
		Due:             change.Due,
		Target:          change.Target,
		Promised:        t.Promised,
		FromReception:   t.FromReception,
		Past:            t.Past,
	}
}

// stop ends the run, and its open pause with it.
func (t *Timer) stop(at time.Time) {
	t.resume(at)
	t.Active = false
	t.Stopped = at
}

// inherit makes t a copy of a voided case's clock, with the due dates of the change.
func (t *Timer) inherit(clock *Timer, change *TimerChange) {
	pauses := append(t.Pauses[:0], clock.Pauses...)
	*t = *clock
	t.Pauses = pauses
	t.Due = change.Due
	t.Target = change.Target
}

// backdate moves the start of run 1 to an earlier instant.
func (t *Timer) backdate(change *TimerChange, start time.Time) {
	t.moveFirstStart(start)
	t.FirstDue = change.FirstDue
	t.Due = change.Due
	t.Target = change.Target
}

// moveFirstStart sets the start of run 1, also in its past limits.
func (t *Timer) moveFirstStart(start time.Time) {
	t.FirstStarted = start
	if t.Run == 1 {
		t.Started = start
	}

	t.Past = slices.Clone(t.Past) // copies of the case share the list
	for i := range t.Past {
		if t.Past[i].Run == 1 {
			t.Past[i].Started = start
		}
	}
}

// applyRecount sets the due date of the stopped timer, or of one of its past limits.
func (t *Timer) applyRecount(change *TimerChange) {
	if change.Past > 0 {
		t.Past = slices.Clone(t.Past) // copies of the case share the list
		t.Past[change.Past-1].Due = change.Due
		return
	}

	t.Due = change.Due
	t.Expired = t.Expired && t.endedLate()
}

// clearLateness drops the due date of a past limit whose expiry was lifted without a recount.
func (t *Timer) clearLateness(expiry *passedDeadline) {
	if past := t.pastLimitOf(expiry); past == nil || !past.endedLate() {
		return
	}

	// Copies of the case share the list, so change the limit in a clone.
	t.Past = slices.Clone(t.Past)
	t.pastLimitOf(expiry).Due = time.Time{}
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
	last := len(t.Pauses) - 1
	if last < 0 || !t.Pauses[last].To.IsZero() {
		return
	}

	if t.Pauses[last].From.Equal(at) {
		t.Pauses = t.Pauses[:last]
		return
	}
	t.Pauses[last].To = at
}
