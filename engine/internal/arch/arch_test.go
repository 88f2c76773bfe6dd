// Package arch tests the rules of the architecture: which package may import which,
// what pure packages may not do, and that exported names have comments. It repeats
// nothing that gofmt, vet or staticcheck report.
package arch

import (
	"fmt"
	"go/ast"
	"go/types"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"golang.org/x/tools/go/packages"
)

const module = "github.com/motcua/motcua/"

// layers lists groups of packages from the bottom up. A package may import its own group
// and those of lower layers. It belongs to the longest entry that contains it.
var layers = [][]string{
	{"engine/i18n"},
	{"engine/calendar", "engine/internal/journal"},
	{"engine/organisation", "engine/internal/indicator"},
	{"engine/procedure"},
	{"engine/casefile"},
	{"engine/history"},
	{"engine/finding"},
	{"engine/procedure/source", "engine/internal/register", "engine/store"},
	{"engine/internal/record"},
	{"engine/internal/node", "engine/replay", "procedures"},
	{"engine/watch"},
	{"engine"},
	{"engine/access"},
	{"engine/view"},
	{"adapters/internal"},
	{"adapters/memory", "adapters/sqlite", "adapters/postgres", "adapters/eventlog", "adapters/dossierlist", "adapters/paperfolder"}, // never each other
	{"engine/enginetest"},
	{"adapters/httpapi"},
	{"adapters/console"},
	{"cmd"},
}

// entryPoints are the only adapters that may import package engine.
var entryPoints = []string{"adapters/httpapi", "adapters/console"}

// pure lists the packages and files whose results depend only on their arguments.
var pure = []string{
	"engine/i18n", "engine/calendar", "engine/internal/journal", "engine/internal/indicator", "engine/organisation", "engine/procedure",
	"engine/casefile", "engine/history", "engine/internal/register", "engine/finding", "engine/replay", "engine/watch",
	"engine/view/morning.go", "engine/view/morning_text.go", "engine/view/time.go",
	"engine/view/timeline.go", "engine/view/timeline_axis.go", "engine/view/timeline_canvas.go", "engine/view/timeline_draw.go", "engine/view/timeline_row.go",
	"adapters/eventlog/checker.go", "adapters/eventlog/checker_judge.go", "adapters/eventlog/checker_report.go",
}

// impure lists the packages and functions whose results depend on the machine or the time.
var impure = []string{
	"C", "context", "crypto/rand", "database/sql", "io/fs", "log", "math/rand", "net", "os", "plugin", "runtime", "sync", "syscall",
	"time/tzdata", "unsafe", "github.com/google/uuid",
	"time.Now", "time.Since", "time.Until", "time.Sleep", "time.After", "time.AfterFunc", "time.Tick", "time.NewTicker", "time.NewTimer",
	"time.LoadLocation", "time.Local", "(time.Time).Local",
}

// libraryUsers lists the only packages and files that may import each library.
var libraryUsers = map[string][]string{
	"github.com/looplab/fsm":      {"engine/procedure/fsm.go"},
	"github.com/goccy/go-yaml":    {"engine/procedure/source", "adapters/eventlog", "cmd/internal/cli"},
	"cel.dev/cel-go":              {"engine/procedure"},
	"database/sql":                {"adapters/sqlite", "adapters/postgres", "adapters/internal/sqlstore", postgresCeiling, sqliteCeiling, sharedCeiling},
	"github.com/jmoiron/sqlx":     {"adapters/sqlite", "adapters/postgres"},
	"github.com/lib/pq":           {"adapters/postgres", postgresCeiling},
	"modernc.org/sqlite":          {"adapters/sqlite", sqliteCeiling},
	"github.com/pressly/goose/v3": {"adapters/sqlite", "adapters/postgres", "adapters/internal/sqlstore"},
	"github.com/spf13/cobra":      {"cmd"},

	"github.com/coreos/go-oidc/v3":     {"adapters/httpapi"},
	"github.com/danielgtaylor/huma/v2": {"adapters/httpapi"},

	"github.com/santhosh-tekuri/jsonschema/v6": nil, // schemas serve editors and tests
}

// The benchmark measures the databases themselves in these files.
const (
	postgresCeiling = "cmd/motcua-lab/internal/bench/postgres.go"
	sqliteCeiling   = "cmd/motcua-lab/internal/bench/sqlite.go"
	sharedCeiling   = "cmd/motcua-lab/internal/bench/ceiling.go"
)

func within(name, folder string) bool {
	return name == folder || strings.HasPrefix(name, folder+"/")
}

