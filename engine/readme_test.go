package engine_test

import (
	"os"
	"regexp"
	"strings"
	"testing"
)

var goBlock = regexp.MustCompile("(?ms)^```go\n(.*?)^```$")

func goBlocks(t *testing.T, file string) (blocks []string) {
	t.Helper()
	text, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	for _, block := range goBlock.FindAllStringSubmatch(string(text), -1) {
		blocks = append(blocks, block[1])
	}
	return blocks
}

// Every line of Go in the README and in the guide stands in an example, which is compiled and run.
func TestGuidesShowTheExamples(t *testing.T) {
	tested := map[string]bool{}
	for _, file := range []string{"example_test.go", "example_guide_test.go"} {
		text, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		for line := range strings.Lines(string(text)) {
			tested[strings.TrimSpace(line)] = true
		}
	}
	for _, file := range []string{"../README.md", "README.md"} {
		blocks := goBlocks(t, file)
		if len(blocks) == 0 {
			t.Errorf("%s shows no Go", file)
		}
		for line := range strings.Lines(strings.Join(blocks, "")) {
			if !tested[strings.TrimSpace(line)] {
				t.Errorf("%s has a line that no example has: %s", file, line)
			}
		}
	}
}
