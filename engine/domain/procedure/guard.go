package procedure

import (
	"errors"
	"fmt"
	"maps"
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

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/i18n"
)

// Guard is a compiled condition on a case, such as "data.floors > 3". Procedures use guards to allow a transition, and
// to choose a branch or a time limit. Guards are written in the Common Expression Language (CEL).
//
// A Guard is safe for concurrent use.
type Guard struct {
	// Source is the expression from the procedure file, trimmed and normalised to Unicode NFC.
	Source string

	compiled any      // a *celGuard, or nil if Source did not compile; see celOf
	fields   []string // the names of the fields that Source mentions, and of the inputs of their formulas
	formulas []string // those formulas, each as NAME=SOURCE, sorted
	// formulasButFee is like formulas, without the fee's formula and those that are read only through it.
	formulasButFee []string
	text           i18n.Text // the description in words, or empty if none could be generated
	item           Cell      // the value of the variable "item"; see [Child.ForItem]
}

// celGuard is the compiled form of a [Guard].
type celGuard struct {
	program cel.Program
	expr    ast.Expr
	columns map[int64]string // by ID, the subexpressions that read or test a list's column; see [ColumnOf]
	forEach *Field           // the list whose item the variable "item" holds, or nil
}

// celOf returns the compiled form of g, or nil if g is nil or did not compile. No field or method of Guard names a type
// of CEL, because the compiler would then load CEL's and protobuf's types for every package that uses a procedure.
func celOf(g *Guard) *celGuard {
	if g == nil {
		return nil
	}
	compiled, _ := g.compiled.(*celGuard)
	return compiled
}

// Facts provides the data of a case to a [Guard]. Every result must come from the case's own journal, or from the
// calendar that the journal names, so that an auditor can evaluate the guard again. A guard passes only names that its
// procedure declares.
type Facts interface {
	// Has reports whether the case has a value for the field, which may hold personal data.
	Has(field string) bool
	// Value returns the field's latest value. Only a [Formula] may ask for a field that holds personal data.
	Value(field string) Value
	// Visits returns how often the case has entered the state, including the current visit.
	Visits(state string) int64
	// Count returns how often the event happened before the current command.
	Count(event string) int64
	// Child returns the final state and the outcome of the latest child case with this name. Both are empty until that
	// child case has ended.
	Child(name string) (state string, outcome Outcome)
	// Outcomes returns the outcomes of the child cases that have ended, sorted by the children's names. Only the latest
	// child of each name counts.
	Outcomes() []Outcome
	// Overdue reports whether the timer has ever missed its due date in this case. An expiry that was later retracted
	// does not count.
	Overdue(timer string) bool
	// Expired reports whether the timer has run out since it last started. It is false for a timer that has not
	// started.
	Expired(timer string) bool
	// Classes returns the sorted names of the district classes that apply to the case, such as "remote".
	Classes() []string
	// Received returns the local day on which the application was first received.
	Received() calendar.Date
	// DaysOver returns by how many days the timer's latest run has passed its due date, or 0.
	DaysOver(timer string) int64
	// DistrictCalendar returns the calendar in which due() counts, or nil if it is not known.
	DistrictCalendar() *calendar.Calendar
}

// GuardReason is the reason why a guard could not be evaluated.
type GuardReason string

const (
	// DivisionByZero means that the guard applied / or % with a divisor of zero.
	DivisionByZero GuardReason = "division_by_zero"
	// Overflow means that an intermediate result did not fit in 64 bits.
	Overflow GuardReason = "overflow"
	// OutsideCalendar means that due() had to count working days that the district's calendar does not cover.
	OutsideCalendar GuardReason = "outside_calendar"
	// UnknownFact means that the guard read a field that has no value. [Compile] rejects procedures in which that could
	// normally happen, but it can still happen in the preview of an incomplete command.
	UnknownFact GuardReason = "unknown_fact"
)

// GuardError is returned by [Guard.Eval] if a condition cannot be evaluated, for example because it divides by zero.
type GuardError struct {
	Guard  string // the source text of the condition
	Reason GuardReason
	Fact   string // the name of the field without a value, if Reason is UnknownFact
}

func (e *GuardError) Error() string {
	if e.Fact != "" {
		return fmt.Sprintf("guard %q: %s: %s", e.Guard, e.Reason, e.Fact)
	}
	return fmt.Sprintf("guard %q: %s", e.Guard, e.Reason)
}

