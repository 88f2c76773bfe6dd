package procedure

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"cel.dev/cel-go/common/ast"
	"cel.dev/cel-go/common/operators"
	"cel.dev/cel-go/common/types"
	"cel.dev/cel-go/common/types/ref"

	"github.com/motcua/motcua/engine/i18n"
)

// guardCheck checks the syntax tree of a guard before type checking. It reports features of
// CEL that guards may not use (C18), nested comprehensions (C19), reads of personal fields
// (C20), undeclared classes (C03), and literals that cannot be a value of the fact they are
// compared with (C22). CEL would accept these, or report them less clearly.
type guardCheck struct {
	c      *compiler
	path   string
	faulty bool
}

// roots are the variables that may appear only before a dot.
var roots = []string{"data", "visits", "count", "children", "clocks"}

func (gc *guardCheck) addError(code string, args ...string) {
	gc.c.addError(code, gc.path, args...)
	gc.faulty = true
}

// unsupported reports a feature of CEL that guards may not use.
func (gc *guardCheck) unsupported(name string) {
	gc.addError("C18", i18n.T("%s is not part of the guard language", name).String())
}

// walk checks expr and its subexpressions. loop is the comprehension around it, such as all() or exists(), or nil.
func (gc *guardCheck) walk(expr ast.Expr, loop ast.ComprehensionExpr) {
	switch expr.Kind() {
	case ast.LiteralKind:
		switch value := expr.AsLiteral().(type) {
		case types.String, types.Int, types.Bool:
		default: // no fact is a float, an unsigned number, bytes or null; checkDecimals takes a Decimal's literal
			gc.unsupported(value.Type().TypeName())
		}

	case ast.IdentKind:
		// A bare root, such as data, has no value of its own. CEL's type check reports unknown identifiers.
		if isRoot(expr) {
			gc.unsupported(expr.AsIdent())
		}

	case ast.SelectKind:
		gc.checkFieldRead(expr)
		gc.checkPeriodRead(expr)
		if isRoot(expr.AsSelect().Operand()) {
			return // a root is allowed here, but walking into it would report it
		}

	case ast.CallKind:
		name := operator(expr)
		// Guards may use only a subset of CEL's operators and functions, which operations lists.
		if !slices.ContainsFunc(operations, func(o operation) bool { return o.name == name }) {
			gc.unsupported(strings.ReplaceAll(name, "_", "")) // CEL marks the operands with _, as in _[_]
			return
		}
		if gc.checkDecimals(expr) {
			return // both operands are checked, and walking into the Decimal would report it
		}
		gc.checkComparison(expr.AsCall(), loop)

	case ast.ComprehensionKind:
		// Nested loops would multiply the cost of a guard, so that even a short one could be slow.
		if loop != nil {
			gc.addError("C19 nested")
		}
		loop = expr.AsComprehension()

	case ast.ListKind: // only the elements need a check
	default: // a map or a struct
		gc.unsupported("{}")
	}

	for _, operand := range operands(expr) {
		gc.walk(operand, loop)
	}
}

// checkFieldRead reports if e reads a personal field (C20) or a Decimal (C18). The comparisons in which a Decimal
// may stand go to checkDecimals instead.
func (gc *guardCheck) checkFieldRead(e ast.Expr) {
	field := gc.fieldRead(e)
	switch {
	case field == nil:
	case field.Personal:
		gc.addError("C20", field.Name)
	case field.Type == Decimal:
		gc.addError("C18", i18n.T("%s can only be compared with a number or a decimal field", field.Name).String())
	}
}

func isRoot(e ast.Expr) bool { return e.Kind() == ast.IdentKind && slices.Contains(roots, e.AsIdent()) }

// fieldRead returns the declared field F if e is data.F, and nil otherwise, also for has(data.F).
func (gc *guardCheck) fieldRead(e ast.Expr) *Field {
	if name, ok := selectedField(e, "data"); ok && !e.AsSelect().IsTestOnly() {
		return gc.c.def.field(name)
	}
	return nil
}

// comparisons are the operators whose operands must have the same type.
var comparisons = []string{
	operators.Equals, operators.NotEquals, operators.Less, operators.LessEquals,
	operators.Greater, operators.GreaterEquals,
}

