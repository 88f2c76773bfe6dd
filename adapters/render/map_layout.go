package render

import (
	"cmp"
	"image"
	"slices"
	"strings"

	"github.com/motcua/motcua/engine/procedure"
)

// The layout of a path rests on one rule: the middle of each card is a band that no other card reaches into, in any
// lane. Every horizontal line runs in the band of the card that it touches, and so crosses no card. A vertical line
// runs where the rows that it passes have no card.

// mapSize holds the measures that differ between the wide drawing and that for a phone, in pixels.
type mapSize struct {
	width      int
	lanesWidth int // the rest of the width is for the times of the steps
	// firstDetour and nextDetour are the distance of a line that goes round cards, and of each further such line.
	firstDetour, nextDetour int
	isPhone                 bool // there is one column, and the times are in the cards
}

var (
	wideMap  = mapSize{width: 1246, lanesWidth: 948, firstDetour: 36, nextDetour: 16}
	phoneMap = mapSize{width: 350, lanesWidth: 350, firstDetour: 26, nextDetour: 12, isPhone: true}
)

// The measures of a layout, in pixels.
const (
	maxMapLanes = 6

	laneMargin      = 10  // between a card and the side of its lane
	laneCardWidth   = 250 // the usual width of a card in a lane
	columnCardWidth = 520 // in a wide drawing without lanes
	phoneCardWidth  = 282
	timesGap        = 28 // between the lanes and the times

	portOffset  = 12 // between the places at which lines meet the side of a card
	arrowLength = 24 // of the line between two cards of one lane
	timesMargin = 14 // between the times of two steps
)

// chooseMapLanes returns the roles of each lane, in order of appearance. If there are too many, the roles of one office
// share a lane. If there are still too many, it returns nil, and the map is drawn in a single column.
func chooseMapLanes(paths procedure.Paths) [][]string {
	ownLane := func(role string) string { return role }
	officeLane := func(role string) string { return role[strings.Index(role, "@")+1:] } // a role may be rank@office

	for _, laneOf := range []func(string) string{ownLane, officeLane} {
		var lanes [][]string
		for _, step := range paths.Steps() {
			role := roleOf(step)
			i := slices.IndexFunc(lanes, func(roles []string) bool { return laneOf(roles[0]) == laneOf(role) })
			switch {
			case i < 0:
				lanes = append(lanes, []string{role})
			case !slices.Contains(lanes[i], role):
				lanes[i] = append(lanes[i], role)
			}
		}

		if len(lanes) <= maxMapLanes {
			return lanes
		}
	}
	return nil
}

// pathLayout is one path in one size, with the places of its cards and lines.
type pathLayout struct {
	*mapSubject
	mapSize
	path procedure.Path

	laneTitles  []label // nil if there is one column
	titleHeight int     // of the row of those titles
	entrance    label   // stands above the first card
	cards       []mapCard
	lines       []mapLine
	height      int
}

// mapLine is a link between two cards of a path.
type mapLine struct {
	procedure.Link
	from   string // the name of the step that it leaves
	count  int
	isNext bool          // it is the way on, from one card to the next
	points []image.Point // from the source to the target; each segment is horizontal or vertical
}

func newPathLayout(subject *mapSubject, path procedure.Path, size mapSize) *pathLayout {
	layout := &pathLayout{mapSubject: subject, mapSize: size, path: path}
	if len(path.Steps) == 0 { // the opening itself ends the case
		return layout
	}

	layout.titleLanes()
	layout.placeCards()
	layout.routeLines()
	return layout
}

func (l *pathLayout) hasLanes() bool { return !l.isPhone && l.lanes != nil }

// laneSpan returns the horizontal room of a lane.
func (l *pathLayout) laneSpan(lane int) span {
	return span{lane * l.lanesWidth / len(l.lanes), (lane + 1) * l.lanesWidth / len(l.lanes)}
}

// timesColumn returns the horizontal room of the times in a wide drawing.
func (l *pathLayout) timesColumn() span { return span{l.lanesWidth + timesGap, l.width - labelPadding} }

// titleLanes sets the titles of the lanes, and the height that they need.
func (l *pathLayout) titleLanes() {
	const maxLines, padding = 4, 9
	if !l.hasLanes() {
		return
	}

	for lane, roles := range l.lanes {
		room := l.laneSpan(lane).length() - padding
		title := slices.Concat(
			wrapEvenly("m-head", joinMapped(roles, " / ", l.roleTitle), room, maxLines),
			wrapEvenly("m-note", l.unitTitles(roles), room, 2),
		)
		l.laneTitles = append(l.laneTitles, title)
		l.titleHeight = max(l.titleHeight, title.height()+2*padding)
	}
}

