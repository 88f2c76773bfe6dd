package render

import (
	"cmp"
	"slices"
	"strconv"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/view"
)

// TimelineSize is the layout of a drawing. A small drawing has its own layout instead of being scaled
// down, so that text keeps its size.
type TimelineSize struct {
	width, gutter, pitch, thickness px // gutter is the room for lane names
	compact                         bool
}

// The layouts for [Timeline].
var (
	WideTimeline  = TimelineSize{width: 13100, gutter: 2360, pitch: 440, thickness: 80}              // 1310 pixels, the width of a page
	PhoneTimeline = TimelineSize{width: 3580, gutter: 700, pitch: 340, thickness: 60, compact: true} // 358 pixels, with short names and no numbers
)

// Timeline draws the path of a case as an svg element, with days, lanes, entries, time limits and
// findings. The size sets the width, and the height depends on the number of lanes. All text is escaped,
// so the result can go into an HTML page, which must also include [TimelineStyle]. Lengths are computed in
// whole tenths of a pixel, so the drawing is the same on every machine.
func Timeline(t *view.Timeline, cal *calendar.Calendar, size TimelineSize, l i18n.Lang) string {
	d := drawing{TimelineSize: size, t: t, lang: l, axis: timelineAxis(t, cal, size.gutter, size.width-80)}
	d.assignLanes(cal)
	d.drawDays()
	d.drawLanes()
	d.drawMarkers()
	d.drawConsultations()
	d.drawLine()
	d.drawFindings()
	d.drawEntries()
	d.fadeLater()
	d.WriteString(d.overlay.String())
	class := "thread"
	if size.compact {
		class += " brief"
	}
	return d.svg(class, size.width, d.height, t.Label)
}

// drawingTop is the y coordinate at which the lanes start, below the day headings.
const drawingTop px = 300

// drawing holds the state of one call of [Timeline].
type drawing struct {
	canvas
	TimelineSize
	t         *view.Timeline
	lang      i18n.Lang
	axis      *timeAxis
	lanes     []string // names from top to bottom
	unitY     []px     // by index in Timeline.Lanes
	officeY   []px     // by index in Timeline.Consultations
	bottom    px       // of the lanes
	height    px
	taken     []box  // occupied by text and rings
	verticals []box  // rings may cover these, numbers may not
	overlay   canvas // drawn last: numbered rings
}

// box is a rectangle that later labels must avoid.
type box struct{ left, top, right, bottom px }

func (b box) overlaps(o box) bool {
	return b.left < o.right && o.left < b.right && b.top < o.bottom && o.top < b.bottom
}

func (d *drawing) isFree(b box) bool { return !slices.ContainsFunc(d.taken, b.overlaps) }

// drawDays draws the day lines and headings, then the headings of folds.
func (d *drawing) drawDays() {
	for i, c := range d.axis.columns {
		if c.foldedDays > 0 {
			d.path("fold", "M%v %vV%vM%v %[2]vV%[3]v", c.x+60, drawingTop, d.bottom, c.end-60)
			continue
		}
		class := "rule"
		if i > 0 && c.first > d.axis.columns[i-1].last+1 {
			class = "rule gap"
		}
		d.path(class, "M%v %vV%v", c.x, drawingTop-60, d.bottom)
		_, month, day := c.first.Civil()
		date := sprintf(d.lang, "%s", i18n.Pairf("%02d/%02d", "%d %.3s", day, month))
		label, name := date, c.first.Weekday() // the longest form that fits; else the date, if drawHeading finds room
		forms := []string{
			i18n.Weekday(name).In(d.lang) + " " + date,
			i18n.ShortWeekday(name).In(d.lang) + " " + date, date, strconv.Itoa(day),
		}
		clock := func(t time.Time) string { return d.axis.cal.Local(t).Format("15:04") }
		if c.magnified > 0 {
			forms = slices.Insert(forms, 0, forms[0]+", "+clock(c.from)+"–"+clock(c.to), date+", "+clock(c.from)+"–"+clock(c.to))
		} else if i > 0 && d.axis.columns[i-1].magnified > 0 {
			label = ""
			forms = []string{sprintf(d.lang, "after %s", clock(c.from))}
		}
		for _, w := range forms {
			if textWidth(w, textSize)+80 <= c.end-c.x {
				label = w
				break
			}
		}
		d.drawHeading(c.x+50, label)
	}
	d.path("rule", "M%v %vV%v", d.axis.end(), drawingTop-60, d.bottom)
	for _, c := range d.axis.columns {
		if label := sprintf(d.lang, "%d days", c.foldedDays); c.foldedDays > 0 {
			d.drawHeading((c.x+c.end-textWidth(label, textSize))/2, label)
		}
	}
}

