package casefile

import (
	"time"

	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/sla"
)

// VoidedTitle takes the place of the state's title once a case is voided.
var VoidedTitle = i18n.T("Voided as entered by mistake")

// IsDuplicate reports whether the case was voided as the duplicate of another.
func (c *Case) IsDuplicate() bool { return c.fold.isDuplicate }

// checkVoid returns why a case cannot be voided, or a zero text.
func checkVoid(c *Case) i18n.Text {
	switch {
	case c.Voided:
		return textVoided
	case c.Ended(), c.fold.hasResult:
		return textVoidTooLate
	case c.Parent.Case != "":
		return textVoidChild
	}
	return i18n.Text{}
}

// voidFields asks for the number of the original, in case this one is a duplicate.
func (d *env) voidFields(time.Time) []Field {
	return []Field{{
		Name:   DuplicateOfName,
		Title:  labelDuplicateOf,
		kind:   valueField,
		Type:   procedure.String,
		Need:   Optional,
		Filled: d.cmd.DuplicateOf != "",
	}}
}

// void completes and emits the draft that ends the case in the state that it is in.
func (d *decider) void(e *Entry) error {
	if d.cmd.IsOriginalVoided { // the applicant would be left without a case
		return d.refuse(CodeFinal, textOriginalVoided)
	}
	if d.c.objection("") != nil { // a new case would not carry the objection over
		return d.refuse(CodeFinal, textVoidObjection)
	}

	return d.endInPlace(e, procedure.Cancelled)
}

// endInPlace completes and emits a draft that ends the case without entering another state.
func (d *decider) endInPlace(e *Entry, outcome procedure.Outcome) error {
	e.Outcome = outcome
	e.Holder = Holder{}
	for _, name := range d.activeTimers() {
		e.TimerChanges = append(e.TimerChanges, sla.Change{Timer: name, Kind: sla.Stop})
	}
	d.notifyChildren(e)
	return d.emit(e)
}

// applyEndInPlace voids or transfers the case.
func (c *Case) applyEndInPlace(e *Entry) {
	c.Outcome = e.Outcome
	c.Voided = e.Kind == Voided
	c.fold.isDuplicate = c.Voided && e.Correction.DuplicateOf != ""
	c.TransferredTo = e.TransferredTo
	c.fold.endingBreaksFirstPromise = e.BreaksFirstPromise
	c.fold.leftLate = c.IsTransferred() && c.HasMissedLimit() && e.Rules >= applicationEdition
	c.Suspension = Suspension{}
	c.fold.parentMove = ""

	c.applyWait(e)
	c.fold.pruneDeadlines(c)
	c.recordEnding(e)
	c.applyHolder(e)
}
