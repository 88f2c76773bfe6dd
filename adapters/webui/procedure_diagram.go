package webui

import (
	"cmp"
	"fmt"
	"html/template"
	"slices"
	"strconv"
	"strings"

	"github.com/motcua/motcua/engine/procedure"
)

// diagram lays out a procedure vertically. The main path, the longest path to the
// result, runs straight down, with the other states to its right. Returns are arcs on
// the left; all other jumps are arcs on the right. Each row is drawn separately, so that
// it can stretch to the height of the text beside it.
type diagram struct {
	geometry
	m      *procedure.Machine
	d      *procedure.Definition
	rows   []diagramRow
	arcs   []arc
	result *procedure.State // the final state of the main path
}

// diagramRow is a state. Its number is "2" on the main path, and "2a" beside it.
type diagramRow struct {
	state, number string
	onMainPath    bool
}

// arc is a move between rows that the main path does not connect directly.
type arc struct {
	from, to, lane int
	left           bool // it runs on the left side
	both           bool // it also stands for the move in the opposite direction
}

// newDiagram finds the main path, and places the other open states beside it, each after the first state that leads to
// it. [diagram.addSideStates] says which of them get a row.
func newDiagram(m *procedure.Machine, d *procedure.Definition) *diagram {
	g := &diagram{geometry: wideGeometry, m: m, d: d}
	var best []string
	done := false // best ends with the outcome Done
	steps := 0
	var walk func(path []string)
	walk = func(path []string) {
		steps++
		if steps > 20_000 {
			return // too many paths; the best so far is good enough
		}
		s := m.State(path[len(path)-1])
		if s.Final() {
			// The main path should show a case that succeeds, so a path that ends with Done beats any that does not.
			// Among paths of the same kind the longest wins, which leaves the fewest states beside it.
			if result := s.Outcome == procedure.Done; (result && !done) || (result == done && len(path) > len(best)) {
				best, done = slices.Clone(path), result
			}
			return
		}
		for _, mv := range s.Moves {
			if slices.ContainsFunc(mv.Needs, func(n procedure.Need) bool { return n.Name == procedure.NeedLacks }) {
				continue // asking for missing papers is a detour
			}
			for _, b := range mv.Branches {
				// A branch without a target leads nowhere, and a return for rework is no progress. A state that is on
				// the path already would close a circle.
				if b.To != "" && !b.SendsBack && !slices.Contains(path, b.To) {
					walk(append(path, b.To))
				}
			}
		}
	}
	for _, b := range m.Open.Branches {
		if b.To != "" { // a branch that refuses the opening names no state
			walk([]string{b.To})
		}
	}
	for _, name := range best {
		if s := m.State(name); s.Final() {
			g.result = s
		} else {
			g.rows = append(g.rows, diagramRow{name, strconv.Itoa(len(g.rows) + 1), true})
		}
	}
	g.addSideStates()
	g.addArcs()
	return g
}

// addSideStates inserts the open states that are not on the main path, as far as the states' own moves lead to them.
// It does not follow the moves that are declared for all states.
func (g *diagram) addSideStates() {
	for added := true; added; {
		added = false
		for i := 0; i < len(g.rows); i++ {
			letter := 'a'
			for _, def := range g.stateDef(g.rows[i].state).Moves {
				mv := g.m.State(g.rows[i].state).Move(def.Event)
				if mv == nil { // only a safeguard: the compiler builds a move for each definition
					continue
				}
				for _, b := range mv.Branches {
					// A branch that stays or refuses has no target, final states get no row, and no state gets two.
					if s := g.m.State(b.To); s == nil || s.Final() || g.rowOf(b.To) >= 0 {
						continue
					}
					// The new row goes after the side states that follow this row already, and skips a letter for each.
					at := i + 1
					for at < len(g.rows) && !g.rows[at].onMainPath {
						at, letter = at+1, letter+1
					}
					base := strings.TrimRight(g.rows[i].number, "abcdefghijklmnopqrstuvwxyz")
					g.rows = slices.Insert(g.rows, at, diagramRow{b.To, base + string(letter), false})
					letter, added = 'a', true
				}
			}
		}
	}
}

