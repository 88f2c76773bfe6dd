package organisation

import (
	"strings"
	"unicode"
)

// FoldLogin returns the form in which single sign-on compares a login. An e-mail address is put in lower case, because
// identity providers keep whatever case somebody typed. Any other login is returned unchanged.
func FoldLogin(login string) string {
	if !strings.Contains(login, "@") {
		return login
	}
	return strings.Map(func(r rune) rune {
		// Leave look-alikes alone. The Kelvin sign would otherwise become "k", and match somebody else's address.
		if lower := unicode.ToLower(r); unicode.ToUpper(lower) == r {
			return lower
		}
		return r
	}, login)
}
