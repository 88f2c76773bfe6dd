package bpmn

import (
	"fmt"
	"slices"

	"github.com/motcua/motcua/engine/domain/procedure"
)

// This file computes the coordinates of the diagram. Each column holds one task. A task's first arrow leaves at the
// height of the task, and every further arrow gets its own row below.
//
// An arrow to a distant task must not cross any shape. It therefore runs vertically in the gutter, the free strip at
// the right of its column. It then runs horizontally along its own track, a line reserved at the top of the target's
// lane.

// Sizes, in pixels.
const (
	header      = 30 // width of the title strip of the pool, and of a lane
	margin      = 20
	taskWidth   = 170
	taskHeight  = 100
	eventSize   = 36
	gatewaySize = 40
	labelWidth  = 90 // the width at which BPMN tools wrap a label
	lineHeight  = 14
	gap         = 12 // distance between parallel arrows
)

type point struct{ x, y int }

type box struct{ x, y, w, h int }

func around(p point, size int) box { return box{p.x - size/2, p.y - size/2, size, size} }

func (b box) left() point   { return point{b.x, b.y + b.h/2} }
func (b box) right() point  { return point{b.x + b.w, b.y + b.h/2} }
func (b box) bottom() point { return point{b.x + b.w/2, b.y + b.h} }

// textHeight estimates the height of a label in pixels, assuming that it wraps at 13 characters.
func textHeight(s string) int { return lineHeight * (1 + len([]rune(s))/13) }

type lane struct {
	role      string
	y, height int
	tracks    int
	level     int // y coordinate of the centres of the lane's tasks
}

type node struct {
	kind, id, name     string
	notes              []string
	lane               *lane
	on                 *node // for a boundary timer event, the task to which it is attached
	incoming, outgoing []string
	isMultiInstance    bool
	box
	label box
}

type flow struct {
	id, name string
	from, to *node
	points   []point
	label    box
}

// place creates the diagram's nodes and arrows, and computes their coordinates. It makes two passes, because the height
// of a lane is known only after its contents have been laid out once.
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

// stackLanes positions the diagram's lanes from top to bottom. The diagram is laid out twice, and stackLanes runs
// before each pass. The first time, each lane gets the minimum height. The second time, it gets the room that its
// arrows and labels turned out to need.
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

// addEvent adds a BPMN event that is centred on the given point, with its name as a label below. It enlarges the lane
// if the label does not fit.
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

// placeColumn lays out g.columns[i] at the right edge of the drawing, and widens the drawing. An arrow may lead to a
// task that does not exist yet, so placeColumn returns functions that draw the arrows to tasks. Call them after all
// columns are placed.
func (g *drawing) placeColumn(i int) (later []func()) {
	c := g.columns[i]
	layout := &columnLayout{drawing: g, column: c, main: g.addMainNode(c), rowY: c.lane.level + margin}
	if i+1 < len(g.columns) {
		layout.next = g.columns[i+1].state
	}

	layout.forkX = layout.main.right().x + margin + gatewaySize/2
	layout.labelX = layout.forkX + gatewaySize/2 + 6
	layout.gutterX = layout.labelX + 2*labelWidth

	// A single arrow to another task has no gateway, label or end event, so reserve no room for those.
	endsCase := slices.ContainsFunc(c.exits, func(e exit) bool { return e.to.Final() })
	if len(c.exits) < 2 && len(c.timers) == 0 && !endsCase {
		layout.gutterX = layout.forkX
	}

	layout.drawExits()
	layout.drawTimers()
	g.width = layout.gutterX + margin
	return layout.later
}

// addMainNode adds a column's principal shape at the right edge of the drawing. The shape is the user task of the
// column's state, or the start event if the column has no state.
func (g *drawing) addMainNode(c *column) *node {
	level := c.lane.level
	if c.state == nil {
		return g.addEvent(c, "startEvent", g.m.Open.Title.In(g.lang), point{g.width + eventSize/2, level})
	}

	width := max(taskWidth, 50*len(c.timers)+70) // leave room for the timers on the lower edge
	task := g.addNode(c, "userTask", c.state.Title.In(g.lang), box{g.width, level - taskHeight/2, width, taskHeight})
	task.id = "state_" + c.state.Name
	task.notes = c.notes
	task.isMultiInstance = c.isPerItem
	return task
}

// columnLayout holds the state of one call of placeColumn.
type columnLayout struct {
	*drawing
	column *column
	main   *node            // the task, or the start event
	next   *procedure.State // the state of the next column, or nil

	forkX   int // x coordinate of the centres of the gateways
	labelX  int // x coordinate at which the labels of arrows begin
	gutterX int // x coordinate of the next free vertical line at the right of the column
	rowY    int // y coordinate of the lowest row of arrows so far

	later []func() // each function draws an arrow to a task
}

// drawExits draws the arrows that leave the column's task or start event, except for the arrows of timers. An arrow to
// the next column is drawn first, so that it gets the top row and the shortest route.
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

// drawTimers draws the column's boundary timer events on the lower edge of its task, from right to left. The arrows of
// each timer get new rows below the task.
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

// nextRow reserves a row for one more arrow below this column's task in a BPMN diagram, with room for the label above
// the arrow. It returns the row's y coordinate.
func (l *columnLayout) nextRow(label string) int {
	l.rowY += max(textHeight(label)+margin, 80)
	return l.rowY
}

// drawChoice draws the arrows from a node to the targets of the exits. The points are the first waypoints of the route.
//
// If there are several exits, the route leads to a new exclusive gateway. The first exit continues straight on from the
// gateway, and each other exit gets a new row below.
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

// drawExit draws the arrow from a node to one target state. The arrow follows the given points, and then continues to
// the right.
//
// If the target state is final, the arrow ends in a new end event. Otherwise drawExit only queues the arrow in l.later,
// because the target's task may not exist yet.
func (l *columnLayout) drawExit(from *node, way exit, points ...point) {
	row := points[len(points)-1].y
	lane := l.column.lane
	lane.height = max(lane.height, row+margin-lane.y)

	// An arrow that leaves the task without a gateway is the task's only exit, so it needs no label.
	var name string
	var label box
	if from != l.main {
		name = way.label
		label = box{l.labelX, row - textHeight(name) - 4, labelWidth, textHeight(name)}
	}

	// Give each exit that ends the case its own end event, to avoid long lines across the diagram.
	if way.to.Final() {
		end := l.addEvent(l.column, "endEvent", way.to.Title.In(l.lang), point{l.labelX + labelWidth + 44, row})
		l.connect(from, end, name, label, append(points, end.left())...)
		return
	}

	turn := point{l.gutterX, row}
	l.gutterX += gap
	// Nothing is in the way of a top-row arrow to the next column. Route any other arrow above the tasks, so that it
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

// takeTrack routes an arrow to a distant task without crossing other shapes. It reserves a track, which is a horizontal
// line above the tasks in the target's lane. The returned waypoints join the track at x = gutterX, follow it, and then
// lead down into the top of the task.
func takeTrack(gutterX int, task *node) []point {
	trackY := task.y - margin - task.lane.tracks*gap
	task.lane.tracks++
	entryX := task.x + margin + min(len(task.incoming)*gap, task.w-2*margin)
	return []point{{gutterX, trackY}, {entryX, trackY}, {entryX, task.y}}
}