// column returns the lane of a role, and the horizontal room of a card in it.
func (l *pathLayout) column(role string) (lane int, room span) {
	switch {
	case l.isPhone:
		return 0, span{laneMargin, laneMargin + phoneCardWidth}
	case !l.hasLanes():
		return 0, around(l.lanesWidth/2, columnCardWidth/2)
	}

	lane = slices.IndexFunc(l.lanes, func(roles []string) bool { return slices.Contains(roles, role) })
	whole := l.laneSpan(lane)
	width := min(laneCardWidth, whole.length()-2*laneMargin)
	return lane, around(whole.middle(), max(width, whole.length()/2)/2) // a card must not look lost in a wide lane
}

// placeCards puts the cards of the steps below each other, and then that of the ending if the path has one.
func (l *pathLayout) placeCards() {
	const margin = 14

	for _, step := range l.path.Steps {
		l.cards = append(l.cards, l.newStepCard(step))
	}
	// Next is nil if the last step has no way forward. If it is not final, it is a step that has its card already.
	if next := l.path.Next; next != nil && next.Final() {
		l.cards = append(l.cards, l.newEndingCard(next, l.cards[len(l.cards)-1]))
	}

	l.entrance = wrapEvenly("m-head", l.entranceText(), l.cards[0].x.length(), 3)
	for i := range l.cards {
		top := l.titleHeight + margin + l.entrance.height() + arrowLength
		if i > 0 {
			top = l.topBelow(l.cards[i-1], l.cards[i])
		}
		l.cards[i].y = span{top, top + l.cards[i].y.length()}
	}

	l.height = l.cards[len(l.cards)-1].y.end + margin
	if l.rejoins() { // leave room for the arrow below the last card, and for its label "To step …"
		l.height += arrowLength + lineHeight
	}
}

// rejoins reports whether the path leads on to a step, and not to an ending.
func (l *pathLayout) rejoins() bool { return l.path.Next != nil && !l.path.Next.Final() }

// topBelow returns the top of a card that follows another. Cards in different lanes may overlap in height, but
// neither reaches into the band of the other.
func (l *pathLayout) topBelow(above, card mapCard) int {
	halfHeight := card.y.length() / 2
	top := above.y.end + arrowLength
	if card.lane != above.lane {
		clearance := laneMargin
		if card.linksTo(above.State) { // that line needs room to turn, and for its arrow
			clearance = arrowLength + laneMargin
		}
		top = max(above.y.middle()+portOffset+arrowLength+4, above.y.end+clearance+portOffset-halfHeight)
	}

	if card.Final() || l.isPhone { // it has no times beside it
		return top
	}
	room := l.timesColumn().length()
	pitch := (l.timesHeight(above, room)+l.timesHeight(card, room))/2 + timesMargin
	return max(top, above.y.middle()+pitch-halfHeight)
}

// jump is a link within a path, other than the way on. upper and lower are the indexes of its two cards.
type jump struct {
	mapLine
	upper, lower int
	isDownward   bool
}

// detour is the place of a jump that goes round the cards between its ends.
type detour struct {
	rows        span // the indexes of its two cards
	side, level int  // side is -1 for left and 1 for right; level 0 is nearest to the cards
}

// routeLines adds the lines between the cards: first those that lead on to the next card, and then the jumps.
func (l *pathLayout) routeLines() {
	var jumps []jump
	for from, card := range l.cards {
		for _, link := range distinctLinks(card.Links) {
			// to is -1 if the target has no card in this path. Such a link is not routed here; a step of another path
			// is pointed to by a small tag on the card, or by the arrow that leaves the path.
			to := slices.IndexFunc(l.cards, func(c mapCard) bool { return c.State == link.To })
			// A return is drawn as a return even if its target happens to be the next card.
			line := mapLine{Link: link, from: card.Name, count: l.linkCount(card.Step, link)}
			line.isNext = to == from+1 && !link.SendsBack

			// Almost every step can end in a withdrawal or a refusal, and those lines would hide the path.
			isGivingUp := link.To.Final() && link.To.Outcome != procedure.Done
			switch {
			case line.isNext:
				line.points = routeOnward(card, l.cards[to])
				l.lines = append(l.lines, line)
			case to >= 0 && !isGivingUp:
				jumps = append(jumps, jump{mapLine: line, upper: min(from, to), lower: max(from, to), isDownward: to > from})
			}
		}
	}

	// Short jumps come first, so that longer ones go round them.
	slices.SortStableFunc(jumps, func(a, b jump) int { return cmp.Compare(a.lower-a.upper, b.lower-b.upper) })
	var detours []detour
	for _, j := range jumps {
		j.points = l.routeThroughLane(j)
		if j.points == nil {
			place := l.findDetour(j, detours)
			detours = append(detours, place)
			j.points = l.routeDetour(place)
		}

		if j.isDownward { // both kinds of route run upwards, but the arrow must end at the target
			slices.Reverse(j.points)
		}
		l.lines = append(l.lines, j.mapLine)
	}
}

