package casefile

import (
	"slices"

	"github.com/motcua/motcua/engine/procedure"
)

// A reissue leaves the file and the number of the wrong result in the case, as a record of what was withdrawn. These
// rules keep them from passing for those of the new result.

// trackOutdated notes which documents and which number of a result date from before the last reissue. What the entry
// brings counts as new, even if it is the reissue itself.
func (c *Case) trackOutdated(e *Entry) {
	fold := &c.fold
	if e.Kind == Moved && e.Event == procedure.ReissueEvent && fold.hasResult {
		fold.outdated = fold.outdated[:0]
		for i := range c.Documents {
			fold.outdated = append(fold.outdated, c.Documents[i].Name)
		}
		if findDatum(c.Data, procedure.ResultNumber) != nil {
			fold.outdated = append(fold.outdated, procedure.ResultNumber)
		}
	}

	fold.outdated = slices.DeleteFunc(fold.outdated, func(name string) bool {
		return findDatum(e.Data, name) != nil || findDocument(e.Documents, name) != nil
	})
}

// IsWithdrawn reports whether a name is that of the result's number or of a document of the office, and the case has
// not got it anew since a reissue. What the applicant handed in remains valid.
func (c *Case) IsWithdrawn(m *procedure.Machine, name string) bool {
	return slices.Contains(c.fold.outdated, name) && (name == procedure.ResultNumber || isOfficesOwn(m, name))
}

// currentNeeds returns the needs of a move, or of one of its branches, as they apply to a case. A move that can issue
// the result requires what a reissue has withdrawn, even if that is otherwise optional.
func currentNeeds(m *procedure.Machine, c *Case, mv *procedure.Move, needs []procedure.Need) []procedure.Need {
	if len(c.fold.outdated) == 0 || !mayIssue(mv, procedure.Result) {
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
