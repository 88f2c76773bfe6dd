package calendar

import (
	"math"
	"math/bits"
	"slices"
	"time"
)

// Due returns the due time of a timer with the given limit and start time. For example, 3 working days from any time on
// Monday are due at closing time on Thursday, if there is no holiday. The package documentation gives the rules.
//
// The timer does not run during pauses, which must be sorted and must not overlap. The timer may start during a pause.
// If it is paused indefinitely before the limit is used up, Due returns the zero time and no error.
//
// The second result reports whether the due time depends on a year whose days off are not decided yet. The error is an
// *InputError if the limit is invalid, or a *RangeError if a date outside the calendar's range is needed.
func (c *Calendar) Due(l Limit, start time.Time, pauses []Pause) (due time.Time, provisional bool, err error) {
	if err := l.Check(); err != nil {
		return time.Time{}, false, err
	}

	end, err := c.count(l, max(l.N, 1), start, pauses, true) // for SameDay, an N of 0 means 1
	if err != nil {
		return time.Time{}, false, err
	}
	return c.toInstant(end)
}

// AtCount returns the time at which a timer will have used n units of its limit. It is used to schedule warnings: for a
// warning 1 day before the end of a 5-day limit, pass n = 4. Unlike a due time, the result does not move forward if it
// falls on a closed day.
//
// The result is zero if n is below 1, or if a pause without an end stops the timer first. Pauses and errors are as for
// [Calendar.Due].
func (c *Calendar) AtCount(l Limit, n int64, start time.Time, pauses []Pause) (time.Time, error) {
	if err := l.Check(); err != nil {
		return time.Time{}, err
	}
	if n < 1 {
		return time.Time{}, nil
	}

	end, err := c.count(l, n, start, pauses, false)
	if err != nil {
		return time.Time{}, err
	}
	at, _, err := c.toInstant(end)
	return at, err
}

// AfterDue returns the time at which a timer will be overdue by a given amount, such as 1 working day. It is used to
// schedule overdue reminders. For example, 1 working day after a due time of Monday 17:00 or Monday 24:00 is closing
// time on Tuesday. Pauses postpone the result. The result does not move forward if it falls on a closed day.
//
// It returns an *InputError if the amount has a cut-off time or the unit SameDay. Otherwise it behaves like
// [Calendar.AtCount].
func (c *Calendar) AfterDue(l Limit, due time.Time, pauses []Pause) (time.Time, error) {
	if l.CutOff != 0 || l.Unit == SameDay {
		return time.Time{}, inputError("the delay between a due date and a reminder cannot be “same day” or have a cut-off time")
	}

	start := due
	if !l.Unit.isDuration() {
		// A count of days begins on the day after its start. Monday 24:00 is also Tuesday 00:00, so step back one
		// microsecond to make Tuesday the first day.
		start = due.Add(-Tick)
	}
	return c.AtCount(l, l.N, start, pauses)
}

// IsLater reports whether the first deadline is later than the second. The zero time means "no deadline", and counts as
// later than any other time.
func IsLater(a, b time.Time) bool { return !b.IsZero() && (a.IsZero() || a.After(b)) }

// toInstant converts an internally computed due time to a time.Time in UTC. The time is zero if the timer is paused
// indefinitely. The boolean reports whether the time depends on a year whose days off are not decided yet. The error is
// a *RangeError for a time after the year 9999.
func (c *Calendar) toInstant(end result) (at time.Time, provisional bool, err error) {
	if end.never {
		return time.Time{}, end.provisional, nil
	}

	utc := end.at
	if !end.isUTC {
		utc = c.zone.utc(end.at)
	}
	if utc > maxInstant {
		return time.Time{}, false, c.rangeError()
	}
	return time.UnixMicro(utc).UTC(), end.provisional, nil
}

// maxInstant is the last microsecond of the year 9999, the last year that RFC 3339 can express, in Unix microseconds.
const maxInstant = 253402300799_999999

// result is the outcome of counting a time limit: the time at which the limit is used up. It is provisional if it
// depends on a year whose days off are not decided yet.
type result struct {
	at          int64 // in microseconds since 1970, in local time unless isUTC is set
	isUTC       bool
	never       bool // the limit is not used up, because a pause has no end yet
	provisional bool
}

