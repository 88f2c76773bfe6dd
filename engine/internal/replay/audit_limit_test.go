package replay_test

import (
	"testing"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/internal/replay"
)

// Undoing one calendar change keeps the hours of a later one, even if those add a working day to the week.
func TestUndoingCalendarChangeKeepsWorkingDayAddedByLaterChange(t *testing.T) {
	open := func(weekdays string) *calendar.Calendar {
		days, _ := calendar.ParseWeekdays(weekdays)
		cal, err := calendar.New(calendar.Data{
			Name: "own", Edition: "1", From: calendar.DateOf(2026, 1, 1), To: calendar.DateOf(2026, 12, 31),
			Sessions: []calendar.Sessions{{Days: days, Hours: []calendar.Session{{From: 480, To: 720}}}},
		})
		if err != nil {
			t.Fatal(err)
		}
		return cal
	}
	// The change that is undone led from mon-fri to mon-thu.
	cal, err := replay.RepeatCalendarChange(open("mon-fri"), open("mon-thu"), open("tue-sat"), nil)
	if err != nil {
		t.Fatal(err)
	}
	if saturday := calendar.DateOf(2026, 3, 7); cal.Hours(saturday) == nil {
		t.Errorf("Saturday does not count: %s", cal.JSON())
	}
}
