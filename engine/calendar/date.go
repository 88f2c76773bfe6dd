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
	year, ok1 := parseDigits(s[:4])
	month, ok2 := parseDigits(s[5:7])
	day, ok3 := parseDigits(s[8:])
	if !ok1 || !ok2 || !ok3 || month < 1 || month > 12 || day < 1 {
		return 0, false
	}
	d := daysOf(int64(year), int64(month), int64(day))
	if day > 28 { // a day past the month's end spills into the next month
		_, _, actual := civil(d)
		return Date(d), actual == day
	}
	return Date(d), true
}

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
func civil(days int64) (int, time.Month, int) {
	z := days + 719468 // from 0000-03-01
	era := floorDiv(z, 146097)
	doe := z - era*146097
	yoe := (doe - doe/1460 + doe/36524 - doe/146096) / 365
	doy := doe - (365*yoe + yoe/4 - yoe/100)
	mp := (5*doy + 2) / 153
	day := doy - (153*mp+2)/5 + 1
	month, year := mp+3, yoe+era*400
	if month > 12 {
		month, year = month-12, year+1
	}
	return int(year), time.Month(month), int(day)
}

// daysOf is the inverse of civil. month is 1 to 12.
func daysOf(year, month, day int64) int64 {
	if month <= 2 {
		year--
		month += 12
	}
	era := floorDiv(year, 400)
	yoe := year - era*400
	doy := (153*(month-3)+2)/5 + day - 1
	doe := yoe*365 + yoe/4 - yoe/100 + doy
	return era*146097 + doe - 719468
}

// addMonths returns the same day number n months later, clamped to the month's last day:
// 12 months after 29 February 2024 is 28 February 2025.
func addMonths(days, n int64) int64 {
	y, m, d := civil(days)
	months := int64(y)*12 + int64(m) - 1 + n
	year, month := floorDiv(months, 12), floorMod(months, 12)+1
	if d <= 28 {
		return daysOf(year, month, int64(d))
	}
	next := daysOf(floorDiv(months+1, 12), floorMod(months+1, 12)+1, 1)
	return min(daysOf(year, month, int64(d)), next-1)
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
	local, z, ok := parseLocal(s, z)
	at := z.utc(local)
	if !ok || z.skips(local) || at < minInstant-day || at > maxInstant {
		return time.Time{}, false
	}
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

// parseLocal returns the local instant that s shows, and its zone: the offset in s, or else z.
func parseLocal(s string, z Zone) (local int64, _ Zone, ok bool) {
	if len(s) < len("2026-03-02T08:30") || !strings.ContainsRune("Tt ", rune(s[10])) {
		return 0, z, false
	}
	d, ok1 := ParseDate(s[:10])
	clock, ok2 := parseClock(s[11:16])
	if !ok1 || !ok2 || clock == minutesPerDay {
		return 0, z, false
	}
	micro, rest, ok := parseSeconds(s[16:])
	switch {
	case !ok:
		return 0, z, false
	case rest == "Z" || rest == "z":
		z = Zone{}
	case rest != "":
		o, ok := ParseOffset(rest)
		if !ok {
			return 0, z, false
		}
		z = o.Zone()
	}
	return int64(d)*day + int64(clock)*minute + micro, z, true
}

// parseSeconds consumes an optional prefix such as ":15.25" and returns it in
// microseconds.
func parseSeconds(s string) (micro int64, rest string, ok bool) {
	if s == "" || s[0] != ':' {
		return 0, s, true
	}
	if len(s) < len(":15") {
		return 0, "", false
	}
	seconds, ok := parseDigits(s[1:3])
	micro, s = int64(seconds)*1_000_000, s[3:]
	if !ok || seconds > 59 || s == "" || s[0] != '.' {
		return micro, s, ok && seconds < 60
	}
	i := 1
	for unit := int64(100_000); i < len(s) && '0' <= s[i] && s[i] <= '9'; i++ {
		micro += int64(s[i]-'0') * unit
		unit /= 10
	}
	return micro, s[i:], i > 1
}
