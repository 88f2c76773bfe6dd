package procedure

import (
	"cmp"
	"fmt"
	"slices"
	"unicode"
	"unicode/utf8"

	"cel.dev/cel-go/common/ast"
	"cel.dev/cel-go/common/operators"

	"github.com/motcua/motcua/engine/i18n"
)

// Text describes the condition in words, using the titles of its procedure. It returns the
// source if the guard cannot be put into words.
func (g *Guard) Text() i18n.Text {
	if g.text.IsZero() {
		return i18n.Verbatim(g.Source)
	}
	return g.text
}

// factFormats holds the affirmative and the negative phrase for each kind of fact. %s is the
// title of the name after the dot.
var factFormats = map[string][2]i18n.Msg{
	"data":   {"%s", "not “%s”"},
	"has":    {"“%s” is given", "“%s” is not given"},
	"clocks": {"“%s” has run out", "“%s” has not run out"},
	"visits": {"the case has been in “%s”", "the case has never been in “%s”"},
	"count":  {"“%s” has happened", "“%s” has not happened"},
}

var comparisonFormats = map[string]i18n.Msg{
	operators.Equals: "%s is %s", operators.NotEquals: "%s is not %s",
	operators.Less: "%s is under %s", operators.LessEquals: "%s is at most %s",
	operators.Greater: "%s is over %s", operators.GreaterEquals: "%s is at least %s",
}

// outcomeTexts describes how a child case ended.
var outcomeTexts = map[string]i18n.Text{
	string(Done):        i18n.T("outcome::done"),
	string(Refused):     i18n.T("refused"),
	string(Withdrawn):   i18n.T("withdrawn"),
	string(Lapsed):      i18n.T("lapsed"),
	string(Transferred): i18n.T("transferred"),
	string(Cancelled):   i18n.T("cancelled"),
}

// guardTitles returns the titles of everything that a guard can name, under keys such as
// "data.floors".
func guardTitles(d *Definition, children func(string) *Definition) map[string]i18n.Text {
	all := map[string]i18n.Text{}
	for _, f := range d.Data {
		all["data."+f.Name] = f.Title
	}
	for _, k := range d.Clocks {
		all["clocks."+k.Name] = k.Title
	}
	for _, s := range d.States {
		all["visits."+s.Name] = cmp.Or(s.Title, s.Duty)
		for _, o := range s.Opens {
			if child := d.definitionOf(&o, children); child != nil {
				all["children."+o.Name] = child.Title
			}
		}
	}
	for _, m := range d.moves() {
		if !m.Title.IsZero() { // only one move of an event has its title
			all["count."+m.Event] = m.Title
		}
	}
	return all
}

// describer puts a guard into words. If any part cannot be described, failed is set and the
// whole result is discarded.
type describer struct {
	*guardEnv
	failed bool
}

func (d *describer) fail() i18n.Text {
	d.failed = true
	return i18n.Text{}
}

// lowerFirst adapts a title for use inside a sentence.
func lowerFirst(t i18n.Text) i18n.Text {
	return i18n.Compose(func(in func(i18n.Text) string) string {
		s := in(t)
		r, n := utf8.DecodeRuneInString(s)
		return string(unicode.ToLower(r)) + s[n:]
	})
}

// clause describes a boolean expression.
func (d *describer) clause(e ast.Expr) i18n.Text {
	switch e.Kind() {
	case ast.SelectKind:
		return d.fact(e, true)
	case ast.ComprehensionKind:
		return d.quantifier(e.AsComprehension())
	case ast.CallKind:
		call := e.AsCall()
		args := call.Args()
		switch name := call.FunctionName(); {
		case (name == operators.LogicalAnd || name == operators.LogicalOr) && isPresenceTest(args[0], args[1]):
			return d.clause(args[1])
		case name == operators.LogicalAnd:
			return i18n.T("%s and %s", d.term(args[0], name), d.term(args[1], name))
		case name == operators.LogicalOr:
			return i18n.T("%s or %s", d.term(args[0], name), d.term(args[1], name))
		case name == operators.LogicalNot:
			return d.fact(args[0], false)
		case name == operators.In && isIdent(args[1], "outcomes"):
			return i18n.T("a child case is %s", d.outcome(args[0]))
		case slices.Contains(comparisons, name):
			return d.comparison(args[0], name, args[1])
		}
	}
	return d.fail()
}

// term describes one side of the logical operator op. Words have no precedence, so a side that
// is joined by the other operator is put in parentheses.
func (d *describer) term(e ast.Expr, op string) i18n.Text {
	if inner := connective(e); inner != "" && inner != op {
		return i18n.T("(%s)", d.clause(e))
	}
	return d.clause(e)
}

// connective returns the logical operator that joins the description of e, or "" for none.
func connective(e ast.Expr) string {
	op, args := operator(e), operands(e)
	switch {
	case op == operators.LogicalAnd || op == operators.LogicalOr:
		if isPresenceTest(args[0], args[1]) {
			return connective(args[1])
		}
		return op
	case slices.Contains(comparisons, op) && operator(args[0]) == operators.Add:
		if affirm, ok := asOccurrence(args[0], op, args[1]); ok && affirm {
			return operators.LogicalOr
		} else if ok {
			return operators.LogicalAnd
		}
	}
	return ""
}

// isPresenceTest reports whether e only tests with has() a field that next reads. Guards need
// such tests, but descriptions leave them out.
func isPresenceTest(e, next ast.Expr) bool {
	if operator(e) == operators.LogicalNot {
		e = operands(e)[0]
	}
	return e.Kind() == ast.SelectKind && e.AsSelect().IsTestOnly() && slices.Contains(mentionedFields(next), e.AsSelect().FieldName())
}

