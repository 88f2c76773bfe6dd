package decider

import (
	"cmp"
	"slices"
	"time"

	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/domain/sla"
	"github.com/motcua/motcua/engine/i18n"
)

// checkVoid returns why c cannot be voided, or the zero Text if it can.
//
// A case that has ended can be voided as a duplicate, which saves reopening it first. The shortcut needs an ending that
// a person made and a reopening could undo. A case that has issued its result can be voided as a duplicate too, but
// not if it is late, because the void would take that delay out of the figures.
func checkVoid(c *casefile.Case) i18n.Text {
	switch {
	case c.Voided:
		return textVoided
	case c.Ended() && c.BeforeEnding() == nil, c.IsTransferred():
		return textVoidTooLate
	case hasLastingResult(c) && c.HasMissedLimit():
		return textVoidLateResult
	case c.Ended() && !journal.IsPerson(c.Fold.Ending.Actor):
		return textVoidTooLate
	case c.Parent.Case != "":
		return textVoidChild
	}
	return i18n.Text{}
}

// hasLastingResult reports whether c has issued a result that no reopening would cancel.
func hasLastingResult(c *casefile.Case) bool { return cmp.Or(c.BeforeEnding(), c).Fold.HasResult }

// checkVoidAfterEnding returns a refusal if the case has ended, and could not be reopened at now.
func (d *env) checkVoidAfterEnding(now time.Time) error {
	if hasLastingResult(d.c) && !d.rules().VoidsAfterResult() {
		return d.refuse(casefile.CodeFinal, textVoidTooLate)
	}
	if !d.c.Ended() {
		return nil
	}
	if !d.rules().VoidsAfterEnding() || slices.Contains(d.cmd.Disabled, journal.EventReopen) {
		return d.refuse(casefile.CodeFinal, textVoidTooLate)
	}
	if d.checkStillReopenable(now) != nil {
		return d.refuse(casefile.CodeFinal, i18n.T("the case has ended and can no longer be reopened, so it cannot be voided"))
	}
	return nil
}

// voidFields returns the extra fields of the form that voids a case entered by mistake. If the case is a duplicate,
// the officer gives the number of the original case. That is required once the case has a result or has ended.
func (d *env) voidFields(time.Time) []Field {
	need := Optional
	if d.c.Ended() || d.c.Fold.HasResult {
		need = Required
	}
	original := Field{
		Name:   casefile.DuplicateOfName,
		Title:  labelDuplicateOf,
		kind:   valueField,
		Type:   procedure.String,
		Need:   need,
		Filled: d.cmd.DuplicateOf != "",
	}
	return append([]Field{original}, d.notPaidFields(d.c.HasOwnPayment() && d.c.Refunded() == 0)...)
}

// void cancels a case that was entered by mistake, for example as a duplicate of another case (the original). It
// completes and emits the Voided entry e, or returns a refusal. The case ends in its current state with the outcome
// Cancelled.
func (d *decider) void(e *journal.Entry) error {
	if d.cmd.IsOriginalVoided { // voiding both cases would leave the applicant with none
		return d.refuse(casefile.CodeFinal, textOriginalVoided)
	}
	// A request that was made before the result names no original.
	if d.c.Fold.HasResult && e.Correction.DuplicateOf == "" {
		return d.refuse(casefile.CodeFinal, textVoidTooLate)
	}
	if e.Correction.NotPaid && d.c.Refunded() > 0 { // the refund was paid out after the request
		return d.refuse(casefile.CodeFinal, textRefundedPayment)
	}
	// If the money was taken once, the original must record it. Otherwise it would be in neither case.
	if e.Correction.NotPaid && d.cmd.HasPaidMore {
		reason := i18n.T("this case records more money than the other, so its payment is no repetition and must stay in the books; if an amount is wrong, correct it first")
		return d.refuse(casefile.CodeFinal, reason)
	}
	// Duplicates are left out of all statistics. To stop an office from hiding a late or a finished case that way, the
	// original must have the same applicant.
	if d.cmd.HasOtherApplicant && (d.c.Ended() || d.c.Fold.HasResult || d.cmd.IsAfterOriginal) {
		reason := i18n.T("the two cases were opened for different applicants, and one of them is finished, so they cannot be duplicates; check the number of the other case; a case can be voided without naming another only if it is open, or has been reopened, and has issued no result")
		return d.refuse(casefile.CodeFinal, reason)
	}
	isLate := d.c.HasMissedLimitUnder(d.rules())
	if d.cmd.HasOtherApplicant && isLate {
		reason := i18n.T("a case that has missed a due date can be voided as a duplicate only if the other case has the same applicant; finish the case, or void it without marking it as a duplicate")
		return d.refuse(casefile.CodeFinal, reason)
	}
	// An applicant who has a result may well apply for a second, and a delay in that must not be voided away.
	if d.cmd.IsAfterOriginal && isLate {
		reason := i18n.T("a case that has missed a due date cannot be voided as a duplicate of a case that already had its result when this one was opened")
		return d.refuse(casefile.CodeFinal, reason)
	}
	if d.c.Objection("") != nil { // voiding and refiling must not get rid of another office's objection
		return d.refuse(casefile.CodeFinal, textVoidObjection)
	}

	if d.c.Ended() { // the ending has stopped the timers and notified the child cases
		e.Outcome = procedure.Cancelled
		return d.emit(e)
	}
	return d.endInPlace(e, procedure.Cancelled)
}

// endInPlace ends the case with outcome but without entering a final state, as when the case is voided or transferred.
// It completes and emits e, which clears the assignee, stops the timers and notifies the open child cases.
func (d *decider) endInPlace(e *journal.Entry, outcome procedure.Outcome) error {
	e.Outcome = outcome
	e.Assignee = journal.Assignee{}
	for _, name := range d.activeTimers() {
		e.TimerChanges = append(e.TimerChanges, sla.Change{Timer: name, Kind: sla.Stop})
	}
	d.notifyChildren(e)
	return d.emit(e)
}