// drawHeading draws text above the lanes, if the space is free.
func (d *drawing) drawHeading(x px, label string) {
	b := box{x - 20, drawingTop - 230, x + textWidth(label, textSize) + 20, drawingTop - 60}
	if label != "" && b.right <= d.width && d.isFree(b) {
		d.taken = append(d.taken, b)
		d.text("day", x, drawingTop-100, label)
	}
}

// drawLanes draws the lanes with their names: above each lane, or beside it in two lines if
// compact.
func (d *drawing) drawLanes() {
	for i, name := range d.lanes {
		y := d.laneY(i)
		if !d.compact {
			d.path("lane", "M0 %vH%v", y, d.axis.end())
			name = truncateToWidth(name, textSize, d.gutter-30)
			d.text("name", 0, y-70, name)
			d.taken = append(d.taken, box{0, y - 190, textWidth(name, textSize), y - 30})
			continue
		}
		d.path("lane", "M%v %vH%v", d.gutter, y, d.axis.end())
		first, second := twoLines(name, numberSize, d.gutter-30)
		if second != "" {
			d.text("name figure", 0, y+120, second)
			y -= 80
		}
		d.text("name figure", 0, y+40, first)
	}
	if d.compact {
		d.taken = append(d.taken, box{0, drawingTop, d.gutter - 20, d.bottom})
	}
}

func (d *drawing) drawVertical(class string, x, from, to px) {
	d.path(class, "M%v %vV%v", x, from, to)
	d.verticals = append(d.verticals, box{x - 10, min(from, to), x + 10, max(from, to)})
}

// drawLine draws the segments and the handovers between them.
func (d *drawing) drawLine() {
	for i, v := range d.t.Segments {
		y := d.unitY[v.Lane]
		d.segment(d.axis, v, y, d.thickness)
		if i == 0 || d.unitY[d.t.Segments[i-1].Lane] == y || d.axis.x(d.t.Segments[i-1].To) != d.axis.x(v.From) {
			continue
		}
		x, from := d.axis.x(v.From), d.unitY[d.t.Segments[i-1].Lane]
		d.drawVertical("move", x, from, y)
		if tip := "l-5 8z"; v.Returned {
			if y < from {
				tip = "l-5-8z"
			}
			d.path("head", "M%v %vh10"+tip, x-50, (from+y)/2-sign(y-from)*40)
		}
	}
}

func (d *drawing) drawConsultations() {
	for i, a := range d.t.Consultations {
		from := d.axis.x(a.From)
		to := d.axis.x(d.consultationEnd(a))
		y := d.officeY[i]
		by := d.unitY[a.By]
		d.path("asked", "M%v %vH%v", from, y, to)
		d.drawVertical("move", from, by, y)
		if !a.To.IsZero() {
			d.drawVertical("move", to, y, by)
		}
	}
}

// consultationEnd returns when the office answered, else now, else the end of the axis.
func (d *drawing) consultationEnd(a view.TimelineConsultation) time.Time {
	switch {
	case !a.To.IsZero():
		return a.To
	case !d.t.Now.IsZero():
		return d.t.Now
	}
	return d.axis.columns[len(d.axis.columns)-1].to
}

func sign(v px) px {
	if v < 0 {
		return -1
	}
	return 1
}

// Beyond these numbers, some units or offices share a lane.
const (
	maxUnitLanes   = 8
	maxOfficeLanes = 6 // consulted by one unit
)

