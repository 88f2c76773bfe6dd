package calendar_test

import (
	"reflect"
	"slices"
	"testing"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/i18n"
)

// See [outcome] for the notation of times.

// covering sets the first and last date of a calendar.
func covering(from, to calendar.Date) func(*calendar.Data) {
	return func(d *calendar.Data) { d.From, d.To = from, to }
}

func coveringYears(first, last int) func(*calendar.Data) {
	return covering(calendar.DateOf(first, time.January, 1), calendar.DateOf(last, time.December, 31))
}

func provisionalIn(years ...int) func(*calendar.Data) {
	return func(d *calendar.Data) { d.Provisional = years }
}

// oClock returns the period between two full hours.
func oClock(from, to int) calendar.Session { return calendar.Session{From: from * 60, To: to * 60} }

func TestDataListsClosuresAndWorkedDaysByDate(t *testing.T) {
	got := newFortnight(t, closed(4), closed(3), worked(14), worked(7)).Data()
	want := fortnight(closed(3), closed(4), worked(7), worked(14))
	if !reflect.DeepEqual(got, want) {
		t.Errorf("Data() =\n%+v, want\n%+v", got, want)
	}
}

func TestTimeMovesIntoOfficeHoursOnlyWithinTheCalendar(t *testing.T) {
	c := newFortnight(t)
	for _, tt := range []struct{ name, time, last, next string }{
		{"opening time", "2026-03-03T09:00", "3 09:00", "3 09:00"},
		{"closing time", "2026-03-03T17:00", "3 17:00", "3 17:00"},
		{"a Sunday", "2026-03-08T10:00", "6 17:00", "9 09:00"},
		{"before the calendar", "2026-03-01T10:00", "1 10:00", "1 10:00"},
		{"after the calendar", "2026-03-16T10:00", "16 10:00", "16 10:00"},
	} {
		last, next := outcome(c.LastOpen(at(tt.time)), nil), outcome(c.NextOpen(at(tt.time)), nil)
		if last != tt.last || next != tt.next {
			t.Errorf("%s: LastOpen() = %s and NextOpen() = %s, want %s and %s", tt.name, last, next, tt.last, tt.next)
		}
	}
}

func TestOpenDaysLeavesOutTheFirstDateAndCountsTheLast(t *testing.T) {
	c := newFortnight(t)
	for to, want := range map[string]int{"2026-03-05T16:00": 0, "2026-03-06T08:00": 1, "2026-03-10T10:00": 3} {
		if got, err := c.OpenDays(at("2026-03-05T10:00"), at(to)); err != nil || got != want {
			t.Errorf("OpenDays() from Thursday 5 March to %s = %d, %v; want %d", to, got, err, want)
		}
	}
}

// The office normally opens from 09:00 to 17:00. A closure without hours lasts all day.
func TestMergedClosureClosesTheHoursOfBothAndKeepsTheFirstTitle(t *testing.T) {
	type hours = []calendar.Session
	for _, tt := range []struct {
		name                string
		first, second, open hours
	}{
		{"the first is all day", nil, hours{oClock(9, 11)}, nil},
		{"the second is all day", hours{oClock(9, 11)}, nil, nil},
		{"overlapping", hours{oClock(10, 12)}, hours{oClock(9, 11)}, hours{oClock(12, 17)}},
	} {
		first := calendar.Closure{Hours: tt.first, Title: i18n.Verbatim("Flood")}
		merged := first.Merge(calendar.Closure{Hours: tt.second, Title: i18n.Verbatim("Festival")})
		open := newFortnight(t, closed(3, merged.Hours...)).Hours(inMarch(3))
		if !slices.Equal(open, tt.open) || merged.Title != first.Title {
			t.Errorf("%s: %q leaves %v open, want Flood to leave %v", tt.name, merged.Title.EN, open, tt.open)
		}
	}
}

func TestYearIsShownOnlyIfItIsCoveredInFull(t *testing.T) {
	for _, tt := range []struct {
		name    string
		dates   func(*calendar.Data)
		year    int
		isShown bool
	}{
		{"without 1 January", covering(calendar.DateOf(2026, 1, 2), calendar.DateOf(2026, 12, 31)), 2026, false},
		{"without 31 December", covering(calendar.DateOf(2026, 1, 1), calendar.DateOf(2026, 12, 30)), 2026, false},
		{"the whole year", coveringYears(2026, 2026), 2026, true},
	} {
		if _, err := newFortnight(t, tt.dates).Year(tt.year); outside(err) == tt.isShown {
			t.Errorf("%s: Year(%d) gives the error %v, want it shown: %v", tt.name, tt.year, err, tt.isShown)
		}
	}
}

// Thursday 5 March is closed, and Friday for two hours. Saturday is worked. Sunday is worked too, but in exchange for
// another Sunday, so it has no hours.
func TestYearMarksAndListsClosuresAndWorkedDays(t *testing.T) {
	workedSunday := func(d *calendar.Data) {
		d.Worked = append(d.Worked, calendar.WorkedDay{Date: inMarch(8), For: inMarch(15)})
	}
	c := newFortnight(t, coveringYears(2026, 2026), closed(5), closed(6, oClock(9, 11)), worked(7), workedSunday)
	year, err := c.Year(2026)
	if err != nil {
		t.Fatal(err)
	}

	march := year.Months[2]
	want := []calendar.YearDay{
		{Date: inMarch(4), Open: true},
		{Date: inMarch(5), Closed: true},
		{Date: inMarch(6), Open: true, Closed: true},
		{Date: inMarch(7), Open: true, Worked: true},
		{Date: inMarch(8)},
	}
	if got := march.Days[3:8]; march.Month != time.March || !slices.Equal(got, want) {
		t.Errorf("the 4th to 8th of %v are %+v, want in March %+v", march.Month, got, want)
	}
	if !reflect.DeepEqual(year.Closures, c.Data().Closures) || !reflect.DeepEqual(year.Worked, c.Data().Worked[:1]) {
		t.Errorf("2026 lists %v and %v, want both closures and only the worked Saturday", year.Closures, year.Worked)
	}
}

func TestYearSaysWhetherItsDaysOffAreProvisional(t *testing.T) {
	c := newFortnight(t, coveringYears(2026, 2027), provisionalIn(2027))
	for number, want := range map[int]bool{2026: false, 2027: true} {
		if year, err := c.Year(number); err != nil || year.Provisional != want {
			t.Errorf("Year(%d) is provisional: %v, error %v; want %v", number, year.Provisional, err, want)
		}
	}
}
