package i18n

import (
	"regexp"
	"slices"
	"strconv"
	"strings"
)

const (
	lowerCase = "abcdefghijklmnopqrstuvwxyz"
	digits    = "0123456789"
)

// verb describes one formatting verb, such as %s or %[2]d, in a format string. Verbs are compared to check that a
// translation prints the same arguments as the English message.
type verb struct {
	arg    int  // the argument's index, from 1; 0 if the index is invalid
	letter byte // such as 's'; '*' for a width or precision argument; 0 if the format ends too early
	spaced bool // the flags include a space, as when "% d" is found in the plain text "50% done"
	// options holds the flags, width and precision, without the argument's index.
	options string
	// quote is the opening quotation mark around the argument: “ or ", or 0 if there is none. The verb %q counts as ".
	// Translations must keep the marks, because the HTTP API uses them to find input to redact, and the erasure of
	// personal data uses them to find names.
	quote rune
}

var argumentIndex = regexp.MustCompile(`\[\d*\]`)

// verbsOf returns the formatting verbs, such as %s and %[2]d, in a format string for package fmt. It includes malformed
// verbs, such as a final "%", so that a translation that contains them can be rejected.
//
// Unlike package fmt, it accepts flags and widths in any order, as in "%5-d". If a verb's letter is not ASCII, only its
// first byte is kept.
func verbsOf(format string) []verb {
	var verbs []verb
	arg := 1
	for {
		before, rest, found := strings.Cut(format, "%")
		if !found {
			return verbs
		}

		// Within the options, "[n]" selects an argument, and "*" consumes an argument.
		format = strings.TrimLeft(rest, "+-# .*[]"+digits)
		options := rest[:len(rest)-len(format)]
		for i, option := range options {
			switch option {
			case '[':
				index, _, _ := strings.Cut(options[i+1:], "]")
				arg, _ = strconv.Atoi(index) // an index that is not a number gives 0, which marks it as invalid
			case '*':
				verbs = append(verbs, verb{arg: arg, letter: '*'})
				arg++
			}
		}
		if format == "" {
			return append(verbs, verb{arg: arg})
		}

		letter := format[0]
		format = format[1:]
		if letter == '%' {
			continue // a literal percent sign
		}

		verbs = append(verbs, verb{
			arg:     arg,
			letter:  letter,
			spaced:  strings.Contains(options, " "),
			options: argumentIndex.ReplaceAllString(options, ""),
			quote:   quoteOf(before, letter, format),
		})
		arg++
	}
}

// quoteOf returns the opening quotation mark that encloses a formatting verb: '“' for “%s”, and '"' for "%s" or %q. It
// returns 0 if the verb is not quoted. letter is the verb's letter, and before and after hold the text around the verb.
func quoteOf(before string, letter byte, after string) rune {
	switch {
	case strings.HasSuffix(before, "“") && strings.HasPrefix(after, "”"):
		return '“'
	case letter == 'q', strings.HasSuffix(before, `"`) && strings.HasPrefix(after, `"`):
		return '"'
	}
	return 0
}

// namedPlaceholder matches placeholders such as {name}, {0} and $1, which are filled in by other code than package fmt.
var namedPlaceholder = regexp.MustCompile(`\{\w+\}|\$\d`)

// hasSameNamedPlaceholders reports whether a and b contain the same set of named placeholders, such as {name} or $1.
func hasSameNamedPlaceholders(a, b string) bool {
	names := func(text string) []string {
		found := namedPlaceholder.FindAllString(text, -1)
		slices.Sort(found)
		return slices.Compact(found)
	}
	return slices.Equal(names(a), names(b))
}

// closesQuotations checks that a translation does not forget a closing quotation mark. It returns false if the
// translation has more unclosed “ and " marks than the English message.
func closesQuotations(translation, english string) bool {
	open := func(text string) int {
		opened := strings.Count(text, "“") - strings.Count(text, "„") // in German, “ closes a quotation
		return max(0, opened-strings.Count(text, "”")) + strings.Count(text, `"`)%2
	}
	return open(translation) <= open(english)
}

// isFormat reports whether text contains a formatting verb, such as %s. A percent sign followed by a space, as in "50%
// done", does not count.
func isFormat(text string) bool {
	return slices.ContainsFunc(verbsOf(text), func(v verb) bool {
		isLetter := ('a' <= v.letter && v.letter <= 'z') || ('A' <= v.letter && v.letter <= 'Z')
		return isLetter && !v.spaced
	})
}

// fitsVerbs reports whether a translation's formatting verbs match those of the English message. The translation must
// print the same arguments, with compatible verbs, in any order. If isPlural is set, the translation may omit the first
// argument, which is the count.
func fitsVerbs(translation, english string, isPlural bool) bool {
	// A message without verbs gets no arguments, so a verb in its translation would be printed literally.
	if !isFormat(english) {
		return !isFormat(translation)
	}

	translated := verbsOf(translation)
	originals := verbsOf(english)
	for _, v := range translated {
		if !slices.ContainsFunc(originals, v.mayReplace) {
			return false
		}
	}

	for _, original := range originals {
		if isCount := isPlural && original.arg == 1; isCount {
			continue
		}
		if !slices.ContainsFunc(translated, func(v verb) bool { return v.arg == original.arg }) {
			return false
		}
	}
	return true
}

// mayReplace reports whether a translation may use the formatting verb v in place of a verb in the English message.
// Both must print the same argument. They must also have the same letter, except that %s and %q may be replaced by %s,
// %q or %v. If the English quotes the argument, the translation must use the same quotation marks or “”.
func (v verb) mayReplace(original verb) bool {
	if v.arg != original.arg || v.spaced != original.spaced {
		return false
	}

	// Reject a different precision, which would truncate the argument. For a quoted argument, reject any different
	// option, which would change the text between the marks.
	isQuoted := original.quote != 0
	if v.options != original.options && (isQuoted || strings.Contains(v.options, ".")) {
		return false
	}
	if isQuoted && v.quote != original.quote && v.quote != '“' {
		return false
	}

	if original.letter == 's' || original.letter == 'q' {
		return v.letter == 's' || v.letter == 'q' || v.letter == 'v'
	}
	return v.letter == original.letter
}