// maxCount caps the number of units that are counted, to prevent overflow. It is larger than any calendar's range, even
// in minutes.
const maxCount = 1 << 37

// count returns the time at which a timer with the given start will have run for the given number of units, not
// counting pauses. The limit supplies the unit and the counting rules, but limit.N is ignored.
//
// Set isDue when computing a due date, which may move forward from a closed date to the next open day. Warnings and
// reminders pass false.
func (c *Calendar) count(limit Limit, units int64, from time.Time, pauses []Pause, isDue bool) (result, error) {
	units = min(units, maxCount)
	from = limit.Start(from)
	start := c.local(from)

	// Minutes are counted from the exact start time.
	switch limit.Unit {
	case WorkingMinute:
		return c.countOpenTime(units*minute, start, pauses)
	case Minute:
		// Count elapsed minutes in UTC, so that daylight saving does not lengthen or shorten the limit.
		return countElapsed(units*minute, from.UnixMicro(), pauses), nil
	}

	// The other units count whole dates.
	base, isBaseProvisional, err := c.baseDate(limit, start)
	if err != nil {
		return result{}, err
	}

	pauses = c.withLeftOut(limit.NotCounting, Date(base), pauses)
	var end result
	switch limit.Unit {
	case Day:
		end, err = c.countDates(limit, base, base+units, pauses, isDue)
	case Month:
		end, err = c.countDates(limit, base, addMonths(base, units), pauses, isDue)
	default: // WorkingDay or SameDay
		end, err = c.countOpenDays(limit.Ending, base, units, pauses)
	}
	if err != nil {
		return result{}, err
	}
	awaitsHolidays := limit.NotCounting.HasHolidays() && !end.never && c.anyProvisional(base+1, dayOf(end.at-1))
	end.provisional = end.provisional || isBaseProvisional || awaitsHolidays
	return end, nil
}

// baseDate returns day zero of a time limit in days or months. Counting begins on the following day. Day zero is
// normally the date on which the timer starts, with two exceptions:
//
//   - An ordinary limit may have a cut-off time, such as 15:00. If the timer then starts at or after the cut-off, or on
//     a closed day, day zero is the next open day.
//   - A "same day" limit is counted as one working day. If it starts early enough to be due today, day zero is
//     yesterday, so that today is day one.
//
// The start time is in local microseconds and day zero is in days, both since 1970. The boolean reports whether day
// zero depends on a year whose days off are not decided yet.
func (c *Calendar) baseDate(limit Limit, start int64) (base int64, provisional bool, err error) {
	date := dayOf(start)
	// Without a cut-off or "same day", it does not matter whether the date is open, so the calendar need not cover it.
	if limit.CutOff == 0 && limit.Unit != SameDay {
		return date, false, nil
	}
	if !c.covers(date) {
		return 0, false, c.rangeError()
	}

	cutOff := day // without a cut-off, use 24:00
	if limit.CutOff != 0 {
		cutOff = int64(max(limit.CutOff, 0)) * minute // CutOffMidnight is negative
	}
	meetsCutOff := c.isOpen(date) && start-date*day < cutOff

	// A "same day" limit that starts too late is due on the next open day. That must be day one, so day zero stays at
	// the date of the start.
	switch {
	case limit.Unit == SameDay && meetsCutOff && start < c.endOf(date, limit.Ending):
		return date - 1, c.anyProvisional(date, date), nil
	case limit.Unit == SameDay || meetsCutOff:
		return date, c.anyProvisional(date, date), nil
	}

	// A start at or after the cut-off, or on a closed date, is treated as received on the next open day.
	next := c.rankOf(date + 1)
	if next == len(c.open) { // the calendar has no open day left
		return 0, false, c.rangeError()
	}
	base = int64(c.open[next])
	return base, c.anyProvisional(date, base), nil
}

