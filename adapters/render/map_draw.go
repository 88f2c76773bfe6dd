package render

import (
	"cmp"
	"fmt"
	"image"
	"math"
	"slices"
	"strings"

	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/view"
)

// pathDrawing turns a layout into SVG.
type pathDrawing struct {
	*pathLayout
	canvas
}

// drawLayout returns the svg element of a layout, or "" if it has no card. name is for screen readers.
func drawLayout(layout *pathLayout, name string) string {
	if len(layout.cards) == 0 { // the opening itself ends the case
		return ""
	}

	d := &pathDrawing{pathLayout: layout}
	d.page = box{x: span{0, d.width}, y: span{0, d.height}}

	// The order matters: a later shape covers an earlier one, and the labels of returns avoid all shapes.
	if !d.isPhone { // a phone has room for one column only, so its cards carry the role and the times
		d.drawLanes()
		d.drawTimesColumn()
	}
	d.drawEntranceAndExit()
	// The lines that lead on to the next card are listed first, and must lie on top of returns and other jumps.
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

// printf adds a line of SVG to the shapes.
func (d *pathDrawing) printf(format string, args ...any) {
	fmt.Fprintf(&d.shapes, format+"\n", args...)
}

// writeLines writes a label among the shapes, so that it belongs to the group that is being drawn.
func (d *pathDrawing) writeLines(text label, x, top int, align alignment) {
	for i, line := range text {
		d.printf(`<text class="%s" x="%d" y="%d" text-anchor="%s">%s</text>`,
			line.class, x, top+i*lineHeight+baseline, align, escape(line.text))
	}
}

// drawLinked makes a link of what draw adds to the shapes, unless url is "".
func (d *pathDrawing) drawLinked(url string, draw func()) {
	if url == "" {
		draw()
		return
	}
	d.printf(`<a href="%s">`, escape(url))
	draw()
	d.printf("</a>")
}

// drawLanes draws the lanes with their titles, or one plain background if there is a single column. A lane without a
// card in this path is paler.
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

// drawTimesColumn draws the times of the steps to the right of the lanes, each at the end of a guide from its card.
// Screen readers skip the column, because the name of each card says the same.
func (d *pathDrawing) drawTimesColumn() {
	room := d.timesColumn()
	d.printf(`<g aria-hidden="true">`)

	// A map without figures, or for a period in which no case moved, shows the limits that the procedure sets.
	heading := d.tr("Time budget")
	if d.hasTransitions() {
		heading = d.tr("Working time in each step")
	}
	d.writeLines(label{{"m-head", heading}}, room.start, max(0, d.titleHeight-lineHeight)/2, alignStart)

	for _, card := range d.cards[:len(d.path.Steps)] { // a further card is the ending, which has no times
		y := card.y.middle()
		class := "m-guide" + textIf(d.isBottleneck(card.Step), " m-over")
		d.line(class, box{x: span{card.x.end, room.start - labelPadding}, y: around(y, 0)})

		// The times are centred vertically on the guide.
		d.drawTimes(card, room, y-d.timesHeight(card, room.length())/2)
	}
	d.printf("</g>")
}

// entranceText says where the cases of the path come from.
func (l *pathLayout) entranceText() string { return i18n.Capitalise(l.origin(l.path)) }

// drawEntranceAndExit draws the arrow into the first card. If the path leads on to a step instead of an ending, it also
// draws an arrow out of the last card, with the number of that step.
func (d *pathDrawing) drawEntranceAndExit() {
	first := d.cards[0]
	x := first.x.middle()
	top := first.y.start - arrowLength
	d.drawArrow("m-onward", []image.Point{{x, top + 3}, {x, first.y.start}}, d.thickness(d.entries(d.path)))
	measuredURL := ""
	// The entrance of the main path, which has no letter, says how many cases were measured if moves are counted. That
	// of an exception only says where its cases come from, and so is no link.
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

// thickness returns the width of a line that was taken count times. It grows with the square root, so that a rare
// move can still be told from one that was never made.
func (d *pathDrawing) thickness(count int) float64 {
	const thinnest, thickest, uncounted = 1.5, 8.0, 2.5
	if !d.hasTransitions() {
		return uncounted
	}

	// count may add up several moves, and so exceed each of them.
	most := max(count, 1)
	for _, transition := range d.Figures.Transitions {
		most = max(most, transition.Count)
	}
	return thinnest + (thickest-thinnest)*math.Sqrt(float64(count)/float64(most))
}

// describeLink names the move of a link and, if moves are counted, says how often it was made.
func (d *pathDrawing) describeLink(link procedure.Link, count int) string {
	return link.Transition.Title.In(d.Lang) + textIf(d.hasTransitions(), ": "+d.tr("%d {time|times}", count))
}

// drawLine draws a line between two cards. The way on to the next card stands out from returns and other jumps. If
// moves are counted, a return or a jump that no case has taken is dotted.
func (d *pathDrawing) drawLine(line mapLine) {
	const bareJump = 1.5 // so that the way on stands out without counts too

	class := "m-onward"
	thickness := d.thickness(line.count)
	if !line.isNext {
		class = cmp.Or(textIf(line.SendsBack, "m-return"), "m-jump") + textIf(d.hasTransitions() && line.count == 0, " m-unused")
	}
	if !line.isNext && !d.hasTransitions() {
		thickness = bareJump
	}

	// On a map with links, a line that cases have taken leads to their list, and its tooltip is the name of that link.
	// Any other line is only a drawing, which screen readers skip.
	taken := d.taken(line, d.describeLink(line.Link, line.count))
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

// taken links a text that counts the moves along a line to the cases that made them.
func (d *pathDrawing) taken(line mapLine, text string) MapLink {
	return d.moved(text, line.count, view.Query{
		Report: view.ReportFilter{From: line.from, To: line.To.Name, SentBack: line.SendsBack},
	})
}

// drawArrow draws a line with round bends through points, and a head at the last of them.
func (d *pathDrawing) drawArrow(class string, points []image.Point, thickness float64) {
	// Labels that are placed later keep clear of the line.
	for i := range len(points) - 1 {
		segment := box{x: between(points[i].X, points[i+1].X), y: between(points[i].Y, points[i+1].Y)}
		d.obstacles = append(d.obstacles, box{x: segment.x.grow(3), y: segment.y.grow(3)})
	}

	// The shaft ends at the base of the head, or a thick one would blunt its tip. The head grows with the shaft, as far
	// as the last segment has room for it.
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

// roundedPath returns the data of an SVG path through points, with a curve at each bend.
func roundedPath(points []image.Point) string {
	const maxBend = 26
	last := len(points) - 1

	var path strings.Builder
	fmt.Fprintf(&path, "M%d %d", points[0].X, points[0].Y)
	for i := 1; i < last; i++ {
		// Two bends share the segment between them, so each may curve along only half of it. The first and the last
		// segment have a single bend.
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

// direction returns the step of one pixel from a towards b, which lie on a horizontal or a vertical line.
func direction(a, b image.Point) image.Point {
	return image.Pt(cmp.Compare(b.X, a.X), cmp.Compare(b.Y, a.Y))
}

// distance returns the length of the horizontal or vertical line from a to b.
func distance(a, b image.Point) int { return between(a.X, b.X).length() + between(a.Y, b.Y).length() }

// labelReturn labels a line that sends cases back, if there is room: with its count or, on a wide map without counts,
// with the title of its move. The label stands near the source, because returns to the same card may merge further on.
func (d *pathDrawing) labelReturn(line mapLine) {
	const reach, titleWidth, maxFromSource = 120, 130, 56
	// The style of its line already marks a return that nobody made, so it needs no label of 0.
	isUnused := d.hasTransitions() && line.count == 0
	if !line.SendsBack || isUnused {
		return
	}

	source := line.points[0]
	bend := line.points[1]
	at := source.Add(direction(source, bend).Mul(min(maxFromSource, distance(source, bend))))
	// A detour has two bends, and its first segment can be too short for a label.
	if isDetour := len(line.points) == 4; isDetour {
		next := line.points[2]
		at = bend.Add(direction(bend, next).Mul(min(maxFromSource, distance(bend, next)/2)))
	}
	region := box{x: around(at.X, reach), y: around(at.Y, 2*lineHeight)}
	region.x.end = min(region.x.end, d.lanesWidth+timesGap) // stay out of the column of times

	// If the line is a link, its label repeats that link, so the keyboard skips it. Other labels let the pointer
	// through.
	returns := d.taken(line, d.tr("%d {return|returns}", line.count))
	if returns.URL != "" {
		const link = `<a href="%s" tabindex="-1" pointer-events="auto"><title>%s</title>`
		fmt.Fprintf(&d.texts, link, escape(returns.URL), escape(returns.Text))
		defer d.texts.WriteString("</a>")
	}

	switch {
	case d.isPhone && d.hasTransitions(): // the margin has room only for the number, on top of the line
		margin := box{x: span{d.cards[0].x.end + 2, d.width}, y: around(bend.Y-lineHeight, lineHeight)}
		d.obstacles = nil // or writeNear would try to keep the number off the line
		d.writeNear(margin, bend.X, bend.Y-lineHeight, "m-pill", label{{"m-tag m-amber", fmt.Sprint(line.count)}})
	case d.hasTransitions():
		words := label{{"m-count m-amber", returns.Text}}
		d.writeNear(region, at.X, at.Y, "m-pill", words, label{{"m-tag m-amber", fmt.Sprint(line.count)}})
	case !d.isPhone: // the margin on a phone has no room for a title
		d.writeNear(region, at.X, at.Y, "", wrap("m-note m-amber", line.Transition.Title.In(d.Lang), titleWidth, 2))
	}
}
