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
	"cel.dev/cel-go/common/types"
	"golang.org/x/text/unicode/norm"

	"github.com/motcua/motcua/engine/i18n"
)

// Guard is a condition over recorded facts, in the Common Expression Language,
// compiled once. It is safe for concurrent use.
type Guard struct {
	// Source is the text of the file, in NFC, without blanks at its ends.
	Source string

	program cel.Program
	expr    ast.Expr // nil if the guard is faulty
	fields  []string // the fields that it mentions
	text    i18n.Text
}

// Facts are what a guard may read of a case. Every answer must come from the
// case's own journal, so that anybody can evaluate the guard again. A guard
// calls only what it names; names are always those of the procedure.
type Facts interface {
	// Has reports whether the field is known, personal fields included.
	Has(field string) bool
	// Value returns the last value of a field that is not personal.
	Value(field string) Value
	// Visits returns how often the state was entered, the present visit included.
	Visits(state string) int64
	// Count returns how often the event was made before this command.
	Count(event string) int64
	// Child returns where the latest child of that name ended; both are empty
	// until it has.
	Child(name string) (state string, outcome Outcome)
	// Outcomes returns the outcomes of the ended children, the latest ordered of
	// each name, in order of name.
	Outcomes() []Outcome
	// Overdue reports whether some run of the clock has an overdue in the
	// journal that was not lifted.
	Overdue(clock string) bool
}

// GuardReason says why a guard has no answer.
type GuardReason string

const (
	// DivisionByZero is a division, or a remainder, by zero.
	DivisionByZero GuardReason = "division_by_zero"
	// Overflow is a result outside 64 bits.
	Overflow GuardReason = "overflow"
	// UnknownFact is a fact that the case does not have. Compile proves that it
	// cannot happen on the ways a procedure designs; a case that was put somewhere
	// by a foreign log may still lack it.
	UnknownFact GuardReason = "unknown_fact"
)

// GuardError is returned by a guard that has no answer.
type GuardError struct {
	Guard  string // its source
	Reason GuardReason
	Fact   string // of UnknownFact: the field
}

// Error says which guard failed and why.
func (e *GuardError) Error() string {
	if e.Fact != "" {
		return fmt.Sprintf("guard %q: %s: %s", e.Guard, e.Reason, e.Fact)
	}
	return fmt.Sprintf("guard %q: %s", e.Guard, e.Reason)
}

// unknownFactError is what reading a field that is not known gives.
type unknownFactError string

func (u unknownFactError) Error() string { return "unknown fact " + string(u) }

// Eval answers the guard over the facts of a case. A nil guard is true. The
// same facts give the same answer on every machine; the only error is a
// *GuardError.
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
	default: // the operators that are left have no other error
		failed.Reason = Overflow
	}
	return false, failed
}

// Reads reports whether the guard reads a field, or asks whether it is known. A nil
// guard reads nothing.
func (g *Guard) Reads(field string) bool {
	return g != nil && slices.Contains(g.fields, field)
}

// source is the guard's text; a nil guard has none.
func (g *Guard) source() string {
	if g == nil {
		return ""
	}
	return g.Source
}

// maxGuardLength is how many characters a guard may have.
const maxGuardLength = 400

// buildGuard compiles the guard said at path; no source is no guard. A faulty guard
// is reported (C18 to C20, C22) and given back without a program, so that the
// graph keeps its shape.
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
	parsed, issues := c.guards.env.Parse(g.Source)
	if issues.Err() != nil {
		// One is enough: the others of a syntax fault only follow from it.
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
		c.fault("C18", path, "kết quả kiểu "+t+", không phải bool | the result is "+t+", not bool")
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

// celTranslations are Vietnamese words for the commonest faults of CEL: a message that
// has the first part, then a quoted text, then the second.
var celTranslations = []struct{ en, vi string }{
	{"undefined field ", "không có tên "},
	{"undeclared reference to ", "không có "},
	{"found no matching overload for ", "không dùng được với kiểu dữ liệu này: "},
	{"Syntax error: the guard ends too soon", "sai cú pháp: điều kiện viết dở"},
	{"Syntax error: mismatched input ", "sai cú pháp, không hiểu "},
	{"Syntax error: extraneous input ", "sai cú pháp, thừa "},
	{"Syntax error: token recognition error at: ", "sai cú pháp, không đọc được "},
	{"Syntax error: ", "sai cú pháp: "},
	{"expression of type ", "kiểu không phù hợp: "},
}

// describeCELError writes a fault of CEL with its column, in both languages.
func describeCELError(e *common.Error) string {
	column := strconv.Itoa(e.Location.Column() + 1)
	en, _, _ := strings.Cut(e.Message, "\n")
	en, _, _ = strings.Cut(en, " expecting ") // a list of the parser's own words
	en = strings.ReplaceAll(en, "mismatched input '<EOF>'", "the guard ends too soon")
	en = strings.ReplaceAll(strings.TrimSuffix(en, " (in container '')"), " | ", " ¦ ")
	vi := en
	for _, w := range celTranslations {
		if rest, found := strings.CutPrefix(en, w.en); found {
			vi = w.vi + rest
			break
		}
	}
	return "cột " + column + ": " + vi + " | column " + column + ": " + en
}
