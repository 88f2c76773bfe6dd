package render

import (
	"cmp"
	"fmt"
	"image"
	"math"
	"slices"
	"strings"

	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/view"
)

// pathDrawing collects the SVG for one path of a process map, using the positions in its pathLayout.
type pathDrawing struct {
	*pathLayout
	canvas
}

// drawLayout returns one drawing of a process map as an svg element. Each drawing shows one sequence of steps. The
// result is "" if there are no steps. name labels the drawing for screen readers.
func drawLayout(layout *pathLayout, name string) string {
	if len(layout.cards) == 0 { // the procedure's cases end as soon as they are opened
		return ""
	}

	d := &pathDrawing{pathLayout: layout}
	d.page = box{x: span{0, d.width}, y: span{0, d.height}}

	// The order matters, because later shapes cover earlier ones. Arrows are labelled last, so that their labels can
	// avoid every shape.
	if !d.isPhone { // the phone layout has one column, with the role and the times inside each card
		d.drawLanes()
		d.drawTimesColumn()
	}
	d.drawEntranceAndExit()
	// Draw in reverse, so that arrows between consecutive boxes end up on top. They come first in d.lines.
	for _, line := range slices.Backward(d.lines) {
		d.drawLine(line)
	}

	for _, card := range d.cards {
		d.obstacles = append(d.obstacles, card.box)
		if card.Final() {
			d.drawEnding(card)
		} else {
			d.drawStep(card)
		}
	}
	for _, line := range d.lines {
		d.labelReturn(line)
	}

	return d.svg("process-map", name)
}

// printf appends a line of SVG markup to d.shapes.
func (d *pathDrawing) printf(format string, args ...any) {
	fmt.Fprintf(&d.shapes, format+"\n", args...)
}

// writeLines draws a label of one or more lines in a process map. Unlike [canvas.write], it does not check for
// overlaps. It writes the text among the shapes, so the text becomes part of any SVG group or link that the caller has
// opened.
func (d *pathDrawing) writeLines(text label, x, top int, align alignment) {
	for i, line := range text {
		d.printf(`<text class="%s" x="%d" y="%d" text-anchor="%s">%s</text>`,
			line.class, x, top+i*lineHeight+baseline, align, escape(line.text))
	}
}

// drawLinked calls draw, and wraps the SVG that draw produces in a link to url. If url is "", there is no link.
func (d *pathDrawing) drawLinked(url string, draw func()) {
	if url == "" {
		draw()
		return
	}
	d.printf(`<a href="%s">`, escape(url))
	draw()
	d.printf("</a>")
}

// drawLanes draws the swimlanes of a process map: titled columns that show which role does each step. The map consists
// of several drawings with the same lanes, so a lane can be empty in one drawing. Such a lane is paler. If the map has
// no lanes, drawLanes draws one plain background.
func (d *pathDrawing) drawLanes() {
	const gap, corner = 2, 10
	if !d.hasLanes() {
		d.rect("m-lane", box{x: span{0, d.lanesWidth}, y: d.page.y}, corner)
		return
	}

	for lane, title := range d.laneTitles {
		isUsed := slices.ContainsFunc(d.cards, func(card mapCard) bool { return card.lane == lane })
		room := d.laneSpan(lane)

		d.printf(`<g class="%s" aria-hidden="true">`, cmp.Or(textIf(isUsed, "m-used"), "m-idle"))
		d.rect("m-lane", box{x: room.grow(-gap), y: d.page.y}, corner)
		d.writeLines(title, room.middle(), (d.titleHeight-title.height())/2, alignMiddle)
		d.printf("</g>")
	}
	d.line("m-rule", box{x: span{0, d.lanesWidth}, y: around(d.titleHeight, 0)})
}

// drawTimesColumn draws the right-hand column of a process map, which shows each step's time limit and measured
// durations. A horizontal guide line joins each step's box to its times. The column is hidden from screen readers,
// because each box's tooltip has the same information.
func (d *pathDrawing) drawTimesColumn() {
	room := d.timesColumn()
	d.printf(`<g aria-hidden="true">`)

	// If no transitions were counted, there are no measured durations, so the column shows only the procedure's time
	// limits.
	heading := d.tr("Time budget")
	if d.hasTransitions() {
		heading = d.tr("Working time in each step")
	}
	d.writeLines(label{{"m-head", heading}}, room.start, max(0, d.titleHeight-lineHeight)/2, alignStart)

	for _, card := range d.cards[:len(d.path.Steps)] { // skip the card of the final state, which has no times
		y := card.y.middle()
		class := "m-guide" + textIf(d.isBottleneck(card.Step), " m-over")
		d.line(class, box{x: span{card.x.end, room.start - labelPadding}, y: around(y, 0)})

		// Centre the times vertically on the guide line.
		d.drawTimes(card, room, y-d.timesHeight(card, room.length())/2)
	}
	d.printf("</g>")
}

// entranceText returns the caption above the first step of a drawing in a process map. The caption says where the cases
// come from, such as "From step 3".
func (l *pathLayout) entranceText() string { return i18n.Capitalise(l.origin(l.path)) }

