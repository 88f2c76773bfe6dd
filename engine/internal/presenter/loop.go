package presenter

import (
	"slices"
	"strings"

	"github.com/motcua/motcua/engine/finding"
	"github.com/motcua/motcua/engine/store"
)

// IsCirculating reports whether the cases of a group are open and in a loop.
func IsCirculating(g store.Group) bool {
	return g.Outcome == "" && slices.ContainsFunc(strings.Fields(g.Found), finding.IsLoop)
}

// IsCirculating reports whether the case is open and in a loop. It needs History.
func (c *Case) IsCirculating() bool {
	if c.File.Ended() {
		return false
	}
	return slices.ContainsFunc(c.Found(), func(f finding.Finding) bool { return finding.IsLoop(f.Indicator) })
}
