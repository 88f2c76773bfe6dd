package calendar_test

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/source"
	"github.com/motcua/motcua/engine/i18n"
)

// See [row] for the notation of examples.

// zoned returns a calendar of weekdays from nine to five, as read back from a configuration log.
func zoned(t *testing.T, zone string, rollForward bool) *calendar.Calendar {
	t.Helper()
	c, err := source.Calendar("office.yaml", fmt.Appendf(nil, `{language: 1, calendar: office, edition: "1", title: Office, zone: %s,
  roll_forward: %v, from: "2025-10-01", to: "2036-03-01", sessions: [{days: mon-fri, hours: ["09:00-17:00"]}]}`, zone, rollForward))
	if err == nil {
		c, err = new(calendar.Pool).Read(c.JSON())
	}
	if err != nil {
		t.Fatal(err)
	}
	return c
}

const quarter = 15 * time.Minute

// watchClock computes a due time independently of the calendar, by reading the local time from Go's zone database every
// quarter of an hour. It never converts a local time into an instant.
func watchClock(zone *time.Location, rollForward bool, q calendar.Question) time.Time {
	first, left := dateOnly(q.Start.In(zone)), q.Limit.N
	if q.Limit.Unit == calendar.Month { // to the same day of the next month, or its last
		days := func(d time.Time) int64 { return int64(d.Sub(first) / (24 * time.Hour)) }
		left = min(days(first.AddDate(0, 1, 0)), days(first.AddDate(0, 2, -first.Day())))
	}
	runs := func(at time.Time) bool { return at.Before(q.Pauses[0].From) || !at.Before(q.Pauses[0].To) }
	for from := q.Start.In(zone); ; from = from.Add(quarter) {
		to := from.Add(quarter)
		isWeekday, isLater := from.Weekday()%6 != 0, dateOnly(from).After(first)
		switch q.Limit.Unit {
		case calendar.Minute, calendar.WorkingMinute:
			if runs(from) && (q.Limit.Unit == calendar.Minute || isWeekday && 9 <= from.Hour() && from.Hour() < 17) {
				left -= 15
			}
		case calendar.WorkingDay:
			if isLater && isWeekday && from.Hour() == 16 && to.Hour() == 17 && runs(to) {
				left--
			}
		default:
			if isLater && from.Day() != to.Day() && runs(to) && (left > 1 || isWeekday || !rollForward) {
				left--
			}
		}
		if left == 0 {
			return to
		}
	}
}

// questionsAtChanges asks about the days around each clock change of ten years. Half of the
// instants lie within two hours of the change.
func questionsAtChanges(zone *time.Location) (all []calendar.Question) {
	dice := rand.New(rand.NewPCG(1, 2))
	for at := time.Date(2026, 1, 1, 0, 0, 0, 0, zone); at.Year() < 2036; at = at.Add(time.Hour) {
		_, before := at.Add(-time.Hour).Zone()
		if _, after := at.Zone(); after == before {
			continue
		}
		near := func() time.Time {
			reach := []int{8, 3 * 96}[dice.IntN(2)]
			return at.Add(time.Duration(dice.IntN(2*reach)-reach) * quarter).UTC()
		}
		for range 25 {
			q := calendar.Question{Start: near(), Running: true, Pauses: []calendar.Pause{{From: near()}}, Limit: []calendar.Limit{
				{N: 1 + dice.Int64N(3), Unit: calendar.Day}, {N: 1 + dice.Int64N(3), Unit: calendar.WorkingDay},
				{N: 15 + 15*dice.Int64N(200), Unit: calendar.Minute}, {N: 15 + 15*dice.Int64N(64), Unit: calendar.WorkingMinute},
			}[dice.IntN(4)]}
			q.Pauses[0].To = calendar.Later(q.Pauses[0].From, near())
			all = append(all, q)
		}
		all = append(all, calendar.Question{Start: near().AddDate(0, -1, 0), Limit: calendar.Limit{N: 1, Unit: calendar.Month},
			Running: true, Pauses: []calendar.Pause{{From: at, To: at}}})
	}
	return all
}

