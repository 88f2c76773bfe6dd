package bpmn

import (
	"encoding/xml"
	"testing"

	"github.com/motcua/motcua/engine/domain/source"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/procedures"
)

// Package adapters/internal/e2e also checks these diagrams with third-party tools.
func TestDiagramOfEveryShippedProcedureHasValidGeometry(t *testing.T) {
	for i, name := range procedures.Names() {
		b, _ := procedures.Load(name)
		m, d, diags := source.Procedure(name, b, procedures.Load)
		if m == nil {
			t.Fatalf("%s does not compile: %v", name, diags)
		}
		text := Draw(m, d, []i18n.Lang{i18n.VI, i18n.EN}[i%2])
		open := 0
		for _, s := range m.States {
			if !s.Final() {
				open++
			}
		}
		t.Run(name, func(t *testing.T) { checkDiagram(t, text, open) })
	}
}

type bounds struct {
	X int `xml:"x,attr"`
	Y int `xml:"y,attr"`
	W int `xml:"width,attr"`
	H int `xml:"height,attr"`
}

// checkDiagram checks that every task can be reached, that each node lies in its lane, and that
// no line crosses a node.
func checkDiagram(t *testing.T, text string, tasks int) {
	var doc struct {
		Lanes []struct {
			ID    string   `xml:"id,attr"`
			Nodes []string `xml:"flowNodeRef"`
		} `xml:"process>laneSet>lane"`
		Tasks []struct {
			Incoming []string `xml:"incoming"`
		} `xml:"process>userTask"`
		Shapes []struct {
			Of     string `xml:"bpmnElement,attr"`
			Bounds bounds
		} `xml:"BPMNDiagram>BPMNPlane>BPMNShape"`
		Edges []struct {
			Of     string   `xml:"bpmnElement,attr"`
			Points []bounds `xml:"waypoint"`
		} `xml:"BPMNDiagram>BPMNPlane>BPMNEdge"`
	}
	if err := xml.Unmarshal([]byte(text), &doc); err != nil || len(doc.Tasks) != tasks || len(doc.Edges) < tasks {
		t.Fatalf("%d tasks for %d open states, %d edges: %v", len(doc.Tasks), tasks, len(doc.Edges), err)
	}
	for i, task := range doc.Tasks {
		if len(task.Incoming) == 0 {
			t.Errorf("nothing leads to task %d", i)
		}
	}
	at := map[string]bounds{}
	for _, s := range doc.Shapes {
		at[s.Of] = s.Bounds
	}
	for _, lane := range doc.Lanes {
		for _, id := range lane.Nodes {
			n, l := at[id], at[lane.ID]
			if n.X < l.X || n.Y < l.Y || n.X+n.W > l.X+l.W || n.Y+n.H > l.Y+l.H {
				t.Errorf("%s is outside %s", id, lane.ID)
			}
			for _, e := range doc.Edges {
				for i, q := range e.Points[1:] {
					p := e.Points[i]
					if max(p.X, q.X) > n.X && min(p.X, q.X) < n.X+n.W && max(p.Y, q.Y) > n.Y && min(p.Y, q.Y) < n.Y+n.H {
						t.Errorf("%s crosses %s", e.Of, id)
					}
				}
			}
		}
	}
}
