package ui

import (
	"strconv"

	"github.com/motcua/motcua/engine/i18n"
)

// Figure is a number of cases with the link to their list, if they have one.
type Figure struct {
	N         int
	Text, URL string
}

// InCases ends a text that counts steps or findings with the number of their cases, if that is another. A link with the
// text then tells how long its list is.
func (req *Request) InCases(text string, count, cases int) string {
	if count == cases {
		return text
	}
	return req.Tr("%[2]s in %[1]d {case|cases}", cases, text)
}

// GroupDigits formats a count: "48.210" in Vietnamese, "48,210" in English.
func GroupDigits(n int, lang i18n.Lang) string {
	digits := strconv.Itoa(n)
	for at := len(digits) - 3; at > 0; at -= 3 {
		digits = digits[:at] + i18n.T("thousands::,").In(lang) + digits[at:]
	}
	return digits
}

// PercentOf returns a part as a rounded percentage, which is 0 if the whole is.
func PercentOf[N int | int64](part, whole N) int {
	if whole == 0 {
		return 0
	}
	return int((100*part + whole/2) / whole)
}
