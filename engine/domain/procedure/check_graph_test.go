package procedure

import (
	"fmt"
	"slices"
	"strings"
	"testing"
)

// See [licence] for the procedure that these tests change, and [reported] for the notation of diagnostics.

func TestCaseMustBeAbleToEndWithDecision(t *testing.T) {
	runLicence(t, reported("C09"), []licenceCase{
		{"cancelling is no way out", func(l *licence) {
			l.granted.Outcome = Cancelled
		}, "C09 states.check\nC09 states.sign"},
		{"no case is stuck in an unreachable state", func(l *licence) {
			l.work("orphan", "sign").Transitions[0].AtMost = 1
		}, ""},
	})
}

func TestWaitForDocumentsFollowsRequestAndHasOneWayOn(t *testing.T) {
	runLicence(t, reported("C45"), []licenceCase{
		{"a branch asks, and the case cannot go on", func(l *licence) {
			l.wait("granted")
			l.branch(l.pass, BranchDef{To: "wait", Issues: []IssuedDocument{SupplementRequest}})
		}, "C45 states.wait.transitions [wait]"},
		{"the office works on after asking", func(l *licence) {
			l.pass.Issues = []IssuedDocument{SupplementRequest}
		}, ""},
		{"nothing was asked for", func(l *licence) {
			l.wait("sign").Transitions[0].After = &Trigger{Kind: TriggerSupplied}
		}, "C45 states.wait.transitions [wait]"},
	})
}

func TestLoopOfWorkMustBeMarkedOrLimited(t *testing.T) {
	const unnoticed = "C28 states.sign.transitions.again [check → sign → check]"
	runLicence(t, reported("C28", "C17"), []licenceCase{
		{"marked as a return", func(l *licence) { l.on(l.sign, "again", "check").SendsBack = true }, ""},
		{"limited", func(l *licence) { l.on(l.sign, "again", "check").AtMost = 1 }, ""},
		{"neither", func(l *licence) { l.on(l.sign, "again", "check") }, unnoticed},
		{"another office's answer is work", func(l *licence) {
			l.delegate("study")
			l.on(l.sign, "again", "check")
		}, unnoticed},
	})
}

// The licence declares no child cases, so it can wait only for advice that an officer asks of another office.
func TestConfidentialCaseCannotWaitForAdvisoryOpinions(t *testing.T) {
	observe := func(l *licence) any {
		l.pass.After = &Trigger{Kind: TriggerAllChildren}
		return reported("C16")(l)
	}
	runLicence(t, observe, []licenceCase{
		{"an ordinary case", nil, ""},
		{"confidential", func(l *licence) { l.Confidential = true }, "C16 children states.check.transitions.pass"},
	})
}

func TestDeclarationThatAnyRuleMentionsIsNotReportedAsUnused(t *testing.T) {
	// used lists the declarations that C36 spares, apart from those that every licence uses.
	used := func(l *licence) any {
		warnings := fmt.Sprint(reported("C36")(l))
		return slices.DeleteFunc([]string{"police", "plan", "day", "place", "note"}, func(name string) bool {
			return strings.Contains(warnings, "."+name)
		})
	}
	runLicence(t, used, []licenceCase{
		{"nothing", nil, "[]"},
		{"a timer's condition", func(l *licence) { l.legal.Within = shorterIfGiven("day") }, "[day]"},
		{"a state's end date", func(l *licence) { l.check.Within = onlyLimit(untilDay) }, "[day]"},
		{"a transition's condition", func(l *licence) { l.pass.When = "has(data.day)" }, "[day]"},
		{"a trigger", func(l *licence) { l.pass.After = &Trigger{Limit: untilDay} }, "[day]"},
		{"a suspension", func(l *licence) {
			l.on(l.check, "hold", "").Suspends = &Suspension{Limit: untilDay}
		}, "[day]"},
		{"a branch's condition and input", func(l *licence) {
			l.branch(l.pass, BranchDef{When: "has(data.day)", Needs: needs("plan")})
		}, "[plan day]"},
		{"a step's owner, limit and input, but not all that its office receives", func(l *licence) {
			step := l.delegate("study")
			l.check.At, step.Owner, step.Within, step.Needs = "place", "police", shorterIfGiven("day"), needs("plan")
		}, "[police plan day place]"},
		{"an opinion's condition, limit and input", func(l *licence) {
			view := l.opinion(l.check)
			view.When, view.Within, view.With = "has(data.note)", onlyLimit(untilDay), []Pair{{"sketch", "plan"}}
		}, "[police plan day note]"},
	})
}

func TestStateThatOnlyTimeCanAdvanceShouldBeWait(t *testing.T) {
	observe := func(l *licence) any {
		l.pass.After = &Trigger{Kind: TriggerExpiry}
		return reported("C47")(l)
	}
	const warning = "C47W states.check [check]"
	runLicence(t, observe, []licenceCase{
		{"no other transition", nil, warning},
		{"the state is a wait", func(l *licence) { l.check.WaitsFor = WaitsForDate }, ""},
		{"an officer can go on", func(l *licence) { l.on(l.check, "skip", "sign") }, ""},
		{"the applicant can go on", func(l *licence) {
			l.on(l.check, "skip", "sign").By = []string{ByApplicant}
		}, warning},
		{"the parent can go on", func(l *licence) {
			l.on(l.check, "skip", "granted").By = []string{ByParent}
		}, warning},
		{"all states share the way on", func(l *licence) { l.everywhere("skip", "granted") }, warning},
		{"an officer can send back", func(l *licence) { l.on(l.check, "redo", "sign").SendsBack = true }, warning},
		{"an officer can refuse", func(l *licence) {
			l.on(l.check, "refuse", l.end("refused", Refused).Name)
		}, warning},
		{"an officer can ask for documents", func(l *licence) {
			l.on(l.check, "ask", "sign").Issues = []IssuedDocument{SupplementRequest}
		}, warning},
	})
}

func TestFieldThatEnablesPaymentsIsNotReportedAsUnused(t *testing.T) {
	isReported := func(l *licence) any { return strings.Contains(fmt.Sprint(reported("C36")(l)), FeePaid) }
	runLicence(t, isReported, []licenceCase{
		{"money", func(l *licence) { l.Data = append(l.Data, Field{Name: FeePaid, Type: Money}) }, "false"},
		{"cents", func(l *licence) { l.Data = append(l.Data, Field{Name: FeePaid, Type: Decimal}) }, "true"},
	})
}
