package main

import (
	"encoding/json"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/motcua/motcua/engine/enginetest/testenv"
)

const brokenFolder = "../../procedures/testdata/broken/"

func TestProcedureLintPrintsDiagnosticsAndSetsExitStatus(t *testing.T) {
	base := "../../procedures/testdata/base.yaml"
	faulty, warned := brokenFolder+"c03-several.yaml", brokenFolder+"c36-unused.yaml"
	for _, c := range []struct {
		name   string
		args   []string
		status int
		out    []string // in the lines of standard output
		errw   string
	}{
		{"a clean file", []string{base}, 0, []string{"1 tệp, 0 lỗi, 0 cảnh báo"}, ""},
		{"in English", []string{base, "--lang", "en"}, 0, []string{"1 file, 0 errors, 0 warnings"}, ""},
		{
			"a faulty file says all its faults",
			[]string{faulty},
			2,
			[]string{":19:5 timers.legal.stops: C03 không có", ":28:42 ", ":39:5 ", "1 tệp, 3 lỗi, 0 cảnh báo"},
			"",
		},
		{"warnings only", []string{warned, "--lang=en"}, 0, []string{"C36 this item is declared, but nothing in the procedure uses it", "1 file, 0 errors, 2 warnings"}, ""},
		{"warnings only, strictly", []string{warned, "--strict"}, 1, []string{"C36"}, ""},
		{"several files", []string{warned, faulty, base}, 2, []string{"C40", "3 tệp, 5 lỗi, 2 cảnh báo"}, ""},
		{"a file that is missing", []string{base, "none.yaml"}, 2, []string{"2 tệp, 1 lỗi"}, "none.yaml"},
		{"a folder", []string{brokenFolder}, 2, []string{"c03-several.yaml:19:5 ", "c36-unused.yaml"}, ""},
		{"no file", nil, 2, nil, "Cách dùng: motcua procedure lint"},
	} {
		t.Run(c.name, func(t *testing.T) {
			if slices.Contains(c.args, brokenFolder) {
				testenv.NeedFull(t)
			}
			status, out, errw := run("", append([]string{"procedure", "lint"}, c.args...)...)
			if status != c.status || !strings.Contains(errw, c.errw) || c.errw == "" && errw != "" {
				t.Errorf("status %d, standard error %q", status, errw)
			}
			for _, want := range c.out {
				if !strings.Contains(out, want) {
					t.Errorf("%q is not in %q", want, out)
				}
			}
		})
	}
}

func TestProcedureLintJSONIsOneDocument(t *testing.T) {
	status, out, errw := run("", "procedure", "lint", "--json",
		brokenFolder+"c03-state.yaml", "none.yaml", "../../procedures/catalogue/house-construction-permit.yaml")
	var got struct {
		OK               bool
		Errors, Warnings int
		Files            []struct {
			File, Procedure string
			RulesHash       string `json:"rules_hash"`
			OK              bool
			Diagnostics     []struct {
				Line, Col  int
				Path, Code string
				Warning    bool
				Text       struct{ VI, EN string }
			}
		}
	}
	d := json.NewDecoder(strings.NewReader(out))
	if err := d.Decode(&got); err != nil || d.More() {
		t.Fatalf("%v in %q", err, out)
	}
	if status != 2 || got.OK || got.Errors != 2 || got.Warnings != 1 || len(got.Files) != 3 || !strings.Contains(errw, "none.yaml") {
		t.Fatalf("status %d, %+v", status, got)
	}
	f := got.Files[0].Diagnostics[0]
	if f.Line != 28 || f.Col != 42 || f.Path != "states.check.transitions.submit.to" || f.Code != "C03" || f.Warning || f.Text.VI == "" || f.Text.EN == "" {
		t.Errorf("first fault = %+v; want the error C03 at 28:42, states.check.transitions.submit.to, in both languages", f)
	}
	if last := got.Files[2]; !last.OK || last.Procedure != "house-construction-permit" || len(last.RulesHash) != 64 || !last.Diagnostics[0].Warning {
		t.Errorf("last file = %+v, want house-construction-permit, OK, with a hash and a warning", last)
	}
}

func TestProcedureLintPrefersChildProcedureInSameFolderOverBuiltInOne(t *testing.T) {
	file := brokenFolder + "c31-no-join.yaml" // its child ships
	if _, out, _ := run("", "procedure", "lint", file); strings.Contains(out, "C34") {
		t.Errorf("the shipped child was not found: %s", out)
	}
	folder := t.TempDir()
	b, err := os.ReadFile(file)
	must(t, err)
	for name, text := range map[string]string{"parent.yaml": string(b), "task-opinion.yaml": "language: 1\n"} {
		must(t, os.WriteFile(filepath.Join(folder, name), []byte(text), 0o600))
	}
	if _, out, _ := run("", "procedure", "lint", filepath.Join(folder, "parent.yaml")); !strings.Contains(out, "C34") {
		t.Errorf("the child beside the file was not read: %s", out)
	}
}

