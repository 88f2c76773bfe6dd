package calendar_test

import (
	"testing"
	"time"

	"github.com/motcua/motcua/engine/calendar"
)

// See [row] for the notation of examples.

func TestCalendarCountsUpToItsVeryEnd(t *testing.T) {
	check(t, newFortnight(t), []row{
		{"the last working minute", "7 working hours", "2026-03-13T10:00", "", "2026-03-13T17:00"},
		{"days, paused just at the end", "2 working days", "2026-03-12T10:00", "2026-03-16T00:00..", "-"},
		{"hours, paused just at the end", "9 working hours", "2026-03-13T10:00", "2026-03-16T00:00..", "-"},
		{"resumed before the end", "1 day", "2026-03-13T10:00", "2026-03-13T11:00..2026-03-13T12:00", "outside"},
	})
	check(t, newFortnight(t, covering(inMarch(2), inMarch(9))), []row{
		{"moved on to the last date", "1 day", "2026-03-06T10:00", "", "2026-03-10T00:00"},
		{"started on the last date", "1 working hour", "2026-03-09T10:00", "", "2026-03-09T11:00"},
	})
}

func TestCountedTimesLieBetweenTheYears1And9999(t *testing.T) {
	c, aMinute, aDay := newFortnight(t), limit(t, "1 minute"), limit(t, "1 day")
	first, last := at("0001-01-02T00:00Z"), at("9999-12-31T23:59:59.999999Z")
	due := func(start time.Time) (time.Time, error) {
		end, _, err := c.Due(aMinute, start, nil)
		return end, err
	}
	expires := func(start time.Time) (time.Time, error) {
		answer, err := c.Answer(calendar.Question{Limit: aMinute, Start: start})
		return answer.Expires, err
	}
	warning := func(due time.Time) (time.Time, error) { return c.BeforeDue(aMinute, due) }
	afterDays := func(n int64) func(time.Time) (time.Time, error) {
		return func(start time.Time) (time.Time, error) { return c.AtCount(aDay, n, start, nil) }
	}

	for _, tt := range []struct {
		name       string
		count      func(time.Time) (time.Time, error)
		from, want time.Time // want is zero for a RangeError
	}{
		{"due at the last instant", due, last.Add(-time.Minute), last},
		{"due a tick later", due, last.Add(-time.Minute + calendar.Tick), time.Time{}},
		{"expires at the last instant", expires, last.Add(-time.Minute - calendar.Tick), last},
		{"expires a tick later", expires, last.Add(-time.Minute), time.Time{}},
		{"warned at the first instant", warning, first.Add(time.Minute), first},
		{"warned a tick earlier", warning, first.Add(time.Minute - calendar.Tick), time.Time{}},
		{"the end of the last day", afterDays(1), at("9999-12-30T10:00"), at("9999-12-31T17:00Z")},
		{"so many days that they overflow", afterDays(150_000_000), at("2026-03-02T10:00"), time.Time{}},
	} {
		if got, err := tt.count(tt.from); !got.Equal(tt.want) || outside(err) != tt.want.IsZero() {
			t.Errorf("%s: got %v, %v; want %v", tt.name, got, err, tt.want)
		}
	}
}

// Only the days off of 2026 are provisional.
func TestWorkingDaysAreProvisionalOnlyIfADayAfterTheStartIs(t *testing.T) {
	c := newFortnight(t, coveringYears(2025, 2027), provisionalIn(2026))
	for _, tt := range []struct {
		name, start, pauses string
		want                bool
	}{
		{"due on the day before the year", "2025-12-30T10:00", "", false},
		{"due on its first day", "2025-12-31T10:00", "", true},
		{"due on its last day", "2026-12-30T10:00", "", true},
		{"started on its last day", "2026-12-31T10:00", "", false},
		{"paused on its last day", "2026-12-30T10:00", "2026-12-31T10:00..", true},
		{"started on its last day, and paused", "2026-12-31T10:00", "2027-01-01T10:00..", false},
	} {
		answer, err := c.Answer(row{limit: "1 working day", start: tt.start, pauses: tt.pauses}.question(t))
		if err != nil || answer.Provisional != tt.want {
			t.Errorf("%s: Answer() = %+v, %v; want provisional: %v", tt.name, answer, err, tt.want)
		}
	}
}
