package decider

import (
	"slices"

	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/procedure"
)

// A reissue leaves the file and the number of the wrong result in the case, as a record of what was withdrawn. These
// rules keep them from passing for those of the new result.

// currentNeeds returns the needs of a move, or of one of its branches, as they apply to a case. A move that can issue
// the result requires what a reissue has withdrawn, even if that is otherwise optional.
func currentNeeds(
	m *procedure.Machine, c *casefile.Case, trans *procedure.Transition, needs []procedure.Need,
) []procedure.Need {
	if len(c.Fold.Outdated) == 0 || !trans.MayIssue(procedure.Result) {
		return needs
	}

	needs = slices.Clone(needs)
	for i := range needs {
		if c.IsWithdrawn(m, needs[i].Name) {
			needs[i].Optional = false
		}
	}
	return needs
}
