package calendar_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/i18n"
)

// See [row] for the notation of examples.

func inMarch(day int) calendar.Date { return calendar.DateOf(2026, 3, day) }

// fortnight returns the data of a calendar from Monday 2 to Sunday 15 March 2026, at UTC+7. The office is open from
// Monday to Friday, 09:00 to 17:00.
func fortnight(edits ...func(*calendar.Data)) calendar.Data {
	days, _ := calendar.ParseWeekdays("mon-fri")
	data := calendar.Data{
		Name: "fortnight", Edition: "1", Title: i18n.Verbatim("Fortnight"), Offset: 7 * 60,
		From: inMarch(2), To: inMarch(15),
		Sessions: []calendar.Sessions{{Days: days, Hours: []calendar.Session{{From: 9 * 60, To: 17 * 60}}}},
	}
	for _, edit := range edits {
		edit(&data)
	}
	return data
}

func newFortnight(t *testing.T, edits ...func(*calendar.Data)) *calendar.Calendar {
	t.Helper()
	c, err := calendar.New(fortnight(edits...))
	if err != nil {
		t.Fatal(err)
	}
	return c
}

func closed(day int, hours ...calendar.Session) func(*calendar.Data) {
	return func(d *calendar.Data) {
		closure := calendar.Closure{Date: inMarch(day), Hours: hours, Title: i18n.Verbatim("Closed")}
		d.Closures = append(d.Closures, closure)
	}
}

// worked makes a day off a working day, in exchange for Friday 13 March.
func worked(day int) func(*calendar.Data) {
	return func(d *calendar.Data) {
		d.Worked = append(d.Worked, calendar.WorkedDay{Date: inMarch(day), For: inMarch(13)})
	}
}

// outcome formats a local time in March 2026, so that "6 17:00" is the 6th at 17:00. A RangeError is "outside", and an
// InputError is "refused".
func outcome(instant time.Time, err error) string {
	switch {
	case outside(err):
		return "outside"
	case refused(err):
		return "refused"
	}
	return instant.Add(7 * time.Hour).Format("2 15:04")
}

func TestDueDateIsNeverGuessedBeyondTheEndOfTheCalendar(t *testing.T) {
	check(t, newFortnight(t), []row{
		{"the last open day", "1 working day", "2026-03-12T10:00", "", "2026-03-13T17:00"},
		{"no open day is left", "1 working day", "2026-03-13T10:00", "", "outside"},
		{"no open day to receive it", "1 day cut-off 15:00", "2026-03-13T15:00", "", "outside"},
		{"no open day to move on to", "1 day", "2026-03-13T10:00", "", "outside"},
		{"paused before the end", "2 working days", "2026-03-12T10:00", "2026-03-14T10:00..", "-"},
		{"paused after the end", "2 working days", "2026-03-12T10:00", "2026-03-17T10:00..", "outside"},
		{"hours, paused before the end", "9 working hours", "2026-03-13T10:00", "2026-03-14T10:00..", "-"},
		{"hours, paused after the end", "9 working hours", "2026-03-13T10:00", "2026-03-17T10:00..", "outside"},
		{"paused while it moves on", "1 day", "2026-03-13T10:00", "2026-03-15T10:00..", "-"},
	})
}

// One working day from Monday 2 March ends with Tuesday, at 00:00 on the 4th, unless Tuesday does not count.
func TestLimitThatEndsAtMidnightCountsADayOnlyIfItIsNotPausedThen(t *testing.T) {
	c := newFortnight(t)
	oneDay := calendar.Limit{N: 1, Unit: calendar.WorkingDay, Ending: calendar.Ending{AtMidnight: true}}
	for _, tt := range []struct{ from, to, want string }{
		{"2026-03-03T16:00", "2026-03-03T18:00", "4 00:00"}, // over closing time
		{"2026-03-03T23:00", "2026-03-04T01:00", "5 00:00"}, // over midnight
	} {
		due, _, err := c.Due(oneDay, at("2026-03-02T10:00"), []calendar.Pause{{From: at(tt.from), To: at(tt.to)}})
		if got := outcome(due, err); got != tt.want {
			t.Errorf("Due() with a pause from %s to %s = %s, want %s", tt.from, tt.to, got, tt.want)
		}
		if got, want := c.DueDate(due), c.DateOf(due)-1; got != want {
			t.Errorf("DueDate(%s) = %s, want the day that ends then, %s", tt.want, got, want)
		}
	}
}