// assignLanes gives each unit a lane, in the order of first visit, and each consulted office a
// lane directly below the unit that consulted it. If there are too many, units that held the
// case for less than a working hour share the last lane, and the offices of one unit share a
// lane.
func (d *drawing) assignLanes(cal *calendar.Calendar) {
	d.unitY = make([]px, len(d.t.Lanes))
	d.officeY = make([]px, len(d.t.Consultations))
	passed := d.transitUnits(cal)
	for i, l := range d.t.Lanes {
		if !passed[i] {
			d.unitY[i] = d.addLane(d.laneName(l))
			d.addOfficeLanes(i)
		}
	}
	shared := px(0)
	for i := range d.t.Lanes {
		if !passed[i] {
			continue
		}
		if shared == 0 {
			shared = d.addLane(sprintf(d.lang, "others"))
		}
		d.unitY[i] = shared
		d.addOfficeLanes(i)
	}
	d.bottom = d.laneY(max(0, len(d.lanes)-1)) + 260
}

// addLane adds a lane and returns its y coordinate.
func (d *drawing) addLane(name string) px {
	d.lanes = append(d.lanes, name)
	return d.laneY(len(d.lanes) - 1)
}

// laneY returns the y coordinate of the i-th lane from the top.
func (d *drawing) laneY(i int) px { return drawingTop + 300 + d.pitch*px(i) }

func (d *drawing) laneName(l view.TimelineLane) string {
	if d.compact && l.Short != "" {
		return l.Short
	}
	return l.Title
}

func (d *drawing) addOfficeLanes(unit int) {
	var asked []int
	for i, a := range d.t.Consultations {
		if a.By == unit {
			asked = append(asked, i)
		}
	}
	shared := px(0)
	if len(asked) > maxOfficeLanes {
		shared = d.addLane(sprintf(d.lang, "%d offices", len(asked)))
	}
	for _, i := range asked {
		if d.officeY[i] = shared; shared == 0 {
			d.officeY[i] = d.addLane(d.laneName(d.t.Consultations[i].Office))
		}
	}
}

// transitUnits reports for each unit whether it held the case so briefly that it shares a
// lane. All are false unless there are too many units.
func (d *drawing) transitUnits(cal *calendar.Calendar) []bool {
	passed := make([]bool, len(d.t.Lanes))
	if len(passed) <= maxUnitLanes {
		return passed
	}
	held := make([]time.Duration, len(passed))
	for _, v := range d.t.Segments {
		held[v.Lane] += cal.Between(v.From, v.To)
	}
	n := 0
	for i, h := range held {
		if passed[i] = h < time.Hour; passed[i] {
			n++
		}
	}
	if n < 2 {
		clear(passed)
	}
	return passed
}

// drawMarkers draws now and the limits, with captions below the lanes.
func (d *drawing) drawMarkers() {
	type mark struct {
		at    px
		label string
		class string
	}
	var marks []mark
	d.height = d.bottom + 240
	d.drawResult()
	at, word := d.t.Now, sprintf(d.lang, "now")
	if !d.t.ViewedAt.IsZero() {
		at, word = d.t.ViewedAt, sprintf(d.lang, "then")
	}
	if !at.IsZero() {
		x := d.axis.x(at)
		d.path("now", "M%v %vV%v", x, drawingTop-60, d.bottom+40)
		marks = append(marks, mark{x, word + " " + d.axis.cal.Local(at).Format("15:04"), "strong"})
	}
	for _, l := range d.t.Limits {
		x, late := d.axis.x(l.At), ""
		if l.Late {
			late = " late"
		}
		d.drawVertical("due"+late, x, drawingTop+40, d.bottom+40)
		d.path("flag"+late, "M%v %vh-9v9h9z", x, drawingTop+40)
		marks = append(marks, mark{x, l.Text, "name" + late})
	}
	slices.SortStableFunc(marks, func(a, b mark) int { return cmp.Compare(a.at, b.at) })
	for _, m := range marks {
		label := truncateToWidth(m.label, textSize, d.width)
		long := textWidth(label, textSize)
		if x := m.at + 50; x+long <= d.width {
			d.text(m.class, x, d.placeCaption(x, x+long), label)
			continue
		}
		x := max(m.at-50, long)
		d.text(m.class+" end", x, d.placeCaption(x-long, x), label)
	}
}

