package arch

import (
	"fmt"
	"go/ast"
	"go/types"
	"maps"
	"path"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"
)

// The limits keep a package small enough for one person to hold in mind. They count declarations outside tests, and
// never lines or files, so that nobody gains by squeezing code. At a limit, move a subject to a package of its own.
const (
	maxEngineFunctions = 350 // methods included
	maxEngineTypes     = 30  // exported
	maxEngineAliases   = 6   // exported
	maxEngineMethods   = 52  // exported by Engine and Client together
	maxViewTypes       = 150
	maxPartFunctions   = 150 // in one package of core or node, methods included
	maxTypeMethods     = 80  // declared on one type of engine, core or node
	maxPublicPackages  = 41
)

// parts are the folders whose packages make up the inside of the engine.
var parts = []string{"engine/internal/core", "engine/internal/node"}

// embedderPackages are those whose documentation an embedder reads, so it names nothing internal.
var embedderPackages = slices.Concat([]string{"engine", "engine/auth", "engine/errs", "engine/view"}, features)

// checkLimits returns the limits that a package exceeds.
func checkLimits(p *pkg) (breaches []string) {
	atMost := func(what string, count, limit int) {
		if count > limit {
			breaches = append(breaches, fmt.Sprintf("%s: there are %d %s, and may be at most %d", p.dir, count, what, limit))
		}
	}
	size := measure(p)

	switch {
	case p.dir == "engine":
		atMost("functions", size.functions, maxEngineFunctions)
		atMost("exported types", size.exportedTypes, maxEngineTypes)
		atMost("exported aliases", size.exportedAliases, maxEngineAliases)
		atMost("methods of Engine and Client", callableMethods(p, "Engine")+callableMethods(p, "Client"), maxEngineMethods)
	case p.dir == "engine/view":
		atMost("types", size.types, maxViewTypes)
	case in(p.dir, parts):
		atMost("functions", size.functions, maxPartFunctions)
	}

	if p.dir == "engine" || in(p.dir, parts) {
		for _, name := range slices.Sorted(maps.Keys(size.methods)) {
			atMost("methods of "+name, size.methods[name], maxTypeMethods)
		}
	}
	return breaches
}

// packageSize counts the declarations of a package.
type packageSize struct {
	functions                             int // methods included
	types, exportedTypes, exportedAliases int
	methods                               map[string]int // by the name of their type
}

func measure(p *pkg) packageSize {
	size := packageSize{methods: map[string]int{}}
	for _, tree := range p.files {
		for _, d := range tree.Decls {
			if _, isFunction := d.(*ast.FuncDecl); isFunction {
				size.functions++
			}
		}
	}

	for _, name := range p.types.Scope().Names() {
		declared, isType := p.types.Scope().Lookup(name).(*types.TypeName)
		if !isType {
			continue
		}
		size.types++
		if declared.Exported() {
			size.exportedTypes++
		}
		if declared.Exported() && declared.IsAlias() {
			size.exportedAliases++
		}
		if named, ok := declared.Type().(*types.Named); ok {
			size.methods[name] = named.NumMethods()
		}
	}
	return size
}

// callableMethods counts the exported methods of a pointer to a type, whether declared or promoted.
func callableMethods(p *pkg, typeName string) (count int) {
	declared := p.types.Scope().Lookup(typeName)
	if declared == nil {
		return 0 // in a planted package
	}
	for method := range types.NewMethodSet(types.NewPointer(declared.Type())).Methods() {
		if method.Obj().Exported() {
			count++
		}
	}
	return count
}

// checkNoBackDoor reports what lets code be reached without an import that shows it: a function init, or a variable of
// the package that holds a function. A value that sync.OnceValue computes at its first use is only data.
func checkNoBackDoor(info *types.Info, tree *ast.File, report reporter) {
	for n := range ast.Preorder(tree) {
		switch n := n.(type) {
		case *ast.FuncDecl:
			if n.Recv == nil && n.Name.Name == "init" {
				report(n, "declares a function init: a constructor does that work")
			}
		case *ast.ValueSpec:
			for _, name := range n.Names {
				if isFunctionVariable(info.Defs[name]) && !isLazyValue(n) {
					report(name, "%s is a function variable: declare a function, or pass one to a constructor", name.Name)
				}
			}
		}
	}
}

func isFunctionVariable(o types.Object) bool {
	variable, ok := o.(*types.Var)
	if !ok || variable.Parent() != variable.Pkg().Scope() {
		return false
	}
	_, isFunction := variable.Type().Underlying().(*types.Signature)
	return isFunction
}

func isLazyValue(spec *ast.ValueSpec) bool {
	if len(spec.Values) != 1 {
		return false
	}
	call, ok := spec.Values[0].(*ast.CallExpr)
	return ok && types.ExprString(call.Fun) == "sync.OnceValue"
}

