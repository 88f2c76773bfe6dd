package view

import (
	"cmp"
	"fmt"
	"strings"
	"unicode"

	"github.com/motcua/motcua/engine/i18n"
)

// Printer builds the sentences of responses and notifications in one language.
type Printer struct {
	strings.Builder
	Lang i18n.Lang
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

// Say formats a message in the printer's language.
func (p *Printer) Say(msg i18n.Msg, args ...any) string { return msg.In(p.Lang, args...) }

// Line writes a formatted line.
func (p *Printer) Line(format string, args ...any) { fmt.Fprintf(p, format+"\n", args...) }

// Cases formats a number of cases.
func (p *Printer) Cases(n int) string { return p.Say("%d {case|cases}", n) }

// Version names a version of a procedure, as in "version 2".
func (p *Printer) Version(n int) string { return fmt.Sprint(p.Say("version "), n) }

// keywords holds the display names of outcomes and of the keywords of procedure files.
var keywords = map[string]i18n.Text{
	"holder":             i18n.T("the holder"),
	"applicant":          i18n.T("the applicant"),
	"parent":             i18n.T("the parent case"),
	"program":            i18n.T("a program"),
	"agency":             i18n.T("another agency"),
	"child":              i18n.T("child cases"),
	"date":               i18n.T("a date"),
	"visit":              i18n.T("this step's time limit"),
	"reason":             i18n.T("the reason"),
	"lacks":              i18n.T("the missing documents"),
	"receipt":            i18n.T("receipt"),
	"supplement_request": i18n.T("supplement request"),
	"refusal":            i18n.T("refusal"),
	"apology":            i18n.T("apology with a new date"),
	"notice":             i18n.T("notice"),
	"result":             i18n.T("result"),
	"done":               i18n.T("done"),
	"refused":            i18n.T("refused"),
	"withdrawn":          i18n.T("withdrawn"),
	"lapsed":             i18n.T("lapsed"),
	"transferred":        i18n.T("transferred"),
	"cancelled":          i18n.T("cancelled"),
	OutcomeEnded:         i18n.T("ended"),
	OutcomeUnlisted:      i18n.T("no longer listed"),
	"auditor":            i18n.T("Auditor"),
	"list_reader":        i18n.T("List reader"),
	"list_keeper":        i18n.T("List keeper"),
	"administrator":      i18n.T("Administrator"),
}

// Keyword returns the display text of a word that no procedure declares: an outcome, an issued
// document, a built-in actor or role. Any other word is returned as it is.
func Keyword(name string) i18n.Text { return cmp.Or(keywords[name], i18n.Verbatim(name)) }
