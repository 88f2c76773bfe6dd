package arch

import (
	"go/ast"
	"go/token"
	"testing"
)

// checkStatements reports two compressed forms that no common linter finds: a condition that relies on the
// precedence of && over ||, and a side effect in the header of an if or a switch.
func checkStatements(tree *ast.File, report reporter) {
	const sideEffect = "has a side effect in its header: make that a statement of its own"

	for n := range ast.Preorder(tree) {
		switch n := n.(type) {
		case *ast.BinaryExpr:
			if n.Op == token.LOR && (isBareAnd(n.X) || isBareAnd(n.Y)) {
				report(n, "mixes && with ||: name the parts, or add parentheses")
			}
		case *ast.IfStmt:
			if !onlyDeclares(n.Init) && !assignsTestedError(n.Init, n.Cond) {
				report(n, sideEffect)
			}
		case *ast.SwitchStmt:
			if !onlyDeclares(n.Init) {
				report(n, sideEffect)
			}
		case *ast.TypeSwitchStmt:
			if !onlyDeclares(n.Init) {
				report(n, sideEffect)
			}
		}
	}
}

// isBareAnd reports whether an expression is a && b, without parentheses around it.
func isBareAnd(e ast.Expr) bool {
	binary, ok := e.(*ast.BinaryExpr)
	return ok && binary.Op == token.LAND
}

// onlyDeclares reports whether the statement before the semicolon of a header is absent, or declares variables.
func onlyDeclares(header ast.Stmt) bool {
	if header == nil {
		return true
	}
	assignment, ok := header.(*ast.AssignStmt)
	return ok && assignment.Tok == token.DEFINE
}

// assignsTestedError reports whether a header has the form "x, err = f(); err != nil".
func assignsTestedError(header ast.Stmt, condition ast.Expr) bool {
	assignment, ok := header.(*ast.AssignStmt)
	if !ok || !isErr(assignment.Lhs[len(assignment.Lhs)-1]) {
		return false
	}
	for n := range ast.Preorder(condition) {
		if isErr(n) {
			return true
		}
	}
	return false
}

func isErr(n ast.Node) bool {
	name, ok := n.(*ast.Ident)
	return ok && name.Name == "err"
}

func TestStyleCheckReportsMixedBooleanOperatorsAndSideEffectsInConditions(t *testing.T) {
	expectBreaches(t, "cmd/motcua/planted.go", `package planted

func planted(a, b bool, n int, err error, f func() error, v any) {
	_ = a && b || n > 0 // mixes
	_ = n > 0 || a && b // mixes
	if n++; a { // side effect
	}
	if f(); a { // side effect
	}
	if n = 1; n > 0 { // side effect
	}
	if err = f(); a { // side effect
	}
	switch n = 1; { // side effect
	}
	switch n = 1; v.(type) { // side effect
	}
}
`)
}

func TestStyleCheckAcceptsPlainStatements(t *testing.T) {
	found := plant(t, "cmd/motcua", map[string]string{"planted.go": `// Package planted is plain.
package planted

func planted(a, b bool, n int, err error, f func() (int, error)) {
	_ = (a && b) || n > 0
	_ = a && (b || n > 0)
	if m := n + 1; m > 0 {
	}
	if n, err = f(); err != nil {
	}
	switch m := n + 1; m {
	}
}
`})
	if len(found) > 0 {
		t.Errorf("got %q", found)
	}
}