func (g *diagram) state(row int) *procedure.State { return g.m.State(g.rows[row].state) }

func (g *diagram) stateDef(name string) *procedure.StateDef {
	return &g.d.States[slices.IndexFunc(g.d.States, func(s procedure.StateDef) bool { return s.Name == name })]
}

// rowOf returns the row of a state, or -1.
func (g *diagram) rowOf(state string) int {
	return slices.IndexFunc(g.rows, func(m diagramRow) bool { return m.state == state })
}

// nextOnMainPath returns the next row on the main path, or len(g.rows) after the last.
func (g *diagram) nextOnMainPath(row int) int {
	for i := row + 1; i < len(g.rows); i++ {
		if g.rows[i].onMainPath {
			return i
		}
	}
	return len(g.rows)
}

// addArcs collects the arcs and assigns lanes so that none overlap. Short arcs get the
// lanes nearest to the main path.
func (g *diagram) addArcs() {
	for i := range g.rows {
		for _, mv := range g.state(i).Moves {
			for _, b := range mv.Branches {
				to := g.rowOf(b.To)
				// An arc needs two different rows, and a final state has none. The line of the main path already shows
				// the way to its next state, and moves between the same rows in the same direction share an arc.
				if to < 0 || to == i || (g.rows[i].onMainPath && to == g.nextOnMainPath(i)) ||
					slices.ContainsFunc(g.arcs, func(a arc) bool { return a.from == i && a.to == to }) {
					continue
				}
				x := arc{from: i, to: to, left: to < i && g.rows[i].onMainPath && g.rows[to].onMainPath}
				// The way to a side state and the way back would both run on the right, so they share one arc with two
				// tips. A return along the main path runs on the left, and keeps an arc of its own.
				if at := slices.IndexFunc(g.arcs, func(a arc) bool { return a.from == to && a.to == i }); at >= 0 && !x.left {
					g.arcs[at].both = true
					continue
				}
				g.arcs = append(g.arcs, x)
			}
		}
	}
	slices.SortStableFunc(g.arcs, func(a, b arc) int { return cmp.Compare(max(a.from-a.to, a.to-a.from), max(b.from-b.to, b.to-b.from)) })
	for i := range g.arcs {
		a := &g.arcs[i]
		for taken := true; taken; {
			taken = slices.ContainsFunc(g.arcs[:i], func(o arc) bool {
				return o.left == a.left && o.lane == a.lane && min(o.from, o.to) <= max(a.from, a.to) && min(a.from, a.to) <= max(o.from, o.to)
			})
			if taken {
				a.lane++
			}
		}
	}
}

// geometry holds the dimensions of a diagram in pixels.
type geometry struct {
	width, mainX, sideX   int // total width; x of the main path and of side states
	leftLaneX, rightLaneX int // x of the first lane on each side
	laneGap               int // between lanes, if there is room
	radius, bend          int // radius of a state and of a corner
	nodeY, headHeight     int // y of a state, and height of the fixed part of a row
}

var (
	wideGeometry  = geometry{width: 214, mainX: 104, sideX: 146, leftLaneX: 50, rightLaneX: 164, laneGap: 16, radius: 8, bend: 8, nodeY: 18, headHeight: 36}
	phoneGeometry = geometry{width: 72, mainX: 28, sideX: 41, leftLaneX: 18, rightLaneX: 52, laneGap: 8, radius: 5, bend: 4, nodeY: 18, headHeight: 36}
)

// withGeometry returns a copy of the diagram with other dimensions.
func (g diagram) withGeometry(size geometry) *diagram {
	g.geometry = size
	return &g
}

