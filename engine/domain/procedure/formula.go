package procedure

import (
	"slices"
	"strings"

	"cel.dev/cel-go/common/types"
	"cel.dev/cel-go/common/types/ref"
)

// Formula is the compiled form of [Field.Computed]. It is written in CEL like a [Guard], but gives the value of a
// field, and its "/" never drops a remainder.
//
// A Formula is safe for concurrent use.
type Formula struct {
	// Field is the field that the formula computes.
	Field *Field

	personalInputs []string // the personal fields and columns whose values the formula itself reads
	expression     *Guard
}

// Formula returns the formula of the named field, or nil if the field is not computed.
func (m *Machine) Formula(field string) *Formula {
	if i := slices.IndexFunc(m.Formulas, func(f *Formula) bool { return f.Field.Name == field }); i >= 0 {
		return m.Formulas[i]
	}
	return nil
}

// IsPersonal reports whether the formula reads the value of a personal field. The journal then holds only the result,
// so an audit cannot compute it again.
func (f *Formula) IsPersonal() bool { return len(f.personalInputs) > 0 }

// ReadsPersonal reports whether the formula itself reads the value of the named personal field or cell.
func (f *Formula) ReadsPersonal(field string) bool {
	return slices.Contains(f.personalInputs, ColumnOf(field))
}

// Reads reports whether the formula reads the named field or tests it with has(), directly or through another formula.
func (f *Formula) Reads(field string) bool { return f.expression.Reads(field) }

// ReadsReceipt reports whether the formula itself reads the day of receipt.
func (f *Formula) ReadsReceipt() bool { return f.expression.mentions("received") }

// ReadsHistory reports whether the formula itself reads what has happened to the case, such as a timer or a count.
func (f *Formula) ReadsHistory() bool { return f.expression.mentions(historyVariables...) }

// ReadsCalendar reports whether the formula itself counts in the district's calendar, as due() does.
func (f *Formula) ReadsCalendar() bool { return f.expression.mentions(calendarVariable) }

// ReadsTimer reports whether the formula itself reads the named timer.
func (f *Formula) ReadsTimer(timer string) bool {
	return strings.Contains(f.expression.Source, "clocks."+timer+".")
}

// Equal reports whether f and other compute a value in the same way. Either may be nil.
func (f *Formula) Equal(other *Formula) bool {
	if f == nil || other == nil {
		return f == other
	}
	return f.expression.Equal(other.expression)
}

// Eval computes the field's value for the case that facts describes. A number is rounded once, half away from zero, to
// the field's type: 2.5 becomes 3 for Money. The field's bounds are not checked.
//
// Any error is a [*GuardError]. Its Reason is UnknownFact if the formula needs a field that has no value.
func (f *Formula) Eval(facts Facts) (Value, error) {
	result, _, err := celOf(f.expression).program.Eval(&activation{facts: facts})
	if err != nil {
		return Value{}, f.expression.evalError(err)
	}

	value, fits := f.Field.Parse(textOfResult(result, f.Field.Type))
	if !fits {
		return Value{}, &GuardError{Guard: f.expression.Source, Reason: Overflow}
	}
	return value, nil
}

// textOfResult converts a result of a formula to the text that [Field.Parse] takes for a field of type t.
func textOfResult(result ref.Val, t Type) string {
	number := ratOf(result)
	if number == nil {
		text, _ := result.ConvertToType(types.StringType).Value().(string)
		return text
	}

	places := 0
	if t == Decimal {
		places = decimalPlaces
	}
	if rounded := number.FloatString(places); rounded != "-0" {
		return rounded
	}
	return "0"
}

// feeds reports whether the named field is an input, directly or not, of a computed field for which isUsed returns true.
func (m *Machine) feeds(field string, isUsed func(computed string) bool) bool {
	return slices.ContainsFunc(m.Formulas, func(f *Formula) bool { return f.Reads(field) && isUsed(f.Field.Name) })
}

// withComputed returns known together with the computed fields that are then certain to have a value too.
func (m *Machine) withComputed(known nameSet) nameSet {
	for _, formula := range m.Formulas {
		hasInputs := true
		if compiled := celOf(formula.expression); compiled != nil { // an invalid formula has been reported already
			compiled.visitReads(compiled.expr, known, func(name string, there nameSet) {
				hasInputs = hasInputs && m.isKnown(there, name)
			})
		}
		if hasInputs {
			known = known.with(formula.Field.Name)
		}
	}
	return known
}

// isKnown reports whether the named field or column is certain to have a value, given that those in known are.
func (m *Machine) isKnown(known nameSet, name string) bool {
	if slices.Contains(known, name) || name == FieldOf(name) {
		return slices.Contains(known, name)
	}
	column := m.Field(name)
	return column == nil || !column.Optional // an undeclared column is reported elsewhere
}
