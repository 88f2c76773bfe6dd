package report_test

import (
	"cmp"
	"fmt"
	"math"
	"testing"
	"time"

	"github.com/motcua/motcua/engine"
	. "github.com/motcua/motcua/engine/internal/testcity"
	"github.com/motcua/motcua/engine/report"
)

// A move that is taken back counts as nobody's work, and makes nobody a holder.
func TestAMoveTakenBackIsNobodysWork(t *testing.T) {
	c := VirtualCity(t)
	id := c.Open("").Case
	c.MustDo(id, "pass", "an", Monday.Add(time.Hour))
	c.MustDo(id, engine.TakeBack, "an", Monday.Add(time.Hour+9*time.Minute))
	if v := c.CaseOf("ward", id); v.State != "check" || v.Holder.Unit != "desk" {
		t.Errorf("%+v", v)
	}
	done, err := report.For(c.Client).WorkLog(t.Context(), "an", "2026-03")
	if err != nil || len(done.Items) != 1 || done.Items[0].Entry != 1 {
		t.Errorf("%+v, %v", done, err)
	}
	if parts := c.CaseOf("ward", id).Holders; len(parts) != 1 || parts[0].Unit != "desk" {
		t.Errorf("%+v", parts)
	}
	c.CheckAudit()
}

// The step is due on Tuesday. An cannot make its lateness somebody else's by releasing the case and taking it again.
func TestAReleaseDoesNotMakeACaseLateOnArrival(t *testing.T) {
	for between, wantLateBefore := range map[string]bool{"": false, "binh": true} {
		c := VirtualCity(t)
		id := c.Open("").Case
		thursday := Monday.AddDate(0, 0, 3)
		c.MustDo(id, engine.Claim, "an", Monday)
		if between != "" {
			c.MustDo(id, engine.Release, "an", Monday)
			c.MustDo(id, engine.Claim, between, Monday)
		}
		c.MustDo(id, engine.Release, cmp.Or(between, "an"), thursday)
		c.MustDo(id, engine.Claim, "an", thursday)
		c.MustDo(id, "pass", "an", thursday)
		done, err := report.For(c.Client).WorkLog(t.Context(), "an", "2026-03")
		Must(t, err)
		if passed := done.Items[len(done.Items)-1]; !passed.Late || passed.LateBefore != wantLateBefore {
			t.Errorf("with %q in between: %+v", between, passed)
		}
	}
}

// An takes the case on Monday, 2 March, at 09:00, and the step is due on Tuesday at 17:00. An has one day of leave, and
// completes the step at 09:00 on a later day.
func TestLeaveExcusesOnlyTheTimeThatItTakes(t *testing.T) {
	for name, x := range map[string]struct {
		leave     string
		daysLater int
		hours     float64
		isExcused bool
	}{
		"done on return":           {"2026-03-03", 2, 8, true},
		"left for another day":     {"2026-03-03", 3, 16, false},
		"leave after the due date": {"2026-03-04", 3, 16, false},
	} {
		c := VirtualCity(t)
		c.Load(Ward + fmt.Sprintf("leave: [{officer: an, from: %q, to: %q}]\n", x.leave, x.leave))
		id := c.Open("").Case
		c.MustDo(id, engine.Claim, "an", time.Time{})
		c.MustDo(id, "pass", "an", Monday.AddDate(0, 0, x.daysLater))
		done, err := report.For(c.Client).WorkLog(t.Context(), "an", "2026-03")
		Must(t, err)
		passed := done.Items[len(done.Items)-1]
		if math.Round(passed.Worked) != x.hours*3600 || !passed.Late || passed.LateBefore != x.isExcused {
			t.Errorf("%s: %+v", name, passed)
		}
	}
}
