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

func toMillionths(s string) (int64, bool) {
	parts := decimalForm.FindStringSubmatch(s)
	if parts == nil {
		return 0, false
	}
	n, err := strconv.ParseInt(parts[1]+parts[2]+strings.Repeat("0", decimalPlaces-len(parts[2])), 10, 64)
	return n, err == nil
}

func fromMillionths(n int64) string {
	return strings.TrimSuffix(strings.TrimRight(big.NewRat(n, 1_000_000).FloatString(decimalPlaces), "0"), ".")
}

// isDecimal reports whether e reads a Decimal field.
func (w *guardCheck) isDecimal(e ast.Expr) bool {
	f := w.fieldRead(e)
	return f != nil && f.Type == Decimal
}

// checkDecimals checks a comparison of a Decimal field with another or with a number, and
// rewrites the number in millionths. It reports whether e is such a comparison. A Decimal may
// stand nowhere else, because its unit differs from that of whole numbers.
func (w *guardCheck) checkDecimals(e ast.Expr) bool {
	args := operands(e)
	field := slices.IndexFunc(args, w.isDecimal)
	if field < 0 || !slices.Contains(comparisons, operator(e)) {
		return false
	}
	other := args[1-field]
	if !w.isDecimal(other) && other.Kind() != ast.LiteralKind {
		return false
	}
	for _, x := range args {
		if f := w.fieldRead(x); f != nil && f.Personal {
			w.fault("C20", f.Name)
		}
	}
	if other.Kind() != ast.LiteralKind {
		return true
	}
	written := fmt.Sprint(other.AsLiteral().Value()) // gives back the digits of a number this short
	exact := new(big.Rat)
	ok := other.AsLiteral().Type() != types.StringType
	if ok {
		_, ok = exact.SetString(written)
	}
	places, _ := exact.FloatPrec()
	if n, fits := toMillionths(exact.FloatString(places)); ok && fits {
		other.SetKindCase(ast.NewExprFactory().NewLiteral(other.ID(), types.Int(n)))
	} else {
		w.fault("C22", written, w.fieldRead(args[field]).Name)
	}
	return true
}
