package procedure

import (
	"regexp"
	"strings"
)

// A text field can have a pattern, a regular expression that its value must match. The engine checks the pattern in Go.
// A web portal may also check it in JavaScript, with the flag u. This file accepts only the syntax that both languages
// share, and makes Go interpret that syntax as JavaScript does.

// maxPattern is the maximum length of a field's regular expression, in characters.
const maxPattern = 400

// The grammar of the regular expressions that a procedure may use to validate a field. These expressions must work in
// both Go and JavaScript. The grammar therefore omits syntax that only one language accepts, such as (?i), \pL and a
// lone {. It also omits syntax that the two languages interpret differently, such as [[:alpha:]], []a] and a{01}.
const (
	escapedChar = `\\[\^$\\.*+?()\[\]{}|/tnrfv]|\\x[0-9a-fA-F]{2}`
	escapedSet  = `\\[dDwWsS]|\\[pP]\{(?:L[ultmo]?|M[nce]?|N[dlo]?|P[cdseifo]?|S[mcko]?|Z[slp]?)\}`

	classChar  = `(?:[^\\\[\]-]|\\-|` + escapedChar + `)`
	classItem  = `(?:` + classChar + `-` + classChar + `-?|` + classChar + `|` + escapedSet + `)`
	classToken = `\[\^?(?:-?` + classItem + `+-?|-)\]`

	repeatCount = `(?:0|[1-9][0-9]*)`
	quantifier  = `(?:[*+?]|\{` + repeatCount + `(?:,` + repeatCount + `?)?\})\??`

	repeatable   = `(?:[^\^$\\*+?(\[\]{}|]|` + escapedChar + `|` + escapedSet + `|` + classToken + `)`
	unrepeatable = `\(\?:|[(|^$]|\\[bB]`
)

// patternToken matches the first token of a regular expression, including any quantifier. For example, it matches
// `[0-9]+` in `[0-9]+x`.
var patternToken = regexp.MustCompile(`^(?:` + repeatable + `(?:` + quantifier + `)?|` + unrepeatable + `)`)

// JavaScript's definitions of \s, \S and the dot, written in Go's syntax. They are needed because Go's \s matches only
// ASCII spaces, and Go's dot excludes only \n. The constants spaces and nonSpaces are the contents of a character
// class, without the brackets.
const (
	spaces = `\t-\r \xa0\x{1680}\x{2000}-\x{200a}\x{2028}\x{2029}\x{202f}\x{205f}\x{3000}\x{feff}`

	nonSpaces = `\x00-\x08\x0e-\x1f!-\x9f\xa1-\x{167f}\x{1681}-\x{1fff}\x{200b}-\x{2027}\x{202a}-\x{202e}` +
		`\x{2030}-\x{205e}\x{2060}-\x{2fff}\x{3001}-\x{fefe}\x{ff00}-\x{10ffff}`

	anyInLine = `[^\n\r\x{2028}\x{2029}]`
)

// These replacers rewrite one token of a regular expression so that Go matches the same characters as JavaScript.
// translateClass is for a character class in brackets, and translateOther is for all other tokens. Both map an escaped
// backslash to itself, so that \\s is not mistaken for \s.
var (
	translateClass = strings.NewReplacer(`\\`, `\\`, `\s`, spaces, `\S`, nonSpaces)
	translateOther = strings.NewReplacer(
		`\\`, `\\`, `\.`, `\.`, `.`, anyInLine, `\s`, "["+spaces+"]", `\S`, "["+nonSpaces+"]",
	)
)

// AnchoredPattern returns the field's regular expression wrapped in ^(?: and )$, or "" if the field has no pattern. Use
// it in a JSON Schema, where a pattern without anchors would accept a partial match.
func (f *Field) AnchoredPattern() string {
	if f.Pattern == "" {
		return ""
	}
	return anchored(f.Pattern)
}

func anchored(pattern string) string { return "^(?:" + pattern + ")$" }

// compilePattern compiles the regular expression that validates a text field. The compiled expression matches only
// whole strings.
//
// Web portals check the same pattern in JavaScript, so the pattern may use only syntax that Go and JavaScript share.
// Otherwise compilePattern returns nil and the text to quote in an error message. That text starts at the first
// unsupported token, or is the whole pattern if Go cannot compile it.
func compilePattern(pattern string) (compiled *regexp.Regexp, faulty string) {
	var translated strings.Builder
	for rest := pattern; rest != ""; {
		token := patternToken.FindString(rest)
		switch {
		// An empty token means unsupported syntax. Reject [^] too: JavaScript reads it as any character, but Go would
		// continue the class up to the next ].
		case token == "" || strings.HasPrefix(token, "[^]"):
			return nil, rest
		case token[0] == '[': // in a character class, a dot is literal, and the expansion of \s needs no brackets
			translated.WriteString(translateClass.Replace(token))
		default:
			translated.WriteString(translateOther.Replace(token))
		}
		rest = rest[len(token):]
	}

	// Compile the bare pattern first, because wrapping it in ^(?: and )$ would make an unbalanced pattern such as a)(b
	// valid.
	if _, err := regexp.Compile(pattern); err != nil {
		return nil, pattern
	}
	compiled, err := regexp.Compile(anchored(translated.String()))
	if err != nil {
		return nil, pattern
	}
	return compiled, ""
}

// matchesPattern reports whether the whole text matches the regular expression. It returns false if the pattern is
// invalid.
func matchesPattern(pattern, text string) bool {
	compiled, _ := compilePattern(pattern)
	return compiled != nil && compiled.MatchString(text)
}
