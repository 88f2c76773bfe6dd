package history

import (
	"slices"

	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/procedure"
)

// OnBehalf returns the entries in which an officer made a move of the applicant's, with nothing to show that the
// applicant wanted it: a withdrawal, or an answer that brings no document. It leaves out those that were taken back.
func (h *History) OnBehalf(m *procedure.Machine) []*Entry {
	all := make([]casefile.Entry, len(h.Entries))
	for i := range h.Entries {
		all[i] = *h.Entries[i].Entry
	}

	var found []*Entry
	for _, standing := range casefile.WithoutTakenBack(all) {
		if e := &h.Entries[standing.Seq-1]; e.isOnBehalf(m) {
			found = append(found, e)
		}
	}
	return found
}

func (e *Entry) isOnBehalf(m *procedure.Machine) bool {
	if e.Kind != casefile.Moved || !e.ByOfficer() || len(e.Documents) > 0 {
		return false
	}
	state := m.State(e.Before.State)
	if state == nil { // the case has since migrated to a version without that state
		return false
	}
	move := state.Move(e.Event)
	if move == nil || !slices.Contains(move.By, procedure.ByApplicant) {
		return false
	}

	// A supplement puts no words into the applicant's mouth, even if the desk has not listed its documents.
	isSupplement := len(e.Before.Lacks) > 0 || slices.Contains(e.Issued, procedure.Receipt)
	isAnswer := state.WaitsFor == procedure.WaitsForApplicant && !isSupplement
	return isAnswer || e.Outcome == procedure.Withdrawn
}
