package render

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/view"
)

// TimelineSize is the layout of a drawing. A phone has its own layout, so that the text stays readable.
type TimelineSize struct {
	width, maxLanes int
	barRadius       int  // half the thickness of a bar
	isUpright       bool // time runs downwards
}

// The layouts for [Timeline].
var (
	WideTimeline  = TimelineSize{width: 1240, maxLanes: 8, barRadius: 12}                // time runs to the right
	PhoneTimeline = TimelineSize{width: 340, maxLanes: 4, barRadius: 9, isUpright: true} // time runs downwards
)

// The room around the lanes, in pixels.
const (
	maxNameWidth = 230 // left of a wide drawing
	totalsWidth  = 160 // right of it
	datesHeight  = 30  // above it
	laneHeight   = 52
	datesWidth   = 48 // left of an upright drawing
)

// Timeline draws the picture of a case as an svg element, or returns "" if it has no segment. All text is escaped, so
// the result can go into an HTML page, which must also include [TimelineStyle]. No label overlaps another: one that
// finds no room is left out. The tooltips and [TimelineFacts] still describe the bars.
func Timeline(timeline *view.Timeline, cal *calendar.Calendar, size TimelineSize, lang i18n.Lang) string {
	if len(timeline.Segments) == 0 {
		return ""
	}

	d := drawing{TimelineSize: size, narrator: newNarrator(timeline, cal, lang)}
	d.chooseLanes()
	if d.isUpright {
		d.layOutColumns()
	} else {
		d.layOutRows()
	}

	// The order matters: a later shape covers an earlier one, and an earlier label gets the room.
	d.drawBackground()
	d.drawHandovers()
	d.drawRequests()
	d.drawSegments()
	d.drawMoments()
	d.labelLoops()
	d.labelBars()

	class := "timeline" + textIf(timeline.IsOverdue, " is-overdue")
	return d.svg(class, timeline.Heading)
}

// drawing holds the state of one call of [Timeline]. Positions are given along the time axis and across the lanes, so
// that the same code draws both layouts.
type drawing struct {
	TimelineSize
	narrator
	canvas
	axis   *timeAxis
	lanes  []view.TimelineLane // those that are shown
	shown  []int               // the index in lanes for each of Timeline.Lanes
	bands  []span              // the room of each lane that is shown
	across span                // of all lanes
	bars   []bar
	beside []laneText
}

// bar is a segment or a request with its place.
type bar struct {
	view.TimelineSegment
	along, across span
	overFrom      int // where the excess begins; along.end if there is none
	isRequest     bool
}

// chooseLanes merges the least important lanes if there are too many. The picture is there to show who has the case,
// who lost the time and who passed it back and forth, so their lanes are the last to be merged, in that order.
func (d *drawing) chooseLanes() {
	all := d.t.Lanes
	lastAssignee := d.t.Segments[len(d.t.Segments)-1].Lane
	rank := func(lane int) int {
		switch {
		case lane == lastAssignee && !d.t.Now.IsZero(): // Now is zero once the case is settled, and no office owes work
			return 0
		case all[lane].Overrun > 0:
			return 1
		case d.isInLoop(lane):
			return 2
		}
		return 3
	}

	kept := make([]int, len(all))
	for i := range kept {
		kept[i] = i
	}
	if len(all) > d.maxLanes {
		slices.SortStableFunc(kept, func(i, j int) int {
			return cmp.Or(rank(i)-rank(j), cmp.Compare(all[j].Overrun, all[i].Overrun), cmp.Compare(all[j].Used, all[i].Used))
		})
		kept = kept[:d.maxLanes-1] // the last lane is for the others
	}

	others := view.TimelineLane{Title: d.tr("Others (%d)", len(all)-len(kept))}
	for i, lane := range all {
		if slices.Contains(kept, i) {
			d.shown = append(d.shown, len(d.lanes))
			d.lanes = append(d.lanes, lane)
			continue
		}
		d.shown = append(d.shown, len(kept)) // the index that others gets below
		others.Used += lane.Used
		others.Overrun += lane.Overrun
	}
	if len(kept) < len(all) {
		d.lanes = append(d.lanes, others)
	}
}

// isInLoop reports whether one of Timeline.Lanes has a segment in a loop.
func (d *drawing) isInLoop(lane int) bool {
	isInLane := func(s view.TimelineSegment) bool { return s.Lane == lane }
	return slices.ContainsFunc(d.t.Loops, func(loop view.TimelineLoop) bool {
		return slices.ContainsFunc(d.t.Segments[loop.First:loop.Last+1], isInLane)
	})
}

// centre returns the middle line of one of Timeline.Lanes.
func (d *drawing) centre(lane int) int { return d.bands[d.shown[lane]].middle() }

func (d *drawing) box(along, across span) box {
	if d.isUpright {
		return box{across, along}
	}
	return box{along, across}
}

func (d *drawing) point(along, across int) string {
	b := d.box(around(along, 0), around(across, 0))
	return fmt.Sprintf("%d %d", b.x.start, b.y.start)
}

