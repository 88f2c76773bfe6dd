package decider

import (
	"slices"

	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/journal"
	"github.com/motcua/motcua/engine/procedure"
)

// An extra document is one that a supplement request names in free words. The journal knows it by its
// number in the case and a commitment to the words. It is supplied like a declared document.

// copyExtraDocuments copies the command's new extra documents into the draft. They must continue the numbers of
// the case, and be among what the command asks for.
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

// takesExtraDocuments reports whether extra documents may be handed in with a move: the one that ends the wait for
// them, or any that takes a document and leaves the case open.
func takesExtraDocuments(m *procedure.Machine, c *casefile.Case, trans *procedure.Transition) bool {
	if c.ExtraDocuments == 0 || c.Wait != procedure.WaitsForApplicant || len(trans.Branches) == 0 {
		return false
	}
	if trans == m.SupplementTransition(m.State(c.State)) {
		return true
	}

	staysOpen := trans.Branches[0].To == "" || m.NextOpenState(trans) != nil
	isAccepted := func(doc procedure.Document) bool { return trans.AcceptsInput(doc.Name) }
	return staysOpen && slices.ContainsFunc(m.Documents, isAccepted)
}

// acceptsInputOrExtra is AcceptsInput, except that name may also be an extra document of the case.
func acceptsInputOrExtra(m *procedure.Machine, c *casefile.Case, trans *procedure.Transition, name string) bool {
	if trans.AcceptsInput(name) {
		return true
	}
	return c.HasExtraDocument(name) && takesExtraDocuments(m, c, trans)
}

// isSpared reports whether a move can do without a document that it needs. It can if the case has the document, has not
// requested it again, and waits for extra documents: whoever brings those need not bring this one again.
func (d *env) isSpared(name string) bool {
	awaitsExtraDocuments := slices.ContainsFunc(d.c.Lacks, d.c.HasExtraDocument)
	return awaitsExtraDocuments && !slices.Contains(d.c.Lacks, name) && journal.FindDocument(d.c.Documents, name) != nil
}

// SupplyTransition returns the move with which the applicant can submit all missing documents, or nil. The move's own needs
// must require no other input. It prefers a move whose first branch keeps the state, so that the submission does not
// itself move the case on. Failing that, it takes the first that leads on to an open state.
func SupplyTransition(m *procedure.Machine, c *casefile.Case) (found *procedure.Transition) {
	// A suspended case can make no move. An ended case lacks nothing, because an ending clears Lacks.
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
		// A move that can only end the case, such as a withdrawal, is no way to submit documents.
		if found == nil && m.NextOpenState(trans) != nil {
			found = trans
		}
	}
	return found
}

// takesJustWhatIsLacking reports whether a move accepts every document that the case waits for, and requires
// nothing else.
func takesJustWhatIsLacking(m *procedure.Machine, c *casefile.Case, trans *procedure.Transition) bool {
	for _, name := range c.Lacks {
		if !acceptsInputOrExtra(m, c, trans, name) {
			return false
		}
	}

	d := env{m: m, c: c}
	for _, need := range trans.Needs {
		if !need.Optional && !slices.Contains(c.Lacks, need.Name) && !d.isSpared(need.Name) {
			return false
		}
	}
	return true
}
