package procedure

import (
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"

	"cel.dev/cel-go/cel"
	"cel.dev/cel-go/common"
	"cel.dev/cel-go/common/ast"
	"cel.dev/cel-go/common/operators"
	"cel.dev/cel-go/common/types"
	"golang.org/x/text/unicode/norm"

	"github.com/motcua/motcua/engine/i18n"
)

// Guard is a compiled condition on the facts of a case, written in the Common Expression
// Language (CEL). It is safe for concurrent use.
type Guard struct {
	// Source is the text from the file, trimmed and in NFC.
	Source string

	program cel.Program
	expr    ast.Expr  // nil if the guard is faulty
	fields  []string  // the fields that it mentions
	text    i18n.Text // empty if it cannot be put into words
}

// Facts gives a guard access to a case. Every result must come from the case's own journal,
// so that anybody can evaluate the guard again. A guard passes only names that its
// procedure declares.
type Facts interface {
	// Has reports whether a field is known. The field may be personal.
	Has(field string) bool
	// Value returns the latest value of a field that is not personal.
	Value(field string) Value
	// Visits returns how often the state was entered, including the current visit.
	Visits(state string) int64
	// Count returns how often the event was made before this command.
	Count(event string) int64
	// Child returns how the latest child with this name ended. Both results are empty
	// until it has ended.
	Child(name string) (state string, outcome Outcome)
	// Outcomes returns the outcomes of the children that have ended, sorted by child name.
	// Only the latest child of each name counts.
	Outcomes() []Outcome
	// Overdue reports whether the journal records that a run of the clock was overdue, and that
	// entry was not lifted.
	Overdue(clock string) bool
}

// GuardReason is the reason why a guard could not be evaluated.
type GuardReason string

const (
	// DivisionByZero is a division or a remainder by zero.
	DivisionByZero GuardReason = "division_by_zero"
	// Overflow is a result that does not fit in 64 bits.
	Overflow GuardReason = "overflow"
	// UnknownFact is a read of a field that has no value. Compile rules this out on the procedure's
	// own paths, but an imported event log can put a case in any state.
	UnknownFact GuardReason = "unknown_fact"
)

// GuardError is the error of a guard that could not be evaluated.
type GuardError struct {
	Guard  string // its source
	Reason GuardReason
	Fact   string // the field, for UnknownFact
}

func (e *GuardError) Error() string {
	if e.Fact != "" {
		return fmt.Sprintf("guard %q: %s: %s", e.Guard, e.Reason, e.Fact)
	}
	return fmt.Sprintf("guard %q: %s", e.Guard, e.Reason)
}

// unknownFactError carries the name of a field without a value through CEL.
type unknownFactError string

func (u unknownFactError) Error() string { return "unknown fact " + string(u) }

// Eval evaluates the guard. A nil guard is true. The same facts give the same result on every
// computer. The error is always a *GuardError.
func (g *Guard) Eval(f Facts) (bool, error) {
	if g == nil {
		return true, nil
	}
	out, _, err := g.program.Eval(&activation{f})
	if err == nil {
		return out == types.True, nil
	}
	failed := &GuardError{Guard: g.Source}
	var fact unknownFactError
	switch text := err.Error(); {
	case errors.As(err, &fact):
		failed.Reason, failed.Fact = UnknownFact, string(fact)
	case text == "division by zero" || text == "modulus by zero":
		failed.Reason = DivisionByZero
	default: // the allowed operators cannot fail in any other way
		failed.Reason = Overflow
	}
	return false, failed
}

// Reads reports whether the guard reads a field or tests it with has(). A nil guard reads
// nothing.
func (g *Guard) Reads(field string) bool {
	return g != nil && slices.Contains(g.fields, field)
}

// source returns g.Source, or "" for a nil guard.
func (g *Guard) source() string {
	if g == nil {
		return ""
	}
	return g.Source
}

// maxGuardLength is counted in characters.
const maxGuardLength = 400

// buildGuard compiles the guard at path, and returns nil if source is empty. It reports a
// faulty guard (C18 to C20, C22) and returns it without a program, so that the graph checks
// still see a guard.
func (c *compiler) buildGuard(path, source string) *Guard {
	source = strings.TrimSpace(norm.NFC.String(source))
	if source == "" || c.guards == nil {
		return nil
	}
	if g := c.guards.compiled[source]; g != nil {
		return g
	}
	g := &Guard{Source: source}
	n := len(c.faults)
	c.compileGuard(path, g)
	if len(c.faults) == n {
		c.guards.compiled[source] = g
	}
	return g
}

func (c *compiler) compileGuard(path string, g *Guard) {
	if utf8.RuneCountInString(g.Source) > maxGuardLength {
		c.fault("C19", path)
		return
	}
	if c.guards.env == nil {
		c.guards.env = newCELEnv(c.guards.def)
	}
	parsed, issues := c.guards.env.Parse(g.Source)
	if issues.Err() != nil {
		// Report only the first syntax error; the others follow from it.
		c.fault("C18", path, describeCELError(issues.Errors()[0]))
		return
	}
	w := &guardCheck{c: c, path: path}
	w.walk(parsed.NativeRep().Expr(), nil)
	if w.faulty {
		return
	}
	checked, issues := c.guards.env.Check(parsed)
	if issues.Err() != nil {
		for _, e := range issues.Errors() {
			c.fault("C18", path, describeCELError(e))
		}
		return
	}
	if checked.OutputType() != cel.BoolType {
		t := checked.OutputType().String()
		c.fault("C18", path, i18n.T("the result is %s, not bool", t).String())
		return
	}
	program, err := c.guards.env.Program(checked)
	if err != nil {
		c.fault("C18", path, err.Error())
		return
	}
	g.program, g.expr = program, checked.NativeRep().Expr()
	g.fields = mentionedFields(g.expr)
	t := describer{guardEnv: c.guards}
	if text := t.clause(g.expr); !t.failed {
		g.text = text
	}
}

// celErrors are CEL's most common error messages, each with %s for the rest of its text. The first match applies.
var celErrors = []i18n.Msg{
	"undefined field %s",
	"undeclared reference to %s",
	"found no matching overload for %s",
	"Syntax error: the guard ends too soon%s",
	"Syntax error: mismatched input %s",
	"Syntax error: extraneous input %s",
	"Syntax error: token recognition error at: %s",
	"Syntax error: %s",
	"expression of type %s",
}

// describeCELError formats an error of CEL, with its column, as "Vietnamese | English".
func describeCELError(e *common.Error) string {
	column := strconv.Itoa(e.Location.Column() + 1)
	en, _, _ := strings.Cut(e.Message, "\n")
	en, _, _ = strings.Cut(en, " expecting ") // drop the list of the parser's tokens
	en = strings.ReplaceAll(en, "mismatched input '<EOF>'", "the guard ends too soon")
	en = strings.ReplaceAll(strings.TrimSuffix(en, " (in container '')"), " | ", " ¦ ")
	problem := i18n.Verbatim(en)
	for _, msg := range celErrors {
		if rest, found := strings.CutPrefix(en, strings.TrimSuffix(string(msg), "%s")); found {
			problem = i18n.T(msg, rest)
			break
		}
	}
	return i18n.T("column %s: %s", column, problem).String()
}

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
