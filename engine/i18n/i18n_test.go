package i18n_test

import (
	"testing"

	"github.com/motcua/motcua/engine/i18n"
)

func TestParseSplitsBilingualTextAndRejectsMalformed(t *testing.T) {
	for _, c := range []struct {
		in   string
		want i18n.Text
		ok   bool
	}{
		{"Ký | Sign", i18n.Text{VI: "Ký", EN: "Sign"}, true},
		{"Ký", i18n.Text{VI: "Ký", EN: "Ký"}, true},
		{"", i18n.Text{}, false},
		{"Ký|Sign", i18n.Text{}, false},
		{"Ký | Sign | More", i18n.Text{}, false},
		{" | Sign", i18n.Text{}, false},
		{"Ký | ", i18n.Text{}, false},
		{"Ký  | Sign", i18n.Text{}, false},
		{"Ký |  Sign", i18n.Text{}, false},
	} {
		got, ok := i18n.Parse(c.in)
		if got != c.want || ok != c.ok {
			t.Errorf("Parse(%q) = %v, %v; want %v, %v", c.in, got, ok, c.want, c.ok)
		}
		if ok && got.String() != c.in {
			t.Errorf("Parse(%q).String() = %q", c.in, got.String())
		}
	}
}

func TestTextFallsBackToEnglishForUnknownLanguage(t *testing.T) {
	text := i18n.Text{VI: "Ký", EN: "Sign"}
	if text.In("fr") != "Sign" || text.In("") != "Ký" || text.In("vi-VN") != "Ký" || text.In(i18n.EN) != "Sign" {
		t.Errorf("In: %q, %q", text.In("fr"), text.In(i18n.EN))
	}
}

func TestJoinConcatenatesEachLanguageSeparately(t *testing.T) {
	got := i18n.Join([]i18n.Text{{VI: "Ký", EN: "Sign"}, i18n.Verbatim("an")}, ", ")
	if want := (i18n.Text{VI: "Ký, an", EN: "Sign, an"}); got != want || !i18n.Join(nil, ", ").IsZero() {
		t.Errorf("Join = %v, want %v", got, want)
	}
}

func TestEnglishIsShownWithItsOwnQuotationMarks(t *testing.T) {
	help := i18n.Text{VI: "Chọn «Có»", EN: "Choose «Yes»"}
	for _, c := range []struct{ got, want string }{
		{help.In(i18n.EN), "Choose “Yes”"},
		{help.In(i18n.VI), "Chọn «Có»"},
		{i18n.Join([]i18n.Text{help, help}, "; ").In(i18n.EN), "Choose “Yes”; Choose “Yes”"},
		{i18n.Verbatim("Quán «Sen»").In(i18n.EN), "Quán «Sen»"},
		// What is stored or hashed stays as it was written.
		{help.String(), "Chọn «Có» | Choose «Yes»"},
		{i18n.Pairf("%v", "%v", help).EN, "Choose «Yes»"},
	} {
		if c.got != c.want {
			t.Errorf("got %q, want %q", c.got, c.want)
		}
	}
}
