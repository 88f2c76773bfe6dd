package decider

import (
	"slices"

	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/procedure"
)

// A reissue withdraws an incorrect result so that a new result can be issued. The old file and number stay in the case
// as a record. This file prevents them from being used for the new result.

// currentNeeds returns the inputs that trans asks for in case c. needs is the list that the procedure declares for the
// transition or one of its branches. It is not modified.
//
// The two lists differ only after a reissue, which withdraws an incorrect result. A transition that can issue the new
// result must replace the withdrawn documents and result number, so those inputs become required even if they are
// declared optional.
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
