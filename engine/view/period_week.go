package view

import (
	"fmt"
	"regexp"
	"strconv"
	"strings"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/i18n"
)

const daysInWeek = 7

// weekRangeSeparator separates the first and the last week of a range, as in "2026-W38..2026-W50".
const weekRangeSeparator = ".."

var weekSyntax = regexp.MustCompile(`^([12][0-9]{3})-W([0-5][0-9])$`)

// WeekOf returns the ISO week that contains d, such as "2026-W50".
func WeekOf(d calendar.Date) Period {
	year, week := isoWeek(d)
	return Period(fmt.Sprintf("%04d-W%02d", year, week))
}

// DefaultPeriod returns the period that a report covers if the user does not choose one: the week that contains today,
// and the three weeks before it.
//
// DefaultPeriod serves motcua's own pages, and may change in any release.
func DefaultPeriod(today calendar.Date) Period { return WeeksUntil(today, 4) }

// WeeksUntil returns the range of n weeks that ends with the week containing d. For example, 4 weeks until 9 December
// 2026 are "2026-W47..2026-W50". If n is 1 or less, the result is a single week, such as "2026-W50".
//
// WeeksUntil serves motcua's own pages, and may change in any release.
func WeeksUntil(d calendar.Date, n int) Period {
	if n <= 1 {
		return WeekOf(d)
	}
	return WeekOf(d-calendar.Date(daysInWeek*(n-1))) + weekRangeSeparator + WeekOf(d)
}

// Weeks returns the ISO weeks that overlap p, the earliest first. For example, "2026-11" gives the weeks from
// "2026-W44" to "2026-W49". Weeks returns nil if p is malformed.
//
// Weeks serves motcua's own pages, and may change in any release.
func (p Period) Weeks() []Period {
	first, last, ok := p.Dates()
	if !ok {
		return nil
	}

	var weeks []Period
	for monday := mondayOf(first); monday <= last; monday += daysInWeek {
		weeks = append(weeks, WeekOf(monday))
	}
	return weeks
}

// weekDates returns the first Monday and the last Sunday of p, if p is a week such as "2026-W50" or a range such as
// "2026-W38..2026-W50". ok is false for any other period, for a week that does not exist, and for a range that ends
// before it starts.
func (p Period) weekDates() (first, last calendar.Date, ok bool) {
	from, to, isRange := strings.Cut(string(p), weekRangeSeparator)
	if !isRange {
		to = from
	}

	first, hasFirst := parseWeek(from)
	lastMonday, hasLast := parseWeek(to)
	if !hasFirst || !hasLast || lastMonday < first {
		return 0, 0, false
	}
	return first, lastMonday + daysInWeek - 1, true
}

// parseWeek parses an ISO week such as "2026-W50" and returns its Monday. ok is false if text is malformed, or if the
// year has no such week.
func parseWeek(text string) (monday calendar.Date, ok bool) {
	match := weekSyntax.FindStringSubmatch(text)
	if match == nil {
		return 0, false
	}
	year, _ := strconv.Atoi(match[1])
	week, _ := strconv.Atoi(match[2])

	// 4 January is always in week 1. A week that does not exist, such as 2025-W53, lands in another year, so formatting
	// the result again detects it.
	monday = mondayOf(calendar.DateOf(year, time.January, 4)) + calendar.Date(daysInWeek*(week-1))
	return monday, WeekOf(monday) == Period(text)
}

// weeksTitle returns a title for a range of ISO weeks, such as "weeks 38 to 50 of 2026". The two dates are any days in
// the range's first and last week.
func weeksTitle(first, last calendar.Date) i18n.Text {
	firstYear, firstWeek := isoWeek(first)
	lastYear, lastWeek := isoWeek(last)
	switch {
	case firstYear != lastYear:
		return i18n.T("week %d of %d to week %d of %d", firstWeek, firstYear, lastWeek, lastYear)
	case firstWeek != lastWeek:
		return i18n.T("weeks %d to %d of %d", firstWeek, lastWeek, lastYear)
	}
	return i18n.T("week %d of %d", lastWeek, lastYear)
}

func isoWeek(d calendar.Date) (year, week int) {
	year, month, day := d.Civil()
	return time.Date(year, month, day, 0, 0, 0, 0, time.UTC).ISOWeek()
}

func mondayOf(d calendar.Date) calendar.Date {
	daysSinceMonday := (d.Weekday() - time.Monday + daysInWeek) % daysInWeek
	return d - calendar.Date(daysSinceMonday)
}
