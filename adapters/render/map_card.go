package render

import (
	"fmt"
	"image"
	"slices"
	"strings"

	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/report"
	"github.com/motcua/motcua/engine/view"
)

// Sizes and limits for a card, the box that shows one step in a process map. Lengths are in pixels.
const (
	cardPadding   = 11
	minCardHeight = 52 // tall enough for lines to meet the card's side between its rounded corners
	maxCardLines  = 7  // the most lines of a title; the tooltip shows the rest

	dotPitch   = 12
	maxDotRows = 4 // the most rows of dots; each dot is a case in the step, or several cases if they do not all fit

	tagHeight      = 18
	numberOverhang = 7  // how far the step's number sticks out to the left of its card
	bulletHeight   = 24 // the height of a step's bar chart
)

// mapCard is a box in a process map (the flowchart of a procedure), with its position and contents. A card shows either
// a step or a final state. For a final state, the embedded Step has only its State set.
type mapCard struct {
	procedure.Step
	box
	lane    int
	text    label
	overrun label // the total time beyond the budget, shown below text; set only for the step that lost the most time
	figures report.MapStep
	queue   MapQueue
}

// newStepCard returns the card that shows a step in a process map. It sets the card's text, height and horizontal
// position. The card's top is 0 until placeCards moves the card down.
func (l *pathLayout) newStepCard(step procedure.Step) mapCard {
	card := mapCard{Step: step, figures: l.Figures.Step(step.Name), queue: l.queue(step)}
	card.lane, card.x = l.column(roleOf(step))
	room := card.inner().length()

	// Show the role on the card, unless the card's lane belongs to that role alone and so already names it.
	laneNamesRole := l.hasLanes() && len(l.lanes[card.lane]) == 1
	card.text = slices.Concat(
		wrap("m-note", textIf(!laneNamesRole, l.roleTitle(roleOf(step))), room, 2),
		wrapEvenly("m-title", step.Title.In(l.Lang), room, maxCardLines),
		wrap("m-note", l.stepNote(step), room, 3),
	)
	card.overrun = wrap("m-count m-amber", l.overrunText(card), room, 3)

	height := card.text.height() + card.overrun.height() + card.queueHeight() + 2*cardPadding
	if l.isPhone { // a phone has no room for a column of times, so they go inside the card
		height += l.timesHeight(card, room)
	}
	card.y = span{0, max(height, minCardHeight)}
	return card
}

// newEndingCard returns the card that shows a final state in a process map. previous is the card of the preceding step,
// and the new card goes in the same column. The new card's top is 0 until placeCards moves the card down.
func (l *pathLayout) newEndingCard(state *procedure.State, previous mapCard) mapCard {
	card := mapCard{Step: procedure.Step{State: state}, lane: previous.lane}
	card.x = previous.x
	card.text = wrapEvenly("m-head m-white", l.ending(state).Text, card.inner().length(), maxCardLines)
	card.y = span{0, card.text.height() + lineHeight}
	return card
}

// wrapEvenly breaks text into lines like [wrap], but makes the lines about equally long. This avoids a last line with a
// single word.
func wrapEvenly(class, text string, room, maxLines int) label {
	const step = 8

	best := wrap(class, text, room, maxLines)
	for narrower := room - step; len(best) > 1 && narrower > 0; narrower -= step {
		lines := wrap(class, text, narrower, len(best))
		if lines.isTruncated() {
			break
		}
		best = lines
	}
	return best
}

// inner returns the horizontal extent of the card without its padding.
func (c mapCard) inner() span { return c.x.grow(-cardPadding) }

// sideTowards returns the x coordinate of the left or right edge of a step's box in a process map, whichever edge is
// nearer to x.
func (c mapCard) sideTowards(x int) int {
	if x > c.x.middle() {
		return c.x.end
	}
	return c.x.start
}

// upwardPort returns the y coordinate at which an arrow attaches to the side of a card in a process map. It is used for
// arrows that connect the card with a card higher up.
func (c mapCard) upwardPort() int {
	if c.Final() { // the sides of a final state's card are round, so use their middle
		return c.y.middle()
	}
	return c.y.middle() - portOffset
}

