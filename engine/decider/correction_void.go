package decider

import (
	"time"

	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/journal"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/sla"
)

// checkVoid returns why a case cannot be voided, or a zero text.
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

// voidFields asks for the number of the original, in case this one is a duplicate.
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

// void completes and emits the draft that ends the case in the state that it is in.
func (d *decider) void(e *journal.Entry) error {
	if d.cmd.IsOriginalVoided { // the applicant would be left without a case
		return d.refuse(casefile.CodeFinal, textOriginalVoided)
	}
	// A duplicate counts in no figure, so an office could otherwise remove any late case from its on-time rate.
	if d.cmd.HasOtherApplicant && d.c.HasMissedLimit() {
		reason := i18n.T("a case that has missed a due date can be voided as a duplicate only if the other case has the same applicant; finish the case, or void it without marking it as a duplicate")
		return d.refuse(casefile.CodeFinal, reason)
	}
	if d.c.Objection("") != nil { // a new case would not carry the objection over
		return d.refuse(casefile.CodeFinal, textVoidObjection)
	}

	return d.endInPlace(e, procedure.Cancelled)
}

// endInPlace completes and emits a draft that ends the case without entering another state.
func (d *decider) endInPlace(e *journal.Entry, outcome procedure.Outcome) error {
	e.Outcome = outcome
	e.Assignee = journal.Assignee{}
	for _, name := range d.activeTimers() {
		e.TimerChanges = append(e.TimerChanges, sla.Change{Timer: name, Kind: sla.Stop})
	}
	d.notifyChildren(e)
	return d.emit(e)
}
