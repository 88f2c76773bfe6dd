package render

import (
	"testing"

	"golang.org/x/text/unicode/norm"

	"github.com/motcua/motcua/engine/i18n"
)

// Vietnamese letters take one column, whether composed or decomposed.
func TestTableColumnsAlignWithVietnameseLetters(t *testing.T) {
	p := NewPrinter(i18n.VI)
	p.Table("  ", 1, []string{"", "hồ sơ"}, []string{"Ủy ban", "3"}, []string{norm.NFD.String("Ủy ban"), "12"})
	want := "          hồ sơ\n  Ủy ban      3\n  " + norm.NFD.String("Ủy ban") + "     12\n"
	if p.String() != want {
		t.Errorf("got\n%swant\n%s", p.String(), want)
	}
}

// User input cannot clear the screen or reverse the direction of text.
func TestUserTextCannotInjectTerminalControlCodes(t *testing.T) {
	var p Printer
	p.Line("%s", "ok\x1b[2J\a\r\n\tnhé \u202egnp.\u009b")
	p.Table("", 1, []string{"\x1b[31mred", "1"}, []string{"blue", "2"})
	if want := "ok␛[2J␇\n\tnhé \ufffdgnp.\ufffd\n␛[31mred  1\nblue      2\n"; p.String() != want {
		t.Errorf("got %q, want %q", p.String(), want)
	}
}

func TestTruncateShortensTextWithEllipsis(t *testing.T) {
	for in, want := range map[string]string{
		"Ủy ban":           "Ủy ban",
		"Ủy ban nhân dân":  "Ủy ban nh…",
		"Ủy ban, nhân dân": "Ủy ban, n…",
		"Ủy ban n, dân":    "Ủy ban n…",
	} {
		if got := truncate(in, 10); got != want {
			t.Errorf("truncate(%q) = %q, want %q", in, got, want)
		}
	}
}