// countOpenDays returns the time at which a limit of n working days is used up. Counting begins on day base+1, in days
// since 1970. A day counts only if the timer is not paused when the day ends. The given [Ending] selects whether a day
// ends at closing time or at 24:00.
func (c *Calendar) countOpenDays(ending Ending, base, n int64, pauses []Pause) (result, error) {
	// Fail if counting would begin outside the calendar's range, unless the timer is already paused indefinitely by
	// then.
	if !c.covers(base + 1) {
		if c.isPausedFrom(pauses, (base+1)*day) {
			return result{never: true}, nil
		}
		return result{}, c.rangeError()
	}

	// From here on, a day is an index into c.open, the list of working days. Begin with the day on which the limit
	// would end without pauses. Then add one for each day that would have counted but ends during a pause.
	first := c.rankOf(base + 1)
	target := int64(first) + n - 1
	for i := range pauses {
		pausedAt := c.local(pauses[i].From)
		firstPaused := max(c.firstClosing(pausedAt, ending), first)
		if int64(firstPaused) > target { // the limit is used up before this pause and the later ones
			break
		}

		if pauses[i].Open() {
			// If the pause begins after the calendar's last date, it is unknown whether the limit is used up first.
			if pausedAt > c.endOfValidity() {
				return result{}, c.rangeError()
			}
			return result{never: true, provisional: c.anyProvisional(base+1, dayOf(pausedAt))}, nil
		}
		firstResumed := c.firstClosing(c.local(pauses[i].To), ending)
		target += int64(max(firstResumed-firstPaused, 0))
	}

	if target >= int64(len(c.open)) { // the calendar ends before the limit is used up
		return result{}, c.rangeError()
	}
	last := int64(c.open[target])
	return result{at: c.endOf(last, ending), provisional: c.anyProvisional(base+1, last)}, nil
}

// countDates returns the time at which a limit in calendar days or months is used up. Counting begins on the day after
// the base date. Without pauses, the limit ends at 24:00 on the target date. Both dates are in days since 1970. Each
// midnight that passes while the timer is paused adds one day.
//
// Set isDue to compute a due date, which may move from a closed day to the next open day. Pass false for a warning or
// reminder, which may fall on a closed day.
func (c *Calendar) countDates(limit Limit, base, target int64, pauses []Pause, isDue bool) (result, error) {
	for i := range pauses {
		firstPaused := max(firstEnding(c.local(pauses[i].From)), base+1)
		if firstPaused > target { // the limit is used up before this pause and the later ones
			break
		}
		// If the pause has no end, the limit is never used up. There is no need to check that the calendar covers these
		// dates, because calendar days do not depend on office hours.
		if pauses[i].Open() {
			return result{never: true}, nil
		}
		firstResumed := firstEnding(c.local(pauses[i].To))
		target += max(firstResumed-firstPaused, 0)
	}

	// A warning or reminder does not move off a closed date, so it needs no calendar data and can be returned at once.
	// A date after the year 9999 could overflow, so leave it for c.covers to reject.
	endOfTarget := result{at: (target + 1) * day}
	if !isDue && target <= maxInstant/day {
		return endOfTarget, nil
	}

	// A fixed start can be so old that the limit ran out before the calendar begins. It must still count as expired.
	if limit.From != 0 && target < c.first {
		return endOfTarget, nil
	}

	// The calendar has data for only a range of dates. Reject a due date outside that range, because it is unknown
	// whether the office is closed then.
	if !c.covers(target) {
		return result{}, c.rangeError()
	}
	if !c.rollsForward(limit.Ending) {
		return endOfTarget, nil
	}
	return c.rollForward(target, pauses)
}

// rollsForward reports whether a due date that falls on a closed day moves to the next open day. That is the default. A
// calendar can turn it off with NoRollForward, and an individual time limit can turn it back on with
// Ending.RollsForward.
func (c *Calendar) rollsForward(ending Ending) bool {
	return ending.RollsForward || !c.data.NoRollForward
}

// rollForward moves a due date off a closed day. For example, a limit that ends on a Saturday is due on Monday at
// 24:00. The target parameter is the limit's last date, in days since 1970. If the office is open on that date, the
// result is simply 24:00 on that date.
//
// When it looks for the next open day, it skips any day on which the timer is paused at 24:00.
func (c *Calendar) rollForward(target int64, pauses []Pause) (result, error) {
	if c.isOpen(target) {
		return result{at: (target + 1) * day, provisional: c.anyProvisional(target, target)}, nil
	}

	next, never := c.nextRunning(target, pauses)
	if never {
		return result{never: true, provisional: c.anyProvisional(target, target)}, nil
	}
	if next > c.last {
		return result{}, c.rangeError()
	}
	return result{at: (next + 1) * day, provisional: c.anyProvisional(target, next)}, nil
}

