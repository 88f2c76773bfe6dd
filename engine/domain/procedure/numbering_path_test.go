package procedure

import (
	"strings"
	"testing"
)

// See [licence] for the procedure that these tests change.

func TestEveryOpenStateIsInExactlyOnePath(t *testing.T) {
	// observe lists the numbered steps of each path, and after an arrow the state that follows them. The main path has
	// the steps 1, 2 and so on, and the side paths have A1, B1 and so on.
	observe := func(l *licence) any {
		var words []string
		for _, path := range NewPaths(l.machine(), l.Definition) {
			for _, step := range path.Steps {
				words = append(words, step.Number, step.Name)
			}
			if path.Next != nil {
				words = append(words, "→", path.Next.Name)
			}
		}
		return strings.Join(words, " ")
	}
	runLicence(t, observe, []licenceCase{
		{"no case is granted", func(l *licence) { l.granted.Outcome = Refused }, "1 check 2 sign → granted"},
		{"a loop before the result", func(l *licence) {
			l.pass.To = l.work("study", "check").Name
			l.on(l.check, "skip", "sign")
		}, "1 check 2 sign → granted A1 study → check"},
		{"a return is not the main path", func(l *licence) {
			l.pass.To, l.pass.SendsBack = l.work("study", "granted").Name, true
			l.on(l.check, "skip", "sign")
		}, "1 check 2 sign → granted A1 study → granted"},
		{"a side path that loops", func(l *licence) {
			l.on(l.check, "ask", l.work("here", "there").Name)
			l.work("there", "here")
		}, "1 check 2 sign → granted A1 here A2 there → here"},
		{"a side path that only sends back", func(l *licence) {
			l.on(l.check, "ask", "study")
			l.work("study", "check").Transitions[0].SendsBack = true
		}, "1 check 2 sign → granted A1 study"},
		{"a transition that all states share", func(l *licence) {
			l.everywhere("hold", l.work("study", "sign").Name)
		}, "1 check 2 sign → granted A1 study → sign"},
		{"branches follow the default in file order", func(l *licence) {
			l.pass.To, l.pass.Choose = "", []BranchDef{
				{When: "data.large", To: l.work("study", "sign").Name},
				{When: "data.urgent", To: l.work("visit", "sign").Name},
				{To: "sign"},
			}
		}, "1 check 2 sign → granted A1 study → sign B1 visit → sign"},
	})
}

func TestSidePathsAreLetteredLikeColumnsOfSpreadsheet(t *testing.T) {
	for index, want := range map[int]string{0: "", 1: "A", 25: "Y", 26: "Z", 27: "AA"} {
		if got := pathLetter(index); got != want {
			t.Errorf("path %d has the letter %q, want %q", index, got, want)
		}
	}
}
