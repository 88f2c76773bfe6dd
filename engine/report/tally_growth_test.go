package report_test

import (
	"encoding/json"
	"math/rand/v2"
	"testing"
	"time"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/enginetest/testenv"
	. "github.com/motcua/motcua/engine/internal/test/testcity"
	"github.com/motcua/motcua/engine/report"
	"github.com/motcua/motcua/engine/view"
)

// describeMap returns the process map of "permit" as text.
func describeMap(t *testing.T, client *engine.Client, period view.Period) string {
	t.Helper()
	doc, err := report.For(client).Procedure(t.Context(), "permit", period)
	Must(t, err)
	text, err := json.Marshal([]any{doc, doc.GoneSteps, doc.CasesWithTransition(view.Query{})})
	Must(t, err)
	return string(text)
}

func TestDelayOfOverdueCasesGrowsWithoutReadingThemAgain(t *testing.T) {
	const overdue = 30
	c := overviewCity(t)
	for range overdue {
		c.OpenNow()
	}
	now := Monday.AddDate(0, 0, 14)
	Must(t, c.Advance(t.Context(), now))
	Must(t, c.RunOnce(t.Context()))

	counter := &loadCounter{Store: c.Store}
	watcher := AnotherNode(t, counter, nil).InDistrict("ward")
	units := report.OverviewQuery{OnlyUnits: true}
	last := ""
	for _, wantLoads := range []int64{2 * overdue, 0, 0} {
		fresh := AnotherNode(t, c.Store, nil).InDistrict("ward")
		want := describe(t, fresh, units) + describeMap(t, fresh, "")
		got := describe(t, watcher, units) + describeMap(t, watcher, "")
		if loads := counter.read.Swap(0); loads != wantLoads || got != want || got == last {
			t.Errorf("at %v read %d journals and records, want %d\n got %s\nwant %s", now, loads, wantLoads, got, want)
		}
		last = got
		now = now.Add(47 * time.Minute)
		Must(t, c.Advance(t.Context(), now))
	}
}

// Nobody works while the clock moves on by seconds, minutes and hours, so that steps and cases become late.
func TestCachedFiguresOfOpenCasesFollowTheClock(t *testing.T) {
	for seed := range testenv.Choose[uint64](2, 12) {
		c := overviewCity(t)
		random := rand.New(rand.NewPCG(seed, 2))
		watcher := AnotherNode(t, c.Store, nil).InDistrict("ward")

		for round := range uint64(60) {
			if round%15 == 0 {
				c.WorkAtRandom(100*seed+round, 30)
				disturb(c, random)
			}
			now, err := c.Now(t.Context())
			Must(t, err)
			longest := []time.Duration{2 * time.Second, time.Hour, 3 * time.Hour, 20 * time.Hour}[random.IntN(4)]
			now = now.Add(time.Duration(random.Int64N(int64(longest))).Truncate(time.Millisecond))
			Must(t, c.Advance(t.Context(), now))
			if round%4 != 3 {
				Must(t, c.RunOnce(t.Context()))
			}

			query := report.OverviewQuery{Findings: true, Urgent: true}
			fresh := AnotherNode(t, c.Store, nil).InDistrict("ward")
			want := describe(t, fresh, query) + describeMap(t, fresh, "") + describeMap(t, fresh, "2026-W10")
			got := describe(t, watcher, query) + describeMap(t, watcher, "") + describeMap(t, watcher, "2026-W10")
			if got != want {
				t.Fatalf("seed %d, round %d, at %v:\n got %s\nwant %s", seed, round, now, got, want)
			}
		}
	}
}
