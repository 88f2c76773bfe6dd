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

// Text says the condition in words, with the titles of its procedure. What has no words
// stands as the file writes it.
func (g *Guard) Text() i18n.Text {
	if g.text.IsZero() {
		return i18n.Text{VI: g.Source, EN: g.Source}
	}
	return g.text
}

// factFormats are the words for what guards ask, first that it is so, then that it is not. %s is
// the title of what is named after the dot.
var factFormats = map[string][2]i18n.Text{
	"data":   {{VI: "%s", EN: "%s"}, {VI: "không phải “%s”", EN: "not “%s”"}},
	"has":    {{VI: "có “%s”", EN: "“%s” is given"}, {VI: "chưa có “%s”", EN: "“%s” is not given"}},
	"clocks": {{VI: "đã quá “%s”", EN: "“%s” has run out"}, {VI: "chưa quá “%s”", EN: "“%s” has not run out"}},
	"visits": {{VI: "đã qua bước “%s”", EN: "it was at “%s”"}, {VI: "chưa qua bước “%s”", EN: "it was never at “%s”"}},
	"count":  {{VI: "đã có “%s”", EN: "“%s” happened"}, {VI: "chưa có “%s”", EN: "“%s” never happened"}},
}

// comparisonFormats are the words for comparisons.
var comparisonFormats = map[string]i18n.Text{
	operators.Equals: {VI: "%s là %s", EN: "%s is %s"}, operators.NotEquals: {VI: "%s không phải là %s", EN: "%s is not %s"},
	operators.Less: {VI: "%s dưới %s", EN: "%s is under %s"}, operators.LessEquals: {VI: "%s không quá %s", EN: "%s is at most %s"},
	operators.Greater: {VI: "%s trên %s", EN: "%s is over %s"}, operators.GreaterEquals: {VI: "%s ít nhất là %s", EN: "%s is at least %s"},
}

// outcomeTexts are the words for how a part of a case ended.
var outcomeTexts = map[string]i18n.Text{
	string(Done): {VI: "có kết quả", EN: "done"}, string(Refused): {VI: "bị từ chối", EN: "refused"}, string(Withdrawn): {VI: "đã rút", EN: "withdrawn"},
	string(Lapsed): {VI: "hết hạn", EN: "lapsed"}, string(Transferred): {VI: "đã chuyển nơi khác", EN: "transferred"}, string(Cancelled): {VI: "đã hủy", EN: "cancelled"},
}

// guardTitles are those of what guards can name, as in "data.floors".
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
			if child := children(o.Procedure); child != nil {
				all["children."+o.Name] = child.Title
			}
		}
	}
	for _, m := range d.moves() {
		if !m.Title.IsZero() { // it stands with one of the moves of that event
			all["count."+m.Event] = m.Title
		}
	}
	return all
}

// describer puts a guard into words. Where a part has none, the whole is lost.
type describer struct {
	*guardEnv
	failed bool
}

func (t *describer) fail() (none i18n.Text) {
	t.failed = true
	return none
}

// lowerFirst is a title that goes on within a sentence.
func lowerFirst(t i18n.Text) i18n.Text {
	small := func(s string) string {
		r, n := utf8.DecodeRuneInString(s)
		return string(unicode.ToLower(r)) + s[n:]
	}
	return i18n.Text{VI: small(t.VI), EN: small(t.EN)}
}

// clause says what is true or false.
func (t *describer) clause(e ast.Expr) i18n.Text {
	switch e.Kind() {
	case ast.SelectKind:
		return t.fact(e, true)
	case ast.ComprehensionKind:
		return t.quantifier(e.AsComprehension())
	case ast.CallKind:
		call := e.AsCall()
		args := call.Args()
		switch name := call.FunctionName(); {
		case (name == operators.LogicalAnd || name == operators.LogicalOr) && isPresenceTest(args[0], args[1]):
			return t.clause(args[1])
		case name == operators.LogicalAnd:
			return i18n.Textf("%s và %s", "%s and %s", t.clause(args[0]), t.clause(args[1]))
		case name == operators.LogicalOr:
			return i18n.Textf("%s hoặc %s", "%s or %s", t.clause(args[0]), t.clause(args[1]))
		case name == operators.LogicalNot:
			return t.fact(args[0], false)
		case name == operators.In && isIdent(args[1], "outcomes"):
			return i18n.Textf("có hồ sơ thành phần %s", "a part of the case is %s", t.outcome(args[0]))
		case slices.Contains(comparisons, name):
			return t.comparison(args[0], name, args[1])
		}
	}
	return t.fail()
}

// isPresenceTest reports whether a clause only asks if the field is known that the next one reads,
// as a guard has to. People take that for granted.
func isPresenceTest(e, next ast.Expr) bool {
	if operator(e) == operators.LogicalNot {
		e = operands(e)[0]
	}
	return e.Kind() == ast.SelectKind && e.AsSelect().IsTestOnly() && slices.Contains(mentionedFields(next), e.AsSelect().FieldName())
}

