package engine_test

import (
	"testing"
	"testing/synctest"

	"github.com/motcua/motcua/engine/report"
	"github.com/motcua/motcua/engine/store/storetest"
)

func TestTotalsLeaveOutADistrictThatIsDown(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c, s := spreadCity(t)
		now(c)
		must(t, c.RunOnce(t.Context()))
		want := func(districts int, open int64) {
			t.Helper()
			if got, err := report.Totals(t.Context(), c.Engine); err != nil || got.Districts != districts || got.Open != open || got.DecidedUntil.IsZero() {
				t.Errorf("want %d districts with %d open cases, got %+v, %v", districts, open, got, err)
			}
		}
		want(4, 1)
		s.Inject(storetest.Fault{District: "ward"})
		want(3, 0)
	})
}
