package source

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/enginetest/testenv"
	"github.com/motcua/motcua/engine/i18n"
)

// hostile are patterns that are expensive to parse when they fill a file.
var hostile = []string{
	"[", "{", "- ", "? ", "a: ", "{a: ", "[a,", "[]", "{}", "-\n", "- a\n", "a: b\n", "&a ", "*a ", "!!str ", "<<: ",
	"'", "\"", "'a' ", "\"\\", "|\n", "a: |\n", "---\n", "...\n", "%a\n", "# x\n", "\t", ": ", ", ", "é", "x", "\u0301",
	"a:\n b:\n", "{a: b, c: [d, e]}\n", "\ufeff", "\u202e", "? a\n: b\n", "[a]: ", "{? ", "a: >\n b\n", "\n x",
}

func TestHostileFilesAreRefusedQuickly(t *testing.T) {
	testenv.NeedFull(t)
	const limit = 10 * time.Second // CPU time; the worst file needs about one second
	files := map[string]string{}
	for _, p := range hostile {
		files[fmt.Sprintf("%q filling 256 KB", p)] = strings.Repeat(p, maxBytes/len(p))
	}
	const head = "language: 1\nprocedure: x\nstates:\n"
	var states, transitions, roles, texts strings.Builder
	for i := range 4000 {
		fmt.Fprintf(&states, "  s%d: {owner: o%d, within: 5 days}\n", i, i)
		fmt.Fprintf(&transitions, "      m%d: {to: s%d, by: [r%d]}\n", i, i, i)
		fmt.Fprintf(&roles, "  r%d: x\n", i)
		fmt.Fprintf(&texts, "k%d: %s\n", i, "y")
	}
	files["4000 states"] = head + states.String()
	files["4000 moves"] = head + "  s1:\n    transitions:\n" + transitions.String()
	files["4000 moves everywhere"] = "everywhere:\n" + strings.ReplaceAll(transitions.String(), "      ", "  ") + head + "  s1: {owner: a}\n"
	files["4000 roles"] = "roles:\n" + roles.String()
	files["4000 unknown keys"] = texts.String()
	files["a key of 100 KB over many"] = "\"" + strings.Repeat("k", 100<<10) + "\":\n" + strings.Repeat("  - y\n", 10000)
	files["a guard of 200 KB"] = head + "  s1: {owner: a, transitions: {m: {when: \"" + strings.Repeat("1+", 100<<10) + "1\"}}}"
	files["20,000 brackets"] = "title: " + strings.Repeat("[", 20000)
	files["larger than 256 KB"] = strings.Repeat("a", maxBytes+1)
	for name, text := range files {
		t.Run(name, func(t *testing.T) {
			before := cpuTime(t)
			m, d, diags := Procedure("x.yaml", []byte(text), nil)
			district := diags
			if !strings.Contains(name, "filling") { // those fail before their keys are read
				district = District("x.yaml", []byte(text)).Diagnostics()
			}
			if spent := cpuTime(t) - before; spent > limit {
				t.Errorf("took %v", spent)
			}
			if m != nil || d == nil || diags.ErrorCount() == 0 || district.ErrorCount() == 0 {
				t.Errorf("machine %v, definition %v, %d and %d errors", m != nil, d != nil, diags.ErrorCount(), district.ErrorCount())
			}
			checkDiagnostics(t, text, diags)
			checkDiagnostics(t, text, district)
		})
	}
}

// checkDiagnostics checks that the diagnostics are in order, point inside the file and have known codes. Each must be
// one readable line of bounded length.
func checkDiagnostics(t *testing.T, text string, diags Diagnostics) {
	t.Helper()
	lines := 1 + strings.Count(text, "\n") + strings.Count(text, "\r")
	for i, f := range diags {
		if f.Line < 1 || f.Line > lines || f.Col < 1 || f.Col > len(text)+1 {
			t.Fatalf("%s is outside the file", f)
		}
		if i > 0 && (f.Line < diags[i-1].Line || f.Line == diags[i-1].Line && f.Col < diags[i-1].Col) {
			t.Fatalf("%s comes after %s", f, diags[i-1])
		}
		for _, l := range []i18n.Lang{i18n.VI, i18n.EN} {
			said := f.In(l)
			if f.Text().In(l) == "" || len(said) > 4000 || strings.IndexFunc(said, isInvisible) >= 0 || strings.Contains(said, "\n") {
				t.Fatalf("fault reads %q; want a message on one line, of at most 4000 bytes, with no invisible character", said)
			}
		}
	}
}

func FuzzProcedure(f *testing.F) {
	files := shipped(f)
	for _, b := range files {
		f.Add(b)
	}
	paths, lookup := brokenFiles(f)
	for _, p := range paths {
		f.Add(readFile(f, p))
	}
	f.Add(readFile(f, "../../../procedures/testdata/base.yaml"))
	f.Add(readFile(f, "../../enginetest/testdata/P30-reminders-repeat/renewal.yaml"))
	f.Add(readFile(f, "../../enginetest/testdata/P32-an-opinion-is-chased/permit.yaml"))
	f.Add(readFile(f, "../decider/testdata/procedure/objection.yaml"))
	f.Fuzz(func(t *testing.T, b []byte) {
		m, d, diags := Procedure("x.yaml", b, lookup)
		if d == nil || (m == nil) != (diags.ErrorCount() > 0) {
			t.Fatalf("machine %v, definition %v, faults %v", m != nil, d != nil, diags)
		}
		checkDiagnostics(t, string(b), diags)
		again, _, said := Procedure("x.yaml", b, lookup)
		if len(said) != len(diags) || m != nil && again.RulesHash != m.RulesHash {
			t.Fatalf("read twice, it says %v and %v", diags, said)
		}
	})
}

func FuzzDistrict(f *testing.F) {
	for _, pattern := range []string{"districts/*.yaml", "testdata/broken/district/*.yaml", "testdata/district.yaml"} {
		for _, b := range districtFiles(f, pattern) {
			f.Add(b)
		}
	}
	running := catalogue(f)
	f.Fuzz(func(t *testing.T, b []byte) {
		checkDiagnostics(t, string(b), District("x.yaml", b).Check(running, nil))
	})
}

func BenchmarkProcedure(b *testing.B) {
	files := shipped(b)
	text := files["house-construction-permit"]
	lookup := lookupIn(files)
	b.Run("parse", func(b *testing.B) {
		b.SetBytes(int64(len(text)))
		b.ReportAllocs()
		for b.Loop() {
			if _, _, diags := Parse("x.yaml", text); diags.ErrorCount() > 0 {
				b.Fatalf("faults of Parse = %v; want no error", diags)
			}
		}
	})
	b.Run("parse and compile", func(b *testing.B) {
		b.SetBytes(int64(len(text)))
		b.ReportAllocs()
		for b.Loop() {
			if m, _, diags := Procedure("x.yaml", text, lookup); m == nil {
				b.Fatalf("Procedure gave no machine: %v", diags)
			}
		}
	})
	b.Run("compile", func(b *testing.B) {
		d, _, _ := Parse("x.yaml", text)
		children := func(name string) *procedure.Definition {
			child, _, _ := Parse(name, files[name])
			return child
		}
		b.ReportAllocs()
		for b.Loop() {
			if m, diags := procedure.Compile(d, children); m == nil {
				b.Fatalf("Compile gave no machine: %v", diags)
			}
		}
	})
}
