package casefile

import (
	"slices"
	"strconv"
	"strings"

	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/procedure"
)

// An item is a paper that a supplement request names in free words. The journal knows it by its
// number in the case and a commitment to the words. It is supplied like a declared document.

const itemPrefix = "item-"

// ItemName returns the name of the nth item of a case, from 1.
func ItemName(n int) string { return itemPrefix + strconv.Itoa(n) }

// ItemTitle returns the title of an item for callers who may not read its text. ok is false if name
// is not that of an item.
func ItemTitle(name string) (title i18n.Text, ok bool) {
	n := itemNumber(name)
	return i18n.T("Other document no. %d", n), n > 0
}

// itemNumber is the inverse of ItemName. It returns 0 for any other name.
func itemNumber(name string) int {
	digits, ok := strings.CutPrefix(name, itemPrefix)
	if !ok {
		return 0
	}
	if n, _ := strconv.Atoi(digits); n > 0 && ItemName(n) == name {
		return n
	}
	return 0
}

// hasItem reports whether an earlier request named the item.
func (c *Case) hasItem(name string) bool {
	n := itemNumber(name)
	return n > 0 && n <= c.Items
}

// copyItems copies the command's new items into the draft. They must continue the numbers of
// the case, and be among what the command asks for.
func (d *decider) copyItems(e *Entry) error {
	for i, item := range d.cmd.Items {
		if item.Name != ItemName(d.c.Items+i+1) || item.Commitment.IsZero() || !slices.Contains(d.cmd.Lacks, item.Name) {
			return d.refuseUnwanted(textNoDocument(d.m, item.Name), item.Name)
		}
	}
	e.Items = slices.Clone(d.cmd.Items)
	return nil
}

// takesItems reports whether items may be handed in with a move: the one that ends the wait for
// them, or any that takes a document and leaves the case open.
func takesItems(m *procedure.Machine, c *Case, mv *procedure.Move) bool {
	if c.Items == 0 || c.Wait != procedure.WaitsForApplicant || len(mv.Branches) == 0 {
		return false
	}
	staysOpen := mv.Branches[0].To == "" || m.NextOpenState(mv) != nil
	return mv == m.SupplementMove(m.State(c.State)) ||
		staysOpen && slices.ContainsFunc(m.Documents, func(doc procedure.Document) bool { return acceptsInput(mv, doc.Name) })
}

// isSpared reports whether a move can do without a document that it needs. It can if the case has
// the document and waits for items, so that nobody must bring again what was not asked for.
func (d *decider) isSpared(name string) bool {
	return slices.ContainsFunc(d.c.Lacks, d.c.hasItem) && !slices.Contains(d.c.Lacks, name) && findDocument(d.c.Documents, name) != nil
}

// isOfficesOwn reports whether a document is one that only the office adds to a case, such as a
// draft decision: some move takes it, but not the opening, a move that issues the receipt, a move
// of the applicant, or one that ends a wait for the applicant.
func isOfficesOwn(m *procedure.Machine, name string) (isOwn bool) {
	if acceptsInput(m.Open, name) {
		return false
	}
	for _, s := range m.States {
		for _, mv := range s.Moves {
			if !acceptsInput(mv, name) {
				continue
			}
			isSupply := s.WaitsFor == procedure.WaitsForApplicant && (mv == m.SupplementMove(s) || mv.Branches[0].To == "")
			if isSupply || slices.Contains(mv.By, procedure.ByApplicant) || slices.Contains(mv.Issues, procedure.Receipt) {
				return false
			}
			isOwn = true
		}
	}
	return isOwn
}

// SupplyMove returns the move with which the applicant can submit all missing documents without other input,
// or nil. It prefers a move that keeps the state, so that an officer still checks the documents.
func SupplyMove(m *procedure.Machine, c *Case) (found *procedure.Move) {
	if len(c.Lacks) == 0 || c.Ended() || c.Suspended() {
		return nil
	}
	d := decider{m: m, c: c}
	for _, mv := range m.State(c.State).Moves {
		if !slices.Contains(mv.By, procedure.ByApplicant) || mv.Automatic() || len(mv.Branches) == 0 || isUsedUp(c, mv) {
			continue
		}
		refuses := func(name string) bool { return !acceptsInput(mv, name) && !(c.hasItem(name) && takesItems(m, c, mv)) }
		needsMore := func(n procedure.Need) bool {
			return !n.Optional && !slices.Contains(c.Lacks, n.Name) && !d.isSpared(n.Name)
		}
		switch {
		case slices.ContainsFunc(c.Lacks, refuses) || slices.ContainsFunc(mv.Needs, needsMore):
		case mv.Branches[0].To == "":
			return mv
		case found == nil && m.NextOpenState(mv) != nil:
			found = mv
		}
	}
	return found
}
