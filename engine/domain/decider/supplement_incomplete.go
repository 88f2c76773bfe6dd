package decider

import (
	"slices"
	"time"

	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/i18n"
)

// This file has two rules that change the inputs which a transition requires:
//
//   - An applicant who supplies requested documents (a supplement) must supply all of them at once.
//   - An officer may open a case although documents are missing (an incomplete opening). Those documents are then
//     required before the case can advance.

// needsOfCommand returns the inputs, such as fields and documents, that a command takes when it makes a transition. It
// starts from the list that the procedure declares for the transition or one of its branches, and does not modify that
// list. The result differs in three situations:
//
//   - An officer opens a case with documents missing. The command must name those documents and give a reason, instead
//     of attaching them.
//   - A transition advances a case that was opened with documents missing. Those documents are now required.
//   - The applicant supplies requested documents. All of them are required.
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

// needsOfForm returns the inputs to show in the form for trans. It makes two changes to the result of needsOfCommand.
// If an officer may open the case with documents missing, the form gets an optional input that names those documents.
// If the applicant is supplying requested documents, the form omits the optional documents, so that it asks only for
// what is missing.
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

// withRequired returns the given list of inputs with the named ones marked as required. A name that is not in the list
// is appended. The original slice is not modified.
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

// isSupplement reports whether trans is a way to answer the office's request for missing documents. That is so if trans
// accepts one of the requested documents, or ends the wait for them and continues the case. Automatic transitions and
// withdrawals of the application never count.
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

// owedSinceOpening returns the documents that were missing when c was opened and must be supplied with the given
// transition. It is used to keep an incomplete application from advancing.
//
// The result is nil for a transition that is automatic or can only end the case. It is also nil for one that stays in
// its state, so that an officer can accept the documents one at a time.
func owedSinceOpening(m *procedure.Machine, c *casefile.Case, trans *procedure.Transition) []string {
	lacked := c.Fold.LackedAtOpening
	if len(lacked) == 0 || trans.Automatic() || m.NextOpenState(trans) == nil {
		return nil
	}

	// Require a document if the office is now requesting it (c.Lacks), or if it never arrived. The second test matters
	// if an officer undid the request and made a new one that omits the document.
	if isSupplement(m, c, trans) {
		neverCame := c.StillLacked(m)
		isSettled := func(name string) bool { return !slices.Contains(c.Lacks, name) && !slices.Contains(neverCame, name) }
		return slices.DeleteFunc(slices.Clone(lacked), isSettled)
	}

	// The documents have not been requested yet. The request is a separate command after the opening, so a crash may
	// have prevented it.
	if request := pendingSupplementRequest(m, c); request != nil && request != trans {
		return c.StillLacked(m)
	}
	return nil
}

// pendingSupplementRequest returns the transition that asks the applicant for the documents which were missing when c
// was opened. It returns nil if that request has already been made, if no such document is still missing, or if the
// current state has no such transition.
func pendingSupplementRequest(m *procedure.Machine, c *casefile.Case) *procedure.Transition {
	if len(c.Fold.LackedAtOpening) == 0 {
		return nil
	}

	request := SupplementRequest(m, m.State(c.State))
	if request == nil || casefile.CountOf(c.EventCounts, request.Event) > 0 || len(c.StillLacked(m)) == 0 {
		return nil
	}
	return request
}

// SupplementRequest returns the transition with which an officer asks the applicant for missing documents while a case
// is in the given state. Such a transition accepts a list of documents and a reason, issues the written request, and
// leads to a state that waits for the applicant. The result is nil if the given state is nil or has no such transition.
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

// Declining returns the transition with which the receiving desk declines a new application in the given state, or nil.
// It takes a reason, issues the refusal and ends the case. state may be nil.
func Declining(m *procedure.Machine, state *procedure.State) *procedure.Transition {
	if state == nil || !slices.Contains(m.Open.By, state.Owner) || m.Open.IssuesReceipt() {
		return nil
	}

	for _, trans := range state.Transitions {
		ends := !staysInState(trans) && m.NextOpenState(trans) == nil
		if ends && trans.AcceptsInput(procedure.NeedReason) && trans.MayIssue(procedure.Refusal) {
			return trans
		}
	}
	return nil
}

// MayOpenIncomplete reports whether an officer may open a case of m although required documents are missing. That is
// possible if a new case can start in a state that allows asking the applicant for documents; see [SupplementRequest].
//
// The officer lists the missing documents in [Command.Lacks] and gives a reason. The next command must ask the
// applicant for them. The same officer may send that command, even if the case is now assigned to somebody else.
func MayOpenIncomplete(m *procedure.Machine) bool {
	// Command.Lacks cannot be used for this if the opening transition already declares it as an input.
	if m.Open.AcceptsInput(procedure.NeedLacks) {
		return false
	}
	return slices.ContainsFunc(m.Open.Branches, func(b procedure.Branch) bool {
		return SupplementRequest(m, m.State(b.To)) != nil
	})
}

