package command

import (
	"strconv"
	"strings"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/convert/presenter"
)

// shortYearReach is the maximum distance, in years, between the current year and a year typed with two digits. Beyond
// that the century is uncertain: somebody born on 5/3/45 was not born in 2045.
const shortYearReach = 5

// readTyped converts a value from the notation that a person typed to the standard notation for fieldType. For example,
// the Vietnamese amount "1.250.000 đ" becomes "1250000", and the date "9/3/2026" becomes "2026-03-09". It returns false
// if the value is invalid or ambiguous.
//
// Numbers are parsed in the language s.lang. The given calendar.Zone determines the time zone and the order of day and
// month.
func (s *submission) readTyped(fieldType procedure.Type, typed string, local calendar.Zone) (string, bool) {
	plain := strings.TrimSpace(i18n.Plain(typed))
	isCertain := func(year int) bool {
		isTypedInFull := strings.Contains(plain, strconv.Itoa(year))
		yearsAway := max(year-s.now.Year(), s.now.Year()-year)
		return isTypedInFull || yearsAway <= shortYearReach
	}

	switch fieldType {
	case procedure.Money:
		return i18n.ParseAmount(plain, s.lang)
	case procedure.Integer:
		return i18n.ParseInteger(plain, s.lang)
	case procedure.Decimal:
		return i18n.ParseNumber(plain, s.lang)
	case procedure.PersonalNumber: // people group the digits in various ways
		return strings.NewReplacer(" ", "", ".", "", "-", "").Replace(plain), true
	case procedure.Date:
		date, ok := local.ParseDate(plain)
		return date.String(), ok && isCertain(date.Year())
	case procedure.Instant:
		at, ok := calendar.ParseTypedInstant(plain, local)
		return at.Format(time.RFC3339Nano), ok && isCertain(local.Local(at).Year())
	}
	// The other types have no local notation, so keep the text exactly as it was typed.
	return typed, true
}

// fieldErrorOf checks the text entered for field f for two problems that a type check misses. One is a malformed
// telephone number or e-mail address. The other is a local time that is skipped when daylight saving time begins. It
// returns a message for the user, or the zero Text if it finds no problem.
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
