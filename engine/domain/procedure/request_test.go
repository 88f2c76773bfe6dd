package procedure

import (
	"fmt"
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
		{"a request asks for no advice", func(l *licence) { l.Name = "licence--view" }, "[]"},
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
		{"with", func(l *licence) { l.check.NationalStatus = inProgress }, map[string]int{
			"asked": inProgress, "agreed": returned, "objected": stopped, "recalled": stopped,
		}},
	})
}

func TestOtherOfficeMayFillInFieldThatIsReservedInParent(t *testing.T) {
	l := newLicence()
	l.field("note").By = ByParent
	if !l.Request(AdvisoryRequest).field("note").MayFill(ByOffice) {
		t.Error("the other office may not fill in the field")
	}
}

// A state may have 32 transitions. If the parent has that many, the request's step has no room for the recall.
func TestErrorInGeneratedProcedureIsReportedWhereRequestIsDeclared(t *testing.T) {
	l := newLicence()
	l.delegate("study")
	for i := range 31 {
		l.on(l.check, fmt.Sprint("answer", i), "sign")
	}
	if got, want := reported()(l), "C04 states.check.steps"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}
