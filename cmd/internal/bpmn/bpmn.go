// Package bpmn exports a procedure as a BPMN 2.0 diagram, for people who work in BPMN tools. The motcua command calls
// [Draw] when a user asks for a procedure's diagram in that format.
//
// The parts of a procedure are drawn as follows:
//
//   - A role is a lane.
//   - A state that is not final is a user task. It is multi-instance if it waits for a request for each item of a list.
//   - A choice between transitions is an exclusive gateway.
//   - A transition that happens after some time is a boundary timer event.
//
// The diagram is not executable, because BPMN has neither working time nor timers that span several tasks. Time limits,
// timers and child cases appear only as documentation text. So do transitions that stay in their state, and transitions
// that can end a case from any state.
package bpmn

import (
	"cmp"
	"encoding/xml"
	"fmt"
	"slices"
	"strings"

	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/i18n"
)

// exit is an arrow out of a state in the diagram. It stands for one branch of a transition.
type exit struct {
	label string
	to    *procedure.State
	back  bool
}

// timer is a transition that happens automatically after some time. It is drawn as a boundary timer event.
type timer struct {
	label string
	exits []exit
}

// column is a vertical slice of the diagram. It holds the task of one state, or the start event, and the arrows that
// leave that node.
type column struct {
	state  *procedure.State // nil for the start event
	lane   *lane
	exits  []exit
	timers []timer
	notes  []string

	isPerItem bool // whether the state waits for one request for each item of a list
}

// drawing holds the state of one call to [Draw]. Transitions that the procedure declares once for many states, such as
// a withdrawal, are kept in the field "everywhere".
type drawing struct {
	m          *procedure.Machine
	lang       i18n.Lang
	everywhere []procedure.TransitionDef
	columns    []*column
	lanes      []*lane
	nodes      []*node
	flows      []*flow
	width      int
}

// Draw returns a procedure's diagram as a BPMN 2.0 XML document, with its texts in the given language. The machine m
// must have been compiled from the definition d. The same arguments always give the same document.
func Draw(m *procedure.Machine, d *procedure.Definition, lang i18n.Lang) string {
	g := &drawing{m: m, lang: lang, everywhere: d.Everywhere}
	g.addColumns()
	g.addLanes()
	g.place()
	return g.xml()
}

// addColumns fills g.columns from left to right: first the start event, and then one column for each state that is not
// final. The order makes every arrow point to the right, unless the arrow closes a cycle.
//
// A depth-first search from the start finds every state, because the procedure compiler rejects unreachable states.
func (g *drawing) addColumns() {
	seen := map[*procedure.State]bool{}

	// visit returns c, followed by the columns of the unseen states that can be reached from it.
	var visit func(c *column) []*column
	visit = func(c *column) []*column {
		var ways [][]*column
		// Follow the forward transitions first, so that they determine the order. Then follow those that send the case
		// back.
		for _, back := range []bool{false, true} {
			for _, e := range c.allExits() {
				if e.back == back && !e.to.Final() && !seen[e.to] {
					seen[e.to] = true
					ways = append(ways, visit(g.columnOf(e.to)))
				}
			}
		}
		slices.Reverse(ways) // a later path may lead into an earlier path, so it must stand further left
		return append([]*column{c}, slices.Concat(ways...)...)
	}

	g.columns = visit(&column{exits: g.exitsOf(g.m.Open)})
}

// addLanes creates a BPMN lane for each role that has a column, and assigns each column to its lane. The lanes are
// ordered by their first column.
func (g *drawing) addLanes() {
	for _, c := range g.columns {
		role := g.roleOf(c)
		i := slices.IndexFunc(g.lanes, func(l *lane) bool { return l.role == role })
		if i < 0 {
			i = len(g.lanes)
			g.lanes = append(g.lanes, &lane{role: role})
		}
		c.lane = g.lanes[i]
	}
}

// roleOf returns the role in whose lane the column is drawn.
func (g *drawing) roleOf(c *column) string {
	if c.state != nil {
		return c.state.Owner
	}

	// Put the start event in the lane of the first role that may open a case. The applicant and the parent case may
	// also open cases, but have no lane.
	for _, by := range g.m.Open.By {
		if g.m.Role(by) != nil {
			return by
		}
	}
	if len(g.columns) > 1 {
		return g.columns[1].state.Owner
	}
	return g.m.Roles[0].Name
}

func (c *column) allExits() []exit {
	all := slices.Clone(c.exits)
	for _, t := range c.timers {
		all = append(all, t.exits...)
	}
	return all
}

