package casefile

import (
	"cmp"
	"slices"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/journal"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/sla"
)

// GrantedTime is time that an entry has added to one run of a timer, and that no correction has removed.
type GrantedTime struct {
	Seq   int64  // the move, or the opening that inherited the extension from a voided case
	event string // of the move
	state string // in which the move was made; "" if it was inherited
	Timer string
	run   int
	// IsFollow means that the timer is a step, which got the time together with a declared timer.
	IsFollow bool
	// Added is the amount. gained is by how much it raised the limit, which may have had another kind of unit.
	Added, Gained calendar.Limit
}

// CorrectableExtension returns the latest extension of a timer's current run, and the rule of the move that granted
// it. Both are nil if the timer has stopped or has no extension, if its limit can no longer contain that extension, or
// if m has no such rule.
func CorrectableExtension(m *procedure.Machine, c *Case, timer string) (*GrantedTime, *procedure.Extension) {
	granted := c.latestExtension(timer)
	if granted == nil {
		return nil, nil
	}

	// A corrected value or a migration may have chosen a limit to which the extension could not be added; see
	// withExtensions. Unit is 0 if the limit is no amount, such as a date. A limit in working minutes can contain an
	// extension of any kind, converted into minutes.
	unit := c.Timer(timer).Limit.Unit
	if unit == 0 || (unit != calendar.WorkingMinute && unit.Kind() != granted.Gained.Unit.Kind()) {
		return nil, nil
	}

	// Several states may have a move of that name, so the one in which it was made prevails. That state is unknown for
	// an inherited extension, and a migration may have renamed it.
	var rule *procedure.Extension
	for _, state := range m.States {
		transition := state.Transition(granted.event)
		if transition != nil && (rule == nil || state.Name == granted.state) {
			rule = cmp.Or(transition.Extension(timer), rule)
		}
	}
	if rule == nil { // the extension may have been granted under another version of the procedure
		return nil, nil
	}
	return granted, rule
}

// InheritedExtensions returns how often a move extended a timer of the voided cases that c replaces.
func (c *Case) InheritedExtensions(event string) (most int64) {
	for i := range c.Predecessor.Timers {
		var n int64
		for _, past := range c.Predecessor.Timers[i].Past {
			if past.ExtendedBy == event {
				n++
			}
		}
		most = max(most, n)
	}
	return most
}

// latestExtension returns the latest extension of a timer's current run, or nil. A step that has only followed a
// declared timer has none.
func (c *Case) latestExtension(timer string) *GrantedTime {
	for i, granted := range slices.Backward(c.Fold.Granted) {
		if granted.Timer == timer && !granted.IsFollow && c.Timer(timer).IsInRun(granted.run) {
			return &c.Fold.Granted[i]
		}
	}
	return nil
}

// FollowOf returns the time that the current step got together with a declared timer, from the entry seq, or nil.
func (c *Case) FollowOf(seq int64) *GrantedTime {
	for i, granted := range c.Fold.Granted {
		if granted.Seq == seq && granted.IsFollow && c.StepTimer.IsInRun(granted.run) {
			return &c.Fold.Granted[i]
		}
	}
	return nil
}

// recordGranted notes the time that a change, which is not applied yet, grants to t or takes back.
func (c *Case) recordGranted(t *sla.Timer, change *sla.Change, e *journal.Entry) {
	// Copies of the case share the list, so it is clipped before it grows.
	// A limit or an amount of "same day" may have an N of 0, which means 1.
	switch change.Kind {
	case sla.Extend, sla.Follow:
		granted := GrantedTime{Seq: e.Seq, event: e.Event, state: c.State, Timer: t.Name, run: t.Run, Added: change.Added}
		granted.Gained = calendar.Limit{N: change.Limit.N - max(t.Limit.N, 1), Unit: change.Limit.Unit}
		if change.Kind == sla.Follow { // this change may convert the limit, and Added is in the new unit
			granted.IsFollow = true
			granted.Gained = change.Added
		}
		c.Fold.Granted = append(slices.Clip(c.Fold.Granted), granted)

	case sla.Inherit:
		// This case replaces a voided one. It takes over the extensions with the timer, so they can be corrected here.
		for _, past := range c.Predecessor.InheritedTimer(t.Name).Extensions() {
			granted := GrantedTime{Seq: e.Seq, event: past.ExtendedBy, Timer: t.Name, run: past.Run, Added: past.Added}
			granted.Gained = calendar.Limit{N: max(past.Added.N, 1), Unit: past.Added.Unit}
			c.Fold.Granted = append(slices.Clip(c.Fold.Granted), granted)
		}

	case sla.CorrectExtension:
		c.correctGranted(t, change)
	}
}

// correctGranted replaces or removes the time that a sla.CorrectExtension names. The change is not applied yet.
func (c *Case) correctGranted(timer *sla.Timer, change *sla.Change) {
	index := -1
	for i, granted := range c.Fold.Granted { // an opening may inherit several extensions, of which the last is meant
		if granted.Seq == change.Extension && granted.Timer == timer.Name && granted.run == timer.Run {
			index = i
		}
	}
	if index < 0 { // the timer is a step that began with or after the extension, and was only measured by it
		return
	}

	c.Fold.Granted = slices.Clone(c.Fold.Granted) // copies of the case share the list
	granted := &c.Fold.Granted[index]
	// A case that replaces this one reads the extensions from a declared timer's past limits. It does not inherit the
	// step.
	if timer.Name != sla.StepTimer {
		timer.CorrectPastExtension(change.Added)
	}

	if isRemoved := change.Added == (calendar.Limit{}); isRemoved {
		removed := *granted
		c.Fold.Granted = slices.Delete(c.Fold.Granted, index, index+1)
		c.giveTransitionBack(&removed)
		return
	}

	granted.Added = change.Added
	if granted.Gained.Unit.Kind() == timer.Limit.Unit.Kind() {
		granted.Gained.N += change.Limit.N - timer.Limit.N
	} else { // the limit has been converted since, so the amount is all that is known; see withoutGain
		granted.Gained = change.Added
	}
}

// giveTransitionBack stops counting the move that granted a removed extension, unless it also extended another timer. The
// move of an inherited extension was made in the voided case, and is not among the counts of this one.
func (c *Case) giveTransitionBack(removed *GrantedTime) {
	isOfSameTransition := func(granted GrantedTime) bool { return granted.Seq == removed.Seq && !granted.IsFollow }
	isInherited := removed.state == ""
	if removed.IsFollow || isInherited || slices.ContainsFunc(c.Fold.Granted, isOfSameTransition) {
		return
	}

	for i := range c.EventCounts {
		if c.EventCounts[i].Name == removed.event {
			c.EventCounts[i].N--
		}
	}
	c.EventCounts = slices.DeleteFunc(c.EventCounts, func(made journal.Tally) bool { return made.N == 0 })
}