func in(name string, folders []string) bool {
	return slices.ContainsFunc(folders, func(f string) bool { return within(name, f) })
}

// groupOf returns the group of a package and its layer, or -1 if it has none. The group
// "engine" is that one folder, without those below it.
func groupOf(dir string) (name string, layer int) {
	layer = -1
	for i, groups := range layers {
		for _, r := range groups {
			if within(dir, r) && len(r) > len(name) && (r != "engine" || dir == r) {
				name, layer = r, i
			}
		}
	}
	return name, layer
}

// mayImport reports whether a file may import a package.
func mayImport(file, imported string) bool {
	dir := path.Dir(file)
	if ours, ok := strings.CutPrefix(imported, module); ok {
		from, above := groupOf(dir)
		to, below := groupOf(ours)
		return from != "" && to != "" && (from == to || below < above) &&
			(to != "engine" || !within(dir, "adapters") || in(dir, entryPoints))
	}
	for library, users := range libraryUsers {
		if within(imported, library) && !in(file, users) {
			return false
		}
	}
	return !isPure(file) || !in(imported, impure) || file == "engine/procedure/fsm.go" && (imported == "context" || imported == "sync") // to call and to pool looplab/fsm
}

func isPure(file string) bool { return in(file, pure) }

// check returns a package's violations of the rules, each with file and line.
func check(p *packages.Package) (faults []string) {
	dir := strings.TrimPrefix(p.PkgPath, module)
	documented := false
	for _, tree := range p.Syntax {
		file := dir + "/" + filepath.Base(p.Fset.File(tree.Pos()).Name())
		fault := func(n ast.Node, format string, args ...any) {
			faults = append(faults, fmt.Sprintf("%s:%d: %s", file, p.Fset.Position(n.Pos()).Line, fmt.Sprintf(format, args...)))
		}
		documented = documented || tree.Doc != nil
		for _, spec := range tree.Imports {
			if imported := strings.Trim(spec.Path.Value, `"`); !mayImport(file, imported) {
				fault(spec, "may not import %s", imported)
			}
		}
		for _, d := range tree.Decls {
			checkComments(d, fault)
		}
		if isPure(file) {
			checkPurity(p.TypesInfo, tree, fault)
		}
	}
	if !documented && len(p.Syntax) > 0 {
		faults = append(faults, dir+": package has no doc comment")
	}
	return faults
}

// checkComments reports exported names without a comment.
func checkComments(d ast.Decl, fault func(ast.Node, string, ...any)) {
	silent := func(n *ast.Ident, docs ...*ast.CommentGroup) {
		if n.IsExported() && !slices.ContainsFunc(docs, func(c *ast.CommentGroup) bool { return c != nil }) {
			fault(n, "%s is exported without a comment", n.Name)
		}
	}
	switch d := d.(type) {
	case *ast.FuncDecl:
		known := slices.Contains([]string{"Error", "String", "Unwrap", "Is", "As", "Len", "Less", "Swap", "Push", "Pop"}, d.Name.Name) // explained by their interface
		if d.Recv == nil || ast.IsExported(strings.TrimLeft(types.ExprString(d.Recv.List[0].Type), "*")) && !known {
			silent(d.Name, d.Doc)
		}
	case *ast.GenDecl:
		for _, spec := range d.Specs {
			switch s := spec.(type) {
			case *ast.TypeSpec:
				silent(s.Name, s.Doc, d.Doc)
			case *ast.ValueSpec:
				silent(s.Names[0], s.Doc, s.Comment, d.Doc)
			}
		}
	}
}

