package decider

import (
	"slices"

	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/procedure"
)

// stands reports whether the command's transition may leave out the named document, because the office submitted it
// from the same step before the case was sent back. For example, a draft that is returned for a typing error is
// submitted again without the tax office's reply that came with it. The case keeps the document that it has.
//
// These documents never stand:
//
//   - one that the applicant brings, because the return may have rejected it;
//   - the signed decision, and one that was withdrawn with a result and would be issued again;
//   - one that comes with a return, because each return has its own grounds.
func (d *env) stands(name string) bool {
	if !d.rules().KeepsReturnedDocuments() || journal.FindDocument(d.c.Documents, name) == nil {
		return false
	}
	trans := d.m.State(d.c.State).Transition(d.cmd.Event)
	if trans == nil || d.c.Wait != "" || name == procedure.Signed || !d.m.IsOfficesOwn(name) {
		return false
	}

	issuesIt := trans.MayIssue(procedure.Result) || trans.MayIssue(procedure.IssuedDocument(name))
	sendsBack := slices.ContainsFunc(trans.Branches, func(b procedure.Branch) bool { return b.SendsBack })
	if sendsBack || (issuesIt && d.c.IsWithdrawn(d.m, name)) {
		return false
	}
	return d.wasReturnedSinceSubmitting(name)
}

// wasReturnedSinceSubmitting reports whether the case has been sent back since the last transition from its current
// step that takes the named document. It returns false if there was no such transition, or if it had another
// purpose and the document is the draft: the draft of a permit is not the draft of a refusal.
func (d *env) wasReturnedSinceSubmitting(name string) bool {
	submits := func(past casefile.PastTransition) bool {
		made := d.declaredTransition(past)
		return past.From == d.c.State && made != nil && made.AcceptsInput(name)
	}

	isReturned := false
	for past := range d.c.Fold.Transitions.Backward {
		if submits(*past) {
			return isReturned && (name != procedure.Draft || past.Event == d.cmd.Event)
		}
		isReturned = isReturned || d.sentBack(*past)
	}
	return false
}
