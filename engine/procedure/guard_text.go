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

// guardTitles returns the titles of the classes, fields, timers, states, children and events that a guard can name,
// under keys such as "data.floors". A child whose procedure is unknown has none.
func guardTitles(def *Definition, children func(string) *Definition) map[string]i18n.Text {
	titles := map[string]i18n.Text{}
	for _, class := range def.Classes {
		titles["classes."+class.Name] = class.Title
	}
	for _, field := range def.Data {
		titles["data."+field.Name] = field.Title
	}
	for _, timer := range def.Timers {
		titles["clocks."+timer.Name] = timer.Title
	}

	for _, state := range def.States {
		titles["visits."+state.Name] = cmp.Or(state.Title, state.Duty) // an open state need not have a title
		for _, child := range state.Opens {
			if childDef := def.definitionOf(&child, children); childDef != nil {
				titles["children."+child.Name] = childDef.Title
			}
		}
	}

	for _, transition := range def.transitions() {
		if !transition.Title.IsZero() { // another move of the same event may be the one with the title
			titles["count."+transition.Event] = transition.Title
		}
	}
	return titles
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
		return d.call(e.AsCall())
	}
	return d.fail()
}

// call describes a logical operator, a comparison, or a test of the classes or the children's outcomes with "in".
func (d *describer) call(call ast.CallExpr) i18n.Text {
	op := call.FunctionName()
	args := call.Args()

	switch {
	case isAndOr(op) && isPresenceTest(args[0], args[1]):
		// A has() test before a read of the same field usually just makes that read safe, so it is left out.
		return d.clause(args[1])
	case op == operators.LogicalAnd:
		return i18n.T("%s and %s", d.term(args[0], op), d.term(args[1], op))
	case op == operators.LogicalOr:
		return i18n.T("%s or %s", d.term(args[0], op), d.term(args[1], op))
	case op == operators.LogicalNot && isClassTest(args[0]): // d.fact cannot negate a call such as "in"
		return i18n.T("the district is not of the class “%s”", d.class(operands(args[0])[0]))
	case op == operators.LogicalNot:
		return d.fact(args[0], false)
	case op == operators.In && isIdent(args[1], "classes"):
		return i18n.T("the district is of the class “%s”", d.class(args[0]))
	case op == operators.In && isIdent(args[1], "outcomes"):
		return i18n.T("a child case is %s", d.outcome(args[0]))
	case slices.Contains(comparisons, op):
		return d.comparison(args[0], op, args[1])
	}
	// The conditional operator, functions on strings and "in" with any other list have no phrase.
	return d.fail()
}

// isClassTest reports whether e is "X in classes".
func isClassTest(e ast.Expr) bool {
	return operator(e) == operators.In && isIdent(operands(e)[1], "classes")
}

// class returns the title of the class that the literal e names.
func (d *describer) class(e ast.Expr) i18n.Text {
	name, isLiteral := stringLiteral(e)
	if !isLiteral {
		return d.fail()
	}
	return d.titles["classes."+name]
}

func isAndOr(op string) bool { return op == operators.LogicalAnd || op == operators.LogicalOr }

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
	op := operator(e)
	args := operands(e)

	if isAndOr(op) {
		// The description leaves the has() test out, and this operator with it.
		if isPresenceTest(args[0], args[1]) {
			return connective(args[1])
		}
		return op
	}

	// If e asks whether a sum of counts is zero, describer.happened words it with "or" or "and", although e has neither.
	comparesSum := slices.Contains(comparisons, op) && operator(args[0]) == operators.Add
	if !comparesSum {
		return ""
	}
	affirm, isOccurrence := asOccurrence(args[0], op, args[1])
	switch {
	case !isOccurrence:
		return ""
	case affirm:
		return operators.LogicalOr
	default:
		return operators.LogicalAnd
	}
}

// isPresenceTest reports whether e is a has() test, perhaps negated, of a field that next mentions. Guards need
// such tests, but descriptions leave them out.
func isPresenceTest(e, next ast.Expr) bool {
	if operator(e) == operators.LogicalNot {
		e = operands(e)[0]
	}

	isHas := e.Kind() == ast.SelectKind && e.AsSelect().IsTestOnly()
	return isHas && slices.Contains(mentionedFields(next), e.AsSelect().FieldName())
}

