package render

import (
	"cmp"
	"slices"
	"strings"

	"github.com/motcua/motcua/engine/view"
)

// layOutRows sizes a wide drawing, and writes the name of each lane on its left and the time on its right.
func (d *drawing) layOutRows() {
	names := make([]label, len(d.lanes))
	nameWidth := 80
	for i, lane := range d.lanes {
		names[i] = d.laneName(lane, lane.Title, maxNameWidth, 2)
		nameWidth = max(nameWidth, names[i].width())
	}

	d.divide(span{datesHeight, datesHeight + len(d.lanes)*laneHeight}, slices.Repeat([]int{laneHeight}, len(d.lanes)))
	d.axis = newTimeAxis(d.t, d.cal, span{nameWidth + 28, d.width - totalsWidth - 12})
	d.page = box{span{0, d.width}, span{0, d.across.end + lineHeight + 10}}

	totals := span{d.width - totalsWidth, d.width - 2}
	for i, lane := range d.lanes {
		d.write(names[i], box{span{2, nameWidth + 2}, d.bands[i]}, alignStart)
		d.write(d.laneTotal(lane, totals.length()), box{totals, d.bands[i]}, alignEnd)
	}
	d.write(wrap("t-note", d.tr("timeline::Used"), totals.length(), 1), box{totals, span{2, 2 + lineHeight}}, alignEnd)
}

// laneTotal returns the time that a lane used, with its excess below.
func (d *drawing) laneTotal(lane view.TimelineLane, room int) (total label) {
	usedClass, overrunClass, maxLines := "t-strong", "t-late", 1
	if d.isUpright {
		usedClass, overrunClass, maxLines = "t-note", "t-late t-small", 3
	}

	hasOnlyOverrun := lane.Used == 0 && lane.Overrun > 0
	if !hasOnlyOverrun {
		total = wrap(usedClass, d.duration(lane.Used), room, maxLines)
	}
	if lane.Overrun > 0 {
		total = append(total, wrap(overrunClass, d.describeOverrun(lane), room, maxLines)...)
	}
	return total
}

// layOutColumns sizes an upright drawing, and writes the name and the time of each lane above it.
func (d *drawing) layOutColumns() {
	d.divide(span{datesWidth, d.width}, mapSlice(d.lanes, columnWidth))

	names := make([]label, len(d.lanes))
	totals := make([]label, len(d.lanes))
	var nameHeight, totalHeight int
	for i, lane := range d.lanes {
		room := d.bands[i].length() - 2
		// Columns on a phone are narrow, so a unit's short name is preferred.
		names[i] = d.laneName(lane, cmp.Or(lane.Short, lane.Title), room, 3)
		totals[i] = d.laneTotal(lane, room)
		nameHeight = max(nameHeight, names[i].height()+2)
		totalHeight = max(totalHeight, totals[i].height())
	}

	top := nameHeight + totalHeight + 22
	length := min(220+20*len(d.t.Segments), 900) // room for each bar, within about one screen
	d.axis = newTimeAxis(d.t, d.cal, span{top, top + length})
	d.page = box{span{0, d.width}, span{0, d.axis.end + lineHeight + 12}}

	for i := range d.lanes {
		d.write(names[i], box{d.bands[i], span{nameHeight - names[i].height(), nameHeight}}, alignMiddle)
		d.write(totals[i], box{d.bands[i], span{nameHeight, nameHeight + totals[i].height()}}, alignMiddle)
	}
}

// columnWidth returns the room for a lane in an upright drawing: that of the longest word of its name, within limits.
func columnWidth(lane view.TimelineLane) int {
	const narrowest, widest = 62, 90
	width := narrowest
	for word := range strings.FieldsSeq(cmp.Or(lane.Short, lane.Title)) {
		width = max(width, textWidth("t-small", word)+2)
	}
	return min(width, widest)
}

// divide gives each lane the room that it needs, and shares out evenly what is left over or lacking.
func (d *drawing) divide(across span, needs []int) {
	d.across = across
	spare := across.length()
	for _, need := range needs {
		spare -= need
	}
	start := across.start
	for i, need := range needs {
		share := spare / (len(needs) - i)
		d.bands = append(d.bands, span{start, start + need + share})
		start += need + share
		spare -= share
	}
}

func (d *drawing) laneName(lane view.TimelineLane, title string, room, maxLines int) label {
	class := "t-strong"
	if lane.Overrun > 0 {
		class = "t-late"
	}
	if d.isUpright {
		class += " t-small"
	}
	name := wrap(class, title, room, maxLines)
	if lane.IsAsked {
		name = append(name, wrap("t-note", d.tr("timeline::asked"), room, 1)...)
	}
	return name
}

