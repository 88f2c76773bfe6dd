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

// decimalPlaces is the most decimals that a Decimal has. Guards read it as a whole number of
// millionths, so they compare exactly.
const decimalPlaces = 6

var decimalForm = regexp.MustCompile(`^(-?(?:0|[1-9]\d{0,8}))(?:\.(\d{1,6})0*)?$`)

// ParseDecimal checks a Decimal such as "-1250.50", and returns it without trailing zeros in its
// fraction. It has at most 9 digits and 6 decimals; a longer one is refused, not rounded.
func ParseDecimal(s string) (string, bool) {
	n, ok := toMillionths(s)
	return fromMillionths(n), ok
}

// toMillionths parses a Decimal as a whole number of millionths. It reports false if s is not a Decimal.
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

// fromMillionths formats a Decimal without trailing zeros in its fraction.
func fromMillionths(n int64) string {
	padded := big.NewRat(n, 1_000_000).FloatString(decimalPlaces)
	return strings.TrimSuffix(strings.TrimRight(padded, "0"), ".")
}

// isDecimal reports whether e reads a Decimal field.
func (gc *guardCheck) isDecimal(e ast.Expr) bool {
	f := gc.fieldRead(e)
	return f != nil && f.Type == Decimal
}

// checkDecimals checks a comparison of a Decimal field with another or with a literal, and
// rewrites a valid literal in millionths. It reports whether e is such a comparison. A Decimal may
// be read nowhere else, because its unit differs from that of whole numbers.
func (gc *guardCheck) checkDecimals(e ast.Expr) bool {
	args := operands(e)
	decimalSide := slices.IndexFunc(args, gc.isDecimal)
	if decimalSide < 0 || !slices.Contains(comparisons, operator(e)) {
		return false
	}
	other := args[1-decimalSide]
	isLiteral := other.Kind() == ast.LiteralKind
	// For any other operand, such as a whole number field or a sum, walk goes on to the Decimal and reports it.
	if !isLiteral && !gc.isDecimal(other) {
		return false
	}

	// A guard may not read a personal value, because the journal has only its commitment. That is checked here, since
	// walk does not visit the operands of such a comparison.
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

// rewriteInMillionths replaces a literal that is compared with a Decimal field by its number of millionths.
// It reports a literal that is not a value of the field (C22).
func (gc *guardCheck) rewriteInMillionths(literal ast.Expr, field *Field) {
	// CEL has parsed a fraction as a float. Printing gives back the digits of a number as short as a Decimal.
	written := fmt.Sprint(literal.AsLiteral().Value())
	if literal.AsLiteral().Type() == types.StringType { // a string such as "1.5" would pass for a number below
		gc.addError("C22", written, field.Name)
		return
	}

	// A float may be printed with an exponent, which big.Rat reads and toMillionths does not.
	exact, isNumber := new(big.Rat).SetString(written)
	if !isNumber { // such as true or null
		gc.addError("C22", written, field.Name)
		return
	}
	places, _ := exact.FloatPrec()
	millionths, fits := toMillionths(exact.FloatString(places))
	if !fits { // it has more digits or decimals than a Decimal may have
		gc.addError("C22", written, field.Name)
		return
	}

	literal.SetKindCase(ast.NewExprFactory().NewLiteral(literal.ID(), types.Int(millionths)))
}