// unknownFactError is the error that CEL passes on when a guard reads a field that has no value. The string is the
// field's name.
type unknownFactError string

func (u unknownFactError) Error() string { return "unknown fact " + string(u) }

// Eval reports whether the condition holds for the case that f describes. A nil guard is always true. The result is
// deterministic: it depends only on f. Any error is a [*GuardError].
func (g *Guard) Eval(f Facts) (bool, error) {
	if g == nil {
		return true, nil
	}

	result, _, err := celOf(g).program.Eval(&activation{f, g})
	if err != nil {
		return false, g.evalError(err)
	}
	return result == types.True, nil
}

// evalError converts an error from the CEL interpreter into a GuardError. CEL's arithmetic errors have no distinct
// types, so they are recognised by their text.
func (g *Guard) evalError(err error) *GuardError {
	if field, ok := errors.AsType[unknownFactError](err); ok {
		return &GuardError{Guard: g.Source, Reason: UnknownFact, Fact: string(field)}
	}

	if errors.Is(err, errOutsideCalendar) {
		return &GuardError{Guard: g.Source, Reason: OutsideCalendar}
	}

	switch err.Error() {
	case "division by zero", "modulus by zero":
		return &GuardError{Guard: g.Source, Reason: DivisionByZero}
	default: // an overflow, or a type error that the type check missed because of a list of mixed types
		return &GuardError{Guard: g.Source, Reason: Overflow}
	}
}

// Reads reports whether the condition reads the named field or tests it with has(), directly or through the
// formula of a computed field. It returns false for a nil guard.
func (g *Guard) Reads(field string) bool {
	return g != nil && slices.Contains(g.fields, ColumnOf(field))
}

// Equal reports whether g and other have the same source, and read computed fields with the same formulas. Either may
// be nil.
func (g *Guard) Equal(other *Guard) bool {
	if g == nil || other == nil {
		return g == other
	}
	return g.Source == other.Source && slices.Equal(g.formulas, other.formulas)
}

// EqualButForFee is like [Guard.Equal], but ignores how [FeeDue] is computed. "The fee is paid" is the same condition
// at any price.
func (g *Guard) EqualButForFee(other *Guard) bool {
	if g == nil || other == nil {
		return g == other
	}
	return g.Source == other.Source && slices.Equal(g.formulasButFee, other.formulasButFee)
}

// mentions reports whether the condition uses any of the given CEL variables, such as "visits". It returns false if g
// is nil or did not compile.
func (g *Guard) mentions(variables ...string) bool {
	if celOf(g) == nil {
		return false
	}

	var uses func(e ast.Expr) bool
	uses = func(e ast.Expr) bool {
		if e.Kind() == ast.IdentKind {
			return slices.Contains(variables, e.AsIdent())
		}
		return slices.ContainsFunc(operands(e), uses)
	}
	return uses(celOf(g).expr)
}

// source returns g.Source, or "" for a nil guard.
func (g *Guard) source() string {
	if g == nil {
		return ""
	}
	return g.Source
}

// maxGuardLength is the maximum length of a guard's source, in characters.
const maxGuardLength = 400

// buildGuard compiles a condition that is written in CEL. The path parameter locates the condition in the procedure
// file, for diagnostics. The result is nil if source is empty, or if c.guards is nil because the caller needs only the
// procedure's states and transitions.
//
// For an invalid condition, buildGuard records the errors and returns a Guard that cannot be evaluated. Later checks
// can then still tell that there is a condition.
func (c *compiler) buildGuard(path, source string) *Guard { return c.buildItemGuard(path, source, nil) }

// buildItemGuard is buildGuard for a condition in which "item" is an item of the list forEach, unless that is nil.
func (c *compiler) buildItemGuard(path, source string, forEach *Field) *Guard {
	source = strings.TrimSpace(norm.NFC.String(source))
	if source == "" || c.guards == nil {
		return nil
	}
	if cached := c.guards.compiled[source]; cached != nil && celOf(cached).forEach == forEach {
		return cached
	}

	guard := &Guard{Source: source}
	diagnosticsBefore := len(c.diagnostics)
	c.compileGuard(&guardCheck{c: c, path: path, forEach: forEach}, guard)
	c.addInputsOfFormulas(guard)

	// Do not cache an invalid guard, so that its errors are reported at every place where it appears.
	if len(c.diagnostics) == diagnosticsBefore && celOf(guard) != nil {
		c.guards.compiled[source] = guard
	}
	return guard
}

