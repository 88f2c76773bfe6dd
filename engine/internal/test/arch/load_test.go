package arch

import (
	"errors"
	"fmt"
	"go/ast"
	"go/build"
	"go/doc"
	"go/parser"
	"go/token"
	"go/types"
	"io/fs"
	"maps"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"

	"golang.org/x/tools/go/packages"
)

// root is the folder of the module, as seen from this package.
const root = "../../../.."

// positions holds every parsed file under its path from root.
var positions = token.NewFileSet()

// pkg is a package of the module, or one that a test has invented to break a rule.
type pkg struct {
	dir        string      // relative to root
	files      []*ast.File // without tests
	hasExample bool        // whether a test file has an example with output
	types      *types.Package
	info       *types.Info
	typeErrors []error
}

// program is the module with its libraries. The module is type-checked from source, which takes
// about a second. Asking the go command for its types would compile all of it.
type program struct {
	packages  map[string]*pkg           // by import path
	libraries map[string]*types.Package // by import path, read from the build cache
}

// load returns the module, which is read once for all tests.
func load(t *testing.T) *program {
	t.Helper()
	m, err := loadOnce()
	if err != nil {
		t.Fatal(err)
	}
	return m
}

var loadOnce = sync.OnceValues(func() (*program, error) {
	m := &program{packages: map[string]*pkg{}, libraries: map[string]*types.Package{}}
	if err := fs.WalkDir(os.DirFS(root), ".", m.readFolder); err != nil {
		return nil, err
	}
	if err := m.readLibraries(); err != nil {
		return nil, err
	}
	for _, p := range m.sorted() {
		if _, err := m.Import(module + p.dir); err != nil {
			return nil, err
		}
	}
	return m, nil
})

// sorted returns the packages of the module in the order of their folders.
func (m *program) sorted() []*pkg {
	return slices.SortedFunc(maps.Values(m.packages), func(a, b *pkg) int { return strings.Compare(a.dir, b.dir) })
}

// readFolder is an [fs.WalkDirFunc] that parses the packages which the pattern ./... matches.
func (m *program) readFolder(dir string, entry fs.DirEntry, err error) error {
	if err != nil || !entry.IsDir() || dir == "." {
		return err
	}
	_, err = os.Stat(filepath.Join(root, dir, "go.mod"))
	if isModule := err == nil; isModule || entry.Name() == "testdata" || strings.ContainsAny(entry.Name()[:1], "._") {
		return fs.SkipDir
	}
	folder, err := build.ImportDir(filepath.Join(root, dir), 0)
	if _, isEmpty := errors.AsType[*build.NoGoError](err); isEmpty {
		return nil
	} else if err != nil {
		return err
	}
	p := &pkg{dir: dir}
	for _, name := range slices.Concat(folder.GoFiles, folder.CgoFiles, folder.TestGoFiles, folder.XTestGoFiles) {
		text, err := os.ReadFile(filepath.Join(folder.Dir, name))
		if err != nil {
			return err
		}
		if err := p.add(name, string(text)); err != nil {
			return err
		}
	}
	if len(p.files) > 0 {
		m.packages[module+dir] = p
	}
	return nil
}

// add parses a file of the package. A test file is read only for its examples.
func (p *pkg) add(name, text string) error {
	isTest := strings.HasSuffix(name, "_test.go")
	if isTest && !strings.Contains(text, "func Example") {
		return nil
	}
	tree, err := parser.ParseFile(positions, path.Join(p.dir, name), text, parser.ParseComments|parser.SkipObjectResolution)
	if err != nil {
		return err
	}
	if !isTest {
		p.files = append(p.files, tree)
	} else if slices.ContainsFunc(doc.Examples(tree), func(e *doc.Example) bool { return e.Output != "" }) {
		p.hasExample = true
	}
	return nil
}

// readLibraries reads the types of the packages outside the module that its code imports or a ban names.
func (m *program) readLibraries() error {
	paths := slices.Collect(maps.Values(bannedPackages))
	paths = slices.DeleteFunc(paths, func(path string) bool { return strings.HasPrefix(path, module) })
	for _, p := range m.packages {
		for _, tree := range p.files {
			for _, spec := range tree.Imports {
				if !strings.HasPrefix(importPath(spec), module) {
					paths = append(paths, importPath(spec))
				}
			}
		}
	}
	slices.Sort(paths)
	libraries, err := packages.Load(&packages.Config{Mode: packages.NeedName | packages.NeedTypes}, slices.Compact(paths)...)
	if err != nil {
		return err
	}
	for _, library := range libraries {
		if len(library.Errors) > 0 {
			return library.Errors[0]
		}
		m.libraries[library.PkgPath] = library.Types
	}
	return nil
}

// Import implements [types.Importer]. It type-checks a package of the module at its first import.
func (m *program) Import(path string) (*types.Package, error) {
	if library := m.libraries[path]; library != nil {
		return library, nil
	}
	p := m.packages[path]
	if p == nil {
		return nil, fmt.Errorf("there is no package %s", path)
	}
	if p.info == nil {
		m.typeCheck(p)
	}
	if p.types == nil {
		return nil, fmt.Errorf("%s is part of an import cycle", path)
	}
	return p.types, errors.Join(p.typeErrors...)
}

// typeCheck fills in the types of a package. It continues after errors, because planted code need not compile.
func (m *program) typeCheck(p *pkg) {
	p.info = &types.Info{
		Types: map[ast.Expr]types.TypeAndValue{}, Selections: map[*ast.SelectorExpr]*types.Selection{},
		Defs: map[*ast.Ident]types.Object{}, Uses: map[*ast.Ident]types.Object{},
	}
	config := types.Config{Importer: m, Error: func(err error) { p.typeErrors = append(p.typeErrors, err) }}
	p.types, _ = config.Check(module+p.dir, positions, p.files, p.info) // the errors are in typeErrors
}

func importPath(spec *ast.ImportSpec) string { return strings.Trim(spec.Path.Value, `"`) }