// drawEntranceAndExit shows how cases enter and leave one drawing of a process map. Each drawing shows one sequence of
// a procedure's steps, called a path.
//
// An arrow with a caption always leads into the first step. If cases go on to another step after the path, a second
// arrow leads out of the last step, with a caption such as "To step 4".
func (d *pathDrawing) drawEntranceAndExit() {
	first := d.cards[0]
	x := first.x.middle()
	top := first.y.start - arrowLength
	d.drawArrow("m-onward", []image.Point{{x, top + 3}, {x, first.y.start}}, d.thickness(d.entries(d.path)))
	measuredURL := ""
	// Side paths are labelled with letters, so an empty Letter means the main path. In a map with statistics, the main
	// path's caption says how many cases were measured. Link it to a list of those cases.
	if d.path.Letter == "" && d.hasTransitions() {
		measuredURL = d.casesURL(view.Query{Report: view.ReportFilter{MeasuredIn: d.Figures.Period}})
	}
	d.drawLinked(measuredURL, func() { d.writeLines(d.entrance, x, top-d.entrance.height(), alignMiddle) })
	d.obstacles = append(d.obstacles, box{x: first.x, y: span{0, top}})

	if !d.rejoins() {
		return
	}
	last := d.cards[len(d.cards)-1]
	x = last.x.middle()
	bottom := last.y.end + arrowLength
	count := d.linkCount(last.Step, procedure.Link{To: d.path.Next})
	d.drawArrow("m-onward", []image.Point{{x, last.y.end}, {x, bottom}}, d.thickness(count))
	exit := label{{"m-head", d.tr("To step %s", d.paths.Number(d.path.Next.Name))}}
	d.writeLines(exit, x, bottom+2, alignMiddle)
}

// thickness returns the stroke width, in pixels, of an arrow in a process map. The count parameter says how often cases
// followed the arrow. The width grows with the square root of that number, so that a rare transition still looks
// different from an unused transition. In a map without statistics, the width is a constant.
func (d *pathDrawing) thickness(count int) float64 {
	const thinnest, thickest, uncounted = 1.5, 8.0, 2.5
	if !d.hasTransitions() {
		return uncounted
	}

	// count may be the sum of several transitions, and so exceed the largest single count.
	most := max(count, 1)
	for _, transition := range d.Figures.Transitions {
		most = max(most, transition.Count)
	}
	return thinnest + (thickest-thinnest)*math.Sqrt(float64(count)/float64(most))
}

// describeLink returns the tooltip for a transition in a process map. The tooltip is the transition's title. If the map
// shows how often each transition was made, the given count is appended, as in "Approve: 12 times".
func (d *pathDrawing) describeLink(link procedure.Link, count int) string {
	return link.Transition.Title.In(d.Lang) + textIf(d.hasTransitions(), ": "+d.tr("%d {time|times}", count))
}

// drawLine draws an arrow between the boxes of two steps in a process map. An arrow that goes back or skips steps is
// less prominent than an arrow to the next step. It is also dotted if the map's statistics show that no case followed
// it.
func (d *pathDrawing) drawLine(line mapLine) {
	const bareJump = 1.5 // thinner, so that the arrow to the next card stands out even without counts

	class := "m-onward"
	thickness := d.thickness(line.count)
	if !line.isNext {
		class = cmp.Or(textIf(line.SendsBack, "m-return"), "m-jump") +
			textIf(d.hasTransitions() && line.count == 0, " m-unused")
	}
	if !line.isNext && !d.hasTransitions() {
		thickness = bareJump
	}

	// If there is a list of the cases that followed the arrow, link to it, with the tooltip as the link's name.
	// Otherwise hide the arrow from screen readers.
	taken := d.casesLink(line, d.describeLink(line.Link, line.count))
	element := "g"
	attribute := `aria-hidden="true"`
	if taken.URL != "" {
		element = "a"
		attribute = `href="` + escape(taken.URL) + `"`
	}
	d.printf(`<%s %s><title>%s</title>`, element, attribute, escape(taken.Text))
	d.drawArrow(class, line.points, thickness)
	d.printf("</%s>", element)
}

// casesLink returns a hyperlink for an arrow in a process map. It leads to the list of cases that took the arrow's
// transition. The text parameter is the caption, such as "5 times". The URL is "" if no case took the transition, or if
// [MapOptions.CasesURL] is nil.
func (d *pathDrawing) casesLink(line mapLine, text string) MapLink {
	return d.transitionsLink(text, line.count, view.Query{
		Report: view.ReportFilter{From: line.from, To: line.To.Name, SentBack: line.SendsBack},
	})
}