// 6 March is a Friday, and the 7th and the 14th are Saturdays. The calendar covers the 2nd to the 15th, so it has no
// open day after the 14th.
func TestLimitUntilADateEndsWithThatDayOrTheNextOpenOne(t *testing.T) {
	rolling, fixed := newFortnight(t), newFortnight(t, func(d *calendar.Data) { d.NoRollForward = true })
	for _, tt := range []struct {
		day                int
		ending             calendar.Ending
		ifRolling, ifFixed string
	}{
		{6, calendar.Ending{}, "6 17:00", "6 17:00"},
		{6, calendar.Ending{AtMidnight: true}, "7 00:00", "7 00:00"},
		{7, calendar.Ending{}, "9 17:00", "8 00:00"},
		{7, calendar.Ending{RollsForward: true}, "9 17:00", "9 17:00"},
		{14, calendar.Ending{}, "outside", "15 00:00"},
		{1, calendar.Ending{}, "outside", "outside"},
	} {
		for c, want := range map[*calendar.Calendar]string{rolling: tt.ifRolling, fixed: tt.ifFixed} {
			if got := outcome(c.EndOf(inMarch(tt.day), tt.ending)); got != want {
				t.Errorf("EndOf(%d March, %+v) with NoRollForward = %v is %s, want %s",
					tt.day, tt.ending, c == fixed, got, want)
			}
		}
	}
}

// The calendar covers 2 to 15 March. Plain days need no calendar: 3 days before the 20th end with the 17th, at 24:00.
func TestWorkingTimeIsCountedBackOnlyWithinTheCalendar(t *testing.T) {
	c := newFortnight(t)
	for _, tt := range []struct{ amount, due, want string }{
		{"2 working days", "2026-03-04T17:00", "2 17:00"},
		{"3 working days", "2026-03-04T17:00", "outside"},
		{"1 working day", "2026-03-17T17:00", "outside"},
		{"8 working hours", "2026-03-02T17:00", "2 09:00"},
		{"9 working hours", "2026-03-02T17:00", "outside"},
		{"1 working hour", "2026-03-17T17:00", "outside"},
		{"3 days", "2026-03-20T17:00", "18 00:00"},
	} {
		if got := outcome(c.BeforeDue(limit(t, tt.amount), at(tt.due))); got != tt.want {
			t.Errorf("BeforeDue(%s, %s) = %s, want %s", tt.amount, tt.due, got, tt.want)
		}
	}
}

func TestOpenDaysAreCountedOnlyWithinTheCalendar(t *testing.T) {
	c := newFortnight(t)
	for from, to := range map[string]string{
		"2026-02-27T10:00": "2026-03-03T10:00",
		"2026-03-13T10:00": "2026-03-16T10:00",
	} {
		if n, err := c.OpenDays(at(from), at(to)); !outside(err) {
			t.Errorf("OpenDays(%s, %s) = %d, %v; want a RangeError", from, to, n, err)
		}
	}
}

func TestReminderCannotBeSameDayOrHaveACutOff(t *testing.T) {
	c := newFortnight(t)
	for _, amount := range []string{"same day", "1 working day cut-off 15:00"} {
		if got := outcome(c.AfterDue(limit(t, amount), at("2026-03-04T17:00"), nil)); got != "refused" {
			t.Errorf("AfterDue(%s) = %s, want an InputError", amount, got)
		}
	}
}

