package procedure

import (
	"math/big"
	"strconv"
	"unicode/utf8"

	"github.com/motcua/motcua/engine/i18n"
)

// This file says who may fill a field, and with which values.

// MaxLength is the most characters that the value of a [String] field can have.
const MaxLength = 4000

// fillers lists the values of the key by of a field, sorted.
var fillers = []string{ByApplicant, ByOffice, ByParent}

// MayFill reports whether somebody may give the field a value. who is [ByApplicant], [ByParent], or [ByOffice] for
// officers and programs. A parent case may fill any field, and the office any that is not the parent's. An applicant
// may fill neither of theirs, and never says what is due, what was paid, or whether they filed online.
func (f *Field) MayFill(who string) bool {
	switch who {
	case ByParent:
		return true
	case ByOffice:
		return f.By != ByParent
	}

	isOfOthers := f.By == ByOffice || f.By == ByParent
	isFee := f.Name == FeeDue || f.Name == FeePaid
	return !isOfOthers && !isFee && !f.IsOnline()
}

// IsOnline reports whether the field is the boolean [Online], which the engine sets when an applicant opens a case.
func (f *Field) IsOnline() bool { return f.Name == Online && f.Type == Boolean }

// Length returns the fewest and the most characters of a [String] field. Without Min and Max, they are 0 and
// [MaxLength].
func (f *Field) Length() (least, most int) {
	// Compile has checked the bounds, so only an absent one fails to parse.
	least, _ = strconv.Atoi(f.Min)
	most, err := strconv.Atoi(f.Max)
	if err != nil {
		return least, MaxLength
	}
	return least, most
}

// CheckLimits says which of Min, Max and Pattern a value breaks, in words such as "must be at least 2". It returns the
// zero Text if it breaks none. The value must be one of the field's type. The result does not quote it.
func (f *Field) CheckLimits(value string) i18n.Text {
	if f.Type == String {
		return f.checkText(value)
	}

	switch {
	case isLess(value, f.Min):
		return i18n.T("must be at least %v", i18n.Number(f.Min))
	case isLess(f.Max, value):
		return i18n.T("must be at most %v", i18n.Number(f.Max))
	}
	return i18n.Text{}
}

// checkText is [Field.CheckLimits] for a String.
func (f *Field) checkText(value string) i18n.Text {
	least, most := f.Length()
	length := utf8.RuneCountInString(value)

	switch {
	case length < least:
		return i18n.T("must have at least %d characters", least)
	case length > most:
		return i18n.T("must have at most %d characters", most)
	case f.Pattern != "" && !matchesPattern(f.Pattern, value):
		// A pattern means nothing to an applicant, which is why it must come with help.
		return i18n.T("is not in the expected form: %v", f.Help)
	}
	return i18n.Text{}
}

// isLess compares two numbers exactly. It is false if either is no number, as an absent bound is.
func isLess(a, b string) bool {
	if a == "" || b == "" {
		return false
	}

	x, xIsNumber := new(big.Rat).SetString(a)
	y, yIsNumber := new(big.Rat).SetString(b)
	return xIsNumber && yIsNumber && x.Cmp(y) < 0
}
