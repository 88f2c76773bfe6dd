package arch

import (
	"bytes"
	"fmt"
	"go/build"
	"go/types"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

// For a package with in-package tests, go test compiles the package a second time. It also compiles again every package
// that depends on it and that its external tests use. These are the most lines that may be compiled again.
const (
	maxOwnRecompiled    = 5000 // unless the in-package tests have a quarter as many lines as the package
	maxOthersRecompiled = 1000
)

// testedInPackage lists the large packages whose few in-package tests check something that no result shows.
var testedInPackage = map[string]string{
	"adapters/httpapi":  "the types behind the schemas, from which descriptions.json is generated",
	"adapters/render":   "the geometry of maps and timelines",
	"cmd/internal/city": "recovery from a script that panics",
}

// testBuild is what go test compiles for one package. Imports are folders of this module.
type testBuild struct {
	lines, inPackageTestLines    int
	imports, externalTestImports []string
}

func TestTestsMakeGoCompileLittleCodeTwice(t *testing.T) {
	builds := map[string]testBuild{}
	for _, p := range load(t).sorted() {
		folder, err := build.ImportDir(filepath.Join(root, p.dir), 0)
		if err != nil {
			t.Fatal(err)
		}
		builds[p.dir] = testBuild{
			lines: countLines(t, folder.Dir, folder.GoFiles), inPackageTestLines: countLines(t, folder.Dir, folder.TestGoFiles),
			imports: ownFolders(folder.Imports), externalTestImports: ownFolders(folder.XTestImports),
		}
	}

	for _, breach := range recompilations(builds) {
		t.Error(breach)
	}
	for dir := range testedInPackage {
		if !builds[dir].isLargeForItsTests() {
			t.Errorf("%s needs no exception in testedInPackage", dir)
		}
	}
}

func TestPlantedRecompilationsAreFound(t *testing.T) {
	found := recompilations(map[string]testBuild{
		"large":    {lines: 9000, inPackageTestLines: 30},
		"thorough": {lines: 9000, inPackageTestLines: 3000},
		"mixed":    {lines: 100, inPackageTestLines: 30, externalTestImports: []string{"above"}},
		"between":  {lines: 600, imports: []string{"mixed"}},
		"above":    {lines: 600, imports: []string{"between", "large"}},
		"external": {lines: 9000, externalTestImports: []string{"above"}},
	})
	if len(found) != 2 || !strings.HasPrefix(found[0], "large:") || !strings.Contains(found[1], "1200 lines of [above between]") {
		t.Errorf("found %q, want the packages large and mixed", found)
	}
}

func (b testBuild) isLargeForItsTests() bool {
	return b.inPackageTestLines > 0 && b.lines > max(maxOwnRecompiled, 4*b.inPackageTestLines)
}

// recompilations reports the packages whose tests make Go compile too many lines again.
func recompilations(builds map[string]testBuild) (breaches []string) {
	for _, dir := range slices.Sorted(maps.Keys(builds)) {
		b := builds[dir]
		if b.inPackageTestLines == 0 {
			continue
		}
		if b.isLargeForItsTests() && testedInPackage[dir] == "" {
			breaches = append(breaches, fmt.Sprintf(
				"%s: %d lines of in-package tests make Go compile %d lines again; write external tests", dir, b.inPackageTestLines, b.lines))
		}

		var between []string
		lines := 0
		for _, used := range dependencies(builds, b.externalTestImports) {
			if slices.Contains(dependencies(builds, builds[used].imports), dir) {
				between = append(between, used)
				lines += builds[used].lines
			}
		}
		if lines > maxOthersRecompiled {
			breaches = append(breaches, fmt.Sprintf(
				"%s: mixing in-package and external tests makes Go compile %d lines of %v again; use one kind", dir, lines, between))
		}
	}
	return breaches
}

// dependencies returns dirs and all that they import, directly or not, sorted.
func dependencies(builds map[string]testBuild, dirs []string) []string {
	seen := map[string]bool{}
	for queue := slices.Clone(dirs); len(queue) > 0; queue = queue[1:] {
		if !seen[queue[0]] {
			seen[queue[0]] = true
			queue = append(queue, builds[queue[0]].imports...)
		}
	}
	return slices.Sorted(maps.Keys(seen))
}

func ownFolders(imports []string) (dirs []string) {
	for _, path := range imports {
		if dir, ours := strings.CutPrefix(path, module); ours {
			dirs = append(dirs, dir)
		}
	}
	return dirs
}

func countLines(t *testing.T, dir string, files []string) (lines int) {
	t.Helper()
	for _, name := range files {
		text, err := os.ReadFile(filepath.Join(dir, name))
		if err != nil {
			t.Fatal(err)
		}
		lines += bytes.Count(text, []byte("\n"))
	}
	return lines
}

// cheapGenerics lists the generic types that a client may reach although they have methods. Those are few and tiny.
var cheapGenerics = []string{"atomic.Pointer", "apicall.Handle", "batch.doer", "casefile.GrowingList"}

// A package that names a type compiles the methods of every generic type that it can reach from there, through fields
// and signatures, even private ones. Most of our packages name engine.Client, and so does every embedder.
func TestClientReachesNoCostlyGenericType(t *testing.T) {
	client := load(t).packages[module+"engine"].types.Scope().Lookup("Client")
	for _, route := range costlyGenerics(client.Type()) {
		t.Errorf("hide this generic type behind an interface, or give it functions instead of methods:\n%s", route)
	}
}

func TestPlantedGenericTypesAreFound(t *testing.T) {
	p := &pkg{dir: "engine/planted"}
	if err := p.add("planted.go", `package planted

type Client struct{ parts map[string][]*part }

type part struct{ plain pair[int] }

func (part) find() (found list[int]) { return nil }

type pair[T any] struct{ a, b T }

type list[T any] []T

func (l list[T]) first() T { return l[0] }
`); err != nil {
		t.Fatal(err)
	}
	load(t).typeCheck(p)

	want := []string{"planted.Client → parts → planted.part → find → planted.list"}
	if got := costlyGenerics(p.types.Scope().Lookup("Client").Type()); !slices.Equal(got, want) {
		t.Errorf("found %q, want %q", got, want)
	}
}

// costlyGenerics returns a route from start to each generic type with methods, apart from cheapGenerics.
func costlyGenerics(start types.Type) (routes []string) {
	seen := map[string]bool{}
	var visit func(t types.Type, route string)
	visit = func(t types.Type, route string) {
		t = types.Unalias(t)
		if named, ok := t.(*types.Named); ok {
			if named.Obj().Pkg() == nil || seen[named.String()] {
				return
			}
			seen[named.String()] = true

			name := qualifiedName(named.Obj())
			if name == "sql.Tx" { // the API takes one, so it cannot be hidden
				return
			}
			route += name
			isGeneric := named.TypeArgs().Len() > 0 && (named.NumMethods() > 0 || types.IsInterface(named))
			// The methods of reflect.Type return generic iterators, for which Go compiles some sixty wrappers.
			if name == "reflect.Type" || (isGeneric && !slices.Contains(cheapGenerics, name)) {
				routes = append(routes, route)
				return
			}
			route += " → "
		}
		for _, part := range partsOf(t) {
			visit(part.typ, route+part.label)
		}
	}
	visit(start, "")
	return routes
}

// typePart is a type that the declaration of another type mentions.
type typePart struct {
	label string // the field or method that mentions it, with an arrow, or ""
	typ   types.Type
}

func partsOf(t types.Type) (parts []typePart) {
	member := func(o types.Object) { parts = append(parts, typePart{o.Name() + " → ", o.Type()}) }
	unnamed := func(t types.Type) { parts = append(parts, typePart{typ: t}) }
	switch t := t.(type) {
	case *types.Named:
		unnamed(t.Underlying())
		for argument := range t.TypeArgs().Types() {
			unnamed(argument)
		}
		for method := range t.Methods() {
			member(method)
		}
	case *types.Struct:
		for field := range t.Fields() {
			member(field)
		}
	case *types.Interface:
		for method := range t.Methods() {
			member(method)
		}
	case *types.Signature:
		for _, v := range slices.AppendSeq(slices.Collect(t.Params().Variables()), t.Results().Variables()) {
			unnamed(v.Type())
		}
	case *types.Map:
		unnamed(t.Key())
		unnamed(t.Elem())
	case interface{ Elem() types.Type }: // a pointer, slice, array or channel
		unnamed(t.Elem())
	}
	return parts
}
