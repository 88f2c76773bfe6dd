package casefile

import (
	"time"

	"github.com/motcua/motcua/engine/journal"
	"github.com/motcua/motcua/engine/sla"
)

// PassedDeadline is an Expired, TargetMissed or Warned entry that is still in force.
type PassedDeadline struct {
	Seq  int64
	At   time.Time
	Kind journal.Kind
	journal.DeadlineEvent
	Limit sla.Limit // the timer's limit at that time
}

// isLimitExpiry reports whether the entry records that a timer's own limit ran out, and not a promised date.
func (p *PassedDeadline) isLimitExpiry() bool {
	return p.Kind == journal.Expired && p.Class != journal.PromiseBroken
}

// IsOverdue reports whether the entry records that an office was late.
func (p *PassedDeadline) IsOverdue() bool {
	return p.Kind == journal.Expired && p.Class == journal.Overdue
}

// applyDeadline remembers an expiry, missed target or warning, so that it is not
// recorded twice.
func (c *Case) applyDeadline(e *journal.Entry) {
	timer := c.Timer(e.Deadline.Timer)
	switch {
	case e.Kind == journal.Expired && e.Deadline.Class != journal.PromiseBroken:
		timer.Expired = true
	case e.Kind == journal.TargetMissed:
		timer.TargetMissed = true
	}

	c.Fold.Deadlines = append(c.Fold.Deadlines, PassedDeadline{
		Seq:           e.Seq,
		At:            e.EffectiveAt(),
		Kind:          e.Kind,
		DeadlineEvent: e.Deadline,
		Limit:         timer.Limit,
	})
}

// retractDeadline drops a passed deadline, so that it can be recorded again. The record of an overdue run outlives that
// run, so the timer may be in a later run by now. The test for a missing timer is a safeguard.
func (c *Case) retractDeadline(e *journal.Entry) {
	fold := &c.Fold
	i := fold.indexOfDeadline(e.Deadline.Retracts)
	passed := fold.Deadlines[i]
	fold.Deadlines = append(fold.Deadlines[:i], fold.Deadlines[i+1:]...)

	timer := c.Timer(passed.Timer)
	// A past limit is one that a new run, an extension or a new date has replaced. If the expiry was that of such a
	// limit, it must no longer count as late.
	if timer != nil && passed.isLimitExpiry() {
		timer.ClearLateness(passed.Run, passed.Seq)
	}

	// The flags below belong to the timer's latest run, so the deadline of an earlier run must not clear them. Nor does
	// a lift clear them once that run has stopped; sla.Recount does that.
	if !timer.IsInRun(passed.Run) {
		return
	}
	switch {
	case passed.isLimitExpiry():
		// The lifted expiry may be that of a past limit, while the present limit has run out too.
		timer.Expired = timer.Expired && fold.HasOwnExpiry(timer)
	case passed.Kind == journal.TargetMissed:
		timer.TargetMissed = false
	}
}

// indexOfDeadline returns the index in deadlines of the entry seq, or -1.
func (f *FoldState) indexOfDeadline(seq int64) int {
	for i := range f.Deadlines {
		if f.Deadlines[i].Seq == seq {
			return i
		}
	}
	return -1
}

// pruneDeadlines drops the warnings, targets and expired waits of ended runs, which nothing can lift or
// read any more. Overdue records stay, because a corrected calendar may lift them and guards read them.
func (f *FoldState) pruneDeadlines(c *Case) {
	kept := f.Deadlines[:0]
	for _, passed := range f.Deadlines {
		if c.Timer(passed.Timer).IsInRun(passed.Run) || passed.IsOverdue() {
			kept = append(kept, passed)
		}
	}
	f.Deadlines = kept
}

// HasWarned reports whether a warning was given for the due date in force, and whether it was
// given at all in the current run.
func (f *FoldState) HasWarned(t *sla.Timer, index int) (forDue, inRun bool) {
	for i := range f.Deadlines {
		passed := &f.Deadlines[i]
		isWarningOfRun := passed.Kind == journal.Warned && passed.Timer == t.Name && passed.Run == t.Run
		if isWarningOfRun && passed.WarningIndex == index {
			inRun = inRun || passed.Class != journal.PromiseAhead
			forDue = forDue || passed.Due.Equal(t.Due)
		}
	}
	return forDue, inRun
}

// HasOwnExpiry reports whether an Expired entry refers to the limit that a timer has now, and not only to a past one.
func (f *FoldState) HasOwnExpiry(t *sla.Timer) bool {
	for i := range f.Deadlines {
		passed := &f.Deadlines[i]
		isExpiryOfRun := passed.isLimitExpiry() && passed.Timer == t.Name && passed.Run == t.Run
		if isExpiryOfRun && t.PastLimitOf(passed.Run, passed.Seq) == nil {
			return true
		}
	}
	return false
}
