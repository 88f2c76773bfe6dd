package render

import (
	"fmt"
	"image"
	"slices"
	"strings"

	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/report"
	"github.com/motcua/motcua/engine/view"
)

// The measures of a card, in pixels.
const (
	cardPadding   = 11
	minCardHeight = 52 // so that the places at which lines meet its side lie between its corners
	maxCardLines  = 7  // of a title; the tooltip has the rest

	dotPitch   = 12
	maxDotRows = 4 // in a longer queue, each dot stands for several cases

	tagHeight      = 18
	numberOverhang = 7  // to the left of its card
	bulletHeight   = 37 // with the allowance above the bar
)

// mapCard is a step, or the ending of a path, with its place. An ending has no number and no links.
type mapCard struct {
	procedure.Step
	box
	lane    int
	text    label
	overrun label // stands below text; only the bottleneck has one
	figures report.MapStep
	queue   MapQueue
}

// newStepCard returns the card of a step, with its size and its lane. Its top is 0.
func (l *pathLayout) newStepCard(step procedure.Step) mapCard {
	card := mapCard{Step: step, figures: l.Figures.Step(step.Name), queue: l.queue(step)}
	card.lane, card.x = l.column(roleOf(step))
	room := card.inner().length()

	// The card names its role unless it stands in a lane that belongs to that role alone.
	laneNamesRole := l.hasLanes() && len(l.lanes[card.lane]) == 1
	card.text = slices.Concat(
		wrap("m-note", textIf(!laneNamesRole, l.roleTitle(roleOf(step))), room, 2),
		wrapEvenly("m-title", step.Title.In(l.Lang), room, maxCardLines),
		wrap("m-note", l.stepNote(step), room, 3),
	)
	card.overrun = wrap("m-count m-amber", l.overrunText(card), room, 3)

	height := card.text.height() + card.overrun.height() + card.queueHeight() + 2*cardPadding
	if l.isPhone { // a phone has no room for the column of times, so they go into the card
		height += l.timesHeight(card, room)
	}
	card.y = span{0, max(height, minCardHeight)}
	return card
}

// newEndingCard returns the card of a final state, in the lane of the last step. Its top is 0.
func (l *pathLayout) newEndingCard(state *procedure.State, last mapCard) mapCard {
	card := mapCard{Step: procedure.Step{State: state}, lane: last.lane}
	card.x = last.x
	card.text = wrapEvenly("m-head m-white", l.ending(state).Text, card.inner().length(), maxCardLines)
	card.y = span{0, card.text.height() + lineHeight}
	return card
}

// wrapEvenly is [wrap] with lines of about equal length, so that no word stands alone on the last.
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

// inner returns the horizontal room for the content of a card.
func (c mapCard) inner() span { return c.x.grow(-cardPadding) }

// sideTowards returns the side of a card that faces x.
func (c mapCard) sideTowards(x int) int {
	if x > c.x.middle() {
		return c.x.end
	}
	return c.x.start
}

// upwardPort returns the height at which a line to a card further up meets the side of this one.
func (c mapCard) upwardPort() int {
	if c.Final() { // its sides are round
		return c.y.middle()
	}
	return c.y.middle() - portOffset
}

func (c mapCard) linksTo(state *procedure.State) bool {
	return slices.ContainsFunc(c.Links, func(link procedure.Link) bool { return link.To == state })
}

// dotsPerRow returns how many dots of a queue fit side by side.
func (c mapCard) dotsPerRow() int { return c.inner().length() / dotPitch }

// dotRows returns how many rows the dots need above the text of the queue. It is 0 if they fit beside the text.
func (c mapCard) dotRows() int {
	if c.figures.Here*dotPitch+labelPadding+textWidth("m-count", c.queue.Text) <= c.inner().length() {
		return 0
	}
	return min(maxDotRows, (c.figures.Here+c.dotsPerRow()-1)/c.dotsPerRow())
}

// queueLabel returns the text of the queue, in the colour of its worst case.
func (c mapCard) queueLabel() label {
	return wrap("m-count "+c.caseTone(0), c.queue.Text, c.inner().length(), 2)
}

func (c mapCard) queueHeight() int {
	if c.figures.Here == 0 {
		return 0
	}
	return labelPadding + c.dotRows()*dotPitch + c.queueLabel().height()
}

// caseTone returns the class that colours the case at an index of the queue. The worst cases come first.
func (c mapCard) caseTone(index int) string {
	switch {
	case index < c.queue.Overdue:
		return "m-red"
	case index < c.queue.Overdue+c.queue.StepLate:
		return "m-amber"
	}
	return "m-plain"
}

// hasBullet reports whether the times of a step can be drawn against an allowance.
func (c mapCard) hasBullet() bool {
	return c.figures.Measured > 0 && deref(c.figures.AllowedSeconds) > 0
}

