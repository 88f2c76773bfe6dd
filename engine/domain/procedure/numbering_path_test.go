package procedure

import (
	"strings"
	"testing"
)

// See [licence] for the procedure that these tests change.

func TestMainPathLeadsToResultAndOtherStatesFormSidePaths(t *testing.T) {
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
		{"a refusal ends the main path if no case is granted", func(l *licence) {
			l.granted.Outcome = Refused
		}, "1 check 2 sign → granted"},
		{"the first transition only leads round a loop", func(l *licence) {
			l.pass.To = l.work("study", "check").Name
			l.pass.AtMost = 1
			l.on(l.check, "skip", "sign")
		}, "1 check 2 sign → granted A1 study → check"},
		{"a side path that only sends back", func(l *licence) {
			l.on(l.check, "ask", "study")
			l.work("study", "check").Transitions[0].SendsBack = true
		}, "1 check 2 sign → granted A1 study"},
		{"branches follow the default in file order", func(l *licence) {
			l.pass.To, l.pass.Choose = "", []BranchDef{
				{When: "has(data.large)", To: l.work("study", "sign").Name},
				{When: "has(data.urgent)", To: l.work("visit", "sign").Name},
				{To: "sign"},
			}
		}, "1 check 2 sign → granted A1 study → sign B1 visit → sign"},
	})
}
