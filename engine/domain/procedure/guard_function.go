package procedure

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"math/big"
	"reflect"
	"slices"

	"cel.dev/cel-go/cel"
	"cel.dev/cel-go/common/operators"
	"cel.dev/cel-go/common/types"
	"cel.dev/cel-go/common/types/ref"
	"cel.dev/cel-go/common/types/traits"

	"github.com/motcua/motcua/engine/calendar"
)

// This file implements the arithmetic of conditions and formulas, and lists their functions.
//
// CEL's type checker sees every number as an int, so that whole numbers and decimals mix freely. At run time, a whole
// number is a types.Int, and any other number is a fraction. No operation rounds.

// exactDivide replaces the operator "/" wherever the remainder must not be dropped; see guardCheck.chooseDivision.
const exactDivide = "@divide"

// A function is an operator or function that this package implements itself. Each signature lists the types of the
// arguments, followed by the type of the result.
type function struct {
	signatures [][]*types.Type
	call       func(args ...ref.Val) ref.Val
	dates      int // how many of the first arguments must be dates
}

var (
	numberType, textType = types.IntType, types.StringType

	ofOneNumber  = [][]*types.Type{{numberType, numberType}}
	ofTwoNumbers = [][]*types.Type{{numberType, numberType, numberType}}
)

var functions = map[string]function{
	operators.Add:      arithmetic(traits.Adder.Add, (*big.Rat).Add),
	operators.Subtract: arithmetic(traits.Subtractor.Subtract, (*big.Rat).Sub),
	operators.Multiply: arithmetic(traits.Multiplier.Multiply, (*big.Rat).Mul),
	operators.Divide:   arithmetic(traits.Divider.Divide, quotient),
	operators.Modulo:   arithmetic(traits.Modder.Modulo, remainder),
	exactDivide:        {signatures: ofTwoNumbers, call: divideExactly},

	operators.Negate: unary((*big.Rat).Neg),
	"floor":          unary(floor),
	"ceil":           unary(func(z, x *big.Rat) *big.Rat { return z.Neg(floor(z, z.Neg(x))) }),

	"sum":      sumFunction,
	appendItem: appendFunction,

	operators.Less:          comparison(-1),
	operators.LessEquals:    comparison(-1, 0),
	operators.Greater:       comparison(1),
	operators.GreaterEquals: comparison(1, 0),
	"min":                   extreme(-1),
	"max":                   extreme(1),

	"days":   between(func(from, to calendar.Date) int { return int(to - from) }),
	"months": between(fullMonths),
	"years":  between(func(from, to calendar.Date) int { return fullMonths(from, to) / 12 }),

	"add_days":     shift(func(from calendar.Date, n int) calendar.Date { return from + calendar.Date(n) }),
	"add_months":   shift(addMonths),
	"end_of_month": ofDate(textType, func(d calendar.Date) ref.Val { return dateResult(endOfMonth(d)) }),
	"year":         ofDate(numberType, func(d calendar.Date) ref.Val { return types.Int(d.Year()) }),
	"month":        ofDate(numberType, monthOf),
	"due":          {signatures: [][]*types.Type{{textType, textType, calendarType, textType}}, call: due, dates: 1},
}

// givesDate reports whether f is a function on dates whose result is a date.
func (f function) givesDate() bool {
	return f.dates > 0 && f.signatures[0][len(f.signatures[0])-1] == textType
}

// declareFunctions returns the options that add the functions table to a CEL environment.
func declareFunctions() (options []cel.EnvOption) {
	for _, name := range slices.Sorted(maps.Keys(functions)) {
		f := functions[name]
		var overloads []cel.FunctionOpt
		for i, signature := range f.signatures {
			last := len(signature) - 1
			overloads = append(overloads, cel.Overload(fmt.Sprint(name, "_", i), signature[:last], signature[last]))
		}
		options = append(options, cel.Function(name, append(overloads, cel.SingletonFunctionBinding(f.call))...))
	}
	return options
}

// arithmetic returns a binary operator that uses CEL's own implementation, whole, unless an operand is a fraction.
func arithmetic[T any](whole func(T, ref.Val) ref.Val, exact func(z, x, y *big.Rat) *big.Rat) function {
	return function{signatures: ofTwoNumbers, call: func(args ...ref.Val) ref.Val {
		if left, ok := args[0].(T); ok && !isFraction(args[1]) {
			return whole(left, args[1])
		}
		return exactly(exact, args[0], args[1])
	}}
}

