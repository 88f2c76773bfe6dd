package decider

import (
	"slices"

	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/procedure"
)

// An extra document is a document that the procedure does not declare, and that an officer requests from the applicant
// by describing it in free text. The journal identifies it by a sequence number within the case and a salted hash of
// the description. The applicant supplies it like a declared document.

// copyExtraDocuments copies the command's extra documents to the journal entry e. These are documents that the
// procedure does not declare, and that an officer requests from the applicant in free text. It refuses the command
// unless each of them:
//
//   - has the next name in the case's numbered series (see [journal.ExtraDocumentName]);
//   - is listed among the requested documents, Command.Lacks;
//   - carries a hash of its description.
func (d *env) copyExtraDocuments(e *journal.Entry) error {
	for i, extra := range d.cmd.ExtraDocuments {
		hasNextNumber := extra.Name == journal.ExtraDocumentName(d.c.ExtraDocuments+i+1)
		isRequested := slices.Contains(d.cmd.Lacks, extra.Name)
		if !hasNextNumber || !isRequested || extra.Commitment.IsZero() {
			return d.refuseUnwanted(textNoDocument(d.m, extra.Name), extra.Name)
		}
	}

	e.ExtraDocuments = slices.Clone(d.cmd.ExtraDocuments)
	return nil
}

// takesExtraDocuments reports whether the applicant's "extra" documents can be handed in with trans. These are
// documents that an officer requested in free text, so no transition declares them. While the case waits for the
// applicant, they are accepted by:
//
//   - the transition that continues the case after the wait;
//   - any transition that accepts a declared document and need not end the case.
func takesExtraDocuments(m *procedure.Machine, c *casefile.Case, trans *procedure.Transition) bool {
	if c.Wait != procedure.WaitsForApplicant {
		return false
	}
	if trans == m.SupplementTransition(m.State(c.State)) {
		return true
	}

	staysOpen := trans.Branches[0].To == "" || m.NextOpenState(trans) != nil
	isAccepted := func(doc procedure.Document) bool { return trans.AcceptsInput(doc.Name) }
	return staysOpen && slices.ContainsFunc(m.Documents, isAccepted)
}

// acceptsInputOrExtra reports whether a transition accepts the named input. Unlike trans.AcceptsInput, it also
// recognises documents that the procedure does not declare, and that an officer requested in free text.
func acceptsInputOrExtra(m *procedure.Machine, c *casefile.Case, trans *procedure.Transition, name string) bool {
	if trans.AcceptsInput(name) {
		return true
	}
	return c.HasExtraDocument(name) && takesExtraDocuments(m, c, trans)
}

// mayOmitDocument reports whether a transition may omit the named document, which it normally requires.
//
// An officer can ask the applicant for documents that the procedure does not declare, by describing them in free text.
// While the case waits for those, the applicant need not bring again a document that the case already has, unless it
// was requested too.
func (d *env) mayOmitDocument(name string) bool {
	awaitsExtraDocuments := slices.ContainsFunc(d.c.Lacks, d.c.HasExtraDocument)
	return awaitsExtraDocuments && !slices.Contains(d.c.Lacks, name) && journal.FindDocument(d.c.Documents, name) != nil
}

// SupplyTransition returns the transition with which the applicant can submit all the documents that the case is
// waiting for, or nil if there is none. The transition must require no other input. Inputs that only one of its
// branches requires are not checked.
//
// It prefers a transition whose first branch stays in the current state, so that submitting does not itself advance the
// case. Otherwise it returns the first transition that can lead to a non-final state.
func SupplyTransition(m *procedure.Machine, c *casefile.Case) (found *procedure.Transition) {
	// A suspended case cannot take documents. An ended case needs no check, because ending a case clears Lacks.
	if len(c.Lacks) == 0 || c.Suspended() {
		return nil
	}

	for _, trans := range m.State(c.State).Transitions {
		if !slices.Contains(trans.By, procedure.ByApplicant) || isUsedUp(c, trans) {
			continue
		}
		if !takesJustWhatIsLacking(m, c, trans) {
			continue
		}

		if trans.Branches[0].To == "" {
			return trans
		}
		// Skip a transition that can only end the case, such as a withdrawal.
		if found == nil && m.NextOpenState(trans) != nil {
			found = trans
		}
	}
	return found
}

// takesJustWhatIsLacking reports whether trans accepts every document that c is waiting for (c.Lacks), and requires no
// other input.
func takesJustWhatIsLacking(m *procedure.Machine, c *casefile.Case, trans *procedure.Transition) bool {
	for _, name := range c.Lacks {
		if !acceptsInputOrExtra(m, c, trans, name) {
			return false
		}
	}

	d := env{m: m, c: c}
	for _, need := range trans.Needs {
		if !need.Optional && !slices.Contains(c.Lacks, need.Name) && !d.mayOmitDocument(need.Name) {
			return false
		}
	}
	return true
}