func TestProcedureShowPrintsStatesTimersAndTransitions(t *testing.T) {
	status, out, errw := run("", "procedure", "show", "certified-copy", "--lang", "en")
	if status != 0 || errw != "" {
		t.Fatalf("status %d, %s", status, errw)
	}
	for _, want := range []string{
		"Certification of copies from the original\n", "certified-copy, version 5, code 2.000815", "UNVERIFIED: ",
		"legal  Time limit for certification: same day, cut-off 15:00\n", "Assignee: Certifying signatory", "Waits for: the applicant",
		"- sign  Sign → stamp (by: the assignee; not by the person who did: “Submit for signature”)",
		"- uncollected  Never collected → lapsed (automatically on expiry)",
		"done  Done [final: done]",
	} {
		if !strings.Contains(out, want) {
			t.Errorf("%q is not in\n%s", want, out)
		}
	}
	if _, vi, _ := run("", "procedure", "show", "certified-copy"); !strings.HasPrefix(vi, "Chứng thực bản sao từ bản chính\n") {
		t.Errorf("in Vietnamese it begins %q", vi[:80])
	}
	byFile := "../../procedures/catalogue/certified-copy.yaml"
	_, named, _ := run("", "procedure", "show", "certified-copy", "--json")
	_, filed, _ := run("", "procedure", "show", byFile, "--json")
	if named != filed {
		t.Error("by file and by name it shows differently")
	}
	var got struct {
		Procedure string
		RulesHash string `json:"rules_hash"`
		TextsHash string `json:"texts_hash"`
		Version   int
		Timers    []struct{ Name string } `json:"timers"`
		States    []struct {
			Name, Owner, Outcome string
			Duty, Budget         *struct{ VI, EN string }
			Transitions          []struct {
				Event    string
				By       []string
				Branches []struct{ To string }
			}
		}
	}
	must(t, json.Unmarshal([]byte(named), &got))
	if len(got.RulesHash) != 64 || len(got.TextsHash) != 64 || got.Procedure != "certified-copy" || got.Version != 5 || got.Timers[0].Name != "legal" {
		t.Errorf("procedure show = %+v; want certified-copy version 5, with both hashes and the legal timer first", got)
	}
	for _, s := range got.States {
		open := s.Owner != "" && s.Duty != nil && s.Budget != nil && len(s.Transitions) > 0 && s.Transitions[0].Branches != nil
		if open == (s.Outcome != "") {
			t.Errorf("state = %+v; want either an outcome, or an owner, duty, allowance and moves", s)
		}
	}
}

func TestProcedureShowAndGraphRejectUnknownOrInvalidProcedure(t *testing.T) {
	for _, c := range []struct{ arg, says string }{
		{"certified-copi", `không có thủ tục "certified-copi"`},
		{"none.yaml", `không đọc được tệp "none.yaml"`},
		{brokenFolder + "c03-several.yaml", "c03-several.yaml:39:5 states.sign.owner: C03"},
	} {
		for _, verb := range []string{"show", "graph"} {
			status, out, errw := run("", "procedure", verb, c.arg)
			if status != 2 || out != "" || !strings.Contains(errw, c.says) {
				t.Errorf("%s %s: status %d, %q, %q", verb, c.arg, status, out, errw)
			}
		}
	}
}

func TestProcedureGraphRendersEachSupportedFormat(t *testing.T) {
	for format, want := range map[string]string{"mermaid": "stateDiagram", "dot": "digraph", "bpmn": "<laneSet", "svg": "data-step="} {
		status, out, _ := run("", "procedure", "graph", "certified-copy", "--format", format)
		if status != 0 || !strings.Contains(out, want) || !strings.Contains(out, "Trình ký") {
			t.Errorf("%s: status %d\n%s", format, status, out)
		}
	}
	if status, _, errw := run("", "procedure", "graph", "certified-copy", "--format", "png"); status != 2 || !strings.Contains(errw, "png") {
		t.Errorf("status %d, %s", status, errw)
	}
}

func TestProcedureNewCommandWritesSkeletonThatPassesLintAndNeverOverwritesFile(t *testing.T) {
	for _, lang := range []string{"vi", "en"} {
		t.Chdir(t.TempDir())
		if status, out, errw := run("", "procedure", "new", "cap-phep-thu", "--lang", lang); status != 0 || !strings.Contains(out, "cap-phep-thu.yaml") {
			t.Fatalf("status %d, %s", status, errw)
		}
		if status, out, _ := run("", "procedure", "lint", "--strict", "cap-phep-thu.yaml"); status != 0 {
			t.Errorf("%s: the skeleton does not lint clean:\n%s", lang, out)
		}
		before, err := os.ReadFile("cap-phep-thu.yaml")
		if err != nil || !strings.Contains(string(before), "\nprocedure: cap-phep-thu\n") {
			t.Fatalf("the new file = %q, %v; want the procedure cap-phep-thu", before, err)
		}
		must(t, os.WriteFile("cap-phep-thu.yaml", []byte("mine"), 0o600))
		if status, _, errw := run("", "procedure", "new", "cap-phep-thu", "--lang", lang); status != 2 || errw == "" {
			t.Errorf("status %d, %q", status, errw)
		}
		if after, _ := os.ReadFile("cap-phep-thu.yaml"); string(after) != "mine" {
			t.Error("overwritten")
		}
	}
	for _, name := range []string{"", "Thủ tục", "a/b", "../x", "a_b", "-a", strings.Repeat("a", 65)} {
		if status, _, _ := run("", "procedure", "new", "--", name); status != 2 {
			t.Errorf("%q: status %d", name, status)
		}
	}
}
