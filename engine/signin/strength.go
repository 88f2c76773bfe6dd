package signin

import (
	"encoding/json"
	"slices"
	"strings"
	"sync"
	"unicode"
	"unicode/utf8"

	"github.com/ccojocar/zxcvbn-go/data"

	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
)

// The bounds on the length of a password.
const (
	minPasswordRunes = 12
	maxPasswordBytes = 1000
)

// checkStrength returns ErrInvalid if a new password is too short, is too long, has fewer than five distinct
// characters, or is a common password. It does not require digits, capitals or symbols.
func checkStrength(password string) error {
	distinct := map[rune]bool{}
	for _, r := range password {
		distinct[r] = true
	}
	hasValidLength := utf8.RuneCountInString(password) >= minPasswordRunes && len(password) <= maxPasswordBytes

	var diag i18n.Text
	switch {
	case !hasValidLength || len(distinct) < 5:
		diag = i18n.T("a password must have at least 12 characters, and must not just repeat a few characters")
	case isCommon(password):
		diag = i18n.T("this password is too common, and adding digits does not help")
	default:
		return nil
	}
	return &errs.Error{Kind: errs.ErrInvalid, Message: diag, Hint: i18n.T("choose a password made of a few unrelated words")}
}

// isCommon reports whether a password is too easy to guess. It ignores digits and symbols, and tests whether the
// remaining letters consist of at most two common passwords or keyboard sequences. It also tries reading symbols as the
// letters that they resemble.
//
// For example, "password2026", "p@ssw0rd" and "qwertyadmin" are all common. So is any password without letters, such as
// an identity number.
func isCommon(password string) bool {
	// Drop the digits and symbols at either end, and read those in the middle as letters.
	trimmed := strings.TrimFunc(password, func(r rune) bool { return !unicode.IsLetter(r) })
	respelt := lookalikes.Replace(trimmed)

	for _, letters := range []string{lettersOf(password), lettersOf(respelt)} {
		for cut := range len(letters) + 1 {
			if isCommonWord(letters[:cut]) && isCommonWord(letters[cut:]) {
				return true
			}
		}
	}
	return false
}

// lookalikes replaces digits and symbols with the letters that they resemble, so that "p@ssw0rd" becomes "password".
var lookalikes = strings.NewReplacer(
	"@", "a", "4", "a",
	"3", "e",
	"1", "i", "!", "i",
	"0", "o",
	"$", "s", "5", "s",
	"7", "t",
)

// lettersOf returns only the letters of s, in lower case and without diacritics. For example, "Mật khẩu 123" becomes
// "matkhau".
func lettersOf(s string) string {
	return strings.Join(strings.FieldsFunc(i18n.Fold(s), unicode.IsDigit), "")
}

// isCommonWord reports whether a string of letters is a common password, or a run of the alphabet or the keyboard such
// as "qwert". It also returns true for "", so that a caller that splits a password in two can leave one half empty.
func isCommonWord(letters string) bool {
	if commonWords()[letters] {
		return true
	}
	return slices.ContainsFunc(keyRows, func(row string) bool { return strings.Contains(row, letters) })
}

var keyRows = []string{"abcdefghijklmnopqrstuvwxyz", "qwertyuiopasdfghjklzxcvbnm", "qazwsxedcrfvtgbyhnujmikolp"}

// commonWords returns the set of the 7,000 most common passwords, plus some that are common in Viet Nam, each reduced
// to its letters. It is loaded on first use, because most runs of the program check no password.
var commonWords = sync.OnceValue(func() map[string]bool {
	var common struct{ List []string }
	if err := json.Unmarshal(data.MustAsset("data/Passwords.json"), &common); err != nil {
		panic(err) // the list is compiled in
	}
	local := "matkhau matkhaumoi motcua vietnam hanoi saigon hochiminh ubnd congchuc dichvucong anhyeuem emyeuanh khongbiet admin administrator"

	words := map[string]bool{}
	for _, password := range append(common.List, strings.Fields(local)...) {
		words[lettersOf(password)] = true
	}
	return words
})
