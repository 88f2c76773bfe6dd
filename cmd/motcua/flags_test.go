package main

import (
	"errors"
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

// A command reads every flag that it declares. The test follows each function that builds a command through all
// functions of this package that it uses, and looks there for a read of each flag's variable. A struct of another package
// counts as read when it is passed on whole. For the events of a case, checkEvent refuses what the engine would ignore.
func TestEveryDeclaredFlagIsUsedByItsCommand(t *testing.T) {
	names, err := filepath.Glob("*.go")
	must(t, err)
	set := token.NewFileSet()
	parse := func(name string, source any) *ast.File {
		file, err := parser.ParseFile(set, name, source, parser.SkipObjectResolution)
		must(t, err)
		return file
	}
	var files []*ast.File
	for _, name := range names {
		if !strings.HasSuffix(name, "_test.go") {
			files = append(files, parse(name, nil))
		}
	}
	unread, declared := unreadFlags(set, files)
	for _, flag := range unread {
		t.Errorf("%s is declared and never read", flag)
	}
	if declared < 300 {
		t.Errorf("only %d flags were found", declared)
	}

	t.Run("an unread flag is caught", func(t *testing.T) {
		unread, _ := unreadFlags(set, []*ast.File{parse("sample.go", `package main
			type shared struct{ one, two string }
			func (s *shared) add() { f.Add(&s.one, "--one X", ""); f.Add(&s.two, "--two X", ""); addFlag(f, &s.two) }
			func addFlag(f any, v *string) { f.Add(v, "--three X", "") }
			func goodCmd() { var s shared; s.add(); use(s.one, s.two) }
			func badCmd() {
				var s shared
				var q other.Query
				var local string
				local = "default"
				s.add(); f.Add(&local, "--local X", ""); f.Add(&q.Text, "--text X", ""); f.Add(new(bool), "--new", "")
				use(s.one, q.Other)
			}`)})
		if want := []string{"badCmd: local", "badCmd: new(bool)", "badCmd: q.Text", "badCmd: s.two"}; !slices.Equal(unread, want) {
			t.Errorf("got %q, want %q", unread, want)
		}
	})
}

// noImports leaves the types of other packages unknown, so that nothing has to be compiled.
type noImports struct{}

func (noImports) Import(string) (*types.Package, error) { return nil, errors.ErrUnsupported }

// flagVariable identifies a variable or a field. For a field of another package's struct, it is the struct's variable
// and the field's name.
type flagVariable struct {
	object types.Object
	field  string
}

// flagUse is what one function does with flags.
type flagUse struct {
	declares map[flagVariable]string // as the source writes each
	reads    map[flagVariable]bool
	calls    []types.Object
}

// unreadFlags returns the variables of flags that a function named like "backupCmd" never reads, and counts all flags.
func unreadFlags(set *token.FileSet, files []*ast.File) (unread []string, declared int) {
	info := &types.Info{Defs: map[*ast.Ident]types.Object{}, Uses: map[*ast.Ident]types.Object{}}
	_, _ = (&types.Config{Importer: noImports{}, Error: func(error) {}}).Check("main", set, files, info) // fails for each import
	uses := map[types.Object]flagUse{}
	for _, file := range files {
		for _, decl := range file.Decls {
			if f, ok := decl.(*ast.FuncDecl); ok {
				uses[info.Defs[f.Name]] = flagUseOf(f, info)
			}
		}
	}
	isCommand := func(f types.Object) bool { return strings.HasSuffix(f.Name(), "Cmd") }
	for command := range uses {
		if !isCommand(command) {
			continue
		}
		reached := []types.Object{command}
		for i := 0; i < len(reached); i++ {
			for _, f := range uses[reached[i]].calls {
				if !isCommand(f) && !slices.Contains(reached, f) {
					reached = append(reached, f)
				}
			}
		}
		for _, f := range reached {
			for v, text := range uses[f].declares {
				declared++
				if !slices.ContainsFunc(reached, func(f types.Object) bool {
					return v.object != nil && (uses[f].reads[v] || uses[f].reads[flagVariable{object: v.object}])
				}) {
					unread = append(unread, command.Name()+": "+text)
				}
			}
		}
	}
	slices.Sort(unread)
	return unread, declared
}

func flagUseOf(f *ast.FuncDecl, info *types.Info) flagUse {
	use := flagUse{declares: map[flagVariable]string{}, reads: map[flagVariable]bool{}}
	var variable func(ast.Expr) flagVariable
	variable = func(e ast.Expr) flagVariable {
		switch e := e.(type) {
		case *ast.Ident:
			return flagVariable{object: info.Uses[e]}
		case *ast.SelectorExpr:
			if known := info.Uses[e.Sel]; known != nil {
				return flagVariable{object: known}
			}
			owner := variable(e.X).object
			if embedded := foreignPart(owner); embedded != nil {
				owner = embedded
			}
			return flagVariable{owner, e.Sel.Name}
		}
		return flagVariable{}
	}
	var visit func(ast.Node) bool
	visit = func(n ast.Node) bool {
		switch n := n.(type) {
		case *ast.CallExpr:
			target := flagTarget(n)
			if target == nil {
				use.reads[flagVariable{object: variable(n.Fun).object}] = true // a method reads its whole struct
				return true
			}
			use.declares[variable(target)] = types.ExprString(target)
			ast.Inspect(n.Fun, visit)
			return false
		case *ast.AssignStmt:
			if n.Tok != token.ASSIGN {
				return true
			}
			for _, value := range n.Rhs { // to assign a variable is not to read it
				ast.Inspect(value, visit)
			}
			return false
		case *ast.Ident, *ast.SelectorExpr:
			v := variable(n.(ast.Expr))
			use.reads[v] = true
			if _, ok := v.object.(*types.Func); ok {
				use.calls = append(use.calls, v.object)
			}
			if v.field != "" {
				return false // one field is not the whole struct
			}
		}
		return true
	}
	ast.Inspect(f.Body, visit)
	return use
}

// foreignPart returns the struct of another package that a variable's own struct embeds, or nil.
func foreignPart(v types.Object) types.Object {
	if v == nil || v.Type() == nil {
		return nil
	}
	t := v.Type()
	if p, ok := t.(*types.Pointer); ok {
		t = p.Elem()
	}
	if s, ok := t.Underlying().(*types.Struct); ok {
		for field := range s.Fields() {
			if field.Embedded() && field.Type().Underlying() == types.Typ[types.Invalid] {
				return field
			}
		}
	}
	return nil
}

// flagTarget returns the variable for which a call declares a flag, such as f.Add(&x, "--x", …) or addAsOfFlag(f, &x).
// It is nil for any other call, and for a flag that a function parses.
func flagTarget(call *ast.CallExpr) ast.Expr {
	var target ast.Expr
	name := types.ExprString(call.Fun)
	switch method := name[strings.LastIndex(name, ".")+1:]; {
	case slices.Contains([]string{"Add", "Require", "Choice", "Range"}, method) && len(call.Args) >= 3:
		target = call.Args[0]
	case strings.HasPrefix(name, "add") && strings.HasSuffix(name, "Flag"):
		target = call.Args[len(call.Args)-1]
	}
	if inner, ok := target.(*ast.CallExpr); ok && types.ExprString(inner.Fun) == "new" {
		return inner
	} else if ok && len(inner.Args) == 1 { // a conversion
		target = inner.Args[0]
	}
	if address, ok := target.(*ast.UnaryExpr); ok {
		return address.X
	}
	return nil
}
