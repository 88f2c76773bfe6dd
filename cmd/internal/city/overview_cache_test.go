package city_test

import (
	"context"
	"encoding/json"
	"testing"
	"time"

	"github.com/motcua/motcua/cmd/internal/city"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/enginetest/testenv"
	"github.com/motcua/motcua/engine/report"
)

// One engine keeps its cache while the shipped procedures run, and is compared twice a day with a new engine.
func TestOverviewOfARunningWardIsTheSameWithAndWithoutTheCache(t *testing.T) {
	testenv.NeedFull(t)
	town := newSmallCity(t, city.Config{Seed: 3, HistoryWeeks: 1, Weeks: 3})
	newEngine := func() *engine.Engine {
		eng, err := engine.Open(t.Context(), engine.Config{Store: town.Store})
		must(t, err)
		return eng
	}
	overviewBy := func(eng *engine.Engine) string {
		ward := report.For(eng.Operator().InDistrict("phuong-hoan-kiem"))
		doc, err := ward.Overview(t.Context(), report.OverviewQuery{Findings: true})
		must(t, err)
		text, err := json.Marshal([]any{doc, doc.Bodies, doc.UnitTotals, doc.Families})
		must(t, err)
		return string(text)
	}

	watcher := newEngine()
	next := city.Start
	town.Pace = func(_ context.Context, at time.Time) error {
		if at.Before(next) {
			return nil
		}
		next = at.Add(12 * time.Hour)
		if got, want := overviewBy(watcher), overviewBy(newEngine()); got != want {
			t.Fatalf("before %v:\n got %s\nwant %s", at, got, want)
		}
		return nil
	}
	_, err := town.Run(t.Context())
	must(t, err)
}