func (g *drawing) tr(msg i18n.Msg, args ...any) string {
	return i18n.T(msg, args...).In(g.lang)
}

// columnOf builds the diagram's column for a state. Each transition of the state becomes arrows, a boundary timer
// event, or a line in the task's documentation.
func (g *drawing) columnOf(s *procedure.State) *column {
	c := &column{state: s, notes: []string{s.Duty.In(g.lang), g.tr("Limit: %s", s.Within.Text())}}
	for _, child := range s.WrittenOpens() {
		note := g.tr("Opens a child case: %s", child.Procedure)
		if child.IsOpinion() { // the child's procedure has a generated name, which would tell the reader nothing
			note = g.tr("Asks for the opinion of “%s” within %s", g.m.OfficeTitle(child.At), child.Within.Text())
		}
		if child.IsSteps() { // the child case only asks another office to do this step
			note = g.tr("At the office “%s”", s.Agency)
		}
		if child.ForEach != "" {
			note = i18n.Capitalise(child.Describe(g.m).In(g.lang))
			c.isPerItem = s.WaitsFor == procedure.WaitsForChild
		}
		c.notes = append(c.notes, note)
	}
	for _, transition := range s.Transitions {
		exits := g.exitsOf(transition)
		isEverywhere := slices.ContainsFunc(g.everywhere, func(d procedure.TransitionDef) bool {
			return d.Event == transition.Event
		})
		switch {
		case transition.Repeats():
			c.notes = append(c.notes, g.tr("%s: %s", transition.Title, transition.After.Text()))
		// Write a note instead of an arrow if the transition stays in the state. Do the same if it only ends the case
		// and is shared by many states, such as a withdrawal, because its arrow would be repeated at nearly every task.
		case len(exits) == 0, isEverywhere && !slices.ContainsFunc(exits, func(e exit) bool { return !e.to.Final() }):
			c.notes = append(c.notes, g.tr("Also possible: %s", transition.Title))
		// Only a transition that is triggered by time is a boundary timer event. Other automatic transitions, such as
		// after the end of a child case, are plain arrows.
		case transition.Automatic() && slices.Contains(timeTriggers, transition.After.Kind):
			c.timers = append(c.timers, timer{transition.After.Text().In(g.lang), exits})
		default:
			c.exits = append(c.exits, exits...)
		}
	}
	return c
}

var timeTriggers = []procedure.TriggerKind{procedure.TriggerLimit, procedure.TriggerExpiry, procedure.TriggerExpiryOf}

func (g *drawing) exitsOf(transition *procedure.Transition) (exits []exit) {
	for _, b := range transition.Branches {
		if b.To == "" {
			continue
		}
		label := transition.Title.In(g.lang)
		for _, guard := range []*procedure.Guard{transition.When, b.When} {
			if guard != nil {
				label += " [" + guard.Text().In(g.lang) + "]"
			}
		}
		exits = append(exits, exit{label, g.m.State(b.To), b.SendsBack})
	}
	return exits
}

func escape(s string) string {
	var b strings.Builder
	_ = xml.EscapeText(&b, []byte(s)) // writing to a Builder cannot fail
	return b.String()
}

// xmlLines collects the lines of an XML document.
type xmlLines struct{ strings.Builder }

func (x *xmlLines) line(format string, args ...any) { fmt.Fprintf(x, format+"\n", args...) }

// xml returns the complete BPMN document: the process, followed by its layout.
func (g *drawing) xml() string {
	var out xmlLines
	out.line(xml.Header+`<definitions xmlns="http://www.omg.org/spec/BPMN/20100524/MODEL" xmlns:bpmndi="http://www.omg.org/spec/BPMN/20100524/DI"`+
		` xmlns:dc="http://www.omg.org/spec/DD/20100524/DC" xmlns:di="http://www.omg.org/spec/DD/20100524/DI"`+
		` id="definitions" targetNamespace="urn:motcua:%s:%d" exporter="motcua">`, g.m.Name, g.m.Version)
	g.writeProcess(&out)
	g.writeDiagram(&out)
	out.line(`</definitions>`)
	return out.String()
}