// drawAxis draws the grid and, where there is room, writes its dates and the length of each fold.
func (d *drawing) drawAxis() {
	ticks, caption := d.axis.ticks()
	// The caption stands in the empty corner before the first date: the dates run along the top of a wide drawing, and
	// down the left of an upright one.
	corner := box{span{2, d.axis.start}, span{2, 2 + lineHeight}}
	if d.isUpright {
		corner = box{span{1, datesWidth}, span{d.axis.start - 22 - lineHeight, d.axis.start - 22}}
	}
	d.write(wrap("t-note", caption.In(d.lang), corner.x.length(), 1), corner, alignStart)

	for _, s := range d.axis.stretches {
		if s.isFolded() {
			d.labelFold(s)
		}
	}

	for _, t := range ticks {
		isLabelled := d.labelTick(t)
		// A day that is too narrow for its labels tries the shortest as if it were a point, so that the label may reach
		// over its neighbours. A mere sliver does not, and a point has been tried that way already.
		if !isLabelled && t.length() >= minStretch {
			shortest := t.labels[len(t.labels)-1]
			d.labelAxis(label{{"t-note", shortest.In(d.lang)}}, around(t.middle(), 0))
		}
		// A day that takes up room always gets its line. A point gets one only with its label, which gives it meaning.
		if isLabelled || t.length() > 0 {
			d.line("t-grid", d.box(around(t.start, 0), d.across))
		}
	}
}

// labelTick writes the first label of a tick that has room, and reports whether there was one.
func (d *drawing) labelTick(t tick) bool {
	for _, text := range t.labels {
		if d.labelAxis(label{{"t-note", text.In(d.lang)}}, t.span) {
			return true
		}
	}
	return false
}

func (d *drawing) labelFold(s *stretch) {
	l := label{{"t-note", "‹ " + d.duration(s.actual) + " ›"}}
	if d.isUpright {
		l = wrap("t-note", d.duration(s.actual), datesWidth-2, 2)
	}
	d.labelAxis(l, s.span)
}

// labelAxis writes a label beside a part of the axis or a point on it, and reports whether there was room.
func (d *drawing) labelAxis(l label, along span) bool {
	size := l.width() // along the axis
	across := span{2, 2 + lineHeight}
	align := alignMiddle
	if d.isUpright {
		size = l.height()
		across = span{1, datesWidth}
		align = alignStart
	}
	if along.length() == 0 { // a point gets the room that its label needs
		along = along.grow(size/2 + 1)
	}

	isCrowded := d.box(around(along.middle(), size/2+3), across).overlapsAny(d.labels)
	if isCrowded {
		return false
	}
	return d.write(l, d.box(along, across), align)
}

// labelMoment writes the label of a line below a wide drawing, or beside the line in an upright one.
func (d *drawing) labelMoment(m moment) {
	at := d.axis.position(m.at)
	long := label{{m.class, m.text}}
	short := label{{m.class, m.short}}
	if d.isUpright { // there is no spare row here, so the label lies over the lanes, on a plate that keeps it legible
		region := box{d.across, around(at, lineHeight+8)}
		d.writeNear(region, d.width, at+1, "t-plate", long, short)
		return
	}

	// If another line is so near that the two labels would collide, they are pushed apart: that of the earlier time
	// to the left and the other to the right. m itself compares as 0, and so adds nothing.
	x := at
	for _, other := range d.moments() {
		distance := d.axis.position(other.at) - at
		needed := (long.width()+textWidth(other.class, other.text))/2 + 8
		if -needed <= distance && distance <= needed {
			x += m.at.Compare(other.at) * long.width()
		}
	}

	row := span{d.across.end + 7, d.across.end + 7 + lineHeight}
	region := box{around(at, long.width()+2*labelPadding+2), row}
	d.writeNear(region, x, row.middle(), "", long, short)
}

// labelLoops puts the number of returns on the upper edge of each frame, or as near to it as there is room.
func (d *drawing) labelLoops() {
	for _, loop := range d.t.Loops {
		frame := d.frame(loop)
		long := label{{"t-looped", d.describeLoop(loop)}}
		short := label{{"t-looped", d.tr("timeline::%d {return|returns}", loop.Returns)}}
		region := box{frame.x.grow(short.width() + 2*labelPadding), frame.y.grow(lineHeight)}
		if d.isUpright {
			region.x.start = max(region.x.start, datesWidth)
		}
		d.writeNear(region, frame.x.middle(), frame.y.start, "t-badge", long, short)
		d.obstacles = append(d.obstacles, frame.edges()...)
	}
}

