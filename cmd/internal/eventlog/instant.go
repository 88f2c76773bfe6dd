package eventlog

import (
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/motcua/motcua/engine/calendar"
)

// hasOffset reports whether a time ends in a UTC offset, such as Z or +07:00. The time must be one that parseInstant
// accepts.
func hasOffset(s string) bool { return strings.ContainsAny(s[len("2026-03-02T08:30:00"):], "Z+-") }

// parseInstant parses an RFC 3339 time, such as 2026-03-02T08:30:00+07:00, and returns microseconds since the Unix
// epoch. If the time has no offset, it is read in the given zone.
//
// A space may replace the T, and the offset may lack its colon. Seconds are required. Their fraction may have up to
// nine digits, and is truncated to microseconds.
func parseInstant(s string, local calendar.Zone) (micros int64, ok bool) {
	// Reject a time without seconds, and a lower-case t or z, which calendar.ParseMicros would accept. XML Schema,
	// which defines the dates in XES, does not allow them, and hasOffset relies on the seconds and on a capital Z.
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

	// Turn an offset such as +0100 into +01:00.
	if len(s) == offsetStart+len("+0100") {
		colon := offsetStart + len("+01")
		s = s[:colon] + ":" + s[colon:]
	}
	return calendar.ParseMicros(s, local)
}

// DateOrder is the order in which a file writes day, month and year, such as
// "dd/mm/yyyy". The zero value is the standard yyyy-mm-dd.
type DateOrder string

// dateOrders lists the supported orders of day, month and year. If several orders fit a column equally well, the
// earliest in this list is chosen. Day-first precedes month-first, because that is the custom in Viet Nam. Every order
// except the standard order ("") also accepts a two-digit year.
var dateOrders = []DateOrder{"", "dd/mm/yyyy", "mm/dd/yyyy", "yy/mm/dd", "yyyy/dd/mm"}

// ParseDateOrder parses a date format that a user has typed, such as dd/mm/yyyy, MM-DD-YYYY or d.m.yyyy hh:mm, and
// returns its order of day, month and year. Separators are ignored, and so is the time of day, which starts at the
// first h. The boolean result is false if the order is not supported.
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
		if strings.Count(date, "y") == 2 { // the standard order does not accept a two-digit year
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

// reformat converts a date and time to the standard form, which [parseInstant] accepts. The receiver gives the order of
// day, month and year in the input. For example, with dd/mm/yyyy, "2/3/2026 8:05" becomes "2026-03-02T08:05:00". A date
// without a time means midnight. The boolean result is false if the input is not a valid time in that order.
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

	// Check that the date and the time exist, because the calls above check only the lengths of their parts.
	text := date + "T" + timeOfDay
	_, ok = parseInstant(text, calendar.Zone{})
	return text, ok
}

// splitDateAndTime splits a text such as "2/3/2026 08:05" into its date and its time of day. The time may also come
// first, as in "08:05 2/3/2026". If there is only a date, timeOfDay is empty.
func splitDateAndTime(s string) (date, timeOfDay string) {
	s = strings.TrimSpace(s)
	separator := strings.IndexAny(s, " Tt")
	// this is the t of "Oct", not a separator
	if separator >= 0 && strings.HasSuffix(strings.ToLower(s[:separator]), "oc") {
		separator = strings.IndexByte(s, ' ')
	}

	date = s
	if separator >= 0 {
		date = strings.TrimSuffix(s[:separator], ",")
		timeOfDay = strings.TrimSpace(s[separator+1:])
	}
	if strings.ContainsAny(date, ":h") { // the time comes first, as is common in Viet Nam
		return timeOfDay, date
	}
	return date, timeOfDay
}

// reformatDate converts a date to yyyy-mm-dd. The receiver gives the order of day, month and year in the input. For
// example, with dd/mm/yyyy, both "9/3/2026" and "09-Mar-26" become "2026-03-09". The boolean result is false if the
// text does not have three parts of the right lengths. reformatDate does not check that the date exists.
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

	// Do not accept a two-digit year in the standard order, yyyy-mm-dd. That order is preferred when a file's order is
	// guessed, so 02/03/26 would be read as a date in 2002.
	if len(year) == 2 && o != "" {
		// A year that is not a number stays two characters long, so the length check below rejects it.
		if n, err := strconv.ParseUint(year, 10, 8); err == nil {
			year = strconv.Itoa(calendar.FullYear(int(n)))
		}
	}
	if named, err := time.Parse("Jan", month); err == nil { // spreadsheets and databases write dates such as 09-Mar-26
		month = strconv.Itoa(int(named.Month()))
	}

	if len(year) != 4 || len(month) > 2 || len(day) > 2 {
		return "", false
	}
	return year + "-" + padToTwoDigits(month) + "-" + padToTwoDigits(day), true
}

// reformatTimeOfDay converts a time of day to hh:mm:ss. For example, "8h05" becomes "08:05:00", "8:05 PM" becomes
// "20:05:00", and "" becomes "00:00:00". Any fraction of a second and any UTC offset are kept. The boolean result is
// false if the hours, minutes or seconds are longer than two characters; their values are not checked.
func reformatTimeOfDay(timeOfDay string) (string, bool) {
	timeOfDay = to24Hour(strings.Replace(timeOfDay, "h", ":", 1))
	offset := ""
	if i := strings.IndexAny(timeOfDay, "Zz+-"); i >= 0 {
		offset = strings.ToUpper(timeOfDay[i:]) // parseInstant rejects a lower-case z
		timeOfDay = strings.TrimSpace(timeOfDay[:i])
	}

	// A missing part stays empty, and is padded to 00 below. The fraction may follow a decimal comma.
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

// padToTwoDigits adds leading zeros to make s at least two bytes long.
func padToTwoDigits(s string) string { return "00"[min(len(s), 2):] + s }

// meridiems maps each suffix of a 12-hour time to the hour at which its half of the day begins. SA and CH are
// Vietnamese for AM and PM.
var meridiems = map[string]int{"AM": 0, "SA": 0, "PM": 12, "CH": 12}

// to24Hour converts a 12-hour time, such as "8:05 PM", to a 24-hour time, such as "20:05". It returns any other text
// unchanged.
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

// normaliseDates converts the times in the listed columns to the form 2026-03-02T08:05:00, in place. Cells that cannot
// be parsed are left unchanged.
//
// The caller may specify the order of day, month and year in which the cells are written. If it passes nil,
// normaliseDates picks the order that fits the most cells. It returns the order that it used.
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

// detectDateOrder guesses the order of day, month and year in the given columns. It returns the order under which the
// most cells can be parsed. In a tie, the order that comes first in dateOrders wins.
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

// normalise converts a date and time to the form 2026-03-02T08:05:00, and reports whether the text was valid. The
// receiver gives the order of day, month and year in the text. normalise is [DateOrder.reformat] with a fast path for
// text that needs no conversion.
func (o DateOrder) normalise(text string) (string, bool) {
	if _, ok := parseInstant(text, calendar.Zone{}); ok && o == "" {
		return text, true
	}
	return o.reformat(text)
}

// isTime reports whether text can be read as a date, with or without a time of day, in any supported order of day,
// month and year.
func isTime(text string) bool {
	for _, o := range dateOrders {
		if _, ok := o.normalise(text); ok {
			return true
		}
	}
	return false
}
