package presenter_test

import (
	"strings"
	"testing"

	"github.com/motcua/motcua/engine/internal/convert/presenter"
	"github.com/motcua/motcua/engine/view/outbound"
)

func FuzzParseContact(f *testing.F) {
	for typed, want := range map[string]outbound.Recipient{
		"0912 345 678, lan@home.example.":  {Email: "lan@home.example", Phone: "0912345678"},
		"ĐT: (+84) 912-345-678":            {Phone: "+84912345678"},
		"0912345678 / 0987654321":          {Phone: "0912345678"},
		"0912345678@home.example":          {Email: "0912345678@home.example"},
		"nguyễnlan@home.example, lan@home": {},
		"Lan <lan@home.example>\r\nBcc: x": {Email: "lan@home.example"},
		"số 12":                            {},
	} {
		if got := presenter.ParseContact(typed); got != want {
			f.Errorf("ParseContact(%q) = %+v, want %+v", typed, got, want)
		}
		f.Add(typed)
	}
	f.Fuzz(func(t *testing.T, typed string) {
		to := presenter.ParseContact(typed)
		if !strings.Contains(typed, to.Email) || strings.ContainsAny(to.Email, " \r\n<>,") ||
			strings.Trim(to.Phone, "+0123456789") != "" {
			t.Errorf("ParseContact(%q) = %+v, want only a bare address from the text, and only digits and + in the phone", typed, to)
		}
	})
}