// checkPurity reports what pure code may not do: read a clock, use goroutines or channels,
// compute with floats, or iterate over a map, whose order is random.
func checkPurity(info *types.Info, tree *ast.File, fault func(ast.Node, string, ...any)) {
	sorted := map[ast.Node]bool{} // keys of a map that are put in order at once
	named := func(e ast.Expr) string {
		if s, ok := e.(*ast.SelectorExpr); ok {
			e = s.Sel
		}
		if id, ok := e.(*ast.Ident); ok && info.Uses[id] != nil {
			switch o := info.Uses[id].(type) {
			case *types.Func:
				return o.Origin().FullName()
			case *types.Var:
				if o.Pkg() != nil && o.Parent() == o.Pkg().Scope() {
					return o.Pkg().Path() + "." + o.Name()
				}
			}
		}
		return ""
	}
	ast.Inspect(tree, func(n ast.Node) bool {
		switch n := n.(type) {
		case *ast.GoStmt, *ast.SelectStmt, *ast.ChanType, *ast.SendStmt:
			fault(n, "waits for others: no goroutine and no channel in a pure package")
		case *ast.RangeStmt:
			if _, ok := info.TypeOf(n.X).Underlying().(*types.Map); ok {
				fault(n, "walks a map: its order is not the same twice, sort the keys")
			}
		case *ast.CallExpr:
			if strings.HasPrefix(named(n.Fun), "slices.Sorted") {
				sorted[n.Args[0]] = true
			}
			if f := named(n.Fun); slices.Contains([]string{"maps.All", "maps.Keys", "maps.Values"}, f) && !sorted[n] {
				fault(n, "%s: the order of a map is not the same twice, sort the keys", f)
			}
		case *ast.Ident:
			if f := named(n); slices.Contains(impure, f) {
				fault(n, "%s: an instant is an argument called now", f)
			}
		}
		if e, ok := n.(ast.Expr); ok {
			if b, ok := info.TypeOf(e).(*types.Basic); ok && b.Info()&(types.IsFloat|types.IsComplex) != 0 {
				fault(n, "computes with a fraction: they differ between machines, count in whole numbers")
			}
		}
		return true
	})
}

// planted breaks every rule on purpose. A line's comment is part of the expected report.
var planted = map[string]string{
	"engine/casefile/planted/planted.go": `package planted

import (
	_ "github.com/motcua/motcua/engine/store" // may not import
	_ "github.com/looplab/fsm" // may not import
	_ "os" // may not import
	_ "math/rand/v2" // may not import
	"maps"
	"slices"
	t "time"
)

type silentTable map[string]int

func planted(m silentTable, f func() map[int]int, d t.Duration, at t.Time) {
	_ = t.Now() // time.Now
	_ = at.Local() // (time.Time).Local
	go planted(m, f, d, at) // waits
	_ = make(chan int) // waits
	_ = d.Hours() // fraction
	_ = 3 * 0.5 // fraction
	for range m { // walks a map
	}
	for range f() { // walks a map
	}
	for range maps.Keys(m) { // maps.Keys
	}
	_ = slices.Sorted(maps.Keys(m))
}

func Silent() {} // Silent is exported
type Mute int // Mute is exported
const Dumb = 1
func (Mute) Say() {} // Say is exported
`,
	"adapters/memory/planted/planted.go": `package planted

import (
	_ "database/sql" // may not import
	_ "github.com/motcua/motcua/adapters/sqlite" // may not import
	_ "github.com/motcua/motcua/engine" // may not import
	_ "github.com/goccy/go-yaml" // may not import
)
`,
}

func TestArchitecture(t *testing.T) {
	root, err := filepath.Abs("../../..")
	if err != nil {
		t.Fatal(err)
	}
	for _, name := range slices.Concat(slices.Concat(layers...), pure) {
		if _, err := os.Stat(filepath.Join(root, name)); err != nil {
			t.Errorf("a rule names %s, which is gone: %v", name, err)
		}
	}
	overlay := map[string][]byte{}
	for name, text := range planted {
		overlay[filepath.Join(root, name)] = []byte(text)
	}
	all, err := packages.Load(&packages.Config{
		Dir: root, Overlay: overlay, Mode: packages.NeedName | packages.NeedFiles | packages.NeedImports | packages.NeedSyntax | packages.NeedTypes | packages.NeedTypesInfo,
	}, "./...")
	if err != nil {
		t.Fatal(err)
	}
	var found []string
	for _, p := range all {
		if path.Base(p.PkgPath) != "planted" && len(p.Errors) > 0 {
			t.Fatal(p.Errors)
		}
		found = append(found, check(p)...)
	}
	wanted := 0
	for name, text := range planted {
		for i, line := range strings.Split(text, "\n") {
			_, want, ok := strings.Cut(line, " // ")
			if !ok {
				continue
			}
			wanted++
			place := fmt.Sprintf("%s:%d: ", name, i+1)
			if !slices.ContainsFunc(found, func(f string) bool { return strings.HasPrefix(f, place) && strings.Contains(f, want) }) {
				t.Errorf("%s is not found: %s", place, line)
			}
		}
	}
	if wanted < 20 {
		t.Errorf("only %d faults were planted", wanted)
	}
	for _, fault := range found {
		if !strings.Contains(fault, "/planted") {
			t.Error(fault)
		}
	}
	if !slices.Contains(found, "engine/casefile/planted: package has no doc comment") {
		t.Error("a package without a comment is not found")
	}
}
