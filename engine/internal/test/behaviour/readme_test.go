package behaviour

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	. "github.com/motcua/motcua/engine/internal/test/testcity"
)

var (
	codeBlock   = regexp.MustCompile("(?ms)^```(?:go|yaml)\n(.*?)^```$")
	indentation = regexp.MustCompile(`(?m)^\t+`)
)

func readText(t *testing.T, file string) string {
	t.Helper()
	text, err := os.ReadFile(file)
	Must(t, err)
	return string(text)
}

// untestedBlocks returns the Go and YAML blocks of a guide that do not occur in any example file. Indentation is
// ignored.
func untestedBlocks(t *testing.T, guide string) (untested []string) {
	files, err := filepath.Glob("../../../examples/*/*.*")
	Must(t, err)
	files = append(files, "../../../../procedures/examples/archive-search.yaml", "../../../../adapters/postgres/example_test.go")
	files = append(files, "../../../example_test.go", "../../../example_task_test.go")
	files = append(files, "../../../applicant/example_test.go", "../../../i18n/example_test.go")
	var examples []string
	for _, file := range files {
		examples = append(examples, indentation.ReplaceAllString("\n"+readText(t, file), ""))
	}
	for _, block := range codeBlock.FindAllStringSubmatch(guide, -1) {
		code := indentation.ReplaceAllString("\n"+block[1], "")
		if !slices.ContainsFunc(examples, func(example string) bool { return strings.Contains(example, code) }) {
			untested = append(untested, block[1])
		}
	}
	return untested
}

// The code in the README and in the guide comes from examples, which are compiled and run.
func TestGuideCodeMatchesCompiledExamples(t *testing.T) {
	if !strings.Contains(readText(t, "../../../../README.md"), "```go\n"+readText(t, "../../../examples/first/main.go")+"```") {
		t.Error("the README does not show the first program whole")
	}
	guide := readText(t, "../../../../cmd/motcua/docs/go.md") + readText(t, "../../../../cmd/motcua/docs/reference/library.md")
	guide += readText(t, "../../../../cmd/motcua/docs/payment.md") + readText(t, "../../../../cmd/motcua/docs/workers.md")
	for _, block := range untestedBlocks(t, guide) {
		t.Errorf("no example has this block of the guide:\n%s", block)
	}
	if len(untestedBlocks(t, strings.Replace(guide, "eng.Work(", "eng.Task(", 1))) == 0 {
		t.Error("a guide that lies is not caught")
	}
}
