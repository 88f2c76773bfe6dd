package decider

import (
	"slices"
	"time"

	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/journal"
	"github.com/motcua/motcua/engine/procedure"
)

// Two rules change what a move needs, beyond what its procedure declares. An applicant's supplement must be complete.
// And an officer may record an application that lacks documents, which are then required before the case goes on.

// needsOfCommand returns the needs of a move, or of one of its branches, for a command. It does not modify declared.
func needsOfCommand(
	m *procedure.Machine, c *casefile.Case, cmd *Command, trans *procedure.Transition, declared []procedure.Need,
) []procedure.Need {
	if isIncompleteOpening(m, c, cmd) {
		isLacking := func(need procedure.Need) bool {
			return m.Document(need.Name) != nil && slices.Contains(cmd.Lacks, need.Name)
		}
		needs := slices.DeleteFunc(slices.Clone(declared), isLacking)
		return withRequired(needs, procedure.NeedLacks, procedure.NeedReason)
	}

	needs := withRequired(declared, owedSinceOpening(m, c, trans)...)
	if cmd.Actor == journal.Applicant && isSupplement(m, c, trans) {
		return withRequired(needs, c.Lacks...)
	}
	return needs
}

// needsOfForm is needsOfCommand for the form of a move. An opening that could be incomplete offers to say so. A
// supplement leaves out the optional documents, so that the applicant is asked for what is missing and nothing else.
func (d *env) needsOfForm(trans *procedure.Transition, declared []procedure.Need) []procedure.Need {
	needs := needsOfCommand(d.m, d.c, d.cmd, trans, declared)

	isRequiredDocument := func(need procedure.Need) bool { return !need.Optional && d.m.Document(need.Name) != nil }
	mayLackSomething := mayNameLacks(d.m, d.c, d.cmd) && slices.ContainsFunc(needs, isRequiredDocument)
	if mayLackSomething && !procedure.HasNeed(needs, procedure.NeedLacks) {
		return append(slices.Clip(needs), procedure.Need{Name: procedure.NeedLacks, Optional: true})
	}

	if d.cmd.Actor != journal.Applicant || !isSupplement(d.m, d.c, trans) {
		return needs
	}

	isUnasked := func(need procedure.Need) bool { return need.Optional && d.m.Document(need.Name) != nil }
	return slices.DeleteFunc(slices.Clone(needs), isUnasked)
}

// withRequired returns needs in which each of the names is present and required. It does not modify needs.
func withRequired(needs []procedure.Need, names ...string) []procedure.Need {
	if len(names) == 0 {
		return needs
	}

	needs = slices.Clone(needs)
	for _, name := range names {
		i := slices.IndexFunc(needs, func(need procedure.Need) bool { return need.Name == name })
		if i < 0 {
			needs = append(needs, procedure.Need{Name: name})
		} else {
			needs[i].Optional = false
		}
	}
	return needs
}

// isSupplement reports whether a move takes a document that the case waits for, or is one with which the applicant may
// end that wait and let the case go on. A withdrawal is none, whatever it takes.
func isSupplement(m *procedure.Machine, c *casefile.Case, trans *procedure.Transition) bool {
	if len(c.Lacks) == 0 || trans.Automatic() {
		return false
	}

	doesNotWithdraw := func(b procedure.Branch) bool {
		return b.Refuse.IsZero() && (b.To == "" || m.State(b.To).Outcome != procedure.Withdrawn)
	}
	if !slices.ContainsFunc(trans.Branches, doesNotWithdraw) {
		return false
	}

	takes := func(name string) bool { return acceptsInputOrExtra(m, c, trans, name) }
	endsWait := m.NextOpenState(trans) != nil && slices.Contains(trans.By, procedure.ByApplicant)
	return endsWait || trans == m.SupplementTransition(m.State(c.State)) || slices.ContainsFunc(c.Lacks, takes)
}

// owedSinceOpening returns the documents that the opening lacked and that a move has to bring, whoever makes it. Only a
// move that lets the case go on has to, so the desk can still take them in one by one, or end the case.
func owedSinceOpening(m *procedure.Machine, c *casefile.Case, trans *procedure.Transition) []string {
	lacked := c.Fold.LackedAtOpening
	if len(lacked) == 0 || trans.Automatic() || m.NextOpenState(trans) == nil {
		return nil
	}

	// A request that was taken back and made anew may have left one of them out, which does not waive it.
	if isSupplement(m, c, trans) {
		neverCame := c.StillLacked(m)
		isSettled := func(name string) bool { return !slices.Contains(c.Lacks, name) && !slices.Contains(neverCame, name) }
		return slices.DeleteFunc(slices.Clone(lacked), isSettled)
	}

	// The request is a command of its own, so a crash may have come between the two.
	if request := dueRequest(m, c); request != nil && request != trans {
		return c.StillLacked(m)
	}
	return nil
}

