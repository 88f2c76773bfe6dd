package server

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"github.com/motcua/motcua/procedures"
)

func TestDemoClockSkipsNonWorkingTimeAndCanBePaused(t *testing.T) {
	cal, err := procedures.Calendar("vietnam")
	if err != nil {
		t.Fatal(err)
	}
	friday := time.Date(2026, 12, 11, 10, 0, 0, 0, time.UTC) // at closing time
	monday := friday.Add(63 * time.Hour)                     // at opening time
	synctest.Test(t, func(t *testing.T) {
		var clock DemoClock
		var shown time.Time
		wait := func(last, next time.Time) time.Duration {
			began := time.Now()
			if err := clock.wait(t.Context(), cal, last, next, func(_ context.Context, to time.Time) error { shown = to; return nil }); err != nil {
				t.Error(err)
			}
			return time.Since(began)
		}
		if took := wait(friday.Add(40*time.Hour), monday.Add(20*time.Minute)); took != time.Minute || !shown.Equal(monday) {
			t.Errorf("from Sunday to 08:20 on Monday took %s, and showed %s", took, shown)
		}
		clock.SetPaused(true)
		if took := wait(friday, friday.Add(40*time.Hour)); took != 0 {
			t.Errorf("the weekend took %s", took)
		}
		time.AfterFunc(time.Hour, func() { clock.SetPaused(false) })
		if took := wait(monday, monday.Add(time.Minute)); took != time.Hour || clock.IsPaused() {
			t.Errorf("a pause of an hour took %s", took)
		}
	})
}
