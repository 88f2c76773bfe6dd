package calendar

import (
	"math"
	"slices"
	"time"
)

// Durations in microseconds. Internally, this package represents a time as an int64 number of "local microseconds",
// counted from 1970-01-01T00:00 in the calendar's time zone (see Zone.local). It represents a date as an int64 number
// of days since 1970-01-01.
const (
	minute = int64(60_000_000)
	day    = minutesPerDay * minute
)

// maxDays limits a calendar's range of dates, so that its total working minutes fit in an int32.
const maxDays = 366 * 1000

// buildIndex fills in the calendar's lookup tables from c.data. For each date, the tables give the office hours and the
// running totals of open days and working minutes. Due dates can then be computed without a loop over the days.
func (c *Calendar) buildIndex() error {
	days := int(c.last - c.first + 1)
	c.dayHours = make([]uint8, days)
	c.rank = make([]int32, days+1)
	c.minutes = make([]int32, days+1)
	c.hours = [][]Session{nil} // index 0 is a closed day

	// Both lists are sorted by date, so the loop drops their past entries and reads only the first.
	closures := c.data.Closures
	worked := c.data.Worked
	for i := range days {
		date := Date(c.first) + Date(i)
		for len(worked) > 0 && worked[0].Date < date {
			worked = worked[1:]
		}
		for len(closures) > 0 && closures[0].Date < date {
			closures = closures[1:]
		}

		weekday := date.Weekday()
		if len(worked) > 0 && worked[0].Date == date {
			weekday = worked[0].For.Weekday() // a day worked in exchange has the hours of the weekday that it replaces
		}
		sessions := hoursOn(c.data.SessionsAt(date), date, weekday)
		if len(closures) > 0 && closures[0].Date == date {
			sessions = closures[0].remaining(sessions)
		}

		hoursIndex, err := c.internHours(sessions)
		if err != nil {
			return err
		}
		c.dayHours[i] = hoursIndex
		c.minutes[i+1] = c.minutes[i] + int32(totalMinutes(sessions))
		c.rank[i+1] = c.rank[i]
		if len(sessions) > 0 {
			c.rank[i+1]++
			c.open = append(c.open, int32(date))
		}
	}

	// Clamp each provisional year to the calendar's range, which may begin or end in the middle of a year.
	for _, year := range c.data.Provisional {
		first := max(int64(DateOf(year, time.January, 1)), c.first)
		last := min(int64(DateOf(year, time.December, 31)), c.last)
		c.provisional = append(c.provisional, [2]int64{first, last})
	}
	return nil
}

// hoursOn returns the office hours that a weekly schedule gives for a date, or nil if no item matches. The date selects
// the season, and weekday selects the day of the week. The two are separate because a Saturday that is worked in
// exchange for a Monday has Monday's hours.
func hoursOn(list []Sessions, date Date, weekday time.Weekday) []Session {
	for _, s := range list {
		if s.Days.Has(weekday) && s.Season.contains(date) {
			return s.Hours
		}
	}
	return nil
}

// internHours returns the index in c.hours of one day's office hours, and appends them first if they are new. It
// returns an *InputError if there would be more than 256 distinct daily schedules, because the index must fit in a
// byte.
func (c *Calendar) internHours(sessions []Session) (uint8, error) {
	for i, known := range c.hours {
		if slices.Equal(known, sessions) {
			return uint8(i), nil
		}
	}

	if len(c.hours) > math.MaxUint8 {
		return 0, inputError("the calendar has too many different daily schedules")
	}
	c.hours = append(c.hours, slices.Clone(sessions))
	return uint8(len(c.hours) - 1), nil
}

func totalMinutes(sessions []Session) int {
	sum := 0
	for _, s := range sessions {
		sum += s.To - s.From
	}
	return sum
}

// local converts t to microseconds since 1970-01-01T00:00 in the calendar's time zone.
func (c *Calendar) local(t time.Time) int64       { return c.zone.local(t.UnixMicro()) }
func (c *Calendar) instant(local int64) time.Time { return time.UnixMicro(c.zone.utc(local)).UTC() }
func (c *Calendar) covers(d int64) bool           { return c.first <= d && d <= c.last }

// rangeError returns the error for a calculation that needs a date outside the calendar's range.
func (c *Calendar) rangeError() error {
	return &RangeError{Calendar: c.data.Name, From: c.data.From, To: c.data.To}
}

// dayOf converts local microseconds to a date, in days since 1970.
func dayOf(local int64) int64 { return floorDiv(local, day) }

