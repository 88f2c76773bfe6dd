package casefile_test

import (
	"testing"
	"time"

	"github.com/motcua/motcua/engine/domain/casefile"
)

// Ten working days cannot be counted from the last day that the calendar covers.
func TestPeriodForReopeningEndsWithTheCalendarsLastDay(t *testing.T) {
	cal := weekdays(t)
	lastDay := cal.Midnight(cal.Data().To)
	if got, want := casefile.ReopenUntil(cal, lastDay), lastDay.Add(24*time.Hour); !got.Equal(want) {
		t.Errorf("the period ends at %v, want %v", got, want)
	}
}