// A cut-off is given in minutes after midnight.
func TestCutOffMustBeATimeOfDay(t *testing.T) {
	for cutOff, isValid := range map[int]bool{
		-60: false, calendar.CutOffMidnight: true, 24*60 - 1: true, 24 * 60: false,
	} {
		if err := (calendar.Limit{N: 1, Unit: calendar.Day, CutOff: cutOff}).Check(); refused(err) == isValid {
			t.Errorf("Check() of the cut-off %d = %v, want valid: %v", cutOff, err, isValid)
		}
	}
}

// Only 4, 6 and 8 March are the same in both calendars.
func TestChangedDaysAreThoseWithAnotherClosureOrExtraWorkingDay(t *testing.T) {
	morning, noon := calendar.Session{From: 9 * 60, To: 11 * 60}, calendar.Session{From: 11 * 60, To: 13 * 60}
	before := newFortnight(t, closed(3), closed(4), closed(5, morning), closed(6, morning), worked(7), worked(8))
	after := newFortnight(t, closed(2), closed(4), closed(5, noon), closed(6, morning), worked(8), worked(14))

	want := []calendar.Date{inMarch(2), inMarch(3), inMarch(5), inMarch(7), inMarch(14)}
	if got := calendar.ChangedDays(before, after); !slices.Equal(got, want) {
		t.Errorf("ChangedDays() = %v, want %v", got, want)
	}
}

// The shared calendar closes Tuesday 3 and Wednesday 4 March, and opens on Saturday 7 March.
func TestDistrictsOwnHolidaysReplaceOnlyProvisionalOnesAndThoseThatItHasFixed(t *testing.T) {
	for _, tt := range []struct {
		name        string
		provisional []int
		overrides   calendar.Overrides
		wantOpen    string
	}{
		{"not announced", []int{2026}, calendar.Overrides{}, "[7]"},
		{"announced", []int{2026}, calendar.Overrides{Announced: []int{2026}}, "[3 4]"},
		{"announced, but the shared ones are final", nil, calendar.Overrides{Announced: []int{2026}}, "[7]"},
		{"fixed", nil, calendar.Overrides{Fixed: []calendar.Date{inMarch(4), inMarch(7)}}, "[4]"},
		{"worked by both", nil, calendar.Overrides{Worked: fortnight(worked(7)).Worked}, "[7]"},
	} {
		isProvisional := func(d *calendar.Data) { d.Provisional = tt.provisional }
		own, err := newFortnight(t, closed(3), closed(4), worked(7), isProvisional).WithOverrides(tt.overrides)
		if err != nil {
			t.Fatalf("%s: %v", tt.name, err)
		}

		open := slices.DeleteFunc([]int{3, 4, 7}, func(day int) bool { return own.Hours(inMarch(day)) == nil })
		if got := fmt.Sprint(open); got != tt.wantOpen {
			t.Errorf("%s: the open days are %s, want %s", tt.name, got, tt.wantOpen)
		}
	}
}

// The office opens from 09:00 to 17:00. A change at 08:00 puts the clocks forward to opening time.
func TestClockChangesNeedAZoneAndMustBeTwoDaysApartAndOutsideOfficeHours(t *testing.T) {
	// changes puts the clocks forward by an hour at the first time, and back at the second.
	changes := func(zone string, times ...string) func(*calendar.Data) {
		return func(d *calendar.Data) {
			d.Zone = zone
			for i, local := range times {
				d.Changes = append(d.Changes, calendar.ClockChange{At: at(local), Offset: calendar.Offset(480 - 60*i)})
			}
		}
	}

	for name, tt := range map[string]struct {
		edit func(*calendar.Data)
		want string
	}{
		"two days apart":      {changes("Test/Zone", "2026-03-03T02:00", "2026-03-05T02:00"), ""},
		"less than two days":  {changes("Test/Zone", "2026-03-03T02:00", "2026-03-05T01:59"), "at least 48 hours"},
		"no zone":             {changes("", "2026-03-03T02:00"), "needs the name of its time zone"},
		"before opening time": {changes("Test/Zone", "2026-03-03T07:59"), ""},
		"up to opening time":  {changes("Test/Zone", "2026-03-03T08:00"), "during the office hours"},
		"at closing time":     {changes("Test/Zone", "2026-03-03T17:00"), "during the office hours"},
		"after closing time":  {changes("Test/Zone", "2026-03-03T17:01"), ""},
	} {
		_, err := calendar.New(fortnight(tt.edit))
		if (err == nil) != (tt.want == "") || (err != nil && !strings.Contains(err.Error(), tt.want)) {
			t.Errorf("%s: New() gives the error %v, want %q", name, err, tt.want)
		}
	}
}

