package eventlog

import (
	"errors"
	"strconv"
	"strings"
	"time"

	"github.com/motcua/motcua/engine/calendar"
)

var (
	errTime = errors.New("not a valid time")
	errZone = errors.New("time without an offset")
)

// parseTime is parseInstant with a time.Time result. If local is nil, a text without an
// offset gives errZone.
func parseTime(s string, local *calendar.Zone) (time.Time, error) {
	var o calendar.Zone
	if local != nil {
		o = *local
	}
	micros, ok := parseInstant(s, o)
	switch {
	case !ok:
		return time.Time{}, errTime
	case local == nil && !hasOffset(s):
		return time.Time{}, errZone
	}
	return time.UnixMicro(micros).UTC(), nil
}

// hasOffset reports whether a text that parseInstant accepts has an offset.
func hasOffset(s string) bool { return strings.ContainsAny(s[len("2026-03-02T08:30:00"):], "Z+-") }

// parseInstant parses a time strictly and returns microseconds since 1970 UTC. It accepts RFC 3339
// with T or a space before the time, a fraction of up to nine digits, and an offset written Z,
// +01:00 or +0100. Without an offset the time is local. Anything finer than a microsecond is
// truncated.
func parseInstant(s string, local calendar.Zone) (micros int64, ok bool) {
	const whole = len("2026-03-02T08:30:00")
	if len(s) < whole || s[10] == 't' || s[16] != ':' || s[len(s)-1] == 'z' {
		return 0, false
	}
	end := len(s)
	if i := strings.IndexAny(s[whole:], "Z+-"); i >= 0 {
		end = whole + i
	}
	if end > whole+len(".123456789") {
		return 0, false
	}
	if len(s) == end+len("+0100") {
		s = s[:end+3] + ":" + s[end+3:]
	}
	return calendar.ParseMicros(s, local)
}

// DateOrder is the order in which a file writes day, month and year, such as
// "dd/mm/yyyy". The zero value is the standard yyyy-mm-dd.
type DateOrder string

// dateOrders lists the supported orders. If several fit a column equally well, the first
// wins: in Viet Nam the day precedes the month. All but the standard order also take a year of
// two digits.
var dateOrders = []DateOrder{"", "dd/mm/yyyy", "mm/dd/yyyy", "yy/mm/dd", "yyyy/dd/mm"}

// ParseDateOrder parses an order as people write it: dd/mm/yyyy, MM-DD-YYYY or d.m.yyyy
// hh:mm. The time of day is ignored.
func ParseDateOrder(s string) (DateOrder, bool) {
	s, _, _ = strings.Cut(strings.ToLower(s), "h")
	var order []byte
	for _, c := range []byte(s) {
		if strings.IndexByte("dmy", c) >= 0 && strings.IndexByte(string(order), c) < 0 {
			order = append(order, c)
		}
	}
	found, ok := map[string]DateOrder{"ymd": "", "dmy": "dd/mm/yyyy", "mdy": "mm/dd/yyyy", "ydm": "yyyy/dd/mm"}[string(order)]
	if ok && found == "" && strings.Count(s, "y") == 2 {
		found = "yy/mm/dd"
	}
	return found, ok
}