func (c mapCard) linksTo(state *procedure.State) bool {
	return slices.ContainsFunc(c.Links, func(link procedure.Link) bool { return link.To == state })
}

// dotsPerRow returns how many dots fit side by side in the card. The dots represent the cases that are in the step now.
func (c mapCard) dotsPerRow() int { return c.inner().length() / dotPitch }

// dotRows returns how many rows of dots a step's card needs in a process map. The dots represent the cases that are in
// the step now, and come with a caption such as "3 here". dotRows returns 0 if all the dots fit on the caption's own
// line.
func (c mapCard) dotRows() int {
	if c.figures.Here*dotPitch+labelPadding+textWidth("m-count", c.queue.Text) <= c.inner().length() {
		return 0
	}
	return min(maxDotRows, (c.figures.Here+c.dotsPerRow()-1)/c.dotsPerRow())
}

// queueLabel returns the caption that counts the cases now in the card's step, such as "2 of 7 overdue". The caption
// has the colour of the most urgent case.
func (c mapCard) queueLabel() label {
	return wrap("m-count "+c.caseTone(0), c.queue.Text, c.inner().length(), 2)
}

// queueHeight returns the height in pixels that a step's card in a process map needs to show the cases now in the step.
// They are shown as dots with a caption such as "3 here". The height is 0 if the step has no cases.
func (c mapCard) queueHeight() int {
	if c.figures.Here == 0 {
		return 0
	}
	return labelPadding + c.dotRows()*dotPitch + c.queueLabel().height()
}

// caseTone returns the CSS class that colours one dot in a step's card of a process map. The dots stand for the cases
// that are now in the step, most urgent first, and index selects one of those cases. An overdue case is red, a case
// that missed only the step's time limit is amber, and any other case is plain.
func (c mapCard) caseTone(index int) string {
	switch {
	case index < c.queue.Overdue:
		return "m-red"
	case index < c.queue.Overdue+c.queue.StepLate:
		return "m-amber"
	}
	return "m-plain"
}

// hasBullet reports whether the step gets a bullet chart: bars that compare its measured durations with its time
// budget. The chart needs both measurements and a budget.
func (c mapCard) hasBullet() bool {
	return c.figures.Measured > 0 && deref(c.figures.AllowedSeconds) > 0
}

// overrunText returns the text that states the step's overrun, the total time by which cases exceeded its time budget.
// It returns "" unless the step is the bottleneck, which is the step with the largest overrun.
func (l *pathLayout) overrunText(card mapCard) string {
	if !l.isBottleneck(card.Step) {
		return ""
	}
	return l.tr("map::%s of overrun", FormatOverrun(card.figures.OverrunSeconds, l.Lang))
}

// overrunURL returns the URL of the list of cases that exceeded a step's time budget. A process map shows this link
// only on its bottleneck, the step that lost the most time. The result is "" for any other step, or if
// [MapOptions.CasesURL] is nil.
func (l *pathLayout) overrunURL(card mapCard) string {
	if !l.isBottleneck(card.Step) {
		return ""
	}
	return l.casesURL(view.Query{Report: view.ReportFilter{OverrunIn: l.Figures.Period, Step: card.Name}})
}

// limitText returns the text that shows a step's time limit in a process map, such as "time limit 2 working days" or
// "no time limit".
//
// It returns "" if the step has no limit now, but has a bar chart that compares past cases with a limit. That can
// happen if an older version of the procedure had one.
func (l *pathLayout) limitText(card mapCard) string {
	usual := l.usualBudget(card.Step)
	switch {
	case usual == "" && card.hasBullet(): // "no time limit" would contradict the bars
		return ""
	case usual == "":
		return l.tr("map::no time limit")
	case l.isPhone || l.hasTransitions():
		return l.tr("map::time limit %s", usual)
	}
	return usual // the column's heading already says that this is the time allowed
}

// limitLabel returns a step's time limit as a label for a process map. The label is drawn above the step's measured
// durations, if there are any. The room parameter is the available width in pixels.
func (l *pathLayout) limitLabel(card mapCard, room int) label {
	class := "m-note"
	// On a wide screen, the limit goes in a column beside the step. If the map has no statistics, that column holds
	// nothing else, so use a more prominent style.
	if !l.isPhone && !l.hasTransitions() && len(card.Within.Limits) > 0 {
		class = "m-title"
	}
	return wrap(class, l.limitText(card), room, 2)
}