// labelBars labels the excesses first, so that they get the room, and then the steps, requests and waits.
func (d *drawing) labelBars() {
	for _, b := range d.bars {
		if b.OverAt.IsZero() { // the bar has no excess
			continue
		}
		overrun := span{b.overFrom, b.along.end}
		if d.isUpright { // text runs across an upright bar, which is too narrow to hold it
			d.labelBeside(b, overrun, "t-late t-small", d.tr("Step late"))
		} else {
			d.labelInside(b, overrun, "t-on-overrun", d.tr("Step late"))
		}
	}
	for _, b := range d.bars {
		along := span{b.along.start, b.overFrom}
		clause, _, _ := strings.Cut(b.Title, ", ") // the title of a step is often a list of duties
		length := d.duration(d.cal.Between(b.From, b.To))
		// The texts are alternatives, of which the first that fits is written. A wait is drawn as a line, so its label
		// stands beside it. A pause also gives its length, which its line does not show if it is folded.
		switch {
		case b.Kind == view.SegmentPaused:
			d.labelBeside(b, along, "t-note", clause+", "+length, clause, d.tr("Waiting"))
		case b.Kind == view.SegmentWaiting:
			d.labelBeside(b, along, "t-note", clause, d.tr("Waiting"))
		case b.isRequest && d.isUpright: // no label: none fits inside, and one between parallel bars could mean either
		case b.isRequest: // its title is its status, such as "No answer yet"
			d.labelInside(b, along, "t-note", b.Title)
		case d.isUpright: // such a bar is too thin to hold text
			d.labelBeside(b, along, "t-note", clause)
		// The length is that of the whole bar. With an excess, the label stands on the part before it, and the length
		// would be read as that of the part.
		case b.OverAt.IsZero():
			d.labelInside(b, along, "t-on-bar", b.Title, clause, length)
		default:
			d.labelInside(b, along, "t-on-bar", b.Title, clause)
		}
	}
}

// labelInside writes the first text that fits on a part of a bar, on the wider side of a moment's line that crosses it.
func (d *drawing) labelInside(b bar, along span, class string, texts ...string) {
	if !d.t.ViewedAt.IsZero() { // white text cannot be read on a faded bar
		along.end = min(along.end, d.axis.position(d.t.ViewedAt))
	}
	for _, m := range d.moments() {
		if at := d.axis.position(m.at); at < along.middle() {
			along.start = max(along.start, at)
		} else {
			along.end = min(along.end, at)
		}
	}
	for _, text := range texts {
		if d.write(label{{class, text}}, box{along.grow(-labelPadding), b.across}, alignMiddle) {
			return
		}
	}
}

// laneText is a text that stands beside a bar in a lane.
type laneText struct {
	lane int
	text string
}

// labelBeside writes the first text that has room next to a part of a bar. A step in which the unit owed work does not
// repeat a text that its lane already has.
func (d *drawing) labelBeside(b bar, along span, class string, texts ...string) {
	for _, text := range texts {
		if b.Kind == view.SegmentHeld && slices.Contains(d.beside, laneText{b.Lane, text}) {
			return
		}
		if d.writeBeside(b, along, class, text) {
			d.beside = append(d.beside, laneText{b.Lane, text})
			return
		}
	}
}

// writeBeside writes text next to a part of a bar if there is room for all of it, and reports whether it did. The label
// of a pause may be longer than its line, because folding can leave even a long pause with a short one.
func (d *drawing) writeBeside(b bar, along span, class, text string) bool {
	// A wide drawing has room for one line of text above or below the bar, clear of the names and totals at its sides.
	if !d.isUpright {
		l := label{{class, text}}
		region := box{along.grow(2 * minStretch), b.across.grow(lineHeight + 10)}
		if b.Kind == view.SegmentPaused {
			region.x = around(along.middle(), max(along.length()/2, l.width()+2*minStretch))
		}
		region.x = span{max(region.x.start, d.axis.start), min(region.x.end, d.axis.end+minStretch)}
		return d.writeNear(region, along.middle(), b.across.start-lineHeight/2, "", l)
	}

	if b.Kind == view.SegmentPaused {
		along = along.grow(lineHeight / 2)
	}

	// An upright drawing has little room between its lanes. Wrap the text ever narrower, until it fits between the
	// shapes without covering the dates on the left. A truncated text is of no use: the caller may have a shorter one.
	for _, room := range []int{150, 100, 64, 44} {
		l := wrap(class, text, room, 3)
		if l.isTruncated() {
			continue
		}
		across := b.across.grow(l.width() + 2*labelPadding + d.barRadius + 4)
		across.start = max(across.start, datesWidth)
		if d.writeNear(box{across, along}, b.across.end, along.middle(), "", l) {
			return true
		}
	}
	return false
}
