package replay

import (
	"slices"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/view"
)

// onBehalfActs returns the withdrawals and answers that officers recorded for an applicant who had filed online, and
// so could have made them. For anybody else that is the ordinary work of the desk.
func (ca *caseAudit) onBehalfActs() []act {
	if ca.entries[0].Actor != casefile.Applicant {
		return nil
	}

	var acts []act
	for _, entry := range ca.history.OnBehalf(ca.m) {
		what := i18n.T("answered for an applicant who had filed online")
		if entry.Outcome == procedure.Withdrawn {
			what = i18n.T("withdrew a case for an applicant who had filed online")
		}
		acts = append(acts, evidenceAct(view.CheckOnBehalf, entry.Entry, entry.Actor, what))
	}
	return acts
}

// longDelayDays is the most days by which an apology may put a result off without being listed.
const longDelayDays = 90

// apologyActs returns the apologies that promised a date long after the due date. They move no deadline, but may
// make an applicant stop asking.
func (ca *caseAudit) apologyActs() []act {
	var acts []act
	for i := range ca.entries {
		entry := &ca.entries[i]
		isLongDelay := func(change casefile.TimerChange) bool {
			from := calendar.Later(change.Due, entry.At) // the due date may have passed, and a paused clock has none
			return change.Kind == casefile.TimerPromise && change.Promised.Sub(from) > longDelayDays*24*time.Hour
		}
		if slices.ContainsFunc(entry.TimerChanges, isLongDelay) {
			what := i18n.T("put a result off by more than %d days in an apology", longDelayDays)
			acts = append(acts, evidenceAct(view.CheckApology, entry, entry.Actor, what))
		}
	}
	return acts
}
