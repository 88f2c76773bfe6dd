package presenter

import (
	"slices"
	"strings"

	"github.com/motcua/motcua/engine/finding"
	"github.com/motcua/motcua/engine/store"
)

// IsLooping reports whether the cases of a group are open and have been caught in a loop, as when two units pass a case
// back and forth. It uses only data from stored case summaries, and reads no journal.
func IsLooping(g store.Group) bool {
	return g.Outcome == "" && slices.ContainsFunc(strings.Fields(g.Found), finding.IsLoop)
}

// IsLooping reports whether the case is open and has been caught in a loop, as when two units pass it back and forth.
// c.History must be loaded.
func (c *Case) IsLooping() bool {
	if c.File.Ended() {
		return false
	}
	return slices.ContainsFunc(c.Found(), func(f finding.Finding) bool { return finding.IsLoop(f.Indicator) })
}