// overrunText gives the excess of the bottleneck, and is "" for any other card.
func (l *pathLayout) overrunText(card mapCard) string {
	if !l.isBottleneck(card.Step) {
		return ""
	}
	return l.tr("map::%s of overrun", FormatOverrun(card.figures.OverrunSeconds, l.Lang))
}

// overrunURL returns the address of the cases behind the excess of the bottleneck. It is "" for any other card, and on
// a map without links.
func (l *pathLayout) overrunURL(card mapCard) string {
	if !l.isBottleneck(card.Step) {
		return ""
	}
	return l.casesURL(view.Query{Report: view.ReportFilter{OverrunIn: l.Figures.Period, Step: card.Name}})
}

// limitText names the time limit that the procedure declares for a step.
func (l *pathLayout) limitText(card mapCard) string {
	usual := l.usualBudget(card.Step)
	switch {
	case usual == "" && card.hasBullet(): // the measured cases had an allowance, as those of an older version may
		return ""
	case usual == "":
		return l.tr("map::no time limit")
	case l.isPhone || l.hasTransitions():
		return l.tr("map::time limit %s", usual)
	}
	return usual // the heading of the column says what it is
}

// limitLabel stands above the times of a step, or alone if they were not measured.
func (l *pathLayout) limitLabel(card mapCard, room int) label {
	class := "m-note"
	if !l.isPhone && !l.hasTransitions() && len(card.Within.Limits) > 0 { // on a bare map, limits are all that the column has
		class = "m-title"
	}
	return wrap(class, l.limitText(card), room, 2)
}

// timesHeight returns the height of what [pathDrawing.drawTimes] draws.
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

