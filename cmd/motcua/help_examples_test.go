package main

import (
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/motcua/motcua/engine/enginetest/testenv"
)

// exampleScripts returns the shell scripts that run the examples of the help, each after the steps that it presumes.
func exampleScripts(t *testing.T) []string {
	files, err := filepath.Glob("testdata/examples/*.sh")
	must(t, err)
	return files
}

// examplePrelude comes before each script. It takes the absolute path of the repository.
const examplePrelude = `
testdata='%[1]s/cmd/motcua/testdata/examples'
shipped='%[1]s/procedures/catalogue'
annex='%[1]s/adapters/annex/testdata/annex.docx'
set -E -o pipefail
trap 'echo "failed: $BASH_COMMAND"' ERR

# The script works in one folder. "save NAME" keeps a copy of it, and "restore NAME" returns to that copy.
mkdir work
cd work
save() { cp -R . "../$1"; }
restore() { cd .. && rm -r work && cp -R "$1" work && cd work; }
`

// Every command of the scripts ends with status 0. What the commands print is left to the other tests.
func TestHelpExamplesRunSuccessfully(t *testing.T) {
	for _, tool := range []string{"bash", "curl", "jq"} {
		testenv.Program(t, tool)
	}
	t.Parallel()

	top, err := filepath.Abs(repository)
	must(t, err)
	for _, file := range exampleScripts(t) {
		t.Run(filepath.Base(file), func(t *testing.T) {
			script := fmt.Sprintf(examplePrelude, top) + readGuide(t, file)
			t.Parallel()

			for _, diag := range followGuide(t, "```sh\n"+script+"```\n") {
				t.Error(diag)
			}
		})
	}
}

// standIns replaces the invented values in the examples, such as IDs, with what the scripts use instead.
var standIns = strings.NewReplacer(
	"0123456789ab", "$webhook",
	"3f1a9c0be27d", "$digest",
	"/etc/motcua.yaml", "motcua.yaml",
	"https://motcua.example.vn", "http://localhost:8080",
	"postgres://motcua@localhost/city", guideDatabase,
	"postgres://motcua@localhost/motcua", guideDatabase,
)

// exampleOfLetsEncrypt needs a public host name, so it is only parsed. The server's tests get certificates from Pebble.
const exampleOfLetsEncrypt = "motcua serve --public-url https://motcua.ward.example --acme letsencrypt"

func TestEveryHelpExampleIsInTestScript(t *testing.T) {
	var commands []string
	for _, file := range exampleScripts(t) {
		for line := range strings.Lines(readGuide(t, file)) {
			commands = append(commands, strings.TrimSuffix(strings.TrimSpace(line), " &"))
		}
	}

	for _, verb := range allVerbs() {
		c, _, err := newRoot().Find(verb)
		must(t, err)
		for line := range strings.Lines(c.Example) {
			example := strings.TrimSpace(line)
			if example != exampleOfLetsEncrypt && !slices.Contains(commands, standIns.Replace(example)) {
				t.Errorf("no script in testdata/examples runs %s", example)
			}
		}
	}
}
