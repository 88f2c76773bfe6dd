// Package bpmn draws a procedure as a BPMN 2.0 diagram, for people who work in BPMN tools.
//
// A role is a lane, an open state a user task, a choice of moves an exclusive gateway, and a move
// after some time a boundary timer. BPMN has no working time and no timers that span tasks, so the
// process is not executable. Limits, timers, child cases, moves that stay in a state and
// those that can end a case everywhere are in the documentation of their elements.
package bpmn

import (
	"cmp"
	"encoding/xml"
	"fmt"
	"slices"
	"strings"

	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/procedure"
)

// exit is a branch of a move that leads to a state.
type exit struct {
	label string
	to    *procedure.State
	back  bool
}

// timer is a move that time makes, with its branches.
type timer struct {
	label string
	exits []exit
}

// column is the opening or an open state, with the ways out of it.
type column struct {
	state  *procedure.State // nil for the opening
	lane   *lane
	exits  []exit
	timers []timer
	notes  []string
}

// drawing is a diagram being made.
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

// Draw returns the XML of a compiled procedure and its definition. The same arguments always give
// the same text.
func Draw(m *procedure.Machine, d *procedure.Definition, lang i18n.Lang) string {
	g := &drawing{m: m, lang: lang, everywhere: d.Everywhere}
	g.addColumns()
	g.addLanes()
	g.place()
	return g.xml()
}

// addColumns makes a column for the opening and for each state that is not final. It finds them by following the moves
// from the opening, since Compile rejects an unreachable state. A move leads to the right unless it closes a circle.
func (g *drawing) addColumns() {
	seen := map[*procedure.State]bool{}

	// visit returns c, followed by the columns of the unseen states that can be reached from it.
	var visit func(c *column) []*column
	visit = func(c *column) []*column {
		var ways [][]*column
		// Moves that send the case back are followed last, so that the forward moves set the order of the states that
		// both kinds lead to.
		for _, back := range []bool{false, true} {
			for _, e := range c.allExits() {
				if e.back == back && !e.to.Final() && !seen[e.to] {
					seen[e.to] = true
					ways = append(ways, visit(g.columnOf(e.to)))
				}
			}
		}
		slices.Reverse(ways) // a later way may join an earlier one, but not the other way round
		return append([]*column{c}, slices.Concat(ways...)...)
	}

	g.columns = visit(&column{exits: g.exitsOf(g.m.Open)})
}

// addLanes puts each column into the lane of its role. Lanes stand in the order in which their roles first appear.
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

// roleOf returns the role in whose lane a column stands.
func (g *drawing) roleOf(c *column) string {
	if c.state != nil {
		return c.state.Owner
	}

	// The opening goes to the first role that may open a case. The applicant and the parent case have no lane.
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

// columnOf sorts the moves of a state into exits, timers and notes.
func (g *drawing) columnOf(s *procedure.State) *column {
	c := &column{state: s, notes: []string{s.Duty.In(g.lang), g.tr("Limit: %s", s.Within.Text())}}
	for _, child := range s.Opens {
		note := g.tr("Opens a child case: %s", child.Procedure)
		if child.IsOpinion() { // its procedure has only a generated name, which would tell the reader nothing
			note = g.tr("Asks for the opinion of «%s» within %s", g.m.OfficeTitle(child.At), child.Within.Text())
		}
		if child.IsSteps() { // the child is only the request by which another office does this step
			note = g.tr("At the office «%s»", s.Agency)
		}
		c.notes = append(c.notes, note)
	}
	for _, transition := range s.Transitions {
		exits := g.exitsOf(transition)
		isEverywhere := slices.ContainsFunc(g.everywhere, func(d procedure.TransitionDef) bool { return d.Event == transition.Event })
		switch {
		// A move that leads to no state has no arrow. Neither has one that only ends the case and whose event is
		// declared under "everywhere", because its arrow would be repeated at nearly every task.
		case len(exits) == 0, isEverywhere && !slices.ContainsFunc(exits, func(e exit) bool { return !e.to.Final() }):
			c.notes = append(c.notes, g.tr("Also possible: %s", transition.Title))
		// A move that the passing of time makes is a boundary timer in BPMN. Other automatic moves, such as one that
		// follows the end of a child case, are plain arrows.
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
	_ = xml.EscapeText(&b, []byte(s)) // a Builder does not fail
	return b.String()
}

// xmlLines collects the lines of an XML document.
type xmlLines struct{ strings.Builder }

func (x *xmlLines) line(format string, args ...any) { fmt.Fprintf(x, format+"\n", args...) }

// xml writes the process, and then where each of its elements stands.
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

// writeProcess writes the pool and its process: the lanes, the nodes and the flows between them.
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

// write writes the node as an element of the process. A timer is attached to the task on whose edge it sits.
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
	out.line(`    </%s>`, n.kind)
}

// writeDiagram writes where each element of the process stands.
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
		// A route repeats a point where a bend has no length, as on the level way to the next task in the same lane.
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

// laneID returns the id of a role's lane. An id in XML cannot hold the @ of rank@body.
func laneID(role string) string { return "lane_" + strings.ReplaceAll(role, "@", ".") }