// laneX returns the x of an arc's lane.
func (g *diagram) laneX(a *arc) int {
	lanes := 1
	for i := range g.arcs {
		if g.arcs[i].left == a.left {
			lanes = max(lanes, g.arcs[i].lane+1)
		}
	}
	if a.left {
		return g.leftLaneX - a.lane*min(g.laneGap, (g.leftLaneX-6)/lanes)
	}
	return g.rightLaneX + a.lane*min(g.laneGap*3/4, (g.width-2-g.rightLaneX)/lanes)
}

// nodeX returns the x of a row's state.
func (g *diagram) nodeX(row int) int {
	if g.rows[row].onMainPath {
		return g.mainX
	}
	return g.sideX
}

// drawRow draws a row as two SVG elements: a head of fixed height, and a tail that
// stretches to the height of the text beside it.
//
// An arc gets the class "off", which the style sheet dashes, if it is a detour: one down to a side state, or a two-way
// arc, which always has a side state at one end.
func (g *diagram) drawRow(row int) template.HTML {
	var head, tail strings.Builder
	path := func(b *strings.Builder, class, d string, args ...any) {
		fmt.Fprintf(b, `<path class="%s" d="`+d+`"/>`, append([]any{class}, args...)...)
	}
	from := 0
	// The main path begins at the first state, so no line is drawn above it.
	if row == 0 {
		from = g.nodeY
	}
	path(&head, "road", "M%d %dV%d", g.mainX, from, g.headHeight)
	path(&tail, "road", "M%d 0V1", g.mainX)
	for i := range g.arcs {
		a := &g.arcs[i]
		x := g.laneX(a)
		first := min(a.from, a.to)
		last := max(a.from, a.to)
		if row < first || row > last {
			continue
		}
		class := "arc"
		if a.both || (!g.rows[a.to].onMainPath && a.to > a.from) {
			class = "arc off"
		}
		side := 1 // the lane is on the right of the node
		if a.left {
			side = -1
		}
		near := g.nodeX(row) + side*(g.radius+1)
		switch row {
		case first:
			path(&head, class, "M%d %dH%dQ%d %d %d %dV%d", near, g.nodeY, x-side*g.bend, x, g.nodeY, x, g.nodeY+g.bend, g.headHeight)
		case last:
			path(&head, class, "M%d %dH%dQ%d %d %d %dV0", near, g.nodeY, x-side*g.bend, x, g.nodeY, x, g.nodeY-g.bend)
		default:
			path(&head, class, "M%d 0V%d", x, g.headHeight)
		}
		if row == a.to || (a.both && row == a.from) {
			path(&head, "tip", "M%d %dl%d-%dv%dz", near, g.nodeY, side*g.bend, g.radius-3, 2*g.radius-6)
		}
		if row < last {
			path(&tail, class, "M%d 0V1", x)
		}
	}
	class := "node"
	if g.state(row).WaitsFor != "" {
		class = "node waits"
	}
	fmt.Fprintf(&head, `<circle class="%s" cx="%d" cy="%d" r="%d"/>`, class, g.nodeX(row), g.nodeY, g.radius)
	return g.svg("head", g.headHeight, head.String()) + g.svg("tail", 1, tail.String())
}

// drawEnd draws the final state.
func (g *diagram) drawEnd() template.HTML {
	const end = `<path class="road" d="M%d 0V%d"/><circle class="ended" cx="%[1]d" cy="%[3]d" r="%d"/>` +
		`<circle class="node" cx="%[1]d" cy="%[3]d" r="%[5]d"/>`
	return g.svg("head", g.headHeight, fmt.Sprintf(end, g.mainX, g.nodeY-g.radius-1, g.nodeY, g.radius+1, g.radius-3))
}

func (g *diagram) svg(class string, height int, content string) template.HTML {
	const svg = `<svg class="%s" viewBox="0 0 %d %d" width="%[2]d" height="%[3]d" preserveAspectRatio="none" aria-hidden="true">%s</svg>`
	return template.HTML(fmt.Sprintf(svg, class, g.width, height, content))
}
