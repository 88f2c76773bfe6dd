package calendar

import (
	"fmt"
	"strings"
	"time"
)

// Date is a day of the proleptic Gregorian calendar, stored as the number of days since 1970-01-01. It has no time
// zone: a [Calendar] determines when the day begins and ends.
type Date int32

// DateOf returns the date of a year, month and day. Like time.Date, it normalises values
// that are out of range.
func DateOf(year int, month time.Month, day int) Date {
	return Date(floorDiv(time.Date(year, month, day, 0, 0, 0, 0, time.UTC).Unix(), 86400))
}

// ParseDate parses a date such as "2026-11-24". It returns false for any other form, and for a date that does not
// exist.
func ParseDate(s string) (Date, bool) {
	if len(s) != len("2026-11-24") || s[4] != '-' || s[7] != '-' {
		return 0, false
	}

	year, isYear := parseDigits(s[:4])
	month, isMonth := parseDigits(s[5:7])
	day, isDay := parseDigits(s[8:])
	if !isYear || !isMonth || !isDay {
		return 0, false
	}
	if month < 1 || month > 12 || day < 1 {
		return 0, false
	}

	days := daysOf(int64(year), int64(month), int64(day))
	// Detect a day past the end of the month, such as 30 February, by converting back. Days up to 28 need no check,
	// because every month has them.
	if day > 28 {
		_, _, actual := civil(days)
		return Date(days), actual == day
	}
	return Date(days), true
}

// Constants for the date conversions civil and daysOf. An era is the 400 years after which the Gregorian calendar
// repeats.
const (
	daysPerEra     = 146097
	daysBefore1970 = 719468 // the number of days from 0000-03-01 to 1970-01-01
)

// parseDigits parses s as a decimal number. It returns false if s is empty or contains anything but ASCII digits, such
// as a sign. It does not check for overflow.
func parseDigits(s string) (n int, ok bool) {
	for i := range len(s) {
		if s[i] < '0' || s[i] > '9' {
			return 0, false
		}
		n = n*10 + int(s[i]-'0')
	}
	return n, s != ""
}

// Civil returns the year, month and day.
func (d Date) Civil() (int, time.Month, int) { return civil(int64(d)) }

// Year returns the year.
func (d Date) Year() int {
	y, _, _ := civil(int64(d))
	return y
}

// Weekday returns the day of the week.
func (d Date) Weekday() time.Weekday {
	return time.Weekday(floorMod(int64(d)+int64(time.Thursday), 7))
}

// String formats the date as "2026-11-24".
func (d Date) String() string {
	y, m, day := d.Civil()
	return fmt.Sprintf("%04d-%02d-%02d", y, int(m), day)
}

// MarshalText formats the date like String.
func (d Date) MarshalText() ([]byte, error) { return []byte(d.String()), nil }

// UnmarshalText parses the date like ParseDate.
func (d *Date) UnmarshalText(b []byte) error {
	return unmarshal(d, b, ParseDate, "invalid date %q; write it like 2026-11-24")
}

// civil converts a number of days since 1970-01-01 to a year, month and day. It also works for the very distant dates
// that a huge time limit can produce.
//
// This is Howard Hinnant's algorithm civil_from_days. Its years begin in March, so that a leap day is the last day of
// its year.
func civil(days int64) (int, time.Month, int) {
	days += daysBefore1970
	era := floorDiv(days, daysPerEra)
	dayOfEra := days - era*daysPerEra
	yearOfEra := (dayOfEra - dayOfEra/1460 + dayOfEra/36524 - dayOfEra/146096) / 365
	dayOfYear := dayOfEra - (365*yearOfEra + yearOfEra/4 - yearOfEra/100)
	monthsSinceMarch := (5*dayOfYear + 2) / 153 // five months from March or from August have 153 days

	year := era*400 + yearOfEra
	month := monthsSinceMarch + 3
	day := dayOfYear - (153*monthsSinceMarch+2)/5 + 1
	if month > 12 {
		month -= 12
		year++
	}
	return int(year), time.Month(month), int(day)
}

// daysOf converts a year, month (1 to 12) and day to the number of days since 1970-01-01. It is the inverse of civil. A
// day past the end of the month continues into the next month.
func daysOf(year, month, day int64) int64 {
	if month <= 2 { // treat March as the first month, so that a leap day is the last day of its year
		year--
		month += 12
	}

	era := floorDiv(year, 400)
	yearOfEra := year - era*400
	dayOfYear := (153*(month-3)+2)/5 + day - 1
	dayOfEra := yearOfEra*365 + yearOfEra/4 - yearOfEra/100 + dayOfYear
	return era*daysPerEra + dayOfEra - daysBefore1970
}