// drawBackground draws what lies under the bars: the tints, the grid and the frames of loops.
func (d *drawing) drawBackground() {
	for _, s := range d.axis.stretches {
		if s.isFolded() {
			d.rect("t-fold", d.box(s.span, d.across), 0)
		}
	}

	// Tint the time for which the applicant waited past the due date: until the case was settled or, without such a
	// time, to the end of the axis. A timer stays overdue if a change leaves it without a due date, as when it is
	// extended beyond the end of the calendar. Due is then zero, so there is no place at which the tint could begin.
	if d.t.IsOverdue && !d.t.Due.IsZero() {
		end := d.axis.end
		if !d.t.Result.IsZero() {
			end = d.axis.position(d.t.Result)
		}
		d.rect("t-overdue", d.box(between(d.axis.position(d.t.Due), end), d.across), 0)
	}

	for i := range d.lanes {
		d.line("t-track", d.box(d.axis.span, around(d.bands[i].middle(), 0)))
	}
	d.drawAxis()
	for _, loop := range d.t.Loops {
		d.rect("t-loop", d.frame(loop), 10)
	}
}

// frame returns the box around the handovers of a loop.
func (d *drawing) frame(loop view.TimelineLoop) box {
	var centres []int
	for _, s := range d.t.Segments[max(0, loop.First-1) : loop.Last+1] {
		centres = append(centres, d.centre(s.Lane))
	}
	along := span{d.axis.segments[loop.First].start, d.axis.segments[loop.Last].start}
	if loop.First == loop.Last { // the whole loop lies in one segment
		along = d.axis.segments[loop.First].span
		centres = centres[len(centres)-1:]
	}
	return d.box(along.grow(9), span{slices.Min(centres), slices.Max(centres)}.grow(2*d.barRadius+1))
}

// drawHandovers draws an arrow where the case was sent back, and a line where it otherwise changed lanes without a gap.
func (d *drawing) drawHandovers() {
	for i := 1; i < len(d.t.Segments); i++ {
		before, s := d.t.Segments[i-1], d.t.Segments[i]
		at := d.axis.segments[i].start
		from, to := d.centre(before.Lane), d.centre(s.Lane)
		switch {
		case s.Returned:
			d.drawArrow(at, from, to)
		case from != to && before.To.Equal(s.From):
			d.drawCrossing("t-transition", at, between(from, to))
		}
	}
}

// drawArrow draws a return at a position on the axis, from the centre of one lane to the edge of the bar in another.
func (d *drawing) drawArrow(at, from, to int) {
	if from == to { // within one lane, the arrow starts beside the bar
		from += 2*d.barRadius + 1
	}
	backwards := cmp.Compare(from, to) // 1 or -1, from the tip towards the tail
	tip := to + backwards*d.barRadius
	base := tip + backwards*9

	d.drawCrossing("t-return", at, between(from, base))
	fmt.Fprintf(&d.shapes, `<path class="t-arrow" d="M%sL%sL%sz"/>`+"\n",
		d.point(at, tip), d.point(at-5, base), d.point(at+5, base))
	d.obstacles = append(d.obstacles, d.box(around(at, 5), between(tip, base)))
}

// drawCrossing draws a line across lanes, which labels avoid.
func (d *drawing) drawCrossing(class string, at int, across span) {
	d.line(class, d.box(around(at, 0), across))
	d.obstacles = append(d.obstacles, d.box(around(at, 2), across))
}

// drawRequests draws each request with a line from the unit that asked. Those that overlap in a lane share its room.
func (d *drawing) drawRequests() {
	// A lane is divided into parallel tracks. Each request takes the first track that is free when it starts.
	trackEnds := make([][]int, len(d.lanes)) // by lane and track, where the latest request ends
	var bars []bar
	var tracks []int // the track of each of bars
	for _, request := range d.t.Requests {
		// A brief request is widened so that it can be seen, and starts early enough to stay on the axis.
		start := min(d.axis.position(request.From), d.axis.end-minStretch)
		along := span{start, max(start+minStretch, d.axis.position(request.To))}
		bars = append(bars, bar{TimelineSegment: request, along: along, isRequest: true})
		d.drawAskingLine(request, start)

		lane := d.shown[request.Lane]
		track := slices.IndexFunc(trackEnds[lane], func(end int) bool { return end <= start })
		if track < 0 {
			track = len(trackEnds[lane])
			trackEnds[lane] = append(trackEnds[lane], 0)
		}
		trackEnds[lane][track] = along.end
		tracks = append(tracks, track)
	}

	// The thickness of a bar is known only now, because it depends on the number of tracks in its lane. One or two
	// tracks each get the thickness of a step's bar, and more share the room of two. A bar leaves a pixel free on each
	// side to set it off from its neighbours, but stays at least one pixel thick.
	for i, b := range bars {
		trackCount := len(trackEnds[d.shown[b.Lane]])
		pitch := min(2*d.barRadius, 4*d.barRadius/trackCount)
		start := d.centre(b.Lane) - trackCount*pitch/2 + tracks[i]*pitch
		b.across = span{start + 1, start + max(2, pitch-1)}
		d.drawBar("t-request", b)
	}
}

