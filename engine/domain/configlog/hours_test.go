package configlog_test

import (
	"testing"

	"pgregory.net/rapid"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/configlog"
	"github.com/motcua/motcua/engine/enginetest/testenv"
)

func init() { testenv.FixProperties(20) }

// The model is an array with the hours of each day. Each change overwrites the array from its first day to the end.
func TestLatestOfficeHoursChangeOverridesEarlierOnesFromItsFirstDay(t *testing.T) {
	const days = 20
	first := calendar.DateOf(2026, 5, 4)
	everyDay, _ := calendar.ParseWeekdays("mon-sun")
	var closingAt [3]*calendar.Calendar // indexed by the hours after noon at which the office closes
	for i := range closingAt {
		sessions := []calendar.Sessions{{Days: everyDay, Hours: []calendar.Session{{From: 480, To: 720 + 60*i}}}}
		cal, err := calendar.New(calendar.Data{Name: "wall", Edition: "1", From: first, To: first + days - 1, Sessions: sessions})
		if err != nil {
			t.Fatal(err)
		}
		closingAt[i] = cal
	}

	rapid.Check(t, func(t *rapid.T) {
		var wall [days]int
		current, latest := closingAt[0], 0
		for range rapid.IntRange(1, 8).Draw(t, "changes") {
			next := (latest + rapid.IntRange(1, 2).Draw(t, "other hours")) % len(closingAt)
			day := rapid.IntRange(0, days-1).Draw(t, "first day")
			change := configlog.HoursChange{From: first + calendar.Date(day), IsStated: rapid.Bool().Draw(t, "stated")}
			for i := day; i < days; i++ {
				wall[i] = next
			}

			changed, err := change.Apply(current, closingAt[next])
			if err != nil {
				t.Fatal(err)
			}
			for i, want := range wall {
				if got := changed.Hours(first + calendar.Date(i)); got[0].To != 720+60*want {
					t.Fatalf("day %d has %v, want those of calendar %d", i, got, want)
				}
			}

			// The same file changes nothing, and neither does one that leaves the hours alone.
			for _, repeated := range []configlog.HoursChange{change, {From: first + days/2}} {
				again, err := repeated.Apply(changed, closingAt[next])
				if err != nil || again.Version() != changed.Version() {
					t.Fatalf("%+v changes the calendar again: %v", repeated, err)
				}
			}
			current, latest = changed, next
		}
	})
}
