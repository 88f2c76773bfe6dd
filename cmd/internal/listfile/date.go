package listfile

import (
	"math"
	"regexp"
	"strconv"
	"strings"
	"time"

	"github.com/motcua/motcua/cmd/internal/today"
	"github.com/motcua/motcua/engine/calendar"
)

// Patterns for dates as people and as machines write them. A time of day counts only
// directly before or after its date, so "còn 2 giờ" (2 hours left) is not one.
//
//i18n:keep vocabulary
var (
	dayFirst    = regexp.MustCompile(`(?:^|\D)((\d{1,2}) ?(?:[/.-]|tháng|thg) ?(\d{1,2}),? ?(?:[/.-]|năm|thg| ) ?(\d{4}|\d{2}))(?:\D|$)`)
	yearFirst   = regexp.MustCompile(`(?:^|\D)((\d{4})[/._-](\d{1,2})[/._-](\d{1,2}))(?:\D|$)`)
	digitRun    = regexp.MustCompile(`\d+`)
	clockBefore = regexp.MustCompile(clock + `[ ,]*(?:ngày )?$`)
	clockAfter  = regexp.MustCompile(`^[ ,t]*(?:lúc )?` + clock)
)

//i18n:keep vocabulary
const clock = `(\d{1,2}) ?(?::|h|giờ) ?(\d{2})?(?::\d{2}(?:[.,]\d+)?)? ?(sa|ch|am|pm)?`

// isPlausible reports whether a case can have this date. Programs write 1/1/0001 or
// 1/1/1900 for "no date".
func isPlausible(d calendar.Date) bool { return 2000 <= d.Year() && d.Year() <= 2099 }

// parseMoment parses a date in any form that lists use: 17/12/2026 16:30, 14:46
// 17/12/2026, 2026-12-17 or a spreadsheet's serial number. The day precedes the month.
// An empty text or, except in RFC 3339, an implausible written year gives the zero Moment. The result is false if the
// text is not a date.
func parseMoment(text string, epoch int) (today.Moment, bool) {
	if text == "" {
		return today.Moment{}, true
	}

	if serial, err := strconv.ParseFloat(strings.Replace(text, ",", ".", 1), 64); err == nil {
		if date, ok := parseDigits(text); ok {
			return today.Moment{Date: date}, true
		}
		return fromSerial(serial, epoch)
	}

	if at, err := time.Parse(time.RFC3339, text); err == nil { // the only form with an offset
		at = calendar.Vietnam.Local(at)
		return today.Moment{Date: calendar.DateOf(at.Date()), Clock: at.Hour()*60 + at.Minute()}, true
	}
	return parseWritten(strings.ToLower(text))
}

// parseWritten is [parseMoment] for a lower-case text that has a date among other words.
func parseWritten(text string) (today.Moment, bool) {
	date, from, to := findDate(text)
	if from < 0 {
		return today.Moment{}, false
	}

	before, after := text[:from], text[to:]
	if _, again, _ := findDate(before + " " + after); again >= 0 {
		return today.Moment{}, false // two dates are ambiguous
	}
	if !isPlausible(date) {
		return today.Moment{}, true
	}

	minutes, ok := timeOfDay(before, after)
	return today.Moment{Date: date, Clock: minutes}, ok
}

// findDate finds a date in lower-case text and returns its byte range. The range is -1 if nothing looks like a date,
// or if the match is a day that does not exist.
func findDate(text string) (date calendar.Date, from, to int) {
	// yearFirst is tried first, because dayFirst would find 12 October 2008 in "2026-12-10 08:30".
	match := yearFirst.FindStringSubmatchIndex(text)
	isYearFirst := match != nil
	if !isYearFirst {
		match = dayFirst.FindStringSubmatchIndex(text)
	}
	if match == nil {
		return 0, -1, -1
	}

	// In both patterns, group 1 is the whole date and groups 2 to 4 are its numbers.
	group := func(i int) string { return text[match[2*i]:match[2*i+1]] }
	year, _ := strconv.Atoi(group(2))
	month, _ := strconv.Atoi(group(3))
	day, _ := strconv.Atoi(group(4))
	if !isYearFirst {
		year, day = day, year
		if len(group(4)) == 2 {
			year += 2000
		}
	}

	// A day that does not exist, such as 31 February, comes back as another.
	date = calendar.DateOf(year, time.Month(month), day)
	if y, m, d := date.Civil(); y != year || int(m) != month || d != day {
		return 0, -1, -1
	}
	return date, match[2], match[3]
}

