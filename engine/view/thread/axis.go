package thread

import (
	"slices"
	"time"

	"github.com/motcua/motcua/engine/calendar"
)

// Axis places instants from left to right. Closed hours have no width. Rows of
// one list share an axis, so that what is due at one time stands in one column.
type Axis struct {
	cal     *calendar.Calendar
	columns []column
	now     time.Time // zero for what is over
}

// column is a piece of an axis that has a scale of its own: a day, or many.
type column struct {
	from, to   time.Time
	x, end     px
	first      calendar.Date // the first of it
	last       calendar.Date
	foldedDays int // open days that are left out of the drawing
}

// scale says how wide the days of an axis are, and how many there are.
type scale struct {
	back, ahead int
	past        px // a day before today
	elapsed     px // today until now; 0 shares out the whole of today by working time
	today       px
	future      px // a day after today
}

// ListAxis is the axis of daily lists: a column for each of the last fifteen days,
// today's for this morning's list, then what is left of today, then the next
// working day. A day is shown if it is a working day or one of those given.
func ListAxis(cal *calendar.Calendar, days []calendar.Date, now time.Time) *Axis {
	return newAxis(cal, days, now, scale{back: 14, past: 160, elapsed: 160, today: 580, ahead: 1, future: 220})
}

// DeskAxis is the axis of work to be done: four days back, a wide today, and seven
// days ahead.
func DeskAxis(cal *calendar.Calendar, now time.Time) *Axis {
	return newAxis(cal, nil, now, scale{back: 4, past: 330, today: 1320, ahead: 7, future: 160})
}

// SpanAxis is the axis of one dossier that stands alone, with nothing left out and
// no days marked. Its width is in pixels.
func SpanAxis(cal *calendar.Calendar, from, to time.Time, width int) *Axis {
	return &Axis{cal: cal, columns: []column{{from: from, to: to, x: 10, end: px(width)*10 - 30}}}
}

func newAxis(cal *calendar.Calendar, days []calendar.Date, now time.Time, s scale) *Axis {
	today := cal.DateOf(now)
	if dawn := cal.Midnight(today).Add(time.Minute); now.Before(dawn) {
		now = dawn // a list of today needs room before now
	}
	a := &Axis{cal: cal, now: now}
	shown := map[calendar.Date]bool{today: true}
	for _, d := range days {
		shown[d] = true
	}
	first := today
	for n := s.back; n > 0; {
		if first--; isWorkingDay(cal, first) || shown[first] {
			n--
		}
	}
	for d := first; d < today; d++ {
		if isWorkingDay(cal, d) || shown[d] {
			a.add(d, cal.Midnight(d), cal.Midnight(d+1), s.past)
		}
	}
	if s.elapsed > 0 {
		a.add(today, cal.Midnight(today), now, s.elapsed)
		a.add(today, now, cal.Midnight(today+1), s.today)
	} else {
		a.add(today, cal.Midnight(today), cal.Midnight(today+1), s.today)
	}
	for d, n := today+1, s.ahead; n > 0; d++ {
		if isWorkingDay(cal, d) {
			a.add(d, cal.Midnight(d), cal.Midnight(d+1), s.future)
			n--
		}
	}
	return a
}

func (a *Axis) add(day calendar.Date, from, to time.Time, width px) {
	x := a.end()
	a.columns = append(a.columns, column{from: from, to: to, x: x, end: x + width, first: day, last: day})
}

// end is where the axis ends.
func (a *Axis) end() px {
	if len(a.columns) == 0 {
		return 0
	}
	return a.columns[len(a.columns)-1].end
}

// x places an instant; what lies outside the axis stands at its ends.
func (a *Axis) x(t time.Time) px {
	for _, p := range a.columns {
		if !t.After(p.from) {
			return p.x
		}
		if t.Before(p.to) {
			done, whole := a.cal.Between(p.from, t), a.cal.Between(p.from, p.to)
			if whole == 0 { // a closed day on which something happened
				done, whole = t.Sub(p.from), p.to.Sub(p.from)
			}
			return p.x + px(int64(p.end-p.x)*int64(done/time.Millisecond)/max(1, int64(whole/time.Millisecond)))
		}
	}
	return a.end()
}

