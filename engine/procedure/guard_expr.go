package procedure

import (
	"slices"

	"cel.dev/cel-go/common/ast"
	"cel.dev/cel-go/common/operators"
)

func isIdent(e ast.Expr, name string) bool { return e.Kind() == ast.IdentKind && e.AsIdent() == name }

// selectedField returns F if e is root.F or has(root.F).
func selectedField(e ast.Expr, root string) (field string, ok bool) {
	if e.Kind() != ast.SelectKind || !isIdent(e.AsSelect().Operand(), root) {
		return "", false
	}
	return e.AsSelect().FieldName(), true
}

// selectedChild returns N and F if e is children.N.F.
func selectedChild(e ast.Expr) (child, field string, ok bool) {
	if e.Kind() != ast.SelectKind {
		return "", "", false
	}
	child, ok = selectedField(e.AsSelect().Operand(), "children")
	return child, e.AsSelect().FieldName(), ok
}

// operator returns CEL's name of the operator or function that e calls, or "" if e is not a call.
func operator(e ast.Expr) string {
	if e.Kind() != ast.CallKind {
		return ""
	}
	return e.AsCall().FunctionName()
}

// operands returns the direct subexpressions of e.
func operands(e ast.Expr) []ast.Expr {
	switch e.Kind() {
	case ast.SelectKind:
		return []ast.Expr{e.AsSelect().Operand()}
	case ast.ListKind:
		return e.AsList().Elements()
	case ast.ComprehensionKind:
		l := e.AsComprehension()
		return []ast.Expr{l.IterRange(), l.AccuInit(), l.LoopCondition(), l.LoopStep(), l.Result()}
	case ast.CallKind:
		call := e.AsCall()
		if call.IsMemberFunction() {
			return append([]ast.Expr{call.Target()}, call.Args()...)
		}
		return call.Args()
	}
	return nil
}

// mentionedFields returns the fields that e reads or tests with has().
func mentionedFields(e ast.Expr) []string {
	if field, ok := selectedField(e, "data"); ok {
		return []string{field}
	}
	return slices.Concat(mapSlice(operands(e), mentionedFields)...)
}

// visitReads calls read for every field whose value e needs, passing the names that are known
// at that point. CEL's && and || take their result from whichever side decides, so each side
// may rely on the has() tests of the other.
func visitReads(e ast.Expr, known nameSet, read func(string, nameSet)) {
	if field, ok := selectedField(e, "data"); ok {
		if !e.AsSelect().IsTestOnly() {
			read(field, known)
		}
		return
	}
	switch args := operands(e); operator(e) {
	case operators.LogicalAnd, operators.LogicalOr:
		undecided := operator(e) == operators.LogicalAnd // the value of one side that makes the other matter
		visitReads(args[0], known.with(knownIf(args[1], undecided)...), read)
		visitReads(args[1], known.with(knownIf(args[0], undecided)...), read)
	case operators.Conditional:
		visitReads(args[0], known, read)
		visitReads(args[1], known.with(knownIf(args[0], true)...), read)
		visitReads(args[2], known.with(knownIf(args[0], false)...), read)
	default:
		for _, x := range args {
			visitReads(x, known, read)
		}
	}
}

// ensuredBy returns the fields that must be known if g is true.
func ensuredBy(g *Guard) nameSet {
	if g == nil || g.expr == nil {
		return nil
	}
	return knownIf(g.expr, true)
}

// knownIf returns the fields that must be known if e evaluates to result.
func knownIf(e ast.Expr, result bool) nameSet {
	if field, ok := selectedField(e, "data"); ok && result && e.AsSelect().IsTestOnly() {
		return nameSet{field}
	}
	switch op, args := operator(e), operands(e); {
	case op == operators.LogicalNot:
		return knownIf(args[0], !result)
	case op == operators.LogicalAnd && result, op == operators.LogicalOr && !result:
		return knownIf(args[0], result).with(knownIf(args[1], result)...)
	}
	return nil
}
