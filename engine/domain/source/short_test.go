package source

import (
	"fmt"
	"path/filepath"
	"strings"
	"testing"
)

const shortFolder = "../../../procedures/testdata/short"

// Stores keep short files as they were written, so a change to a .long file here would change
// procedures that are in force. Never update one after a release; give the new template a new number.
func TestExpansionOfShortFormProceduresMatchesGoldenFiles(t *testing.T) {
	_, schema := readSchema(t, "procedure.schema.json")
	paths, _ := filepath.Glob(shortFolder + "/*.yaml")
	if len(paths) == 0 {
		t.Fatal("no short files")
	}
	for _, path := range paths {
		b := readFile(t, path)
		m, d, diags := Procedure(path, b, nil)
		if len(diags) > 0 {
			t.Fatalf("faults of %s:\n%s\nwant none", path, formatDiagnostics(diags))
		}
		golden(t, strings.TrimSuffix(path, ".yaml")+".long", fmt.Sprintf("# %v\n%s", m.RulesHash, Format(d)))
		for _, text := range [][]byte{b, Format(d)} {
			if err := validate(t, schema, path, text); err != nil {
				t.Error(err)
			}
		}
	}
}

func TestLongFormIsEquivalentToShortForm(t *testing.T) {
	files := shipped(t)
	paths, _ := filepath.Glob(shortFolder + "/*.yaml")
	for _, path := range paths {
		files[path] = readFile(t, path)
	}
	for name, b := range files {
		m, d, before := Procedure(name, b, lookupIn(files))
		again, _, after := Procedure(name, Format(d), lookupIn(files))
		if again == nil || again.RulesHash != m.RulesHash || again.TextsHash != m.TextsHash || len(after) != len(before) {
			t.Errorf("%s changed:\n%s%s", name, formatDiagnostics(after), Format(d))
		}
	}
}

// table returns a short file with a step of the officer for each limit.
func table(total string, limits ...string) string {
	text := "language: 1\nprocedure: p\nversion: 1\ntitle: P\nlegal: {basis: [X]}\nfollows: one-stop-3\nsteps:\n"
	for i, l := range limits {
		text += fmt.Sprintf("  s%d: {owner: officer, duty: D, within: %q, decides: %t}\n", i+1, l, i == 0)
	}
	return text + "within: " + total + "\n"
}

func TestShortFormStepTimeLimitsAreConvertedToWorkingHoursAtEightPerDay(t *testing.T) {
	for _, x := range []struct{ total, step, want string }{
		{"10 ngày làm việc", "07 ngày", "56 working hours"},
		{"10 ngày làm việc", "1,5 ngày", "12 working hours"},
		{"10 ngày làm việc", "7 days", "56 working hours"},
		{"24 giờ làm việc", "1 ngày", "8 working hours"},
		{"10 ngày", "07 ngày", "56 working hours"},
		{"10 ngày", "1,5 ngày", "12 working hours"},
		{"10 ngày", "1/4 ngày", "2 working hours"},
		{"10,5 ngày", "04 giờ", "4 working hours"},
		{"24 giờ", "04 giờ", "4 working hours"},
	} {
		m, _, diags := Procedure("p.yaml", []byte(table(x.total, x.step)), nil)
		if len(diags) > 0 {
			t.Fatalf("faults with total %q and step %q:\n%s\nwant none", x.total, x.step, formatDiagnostics(diags))
		}
		if got := m.State("s1").Within.Text().EN; got != x.want {
			t.Errorf("“%s” under “%s” is %s, want %s", x.step, x.total, got, x.want)
		}
	}
}

func TestPublishedStepTimesCompileEvenIfTheyExceedTotal(t *testing.T) {
	for _, x := range []struct {
		total string
		steps []string
		takes string // "" if the steps fit
	}{
		{"3 ngày làm việc", []string{"0,5 ngày", "2 ngày", "04 giờ"}, ""},
		{"3 ngày làm việc", []string{"0,5 ngày", "2 ngày", "1 ngày"}, "“3.5 working days”"},
		{"17 ngày", []string{"0,5 ngày", "0,25 ngày", "14,25 ngày", "2 ngày"}, ""},
		{"17 ngày", []string{"0,5 ngày", "0,5 ngày", "14,25 ngày", "2 ngày"}, "“17.25 days”"},
		{"2,5 ngày", []string{"0,5 ngày", "2 ngày"}, ""},
		{"3 ngày", []string{"3 ngày", "as s1", "as legal", "Không tính thời gian"}, ""},
		{"3 ngày", []string{"5 ngày"}, "“5 days”"},
	} {
		m, _, diags := Procedure("p.yaml", []byte(table(x.total, x.steps...)), nil)
		got := formatDiagnostics(diags)
		if m == nil || (x.takes == "") != (got == "") || !strings.Contains(got, x.takes) {
			t.Errorf("faults with total %q and steps %q = %q; want a machine and the text %q (no fault if that is empty)", x.total, x.steps, got, x.takes)
		}
	}
}

func TestShortFormDiagnosticsGiveLineAndColumnInOriginalFileNotInExpansion(t *testing.T) {
	good := string(readFile(t, shortFolder+"/plain.yaml"))
	for _, x := range []struct{ old, new, want string }{
		{"one-stop-3", "one-stop-4", "7:1 follows: C04"},
		{"within: 10 ngày làm việc\n", "", "1:1 within: C04"},
		{"within: 10 ngày làm việc", "within: 9 ngày làm việc", "8:1 within: C35"},
		{"within: 7 ngày", "within: 7 ngay", "12:29 steps.examine.within: C04"},
		{"within: 7 ngày", "within: as alot", "12:29 steps.examine.within: C04"},
		{"within: 7 ngày", "within: Giờ hành chính", "12:29 steps.examine.within: C07"},
		{"within: 7 ngày", "within: 0,5 ngày", "12:29 steps.examine.within: C04"},
		{"owner: clerk", "owner: clark", "15:11 steps.issue.owner: C03"},
		{"owner: clerk", "needs: stamp, owner: clerk", "15:11 steps.issue.needs.1: C03"},
		{"owner: clerk", "event: sign, owner: clerk", "15:11 steps.issue.event: C05"},
		{"owner: signer", "back_to: issue, owner: signer", "14:10 steps.sign.back_to: C04"},
		{"  issue:", "  done:", "15:3 steps.done: C10"},
		{"  issue:", "  collect:", "15:3 steps.collect: C10"},
		{"steps:", "needs: [form]\nsteps:", "9:9 needs.1: C03"},
		{"steps:", "states: {}\nsteps:", "9:1 states: C01"},
	} {
		_, _, diags := Procedure("p", []byte(strings.Replace(good, x.old, x.new, 1)), nil)
		if len(diags) == 0 || !strings.HasPrefix(diags[0].String(), "p:"+x.want) {
			t.Errorf("%s: want %s, got\n%s", x.new, x.want, formatDiagnostics(diags))
		}
	}
}
