package procedure

import (
	"fmt"
	"math/big"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"cel.dev/cel-go/common/ast"
	"cel.dev/cel-go/common/operators"
	"cel.dev/cel-go/common/types"
	"cel.dev/cel-go/common/types/ref"
)

// decimalPlaces is the maximum number of digits after the point in a Decimal value.
const decimalPlaces = 6

var decimalForm = regexp.MustCompile(`^(-?(?:0|[1-9]\d{0,8}))(?:\.(\d{1,6})0*)?$`)

// ParseDecimal validates s as the value of a Decimal field, and returns it in canonical form, without trailing zeros
// after the point. For example, "-1250.50" gives "-1250.5". It returns false if s is malformed, or needs more than 9
// digits before the point or 6 after it. It never rounds.
func ParseDecimal(s string) (string, bool) {
	n, ok := toMillionths(s)
	return fromMillionths(n), ok
}

// toMillionths parses a decimal number as a count of millionths. For example, "1.5" gives 1500000. It returns false if
// s is not a valid value for a Decimal field.
func toMillionths(s string) (int64, bool) {
	parts := decimalForm.FindStringSubmatch(s)
	if parts == nil {
		return 0, false
	}

	whole := parts[1]
	fraction := parts[2] + strings.Repeat("0", decimalPlaces-len(parts[2]))
	millionths, err := strconv.ParseInt(whole+fraction, 10, 64)
	if err != nil {
		return 0, false
	}
	return millionths, true
}

// fromMillionths formats n millionths as a decimal number without trailing zeros after the point. For example, 1500000
// gives "1.5".
func fromMillionths(n int64) string {
	padded := big.NewRat(n, 1_000_000).FloatString(decimalPlaces)
	return strings.TrimSuffix(strings.TrimRight(padded, "0"), ".")
}

// decimalLiteral returns the number that the author wrote as the literal d, such as 0.1. CEL has parsed it as a float,
// whose shortest form has the same digits, if there were at most 15.
func decimalLiteral(d ref.Val) *big.Rat {
	exact, _ := new(big.Rat).SetString(fmt.Sprint(d.Value()))
	return exact
}

// convertLiteral replaces e, a literal with a point, with its exact number.
func (gc *guardCheck) convertLiteral(e ast.Expr) {
	number := numberOf(decimalLiteral(e.AsLiteral()))
	if types.IsError(number) { // too large
		gc.unsupported(fmt.Sprint(e.AsLiteral().Value()))
		return
	}
	e.SetKindCase(ast.NewExprFactory().NewLiteral(e.ID(), number))
}

// chooseDivision makes the division e exact, if it is part of a formula or has a decimal operand. In a condition,
// dividing two whole numbers drops the remainder, as in CEL. Call it before the literals of e are converted.
func (gc *guardCheck) chooseDivision(e ast.Expr) {
	if gc.formula != nil || gc.isDecimal(e) {
		e.SetKindCase(ast.NewExprFactory().NewCall(e.ID(), exactDivide, operands(e)...))
	}
}

// isDecimal reports whether e is a Decimal field, a literal with a point, a sum, or a number calculated from one of those.
func (gc *guardCheck) isDecimal(e ast.Expr) bool {
	switch operator(e) {
	case "":
		field := gc.fieldRead(e)
		isLiteral := e.Kind() == ast.LiteralKind && e.AsLiteral().Type() == types.DoubleType
		return isLiteral || (field != nil && field.Type == Decimal)
	case "sum":
		return true
	case operators.Conditional:
		return slices.ContainsFunc(armsOf(e), gc.isDecimal)
	case "size":
		return false
	}
	return slices.ContainsFunc(operands(e), gc.isDecimal)
}
