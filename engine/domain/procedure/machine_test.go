package procedure

import "testing"

// See [licence] for the procedure that these tests change.

func TestTimersRunAlikeIfOnlyTheirLimitsDiffer(t *testing.T) {
	observe := func(l *licence) any { return l.machine().Timers[0].RunsLike(newLicence().machine().Timers[0]) }
	runLicence(t, observe, []licenceCase{
		{"another limit", func(l *licence) { l.legal.Within = within("1 day") }, true},
		{"a state starts it", func(l *licence) { l.legal.Starts = []string{"sign"} }, false},
		{"a transition starts it", func(l *licence) {
			l.legal.Starts = []string{l.on(l.check, "begin", "").Event}
		}, false},
		{"a restart", func(l *licence) { l.legal.Restarts = []string{"pass"} }, false},
		{"a pause", func(l *licence) { l.legal.PausedIn = []string{l.wait("sign").Name} }, false},
		{"a stop", func(l *licence) { l.legal.Stops = []string{"sign"} }, false},
	})
}

func TestTimeoutIsNotTransitionThatFollowsSupplement(t *testing.T) {
	l := newLicence()
	l.on(l.wait("sign"), "go_on", "sign").After = &Trigger{Kind: TriggerExpiry}
	m := l.machine()
	if got := m.SupplementTransition(m.State("wait")); got == nil || got.Event != "leave_wait" {
		t.Errorf("got %v, want the manual transition", got)
	}
}

func TestFieldIsReadIfItCanAffectHowCaseRuns(t *testing.T) {
	classes := []Named{{"far", someText}}
	runLicence(t, func(l *licence) any { return l.machine().Reads(Place) }, []licenceCase{
		{"nothing uses it", nil, false},
		{"it decides the classes", func(l *licence) { l.Classes = classes }, true},
		{"a text decides no classes", func(l *licence) { l.Classes, l.field(Place).Type = classes, String }, false},
		{"the opening's condition", func(l *licence) { l.Open.When = "has(data.place)" }, true},
		{"a transition's condition", func(l *licence) { l.on(l.check, "mark", "").When = "has(data.place)" }, true},
		{"it chooses the district to ask", func(l *licence) {
			l.opinion(l.check).At, l.Open.Needs = Place, needs(Place)
			l.awaitChildren(l.check, "sign")
		}, true},
		{"a role of the same name is asked", func(l *licence) {
			l.opinion(l.check).At, l.Roles[1].Name = Place, Place
			l.awaitChildren(l.check, "sign")
		}, false},
	})
}

// Versions 1 to 3 of the procedure assigned-task were published before the key "internal" existed.
func TestProcedureIsInternalByItsKeyOrAsEarlyAssignedTask(t *testing.T) {
	runLicence(t, func(l *licence) any { return l.machine().IsInternal() }, []licenceCase{
		{"an application", nil, false},
		{"the key", func(l *licence) { l.Internal = true }, true},
		{"the last version before the key", func(l *licence) { l.Name, l.Version = "assigned-task", 3 }, true},
		{"a later version without the key", func(l *licence) { l.Name, l.Version = "assigned-task", 4 }, false},
	})
}

func TestProcedureHasApplicantWhoOpensGetsReceiptOrIsAwaited(t *testing.T) {
	runLicence(t, func(l *licence) any { return l.machine().HasApplicant() }, []licenceCase{
		{"only officers", nil, false},
		{"opens", func(l *licence) { l.Open.By = []string{ByApplicant} }, true},
		{"gets a receipt at the opening", func(l *licence) { l.Open.Issues = []IssuedDocument{Receipt} }, true},
		{"gets a receipt later", func(l *licence) { l.pass.Issues = []IssuedDocument{Receipt} }, true},
		{"is awaited", func(l *licence) { l.wait("sign") }, true},
	})
}

func TestAnyDistrictReceivesOnlyApplicationsOfPublic(t *testing.T) {
	police := []string{"police"}
	runLicence(t, func(l *licence) any { return l.machine().IsReceivedAnywhere() }, []licenceCase{
		{"the desk opens", nil, true},
		{"the one-stop desk opens", func(l *licence) {
			l.Open.By, l.Roles[1].Name = []string{"one_stop"}, "one_stop"
		}, true},
		{"confidential", func(l *licence) { l.Confidential = true }, false},
		{"internal", func(l *licence) { l.Internal = true }, false},
		{"only the applicant opens", func(l *licence) { l.Open.By = []string{ByApplicant} }, false},
		{"the applicant or an office opens", func(l *licence) { l.Open.By = []string{ByApplicant, "police"} }, true},
		{"an office opens", func(l *licence) { l.Open.By = police }, false},
		{"an office opens and gives a receipt", func(l *licence) {
			l.Open.By, l.pass.Issues = police, []IssuedDocument{Receipt}
		}, true},
		{"an office opens and waits for the applicant", func(l *licence) {
			l.Open.By = police
			l.wait("sign")
		}, true},
	})
}
