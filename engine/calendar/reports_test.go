package calendar_test

import (
	"fmt"
	"sync"
	"testing"
	"time"

	"github.com/motcua/motcua/engine/calendar"
)

// See [row] for the notation of examples.

// These are bugs that users of other systems reported, each with the correct due date. The dates are in March 2026, in
// the calendar "weekdays".
func TestDueDatesAreCorrectAroundLunchBreaksClosedHoursAndPausesThatBrokeOtherSystems(t *testing.T) {
	check(t, shipped(t, "weekdays"), []row{
		{"a day taken as 24 open hours", "1 working day", "2026-03-02T09:00", "", "2026-03-03T17:00"},
		{"24 open hours", "24 working hours", "2026-03-02T09:00", "", "2026-03-05T09:00"},
		{"many hours come out short", "108 working hours", "2026-03-02T08:00", "", "2026-03-19T12:00"},
		{"lunch entered as a holiday", "8 working hours", "2026-03-02T11:30", "", "2026-03-03T11:30"},
		{"start before hours", "2 working hours", "2026-03-02T06:15", "", "2026-03-02T10:00"},
		{"start after hours", "2 working hours", "2026-03-06T18:40", "", "2026-03-09T10:00"},
		{"the server's zone", "4 working hours", "2026-03-02T08:05", "", "2026-03-02T13:05"},
		{"a night's hold", "8 working hours", "2026-03-02T09:00", "2026-03-02T17:00..2026-03-03T08:00", "2026-03-03T09:00"},
		{"due after a pause outside hours", "8 working hours", "2026-03-02T08:00", "2026-03-02T10:00..2026-03-02T14:30", "2026-03-03T11:30"},
		{"breached while pending", "2 working days", "2026-03-02T09:00", "2026-03-04T09:00..", "-"},
	})
}

// Reported: a day could not be closed from a given hour on.
func TestDayCanBeClosedFromGivenHour(t *testing.T) {
	date := calendar.DateOf(2026, 3, 5) // a Thursday
	afternoon := []calendar.Closure{{Date: date, Hours: []calendar.Session{{From: 780, To: 1020}}, Title: someWords}}
	c, err := shipped(t, "weekdays").WithOverrides(calendar.Overrides{District: "d1", Closures: afternoon})
	if err != nil {
		t.Fatal(err)
	}
	check(t, c, []row{
		{"hours go on the next morning", "8 working hours", "2026-03-05T08:00", "", "2026-03-06T12:00"},
		{"a day is due when the office closes", "1 working day", "2026-03-04T09:00", "", "2026-03-05T12:00"},
		{"filed after that, the next day is the first", "same day", "2026-03-05T13:30", "", "2026-03-06T17:00"},
	})
	// The morning of the same date goes, too; then nothing of the day is left.
	for _, x := range []struct {
		hours []calendar.Session
		open  string
	}{{[]calendar.Session{{From: 480, To: 600}}, "[10:00-12:00]"}, {[]calendar.Session{{From: 0, To: 800}}, "[]"}, {nil, "[]"}} {
		both, err := c.WithOverrides(calendar.Overrides{District: "d2", Closures: []calendar.Closure{{Date: date, Hours: x.hours, Title: someWords}}})
		if err != nil {
			t.Fatal(err)
		}
		if got := fmt.Sprint(both.Hours(date)); got != x.open {
			t.Errorf("%v closed besides: open at %s, want %s", x.hours, got, x.open)
		}
	}
}

// Reported: counting was right only if Monday and Thursday were open.
func TestDueDateCountsOnlyOpenDaysForOfficeOpenTuesdayAndThursday(t *testing.T) {
	days, _ := calendar.ParseWeekdays("tue, thu")
	base := shipped(t, "weekdays")
	c, err := base.WithOverrides(calendar.Overrides{
		District: "d1",
		Sessions: []calendar.Sessions{{Days: days, Hours: base.Hours(calendar.DateOf(2026, 3, 2))}},
	})
	if err != nil {
		t.Fatal(err)
	}
	check(t, c, []row{{"2 working days", "2 working days", "2026-03-03T10:00", "", "2026-03-10T17:00"}})
}

// Reported: all tenants shared one set of opening hours.
func TestConcurrentDueDateCalculationsUseEachDistrictsOwnOfficeHours(t *testing.T) {
	base := shipped(t, "weekdays")
	days, _ := calendar.ParseWeekdays("mon-fri")
	early, err := base.WithOverrides(calendar.Overrides{
		District: "d1",
		Sessions: []calendar.Sessions{{Days: days, Hours: []calendar.Session{{From: 450, To: 990}}}},
	})
	if err != nil {
		t.Fatal(err)
	}
	l := limit(t, "9 working hours")
	start := at("2026-03-02T08:00")
	var wg sync.WaitGroup
	for _, x := range []struct {
		c    *calendar.Calendar
		want time.Time
	}{{early, at("2026-03-03T08:00")}, {base, at("2026-03-03T09:00")}} {
		wg.Go(func() {
			for range 10_000 {
				if due, _, err := x.c.Due(l, start, nil); err != nil || !due.Equal(x.want) {
					t.Errorf("%s: %v %v, want %v", x.c.Name(), due, err, x.want)
					return
				}
			}
		})
	}
	wg.Wait()
}

// Reported: an offset was relabelled instead of converted.
func TestWorkingTimeBetweenTimestampsAccountsForTheirDifferentUTCOffsets(t *testing.T) {
	c := shipped(t, "weekdays")
	if got := c.Between(at("2026-03-02T08:30:00+07:00"), at("2026-03-02T02:00:00Z")); got != 30*time.Minute {
		t.Errorf("between: %v", got)
	}
}
