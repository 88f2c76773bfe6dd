package calendar_test

import (
	"strings"
	"testing"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/i18n"
)

// See [row] for the notation of examples.

// datedLines returns the lines of the English proof that explain dates, without their indentation and the year.
func datedLines(t *testing.T, c *calendar.Calendar, r row) (lines string) {
	t.Helper()
	q := r.question(t)
	q.Running = true
	for line := range strings.Lines(proofOf(t, c, q).Text(i18n.EN)) {
		if dated, ok := strings.CutPrefix(line, "  "); ok {
			lines += "\n" + strings.ReplaceAll(strings.TrimSpace(dated), " 2026", "")
		}
	}
	return lines
}

// The office closes for parts of Friday 13 March, and works on Saturday 14 March.
func TestProofSaysHowEachDateWasTreated(t *testing.T) {
	c := newFortnight(t, coveringYears(2026, 2026), func(d *calendar.Data) {
		d.Closures = []calendar.Closure{{
			Date: inMarch(13), Hours: []calendar.Session{oClock(9, 10), oClock(15, 17)},
			Title: i18n.Verbatim("Power cut"), Basis: []string{"Notice 1"},
		}}
		d.Worked = []calendar.WorkedDay{
			{Date: inMarch(14), For: inMarch(13), Title: i18n.Verbatim("Catching up"), Basis: []string{"Notice 2"}},
		}
	})

	for _, tt := range []struct{ name, limit, start, pauses, want string }{
		{"days with unusual hours", "2 working days", "2026-03-12T10:00", "", `
			Thu 12 Mar  start day, not counted
			Fri 13 Mar  day 1  10:00-15:00; closed 09:00-10:00, 15:00-17:00: Power cut (Notice 1)
			Sat 14 Mar  day 2  09:00-17:00: Catching up (Notice 2)`},
		{"hours on such days", "2 working hours", "2026-03-13T14:00", "", `
			Fri 13 Mar  counted 1:00 hours  14:00-15:00; closed 09:00-10:00, 15:00-17:00: Power cut (Notice 1)
			Sat 14 Mar  counted 1:00 hours  09:00-10:00: Catching up (Notice 2)`},
		{"a month that ends on a Saturday", "1 month", "2026-03-04T10:00", "", `
			Wed 04 Mar  start day, not counted
			Thu 05 Mar - Sat 04 Apr  31 days, up to day 31
			Sun 05 Apr - Mon 06 Apr  moved to the next working day
			the count ends on Sat 04 Apr, a day off: moved to the next working day`},
		{"still paused", "5 working days", "2026-03-02T10:00", "2026-03-04T10:00..", `
			Mon 02 Mar  start day, not counted
			Tue 03 Mar  day 1  09:00-17:00
			Wed 04 Mar  paused, not counted`},
		{"paused between closing times", "1 working day", "2026-03-02T10:00", "2026-03-03T17:00..2026-03-04T17:00", `
			Mon 02 Mar  start day, not counted
			Tue 03 Mar  paused, not counted
			Wed 04 Mar  day 1  09:00-17:00`},
		{"hours from closing time", "9 working hours", "2026-03-02T17:00", "", `
			Tue 03 Mar  counted 8:00 hours  09:00-17:00
			Wed 04 Mar  counted 1:00 hours  09:00-10:00`},
		{"hours that start paused", "1 working hour", "2026-03-02T10:00", "2026-03-02T10:00..2026-03-04T10:00", `
			Mon 02 Mar - Tue 03 Mar  paused, not counted
			Wed 04 Mar  counted 1:00 hours  10:00-11:00`},
		{"paused from opening time", "2 working hours", "2026-03-02T16:00", "2026-03-03T09:00..2026-03-03T10:00", `
			Mon 02 Mar  counted 1:00 hours  16:00-17:00
			Tue 03 Mar  counted 1:00 hours  10:00-11:00`},
		{"hours paused from midnight", "9 working hours", "2026-03-02T10:00", "2026-03-03T00:00..", `
			Mon 02 Mar  counted 7:00 hours  10:00-17:00`},
	} {
		got := datedLines(t, c, row{limit: tt.limit, start: tt.start, pauses: tt.pauses})
		if want := strings.ReplaceAll(tt.want, "\t", ""); got != want {
			t.Errorf("%s: the proof says%s\nwant%s", tt.name, got, want)
		}
	}
}
