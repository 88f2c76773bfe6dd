package calendar

import (
	"math"
	"math/bits"
	"slices"
	"time"
)

// Due returns the earliest time at which the limit, counted from start, is used up. Pauses must be
// sorted and disjoint. If one begins at or before start, the clock starts paused.
//
// A zero due without an error means that an open pause defers the due time. provisional reports
// that the count used a year whose days off are not decided yet. The error is an *InputError, or a
// *RangeError if the count needs a date outside the calendar's validity.
func (c *Calendar) Due(l Limit, start time.Time, pauses []Pause) (due time.Time, provisional bool, err error) {
	if err := l.Check(); err != nil {
		return time.Time{}, false, err
	}
	r, err := c.count(l, max(l.N, 1), start, pauses, true)
	return c.toInstant(r, err)
}

// AtCount returns the time at which the count of l reaches n units, which is where a warning stated
// as "before due" falls. The result is not moved off closed days. It is zero if n is below 1 or an
// open pause keeps the count from reaching n. Pauses and errors are as for Due.
func (c *Calendar) AtCount(l Limit, n int64, start time.Time, pauses []Pause) (time.Time, error) {
	if err := l.Check(); err != nil || n < 1 {
		return time.Time{}, err
	}
	r, err := c.count(l, n, start, pauses, false)
	at, _, err := c.toInstant(r, err)
	return at, err
}

// AfterDue returns the time l after a due time, for overdue reminders. The due date is not counted
// again, even if it ends at 24:00. The result is not moved off closed days.
func (c *Calendar) AfterDue(l Limit, due time.Time, pauses []Pause) (time.Time, error) {
	if l.CutOff != 0 || l.Unit == SameDay {
		return time.Time{}, inputError("a reminder after the due date cannot use a cut-off or «same day»")
	}
	if !l.Unit.isDuration() {
		due = due.Add(-Tick)
	}
	return c.AtCount(l, l.N, due, pauses)
}

