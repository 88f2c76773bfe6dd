package arch

import (
	"go/ast"
	"go/types"
	"strings"
	"testing"
)

// editionsFile is the only file that may say which rules edition has which rule.
const editionsFile = "engine/domain/journal/edition.go"

// checkNoEditionNumbers reports each constant edition other than journal.RulesEdition, and each comparison of an
// edition with a constant. Comparing the editions of two entries is allowed.
func checkNoEditionNumbers(info *types.Info, tree *ast.File, report reporter) {
	const breach = "uses the number of a rules edition; call a method of journal.Edition instead"
	isConstant := func(e ast.Expr) bool { return info.Types[e].Value != nil }

	ast.Inspect(tree, func(n ast.Node) bool {
		e, ok := n.(ast.Expr)
		if !ok {
			return true
		}
		if isConstant(e) && isEdition(info, e) && !strings.HasSuffix("."+types.ExprString(e), ".RulesEdition") {
			report(e, breach)
			return false
		}
		if pair, ok := e.(*ast.BinaryExpr); ok {
			if (isEdition(info, pair.X) && isConstant(pair.Y)) || (isConstant(pair.X) && isEdition(info, pair.Y)) {
				report(e, breach)
				return false
			}
		}
		return true
	})
}

// isEdition reports whether e is a journal.Edition, a conversion of one, or the edition in a view.Entry.
func isEdition(info *types.Info, e ast.Expr) bool {
	switch e := ast.Unparen(e).(type) {
	case *ast.CallExpr:
		if info.Types[e.Fun].IsType() && isEdition(info, e.Args[0]) {
			return true
		}
	case *ast.SelectorExpr:
		if e.Sel.Name == "Rules" && info.TypeOf(e) == types.Typ[types.Int] {
			return true
		}
	}
	named, ok := types.Unalias(info.TypeOf(e)).(*types.Named)
	return ok && qualifiedName(named.Obj()) == "journal.Edition"
}

func TestEditionCheckReportsPlantedNumbers(t *testing.T) {
	expectBreaches(t, "engine/internal/convert/presenter/planted.go", `package planted

import "github.com/motcua/motcua/engine/domain/journal"
import "github.com/motcua/motcua/engine/view"

func planted(e *journal.Entry, shown view.Entry) {
	_ = e.Rules >= journal.Edition8 // number of a rules edition
	_ = 9 > e.Rules // number of a rules edition
	_ = e.Rules == journal.RulesEdition // number of a rules edition
	_ = int(e.Rules) < 10 // number of a rules edition
	_ = shown.Rules < 10 // number of a rules edition
	_ = max(e.Rules, journal.FirstRulesEdition) // number of a rules edition
	switch e.Rules {
	case 7: // number of a rules edition
	}
}
`)
}
