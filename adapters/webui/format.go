package webui

import (
	"strings"

	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/view"
)

// say formats a message in one language.
func say(l i18n.Lang, msg i18n.Msg, args ...any) string { return msg.In(l, args...) }

// sentence capitalises a phrase and ends it with a full stop.
func sentence(s string) string { return view.Capitalise(s) + "." }

// shortTitle drops the parenthesised part at the end of a title.
func shortTitle(title string) string {
	title, _, _ = strings.Cut(title, " (")
	return title
}

// compareTitles orders titles alphabetically, ignoring case and diacritics.
func compareTitles(a, b string) int { return strings.Compare(i18n.Fold(a), i18n.Fold(b)) }

func btoi(b bool) int {
	if b {
		return 1
	}
	return 0
}

func firstN[T any](s []T, n int) []T { return s[:min(len(s), n)] }

// deref returns *p, or the zero value if p is nil.
func deref[T any](p *T) (v T) {
	if p != nil {
		v = *p
	}
	return v
}

// shortNumber returns the day and serial number at the end of a case number, such as "261217-0012". People refer to a
// case by these within their district.
func shortNumber(number string) string {
	if i := strings.LastIndexByte(number, '-'); i > 0 {
		return number[strings.LastIndexByte(number[:i], '-')+1:]
	}
	return number
}
