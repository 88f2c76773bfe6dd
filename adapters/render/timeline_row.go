package render

import (
	"slices"
	"time"

	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/view"
)

// Row draws a timeline as an svg element for one row of a list, as wide as the axis and height pixels
// high. It shows the path until now and a thin line to the time limit, without names or entries.
func (a *TimelineAxis) Row(t *view.Timeline, height int) string {
	const thick px = 50
	var c canvas
	a.drawToday(&c)
	line := a.visible(t)
	if len(line) == 0 {
		return c.svg("thread row", a.end(), px(height)*10, t.Label)
	}
	var lanes []int
	for _, s := range line {
		if !slices.Contains(lanes, s.Lane) {
			lanes = append(lanes, s.Lane)
		}
	}
	pitch := min(90, (px(height)*10-120)/px(max(1, len(lanes)-1)))
	y := func(lane int) px {
		return (px(height)*10-pitch*px(len(lanes)-1))/2 + pitch*px(slices.Index(lanes, lane))
	}
	for i, s := range line {
		c.segment(a, s, y(s.Lane), thick)
		if i > 0 && line[i-1].Lane != s.Lane && a.x(line[i-1].To) == a.x(s.From) {
			c.path("move", "M%v %vV%v", a.x(s.From), y(line[i-1].Lane), y(s.Lane))
		}
	}
	if a.isBeforeStart(t.Segments[0].From) {
		c.path("more", "M5 %vl-4 4l4 4", y(line[0].Lane)-40)
	}
	a.drawLimit(&c, line, y)
	return c.svg("thread row", a.end(), px(height)*10, t.Label)
}

// visible returns the segments within the axis, merging equal neighbours.
func (a *TimelineAxis) visible(t *view.Timeline) []view.TimelineSegment {
	var line []view.TimelineSegment
	for _, s := range t.Segments {
		if !a.now.IsZero() && s.To.After(a.now) {
			s.To = a.now
		}
		if a.x(s.To) == 0 || s.To.Before(s.From) {
			continue // before the axis, or after now
		}
		if n := len(line) - 1; n >= 0 && line[n].Lane == s.Lane && line[n].Kind == s.Kind && a.x(line[n].To) == a.x(s.From) &&
			(line[n].Due.Equal(s.Due) || !isOverdue(line[n].Due, line[n].To) && !isOverdue(s.Due, s.From)) {
			line[n].To, line[n].Due = s.To, s.Due
			continue
		}
		line = append(line, s)
	}
	return line
}

// isOverdue reports whether due is set and lies before at.
func isOverdue(due, at time.Time) bool { return !due.IsZero() && due.Before(at) }

// drawLimit marks the limit of the last segment: where it was passed, or how far away it is.
func (a *TimelineAxis) drawLimit(c *canvas, line []view.TimelineSegment, y func(int) px) {
	last, until := line[len(line)-1], a.now
	if last.Due.IsZero() || last.Kind > view.SegmentUnknown {
		return
	}
	if until.IsZero() {
		until = last.To
	}
	x := a.x(last.Due)
	if last.Due.Before(until) {
		then := last
		if i := slices.IndexFunc(line, func(s view.TimelineSegment) bool { return s.To.After(last.Due) }); i >= 0 {
			then = line[i]
		}
		if !a.isBeforeStart(last.Due) {
			c.path("due late", "M%v %vv18", max(x, 10), y(then.Lane)-90)
		}
		return
	}
	if a.now.IsZero() {
		return
	}
	here := y(last.Lane)
	if a.isAfterEnd(last.Due) {
		c.path("left", "M%v %vH%vm-5-5l5 5l-5 5", a.x(a.now), here, x-10)
		return
	}
	x = min(x, a.end()-10)
	c.path("left", "M%v %vH%v", a.x(a.now), here, x)
	c.path("due", "M%v %vv16", x, here-80)
}

// Header draws the headings of the days as an svg element, to be placed above the rows. The axis must come
// from [ListAxis].
func (a *TimelineAxis) Header(l i18n.Lang) string {
	const height, line px = 320, 280
	var c canvas
	a.drawToday(&c)
	for i, d := range a.columns {
		if i > 0 && a.columns[i-1].first == d.first {
			continue
		}
		class := "rule"
		if i > 0 && d.first > a.columns[i-1].last+1 {
			class = "rule gap"
		}
		c.path(class, "M%v 4v26", d.x)
		if d.first == a.cal.DateOf(a.now) && d.end-d.x > 200 {
			continue // today is labelled below
		}
		_, _, day := d.first.Civil()
		c.text("figure mid", (d.x+d.end)/2, line, px(day*10).String())
	}
	label := sprintf(l, "hôm nay", "today")
	x, long := a.x(a.now)+40, textWidth(label, textSize)
	if _, right := a.today(); x+long > right {
		x -= long + 80 // late in the day, put the label left of now
	}
	c.text("strong", x, line, label)
	return c.svg("thread row", a.end(), height, "")
}

// today returns the left and right edges of today.
func (a *TimelineAxis) today() (left, right px) {
	d := a.cal.DateOf(a.now)
	return a.x(a.cal.Midnight(d)), a.x(a.cal.Midnight(d + 1))
}

// drawToday shades today and marks now. Both extend beyond the row, which clips them.
func (a *TimelineAxis) drawToday(c *canvas) {
	if a.now.IsZero() {
		return
	}
	left, right := a.today()
	c.path("today", "M%v-99H%vV199H%[1]vz", left, right)
	c.path("present", "M%v-99V199", a.x(a.now))
}
