package casefile

import (
	"time"

	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/sla"
)

// PassedDeadline remembers a journal entry of kind Expired or Warned that has not been retracted. The case keeps these
// records so that the same expiry or warning is not written twice.
type PassedDeadline struct {
	Seq  int64
	At   time.Time
	Kind journal.Kind
	journal.DeadlineEvent
	Limit sla.Limit // the timer's limit at that time
}

// isLimitExpiry reports whether p records that a timer's time limit expired. It returns false for the passing of a date
// that was promised in an apology, which is also recorded as an Expired entry.
func (p *PassedDeadline) isLimitExpiry() bool {
	return p.Kind == journal.Expired && p.Class != journal.PromiseBroken
}

// IsOverdue reports whether p records that an office missed a time limit. It returns false for a warning, a broken
// promise and the end of a wait.
func (p *PassedDeadline) IsOverdue() bool {
	return p.Kind == journal.Expired && p.Class == journal.Overdue
}

// applyDeadline applies e, an entry of kind Expired or Warned. It remembers the entry, so that the same event is not
// written to the journal twice. It also sets the timer's Expired flag, as appropriate.
//
// An Expired entry of class PromiseBroken sets no flag. It records only that a date promised in an apology has passed,
// and that date is not the timer's due date.
func (c *Case) applyDeadline(e *journal.Entry) {
	timer := c.Timer(e.Deadline.Timer)
	if e.Kind == journal.Expired && e.Deadline.Class != journal.PromiseBroken {
		timer.Expired = true
	}

	c.Fold.Deadlines = append(c.Fold.Deadlines, PassedDeadline{
		Seq:           e.Seq,
		At:            e.EffectiveAt(),
		Kind:          e.Kind,
		DeadlineEvent: e.Deadline,
		Limit:         timer.Limit,
	})
}

// retractDeadline applies e, an entry that withdraws an earlier expiry or warning, as when a corrected calendar moves
// the due date. The case forgets the earlier entry, so that the deadline can be recorded again when it really passes.
// An expiry can be retracted even if its timer has since stopped or restarted.
func (c *Case) retractDeadline(e *journal.Entry) {
	fold := &c.Fold
	i := fold.indexOfDeadline(e.Deadline.Retracts)
	passed := fold.Deadlines[i]
	fold.Deadlines = append(fold.Deadlines[:i], fold.Deadlines[i+1:]...)

	timer := c.Timer(passed.Timer)
	// If the expiry belongs to a limit that has since been replaced by a restart, an extension or a new date, that past
	// limit must no longer count as late.
	if timer != nil && passed.isLimitExpiry() {
		timer.ClearLateness(passed.Run, passed.Seq)
	}

	// Update the timer's flag only if it has neither restarted nor stopped since the deadline. After a restart, the
	// flag describes a different deadline. For a stopped timer, a separate sla.Recalculate change clears Expired.
	if !timer.IsInRun(passed.Run) {
		return
	}
	if passed.isLimitExpiry() {
		// Keep the flag if the retracted expiry belongs to a past limit, and the current limit has expired too.
		timer.Expired = timer.Expired && fold.HasOwnExpiry(timer)
	}
}

// indexOfDeadline returns the index in f.Deadlines of the record for entry seq, or -1 if there is none.
func (f *FoldState) indexOfDeadline(seq int64) int {
	for i := range f.Deadlines {
		if f.Deadlines[i].Seq == seq {
			return i
		}
	}
	return -1
}

// pruneDeadlines removes the records of past warnings and expiries from f.Deadlines once their timer has stopped or
// restarted. It is called when the case enters a state or ends.
//
// A record is always kept if it shows that an office was overdue. A corrected calendar may yet retract such a record,
// and the conditions of transitions can read it.
func (f *FoldState) pruneDeadlines(c *Case) {
	kept := f.Deadlines[:0]
	for _, passed := range f.Deadlines {
		if c.Timer(passed.Timer).IsInRun(passed.Run) || passed.IsOverdue() {
			kept = append(kept, passed)
		}
	}
	f.Deadlines = kept
}

// HasWarned reports whether a warning of an approaching deadline has already been given for timer t, so that the caller
// does not repeat it. The index parameter is the warning's position in the procedure's list of warnings.
//
// There are two results, because the due date can change. The first is true if the warning was given for t's current
// due date. The second is when it was last given for any due date since t last started, or zero. A date that the office
// promised in an apology is not a due date, and does not count for the second result.
func (f *FoldState) HasWarned(t *sla.Timer, index int) (forDue bool, last time.Time) {
	for i := range f.Deadlines {
		passed := &f.Deadlines[i]
		isWarningOfRun := passed.Kind == journal.Warned && passed.Timer == t.Name && passed.Run == t.Run
		if !isWarningOfRun || passed.WarningIndex != index {
			continue
		}

		forDue = forDue || passed.Due.Equal(t.Due)
		if passed.Class != journal.PromiseAhead {
			last = passed.At
		}
	}
	return forDue, last
}

// HasOwnExpiry reports whether the journal records the expiry of t's current time limit. The expiry of an earlier
// limit, which a restart, an extension or a new date has since replaced, does not count.
func (f *FoldState) HasOwnExpiry(t *sla.Timer) bool { return f.OwnExpiry(t) != nil }

// OwnExpiry returns the record that [FoldState.HasOwnExpiry] looks for, or nil.
func (f *FoldState) OwnExpiry(t *sla.Timer) *PassedDeadline {
	for i := range f.Deadlines {
		passed := &f.Deadlines[i]
		isExpiryOfRun := passed.isLimitExpiry() && passed.Timer == t.Name && passed.Run == t.Run
		if isExpiryOfRun && t.PastLimitOf(passed.Run, passed.Seq) == nil {
			return passed
		}
	}
	return nil
}
