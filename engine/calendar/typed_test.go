package calendar_test

import (
	"testing"
	"time"

	"github.com/motcua/motcua/engine/calendar"
)

func TestParseTypedInstantAcceptsCommonFormatsAndRejectsInvalid(t *testing.T) {
	for typed, want := range map[string]string{
		"2026-03-09T08:05": "2026-03-09 08:05", "9.3.26 8:05": "2026-03-09 08:05", "8h05 09/03/2026": "2026-03-09 08:05",
		"2026/3/9, 14h": "2026-03-09 14:00", "31-12-99 23:59:00": "1999-12-31 23:59", "2026-03-09T01:05:00Z": "2026-03-09 08:05",
		"3/13/26 8:05": "", "29/2/26 8:05": "", "9/3/202 8:05": "", "9/3/26 25:00": "", "9/3/26": "", "": "",
	} {
		got := ""
		if at, ok := calendar.ParseTypedInstant(typed, calendar.Vietnam.Zone()); ok {
			got = calendar.Vietnam.Local(at).Format("2006-01-02 15:04")
		}
		if got != want {
			t.Errorf("%q is read as %q, want %q", typed, got, want)
		}
	}
}

func TestZoneFormatsAndParsesDatesInConfiguredDayMonthYearOrder(t *testing.T) {
	april := calendar.DateOf(2026, time.April, 7)
	formats := map[calendar.DateOrder]string{
		calendar.DayFirst:   "07/04/2026",
		calendar.MonthFirst: "04/07/2026",
		calendar.YearFirst:  "2026-04-07",
	}
	for order, want := range formats {
		z := (&calendar.Data{Offset: -300, Dates: order}).LocalZone()
		evening := z.At(april, 22*60) // the next day in UTC
		read, _ := z.ParseDate(want)
		standard, _ := z.ParseDate("2026-04-07")
		at, _ := calendar.ParseTypedInstant(want+" 22:00", z)
		if z.FormatDate(april) != want || z.Format(evening, "{date} 15:04") != want+" 22:00" || read != april || standard != april || !at.Equal(evening) {
			t.Errorf("%s is written %s, and read as %s and %s", want, z.FormatDate(april), read, at)
		}
	}
	if d, ok := (&calendar.Data{Dates: calendar.YearFirst}).LocalZone().ParseDate("07/04/26"); ok {
		t.Errorf("a date in doubt is read as %s", d)
	}
}
