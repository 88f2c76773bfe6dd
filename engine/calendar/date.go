package calendar

import (
	"fmt"
	"strings"
	"time"
)

// Date is a day of the proleptic Gregorian calendar, counted from 1970-01-01 as 0. It has no
// offset: a Calendar determines when it begins and ends.
type Date int32

// DateOf returns the date of a year, month and day. Like time.Date, it normalises values
// that are out of range.
func DateOf(year int, month time.Month, day int) Date {
	return Date(floorDiv(time.Date(year, month, day, 0, 0, 0, 0, time.UTC).Unix(), 86400))
}

// ParseDate parses "2026-11-24". It returns false for any other form, and for a date
// that does not exist.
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
	// A day past the month's end spills into a later month, which converting back reveals. Days up to 28 need no such
	// check, because every month has them.
	if day > 28 {
		_, _, actual := civil(days)
		return Date(days), actual == day
	}
	return Date(days), true
}

// The constants of civil and daysOf. An era is the 400 years after which the Gregorian calendar repeats.
const (
	daysPerEra     = 146097
	daysBefore1970 = 719468 // from 0000-03-01
)

// parseDigits parses a non-empty string of ASCII digits.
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

// civil converts days since 1970-01-01 to year, month and day, for any value that a
// count can reach.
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

// daysOf is the inverse of civil. month is 1 to 12.
func daysOf(year, month, day int64) int64 {
	if month <= 2 { // as in civil, a year begins in March
		year--
		month += 12
	}

	era := floorDiv(year, 400)
	yearOfEra := year - era*400
	dayOfYear := (153*(month-3)+2)/5 + day - 1
	dayOfEra := yearOfEra*365 + yearOfEra/4 - yearOfEra/100 + dayOfYear
	return era*daysPerEra + dayOfEra - daysBefore1970
}

// addMonths returns the same day number n months later, clamped to the month's last day:
// 12 months after 29 February 2024 is 28 February 2025.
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

// ParseInstant parses a date and time with optional seconds and offset:
// "2026-03-02T08:30", "2026-03-02T08:30:15.25Z", "2026-03-02 08:30+07:00". Without an
// offset the time is local to z. Digits past the microsecond are dropped. It returns false for any
// other form, outside the years 1 to 9999, and for a local time that the clocks of z skip.
func ParseInstant(s string, z Zone) (time.Time, bool) {
	local, zone, ok := parseLocal(s, z)
	if !ok || zone.skips(local) {
		return time.Time{}, false
	}

	at := zone.utc(local)
	if at < minInstant-day || at > maxInstant { // without the day of margin that minInstant has
		return time.Time{}, false
	}
	// The first instant of the year 1 is rejected too, because callers would take it for the zero time.
	t := time.UnixMicro(at).UTC()
	return t, !t.IsZero()
}

// ParseMicros is like ParseInstant, but returns microseconds since 1970 and checks no bounds. Logs
// use the year 1 for "unknown", which as a time.Time would look like the zero time. A skipped local
// time maps to the end of the gap.
func ParseMicros(s string, z Zone) (micros int64, ok bool) {
	local, z, ok := parseLocal(s, z)
	if !ok {
		return 0, false
	}
	return z.utc(local), true
}

// parseLocal returns the local instant that s shows, and its zone: the offset in s, or else z. As RFC 3339 allows, "t"
// and "z" may be in lower case, and a space may separate the date from the time.
func parseLocal(s string, z Zone) (local int64, _ Zone, ok bool) {
	if len(s) < len("2026-03-02T08:30") || !strings.ContainsRune("Tt ", rune(s[10])) {
		return 0, Zone{}, false
	}

	date, isDate := ParseDate(s[:10])
	minutes, isTime := parseTimeOfDay(s[11:16])
	// parseTimeOfDay accepts 24:00, which ends a session but is not the time of an instant.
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

// parseSeconds consumes an optional prefix such as ":15.25" and returns it in
// microseconds.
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
	unit := int64(100_000) // 0 after six digits, which drops the others
	for digits < len(fraction) && '0' <= fraction[digits] && fraction[digits] <= '9' {
		micros += int64(fraction[digits]-'0') * unit
		unit /= 10
		digits++
	}
	return micros, fraction[digits:], digits > 0 // a decimal point needs at least one digit
}
