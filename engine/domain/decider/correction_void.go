package decider

import (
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
// A case that has ended can be voided as a duplicate, which saves reopening it first. The shortcut must give no new
// power, so it needs an ending that a person made and a reopening could undo, and no result from before that ending.
func checkVoid(c *casefile.Case) i18n.Text {
	open := c
	if c.Ended() {
		open = c.BeforeEnding()
	}

	switch {
	case c.Voided:
		return textVoided
	case open == nil, open.Fold.HasResult, c.IsTransferred():
		return textVoidTooLate
	case c.Ended() && !journal.IsPerson(c.Fold.Ending.Actor):
		return textVoidTooLate
	case c.Parent.Case != "":
		return textVoidChild
	}
	return i18n.Text{}
}

// checkVoidAfterEnding returns a refusal if the case has ended, and could not be reopened at now.
func (d *env) checkVoidAfterEnding(now time.Time) error {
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

// voidFields returns the extra field of the form that voids a case entered by mistake. If the case is a duplicate, the
// officer can use this field to give the number of the original case. The field is required once the case has ended.
func (d *env) voidFields(time.Time) []Field {
	need := Optional
	if d.c.Ended() {
		need = Required
	}
	return []Field{{
		Name:   casefile.DuplicateOfName,
		Title:  labelDuplicateOf,
		kind:   valueField,
		Type:   procedure.String,
		Need:   need,
		Filled: d.cmd.DuplicateOf != "",
	}}
}

// void cancels a case that was entered by mistake, for example as a duplicate of another case (the original). It
// completes and emits the Voided entry e, or returns a refusal. The case ends in its current state with the outcome
// Cancelled.
func (d *decider) void(e *journal.Entry) error {
	if d.cmd.IsOriginalVoided { // voiding both cases would leave the applicant with none
		return d.refuse(casefile.CodeFinal, textOriginalVoided)
	}
	// Duplicates are left out of all statistics, and so are their fees. To stop an office from hiding a late or a
	// finished case that way, the original must have the same applicant.
	if d.cmd.HasOtherApplicant && (d.c.Ended() || d.cmd.IsAfterOriginal) {
		reason := i18n.T("the two cases were opened for different applicants, and one of them is finished, so they cannot be duplicates; check the number of the other case, or void this one without naming another, after reopening it if it has ended")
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
