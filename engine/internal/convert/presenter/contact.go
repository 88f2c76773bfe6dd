package presenter

import (
	"regexp"
	"strings"
	"sync"

	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/view/outbound"
)

var (
	emailAddress = sync.OnceValue(func() *regexp.Regexp {
		return regexp.MustCompile(`[A-Za-z0-9._%+'-]{1,64}@[A-Za-z0-9-]{1,63}(\.[A-Za-z0-9-]{1,63}){1,6}`)
	})
	phoneNumber  = regexp.MustCompile(`\+?[0-9][0-9 .()-]{6,}[0-9]`)
	meantAsEmail = regexp.MustCompile(`\S@|@\S*\.`)
	meantAsPhone = regexp.MustCompile(`^[\s+.()-]*[0-9][0-9\s.()-]*$`)
	isNational   = regexp.MustCompile(`^0[1-9]`)
	phoneMarks   = strings.NewReplacer(" ", "", ".", "", "-", "", "(", "", ")", "")
)

// ParseContact extracts the first e-mail address and the first telephone number from free text, such as an applicant's
// contact details. Either result is "" if it is not found. The telephone number is returned without spaces or
// punctuation, except for a leading "+". An e-mail address must be a whole word, because part of a misspelt address
// could be somebody else's address.
func ParseContact(typed string) outbound.Recipient {
	var to outbound.Recipient
	words := strings.FieldsFunc(typed, func(r rune) bool { return strings.ContainsRune(" \t\r\n,;:/<>", r) })
	for _, word := range words {
		if !strings.Contains(word, "@") {
			continue
		}
		address := strings.Trim(word, ".()")
		if to.Email == "" && emailAddress().FindString(address) == address {
			to.Email = address
		}
		// Remove the word, or its digits could be taken for a telephone number.
		typed = strings.Replace(typed, word, ",", 1)
	}

	for _, written := range phoneNumber.FindAllString(typed, -1) {
		number := phoneMarks.Replace(written)
		// Check the length without separators, because the pattern also matches dates such as "1.2.2026". No
		// international number exceeds 15 digits.
		hasValidLength := len(number) >= 8 && len(strings.TrimPrefix(number, "+")) <= 15
		if hasValidLength {
			to.Phone = number
			break
		}
	}
	return to
}

// WithoutPhoneMarks removes spaces, dots, hyphens and parentheses from a telephone number.
func WithoutPhoneMarks(number string) string { return phoneMarks.Replace(number) }

// ContactProblem validates typed contact details. It returns a message if the text looks like an e-mail address or a
// telephone number but is malformed, or if it has several lines. Otherwise it returns the zero Text, so a remark such
// as "none" is accepted. If isVietnam is true, a national number (one with a single leading 0) must have 10 or 11
// digits.
func ContactProblem(typed string, isVietnam bool) i18n.Text {
	to := ParseContact(typed)
	isVietnameseNumber := isVietnam && isNational.MatchString(to.Phone)
	hasVietnameseLength := len(to.Phone) == 10 || len(to.Phone) == 11

	switch {
	case strings.ContainsAny(strings.TrimSpace(typed), "\r\n"):
		return i18n.T("the telephone number and the e-mail address must be on one line")
	case to.Email == "" && meantAsEmail.MatchString(typed):
		return i18n.T("the e-mail address is misspelt; write it like name@example.org, or leave it out")
	case to.Phone == "" && meantAsPhone.MatchString(typed):
		return i18n.T("a telephone number must have 8 to 15 digits")
	case isVietnameseNumber && !hasVietnameseLength && meantAsPhone.MatchString(typed):
		return i18n.T("a mobile number has 10 digits and a landline has 11; check the number")
	}
	return i18n.Text{}
}