// timesHeight returns the height in pixels of a step's time limit and measured durations, as [pathDrawing.drawTimes]
// draws them in a process map. The durations take two lines of text, and may have a small bar chart (a bullet chart)
// above them. The room parameter is the available width.
func (l *pathLayout) timesHeight(card mapCard, room int) int {
	height := l.limitLabel(card, room).height()
	if card.hasBullet() {
		height += bulletHeight
	}
	if card.figures.Measured > 0 {
		height += 2 * lineHeight
	}
	return height
}

// drawStep draws the card of one step in a process map. The card shows the step's title, its number, and a dot for each
// case now in the step. Its tooltip serves as its name for screen readers.
//
// A map consists of several drawings. If a possible next step is in another drawing, the card gets a small link to it.
func (d *pathDrawing) drawStep(card mapCard) {
	class := "m-step" + textIf(card.WaitsFor != "", " m-waits") + textIf(d.isBottleneck(card.Step), " m-bottleneck")
	element := "g"
	attribute := `role="img"`
	// Link the card only if the step has cases, because otherwise the link would lead to an empty list.
	if d.CasesURL != nil && card.figures.Here > 0 {
		element = "a"
		attribute = `href="` + escape(d.CasesURL(view.Query{State: card.Name, Open: true})) + `"`
	}
	d.printf(`<%s class="%s" data-step="%s" %s><title>%s</title>`,
		element, class, escape(card.Name), attribute, escape(d.describeStep(card)))
	d.rect("m-card", card.box, 9)

	// Centre the content vertically, because a card has a minimum height that little content does not fill.
	inner := card.inner()
	timesHeight := 0
	if d.isPhone { // the wide layout shows the times in a column beside the cards instead
		timesHeight = d.timesHeight(card, inner.length())
	}
	y := card.y.middle() - (card.text.height()+card.overrun.height()+card.queueHeight()+timesHeight)/2

	d.writeLines(card.text, inner.start, y, alignStart)
	overrunTop := y + card.text.height()
	y = overrunTop + card.overrun.height()
	queueText := d.drawDots(card, y+labelPadding)
	if d.isPhone {
		d.drawTimes(card, inner, y+card.queueHeight())
	}
	d.printf("</%s>", element)

	// Write two labels outside the card's element, because they need links of their own. The first links to the cases
	// that exceeded the step's time budget, even if they have since moved on. The second, such as "2 of 7 overdue",
	// links to just the late cases if there are any.
	d.drawLinked(d.overrunURL(card), func() { d.writeLines(card.overrun, inner.start, overrunTop, alignStart) })
	d.drawLinked(card.queue.URL, func() { d.writeLines(card.queueLabel(), queueText.X, queueText.Y, alignStart) })

	left := card.x.start - numberOverhang
	number := box{x: span{left, left + tagWidth(card.Number)}, y: around(card.y.start, tagHeight/2)}
	d.printf(`<g class="m-number" aria-hidden="true">`)
	d.drawTag(card.Number, number, tagHeight/2)
	d.printf("</g>")
	d.drawConnectors(card)
}

// describeStep returns the tooltip of a step in a process map, which screen readers also use. It gives the step's
// number, what must be done and by which role. It also gives the number of cases now in the step, the measured
// durations and the time limit.
func (d *pathDrawing) describeStep(card mapCard) string {
	var times string
	if figures := card.figures; figures.Measured > 0 {
		times = d.tr("map::median %s", d.duration(*figures.MedianSeconds)) + ", " +
			d.tr("map::90%% within %s", d.duration(*figures.P90Seconds))
	}

	return joinPhrases(". ", card.Number, card.Duty.In(d.Lang), d.roleTitle(roleOf(card.Step)), d.stepNote(card.Step),
		d.overrunText(card), card.queue.Text, times, d.limitText(card))
}