// nextRunning finds the day to which a due date moves when it falls on a closed day. It returns the first open day
// after the given date, skipping any day that ends during a pause of the timer. Dates are in days since 1970.
//
// The second result is true if there is no such day because the timer is paused indefinitely. If the calendar simply
// runs out of open days, the results are math.MaxInt64 and false.
func (c *Calendar) nextRunning(d int64, pauses []Pause) (next int64, never bool) {
	candidate := c.rankOf(d + 1) // an index in c.open
	for i := range pauses {
		if candidate == len(c.open) {
			break
		}
		firstPaused := firstEnding(c.local(pauses[i].From))
		if firstPaused > int64(c.open[candidate]) { // the candidate ends before this pause and the later ones
			break
		}

		if pauses[i].Open() {
			return 0, true
		}
		// Skip the open days that end during this pause. If the pause was over before the candidate day ends, keep the
		// candidate.
		firstResumed := firstEnding(c.local(pauses[i].To))
		candidate = max(candidate, c.rankOf(firstResumed))
	}

	// The calendar has no open day left. That is not a range error if the timer is paused indefinitely by then.
	if candidate == len(c.open) {
		return math.MaxInt64, c.isPausedFrom(pauses, c.endOfValidity())
	}
	return int64(c.open[candidate]), false
}

// isPausedFrom reports whether a timer is paused indefinitely at the given time, in local microseconds. That means that
// its last pause has begun by then and has no end.
func (c *Calendar) isPausedFrom(pauses []Pause, from int64) bool {
	n := len(pauses)
	return n > 0 && pauses[n-1].Open() && c.local(pauses[n-1].From) <= from
}

// firstEnding returns the date of the given time, treating midnight as the end of a day. For example, Tuesday 09:00
// gives Tuesday, but Tuesday 00:00 gives Monday. The time is in local microseconds and the date is in days, both since
// 1970.
func firstEnding(local int64) int64 { return floorDiv(local+day-1, day) - 1 }

// countOpenTime returns the time at which a limit in working minutes is used up. Only time that is within office hours
// and outside pauses counts. need is the limit's length in microseconds. start is in microseconds since 1970 in local
// time.
func (c *Calendar) countOpenTime(need, start int64, pauses []Pause) (result, error) {
	startDate := dayOf(start)
	// Fail if the start is outside the calendar's range, because openTimeBefore would treat the unknown dates as
	// closed. This applies even if the timer is paused from the start.
	if !c.covers(startDate) {
		return result{}, c.rangeError()
	}

	// From here on, a moment is represented by the total working time before it, so the limit ends at begin+need.
	// Working time spent in pauses after the start is then added to that sum.
	begin := c.openTimeBefore(start)
	target := begin + need
	for i := range pauses {
		pausedAt := c.local(pauses[i].From)
		paused := max(c.openTimeBefore(pausedAt), begin)
		if paused >= target { // the limit is used up before this pause and the later ones
			break
		}

		if pauses[i].Open() {
			// If the pause begins after the calendar's last date, it is unknown whether the limit is used up first.
			if pausedAt > c.endOfValidity() {
				return result{}, c.rangeError()
			}
			return result{never: true, provisional: c.anyProvisional(startDate, dayOf(pausedAt))}, nil
		}
		resumed := c.openTimeBefore(c.local(pauses[i].To))
		target += max(resumed-paused, 0)
	}

	if target > c.totalOpenTime() { // the calendar ends before the limit is used up
		return result{}, c.rangeError()
	}
	end := c.earliestWithOpenTime(target)
	return result{at: end, provisional: c.anyProvisional(startDate, dayOf(end))}, nil
}