// drawAskingLine joins a request to the lane of the unit that held the case when the request was made.
func (d *drawing) drawAskingLine(request view.TimelineSegment, at int) {
	for _, segment := range slices.Backward(d.t.Segments) {
		if !segment.From.After(request.From) {
			d.drawCrossing("t-ask", at, between(d.centre(segment.Lane), d.centre(request.Lane)))
			return
		}
	}
}

// drawSegments draws the path of the case. A segment of the kind SegmentHeld is a thick bar, and any other is thin.
func (d *drawing) drawSegments() {
	for i, s := range d.t.Segments {
		b := bar{TimelineSegment: s, along: d.axis.segments[i].span, across: around(d.centre(s.Lane), d.barRadius)}
		// Thick bars are for time in which the unit is known to have owed work. A wait is not its time, and a daily
		// list shows only where the case was.
		if s.Kind != view.SegmentHeld {
			b.across = around(d.centre(s.Lane), 4)
		}
		isLast := i == len(d.t.Segments)-1
		if !isLast && d.centre(d.t.Segments[i+1].Lane) == d.centre(s.Lane) && b.along.length() > 1 {
			b.along.end-- // a hairline between two steps in one lane, unless it would leave nothing of the bar
		}
		switch {
		case s.Kind == view.SegmentWaiting, s.Kind == view.SegmentPaused:
			// A wait is drawn as a line. The invisible bar over it carries the tooltip and the link.
			d.line("t-wait", d.box(b.along, around(b.across.middle(), 0)))
			d.drawBar("t-clear", b)
		case isLast && s.To.Equal(d.t.Now): // the case is still at this step
			d.drawBar("t-present", b)
		default:
			d.drawBar("t-held", b)
		}
	}
}

// drawBar draws a bar with its tooltip, its link and its excess, which is the part beyond the time allowed. It adds the
// bar to d.bars, to be labelled later, and to the obstacles that other labels avoid.
func (d *drawing) drawBar(class string, b bar) {
	element := "g"
	attributes := ""
	// EntryURL is empty if there is no page to link to, as in a standalone file. A bar that did not begin with an entry
	// of this case's journal has the entry 0.
	if d.t.EntryURL != "" && b.Entry > 0 {
		element = "a"
		attributes = fmt.Sprintf(` href="%s%d"`, escape(d.t.EntryURL), b.Entry)
	}
	tooltip := escape(d.describeSegment(b.TimelineSegment))
	fmt.Fprintf(&d.shapes, "<%s%s><title>%s</title>\n", element, attributes, tooltip)

	const corner = 4
	d.rect(class, d.box(b.along, b.across), corner)
	b.overFrom = b.along.end
	if !b.OverAt.IsZero() {
		// OverAt may precede the bar, and a brief excess is widened so that it can be seen.
		b.overFrom = max(b.along.start, min(d.axis.position(b.OverAt), b.along.end-2*corner))
		d.rect("t-overrun", d.box(span{b.overFrom, b.along.end}, b.across), corner)
		if b.overFrom > b.along.start { // square the corners where the excess meets the rest of the bar
			d.rect("t-overrun", d.box(span{b.overFrom, b.overFrom + corner}, b.across), 0)
		}
	}
	fmt.Fprintf(&d.shapes, "</%s>\n", element)

	d.obstacles = append(d.obstacles, d.box(b.along, b.across))
	d.bars = append(d.bars, b)
}

// drawMoments draws a line for the due date, the result, and the time that is viewed or else the present, as far as the
// timeline has them. It labels the lines where there is room.
func (d *drawing) drawMoments() {
	if !d.t.ViewedAt.IsZero() { // fade what came later
		later := span{d.axis.position(d.t.ViewedAt), d.axis.end}
		d.rect("t-later", d.box(later, d.across), 0)
	}

	moments := d.moments()
	across := d.across
	if !d.isUpright { // a wide drawing has the labels in a row below the lanes, and the lines reach down to it
		across.end += 6
	}
	for _, m := range moments {
		d.drawCrossing(m.class, d.axis.position(m.at), across)
	}

	// A dot shows where the case is now. There is none if the user is looking at an earlier time, or if the last bar
	// does not end at Now because the case is settled. The segments are drawn after the requests, so the last bar is
	// the case's latest segment.
	if last := d.bars[len(d.bars)-1]; last.To.Equal(d.t.Now) && d.t.ViewedAt.IsZero() {
		dot := d.box(around(last.along.end, 6), around(last.across.middle(), 6))
		d.rect("t-here", dot, 6)
		d.obstacles = append(d.obstacles, dot)
	}

	// The labels come last, so that they avoid all the lines and the dot.
	for _, m := range moments {
		d.labelMoment(m)
	}
}
