package procedure

import (
	"cmp"
	"fmt"
	"slices"
	"unicode"
	"unicode/utf8"

	"cel.dev/cel-go/common/ast"
	"cel.dev/cel-go/common/operators"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/i18n"
)

// Text describes the condition in plain words for display, using titles instead of names. For example, "data.floors >
// 3" might become "number of floors is over 3". If the condition is too complex to describe, Text returns its source.
func (g *Guard) Text() i18n.Text {
	if g.text.IsZero() {
		return i18n.Verbatim(g.Source)
	}
	return g.text
}

// factFormats holds the phrases that describe a simple condition and its negation, in that order. The key is the CEL
// variable that the condition reads, or "has" for a has() test. %s stands for the title of the field, timer, state or
// event.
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

var spanFormats = map[string]i18n.Msg{
	"days":   "the number of days from %s to %s",
	"months": "the number of full months from %s to %s",
	"years":  "the number of full years from %s to %s",
}

// outcomeTexts holds the word for each outcome of a child case, for use in the description of a condition.
var outcomeTexts = map[string]i18n.Text{
	string(Done):        i18n.T("outcome::done"),
	string(Refused):     i18n.T("refused"),
	string(Withdrawn):   i18n.T("withdrawn"),
	string(Lapsed):      i18n.T("lapsed"),
	string(Transferred): i18n.T("transferred"),
	string(Cancelled):   i18n.T("cancelled"),
}

// guardTitles returns the display titles of everything that the conditions of def can refer to, for use in
// [Guard.Text]. The keys are CEL names, such as "data.floors" for a field and "visits.sign" for a state. The children
// function looks up the procedure of a child case; a child with an unknown procedure is omitted.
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
		if !transition.Title.IsZero() { // only one of an event's transitions has the title
			titles["count."+transition.Event] = transition.Title
		}
	}
	return titles
}

// describer translates a guard into plain words, for [Guard.Text]. If any part of the condition cannot be described,
// describer.failed becomes true, and the caller must discard the whole description.
type describer struct {
	*guardEnv
	columns map[int64]string // see celGuard.columns
	failed  bool
}

func (d *describer) fail() i18n.Text {
	d.failed = true
	return i18n.Text{}
}

// column returns the declaration of the column that e reads or tests, or nil.
func (d *describer) column(e ast.Expr) *Field { return d.def.field(d.columns[e.ID()]) }

// lowerFirst converts the first letter of t to lower case, so that a title can be used in the middle of a sentence.
func lowerFirst(t i18n.Text) i18n.Text {
	return i18n.Compose(func(in func(i18n.Text) string) string {
		s := in(t)
		r, n := utf8.DecodeRuneInString(s)
		return string(unicode.ToLower(r)) + s[n:]
	})
}

// clause describes the boolean CEL expression e in plain words. It sets d.failed if there is no phrase for e.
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

// call describes a CEL operator and its operands in plain words, for display. It handles &&, ||, !, comparisons, "X in
// classes" and "X in outcomes". For anything else it sets d.failed.
func (d *describer) call(call ast.CallExpr) i18n.Text {
	op := call.FunctionName()
	args := call.Args()

	switch {
	case isAndOr(op) && isPresenceTest(args[0], args[1]):
		// Omit a has() test that precedes a read of the same field, because the test usually only makes that read safe.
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
	case op == operators.In && d.columns[args[1].ID()] != "":
		return i18n.T("“%s” includes %s", d.column(args[1]).Title, d.operand(args[0], args[1]))
	case slices.Contains(comparisons, op):
		return d.comparison(args[0], op, args[1])
	}
	// The conditional operator, functions on strings and "in" with any other list have no phrase.
	return d.fail()
}

// isClassTest reports whether e has the form "X in classes", which tests whether a case's district belongs to a class
// such as "remote".
func isClassTest(e ast.Expr) bool {
	return operator(e) == operators.In && isIdent(operands(e)[1], "classes")
}

// class returns the title of the district class that the string literal e names, as in "'remote' in classes". It sets
// d.failed if e is not a string literal.
func (d *describer) class(e ast.Expr) i18n.Text {
	name, isLiteral := stringLiteral(e)
	if !isLiteral {
		return d.fail()
	}
	return d.titles["classes."+name]
}