// firstDisagreement compares due times, local dates and the sums of proofs with the zone database, and describes the
// first difference.
func firstDisagreement(c *calendar.Calendar, zone *time.Location, rollForward bool, questions []calendar.Question) string {
	for _, q := range questions {
		want := watchClock(zone, rollForward, q)
		p, err := c.Proof(q)
		if err != nil || !p.Due.Equal(want) {
			return fmt.Sprintf("%v from %v, paused %v: due %v, %v; want %v", q.Limit, q.Start.In(zone), q.Pauses, p.Due, err, want)
		}
		var counted int64
		for _, s := range p.Runs[0].Steps {
			counted += s.Days + s.Microseconds/60e6
		}
		if q.Limit.Unit != calendar.Month && counted != q.Limit.N {
			return fmt.Sprintf("the proof counts %d:\n%s", counted, p.Text(i18n.EN))
		}
		if got, want := c.Local(q.Start).Format(time.RFC3339), q.Start.In(zone).Format(time.RFC3339); got != want || c.DateOf(q.Start).String() != want[:10] {
			return fmt.Sprintf("%s is shown as %s, on %s", want, got, c.DateOf(q.Start))
		}
	}
	return ""
}

// Lord Howe changes by half an hour. The clocks of the last three change at midnight, or to it.
func TestDueDatesAroundDaylightSavingChangesMatchTimeZoneDatabase(t *testing.T) {
	for _, name := range []string{"Europe/London", "Australia/Sydney", "Australia/Lord_Howe", "America/Santiago", "America/Havana", "America/Nuuk"} {
		zone, err := time.LoadLocation(name)
		if err != nil {
			t.Fatal(err)
		}
		questions := questionsAtChanges(zone)
		if len(questions) != 20*26 {
			t.Errorf("%s: %d questions", name, len(questions))
		}
		for _, rollForward := range []bool{false, true} {
			if diff := firstDisagreement(zoned(t, name, rollForward), zone, rollForward, questions); diff != "" {
				t.Errorf("%s, rolling forward %v: %s", name, rollForward, diff)
			}
		}
		for bug, plant := range map[string]func(*calendar.Data){
			"no summer time":          func(d *calendar.Data) { d.Changes = nil },
			"one change an hour late": func(d *calendar.Data) { d.Changes[2].At = d.Changes[2].At.Add(time.Hour) },
			"rolling forward":         func(d *calendar.Data) { d.NoRollForward = false },
		} {
			d := zoned(t, name, false).Data()
			if plant(&d); firstDisagreement(must(t, d), zone, false, questions) == "" {
				t.Errorf("%s: %s goes unnoticed", name, bug)
			}
		}
	}
}

func TestParseTypedInstantRejectsTimeSkippedByDSTAndPicksFirstOfRepeatedTimes(t *testing.T) {
	london := shipped(t, "england").Zone()
	for typed, want := range map[string]string{
		"2026-06-09 00:30":       "2026-06-08T23:30:00Z",
		"2026-03-29 00:59":       "2026-03-29T00:59:00Z",
		"2026-03-29 02:00":       "2026-03-29T01:00:00Z",
		"2026-03-29 01:30Z":      "2026-03-29T01:30:00Z",
		"2026-10-25 01:30":       "2026-10-25T00:30:00Z", // repeated
		"2026-10-25 01:30+00:00": "2026-10-25T01:30:00Z",
		"25/10/2026 2:00":        "2026-10-25T02:00:00Z",
	} {
		if got, _ := calendar.ParseTypedInstant(typed, london); got.Format(time.RFC3339) != want {
			t.Errorf("%s: %v, want %s", typed, got, want)
		}
	}
	for _, skipped := range []string{"2026-03-29T01:00", "29/3/2026 1:30", "2026-03-29 01:59:59"} {
		if got, ok := calendar.ParseTypedInstant(skipped, london); ok || calendar.CheckSkipped(skipped, london) == nil {
			t.Errorf("%s is read as %v", skipped, got)
		}
	}
}

