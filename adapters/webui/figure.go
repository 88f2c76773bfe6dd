package webui

import (
	"strconv"

	"github.com/motcua/motcua/engine/i18n"
)

// figure is a number of cases with the link to their list, if they have one.
type figure struct {
	N         int
	Text, URL string
}

// inCases ends a text that counts steps or findings with the number of their cases, if that is another. A link with the
// text then tells how long its list is.
func (req *request) inCases(text string, count, cases int) string {
	if count == cases {
		return text
	}
	return req.say("%[2]s in %[1]d {case|cases}", cases, text)
}

// groupDigits formats a count: "48.210" in Vietnamese, "48,210" in English.
func groupDigits(n int, lang i18n.Lang) string {
	digits := strconv.Itoa(n)
	for at := len(digits) - 3; at > 0; at -= 3 {
		digits = digits[:at] + i18n.T("thousands::,").In(lang) + digits[at:]
	}
	return digits
}

// percentOf returns a part as a rounded percentage, which is 0 if the whole is.
func percentOf[N int | int64](part, whole N) int {
	if whole == 0 {
		return 0
	}
	return int((100*part + whole/2) / whole)
}
