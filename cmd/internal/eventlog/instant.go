package eventlog

import (
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/motcua/motcua/engine/calendar"
)

// hasOffset reports whether a text that parseInstant accepts has an offset.
func hasOffset(s string) bool { return strings.ContainsAny(s[len("2026-03-02T08:30:00"):], "Z+-") }

// parseInstant parses a time strictly and returns microseconds since 1970 UTC. It accepts RFC 3339
// with T or a space before the time, a fraction of up to nine digits, and an offset written Z,
// +01:00 or +0100. Without an offset the time is local. Anything finer than a microsecond is
// truncated.
func parseInstant(s string, local calendar.Zone) (micros int64, ok bool) {
	// calendar.ParseMicros would accept a time without seconds, and a t or z in lower case. XML Schema, which defines
	// the dates of XES, allows none of these, and hasOffset relies on the seconds and on the capital Z.
	const secondsEnd = len("2026-03-02T08:30:00")
	if len(s) < secondsEnd || s[16] != ':' {
		return 0, false
	}
	if s[10] == 't' || s[len(s)-1] == 'z' {
		return 0, false
	}

	offsetStart := len(s)
	if i := strings.IndexAny(s[secondsEnd:], "Z+-"); i >= 0 {
		offsetStart = secondsEnd + i
	}
	if offsetStart > secondsEnd+len(".123456789") { // calendar.ParseMicros would accept a fraction of any length
		return 0, false
	}

	// An offset written +0100 gets its colon.
	if len(s) == offsetStart+len("+0100") {
		colon := offsetStart + len("+01")
		s = s[:colon] + ":" + s[colon:]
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

// ParseDateOrder parses an order as people write it: dd/mm/yyyy, MM-DD-YYYY or d.m.yyyy hh:mm. Everything from the
// first h on is taken for the time of day and ignored.
func ParseDateOrder(s string) (DateOrder, bool) {
	date, _, _ := strings.Cut(strings.ToLower(s), "h")
	var initials []byte // d, m and y, in the order in which they first occur
	for _, c := range []byte(date) {
		isDatePart := c == 'd' || c == 'm' || c == 'y'
		if isDatePart && !slices.Contains(initials, c) {
			initials = append(initials, c)
		}
	}

	switch string(initials) {
	case "ymd":
		if strings.Count(date, "y") == 2 { // the standard order takes no year of two digits
			return "yy/mm/dd", true
		}
		return "", true
	case "dmy":
		return "dd/mm/yyyy", true
	case "mdy":
		return "mm/dd/yyyy", true
	case "ydm":
		return "yyyy/dd/mm", true
	}
	return "", false
}

// reformat rewrites a time in the form that parseInstant accepts: 2/3/2026 8:05 becomes
// 2026-03-02T08:05:00, and a date alone becomes its midnight. It returns false if s is
// not a time in this order.
func (o DateOrder) reformat(s string) (string, bool) {
	date, timeOfDay := splitDateAndTime(s)
	date, ok := o.reformatDate(date)
	if !ok {
		return "", false
	}
	timeOfDay, ok = reformatTimeOfDay(timeOfDay)
	if !ok {
		return "", false
	}

	// So far only the lengths of the parts have been checked.
	text := date + "T" + timeOfDay
	_, ok = parseInstant(text, calendar.Zone{})
	return text, ok
}

// splitDateAndTime separates the date from the time of day, which may come first or be absent.
func splitDateAndTime(s string) (date, timeOfDay string) {
	s = strings.TrimSpace(s)
	separator := strings.IndexAny(s, " Tt")
	if separator >= 0 && strings.HasSuffix(strings.ToLower(s[:separator]), "oc") { // the t of Oct
		separator = strings.IndexByte(s, ' ')
	}

	date = s
	if separator >= 0 {
		date = strings.TrimSuffix(s[:separator], ",")
		timeOfDay = strings.TrimSpace(s[separator+1:])
	}
	if strings.ContainsAny(date, ":h") { // 08:05 2/3/2026, the Vietnamese order
		return timeOfDay, date
	}
	return date, timeOfDay
}

// reformatDate rewrites a date in this order as yyyy-mm-dd. It does not check that the date exists.
func (o DateOrder) reformatDate(date string) (string, bool) {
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
	default: // the standard order and yy/mm/dd
		year = parts[0]
		month = parts[1]
		day = parts[2]
	}

	// The standard order takes no year of two digits. It wins ties in detection, so it would claim 02/03/26 for 2002.
	if len(year) == 2 && o != "" {
		// A year that is not a number keeps its two characters, and is refused by its length below.
		if n, err := strconv.ParseUint(year, 10, 8); err == nil {
			year = strconv.Itoa(calendar.FullYear(int(n)))
		}
	}
	if named, err := time.Parse("Jan", month); err == nil { // 09-Mar-26, as spreadsheets and databases write
		month = strconv.Itoa(int(named.Month()))
	}

	if len(year) != 4 || len(month) > 2 || len(day) > 2 {
		return "", false
	}
	return year + "-" + padToTwoDigits(month) + "-" + padToTwoDigits(day), true
}

// reformatTimeOfDay rewrites a time of day, such as 8h05 or 8:05 PM, as hh:mm:ss with its fraction and offset, if it
// has them. An empty text is midnight. It does not check that the time exists.
func reformatTimeOfDay(timeOfDay string) (string, bool) {
	timeOfDay = to24Hour(strings.Replace(timeOfDay, "h", ":", 1))
	offset := ""
	if i := strings.IndexAny(timeOfDay, "Zz+-"); i >= 0 {
		offset = strings.ToUpper(timeOfDay[i:]) // parseInstant refuses a z in lower case
		timeOfDay = strings.TrimSpace(timeOfDay[:i])
	}

	// A part that is absent stays empty, and is padded to 00. The fraction may follow a decimal comma.
	hour, rest, _ := strings.Cut(timeOfDay, ":")
	minute, rest, _ := strings.Cut(rest, ":")
	seconds, fraction, hasFraction := strings.Cut(strings.Replace(rest, ",", ".", 1), ".")
	if hasFraction {
		fraction = "." + fraction
	}

	if len(hour) > 2 || len(minute) > 2 || len(seconds) > 2 {
		return "", false
	}
	return padToTwoDigits(hour) + ":" + padToTwoDigits(minute) + ":" + padToTwoDigits(seconds) + fraction + offset, true
}

// padToTwoDigits puts zeros before a text of fewer than two bytes.
func padToTwoDigits(s string) string { return "00"[min(len(s), 2):] + s }

// meridiems maps the English and Vietnamese marks of a 12-hour clock to the hour at
// which they begin.
var meridiems = map[string]int{"AM": 0, "SA": 0, "PM": 12, "CH": 12}

// to24Hour rewrites 8:05 PM as 20:05 and returns any other text unchanged.
func to24Hour(timeOfDay string) string {
	mark := max(0, len(timeOfDay)-len("PM"))
	firstHour, isMarked := meridiems[strings.ToUpper(timeOfDay[mark:])]
	if !isMarked {
		return timeOfDay
	}

	hourText, rest, _ := strings.Cut(timeOfDay[:mark], ":")
	hour, err := strconv.Atoi(hourText)
	if err != nil {
		return timeOfDay
	}
	if hour < 1 || hour > 12 {
		return timeOfDay
	}
	return strconv.Itoa(firstHour+hour%12) + ":" + strings.TrimSpace(rest)
}

// normaliseDates rewrites columns in the standard form and returns their date order: the
// given one, or else the one that fits most cells. Cells that do not fit are unchanged.
func (t *table) normaliseDates(columns []int, given *DateOrder) DateOrder {
	var order DateOrder
	if given != nil {
		order = *given
	} else {
		order = t.detectDateOrder(columns)
	}

	for cell := range t.filledCells(columns) {
		if text, ok := order.normalise(*cell); ok {
			*cell = text
		}
	}
	return order
}

// detectDateOrder returns the first of dateOrders that leaves the fewest cells of the columns unreadable.
func (t *table) detectDateOrder(columns []int) DateOrder {
	countUnreadable := func(order DateOrder) (n int) {
		for cell := range t.filledCells(columns) {
			if _, ok := order.normalise(*cell); !ok {
				n++
			}
		}
		return n
	}

	best := dateOrders[0]
	fewest := countUnreadable(best)
	if fewest == 0 {
		return best // no order can do better, and each would cost another pass over the cells
	}
	for _, order := range dateOrders[1:] {
		if n := countUnreadable(order); n < fewest {
			best = order
			fewest = n
		}
	}
	return best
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
