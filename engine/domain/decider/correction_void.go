package decider

import (
	"time"

	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/domain/sla"
	"github.com/motcua/motcua/engine/i18n"
)

// checkVoid returns why c cannot be voided, or the zero Text if it can.
func checkVoid(c *casefile.Case) i18n.Text {
	switch {
	case c.Voided:
		return textVoided
	case c.Ended(), c.Fold.HasResult:
		return textVoidTooLate
	case c.Parent.Case != "":
		return textVoidChild
	}
	return i18n.Text{}
}

// voidFields returns the extra field of the form that voids a case entered by mistake. If the case is a duplicate, the
// officer can use this field to give the number of the original case.
func (d *env) voidFields(time.Time) []Field {
	return []Field{{
		Name:   casefile.DuplicateOfName,
		Title:  labelDuplicateOf,
		kind:   valueField,
		Type:   procedure.String,
		Need:   Optional,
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
	// Duplicates are left out of all statistics. To stop an office from hiding a late case that way, the original must
	// have the same applicant.
	isLate := d.c.HasMissedLimit() || (d.isBefore(journal.Edition8) && d.c.WasLateUnderEdition7())
	if d.cmd.HasOtherApplicant && isLate {
		reason := i18n.T("a case that has missed a due date can be voided as a duplicate only if the other case has the same applicant; finish the case, or void it without marking it as a duplicate")
		return d.refuse(casefile.CodeFinal, reason)
	}
	if d.c.Objection("") != nil { // voiding and refiling must not get rid of another office's objection
		return d.refuse(casefile.CodeFinal, textVoidObjection)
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
