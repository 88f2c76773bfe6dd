package source_test

import (
	"flag"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/domain/source"
	"github.com/motcua/motcua/engine/enginetest/testenv"
	"github.com/motcua/motcua/engine/i18n"
)

func read(t *testing.T, name string, change func(string) string) *procedure.Machine {
	t.Helper()
	lookup := func(name string) ([]byte, error) {
		return os.ReadFile(filepath.Join("testdata", "diagram", name+".yaml"))
	}
	b, err := lookup(name)
	if err != nil {
		t.Fatal(err)
	}
	m, _, diags := source.Procedure(name+".yaml", []byte(change(string(b))), lookup)
	if m == nil {
		t.Fatalf("Procedure(%s) gave no machine: %v", name, diags)
	}
	return m
}

func same(s string) string { return s }

func TestDiagramsMatchGoldenFiles(t *testing.T) {
	m := read(t, "house-construction-permit", same)
	for name, got := range map[string]string{
		"permit.vi.mmd": m.Mermaid(i18n.VI),
		"permit.en.mmd": m.Mermaid(i18n.EN),
		"permit.vi.dot": m.DOT(i18n.VI),
		"permit.en.dot": m.DOT(i18n.EN),
	} {
		t.Run(name, func(t *testing.T) {
			path := filepath.Join("testdata", "diagram", name)
			if flag.Lookup("update").Value.String() == "true" { // declared in broken_test.go
				if err := os.WriteFile(path, []byte(got), 0o644); err != nil {
					t.Fatal(err)
				}
			}
			want, err := os.ReadFile(path)
			if err != nil {
				t.Fatal(err)
			}
			if diff := cmp.Diff(string(want), got); diff != "" {
				t.Errorf("(-want +got):\n%s", diff)
			}
		})
	}
}

func TestDiagramIsUnchangedWhenStatesAreReorderedInProcedureFile(t *testing.T) {
	m := read(t, "house-construction-permit", same)
	other := read(t, "house-construction-permit", func(s string) string {
		line := regexp.MustCompile(`(?m)^  refused: .*\n`).FindString(s)
		return strings.Replace(s, line, "", 1) + line
	})
	if m.DOT(i18n.VI) != other.DOT(i18n.VI) || m.Mermaid(i18n.VI) != other.Mermaid(i18n.VI) {
		t.Error("the drawing differs")
	}
}

// Titles may contain characters that Mermaid or DOT would read as syntax.
func TestDiagramEscapesTitles(t *testing.T) {
	m := read(t, "house-construction-permit", func(s string) string {
		return strings.ReplaceAll(s, "Dự thảo kết quả, trình ký |", `Dự \"thảo\"; <b> #1: \\n a\\ |`)
	})
	odd := m.Mermaid(i18n.VI)
	if want := `state "Dự #quot;thảo#quot;#59; #lt;b#gt; #35;1#58; \n a\<br/>`; !strings.Contains(odd, want) {
		t.Errorf("Mermaid has no %s:\n%s", want, odd)
	}
	if want := `label="Dự \"thảo\"; <b> #1: \\n a\\\n`; !strings.Contains(m.DOT(i18n.VI), want) {
		t.Errorf("DOT has no %s:\n%s", want, m.DOT(i18n.VI))
	}
}

// Graphviz can read every state and arrow of a diagram.
func TestGraphvizReadsDiagram(t *testing.T) {
	dot := testenv.Program(t, "dot")
	text := read(t, "house-construction-permit", same).DOT(i18n.VI)
	c := exec.Command(dot, "-Tplain")
	c.Stdin = strings.NewReader(text)
	out, err := c.CombinedOutput()
	if err != nil {
		t.Fatalf("dot -Tplain: %v\n%s", err, out)
	}
	count := func(s, start string) int {
		n := 0
		for line := range strings.Lines(s) {
			if strings.HasPrefix(line, start) {
				n++
			}
		}
		return n
	}
	if n := count(string(out), "node "); n != 12 { // eleven states and the beginning
		t.Errorf("%d nodes", n)
	}
	if got, want := count(string(out), "edge "), strings.Count(text, " -> "); got != want {
		t.Errorf("%d edges, want %d", got, want)
	}
}
