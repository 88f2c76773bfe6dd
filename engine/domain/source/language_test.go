package source

import (
	"os"
	"regexp"
	"strings"
	"testing"
)

var yamlBlock = regexp.MustCompile("(?s)```yaml\n(.*?)```")

// Every example of the language reference must lint without an error or a warning. An example that is not a whole
// procedure holds keys of a state, and is inserted into the example of the long form.
func TestExamplesInLanguageReferenceHaveNoLintDiagnostics(t *testing.T) {
	blocks := yamlBlock.FindAllStringSubmatch(string(readFile(t, referencePath)), -1)
	if len(blocks) != 7 {
		t.Fatalf("%d examples in the reference, want 7", len(blocks))
	}
	for _, block := range blocks {
		text := block[1]
		if !strings.HasPrefix(text, "language: 1\n") {
			text = permitWith(t, text)
		}
		if m, _, diags := Procedure("example.yaml", []byte(text), lookupIn(shipped(t))); m == nil || len(diags) > 0 {
			t.Errorf("example:\n%s\nhas faults:\n%s\nwant a machine and no fault", text, formatDiagnostics(diags))
		}
	}
}

// permitWith returns the example of the long form with more keys in its first state. It adds the names and the wait
// that the example of an opinion needs.
func permitWith(t *testing.T, keys string) string {
	const state = "  check:\n"
	const consult = "  consult: {owner: office, duty: Wait, waits_for: child, within: 12 days, " +
		"transitions: {answered: {title: Answered, after: all children, to: sign}}}\n"
	indented := "    " + strings.ReplaceAll(strings.TrimSpace(keys), "\n", "\n    ") + "\n"
	return strings.NewReplacer(
		state, state+indented,
		"to: sign}", "to: consult}",
		"  sign:\n", consult+"  sign:\n",
		"    stops:", "    paused_in: [consult]\n    stops:",
		"roles: {", "roles: {fire_police: Fire police, roads: Roads, ",
		"documents: {", "documents: {application: Application, ",
		"needs: [form,", "needs: [application, form,",
	).Replace(example(t, "The long form"))
}

func TestTheCatalogueLintsClean(t *testing.T) {
	files := shipped(t)
	for name, b := range files {
		t.Run(name, func(t *testing.T) {
			m, d, diags := Procedure(name+".yaml", b, lookupIn(files))
			for _, x := range diags {
				if x.Warning {
					t.Log(x)
				} else {
					t.Errorf("Procedure reported %v; want warnings at most", x)
				}
			}
			if m == nil || d.Name != name {
				t.Errorf("machine %v, named %q", m != nil, d.Name)
			}
		})
	}
}

// lookupIn returns a lookup of procedures among files.
func lookupIn(files map[string][]byte) func(string) ([]byte, error) {
	return func(name string) ([]byte, error) {
		if b, ok := files[name]; ok {
			return b, nil
		}
		return nil, os.ErrNotExist
	}
}