// drawStep draws the card of a step, with its number and its connectors. The card's tooltip is also its name for a
// screen reader.
func (d *pathDrawing) drawStep(card mapCard) {
	class := "m-step" + textIf(card.WaitsFor != "", " m-waits") + textIf(d.isBottleneck(card.Step), " m-bottleneck")
	element := "g"
	attribute := `role="img"`
	// A card without cases is not a link, because it would lead to an empty list.
	if d.CasesURL != nil && card.figures.Here > 0 {
		element = "a"
		attribute = `href="` + escape(d.CasesURL(view.Query{State: card.Name, Open: true})) + `"`
	}
	d.printf(`<%s class="%s" data-step="%s" %s><title>%s</title>`,
		element, class, escape(card.Name), attribute, escape(d.describeStep(card)))
	d.rect("m-card", card.box, 9)

	// A card with little content is higher than that content, which then stands in its middle.
	inner := card.inner()
	timesHeight := 0
	if d.isPhone { // the wide drawing has the times in a column beside the cards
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

	// These texts stand outside the card's element, because they have links of their own. The excess is that of the
	// period's cases, which may have left the step, and the text of the queue counts the late cases if there are any.
	d.drawLinked(d.overrunURL(card), func() { d.writeLines(card.overrun, inner.start, overrunTop, alignStart) })
	d.drawLinked(card.queue.URL, func() { d.writeLines(card.queueLabel(), queueText.X, queueText.Y, alignStart) })

	left := card.x.start - numberOverhang
	number := box{x: span{left, left + tagWidth(card.Number)}, y: around(card.y.start, tagHeight/2)}
	d.printf(`<g class="m-number" aria-hidden="true">`)
	d.drawTag(card.Number, number, tagHeight/2)
	d.printf("</g>")
	d.drawConnectors(card)
}

// describeStep says in words what the card of a step and its times show.
func (d *pathDrawing) describeStep(card mapCard) string {
	var times string
	if figures := card.figures; figures.Measured > 0 {
		times = d.tr("map::median %s", d.duration(*figures.MedianSeconds)) + ", " +
			d.tr("map::90%% within %s", d.duration(*figures.P90Seconds))
	}

	return joinPhrases(". ", card.Number, card.Duty.In(d.Lang), d.roleTitle(roleOf(card.Step)), d.stepNote(card.Step),
		d.overrunText(card), card.queue.Text, times, d.limitText(card), d.measuredBudget(card.Step))
}

// drawDots draws the cases that are in a step as dots. It returns the top left corner of the text that counts them.
func (d *pathDrawing) drawDots(card mapCard, top int) image.Point {
	left := card.inner().start
	rows := card.dotRows()
	perRow := card.dotsPerRow()
	firstY := top + dotPitch/2
	textX := left
	if rows == 0 { // the dots stand before the text, on its line
		firstY = top + lineHeight/2
		textX += card.figures.Here*dotPitch + labelPadding/2
	}

	// If there are more cases than fit, a dot may stand for several, and has the colour of the worst of them.
	dots := min(card.figures.Here, perRow*maxDotRows)
	for i := range dots {
		tone := card.caseTone(i * card.figures.Here / dots)
		x := left + i%perRow*dotPitch + dotPitch/2 - 1
		d.printf(`<circle class="m-dot %s" cx="%d" cy="%d" r="4.75"/>`, tone, x, firstY+i/perRow*dotPitch)
	}
	return image.Pt(textX, top+rows*dotPitch)
}

// drawTimes draws how long a step may take and, if that was measured, how long it takes.
func (d *pathDrawing) drawTimes(card mapCard, room span, top int) {
	limit := d.limitLabel(card, room.length())
	d.writeLines(limit, room.start, top, alignStart)
	if card.figures.Measured == 0 {
		return
	}
	top += limit.height()

	// A measured step may have no allowance to draw its times against, as with a wait or a step without a limit.
	if card.hasBullet() {
		d.drawBullet(card, room, top)
		top += bulletHeight
	}

	emphasise := func(msg i18n.Msg, seconds int64) string {
		isOver := card.hasBullet() && seconds > *card.figures.AllowedSeconds
		value := d.duration(seconds)
		// The translation decides where the value stands, so the phrase is cut there to give the value its own style.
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

// drawBullet draws the median and the 90th percentile of a step as bars. The allowance is always in the middle of the
// scale, so that those of all steps line up. A bar of more than twice the allowance is shown as cut.
func (d *pathDrawing) drawBullet(card mapCard, room span, top int) {
	const thickness, minLength, cutInset = 12, 3, 16

	allowed := *card.figures.AllowedSeconds
	band := span{top + bulletHeight - thickness - 4, top + bulletHeight - 4}
	drawBar := func(class string, seconds int64) {
		length := int(min(seconds, 2*allowed) * int64(room.length()) / (2 * allowed))
		// minLength keeps the bar of a very short time visible.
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

	// The allowance is named above its mark, because in Vietnamese it would not fit beside it.
	name := wrap("m-note", d.measuredBudget(card.Step), room.length(), 1)
	d.writeLines(name, room.middle(), top, alignMiddle)
}

// connector stands for a link to another path.
type connector struct {
	text, tooltip, anchor string
	sendsBack             bool
}

// connectors returns a connector for each link from a card to a step of another path, grouped by that path. The link
// by which a path rejoins has an arrow instead.
func (d *pathDrawing) connectors(card mapCard) (all []connector) {
	isLast := card.State == d.cards[len(d.cards)-1].State
	for _, link := range distinctLinks(card.Links) {
		// The arrow stands only for the way on from the last card, so a return to the same step needs a connector.
		isRejoining := isLast && link.To == d.path.Next && !link.SendsBack
		// An ending has no number for a connector to show, and a link within the path is drawn as a line.
		if link.To.Final() || hasStep(d.path, link.To.Name) || isRejoining {
			continue
		}

		number := d.paths.Number(link.To.Name)
		letter := strings.TrimRight(number, "0123456789")
		text := number
		if letter != "" && number == letter+"1" { // the letter alone stands for the start of an exception
			text = letter
		}
		all = append(all, connector{
			text:      textIf(link.SendsBack, "« ") + text,
			tooltip:   d.describeLink(link, d.linkCount(card.Step, link)) + " → " + number,
			anchor:    pathAnchor(letter),
			sendsBack: link.SendsBack,
		})
	}

	slices.SortStableFunc(all, func(a, b connector) int { return strings.Compare(a.anchor, b.anchor) })
	return all
}

// drawConnectors puts the connectors of a card on the right of its top edge. If there are several, and they do not fit
// beside the arrow that enters the card, the last one counts the rest, and its tooltip names them.
func (d *pathDrawing) drawConnectors(card mapCard) {
	const gap, besideArrow = 2, 9

	all := d.connectors(card)
	width := func(list []connector) (sum int) {
		for _, c := range list {
			sum += tagWidth(c.text) + gap
		}
		return sum
	}

	// The first attempt merges the last two connectors, because counting a single one would only hide where it leads.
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

// drawTag draws a short text on a plate.
func (d *pathDrawing) drawTag(text string, place box, corner int) {
	d.rect("m-plate", place, corner)
	d.writeLines(label{{"m-tag", text}}, place.x.middle(), place.y.start, alignMiddle)
	d.obstacles = append(d.obstacles, place)
}

// drawEnding draws the card of a final state.
func (d *pathDrawing) drawEnding(card mapCard) {
	d.printf(`<g class="m-ending%s">`, textIf(card.Outcome == procedure.Done, " m-done"))
	d.drawLinked(d.ending(card.State).URL, func() {
		d.rect("m-card", card.box, lineHeight)
		d.writeLines(card.text, card.x.middle(), card.y.start+lineHeight/2, alignMiddle)
	})
	d.printf("</g>")
}
