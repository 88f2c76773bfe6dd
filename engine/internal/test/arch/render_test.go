package arch

import (
	"fmt"
	"maps"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"golang.org/x/tools/go/packages"
)

// embedded lists what a program imports to run the engine on a store. It stands for such a program,
// so none of these packages may link anything in rendering, directly or through another package.
var embedded = slices.Concat(features, []string{
	"engine", "engine/enginetest", "engine/examples/first", "adapters/memory", "adapters/sqlite", "adapters/postgres",
})

// rendering lists package render and the libraries that only rendering needs.
var rendering = []string{
	module + "adapters/render", "github.com/jedib0t/go-pretty", "rsc.io/qr", "github.com/xuri/excelize/v2", "encoding/csv",
}

// loadImports loads the import graphs of folders of the module. planted maps the names of extra
// files to their contents.
func loadImports(t *testing.T, planted map[string]string, folders ...string) []*packages.Package {
	t.Helper()
	dir, err := filepath.Abs(root)
	if err != nil {
		t.Fatal(err)
	}
	config := &packages.Config{Dir: dir, Mode: packages.NeedName | packages.NeedImports | packages.NeedDeps, Overlay: map[string][]byte{}}
	for name, text := range planted {
		config.Overlay[filepath.Join(dir, name)] = []byte(text)
	}
	var patterns []string
	for _, folder := range folders {
		patterns = append(patterns, module+folder)
	}
	roots, err := packages.Load(config, patterns...)
	if err != nil {
		t.Fatal(err)
	}
	for p := range packages.Postorder(roots) {
		if len(p.Errors) > 0 {
			t.Fatal(p.Errors)
		}
	}
	return roots
}

// linkedRendering describes each import through which an embedded package links rendering code.
func linkedRendering(t *testing.T, planted map[string]string) (breaches []string) {
	t.Helper()
	for p := range packages.Postorder(loadImports(t, planted, embedded...)) {
		for _, imported := range slices.Sorted(maps.Keys(p.Imports)) {
			if in(imported, rendering) && !in(p.PkgPath, rendering) {
				breaches = append(breaches, fmt.Sprintf("%s imports %s", strings.TrimPrefix(p.PkgPath, module), imported))
			}
		}
	}
	return breaches
}

func TestEngineAndStorePackagesImportNoRenderingLibrary(t *testing.T) {
	for _, breach := range linkedRendering(t, nil) {
		t.Errorf("%s, so a program that embeds the engine links it; move that code to adapters/render", breach)
	}
}

func TestImportCheckDetectsIndirectDependencyOnRenderingLibrary(t *testing.T) {
	// None of these three packages is listed in embedded, so the check must follow the imports.
	got := linkedRendering(t, map[string]string{
		"engine/view/planted.go":                `package view; import _ "github.com/jedib0t/go-pretty/v6/table"`,
		"engine/calendar/planted.go":            `package calendar; import _ "rsc.io/qr"`,
		"adapters/internal/sqlstore/planted.go": `package sqlstore; import _ "` + module + `adapters/render"`,
	})
	for _, want := range []string{
		"engine/view imports github.com/jedib0t/go-pretty/v6/table",
		"engine/calendar imports rsc.io/qr",
		"adapters/internal/sqlstore imports " + module + "adapters/render",
	} {
		if !slices.Contains(got, want) {
			t.Errorf("%q is not among %q", want, got)
		}
	}
}
