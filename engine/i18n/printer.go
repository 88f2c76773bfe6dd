package i18n

import (
	"fmt"
	"strings"
	"unicode"
)

// Printer builds the sentences of responses and notifications in one language.
type Printer struct {
	strings.Builder
	Lang Lang // the language of the messages
}

// String returns the text written so far, passed through [Sanitise].
func (p *Printer) String() string { return Sanitise(p.Builder.String()) }

// Sanitise makes user input safe to print. It replaces control characters and bidirectional
// overrides with visible symbols, keeps newlines and tabs, and drops carriage returns.
func Sanitise(s string) string {
	return strings.Map(func(c rune) rune {
		switch {
		case c == '\n' || c == '\t':
			return c
		case c == '\r':
			return -1
		case c < ' ':
			return '\u2400' + c // the Unicode control picture
		case unicode.IsControl(c) || unicode.Is(unicode.Bidi_Control, c):
			return unicode.ReplacementChar
		}
		return c
	}, s)
}

// Tr formats a message in the printer's language.
func (p *Printer) Tr(msg Msg, args ...any) string { return msg.In(p.Lang, args...) }

// Line writes a formatted line.
func (p *Printer) Line(format string, args ...any) { fmt.Fprintf(p, format+"\n", args...) }

// Cases formats a number of cases.
func (p *Printer) Cases(n int) string { return p.Tr("%d {case|cases}", n) }

// Version names a version of a procedure, as in "version 2".
func (p *Printer) Version(n int) string { return fmt.Sprint(p.Tr("version "), n) }