// distinctLinks keeps the first of the links that would be drawn as the same line.
func distinctLinks(links []procedure.Link) (distinct []procedure.Link) {
	for _, link := range links {
		isSame := func(other procedure.Link) bool { return other.To == link.To && other.SendsBack == link.SendsBack }
		if !slices.ContainsFunc(distinct, isSame) {
			distinct = append(distinct, link)
		}
	}
	return distinct
}

// routeOnward returns the line from a card to the top of the next.
func routeOnward(from, to mapCard) []image.Point {
	x := to.x.middle()
	if from.lane == to.lane {
		return []image.Point{{x, from.y.end}, {x, to.y.start}}
	}

	y := from.y.middle() + portOffset
	return []image.Point{{from.sideTowards(x), y}, {x, y}, {x, to.y.start}}
}

// routeThroughLane returns a line with one bend from the lower card of a jump to the upper one, through the lane of
// either. It returns nil if both lanes have a card in the way, or if they are the same.
func (l *pathLayout) routeThroughLane(j jump) []image.Point {
	const besideArrow, besideReturn = 34, 18

	upper := l.cards[j.upper]
	lower := l.cards[j.lower]
	isFree := func(lane int) bool {
		return !slices.ContainsFunc(l.cards[j.upper+1:j.lower], func(c mapCard) bool { return c.lane == lane })
	}

	// Returns that share a card may merge, but a move forward must not merge with them.
	outward := cmp.Compare(lower.lane, upper.lane)
	shift := 0
	if !j.SendsBack {
		shift = besideReturn
	}

	switch {
	case upper.lane == lower.lane: // the line must leave the lane and come back, which takes two bends
		return nil
	case isFree(upper.lane):
		x := upper.x.middle() - outward*shift
		return []image.Point{{lower.sideTowards(x), lower.upwardPort()}, {x, lower.upwardPort()}, {x, upper.y.end}}
	case isFree(lower.lane):
		// The line leaves the top of the lower card beside the arrow that enters it there.
		x := lower.x.middle() + outward*(besideArrow+shift)
		return []image.Point{{x, lower.y.start}, {x, upper.y.middle()}, {upper.sideTowards(x), upper.y.middle()}}
	}
	return nil
}

// findDetour chooses the side of a jump that has more room, and there the innermost level that is not taken.
func (l *pathLayout) findDetour(j jump, taken []detour) detour {
	place := detour{rows: span{j.upper, j.lower}, side: 1}
	if cards := l.extent(place.rows); cards.start > l.lanesWidth-cards.end {
		place.side = -1
	}

	collides := func(other detour) bool {
		return other.side == place.side && other.level == place.level && other.rows.overlaps(place.rows)
	}
	for slices.ContainsFunc(taken, collides) {
		place.level++
	}
	return place
}

// extent returns the horizontal room of the cards from the first of rows to the last, including both.
func (l *pathLayout) extent(rows span) span {
	all := l.cards[rows.start].x
	for _, card := range l.cards[rows.start : rows.end+1] {
		all = span{min(all.start, card.x.start), max(all.end, card.x.end)}
	}
	return all
}

// routeDetour returns a line with two bends from the lower card of a detour to the upper one. Levels for which there
// is no room merge at the edge.
func (l *pathLayout) routeDetour(place detour) []image.Point {
	const edge = 4

	cards := l.extent(place.rows)
	distance := l.firstDetour + place.level*l.nextDetour
	x := max(cards.start-distance, edge)
	if place.side > 0 {
		x = min(cards.end+distance, l.lanesWidth+timesGap-laneMargin, l.width-edge)
	}

	upper := l.cards[place.rows.start]
	lower := l.cards[place.rows.end]
	return []image.Point{
		{lower.sideTowards(x), lower.upwardPort()},
		{x, lower.upwardPort()},
		{x, upper.y.middle()},
		{upper.sideTowards(x), upper.y.middle()},
	}
}