// checkComparison checks the literals on one side of a comparison or of "in" against the fact
// on the other side.
func (gc *guardCheck) checkComparison(call ast.CallExpr, loop ast.ComprehensionExpr) {
	args := call.Args()
	if len(args) != 2 { // walk also passes calls that compare nothing, such as a negation
		return
	}
	left := args[0]
	right := args[1]

	switch name := call.FunctionName(); {
	case slices.Contains(comparisons, name): // the literal may stand on either side
		gc.checkLiterals([]ast.Expr{right}, gc.domain(left, loop))
		gc.checkLiterals([]ast.Expr{left}, gc.domain(right, loop))
	case name == operators.In && right.Kind() == ast.ListKind:
		gc.checkLiterals(operands(right), gc.domain(left, loop))
	case name == operators.In && isIdent(right, "outcomes"):
		gc.checkLiterals([]ast.Expr{left}, outcomeField)
	case name == operators.In && isIdent(right, "classes"):
		// Only a literal can be looked up here. Any other expression has its value only when the guard is evaluated.
		if class, isLiteral := stringLiteral(left); isLiteral && findNamed(gc.c.def.Classes, class) == nil {
			gc.addError("C03 class", class)
		}
	}
}

// stringLiteral returns the text of e if e is a literal string.
func stringLiteral(e ast.Expr) (string, bool) {
	if e.Kind() != ast.LiteralKind {
		return "", false
	}
	text, isString := e.AsLiteral().(types.String)
	return string(text), isString
}

// checkPeriodRead reports if e asks whether a period is overdue (C18), which it never is.
func (gc *guardCheck) checkPeriodRead(e ast.Expr) {
	name, isDeclared := selectedField(e.AsSelect().Operand(), "clocks")
	if !isDeclared || e.AsSelect().FieldName() != "overdue" {
		return
	}
	if timer := gc.c.def.timer(name); timer != nil && timer.IsPeriod {
		gc.addError("C18", i18n.T("timer %s only measures a period and has no due date, so it is never overdue; test expired instead", name).String())
	}
}

// outcomeField describes an element of the variable outcomes.
var outcomeField = &Field{Name: "outcomes", Type: Enum, Values: toStrings(outcomes)}

// domain describes, as a field, the values that e can have. It returns nil unless e reads a declared field, the state
// or outcome of a child, or the variable of a loop over outcomes.
func (gc *guardCheck) domain(e ast.Expr, loop ast.ComprehensionExpr) *Field {
	if loop != nil && isIdent(loop.IterRange(), "outcomes") && isIdent(e, loop.IterVar()) {
		return outcomeField
	}
	if child, field, ok := selectedChild(e); ok {
		return &Field{Name: "children." + child + "." + field, Type: Enum, Values: gc.childValues(child, field)}
	}
	return gc.fieldRead(e)
}

// childValues returns the possible values of children.NAME.state or children.NAME.outcome: ""
// before the child has ended, the ends of its procedure, and the outcome cancelled for a request
// that could not be opened. It returns nil if the procedure is unknown.
func (gc *guardCheck) childValues(name, field string) []string {
	child := gc.c.def.child(name)
	// CEL's type check reports a child that no state opens.
	if child == nil {
		return nil
	}
	childDef := gc.c.def.definitionOf(child, gc.c.children)
	// checkChild reports an unknown procedure. Without values, Field.accepts lets any literal pass.
	if childDef == nil {
		return nil
	}

	values := []string{""}
	if field == "outcome" {
		values = append(values, string(Cancelled))
	}

	for _, state := range childDef.States {
		switch {
		case state.Outcome == "": // a guard sees only the state in which a child ended
		case field == "outcome":
			values = append(values, string(state.Outcome))
		case field == "state":
			values = append(values, state.Name)
		}
	}
	return values
}

// checkLiterals reports the literals among exprs that cannot be a value of f. A nil f accepts
// all.
func (gc *guardCheck) checkLiterals(exprs []ast.Expr, f *Field) {
	for _, e := range exprs {
		if f != nil && e.Kind() == ast.LiteralKind && !f.accepts(e.AsLiteral()) {
			gc.addError("C22", fmt.Sprint(e.AsLiteral().Value()), f.Name)
		}
	}
}

// accepts reports whether a guard may compare the field with literal: it must be of the field's type, and for an Enum
// or a Date also a valid value. It accepts none for an Instant, which has no literals, or for a Decimal, whose valid
// comparisons go to checkDecimals instead.
func (f Field) accepts(literal ref.Val) bool {
	// A field of an unknown type or an Enum without values has a fault of its own. So has a child for which
	// childValues finds no values. A fault at the literal would only follow from that one.
	isEmptyEnum := f.Type == Enum && len(f.Values) == 0
	if !slices.Contains(fieldTypes, f.Type) || isEmptyEnum {
		return true
	}

	switch value := literal.(type) {
	case types.Int:
		return f.Type == Integer || f.Type == Money
	case types.Bool:
		return f.Type == Boolean
	case types.String:
		switch f.Type {
		case Enum:
			return slices.Contains(f.Values, string(value))
		case Date:
			_, err := time.Parse(time.DateOnly, string(value))
			return err == nil
		case String, PersonalNumber, District:
			return true
		}
	}
	return false
}
