package behaviour

import (
	"math"
	"testing"

	. "github.com/motcua/motcua/engine/internal/test/testcity"
	"github.com/motcua/motcua/engine/view"
)

func TestTotalEqualsLengthOfWholeList(t *testing.T) {
	queries := []view.Query{
		{}, {Open: true}, {Ended: true}, {Procedure: "permit"}, {Procedure: "permit", State: "sign"}, {Officer: "an"},
		{Mine: "an"}, {Mine: "an", AnyOverdue: true}, {AnyOverdue: true}, {Suspended: true}, {Outcome: view.OutcomeDone},
		{Limit: math.MaxInt},
	}
	for seed := range uint64(3) {
		c := VirtualCity(t)
		c.WorkAtRandom(seed, 150)
		longest := 0
		for _, summaries := range []string{"stale", "current"} {
			for _, q := range queries {
				all, err := c.AsOfficer("ward", "an").Cases(t.Context(), q)
				Must(t, err)
				q.Limit, q.Total = 1, true
				page, err := c.AsOfficer("ward", "an").Cases(t.Context(), q)
				Must(t, err)
				if *page.Total != len(all.Cases) {
					t.Errorf("seed %d, %s summaries: the total is %d of %d for %+v", seed, summaries, *page.Total, len(all.Cases), q)
				}
				longest = max(longest, len(all.Cases))
			}
			Must(t, c.RunOnce(t.Context()))
		}
		if longest < 5 {
			t.Fatalf("seed %d: no list has more than %d cases", seed, longest)
		}

		// CountLimit counts only the cases that must be read, and none must be for a plain list.
		page, err := c.Cases(t.Context(), view.Query{Limit: 1, Total: true, CountLimit: 1})
		if err != nil || page.Total == nil {
			t.Errorf("seed %d: the count read the cases: %v", seed, err)
		}
	}
}

func TestTotalLeavesOutCasesThatCallerMayNotSee(t *testing.T) {
	c := CityRunning(t, ConfidentialPermit)
	for range 3 {
		c.Open("")
	}
	Must(t, c.RunOnce(t.Context()))
	for officer, want := range map[string]int{"an": 3, "chi": 0} {
		all, err := c.AsOfficer("ward", officer).Cases(t.Context(), view.Query{Limit: 1, Total: true, Order: view.ByChange})
		if err != nil || *all.Total != want {
			t.Errorf("%s counts %v, want %d: %v", officer, Deref(all.Total), want, err)
		}
	}
}
