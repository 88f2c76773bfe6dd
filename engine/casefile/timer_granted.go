package casefile

import (
	"slices"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/sla"
)

// grantedTime is time that an entry has added to one run of a timer, and that no correction has removed.
type grantedTime struct {
	seq   int64  // the move, or the opening that inherited the extension from a voided case
	event string // of the move
	state string // in which the move was made; "" if it was inherited
	timer string
	run   int
	// isFollow means that the timer is a step, which got the time together with a declared timer.
	isFollow bool
	// added is the amount. gained is by how much it raised the limit, which may have had another kind of unit.
	added, gained calendar.Limit
}

// latestExtension returns the latest extension of a timer's current run, or nil. A step that has only followed a
// declared timer has none.
func (c *Case) latestExtension(timer string) *grantedTime {
	for i, granted := range slices.Backward(c.fold.granted) {
		if granted.timer == timer && !granted.isFollow && c.Timer(timer).IsInRun(granted.run) {
			return &c.fold.granted[i]
		}
	}
	return nil
}

// followOf returns the time that the current step got together with a declared timer, from the entry seq, or nil.
func (c *Case) followOf(seq int64) *grantedTime {
	for i, granted := range c.fold.granted {
		if granted.seq == seq && granted.isFollow && c.Visit.IsInRun(granted.run) {
			return &c.fold.granted[i]
		}
	}
	return nil
}

// recordGranted notes the time that a change, which is not applied yet, grants to t or takes back.
func (c *Case) recordGranted(t *sla.Timer, change *sla.Change, e *Entry) {
	// Copies of the case share the list, so it is clipped before it grows.
	// A limit or an amount of "same day" may have an N of 0, which means 1.
	switch change.Kind {
	case sla.Extend, sla.Follow:
		granted := grantedTime{seq: e.Seq, event: e.Event, state: c.State, timer: t.Name, run: t.Run, added: change.Added}
		granted.gained = calendar.Limit{N: change.Limit.N - max(t.Limit.N, 1), Unit: change.Limit.Unit}
		if change.Kind == sla.Follow { // this change may convert the limit, and Added is in the new unit
			granted.isFollow = true
			granted.gained = change.Added
		}
		c.fold.granted = append(slices.Clip(c.fold.granted), granted)

	case sla.Inherit:
		// This case replaces a voided one. It takes over the extensions with the timer, so they can be corrected here.
		for _, past := range c.Predecessor.timer(t.Name).Extensions() {
			granted := grantedTime{seq: e.Seq, event: past.ExtendedBy, timer: t.Name, run: past.Run, added: past.Added}
			granted.gained = calendar.Limit{N: max(past.Added.N, 1), Unit: past.Added.Unit}
			c.fold.granted = append(slices.Clip(c.fold.granted), granted)
		}

	case sla.CorrectExtension:
		c.correctGranted(t, change)
	}
}

// correctGranted replaces or removes the time that a sla.CorrectExtension names. The change is not applied yet.
func (c *Case) correctGranted(timer *sla.Timer, change *sla.Change) {
	index := -1
	for i, granted := range c.fold.granted { // an opening may inherit several extensions, of which the last is meant
		if granted.seq == change.Extension && granted.timer == timer.Name && granted.run == timer.Run {
			index = i
		}
	}
	if index < 0 { // the timer is a step that began with or after the extension, and was only measured by it
		return
	}

	c.fold.granted = slices.Clone(c.fold.granted) // copies of the case share the list
	granted := &c.fold.granted[index]
	// A case that replaces this one reads the extensions from a declared timer's past limits. It does not inherit the
	// step.
	if timer.Name != sla.Step {
		timer.CorrectPastExtension(change.Added)
	}

	if isRemoved := change.Added == (calendar.Limit{}); isRemoved {
		removed := *granted
		c.fold.granted = slices.Delete(c.fold.granted, index, index+1)
		c.giveMoveBack(&removed)
		return
	}

	granted.added = change.Added
	if granted.gained.Unit.Kind() == timer.Limit.Unit.Kind() {
		granted.gained.N += change.Limit.N - timer.Limit.N
	} else { // the limit has been converted since, so the amount is all that is known; see withoutGain
		granted.gained = change.Added
	}
}

// giveMoveBack stops counting the move that granted a removed extension, unless it also extended another timer. The
// move of an inherited extension was made in the voided case, and is not among the counts of this one.
func (c *Case) giveMoveBack(removed *grantedTime) {
	isOfSameMove := func(granted grantedTime) bool { return granted.seq == removed.seq && !granted.isFollow }
	isInherited := removed.state == ""
	if removed.isFollow || isInherited || slices.ContainsFunc(c.fold.granted, isOfSameMove) {
		return
	}

	for i := range c.EventCounts {
		if c.EventCounts[i].Name == removed.event {
			c.EventCounts[i].N--
		}
	}
	c.EventCounts = slices.DeleteFunc(c.EventCounts, func(made Tally) bool { return made.N == 0 })
}
