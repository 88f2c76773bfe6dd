package procedure

import "testing"

// See [licence] for the procedure that these tests change, and [reported] for the notation of diagnostics.

func TestStateAtAnotherOfficeWaitsOnlyForPlainManualAnswer(t *testing.T) {
	observe := func(l *licence) any {
		l.check.At = "police"
		return reported("C34")(l)
	}
	runLicence(t, observe, []licenceCase{
		{"a task as well", func(l *licence) { l.check.Task = "seal" }, "C04 states.check.at"},
		{"an agency as well", func(l *licence) {
			l.check.Agency = someText
		}, "C04 states.check.agency\nC04 states.check.at"},
		{"a lack of transitions is reported once", func(l *licence) { l.check.Transitions = nil }, "C06 states.check [transitions]"},
		{"the assignee is named", func(l *licence) { l.pass.By = []string{ByAssignee} }, ""},
		{"only an automatic transition", func(l *licence) {
			l.pass.After = &Trigger{Kind: TriggerExpiry}
		}, "C34 no answer states.check.transitions"},
		{"an extension", func(l *licence) {
			l.pass.Extends = []Extension{{"legal", lim("1 day")}}
		}, "C34 asks states.check.transitions.pass"},
	})
}

func TestStepAtAnotherOfficeHasUniqueNameAndPlainLimitAndAsksApplicantNothing(t *testing.T) {
	const badLimit = "C04 states.check.steps.study.within"
	runLicence(t, reported("C10", "C34"), []licenceCase{
		{"a name twice", func(l *licence) { l.delegate("study", "study") }, "C10 states.check.steps.study"},
		{"it asks the applicant", func(l *licence) {
			l.delegate("study").Needs = needs("lacks")
		}, "C34 asks states.check.steps.study.needs"},
		{"a reason instead of a limit", func(l *licence) {
			l.delegate("study").Within = BudgetDef{Reason: someText}
		}, badLimit},
		{"an end date", func(l *licence) { l.delegate("study").Within = onlyLimit(untilDay) }, badLimit},
		{"another state's limit", func(l *licence) { l.delegate("study").Within.As = "sign" }, badLimit},
		{"a limit of nothing", func(l *licence) { l.delegate("study").Within.Limits[0].Limit.N = 0 }, badLimit},
		{"a condition on the case's history", func(l *licence) {
			l.delegate("study").Within = eitherLimit("visits.check > 1", "1 day", "2 days")
		}, badLimit + ".1.when"},
	})
}
