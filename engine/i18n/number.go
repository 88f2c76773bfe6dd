package i18n

import (
	"cmp"
	"regexp"
	"strings"
)

// numberForms has a pattern for the way in which each language writes a number, such as "1.250,5" in Vietnamese and
// "1,250.5" in English. The submatches are the sign, the whole part and the fraction.
var numberForms = map[Lang]*regexp.Regexp{
	VI: regexp.MustCompile(`^(-?)(\d+|[1-9]\d{0,2}(?:(?:\.\d{3})+|(?: \d{3})+))(?:,(\d+))?$`),
	EN: regexp.MustCompile(`^(-?)(\d+|[1-9]\d{0,2}(?:(?:,\d{3})+|(?: \d{3})+))(?:\.(\d+))?$`),
}

// ParseNumber converts a number that a person has typed in language l to plain decimal notation. For example, the
// Vietnamese "1.250,50" and the English "1,250.50" both become "1250.50". It returns false if s is not a valid number.
//
// Thousands separators are optional, but must separate groups of three digits. A number with more than one dot or comma
// is unambiguous, so it is accepted in the notation of either language.
func ParseNumber(s string, l Lang) (string, bool) {
	own := numberForms[VI]
	other := numberForms[EN]
	if l.Known() != VI { // all other languages use English notation
		own = numberForms[EN]
		other = numberForms[VI]
	}

	s = strings.TrimSpace(Plain(s))
	parts := own.FindStringSubmatch(s)
	// Try the other language's notation only if there are several separators. A single dot or comma has the opposite
	// meaning there.
	if parts == nil && strings.Count(s, ".")+strings.Count(s, ",") > 1 {
		parts = other.FindStringSubmatch(s)
	}
	if parts == nil {
		return "", false
	}

	sign := parts[1]
	whole := strings.NewReplacer(".", "", ",", "", " ", "").Replace(parts[2])
	whole = cmp.Or(strings.TrimLeft(whole, "0"), "0")
	if fraction := parts[3]; fraction != "" {
		return sign + whole + "." + fraction, true
	}
	return sign + whole, true
}

// likeThousands matches a number whose one separator could be a decimal separator, or could separate thousands.
var likeThousands = regexp.MustCompile(`^(-?[1-9]\d{0,2})([.,])(\d{3})$`)

// AmbiguousNumber returns how to write each reading of s, if s has three decimals in language l but would be a whole
// number in the other notation. Examples are "20.000" in English and "20,000" in Vietnamese. Otherwise it returns the
// zero Text. Adding a zero, as in "20.0000", removes the doubt.
func AmbiguousNumber(s string, l Lang) Text {
	parts := likeThousands.FindStringSubmatch(strings.TrimSpace(Plain(s)))
	if parts == nil || (parts[2] == ",") != (l.Known() == VI) {
		return Text{}
	}
	return T("%s can be read in two ways; write %s if you mean thousands, or %s if you mean decimals",
		parts[0], parts[1]+parts[3], parts[0]+"0")
}

// Number formats a plain decimal number for display, with each language's separators. For example, "1250.5" becomes
// "1.250,5" in Vietnamese and "1,250.5" in English.
func Number(s string) Text {
	whole, fraction, hasFraction := strings.Cut(s, ".")
	write := func(thousands, point string) string {
		digits := whole
		for i := len(digits) - 3; i > 0 && digits[i-1] != '-'; i -= 3 {
			digits = digits[:i] + thousands + digits[i:]
		}

		if hasFraction {
			digits += point + fraction
		}
		return digits
	}

	return Text{VI: write(".", ","), EN: write(",", ".")}
}
