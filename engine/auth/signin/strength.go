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

// checkStrength requires a password of valid length that has at least five distinct characters
// and is not common. It has no rules about character classes.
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

// isCommon reports whether the letters of a password are no more than two common passwords or
// rows of keys. So a password without letters, such as an identity number, is common too.
func isCommon(password string) bool {
	// Digits and signs at either end are taken as additions, and those in between as lookalikes of letters.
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

// lookalikes reads "p@ssw0rd" as "password".
var lookalikes = strings.NewReplacer(
	"@", "a", "4", "a",
	"3", "e",
	"1", "i", "!", "i",
	"0", "o",
	"$", "s", "5", "s",
	"7", "t",
)

// lettersOf returns the letters of a text, in lower case and without diacritics.
func lettersOf(s string) string {
	return strings.Join(strings.FieldsFunc(i18n.Fold(s), unicode.IsDigit), "")
}

// isCommonWord reports whether letters are a common password or part of a row of keys, which "" always is.
func isCommonWord(letters string) bool {
	readCommonWordsOnce.Do(readCommonWords)
	if commonWords[letters] {
		return true
	}
	return slices.ContainsFunc(keyRows, func(row string) bool { return strings.Contains(row, letters) })
}

var keyRows = []string{"abcdefghijklmnopqrstuvwxyz", "qwertyuiopasdfghjklzxcvbnm", "qazwsxedcrfvtgbyhnujmikolp"}

// commonWords are the letters of the 7,000 most common passwords, and of some that are common here. They are read on
// first use, because most runs of the program check no password.
var (
	commonWords         map[string]bool
	readCommonWordsOnce sync.Once
)

func readCommonWords() {
	var common struct{ List []string }
	if err := json.Unmarshal(data.MustAsset("data/Passwords.json"), &common); err != nil {
		panic(err) // the list is compiled in
	}
	local := "matkhau matkhaumoi motcua vietnam hanoi saigon hochiminh ubnd congchuc dichvucong anhyeuem emyeuanh khongbiet admin administrator"

	commonWords = map[string]bool{}
	for _, password := range append(common.List, strings.Fields(local)...) {
		commonWords[lettersOf(password)] = true
	}
}
