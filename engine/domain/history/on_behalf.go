package history

import (
	"slices"

	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/procedure"
)

// OnBehalf returns the entries in which an officer acted in the applicant's name, with no document to show that the
// applicant wanted it. In each entry, the officer either withdrew the application or answered a question for the
// applicant. Callers tell the applicant about these entries, so that the applicant can object.
//
// A transition that was taken back is left out, and so is a withdrawal that was undone by reopening the case.
func (h *History) OnBehalf() []*Entry { return h.all((*Entry).isOnBehalf) }

func (e *Entry) isOnBehalf() bool {
	isOfficerTransition := e.Kind == journal.Moved && e.Transition != nil && e.ByOfficer()
	if !isOfficerTransition || !slices.Contains(e.Transition.By, procedure.ByApplicant) || len(e.Documents) > 0 {
		return false
	}

	// Recording that missing documents arrived makes no statement for the applicant, even if the entry lists no
	// documents.
	isSupplement := len(e.Before.Lacks) > 0 || slices.Contains(e.Issued, procedure.Receipt)

	// Require that the case was still waiting. If the applicant had already ended the wait, the officer only confirms
	// what they sent.
	isAnswer := e.Before.Wait == procedure.WaitsForApplicant && !isSupplement
	return isAnswer || e.Outcome == procedure.Withdrawn
}
