package i18n_test

import (
	"testing"

	"golang.org/x/text/unicode/norm"

	"github.com/motcua/motcua/engine/i18n"
)

func TestFoldIgnoresCaseAndDiacritics(t *testing.T) {
	for s, want := range map[string]string{
		"Một cửa": "motcua", "mot-cua": "motcua", "MỘT CỬA": "motcua", norm.NFD.String("Một cửa"): "motcua",
		"Đặng Thị Đào": "dangthidao", "Tổ 3": "to3", " – ": "",
	} {
		if got := i18n.Fold(s); got != want {
			t.Errorf("Fold(%q) = %q, want %q", s, got, want)
		}
	}
}

func TestNormaliseComposesLettersAndFixesLineEndsAndBOM(t *testing.T) {
	if got := i18n.Normalise("\ufeff" + norm.NFD.String("Một cửa") + "\r\nMột\rcửa\n"); got != "Một cửa\nMột\ncửa\n" {
		t.Errorf("Normalise = %+q; want composed letters, LF line ends and no byte order mark", got)
	}
}

func TestIsNearAcceptsSmallEditDistance(t *testing.T) {
	for _, c := range []struct {
		a, b     string
		distance int
		near     bool
	}{
		{"desk", "desk", 0, true}, {"dsk", "desk", 1, true}, {"dsek", "desk", 1, true}, {"ab", "cd", 2, false}, {"", "desk", 4, false},
	} {
		if got := i18n.Distance(c.a, c.b); got != c.distance || i18n.IsNear(c.a, c.b) != c.near {
			t.Errorf("%q and %q: %d, near %v", c.a, c.b, got, i18n.IsNear(c.a, c.b))
		}
	}
}

func TestPlainAndFoldReplaceLookAlikeCharacters(t *testing.T) {
	const name = "Lê Đình Hoa"
	for _, s := range []string{
		"Lê \u00d0ình Hoa", "Lê \u0189ình Hoa", "Lê Đình \u041d\u043e\u0430", "Lê Đình H\u03bfa", "L\u0435\u0302 Đình Hoa", "Lê\u00a0Đình Ｈｏａ",
		"\ufeffLê Đì\u00adnh Ho\u200ba", "Lê Đình Hoa\u3164", "Le\u200d\u0302 Đi\u0340nh Hoa\ufe0f",
	} {
		if i18n.Plain(s) != name || i18n.Fold(s) != i18n.Fold(name) {
			t.Errorf("%+q: Plain gives %+q and Fold %+q", s, i18n.Plain(s), i18n.Fold(s))
		}
	}
	if s := "Иван Петров, 45 m²"; i18n.Plain(s) != s || i18n.Fold("ИВАН") != i18n.Fold("иван") {
		t.Errorf("a Russian name becomes %q", i18n.Plain(s))
	}
}
