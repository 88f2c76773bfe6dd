package notification

import (
	"regexp"
	"strings"

	"github.com/motcua/motcua/engine/view"
)

var (
	emailAddress = regexp.MustCompile(`[A-Za-z0-9._%+'-]{1,64}@[A-Za-z0-9-]{1,63}(\.[A-Za-z0-9-]{1,63}){1,6}`)
	phoneNumber  = regexp.MustCompile(`\+?[0-9][0-9 .()-]{6,}[0-9]`)
	phoneMarks   = strings.NewReplacer(" ", "", ".", "", "-", "", "(", "", ")", "")
)

// parseContact returns the first e-mail address and the first telephone number in the text that a clerk has typed. An
// e-mail address must be a whole word, because a part of a word would be somebody else's address.
func parseContact(typed string) (to view.Recipient) {
	words := strings.FieldsFunc(typed, func(r rune) bool { return strings.ContainsRune(" \t\r\n,;:/<>", r) })
	for _, word := range words {
		if !strings.Contains(word, "@") {
			continue
		}
		if address := strings.Trim(word, ".()"); to.Email == "" && emailAddress.FindString(address) == address {
			to.Email = address
		}
		typed = strings.Replace(typed, word, ",", 1)
	}
	for _, number := range phoneNumber.FindAllString(typed, -1) {
		if number = phoneMarks.Replace(number); to.Phone == "" && len(number) >= 8 && len(strings.TrimPrefix(number, "+")) <= 15 {
			to.Phone = number
		}
	}
	return to
}
