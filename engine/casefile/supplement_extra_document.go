package casefile

import (
	"slices"
	"strconv"
	"strings"

	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/procedure"
)

// An extra document is one that a supplement request names in free words. The journal knows it by its
// number in the case and a commitment to the words. It is supplied like a declared document.

const extraDocumentPrefix = "item-"

// ExtraDocumentName returns the name of the nth extra document of a case, from 1.
func ExtraDocumentName(n int) string { return extraDocumentPrefix + strconv.Itoa(n) }

// ExtraDocumentTitle returns the title of an extra document for callers who may not read its text. ok is false if name
// is not that of an extra document.
func ExtraDocumentTitle(name string) (title i18n.Text, ok bool) {
	n := extraDocumentNumber(name)
	return i18n.T("Other document no. %d", n), n > 0
}

// extraDocumentNumber is the inverse of ExtraDocumentName. It returns 0 for any other name.
func extraDocumentNumber(name string) int {
	digits, ok := strings.CutPrefix(name, extraDocumentPrefix)
	if !ok {
		return 0
	}

	// The comparison rejects every other spelling of a number, such as "01" or "+1".
	if n, _ := strconv.Atoi(digits); n > 0 && ExtraDocumentName(n) == name {
		return n
	}
	return 0
}

// hasExtraDocument reports whether an earlier request named the extra document.
func (c *Case) hasExtraDocument(name string) bool {
	n := extraDocumentNumber(name)
	return n > 0 && n <= c.ExtraDocuments
}

// copyExtraDocuments copies the command's new extra documents into the draft. They must continue the numbers of
// the case, and be among what the command asks for.
func (d *env) copyExtraDocuments(e *Entry) error {
	for i, extra := range d.cmd.ExtraDocuments {
		hasNextNumber := extra.Name == ExtraDocumentName(d.c.ExtraDocuments+i+1)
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
func takesExtraDocuments(m *procedure.Machine, c *Case, mv *procedure.Move) bool {
	if c.ExtraDocuments == 0 || c.Wait != procedure.WaitsForApplicant || len(mv.Branches) == 0 {
		return false
	}
	if mv == m.SupplementMove(m.State(c.State)) {
		return true
	}

	staysOpen := mv.Branches[0].To == "" || m.NextOpenState(mv) != nil
	isAccepted := func(doc procedure.Document) bool { return acceptsInput(mv, doc.Name) }
	return staysOpen && slices.ContainsFunc(m.Documents, isAccepted)
}

// acceptsInputOrExtra is acceptsInput, except that name may also be an extra document of the case.
func acceptsInputOrExtra(m *procedure.Machine, c *Case, mv *procedure.Move, name string) bool {
	if acceptsInput(mv, name) {
		return true
	}
	return c.hasExtraDocument(name) && takesExtraDocuments(m, c, mv)
}

// isSpared reports whether a move can do without a document that it needs. It can if the case has the document, has not
// requested it again, and waits for extra documents: whoever brings those need not bring this one again.
func (d *env) isSpared(name string) bool {
	awaitsExtraDocuments := slices.ContainsFunc(d.c.Lacks, d.c.hasExtraDocument)
	return awaitsExtraDocuments && !slices.Contains(d.c.Lacks, name) && findDocument(d.c.Documents, name) != nil
}

// isOfficesOwn reports whether a document is one that only the office adds to a case, such as a draft decision: some
// move takes it, but not the opening, a move that issues the receipt, a move of the applicant, or, in a wait for the
// applicant, the supplement move or one whose first branch stays.
func isOfficesOwn(m *procedure.Machine, name string) (isOwn bool) {
	if acceptsInput(m.Open, name) {
		return false
	}

	for _, state := range m.States {
		awaitsApplicant := state.WaitsFor == procedure.WaitsForApplicant
		for _, mv := range state.Moves {
			if !acceptsInput(mv, name) {
				continue
			}

			// The desk enters the applicant's documents too: at reception, and during a wait for them, either with the
			// move that ends the wait or with one that records what was brought and stays.
			isSupply := awaitsApplicant && (mv == m.SupplementMove(state) || mv.Branches[0].To == "")
			isByApplicant := slices.Contains(mv.By, procedure.ByApplicant)
			isReception := slices.Contains(mv.Issues, procedure.Receipt)
			if isSupply || isByApplicant || isReception {
				return false
			}
			isOwn = true
		}
	}
	return isOwn
}

// SupplyMove returns the move with which the applicant can submit all missing documents, or nil. The move's own needs
// must require no other input. It prefers a move whose first branch keeps the state, so that the submission does not
// itself move the case on. Failing that, it takes the first that leads on to an open state.
func SupplyMove(m *procedure.Machine, c *Case) (found *procedure.Move) {
	// A suspended case can make no move. An ended case lacks nothing, because an ending clears Lacks.
	if len(c.Lacks) == 0 || c.Suspended() {
		return nil
	}

	for _, mv := range m.State(c.State).Moves {
		if !slices.Contains(mv.By, procedure.ByApplicant) || isUsedUp(c, mv) {
			continue
		}
		if !takesJustWhatIsLacking(m, c, mv) {
			continue
		}

		if mv.Branches[0].To == "" {
			return mv
		}
		// A move that can only end the case, such as a withdrawal, is no way to submit documents.
		if found == nil && m.NextOpenState(mv) != nil {
			found = mv
		}
	}
	return found
}

// takesJustWhatIsLacking reports whether a move accepts every document that the case waits for, and requires
// nothing else.
func takesJustWhatIsLacking(m *procedure.Machine, c *Case, mv *procedure.Move) bool {
	for _, name := range c.Lacks {
		if !acceptsInputOrExtra(m, c, mv, name) {
			return false
		}
	}

	d := env{m: m, c: c}
	for _, need := range mv.Needs {
		if !need.Optional && !slices.Contains(c.Lacks, need.Name) && !d.isSpared(need.Name) {
			return false
		}
	}
	return true
}
