package report_test

import (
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
