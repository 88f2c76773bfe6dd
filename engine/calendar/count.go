package calendar

import (
	"math"
	"math/bits"
	"slices"
	"time"
)

// Due returns the earliest time at which the limit, counted from start, is used up. Pauses must be
// sorted and disjoint. If one begins at or before start, the timer starts paused.
//
// A zero due without an error means that an open pause defers the due time. provisional reports
// that the count used a year whose days off are not decided yet. The error is an *InputError, or a
// *RangeError if the count needs a date outside the calendar's validity.
func (c *Calendar) Due(l Limit, start time.Time, pauses []Pause) (due time.Time, provisional bool, err error) {
	if err := l.Check(); err != nil {
		return time.Time{}, false, err
	}

	end, err := c.count(l, max(l.N, 1), start, pauses, true) // the N of SameDay may be 0, which means 1
	if err != nil {
		return time.Time{}, false, err
	}
	return c.toInstant(end)
}

// AtCount returns the time at which the count of l reaches n units, which is where a warning stated
// as "before due" falls. The result is not moved off closed days. It is zero if n is below 1 or an
// open pause keeps the count from reaching n. Pauses and errors are as for Due.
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

// AfterDue returns the time l after a due time, for overdue reminders. The due date is not counted
// again, even if it ends at 24:00. The result is not moved off closed days.
func (c *Calendar) AfterDue(l Limit, due time.Time, pauses []Pause) (time.Time, error) {
	if l.CutOff != 0 || l.Unit == SameDay {
		return time.Time{}, inputError("a reminder after the due date cannot use a cut-off or «same day»")
	}

	start := due
	if !l.Unit.isDuration() {
		// A count of dates leaves out the date of its start. For a due time at 24:00, that would be the next date.
		start = due.Add(-Tick)
	}
	return c.AtCount(l, l.N, start, pauses)
}

// IsLater reports whether the due a is after the due b. Zero is no due, which is the latest.
func IsLater(a, b time.Time) bool { return !b.IsZero() && (a.IsZero() || a.After(b)) }

// toInstant converts the end of a count to the results of [Calendar.Due].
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

// maxInstant is the end of the year 9999, the last year that RFC 3339 can express.
const maxInstant = 253402300799_999999

// result is where a count ended.
type result struct {
	at          int64 // a local instant, unless isUTC
	isUTC       bool
	never       bool // an open pause keeps the count from ending
	provisional bool
}

// maxCount caps a count at a number that is beyond every calendar and still safe to
// multiply and add.
const maxCount = 1 << 37

// count counts that many units of limit from an instant. isDue says whether the result is a due, which may
// roll forward from a closed date to the next open day.
func (c *Calendar) count(limit Limit, units int64, from time.Time, pauses []Pause, isDue bool) (result, error) {
	units = min(units, maxCount)
	start := c.local(from)

	// A duration runs from the exact start.
	switch limit.Unit {
	case WorkingMinute:
		return c.countOpenTime(units*minute, start, pauses)
	case Minute:
		// Elapsed minutes are counted in UTC, so that a change of the clocks does not lengthen or shorten them.
		return countElapsed(units*minute, from.UnixMicro(), pauses), nil
	}

	// The other units count whole dates.
	base, isBaseProvisional, err := c.baseDate(limit, start)
	if err != nil {
		return result{}, err
	}

	var end result
	switch limit.Unit {
	case Day:
		end, err = c.countDates(limit.Ending, base, base+units, pauses, isDue)
	case Month:
		end, err = c.countDates(limit.Ending, base, addMonths(base, units), pauses, isDue)
	default: // WorkingDay or SameDay
		end, err = c.countOpenDays(limit.Ending, base, units, pauses)
	}
	if err != nil {
		return result{}, err
	}
	end.provisional = end.provisional || isBaseProvisional
	return end, nil
}

