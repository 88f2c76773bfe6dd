package replay

import (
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
	for _, entry := range ca.history.OnBehalf() {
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
		if promisedDelay(entry) > longDelayDays*24*time.Hour {
			what := i18n.T("put a result off by more than %d days in an apology", longDelayDays)
			acts = append(acts, evidenceAct(view.CheckApology, entry, entry.Actor, what))
		}
	}
	return acts
}

// promisedDelay returns by how much an entry puts a result off. An apology promises one date for all active clocks, and
// the result may be due only on the last of them. The delay is not positive for any other entry, or if it is unknown.
func promisedDelay(entry *casefile.Entry) time.Duration {
	var promised time.Time
	expected := entry.At // the due dates may have passed
	for _, change := range entry.TimerChanges {
		if change.Kind != casefile.TimerPromise {
			continue
		}
		if change.Due.IsZero() { // a paused clock, for example, which may have months left
			return 0
		}
		promised = change.Promised
		expected = calendar.Later(expected, change.Due)
	}
	return promised.Sub(expected)
}
