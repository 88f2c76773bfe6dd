package render

import (
	"cmp"
	"image"
	"slices"
	"strings"

	"github.com/motcua/motcua/engine/domain/procedure"
)

// This file computes the layout of a process map, the swimlane diagram of a procedure. Each path is a separate drawing.
// The steps are boxes, called cards, and run from top to bottom.
//
// No line may cross a card. To ensure this, a horizontal band through the middle of each card is kept free of all other
// cards, in every lane. A horizontal line always runs in the band of the card that it touches. A vertical line runs
// only where the rows that it passes have no card.

// mapSize holds the dimensions, in pixels, that differ between the two layouts of a process map: the wide layout and
// the phone layout.
type mapSize struct {
	width      int
	lanesWidth int // the width of the swimlanes; the rest of width shows the steps' times
	// firstDetour is the gap between the steps' cards and an arrow that goes round them. Each further parallel arrow is
	// nextDetour further out.
	firstDetour, nextDetour int
	isPhone                 bool // whether there is only one column, with the times inside the boxes
}

var (
	wideMap  = mapSize{width: 1246, lanesWidth: 948, firstDetour: 36, nextDetour: 16}
	phoneMap = mapSize{width: 350, lanesWidth: 350, firstDetour: 26, nextDetour: 12, isPhone: true}
)

// Limits and lengths for the layout of a process map, the swimlane diagram of a procedure. Lengths are in pixels.
const (
	maxMapLanes = 6

	laneMargin      = 10  // between a card and the side of its lane
	laneCardWidth   = 250 // the usual width of a card in a lane
	columnCardWidth = 520 // the width of a card in a wide drawing without lanes
	phoneCardWidth  = 282
	timesGap        = 28 // between the lanes and the column that shows the steps' times

	portOffset  = 12 // between the points at which lines meet the side of a card
	arrowLength = 24 // the length of the arrow between two cards in one lane
	timesMargin = 14 // the vertical gap between the times of two steps
)

// chooseMapLanes assigns a procedure's roles to the swimlanes (columns) of its diagram, and returns the roles of each
// lane in order of appearance.
//
// It first tries to give each role its own lane. If that needs more than maxMapLanes lanes, roles of the same office,
// such as "head@tax" and "clerk@tax", share a lane. If there are still too many lanes, the result is nil and the
// diagram has a single column.
func chooseMapLanes(paths procedure.Paths) [][]string {
	ownLane := func(role string) string { return role }
	// A role may have the form rank@office.
	officeLane := func(role string) string { return role[strings.Index(role, "@")+1:] }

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

// pathLayout holds the positions of the cards and arrows for one path of a process map, in either the wide or the phone
// size. A path is a sequence of a procedure's steps that is shown as one drawing.
type pathLayout struct {
	*mapSubject
	mapSize
	path procedure.Path

	laneTitles  []label // nil if the drawing has no swimlanes
	titleHeight int     // the height of the row of lane titles
	entrance    label   // the caption above the first card
	cards       []mapCard
	lines       []mapLine
	height      int
}

// mapLine is an arrow between two cards in a process map. It represents a transition from one state to another.
type mapLine struct {
	procedure.Link
	from   string // the name of the step that the arrow leaves
	count  int
	isNext bool          // whether the arrow leads forward to the very next card
	points []image.Point // from the source to the target; each segment is horizontal or vertical
}

// newPathLayout computes the positions of the cards and arrows for one path of a process map.
func newPathLayout(subject *mapSubject, path procedure.Path, size mapSize) *pathLayout {
	layout := &pathLayout{mapSubject: subject, mapSize: size, path: path}
	if len(path.Steps) == 0 { // the procedure's cases end as soon as they are opened
		return layout
	}

	layout.titleLanes()
	layout.placeCards()
	layout.routeLines()
	return layout
}

func (l *pathLayout) hasLanes() bool { return !l.isPhone && l.lanes != nil }

// laneSpan returns the horizontal extent of the swimlane with the given index. The lanes share lanesWidth equally.
func (l *pathLayout) laneSpan(lane int) span {
	return span{lane * l.lanesWidth / len(l.lanes), (lane + 1) * l.lanesWidth / len(l.lanes)}
}

// timesColumn returns the horizontal extent of the column that shows the steps' times. Only the wide layout has this
// column.
func (l *pathLayout) timesColumn() span { return span{l.lanesWidth + timesGap, l.width - labelPadding} }

// titleLanes sets l.laneTitles and l.titleHeight, which describe the headings of a process map's swimlanes. Each
// heading names the lane's roles and, below them, the units that have those roles. titleLanes does nothing if the
// drawing has no lanes.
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

// column returns the horizontal position of a step's card in a process map, given the role that does the step. The
// results are the index of the role's swimlane, and the card's range of x coordinates. The index is 0 if the drawing
// has no lanes.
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
	// Make the card fill at least half of a wide lane, so that it does not look lost.
	return lane, around(whole.middle(), max(width, whole.length()/2)/2)
}

