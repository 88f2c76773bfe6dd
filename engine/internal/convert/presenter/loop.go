package presenter

import (
	"time"

	"github.com/motcua/motcua/engine/domain/finding"
	"github.com/motcua/motcua/engine/domain/journal"
)

// isLooping reports whether the case is in a loop. The answer may depend on the case's findings, so it is complete only
// if c.History is loaded or c.Looping has been set.
func (c *Case) isLooping() bool {
	return c.Looping || finding.IsLooping(c.Machine, c.File, func() []finding.Finding {
		if c.History == nil {
			return nil
		}
		return c.Found()
	})
}

// isReturnedLate reports whether the case came back to a step with no time left, and due leaves it none. Such a step's
// timer runs for a nominal minute, unless it is extended.
func (c *Case) isReturnedLate(due time.Time) bool {
	return c.File.IsBackWithNoTimeLeft() && !due.IsZero() && c.Calendar().Between(c.Now, due) <= time.Minute
}

// isNominalDue reports whether due, which e gives for timer, merely ends the minute that a step gets when the case comes
// back with no time left. Nobody is expected to meet such a deadline. The result is false unless c.History is loaded.
func (c *Case) isNominalDue(e *journal.Entry, timer string, due time.Time) bool {
	if c.History == nil || e.Seq > int64(len(c.History.Entries)) || due.IsZero() || !c.File.IsStepTimer(timer) {
		return false
	}
	_, after := c.History.After(&c.History.Entries[e.Seq-1])
	started := after.StepTimer.Started
	return after.IsBackWithNoTimeLeft() && !started.IsZero() && c.Calendar().Between(started, due) <= time.Minute
}

func (c *Case) isNominalExpiry(e *journal.Entry) bool {
	return e.Kind == journal.Expired && c.isNominalDue(e, e.Deadline.Timer, e.Deadline.Due)
}
