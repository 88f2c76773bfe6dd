package procedure

import (
	"testing"

	"github.com/motcua/motcua/engine/domain/sla"
)

// See [licence] for the procedure that these tests change, and [reported] for the notation of diagnostics.

func TestSuspensionHasValidLimitAndIsMadeByPerson(t *testing.T) {
	runLicence(t, reported("C27"), []licenceCase{
		{"until a text", func(l *licence) {
			l.on(l.sign, "hold", "").Suspends = &Suspension{Limit: sla.Limit{Until: "note"}}
		}, "C04 states.sign.transitions.hold.suspends"},
		{"automatic", func(l *licence) {
			hold := l.on(l.sign, "hold", "")
			hold.Suspends, hold.After = &Suspension{Reason: someText}, &Trigger{Kind: TriggerExpiry}
		}, "C27 states.sign.transitions.hold"},
	})
}

func TestBranchEitherRefusesOrHasValidTargetAndInputs(t *testing.T) {
	const refusesAndActs = "C13 refuse states.check.transitions.pass.choose.1"
	runLicence(t, reported("C13"), []licenceCase{
		{"it refuses and issues", func(l *licence) {
			l.branch(l.pass, BranchDef{Refuse: someText, Issues: []IssuedDocument{Notice}})
		}, refusesAndActs},
		{"it refuses and needs", func(l *licence) {
			l.branch(l.pass, BranchDef{Refuse: someText, Needs: needs("plan")})
		}, refusesAndActs},
		{"it refuses and sends back", func(l *licence) {
			l.branch(l.pass, BranchDef{Refuse: someText, SendsBack: true})
		}, refusesAndActs},
		{"an unknown state", func(l *licence) {
			l.branch(l.pass, BranchDef{To: "nowhere"})
		}, "C03 state states.check.transitions.pass.choose.1.to [nowhere]"},
		{"it requires a field that only a parent sets", func(l *licence) {
			l.field("note").By = ByParent
			l.branch(l.pass, BranchDef{Needs: needs("note")})
		}, "C04 states.check.transitions.pass.choose.1.needs.1"},
	})
}

func TestReturnWithBranchesMustLeaveItsState(t *testing.T) {
	observe := func(l *licence) any {
		l.branch(l.transitionDef("sign", "redo"), BranchDef{Refuse: someText})
		return reported("C29")(l)
	}
	runLicence(t, observe, []licenceCase{
		{"no return", func(l *licence) { l.on(l.sign, "redo", "") }, ""},
		{"a return that stays", func(l *licence) {
			l.on(l.sign, "redo", "").SendsBack = true
		}, "C29 stays states.sign.transitions.redo"},
	})
}

func TestAutomaticTransitionHasNoKeyOfPerson(t *testing.T) {
	observe := func(l *licence) any {
		l.pass.After = &Trigger{Kind: TriggerExpiry}
		return reported("C14")(l)
	}
	const fault = "C14 states.check.transitions.pass"
	runLicence(t, observe, []licenceCase{
		{"not_by", func(l *licence) { l.pass.NotBy = []string{OpenEvent} }, fault},
		{"at_most", func(l *licence) { l.pass.AtMost = 1 }, fault},
		{"extends", func(l *licence) { l.pass.Extends = []Extension{{"legal", lim("1 day")}} }, fault},
		{"needs", func(l *licence) { l.pass.Needs = needs("plan") }, fault},
		{"needs in a branch", func(l *licence) { l.branch(l.pass, BranchDef{Needs: needs("plan")}) }, fault},
		{"sends_back in a branch", func(l *licence) {
			l.branch(l.pass, BranchDef{To: "sign", SendsBack: true})
		}, fault},
	})
}

func TestOpeningHasNoKeyThatPresupposesCase(t *testing.T) {
	runLicence(t, reported("C14"), []licenceCase{
		{"by the assignee", func(l *licence) { l.Open.By = []string{ByAssignee} }, "C04 open.by"},
		{"extends", func(l *licence) { l.Open.Extends = []Extension{{"legal", lim("1 day")}} }, "C14 open open"},
		{"suspends", func(l *licence) { l.Open.Suspends = &Suspension{Reason: someText} }, "C14 open open"},
		{"sends_back", func(l *licence) { l.Open.SendsBack = true }, "C14 open open"},
	})
}

func TestIssuedDocumentNeedsItsGroundsAndItsSender(t *testing.T) {
	issue := func(transition *TransitionDef, document IssuedDocument, inputs ...string) {
		transition.Issues, transition.Needs = []IssuedDocument{document}, needs(inputs...)
	}
	runLicence(t, reported("C33"), []licenceCase{
		{"a refusal at the opening", func(l *licence) { issue(l.Open, Refusal) }, "C33 open"},
		{"a request without grounds", func(l *licence) { issue(l.Open, SupplementRequest, "lacks") }, "C33 open"},
		{"an apology without grounds", func(l *licence) { issue(l.Open, Apology, "day") }, "C33 open"},
		{"an apology with an optional note", func(l *licence) { issue(l.Open, Apology, "reason", "day", "note?") }, ""},
		{"an apology with an optional second date", func(l *licence) {
			issue(l.Open, Apology, "reason", "day", l.declare("visit_on", Date).Name+"?")
		}, "C33 date open"},
		{"a file sent by an officer", func(l *licence) { issue(l.grant, "form") }, ""},
		{"a file sent automatically", func(l *licence) {
			issue(l.grant, "form")
			l.grant.After = &Trigger{Kind: TriggerExpiry}
		}, "C04 states.sign.transitions.grant"},
		{"a file sent by the parent", func(l *licence) {
			issue(l.grant, "form")
			l.grant.By = []string{ByParent}
		}, "C04 states.sign.transitions.grant"},
	})
}

func TestTransitionByParentAlwaysEndsCase(t *testing.T) {
	recall := func(l *licence, event string) *TransitionDef {
		transition := l.on(l.sign, event, "granted")
		transition.By = []string{ByParent}
		return transition
	}
	const fault = "C32 states.sign.transitions.recall"
	runLicence(t, reported("C32"), []licenceCase{
		{"a plain transition", func(l *licence) { recall(l, "recall") }, ""},
		{"a second one", func(l *licence) {
			recall(l, "drop")
			recall(l, "recall")
		}, fault},
		{"it stays", func(l *licence) { recall(l, "recall").To = "" }, fault},
		{"it chooses", func(l *licence) { l.branch(recall(l, "recall"), BranchDef{To: "granted"}) }, fault},
		{"when", func(l *licence) { recall(l, "recall").When = "has(data.note)" }, fault},
		{"at_most", func(l *licence) { recall(l, "recall").AtMost = 1 }, fault},
		{"not_by", func(l *licence) { recall(l, "recall").NotBy = []string{"pass"} }, fault},
	})
}