func isAndOr(op string) bool { return op == operators.LogicalAnd || op == operators.LogicalOr }

// term describes one side of an && or || expression in plain words. The parameter e is that side, and op is the
// operator. Parentheses are added where "and" would otherwise mix with "or", as in "a and (b or c)".
func (d *describer) term(e ast.Expr, op string) i18n.Text {
	if inner := connective(e); inner != "" && inner != op {
		return i18n.T("(%s)", d.clause(e))
	}
	return d.clause(e)
}

// connective reports which conjunction the plain-words description of e will have at its top level, so that the caller
// can decide whether to add parentheses. It returns operators.LogicalAnd for "and", operators.LogicalOr for "or", and
// "" for neither.
func connective(e ast.Expr) string {
	op := operator(e)
	args := operands(e)

	if isAndOr(op) {
		// "has(data.area) && data.area > 5" is described by its right side alone.
		if isPresenceTest(args[0], args[1]) {
			return connective(args[1])
		}
		return op
	}

	// A sum can produce a conjunction too: "count.a + count.b > 0" is described as "a has happened or b has happened".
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

// isPresenceTest reports whether the first expression is a has() test for a field that the second expression uses, as
// in "has(data.area) && data.area > 5". A negated has() counts too.
//
// Such a test only makes it safe to read the field, so it is left out when the condition is described to users.
func isPresenceTest(e, next ast.Expr) bool {
	if operator(e) == operators.LogicalNot {
		e = operands(e)[0]
	}

	isHas := e.Kind() == ast.SelectKind && e.AsSelect().IsTestOnly()
	return isHas && slices.Contains(mentionedFields(next), e.AsSelect().FieldName())
}

// fact describes a simple condition in plain words, or describes its negation if affirm is false. For example,
// has(data.area) becomes "“Area” is given" or "“Area” is not given".
//
// The CEL expression e may be a boolean field, a has() test, a test of whether a timer has run out, or a count of state
// visits or events. A count is described as having happened or not. For anything else, fact sets d.failed.
func (d *describer) fact(e ast.Expr, affirm bool) i18n.Text {
	// There is no phrase for a negated compound condition, such as !(a && b).
	if e.Kind() != ast.SelectKind {
		return d.fail()
	}

	// For clocks.NAME.overdue and clocks.NAME.expired, look up the title of clocks.NAME.
	selection := e.AsSelect()
	if _, isOfDeclared := selectedField(selection.Operand(), "clocks"); isOfDeclared {
		selection = selection.Operand().AsSelect()
	}
	root := selection.Operand().AsIdent()
	title, hasTitle := d.titles[root+"."+selection.FieldName()]

	kind := root
	if column := d.column(e); column != nil {
		title, hasTitle, kind = column.Title, true, "data"
	}
	if selection.IsTestOnly() {
		kind = "has"
	}
	formats, hasFormats := factFormats[kind]

	switch {
	case !hasTitle || !hasFormats:
		// There is no phrase for e. An example is has(children.NAME.outcome).
		return d.fail()
	case !affirm:
		return i18n.T(formats[1], title)
	case kind == "data": // the title of a boolean field is the whole clause
		return lowerFirst(title)
	}
	return i18n.T(formats[0], title)
}

// quantifier describes a CEL all() or exists() over the outcomes of child cases in plain words. For example,
// "outcomes.all(o, o == 'done')" becomes "every child case is done". For a loop of any other form, it sets d.failed.
func (d *describer) quantifier(loop ast.ComprehensionExpr) i18n.Text {
	// CEL expands all() into a loop whose step is "result && test", and exists() into one with "result || test".
	op := operator(loop.LoopStep())
	if list, isList := selectedField(loop.IterRange(), "data"); isList && isAndOr(op) {
		test := d.clause(operands(loop.LoopStep())[1])
		if op == operators.LogicalAnd {
			return i18n.T("in every item of “%s”, %s", d.titles["data."+list], test)
		}
		return i18n.T("in some item of “%s”, %s", d.titles["data."+list], test)
	}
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

// outcome returns the display word for a child case's outcome, such as "refused", for use in the description of a
// condition. The CEL expression e must be a literal that names an outcome. Otherwise d.failed is set.
func (d *describer) outcome(e ast.Expr) i18n.Text {
	if e.Kind() == ast.LiteralKind {
		if text, ok := outcomeTexts[fmt.Sprint(e.AsLiteral().Value())]; ok {
			return text
		}
	}
	return d.fail()
}

// comparison describes the CEL expression "left op right" in plain words, such as "area is over 5". It prefers a
// natural phrase where there is one. For example, "count.sign > 0" becomes "“Sign” has happened".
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

// asOccurrence recognises a comparison that only tests whether something has ever happened, so that it can be described
// without numbers. It returns true, true for "count.sign > 0" or "count.sign >= 1". It returns false, true for
// "count.sign == 0" or "count.sign < 1". For any other comparison, ok is false.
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

// isCount reports whether the CEL expression e is a counter or a sum of counters. A counter is either visits.STATE (how
// often the case entered a state) or count.EVENT (how often an event happened).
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

// happened returns a phrase that says that the counter e is above zero or, if affirm is false, that it is zero. For
// example, count.sign becomes "“Sign” has happened" or "“Sign” has not happened". For a sum of counters, it joins the
// phrases with "or" if affirm is true, and with "and" otherwise.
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

// operand describes e, one side of a CEL comparison, in plain words. other is the opposite side, which decides how to
// format a literal, for example as money.
//
// Only literals, fields, counters (such as count.sign), spans of dates and due dates can be described. For anything
// else, operand sets d.failed.
func (d *describer) operand(e, other ast.Expr) i18n.Text {
	if e.Kind() == ast.LiteralKind {
		return d.literal(e, other)
	}
	if isCount(e) {
		return i18n.T("the number of %s", d.counted(e, i18n.T(" and ")))
	}
	if isIdent(e, "received") {
		return i18n.T("the day of receipt")
	}
	if format, isSpan := spanFormats[operator(e)]; isSpan {
		return i18n.T(format, d.operand(operands(e)[0], e), d.operand(operands(e)[1], e))
	}
	if operator(e) == "due" {
		text, _ := stringLiteral(operands(e)[1])
		limit, _ := calendar.ParseLimit(text)
		return i18n.T("the last day of %s from %s", limit.Text(), d.operand(operands(e)[0], e))
	}
	// CEL parses has(data.x) as a selection too, but has() does not read the value.
	if field, ok := selectedField(e, "data"); ok && !e.AsSelect().IsTestOnly() {
		return lowerFirst(d.titles["data."+field])
	}
	if column := d.column(e); column != nil && !e.AsSelect().IsTestOnly() {
		return lowerFirst(column.Title)
	}
	if operator(e) == "size" {
		if name, ok := selectedField(operands(e)[0], "data"); ok && d.def.field(name).Type == List {
			return i18n.T("the number of items in “%s”", d.titles["data."+name])
		}
	}
	return d.fail()
}

// literal formats e, a literal in a CEL comparison, for display. other is the opposite side of the comparison. If that
// side is a field, its type decides the format. For example, in "data.kind == 'shop'", the literal is shown as the
// title of that enum value.
func (d *describer) literal(e, other ast.Expr) i18n.Text {
	value := e.AsLiteral().Value()
	written := fmt.Sprint(value)
	// Only a comparison with a field (data.NAME) needs special formatting.
	name, isField := selectedField(other, "data")
	if column, isColumn := d.columns[other.ID()]; isColumn {
		name, isField = column, true
	}
	if !isField {
		return i18n.Verbatim(written)
	}

	field := d.def.field(name)              // never nil, because the type check has rejected undeclared fields
	isNumber := ratOf(e.AsLiteral()) != nil // in has(data.area) == true, the literal is not a number
	// Show an Enum value by its title, and show a Decimal or Money with the separators of the reader's language.
	switch {
	case field.Type == Enum:
		return lowerFirst(field.ValueTitle(written))
	case isNumber && (field.Type == Decimal || field.Type == Money):
		return i18n.Number(written)
	}
	return i18n.Verbatim(written)
}

// counted turns a sum of CEL counters into a list of titles, for display. A counter says how often an event happened or
// a state was entered. For example, "count.a + count.b + count.c" becomes "“A”, “B” and “C”".
//
// last is the separator before the final title, such as " and ".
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
