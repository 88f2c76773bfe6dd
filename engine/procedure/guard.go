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
	// Overdue reports whether the journal records that a run of the timer was overdue, and that
	// entry was not lifted.
	Overdue(timer string) bool
	// Expired reports whether the latest run of the timer has reached its end date. It is false
	// for a timer that has not started.
	Expired(timer string) bool
	// Classes returns the classes of districts that the journal records for the case, sorted.
	Classes() []string
}

// GuardReason is the reason why a guard could not be evaluated.
type GuardReason string

const (
	// DivisionByZero is a division or a remainder by zero.
	DivisionByZero GuardReason = "division_by_zero"
	// Overflow is a result that does not fit in 64 bits.
	Overflow GuardReason = "overflow"
	// UnknownFact is a read of a field that has no value. Compile rules this out on the procedure's
	// own paths, but the preview of an incomplete command may lack a value.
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

	result, _, err := g.program.Eval(&activation{f})
	if err != nil {
		return false, g.evalError(err)
	}
	return result == types.True, nil
}

// evalError converts an error of CEL. CEL's arithmetic errors have no type, so they are recognised by their text.
func (g *Guard) evalError(err error) *GuardError {
	if field, ok := errors.AsType[unknownFactError](err); ok {
		return &GuardError{Guard: g.Source, Reason: UnknownFact, Fact: string(field)}
	}

	switch err.Error() {
	case "division by zero", "modulus by zero":
		return &GuardError{Guard: g.Source, Reason: DivisionByZero}
	default: // an overflow, or a type error that a list of mixed types has hidden from the type check
		return &GuardError{Guard: g.Source, Reason: Overflow}
	}
}

// Reads reports whether the guard reads a field or tests it with has(). A nil guard reads
// nothing.
func (g *Guard) Reads(field string) bool {
	return g != nil && slices.Contains(g.fields, field)
}

// mentions reports whether the guard uses one of the variables, such as visits. A nil or faulty guard uses none.
func (g *Guard) mentions(variables ...string) bool {
	if g == nil || g.expr == nil {
		return false
	}

	var uses func(e ast.Expr) bool
	uses = func(e ast.Expr) bool {
		if e.Kind() == ast.IdentKind {
			return slices.Contains(variables, e.AsIdent())
		}
		return slices.ContainsFunc(operands(e), uses)
	}
	return uses(g.expr)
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
	if cached := c.guards.compiled[source]; cached != nil {
		return cached
	}

	guard := &Guard{Source: source}
	diagnosticsBefore := len(c.diagnostics)
	c.compileGuard(path, guard)

	// A faulty guard is not cached, so that it is reported at every path that has it.
	if len(c.diagnostics) == diagnosticsBefore {
		c.guards.compiled[source] = guard
	}
	return guard
}

// compileGuard completes a guard that has only its source. If the source is faulty, it reports that at path and
// leaves the guard as it is.
func (c *compiler) compileGuard(path string, guard *Guard) {
	// The bound keeps a guard readable, and is checked first so that CEL never parses a huge text.
	if utf8.RuneCountInString(guard.Source) > maxGuardLength {
		c.addError("C19", path)
		return
	}
	if c.guards.env == nil { // it is built for the first guard, because many procedures have none
		c.guards.env = newCELEnv(c.guards.def)
	}

	parsed, issues := c.guards.env.Parse(guard.Source)
	if issues.Err() != nil {
		// Report only the first syntax error, because the others may follow from it.
		c.addError("C18", path, describeCELError(issues.Errors()[0]))
		return
	}

	// walk must precede the type check, because it also rewrites decimal literals as integers.
	check := &guardCheck{c: c, path: path}
	check.walk(parsed.NativeRep().Expr(), nil)
	// The type check could report the same mistakes again, and less clearly.
	if check.faulty {
		return
	}

	checked, issues := c.guards.env.Check(parsed)
	if issues.Err() != nil {
		for _, issue := range issues.Errors() {
			c.addError("C18", path, describeCELError(issue))
		}
		return
	}
	if resultType := checked.OutputType(); resultType != cel.BoolType {
		c.addError("C18", path, i18n.T("the result is %s, not bool", resultType.String()).String())
		return
	}

	program, err := c.guards.env.Program(checked)
	if err != nil {
		c.addError("C18", path, err.Error())
		return
	}
	guard.program = program
	guard.expr = checked.NativeRep().Expr()
	guard.fields = mentionedFields(guard.expr)

	// A guard that cannot be put into words is still valid. Guard.Text shows its source instead.
	words := describer{guardEnv: c.guards}
	text := words.clause(guard.expr)
	if !words.failed {
		guard.text = text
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
	message, _, _ := strings.Cut(e.Message, "\n")
	message, _, _ = strings.Cut(message, " expecting ") // drop the list of the parser's tokens
	message = strings.ReplaceAll(message, "mismatched input '<EOF>'", "the guard ends too soon")
	message = strings.TrimSuffix(message, " (in container '')")
	message = strings.ReplaceAll(message, " | ", " ¦ ") // a bar would be read as the border between the languages

	problem := i18n.Verbatim(message)
	for _, format := range celErrors {
		prefix := strings.TrimSuffix(string(format), "%s")
		if rest, found := strings.CutPrefix(message, prefix); found {
			problem = i18n.T(format, rest)
			break
		}
	}

	column := strconv.Itoa(e.Location.Column() + 1)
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
		if !e.AsSelect().IsTestOnly() { // has() needs no value
			read(field, known)
		}
		return
	}

	args := operands(e)
	switch op := operator(e); op {
	case operators.LogicalAnd, operators.LogicalOr:
		// One side matters only if the other does not decide: if it is true for &&, or false for ||.
		undecided := op == operators.LogicalAnd
		visitReads(args[0], known.with(knownIf(args[1], undecided)...), read)
		visitReads(args[1], known.with(knownIf(args[0], undecided)...), read)
	case operators.Conditional:
		// An arm of "c ? a : b" is evaluated only if c chooses it, so it may rely on the has() tests of c.
		visitReads(args[0], known, read)
		visitReads(args[1], known.with(knownIf(args[0], true)...), read)
		visitReads(args[2], known.with(knownIf(args[0], false)...), read)
	default:
		for _, arg := range args {
			visitReads(arg, known, read)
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
	field, isField := selectedField(e, "data")
	if isField && result && e.AsSelect().IsTestOnly() { // has(data.field) is true
		return nameSet{field}
	}

	op := operator(e)
	args := operands(e)
	switch {
	case op == operators.LogicalNot:
		return knownIf(args[0], !result)
	case op == operators.LogicalAnd && result, op == operators.LogicalOr && !result:
		// Only in these two cases must both sides have the same result as the whole.
		return knownIf(args[0], result).with(knownIf(args[1], result)...)
	}
	return nil
}
