package decider

import (
	"slices"

	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/procedure"
)

// A reissue withdraws an incorrect result so that a new result can be issued. The old file and number stay in the case
// as a record. This file prevents them from being used for the new result.

// currentNeeds adjusts the inputs of a transition or branch after a case's result has been withdrawn as incorrect. If
// the transition can issue a new result, the withdrawn documents and result number must be replaced, so those inputs
// become required.
//
// For any other case or transition, it returns needs unchanged. It never modifies needs.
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
