package procedure

import (
	"regexp"
	"slices"
	"strings"

	"cel.dev/cel-go/common/ast"
	"golang.org/x/text/unicode/norm"
)

// This file compiles the formulas of computed fields, and reports what is wrong with them (C84 to C87).

// computedTypes lists the types that a computed field may have.
var computedTypes = []Type{Integer, Money, Decimal, Boolean, Enum, Date}

// historyVariables lists the CEL variables that describe a case's history, as opposed to its values.
var historyVariables = []string{"visits", "count", "children", "clocks", "outcomes"}

func formulaPath(field string) string { return "data." + field + ".computed" }

// buildFormulas sets c.m.Formulas. Call it before any condition is compiled, because a condition depends on the inputs
// of the formulas that it reads.
func (c *compiler) buildFormulas() {
	var waiting []*Formula
	for i := range c.m.Fields {
		field := &c.m.Fields[i]
		field.Computed = strings.TrimSpace(norm.NFC.String(field.Computed))
		if field.Computed != "" && c.guards != nil {
			waiting = append(waiting, c.buildFormula(field))
		}
	}

	// Sort topologically, so that each formula follows those that it reads.
	isReady := func(f *Formula) bool {
		return !slices.ContainsFunc(waiting, func(other *Formula) bool { return f.Reads(other.Field.Name) })
	}
	for i := slices.IndexFunc(waiting, isReady); i >= 0; i = slices.IndexFunc(waiting, isReady) {
		c.addInputsOfFormulas(waiting[i].expression)
		c.m.Formulas = append(c.m.Formulas, waiting[i])
		waiting = slices.Delete(waiting, i, i+1)
	}
	if len(waiting) > 0 {
		cycle := cycleAmong(waiting)
		c.addError("C85", formulaPath(cycle[0]), strings.Join(cycle, " → "))
		c.m.Formulas = append(c.m.Formulas, waiting...) // so that their fields are not also reported as unused
	}
}

// cycleAmong returns the names along a cycle, such as a, b, a. Each of formulas must read the field of one of them.
func cycleAmong(formulas []*Formula) (names []string) {
	for current := formulas[0]; ; {
		name := current.Field.Name
		if start := slices.Index(names, name); start >= 0 {
			return append(names[start:], name)
		}
		names = append(names, name)
		current = formulas[slices.IndexFunc(formulas, func(f *Formula) bool { return current.Reads(f.Field.Name) })]
	}
}

func (c *compiler) buildFormula(field *Field) *Formula {
	formula := &Formula{Field: field, expression: &Guard{Source: field.Computed}}
	path := formulaPath(field.Name)
	switch {
	case !slices.Contains(computedTypes, field.Type):
		c.addError("C84", path)
	case field.Personal || field.Name == FeePaid || field.By == ByApplicant:
		c.addError("C84 key", path)
	default:
		c.compileGuard(&guardCheck{c: c, path: path, formula: formula}, formula.expression)
	}
	return formula
}

// addInputsOfFormulas makes g depend on everything that the computed fields in g depend on.
func (c *compiler) addInputsOfFormulas(g *Guard) {
	if c.m == nil {
		return
	}
	for _, formula := range c.m.Formulas {
		if g.Reads(formula.Field.Name) {
			g.fields = sortedSet(slices.Concat(g.fields, formula.expression.fields))
			own := []string{formula.Field.Name + "=" + formula.Field.Computed}
			g.formulas = sortedSet(slices.Concat(g.formulas, own, formula.expression.formulas))
			if formula.Field.Name != FeeDue {
				g.formulasButFee = sortedSet(slices.Concat(g.formulasButFee, own, formula.expression.formulasButFee))
			}
		}
	}
}

// checkResult validates the expression of gc.formula for a field whose values are only some of the strings.
func (gc *guardCheck) checkResult(e ast.Expr) {
	field := gc.formula.Field
	if field.Type == Date {
		gc.checkDate(e)
	}
	if field.Type != Enum {
		return
	}

	for _, arm := range armsOf(e) {
		source := gc.fieldRead(arm)
		isForeign := func(value string) bool { return !slices.Contains(field.Values, value) }
		// A copy of a personal field would outlive its erasure.
		mayCopy := source != nil && source.Type == Enum && !source.Personal && !slices.ContainsFunc(source.Values, isForeign)
		if arm.Kind() != ast.LiteralKind && !mayCopy {
			gc.addError("C84 enum")
		}
		gc.checkLiterals([]ast.Expr{arm}, field)
	}
}

// checkFormulas checks how the procedure uses its computed fields.
func (c *compiler) checkFormulas() {
	if c.m.Open == nil { // reported as C04
		return
	}
	for _, formula := range c.m.Formulas {
		name := formula.Field.Name
		for _, t := range c.m.arcs() {
			if slices.Contains(requiredNames(t.transition.Needs, t.transition.Branches[t.branch].Needs), name) {
				c.addError("C84 required", t.transition.path+".needs", name)
			}
		}
		if formula.IsPersonal() {
			c.checkPersonalFormula(formula)
		}
	}
	c.checkFeeAgrees()
}

// amountInFee matches an amount with its currency, as in "2.000 đồng/trang" or "2,000 VND a page".
//
//i18n:keep vocabulary
var amountInFee = regexp.MustCompile(`\b(\d[\d.,]*) ?(?:đ|VN[DĐ])`)

// checkFeeAgrees reports warning C87 if the fee is computed, but its description has an amount that no formula has.
// That happens when a province edits the file of a national procedure, and changes only the description.
func (c *compiler) checkFeeAgrees() {
	if c.m.Formula(FeeDue) == nil {
		return
	}
	var numbers []string
	for _, formula := range c.m.Formulas {
		numbers = append(numbers, strings.FieldsFunc(formula.Field.Computed, func(r rune) bool { return r < '0' || r > '9' })...)
	}
	for _, match := range amountInFee.FindAllStringSubmatch(c.m.Fee.VI+"; "+c.m.Fee.EN, -1) {
		if !slices.Contains(numbers, strings.NewReplacer(".", "", ",", "").Replace(match[1])) {
			c.warn("C87", "fee", match[1])
			return
		}
	}
}

// checkPersonalFormula reports error C86 if the value of formula, which reads personal data, could change without a
// command that gives one of its inputs. The engine loads personal values only for a command.
func (c *compiler) checkPersonalFormula(formula *Formula) {
	path := formulaPath(formula.Field.Name)
	for _, other := range c.m.Formulas {
		isPart := other == formula || formula.Reads(other.Field.Name)
		if isPart && (other.expression.mentions(historyVariables...) || other.expression.mentions("classes")) {
			c.addError("C86 history", path)
		}
	}

	for _, state := range c.m.States {
		for _, transition := range state.Transitions {
			if i := slices.IndexFunc(formula.expression.fields, transition.accepts); i >= 0 && state.At != "" {
				c.addError("C86 office", path, formula.expression.fields[i], state.Name)
			}
		}
	}
}