func TestTwoSetsOfFormerOfficeHoursCannotEndOnTheSameDay(t *testing.T) {
	endingOn := func(first, second int) calendar.Data {
		d := fortnight()
		d.Earlier = []calendar.EarlierSessions{
			{Until: inMarch(first), Sessions: d.Sessions}, {Until: inMarch(second), Sessions: d.Sessions},
		}
		return d
	}

	if _, err := calendar.New(endingOn(3, 4)); err != nil {
		t.Errorf("hours until 3 and 4 March give the error %v, want none", err)
	}
	if _, err := calendar.New(endingOn(4, 4)); err == nil || !strings.Contains(err.Error(), "out of order") {
		t.Errorf("hours until 4 March, twice, give the error %v, want them out of order", err)
	}
}

func TestZonesAreEqualOnlyWithTheSameNameOffsetAndChanges(t *testing.T) {
	named := func(name, change string) calendar.Zone {
		return newFortnight(t, func(d *calendar.Data) {
			d.Zone, d.Changes = name, []calendar.ClockChange{{At: at(change), Offset: 480}}
		}).Zone()
	}
	zones := func() []calendar.Zone {
		return []calendar.Zone{
			calendar.Offset(420).Zone(), calendar.Offset(480).Zone(), named("Test/One", "2026-03-08T02:00"),
			named("Test/Two", "2026-03-08T02:00"), named("Test/One", "2026-03-07T02:00"),
		}
	}

	others := zones()
	for i, one := range zones() {
		for j, other := range others {
			if got := one.Equal(other); got != (i == j) {
				t.Errorf("zone %d (%s) equals zone %d (%s): %v", i, one, j, other, got)
			}
		}
	}
}

func TestZeroTimeMeansNeverWhenTimesAreCompared(t *testing.T) {
	const early, late = "2026-03-02T10:00", "2026-03-03T10:00"
	for _, tt := range []struct {
		a, b, earliest string
		isLater        bool
	}{
		{early, late, early, false},
		{late, early, early, true},
		{early, early, early, false},
		{"", early, early, true},
		{early, "", early, false},
		{"", "", "", false},
	} {
		if got := calendar.Earliest(at(tt.a), at(tt.b)); !got.Equal(at(tt.earliest)) {
			t.Errorf("Earliest(%q, %q) = %v, want %q", tt.a, tt.b, got, tt.earliest)
		}
		if got := calendar.IsLater(at(tt.a), at(tt.b)); got != tt.isLater {
			t.Errorf("IsLater(%q, %q) = %v, want %v", tt.a, tt.b, got, tt.isLater)
		}
	}
}

func TestOpenPauseAbsorbsLaterOnes(t *testing.T) {
	open := calendar.Pause{From: at("2026-03-02T10:00")}
	got := calendar.MergePauses([]calendar.Pause{{From: at("2026-03-03T10:00"), To: at("2026-03-04T10:00")}, open})
	if !slices.Equal(got, []calendar.Pause{open}) {
		t.Errorf("MergePauses() = %v, want only the open pause", got)
	}
}

func TestDurationIsShownInHoursAndMinutes(t *testing.T) {
	for d, want := range map[time.Duration]string{
		0:                               "0 h",
		29 * time.Second:                "under 1 min",
		30 * time.Second:                "1 min",
		59 * time.Minute:                "59 min",
		59*time.Minute + 30*time.Second: "1 h",
		38*time.Hour + 15*time.Minute:   "38 h 15 min",
	} {
		if got := calendar.DurationText(d).EN; got != want {
			t.Errorf("DurationText(%v) = %q, want %q", d, got, want)
		}
	}
}
