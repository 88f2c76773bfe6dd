package arch

import (
	"fmt"
	"go/ast"
	"go/types"
	"maps"
	"slices"
	"strings"
	"testing"
)

// Each fact about a case has one function, in the domain. A function that searches the journal by itself soon disagrees
// with the others, for example by overlooking an undo. So other code may range over entries only to display them.

// journalKeepers lists the folders that need not ask for facts. The domain decides them. The others write, store, copy,
// prove or audit the entries themselves, or help tests.
var journalKeepers = []string{
	"engine/domain", "engine/internal/storage", "engine/internal/runtime", "engine/internal/replay",
	"engine/internal/service/storecopy", "engine/audit", "engine/enginetest", "engine/internal/test",
}

// historyDisplays lists, by folder, the other functions that may range over entries. Each shows or passes on the entries
// themselves. To learn anything else from a journal, add a method to package history instead.
var historyDisplays = map[string][]string{
	"adapters/render":                    {"Handovers", "proofCheckText", "writeJournal"},
	"adapters/webui/internal/casework":   {"NewJournal", "earlierHistories", "lastCorrection", "lastReason", "latestActions"},
	"engine/internal/apicall/casereader": {"hideDuplicateOf"},
	"engine/internal/convert/presenter": {
		"Journal", "JournalForReceiver", "dueChanges", "previewLaterSteps", "readReasons", "stages",
	},
	"engine/internal/usecase/command": {"FoldAfter", "textsOf", "withUnseen"},
	"engine/view":                     {"ForApplicant"},
}

// elementOf returns the name of the type of which t is a slice or an iterator, such as "journal.Entry", or "".
func elementOf(t types.Type) string {
	name := func(t types.Type) string { return types.TypeString(types.Unalias(t), (*types.Package).Name) }
	if t == nil {
		return ""
	}

	switch t := t.Underlying().(type) {
	case *types.Slice:
		return name(t.Elem())
	case *types.Signature:
		if t.Params().Len() != 1 {
			return ""
		}
		if yield, ok := t.Params().At(0).Type().Underlying().(*types.Signature); ok {
			for value := range yield.Params().Variables() {
				if _, isNamed := types.Unalias(value.Type()).(*types.Named); isNamed {
					return name(value.Type())
				}
			}
		}
	}
	return ""
}

// walksJournal reports whether function ranges over a journal, indexes one in a counting loop, or passes one to a function
// together with a callback, as to slices.IndexFunc. A slice of pointers is no journal, because the domain has selected
// those entries. Nor are the answers to a finding, which a response lists apart from its History.
func walksJournal(info *types.Info, function *ast.FuncDecl) (walks bool) {
	journals := []string{"journal.Entry", "history.Entry"}
	for node := range ast.Preorder(function) {
		name, ok := node.(*ast.Ident)
		if ok && (name.Name == "History" || name.Name == "entries") && elementOf(info.TypeOf(name)) == "view.Entry" {
			journals = append(journals, "view.Entry")
		}
	}
	isJournal := func(e ast.Expr) bool {
		return slices.Contains(journals, elementOf(info.TypeOf(e))) && !strings.HasSuffix(types.ExprString(e), ".Answers")
	}
	isCallback := func(e ast.Expr) bool {
		_, ok := info.TypeOf(e).(*types.Signature)
		return ok
	}

	for node := range ast.Preorder(function) {
		switch node := node.(type) {
		case *ast.RangeStmt:
			walks = walks || isJournal(node.X)
		case *ast.CallExpr:
			walks = walks || (slices.ContainsFunc(node.Args, isJournal) && slices.ContainsFunc(node.Args, isCallback))
		case *ast.ForStmt:
			walks = walks || indexesByCounter(node, isJournal)
		}
	}
	return walks
}

// indexesByCounter reports whether loop indexes a journal with a variable that the loop counts up or down.
func indexesByCounter(loop *ast.ForStmt, isJournal func(ast.Expr) bool) bool {
	var counters, indexes []string
	for node := range ast.Preorder(loop) {
		switch node := node.(type) {
		case *ast.IncDecStmt:
			counters = append(counters, types.ExprString(node.X))
		case *ast.IndexExpr:
			if isJournal(node.X) {
				indexes = append(indexes, strings.Fields(types.ExprString(node.Index))...)
			}
		}
	}
	return slices.ContainsFunc(counters, func(counter string) bool { return slices.Contains(indexes, counter) })
}

// journalWalkers returns the place of each function of p that walks a journal, by the function's name.
func journalWalkers(p *pkg) map[string]string {
	walkers := map[string]string{}
	for _, file := range p.files {
		for _, declaration := range file.Decls {
			if function, ok := declaration.(*ast.FuncDecl); ok && walksJournal(p.info, function) {
				at := positions.Position(function.Pos())
				walkers[function.Name.Name] = fmt.Sprintf("%s:%d", at.Filename, at.Line)
			}
		}
	}
	return walkers
}

func TestOnlyDisplaysOfTheHistoryWalkAJournal(t *testing.T) {
	for _, p := range load(t).sorted() {
		if in(p.dir, journalKeepers) {
			continue
		}

		walkers := journalWalkers(p)
		for _, name := range historyDisplays[p.dir] {
			if walkers[name] == "" {
				t.Errorf("%s.%s walks no journal, so remove it from historyDisplays", p.dir, name)
			}
			delete(walkers, name)
		}
		for _, name := range slices.Sorted(maps.Keys(walkers)) {
			t.Errorf("%s: %s reads the journal by itself; ask package history for the fact", walkers[name], name)
		}
	}
}

func TestJournalCheckFindsEachWayOfWalkingAJournal(t *testing.T) {
	p := &pkg{dir: "engine/planted"}
	err := p.add("planted.go", `package planted

import (
	"iter"
	"slices"

	"`+module+`engine/domain/history"
	"`+module+`engine/domain/journal"
	"`+module+`engine/view"
)

func ranges(h *history.History) { for range h.Entries {} }
func backward(c *view.CaseDetail) { all := c.History; for range slices.Backward(all) {} }
func counts(entries []journal.Entry) { for i := 0; i < len(entries); i++ { _ = entries[i] } }
func searches(h *history.History) { slices.IndexFunc(h.Written(), func(history.Entry) bool { return true }) }
func streams(entries iter.Seq2[journal.Entry, error]) { for range entries {} }

func indexes(c *view.CaseDetail) { _ = c.History[0] }
func asks(h *history.History) { for range h.Receipts() {} }
func answers(f *view.Finding) { for range f.Answers {} }
`)
	if err != nil {
		t.Fatal(err)
	}
	load(t).typeCheck(p)

	got := slices.Sorted(maps.Keys(journalWalkers(p)))
	if want := []string{"backward", "counts", "ranges", "searches", "streams"}; !slices.Equal(got, want) {
		t.Errorf("the check finds %q, want %q", got, want)
	}
}
