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

// verb is one use of an argument in a format of package fmt.
type verb struct {
	arg    int  // counted from 1; 0 for an invalid index
	letter byte // '*' for a width or precision; 0 if the format ends too early
	spaced bool // it has a space among its flags, as "50% done" has
	// options are its flags, width and precision, without the index of its argument.
	options string
	// quote is the mark that opens a quotation of the argument: « or ", which %q also prints. It is 0 for none.
	// The HTTP API finds the input that it must redact by these marks, and an erasure finds a name.
	quote rune
}

var argumentIndex = regexp.MustCompile(`\[\d*\]`)

// verbsOf returns the verbs of a format for package fmt. It keeps malformed ones, such as a final "%", so that
// fitsVerbs can refuse them. Unlike fmt, it accepts options in any order, as in "%5-d", and keeps only the first byte
// of a verb that is not ASCII.
func verbsOf(format string) []verb {
	var verbs []verb
	arg := 1
	for {
		before, rest, found := strings.Cut(format, "%")
		if !found {
			return verbs
		}

		// Among the options, "[n]" selects an argument, and "*" uses one up.
		format = strings.TrimLeft(rest, "+-# .*[]"+digits)
		options := rest[:len(rest)-len(format)]
		for i, option := range options {
			switch option {
			case '[':
				index, _, _ := strings.Cut(options[i+1:], "]")
				arg, _ = strconv.Atoi(index) // an index that is no number gives 0, which marks it as invalid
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

// quoteOf returns verb.quote for a verb between two texts.
func quoteOf(before string, letter byte, after string) rune {
	switch {
	case strings.HasSuffix(before, "«") && strings.HasPrefix(after, "»"):
		return '«'
	case letter == 'q', strings.HasSuffix(before, `"`) && strings.HasPrefix(after, `"`):
		return '"'
	}
	return 0
}

// namedPlaceholder matches the placeholders that a message's user fills in: {name}, {0} and $1.
var namedPlaceholder = regexp.MustCompile(`\{\w+\}|\$\d`)

// hasSameNames reports whether two texts have the same named placeholders.
func hasSameNames(a, b string) bool {
	names := func(text string) []string {
		found := namedPlaceholder.FindAllString(text, -1)
		slices.Sort(found)
		return slices.Compact(found)
	}
	return slices.Equal(names(a), names(b))
}

// closesQuotations reports whether a translation leaves no more quotations open than the English.
func closesQuotations(translation, english string) bool {
	open := func(text string) int {
		return max(0, strings.Count(text, "«")-strings.Count(text, "»")) + strings.Count(text, `"`)%2
	}
	return open(translation) <= open(english)
}

// isFormat reports whether a text takes arguments. In any other text, "%" is an ordinary character.
func isFormat(text string) bool {
	return slices.ContainsFunc(verbsOf(text), func(v verb) bool {
		isLetter := ('a' <= v.letter && v.letter <= 'z') || ('A' <= v.letter && v.letter <= 'Z')
		return isLetter && !v.spaced
	})
}

// fitsVerbs reports whether a translation prints the arguments of the English, with suitable verbs, and no others.
// The translation of a plural message may leave out the count, which is the first argument.
func fitsVerbs(translation, english string, isPlural bool) bool {
	// A message that is not a format gets no arguments, so a verb in its translation would be shown as it is written.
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

// mayReplace reports whether v can print the argument of an English verb. A quoted argument keeps its quotation
// marks, or gets «». Otherwise the verbs %s and %q are interchangeable, and %v can replace either.
func (v verb) mayReplace(original verb) bool {
	if v.arg != original.arg || v.spaced != original.spaced {
		return false
	}

	// A precision cuts an argument short, and any option changes what stands between quotation marks.
	isQuoted := original.quote != 0
	if v.options != original.options && (isQuoted || strings.Contains(v.options, ".")) {
		return false
	}
	if isQuoted && v.quote != original.quote && v.quote != '«' {
		return false
	}

	if original.letter == 's' || original.letter == 'q' {
		return v.letter == 's' || v.letter == 'q' || v.letter == 'v'
	}
	return v.letter == original.letter
}
