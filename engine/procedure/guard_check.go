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
// (C20), and literals that cannot be a value of the fact they are compared with (C22). CEL
// would accept these, or report them less clearly.
type guardCheck struct {
	c      *compiler
	path   string
	faulty bool
}

// roots are the variables that may appear only before a dot.
var roots = []string{"data", "visits", "count", "children", "clocks"}

func (w *guardCheck) fault(code string, args ...string) {
	w.c.fault(code, w.path, args...)
	w.faulty = true
}

// unsupported reports a feature of CEL that guards may not use.
func (w *guardCheck) unsupported(name string) {
	w.fault("C18", i18n.T("%s is not part of the guard language", name).String())
}

// walk checks e. loop is the comprehension around it, or nil.
func (w *guardCheck) walk(e ast.Expr, loop ast.ComprehensionExpr) {
	switch e.Kind() {
	case ast.LiteralKind:
		switch v := e.AsLiteral().(type) {
		case types.String, types.Int, types.Bool:
		default:
			w.unsupported(v.Type().TypeName())
		}
	case ast.IdentKind:
		if isRoot(e) {
			w.unsupported(e.AsIdent())
		}
	case ast.SelectKind:
		if f := w.fieldRead(e); f != nil && f.Personal {
			w.fault("C20", f.Name)
		} else if w.isDecimal(e) {
			w.fault("C18", i18n.T("%s can only be compared with a number or a decimal field", f.Name).String())
		}
		if isRoot(e.AsSelect().Operand()) {
			return
		}
	case ast.CallKind:
		if !slices.ContainsFunc(operations, func(o operation) bool { return o.name == operator(e) }) {
			w.unsupported(strings.ReplaceAll(operator(e), "_", ""))
			return
		}
		if w.checkDecimals(e) {
			return
		}
		w.checkComparison(e.AsCall(), loop)
	case ast.ComprehensionKind:
		if loop != nil {
			w.fault("C19 nested")
		}
		loop = e.AsComprehension()
	case ast.ListKind:
	default:
		w.unsupported("{}")
	}
	for _, x := range operands(e) {
		w.walk(x, loop)
	}
}

func isRoot(e ast.Expr) bool { return e.Kind() == ast.IdentKind && slices.Contains(roots, e.AsIdent()) }

// fieldRead returns the declared field F if e is data.F, and nil otherwise, also for has(data.F).
func (w *guardCheck) fieldRead(e ast.Expr) *Field {
	if name, ok := selectedField(e, "data"); ok && !e.AsSelect().IsTestOnly() {
		return w.c.def.field(name)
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
func (w *guardCheck) checkComparison(call ast.CallExpr, loop ast.ComprehensionExpr) {
	args := call.Args()
	if len(args) != 2 {
		return
	}
	switch name := call.FunctionName(); {
	case slices.Contains(comparisons, name):
		w.checkLiterals(args[1:], w.domain(args[0], loop))
		w.checkLiterals(args[:1], w.domain(args[1], loop))
	case name == operators.In && args[1].Kind() == ast.ListKind:
		w.checkLiterals(operands(args[1]), w.domain(args[0], loop))
	case name == operators.In && isIdent(args[1], "outcomes"):
		w.checkLiterals(args[:1], outcomeField)
	}
}

// outcomeField describes an element of the variable outcomes.
var outcomeField = &Field{Name: "outcomes", Type: Enum, Values: toStrings(outcomes)}

// domain describes, as a field, the values that e can have. It returns nil if e is not a fact.
func (w *guardCheck) domain(e ast.Expr, loop ast.ComprehensionExpr) *Field {
	if loop != nil && isIdent(loop.IterRange(), "outcomes") && isIdent(e, loop.IterVar()) {
		return outcomeField
	}
	if child, field, ok := selectedChild(e); ok {
		return &Field{Name: "children." + child + "." + field, Type: Enum, Values: w.childValues(child, field)}
	}
	return w.fieldRead(e)
}

// childValues returns the possible values of children.NAME.state or children.NAME.outcome: ""
// before the child has ended, the ends of its procedure, and the outcome cancelled for a child
// that could not be opened. It returns nil if the procedure is unknown.
func (w *guardCheck) childValues(name, field string) []string {
	for _, s := range w.c.def.States {
		for _, o := range s.Opens {
			if o.Name != name {
				continue
			}
			d := w.c.def.definitionOf(&o, w.c.children)
			if d == nil {
				return nil
			}
			values := []string{""}
			if field == "outcome" {
				values = append(values, string(Cancelled))
			}
			for _, end := range d.States {
				switch {
				case end.Outcome == "":
				case field == "outcome":
					values = append(values, string(end.Outcome))
				case field == "state":
					values = append(values, end.Name)
				}
			}
			return values
		}
	}
	return nil
}

// checkLiterals reports the literals among exprs that cannot be a value of f. A nil f accepts
// all.
func (w *guardCheck) checkLiterals(exprs []ast.Expr, f *Field) {
	for _, e := range exprs {
		if f != nil && e.Kind() == ast.LiteralKind && !f.accepts(e.AsLiteral()) {
			w.fault("C22", fmt.Sprint(e.AsLiteral().Value()), f.Name)
		}
	}
}

// accepts reports whether v is a possible value of the field.
func (f Field) accepts(v ref.Val) bool {
	if !slices.Contains(fieldTypes, f.Type) || f.Type == Enum && len(f.Values) == 0 {
		return true // the declaration is faulty or unknown, which is reported elsewhere
	}
	switch v := v.(type) {
	case types.Int:
		return f.Type == Integer || f.Type == Money
	case types.Bool:
		return f.Type == Boolean
	case types.String:
		switch f.Type {
		case Enum:
			return slices.Contains(f.Values, string(v))
		case Date:
			_, err := time.Parse(time.DateOnly, string(v))
			return err == nil
		case String, PersonalNumber:
			return true
		}
	}
	return false
}
