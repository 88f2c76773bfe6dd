package presenter

import "github.com/motcua/motcua/engine/finding"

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
