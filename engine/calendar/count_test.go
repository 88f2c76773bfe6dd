package calendar_test

import "testing"

// See [row] for the notation of examples.

// The first calendar ends with Sunday 15 March, at 00:00 on the 16th. The second ends with Monday 9 March.
func TestCalendarCountsUpToItsVeryEnd(t *testing.T) {
	check(t, newFortnight(t), []row{
		{"the last working minute", "7 working hours", "2026-03-13T10:00", "", "2026-03-13T17:00"},
		{"days, paused just at the end", "2 working days", "2026-03-12T10:00", "2026-03-16T00:00..", "-"},
		{"hours, paused just at the end", "9 working hours", "2026-03-13T10:00", "2026-03-16T00:00..", "-"},
	})
	check(t, newFortnight(t, covering(inMarch(2), inMarch(9))), []row{
		{"moved on to the last date", "1 day", "2026-03-06T10:00", "", "2026-03-10T00:00"},
		{"started on the last date", "1 working hour", "2026-03-09T10:00", "", "2026-03-09T11:00"},
	})
}

func TestDueTimeAfterTheYear9999IsOutOfRange(t *testing.T) {
	c, aMinute := newFortnight(t), limit(t, "1 minute")
	if due, _, err := c.Due(aMinute, at("9999-12-31T23:58Z"), nil); err != nil || !due.Equal(at("9999-12-31T23:59Z")) {
		t.Errorf("a minute from 23:58 on the last day is due at %v, %v; want 23:59", due, err)
	}
	if due, _, err := c.Due(aMinute, at("9999-12-31T23:59Z"), nil); !outside(err) {
		t.Errorf("a minute from 23:59 on the last day is due at %v, %v; want a RangeError", due, err)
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
