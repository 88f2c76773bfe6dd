package record_test

import (
	"bytes"
	"strings"
	"testing"

	"golang.org/x/text/unicode/norm"

	"github.com/motcua/motcua/engine/internal/storage/record"
)

func TestApplicantHashIgnoresLetterCaseSpacingAndUnicodeForm(t *testing.T) {
	secret, name := []byte("secret"), "Nguyễn Thị Ánh, 001190012345"
	want := record.Handle(secret, name)
	for _, same := range []string{"  NGUYỄN THỊ  ÁNH, 001190012345\n", norm.NFD.String(name), norm.NFD.String("nguyễn thị ÁNH,\u00a0001190012345")} {
		if !bytes.Equal(record.Handle(secret, same), want) {
			t.Errorf("%q has another handle", same)
		}
	}
	for what, other := range map[string][]byte{
		"person":   record.Handle(secret, "Nguyễn Thị Anh, 001190012345"),
		"district": record.Handle([]byte("other"), name),
	} {
		if bytes.Equal(other, want) {
			t.Errorf("another %s has the same handle", what)
		}
	}
}

func TestSearchWordsJoinsDigitGroupsOfNumber(t *testing.T) {
	for text, want := range map[string]string{
		"Lê Văn B, 001 190 012 345": "le van b 001190012345",
		"+84 912.345 - 678":         "0912345678",
		"001 190, 0912 345":         "001190 0912345",
	} {
		if got := strings.Join(record.SearchWords(text), " "); got != want {
			t.Errorf("%q is looked for as %q", text, got)
		}
	}
}