// addMonths returns the date n months after a given date, both in days since 1970-01-01. If the resulting month is too
// short, it returns that month's last day. For example, 12 months after 29 February 2024 is 28 February 2025.
func addMonths(days, n int64) int64 {
	year, month, day := civil(days)
	target := int64(year)*12 + int64(month) - 1 + n // in months since January of the year 0
	sameDay := daysOf(floorDiv(target, 12), floorMod(target, 12)+1, int64(day))
	if day <= 28 { // every month has that day
		return sameDay
	}

	startOfNextMonth := daysOf(floorDiv(target+1, 12), floorMod(target+1, 12)+1, 1)
	return min(sameDay, startOfNextMonth-1)
}

func floorDiv(a, b int64) int64 {
	q := a / b
	if a%b < 0 {
		q--
	}
	return q
}

func floorMod(a, b int64) int64 { return a - floorDiv(a, b)*b }

// ParseInstant parses a date and time with optional seconds and offset, such as "2026-03-02T08:30",
// "2026-03-02T08:30:15.25Z" or "2026-03-02 08:30+07:00". A time without an offset is read in the time zone z. The
// result is in UTC, truncated to microseconds.
//
// It returns false for any other form, for a time outside the years 1 to 9999, and for a local time that does not exist
// because the clocks go forward.
func ParseInstant(s string, z Zone) (time.Time, bool) {
	local, zone, ok := parseLocal(s, z)
	if !ok || zone.skips(local) {
		return time.Time{}, false
	}

	at := zone.utc(local)
	if at < minInstant-day || at > maxInstant { // minInstant-day is the start of the year 1
		return time.Time{}, false
	}
	// Also reject the first instant of the year 1, because it is the zero time.Time, which callers treat as "no time".
	t := time.UnixMicro(at).UTC()
	return t, !t.IsZero()
}

// ParseMicros is like [ParseInstant], but returns Unix microseconds and is more lenient. It is for importing other
// systems' event logs. Those may write the year 1 for "unknown", which as a time.Time would be mistaken for the zero
// time.
//
// It does not check the range of years. If a local time does not exist because the clocks go forward, it returns the
// moment at which they change.
func ParseMicros(s string, z Zone) (micros int64, ok bool) {
	local, z, ok := parseLocal(s, z)
	if !ok {
		return 0, false
	}
	return z.utc(local), true
}

// parseLocal parses a date and time such as "2026-03-02T08:30+07:00", without converting it to UTC. It returns the
// wall-clock time in microseconds since 1970, and the time zone to which that time belongs. The zone is the offset in
// s, or z if s has no offset.
//
// As RFC 3339 allows, "T" and "Z" may be in lower case, and a space may separate the date from the time.
func parseLocal(s string, z Zone) (local int64, _ Zone, ok bool) {
	if len(s) < len("2026-03-02T08:30") || !strings.ContainsRune("Tt ", rune(s[10])) {
		return 0, Zone{}, false
	}

	date, isDate := ParseDate(s[:10])
	minutes, isTime := parseTimeOfDay(s[11:16])
	// Reject 24:00, which parseTimeOfDay accepts because office hours may end then.
	if !isDate || !isTime || minutes == minutesPerDay {
		return 0, Zone{}, false
	}
	micros, suffix, ok := parseSeconds(s[16:])
	if !ok {
		return 0, Zone{}, false
	}
	local = int64(date)*day + int64(minutes)*minute + micros

	switch suffix {
	case "":
		return local, z, true
	case "Z", "z":
		return local, Zone{}, true
	}
	offset, ok := ParseOffset(suffix)
	if !ok {
		return 0, Zone{}, false
	}
	return local, offset.Zone(), true
}

// parseSeconds parses the optional seconds of a timestamp, such as ":15.25", at the start of s. It returns their value
// in microseconds, and the rest of s. If s does not start with a colon, it returns 0 and all of s. It returns false if
// the seconds are malformed.
func parseSeconds(s string) (micros int64, rest string, ok bool) {
	if !strings.HasPrefix(s, ":") {
		return 0, s, true
	}
	if len(s) < len(":15") {
		return 0, "", false
	}

	seconds, ok := parseDigits(s[1:3])
	if !ok || seconds > 59 {
		return 0, "", false
	}
	micros = int64(seconds) * 1_000_000

	fraction, hasFraction := strings.CutPrefix(s[3:], ".")
	if !hasFraction {
		return micros, s[3:], true
	}

	digits := 0
	unit := int64(100_000) // reaches 0 after six digits, so further digits are ignored
	for digits < len(fraction) && '0' <= fraction[digits] && fraction[digits] <= '9' {
		micros += int64(fraction[digits]-'0') * unit
		unit /= 10
		digits++
	}
	return micros, fraction[digits:], digits > 0 // a decimal point needs at least one digit
}
