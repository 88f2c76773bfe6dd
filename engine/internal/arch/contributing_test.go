package arch

import (
	"go/ast"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// contributingSection returns the text of CONTRIBUTING.md under a heading of the second level.
func contributingSection(t *testing.T, heading string) string {
	t.Helper()
	page, err := os.ReadFile(filepath.Join(root, ".github/CONTRIBUTING.md"))
	if err != nil {
		t.Fatal(err)
	}
	_, section, found := strings.Cut(string(page), "\n## "+heading+"\n")
	if !found {
		t.Fatalf("CONTRIBUTING.md has no section %q", heading)
	}
	section, _, _ = strings.Cut(section, "\n## ")
	return section
}

func TestTheMapHasEveryPackage(t *testing.T) {
	section := contributingSection(t, "The map of packages")
	for _, p := range load(t).sorted() {
		if rows := strings.Count(section, "\n| [`"+p.dir+"`]"); rows != 1 {
			t.Errorf("the map in CONTRIBUTING.md has %d rows for %s, want 1", rows, p.dir)
		}
	}
}

// linkedFunction matches a link whose text is a function or a method, and whose target is a Go file.
var linkedFunction = regexp.MustCompile("\\[`([\\w.]+)`\\]\\(\\.\\./(\\S+\\.go)\\)")

func TestTheReadingPathNamesWhatExists(t *testing.T) {
	links := linkedFunction.FindAllStringSubmatch(contributingSection(t, "Follow one command"), -1)
	if len(links) == 0 {
		t.Fatal("the reading path names no function")
	}
	for _, link := range links {
		name, file := link[1], link[2]
		if !slices.Contains(functionsIn(load(t), file), name) {
			t.Errorf("the reading path in CONTRIBUTING.md names %s, which is not in %s", name, file)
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