// fact affirms or denies one fact: a boolean field, the presence of a field, a visit, an event
// or a timer that has run out.
func (d *describer) fact(e ast.Expr, affirm bool) i18n.Text {
	// The negation of a compound, such as !(a && b), has no phrase.
	if e.Kind() != ast.SelectKind {
		return d.fail()
	}

	// In clocks.K.overdue and clocks.K.expired, it is clocks.K that has a title.
	selection := e.AsSelect()
	if _, isOfDeclared := selectedField(selection.Operand(), "clocks"); isOfDeclared {
		selection = selection.Operand().AsSelect()
	}
	root := selection.Operand().AsIdent()
	title, hasTitle := d.titles[root+"."+selection.FieldName()]

	kind := root
	if selection.IsTestOnly() {
		kind = "has"
	}
	formats, hasFormats := factFormats[kind]

	switch {
	case !hasTitle || !hasFormats:
		// A part of a child, as in has(children.NAME.outcome), has no title. The test of hasFormats is a safeguard:
		// only children have titles and no phrases, and the type check does not accept a child as a condition.
		return d.fail()
	case !affirm:
		return i18n.T(formats[1], title)
	case kind == "data": // the title of a boolean field is the whole clause
		return lowerFirst(title)
	}
	return i18n.T(formats[0], title)
}

// quantifier describes all() or exists() over the outcomes of the children.
func (d *describer) quantifier(loop ast.ComprehensionExpr) i18n.Text {
	// CEL expands all() into a loop whose step is "result && test", and exists() into one with "result || test".
	op := operator(loop.LoopStep())
	if !isIdent(loop.IterRange(), "outcomes") || !isAndOr(op) {
		return d.fail()
	}
	test := operands(loop.LoopStep())[1]
	if operator(test) != operators.Equals || !isIdent(operands(test)[0], loop.IterVar()) {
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

// comparison describes "left op right". The outcome of a child, and whether something has happened at all, have
// phrases of their own.
func (d *describer) comparison(left ast.Expr, op string, right ast.Expr) i18n.Text {
	child, field, isChild := selectedChild(left)
	if isChild && field == "outcome" && op == operators.Equals {
		return i18n.T("“%s” is %s", d.titles["children."+child], d.outcome(right))
	}

	if affirm, ok := asOccurrence(left, op, right); ok {
		return d.happened(left, affirm)
	}
	return i18n.T(comparisonFormats[op], d.operand(left, right), d.operand(right, left))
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
	switch e.Kind() {
	case ast.CallKind:
		terms := e.AsCall().Args()
		return operator(e) == operators.Add && isCount(terms[0]) && isCount(terms[1])
	case ast.SelectKind:
		root := e.AsSelect().Operand()
		return isIdent(root, "visits") || isIdent(root, "count")
	}
	return false
}

// happened affirms or denies that the counted thing happened. For a sum, it affirms any term
// or denies all.
func (d *describer) happened(e ast.Expr, affirm bool) i18n.Text {
	if e.Kind() == ast.SelectKind {
		return d.fact(e, affirm)
	}

	terms := operands(e)
	left := d.happened(terms[0], affirm)
	right := d.happened(terms[1], affirm)
	if affirm {
		return i18n.T("%s or %s", left, right)
	}
	return i18n.T("%s and %s", left, right)
}

// operand describes e, which is one side of a comparison. other is the other side.
func (d *describer) operand(e, other ast.Expr) i18n.Text {
	if e.Kind() == ast.LiteralKind {
		return d.literal(e, other)
	}
	if isCount(e) {
		return i18n.T("the number of %s", d.counted(e, i18n.T(" and ")))
	}
	// CEL parses has(data.x) as a selection too, but it does not read the value.
	if field, ok := selectedField(e, "data"); ok && !e.AsSelect().IsTestOnly() {
		return lowerFirst(d.titles["data."+field])
	}
	return d.fail()
}

// literal describes the literal e as a value of other, the expression that it is compared with.
func (d *describer) literal(e, other ast.Expr) i18n.Text {
	value := e.AsLiteral().Value()
	written := fmt.Sprint(value)
	// Only a field gives a literal a special form. An event or a state may have the same name as a field.
	name, isField := selectedField(other, "data")
	if !isField {
		return i18n.Verbatim(written)
	}

	field := d.def.field(name) // never nil, because the type check has rejected undeclared fields
	number, isNumber := value.(int64)
	// The value of an Enum is shown by its title, and a decimal or an amount of money with the separators of the
	// reader's language. Other values read as the guard has them.
	switch {
	case field.Type == Enum:
		return lowerFirst(field.ValueTitle(written))
	case field.Type == Decimal && isNumber:
		// checkDecimals has rewritten the number in millionths. The literal is no number in has(data.area) == true.
		return i18n.Number(fromMillionths(number))
	case field.Type == Money:
		return i18n.Number(written)
	}
	return i18n.Verbatim(written)
}

// counted lists the things that e counts. last is the separator before the last term of a sum.
func (d *describer) counted(e ast.Expr, last i18n.Text) i18n.Text {
	if e.Kind() == ast.SelectKind {
		selection := e.AsSelect()
		title, known := d.titles[selection.Operand().AsIdent()+"."+selection.FieldName()]
		if !known {
			return d.fail()
		}
		return i18n.T("“%s”", title)
	}

	terms := e.AsCall().Args()
	comma := i18n.T(", ")
	return i18n.T("%s%s%s", d.counted(terms[0], comma), last, d.counted(terms[1], comma))
}