// exactly applies op to the numbers a and b. op returns nil for a division by zero.
func exactly(op func(z, x, y *big.Rat) *big.Rat, a, b ref.Val) ref.Val {
	x, y := ratOf(a), ratOf(b)
	if x == nil || y == nil {
		return types.NoSuchOverloadErr()
	}
	result := op(new(big.Rat), x, y)
	if result == nil {
		return types.NewErr("division by zero")
	}
	return numberOf(result)
}

func unary(op func(z, x *big.Rat) *big.Rat) function {
	ofFirst := func(z, x, _ *big.Rat) *big.Rat { return op(z, x) }
	call := func(args ...ref.Val) ref.Val { return exactly(ofFirst, args[0], args[0]) }
	return function{signatures: ofOneNumber, call: call}
}

func divideExactly(args ...ref.Val) ref.Val { return exactly(quotient, args[0], args[1]) }

func quotient(z, x, y *big.Rat) *big.Rat {
	if y.Sign() == 0 {
		return nil
	}
	return z.Quo(x, y)
}

// remainder is "%" for fractions. As for whole numbers, the result has the sign of x: -7.5 % 2 is -1.5.
func remainder(z, x, y *big.Rat) *big.Rat {
	if quotient(z, x, y) == nil {
		return nil
	}
	z.SetInt(new(big.Int).Quo(z.Num(), z.Denom()))
	return z.Sub(x, z.Mul(z, y))
}

func floor(z, x *big.Rat) *big.Rat { return z.SetInt(new(big.Int).Div(x.Num(), x.Denom())) }

// comparison returns an operator that is true if comparing its operands gives one of orders.
func comparison(orders ...types.Int) function {
	var signatures [][]*types.Type
	for _, t := range []*types.Type{numberType, textType, types.TimestampType} {
		signatures = append(signatures, []*types.Type{t, t, types.BoolType})
	}
	return function{signatures: signatures, call: func(args ...ref.Val) ref.Val {
		order, ok := compare(args[0], args[1]).(types.Int)
		if !ok {
			return types.NoSuchOverloadErr()
		}
		return types.Bool(slices.Contains(orders, order))
	}}
}

// compare returns -1, 0 or 1 as a types.Int, or an error value if a and b cannot be compared.
func compare(a, b ref.Val) ref.Val {
	if left, ok := a.(traits.Comparer); ok && !isFraction(b) {
		return left.Compare(b)
	}
	return exactly(func(z, x, y *big.Rat) *big.Rat { return z.SetInt64(int64(x.Cmp(y))) }, a, b)
}

// extreme returns min if order is -1, and max if it is 1. Each takes two to five numbers, or as many dates.
func extreme(order types.Int) function {
	var signatures [][]*types.Type
	for n := 2; n <= 5; n++ {
		signatures = append(signatures,
			slices.Repeat([]*types.Type{numberType}, n+1), slices.Repeat([]*types.Type{textType}, n+1))
	}
	return function{signatures: signatures, call: func(args ...ref.Val) ref.Val {
		best := args[0]
		for _, arg := range args[1:] {
			if compare(arg, best) == ref.Val(order) {
				best = arg
			}
		}
		return best
	}}
}

// fraction is the CEL value of a number that is not whole. Its Rat is never modified.
type fraction struct{ rat *big.Rat }

func isFraction(v ref.Val) bool {
	_, ok := v.(fraction)
	return ok
}

// numberOf converts r to a CEL value, which is an error if r is whole and does not fit in 64 bits.
func numberOf(r *big.Rat) ref.Val {
	switch {
	case !r.IsInt():
		return fraction{r}
	case !r.Num().IsInt64():
		return types.NewErr("integer overflow")
	}
	return types.Int(r.Num().Int64())
}

// ratOf is the inverse of numberOf. It returns nil if v is not a number, as can happen in a list of mixed types.
func ratOf(v ref.Val) *big.Rat {
	switch v := v.(type) {
	case types.Int:
		return big.NewRat(int64(v), 1)
	case fraction:
		return v.rat
	}
	return nil
}

// The methods below implement ref.Val.

func (f fraction) Type() ref.Type { return numberType }

// Value returns f in decimal digits, for display.
func (f fraction) Value() any {
	places, _ := f.rat.FloatPrec()
	return f.rat.FloatString(cmp.Or(places, decimalPlaces))
}

func (f fraction) Equal(other ref.Val) ref.Val {
	o, ok := other.(fraction)
	return types.Bool(ok && f.rat.Cmp(o.rat) == 0)
}

func (f fraction) ConvertToNative(reflect.Type) (any, error) { return nil, errors.ErrUnsupported }

func (f fraction) ConvertToType(ref.Type) ref.Val { return types.NoSuchOverloadErr() }
