package today_test

import (
	"strings"
	"testing"
	"time"

	"github.com/motcua/motcua/cmd/internal/today"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/view"
	"github.com/motcua/motcua/procedures"
)

// readList returns the daily report of a single list, at an hour of its day.
func readList(t *testing.T, day calendar.Date, hour int, place string, rows ...today.Case) *today.Report {
	t.Helper()
	cal, err := procedures.Calendar("vietnam")
	if err != nil {
		t.Fatal(err)
	}
	year, month, d := day.Civil()
	now := time.Date(year, month, d, hour-7, 0, 0, 0, time.UTC)
	m, err := today.Read([]today.List{{Day: day, File: "a.csv", Place: place, Cases: rows}}, cal, listIndicators(t), now)
	if err != nil {
		t.Fatal(err)
	}
	return m
}

func on(d calendar.Date) today.Moment { return today.Moment{Date: d} }

func TestWhenOnTheSameDay(t *testing.T) {
	day := calendar.DateOf(2026, time.December, 17)
	m := readList(t, day, 16, "", today.Case{Code: "H99.31-261201-0001", Due: today.Moment{Date: day, Clock: 14 * 60}})
	lists := m.Worklists()
	if got := lists[0].Rows[0].When(m).VI; got != "quá hạn 2 giờ" {
		t.Errorf("due at 14:00, at 16:00 it says %q", got)
	}
}

func TestTheDailyReportAndTheOverviewAgreeOnLateness(t *testing.T) {
	friday := calendar.DateOf(2026, time.December, 25)
	for due := friday - 8; due < friday; due++ {
		for _, clock := range []today.Moment{{Date: due}, {Date: due, Clock: 17 * 60}, {Date: due - 1, Clock: 15 * 60}} {
			m := readList(t, friday, 10, "", today.Case{Code: "H99.31-261201-0001", Due: clock})
			c := view.Case{ResultDue: new(clock.Deadline(m.Calendar)), ResultOverdue: true}
			listed := m.Worklists()[0].Rows[0].When(m).VI
			shown := c.Standing(m.Calendar, m.AsOf).Headline.VI
			if !strings.EqualFold(shown, listed) {
				t.Errorf("due %v: %q in the daily report, but %q in the overview", clock, listed, shown)
			}
		}
	}
}

func TestDailyReportPlaceName(t *testing.T) {
	for title, want := range map[string]string{
		"UBND XÃ ĐỒNG GIÓ": "Xã Đồng Gió", "Ủy ban nhân dân phường Sông Mây": "Phường Sông Mây", "Phường 5": "Phường 5", "": "",
	} {
		if got := (&today.Report{Place: title}).PlaceName(); got != want {
			t.Errorf("%q is %q, want %q", title, got, want)
		}
	}
}

func TestDailyReportChanges(t *testing.T) {
	day := calendar.DateOf(2026, time.December, 17)
	in := func(code, unit string, due calendar.Date) today.Case {
		return today.Case{Code: code, Unit: unit, Due: on(due)}
	}
	cal, err := procedures.Calendar("vietnam")
	if err != nil {
		t.Fatal(err)
	}
	far := day + 60
	m, err := today.Read([]today.List{
		{Day: day - 7, Cases: []today.Case{in("a-1", "A", far), in("a-2", "A", far), in("a-3", "A", far), in("a-5", "A", day-8), in("a-6", "A", far)}},
		{Day: day - 1, Cases: []today.Case{in("a-1", "B", far), in("a-2", "B", far), in("a-3", "A", far), in("a-4", "A", day), in("a-5", "A", day-8), in("a-6", "A", far), in("a-7", "A", far)}},
		{Day: day, Cases: []today.Case{in("a-1", "A", far), in("a-2", "C", far), in("a-3", "B", far), in("a-4", "B", day), in("a-5", "A", day-8), in("a-6", "A", far), in("a-8", "A", far)}},
	}, cal, listIndicators(t), time.Time{})
	if err != nil {
		t.Fatal(err)
	}
	c := m.Changes()
	var moved []string
	for _, x := range c.Moved {
		moved = append(moved, x.Code)
	}
	if got := strings.Join(moved, " "); got != "a-4 a-2 a-3" {
		t.Errorf("moved: %s; due today comes first, then three units, then two", got)
	}
	if len(c.Returned) != 1 || c.Returned[0].Code != "a-1" {
		t.Errorf("returned: %v", c.Returned)
	}
	if len(c.Stalled) != 1 || c.Stalled[0].Code != "a-6" || c.StalledAbove != 1 {
		t.Errorf("still: %v, and %d above; the late one is above", c.Stalled, c.StalledAbove)
	}
	if c.New != 1 || c.Gone != 1 || c.Ended != 0 {
		t.Errorf("%d new, %d gone, %d ended", c.New, c.Gone, c.Ended)
	}
}