// drawDots draws dots that stand for the cases now in a step. The dots go in the step's box on a process map, starting
// at the given y coordinate. It returns the top left corner at which the caller should write a caption, such as "3
// here".
func (d *pathDrawing) drawDots(card mapCard, top int) image.Point {
	left := card.inner().start
	rows := card.dotRows()
	perRow := card.dotsPerRow()
	firstY := top + dotPitch/2
	textX := left
	if rows == 0 { // the dots fit on the caption's line, to the left of the text
		firstY = top + lineHeight/2
		textX += card.figures.Here*dotPitch + labelPadding/2
	}

	// If not all cases fit, one dot stands for several cases and takes the colour of the most urgent.
	dots := min(card.figures.Here, perRow*maxDotRows)
	for i := range dots {
		tone := card.caseTone(i * card.figures.Here / dots)
		x := left + i%perRow*dotPitch + dotPitch/2 - 1
		d.printf(`<circle class="m-dot %s" cx="%d" cy="%d" r="4.75"/>`, tone, x, firstY+i/perRow*dotPitch)
	}
	return image.Pt(textX, top+rows*dotPitch)
}

// drawTimes draws a step's time limit in a process map. If the step's durations were measured, it also draws their
// median and 90th percentile, and highlights either if it exceeds the time budget. room is the available horizontal
// range, and top is the y coordinate of the upper edge.
func (d *pathDrawing) drawTimes(card mapCard, room span, top int) {
	limit := d.limitLabel(card, room.length())
	d.writeLines(limit, room.start, top, alignStart)
	if card.figures.Measured == 0 {
		return
	}
	top += limit.height()

	// Draw a bar chart of the durations only if there is a time budget to compare with. Waiting steps and steps without
	// a limit have no budget.
	if card.hasBullet() {
		d.drawBullet(card, room, top)
		top += bulletHeight
	}

	emphasise := func(msg i18n.Msg, seconds int64) string {
		isOver := card.hasBullet() && seconds > *card.figures.AllowedSeconds
		value := d.duration(seconds)
		// Split the translated phrase around the value, so that the value can have its own style in any word order.
		before, after, _ := strings.Cut(d.tr(msg, value), value)
		return fmt.Sprintf(`%s<tspan class="m-value%s">%s</tspan>%s`,
			escape(before), textIf(isOver, " m-amber"), escape(value), escape(after))
	}
	median := emphasise("map::median %s", *card.figures.MedianSeconds)
	p90 := emphasise("map::90%% within %s", *card.figures.P90Seconds)
	for i, line := range []string{median, p90} {
		d.printf(`<text class="m-note" x="%d" y="%d">%s</text>`, room.start, top+baseline+i*lineHeight, line)
	}
}

// drawBullet draws a bullet chart: bars that compare a step's median and 90th-percentile durations with its time
// budget. The scale runs from zero to twice the budget, so the budget marks of all steps line up in the middle. A
// longer bar is cut off and gets a break mark.
func (d *pathDrawing) drawBullet(card mapCard, room span, top int) {
	const thickness, minLength, cutInset = 12, 3, 16

	allowed := *card.figures.AllowedSeconds
	band := span{top + bulletHeight - thickness - 4, top + bulletHeight - 4}
	drawBar := func(class string, seconds int64) {
		length := int(min(seconds, 2*allowed) * int64(room.length()) / (2 * allowed))
		// minLength keeps the bar of a very short duration visible.
		bar := box{x: span{room.start, room.start + max(length, minLength)}, y: band}
		d.rect(class+textIf(seconds > allowed, " m-over"), bar, 3)
	}
	drawBar("m-track", allowed)
	drawBar("m-p90", *card.figures.P90Seconds)
	drawBar("m-median", *card.figures.MedianSeconds)

	if *card.figures.P90Seconds > 2*allowed {
		d.printf(`<path class="m-cut" d="M%d %dl-5 16m10 -16l-5 16"/>`, room.end-cutInset, band.start-2)
	}
	d.line("m-limit", box{x: around(room.middle(), 0), y: band.grow(4)})
}

// connector is a small clickable tag on a step's box in a process map, such as "B2". The map is split into several
// drawings, and an arrow cannot run from one drawing to another. A connector therefore stands for a transition to a
// step in another drawing.
type connector struct {
	text, tooltip, anchor string
	sendsBack             bool
}

