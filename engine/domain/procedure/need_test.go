package procedure

import "testing"

// See [licence] for the procedure that these tests change.

// An officer must give a reason to reuse the number of another case's result.
func TestTransitionThatTakesResultNumberAlsoAcceptsReason(t *testing.T) {
	observe := func(l *licence) any { return l.machine().State("sign").Transition("grant").AcceptsInput(NeedReason) }
	runLicence(t, observe, []licenceCase{
		{"the number", func(l *licence) { l.grant.Needs = needs(l.declare(ResultNumber, String).Name) }, true},
		{"another field", func(l *licence) { l.grant.Needs = needs("note") }, false},
	})
}

func TestDocumentIsOfficesOwnUnlessApplicantCanHandItIn(t *testing.T) {
	plan := needs("plan")
	runLicence(t, func(l *licence) any { return l.machine().IsOfficesOwn("plan") }, []licenceCase{
		{"no transition takes it", nil, false},
		{"an officer adds it", func(l *licence) { l.pass.Needs = plan }, true},
		{"the applicant adds it", func(l *licence) { l.pass.Needs, l.pass.By = plan, []string{ByApplicant} }, false},
		{"it comes with the receipt", func(l *licence) {
			l.pass.Needs, l.pass.Issues = plan, []IssuedDocument{Receipt}
		}, false},
		{"it ends a wait for the applicant", func(l *licence) { l.wait("sign").Transitions[0].Needs = plan }, false},
		{"it is added during that wait", func(l *licence) { l.on(l.wait("sign"), "bring", "").Needs = plan }, false},
		{"it ends the case during that wait", func(l *licence) {
			l.on(l.wait("sign"), "close", "granted").Needs = plan
		}, true},
	})
}
