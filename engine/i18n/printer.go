package i18n

import (
	"fmt"
	"strings"
	"unicode"
)

// Printer is a strings.Builder with methods that translate messages into one language. It is used to build the text of
// responses and notifications.
type Printer struct {
	strings.Builder
	Lang Lang // the language of the messages
}

// String returns the text written so far, passed through [Sanitise].
func (p *Printer) String() string { return Sanitise(p.Builder.String()) }

// Sanitise makes untrusted text safe to print, for example on a terminal. It replaces control characters and Unicode
// bidirectional controls with visible symbols. Newlines and tabs are kept, and carriage returns are removed.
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

// Tr translates msg into the printer's language, and formats it with args. It returns the result without writing it.
func (p *Printer) Tr(msg Msg, args ...any) string { return msg.In(p.Lang, args...) }

// Line writes formatted text, followed by a newline. The format is not translated.
func (p *Printer) Line(format string, args ...any) { fmt.Fprintf(p, format+"\n", args...) }

// Cases returns a phrase such as "1 case" or "3 cases" in the printer's language.
func (p *Printer) Cases(n int) string { return p.Tr("%d {case|cases}", n) }

// Version returns a phrase such as "version 2" in the printer's language.
func (p *Printer) Version(n int) string { return fmt.Sprint(p.Tr("version "), n) }
