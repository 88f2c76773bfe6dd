package i18n

import (
	"cmp"
	"regexp"
	"strings"
)

// numberForms are the ways in which each language writes a number. The groups are the sign,
// the whole part and the fraction.
var numberForms = map[Lang]*regexp.Regexp{
	VI: regexp.MustCompile(`^(-?)(\d+|[1-9]\d{0,2}(?:(?:\.\d{3})+|(?: \d{3})+))(?:,(\d+))?$`),
	EN: regexp.MustCompile(`^(-?)(\d+|[1-9]\d{0,2}(?:(?:,\d{3})+|(?: \d{3})+))(?:\.(\d+))?$`),
}

// ParseNumber reads a number as a language writes it, "1.250,50" or "1,250.50", and returns it
// as programs write it, "1250.50". Thousands may be separated only in groups of three digits.
// A number with several dots or commas has only one reading, and is accepted in either language.
func ParseNumber(s string, l Lang) (string, bool) {
	own := numberForms[VI]
	other := numberForms[EN]
	if l.Known() != VI { // a further language shows numbers as English does
		own = numberForms[EN]
		other = numberForms[VI]
	}

	s = strings.TrimSpace(Plain(s))
	parts := own.FindStringSubmatch(s)
	// With a single mark, the other language's form is not tried: a dot or a comma means the opposite there.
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

// Number turns a number as programs write it, "1250.5", into "1.250,5" and "1,250.5".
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
