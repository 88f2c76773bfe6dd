package casefile

import (
	"reflect"
	"testing"

	"github.com/motcua/motcua/engine/i18n"
)

func TestCombinedRefusalHasThePartsTitlesAndLaterNamesTheirOfficers(t *testing.T) {
	isAway := func(nameOf func(string) string) i18n.Text { return i18n.Verbatim(nameOf("an") + " is away") }
	away, missing := i18n.Verbatim("an is away"), i18n.Verbatim("the area is missing")
	titles := map[string]i18n.Text{"area": i18n.Verbatim("Area")}
	r := Refusal{Parts: []*Refusal{
		{Reason: missing, Fields: []FieldError{{"area", Missing, missing}}, Titles: titles},
		{Reason: away, Fields: []FieldError{{"officer", Invalid, away}}, BuildReason: isAway},
	}}
	r.SummariseParts()
	if !reflect.DeepEqual(r.Titles, titles) {
		t.Errorf("the titles are %v, want %v", r.Titles, titles)
	}

	r.Titles["sign"] = i18n.Verbatim("Sign") // the title of an allowed event
	r.UseDisplayNames(func(string) string { return "Lê An" })
	if want := "the area is missing; Lê An is away"; r.Reason.EN != want {
		t.Errorf("the reason is %q, want %q", r.Reason.EN, want)
	}
	want := []FieldError{{"area", Missing, missing}, {"officer", Invalid, i18n.Verbatim("Lê An is away")}}
	if !reflect.DeepEqual(r.Fields, want) {
		t.Errorf("the bad inputs are %v, want %v", r.Fields, want)
	}
	if r.Titles["sign"].EN != "Sign" {
		t.Errorf("the titles are %v, without that of the allowed event", r.Titles)
	}
}
