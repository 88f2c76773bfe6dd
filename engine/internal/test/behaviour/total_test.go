package behaviour

import (
	"context"
	"math"
	"slices"
	"sync/atomic"
	"testing"

	. "github.com/motcua/motcua/engine/internal/test/testcity"
	"github.com/motcua/motcua/engine/store"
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

func TestTotalsBehindFiguresEqualTheirListsAndLoadNoCase(t *testing.T) {
	c := StaffedCity(t)
	c.WorkAtRandom(3, 300)
	Must(t, c.RunOnce(t.Context()))

	queries := []view.Query{
		{AnyOverdue: true},
		{ResultOverdue: true},
		{Report: view.ReportFilter{StepLate: true}},
		{Report: view.ReportFilter{Pending: true}},
		{Unit: "desk", Report: view.ReportFilter{Pending: true}},
		{ResultOverdue: true, Report: view.ReportFilter{Pending: true}},
	}
	for _, period := range []view.Period{"2026", "2026-03", "2026-W11", "2026-W12..2026-W14"} {
		for _, filter := range []view.ReportFilter{
			{ReceivedIn: period}, {OnTimeIn: period}, {MissedIn: period}, {PostponedIn: period},
		} {
			queries = append(queries, view.Query{Report: filter})
		}
	}

	ward := c.InDistrict("ward")
	for _, query := range queries {
		listed, err := ward.Cases(t.Context(), query)
		Must(t, err)
		query.Limit, query.Total, query.CountLimit = 1, true, 1
		page, err := ward.Cases(t.Context(), query)
		if Must(t, err); page.Total == nil || *page.Total != len(listed.Cases) {
			t.Errorf("%+v: the total is %v, want %d", query, Deref(page.Total), len(listed.Cases))
		}
	}
}

func TestPageOfMostUrgentCasesLoadsNoOthers(t *testing.T) {
	c := StaffedCity(t)
	c.WorkAtRandom(3, 300)
	for range 20 {
		c.OpenNow()
	}
	now, err := c.Now(t.Context())
	Must(t, err)
	Must(t, c.Advance(t.Context(), now.AddDate(0, 0, 3)))
	Must(t, c.RunOnce(t.Context()))

	counter := &caseCounter{Store: c.Store}
	ward := AnotherNode(t, counter, nil).InDistrict("ward")
	query := view.Query{Open: true, Order: view.ByUrgency, Limit: 3}
	Must(t, ErrOf(ward.Cases(t.Context(), query)))
	if loaded := counter.loaded.Load(); loaded > 8 {
		t.Errorf("a page of 3 cases loads %d", loaded)
	}

	var all []view.ListedCase
	for listed, err := range ward.AllCases(t.Context(), query) {
		Must(t, err)
		all = append(all, listed)
	}
	byUrgency := func(a, b view.ListedCase) int { return view.CompareUrgency(&a.Case, &b.Case) }
	open, err := ward.Cases(t.Context(), view.Query{Open: true})
	if Must(t, err); !slices.IsSortedFunc(all, byUrgency) || len(all) != len(open.Cases) {
		t.Errorf("the pages have %d of %d open cases, or are not in order", len(all), len(open.Cases))
	}
}

// caseCounter is a store that counts the cases that it loads.
type caseCounter struct {
	store.Store
	loaded atomic.Int64
}

func (s *caseCounter) Load(ctx context.Context, keys []store.Key) ([]store.Loaded, error) {
	s.loaded.Add(int64(len(keys)))
	return s.Store.Load(ctx, keys)
}
