package signin_test

import (
	"errors"
	"maps"
	"slices"
	"testing"

	"github.com/motcua/motcua/engine/errs"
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

func TestNobodyServesInUnknownDistrict(t *testing.T) {
	if (signin.Roster{}).HasServedSince("binh", monday) {
		t.Error("an officer has served on the empty roster")
	}
	if _, _, err := newOffice(t).StartSession(t.Context(), "nowhere", "binh"); !errors.Is(err, errs.ErrNotFound) {
		t.Errorf("StartSession = %v, want ErrNotFound", err)
	}
}