func TestEnglandDueDatesRespectBankHolidaysAndSummerTime(t *testing.T) {
	c := shipped(t, "england")
	for _, x := range [][3]string{
		{"5 working days", "2026-06-08T10:00", "Due: Mon 15 Jun 2026 17:00\n"},
		{"5 working days", "2026-06-09T00:30", "Due: Tue 16 Jun 2026 17:00\n"},
		{"8 weeks", "2026-10-30T10:00", "Due: Fri 25 Dec 2026 24:00\n"},
		{"2 working days", "2026-12-24T10:00", "Due: Wed 30 Dec 2026 17:00\n"},
		{"24 hours", "2026-10-24T12:00", "counted 24:00 hours  2026-10-24 12:00-2026-10-25 11:00\n"},
	} {
		start, _ := calendar.ParseInstant(x[1], c.Zone())
		p, err := c.Proof(calendar.Question{Limit: limit(t, x[0]), Start: start})
		if text := p.Text(i18n.EN); err != nil || !strings.Contains(text, x[2]) || strings.Contains(text, "Source") {
			t.Errorf("%v\n%swant %s", err, text, x[2])
		}
	}
	if due, err := c.CloseOf(2026, time.May, 25); err != nil || !due.Equal(time.Date(2026, 5, 25, 23, 0, 0, 0, time.UTC)) {
		t.Errorf("until a bank holiday: %v, %v", due, err)
	}
	sunday := time.Date(2026, 10, 25, 12, 0, 0, 0, time.UTC)
	if at, err := c.BeforeDue(limit(t, "24 hours"), sunday); err != nil || sunday.Sub(at) != 24*time.Hour {
		t.Errorf("24 hours before: %v, %v", at, err)
	}
	if _, _, err := c.Due(limit(t, "8 weeks"), c.Midnight(c.Data().To), nil); !outside(err) {
		t.Errorf("past the end: %v", err)
	}
}

// clocksChange changes a calendar's offset from UTC+7 to the given number of hours, at a time that is written in UTC+7.
func clocksChange(when string, hours calendar.Offset) func(*calendar.Data) {
	return func(d *calendar.Data) {
		d.Zone = "Test/Zone"
		d.Changes = append(d.Changes, calendar.ClockChange{At: at(when), Offset: hours * 60})
	}
}

// The text of a named zone does not include its offsets, so the zone that is read from it has the offset 0.
func TestZoneIsReadBackAsItsOffsetOrOnlyItsName(t *testing.T) {
	for _, tt := range []struct {
		text      string
		offset    calendar.Offset
		isVietnam bool
	}{
		{"+07:00", 420, true},
		{"-03:30", -210, false},
		{"Asia/Ho_Chi_Minh", 0, true},
		{"Asia/Saigon", 0, true},
		{"Asia/Bangkok", 0, false},
	} {
		var z calendar.Zone
		err := z.UnmarshalText([]byte(tt.text))
		offset := z.OffsetAt(at("2026-03-02T10:00"))
		if err != nil || z.String() != tt.text || offset != tt.offset || z.IsVietnam() != tt.isVietnam {
			t.Errorf("got %s at %s, in Viet Nam: %v, error %v; want %+v", z, offset, z.IsVietnam(), err, tt)
		}
	}
}

// The limit ends with Tuesday 3 March. At that midnight, the clocks jump to 01:00, and the timer is paused.
func TestPauseAtAJumpOfTheClocksOverMidnightIncludesThatMidnight(t *testing.T) {
	check(t, newFortnight(t, clocksChange("2026-03-04T00:00", 8)), []row{
		{"paused as the last day ends", "1 day", "2026-03-02T10:00", "2026-03-04T00:00..", "-"},
	})
}

// The office is open from 00:00 to 01:00. On Wednesday 4 March, the clocks jump from 02:00 to 03:00.
func TestJumpOfTheClocksAfterMidnightLeavesTheOfficeHoursOfThatNightAndTheNext(t *testing.T) {
	atNight := func(d *calendar.Data) { d.Sessions = sessions(t, "mon-fri 00:00-01:00") }
	c := newFortnight(t, atNight, clocksChange("2026-03-04T02:00", 8))
	for _, tt := range []struct {
		name, from, to string
		want           time.Duration
	}{
		{"until the jump at 02:00", "2026-03-04T00:00", "2026-03-04T02:00", time.Hour},
		{"in the next night", "2026-03-05T00:00+08:00", "2026-03-05T00:30+08:00", 30 * time.Minute},
	} {
		if got := c.Between(at(tt.from), at(tt.to)); got != tt.want {
			t.Errorf("%s: Between() = %v, want %v", tt.name, got, tt.want)
		}
	}
}

// An offset must be less than 24 hours. A change at 00:00 on 7 March falls on the closing time of Friday the 6th.
func TestRefusalOfAClockChangeSaysWhichChangeOrDateIsWrong(t *testing.T) {
	untilMidnight := func(d *calendar.Data) { d.Sessions = sessions(t, "mon-fri 16:00-24:00") }
	for want, d := range map[string]calendar.Data{
		"number 1 has an invalid UTC offset":     fortnight(clocksChange("2026-03-07T02:00", 24)),
		"office hours 16:00-24:00 on 2026-03-06": fortnight(untilMidnight, clocksChange("2026-03-07T00:00", 8)),
	} {
		if _, err := calendar.New(d); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("New() gives the error %v, want %q", err, want)
		}
	}
}
