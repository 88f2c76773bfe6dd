package bpmn

import (
	"fmt"
	"slices"

	"github.com/motcua/motcua/engine/procedure"
)

// Each column holds one task. The way to the next column runs level with it, and every other way
// out has a row below. A way to a distant task climbs in the gutter at the right of its column to
// a track of its own, at the top of the target's lane. So no line crosses a shape.

// Sizes, in pixels.
const (
	header      = 30 // of the pool, and of a lane
	margin      = 20
	taskWidth   = 170
	taskHeight  = 100
	eventSize   = 36
	gatewaySize = 40
	labelWidth  = 90 // the width at which tools wrap a label
	lineHeight  = 14
	gap         = 12 // between tracks, and between lines in a gutter
)

type point struct{ x, y int }

type box struct{ x, y, w, h int }

func around(p point, size int) box { return box{p.x - size/2, p.y - size/2, size, size} }

func (b box) left() point   { return point{b.x, b.y + b.h/2} }
func (b box) right() point  { return point{b.x + b.w, b.y + b.h/2} }
func (b box) bottom() point { return point{b.x + b.w/2, b.y + b.h} }

// textHeight estimates the height of a wrapped label.
func textHeight(s string) int { return lineHeight * (1 + len([]rune(s))/13) }

type lane struct {
	role      string
	y, height int
	tracks    int
	level     int // the middle of its tasks
}

type node struct {
	kind, id, name     string
	notes              []string
	lane               *lane
	on                 *node // the task of a timer
	incoming, outgoing []string
	box
	label box
}

type flow struct {
	id, name string
	from, to *node
	points   []point
	label    box
}

// place makes the nodes and flows. The height of a lane is known only once its contents are
// drawn, so they are drawn twice.
func (g *drawing) place() {
	for range 2 {
		y := 0
		for _, l := range g.lanes {
			top := max(l.level-l.y-taskHeight/2, 0)
			below := max(l.height-top, taskHeight+margin)
			top = 2*margin + l.tracks*gap
			*l = lane{role: l.role, y: y, height: top + below, level: y + top + taskHeight/2}
			y += l.height
		}
		g.nodes = nil
		g.flows = nil
		g.width = 2*header + 2*margin
		var distant []func()
		for i := range g.columns {
			distant = append(distant, g.placeColumn(i)...)
		}
		for _, finish := range distant {
			finish()
		}
	}
}

func (g *drawing) addNode(c *column, kind, name string, at box) *node {
	n := &node{kind: kind, id: fmt.Sprint(kind, "_", len(g.nodes)), name: name, lane: c.lane, box: at}
	g.nodes = append(g.nodes, n)
	c.lane.height = max(c.lane.height, at.y+at.h+margin-c.lane.y)
	return n
}

// addEvent adds an event with its name below it.
func (g *drawing) addEvent(c *column, kind, name string, at point) *node {
	n := g.addNode(c, kind, name, around(at, eventSize))
	n.label = box{at.x - labelWidth/2, at.y + eventSize/2 + 4, labelWidth, textHeight(name)}
	c.lane.height = max(c.lane.height, n.label.y+n.label.h+margin-c.lane.y)
	return n
}

func (g *drawing) connect(from, to *node, name string, label box, points ...point) {
	f := &flow{fmt.Sprint("flow_", len(g.flows)), name, from, to, points, label}
	from.outgoing = append(from.outgoing, f.id)
	to.incoming = append(to.incoming, f.id)
	g.flows = append(g.flows, f)
}

func (g *drawing) taskOf(s *procedure.State) *node {
	return g.nodes[slices.IndexFunc(g.nodes, func(n *node) bool { return n.id == "state_"+s.Name })]
}

// placeColumn draws a column at the right edge of the drawing. It returns functions that draw its
// flows to tasks, once those exist.
func (g *drawing) placeColumn(i int) (later []func()) {
	c := g.columns[i]
	level := c.lane.level
	var main *node
	if s := c.state; s == nil {
		main = g.addEvent(c, "startEvent", g.m.Open.Title.In(g.lang), point{g.width + eventSize/2, level})
	} else {
		main = g.addNode(c, "userTask", s.Title.In(g.lang), box{g.width, level - taskHeight/2, max(taskWidth, 50*len(c.timers)+70), taskHeight})
		main.id, main.notes = "state_"+s.Name, c.notes
	}
	fork := main.right().x + margin + gatewaySize/2 // the middle of the gateways
	text := fork + gatewaySize/2 + 6                // where the labels of flows begin
	gutter := text + 2*labelWidth
	if len(c.exits) < 2 && len(c.timers) == 0 && !slices.ContainsFunc(c.exits, func(e exit) bool { return e.to.Final() }) {
		gutter = fork
	}

	// leave draws an exit that runs to the right at the last of the points.
	leave := func(from *node, e exit, points ...point) {
		y := points[len(points)-1].y
		name := e.label
		label := box{text, y - textHeight(e.label) - 4, labelWidth, textHeight(e.label)}
		if from == main {
			name, label = "", box{} // the task says it
		}
		c.lane.height = max(c.lane.height, y+margin-c.lane.y)
		if e.to.Final() {
			end := g.addEvent(c, "endEvent", e.to.Title.In(g.lang), point{text + labelWidth + 44, y})
			g.connect(from, end, name, label, append(points, end.left())...)
			return
		}
		x := gutter
		gutter += gap
		isNext := y == level && i+1 < len(g.columns) && g.columns[i+1].state == e.to
		later = append(later, func() {
			to := g.taskOf(e.to)
			if isNext {
				g.connect(from, to, name, label, append(points, point{x, y}, point{x, to.left().y}, to.left())...)
				return
			}
			track := to.y - margin - to.lane.tracks*gap
			entry := to.x + margin + min(len(to.incoming)*gap, to.w-2*margin)
			to.lane.tracks++
			g.connect(from, to, name, label, append(points, point{x, y}, point{x, track}, point{entry, track}, point{entry, to.y})...)
		})
	}
	y := level + margin
	nextRow := func(e exit) int {
		y += max(textHeight(e.label)+margin, 80)
		return y
	}
	// choose draws a gateway after from, with its first exit level and the others below.
	choose := func(from *node, exits []exit, points ...point) {
		if len(exits) == 1 {
			leave(from, exits[0], points...)
			return
		}
		gateway := g.addNode(c, "exclusiveGateway", "", around(point{fork, points[len(points)-1].y}, gatewaySize))
		g.connect(from, gateway, "", box{}, append(points, gateway.left())...)
		leave(gateway, exits[0], gateway.right())
		for _, e := range exits[1:] {
			leave(gateway, e, gateway.bottom(), point{fork, nextRow(e)})
		}
	}

	if exits := slices.Clone(c.exits); len(exits) > 0 {
		if at := slices.IndexFunc(exits, func(e exit) bool { return i+1 < len(g.columns) && e.to == g.columns[i+1].state }); at > 0 {
			exits[0], exits[at] = exits[at], exits[0]
		}
		choose(main, exits, main.right())
	}
	for n, t := range c.timers {
		at := point{main.right().x - 30 - 50*n, main.bottom().y}
		timer := g.addNode(c, "boundaryEvent", t.label, around(at, eventSize))
		row := nextRow(exit{label: t.exits[0].label + t.label})
		timer.on = main
		timer.label = box{at.x - labelWidth - 4, row - textHeight(t.label), labelWidth, textHeight(t.label)}
		choose(timer, t.exits, timer.bottom(), point{at.x, row})
	}
	g.width = gutter + margin
	return later
}
