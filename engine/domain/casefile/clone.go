package casefile

import (
	"slices"

	"github.com/motcua/motcua/engine/domain/sla"
)

// Clone returns a copy of c. Applying entries to the copy does not affect c, or the reverse: the two share only data
// that is never modified.
func (c *Case) Clone() *Case {
	var clone Case
	clone.CopyFrom(c)
	clone.reserve()
	return &clone
}

// Buffer holds the memory of one case, for a caller that makes many copies and needs only one at a time. The zero value
// is ready for use.
type Buffer struct{ c Case }

// Clone is like [Case.Clone], but overwrites the copy that b returned last, and reserves no room for later entries.
func (b *Buffer) Clone(c *Case) *Case {
	b.c.CopyFrom(c)
	return &b.c
}

// CopyFrom overwrites c with a copy of src. It is like [Case.Clone], but reuses the memory of c's slices to avoid
// allocation. Afterwards, applying an entry to either case does not affect the other. The two share only data that is
// never modified, such as Askers and the snapshots in [Child.Wait].
func (c *Case) CopyFrom(src *Case) {
	// Save c's slices, so that their memory can be reused after c is overwritten. Saving all of c would take less code,
	// but the extra copy would slow down every decision.
	former := c.Former
	data := c.Data
	documents := c.Documents
	lacks := c.Lacks
	places := c.Path.Places
	states := c.StateCounts
	events := c.EventCounts
	children := c.Children
	prompts := c.Prompts
	pauses := c.StepTimer.Pauses
	timers := c.Timers
	periods := c.Periods
	fold := c.Fold

	*c = *src

	c.Former = append(former[:0], src.Former...)
	c.Data = append(data[:0], src.Data...)
	c.Documents = append(documents[:0], src.Documents...)
	c.Lacks = append(lacks[:0], src.Lacks...)
	c.Path.Places = append(places[:0], src.Path.Places...)
	c.StateCounts = append(states[:0], src.StateCounts...)
	c.EventCounts = append(events[:0], src.EventCounts...)
	c.Children = append(children[:0], src.Children...)
	c.Prompts = append(prompts[:0], src.Prompts...)
	c.StepTimer.Pauses = append(pauses[:0], src.StepTimer.Pauses...)
	c.Timers = copyTimers(timers, src.Timers)
	c.Periods = copyTimers(periods, src.Periods)

	c.Fold.Outdated = append(fold.Outdated[:0], src.Fold.Outdated...)

	c.Fold.excluded = append(fold.excluded[:0], src.Fold.excluded...)
	c.Fold.Grants = append(fold.Grants[:0], src.Fold.Grants...)
	c.Fold.Answers = append(fold.Answers[:0], src.Fold.Answers...)
	c.Fold.Entered = append(fold.Entered[:0], src.Fold.Entered...)
	c.Fold.Visits.Tail = append(fold.Visits.Tail[:0], src.Fold.Visits.Tail...)
	c.Fold.Steps = append(fold.Steps[:0], src.Fold.Steps...)
	c.Fold.UsedTransitions = append(fold.UsedTransitions[:0], src.Fold.UsedTransitions...)
	c.Fold.Deadlines = append(fold.Deadlines[:0], src.Fold.Deadlines...)
	c.Fold.Actions = append(fold.Actions[:0], src.Fold.Actions...)
	c.Fold.lastUnits = append(fold.lastUnits[:0], src.Fold.lastUnits...)
	c.Fold.LastOfficers = append(fold.LastOfficers[:0], src.Fold.LastOfficers...)
	c.Fold.Passers = append(fold.Passers[:0], src.Fold.Passers...)
	c.Fold.Handovers = append(fold.Handovers[:0], src.Fold.Handovers...)
	c.Fold.Transitions.Tail = append(fold.Transitions.Tail[:0], src.Fold.Transitions.Tail...)
	c.Fold.Returns.Tail = append(fold.Returns.Tail[:0], src.Fold.Returns.Tail...)
	c.Fold.RefusedReturns = append(fold.RefusedReturns[:0], src.Fold.RefusedReturns...)
	c.Fold.LastTransition.Before = fold.LastTransition.Before.snapshot(src.Fold.LastTransition.Before)
}

// copyTimers copies src into dst, reusing dst's memory, and returns the result. Unlike append(dst[:0], src...), it also
// copies each timer's Pauses, so that the copy does not share them with src.
func copyTimers(dst, src []sla.Timer) []sla.Timer {
	dst = slices.Grow(dst[:0], len(src))[:len(src)]
	for i := range src {
		pauses := dst[i].Pauses[:0]
		dst[i] = src[i]
		dst[i].Pauses = append(pauses, src[i].Pauses...)
	}
	return dst
}

// snapshot makes c a copy of source and returns c. If c is nil, it allocates a new Case.
//
// If source is nil or has not been opened, there is nothing to copy. snapshot then marks c as empty by setting c.Seq to
// 0, which keeps c's slices for reuse. A nil c stays nil in that case.
func (c *Case) snapshot(source *Case) *Case {
	if source == nil || !source.Started() {
		if c != nil {
			c.Seq = 0
		}
		return c
	}

	if c == nil {
		c = new(Case)
	}
	c.CopyFrom(source)
	return c
}

// spareCapacity is the number of unused elements that the reserve function allocates in a slice, so that applying an
// ordinary transition needs no more memory.
const spareCapacity = 8

// reserve grows the capacity of the slices that ordinary transitions append to, so that applying such a transition
// allocates no memory. It does the same for the snapshot in c.Fold.LastTransition.Before, if there is one.
func (c *Case) reserve() {
	c.Path.Places = slices.Grow(c.Path.Places, spareCapacity)
	c.StateCounts = slices.Grow(c.StateCounts, spareCapacity)
	c.EventCounts = slices.Grow(c.EventCounts, 2*spareCapacity)
	c.StepTimer.Pauses = slices.Grow(c.StepTimer.Pauses, spareCapacity)
	for timer := range c.TimersAndPeriods {
		timer.Pauses = slices.Grow(timer.Pauses, spareCapacity)
	}

	fold := &c.Fold
	fold.Entered = slices.Grow(fold.Entered, spareCapacity)
	fold.Visits.Tail = slices.Grow(fold.Visits.Tail, 1) // only one, because a StateVisit is large
	fold.Steps = slices.Grow(fold.Steps, 1)
	fold.UsedTransitions = slices.Grow(fold.UsedTransitions, spareCapacity)
	fold.Deadlines = slices.Grow(fold.Deadlines, spareCapacity)
	fold.Actions = slices.Grow(fold.Actions, 4*spareCapacity)
	fold.lastUnits = slices.Grow(fold.lastUnits, spareCapacity)
	fold.LastOfficers = slices.Grow(fold.LastOfficers, spareCapacity)
	fold.Handovers = slices.Grow(fold.Handovers, spareCapacity)
	fold.Transitions.Tail = slices.Grow(fold.Transitions.Tail, spareCapacity)
	fold.Returns.Tail = slices.Grow(fold.Returns.Tail, spareCapacity)
	fold.RefusedReturns = slices.Grow(fold.RefusedReturns, spareCapacity)

	if fold.LastTransition.Before != nil {
		fold.LastTransition.Before.reserve()
	}
}
