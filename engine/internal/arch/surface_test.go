package arch

import (
	"flag"
	"fmt"
	"go/ast"
	"go/types"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

var update = flag.Bool("update", false, "rewrite testdata/surface.txt")

// surface lists the exported names of the public packages: one on each line, with its signature
// or its exported fields.
func surface(all []*pkg) string {
	var b strings.Builder
	for _, p := range all {
		if !isPublic(p) {
			continue
		}
		fmt.Fprintf(&b, "package %s\n", p.dir)
		short := func(other *types.Package) string {
			if other == p.types {
				return ""
			}
			return other.Name()
		}
		signature := func(f types.Object) string {
			return f.Name() + strings.TrimPrefix(types.TypeString(f.Type(), short), "func")
		}
		for _, name := range p.types.Scope().Names() {
			if !ast.IsExported(name) {
				continue
			}
			switch o := p.types.Scope().Lookup(name).(type) {
			case *types.Const:
				fmt.Fprintf(&b, "\tconst %s\n", name)
			case *types.Var:
				fmt.Fprintf(&b, "\tvar %s\n", name)
			case *types.Func:
				fmt.Fprintf(&b, "\tfunc %s\n", signature(o))
			case *types.TypeName:
				fmt.Fprintf(&b, "\ttype %s%s\n", name, exportedFields(o))
				for _, m := range exportedMethods(o) {
					fmt.Fprintf(&b, "\t\t%s\n", signature(m))
				}
			}
		}
	}
	return b.String()
}

func exportedFields(o *types.TypeName) string {
	s, ok := o.Type().Underlying().(*types.Struct)
	if !ok {
		return ""
	}
	var names []string
	for f := range s.Fields() {
		if f.Exported() {
			names = append(names, f.Name())
		}
	}
	return "{" + strings.Join(names, ", ") + "}"
}

// exportedMethods returns the methods that a type declares itself, sorted by name.
func exportedMethods(o *types.TypeName) (methods []*types.Func) {
	if i, ok := o.Type().Underlying().(*types.Interface); ok {
		methods = slices.Collect(i.ExplicitMethods())
	} else if named, ok := o.Type().(*types.Named); ok {
		methods = slices.Collect(named.Methods())
	}
	slices.SortFunc(methods, func(a, b *types.Func) int { return strings.Compare(a.Name(), b.Name()) })
	return slices.DeleteFunc(methods, func(m *types.Func) bool { return !m.Exported() })
}

// Whatever is exported is a commitment. This test makes each new one show in a review.
func TestSurface(t *testing.T) {
	const file = "testdata/surface.txt"
	got := surface(load(t).sorted())
	if *update {
		if err := os.WriteFile(file, []byte(got), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	want, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff(strings.Split(string(want), "\n"), strings.Split(got, "\n")); diff != "" {
		t.Errorf("the public surface has changed (-listed +exported); if that is meant, run go test ./engine/internal/arch -update\n%s", diff)
	}
}
