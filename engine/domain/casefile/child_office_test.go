package casefile_test

import (
	"slices"
	"testing"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/organisation"
)

// The units east and west make up the body land. The unit tax has an officer too, but is no part of it.
func TestAskedUnitTakesTheStepOfABodyOnlyIfItBelongsToThatBody(t *testing.T) {
	staff := []organisation.Officer{{ID: "an", Roles: []string{"officer"}}}
	file := organisation.File{
		District: "town",
		Units: []organisation.Unit{
			{ID: "east", Officers: staff}, {ID: "west", Officers: staff}, {ID: "tax", Officers: staff},
		},
		Roles: []organisation.Binding{{Role: "officer@land", Units: []string{"east", "west"}}},
	}
	org, err := (*organisation.Timeline)(nil).With(1, march(1, 0), calendar.Vietnam.Zone(), file.Facts())
	if err != nil {
		t.Fatal(err)
	}
	for asked, want := range map[string][]string{"west": {"west"}, "tax": {"east", "west"}} {
		if got := casefile.UnitsForStep(org.Latest(), "plot--measure", asked, "officer@land"); !slices.Equal(got, want) {
			t.Errorf("%s was asked: the step goes to %q, want %q", asked, got, want)
		}
	}
}
