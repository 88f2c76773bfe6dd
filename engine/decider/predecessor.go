package decider

import (
	"slices"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/journal"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/sla"
)

// updateInheritedTimer is updateDeclaredTimer for a timer that the case takes over from a voided one.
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

	// The first state must not pause or stop a timer that was running in the voided case, because that case may have
	// got further. Nor may a timer that starts with the opening begin another run, which would give the office its time
	// anew. An opening that ends the case at once does go on to updateDeclaredTimer, which stops an active timer.
	if isOpening && !to.Final() {
		if timer.StartsAtOpening() || d.draftTimer(e, timer.Name).Active {
			return nil
		}
	}
	return d.updateDeclaredTimer(e, timer, to)
}

// inheritTimer adds to the opening the timer of a voided case. One that was running towards no fixed date is counted
// again, because the time since the void counts and the calendar may have changed.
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
		Target:     timer.Target,
	}

	// A limit that lasts until a date keeps the due date that it had in the voided case, if it had one. recount would
	// read the date from the field of the replacement, so a void could move the deadline.
	hasFixedDate := timer.Limit.Until != "" && !timer.Due.IsZero()
	if timer.Active && !hasFixedDate {
		dates, err := d.recalculate(timer, "")
		if err != nil {
			return err
		}
		change.Due = dates.Due
		change.Target = dates.Target
	}

	e.TimerChanges = append(e.TimerChanges, change)
	return nil
}

// wouldFirstStart reports whether entering a state would start a timer for the first time in a case without a
// predecessor.
func (d *env) wouldFirstStart(timer *procedure.Timer, to *procedure.State) bool {
	if timer.StartsAtOpening() {
		return !d.c.Started()
	}
	wasEntered := func(state string) bool { return casefile.CountOf(d.c.StateCounts, state) > 0 }
	return slices.Contains(timer.Starts, to.Name) && !slices.ContainsFunc(timer.Starts, wasEntered)
}

// chooseInheritedLimit lets the values and the version of the replacement choose the limit of an inherited first
// run that is still active, because the case may have been voided for a wrong value or version.
func (d *decider) chooseInheritedLimit(draft *journal.Entry, declared *procedure.Timer) error {
	timer := d.draftTimer(draft, declared.Name)
	index, limit, err := d.chooseLimit(&declared.Within)
	if err != nil {
		return err
	}
	// This stands in for the choice that a first start makes. A run that has stopped was judged in the voided case, and
	// a later run chose its limit when it restarted.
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

	// As in a correction, a timer that has run out gets no later due date, or the void would hide the delay.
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
		OldTarget:  timer.Target,
		Due:        dates.Due,
		Target:     dates.Target,
	})
	return nil
}

// isSameLimit reports whether two limits allow the same time. "Same day" has two spellings, with N 0 or 1.
func isSameLimit(a, b sla.Limit) bool {
	a.N = max(a.N, 1)
	b.N = max(b.N, 1)
	return a == b
}

// unmatchedReceipt returns the receipt of a voided case if reception had started a timer there that this version
// does not have. Otherwise it returns zero.
func (d *env) unmatchedReceipt() time.Time {
	p := &d.c.Predecessor
	for i := range p.Timers {
		if t := &p.Timers[i]; t.FromReception && d.m.Timer(t.Name) == nil {
			return p.ReceivedAt
		}
	}
	return time.Time{}
}
