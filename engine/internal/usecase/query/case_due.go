package query

import (
	"context"

	"github.com/motcua/motcua/engine/auth"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/domain/sla"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/apicall"
	"github.com/motcua/motcua/engine/internal/apicall/snapshot"
	"github.com/motcua/motcua/engine/internal/convert/namematch"
	"github.com/motcua/motcua/engine/view"
)

// Deadlines returns the due dates of a case, each with an explanation of how it was calculated. timer selects one timer
// by name or title. If it is "", the result has all active timers and, for a resolved or ended case, the last run of
// each timer.
func Deadlines(ctx context.Context, scope snapshot.Scope, ref, timer string) (doc view.CaseDues, err error) {
	ctx, call, err := begin(ctx, scope.WithDesks(), apicall.Query)
	if err != nil {
		return doc, err
	}
	described, err := call.FindAndRead(ctx, ref, auth.OpCaseShow)
	if err != nil {
		return doc, err
	}

	if timer != "" {
		timer, err = findTimerName(described.Machine, timer)
		if err != nil {
			return doc, err
		}
	}

	doc.Case = described.Summary()
	doc.Dues, err = described.Dues(timer)
	if err != nil { // the calendar could not compute a due date
		return doc, errs.Invalid(err)
	}
	if timer != "" && len(doc.Dues) == 0 {
		return doc, errs.New(errs.ErrNotFound, "timer “%s” has never run in this case", timer).About(errs.NounTimer)
	}

	if next := described.History.NextReminder(); !next.IsZero() {
		doc.NextReminder = &next
	}

	doc.AsOf, err = call.Read.AsOf(ctx, doc.District)
	return doc, err
}

// findTimerName converts a timer's name or title, as typed by a user, to the timer's name. The choices are the timers
// that the procedure declares, and the built-in timer of the current step.
func findTimerName(m *procedure.Machine, typed string) (string, error) {
	var known namematch.Candidates
	known.Add(sla.StepTimer, false, i18n.T("Step time limit"))
	for i := range m.Timers {
		known.Add(m.Timers[i].Name, false, m.Timers[i].Title)
	}
	return known.Find(errs.NounTimer, typed)
}
