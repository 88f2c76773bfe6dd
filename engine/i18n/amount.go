package i18n

import (
	"regexp"
	"strings"
)

// currency matches the name or symbol of the Vietnamese đồng at the end of an amount of money.
//
//i18n:keep vocabulary
var currency = regexp.MustCompile(`(?i) ?(đồng|dong|vn[dđ]|đ|₫)$`)

// ParseAmount is like [ParseInteger], but also accepts a currency. For example, the Vietnamese "1.250.000 đ" becomes
// "1250000".
func ParseAmount(s string, l Lang) (string, bool) {
	return ParseInteger(currency.ReplaceAllString(strings.TrimSpace(Plain(s)), ""), l)
}

// ParseInteger is like [ParseNumber], but accepts only a whole number. It accepts "5.0" and "5.00", which spreadsheets
// produce. It rejects "5.000" in English, because that is more likely the Vietnamese notation for five thousand, and
// likewise "5,000" in Vietnamese.
func ParseInteger(s string, l Lang) (string, bool) {
	number, ok := ParseNumber(s, l)
	whole, fraction, _ := strings.Cut(number, ".")
	isWhole := fraction == "" || fraction == "0" || fraction == "00"
	return whole, ok && isWhole
}
