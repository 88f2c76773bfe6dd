package i18n

import (
	"go/ast"
	"go/constant"
	"go/parser"
	"go/token"
	"go/types"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"text/template/parse"

	"golang.org/x/tools/go/packages"
)

// use is one occurrence of a message in Go or in a template.
type use struct {
	msg  Msg
	file string // relative to the module, with slashes
	line int
	args int // the number of arguments, or unknownArgs
}

// unknownArgs stands for the arguments of a message that is not formatted where it is written.
const unknownArgs = -1

// usesInModule finds the messages of all packages and their templates, without those of tests.
func usesInModule(t *testing.T) []use {
	t.Helper()
	root, err := filepath.Abs("../..")
	check(t, err)
	relative := func(path string) string {
		return filepath.ToSlash(strings.TrimPrefix(path, root+string(filepath.Separator)))
	}
	var uses []use
	for _, p := range loadModule(t, root) {
		for _, file := range p.Syntax {
			uses = append(uses, usesInGo(relative(p.Fset.File(file.Pos()).Name()), file, p.Fset, p.TypesInfo)...)
		}
		for _, path := range p.EmbedFiles {
			if filepath.Ext(path) != ".html" {
				continue
			}
			source, err := os.ReadFile(path)
			check(t, err)
			uses = append(uses, usesInTemplate(t, relative(path), string(source))...)
		}
	}
	return uses
}

// loadModule parses and type-checks the packages of the module. Asking packages.Load for their types would
// compile them all, which takes minutes after each change of the catalogue, because the catalogue is embedded.
func loadModule(t *testing.T, root string) []*packages.Package {
	t.Helper()
	mode := packages.NeedName | packages.NeedFiles | packages.NeedImports | packages.NeedEmbedFiles
	own, err := packages.Load(&packages.Config{Dir: root, Mode: mode}, "./...")
	check(t, err)
	m := module{}
	for _, p := range own {
		m[p.PkgPath] = p
	}
	var libraries []string
	for _, p := range own {
		for path := range p.Imports {
			if m[path] == nil && !slices.Contains(libraries, path) {
				libraries = append(libraries, path)
			}
		}
	}
	compiled, err := packages.Load(&packages.Config{Dir: root, Mode: packages.NeedName | packages.NeedTypes}, libraries...)
	check(t, err)
	if packages.PrintErrors(own)+packages.PrintErrors(compiled) > 0 {
		t.Fatal("the module does not load")
	}
	for _, p := range compiled {
		m[p.PkgPath] = p
	}
	for _, p := range own {
		_, err := m.Import(p.PkgPath)
		check(t, err)
	}
	return own
}

// module holds the packages of the module and the libraries that they import, by path. It is a [types.Importer].
type module map[string]*packages.Package

// Import returns the types of a package. If it has none yet, Import checks its source.
func (m module) Import(path string) (*types.Package, error) {
	p := m[path]
	if p.Types != nil {
		return p.Types, nil
	}
	p.Fset = token.NewFileSet()
	for _, name := range p.GoFiles {
		file, err := parser.ParseFile(p.Fset, name, nil, parser.SkipObjectResolution)
		if err != nil {
			return nil, err
		}
		p.Syntax = append(p.Syntax, file)
	}
	p.TypesInfo = &types.Info{Types: map[ast.Expr]types.TypeAndValue{}}
	config := types.Config{Importer: m}
	var err error
	p.Types, err = config.Check(path, p.Fset, p.Syntax, p.TypesInfo)
	return p.Types, err
}

// usesInGo finds the constants of type Msg in a file.
func usesInGo(name string, file *ast.File, fset *token.FileSet, info *types.Info) []use {
	var uses []use
	argsOf := map[ast.Expr]int{}
	ast.Inspect(file, func(n ast.Node) bool {
		expr, ok := n.(ast.Expr)
		if !ok {
			return true
		}
		if call, ok := expr.(*ast.CallExpr); ok {
			if i, ok := messageIndex(call, info); ok {
				argsOf[call.Args[i]] = len(call.Args) - i - 1
			}
		}
		typed := info.Types[expr]
		if typed.Value == nil || !isMsg(typed.Type) {
			return true
		}
		args, isCalled := argsOf[expr]
		if !isCalled {
			args = unknownArgs
		}
		msg := Msg(constant.StringVal(typed.Value))
		uses = append(uses, use{msg: msg, file: name, line: fset.Position(expr.Pos()).Line, args: args})
		return false
	})
	return uses
}

// messageIndex returns the position of the message in a call of a function that ends with (msg Msg, args ...any).
func messageIndex(call *ast.CallExpr, info *types.Info) (int, bool) {
	signature, ok := info.TypeOf(call.Fun).(*types.Signature)
	if !ok || !signature.Variadic() || call.Ellipsis.IsValid() {
		return 0, false
	}
	params := signature.Params()
	i := params.Len() - 2
	if i < 0 || i >= len(call.Args) || !isMsg(params.At(i).Type()) {
		return 0, false
	}
	rest, ok := params.At(i + 1).Type().(*types.Slice)
	return i, ok && types.IsInterface(rest.Elem())
}

func isMsg(t types.Type) bool {
	named, ok := types.Unalias(t).(*types.Named)
	return ok && named.Obj().Name() == "Msg" && named.Obj().Pkg().Name() == "i18n"
}

// usesInTemplate finds the calls of tr and trVI in a template file.
func usesInTemplate(t *testing.T, name, source string) []use {
	t.Helper()
	top := parse.New(name)
	top.Mode = parse.SkipFuncCheck
	trees := map[string]*parse.Tree{}
	_, err := top.Parse(source, "", "", trees)
	check(t, err)

	var uses []use
	visit := func(command *parse.CommandNode, isPiped bool) {
		function := command.Args[0].String()
		if function != "tr" && function != "trVI" {
			return
		}
		line := 1 + strings.Count(source[:command.Pos], "\n")
		text, ok := command.Args[min(1, len(command.Args)-1)].(*parse.StringNode)
		if !ok {
			t.Errorf("%s:%d: say needs a constant message", name, line)
			return
		}
		args := len(command.Args) - 2
		if isPiped {
			args++
		}
		uses = append(uses, use{msg: Msg(text.Text), file: name, line: line, args: args})
	}
	for _, tree := range trees {
		walkCommands(tree.Root, visit)
	}
	return uses
}

// walkCommands visits every command below a node. A piped command gets one more argument than it shows.
func walkCommands(node parse.Node, visit func(command *parse.CommandNode, isPiped bool)) {
	var children []parse.Node
	switch n := node.(type) {
	case *parse.ListNode:
		if n != nil {
			children = n.Nodes
		}
	case *parse.ActionNode:
		children = []parse.Node{n.Pipe}
	case *parse.TemplateNode:
		children = []parse.Node{n.Pipe}
	case *parse.ChainNode:
		children = []parse.Node{n.Node}
	case *parse.IfNode:
		children = []parse.Node{n.Pipe, n.List, n.ElseList}
	case *parse.RangeNode:
		children = []parse.Node{n.Pipe, n.List, n.ElseList}
	case *parse.WithNode:
		children = []parse.Node{n.Pipe, n.List, n.ElseList}
	case *parse.PipeNode:
		if n == nil {
			return
		}
		for i, command := range n.Cmds {
			visit(command, i > 0)
			children = append(children, command.Args...)
		}
	}
	for _, child := range children {
		walkCommands(child, visit)
	}
}

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
