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
	observe := func(l *licence) any {
		l.Roles = append(l.Roles, Named{"expert", someText})
		return l.machine().MayBeUnbound("expert")
	}
	runLicence(t, observe, []licenceCase{
		{"a step at the police", func(l *licence) { l.delegate("study").Owner = "expert" }, true},
		{"a state in the district", func(l *licence) { l.sign.Owner = "expert" }, false},
	})
}

func TestRoleIsOfficeIfItIsAskedForOpinion(t *testing.T) {
	runLicence(t, func(l *licence) any { return l.IsOffice("police") }, []licenceCase{
		{"it is asked", func(l *licence) { l.opinion(l.check) }, true},
		{"another role is asked", func(l *licence) { l.opinion(l.check).At = "desk" }, false},
		{"it gets a child case", func(l *licence) { l.consult(l.check).At = "police" }, false},
	})
}

func TestSampleDistrictHasEveryRoleButOfficesThatDoSteps(t *testing.T) {
	observe := func(l *licence) any {
		var names []string
		for _, role := range l.HomeRoles() {
			names = append(names, role.Name)
		}
		return names
	}
	runLicence(t, observe, []licenceCase{
		{"an opinion", func(l *licence) { l.opinion(l.check) }, "[desk police]"},
		{"steps", func(l *licence) { l.delegate("study") }, "[desk]"},
	})
}
