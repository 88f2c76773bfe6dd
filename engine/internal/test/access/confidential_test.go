package access

import (
	"errors"
	"slices"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/motcua/motcua/engine/auth"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/internal/apicall"
	"github.com/motcua/motcua/engine/internal/apicall/snapshot"
	"github.com/motcua/motcua/engine/internal/storage/record"
	. "github.com/motcua/motcua/engine/internal/test/testcity"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view"
)

// See [ward] for who is who.

func TestOperatorWhoActsForOfficerLearnsOnlyThatOfficersPartOfConfidentialCase(t *testing.T) {
	w := newTown(t)
	ordinary, confidential := w.open("ward", "licence"), w.openReport()
	for actor, want := range map[string]string{
		"": receipt, journal.Applicant: receipt, journal.Program: receipt, // none of these is an officer
		"lan": receipt, "Mai Lan": receipt, "binh": nothing, "chi": nothing, "nobody": nothing,
		"em": progress, "Vu Em": progress,
		"province:huong": progress, "province:khoa": nothing, "nowhere:em": nothing,
	} {
		c := w.actingAs(w.operator(), actor)
		if got := w.learns(c, confidential); got != want {
			t.Errorf("as %q, the operator learns %q of a confidential case, want %q", actor, got, want)
		}
		if got := w.learns(c, ordinary); got != receipt {
			t.Errorf("as %q, the operator learns only %q of an ordinary case", actor, got)
		}
	}
}

func TestOperatorWhoActsForApplicantIsRestrictedToNoOfficer(t *testing.T) {
	w := newTown(t)
	if got := w.actingAs(w.operator(), journal.Applicant).Actor(); got != "" {
		t.Errorf("the operator acts for the applicant, but is restricted to the officer %q", got)
	}
}

func TestOfficerLearnsNoMoreByClaimingToActForReader(t *testing.T) {
	w := newTown(t)
	if got := w.learns(w.actingAs(w.officer("chi"), "lan"), w.openReport()); got != nothing {
		t.Errorf("Chi claims to act for Lan, and learns %q", got)
	}
}

// The desk's time runs out on Tuesday evening, and the permit then asks the police. No engine has run to record that.
// The request exists only in the memory of a query that has read its parent. It must still be hidden from a portal that
// does not cover its procedure, "opinion".
func TestChildThatIsDueButNotStoredIsHiddenInQueryAboutThePast(t *testing.T) {
	permit := Replaced(ProcedureTexts["permit"], "Consult, to: ask", "Consult, after: expiry, to: ask")
	c := CityRunning(t, permit)
	parent := c.Open("")
	now := Monday.Add(48 * time.Hour)
	Must(t, c.Store.Advance(t.Context(), now))
	child := record.CaseKey("police", c.CaseOf("ward", parent.Case).Children[0].ID)

	for name, want := range map[string]bool{"opinion": false, "permit": true} {
		service := &view.Service{Name: "portal", Procedures: []string{name}, ForHeads: true}
		client := c.As(view.Identity{District: "police", Officer: "dung", Service: service}).At(now.Add(-time.Hour))
		checker := town{City: c}.checker(apicall.Unwrap(client))
		Must(t, checker.ProjectCases(t.Context(), record.CaseKey("ward", parent.Case))) // opens the child in memory
		if got, err := checker.Hides(t.Context(), child); err != nil || got != want {
			t.Errorf("for a portal that covers only %q, Hides = %t, %v; want %t", name, got, err, want)
		}
	}
}

func TestCaseIsHiddenByTodaysReadersInQueryAboutThePast(t *testing.T) {
	w := newTown(t)
	key := w.open("ward", "report")
	Must(t, w.Advance(t.Context(), Monday.Add(time.Hour)))
	w.exclude(key, "binh")

	beforeExclusion := Monday.Add(time.Minute)
	for officer, want := range map[string]error{"lan": nil, "binh": errs.ErrNotFound} {
		if _, err := w.client(officer).At(beforeExclusion).Case(t.Context(), key.Case.String()); !errors.Is(err, want) {
			t.Errorf("%s reads the case as it was before Binh was excluded: %v, want %v", officer, err, want)
		}
	}
}

func TestNumberOfDamagedCaseIsOnlyForThoseWhoSeeWholeDistrict(t *testing.T) {
	w := newTown(t)
	ordinary, confidential := w.open("ward", "licence"), w.openReport()
	number := w.CaseOf("ward", ordinary.Case.String()).Number
	for name, c := range map[string]struct {
		scope snapshot.Scope
		op    auth.Operation
		key   store.Key
		want  string
	}{
		"an officer":                         {w.officer("chi"), auth.OpCaseShow, ordinary, number},
		"an officer who wants personal data": {w.officer("chi"), auth.OpCasePersonal, ordinary, ""},
		"the administrator":                  {w.officer("gam"), auth.OpCaseShow, ordinary, ""},
		"a portal":                           {w.service(portal, "chi"), auth.OpCaseShow, ordinary, ""},
		"a reader of a confidential case":    {w.officer("lan"), auth.OpCaseShow, confidential, ""},
		"an officer, if the row is damaged":  {w.damaged(true).officer("chi"), auth.OpCaseShow, ordinary, ""},
	} {
		if got, err := w.checker(c.scope).NumberOfDamaged(t.Context(), c.op, c.key); err != nil || got != c.want {
			t.Errorf("%s is told %q, %v; want %q", name, got, err, c.want)
		}
	}
}

// Each letter stands for a case that the search matches: v is visible to Chi, and h is hidden.
func TestHiddenCasesDoNotCountTowardsLimitOfSearch(t *testing.T) {
	const limit = 2
	for _, letters := range []string{"vvv", "vh", "hvvvv", "hhhhvh"} {
		w := newTown(t)
		var matches, visible []uuid.UUID
		for _, letter := range letters {
			if letter == 'h' {
				matches = append(matches, w.openReport().Case)
			} else {
				id := w.open("ward", "licence").Case
				matches, visible = append(matches, id), append(visible, id)
			}
		}

		search := func(n int) ([]uuid.UUID, error) { return slices.Clone(matches[:min(n, len(matches))]), nil }
		got, err := w.checker(w.officer("chi")).SearchPastHidden(t.Context(), "ward", limit, search)
		if want := visible[:min(limit, len(visible))]; err != nil || !slices.Equal(got, want) {
			t.Errorf("%s: found %v, %v; want the first visible cases %v", letters, got, err, want)
		}
	}
}

// Lan may see the report, and Chi may not. A conflict would tell Chi that the case exists, but an outage would not.
func TestFailedCommandDoesNotRevealHiddenCase(t *testing.T) {
	w := newTown(t)
	key := w.openReport()
	for _, c := range []struct {
		officer       string
		failure, want error
	}{
		{"lan", errs.ErrConflict, errs.ErrConflict},
		{"chi", errs.ErrConflict, errs.ErrNotFound},
		{"chi", errs.ErrUnavailable, errs.ErrUnavailable},
		{"chi", nil, nil},
	} {
		if err := w.checker(w.officer(c.officer)).UnlessHidden(t.Context(), key, c.failure); !errors.Is(err, c.want) {
			t.Errorf("%s is told %v instead of %v, want %v", c.officer, err, c.failure, c.want)
		}
	}
}