// placeCards creates the cards for one drawing of a process map, and positions them from top to bottom. The drawing
// shows one sequence of steps. Each step gets a card, and so does the final state if the sequence ends in one.
// placeCards also sets the caption above the first card, and the drawing's height.
func (l *pathLayout) placeCards() {
	const margin = 14

	for _, step := range l.path.Steps {
		l.cards = append(l.cards, l.newStepCard(step))
	}
	// Only a final state needs another card. Otherwise Next is a step, which has a card elsewhere, or is nil because
	// the last step has no way forward.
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

// rejoins reports whether the path's last step leads forward to another step, as opposed to a final state or nowhere.
func (l *pathLayout) rejoins() bool { return l.path.Next != nil && !l.path.Next.Final() }

// topBelow returns the y coordinate for the top of a card in a process map, given the preceding card. It leaves room
// for the arrow between the two cards, and for the durations that are shown beside them.
//
// Cards in different lanes may be partly side by side. The new card still starts below the middle of the preceding
// card, so that horizontal arrows can pass.
func (l *pathLayout) topBelow(above, card mapCard) int {
	halfHeight := card.y.length() / 2
	top := above.y.end + arrowLength
	if card.lane != above.lane {
		clearance := laneMargin
		if card.linksTo(above.State) { // the arrow back to the upper card needs room for its bend and its head
			clearance = arrowLength + laneMargin
		}
		top = max(above.y.middle()+portOffset+arrowLength+4, above.y.end+clearance+portOffset-halfHeight)
	}

	if card.Final() || l.isPhone { // no times are shown beside this card
		return top
	}
	room := l.timesColumn().length()
	pitch := (l.timesHeight(above, room)+l.timesHeight(card, room))/2 + timesMargin
	return max(top, above.y.middle()+pitch-halfHeight)
}

// jump is an arrow in a process map that does not simply lead to the next card: it goes back, or skips steps. The
// fields upper and lower are the indexes of its two cards in pathLayout.cards.
type jump struct {
	mapLine
	upper, lower int
	isDownward   bool
}

// detour is the route of a process-map arrow that must go round the cards between its two ends, on their left or right.
type detour struct {
	rows        span // the indexes of the arrow's upper and lower box
	side, level int  // side is -1 for left and 1 for right; level 0 is nearest to the boxes
}

// routeLines computes the arrows between the cards of a process-map drawing, and stores them in l.lines. The arrows to
// the next card come first, followed by the arrows that go back or skip steps. The cards must already have their
// positions.
func (l *pathLayout) routeLines() {
	var jumps []jump
	for from, card := range l.cards {
		for _, link := range distinctLinks(card.Links) {
			// The index is -1 if the target is not in this drawing. Such a transition gets no arrow here.
			to := slices.IndexFunc(l.cards, func(c mapCard) bool { return c.State == link.To })
			// A transition that sends the case back is drawn as a backward arrow, even if its target happens to be the
			// next card.
			line := mapLine{Link: link, from: card.Name, count: l.linkCount(card.Step, link)}
			line.isNext = to == from+1 && !link.SendsBack

			// Omit jumps to endings such as a withdrawal or a refusal. Almost every step has them, and the lines would
			// obscure the path.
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

	// Route short jumps first, so that longer jumps go round them.
	slices.SortStableFunc(jumps, func(a, b jump) int { return cmp.Compare(a.lower-a.upper, b.lower-b.upper) })
	var detours []detour
	for _, j := range jumps {
		j.points = l.routeThroughLane(j)
		if j.points == nil {
			place := l.findDetour(j, detours)
			detours = append(detours, place)
			j.points = l.routeDetour(place)
		}

		if j.isDownward { // the points run upwards, but the arrow must end at the target
			slices.Reverse(j.points)
		}
		l.lines = append(l.lines, j.mapLine)
	}
}

// distinctLinks removes duplicates from a step's links (its transitions to other states), so that a process map does
// not draw the same arrow twice. Two links are duplicates if they lead to the same state, and either both or neither
// send the case back. links is not modified.
func distinctLinks(links []procedure.Link) (distinct []procedure.Link) {
	for _, link := range links {
		isSame := func(other procedure.Link) bool { return other.To == link.To && other.SendsBack == link.SendsBack }
		if !slices.ContainsFunc(distinct, isSame) {
			distinct = append(distinct, link)
		}
	}
	return distinct
}

// routeOnward returns the points of the arrow from one card of a process map to the top of the next card. Within one
// swimlane, the arrow runs straight down. Otherwise it leaves the side of the first card and then turns down.
func routeOnward(from, to mapCard) []image.Point {
	x := to.x.middle()
	if from.lane == to.lane {
		return []image.Point{{x, from.y.end}, {x, to.y.start}}
	}

	y := from.y.middle() + portOffset
	return []image.Point{{from.sideTowards(x), y}, {x, y}, {x, to.y.start}}
}

// routeThroughLane tries to join two cards of a process map with an L-shaped line. The vertical part runs in the
// swimlane of one of the two cards. The returned points go from the lower card to the upper card.
//
// It returns nil if the cards are in the same lane, or if other cards block both lanes. The caller then routes the line
// round the cards instead.
func (l *pathLayout) routeThroughLane(j jump) []image.Point {
	const besideArrow, besideReturn = 34, 18

	upper := l.cards[j.upper]
	lower := l.cards[j.lower]
	isFree := func(lane int) bool {
		return !slices.ContainsFunc(l.cards[j.upper+1:j.lower], func(c mapCard) bool { return c.lane == lane })
	}

	// Arrows that send cases back may share a line where they meet a card. Shift a forward arrow sideways, so that it
	// does not run on top of them.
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
		// Start the line off-centre on the top edge of the lower card, to avoid the arrow that enters there.
		x := lower.x.middle() + outward*(besideArrow+shift)
		return []image.Point{{x, lower.y.start}, {x, upper.y.middle()}, {upper.sideTowards(x), upper.y.middle()}}
	}
	return nil
}

// findDetour chooses the route for a process-map arrow that must go round the cards between its two ends. It picks the
// side, left or right, that has more room. On that side, it stays as near to the cards as it can without running on top
// of another arrow. taken lists the routes that other arrows already use.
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

// extent returns the horizontal range that a run of consecutive cards covers in a process map. An arrow that goes round
// these cards must stay outside that range. rows holds the indexes of the first and the last card, both inclusive.
func (l *pathLayout) extent(rows span) span {
	all := l.cards[rows.start].x
	for _, card := range l.cards[rows.start : rows.end+1] {
		all = span{min(all.start, card.x.start), max(all.end, card.x.end)}
	}
	return all
}

// routeDetour returns the points of a U-shaped line that joins two cards of a process map by going round the cards
// between them. The points run from the lower card to the upper card.
//
// Several such lines can run side by side, and place.level says how far out this line is. No line goes beyond the edge
// of the drawing, so the outermost lines may merge.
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
