package procedure

import (
	"errors"
	"fmt"
	"reflect"
	"time"

	"cel.dev/cel-go/cel"
	"cel.dev/cel-go/common"
	"cel.dev/cel-go/common/ast"
	"cel.dev/cel-go/common/types"
	"cel.dev/cel-go/common/types/ref"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/sla"
	"github.com/motcua/motcua/engine/i18n"
)

// This file implements the functions on dates that conditions and formulas may call. A date is a string such as
// "2026-03-01", so dates sort as text. guardCheck.checkDate has made sure that each date argument is valid.

// dateOf converts a date argument.
func dateOf(arg ref.Val) calendar.Date {
	date, _ := calendar.ParseDate(fmt.Sprint(arg.Value()))
	return date
}

// dateResult is the inverse of dateOf. A date outside the years 1 to 9999 is an overflow.
func dateResult(date calendar.Date) ref.Val {
	if date < calendar.DateOf(1, time.January, 1) || date > calendar.DateOf(9999, time.December, 31) {
		return types.NewErr("integer overflow")
	}
	return types.String(date.String())
}

// between returns a function that counts the units from one date to another.
func between(count func(from, to calendar.Date) int) function {
	return function{
		signatures: [][]*types.Type{{textType, textType, numberType}},
		call:       func(args ...ref.Val) ref.Val { return types.Int(count(dateOf(args[0]), dateOf(args[1]))) },
		dates:      2,
	}
}

// fullMonths counts the whole months from one date to another. The result is negative if to is the earlier date. As for
// a time limit, a month from 31 January ends on the last day of February.
func fullMonths(from, to calendar.Date) int {
	if to < from {
		return -fullMonths(to, from)
	}

	firstYear, firstMonth, _ := from.Civil()
	year, month, _ := to.Civil()
	months := (year-firstYear)*12 + int(month-firstMonth)
	if to < addMonths(from, months) {
		return months - 1
	}
	return months
}

// addMonths returns the same day n months after from, or the last day of that month if it has no such day.
func addMonths(from calendar.Date, n int) calendar.Date {
	year, month, day := from.Civil()
	first := calendar.DateOf(year, month+time.Month(n), 1)
	return min(first+calendar.Date(day-1), endOfMonth(first))
}

func endOfMonth(date calendar.Date) calendar.Date {
	year, month, _ := date.Civil()
	return calendar.DateOf(year, month+1, 1) - 1
}

// maxShift exceeds the number of days from the year 1 to the year 9999, but is too small to overflow a date.
const maxShift = 4_000_000

// shift returns a function that adds a number of units, rounded down, to a date.
func shift(add func(from calendar.Date, n int) calendar.Date) function {
	call := func(args ...ref.Val) ref.Val {
		n, ok := unary(floor).call(args[1]).(types.Int)
		if !ok || n < -maxShift || n > maxShift {
			return types.NewErr("integer overflow")
		}
		return dateResult(add(dateOf(args[0]), int(n)))
	}
	return function{signatures: [][]*types.Type{{textType, numberType, textType}}, call: call, dates: 1}
}

// ofDate returns a function of one date, whose result has the given type.
func ofDate(result *types.Type, get func(calendar.Date) ref.Val) function {
	call := func(args ...ref.Val) ref.Val { return get(dateOf(args[0])) }
	return function{signatures: [][]*types.Type{{textType, result}}, call: call, dates: 1}
}

func monthOf(date calendar.Date) ref.Val {
	_, month, _ := date.Civil()
	return types.Int(month)
}

// A CEL function cannot read variables, but due needs the district's calendar. So dueMacro rewrites due(d, limit) to
// pass the variable calendarVariable too, whose name nobody can type.
const calendarVariable = "@calendar"

var (
	calendarType = types.NewOpaqueType("calendar")
	dueMacro     = cel.GlobalMacro("due", 2, withCalendar)

	errOutsideCalendar = errors.New("the limit counts working days that the calendar does not cover")
)

func withCalendar(f cel.MacroExprFactory, _ ast.Expr, args []ast.Expr) (ast.Expr, *common.Error) {
	return f.NewCall("due", args[0], args[1], f.NewIdent(calendarVariable)), nil
}

// due implements due(d, limit). guardCheck.checkDue has made sure that the limit is valid.
func due(args ...ref.Val) ref.Val {
	limit, _ := calendar.ParseLimit(fmt.Sprint(args[1].Value()))
	from := dateOf(args[0])

	cal := args[2].(calendarValue).cal
	if cal == nil {
		return types.WrapErr(errOutsideCalendar)
	}
	end, _, err := cal.Due(limit.CountedFrom(cal.Midnight(from)), time.Time{}, nil)
	switch {
	case err == nil:
		return dateResult(cal.DueDate(end))
	case limit.Unit == calendar.WorkingDay || limit.N > maxShift:
		return types.WrapErr(errOutsideCalendar)
	}

	// The calendar ends too soon to say whether the last day is a day off. Do not refuse the command for that.
	if limit.Unit == calendar.Month {
		return dateResult(addMonths(from, int(limit.N)))
	}
	return dateResult(from + calendar.Date(limit.N))
}

// checkDue records an error unless the second argument of a call of due is a literal limit, which a timer could count
// from a date.
func (gc *guardCheck) checkDue(call ast.Expr) {
	if args := operands(call); len(args) == 3 && isIdent(args[2], calendarVariable) {
		text, _ := stringLiteral(args[1])
		limit, err := calendar.ParseLimit(text)
		if amount := (sla.Limit{Limit: limit}); err == nil && isAmount(amount) && !isInHours(amount) {
			return
		}
	}
	gc.addError("C18", i18n.T("due needs a date, and a limit in quotes that counts whole days, working days, weeks, months or years, as in due(received, '90 days')").String())
}

// calendarValue is the CEL value of calendarVariable. Only due receives it, so the methods of ref.Val do nothing.
type calendarValue struct{ cal *calendar.Calendar }

func (c calendarValue) Type() ref.Type                            { return calendarType }
func (c calendarValue) Value() any                                { return c.cal }
func (c calendarValue) Equal(ref.Val) ref.Val                     { return types.False }
func (c calendarValue) ConvertToNative(reflect.Type) (any, error) { return nil, errors.ErrUnsupported }

func (c calendarValue) ConvertToType(ref.Type) ref.Val { return types.NoSuchOverloadErr() }
