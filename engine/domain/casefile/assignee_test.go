package casefile

import (
	"testing"

	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/organisation"
)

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
