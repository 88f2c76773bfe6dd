package decider

import (
	"slices"
	"time"

	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/journal"
	"github.com/motcua/motcua/engine/procedure"
)

// Two results with one number are usually a slip of the hand, but one decision may also cover several applicants. So a
// number that is taken needs a reason, which every move that takes the number accepts without declaring it.

// checkResultNumber refuses a draft whose number another case has, unless it gives a reason.
func (d *env) checkResultNumber(draft *journal.Entry) error {
	number := journal.FindFieldValue(draft.Data, procedure.ResultNumber)
	isTaken := number != nil && d.cmd.NumberTakenBy != ""
	if !isTaken || !draft.Reason.IsZero() {
		return nil
	}

	reason := i18n.T(
		"case %s has already used the result number «%s» this year; correct the number, or give a reason if one decision covers both cases",
		d.cmd.NumberTakenBy, number.Input().Text)
	return withArg(d.refuse(casefile.CodeNumberTaken, reason, procedure.ResultNumber), "case", d.cmd.NumberTakenBy)
}

// addReasonForNumber adds the reason to the form of a move whose number is taken, unless the form has it already.
func (d *env) addReasonForNumber(option *Option, now time.Time) {
	isTaken := d.cmd.NumberTakenBy != "" && d.hasInput(procedure.ResultNumber)
	hasReason := slices.ContainsFunc(option.Fields, func(f Field) bool { return f.kind == reasonField })
	if !isTaken || hasReason {
		return
	}

	field := d.needField(option.Transition, procedure.Need{Name: procedure.NeedReason}, now)
	field.Need = Conditional // another number would need none
	option.Fields = append(option.Fields, field)
}