// compileGuard parses and checks guard.Source, a condition or formula in CEL, and fills in the other fields of guard.
// If the source is invalid, it records errors through check and leaves guard unchanged.
func (c *compiler) compileGuard(check *guardCheck, guard *Guard) {
	// The limit keeps guards readable. Check it first, so that CEL never parses a huge text.
	if utf8.RuneCountInString(guard.Source) > maxGuardLength {
		check.addError("C19")
		return
	}

	env := c.guards.envFor(check.forEach)

	parsed, issues := env.Parse(guard.Source)
	if issues.Err() != nil {
		// Report only the first syntax error, because the others may follow from it.
		check.addError("C18", describeCELError(issues.Errors()[0]))
		return
	}

	check.columns = map[int64]string{}
	check.findColumns(parsed.NativeRep().Expr(), itemScope{itemWord: check.forEach})

	// walk must precede the type check, because it also rewrites decimal literals.
	wanted := cel.BoolType
	if check.formula != nil {
		wanted = celType(check.formula.Field.Type)
		check.checkResult(parsed.NativeRep().Expr())
	}
	check.walk(parsed.NativeRep().Expr(), nil)
	// Skip the type check, which could report the same mistakes again and less clearly.
	if check.faulty {
		return
	}

	checked, issues := env.Check(parsed)
	if issues.Err() != nil {
		for _, issue := range issues.Errors() {
			check.addError("C18", describeCELError(issue))
		}
		return
	}
	if resultType := checked.OutputType(); resultType != wanted {
		check.addError("C18", i18n.T("the result is %s, not %s", resultType.String(), wanted.String()).String())
		return
	}

	program, err := env.Program(checked)
	if err != nil {
		check.addError("C18", err.Error())
		return
	}
	expr := checked.NativeRep().Expr()
	guard.compiled = &celGuard{program, expr, check.columns, check.forEach}
	guard.fields = slices.Concat(mentionedFields(expr), slices.Sorted(maps.Values(check.columns)))
	if check.formula != nil {
		return
	}

	// A guard that cannot be described in words is still valid. Guard.Text then shows its source.
	words := describer{guardEnv: c.guards, columns: check.columns}
	text := words.clause(expr)
	if !words.failed {
		guard.text = text
	}
}

// celErrors lists CEL's most common error messages, so that describeCELError can translate them. %s stands for the rest
// of the message. The first match applies.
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