// reformat rewrites a time in the form that parseInstant accepts: 2/3/2026 8:05 becomes
// 2026-03-02T08:05:00, and a date alone becomes its midnight. It returns false if s is
// not a time in this order.
func (o DateOrder) reformat(s string) (string, bool) {
	date, rest := strings.TrimSpace(s), ""
	i := strings.IndexAny(date, " Tt")
	if i >= 0 && strings.HasSuffix(strings.ToLower(date[:i]), "oc") { // the t of Oct
		i = strings.IndexByte(date, ' ')
	}
	if i >= 0 {
		date, rest = strings.TrimSuffix(date[:i], ","), strings.TrimSpace(date[i+1:])
	}
	if strings.ContainsAny(date, ":h") { // 08:05 2/3/2026, the Vietnamese order
		date, rest = rest, date
	}
	rest = to24Hour(strings.Replace(rest, "h", ":", 1))
	parts := strings.FieldsFunc(date, func(r rune) bool { return r == '-' || r == '/' || r == '.' })
	if len(parts) != 3 {
		return "", false
	}
	var year, month, day string
	switch o {
	case "dd/mm/yyyy":
		day = parts[0]
		month = parts[1]
		year = parts[2]
	case "mm/dd/yyyy":
		month = parts[0]
		day = parts[1]
		year = parts[2]
	case "yyyy/dd/mm":
		year = parts[0]
		day = parts[1]
		month = parts[2]
	default:
		year = parts[0]
		month = parts[1]
		day = parts[2]
	}
	if n, err := strconv.ParseUint(year, 10, 8); err == nil && len(year) == 2 && o != "" {
		year = strconv.Itoa(calendar.FullYear(int(n)))
	}
	if named, err := time.Parse("Jan", month); err == nil { // 09-Mar-26, as spreadsheets and databases write
		month = strconv.Itoa(int(named.Month()))
	}
	clock, zone := rest, ""
	if i := strings.IndexAny(rest, "Zz+-"); i >= 0 {
		clock = strings.TrimSpace(rest[:i])
		zone = strings.ToUpper(rest[i:])
	}
	hour, clock, _ := strings.Cut(clock, ":")
	minute, second, _ := strings.Cut(clock, ":")
	if rest == "" {
		hour, minute = "0", "0"
	}
	if second == "" {
		second = "0"
	}
	whole, part, fraction := strings.Cut(strings.Replace(second, ",", ".", 1), ".")
	if fraction {
		part = "." + part
	}
	if len(year) != 4 || len(month) > 2 || len(day) > 2 || len(hour) > 2 || len(minute) > 2 || len(whole) > 2 {
		return "", false
	}
	two := func(s string) string { return "00"[min(len(s), 2):] + s }
	text := year + "-" + two(month) + "-" + two(day) + "T" + two(hour) + ":" + two(minute) + ":" + two(whole) + part + zone
	_, ok := parseInstant(text, calendar.Zone{})
	return text, ok
}

// meridiems maps the English and Vietnamese marks of a 12-hour clock to the hour at
// which they begin.
var meridiems = map[string]int{"AM": 0, "SA": 0, "PM": 12, "CH": 12}

// to24Hour rewrites 8:05 PM as 20:05 and returns any other text unchanged.
func to24Hour(clock string) string {
	mark := max(0, len(clock)-len("PM"))
	from, marked := meridiems[strings.ToUpper(clock[mark:])]
	hour, rest, _ := strings.Cut(clock[:mark], ":")
	n, err := strconv.Atoi(hour)
	if !marked || err != nil || n < 1 || n > 12 {
		return clock
	}
	return strconv.Itoa(from+n%12) + ":" + strings.TrimSpace(rest)
}

// normaliseDates rewrites columns in the standard form and returns their date order: the
// given one, or else the one that fits most cells. Cells that do not fit are unchanged.
func (t *table) normaliseDates(columns []int, given *DateOrder) DateOrder {
	unread := func(o DateOrder) (n int) {
		for cell := range t.filledCells(columns) {
			if _, ok := o.normalise(*cell); !ok {
				n++
			}
		}
		return n
	}
	found, least := dateOrders[0], 0
	if given != nil {
		found = *given
	} else if least = unread(found); least > 0 {
		for _, o := range dateOrders[1:] {
			if n := unread(o); n < least {
				found, least = o, n
			}
		}
	}
	for cell := range t.filledCells(columns) {
		if text, ok := found.normalise(*cell); ok {
			*cell = text
		}
	}
	return found
}

// normalise is reformat with a fast path for text that is already in the standard form.
func (o DateOrder) normalise(text string) (string, bool) {
	if _, ok := parseInstant(text, calendar.Zone{}); ok && o == "" {
		return text, true
	}
	return o.reformat(text)
}

// isTime reports whether a text is a time in any of the date orders.
func isTime(text string) bool {
	for _, o := range dateOrders {
		if _, ok := o.normalise(text); ok {
			return true
		}
	}
	return false
}
