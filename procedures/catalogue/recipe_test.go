package catalogue_test

import (
	"os"
	"regexp"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/motcua/motcua/engine/enginetest"
	shipped "github.com/motcua/motcua/procedures"
)

// The scenario runs two whole examples of the reference, and a procedure that is made of its one-line recipes.
func TestRecipesOfLanguageReferenceHoldIfOfficeIsSlow(t *testing.T) {
	read := func(name string) string {
		text, err := os.ReadFile("../" + name)
		if err != nil {
			t.Fatal(err)
		}
		return string(text)
	}
	reference := read("LANGUAGE.md")
	complaint, want := read("testdata/recipes/complaint.yaml"), read("testdata/recipes/transcript.txt")

	for _, recipe := range regexp.MustCompile(`(?:computed|when): "(.*?)"`).FindAllStringSubmatch(complaint, -1) {
		if !strings.Contains(reference, "`"+recipe[1]+"`") {
			t.Errorf("the reference no longer has the recipe %s", recipe[1])
		}
	}

	dir := t.TempDir()
	writeFile(t, dir, "complaint.yaml", []byte(complaint))
	writeFile(t, dir, "scenario.txt", []byte(want))
	for _, name := range []string{"extension", "late-birth"} {
		example := regexp.MustCompile("language: 1\nprocedure: " + name + "\n[^`]*").FindString(reference)
		writeFile(t, dir, name+".yaml", []byte(example))
	}

	got, err := enginetest.Run(t.Context(), dir, enginetest.Config{Calendars: shipped.Calendar})
	if err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff(want, string(got)); diff != "" {
		t.Errorf("the scenario differs (-want +got):\n%s", diff)
	}
}
