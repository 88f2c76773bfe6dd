package signin_test

import (
	"maps"
	"slices"
	"testing"

	"github.com/motcua/motcua/engine/signin"
)

func TestReadOfficersCoversNamedDistrictOrAllThatAreNotMerged(t *testing.T) {
	o := newOffice(t)
	o.load(replaced(ward, "district: ward", "district: merged\ncontinues: [ward]"))
	for district, want := range map[string][]string{"": {"merged", "province"}, "ward": {"ward"}, "nowhere": nil} {
		all, err := signin.ReadOfficers(t.Context(), o.engine, district)
		if got := slices.Sorted(maps.Keys(all)); err != nil || !slices.Equal(got, want) {
			t.Errorf("ReadOfficers(%q) covers %v, %v; want %v", district, got, err, want)
		}
	}
}
