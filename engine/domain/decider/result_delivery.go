package decider

import (
	"slices"

	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/i18n"
)

// This file checks that a case's result can be delivered in the way that the applicant chose. Delivery by post needs an
// address, and online delivery needs the result's file. Each is required only of a command that can supply it, and
// never when the result is handed over later, so that a case which lacks it can still end.

// Recipient describes how a case's result can be delivered to the applicant. These facts come from personal data, which
// is stored outside the journal, so the caller must pass them in [Command.Recipient]. They describe the case before the
// command is applied.
type Recipient struct {
	// ResultBy is the delivery method that the applicant chose in the field [procedure.ResultBy]. It is "" if the field
	// is not set or was erased.
	ResultBy string
	// HasAddress means that the case has a postal address that has not been erased.
	HasAddress bool
	// MayDownload means that the engine can store files, and that the applicant is allowed to download them.
	MayDownload bool
}

// isSentBy reports whether the case's result will be delivered by the given method, such as by post or online. A method
// chosen in the current command overrides the case's earlier choice. Online delivery counts only if the applicant can
// download files.
//
// The delivery details come from Command.Recipient, so the result is false if that is nil.
func (d *env) isSentBy(way string) bool {
	recipient := d.cmd.Recipient
	if recipient == nil || (way == procedure.ResultOnline && !recipient.MayDownload) {
		return false
	}
	for _, in := range d.cmd.Inputs {
		if in.Name == procedure.ResultBy {
			return in.Text == way
		}
	}
	return recipient.ResultBy == way
}

// checkAddress refuses a command that asks for the case's result to be sent by post, if neither the case nor the
// command has an address. needs lists the inputs that the command accepts. The command is not refused if the actor has
// no way to include an address.
func (d *env) checkAddress(needs ...[]procedure.Need) error {
	choosesPost := d.hasInput(procedure.ResultBy) && d.isSentBy(procedure.ResultByPost)
	if !choosesPost || d.cmd.Recipient.HasAddress || d.hasInput(procedure.Address) {
		return nil
	}
	if d.waive&WaiveNeeds != 0 || !procedure.HasNeed(slices.Concat(needs...), procedure.Address) ||
		!d.mayFill(procedure.Address) {
		return nil
	}

	reason := i18n.T("the result is to be sent by post; enter the address, or choose another delivery method")
	return withProblem(d.refuse(casefile.CodeNeeds, reason, procedure.Address), casefile.Missing)
}

// onlineDocument returns the name of the document that an officer must upload with a transition, so that the applicant
// can download the office's decision. It prefers the signed decision (procedure.Signed), if the transition accepts that
// upload. Otherwise, if the transition issues the case's result and accepts only one document, it chooses that one.
//
// It returns "" if no upload is required. For example:
//
//   - The applicant did not choose online delivery.
//   - The transition issues no decision.
//   - The transition issues a file that the case already has.
func (d *env) onlineDocument(way route) string {
	// A decision is the result or a refusal. A child case's refusal needs no file, because it reaches the applicant
	// through the parent case.
	isOwnRefusal := way.issues(procedure.Refusal) && d.c.Parent.Case == ""
	isDecision := way.issues(procedure.Result) || isOwnRefusal
	if !isDecision || d.cmd.Actor == journal.Applicant || !d.isSentBy(procedure.ResultOnline) {
		return ""
	}
	for _, issued := range slices.Concat(way.transition.Issues, way.branch.Issues) {
		if name, _ := issued.Document(); issued.IsAttachment() && d.keepsFile(name) {
			return ""
		}
	}

	var taken []string
	for _, document := range d.m.Documents {
		if way.needs(document.Name) {
			taken = append(taken, document.Name)
		}
	}
	switch {
	case slices.Contains(taken, procedure.Signed):
		return procedure.Signed
	case len(taken) == 1 && way.issues(procedure.Result):
		return taken[0]
	}
	return ""
}

// keepsFile reports whether the case already has a file for the named document, and will keep it after the current
// command. It returns false if the command replaces the file, or if the file was withdrawn in order to correct the
// case's result.
func (d *env) keepsFile(name string) bool {
	held := journal.FindDocument(d.c.Documents, name)
	return held != nil && held.Files != "" && !d.c.IsWithdrawn(d.m, name) && !d.hasInput(name)
}

// checkOnlineFile refuses the command unless it attaches a file for the named document, which the applicant is to
// download. If the name is "", no file is required.
func (d *env) checkOnlineFile(name string) error {
	given := journal.FindDocument(d.cmd.Documents, name)
	hasFile := given != nil && given.Files != ""
	if name == "" || hasFile || d.waive&WaiveNeeds != 0 {
		return nil
	}

	reason := i18n.T("the applicant gets the result online; attach the file of “%s”, or correct the delivery method", d.titleOf(name))
	return withProblem(d.refuse(casefile.CodeNeeds, reason, name), casefile.Missing)
}

// checkCorrectedDelivery refuses a correction that would make the case's result impossible to deliver. Delivery by post
// requires an address. Online delivery requires the signed file, once the result has been issued. needs lists the
// inputs that the correction accepts.
func (d *env) checkCorrectedDelivery(needs []procedure.Need) error {
	isAffected := d.hasInput(procedure.ResultBy) || d.hasInput(procedure.Signed)
	isIssuedOnline := d.m.Settles(d.c.State) && d.isSentBy(procedure.ResultOnline)
	if isAffected && isIssuedOnline && procedure.HasNeed(needs, procedure.Signed) && !d.keepsFile(procedure.Signed) {
		return d.checkOnlineFile(procedure.Signed)
	}
	return d.checkAddress(needs)
}
