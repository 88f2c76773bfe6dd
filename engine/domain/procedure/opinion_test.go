package procedure

import "testing"

// See [licence] for the procedure that these tests change, and [reported] for the notation of diagnostics.

func TestOpinionNeedsKnownOfficeValidLimitAndValidInputNames(t *testing.T) {
	const at = "states.check.opens.view"
	runLicence(t, reported("C10"), []licenceCase{
		{"an unknown office", func(l *licence) { l.opinion(l.check).At = "army" }, "C03 role " + at + ".at [army]"},
		{"a limit of nothing", func(l *licence) {
			l.opinion(l.check).Within.Limits[0].Limit.N = 0
		}, "C04 " + at + ".within"},
		{"an input in capitals", func(l *licence) {
			l.opinion(l.check).With = []Pair{{"Form", "form"}}
		}, "C04 " + at + ".with.Form"},
		{"a reserved input", func(l *licence) {
			l.opinion(l.check).With = []Pair{{"reason", "form"}}
		}, "C10 reserved " + at + ".with.reason"},
		{"an input twice", func(l *licence) {
			l.opinion(l.check).With = []Pair{{"paper", "form"}, {"paper", "plan"}}
		}, "C10 " + at + ".with.paper"},
	})
}

func TestTwoStatesAskForOneOpinionInSameWay(t *testing.T) {
	const fault = "C34 differs states.sign.opens.view [view]"
	second := func(l *licence) *ChildDef {
		l.opinion(l.check)
		return l.opinion(l.sign)
	}
	runLicence(t, reported("C34"), []licenceCase{
		{"under another condition", func(l *licence) { second(l).When = "has(data.day)" }, ""},
		{"of another office", func(l *licence) { second(l).At = "desk" }, fault},
		{"with other inputs", func(l *licence) { second(l).With = []Pair{{"form", "form"}} }, fault},
		{"with other conditions for its limits", func(l *licence) {
			l.opinion(l.check).Within = shorterIfGiven("day")
			l.opinion(l.sign).Within = shorterIfGiven("note")
		}, fault},
	})
}

func TestOpinionShouldNotDependOnVisits(t *testing.T) {
	runLicence(t, reported("C61"), []licenceCase{
		{"an opinion", func(l *licence) {
			l.opinion(l.check).When = "visits.check == 1"
		}, "C61W states.check.opens.view.when"},
		{"another condition", func(l *licence) { l.opinion(l.check).When = "has(data.day)" }, ""},
		{"another kind of child", func(l *licence) { l.consult(l.check).When = "visits.check == 1" }, ""},
	})
}

func TestOpinionOfDistrictIsGivenByItsOfficers(t *testing.T) {
	runLicence(t, func(l *licence) any { return l.Request("view").States[0].Owner }, []licenceCase{
		{"a role", func(l *licence) { l.opinion(l.check) }, "police"},
		{"a district", func(l *licence) { l.opinion(l.check).At = "place" }, "officer"},
	})
}
