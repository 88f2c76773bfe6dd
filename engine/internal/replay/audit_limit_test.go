package replay

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/configlog"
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
	cal := calendarWithout([]*calendarChange{
		{before: open("mon-fri"), after: open("mon-thu")},
		{before: open("mon-thu"), after: open("tue-sat")},
	})
	if saturday := calendar.DateOf(2026, 3, 7); cal.Hours(saturday) == nil {
		t.Errorf("Saturday does not count: %s", cal.JSON())
	}
}

func TestChangedDatesAreTheFormerWorkingDaysThatBothCalendarsCover(t *testing.T) {
	type data = *calendar.Data
	before := marchCalendar(t, func(d data) { d.From, d.To = marchDate(12), marchDate(16) }) // Thursday to Monday
	all := []calendar.Date{marchDate(12), marchDate(13), marchDate(16)}

	for name, c := range map[string]struct {
		after *calendar.Calendar
		want  []calendar.Date
	}{
		"more days":              {marchCalendar(t, nil), nil},
		"a later beginning":      {marchCalendar(t, func(d data) { d.From = marchDate(16) }), nil},
		"the last day is closed": {marchCalendar(t, nil, 16), all[2:]},
		"another offset":         {marchCalendar(t, func(d data) { d.Offset = 8 * 60 }), all},
		"another zone":           {marchCalendar(t, func(d data) { d.Zone = "Asia/Bangkok" }), all},
		"no rolling forward":     {marchCalendar(t, func(d data) { d.NoRollForward = true }), all},
	} {
		if got := changedDates(before, c.after); !slices.Equal(got, c.want) {
			t.Errorf("%s: the changed dates are %v, want %v", name, got, c.want)
		}
	}
}

func TestFirstCalendarIsComparedWithItsSharedCalendarOrElseInVietNamWithTheNationalOne(t *testing.T) {
	named := func(name string, offset calendar.Offset) *calendar.Calendar {
		return marchCalendar(t, func(d *calendar.Data) { d.Name, d.Offset = name, offset })
	}
	a := &audit{Source: &handmadeSource{calendars: map[string]*calendar.Calendar{
		"vietnam": named("vietnam", calendar.Vietnam), "delta": named("delta", calendar.Vietnam),
	}}}

	for want, first := range map[string]*calendar.Calendar{
		"delta":       named("delta+ward", calendar.Vietnam),
		"vietnam":     named("own+ward", calendar.Vietnam),
		"abroad+ward": named("abroad+ward", 60),
	} {
		if got := a.referenceCalendar(first).Name(); got != want {
			t.Errorf("%s is compared with %s, want %s", first.Name(), got, want)
		}
	}
}

func TestNewOfficeHoursAreReportedOnlyIfTheyApplyToADayThatHadBegun(t *testing.T) {
	usual := marchCalendar(t, nil)
	morningsFrom := func(day int, closed ...int) *calendar.Calendar {
		mornings := func(d *calendar.Data) { d.Sessions[0].Hours = d.Sessions[0].Hours[:1] }
		cal, err := configlog.HoursChange{From: marchDate(day)}.Apply(usual, marchCalendar(t, mornings, closed...))
		if err != nil {
			t.Fatal(err)
		}
		return cal
	}
	withSaturdays := func(d *calendar.Data) { d.Sessions[0].Days, _ = calendar.ParseWeekdays("mon-sat") }
	noRollForward := func(d *calendar.Data) { d.NoRollForward = true }
	morning := marchHour(12, 9)

	for name, c := range map[string]struct {
		cal      *calendar.Calendar
		recorded time.Time
		isFirst  bool
		wantFrom string
	}{
		"from a past day":                 {morningsFrom(10), morning, false, "10/03/2026"},
		"from today":                      {morningsFrom(12), morning, false, "12/03/2026"},
		"from today, at midnight":         {morningsFrom(12), marchHour(12, 0), false, ""},
		"from tomorrow":                   {morningsFrom(13), morning, false, ""},
		"from tomorrow, with a closure":   {morningsFrom(13, 10), morning, false, ""},
		"more days a week, and a closure": {marchCalendar(t, withSaturdays, 10), morning, false, ""},
		"the same hours":                  {marchCalendar(t, noRollForward), morning, false, ""},
		"the district's first calendar":   {morningsFrom(10), morning, true, ""},
	} {
		ca := sketchCase(t)
		ca.Source = &handmadeSource{calendars: map[string]*calendar.Calendar{"own": usual}}
		records := []configlog.Record{calendarByChi(marchHour(2, 8), usual), calendarByChi(c.recorded, c.cal)}
		if c.isFirst {
			records = records[1:]
		}
		sketchConfigLog(t, ca, records...)
		ca.reportBackdatedHours()

		var got string
		for _, found := range ca.verdict.Findings {
			_, got, _ = strings.Cut(found.Message.EN, "changed the office hours retroactively, from ")
		}
		if got != c.wantFrom {
			t.Errorf("%s: the hours are reported as backdated to %q, want %q", name, got, c.wantFrom)
		}
	}
}
