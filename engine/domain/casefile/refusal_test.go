package casefile_test

import (
	"reflect"
	"testing"

	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/i18n"
)

func TestRefusalOfSeveralInputsListsThemAllAndCallsOfficersByName(t *testing.T) {
	isAway := func(nameOf func(string) string) i18n.Text { return i18n.Verbatim(nameOf("an") + " is away") }
	away, missing := i18n.Verbatim("an is away"), i18n.Verbatim("the area is missing")
	r := casefile.Refusal{Parts: []*casefile.Refusal{
		{Reason: missing, Fields: []casefile.FieldError{{"area", casefile.Missing, missing}}},
		{Reason: away, Fields: []casefile.FieldError{{"officer", casefile.Invalid, away}}, BuildReason: isAway},
	}}
	r.SummariseParts()
	r.UseDisplayNames(func(string) string { return "Lê An" })

	if want := "the area is missing; Lê An is away"; r.Reason.EN != want {
		t.Errorf("the reason is %q, want %q", r.Reason.EN, want)
	}
	want := []casefile.FieldError{
		{Key: "area", Problem: casefile.Missing, Reason: missing},
		{Key: "officer", Problem: casefile.Invalid, Reason: i18n.Verbatim("Lê An is away")},
	}
	if !reflect.DeepEqual(r.Fields, want) {
		t.Errorf("the bad inputs are %v, want %v", r.Fields, want)
	}
}
