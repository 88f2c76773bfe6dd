package cli

import (
	"strings"
	"testing"
)

func TestTextFileIsUTF8OrUTF16WithMarkAndIsNeverCutShort(t *testing.T) {
	for content, want := range map[string]string{
		"Xã":                         "Xã",
		"\ufeffXã":                   "Xã",
		"\xff\xfeX\x00\xe3\x00":      "Xã",
		"\xfe\xff\x00X\x00\xe3":      "Xã",
		"a\nX\xe3\n":                 "a.yaml: line 2: the text is not in UTF-8",
		"\ufeffX\xe3\n":              "a.yaml: line 1: the text is not in UTF-8",
		strings.Repeat("a", 1<<20+1): `file "a.yaml" is larger than 1 MB`,
	} {
		text, err := ReadText("a.yaml", strings.NewReader(content), 1<<20)
		got := string(text)
		if err != nil {
			got = err.Error()
		}
		if !strings.HasPrefix(got, want) {
			t.Errorf("%.20q: got %.80q, want %q", content, got, want)
		}
	}
}
