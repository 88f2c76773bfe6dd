package procedure

import (
	"slices"
	"testing"
)

// See [licence] for the procedure that these tests change, and [reported] for the notation of diagnostics.

func TestProcedureIsGeneratedOnlyForRequests(t *testing.T) {
	observe := func(l *licence) any {
		names := []string{"check", "view", AdvisoryRequest}
		return slices.DeleteFunc(names, func(name string) bool { return l.Request(name) == nil })
	}
	runLicence(t, observe, []licenceCase{
		{"steps and an opinion", func(l *licence) {
			l.delegate("study")
			l.opinion(l.sign)
		}, "[check view advisory-opinion]"},
		{"a child with its own procedure", func(l *licence) { l.consult(l.sign) }, "[advisory-opinion]"},
		{"a confidential case asks for no advice", func(l *licence) { l.Confidential = true }, "[]"},
		{"a request asks for no advice", func(l *licence) { l.Definition = l.Request(AdvisoryRequest) }, "[]"},
	})
}

func TestRequestHasNationalStatusesOnlyIfItsParentDoes(t *testing.T) {
	const inProgress, stopped, returned = 4, 8, 10 // codes of the national portal
	observe := func(l *licence) any {
		statuses := map[string]int{}
		for _, state := range l.Request(AdvisoryRequest).States {
			statuses[state.Name] = int(state.NationalStatus)
		}
		return statuses
	}
	runLicence(t, observe, []licenceCase{
		{"without", nil, map[string]int{"asked": 0, "agreed": 0, "objected": 0, "recalled": 0}},
		{"with", func(l *licence) {
			l.check.NationalStatus, l.sign.NationalStatus, l.granted.NationalStatus = inProgress, inProgress, returned
		}, map[string]int{
			"asked": inProgress, "agreed": returned, "objected": stopped, "recalled": stopped,
		}},
	})
}

// The field is reserved for the licence's own parent. The request for advice has a copy of the field.
func TestOtherOfficeMayFillInFieldThatIsReservedInParent(t *testing.T) {
	l := newLicence()
	l.field("note").By = ByParent
	m := l.machine()
	if m.Field("note").MayFill(ByOffice) {
		t.Error("the case's own office may fill in the field")
	}
	if !m.Request(AdvisoryRequest).Field("note").MayFill(ByOffice) {
		t.Error("the other office may not fill in the field")
	}
}
