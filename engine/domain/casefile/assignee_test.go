package casefile

import (
	"slices"
	"testing"

	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/organisation"
	"github.com/motcua/motcua/engine/domain/procedure"
)

func TestUnitThatDisownsACaseIsNoLongerItsLastUnitFromEdition8(t *testing.T) {
	for _, tt := range []struct {
		rules       int
		field, want string
	}{
		{journal.Edition7, procedure.Competent, "land"},
		{journal.Edition8, procedure.Competent, ""},
		{journal.Edition8, "area", "land"},
	} {
		var c Case
		c.applyAssignee(&journal.Entry{Assignee: journal.Assignee{Role: "officer", Unit: "land"}})
		c.enterState(&journal.Entry{
			Rules: tt.rules, To: "route", Data: []journal.FieldValue{{Name: tt.field}},
			Assignee: journal.Assignee{Role: "desk", Unit: "front"},
		})
		if got := c.Fold.LastUnit("officer"); got != tt.want {
			t.Errorf("edition %d, with the field %s: LastUnit() = %q, want %q", tt.rules, tt.field, got, tt.want)
		}
	}
}

func TestCaseMayBeForwardedOnlyToAnotherUnitOfItsDistrictAndOnlyInARole(t *testing.T) {
	for _, tt := range []struct {
		role, unit string
		want       bool
	}{
		{"officer", "works", true},
		{"officer", "land", false},
		{"officer", "town:works", false},
		{organisation.AnyRole, "works", false},
	} {
		c := Case{Assignee: journal.Assignee{Unit: "land", Role: tt.role}}
		if got := c.MayGoTo(tt.unit); got != tt.want {
			t.Errorf("with role %q of land: MayGoTo(%q) = %v, want %v", tt.role, tt.unit, got, tt.want)
		}
	}
}

func TestCaseWasTakenInElsewhereOnlyIfAnotherDistrictsOfficerOpenedIt(t *testing.T) {
	for first, want := range map[Action][2]string{
		{journal.EventOpen, "town:an"}: {"town", "an"},
		{journal.EventOpen, "an"}:      {},
		{"answer", "town:an"}:          {},
	} {
		c := Case{Fold: FoldState{Actions: []Action{first}}}
		if district, officer := c.TakenInBy(); [2]string{district, officer} != want {
			t.Errorf("the first action is %v: TakenInBy() = %q, %q, want %q", first, district, officer, want)
		}
	}
}

// The case last left An. Each entry takes it away from the officer who has it now.
func TestLastOfficerIsForgottenWhenTakenOffTheCase(t *testing.T) {
	const waiting = procedure.WaitsForApplicant
	for _, tt := range []struct {
		name         string
		kind         journal.Kind
		rules        int
		wait         procedure.WaitsFor
		holder, want string
	}{
		{"released", journal.Released, journal.Edition8, "", "an", ""},
		{"barred", journal.Excluded, journal.Edition8, "", "an", ""},
		{"lost the role as the calendar changed", journal.Recomputed, journal.Edition8, "", "an", ""},
		{"released in a wait", journal.Released, journal.Edition8, waiting, "an", ""},
		{"released in a wait under edition 7", journal.Released, journal.Edition7, waiting, "an", "an"},
		{"released in a wait by a colleague at the counter", journal.Released, journal.Edition8, waiting, "binh", "an"},
	} {
		post := RoleUnit{"desk", "front"}
		c := Case{Wait: tt.wait, Assignee: journal.Assignee{Role: "desk", Unit: "front", Officer: tt.holder}}
		c.Fold.LastOfficers = []LastOfficer{{post, "an"}}
		c.rememberOfficer(&journal.Entry{Kind: tt.kind, Rules: tt.rules, Assignee: c.Assignee.WithOfficer("")})
		if got, want := c.Fold.LastOfficers, []LastOfficer{{post, tt.want}}; !slices.Equal(got, want) {
			t.Errorf("%s: the last officers are %v, want %v", tt.name, got, want)
		}
	}
}
