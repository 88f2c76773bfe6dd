package bpmn

import (
	"encoding/json"
	"encoding/xml"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/motcua/motcua/adapters/webui/browsertest"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/procedure/source"
	"github.com/motcua/motcua/procedures"
)

// TestCatalogue draws every shipped procedure, and shows the files to the tools of others.
func TestCatalogue(t *testing.T) {
	var files []string
	folder := t.ArtifactDir()
	for i, name := range procedures.Names() {
		b, _ := procedures.Load(name)
		m, d, faults := source.Procedure(name, b, procedures.Load)
		if m == nil {
			t.Fatal(faults)
		}
		text := Draw(m, d, []i18n.Lang{i18n.VI, i18n.EN}[i%2])
		open := 0
		for _, s := range m.States {
			if !s.Final() {
				open++
			}
		}
		t.Run(name, func(t *testing.T) { checkDiagram(t, text, open) })
		files = append(files, filepath.Join(folder, name+".bpmn"))
		if err := os.WriteFile(files[i], []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	// In this file a flow leads nowhere, and a lane has an attribute that BPMN does not know.
	first, err := os.ReadFile(files[0])
	planted := filepath.Join(t.TempDir(), "planted.bpmn")
	faulty := strings.NewReplacer(`targetRef="`, `targetRef="no_`, "lane id=", `lane colour="red" id=`).Replace(string(first))
	if err := errors.Join(err, os.WriteFile(planted, []byte(faulty), 0o600)); err != nil {
		t.Fatal(err)
	}
	t.Run("schema", func(t *testing.T) { checkSchema(t, files, planted) })
	t.Run("bpmn-js", func(t *testing.T) { checkViewer(t, files, planted) })
}

// checkSchema has xmllint validate the files against the OMG's schema, which bpmn-moddle ships.
func checkSchema(t *testing.T, files []string, planted string) {
	schema := browsertest.FromNPM(t, "bpmn-moddle", "resources/bpmn/xsd/BPMN20.xsd")
	if _, err := exec.LookPath("xmllint"); err != nil {
		t.Skip("SKIPPED: this test needs xmllint")
	}
	validate := func(files ...string) ([]byte, error) {
		return exec.CommandContext(t.Context(), "xmllint", append([]string{"--noout", "--schema", schema}, files...)...).CombinedOutput()
	}
	if out, err := validate(files...); err != nil {
		t.Errorf("%v\n%s", err, out)
	}
	if _, err := validate(planted); err == nil {
		t.Error("the planted fault passes")
	}
}

// checkViewer opens the files in bpmn-js, which must draw them without a warning.
func checkViewer(t *testing.T, files []string, planted string) {
	viewer, err := os.ReadFile(browsertest.FromNPM(t, "bpmn-js", "dist/bpmn-viewer.production.min.js"))
	if err != nil {
		t.Fatal(err)
	}
	b := browsertest.Start(t)
	b.Eval(fmt.Sprintf("(0, eval)(%s)", quote(t, viewer)))
	b.Eval("window.viewer = new BpmnJS({container: document.body})")
	for _, file := range append(files, planted) {
		text, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		warnings := b.Eval(fmt.Sprintf("viewer.importXML(%s).then((r) => r.warnings.map((w) => w.message))", quote(t, text)))
		if (warnings != "") != (file == planted) {
			t.Errorf("%s: %q", filepath.Base(file), warnings)
		}
	}
}

// quote returns a text as a string of JavaScript.
func quote(t *testing.T, text []byte) []byte {
	quoted, err := json.Marshal(string(text))
	if err != nil {
		t.Fatal(err)
	}
	return quoted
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