func (c *Calendar) toInstant(r result, err error) (time.Time, bool, error) {
	if err != nil || r.never {
		return time.Time{}, r.provisional, err
	}
	if !r.isUTC {
		r.at = c.zone.utc(r.at)
	}
	if r.at > maxInstant {
		return time.Time{}, false, c.rangeError()
	}
	return time.UnixMicro(r.at).UTC(), r.provisional, nil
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

// count counts n units of l from an instant. isDue says whether the result is a due, which may
// roll forward from a closed date to the next open day.
func (c *Calendar) count(l Limit, n int64, from time.Time, pauses []Pause, isDue bool) (result, error) {
	n = min(n, maxCount)
	start := c.local(from)
	switch l.Unit {
	case WorkingMinute:
		return c.countOpenTime(n*minute, start, pauses)
	case Minute:
		return countElapsed(n*minute, from.UnixMicro(), pauses), nil
	}
	base, provisional, err := c.baseDate(l, start)
	if err != nil {
		return result{}, err
	}
	var r result
	switch l.Unit {
	case Day:
		r, err = c.countDates(base, base+n, pauses, isDue)
	case Month:
		r, err = c.countDates(base, addMonths(base, n), pauses, isDue)
	default:
		r, err = c.countOpenDays(base, n, pauses)
	}
	r.provisional = r.provisional || provisional
	return r, err
}

// baseDate returns the date after which counting begins. That is normally the start's
// own date. A cut-off may move it to the next open day, and for same day it is the day
// before if the start's date still counts.
func (c *Calendar) baseDate(l Limit, start int64) (base int64, provisional bool, err error) {
	base = dayOf(start)
	if l.CutOff == 0 && l.Unit != SameDay {
		return base, false, nil
	}
	if !c.covers(base) {
		return 0, false, c.rangeError()
	}
	isOpen := c.dayHours[base-c.first] != 0
	cut := int64(max(l.CutOff, 0)) * minute
	if l.CutOff == 0 {
		cut = day
	}
	early := isOpen && start-base*day < cut
	switch {
	case l.Unit == SameDay && early && start < c.closeOf(base):
		return base - 1, c.anyProvisional(base, base), nil
	case l.Unit == SameDay || early:
		return base, c.anyProvisional(base, base), nil
	}
	k := c.rankOf(base + 1)
	if k == len(c.open) {
		return 0, false, c.rangeError()
	}
	next := int64(c.open[k])
	return next, c.anyProvisional(base, next), nil
}

// countOpenDays finds the close of the nth open day after base, counting only days at
// whose close the clock runs.
func (c *Calendar) countOpenDays(base, n int64, pauses []Pause) (result, error) {
	if !c.covers(base + 1) {
		if c.isFrozen(pauses, (base+1)*day) {
			return result{never: true}, nil
		}
		return result{}, c.rangeError()
	}
	first := c.rankOf(base + 1)
	target := int64(first) + n - 1
	for i := range pauses {
		from := c.local(pauses[i].From)
		lo := max(c.firstClosing(from), first)
		if int64(lo) > target {
			break
		}
		if pauses[i].Open() {
			if from > (c.last+1)*day {
				return result{}, c.rangeError()
			}
			return result{never: true, provisional: c.anyProvisional(base+1, dayOf(from))}, nil
		}
		target += int64(max(c.firstClosing(c.local(pauses[i].To)), lo) - lo)
	}
	if target >= int64(len(c.open)) {
		return result{}, c.rangeError()
	}
	d := int64(c.open[target])
	return result{at: c.closeOf(d), provisional: c.anyProvisional(base+1, d)}, nil
}

// countDates finds the end of the last counted date. That is target, plus one day for
// each date after base whose 24:00 is paused, and rolled forward if it is a due.
func (c *Calendar) countDates(base, target int64, pauses []Pause, isDue bool) (result, error) {
	for i := range pauses {
		lo := max(firstEnding(c.local(pauses[i].From)), base+1)
		if lo > target {
			break
		}
		if pauses[i].Open() {
			return result{never: true}, nil
		}
		target += max(firstEnding(c.local(pauses[i].To))-lo, 0)
	}
	if !isDue && target <= maxInstant/day {
		return result{at: (target + 1) * day}, nil
	}
	if !c.covers(target) {
		return result{}, c.rangeError()
	}
	if c.data.NoRollForward {
		return result{at: (target + 1) * day}, nil
	}
	d := target
	if c.dayHours[d-c.first] == 0 {
		var never bool
		if d, never = c.nextRunning(d, pauses); never {
			return result{never: true, provisional: c.anyProvisional(target, target)}, nil
		}
		if d > c.last {
			return result{}, c.rangeError()
		}
	}
	return result{at: (d + 1) * day, provisional: c.anyProvisional(target, d)}, nil
}

// nextRunning returns the first open day after d at whose 24:00 the clock runs. If there
// is none, never reports whether an open pause is the reason; if not, next is beyond the
// validity.
func (c *Calendar) nextRunning(d int64, pauses []Pause) (next int64, never bool) {
	k := c.rankOf(d + 1)
	for i := range pauses {
		if k == len(c.open) || firstEnding(c.local(pauses[i].From)) > int64(c.open[k]) {
			break
		}
		if pauses[i].Open() {
			return 0, true
		}
		k = max(k, c.rankOf(firstEnding(c.local(pauses[i].To))))
	}
	if k < len(c.open) {
		return int64(c.open[k]), false
	}
	return math.MaxInt64, c.isFrozen(pauses, (c.last+1)*day)
}

// isFrozen reports whether an open pause stops the clock from the local instant on, so
// that no later date is read.
func (c *Calendar) isFrozen(pauses []Pause, from int64) bool {
	n := len(pauses)
	return n > 0 && pauses[n-1].Open() && c.local(pauses[n-1].From) <= from
}

// firstEnding returns the first date whose 24:00 is at or after the local instant.
func firstEnding(local int64) int64 { return floorDiv(local+day-1, day) - 1 }

// countOpenTime finds the instant at which need microseconds of open time have run since
// start.
func (c *Calendar) countOpenTime(need, start int64, pauses []Pause) (result, error) {
	if !c.covers(dayOf(start)) {
		return result{}, c.rangeError()
	}
	total := int64(c.minutes[len(c.dayHours)]) * minute
	begin := c.openTimeBefore(start)
	target := begin + need
	for i := range pauses {
		from := c.local(pauses[i].From)
		at := max(c.openTimeBefore(from), begin)
		if at >= target {
			break
		}
		if pauses[i].Open() {
			if from > (c.last+1)*day {
				return result{}, c.rangeError()
			}
			return result{never: true, provisional: c.anyProvisional(dayOf(start), dayOf(from))}, nil
		}
		target += max(c.openTimeBefore(c.local(pauses[i].To)), at) - at
	}
	if target > total {
		return result{}, c.rangeError()
	}
	at := c.earliestWithOpenTime(target)
	return result{at: at, provisional: c.anyProvisional(dayOf(start), dayOf(at))}, nil
}

// countElapsed finds the instant at which need microseconds have run since start,
// ignoring the calendar and its clocks. start is in UTC.
func countElapsed(need, start int64, pauses []Pause) result {
	due := start + need
	for i := range pauses {
		from := max(pauses[i].From.UnixMicro(), start)
		if from >= due {
			break
		}
		if pauses[i].Open() {
			return result{never: true}
		}
		due += max(pauses[i].To.UnixMicro(), from) - from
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
	if l.Unit == Month || l.Unit == SameDay {
		return time.Time{}, inputError("a percentage cannot be used with months, years or «same day»")
	}
	if percent < 1 || percent > 100 {
		return time.Time{}, inputError("the percentage must be from 1 to 100")
	}
	var r result
	var err error
	switch l.Unit {
	case WorkingMinute:
		r, err = c.countOpenTime(min(l.N, maxCount)*minute/100*int64(percent), c.local(start), pauses)
	case Minute:
		r = countElapsed(min(l.N, maxCount)*minute/100*int64(percent), start.UnixMicro(), pauses)
	default:
		hi, lo := bits.Mul64(uint64(l.N), uint64(percent))
		n, _ := bits.Div64(hi, lo, 100)
		if n == 0 {
			return time.Time{}, nil
		}
		r, err = c.count(l, int64(n), start, pauses, false)
	}
	at, _, err := c.toInstant(r, err)
	return at, err
}

// BeforeDue returns the time of a warning l before a due time. For n counted dates that is the
// close (24:00 for days and months) of the nth date before the due date. For minutes it is the
// latest time at which that much time remains.
func (c *Calendar) BeforeDue(l Limit, due time.Time) (time.Time, error) {
	if err := l.Check(); err != nil {
		return time.Time{}, err
	}
	at, n := c.local(due), min(l.N, maxCount)
	d, toUTC := dayOf(at), c.zone.utc
	switch l.Unit {
	case Minute:
		at, toUTC = due.UnixMicro()-n*minute, Zone{}.utc
	case Day, Month:
		if l.Unit == Month {
			d = addMonths(d, -n)
		} else {
			d -= n
		}
		at = (max(d, minInstant/day-2) + 1) * day
	case WorkingDay:
		k := int64(c.rankOf(d)) - n
		if !c.covers(d) || k < 0 {
			return time.Time{}, c.rangeError()
		}
		at = c.closeOf(int64(c.open[k]))
	case WorkingMinute:
		target := c.openTimeBefore(at) - n*minute
		if !c.covers(d) || target < 0 {
			return time.Time{}, c.rangeError()
		}
		at = c.latestWithOpenTime(target)
	default:
		return time.Time{}, inputError("a warning before the due date cannot use «same day»")
	}
	if at = toUTC(at); at < minInstant {
		return time.Time{}, c.rangeError()
	}
	return time.UnixMicro(at).UTC(), nil
}

// minInstant is the beginning of the year 1, plus a day of margin for local time.
const minInstant = -62135596800_000000 + day

// latestWithOpenTime returns the latest local instant with that much open time before
// it. The amount must be less than the open time of the whole validity.
func (c *Calendar) latestWithOpenTime(openTime int64) int64 {
	return c.earliestWithOpenTime(openTime+1) - 1 // one microsecond further is inside a session
}

// Pause is an interval [From, To) during which a clock does not run. To is zero while
// the pause is open.
type Pause struct{ From, To time.Time }

// Open reports whether the pause has no end yet.
func (p Pause) Open() bool { return p.To.IsZero() }

// checkPauses validates the pauses of a question and returns them merged
// and truncated to microseconds. It does not modify the question.
func checkPauses(q *Question) ([]Pause, error) {
	pauses := make([]Pause, 0, len(q.Pauses))
	for _, p := range q.Pauses {
		p.From = Truncate(p.From)
		if !p.Open() {
			p.To = Truncate(p.To)
		}
		switch {
		case !p.Open() && p.To.Before(p.From):
			return nil, inputError("a pause ends before it begins")
		case !q.Running && !p.From.After(q.Start):
			return nil, inputError("a pause must begin after the start")
		}
		pauses = append(pauses, p)
	}
	return MergePauses(pauses), nil
}

// MergePauses sorts pauses, merges those that overlap or touch, and drops empty ones. It
// works in place.
func MergePauses(pauses []Pause) []Pause {
	slices.SortStableFunc(pauses, func(a, b Pause) int { return a.From.Compare(b.From) })
	joined := pauses[:0]
	for _, p := range pauses {
		if p.To.Equal(p.From) {
			continue
		}
		if n := len(joined); n > 0 {
			last := &joined[n-1]
			if last.Open() {
				break
			}
			if !p.From.After(last.To) {
				if p.Open() || p.To.After(last.To) {
					last.To = p.To
				}
				continue
			}
		}
		joined = append(joined, p)
	}
	return joined
}
