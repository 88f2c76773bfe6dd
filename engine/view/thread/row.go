package thread

import (
	"fmt"
	"slices"
	"strconv"
	"time"

	"github.com/motcua/motcua/engine/i18n"
)

// Row draws a thread in a list, as wide as the axis and height pixels high:
// the past up to now, then a thin line to the limit. It has no names and no
// points.
func (a *Axis) Row(t *Thread, height int) string {
	const thick px = 50
	var p canvas
	a.drawToday(&p)
	line := a.visible(t)
	if len(line) == 0 {
		return p.svg("thread row", a.end(), px(height)*10, t.Label)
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
		p.segment(a, s, y(s.Lane), thick)
		if i > 0 && line[i-1].Lane != s.Lane && a.x(line[i-1].To) == a.x(s.From) {
			p.path("move", "M%v %vV%v", a.x(s.From), y(line[i-1].Lane), y(s.Lane))
		}
	}
	if a.isBeforeStart(t.Segments[0].From) {
		p.path("more", "M5 %vl-4 4l4 4", y(line[0].Lane)-40)
	}
	a.drawLimit(&p, line, y)
	return p.svg("thread row", a.end(), px(height)*10, t.Label)
}

// visible gives the stretches that the axis shows, equal neighbours as one.
func (a *Axis) visible(t *Thread) []Segment {
	var line []Segment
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

// isOverdue reports whether a limit, if there is one, lies before an instant.
func isOverdue(due, at time.Time) bool { return !due.IsZero() && due.Before(at) }

// drawLimit marks the limit of the last stretch: where it was passed, or how far
// away it is.
func (a *Axis) drawLimit(p *canvas, line []Segment, y func(int) px) {
	last, until := line[len(line)-1], a.now
	if last.Due.IsZero() || last.Kind > Unknown {
		return
	}
	if until.IsZero() {
		until = last.To
	}
	x := a.x(last.Due)
	if last.Due.Before(until) {
		then := last
		if i := slices.IndexFunc(line, func(s Segment) bool { return s.To.After(last.Due) }); i >= 0 {
			then = line[i]
		}
		if !a.isBeforeStart(last.Due) {
			p.path("due late", "M%v %vv18", max(x, 10), y(then.Lane)-90)
		}
		return
	}
	if a.now.IsZero() {
		return
	}
	here := y(last.Lane)
	if a.isAfterEnd(last.Due) {
		p.path("left", "M%v %vH%vm-5-5l5 5l-5 5", a.x(a.now), here, x-10)
		return
	}
	x = min(x, a.end()-10)
	p.path("left", "M%v %vH%v", a.x(a.now), here, x)
	p.path("due", "M%v %vv16", x, here-80)
}

// Header draws the days over a list of rows.
func (a *Axis) Header(l i18n.Lang) string {
	const height, line px = 320, 280
	var p canvas
	a.drawToday(&p)
	for i, d := range a.columns {
		if i > 0 && a.columns[i-1].first == d.first {
			continue
		}
		class := "rule"
		if i > 0 && d.first > a.columns[i-1].last+1 {
			class = "rule gap"
		}
		p.path(class, "M%v 4v26", d.x)
		if d.first == a.cal.DateOf(a.now) && d.end-d.x > 200 {
			continue // its name says enough
		}
		_, _, day := d.first.Civil()
		p.text("figure mid", (d.x+d.end)/2, line, px(day*10).String())
	}
	base, words := line, sprintf(l, "hôm nay", "today")
	if a.drawHours(&p, line) { // over them there is room for the date
		_, _, day := a.cal.DateOf(a.now).Civil()
		base, words = base-150, fmt.Sprintf("%s, %d", words, day)
	}
	x, long := a.x(a.now)+40, textWidth(words, textSize)
	if _, right := a.today(); x+long > right {
		x -= long + 80 // late in the day there is room before now
	}
	p.text("strong", x, base, words)
	return p.svg("thread row", a.end(), height, "")
}

// drawHours writes the hours of today, if there is room for them.
func (a *Axis) drawHours(p *canvas, baseline px) bool {
	left, right := a.today()
	if right-left < 1000 {
		return false
	}
	midnight := a.cal.Midnight(a.cal.DateOf(a.now))
	for h := range 24 {
		t, label := midnight.Add(time.Duration(h)*time.Hour), strconv.Itoa(h)
		x, half := a.x(t), textWidth(label, numberSize)/2
		if a.cal.Between(t.Add(-time.Minute), t) > 0 && x-half >= left && x+half < right {
			p.text("figure mid", x, baseline, label)
			left = x + half + 20
		}
	}
	return true
}

// today returns the left and right edges of today.
func (a *Axis) today() (left, right px) {
	d := a.cal.DateOf(a.now)
	return a.x(a.cal.Midnight(d)), a.x(a.cal.Midnight(d + 1))
}

// drawToday draws today and now over any height: the list shows as much of it as
// its row is high.
func (a *Axis) drawToday(p *canvas) {
	if a.now.IsZero() {
		return
	}
	left, right := a.today()
	p.path("today", "M%v-99H%vV199H%[1]vz", left, right)
	p.path("present", "M%v-99V199", a.x(a.now))
}
