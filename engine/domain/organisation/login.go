package organisation

import (
	"strings"
	"unicode"
)

// FoldLogin returns the form in which logins are compared: in lower case, because phones and identity providers keep
// whatever case somebody typed.
func FoldLogin(login string) string {
	return strings.Map(func(r rune) rune {
		// Leave look-alikes alone. The Kelvin sign would otherwise become "k", and match somebody else's login.
		if lower := unicode.ToLower(r); unicode.ToUpper(lower) == r {
			return lower
		}
		return r
	}, login)
}
