package holidays

import (
	"cmp"
	"math"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/motcua/motcua/engine/calendar"
)

// yearlyRule is a recurrence rule (RRULE) that gives at most one date in a year: either a day of a month, such as 30
// April, or a weekday of a month, such as the last Monday of May.
type yearlyRule struct {
	start, until calendar.Date // no date of the rule is outside this range
	interval     int           // in years
	month        time.Month
	day          int // of the month; not used if week is set
	week         int // 1 for the first such weekday of the month, -1 for the last, or 0
	weekday      time.Weekday
}

var (
	weekdays      = []string{"SU", "MO", "TU", "WE", "TH", "FR", "SA"}
	nthWeekday    = regexp.MustCompile(`^([+-]?[1-5])(SU|MO|TU|WE|TH|FR|SA)$`)
	supportedPart = regexp.MustCompile(
		`^(FREQ=YEARLY|(INTERVAL|COUNT|BYMONTH|BYMONTHDAY)=[1-9]\d{0,2}|(UNTIL|BYDAY|BYSETPOS|WKST)=.+)$`)
)

// parseYearly parses the RRULE of an event that first occurs on start. It returns false for any rule that a
// [yearlyRule] cannot express, such as a weekly rule, a list of months, or a rule in the lunar calendar.
func parseYearly(text string, start calendar.Date) (yearlyRule, bool) {
	parts := map[string]string{}
	for part := range strings.SplitSeq(strings.TrimSuffix(text, ";"), ";") {
		if !supportedPart.MatchString(part) {
			return yearlyRule{}, false
		}
		name, value, _ := strings.Cut(part, "=")
		parts[name] = value
	}
	number := func(name string) int {
		n, _ := strconv.Atoi(parts[name]) // 0 if the part is absent
		return n
	}

	year, month, day := start.Civil()
	rule := yearlyRule{
		start:    start,
		until:    math.MaxInt32,
		interval: max(number("INTERVAL"), 1),
		month:    cmp.Or(time.Month(number("BYMONTH")), month),
		day:      cmp.Or(number("BYMONTHDAY"), day),
	}

	// Outlook writes the last Monday as BYSETPOS=-1;BYDAY=MO instead of BYDAY=-1MO.
	weekday := parts["BYSETPOS"] + parts["BYDAY"]
	if weekday != "" {
		match := nthWeekday.FindStringSubmatch(weekday)
		if match == nil || parts["BYMONTHDAY"] != "" {
			return yearlyRule{}, false
		}
		rule.week, _ = strconv.Atoi(match[1])
		rule.weekday = time.Weekday(slices.Index(weekdays, match[2]))
	}

	hasValidEnd := true
	if count := number("COUNT"); count > 0 {
		rule.until = calendar.DateOf(year+(count-1)*rule.interval, time.December, 31)
	} else if until := parts["UNTIL"]; until != "" {
		rule.until, hasValidEnd = parseDay(until)
		if strings.HasSuffix(strings.TrimSuffix(until, "Z"), "5959") { // the last second before that day
			rule.until--
		}
	}

	// Without BYMONTH, a day or a weekday would refer to every month, or to the whole year.
	lacksMonth := parts["BYMONTH"] == "" && weekday+parts["BYMONTHDAY"] != ""
	return rule, parts["FREQ"] != "" && hasValidEnd && !lacksMonth && rule.month <= time.December
}

// dateIn returns the rule's date in year, or false if it has none. For example, 29 February has none in 2027.
func (r yearlyRule) dateIn(year int) (calendar.Date, bool) {
	first := calendar.DateOf(year, r.month, 1)
	date := first + calendar.Date(r.day-1)
	switch {
	case r.week > 0:
		date = first + calendar.Date(r.weekday-first.Weekday()+7)%7 + calendar.Date(7*(r.week-1))
	case r.week < 0:
		last := calendar.DateOf(time.Date(year, r.month+1, 0, 0, 0, 0, 0, time.UTC).Date())
		date = last - calendar.Date(last.Weekday()-r.weekday+7)%7 + calendar.Date(7*(r.week+1))
	}

	y, month, _ := date.Civil()
	isInMonth := y == year && month == r.month
	isDue := (year-r.start.Year())%r.interval == 0
	return date, isInMonth && isDue && r.start <= date && date <= r.until
}
