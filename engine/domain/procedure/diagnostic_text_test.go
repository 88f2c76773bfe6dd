package procedure

import (
	"fmt"
	"strings"
	"testing"
)

func TestDiagnosticTextFormatsArgumentsInBothLanguages(t *testing.T) {
	f := Diagnostic{Code: "C28", Path: "states.sign.transitions.send_back", Args: []string{"draft → sign → draft"}}
	english := "a case could go round the loop “draft → sign → draft” unchecked, because the loop has no sends_back, at_most or waiting state; mark the transition that goes back with sends_back, or limit it with at_most"
	if got, want := f.Text().EN, english; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
	vietnamese := "vòng “draft → sign → draft” không có bước nào là sends_back, at_most hay chờ; đánh dấu bước trả lại, hoặc giới hạn bằng at_most"
	if got, want := f.Text().VI, vietnamese; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
	f = Diagnostic{Code: "C04", Path: "x", Args: []string{"a | b", "số | a number"}, Hint: t2("quote it")}
	if got := f.Text().EN; got != "“a | b” is missing or not a valid value here; expected a number (quote it)" {
		t.Errorf("English text of C04 = %q; want “a | b” kept whole, then \"expected a number (quote it)\"", got)
	}
	f = Diagnostic{Code: "C35", Args: []string{"legal"}}
	if got := f.Text().VI; !strings.Contains(got, "“legal”") || !strings.Contains(got, "100000") {
		t.Errorf("Vietnamese text of C35 = %q; want it to contain “legal” and 100000", got)
	}
}

// Every code has both languages, and takes the same arguments in both.
func TestEveryDiagnosticCodeHasTextInBothLanguages(t *testing.T) {
	for n := range 45 {
		if _, there := messages[fmt.Sprintf("C%02d", n)]; !there && n != 39 { // no check has that number
			t.Errorf("C%02d says nothing", n)
		}
	}
	for code, m := range messages {
		if m.VI == "" || m.EN == "" || !strings.HasPrefix(code, "C38 ") && (!strings.Contains(m.EN, "; ") || !strings.Contains(m.VI, "; ")) {
			t.Errorf("%s: what is wrong; what to do: %v", code, m)
		}
		for i := range 5 {
			mark := fmt.Sprintf("{%d}", i)
			if strings.Contains(m.VI, mark) != strings.Contains(m.EN, mark) {
				t.Errorf("%s: %s is in one language only", code, mark)
			}
		}
	}
}

// Users have only the program and their file, so no message may refer to a design page.
func TestNoDiagnosticRefersToDesignPage(t *testing.T) {
	for code, m := range messages {
		for _, text := range []string{m.VI, m.EN} {
			if strings.Contains(text, "see section") || strings.Contains(text, "xem mục") || strings.Contains(text, ".md") {
				t.Errorf("message of %s = %q; want no reference to a section or page", code, text)
			}
		}
	}
}
