package source

import (
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/motcua/motcua/engine/domain/procedure"
)

const referencePath = "../../../procedures/LANGUAGE.md"

// reference returns the part of the guide under a heading, up to the next heading of any level.
func reference(t *testing.T, heading string) string {
	t.Helper()
	_, rest, found := strings.Cut(string(readFile(t, referencePath)), "# "+heading+"\n")
	if !found {
		t.Fatalf("the guide has no heading %q", heading)
	}
	part, _, _ := strings.Cut(rest, "\n#")
	return part
}

// example returns the file that stands under a heading.
func example(t *testing.T, heading string) string {
	_, rest, _ := strings.Cut(reference(t, heading), "```yaml\n")
	file, _, _ := strings.Cut(rest, "```")
	return file
}

func TestLanguageReferenceListsExactlyTheKeysThatParserAccepts(t *testing.T) {
	header := headerKeys(&procedure.Definition{})
	for heading, m := range map[string]mapping{
		"At the top of any file": header, "At the top of a long file": sections[0].mapping[len(header):],
		"At the top of a short file": shortSections[0].mapping[len(header):], "In a step": shortSections[1].mapping,
		"In legal": sections[1].mapping, "In a document": sections[2].mapping, "In a field": sections[3].mapping,
		"In a timer": sections[4].mapping, "In a state": sections[5].mapping, "In a transition": sections[7].mapping,
		"In a branch": sections[8].mapping, "In a child": sections[9].mapping, "In loop_policy": sections[10].mapping,
		"In a step at another office": sections[11].mapping,
	} {
		var got []string
		for _, item := range regexp.MustCompile("(?m)^- `(.*?)`:").FindAllStringSubmatch(reference(t, heading), -1) {
			got = append(got, strings.Split(item[1], "`, `")...)
		}
		slices.Sort(got)
		if want := slices.Sorted(slices.Values(m.keys())); !slices.Equal(got, want) {
			t.Errorf("%s: the guide has %v, the parser %v", heading, got, want)
		}
	}
}

// For each check, testdata/mistakes.txt gives a change to an example of the reference. It must trigger the check.
func TestEachMistakeInAnExampleOfLanguageReferenceTriggersItsDiagnostic(t *testing.T) {
	files := shipped(t)
	files["survey"] = []byte(surveyProcedure)
	lookup := lookupIn(files)
	headings := map[string]string{"long": "The long form", "short": "The short form", "fee": "Computed fields"}
	change := regexp.MustCompile("`([^`]*)` → `([^`]*)`(?: and a new line `([^`]*)`)?")
	for line := range strings.Lines(string(readFile(t, "testdata/mistakes.txt"))) {
		if strings.HasPrefix(line, "#") {
			continue
		}
		words := strings.Fields(line)
		code, isWarning, text := words[0], words[1] == "warning", example(t, headings[words[2]])
		for _, c := range change.FindAllStringSubmatch(line, -1) {
			if c[3] != "" {
				c[2] += "\n    " + c[3]
			}
			text = strings.Replace(text, c[1], c[2], 1)
		}
		_, _, diags := Lint(code, []byte(text), lookup)
		if !slices.ContainsFunc(diags, func(f Diagnostic) bool { return f.Code == code && f.Warning == isWarning }) {
			t.Errorf("%sgives:\n%s", line, formatDiagnostics(diags))
		}
	}
}