// dueRequest returns the supplement request that has yet to follow an incomplete opening, or nil.
func dueRequest(m *procedure.Machine, c *casefile.Case) *procedure.Transition {
	if len(c.Fold.LackedAtOpening) == 0 {
		return nil
	}

	request := SupplementRequest(m, m.State(c.State))
	if request == nil || casefile.CountOf(c.EventCounts, request.Event) > 0 || len(c.StillLacked(m)) == 0 {
		return nil
	}
	return request
}

// SupplementRequest returns the move with which an officer asks for missing documents in a state, with a reason, and
// after which the case waits for them. It returns nil if there is none, or if state is nil.
func SupplementRequest(m *procedure.Machine, state *procedure.State) *procedure.Transition {
	if state == nil {
		return nil
	}

	for _, trans := range state.Transitions {
		next := m.NextOpenState(trans)
		waits := next != nil && next.WaitsFor == procedure.WaitsForApplicant
		takesInput := trans.AcceptsInput(procedure.NeedLacks) && trans.AcceptsInput(procedure.NeedReason)
		if waits && takesInput && trans.MayIssue(procedure.SupplementRequest) {
			return trans
		}
	}
	return nil
}

// MayOpenIncomplete reports whether an officer's opening may name documents in Command.Lacks, with a reason, instead
// of bringing them. It may if it can lead to a state that has a [SupplementRequest]. That request must be the next
// command, and the officer may make it whoever holds the case.
func MayOpenIncomplete(m *procedure.Machine) bool {
	if m.Open.AcceptsInput(procedure.NeedLacks) { // the procedure has its own meaning for it
		return false
	}
	return slices.ContainsFunc(m.Open.Branches, func(b procedure.Branch) bool {
		return SupplementRequest(m, m.State(b.To)) != nil
	})
}

// isIncompleteOpening reports whether a command is an officer's opening that names documents which it lacks.
func isIncompleteOpening(m *procedure.Machine, c *casefile.Case, cmd *Command) bool {
	return len(cmd.Lacks) > 0 && mayNameLacks(m, c, cmd)
}

// mayNameLacks reports whether a command is an officer's opening of a procedure that [MayOpenIncomplete].
func mayNameLacks(m *procedure.Machine, c *casefile.Case, cmd *Command) bool {
	byOfficer := journal.IsOfficer(cmd.Actor) || cmd.Actor == journal.Engine // in a form, Engine stands for anybody
	return !c.Started() && byOfficer && MayOpenIncomplete(m)
}

// checkLackedAtOpening checks that an incomplete opening names only documents which it takes and does not bring.
func (d *env) checkLackedAtOpening() error {
	if !isIncompleteOpening(d.m, d.c, d.cmd) {
		return nil
	}
	if len(d.cmd.ExtraDocuments) > 0 {
		return d.refuseUnwanted(textNotNeeded(i18n.Verbatim(casefile.ItemsName)), casefile.ItemsName)
	}

	for _, name := range d.cmd.Lacks {
		if !d.m.Open.AcceptsInput(name) {
			return d.refuse(casefile.CodeNeeds, textFieldError(labelLacks, textNotNeeded(d.titleOf(name))), procedure.NeedLacks)
		}
		if d.hasInput(name) {
			reason := i18n.T("«%s» cannot be both handed in and missing", d.titleOf(name))
			return d.refuse(casefile.CodeNeeds, reason, procedure.NeedLacks)
		}
	}
	return nil
}

// checkRequestFollows refuses an incomplete opening if the next state has no supplement request.
func (d *env) checkRequestFollows(to *procedure.State) error {
	if isIncompleteOpening(d.m, d.c, d.cmd) && SupplementRequest(d.m, to) == nil {
		return d.refuseNotNeeded(procedure.NeedLacks)
	}
	return nil
}

// completesOpening reports whether a move is the request that follows an incomplete opening, and is made by the officer
// who opened the case.
func (d *env) completesOpening(trans *procedure.Transition) bool {
	return dueRequest(d.m, d.c) == trans && slices.Contains(d.c.Fold.Actions, casefile.Action{Event: journal.EventOpen, Person: d.cmd.Actor})
}

// authoriseTransition checks that the actor may make a declared move, and returns whom they act for. At the counter, an
// incomplete opening and its request are one act, although the opening may have handed the case to somebody else.
func (d *env) authoriseTransition(trans *procedure.Transition, now time.Time) (whom string, err error) {
	whom, err = d.authorise(trans.By, now)
	if err == nil {
		return whom, nil
	}
	if d.completesOpening(trans) {
		return "", nil
	}
	return "", err
}

// unitOfOpener returns the unit that is to wait for the documents of an incomplete opening, if the next role has not
// held the case yet: that of the officer who has received it. Nobody could name one. It returns "" for any other move.
func (d *env) unitOfOpener(way route) string {
	role := way.to.Owner
	if !d.completesOpening(way.transition) || d.c.Fold.LastUnit(role) != "" {
		return ""
	}

	bound := d.c.UnitsFor(d.m, d.view, role)
	for _, unit := range bound {
		if d.view.HasRole(d.cmd.Actor, unit, role) {
			return unit
		}
	}
	if len(bound) == 0 {
		return ""
	}
	return bound[0] // the officer is at the desk of another district
}
