package calendar

import (
	"math"
	"slices"
	"time"
)

// Durations in microseconds, the unit of all times inside this package. A local time counts
// microseconds since 1970-01-01T00:00 local time; see Zone.local.
const (
	minute = int64(60_000_000)
	day    = minutesPerDay * minute
)

// maxDays bounds the validity, so that its open minutes fit an int32.
const maxDays = 366 * 1000

// buildIndex computes the calendar's lookup tables from its data.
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
			weekday = worked[0].For.Weekday() // it takes the hours of the closed day's weekday
		}
		sessions := hoursOn(c.data.sessionsAt(date), date, weekday)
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

	// The validity may begin or end in the middle of a provisional year.
	for _, year := range c.data.Provisional {
		first := max(int64(DateOf(year, time.January, 1)), c.first)
		last := min(int64(DateOf(year, time.December, 31)), c.last)
		c.provisional = append(c.provisional, [2]int64{first, last})
	}
	return nil
}

// hoursOn returns the hours that the sessions give a date, as if it fell on the given weekday.
func hoursOn(list []Sessions, date Date, weekday time.Weekday) []Session {
	_, m, day := date.Civil()
	for _, s := range list {
		if s.Days.Has(weekday) && s.Season.contains(monthDay(m, day)) {
			return s.Hours
		}
	}
	return nil
}

// internHours returns the index of sessions in c.hours, adding them if they are new.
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

func (c *Calendar) local(t time.Time) int64       { return c.zone.local(t.UnixMicro()) }
func (c *Calendar) instant(local int64) time.Time { return time.UnixMicro(c.zone.utc(local)).UTC() }
func (c *Calendar) covers(d int64) bool           { return c.first <= d && d <= c.last }

// rangeError returns the error of a count that leaves the validity.
func (c *Calendar) rangeError() error {
	return &RangeError{Calendar: c.data.Name, From: c.data.From, To: c.data.To}
}

// dayOf returns the day of a local instant.
func dayOf(local int64) int64 { return floorDiv(local, day) }

// on returns the local instants at which the session begins and ends on the day d.
func (s Session) on(d int64) (from, to int64) {
	return d*day + int64(s.From)*minute, d*day + int64(s.To)*minute
}

// isOpen reports whether the day d is within the validity and has a session.
func (c *Calendar) isOpen(d int64) bool { return c.covers(d) && c.dayHours[d-c.first] != 0 }

// endOfValidity returns the local instant at which the calendar's last day ends.
func (c *Calendar) endOfValidity() int64 { return (c.last + 1) * day }

// totalOpenTime returns the open time of the whole validity.
func (c *Calendar) totalOpenTime() int64 { return int64(c.minutes[len(c.dayHours)]) * minute }

// openTimeBeforeDay returns the open time from the start of the validity to the day d, which must be within it.
func (c *Calendar) openTimeBeforeDay(d int64) int64 { return int64(c.minutes[d-c.first]) * minute }

func (c *Calendar) hoursOf(d int64) []Session {
	if !c.covers(d) {
		return nil
	}
	return c.hours[c.dayHours[d-c.first]]
}

// closeOf returns the local instant at which an open day closes.
func (c *Calendar) closeOf(d int64) int64 {
	sessions := c.hoursOf(d)
	_, closes := sessions[len(sessions)-1].on(d)
	return closes
}

// rankOf returns the number of open days before d. That is also the index in c.open of
// the first open day at or after d.
func (c *Calendar) rankOf(d int64) int {
	index := min(max(d-c.first, 0), int64(len(c.dayHours))) // d may be outside the validity
	return int(c.rank[index])
}

// endOf returns the local instant at which an open day ends.
func (c *Calendar) endOf(date int64, ending Ending) int64 {
	if ending.AtMidnight {
		return (date + 1) * day
	}
	return c.closeOf(date)
}

// firstClosing returns the index in c.open of the first open day that ends at or after the local instant.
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

// openTimeBefore returns the open time from the start of the validity to a local
// instant.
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

// earliestWithOpenTime is the inverse of openTimeBefore: it returns the earliest local
// instant with that much open time before it. The amount must be positive and within the
// validity.
func (c *Calendar) earliestWithOpenTime(openTime int64) int64 {
	// A binary search finds the last open day that begins with less open time.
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
	return c.closeOf(date) // not reached for an amount within the validity
}

// anyProvisional reports whether any of the days from first to last is in a provisional year.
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
