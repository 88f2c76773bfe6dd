package arch

import (
	"go/ast"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"testing"
)

// linkedFunction matches a link whose text is a function or a method, and whose target is a Go file.
var linkedFunction = regexp.MustCompile("\\[`([\\w.]+)`\\]\\((?:\\.\\./){3}(\\S+\\.go)\\)")

func TestFunctionsLinkedFromArchitectureDocExist(t *testing.T) {
	page, err := os.ReadFile(filepath.Join(root, "cmd/motcua/docs/architecture.md"))
	if err != nil {
		t.Fatal(err)
	}

	links := linkedFunction.FindAllStringSubmatch(string(page), -1)
	if len(links) == 0 {
		t.Fatal("the reading path names no function")
	}
	for _, link := range links {
		name, file := link[1], link[2]
		if !slices.Contains(functionsIn(load(t), file), name) {
			t.Errorf("the reading path in architecture.md names %s, which is not in %s", name, file)
		}
	}
}

// functionsIn returns the functions that a file declares, with methods as Type.Method.
func functionsIn(m *program, file string) (names []string) {
	p := m.packages[module+path.Dir(file)]
	if p == nil {
		return nil
	}
	for _, tree := range p.files {
		if positions.File(tree.Pos()).Name() != file {
			continue
		}
		for _, d := range tree.Decls {
			function, ok := d.(*ast.FuncDecl)
			switch {
			case !ok:
			case function.Recv == nil:
				names = append(names, function.Name.Name)
			default:
				names = append(names, baseName(function.Recv.List[0].Type)+"."+function.Name.Name)
			}
		}
	}
	return names
}
