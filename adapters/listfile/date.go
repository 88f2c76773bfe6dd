package listfile

import (
	"math"
	"regexp"
	"strconv"
	"strings"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/externallist"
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
// An empty text or an implausible written year gives the zero Moment. The result is
// false if the text is not a date.
func parseMoment(s string, epoch int) (externallist.Moment, bool) {
	none := externallist.Moment{}
	if s == "" {
		return none, true
	}
	if v, err := strconv.ParseFloat(strings.Replace(s, ",", ".", 1), 64); err == nil {
		if d, ok := parseDigits(s); ok {
			return externallist.Moment{Date: d}, true
		}
		return fromSerial(v, epoch)
	}
	if at, err := time.Parse(time.RFC3339, s); err == nil { // the only form with an offset
		at = calendar.Vietnam.Local(at)
		return externallist.Moment{Date: calendar.DateOf(at.Date()), Clock: at.Hour()*60 + at.Minute()}, true
	}
	s = strings.ToLower(s)
	d, from, to := findDate(s)
	if from < 0 {
		return none, false
	}
	if _, again, _ := findDate(s[:from] + " " + s[to:]); again >= 0 {
		return none, false // two dates are ambiguous
	}
	if !isPlausible(d) {
		return none, true
	}
	at, ok := timeOfDay(s[:from], s[to:])
	return externallist.Moment{Date: d, Clock: at}, ok
}

// findDate finds a date in lower-case text and returns its byte range, or -1 if there is
// none.
func findDate(s string) (d calendar.Date, from, to int) {
	at := yearFirst.FindStringSubmatchIndex(s)
	part := func(i int) int { n, _ := strconv.Atoi(s[at[2*i]:at[2*i+1]]); return n }
	var year, month, day int
	if at != nil {
		year = part(2)
		month = part(3)
		day = part(4)
	} else if at = dayFirst.FindStringSubmatchIndex(s); at != nil {
		year = part(4)
		month = part(3)
		day = part(2)
		if at[9]-at[8] == 2 {
			year += 2000
		}
	} else {
		return 0, -1, -1
	}
	d = calendar.DateOf(year, time.Month(month), day)
	if y, m, n := d.Civil(); y != year || int(m) != month || n != day {
		return 0, -1, -1
	}
	return d, at[2], at[3]
}

// timeOfDay parses the minutes after 00:00 from the text around a date. It returns 0 if
// there is no time, and for 24:00, the end of the date.
func timeOfDay(left, right string) (int, bool) {
	at := clockAfter.FindStringSubmatch(right)
	if at == nil {
		at = clockBefore.FindStringSubmatch(left)
	}
	if at == nil {
		return 0, true
	}
	hour, _ := strconv.Atoi(at[1])
	minute, _ := strconv.Atoi("0" + at[2])
	if half := at[3]; half != "" && hour <= 12 {
		hour %= 12
		if half == "ch" || half == "pm" {
			hour += 12
		}
	}
	return (hour*60 + minute) % (24 * 60), hour < 24 && minute < 60 || hour == 24 && minute == 0
}

// fromSerial converts a spreadsheet's serial date: days since the epoch, with the time
// of day as the fraction.
func fromSerial(v float64, epoch int) (externallist.Moment, bool) {
	days, part := math.Modf(v)
	if days < 1 && days >= 0 {
		return externallist.Moment{}, true // no date, or a time of day alone
	}
	seconds := int(math.Round(part * 24 * 60 * 60)) // 16:30 may be stored as 16:29:59.9999
	d := calendar.DateOf(1899, time.December, 30) + calendar.Date(min(days, 1e6)) + calendar.Date(epoch+seconds/(24*60*60))
	if !isPlausible(d) {
		return externallist.Moment{}, false
	}
	return externallist.Moment{Date: d, Clock: seconds / 60 % (24 * 60)}, true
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
		at, end := runs[i][0], runs[i][1]
		if n := end - at; n == 12 || n == 14 {
			end = at + 8
		}
		if i+2 < len(runs) && runs[i+1][0] == end+1 && runs[i+2][0] == runs[i+1][1]+1 && runs[i+2][1]-at == 10 {
			if d, ok := parseDigits(name[at:end] + name[runs[i+1][0]:runs[i+1][1]] + name[runs[i+2][0]:runs[i+2][1]]); ok {
				day, found = d, true
				i += 2
				continue
			}
		}
		if d, ok := parseDigits(name[at:end]); ok {
			day, found = d, true
		}
	}
	for i := len(runs) - 3; i >= 0 && !found; i-- {
		day, found = calendar.ParseTypedDate(strings.ReplaceAll(name[runs[i][0]:runs[i+2][1]], "_", "-"))
		found = found && isPlausible(day)
	}
	if !found {
		return 0, false
	}
	return day, true
}
