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

// For each check, the reference gives a change to a valid file. That change must trigger the check.
func TestEachMistakeShownInLanguageReferenceTriggersItsDocumentedDiagnostic(t *testing.T) {
	files := shipped(t)
	files["survey"] = []byte(surveyProcedure)
	lookup := lookupIn(files)
	permit := example(t, "The long form")
	change := regexp.MustCompile("`([^`]*)` → `([^`]*)`(?: and a new line `([^`]*)`)?")
	for _, item := range strings.Split(reference(t, "The checks"), "\n- ")[1:] {
		code, text := item[:strings.IndexAny(item, ":,")], permit
		if code == "C40" { // only a store can tell
			continue
		}
		if strings.Contains(item, ": a short file ") {
			text = example(t, "The short form")
		}
		if strings.Contains(item, "the example of a computed fee") {
			text = example(t, "Computed fields")
		}
		for _, c := range change.FindAllStringSubmatch(item, -1) {
			if c[3] != "" {
				c[2] += "\n    " + c[3]
			}
			text = strings.Replace(text, c[1], c[2], 1)
		}
		_, _, diags := Lint(code, []byte(text), lookup)
		isWarning := strings.HasPrefix(item[len(code):], ", a warning:")
		if !slices.ContainsFunc(diags, func(f Diagnostic) bool { return f.Code == code && f.Warning == isWarning }) {
			t.Errorf("%s\ngives:\n%s", item, formatDiagnostics(diags))
		}
	}
}
