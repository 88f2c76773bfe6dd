package procedure

import (
	"testing"

	"github.com/motcua/motcua/engine/domain/sla"
)

// See [licence] for the procedure that these tests change, and [reported] for the notation of diagnostics.

func TestFinalStateHasNoKeyOfOpenState(t *testing.T) {
	const fault = "C06 final states.granted"
	runLicence(t, reported("C48"), []licenceCase{
		{"a duty", func(l *licence) { l.granted.Duty = someText }, fault},
		{"a limit", func(l *licence) { l.granted.Within = within("1 day") }, fault},
		{"another state's limit", func(l *licence) { l.granted.Within.As = "sign" }, fault},
		{"an agency", func(l *licence) { l.granted.Agency = someText }, fault},
		{"a task", func(l *licence) { l.granted.Task = "seal" }, fault},
		{"roles to forward to", func(l *licence) { l.granted.ForwardTo = []string{"desk"} }, fault},
		{"a warning", func(l *licence) { l.granted.WarnAt = []sla.Warning{{Percent: 50}} }, fault},
		{"steps", func(l *licence) { l.granted.Steps = []OfficeStepDef{{Name: "study"}} }, fault},
		{"a child", func(l *licence) { l.opinion(l.granted) }, fault},
		{"a transition", func(l *licence) { l.on(l.granted, "mark", "") }, fault},
	})
}

func TestStateNeedsRoleAsOwnerWaitForItsAgencyAndStatusIfOthersHaveOne(t *testing.T) {
	runLicence(t, reported("C07", "C44"), []licenceCase{
		{"the applicant as owner", func(l *licence) {
			l.sign.Owner = "applicant"
		}, "C03 owner states.sign.owner [applicant]"},
		{"an agency without a wait", func(l *licence) { l.sign.Agency = someText }, "C04 states.sign.agency"},
		{"a national status in only some states", func(l *licence) {
			l.check.NationalStatus, l.granted.NationalStatus = 4, 10
		}, "C44 states.sign [sign]"},
	})
}

func TestUnreadableKeyOfStateCausesNoErrorAtKeysThatDependOnIt(t *testing.T) {
	runLicence(t, reported("C07", "C44"), []licenceCase{
		{"an unreadable wait is still a wait", func(l *licence) {
			l.sign.Within = BudgetDef{Reason: someText}
			l.unreadable("states.sign.waits_for")
		}, ""},
		{"an unreadable office is still a wait", func(l *licence) {
			l.sign.Within = BudgetDef{Reason: someText}
			l.unreadable("states.sign.at")
		}, ""},
		{"an unreadable outcome needs no owner", func(l *licence) {
			l.sign.Owner = ""
			l.unreadable("states.sign.outcome")
		}, ""},
	})
}

func TestChildDeclarationMustMatchItsProcedure(t *testing.T) {
	const (
		badInput  = "C34 states.check.opens.view [consultation]"
		badReturn = "C34 returns states.check.opens.view [consultation]"
	)
	other := func(l *licence) *Definition { return l.others["consultation"] }
	// give passes from to the child's optional field "reply", which gets the given type.
	give := func(l *licence, from string, fieldType Type, values ...string) {
		other(l).Data[0].Type, other(l).Data[0].Values = fieldType, values
		other(l).Open.Choose = []BranchDef{{Needs: needs("reply")}}
		child := l.consult(l.check)
		child.With = append(child.With, Pair{To: "reply", From: from})
	}
	runLicence(t, reported("C34"), []licenceCase{
		{"no parent may open it", func(l *licence) {
			l.consult(l.check)
			other(l).Open.By = []string{"agency"}
		}, "C34 parent states.check.opens.view [consultation]"},
		{"only the parent is confidential", func(l *licence) {
			l.consult(l.check)
			l.Confidential = true
		}, "C34 confidential states.check.opens.view [consultation]"},
		{"an unreadable procedure is not looked up", func(l *licence) {
			l.consult(l.check).Procedure = ""
			l.unreadable("states.check.opens.view.procedure")
		}, ""},
		{"an input of a branch", func(l *licence) { give(l, "note", String) }, ""},
		{"true for a boolean", func(l *licence) { give(l, PassesTrue, Boolean) }, ""},
		{"a field named true keeps its type", func(l *licence) { give(l, l.declare("true", String).Name, String) }, ""},
		{"a document for a boolean", func(l *licence) { give(l, "plan", Boolean) }, badInput},
		{"other values of an enum", func(l *licence) {
			l.declare("kind", Enum).Values = []string{"shop"}
			give(l, "kind", Enum, "house")
		}, badInput},
		{"an input twice", func(l *licence) {
			l.consult(l.check).With = []Pair{{"question", "form"}, {"question", "plan"}}
		}, badInput},
		{"a field returned twice", func(l *licence) {
			l.consult(l.check).Returns = []Pair{{"note", "reply"}, {"note", "reply"}}
		}, badReturn},
	})
}