// connectors returns the small clickable tags for a step's box in a process map. The map is split into several
// drawings, and an arrow cannot run from one drawing to another. A transition to a step in another drawing is therefore
// shown as a tag with that step's number, such as "B2". The tags are sorted by the drawing to which they lead.
func (d *pathDrawing) connectors(card mapCard) (all []connector) {
	isLast := card.State == d.cards[len(d.cards)-1].State
	for _, link := range distinctLinks(card.Links) {
		// The forward transition from the last step needs no tag, because it is drawn as an arrow below the box. A
		// return to the same target does need a tag.
		isRejoining := isLast && link.To == d.path.Next && !link.SendsBack
		// A final state has no number to show, and a transition within the path is drawn as a line.
		if link.To.Final() || hasStep(d.path, link.To.Name) || isRejoining {
			continue
		}

		number := d.paths.Number(link.To.Name)
		letter := strings.TrimRight(number, "0123456789")
		text := number
		if letter != "" && number == letter+"1" { // show the first step of path B as "B", not "B1"
			text = letter
		}
		all = append(all, connector{
			text:      textIf(link.SendsBack, "“ ") + text,
			tooltip:   d.describeLink(link, d.linkCount(card.Step, link)) + " → " + number,
			anchor:    pathAnchor(letter),
			sendsBack: link.SendsBack,
		})
	}

	slices.SortStableFunc(all, func(a, b connector) int { return strings.Compare(a.anchor, b.anchor) })
	return all
}

// drawConnectors draws small clickable tags on the top edge of a step's box in a process map. The map is split into
// several drawings, and each tag stands for a transition to a step in another drawing. If the tags do not all fit, the
// last ones are merged into one tag such as "+3", whose tooltip lists them.
func (d *pathDrawing) drawConnectors(card mapCard) {
	const gap, besideArrow = 2, 9

	all := d.connectors(card)
	width := func(list []connector) (sum int) {
		for _, c := range list {
			sum += tagWidth(c.text) + gap
		}
		return sum
	}

	// Merge at least two tags, because replacing a single tag with "+1" would only hide where it leads.
	shown := all
	for kept := len(all) - 2; kept >= 0 && width(shown) > card.x.length()/2-besideArrow; kept-- {
		rest := all[kept:]
		tooltip := joinMapped(rest, "; ", func(c connector) string { return c.tooltip })
		more := connector{text: fmt.Sprintf("+%d", len(rest)), tooltip: tooltip, anchor: rest[0].anchor}
		shown = append(slices.Clone(all[:kept]), more)
	}

	x := card.x.end - width(shown) - gap
	for _, c := range shown {
		d.printf(`<a class="m-connector%s" href="#%s"><title>%s</title>`,
			textIf(c.sendsBack, " m-back"), c.anchor, escape(c.tooltip))
		d.drawTag(c.text, box{x: span{x, x + tagWidth(c.text)}, y: around(card.y.start, tagHeight/2)}, 4)
		d.printf("</a>")
		x += tagWidth(c.text) + gap
	}
}

func tagWidth(text string) int { return max(tagHeight, textWidth("m-tag", text)+8) }

// drawTag draws a short text, such as a step's number, on a small rounded rectangle. The corner parameter is the corner
// radius. Labels that are placed later avoid the rectangle.
func (d *pathDrawing) drawTag(text string, place box, corner int) {
	d.rect("m-plate", place, corner)
	d.writeLines(label{{"m-tag", text}}, place.x.middle(), place.y.start, alignMiddle)
	d.obstacles = append(d.obstacles, place)
}

// drawEnding draws the box of a final state in a process map. If any cases ended in the state and [MapOptions.CasesURL]
// is set, the box links to the list of those cases.
func (d *pathDrawing) drawEnding(card mapCard) {
	d.printf(`<g class="m-ending%s">`, textIf(card.Outcome == procedure.Done, " m-done"))
	d.drawLinked(d.ending(card.State).URL, func() {
		d.rect("m-card", card.box, lineHeight)
		d.writeLines(card.text, card.x.middle(), card.y.start+lineHeight/2, alignMiddle)
	})
	d.printf("</g>")
}
