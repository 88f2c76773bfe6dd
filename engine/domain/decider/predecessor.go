package decider

import (
	"slices"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/domain/sla"
)

// updateInheritedTimer starts, pauses, resumes or stops an inherited timer when the case enters the given state. It
// records the changes in the journal entry e.
//
// A timer is inherited when a case replaces one that was voided. The new case continues the old case's timers, so that
// voiding gains the office no time.
func (d *decider) updateInheritedTimer(e *journal.Entry, timer *procedure.Timer, to *procedure.State) error {
	isOpening := !d.c.Started()
	if isOpening {
		if err := d.inheritTimer(e, d.c.Predecessor.InheritedTimer(timer.Name)); err != nil {
			return err
		}
	}
	if d.wouldFirstStart(timer, to) {
		if err := d.chooseInheritedLimit(e, timer); err != nil {
			return err
		}
	}

	// When the new case is being opened, leave two kinds of timer as they are:
	//
	//   - one that was running, because the voided case may have got further than the first state;
	//   - one that starts whenever a case opens, because a restart would give the office its full time again.
	//
	// But if the new case ends at once, fall through so that the timer stops.
	if isOpening && !to.Final() {
		if timer.StartsAtOpening() || d.draftTimer(e, timer.Name).Active {
			return nil
		}
	}
	return d.updateDeclaredTimer(e, timer, to)
}

// inheritTimer lets a new case continue a timer of the voided case that it replaces. It appends the change to the
// opening entry e.
//
// The due date of an active timer is recalculated, because the time since the voiding counts and the calendar may have
// changed. A limit that is a fixed date keeps its due date.
func (d *decider) inheritTimer(e *journal.Entry, timer *sla.Timer) error {
	change := sla.Change{
		Timer:      timer.Name,
		Kind:       sla.Inherit,
		Run:        timer.Run,
		Limit:      timer.Limit,
		LimitIndex: timer.LimitIndex,
		KeptStart:  timer.Started,
		FirstDue:   timer.FirstDue,
		Due:        timer.Due,
	}

	// If the limit is a date from a field, keep the due date of the voided case. recalculate would read the field of
	// the new case, so voiding a case could move the deadline.
	hasFixedDate := timer.Limit.Until != "" && !timer.Due.IsZero()
	if timer.Active && !hasFixedDate {
		dates, err := d.recalculate(timer, "")
		if err != nil {
			return err
		}
		change.Due = dates.Due
	}

	e.TimerChanges = append(e.TimerChanges, change)
	return nil
}

// wouldFirstStart reports whether the procedure would start the timer for the first time when the case enters the given
// state. It ignores whether the timer is already running. A timer can be running early if the case replaces a voided
// case, or was transferred from another district.
func (d *env) wouldFirstStart(timer *procedure.Timer, to *procedure.State) bool {
	if timer.StartsAtOpening() {
		return !d.c.Started()
	}
	wasEntered := func(state string) bool { return casefile.CountOf(d.c.StateCounts, state) > 0 }
	return slices.Contains(timer.Starts, to.Name) && !slices.ContainsFunc(timer.Starts, wasEntered)
}

// chooseInheritedLimit rechecks the limit of a timer that was carried over from another case, one that was transferred
// here or voided. That case may have chosen the limit from a wrong field value or procedure version. The check is made
// when this case reaches the point where the timer would normally start.
//
// If the limit differs, it appends a correction to the given journal entry. Any extensions are kept.
func (d *decider) chooseInheritedLimit(draft *journal.Entry, declared *procedure.Timer) error {
	timer := d.draftTimer(draft, declared.Name)
	index, limit, err := d.chooseLimit(&declared.Within)
	if err != nil {
		return err
	}
	// Change only a timer that is still active and has not been restarted (Run is 1). A stopped timer's result is
	// settled, and a restarted timer chose its limit when it restarted.
	isUnchanged := index == timer.LimitIndex && isSameLimit(limit, timer.BaseLimit)
	if !timer.Active || timer.Run > 1 || isUnchanged {
		return nil
	}

	timer.Limit, err = d.withExtensions(limit, timer)
	if err != nil {
		return err
	}
	timer.LimitIndex = index
	dates, err := d.recalculate(timer, "")
	if err != nil {
		return err
	}

	// Do not postpone a due date that has passed, because voiding a case would then hide the delay. Corrections follow
	// the same rule.
	if draft.At.After(timer.Due) && calendar.IsLater(dates.Due, timer.Due) {
		return nil
	}

	draft.TimerChanges = append(draft.TimerChanges, sla.Change{
		Timer:      timer.Name,
		Kind:       sla.Correct,
		Limit:      timer.Limit,
		LimitIndex: index,
		BaseLimit:  limit,
		OldDue:     timer.Due,
		Due:        dates.Due,
	})
	return nil
}

// isSameLimit reports whether a and b are the same limit. It treats an N of 0 as 1, because the limit "same day" can be
// stored with either.
func isSameLimit(a, b sla.Limit) bool {
	a.N = max(a.N, 1)
	b.N = max(b.N, 1)
	return a == b
}

// unmatchedReceipt returns a fallback start time for the timers of a case that replaces a voided case.
//
// Normally the new case continues the old case's timers, matching them by name. If an old timer has no match, and
// counted from the time at which the application was received, the result is that time. Otherwise the result is zero.
func (d *env) unmatchedReceipt() time.Time {
	p := &d.c.Predecessor
	for i := range p.Timers {
		if t := &p.Timers[i]; t.FromReception && d.m.Timer(t.Name) == nil {
			return p.ReceivedAt
		}
	}
	return time.Time{}
}
