package arch

import (
	"go/constant"
	"go/types"
	"slices"
	"testing"
)

// A program must be able to name each value of these types without importing the package that declares the type.
func TestStablePackagesHaveConstantForEveryEnumeratedValue(t *testing.T) {
	loaded := load(t).sorted()
	for original, public := range map[string]string{
		"attribution.Kind":   "view.PartyKind",
		"casefile.Code":      "casefile.Code",
		"casefile.Problem":   "casefile.Problem",
		"finding.Family":     "finding.Family",
		"finding.Part":       "finding.Part",
		"indicator.Severity": "indicator.Severity",
		"journal.Kind":       "journal.Kind",
		"procedure.Outcome":  "view.Outcome",
		"procedure.WaitsFor": "view.WaitsFor",
	} {
		var got, want []string
		for _, p := range loaded {
			if slices.Contains(promised, p.dir) {
				got = append(got, exportedValues(p, public)...)
			} else {
				want = append(want, exportedValues(p, original)...)
			}
		}

		slices.Sort(got)
		slices.Sort(want)
		want = slices.Compact(want)
		if len(want) == 0 || !slices.Equal(got, want) {
			t.Errorf("%s has the values %q, but packages view and errs have constants for %q", original, want, got)
		}
	}
}

// exportedValues returns the values of the constants that p exports with the type typeName.
func exportedValues(p *pkg, typeName string) (values []string) {
	scope := p.types.Scope()
	for _, name := range scope.Names() {
		c, ok := scope.Lookup(name).(*types.Const)
		if !ok || !c.Exported() {
			continue
		}
		if named, ok := types.Unalias(c.Type()).(*types.Named); ok && qualifiedName(named.Obj()) == typeName {
			values = append(values, constant.StringVal(c.Val()))
		}
	}
	return values
}