// drawArrow draws an arrow through the given points, with rounded bends and the arrowhead at the last point. Each
// segment must be horizontal or vertical.
func (d *pathDrawing) drawArrow(class string, points []image.Point, thickness float64) {
	// Record the segments as obstacles, so that labels placed later avoid the line.
	for i := range len(points) - 1 {
		segment := box{x: between(points[i].X, points[i+1].X), y: between(points[i].Y, points[i+1].Y)}
		d.obstacles = append(d.obstacles, box{x: segment.x.grow(3), y: segment.y.grow(3)})
	}

	// End the shaft at the base of the arrowhead, because a thick shaft would blunt the tip. A thicker shaft gets a
	// larger head, as far as the last segment has room.
	last := len(points) - 1
	heading := direction(points[last-1], points[last])
	headLength := min(7+int(thickness*0.6), distance(points[last-1], points[last])-1)
	tip := points[last].Sub(heading)
	base := tip.Sub(heading.Mul(headLength))
	shaft := append(slices.Clone(points[:last]), base.Add(heading))
	d.printf(`<path class="m-shaft %s" d="%s" stroke-width="%.1f"/>`, class, roundedPath(shaft), thickness)

	across := image.Pt(heading.Y, heading.X).Mul(4 + int(thickness*0.6))
	left := base.Add(across)
	right := base.Sub(across)
	d.printf(`<path class="m-tip %s" d="M%d %dL%d %dL%d %dz"/>`, class, tip.X, tip.Y, left.X, left.Y, right.X, right.Y)
}

// roundedPath returns the d attribute of an SVG path that joins the points, with each corner rounded. Each segment must
// be horizontal or vertical.
func roundedPath(points []image.Point) string {
	const maxBend = 26
	last := len(points) - 1

	var path strings.Builder
	fmt.Fprintf(&path, "M%d %d", points[0].X, points[0].Y)
	for i := 1; i < last; i++ {
		// An inner segment has a bend at both ends, so each bend may use only half of its length. The first and the
		// last segment have only one bend.
		bend := func(neighbour int) image.Point {
			room := distance(points[i], points[neighbour])
			if neighbour > 0 && neighbour < last {
				room /= 2
			}
			return points[i].Add(direction(points[i], points[neighbour]).Mul(min(maxBend, room)))
		}

		in := bend(i - 1)
		out := bend(i + 1)
		fmt.Fprintf(&path, "L%d %dQ%d %d %d %d", in.X, in.Y, points[i].X, points[i].Y, out.X, out.Y)
	}
	fmt.Fprintf(&path, "L%d %d", points[last].X, points[last].Y)
	return path.String()
}

// direction returns the unit vector from a to b. The two points must lie on one horizontal or vertical line.
func direction(a, b image.Point) image.Point {
	return image.Pt(cmp.Compare(b.X, a.X), cmp.Compare(b.Y, a.Y))
}

// distance returns the length of the horizontal or vertical line from a to b.
func distance(a, b image.Point) int { return between(a.X, b.X).length() + between(a.Y, b.Y).length() }

// labelReturn labels an arrow in a process map if the arrow sends cases back to an earlier step. The label shows how
// often cases were sent back. If the map has no counts, the wide layout shows the transition's title instead. The label
// is omitted if there is no room.
//
// The label goes near the start of the arrow, because arrows to the same step may merge further on.
func (d *pathDrawing) labelReturn(line mapLine) {
	const reach, titleWidth, maxFromSource = 120, 130, 56
	// An arrow that no case followed is already dotted, so it needs no "0 returns" label.
	isUnused := d.hasTransitions() && line.count == 0
	if !line.SendsBack || isUnused {
		return
	}

	source := line.points[0]
	bend := line.points[1]
	at := source.Add(direction(source, bend).Mul(min(maxFromSource, distance(source, bend))))
	// On a line with two bends, the first segment can be too short for a label, so use the second.
	if isDetour := len(line.points) == 4; isDetour {
		next := line.points[2]
		at = bend.Add(direction(bend, next).Mul(min(maxFromSource, distance(bend, next)/2)))
	}
	region := box{x: around(at.X, reach), y: around(at.Y, 2*lineHeight)}
	region.x.end = min(region.x.end, d.lanesWidth+timesGap) // stay out of the column of times

	// If the arrow is a link, give its label the same link, but let keyboard navigation skip this duplicate. Labels
	// without a link ignore the pointer.
	returns := d.casesLink(line, d.tr("%d {return|returns}", line.count))
	if returns.URL != "" {
		const link = `<a href="%s" tabindex="-1" pointer-events="auto"><title>%s</title>`
		fmt.Fprintf(&d.texts, link, escape(returns.URL), escape(returns.Text))
		defer d.texts.WriteString("</a>")
	}

	switch {
	case d.isPhone && d.hasTransitions(): // the margin has room only for the number, on top of the line
		margin := box{x: span{d.cards[0].x.end + 2, d.width}, y: around(bend.Y-lineHeight, lineHeight)}
		d.obstacles = nil // otherwise writeNear would try to keep the number off the line
		d.writeNear(margin, bend.X, bend.Y-lineHeight, "m-pill", label{{"m-tag m-amber", fmt.Sprint(line.count)}})
	case d.hasTransitions():
		words := label{{"m-count m-amber", returns.Text}}
		d.writeNear(region, at.X, at.Y, "m-pill", words, label{{"m-tag m-amber", fmt.Sprint(line.count)}})
	case !d.isPhone: // the margin on a phone has no room for a title
		d.writeNear(region, at.X, at.Y, "", wrap("m-note m-amber", line.Transition.Title.In(d.Lang), titleWidth, 2))
	}
}
