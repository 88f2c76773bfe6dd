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
		g.stackLanes()
		g.nodes = nil
		g.flows = nil
		g.width = 2*header + 2*margin

		var flowsToTasks []func()
		for i := range g.columns {
			flowsToTasks = append(flowsToTasks, g.placeColumn(i)...)
		}
		for _, draw := range flowsToTasks {
			draw()
		}
	}
}

// stackLanes puts the lanes below each other. Each gets the room that it needed in the previous pass, if there was one,
// above its tasks for tracks and below them for rows.
func (g *drawing) stackLanes() {
	y := 0
	for _, l := range g.lanes {
		previousAbove := max(l.level-l.y-taskHeight/2, 0)
		fromTasksDown := max(l.height-previousAbove, taskHeight+margin)
		above := 2*margin + l.tracks*gap
		*l = lane{role: l.role, y: y, height: above + fromTasksDown, level: y + above + taskHeight/2}
		y += l.height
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
	layout := &columnLayout{drawing: g, column: c, main: g.addMainNode(c), rowY: c.lane.level + margin}
	if i+1 < len(g.columns) {
		layout.next = g.columns[i+1].state
	}

	layout.forkX = layout.main.right().x + margin + gatewaySize/2
	layout.labelX = layout.forkX + gatewaySize/2 + 6
	layout.gutterX = layout.labelX + 2*labelWidth

	// A single way to another task has no gateway, label or end event, so it needs no room.
	endsCase := slices.ContainsFunc(c.exits, func(e exit) bool { return e.to.Final() })
	if len(c.exits) < 2 && len(c.timers) == 0 && !endsCase {
		layout.gutterX = layout.forkX
	}

	layout.drawExits()
	layout.drawTimers()
	g.width = layout.gutterX + margin
	return layout.later
}

// addMainNode adds the task of a column, or the start event for the opening, at the right edge of the drawing.
func (g *drawing) addMainNode(c *column) *node {
	level := c.lane.level
	if c.state == nil {
		return g.addEvent(c, "startEvent", g.m.Open.Title.In(g.lang), point{g.width + eventSize/2, level})
	}

	width := max(taskWidth, 50*len(c.timers)+70) // its timers sit on its lower edge
	task := g.addNode(c, "userTask", c.state.Title.In(g.lang), box{g.width, level - taskHeight/2, width, taskHeight})
	task.id = "state_" + c.state.Name
	task.notes = c.notes
	return task
}

// columnLayout holds the state of one call of placeColumn.
type columnLayout struct {
	*drawing
	column *column
	main   *node            // the task, or the start event
	next   *procedure.State // the state of the next column, or nil

	forkX   int // the middle of the gateways
	labelX  int // where the labels of flows begin
	gutterX int // the first free line of the gutter
	rowY    int // the latest row below the task

	later []func() // each draws a flow to a task
}

// drawExits draws the ways out of the main node. The one to the next column comes first, so that it runs level.
func (l *columnLayout) drawExits() {
	exits := slices.Clone(l.column.exits)
	if len(exits) == 0 {
		return
	}

	if i := slices.IndexFunc(exits, func(e exit) bool { return e.to == l.next }); i > 0 {
		exits[0], exits[i] = exits[i], exits[0]
	}
	l.drawChoice(l.main, exits, l.main.right())
}

// drawTimers draws the timers on the lower edge of the task, from right to left, each with its exits in new rows.
func (l *columnLayout) drawTimers() {
	for i, t := range l.column.timers {
		at := point{l.main.right().x - 30 - 50*i, l.main.bottom().y}
		row := l.nextRow(t.exits[0].label + t.label)

		event := l.addNode(l.column, "boundaryEvent", t.label, around(at, eventSize))
		event.on = l.main
		event.label = box{at.x - labelWidth - 4, row - textHeight(t.label), labelWidth, textHeight(t.label)}
		l.drawChoice(event, t.exits, event.bottom(), point{at.x, row})
	}
}

// nextRow adds a row that has room for a label above it, and returns its y.
func (l *columnLayout) nextRow(label string) int {
	l.rowY += max(textHeight(label)+margin, 80)
	return l.rowY
}

// drawChoice draws the exits of from, which begin with the given points. Several exits get a gateway, with the first
// exit level and the others below.
func (l *columnLayout) drawChoice(from *node, exits []exit, points ...point) {
	if len(exits) == 1 {
		l.drawExit(from, exits[0], points...)
		return
	}

	y := points[len(points)-1].y
	gateway := l.addNode(l.column, "exclusiveGateway", "", around(point{l.forkX, y}, gatewaySize))
	l.connect(from, gateway, "", box{}, append(points, gateway.left())...)
	l.drawExit(gateway, exits[0], gateway.right())
	for _, e := range exits[1:] {
		l.drawExit(gateway, e, gateway.bottom(), point{l.forkX, l.nextRow(e.label)})
	}
}

// drawExit draws an exit that runs to the right from the last of the points. A flow to a task is left for later,
// because the task may not exist yet.
func (l *columnLayout) drawExit(from *node, way exit, points ...point) {
	row := points[len(points)-1].y
	lane := l.column.lane
	lane.height = max(lane.height, row+margin-lane.y)

	// An exit that leaves the main node directly is its only one, so it needs no label.
	var name string
	var label box
	if from != l.main {
		name = way.label
		label = box{l.labelX, row - textHeight(name) - 4, labelWidth, textHeight(name)}
	}

	// Each exit that ends the case gets an end event of its own, so that it needs no line across the diagram.
	if way.to.Final() {
		end := l.addEvent(l.column, "endEvent", way.to.Title.In(l.lang), point{l.labelX + labelWidth + 44, row})
		l.connect(from, end, name, label, append(points, end.left())...)
		return
	}

	turn := point{l.gutterX, row}
	l.gutterX += gap
	// The level way to the next column has nothing in its path. Any other takes a track above the tasks, so that it
	// crosses no shape.
	isDirect := row == lane.level && way.to == l.next
	l.later = append(l.later, func() {
		task := l.taskOf(way.to)
		route := append(points, turn)
		if isDirect {
			route = append(route, point{turn.x, task.left().y}, task.left())
		} else {
			route = append(route, takeTrack(turn.x, task)...)
		}
		l.connect(from, task, name, label, route...)
	})
}

// takeTrack reserves a track above a task, and returns the points that lead along it from a gutter into the task's top.
func takeTrack(gutterX int, task *node) []point {
	trackY := task.y - margin - task.lane.tracks*gap
	task.lane.tracks++
	entryX := task.x + margin + min(len(task.incoming)*gap, task.w-2*margin)
	return []point{{gutterX, trackY}, {entryX, trackY}, {entryX, task.y}}
}
