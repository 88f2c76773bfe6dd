package presenter

import (
	"time"

	"github.com/motcua/motcua/engine/domain/finding"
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
