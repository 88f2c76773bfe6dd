package render

import (
	"slices"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/view"
)

// timeAxis maps times to horizontal positions. Hours in which the office is closed have no width.
type timeAxis struct {
	cal     *calendar.Calendar
	columns []column
}

// column is a part of an axis with its own scale: one day, a part of a day, or a fold.
type column struct {
	from, to   time.Time
	x, end     px
	first      calendar.Date
	last       calendar.Date
	foldedDays int   // the number of working days in a fold; 0 otherwise
	magnified  int64 // the weight of the hours in which a one-day case was handled; 0 otherwise
}

// TimelineLine draws one segment by itself, as an svg element for a legend.
func TimelineLine(cal *calendar.Calendar, s view.TimelineSegment) string {
	const width, height px = 1200, 240
	var c canvas
	a := &timeAxis{cal: cal, columns: []column{{from: s.From, to: s.To, x: 10, end: width - 10}}}
	if c.segment(a, s, height/2, 80); isOverdue(s.Due, s.To) {
		c.path("due late", "M%v 3v18", a.x(s.Due))
	}
	return c.svg("thread", width, height, "")
}

// isOverdue reports whether due is set and lies before at.
func isOverdue(due, at time.Time) bool { return !due.IsZero() && due.Before(at) }

// end returns the x coordinate of the right edge.
func (a *timeAxis) end() px {
	if len(a.columns) == 0 {
		return 0
	}
	return a.columns[len(a.columns)-1].end
}

// x returns the coordinate of t, clamped to the axis.
func (a *timeAxis) x(t time.Time) px {
	for _, c := range a.columns {
		if !t.After(c.from) {
			return c.x
		}
		if t.Before(c.to) {
			done := a.cal.Between(c.from, t)
			whole := a.cal.Between(c.from, c.to)
			if whole == 0 { // a closed day on which something happened
				done, whole = t.Sub(c.from), c.to.Sub(c.from)
			}
			return c.x + px(int64(c.end-c.x)*int64(done/time.Millisecond)/max(1, int64(whole/time.Millisecond)))
		}
	}
	return a.end()
}

// isWorkingDay reports whether d is a working day. Outside the calendar's range it assumes
// Monday to Friday.
func isWorkingDay(cal *calendar.Calendar, d calendar.Date) bool {
	if !cal.Covers(d) {
		return d.Weekday() != time.Saturday && d.Weekday() != time.Sunday
	}
	return len(cal.Hours(d)) > 0
}

// maxQuietDays is the longest run of working days without events that is drawn in full. A
// longer run becomes a fold.
const maxQuietDays = 3

// foldWidth is the width of a fold, unless there are too many to fit.
const foldWidth px = 520

// timelineAxis returns the axis of a whole timeline. Each day is as wide as its working time, and long
// quiet periods are folded. If all entries are of one day, their hours are magnified.
func timelineAxis(t *view.Timeline, cal *calendar.Calendar, from, to px) *timeAxis {
	busy := busyDates(t, cal)
	a := &timeAxis{cal: cal}
	if len(busy) == 0 {
		busy = []calendar.Date{0}
	}
	var run []calendar.Date // consecutive working days without events
	add := func(first, last calendar.Date, folded int) {
		a.columns = append(a.columns, column{
			from: cal.Midnight(first), to: cal.Midnight(last + 1), first: first, last: last, foldedDays: folded,
		})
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
	if n := len(t.Entries); n > 0 {
		a.magnify(t.Entries[0].At, t.Entries[n-1].At)
	}
	a.distribute(from, to)
	return a
}

// magnify gives two thirds of the axis to a period within one day, and drops the hours of that day before it.
// It does nothing for any other period.
func (a *timeAxis) magnify(from, to time.Time) {
	i := slices.IndexFunc(a.columns, func(c column) bool { return c.first == a.cal.DateOf(from) })
	if i < 0 || !from.Before(to) || !to.Before(a.columns[i].to) {
		return
	}
	period := a.columns[i]
	period.from, period.to = from, to
	a.columns[i].from = to
	for _, c := range a.columns {
		if c.foldedDays == 0 {
			period.magnified += 2 * max(1, a.weight(c))
		}
	}
	a.columns = slices.Insert(a.columns, i, period)
}

// distribute divides the range among the columns. Folds take at most half, and the days share
// the rest by working time.
func (a *timeAxis) distribute(from, to px) {
	var folds, whole, done int64
	for _, c := range a.columns {
		if c.foldedDays > 0 {
			folds++
		} else {
			whole += a.weight(c)
		}
	}
	each := min(foldWidth, (to-from)/2/px(max(1, folds)))
	room := int64(to - from - each*px(folds))
	x := from
	n := px(0)
	for i := range a.columns {
		c := &a.columns[i]
		c.x = x
		if c.foldedDays > 0 {
			n++
		} else {
			done += a.weight(*c)
		}
		x = from + each*n + px(room*done/whole)
		c.end = x
	}
}

// weight returns the working minutes of a column. A closed day with events, or a day outside
// the calendar, counts as eight hours.
func (a *timeAxis) weight(c column) int64 {
	if c.magnified > 0 {
		return c.magnified
	}
	if open := a.cal.Between(c.from, c.to); open > 0 {
		return int64(open / time.Minute)
	}
	return 8 * 60
}

// busyDates returns the dates that have something to draw, in order.
func busyDates(t *view.Timeline, cal *calendar.Calendar) []calendar.Date {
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
		at(l.At.Add(-calendar.Tick)) // midnight belongs to the day it ends
	}
	slices.Sort(dates)
	return slices.Compact(dates)
}