// describeCELError formats an error from the CEL parser or type checker for the author of a procedure. The result
// includes the column number, and holds both languages in the form "Vietnamese | English".
func describeCELError(e *common.Error) string {
	message, _, _ := strings.Cut(e.Message, "\n")
	message, _, _ = strings.Cut(message, " expecting ") // drop the list of expected tokens
	message = strings.ReplaceAll(message, "mismatched input '<EOF>'", "the guard ends too soon")
	message = strings.TrimSuffix(message, " (in container '')")
	// Replace " | ", because it would be read as the separator between the two languages.
	message = strings.ReplaceAll(message, " | ", " ¦ ")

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

func isIdent(e ast.Expr, name string) bool { return e.AsIdent() == name }

// selectedField returns the name after the dot if e selects a field of the variable named root. For example, if root is
// "data", it returns "area" for both data.area and has(data.area).
func selectedField(e ast.Expr, root string) (field string, ok bool) {
	if e.Kind() != ast.SelectKind || !isIdent(e.AsSelect().Operand(), root) {
		return "", false
	}
	return e.AsSelect().FieldName(), true
}

// selectedChild matches a CEL expression that reads a property of a child case. For children.fire.outcome, it returns
// "fire", "outcome" and true.
func selectedChild(e ast.Expr) (child, field string, ok bool) {
	if e.Kind() != ast.SelectKind {
		return "", "", false
	}
	child, ok = selectedField(e.AsSelect().Operand(), "children")
	return child, e.AsSelect().FieldName(), ok
}

// operator returns CEL's name for the operator or function that e calls, such as "_&&_". It returns "" if e is not a
// call.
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

// armsOf returns the expressions of which e yields one. For "a ? b : (c ? d : e)", those are b, d and e. If e is not a
// conditional, the result is e itself.
func armsOf(e ast.Expr) []ast.Expr {
	if operator(e) != operators.Conditional {
		return []ast.Expr{e}
	}
	return slices.Concat(armsOf(operands(e)[1]), armsOf(operands(e)[2]))
}

// mentionedFields returns the name of each field that the CEL expression e reads, as in data.area, or tests, as in
// has(data.area). The result may contain duplicates.
func mentionedFields(e ast.Expr) []string {
	if field, ok := selectedField(e, "data"); ok {
		return []string{field}
	}
	return slices.Concat(mapSlice(operands(e), mentionedFields)...)
}

// visitReads finds each place where the CEL expression e reads a field's value. The compiler uses it to reject
// conditions that might read a missing value.
//
// At each place, the callback receives the field's name and the fields that are certain to have a value there. These
// are the fields in the given set, plus those guaranteed by a has() test. For example, in "has(data.area) && data.area
// > 5", area is certain to have a value when it is read.
//
// The has() test may also come second, because CEL ignores an error on one side of && or || if the other side decides
// the result.
func (g *celGuard) visitReads(e ast.Expr, known nameSet, read func(string, nameSet)) {
	if field, ok := g.nameIn(e); ok {
		if !e.AsSelect().IsTestOnly() { // has() does not read the value
			read(field, known)
		}
		return
	}
	if e.Kind() == ast.ComprehensionKind { // a loop over "list.filter(x, has(x.area))" sees only items with an area
		if test := filterTest(e.AsComprehension().IterRange()); test != nil {
			isField := func(name string) bool { return name == FieldOf(name) } // an empty list proves nothing about those
			known = known.with(slices.DeleteFunc(g.knownIf(test, true), isField)...)
		}
	}

	args := operands(e)
	switch op := operator(e); op {
	case operators.LogicalAnd, operators.LogicalOr:
		// In a && b, each side matters only if the other is true, so it may assume that the other is true. In a || b,
		// it may assume that the other is false.
		undecided := op == operators.LogicalAnd
		g.visitReads(args[0], known.with(g.knownIf(args[1], undecided)...), read)
		g.visitReads(args[1], known.with(g.knownIf(args[0], undecided)...), read)
	case operators.Conditional:
		// An arm of "c ? a : b" is evaluated only if c chooses it, so it may rely on the has() tests of c.
		g.visitReads(args[0], known, read)
		g.visitReads(args[1], known.with(g.knownIf(args[0], true)...), read)
		g.visitReads(args[2], known.with(g.knownIf(args[0], false)...), read)
	default:
		for _, arg := range args {
			g.visitReads(arg, known, read)
		}
	}
}

// nameIn returns the name of the field or column that e selects, as in data.area or has(p.area).
func (g *celGuard) nameIn(e ast.Expr) (string, bool) {
	if field, ok := selectedField(e, "data"); ok || e.Kind() != ast.SelectKind {
		return field, ok
	}
	column, ok := g.columns[e.ID()]
	return column, ok
}

// ensuredBy returns the fields that are certain to have a value whenever g is true, because g tests them with has(). It
// returns nil if g is nil or did not compile.
func ensuredBy(g *Guard) nameSet {
	if celOf(g) == nil {
		return nil
	}
	return celOf(g).knownIf(celOf(g).expr, true)
}

// knownIf returns the fields that are certain to have a value if the CEL expression e evaluates to the given result.
// For example, "has(data.a) && has(data.b)" guarantees both fields if it is true, and neither field if it is false.
func (g *celGuard) knownIf(e ast.Expr, result bool) nameSet {
	field, isField := g.nameIn(e)
	if isField && result && e.AsSelect().IsTestOnly() { // has(data.field) is true
		return nameSet{field}
	}

	op := operator(e)
	args := operands(e)
	switch {
	case op == operators.LogicalNot:
		return g.knownIf(args[0], !result)
	case op == operators.LogicalAnd && result, op == operators.LogicalOr && !result:
		// A true && has two true sides, and a false || has two false sides. Other combinations guarantee nothing about
		// either side.
		return g.knownIf(args[0], result).with(g.knownIf(args[1], result)...)
	}
	return nil
}