// fact affirms or denies one fact: a boolean field, the presence of a field, a visit, an event
// or an overdue clock.
func (d *describer) fact(e ast.Expr, affirm bool) i18n.Text {
	if e.Kind() != ast.SelectKind {
		return d.fail()
	}
	s, kind := e.AsSelect(), "has"
	if s.FieldName() == "overdue" && s.Operand().Kind() == ast.SelectKind {
		s = s.Operand().AsSelect()
	}
	title, known := d.titles[s.Operand().AsIdent()+"."+s.FieldName()]
	if !s.IsTestOnly() {
		kind = s.Operand().AsIdent()
	}
	formats, ok := factFormats[kind]
	switch {
	case !known || !ok:
		return d.fail()
	case !affirm:
		return i18n.T(formats[1], title)
	case kind == "data":
		return lowerFirst(title)
	}
	return i18n.T(formats[0], title)
}

// quantifier describes all() or exists() over the outcomes of the children.
func (d *describer) quantifier(l ast.ComprehensionExpr) i18n.Text {
	op := operator(l.LoopStep()) // all() folds with &&, exists() with ||
	if !isIdent(l.IterRange(), "outcomes") || op != operators.LogicalAnd && op != operators.LogicalOr {
		return d.fail()
	}
	test := operands(l.LoopStep())[1]
	if operator(test) != operators.Equals || !isIdent(operands(test)[0], l.IterVar()) {
		return d.fail()
	}
	outcome := d.outcome(operands(test)[1])
	if op == operators.LogicalAnd {
		return i18n.T("every child case is %s", outcome)
	}
	return i18n.T("a child case is %s", outcome)
}

func (d *describer) outcome(e ast.Expr) i18n.Text {
	if e.Kind() == ast.LiteralKind {
		if text, ok := outcomeTexts[fmt.Sprint(e.AsLiteral().Value())]; ok {
			return text
		}
	}
	return d.fail()
}

func (d *describer) comparison(a ast.Expr, op string, b ast.Expr) i18n.Text {
	if child, field, ok := selectedChild(a); ok && field == "outcome" && op == operators.Equals {
		return i18n.T("“%s” is %s", d.titles["children."+child], d.outcome(b))
	}
	if affirm, ok := asOccurrence(a, op, b); ok {
		return d.happened(a, affirm)
	}
	return i18n.T(comparisonFormats[op], d.operand(a, b), d.operand(b, a))
}

// asOccurrence reports whether a comparison of a count means "at least once" (affirm) or "never".
func asOccurrence(count ast.Expr, op string, bound ast.Expr) (affirm, ok bool) {
	if !isCount(count) || bound.Kind() != ast.LiteralKind {
		return false, false
	}
	switch op + fmt.Sprint(bound.AsLiteral().Value()) {
	case operators.Greater + "0", operators.GreaterEquals + "1":
		return true, true
	case operators.Equals + "0", operators.Less + "1":
		return false, true
	}
	return false, false
}

// isCount reports whether e is a count of visits or events, or a sum of such counts.
func isCount(e ast.Expr) bool {
	if e.Kind() == ast.CallKind {
		return e.AsCall().FunctionName() == operators.Add && isCount(e.AsCall().Args()[0]) && isCount(e.AsCall().Args()[1])
	}
	return e.Kind() == ast.SelectKind && (isIdent(e.AsSelect().Operand(), "visits") || isIdent(e.AsSelect().Operand(), "count"))
}

// happened affirms or denies that the counted thing happened. For a sum, it affirms any term
// or denies all.
func (d *describer) happened(e ast.Expr, affirm bool) i18n.Text {
	if e.Kind() == ast.SelectKind {
		return d.fact(e, affirm)
	}
	a := d.happened(operands(e)[0], affirm)
	b := d.happened(operands(e)[1], affirm)
	if affirm {
		return i18n.T("%s or %s", a, b)
	}
	return i18n.T("%s and %s", a, b)
}

// operand describes one side of a comparison. A literal is read as a value of the other side.
func (d *describer) operand(e, other ast.Expr) i18n.Text {
	switch {
	case e.Kind() == ast.LiteralKind:
		value := fmt.Sprint(e.AsLiteral().Value())
		if other.Kind() == ast.SelectKind {
			n, isNumber := e.AsLiteral().Value().(int64)
			switch f := d.def.field(other.AsSelect().FieldName()); {
			case f == nil:
			case f.Type == Enum:
				return lowerFirst(f.ValueTitle(value))
			case f.Type == Decimal && isNumber:
				return i18n.Number(fromMillionths(n))
			case f.Type == Money:
				return i18n.Number(value)
			}
		}
		return i18n.Verbatim(value)
	case isCount(e):
		return i18n.T("the number of %s", d.counted(e, i18n.T(" and ")))
	case e.Kind() == ast.SelectKind && isIdent(e.AsSelect().Operand(), "data"):
		return lowerFirst(d.titles["data."+e.AsSelect().FieldName()])
	}
	return d.fail()
}

// counted lists the things that e counts. last is the separator before the last term of a sum.
func (d *describer) counted(e ast.Expr, last i18n.Text) i18n.Text {
	if e.Kind() == ast.SelectKind {
		title, known := d.titles[e.AsSelect().Operand().AsIdent()+"."+e.AsSelect().FieldName()]
		if !known {
			return d.fail()
		}
		return i18n.T("“%s”", title)
	}
	comma := i18n.T(", ")
	return i18n.T("%s%s%s", d.counted(e.AsCall().Args()[0], comma), last, d.counted(e.AsCall().Args()[1], comma))
}
