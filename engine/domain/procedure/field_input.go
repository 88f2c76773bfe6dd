package procedure

import (
	"math/big"
	"strconv"
	"unicode/utf8"

	"github.com/motcua/motcua/engine/i18n"
)

// This file defines who may fill in a field, and which values are valid.

// MaxLength is the maximum number of characters in the value of a [String] field.
const MaxLength = 4000

// Today, as the Min or Max of a [Date] field, stands for the date on which a value is entered, in the district's time
// zone.
const Today = "today"

// fillers lists the valid non-empty values of [Field.By], sorted.
var fillers = []string{ByApplicant, ByOffice, ByParent}

// MayFill reports whether an actor of the given kind may set the field's value. A procedure can reserve a field for one
// kind of actor with [Field.By]. The kinds are:
//
//   - [ByParent], a parent case, which may set any field.
//   - [ByOffice], an officer or a program, which may set any field that is not reserved for the parent.
//   - [ByApplicant], the applicant, who may set any field that is not reserved for the office or the parent.
//
// Applicants are never trusted to state the fee that is due or paid, a computed value, or whether they applied online.
func (f *Field) MayFill(who string) bool {
	switch who {
	case ByParent:
		return true
	case ByOffice:
		return f.By != ByParent
	}

	isOfOthers := f.By == ByOffice || f.By == ByParent
	isFee := f.Name == FeeDue || f.Name == FeePaid
	return !isOfOthers && !isFee && !f.IsOnline() && f.Computed == ""
}

// IsOnline reports whether f is the Boolean field "online". The engine sets that field when applicants open a case
// themselves.
func (f *Field) IsOnline() bool { return f.Name == Online && f.Type == Boolean }

// Length returns the minimum and maximum number of characters in the value of a [String] field. The defaults are 0 and
// [MaxLength].
func (f *Field) Length() (least, most int) {
	// Compile has validated the bounds, so parsing fails only if a bound is absent.
	least, _ = strconv.Atoi(f.Min)
	most, err := strconv.Atoi(f.Max)
	if err != nil {
		return least, MaxLength
	}
	return least, most
}

// CheckLimits validates value against the field's Min, Max and Pattern. It returns a message such as "must be at least
// 2", or the zero Text if value is valid. The message never includes the value. The caller must already have checked
// that value is of the field's type. The bounds of a [Date] are not checked here, because they can depend on [Today].
func (f *Field) CheckLimits(value string) i18n.Text {
	switch f.Type {
	case String:
		return f.checkText(value)
	case List:
		return f.checkItemCount(len(Value{Type: List, Text: value}.Items().Numbers))
	}

	switch {
	case isLess(value, f.Min):
		return i18n.T("must be at least %v", i18n.Number(f.Min))
	case isLess(f.Max, value):
		return i18n.T("must be at most %v", i18n.Number(f.Max))
	}
	return i18n.Text{}
}

// checkText validates the value of a String field against the field's length limits and Pattern. It returns a message
// for the user, or the zero Text if value is valid.
func (f *Field) checkText(value string) i18n.Text {
	least, most := f.Length()
	length := utf8.RuneCountInString(value)

	switch {
	case length < least:
		return i18n.T("must have at least %d characters", least)
	case length > most:
		return i18n.T("must have at most %d characters", most)
	case f.Pattern != "" && !matchesPattern(f.Pattern, value):
		// Show the help text, because a regular expression means nothing to an applicant. A field with a pattern always
		// has help.
		return i18n.T("is not in the expected form: %v", f.Help)
	}
	return i18n.Text{}
}

// isLess reports whether the decimal number a is less than b, without rounding. It returns false if either string is
// empty or not a number, so an absent bound is never violated.
func isLess(a, b string) bool {
	if a == "" || b == "" {
		return false
	}

	x, xIsNumber := new(big.Rat).SetString(a)
	y, yIsNumber := new(big.Rat).SetString(b)
	return xIsNumber && yIsNumber && x.Cmp(y) < 0
}
