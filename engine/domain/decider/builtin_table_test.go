package decider

import (
	"go/ast"
	"go/parser"
	"go/token"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/procedure"
)

// For the notation of times and commands, see world_test.go.

// otherEvents names the event constants that are not built-in commands: the opening, which a procedure declares,
// and what the engine itself records.
var otherEvents = []string{
	"EventOpen", "EventRecompute", "EventChildEnded", "EventChildNotified", "EventChildReopened", "EventParentEnded", "EventParentReopened",
	"EventParentSuspended", "EventParentResumed", "EventParentExtended", "EventFlag",
}

// eventsInSource returns the names of the package's event constants, and the names that the tables mention: builtin.go,
// and journal.Corrections, from which it takes the corrections.
func eventsInSource(t *testing.T) (constants []string, inTable map[string]bool) {
	t.Helper()
	names, err := filepath.Glob("../journal/*.go")
	if err != nil {
		t.Fatal(err)
	}
	inTable = map[string]bool{}
	for _, name := range append(names, "builtin.go") {
		file, err := parser.ParseFile(token.NewFileSet(), name, nil, parser.SkipObjectResolution)
		if err != nil {
			t.Fatal(err)
		}
		ast.Inspect(file, func(n ast.Node) bool {
			if id, ok := n.(*ast.Ident); ok && (name == "builtin.go" || filepath.Base(name) == "correction.go") {
				inTable[id.Name] = true
			}
			if spec, ok := n.(*ast.ValueSpec); ok && strings.HasPrefix(spec.Names[0].Name, "Event") {
				constants = append(constants, spec.Names[0].Name)
			}
			return true
		})
	}
	return constants, inTable
}

func TestEveryBuiltinEventConstantHasEntryInBuiltinCommandTable(t *testing.T) {
	constants, inTable := eventsInSource(t)
	commands := slices.DeleteFunc(constants, func(name string) bool { return slices.Contains(otherEvents, name) })
	for _, name := range commands {
		if !inTable[name] {
			t.Errorf("%s has no row in builtin.go", name)
		}
	}
	if len(commands) != len(builtins) || len(builtinByEvent) != len(builtins) {
		t.Errorf("there are %d event constants, %d rows, and %d events in the rows", len(commands), len(builtins), len(builtinByEvent))
	}
}

// flawOf returns what is wrong with a row of the table of built-in commands, or "". The event of an ordinary command
// must be reserved or contain a dot, so that no transition can have the same name.
func flawOf(b builtin) string {
	switch {
	case journal.IsCorrection(b.event) != (b.group == correcting), journal.ManagesRequest(b.event) != (b.group == requesting):
		return "is in the wrong group"
	case journal.AsksForCorrection(b.event) != (ruleOf(b.event).take != nil && ruleOf(b.event).check != nil):
		return "disagrees with the rules for corrections"
	case journal.BuiltinTitle(b.event).VI == journal.BuiltinTitle(b.event).EN:
		return "has no title in two languages"
	case b.group == 0:
		return "has no group"
	case b.by == nil && b.event != journal.EventResume:
		return "does not say who may give it"
	case b.authorise == nil || b.take == nil:
		return "cannot be decided"
	case b.group == ordinaryWork && !procedure.IsReservedEvent(b.event) && !strings.Contains(b.event, "."):
		return "could be the name of a move"
	}
	return ""
}

func TestNoBuiltinCommandDefinitionLacksRequiredField(t *testing.T) {
	for _, b := range builtins {
		if flaw := flawOf(b); flaw != "" {
			t.Errorf("built-in event %s %s", b.event, flaw)
		}
	}
	planted := builtins[0]
	planted.authorise = nil
	if flawOf(planted) == "" {
		t.Error("a row that authorises nobody was not noticed")
	}
}

func TestMutatingReturnedCommandOptionDoesNotChangeBuiltinCommandTable(t *testing.T) {
	o := builtinOption(journal.EventForward)
	o.By[0] = "anybody"
	o.Needs[0].Optional = true
	if again := builtinOption(journal.EventForward); again.By[0] != procedure.ByAssignee || again.Needs[0].Optional {
		t.Errorf("the table has changed: %+v", again)
	}
}

// A transition that only the parent case may take has neither an option nor a row in the table of built-in commands.
func TestOfficerGetsNoFormForTransitionReservedForParentCase(t *testing.T) {
	w := newWorld(t, "opinion")
	w.c.Parent = journal.CaseRef{Case: "case-0", District: "d1"}
	w.do(t, "2026-03-02 09:00", "parent open question")
	list := w.forms(t, &Command{Actor: "dao", Event: "recall"}, at("2026-03-02 10:00"))
	if len(list) != 1 || list[0].Refusal == nil || list[0].Refusal.Code != casefile.CodeNotYours {
		t.Errorf("got %+v", list)
	}
}
