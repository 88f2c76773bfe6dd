package procedure

import "testing"

// See [licence] for the procedure that these tests change.

func TestRoleOfAnotherOfficeNeedsUnitOnlyIfItAlsoWorksInDistrict(t *testing.T) {
	observe := func(l *licence) any {
		l.opinion(l.check)
		return l.MayBeUnbound("police")
	}
	runLicence(t, observe, []licenceCase{
		{"it only gives an opinion", nil, true},
		{"it opens cases", func(l *licence) { l.Open.By = []string{"police"} }, false},
		{"it owns a state", func(l *licence) { l.sign.Owner = "police" }, false},
		{"cases are forwarded to it", func(l *licence) { l.sign.ForwardTo = []string{"police"} }, false},
		{"it gets a child case", func(l *licence) { l.consult(l.sign).At = "police" }, false},
		{"another role gets a child case", func(l *licence) { l.consult(l.sign).At = "desk" }, true},
	})
}

func TestOwnerOfStepAtAnotherOfficeNeedsNoUnit(t *testing.T) {
	l := newLicence()
	l.delegate("study")
	if !l.MayBeUnbound(RankOfficer) {
		t.Error("the step's default owner needs a unit")
	}
}

func TestRoleIsOfficeIfItIsAskedForOpinion(t *testing.T) {
	runLicence(t, func(l *licence) any { return l.IsOffice("police") }, []licenceCase{
		{"it is asked", func(l *licence) { l.opinion(l.check) }, true},
		{"another role is asked", func(l *licence) { l.opinion(l.check).At = "desk" }, false},
		{"it gets a child case", func(l *licence) { l.consult(l.check).At = "police" }, false},
	})
}

func TestSampleDistrictHasEveryRoleButOfficesThatDoSteps(t *testing.T) {
	observe := func(l *licence) any { return mapSlice(l.HomeRoles(), func(role Named) string { return role.Name }) }
	runLicence(t, observe, []licenceCase{
		{"an opinion", func(l *licence) { l.opinion(l.check) }, "[desk police]"},
		{"steps", func(l *licence) { l.delegate("study") }, "[desk]"},
	})
}