// writeProcess writes the part of the BPMN document that describes the process: the pool, the lanes, the nodes and the
// sequence flows. The coordinates are written separately, by writeDiagram.
func (g *drawing) writeProcess(out *xmlLines) {
	title := escape(g.m.Title.In(g.lang))
	out.line(`  <collaboration id="collaboration"><participant id="pool" name="%s" processRef="process"/></collaboration>`, title)
	out.line(`  <process id="process" name="%s" isExecutable="false">`, title)
	for _, timer := range g.m.Timers {
		out.line(`    <documentation>%s: %s</documentation>`,
			escape(timer.Title.In(g.lang)), escape(timer.Within.Text().In(g.lang)))
	}

	g.writeLanes(out)
	for _, n := range g.nodes {
		n.write(out)
	}
	for _, f := range g.flows {
		out.line(`    <sequenceFlow id="%s" name="%s" sourceRef="%s" targetRef="%s"/>`, f.id, escape(f.name), f.from.id, f.to.id)
	}
	out.line(`  </process>`)
}

func (g *drawing) writeLanes(out *xmlLines) {
	out.line(`    <laneSet id="lanes">`)
	for _, l := range g.lanes {
		title := cmp.Or(g.m.Role(l.role).Title.In(g.lang), l.role)
		out.line(`      <lane id="%s" name="%s">`, laneID(l.role), escape(title))
		for _, n := range g.nodes {
			if n.lane == l {
				out.line(`        <flowNodeRef>%s</flowNodeRef>`, n.id)
			}
		}
		out.line(`      </lane>`)
	}
	out.line(`    </laneSet>`)
}

// write writes the node's XML element in the BPMN process. A timer's node is written as a boundary event that is
// attached to its task.
func (n *node) write(out *xmlLines) {
	isTimer := n.on != nil
	attached := ""
	if isTimer {
		attached = ` attachedToRef="` + n.on.id + `"`
	}
	out.line(`    <%s id="%s" name="%s"%s>`, n.kind, n.id, escape(n.name), attached)

	if len(n.notes) > 0 {
		out.line(`      <documentation>%s</documentation>`, escape(strings.Join(n.notes, "\n")))
	}
	for _, id := range n.incoming {
		out.line(`      <incoming>%s</incoming>`, id)
	}
	for _, id := range n.outgoing {
		out.line(`      <outgoing>%s</outgoing>`, id)
	}
	if isTimer {
		out.line(`      <timerEventDefinition/>`)
	}
	if n.isMultiInstance {
		out.line(`      <multiInstanceLoopCharacteristics/>`)
	}
	out.line(`    </%s>`, n.kind)
}

// writeDiagram writes the layout part of the BPMN document: the bounds of every shape, and the waypoints of every
// arrow.
func (g *drawing) writeDiagram(out *xmlLines) {
	out.line(`  <bpmndi:BPMNDiagram id="diagram"><bpmndi:BPMNPlane id="plane" bpmnElement="collaboration">`)
	shape := func(id, attrs string, at, label box) {
		out.line(`    <bpmndi:BPMNShape id="at_%s" bpmnElement="%[1]s"%s>%s%s</bpmndi:BPMNShape>`, id, attrs, at.xml(), label.labelXML())
	}

	last := g.lanes[len(g.lanes)-1]
	shape("pool", ` isHorizontal="true"`, box{0, 0, g.width, last.y + last.height}, box{})
	for _, l := range g.lanes {
		shape(laneID(l.role), ` isHorizontal="true"`, box{header, l.y, g.width - header, l.height}, box{})
	}
	for _, n := range g.nodes {
		attrs := ""
		if n.kind == "exclusiveGateway" { // without the attribute, a tool may draw an empty diamond instead of the X
			attrs = ` isMarkerVisible="true"`
		}
		shape(n.id, attrs, n.box, n.label)
	}

	for _, f := range g.flows {
		points := ""
		// Drop repeated points. They occur where a segment has zero length, as in a straight arrow to the next task.
		for _, p := range slices.Compact(f.points) {
			points += fmt.Sprintf(`<di:waypoint x="%d" y="%d"/>`, p.x, p.y)
		}
		out.line(`    <bpmndi:BPMNEdge id="at_%s" bpmnElement="%[1]s">%s%s</bpmndi:BPMNEdge>`, f.id, points, f.label.labelXML())
	}
	out.line(`  </bpmndi:BPMNPlane></bpmndi:BPMNDiagram>`)
}

func (b box) xml() string {
	return fmt.Sprintf(`<dc:Bounds x="%d" y="%d" width="%d" height="%d"/>`, b.x, b.y, b.w, b.h)
}

func (b box) labelXML() string {
	if b == (box{}) {
		return ""
	}
	return "<bpmndi:BPMNLabel>" + b.xml() + "</bpmndi:BPMNLabel>"
}

// laneID returns the XML id of a role's lane. It replaces the "@" in a role such as "head@tax", because an XML id
// cannot contain that character.
func laneID(role string) string { return "lane_" + strings.ReplaceAll(role, "@", ".") }
