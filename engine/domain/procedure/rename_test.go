package procedure

import (
	"strings"
	"testing"
)

func TestRenamedCopyEqualsProcedureWrittenWithNewNames(t *testing.T) {
	written := func(first, second string) *Machine {
		l := newLicence()
		l.check.Name, l.sign.Name, l.Open.To, l.pass.To = first, second, first, second
		l.legal.Starts, l.legal.PausedIn, l.legal.Stops = []string{first}, []string{second}, []string{second}
		l.sign.WaitsFor = WaitsForApplicant // a timer may pause only in a wait
		l.on(l.sign, "mark", "").When = "visits." + first + " == 1"
		l.branch(l.pass, BranchDef{When: "visits." + second + " == 0"})
		return l.machine()
	}
	original := written("check", "sign")
	renamed := original.WithStatesRenamed(strings.NewReplacer("check", "study", "sign", "seal").Replace)

	if got, want := string(renamed.Canonical()), string(written("study", "seal").Canonical()); got != want {
		t.Errorf("the copy is\n%s\nwant\n%s", got, want)
	}
	if renamed.State("check") != nil || original.State("study") != nil {
		t.Error("the copy and the original know each other's names")
	}
}
