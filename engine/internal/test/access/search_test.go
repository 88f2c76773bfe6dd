package access

import (
	"slices"
	"strings"
	"testing"

	"github.com/google/uuid"

	"github.com/motcua/motcua/engine/internal/apicall/authz"
	"github.com/motcua/motcua/engine/internal/runtime/txn"
	. "github.com/motcua/motcua/engine/internal/test/testcity"
	"github.com/motcua/motcua/engine/store"
)

// See [ward] for who is who.

// A search hands each case to a function that matches it, together with the personal values that the caller may read.
// The test notes what that function is given. An received the report, and has since lost her role at the desk.
func TestSearchMatchesOnlyWhatCallerMayLearnOfConfidentialCase(t *testing.T) {
	w := newTown(t)
	w.open("ward", "licence")
	report := w.openReport().Case
	w.Load(Replaced(ward, "an: [desk]", "an: [boss]"))

	for name, c := range map[string]struct {
		checker *authz.Checker
		want    string
	}{
		"a reader":                         {w.checker(w.officer("lan")), personal},
		"a reader who has lost their role": {w.checker(w.officer("an")), nothing},
		"an excluded officer":              {w.checker(w.officer("binh")), nothing},
		"the auditor":                      {w.checker(w.officer("em")), progress},
		"a portal for a reader":            {w.checker(w.service(portal, "lan")), nothing},
		"the operator as a reader":         {w.actingAs(w.operator(), "Mai Lan"), personal},
		"the operator as another officer":  {w.actingAs(w.operator(), "chi"), nothing},
	} {
		got := nothing
		matches := func(_ txn.StoredCase, all []store.PrivateValue) bool {
			got = progress
			if slices.ContainsFunc(all, func(v store.PrivateValue) bool { return v.Name == "owner" }) {
				got = personal
			}
			return true
		}
		found, err := c.checker.SearchConfidential(t.Context(), "ward", matches)
		Must(t, err)
		if got != c.want || slices.Equal(found, []uuid.UUID{report}) != (c.want != nothing) {
			t.Errorf("%s searches %q and finds %v, want to search %q", name, got, found, c.want)
		}
	}
}

// The ward runs the confidential procedure "report", whose request for an opinion is "report--opinion". That request
// can reach a district of the same province, or one that answers the ward.
func TestDistrictMayHaveConfidentialCasesOfItsProceduresAndOfRequestsThatItAnswers(t *testing.T) {
	w := newTown(t)
	w.Load(hamlet("near") + "province: north")
	w.Load(hamlet("police") + "answers: [ward]")
	for district, want := range map[string]string{
		"ward": "report report--opinion", "near": "report--opinion", "police": "report--opinion", "province": "",
	} {
		got, err := w.checker(w.operator()).ConfidentialProcedures(t.Context(), district)
		if slices.Sort(got); err != nil || strings.Join(got, " ") != want {
			t.Errorf("%s may have cases of %v, %v; want %q", district, got, err, want)
		}
	}
}