// countElapsed returns the time at which a limit in elapsed time, such as 48 hours, is used up. Pauses postpone the
// result, but office hours, holidays and daylight saving do not affect it. need is the length of the limit in
// microseconds. start is in Unix microseconds.
func countElapsed(need, start int64, pauses []Pause) result {
	due := start + need
	for i := range pauses {
		paused := max(pauses[i].From.UnixMicro(), start)
		if paused >= due {
			break
		}
		if pauses[i].Open() {
			return result{never: true}
		}
		resumed := max(pauses[i].To.UnixMicro(), paused)
		due += resumed - paused
	}
	return result{at: due, isUTC: true}
}

// AtPercent returns the time at which a timer will have used the given percentage of its limit, from 1 to 100. It is
// used to schedule warnings. Pauses are as for [Calendar.Due].
//
// A limit in minutes is divided exactly. A limit in days is rounded down to whole days, so 50% of 5 days is the end of
// the second day. A working day ends at closing time, and a calendar day at 24:00.
//
// The result is zero if rounding leaves no whole day, or if a pause without an end stops the timer first. A limit in
// months or with the unit SameDay has no fixed length, and gives an *InputError.
func (c *Calendar) AtPercent(l Limit, percent int, start time.Time, pauses []Pause) (time.Time, error) {
	if err := l.Check(); err != nil {
		return time.Time{}, err
	}
	// These two units do not stand for a fixed number of days or minutes.
	if l.Unit == Month || l.Unit == SameDay {
		return time.Time{}, inputError("a percentage cannot be used with months, years or “same day”")
	}
	if percent < 1 || percent > 100 {
		return time.Time{}, inputError("the percentage must be from 1 to 100")
	}

	if l.Unit.isDuration() {
		return c.atPercentOfDuration(l, percent, l.Start(start), pauses)
	}

	// N times percent may not fit in 64 bits.
	high, low := bits.Mul64(uint64(l.N), uint64(percent))
	days, _ := bits.Div64(high, low, 100)
	return c.AtCount(l, int64(days), start, pauses)
}

// atPercentOfDuration returns the time at which a timer will have used the given percentage of its limit. The limit
// must be valid, and in elapsed or working minutes. The result is zero if a pause without an end stops the timer first.
func (c *Calendar) atPercentOfDuration(limit Limit, percent int, start time.Time, pauses []Pause) (time.Time, error) {
	// Dividing first avoids an overflow, and is exact because a minute is a multiple of 100 microseconds.
	need := min(limit.N, maxCount) * minute / 100 * int64(percent)
	if limit.Unit == Minute {
		at, _, err := c.toInstant(countElapsed(need, start.UnixMicro(), pauses))
		return at, err
	}

	end, err := c.countOpenTime(need, c.local(start), pauses)
	if err != nil {
		return time.Time{}, err
	}
	at, _, err := c.toInstant(end)
	return at, err
}

// BeforeDue counts back a given amount of time from a due time, for example to schedule a warning. For a due time of
// Friday 17:00, in a week without holidays:
//
//   - 2 working days before is closing time on Wednesday;
//   - 2 days before is Wednesday 24:00;
//   - 60 minutes before is Friday 16:00.
//
// Counting back months gives 24:00, as for days. Counting back working minutes gives the latest time at which that much
// working time remains. A due time of Friday 24:00 is read as Saturday 00:00, so days are then counted back from
// Saturday.
//
// It returns an *InputError if the amount is invalid or has the unit SameDay. It returns a *RangeError if working time
// would be counted outside the calendar's range, or if the result is before 2 January of the year 1, UTC.
func (c *Calendar) BeforeDue(l Limit, due time.Time) (time.Time, error) {
	if err := l.Check(); err != nil {
		return time.Time{}, err
	}

	n := min(l.N, maxCount)
	var utc int64
	// Subtract elapsed minutes in UTC, so that daylight saving does not affect them. The other units follow local time.
	if l.Unit == Minute {
		utc = due.UnixMicro() - n*minute
	} else {
		local, err := c.countBack(l.Unit, n, c.local(due))
		if err != nil {
			return time.Time{}, err
		}
		utc = c.zone.utc(local)
	}

	if utc < minInstant {
		return time.Time{}, c.rangeError()
	}
	return time.UnixMicro(utc).UTC(), nil
}

