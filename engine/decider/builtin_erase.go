package decider

import (
	"slices"
	"time"

	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/journal"
	"github.com/motcua/motcua/engine/procedure"
)

// authoriseErase admits the head of the unit that holds the case, or held it last.
func (d *env) authoriseErase(now time.Time) (string, error) {
	// An open confidential case may be about that head, who would then erase the evidence.
	if d.m.Confidential && !d.c.Ended() {
		return "", d.refuse(casefile.CodeNotYours, textErasesEvidence)
	}
	return d.requirePrincipal(now, d.leadsHoldingUnit, textMayNotErase)
}

// eraseForm puts the choice of what to erase at the top of the form, and passes refused on. The field has no choices,
// because only the caller knows which personal values remain.
func (d *env) eraseForm(o *Option, refused error, _ time.Time) error {
	o.Fields = slices.Insert(o.Fields, 0, Field{
		Name:   casefile.FieldName,
		Title:  i18n.T("What to erase"),
		kind:   valueField,
		Type:   procedure.String,
		Need:   Required,
		Filled: len(d.cmd.Documents) > 0,
	})
	return refused
}

// erase completes and emits the draft of a person's command to erase personal values.
func (d *decider) erase(e *journal.Entry) error {
	if d.cmd.IsInTransit { // the successor has yet to get its copy
		return d.refuse(casefile.CodePending, textInTransit)
	}

	var nothingChosen, noReason error
	if len(d.cmd.Documents) == 0 {
		nothingChosen = blame(d.refuse(casefile.CodeNeeds, textNoneToErase), casefile.FieldName, casefile.Invalid)
	}
	inputs := d.cmd.Inputs
	hasOnlyReason := len(inputs) == 1 && inputs[0].Name == procedure.NeedReason && !inputs[0].Commitment.IsZero()
	if !hasOnlyReason {
		noReason = d.refuseMissing(procedure.NeedReason)
	}
	if err := joinRefusals(d.checkFieldErrors(), nothingChosen, noReason); err != nil {
		return err
	}

	e.Kind = journal.Erased
	e.Reason = inputs[0].Commitment
	e.Documents = append(e.Documents, d.cmd.Documents...)
	return d.emit(e)
}

// propagateErase records that the erasure in an ancestor has reached values of this case.
func (d *decider) propagateErase(now time.Time) error {
	e := d.draft(now, journal.Erased)
	e.Event = journal.EventErase
	e.Documents = append(e.Documents, d.cmd.Documents...)
	return d.emit(e)
}