// isAfterEnd reports whether an instant lies after the axis.
func (a *Axis) isAfterEnd(t time.Time) bool { return t.After(a.columns[len(a.columns)-1].to) }

// isBeforeStart reports whether an instant lies before the axis.
func (a *Axis) isBeforeStart(t time.Time) bool { return t.Before(a.columns[0].from) }

// isWorkingDay reports whether a date is a working day: Monday to Friday where the
// calendar does not hold.
func isWorkingDay(cal *calendar.Calendar, d calendar.Date) bool {
	if !cal.Covers(d) {
		return d.Weekday() != time.Saturday && d.Weekday() != time.Sunday
	}
	return len(cal.Hours(d)) > 0
}

// maxQuietDays is how many open days in a row without anything to show keep their
// width. More become a fold.
const maxQuietDays = 3

// foldWidth is the width of a fold, unless there are many.
const foldWidth px = 520

// threadAxis is the axis of a whole thread. Days on which something happened are as
// wide as they were open; long quiet times are folded.
func threadAxis(t *Thread, cal *calendar.Calendar, from, to px) *Axis {
	busy := busyDates(t, cal)
	a := &Axis{cal: cal, now: t.Now}
	if len(busy) == 0 {
		busy = []calendar.Date{0}
	}
	var run []calendar.Date // quiet open days
	add := func(first, last calendar.Date, folded int) {
		a.columns = append(a.columns, column{from: cal.Midnight(first), to: cal.Midnight(last + 1), first: first, last: last, foldedDays: folded})
	}
	for i, d := range busy {
		run = run[:0]
		for q := busy[max(0, i-1)] + 1; q < d; q++ {
			if isWorkingDay(cal, q) {
				run = append(run, q)
			}
		}
		if len(run) > maxQuietDays {
			add(run[0], run[len(run)-1], len(run))
			run = nil
		}
		for _, q := range run {
			add(q, q, 0)
		}
		add(d, d, 0)
	}
	a.distribute(from, to)
	return a
}

// distribute shares out a width: folds take theirs, and never more than half; days
// take the rest by their working time.
func (a *Axis) distribute(from, to px) {
	var folds, whole, done int64
	for _, p := range a.columns {
		if p.foldedDays > 0 {
			folds++
		} else {
			whole += a.weight(p)
		}
	}
	each := min(foldWidth, (to-from)/2/px(max(1, folds)))
	room, x, n := int64(to-from-each*px(folds)), from, px(0)
	for i := range a.columns {
		p := &a.columns[i]
		p.x = x
		if p.foldedDays > 0 {
			n++
		} else {
			done += a.weight(*p)
		}
		x = from + each*n + px(room*done/whole)
		p.end = x
	}
}

// weight is the working time of a day in minutes. A closed day on which something
// happened, or one that the calendar does not know, counts like a day of eight
// hours.
func (a *Axis) weight(p column) int64 {
	if open := a.cal.Between(p.from, p.to); open > 0 {
		return int64(open / time.Minute)
	}
	return 8 * 60
}

// busyDates gives the dates on which something is to be seen, in order.
func busyDates(t *Thread, cal *calendar.Calendar) []calendar.Date {
	var dates []calendar.Date
	at := func(instants ...time.Time) {
		for _, i := range instants {
			if !i.IsZero() {
				dates = append(dates, cal.DateOf(i))
			}
		}
	}
	at(t.Now, t.Result)
	for _, e := range t.Entries {
		at(e.At)
	}
	for _, s := range t.Segments {
		at(s.From, s.To.Add(-calendar.Tick))
	}
	for _, a := range t.Consultations {
		at(a.From, a.To)
	}
	for _, l := range t.Limits {
		at(l.At.Add(-calendar.Tick)) // what ends at midnight ends its day
	}
	slices.Sort(dates)
	return slices.Compact(dates)
}
