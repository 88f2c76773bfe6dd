package history

import (
	"slices"

	"github.com/motcua/motcua/engine/journal"
	"github.com/motcua/motcua/engine/procedure"
)

// OnBehalf returns the entries in which an officer made a move of the applicant's, with nothing to show that the
// applicant wanted it: a withdrawal, or an answer that brings no document. A move that was taken back is blank here,
// and so is a withdrawal after which the case was reopened.
func (h *History) OnBehalf() []*Entry {
	var found []*Entry
	for i := range h.Entries {
		if e := &h.Entries[i]; e.isOnBehalf() {
			found = append(found, e)
		}
	}
	return found
}

func (e *Entry) isOnBehalf() bool {
	isOfficerTransition := e.Kind == journal.Moved && e.Transition != nil && e.ByOfficer()
	if !isOfficerTransition || !slices.Contains(e.Transition.By, procedure.ByApplicant) || len(e.Documents) > 0 {
		return false
	}

	// A supplement puts no words into the applicant's mouth, even if the desk has not listed its documents.
	isSupplement := len(e.Before.Lacks) > 0 || slices.Contains(e.Issued, procedure.Receipt)

	// What the applicant has sent may have ended the wait in this state. The officer then only confirms that.
	isAnswer := e.Before.Wait == procedure.WaitsForApplicant && !isSupplement
	return isAnswer || e.Outcome == procedure.Withdrawn
}
