package procedure

import "testing"

// See [licence] for the procedure that these tests change, and [reported] for the notation of diagnostics.

func TestApplicantIsAskedOnlyForWhatTheyMayFillIn(t *testing.T) {
	observe := func(l *licence) any {
		l.Open.By, l.pass.By = []string{ByApplicant}, []string{ByApplicant}
		l.field("note").By = ByOffice
		l.declare(Online, Boolean)
		return reported("C70")(l)
	}
	runLicence(t, observe, []licenceCase{
		{"the office's field at the opening", func(l *licence) {
			l.Open.Needs = needs("note")
		}, "C70 office open.needs [note]"},
		{"the engine says whether a case is opened online", func(l *licence) { l.Open.Needs = needs(Online) }, ""},
		{"the office's field in a branch", func(l *licence) {
			l.branch(l.pass, BranchDef{To: "sign", Needs: needs("note")})
		}, "C70 office states.check.transitions.pass.choose.1.needs [note]"},
	})
}

func TestApplicantMustNotChangeAnyTimeLimit(t *testing.T) {
	observe := func(l *licence) any {
		l.Open.By, l.Open.Needs = []string{ByApplicant}, needs("form", "day")
		return reported("C70")(l)
	}
	// passOn passes the field "day" of parent to a new procedure, which it returns.
	passOn := func(l, parent *licence, name string) *licence {
		child := newLicence()
		child.Name, l.others[name] = name, child.Definition
		parent.check.Opens = []ChildDef{{Name: "part", Procedure: name, With: []Pair{{"day", "day"}}}}
		return child
	}
	const fault = "C70 data.day [day]"
	runLicence(t, observe, []licenceCase{
		{"no limit reads the field", nil, ""},
		{"a step at another office", func(l *licence) { l.delegate("study").Within = shorterIfGiven("day") }, fault},
		{"an opinion", func(l *licence) { l.opinion(l.check).Within = onlyLimit(untilDay) }, fault},
		{"an automatic transition", func(l *licence) { l.pass.After = &Trigger{Limit: untilDay} }, fault},
		{"a suspension", func(l *licence) { l.on(l.check, "hold", "").Suspends = &Suspension{Limit: untilDay} }, fault},
		{"a grandchild's timer", func(l *licence) {
			passOn(l, passOn(l, l, "child"), "grandchild").legal.Within = onlyLimit(untilDay)
		}, fault},
	})
}

func TestApplicantMustNotChangeTimeLimitThroughValueThatChildReturns(t *testing.T) {
	observe := func(l *licence) any {
		l.consult(l.check).Returns = []Pair{{To: "note", From: "reply"}}
		return reported("C70")(l)
	}
	answer := func(l *licence, event, limitReads string) {
		l.others["consultation"].transitionDef("asked", event).By = []string{ByApplicant}
		l.legal.Within = shorterIfGiven(limitReads)
	}
	runLicence(t, observe, []licenceCase{
		{"the limit reads the value", func(l *licence) {
			answer(l, "answer", "note")
		}, "C70 returned data.note [note]"},
		{"the limit reads another field", func(l *licence) { answer(l, "answer", "urgent") }, ""},
		{"the applicant's transition does not take the value", func(l *licence) { answer(l, "object", "note") }, ""},
		{"the author allows it", func(l *licence) {
			answer(l, "answer", "note")
			l.field("note").By = ByApplicant
		}, ""},
	})
}

func TestDocumentAddedBeforeApplicantMustActShouldBeIssued(t *testing.T) {
	observe := func(l *licence) any {
		l.pass.Needs = needs("plan")
		return reported("C71")(l)
	}
	const warning = "C71W states.check.transitions.pass [plan]"
	runLicence(t, observe, []licenceCase{
		{"the case goes on after the wait", func(l *licence) { l.wait("sign") }, warning},
		{"the applicant only collects the result", func(l *licence) { l.wait("granted") }, ""},
		{"the applicant pays", func(l *licence) { l.wait("granted").Task = "pay" }, warning},
		{"the applicant ends the case", func(l *licence) {
			l.wait("granted").Transitions[0].By = []string{ByApplicant}
		}, warning},
		{"the applicant can only withdraw, as in any state", func(l *licence) {
			l.wait("granted")
			l.everywhere("withdraw", l.end("withdrawn", Withdrawn).Name, ByApplicant)
		}, ""},
		{"the applicant adds the document", func(l *licence) {
			l.wait("sign")
			l.pass.By = []string{ByApplicant}
		}, ""},
		{"the office records what the applicant brought", func(l *licence) {
			l.wait("sign")
			l.check.WaitsFor = WaitsForApplicant
		}, ""},
		{"a refusal comes with all documents", func(l *licence) {
			l.wait("sign")
			l.pass.Issues = []IssuedDocument{Refusal}
		}, ""},
	})
}
