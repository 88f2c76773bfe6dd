package arch

import (
	"go/ast"
	"go/constant"
	"go/types"
	"maps"
	"slices"
	"testing"

	"github.com/motcua/motcua/engine/domain/journal"
)

// Code that tests for one correction overlooks the next one that has the same effect. So it asks for a journal.Effect.

// correctionKeepers lists the folders that may name any correction. They declare corrections and carry them out, or
// help tests.
var correctionKeepers = []string{
	"engine/domain/journal", "engine/domain/casefile", "engine/domain/decider", "engine/domain/history",
	"engine/internal/test",
}

// correctionNamers gives the other files that may name a correction, each with the reason. None of them computes a fact
// about a case.
var correctionNamers = map[string]string{
	"engine/command.go":         "exports the events",
	"engine/view/entry_kind.go": "exports the kinds of entry",

	"engine/internal/convert/presenter/correction.go":     "words two titles",
	"engine/internal/usecase/command/received_earlier.go": "sends a correction with an opening that is entered late",

	"adapters/webui/internal/casework/case_correct.go":           "words the forms for corrections",
	"adapters/webui/internal/casework/case.go":                   "links to the form for a reissue",
	"adapters/webui/internal/casework/case_result.go":            "links to the forms that correct a result",
	"adapters/webui/internal/casework/slip.go":                   "links to the form that corrects a receipt's values",
	"adapters/webui/internal/casework/counter_opening_signed.go": "sends the time of a result that was signed on paper",

	"cmd/motcua/case_correct.go":   "sends what the user types",
	"cmd/motcua/case_reopen.go":    "sends what the user types",
	"cmd/internal/city/mistake.go": "sends the corrections of the sample city",
}

// maxCorrectionNamers keeps correctionNamers from growing with each new correction.
const maxCorrectionNamers = 15

// namesCorrection reports whether e is a constant that equals the event of a correction, or the kind of entry that
// carries one out. It goes by the value, and so also finds an alias or a literal.
func namesCorrection(info *types.Info, e ast.Expr) bool {
	c := info.Types[e]
	if c.Value == nil || c.Value.Kind() != constant.String {
		return false
	}

	value := constant.StringVal(c.Value)
	if named, ok := types.Unalias(c.Type).(*types.Named); ok && qualifiedName(named.Obj()) == "journal.Kind" {
		return journal.Kind(value).Effects() != 0
	}
	return journal.AsksForCorrection(value)
}

// linesNamingCorrections returns the numbers of the lines of p that name a correction, by file.
func linesNamingCorrections(p *pkg) map[string][]int {
	lines := map[string][]int{}
	for _, file := range p.files {
		for node := range ast.Preorder(file) {
			if e, ok := node.(ast.Expr); ok && namesCorrection(p.info, e) {
				at := positions.Position(e.Pos())
				lines[at.Filename] = slices.Compact(append(lines[at.Filename], at.Line))
			}
		}
	}
	return lines
}

func TestOnlyListedFilesNameACorrection(t *testing.T) {
	found := map[string][]int{}
	for _, p := range load(t).sorted() {
		if !in(p.dir, correctionKeepers) {
			maps.Copy(found, linesNamingCorrections(p))
		}
	}

	for _, file := range slices.Sorted(maps.Keys(found)) {
		if correctionNamers[file] == "" {
			t.Errorf("%s names a correction in the lines %v; ask for a journal.Effect instead", file, found[file])
		}
	}
	for file := range correctionNamers {
		if found[file] == nil {
			t.Errorf("%s names no correction, so remove it from correctionNamers", file)
		}
	}
	if len(correctionNamers) > maxCorrectionNamers {
		t.Errorf("%d files may name a correction, want at most %d", len(correctionNamers), maxCorrectionNamers)
	}
}

func TestCorrectionCheckFindsEachWayOfNamingACorrection(t *testing.T) {
	p := &pkg{dir: "engine/planted"}
	err := p.add("planted.go", `package planted
import ("`+module+`engine"; "`+module+`engine/domain/journal"; "`+module+`engine/view")
func event(e *journal.Entry) bool { return e.Event == journal.EventVoid }
func eventAlias(e *journal.Entry) bool { return e.Event == engine.Reissue }
func eventValue(e *journal.Entry) bool { return e.Event == "correction.reopen" }
func kind(e *journal.Entry) bool { return e.Kind == journal.ReadyEarlier }
func kindAlias(e *view.Entry) bool { return e.Kind == view.EntryCorrected }
func kindValue(e *journal.Entry) bool { return e.Kind == "voided" }

func effect(e *journal.Entry) bool { return e.HasEffect(journal.CancelsCase) }
func request(e *journal.Entry) bool { return e.Kind == journal.CorrectionRequested || e.Event == engine.Confirm }
func word() string { return "voided" }
`)
	if err != nil {
		t.Fatal(err)
	}
	load(t).typeCheck(p)

	got := linesNamingCorrections(p)["engine/planted/planted.go"]
	if want := []int{3, 4, 5, 6, 7, 8}; !slices.Equal(got, want) {
		t.Errorf("the check finds the lines %v, want %v", got, want)
	}
}

// An entry of an unknown kind can be neither stored nor read.
func TestEveryKindOfEntryIsKnown(t *testing.T) {
	for _, kind := range exportedValues(load(t).packages[module+"engine/domain/journal"], "journal.Kind") {
		if !journal.Kind(kind).IsKnown() {
			t.Errorf("the kind %q is not in ordinaryKinds, IsAnnotation or Corrections", kind)
		}
	}
}
