package command

import (
	"regexp"
	"strconv"
	"strings"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/presenter"
	"github.com/motcua/motcua/engine/procedure"
)

// currency matches the unit after an amount of money.
//
//i18n:keep vocabulary
var currency = regexp.MustCompile(`(?i) ?(đồng|dong|vn[dđ]|đ|₫)$`)

// shortYearReach is how many years from now a date may lie whose year has two digits. Beyond
// that the century is in doubt: someone born on 5/3/45 was not born in 2045.
const shortYearReach = 5

// readTyped rewrites a value that a person typed in the form that programs use. The result
// is false if it cannot be read for certain.
func (s *submission) readTyped(fieldType procedure.Type, typed string, local calendar.Zone) (string, bool) {
	plain := strings.TrimSpace(i18n.Plain(typed))
	isCertain := func(year int) bool {
		isTypedInFull := strings.Contains(plain, strconv.Itoa(year))
		yearsAway := max(year-s.now.Year(), s.now.Year()-year)
		return isTypedInFull || yearsAway <= shortYearReach
	}

	switch fieldType {
	case procedure.Money: // without its unit, an amount is a whole number like any other
		plain = currency.ReplaceAllString(plain, "")
		fallthrough
	case procedure.Integer:
		// Spreadsheets add ",00". Three zeros are more likely the other language's thousands.
		number, ok := i18n.ParseNumber(plain, s.lang)
		whole, fraction, _ := strings.Cut(number, ".")
		isWhole := fraction == "" || fraction == "0" || fraction == "00"
		return whole, ok && isWhole
	case procedure.Decimal:
		return i18n.ParseNumber(plain, s.lang)
	case procedure.PersonalNumber: // people group its digits in various ways
		return strings.NewReplacer(" ", "", ".", "", "-", "").Replace(plain), true
	case procedure.Date:
		date, ok := local.ParseDate(plain)
		return date.String(), ok && isCertain(date.Year())
	case procedure.Instant:
		at, ok := calendar.ParseTypedInstant(plain, local)
		return at.Format(time.RFC3339Nano), ok && isCertain(local.Local(at).Year())
	}
	// The other types have no notation to rewrite, so their text stays exactly as it was typed.
	return typed, true
}

// fieldErrorOf says why a value that looks right for its field cannot be used, or returns the zero Text.
func fieldErrorOf(f *procedure.Field, text string, local calendar.Zone) i18n.Text {
	if f.Name == procedure.Phone && f.Type == procedure.String {
		return presenter.ContactProblem(text, local.IsVietnam())
	}
	if f.Type == procedure.Instant {
		if err := calendar.CheckSkipped(text, local); err != nil {
			return i18n.ErrorText(err)
		}
	}
	return i18n.Text{}
}