// fact says that something is so or not: what a field holds, what happened, a time limit
// that ran out.
func (t *describer) fact(e ast.Expr, so bool) i18n.Text {
	if e.Kind() != ast.SelectKind {
		return t.fail()
	}
	s, kind := e.AsSelect(), "has"
	if s.FieldName() == "overdue" && s.Operand().Kind() == ast.SelectKind {
		s = s.Operand().AsSelect()
	}
	title, known := t.titles[s.Operand().AsIdent()+"."+s.FieldName()]
	if !s.IsTestOnly() {
		kind = s.Operand().AsIdent()
	}
	words, ok := factFormats[kind]
	switch {
	case !known || !ok:
		return t.fail()
	case !so:
		return i18n.Textf(words[1].VI, words[1].EN, title)
	case kind == "data":
		return lowerFirst(title)
	}
	return i18n.Textf(words[0].VI, words[0].EN, title)
}

// quantifier says how all parts of a case ended, or one of them.
func (t *describer) quantifier(l ast.ComprehensionExpr) i18n.Text {
	op := operator(l.LoopStep()) // all() folds with &&, exists() with ||
	if !isIdent(l.IterRange(), "outcomes") || op != operators.LogicalAnd && op != operators.LogicalOr {
		return t.fail()
	}
	test := operands(l.LoopStep())[1]
	if operator(test) != operators.Equals || !isIdent(operands(test)[0], l.IterVar()) {
		return t.fail()
	}
	outcome := t.outcome(operands(test)[1])
	if op == operators.LogicalAnd {
		return i18n.Textf("mọi hồ sơ thành phần %s", "every part of the case is %s", outcome)
	}
	return i18n.Textf("có hồ sơ thành phần %s", "a part of the case is %s", outcome)
}

func (t *describer) outcome(e ast.Expr) i18n.Text {
	if e.Kind() == ast.LiteralKind {
		if words, ok := outcomeTexts[fmt.Sprint(e.AsLiteral().Value())]; ok {
			return words
		}
	}
	return t.fail()
}

func (t *describer) comparison(a ast.Expr, how string, b ast.Expr) i18n.Text {
	if child, field, ok := selectedChild(a); ok && field == "outcome" && how == operators.Equals {
		return i18n.Textf("hồ sơ “%s” %s", "“%s” is %s", t.titles["children."+child], t.outcome(b))
	}
	never := map[string]bool{operators.Greater + "0": false, operators.GreaterEquals + "1": false, operators.Equals + "0": true, operators.Less + "1": true}
	if b.Kind() == ast.LiteralKind {
		if not, ok := never[how+fmt.Sprint(b.AsLiteral().Value())]; ok && isCount(a) {
			return t.happened(a, !not)
		}
	}
	return i18n.Textf(comparisonFormats[how].VI, comparisonFormats[how].EN, t.operand(a, nil), t.operand(b, a))
}

// isCount reports whether an expression is how often something happened, or a sum of such.
func isCount(e ast.Expr) bool {
	if e.Kind() == ast.CallKind {
		return e.AsCall().FunctionName() == operators.Add && isCount(e.AsCall().Args()[0]) && isCount(e.AsCall().Args()[1])
	}
	return e.Kind() == ast.SelectKind && (isIdent(e.AsSelect().Operand(), "visits") || isIdent(e.AsSelect().Operand(), "count"))
}

// happened says that what is counted did; of a sum, that one of several did, or none.
func (t *describer) happened(e ast.Expr, so bool) i18n.Text {
	if e.Kind() == ast.SelectKind {
		return t.fact(e, so)
	}
	a, b := t.happened(operands(e)[0], so), t.happened(operands(e)[1], so)
	if so {
		return i18n.Textf("%s hoặc %s", "%s or %s", a, b)
	}
	return i18n.Textf("%s và %s", "%s and %s", a, b)
}

// operand says what is compared. A literal is a value of what stands on the other side.
func (t *describer) operand(e, other ast.Expr) i18n.Text {
	switch {
	case e.Kind() == ast.LiteralKind:
		value := fmt.Sprint(e.AsLiteral().Value())
		if other != nil && other.Kind() == ast.SelectKind {
			if f := t.def.field(other.AsSelect().FieldName()); f != nil && f.Type == Enum {
				return lowerFirst(f.ValueTitle(value))
			}
		}
		return i18n.Text{VI: value, EN: value}
	case isCount(e):
		return i18n.Textf("số lần có %s", "the number of %s", t.counted(e, i18n.Text{VI: " và ", EN: " and "}))
	case e.Kind() == ast.SelectKind && isIdent(e.AsSelect().Operand(), "data"):
		return lowerFirst(t.titles["data."+e.AsSelect().FieldName()])
	}
	return t.fail()
}

// counted names what an expression counts. last stands before the last part of a sum.
func (t *describer) counted(e ast.Expr, last i18n.Text) i18n.Text {
	if e.Kind() == ast.SelectKind {
		title, known := t.titles[e.AsSelect().Operand().AsIdent()+"."+e.AsSelect().FieldName()]
		if !known {
			return t.fail()
		}
		return i18n.Textf("“%s”", "“%s”", title)
	}
	comma := i18n.Text{VI: ", ", EN: ", "}
	return i18n.Textf("%s%s%s", "%s%s%s", t.counted(e.AsCall().Args()[0], comma), last, t.counted(e.AsCall().Args()[1], comma))
}
