package organisation

import "testing"

func TestFoldWordsIgnoresAccentsCaseAndPunctuation(t *testing.T) {
	for _, text := range []string{
		"Lê Trung Kiên", "LE  TRUNG\nKIEN", "(le-trung_kien)", "Le\u0302 Trung Kie\u0302n", "Lê Tr\u200bung\u00a0Kiên.",
	} {
		if got, want := foldWords(text), " le trung kien "; got != want {
			t.Errorf("foldWords(%q) = %q, want %q", text, got, want)
		}
	}
}