// on returns the times at which this period of office hours begins and ends on the given date. The date is in days and
// the results are in microseconds of local time, all since 1970.
func (s Session) on(d int64) (from, to int64) {
	return d*day + int64(s.From)*minute, d*day + int64(s.To)*minute
}

// isOpen reports whether the office has any working hours on the date d. It returns false outside the calendar's range.
func (c *Calendar) isOpen(d int64) bool { return c.covers(d) && c.dayHours[d-c.first] != 0 }

// endOfValidity returns 24:00 on the calendar's last date, in local microseconds.
func (c *Calendar) endOfValidity() int64 { return (c.last + 1) * day }

// totalOpenTime returns the total working time in the calendar's range, in microseconds.
func (c *Calendar) totalOpenTime() int64 { return int64(c.minutes[len(c.dayHours)]) * minute }

// openTimeBeforeDay returns the total working time, in microseconds, on all the calendar's dates before d. The date d
// must be within the calendar's range.
func (c *Calendar) openTimeBeforeDay(d int64) int64 { return int64(c.minutes[d-c.first]) * minute }

func (c *Calendar) hoursOf(d int64) []Session {
	if !c.covers(d) {
		return nil
	}
	return c.hours[c.dayHours[d-c.first]]
}

// closeOf returns the closing time on the date d, in local microseconds. The office must be open on that date.
func (c *Calendar) closeOf(d int64) int64 {
	sessions := c.hoursOf(d)
	_, closes := sessions[len(sessions)-1].on(d)
	return closes
}

// rankOf returns the number of open days in the calendar before the date d. That is also the index in c.open of the
// first open day on or after d, or len(c.open) if there is no such day.
func (c *Calendar) rankOf(d int64) int {
	index := min(max(d-c.first, 0), int64(len(c.dayHours))) // d may be outside the calendar's range
	return int(c.rank[index])
}

// endOf returns the time at which a limit in working days expires if the given date is its last day. That is closing
// time, or 24:00 if ending.AtMidnight is set. The result is in local microseconds since 1970. The office must be open
// on the date.
func (c *Calendar) endOf(date int64, ending Ending) int64 {
	if ending.AtMidnight {
		return (date + 1) * day
	}
	return c.closeOf(date)
}

// firstClosing returns the index in c.open of the first working day that ends at or after the given time, which is in
// local microseconds. A day ends at closing time, or at 24:00 if ending.AtMidnight is set. The result is len(c.open) if
// there is no such day.
func (c *Calendar) firstClosing(local int64, ending Ending) int {
	if ending.AtMidnight {
		return c.rankOf(firstEnding(local))
	}

	date := dayOf(local)
	if c.isOpen(date) && c.closeOf(date) < local {
		return c.rankOf(date) + 1
	}
	return c.rankOf(date)
}

// openTimeBefore returns the total working time, in microseconds, from the calendar's first day until the given time in
// local microseconds. Subtracting two results gives the working time between two times. Dates outside the calendar's
// range count as closed.
func (c *Calendar) openTimeBefore(local int64) int64 {
	date := dayOf(local)
	switch {
	case date < c.first:
		return 0
	case date > c.last:
		return c.totalOpenTime()
	}

	sum := c.openTimeBeforeDay(date)
	for _, session := range c.hoursOf(date) {
		opens, closes := session.on(date)
		if local <= opens {
			break
		}
		sum += min(local, closes) - opens
	}
	return sum
}

// earliestWithOpenTime returns the earliest time at which a given amount of working time has passed since the
// calendar's first day. It is the inverse of openTimeBefore. The amount is in microseconds, and must be positive and at
// most the calendar's total working time. The result is in local microseconds since 1970.
func (c *Calendar) earliestWithOpenTime(openTime int64) int64 {
	// Find, by binary search, the last open day that has less than openTime of working time before it.
	low := 0
	high := len(c.open)
	for high-low > 1 {
		middle := int(uint(low+high) >> 1)
		if c.openTimeBeforeDay(int64(c.open[middle])) < openTime {
			low = middle
		} else {
			high = middle
		}
	}
	date := int64(c.open[low])

	remaining := openTime - c.openTimeBeforeDay(date)
	for _, session := range c.hoursOf(date) {
		opens, closes := session.on(date)
		if remaining <= closes-opens {
			return opens + remaining
		}
		remaining -= closes - opens
	}
	return c.closeOf(date) // not reached if openTime is within its bounds
}

// anyProvisional reports whether any date in the range [first, last] is in a year whose days off are not officially
// decided yet. Dates are in days since 1970.
func (c *Calendar) anyProvisional(first, last int64) bool {
	if last < first {
		return false
	}
	for _, year := range c.provisional {
		if year[0] <= last && first <= year[1] {
			return true
		}
	}
	return false
}