// countBack returns the time that lies n units before a due time, such as 2 working days before a deadline. Both times
// are in local microseconds since 1970. A count of days or months gives 24:00 on the resulting date, and a count of
// working days gives closing time. It does not support elapsed minutes, which [Calendar.BeforeDue] subtracts itself in
// UTC.
func (c *Calendar) countBack(unit Unit, n, due int64) (int64, error) {
	// A huge n would overflow in microseconds, so clamp the date to earliestDate. That date is just before the first
	// supported time (minInstant), so BeforeDue still rejects the result.
	const earliestDate = minInstant/day - 2

	dueDate := dayOf(due)
	switch unit {
	case Day:
		date := max(dueDate-n, earliestDate)
		return (date + 1) * day, nil
	case Month:
		date := max(addMonths(dueDate, -n), earliestDate)
		return (date + 1) * day, nil
	// Working days and minutes depend on office hours, so they cannot be counted outside the calendar's range.
	case WorkingDay:
		index := int64(c.rankOf(dueDate)) - n
		if !c.covers(dueDate) || index < 0 {
			return 0, c.rangeError()
		}
		return c.closeOf(int64(c.open[index])), nil
	case WorkingMinute:
		openTime := c.openTimeBefore(due) - n*minute
		if !c.covers(dueDate) || openTime < 0 {
			return 0, c.rangeError()
		}
		return c.latestWithOpenTime(openTime), nil
	default:
		return 0, inputError("the time between a warning and the due date cannot be “same day”; give a length of time, such as “1 working day”")
	}
}

// minInstant is the start of 2 January of the year 1, in Unix microseconds. The extra day is a margin for conversion to
// local time.
const minInstant = -62135596800_000000 + day

// latestWithOpenTime converts a running total of working time, counted from the calendar's first day, to a local time.
// Both are in microseconds. The total stands still while the office is closed, so many times can match, and the latest
// is returned. For example, a total that is reached at closing time gives the next opening time.
//
// openTime must be less than the working time of the whole calendar.
func (c *Calendar) latestWithOpenTime(openTime int64) int64 {
	// Find where one more microsecond of working time ends, and step back by that microsecond.
	return c.earliestWithOpenTime(openTime+1) - 1
}

// Pause is an interval [From, To) during which a timer does not run. To is zero if the pause has not ended yet.
type Pause struct{ From, To time.Time }

// Open reports whether the pause has no end yet.
func (p Pause) Open() bool { return p.To.IsZero() }

// checkPauses validates the periods during which a timer was paused. The q parameter describes the timer whose due date
// is wanted. The result is a copy of q.Pauses that is sorted, merged and truncated to microseconds, as [Calendar.Due]
// requires.
//
// It returns an *InputError if a pause ends before it begins, or does not begin after the timer's start. The second
// check is skipped for the timer of a real case (q.Running), because such a timer may start paused.
func checkPauses(q *Question) ([]Pause, error) {
	pauses := make([]Pause, 0, len(q.Pauses))
	for _, pause := range q.Pauses {
		pause.From = Truncate(pause.From)
		if !pause.Open() {
			pause.To = Truncate(pause.To)
		}

		if !pause.Open() && pause.To.Before(pause.From) {
			return nil, inputError("a pause ends before it begins")
		}
		if !q.Running && !pause.From.After(q.Start) {
			return nil, inputError("a pause must begin after the time limit starts")
		}
		pauses = append(pauses, pause)
	}
	return MergePauses(pauses), nil
}

// MergePauses sorts pauses by start time, merges those that overlap or touch, and drops empty ones. It modifies the
// slice in place, and returns the shortened slice.
func MergePauses(pauses []Pause) []Pause {
	slices.SortStableFunc(pauses, func(a, b Pause) int { return a.From.Compare(b.From) })

	merged := pauses[:0]
	for _, pause := range pauses {
		if pause.To.Equal(pause.From) {
			continue
		}
		if len(merged) == 0 {
			merged = append(merged, pause)
			continue
		}

		last := &merged[len(merged)-1]
		switch {
		case last.Open(): // a pause without an end covers all later pauses
			return merged
		case pause.From.After(last.To):
			merged = append(merged, pause)
		// Extend the previous pause if this one ends later. Otherwise this pause is already covered, and is dropped.
		case pause.Open() || pause.To.After(last.To):
			last.To = pause.To
		}
	}
	return merged
}