// baseDate returns the date after which counting begins. That is normally the start's
// own date. A cut-off may move it to the next open day, and for same day it is the day
// before if the start's date still counts.
func (c *Calendar) baseDate(limit Limit, start int64) (base int64, provisional bool, err error) {
	date := dayOf(start)
	// Without a cut-off or "same day", it does not matter whether the date is open, so the calendar need not cover it.
	if limit.CutOff == 0 && limit.Unit != SameDay {
		return date, false, nil
	}
	if !c.covers(date) {
		return 0, false, c.rangeError()
	}

	cutOff := day // no cut-off is one at 24:00
	if limit.CutOff != 0 {
		cutOff = int64(max(limit.CutOff, 0)) * minute // CutOffMidnight is negative
	}
	meetsCutOff := c.isOpen(date) && start-date*day < cutOff

	// "Same day" is due at today's close if the start is in time for it, and otherwise at the next close. A late start
	// must not also move its base on, as below, because that would add a second day.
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

// countOpenDays finds the end of the nth open day after base, counting only days at whose end the timer runs.
func (c *Calendar) countOpenDays(ending Ending, base, n int64, pauses []Pause) (result, error) {
	// A count that begins outside the validity fails, unless the timer is paused from then on and needs no date.
	if !c.covers(base + 1) {
		if c.isPausedFrom(pauses, (base+1)*day) {
			return result{never: true}, nil
		}
		return result{}, c.rangeError()
	}

	// Days are indexes in c.open here. Each close that a pause covers moves the target on by one. Closes before the
	// first counted day do not matter, so a pause that begins earlier is cut to that day, and one that also ends
	// earlier adds nothing.
	first := c.rankOf(base + 1)
	target := int64(first) + n - 1
	for i := range pauses {
		pausedAt := c.local(pauses[i].From)
		firstPaused := max(c.firstClosing(pausedAt, ending), first)
		if int64(firstPaused) > target { // the limit is used up before this pause and the later ones
			break
		}

		if pauses[i].Open() {
			if pausedAt > c.endOfValidity() { // the limit may be used up before, on dates that are unknown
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

// countDates finds the end of the last counted date. That is target, plus one day for
// each date after base whose 24:00 is paused. A due may roll forward from a closed date.
func (c *Calendar) countDates(ending Ending, base, target int64, pauses []Pause, isDue bool) (result, error) {
	for i := range pauses {
		firstPaused := max(firstEnding(c.local(pauses[i].From)), base+1)
		if firstPaused > target { // the limit is used up before this pause and the later ones
			break
		}
		// Unlike open days, dates are counted without the calendar, so this holds outside its validity too.
		if pauses[i].Open() {
			return result{never: true}, nil
		}
		firstResumed := firstEnding(c.local(pauses[i].To))
		target += max(firstResumed-firstPaused, 0)
	}

	// A warning or reminder is not moved off a closed date, so it may lie outside the validity. A date past the year
	// 9999 could overflow in microseconds, so it goes on to the range check.
	endOfTarget := result{at: (target + 1) * day}
	if !isDue && target <= maxInstant/day {
		return endOfTarget, nil
	}

	// A due date must be within the validity, where it is known whether it is closed. That is required with
	// NoRollForward too, although the answer would then not depend on it.
	if !c.covers(target) {
		return result{}, c.rangeError()
	}
	if !c.rollsForward(ending) {
		return endOfTarget, nil
	}
	return c.rollForward(target, pauses)
}

// rollsForward reports whether a due date moves off a closed date.
func (c *Calendar) rollsForward(ending Ending) bool {
	return ending.RollsForward || !c.data.NoRollForward
}

// rollForward finds the due time of a count whose last date is target. That is the end of target if it is open, and
// otherwise the end of the next open day at whose 24:00 the timer runs.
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

// nextRunning returns the first open day after d at whose 24:00 the timer runs. If there
// is none, never reports whether an open pause is the reason; if not, next is beyond the
// validity.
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
		// The candidate moves on to the first open day whose 24:00 is at or after the end of the pause. A pause that
		// ended earlier leaves it where it is.
		firstResumed := firstEnding(c.local(pauses[i].To))
		candidate = max(candidate, c.rankOf(firstResumed))
	}

	// The calendar has no open day left. A timer that is paused for good by then needs none, so that is no range error.
	if candidate == len(c.open) {
		return math.MaxInt64, c.isPausedFrom(pauses, c.endOfValidity())
	}
	return int64(c.open[candidate]), false
}

// isPausedFrom reports whether an open pause stops the timer from the local instant on, so
// that no later date is read.
func (c *Calendar) isPausedFrom(pauses []Pause, from int64) bool {
	n := len(pauses)
	return n > 0 && pauses[n-1].Open() && c.local(pauses[n-1].From) <= from
}

// firstEnding returns the first date whose 24:00 is at or after the local instant.
func firstEnding(local int64) int64 { return floorDiv(local+day-1, day) - 1 }

// countOpenTime finds the instant at which need microseconds of open time have run since
// start.
func (c *Calendar) countOpenTime(need, start int64, pauses []Pause) (result, error) {
	startDate := dayOf(start)
	// openTimeBefore takes the dates outside the validity for closed, although they may have been open. Unlike
	// countOpenDays, this count makes no exception for a timer that is paused from the start.
	if !c.covers(startDate) {
		return result{}, c.rangeError()
	}

	// An instant is measured here by the open time before it. The open time in a pause moves the target on, except for
	// the part of the pause that lies before the start.
	begin := c.openTimeBefore(start)
	target := begin + need
	for i := range pauses {
		pausedAt := c.local(pauses[i].From)
		paused := max(c.openTimeBefore(pausedAt), begin)
		if paused >= target { // the limit is used up before this pause and the later ones
			break
		}

		if pauses[i].Open() {
			if pausedAt > c.endOfValidity() { // the limit may be used up before, on dates that are unknown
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

// countElapsed finds the instant at which need microseconds have run since start,
// ignoring the calendar and its clocks. start is in UTC.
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

// AtPercent returns the time of a warning at a percentage of the limit. For a limit of n counted
// days that is the close (24:00 for days and weeks) of day floor(percent*n/100). For open or
// elapsed minutes it is exact to the microsecond. The result is zero if that day is 0 or an open
// pause keeps the count from reaching it. A percentage of months or of same day is an *InputError.
// Pauses are as for Due.
func (c *Calendar) AtPercent(l Limit, percent int, start time.Time, pauses []Pause) (time.Time, error) {
	if err := l.Check(); err != nil {
		return time.Time{}, err
	}
	// A percentage is taken of a number of days or minutes, and neither of these units has a fixed number of them.
	if l.Unit == Month || l.Unit == SameDay {
		return time.Time{}, inputError("a percentage cannot be used with months, years or «same day»")
	}
	if percent < 1 || percent > 100 {
		return time.Time{}, inputError("the percentage must be from 1 to 100")
	}

	if l.Unit.isDuration() {
		return c.atPercentOfDuration(l, percent, start, pauses)
	}

	// N times percent may not fit in 64 bits.
	high, low := bits.Mul64(uint64(l.N), uint64(percent))
	days, _ := bits.Div64(high, low, 100)
	return c.AtCount(l, int64(days), start, pauses)
}

// atPercentOfDuration is AtPercent for a valid limit in minutes.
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

// BeforeDue returns the time of a warning l before a due time. For working days that is the close
// of the nth open day before the due date. For days and months it is 24:00 of the date that lies
// that long before it. For minutes it is the latest time at which that much time remains. Unlike
// [Calendar.DueDate], it takes a due time at midnight to be on the date that then begins.
//
// An invalid limit, or one of same day, is an *InputError. It is a *RangeError if working time would
// be counted outside the calendar's validity, or if the result is before 2 January of the year 1, UTC.
func (c *Calendar) BeforeDue(l Limit, due time.Time) (time.Time, error) {
	if err := l.Check(); err != nil {
		return time.Time{}, err
	}

	n := min(l.N, maxCount)
	var utc int64
	// Elapsed minutes ignore changes of the clocks, so they are subtracted in UTC. The other units follow local time.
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

// countBack is BeforeDue for n of any unit but Minute. due and the result are local instants.
func (c *Calendar) countBack(unit Unit, n, due int64) (int64, error) {
	// An earlier date could overflow in microseconds. This one still ends before minInstant, so BeforeDue rejects it.
	const earliestDate = minInstant/day - 2

	dueDate := dayOf(due)
	switch unit {
	case Day:
		date := max(dueDate-n, earliestDate)
		return (date + 1) * day, nil
	case Month:
		date := max(addMonths(dueDate, -n), earliestDate)
		return (date + 1) * day, nil
	// The working units need the opening hours of each date on the way, so unlike days and months they cannot be
	// counted outside the validity.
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
		return 0, inputError("a warning before the due date cannot use «same day»")
	}
}

// minInstant is the beginning of the year 1, plus a day of margin for local time.
const minInstant = -62135596800_000000 + day

// latestWithOpenTime returns the latest local instant with that much open time before
// it. The amount must be less than the open time of the whole validity.
func (c *Calendar) latestWithOpenTime(openTime int64) int64 {
	return c.earliestWithOpenTime(openTime+1) - 1 // one microsecond further is inside a session
}

// Pause is an interval [From, To) during which a timer does not run. To is zero while
// the pause is open.
type Pause struct{ From, To time.Time }

// Open reports whether the pause has no end yet.
func (p Pause) Open() bool { return p.To.IsZero() }

// checkPauses validates the pauses of a question and returns them merged
// and truncated to microseconds. It does not modify the question.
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

// MergePauses sorts pauses, merges those that overlap or touch, and drops empty ones. It
// works in place.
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
		case last.Open(): // it covers all that begin later
			return merged
		case pause.From.After(last.To):
			merged = append(merged, pause)
		case pause.Open() || pause.To.After(last.To): // it extends last; otherwise it lies within last, and is dropped
			last.To = pause.To
		}
	}
	return merged
}