// timeOfDay parses the minutes after 00:00 from the text around a date. It returns 0 if there is no time, and for
// 24:00, because a case that is due on a date without a time is late from the end of that date too. It reports false
// for a time that does not exist.
func timeOfDay(left, right string) (int, bool) {
	match := clockAfter.FindStringSubmatch(right)
	if match == nil {
		match = clockBefore.FindStringSubmatch(left)
	}
	if match == nil {
		return 0, true
	}

	hour, _ := strconv.Atoi(match[1])
	minute, _ := strconv.Atoi("0" + match[2])
	// An hour above 12 is on the 24-hour clock already, whatever follows it.
	if half := match[3]; half != "" && hour <= 12 {
		hour %= 12
		if half == "ch" || half == "pm" { // "ch" is short for "chiều", the afternoon
			hour += 12
		}
	}

	isValid := (hour < 24 && minute < 60) || (hour == 24 && minute == 0)
	return (hour*60 + minute) % (24 * 60), isValid
}

// fromSerial converts a spreadsheet's serial date: days since the epoch, with the time
// of day as the fraction.
func fromSerial(v float64, epoch int) (today.Moment, bool) {
	days, part := math.Modf(v)
	if days < 1 && days >= 0 {
		return today.Moment{}, true // no date, or a time of day alone
	}
	seconds := int(math.Round(part * 24 * 60 * 60)) // 16:30 may be stored as 16:29:59.9999
	d := calendar.DateOf(1899, time.December, 30) + calendar.Date(min(days, 1e6)) + calendar.Date(epoch+seconds/(24*60*60))
	if !isPlausible(d) {
		return today.Moment{}, false
	}
	return today.Moment{Date: d, Clock: seconds / 60 % (24 * 60)}, true
}

// parseDigits parses "20261217" or "17122026". Eight digits can be a plausible date in
// only one of the two forms.
func parseDigits(s string) (calendar.Date, bool) {
	if len(s) != 8 {
		return 0, false
	}
	if d, ok := calendar.ParseDate(s[:4] + "-" + s[4:6] + "-" + s[6:]); ok && isPlausible(d) {
		return d, true
	}
	d, ok := calendar.ParseDate(s[4:] + "-" + s[2:4] + "-" + s[:2])
	return d, ok && isPlausible(d)
}

// dateInName finds the date in a file name: 2026-12-17, 17-12-2026, 20261217 or
// 17122026, the last two also followed by a time. If there are several, as in "from … to
// …", the last counts. Failing these, it takes a short form such as 9.3.26.
func dateInName(name string) (day calendar.Date, found bool) {
	runs := digitRun.FindAllStringIndex(name, -1)
	for i := 0; i < len(runs); i++ {
		from, to := runs[i][0], runs[i][1]
		if length := to - from; length == 12 || length == 14 { // a date with a time
			to = from + 8
		}

		if date, ok := parseSeparated(name, runs[i:]); ok {
			day = date
			found = true
			i += 2 // the date has used three runs
		} else if date, ok := parseDigits(name[from:to]); ok {
			day = date
			found = true
		}
	}
	if found {
		return day, true
	}

	// Any three small numbers can look like a short date, so that form counts only if the name has no full date.
	for i := len(runs) - 3; i >= 0; i-- {
		short := strings.ReplaceAll(name[runs[i][0]:runs[i+2][1]], "_", "-")
		if date, ok := calendar.ParseTypedDate(short); ok && isPlausible(date) {
			return date, true
		}
	}
	return 0, false
}

// parseSeparated parses a date such as 2026-12-17 or 17.12.2026 from the first three runs of digits, which are ranges
// of bytes in name. Any single ASCII character may separate them.
func parseSeparated(name string, runs [][]int) (calendar.Date, bool) {
	if len(runs) < 3 {
		return 0, false
	}

	first, second := runs[0], runs[1]
	third := runs[2]
	areAdjacent := second[0] == first[1]+1 && third[0] == second[1]+1
	if !areAdjacent || third[1]-first[0] != len("2026-12-17") {
		return 0, false
	}
	return parseDigits(name[first[0]:first[1]] + name[second[0]:second[1]] + name[third[0]:third[1]])
}
