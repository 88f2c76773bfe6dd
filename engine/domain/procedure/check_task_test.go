package procedure

import (
	"slices"
	"testing"
)

// See [licence] for the procedure that these tests change, and [reported] for the notation of diagnostics.

func TestCompileReportsInvalidTasks(t *testing.T) {
	// withTask gives the signing to a program, and then makes a change.
	withTask := func(change func(*Definition, *StateDef, *TransitionDef)) func(*Definition) {
		return func(d *Definition) {
			s, m := d.stateDef("sign"), d.transitionDef("sign", "sign")
			s.Task, m.By = "e-seal", []string{ByProgram}
			change(d, s, m)
		}
	}
	runDiagnostics(t, []diagnosticCase{
		{"sound", withTask(func(*Definition, *StateDef, *TransitionDef) {}), ``},
		{
			"a faulty name",
			withTask(func(_ *Definition, s *StateDef, _ *TransitionDef) { s.Task = "E seal" }),
			`C04 states.sign.task [E seal] [a name of at most 64 lower-case letters, digits and _ (- in procedure names)]`,
		},
		{"no move of the program", withTask(func(_ *Definition, _ *StateDef, m *TransitionDef) { m.By = nil }), `C48 states.sign.task [e-seal]`},
		{"no task", withTask(func(_ *Definition, s *StateDef, _ *TransitionDef) { s.Task = "" }), `C48 states.sign.transitions.sign [sign]`},
		{"no limit", withTask(func(_ *Definition, s *StateDef, _ *TransitionDef) { s.Within = BudgetDef{Reason: t2("soon")} }), `
C07 states.sign.within
C37 states.sign.within [legal] [sign]
C37 states.sign.within [whole] [sign]`},
		{"a second wait", withTask(func(_ *Definition, s *StateDef, _ *TransitionDef) { s.WaitsFor = WaitsForAgency }), `C48 states.sign.task`},
		{"a move that stays", withTask(func(_ *Definition, s *StateDef, _ *TransitionDef) {
			s.Transitions = append(s.Transitions, TransitionDef{Event: "poll", Title: t2("Poll"), By: []string{ByProgram}})
		}), `C48 states.sign.transitions.poll`},
		{"a program that sends the case back", withTask(func(d *Definition, _ *StateDef, _ *TransitionDef) {
			d.transitionDef("sign", "send_back").By = []string{ByProgram}
			d.transitionDef("sign", "send_back").Needs = nil
			d.transitionDef("sign", "sign").By = nil
		}), `C48 states.sign.transitions.send_back`},
	})
}

func TestTaskNeedsWayOutAndNoOtherWait(t *testing.T) {
	observe := func(l *licence) any {
		l.sign.Task = "seal"
		l.grant.By = append(l.grant.By, ByProgram)
		return reported("C48", "C49")(l)
	}
	runLicence(t, observe, []licenceCase{
		{"an officer can only leave the case there", func(l *licence) {
			l.on(l.sign, "mark", "")
		}, "C49W states.sign [sign]"},
		{"the applicant may finish a task that is no payment", func(l *licence) {
			l.grant.By = []string{ByApplicant}
		}, ""},
		{"a child as well", func(l *licence) { l.opinion(l.sign) }, "C48 waits states.sign.task"},
	})
}

func TestUnreadableTaskIsNotReportedAsMissing(t *testing.T) {
	observe := func(l *licence) any {
		l.grant.By = []string{ByProgram}
		_, diags := l.compile()
		return slices.ContainsFunc(diags, func(d Diagnostic) bool { return d.Code == "C48" })
	}
	runLicence(t, observe, []licenceCase{
		{"no task", nil, true},
		{"an unreadable task", func(l *licence) { l.unreadable("states.sign.task") }, false},
	})
}

func TestFailureNeedsProgramsTaskAndOneSureWayOut(t *testing.T) {
	fail := func(l *licence, event string) *TransitionDef {
		transition := l.on(l.sign, event, l.grant.To)
		transition.After = &Trigger{Kind: TriggerFailure}
		return transition
	}
	observe := func(l *licence) any {
		l.sign.Task = "seal"
		l.grant.By = append(l.grant.By, ByProgram)
		return reported("C96", "C97")(l)
	}
	runLicence(t, observe, []licenceCase{
		{"attempts and a way out", func(l *licence) { l.sign.Attempts = 5; fail(l, "failed") }, ""},
		{"only a rejection ends the task", func(l *licence) { fail(l, "failed") }, ""},
		{"no way out", func(l *licence) { l.sign.Attempts = 5 }, "C96 attempts states.sign.attempts"},
		{"a payment", func(l *licence) {
			l.sign.WaitsFor = WaitsForApplicant
			fail(l, "failed")
		}, "C96 states.sign.transitions.failed [sign]"},
		{"a way out that stays", func(l *licence) { fail(l, "failed").To = "" }, "C97 states.sign.transitions.failed"},
		{"two ways out", func(l *licence) { fail(l, "a"); fail(l, "b") }, "C97 second states.sign.transitions.b [a]"},
	})
}
