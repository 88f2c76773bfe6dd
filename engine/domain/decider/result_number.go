package decider

import (
	"slices"
	"time"

	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/i18n"
)

// This file handles a result whose official number, such as a permit number, is already used by another case. That is
// usually a typing mistake, but one decision may also cover several applicants. A duplicate number is therefore
// accepted only with a reason. Every transition that takes the number accepts a reason, even if the procedure does not
// declare it.

// checkResultNumber refuses a new journal entry that gives the case's result an official number which another case
// already has (see Command.NumberTakenBy). The duplicate is allowed if the officer gives a reason, because one decision
// may cover several cases.
func (d *env) checkResultNumber(draft *journal.Entry) error {
	number := journal.FindFieldValue(draft.Data, procedure.ResultNumber)
	isTaken := number != nil && d.cmd.NumberTakenBy != ""
	if !isTaken || !draft.Reason.IsZero() {
		return nil
	}

	reason := i18n.T(
		"case %s has already used the result number “%s” this year; correct the number, or give a reason if one decision covers both cases",
		d.cmd.NumberTakenBy, number.Input().Text)
	return withArg(d.refuse(casefile.CodeNumberTaken, reason, procedure.ResultNumber), "case", d.cmd.NumberTakenBy)
}

// addReasonForNumber makes an action's form ask for a reason if the officer has entered a result number (the number of
// the issued document) that another case already uses. Such a duplicate is accepted only with a reason. It does nothing
// if the form already asks for one.
func (d *env) addReasonForNumber(option *Option, now time.Time) {
	isTaken := d.cmd.NumberTakenBy != "" && d.hasInput(procedure.ResultNumber)
	hasReason := slices.ContainsFunc(option.Fields, func(f Field) bool { return f.kind == reasonField })
	if !isTaken || hasReason {
		return
	}

	field := d.needField(option.Transition, procedure.Need{Name: procedure.NeedReason}, now)
	field.Need = Conditional // the actor can change the number instead
	option.Fields = append(option.Fields, field)
}