// isIncompleteOpening reports whether cmd is an officer's command to open c with some documents listed as missing. See
// [MayOpenIncomplete].
func isIncompleteOpening(m *procedure.Machine, c *casefile.Case, cmd *Command) bool {
	return len(cmd.Lacks) > 0 && mayNameLacks(m, c, cmd)
}

// mayNameLacks reports whether the command may open a case while listing required documents as missing (Command.Lacks).
// The case must not have been opened yet, the actor must be an officer, and the procedure must allow it; see
// [MayOpenIncomplete].
func mayNameLacks(m *procedure.Machine, c *casefile.Case, cmd *Command) bool {
	// Accept journal.Engine too, because it is the actor when the available commands are listed for nobody in
	// particular.
	byOfficer := journal.IsOfficer(cmd.Actor) || cmd.Actor == journal.Engine
	return !c.Started() && byOfficer && MayOpenIncomplete(m)
}

// checkLackedAtOpening validates the list of missing documents when an officer opens a case without them. Each must be
// a document that the opening accepts, and must not also be attached to the command. Documents described in free text
// are not allowed. Any other command passes.
func (d *env) checkLackedAtOpening() error {
	if !isIncompleteOpening(d.m, d.c, d.cmd) {
		return nil
	}
	if len(d.cmd.ExtraDocuments) > 0 {
		return d.refuseUnwanted(textNotNeeded(i18n.Verbatim(casefile.ItemsName)), casefile.ItemsName)
	}

	for _, name := range d.cmd.Lacks {
		if !d.m.Open.AcceptsInput(name) {
			return d.refuse(
				casefile.CodeNeeds, textFieldError(labelLacks, textNotNeeded(d.titleOf(name))), procedure.NeedLacks,
			)
		}
		if d.hasInput(name) {
			reason := i18n.T("“%s” cannot be both handed in and missing", d.titleOf(name))
			return d.refuse(casefile.CodeNeeds, reason, procedure.NeedLacks)
		}
	}
	return nil
}

// checkRequestFollows checks a command that opens a case although some documents are missing. It refuses the command
// unless first, the case's initial state, has a transition that asks the applicant for them. For any other command, it
// returns nil.
func (d *env) checkRequestFollows(first *procedure.State) error {
	if isIncompleteOpening(d.m, d.c, d.cmd) && SupplementRequest(d.m, first) == nil {
		return d.refuseNotNeeded(procedure.NeedLacks)
	}
	return nil
}

// completesOpening applies to a case that was opened with documents missing, and whose applicant has yet to be asked
// for them. It reports whether trans makes that request and the actor is the person who opened the case.
func (d *env) completesOpening(trans *procedure.Transition) bool {
	return pendingSupplementRequest(d.m, d.c) == trans &&
		slices.Contains(d.c.Fold.Actions, casefile.Action{Event: journal.EventOpen, Person: d.cmd.Actor})
}

// authoriseTransition returns an error if the actor may not make trans. Otherwise it returns the person on whose behalf
// the actor acts, or "".
//
// An officer who opens a case with documents missing must next ask the applicant for them. That officer may make the
// request, or decline the application, even if the opening assigned the case to somebody else.
func (d *env) authoriseTransition(trans *procedure.Transition, now time.Time) (onBehalfOf string, err error) {
	onBehalfOf, err = d.authorise(trans.By, now)
	if err == nil {
		return onBehalfOf, nil
	}
	if d.completesOpening(trans) || d.declinesOwnOpening(trans) {
		return "", nil
	}
	return "", err
}

// declinesOwnOpening reports whether trans declines a case that the actor, an officer of its district, has just opened.
func (d *env) declinesOwnOpening(trans *procedure.Transition) bool {
	opening := casefile.Action{Event: journal.EventOpen, Person: d.cmd.Actor}
	hasJustOpened := d.c.Seq == 1 && slices.Contains(d.c.Fold.Actions, opening)
	isOwnOfficer := journal.IsOfficer(d.cmd.Actor) && !d.isByOtherDesk()
	return d.rules().DeclinesAtOpening() && hasJustOpened && isOwnOfficer && trans == Declining(d.m, d.m.State(d.c.State))
}

// unitOfOpener chooses the unit to hold a case that an officer has opened with documents missing. Opening such a case
// immediately triggers a transition that asks the applicant for them, so the officer has no chance to name a unit. The
// candidates are the units with the role that handles the next state, and the officer's own unit is preferred.
//
// It returns "" for any other transition, or if a unit has already had the case in that role. The usual rules then
// choose the unit.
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
	return bound[0] // the officer is in none of these units, as when working at another district's counter
}
