package calendar_test

import (
	"testing"
	"time"

	"github.com/motcua/motcua/engine/calendar"
)

func TestParseDateAcceptsOnlyDatesThatExistInTheStandardForm(t *testing.T) {
	for text, isValid := range map[string]bool{
		"2026-11-01": true, "2026-11-30": true, "2026-11-00": false, "2026-11-31": false,
		"2024-02-29": true, "2000-02-29": true, "2026-02-29": false, "2100-02-29": false,
		"2026/11-24": false, "2026-11/24": false, "+026-11-24": false, "2O26-11-24": false,
	} {
		if date, ok := calendar.ParseDate(text); ok != isValid || (ok && date.String() != text) {
			t.Errorf("ParseDate(%q) = %v, %v; want valid: %v", text, date, ok, isValid)
		}
	}
}

// ParseInstant also refuses the very start of the year 1, because that is the zero time.
func TestParseMicrosAlsoAcceptsTimesOutsideTheYears1To9999(t *testing.T) {
	startOf := func(year int) int64 { return time.Date(year, 1, 1, 0, 0, 0, 0, time.UTC).UnixMicro() }
	for _, tt := range []struct {
		text                string
		micros              int64
		isMicros, isInstant bool
	}{
		{"1970-01-01T07:00:01", startOf(1970) + time.Second.Microseconds(), true, true}, // at UTC+7
		{"0001-01-01T00:00Z", startOf(1), true, false},
		{"9999-12-31T23:59:59.999999Z", startOf(10000) - 1, true, true},
		{"9999-12-31T23:00-01:00", startOf(10000), true, false},
		{"2026-03-02T08:30:ss", 0, false, false},
	} {
		if got, ok := calendar.ParseMicros(tt.text, calendar.Vietnam.Zone()); got != tt.micros || ok != tt.isMicros {
			t.Errorf("ParseMicros(%q) = %d, %v; want %d, %v", tt.text, got, ok, tt.micros, tt.isMicros)
		}
		if got, ok := calendar.ParseInstant(tt.text, calendar.Vietnam.Zone()); ok != tt.isInstant {
			t.Errorf("ParseInstant(%q) = %v, %v; want valid: %v", tt.text, got, ok, tt.isInstant)
		}
	}
}