// placeCaption reserves the first free line below the lanes and returns its y coordinate.
func (d *drawing) placeCaption(left, right px) px {
	for y := d.bottom + 170; ; y += 180 {
		if b := (box{left - 30, y - 130, right + 30, y + 40}); d.isFree(b) {
			d.taken = append(d.taken, b)
			d.height = max(d.height, y+70)
			return y
		}
	}
}

// drawResult marks the distance between the result and its limit. Time saved is drawn to the
// same scale as time lost.
func (d *drawing) drawResult() {
	if d.t.Result.IsZero() || len(d.t.Limits) == 0 {
		return
	}
	done := d.axis.x(d.t.Result)
	due := d.axis.x(d.t.Limits[0].At)
	late := ""
	if d.t.Result.After(d.t.Limits[0].At) {
		late = " late"
	}
	left := min(done, due)
	right := max(done, due)
	y := d.bottom + 120
	d.path("gain"+late, "M%v %vv12M%[1]v %[3]vH%v", done, y-60, y, due)
	label := truncateToWidth(d.t.ResultText, textSize, left-70)
	from := left - 70 - textWidth(label, textSize)
	if label != "" {
		d.text("strong"+late, from, y+50, label)
	}
	d.taken = append(d.taken, box{from, y - 80, right + 20, y + 90})
}

// drawEntries draws the entries, each with its number where there is room: below the line, or
// above or beside it if a vertical is in the way.
func (d *drawing) drawEntries() {
	radius := px(31)
	if d.compact {
		radius = 23
	}
	for i, e := range d.t.Entries {
		x, y := d.axis.x(e.At), d.unitY[e.Lane]
		if e.Refused {
			end := y + sign(d.unitY[e.Toward]-y)*d.pitch*55/100
			d.drawVertical("refused", x, y, end)
			d.path("refused", "M%v %vh18", x-90, end)
		}
		d.circle("entry", x, y, radius)
		if i == len(d.t.Entries)-1 && d.t.Now.IsZero() {
			d.circle("end", x, y, radius+19)
		}
		if d.compact || e.Number == 0 {
			continue
		}
		number := strconv.FormatInt(e.Number, 10)
		half := textWidth(number, numberSize) / 2
		for _, to := range [][2]px{{0, 190}, {0, -100}, {half + 50, 190}, {half + 50, -100}} {
			at, base := x+to[0], y+to[1]
			b := box{at - half - 15, base - 100, at + half + 15, base + 5}
			if b.right <= d.width && d.isFree(b) && !slices.ContainsFunc(d.verticals, b.overlaps) {
				d.taken = append(d.taken, b)
				d.text("figure mid", at, base, number)
				break
			}
		}
	}
}

// fadeLater covers everything after ViewedAt with a translucent layer.
func (d *drawing) fadeLater() {
	if !d.t.ViewedAt.IsZero() {
		d.path("later", "M%v %vH%vV%vH%[1]vz", d.axis.x(d.t.ViewedAt)+45, drawingTop-60, d.width, d.bottom+40)
	}
}

// drawFindings draws a numbered ring at the last entry of each finding, and small rings at the
// other entries it cites. A ring that does not fit is left out; the page lists every finding
// anyway.
func (d *drawing) drawFindings() {
	const radius px = 95
	for _, f := range d.t.Findings {
		for _, c := range f.Cites {
			e := d.t.Entries[c]
			d.circle("cited", d.axis.x(e.At), d.unitY[e.Lane], 65)
		}
		x, y := d.axis.x(d.t.Entries[f.Entry].At), d.unitY[f.Lane]
		for _, to := range [][2]px{{170, -170}, {390, -170}, {-170, -170}, {-390, -170}, {170, 170}, {390, 170}, {-170, 170}, {-390, 170}} {
			cx, cy := x+to[0], y+to[1]
			b := box{cx - radius - 15, cy - radius - 15, cx + radius + 15, cy + radius + 15}
			if b.left < 0 || b.right > d.width || !d.isFree(b) {
				continue
			}
			d.taken = append(d.taken, b)
			d.path("lead", "M%v %vL%v %v", x, y, cx, cy)
			d.overlay.circle("ring", cx, cy, radius)
			d.overlay.text("found mid", cx, cy+45, strconv.Itoa(f.Number))
			break
		}
	}
}
