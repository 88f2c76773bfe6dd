package procedure

import (
	"fmt"
	"math/big"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"cel.dev/cel-go/common/ast"
	"cel.dev/cel-go/common/types"
)

// decimalPlaces is the maximum number of digits after the point in a Decimal value. Guards read a Decimal as a whole
// number of millionths, so that comparisons are exact.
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

// isDecimal reports whether e reads a Decimal field.
func (gc *guardCheck) isDecimal(e ast.Expr) bool {
	f := gc.fieldRead(e)
	return f != nil && f.Type == Decimal
}

// checkDecimals validates a comparison such as "data.area > 1.5" in a condition, where area is a Decimal field. The
// other operand must be a literal or another Decimal field. If the expression is anything else, checkDecimals returns
// false, and the caller must check it.
//
// At run time a Decimal is an integer count of millionths, so checkDecimals rewrites the literal in that unit: 1.5
// becomes 1500000. Other expressions are not converted, which is why a Decimal is allowed only in these comparisons.
func (gc *guardCheck) checkDecimals(e ast.Expr) bool {
	args := operands(e)
	decimalSide := slices.IndexFunc(args, gc.isDecimal)
	if decimalSide < 0 || !slices.Contains(comparisons, operator(e)) {
		return false
	}
	other := args[1-decimalSide]
	isLiteral := other.Kind() == ast.LiteralKind
	// If the other operand is something else, such as an integer field or a sum, return false. The caller,
	// guardCheck.walk, then reports the misuse of the Decimal.
	if !isLiteral && !gc.isDecimal(other) {
		return false
	}

	// A condition must not read personal data, because the journal stores only a hash of it. Check that here, because
	// the caller will not visit the operands of this comparison.
	for _, arg := range args {
		if field := gc.fieldRead(arg); field != nil && field.Personal {
			gc.addError("C20", field.Name)
		}
	}

	if isLiteral {
		gc.rewriteInMillionths(other, gc.fieldRead(args[decimalSide]))
	}
	return true
}

// rewriteInMillionths converts, in place, a CEL literal that a condition compares with a Decimal field. The field is
// evaluated as an integer count of millionths, so 1.5 becomes 1500000. It records error C22 if the literal is not a
// valid Decimal value.
func (gc *guardCheck) rewriteInMillionths(literal ast.Expr, field *Field) {
	// CEL has parsed a fractional literal as a float64. A Decimal has few enough digits that printing the float
	// recovers them exactly.
	written := fmt.Sprint(literal.AsLiteral().Value())
	// Reject strings here, because "1.5" would parse as a number below.
	if literal.AsLiteral().Type() == types.StringType {
		gc.addError("C22", written, field.Name)
		return
	}

	// Go through big.Rat, because a float may be printed with an exponent, which toMillionths cannot parse.
	exact, isNumber := new(big.Rat).SetString(written)
	if !isNumber { // such as true or null
		gc.addError("C22", written, field.Name)
		return
	}
	places, _ := exact.FloatPrec()
	millionths, fits := toMillionths(exact.FloatString(places))
	if !fits { // too many digits before or after the point
		gc.addError("C22", written, field.Name)
		return
	}

	literal.SetKindCase(ast.NewExprFactory().NewLiteral(literal.ID(), types.Int(millionths)))
}
