package presenter

import (
	"slices"
	"strings"

	"github.com/motcua/motcua/engine/finding"
	"github.com/motcua/motcua/engine/store"
)

// IsLooping reports whether the cases of a group are open and in a loop.
func IsLooping(g store.Group) bool {
	return g.Outcome == "" && slices.ContainsFunc(strings.Fields(g.Found), finding.IsLoop)
}

// IsLooping reports whether the case is open and in a loop. It needs History.
func (c *Case) IsLooping() bool {
	if c.File.Ended() {
		return false
	}
	return slices.ContainsFunc(c.Found(), func(f finding.Finding) bool { return finding.IsLoop(f.Indicator) })
}
