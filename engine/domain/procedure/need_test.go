package procedure

import "testing"

// See [licence] for the procedure that these tests change.

func TestTransitionThatTakesResultNumberAlsoAcceptsReason(t *testing.T) {
	sign := Transition{Needs: needs(ResultNumber)}
	for input, want := range map[string]bool{ResultNumber: true, NeedReason: true, "plan": false} {
		if got := sign.AcceptsInput(input); got != want {
			t.Errorf("%s is accepted: %v, want %v", input, got, want)
		}
	}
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