// checkNamesNothingInternal reports what go doc would show of an internal package: a type in an exported declaration,
// or a mention in a comment.
func checkNamesNothingInternal(info *types.Info, tree *ast.File, report reporter) {
	checkComment := func(comment *ast.CommentGroup) {
		if mention := internalMention().FindString(comment.Text()); mention != "" {
			report(comment, "the documentation names something internal: %s", mention)
		}
	}
	checkComment(tree.Doc)

	hidden := map[ast.Node]bool{} // the unexported fields of structs
	for _, d := range tree.Decls {
		ast.Inspect(d, func(n ast.Node) bool {
			switch n := n.(type) {
			case *ast.StructType:
				for _, field := range n.Fields.List {
					hidden[field] = !isExportedField(field)
				}
			case *ast.CommentGroup:
				checkComment(n)
			case *ast.Ident:
				if imported, ok := info.Uses[n].(*types.PkgName); ok && isInternal(imported.Imported().Path()) {
					report(n, "the documentation names something internal: package %s", n.Name)
				}
			}
			return isDocumented(n) && !hidden[n]
		})
	}
}

// isDocumented reports whether go doc shows a node, given that it shows the node's parent.
func isDocumented(n ast.Node) bool {
	switch n := n.(type) {
	case *ast.BlockStmt, *ast.ImportSpec:
		return false
	case *ast.FuncDecl:
		return n.Name.IsExported() && (n.Recv == nil || ast.IsExported(baseName(n.Recv.List[0].Type)))
	case *ast.GenDecl:
		return slices.ContainsFunc(n.Specs, func(s ast.Spec) bool { return isDocumented(s) })
	case *ast.TypeSpec:
		return n.Name.IsExported()
	case *ast.ValueSpec:
		return slices.ContainsFunc(n.Names, (*ast.Ident).IsExported)
	}
	return true
}

func isExportedField(field *ast.Field) bool {
	if isEmbedded := len(field.Names) == 0; isEmbedded {
		return ast.IsExported(baseName(field.Type))
	}
	return slices.ContainsFunc(field.Names, (*ast.Ident).IsExported)
}

// baseName returns the name of a type without its package, pointer and type arguments.
func baseName(typ ast.Expr) string {
	name, _, _ := strings.Cut(strings.TrimLeft(types.ExprString(typ), "*"), "[")
	return name[strings.LastIndex(name, ".")+1:]
}

func isInternal(importPath string) bool { return strings.Contains(importPath, "/internal/") }

// internalMention matches the ways in which a comment names an internal package of the engine.
var internalMention = sync.OnceValue(func() *regexp.Regexp {
	loaded, _ := loadOnce() // the tests have failed already if it cannot be loaded
	var names []string
	for _, p := range loaded.sorted() {
		if within(p.dir, "engine/internal") {
			names = append(names, path.Base(p.dir))
		}
	}
	name := "(" + strings.Join(names, "|") + ")"
	return regexp.MustCompile(`internal/|\b[Pp]ackage\s` + name + `\b|\b` + name + `\.[A-Z]\w*`)
})

func TestFewPackagesArePublic(t *testing.T) {
	var public []string
	for _, p := range load(t).sorted() {
		if isPublic(p) {
			public = append(public, p.dir)
		}
	}
	if len(public) > maxPublicPackages {
		t.Errorf("there are %d public packages, and may be at most %d: %v", len(public), maxPublicPackages, public)
	}
}

// isPublic reports whether another module can import a package.
func isPublic(p *pkg) bool { return p.types.Name() != "main" && !isInternal(p.dir) }

func TestAnOversizedPackageIsFound(t *testing.T) {
	const engine = "type Engine struct{ handle }\ntype Client struct{}\ntype handle struct{}\n"
	for _, c := range []struct {
		dir, start, repeated string
		limit                int
	}{
		{"engine", "", "func f%d() {}", 350},
		{"engine", "", "type T%d int", 30},
		{"engine", "", "type T%d = int", 6},
		{"engine", engine, "func (*Client) M%d() {}", 52},
		{"engine", engine, "func (handle) M%d() {}", 52}, // promoted
		{"engine", engine, "func (*handle) m%d() {}", 80},
		{"engine/view", "", "type t%d int", 150},
		{"engine/internal/core/authz", "", "func f%d() {}", 150},
		{"engine/internal/node/txn", "", "func f%d() {}", 150},
		{"engine/internal/node/txn", "type T int\n", "func (T) m%d() {}", 80},
	} {
		for excess := range 2 {
			code := "package planted\n" + c.start
			for i := range c.limit + excess {
				code += fmt.Sprintf(c.repeated+"\n", i)
			}

			found := plant(t, c.dir, map[string]string{"planted.go": code})
			found = slices.DeleteFunc(found, func(breach string) bool { return !strings.Contains(breach, "at most") })
			if len(found) != excess {
				t.Errorf("%s with %d of %q: got %q, want %d breaches", c.dir, c.limit+excess, c.repeated, found, excess)
			}
		}
	}
}
