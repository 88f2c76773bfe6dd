package ui

import (
	"strconv"

	"github.com/motcua/motcua/engine/i18n"
)

// Figure is a number in a report. Text is N formatted for display. URL links to the cases behind the number, and may be
// "".
type Figure struct {
	N         int
	Text, URL string
}

// InCases appends the number of cases to a text that counts something else. For example, InCases("12 steps", 12, 9)
// returns "12 steps in 9 cases". If the two numbers are equal, the text is returned unchanged.
func (req *Request) InCases(text string, count, cases int) string {
	if count == cases {
		return text
	}
	return req.Tr("%[2]s in %[1]d {case|cases}", cases, text)
}

// GroupDigits formats a non-negative number with thousands separators: "48.210" in Vietnamese, "48,210" in English.
func GroupDigits(n int, lang i18n.Lang) string {
	digits := strconv.Itoa(n)
	for at := len(digits) - 3; at > 0; at -= 3 {
		digits = digits[:at] + i18n.T("thousands::,").In(lang) + digits[at:]
	}
	return digits
}

// PercentOf returns part as a percentage of whole, rounded to the nearest integer. It returns 0 if whole is 0.
func PercentOf[N int | int64](part, whole N) int {
	if whole == 0 {
		return 0
	}
	return int((100*part + whole/2) / whole)
}
