package procedure

import (
	"regexp"
	"strings"
)

// A field's pattern is matched twice: by the engine, in Go, and by the validator of a portal, in JavaScript with the
// flag u. This file keeps to the syntax that the two share, and makes them agree on its meaning.

// maxPattern is the most characters of a pattern.
const maxPattern = 400

// The grammar of a pattern. It leaves out what only one language reads, such as (?i), \pL and a lone {, and what they
// read differently, such as [[:alpha:]], []a] and a{01}.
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

// patternToken matches the first token of a pattern, with its quantifier.
var patternToken = regexp.MustCompile(`^(?:` + repeatable + `(?:` + quantifier + `)?|` + unrepeatable + `)`)

// The characters that JavaScript means by \s and by \S, as the contents of a class, and by a dot. Go knows only ASCII
// spaces, and one line break.
const (
	spaces = `\t-\r \xa0\x{1680}\x{2000}-\x{200a}\x{2028}\x{2029}\x{202f}\x{205f}\x{3000}\x{feff}`

	nonSpaces = `\x00-\x08\x0e-\x1f!-\x9f\xa1-\x{167f}\x{1681}-\x{1fff}\x{200b}-\x{2027}\x{202a}-\x{202e}` +
		`\x{2030}-\x{205e}\x{2060}-\x{2fff}\x{3001}-\x{fefe}\x{ff00}-\x{10ffff}`

	anyInLine = `[^\n\r\x{2028}\x{2029}]`
)

// These give a token JavaScript's meaning. An escaped backslash is listed so that \\s is left alone.
var (
	translateClass = strings.NewReplacer(`\\`, `\\`, `\s`, spaces, `\S`, nonSpaces)
	translateOther = strings.NewReplacer(
		`\\`, `\\`, `\.`, `\.`, `.`, anyInLine, `\s`, "["+spaces+"]", `\S`, "["+nonSpaces+"]",
	)
)

// AnchoredPattern returns the pattern as a JSON Schema needs it to match the whole text, or "" if there is none.
func (f *Field) AnchoredPattern() string {
	if f.Pattern == "" {
		return ""
	}
	return anchored(f.Pattern)
}

func anchored(pattern string) string { return "^(?:" + pattern + ")$" }

// compilePattern compiles a pattern so that it matches whole texts. If the pattern is not in the syntax that Go and
// JavaScript share, it returns nil and the text to quote: the rest from the first bad token on, or the whole pattern.
func compilePattern(pattern string) (compiled *regexp.Regexp, faulty string) {
	var translated strings.Builder
	for rest := pattern; rest != ""; {
		token := patternToken.FindString(rest)
		switch {
		// No token matches what the grammar leaves out. JavaScript reads [^] as any character, whereas Go would read on
		// to the next ].
		case token == "" || strings.HasPrefix(token, "[^]"):
			return nil, rest
		case token[0] == '[': // within a class, a dot is literal, and the characters of \s need no brackets
			translated.WriteString(translateClass.Replace(token))
		default:
			translated.WriteString(translateOther.Replace(token))
		}
		rest = rest[len(token):]
	}

	// The pattern is first compiled alone, because the anchoring group would balance one such as a)(b.
	if _, err := regexp.Compile(pattern); err != nil {
		return nil, pattern
	}
	compiled, err := regexp.Compile(anchored(translated.String()))
	if err != nil {
		return nil, pattern
	}
	return compiled, ""
}

// matchesPattern reports whether a whole text matches a pattern. Nothing matches an invalid one.
func matchesPattern(pattern, text string) bool {
	compiled, _ := compilePattern(pattern)
	return compiled != nil && compiled.MatchString(text)
}
