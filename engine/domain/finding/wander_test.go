package finding_test

import (
	"cmp"
	"slices"
	"strings"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/motcua/motcua/engine/domain/attribution"
	"github.com/motcua/motcua/engine/domain/finding"
	"github.com/motcua/motcua/engine/enginetest/testenv"
)

// See [world.do] for the notation of stories.

func init() { testenv.FixProperties(8) }

// commandsByState lists the commands that a task's assignee may send in each state: to every unit, with and without
// adding something.
var commandsByState = map[string][]string{
	"route": {"place"},
	"work":  {"not_ours reason", "forward reason", "forward reason", "ask reason", "submit", "record position", "ask reason position", "submit draft", "show"},
	"asked": {"answer reason"},
	"sign":  {"send_back reason", "send_back reason", "sign"},
	"stamp": {"stamped"},
	"ruled": {"name position"}, "ordered": {"finish draft"},
	"shown": {"redo reason", "fine"},
}

// wander moves a task at random between its units. Refused commands are part of the
// test.
func wander(t *rapid.T, w *world, most int) {
	now := at("02/03/2026 08:00")
	w.do("02/03/2026 08:00 office open")
	units := []string{"a", "b", "c", "dept"}[:rapid.IntRange(2, 4).Draw(t, "units")]
	for range rapid.IntRange(1, most).Draw(t, "steps") {
		if w.c.Ended() {
			break
		}
		now = now.Add(rapid.SampledFrom([]time.Duration{time.Minute, 20 * time.Minute, 20 * time.Minute, 26 * time.Hour}).Draw(t, "gap"))
		transition := rapid.SampledFrom(commandsByState[w.c.State]).Draw(t, "move")
		if strings.HasPrefix(transition, "place") || strings.HasPrefix(transition, "forward") || strings.HasPrefix(transition, "name") {
			transition += " unit=" + rapid.SampledFrom(units).Draw(t, "unit")
		}

		officer := w.c.Assignee.Unit + rapid.SampledFrom([]string{"", "2"}).Draw(t, "officer")
		_ = w.execute(w.command(cmp.Or(w.c.Assignee.Officer, officer)+" "+transition), now)

		staffing := rapid.SampledFrom([]string{"", "claim", "claim", "release"}).Draw(t, "staffing")
		if staffing != "" && !w.c.Ended() {
			now = now.Add(time.Hour)
			_ = w.execute(w.command(cmp.Or(w.c.Assignee.Officer, w.c.Assignee.Unit)+" "+staffing), now)
		}
	}
}

// However a case wanders, each passer has one finding with an id of its own, and has sent the case away.
func TestRandomRoutingGivesAtMostOneFindingPerPartyThatPassedCaseOn(t *testing.T) {
	passes := []string{"forward", "not_ours", "answer", "send_back", "redo", "release"}
	named := 0
	rapid.Check(t, func(r *rapid.T) {
		w := newTask(t)
		wander(r, w, 40)

		found := w.findings()
		seen := map[string]bool{}
		for i, f := range found {
			id := finding.ID(found, i)
			_, passer, _ := strings.Cut(id, "@")
			if len(f.Parties) > 1 || seen[passer] || finding.IndexByID(found, id) != i {
				r.Fatalf("%s is not the only finding of one passer: %+v", id, found)
			}
			seen[passer] = true

			for _, party := range f.Parties {
				named++
				isTheirPass := func(seq int64) bool {
					e := &w.entries[seq-1]
					isTheirs := e.Actor == party.Officer || (party.Officer == "" && strings.TrimSuffix(e.Actor, "2") == party.Unit)
					return isTheirs && slices.Contains(passes, e.Event)
				}
				if !slices.ContainsFunc(f.Evidence, isTheirPass) {
					r.Fatalf("no cited entry is a pass of %v: %+v", party, f)
				}
			}
		}
	})
	if named == 0 {
		t.Error("no finding named anybody, so nothing was checked")
	}
}

func TestHoldingTimeInBuckPassingFindingsNeverExceedsPartysTimeInCaseBreakdown(t *testing.T) {
	var checked time.Duration
	rapid.Check(t, func(r *rapid.T) {
		w := newTask(t)
		wander(r, w, 60)

		left := map[finding.Party]time.Duration{}
		for _, span := range attribution.Of(w.historyNow()).Spans {
			if span.Reason == attribution.Held {
				left[finding.Party{Unit: span.Party.Unit, Officer: span.Party.Officer}] += span.Time
			}
			if span.Reason == attribution.Held || span.Reason == attribution.Unassigned {
				left[finding.Party{Unit: span.Party.Unit}] += span.Time
			}
		}

		for _, f := range w.findings() {
			var sum time.Duration
			for _, pass := range f.Passes {
				sum += pass.Held
				left[pass.By] -= pass.Held
				if left[pass.By] < 0 {
					r.Fatalf("%v has %v more than in the account: %+v", pass.By, -left[pass.By], f)
				}
			}
			if f.Lost != sum {
				r.Fatalf("Lost = %v, but the passes have %v", f.Lost, sum)
			}
			checked += sum
		}
	})
	if checked == 0 {
		t.Error("no finding had any hours, so nothing was checked")
	}
}
