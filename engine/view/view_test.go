package view

import (
	"testing"

	"golang.org/x/text/unicode/norm"

	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/i18n"
)

// Vietnamese letters take one column, whether composed or decomposed.
func TestTablesLineUp(t *testing.T) {
	p := Printer{Lang: i18n.VI}
	p.Table("  ", 1, []string{"", "hồ sơ"}, []string{"Ủy ban", "3"}, []string{norm.NFD.String("Ủy ban"), "12"})
	want := "          hồ sơ\n  Ủy ban      3\n  " + norm.NFD.String("Ủy ban") + "     12\n"
	if p.String() != want {
		t.Errorf("got\n%swant\n%s", p.String(), want)
	}
}

// User input cannot clear the screen or reverse the direction of text.
func TestTextDrivesNoTerminal(t *testing.T) {
	var p Printer
	p.Line("%s", "ok\x1b[2J\a\r\n\tnhé \u202egnp.\u009b")
	p.Table("", 1, []string{"\x1b[31mred", "1"}, []string{"blue", "2"})
	if want := "ok␛[2J␇\n\tnhé \ufffdgnp.\ufffd\n␛[31mred  1\nblue      2\n"; p.String() != want {
		t.Errorf("got %q, want %q", p.String(), want)
	}
}

func TestTruncate(t *testing.T) {
	for in, want := range map[string]string{"Ủy ban": "Ủy ban", "Ủy ban nhân dân": "Ủy ban nh…", "Ủy ban, nhân dân": "Ủy ban, n…", "Ủy ban n, dân": "Ủy ban n…"} {
		if got := truncate(in, 10); got != want {
			t.Errorf("truncate(%q) = %q, want %q", in, got, want)
		}
	}
}

// A return that the loop policy refused moved nothing.
func TestARefusedReturnIsNoHandover(t *testing.T) {
	var w route
	there, back := casefile.Handover{From: "a", To: "b"}, casefile.Handover{From: "b", To: "a", ReturnNumber: 1, Reverses: 2}
	for _, e := range []casefile.Entry{
		{Kind: casefile.Opened}, {Kind: casefile.Moved, Handover: there}, {Kind: casefile.RefusedByPolicy, Handover: back}, {Kind: casefile.Moved, Handover: back},
	} {
		w.add(&e)
	}
	if w.handovers != 2 || w.returns != 1 {
		t.Errorf("%d handovers, %d returns, want 2 and 1", w.handovers, w.returns)
	}
}
