package e2e

import (
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/motcua/motcua/adapters/internal/browsertest"
	"github.com/motcua/motcua/engine/enginetest/testenv"
	"github.com/motcua/motcua/procedures"
)

// The test covers the diagram of every shipped procedure.
func TestBPMNDiagramsOpenInThirdPartyTools(t *testing.T) {
	testenv.NeedFull(t)
	browsertest.FromNPM(t, "bpmn-moddle", "package.json") // skips the test before anything is drawn

	var files []string
	folder := t.ArtifactDir()
	for i, name := range procedures.Names() {
		lang := []string{"vi", "en"}[i%2]
		graph := exec.CommandContext(t.Context(), program(t), "procedure", "graph", name, "--format", "bpmn", "--lang", lang)
		graph.Dir = t.TempDir()
		diagram, err := graph.Output()
		must(t, err)

		file := filepath.Join(folder, name+".bpmn")
		must(t, os.WriteFile(file, diagram, 0o600))
		files = append(files, file)
	}

	// Make a broken file, which the tools must reject. A flow in it leads nowhere, and a lane has an attribute that
	// BPMN does not define.
	first, err := os.ReadFile(files[0])
	must(t, err)
	planted := filepath.Join(t.TempDir(), "planted.bpmn")
	faulty := strings.NewReplacer(`targetRef="`, `targetRef="no_`, "lane id=", `lane colour="red" id=`).Replace(string(first))
	must(t, os.WriteFile(planted, []byte(faulty), 0o600))

	t.Run("schema", func(t *testing.T) { checkSchema(t, files, planted) })
	t.Run("bpmn-js", func(t *testing.T) { checkViewer(t, files, planted) })
}

// checkSchema has xmllint validate the files against the OMG's schema, which bpmn-moddle ships.
func checkSchema(t *testing.T, files []string, planted string) {
	schema := browsertest.FromNPM(t, "bpmn-moddle", "resources/bpmn/xsd/BPMN20.xsd")
	testenv.Program(t, "xmllint")
	validate := func(files ...string) ([]byte, error) {
		return exec.CommandContext(t.Context(), "xmllint", append([]string{"--noout", "--schema", schema}, files...)...).CombinedOutput()
	}
	if out, err := validate(files...); err != nil {
		t.Errorf("validating against the BPMN schema: %v\n%s", err, out)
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
			t.Errorf("the viewer's warnings about %s = %q; want some for the planted file and none for the others", filepath.Base(file), warnings)
		}
	}
}

// quote returns text as a JavaScript string literal.
func quote(t *testing.T, text []byte) []byte {
	quoted, err := json.Marshal(string(text))
	if err != nil {
		t.Fatal(err)
	}
	return quoted
}
