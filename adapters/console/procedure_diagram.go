package console

import (
	"cmp"
	"fmt"
	"html/template"
	"slices"
	"strconv"
	"strings"

	"github.com/motcua/motcua/engine/procedure"
)

// diagram is a procedure as a road: the longest way to its result straight down, what waits
// beside it, returns as arcs on its left, leaps and what leads to and from beside it on its
// right. Each row draws its own piece, so the text beside it may be as long as it is.
type diagram struct {
	geometry
	m      *procedure.Machine
	d      *procedure.Definition
	rows   []diagramRow
	arcs   []arc
	result *procedure.State // the result
}

// diagramRow is a state in its row. on: it lies on the road itself.
type diagramRow struct {
	state, number string
	onMainPath    bool
}

// arc leads from one row to another that does not follow it. left: it runs on that side.
// both: it leads beside the road and back again.
type arc struct {
	from, to, lane int
	left, both     bool
}

// newDiagram finds the longest way to the result, and puts every other state behind the
// first that leads to it.
func newDiagram(m *procedure.Machine, d *procedure.Definition) *diagram {
	g := &diagram{geometry: wideGeometry, m: m, d: d}
	var best []string
	done := false // best leads to a result, not only to an end
	steps := 0
	var walk func(path []string)
	walk = func(path []string) {
		if steps++; steps > 20_000 {
			return // a maze; what was found is good enough
		}
		s := m.State(path[len(path)-1])
		if s.Final() {
			if result := s.Outcome == procedure.Done; result && !done || result == done && len(path) > len(best) {
				best, done = slices.Clone(path), result
			}
			return
		}
		for _, mv := range s.Moves {
			if slices.ContainsFunc(mv.Needs, func(n procedure.Need) bool { return n.Name == procedure.NeedLacks }) {
				continue // a detour for who brought too few papers
			}
			for _, b := range mv.Branches {
				if b.To != "" && !b.SendsBack && !slices.Contains(path, b.To) {
					walk(append(path, b.To))
				}
			}
		}
	}
	for _, b := range m.Open.Branches {
		if b.To != "" {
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

// addSideStates adds the states that do not lie on the road.
func (g *diagram) addSideStates() {
	for added := true; added; {
		added = false
		for i := 0; i < len(g.rows); i++ {
			letter := 'a'
			for _, def := range g.stateDef(g.rows[i].state).Moves {
				mv := g.m.State(g.rows[i].state).Move(def.Event)
				if mv == nil {
					continue
				}
				for _, b := range mv.Branches {
					if s := g.m.State(b.To); s == nil || s.Final() || g.rowOf(b.To) >= 0 {
						continue
					}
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

// rowOf is that of a state, -1 for none.
func (g *diagram) rowOf(state string) int {
	return slices.IndexFunc(g.rows, func(m diagramRow) bool { return m.state == state })
}

// nextOnMainPath is the row that follows on the road.
func (g *diagram) nextOnMainPath(row int) int {
	for i := row + 1; i < len(g.rows); i++ {
		if g.rows[i].onMainPath {
			return i
		}
	}
	return len(g.rows)
}

// addArcs finds the arcs and gives each a lane of its own, the short ones nearest to the
// road.
func (g *diagram) addArcs() {
	for i := range g.rows {
		for _, mv := range g.state(i).Moves {
			for _, b := range mv.Branches {
				to := g.rowOf(b.To)
				if to < 0 || to == i || g.rows[i].onMainPath && to == g.nextOnMainPath(i) || slices.ContainsFunc(g.arcs, func(a arc) bool { return a.from == i && a.to == to }) {
					continue
				}
				x := arc{from: i, to: to, left: to < i && g.rows[i].onMainPath && g.rows[to].onMainPath}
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

// geometry is where things stand across the gutter and in the head of a row, in pixels.
type geometry struct {
	width, mainX, sideX   int // of the gutter; where the road runs, and what lies beside it
	leftLaneX, rightLaneX int // the first lane on either side
	laneGap               int // from one lane to the next, where there is room
	radius, bend          int // the radius of a state, and of a corner
	nodeY, headHeight     int // the middle and the end of a head
}

var (
	wideGeometry   = geometry{width: 214, mainX: 104, sideX: 146, leftLaneX: 50, rightLaneX: 164, laneGap: 16, radius: 8, bend: 8, nodeY: 18, headHeight: 36}
	replayGeometry = geometry{width: 96, mainX: 44, sideX: 64, leftLaneX: 28, rightLaneX: 78, laneGap: 8, radius: 6, bend: 8, nodeY: 15, headHeight: 30}
	phoneGeometry  = geometry{width: 72, mainX: 28, sideX: 41, leftLaneX: 18, rightLaneX: 52, laneGap: 8, radius: 5, bend: 4, nodeY: 18, headHeight: 36} // on a phone
)

// withGeometry is the same road in another gauge.
func (g diagram) withGeometry(size geometry) *diagram {
	g.geometry = size
	return &g
}

// laneX is where the lane of an arc runs.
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

// nodeX is where the state of a row stands.
func (g *diagram) nodeX(row int) int {
	if g.rows[row].onMainPath {
		return g.mainX
	}
	return g.sideX
}

// drawRow gives a row: its head, which has a fixed height, and its tail, which stretches as far
// as the text beside it.
func (g *diagram) drawRow(row int) template.HTML {
	var head, tail strings.Builder
	path := func(b *strings.Builder, class, d string, args ...any) {
		fmt.Fprintf(b, `<path class="%s" d="`+d+`"/>`, append([]any{class}, args...)...)
	}
	from := 0
	if row == 0 {
		from = g.nodeY
	}
	path(&head, "road", "M%d %dV%d", g.mainX, from, g.headHeight)
	path(&tail, "road", "M%d 0V1", g.mainX)
	for i := range g.arcs {
		a := &g.arcs[i]
		x, first, last := g.laneX(a), min(a.from, a.to), max(a.from, a.to)
		if row < first || row > last {
			continue
		}
		class := "arc"
		if a.both || !g.rows[a.to].onMainPath && a.to > a.from {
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
		if row == a.to || a.both && row == a.from {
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

// drawEnd is where the road ends.
func (g *diagram) drawEnd() template.HTML {
	return g.svg("head", g.headHeight, fmt.Sprintf(`<path class="road" d="M%d 0V%d"/><circle class="ended" cx="%[1]d" cy="%[3]d" r="%d"/><circle class="node" cx="%[1]d" cy="%[3]d" r="%[5]d"/>`, g.mainX, g.nodeY-g.radius-1, g.nodeY, g.radius+1, g.radius-3))
}

func (g *diagram) svg(class string, height int, content string) template.HTML {
	return template.HTML(fmt.Sprintf(`<svg class="%s" viewBox="0 0 %d %d" width="%[2]d" height="%[3]d" preserveAspectRatio="none" aria-hidden="true">%s</svg>`, class, g.width, height, content))
}
