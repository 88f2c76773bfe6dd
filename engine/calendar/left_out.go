package calendar

import (
	"slices"
	"strings"
	"time"

	"github.com/motcua/motcua/engine/i18n"
)

// LeftOut lists the days that a [Limit] does not count, separated by ", ". An item is [Holidays], a day of each year
// such as "25 December", or a range of such days, as in "24 December to 1 January". The zero value leaves no day out.
//
// A day that is left out is treated as if the timer were paused on it. A day that is also paused is thus left out once.
type LeftOut string

// Holidays is the item of a [LeftOut] that stands for every date on which one of the calendar's closures shuts the
// office all day. It does not include ordinary weekly days off.
const Holidays = "holidays"

// With returns o with one more item, in sorted order and without duplicates. It returns false if item is invalid.
func (o LeftOut) With(item string) (LeftOut, bool) {
	if _, isRange := parseDayRange(item); !isRange && item != Holidays {
		return o, false
	}
	items := append(o.Items(), item)
	slices.Sort(items)
	return LeftOut(strings.Join(slices.Compact(items), ", ")), true
}

// Items returns the items of o.
func (o LeftOut) Items() []string {
	if o == "" {
		return nil
	}
	return strings.Split(string(o), ", ")
}

// HasHolidays reports whether o includes [Holidays].
func (o LeftOut) HasHolidays() bool { return strings.Contains(string(o), Holidays) }

// LeavesNoDay reports whether o leaves out every day of an ordinary year, as "2 January to 1 January" does.
func (o LeftOut) LeavesNoDay() bool {
	first, last := DateOf(2025, time.January, 1), DateOf(2025, time.December, 31)
	for day := first; day <= last; day++ {
		covers := func(item string) bool {
			days, isRange := parseDayRange(item)
			// The range has begun if its next end comes before its next start.
			return isRange && days.To.OnOrAfter(day) < days.From.OnOrAfter(day+1)
		}
		if !slices.ContainsFunc(o.Items(), covers) {
			return false
		}
	}
	return true
}

// Qualify returns limit, the text of a time limit, followed by the days that o leaves out, if there are any.
func (o LeftOut) Qualify(limit i18n.Text) i18n.Text {
	if o == "" {
		return limit
	}

	var texts []i18n.Text
	for _, item := range o.Items() {
		switch days, isRange := parseDayRange(item); {
		case !isRange:
			texts = append(texts, i18n.T("left_out::holidays"))
		case days.From == days.To:
			texts = append(texts, days.From.Text())
		default:
			texts = append(texts, i18n.T("left_out::%s to %s", days.From.Text(), days.To.Text()))
		}
	}
	return i18n.T("%s (not counting %s)", limit, i18n.Join(texts, ", "))
}

// parseDayRange parses "24 December to 1 January", or a single day such as "25 December".
func parseDayRange(s string) (Season, bool) {
	first, last, isRange := strings.Cut(s, " to ")
	if !isRange {
		last = first
	}
	from, hasFrom := ParseDayOfYear(first)
	to, hasTo := ParseDayOfYear(last)
	return Season{From: from, To: to}, hasFrom && hasTo
}

// ParseDayOfYear parses a day that every year has, such as "31 March". It returns false for "29 February", and for any
// other spelling, such as "01 May".
func ParseDayOfYear(s string) (MonthDay, bool) {
	const layout = "2 January 2006"
	s += " 2025" // not a leap year
	t, err := time.Parse(layout, s)
	if err != nil || t.Format(layout) != s {
		return 0, false
	}
	return monthDay(t.Month(), t.Day()), true
}

// OnOrAfter returns the first date from d on that has this month and day.
func (md MonthDay) OnOrAfter(d Date) Date {
	date := DateOf(d.Year(), time.Month(md/100), int(md%100))
	if date < d {
		return DateOf(d.Year()+1, time.Month(md/100), int(md%100))
	}
	return date
}

// Text formats md for display, as in "31 March".
func (md MonthDay) Text() i18n.Text {
	date := time.Date(2024, time.Month(md/100), int(md%100), 0, 0, 0, 0, time.UTC)
	return i18n.Compose(func(in func(i18n.Text) string) string { return date.Format(in(i18n.T("day_of_year::2 January"))) })
}

// withLeftOut returns pauses together with a pause for each run of days that o leaves out, from the date first to the
// end of the calendar. It does not modify pauses.
func (c *Calendar) withLeftOut(o LeftOut, first Date, pauses []Pause) []Pause {
	if o == "" {
		return pauses
	}

	all := slices.Clone(pauses)
	// A day counts if the timer is running when the day ends, so the pause includes the last midnight but not the first.
	add := func(from, to Date) {
		all = append(all, Pause{From: c.Midnight(from).Add(Tick), To: c.Midnight(to + 1).Add(Tick)})
	}
	for _, item := range o.Items() {
		days, isRange := parseDayRange(item)
		// Begin a year early, because first may lie within a range.
		for from := first - 366; isRange && from <= c.data.To; from++ {
			from = days.From.OnOrAfter(from)
			add(from, days.To.OnOrAfter(from))
		}
	}
	for _, closure := range c.data.Closures {
		if o.HasHolidays() && len(closure.Hours) == 0 {
			add(closure.Date, closure.Date)
		}
	}
	return MergePauses(all)
}
