package calendar

import (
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
	n := int(c.last - c.first + 1)
	c.dayHours = make([]uint8, n)
	c.rank = make([]int32, n+1)
	c.minutes = make([]int32, n+1)
	c.hours = [][]Span{nil}
	closures, worked := c.data.Closures, c.data.Worked
	for i := range n {
		d := Date(c.first) + Date(i)
		weekday := d.Weekday()
		for len(worked) > 0 && worked[0].Date < d {
			worked = worked[1:]
		}
		for len(closures) > 0 && closures[0].Date < d {
			closures = closures[1:]
		}
		if len(worked) > 0 && worked[0].Date == d {
			weekday = worked[0].For.Weekday()
		}
		spans := hoursOn(c.data.Sessions, d, weekday)
		if len(closures) > 0 && closures[0].Date == d {
			spans = closures[0].remaining(spans)
		}
		s, err := c.internHours(spans)
		if err != nil {
			return err
		}
		c.dayHours[i] = s
		c.rank[i+1] = c.rank[i]
		c.minutes[i+1] = c.minutes[i] + int32(totalMinutes(spans))
		if s != 0 {
			c.rank[i+1]++
			c.open = append(c.open, int32(d))
		}
	}
	for _, year := range c.data.Provisional {
		a := max(int64(DateOf(year, time.January, 1)), c.first)
		b := min(int64(DateOf(year, time.December, 31)), c.last)
		c.provisional = append(c.provisional, [2]int64{a, b})
	}
	return nil
}

// hoursOn returns the hours that the sessions give a date, as if it fell on the given weekday.
func hoursOn(list []Sessions, date Date, weekday time.Weekday) []Span {
	_, m, day := date.Civil()
	for _, s := range list {
		if s.Days.Has(weekday) && s.Season.contains(monthDay(m, day)) {
			return s.Hours
		}
	}
	return nil
}

// internHours returns the index of spans in c.hours, adding them if they are new.
func (c *Calendar) internHours(spans []Span) (uint8, error) {
	for i, known := range c.hours {
		if slices.Equal(known, spans) {
			return uint8(i), nil
		}
	}
	if len(c.hours) > 255 {
		return 0, inputError("the calendar has too many different daily schedules")
	}
	c.hours = append(c.hours, slices.Clone(spans))
	return uint8(len(c.hours) - 1), nil
}

func totalMinutes(spans []Span) int {
	sum := 0
	for _, s := range spans {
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

func (c *Calendar) hoursOf(d int64) []Span {
	if !c.covers(d) {
		return nil
	}
	return c.hours[c.dayHours[d-c.first]]
}

// closeOf returns the local instant at which an open day closes.
func (c *Calendar) closeOf(d int64) int64 {
	spans := c.hoursOf(d)
	return d*day + int64(spans[len(spans)-1].To)*minute
}

// rankOf returns the number of open days before d. That is also the index in c.open of
// the first open day at or after d.
func (c *Calendar) rankOf(d int64) int {
	return int(c.rank[min(max(d-c.first, 0), int64(len(c.dayHours)))])
}

// firstClosing returns the index in c.open of the first open day that closes at or after
// the local instant.
func (c *Calendar) firstClosing(local int64) int {
	d := dayOf(local)
	k := c.rankOf(d)
	if c.covers(d) && c.dayHours[d-c.first] != 0 && c.closeOf(d) < local {
		k++
	}
	return k
}

// openTimeBefore returns the open time from the start of the validity to a local
// instant.
func (c *Calendar) openTimeBefore(local int64) int64 {
	d := dayOf(local)
	switch {
	case d < c.first:
		return 0
	case d > c.last:
		return int64(c.minutes[len(c.dayHours)]) * minute
	}
	sum, in := int64(c.minutes[d-c.first])*minute, local-d*day
	for _, s := range c.hours[c.dayHours[d-c.first]] {
		from, to := int64(s.From)*minute, int64(s.To)*minute
		if in <= from {
			break
		}
		sum += min(in, to) - from
	}
	return sum
}

// earliestWithOpenTime is the inverse of openTimeBefore: it returns the earliest local
// instant with that much open time before it. The amount must be positive and within the
// validity.
func (c *Calendar) earliestWithOpenTime(openTime int64) int64 {
	lo, hi := 0, len(c.open) // search for the last open day that begins with less open time
	for hi-lo > 1 {
		mid := int(uint(lo+hi) >> 1)
		if int64(c.minutes[int64(c.open[mid])-c.first])*minute < openTime {
			lo = mid
		} else {
			hi = mid
		}
	}
	d := int64(c.open[lo])
	left := openTime - int64(c.minutes[d-c.first])*minute
	for _, s := range c.hours[c.dayHours[d-c.first]] {
		length := int64(s.To-s.From) * minute
		if left <= length {
			return d*day + int64(s.From)*minute + left
		}
		left -= length
	}
	return c.closeOf(d)
}

// anyProvisional reports whether any of the days a to b is in a provisional year.
func (c *Calendar) anyProvisional(a, b int64) bool {
	for _, u := range c.provisional {
		if a <= b && u[0] <= b && a <= u[1] {
			return true
		}
	}
	return false
}
