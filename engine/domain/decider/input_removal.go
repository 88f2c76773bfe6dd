package decider

import (
	"slices"

	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/domain/sla"
	"github.com/motcua/motcua/engine/i18n"
)

// This file decides whether a transition or a correction may remove a value from a case. Removing a value leaves the
// case as it would be had nobody entered it, so only a value that could have been left out can be removed.

// removes reports whether the command asks to remove the value of the named field.
func (d *env) removes(name string) bool {
	return slices.ContainsFunc(d.cmd.Inputs, func(in journal.Input) bool { return in.IsRemoval && in.Name == name })
}

// copyRemoval records in draft that the value of field is removed. It records nothing if the case has no such value.
func (d *env) copyRemoval(draft *journal.Entry, field *procedure.Field) error {
	if !d.rules().RemovesValues() || d.cmd.Event == journal.EventReopen {
		return d.refuseNotNeeded(field.Name)
	}
	if journal.FindFieldValue(d.c.Data, field.Name) == nil {
		return nil
	}

	removal := journal.FieldValue{Name: field.Name}
	draft.Data = casefile.Upsert(draft.Data, removal.Name, removal, casefile.NameOfFieldValue)
	return d.checkRemovals(removal)
}

// checkRemovals returns a refusal if one of values removes a value that the case cannot do without.
func (d *env) checkRemovals(values ...journal.FieldValue) error {
	for _, value := range values {
		field := d.m.Field(value.Name)
		if field == nil || !value.IsRemoval() {
			continue
		}
		if why := d.whyIndispensable(field); !why.IsZero() {
			return d.refuse(casefile.CodeNeeds, i18n.T("“%s” cannot be removed, because %s", field.Title, why), field.Name)
		}
	}
	return nil
}

// isRemovable reports whether the case has a value for field that the command may remove. field may be nil.
func (d *env) isRemovable(field *procedure.Field) bool {
	if field == nil {
		return false
	}
	value := journal.FindFieldValue(d.c.Data, field.Name)
	return value != nil && value.Source == "" && d.whyIndispensable(field).IsZero()
}

// whyIndispensable returns why the command may not remove the value of field, or a zero text if it may.
func (d *env) whyIndispensable(field *procedure.Field) i18n.Text {
	trans := d.m.State(d.c.State).Transition(d.cmd.Event) // nil for a correction
	isCell := procedure.IsCell(field.Name)
	switch {
	case field.Type == procedure.List:
		return i18n.T("it is a list; remove its items instead")
	case isCell && field.Optional:
		return i18n.Text{}
	case isCell:
		return i18n.T("every item needs it")
	case isFeePaid(field) && (trans != nil || d.cmd.Event == journal.EventChildEnded):
		return i18n.T("a payment is removed only by a correction that a head confirms")
	case field.Name == procedure.Address && d.isSentBy(procedure.ResultByPost):
		return i18n.T("the result is to be sent by post")
	case d.isRunningUntil(field.Name, trans) || (field.Type == procedure.Date && d.wasNeededByApology(field.Name)):
		return i18n.T("a time limit depends on that date")
	}

	// A step that a return has cancelled requires nothing any more.
	for _, past := range d.effectiveTransitions() {
		if made := d.declaredTransition(past); made != nil && requires(made, past.To, field.Name) {
			return i18n.T("the action “%s” requires it", made.Title)
		}
	}
	return i18n.Text{}
}

// isRunningUntil reports whether a timer or a suspension that depends on the named date is still in force after trans.
// trans is nil for a correction.
func (d *env) isRunningUntil(name string, trans *procedure.Transition) bool {
	endsThen := func(t sla.Timer) bool { return t.Active && t.Limit.Field() == name }
	staysInStep := trans == nil || staysInState(trans)
	return slices.ContainsFunc(d.c.Timers, endsThen) || slices.ContainsFunc(d.c.Periods, endsThen) ||
		(staysInStep && endsThen(d.c.StepTimer)) || d.c.Suspension.Limit.Field() == name
}

// requires reports whether trans cannot lead to the state named to without the named input.
func requires(trans *procedure.Transition, to, name string) bool {
	need := procedure.Need{Name: name}
	doesWithout := func(b procedure.Branch) bool { return b.To == to && !slices.Contains(b.Needs, need) }
	return slices.Contains(trans.Needs, need) ||
		(trans.AcceptsInput(name) && !slices.ContainsFunc(trans.Branches, doesWithout))
}
