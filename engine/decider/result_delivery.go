package decider

import (
	"slices"

	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/journal"
	"github.com/motcua/motcua/engine/procedure"
)

// The post needs an address, and an online result needs its file. Each is demanded only of a command that can bring it,
// and never of a later hand-over, so a case that lacks one can still end.

// Recipient is what the personal values of a case say, before a command, about how its result can be sent.
type Recipient struct {
	// ResultBy is the value of [procedure.ResultBy], or "" if there is none or it was erased.
	ResultBy string
	// HasAddress reports that there is an address, which has not been erased.
	HasAddress bool
	// MayDownload reports that files can be stored, and that the applicant would be given them.
	MayDownload bool
}

// isSentBy reports whether the result is to be sent in a certain way once the command is accepted.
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

// checkAddress refuses a command that chooses the post without an address, if its needs let it give one.
func (d *env) checkAddress(needs ...[]procedure.Need) error {
	choosesPost := d.hasInput(procedure.ResultBy) && d.isSentBy(procedure.ResultByPost)
	if !choosesPost || d.cmd.Recipient.HasAddress || d.hasInput(procedure.Address) {
		return nil
	}
	if d.waive&WaiveNeeds != 0 || !procedure.HasNeed(slices.Concat(needs...), procedure.Address) || !d.mayFill(procedure.Address) {
		return nil
	}

	reason := i18n.T("the result is to be sent by post; enter the address, or choose another delivery method")
	return withProblem(d.refuse(casefile.CodeNeeds, reason, procedure.Address), casefile.Missing)
}

// onlineDocument returns the document whose file a move must bring for the applicant to download, or "". That is the
// signed result or refusal, or else the only document that the move takes with a result.
func (d *env) onlineDocument(way route) string {
	isOwnRefusal := way.issues(procedure.Refusal) && d.c.Parent.Case == "" // that of a part is told by its parent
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

// keepsFile reports whether the case has a valid file of a document, which the command does not replace.
func (d *env) keepsFile(name string) bool {
	held := journal.FindDocument(d.c.Documents, name)
	return held != nil && held.Files != "" && !d.c.IsWithdrawn(d.m, name) && !d.hasInput(name)
}

// checkOnlineFile refuses a command that brings no file of a document, unless name is "".
func (d *env) checkOnlineFile(name string) error {
	given := journal.FindDocument(d.cmd.Documents, name)
	hasFile := given != nil && given.Files != ""
	if name == "" || hasFile || d.waive&WaiveNeeds != 0 {
		return nil
	}

	reason := i18n.T("the applicant gets the result online; attach the file of «%s», or correct the delivery method", d.titleOf(name))
	return withProblem(d.refuse(casefile.CodeNeeds, reason, name), casefile.Missing)
}

// checkCorrectedDelivery refuses a correction that would leave the post without an address, or a result that has been
// issued online without its signed file.
func (d *env) checkCorrectedDelivery(needs []procedure.Need) error {
	isAffected := d.hasInput(procedure.ResultBy) || d.hasInput(procedure.Signed)
	isIssuedOnline := d.m.Settles(d.c.State) && d.isSentBy(procedure.ResultOnline)
	if isAffected && isIssuedOnline && procedure.HasNeed(needs, procedure.Signed) && !d.keepsFile(procedure.Signed) {
		return d.checkOnlineFile(procedure.Signed)
	}
	return d.checkAddress(needs)
}
