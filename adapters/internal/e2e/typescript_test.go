package e2e

import (
	"context"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/motcua/motcua/adapters/internal/browsertest"
	"github.com/motcua/motcua/adapters/postgres/pgtest"
)

// fencedBlock matches a block of a guide, with its language.
var fencedBlock = regexp.MustCompile("(?ms)^```(\\w*)\n(.*?)^```$")

// A step is a block of commands, with the lines that it must print. … stands for any text.
type step struct {
	commands string
	prints   []string
}

// endOfStep separates the output of one step from that of the next.
const endOfStep = "\n-- end of step --\n"

// plantedTypeErrors is TypeScript code with deliberate type errors. Type checking fails unless the generated types
// reject each of them.
const plantedTypeErrors = `
export function planted(c: components["schemas"]["CaseDetail"]) {
  // @ts-expect-error: no such outcome
  c.outcome === "granted";
  // @ts-expect-error: an ended case has no assignee
  c.assignee.unit;
  // @ts-expect-error: no such key, although a response may gain keys
  c.due;
  // @ts-expect-error: a value need not be a string
  c.values.site.trim();
  // @ts-expect-error: a filter cannot be false
  connect("").GET("/cases", { params: { query: { open: false } } });
  // @ts-expect-error: the event is missing
  connect("").POST("/cases/{case}/commands", { params: asRead(c), body: {} });
}

export function plantedInPortal(c: components["schemas"]["ApplicantCase"]) {
  // @ts-expect-error: no such status
  c.status === "approved";
  // @ts-expect-error: no such kind of paper
  c.papers?.[0].kind === "invoice";
  // @ts-expect-error: not every ask has an amount
  c.asks[0].amount.toFixed();
  // @ts-expect-error: the district is missing
  connect("").POST("/applicant/cases", { body: { procedure: "planning" } });
}
`

// The test follows the TypeScript section of the HTTP guide. It generates a client from the server's OpenAPI
// description and type-checks the code. A page from another origin then makes a transition in a browser.
func TestTypeScriptGuideWorksAsWritten(t *testing.T) {
	browsertest.Chromium(t)
	var modules string
	for _, name := range []string{"@types/node", "openapi-fetch", "openapi-typescript", "typescript", "esbuild"} {
		modules = filepath.Dir(filepath.Dir(browsertest.FromNPM(t, name, "package.json")))
	}
	t.Parallel()
	readme, err := os.ReadFile(filepath.Join(repository, "cmd/motcua/docs/http.md"))
	must(t, err)
	procedure, err := os.ReadFile(filepath.Join(repository, "engine/examples/planning/planning.yaml"))
	must(t, err)
	_, guide, _ := strings.Cut(string(readme), "\n## Use it from TypeScript\n")
	guide, _, _ = strings.Cut(guide, "\n## ")

	// The guide's last command waits, with the server still running, until the browser is done.
	folder, token, browsed := t.TempDir(), make(chan string, 1), make(chan struct{})
	site := http.NewServeMux()
	site.Handle("/", http.FileServer(http.Dir(folder)))
	site.HandleFunc("/browse", func(_ http.ResponseWriter, r *http.Request) { token <- r.FormValue("token"); <-browsed })
	origin := httptest.NewServer(site)
	defer origin.Close()

	sample, err := filepath.Glob(filepath.Join(repository, "adapters/httpapi/testdata/typescript/*"))
	must(t, err)
	files := "cd " + folder + "\ncat > planning.yaml <<'END'\n" + string(procedure) + "END\n"
	for _, file := range sample {
		text, err := os.ReadFile(file)
		must(t, err)
		files += "cat > " + filepath.Base(file) + " <<'END'\n" + string(text) + "END\n"
	}
	files += "cat >> api.ts <<'END'\n" + plantedTypeErrors + "END\n"
	const installed = `npm() { ln -s "$modules" node_modules; }; npx() { "$@"; }` // the packages are here already
	steps := stepsOf(strings.ReplaceAll(guide, "http://localhost:3000", origin.URL))
	steps = append(steps, step{
		commands: "curl -sS " + origin.URL + "/browse -d token=$alice\nmotcua case show PP-1234567\n",
		prints:   []string{"via the service portal; …BT123456", "Alice Archer: Validate…via a program"},
	})
	script := "modules=" + modules + "\n" + installed + "\n" + files
	for _, s := range steps {
		script += s.commands + "printf '" + endOfStep + "'\n"
	}
	shell := guideShell(t, script)

	var following sync.WaitGroup
	defer following.Wait()
	defer close(browsed)
	following.Go(func() {
		defer close(token)
		out, err := shell.CombinedOutput()
		if err != nil {
			t.Errorf("the guide's commands failed: %v\n%s", err, out)
			return
		}
		printed := strings.Split(string(out), endOfStep)
		for i, s := range steps {
			for _, line := range s.prints {
				if !shows(printed[i], line) {
					t.Errorf("%q is missing after\n%s\nwhich printed\n%s", line, s.commands, printed[i])
				}
			}
		}
	})
	alice, isReady := <-token
	if !isReady {
		return
	}
	b := browsertest.Start(t)
	await := func(selector string) {
		t.Helper()
		b.Eval(`new Promise((done, fail) => {
			onunhandledrejection = (event) => fail(event.reason)
			setInterval(() => document.querySelector("` + selector + `") && done(), 10)
		})`)
	}
	b.Open(origin.URL)
	b.Type("Token", alice)
	b.Click("Show my cases")
	await("li")
	b.Expect("PP-1234567: Rear extension, 1 High Street, for Pat Perks. Loops: 0. Next deadline: ")
	b.Expect("17:00:00") // closing time, whatever the date
	b.Click("Open")
	await("button[name=validate]")
	b.Click("Validate")
	await("output:not(:empty)")
	b.Expect("PP-1234567 is now with Development management")

	// Under another host name the same page has another origin, which the server does not allow.
	b.Open(strings.Replace(origin.URL, "127.0.0.1", "localhost", 1))
	b.Eval(`void (window.failure = new Promise((done) => onunhandledrejection = (event) => done(event.reason)))`)
	b.Type("Token", alice)
	b.Click("Show my cases")
	if failure := b.Eval("failure"); !strings.Contains(failure, "Failed to fetch") {
		t.Errorf("a page of another origin gets: %s", failure)
	}
}

// stepsOf returns the shell blocks of a guide. If a "text" block follows a shell block, it is the expected output.
func stepsOf(guide string) (steps []step) {
	followsCommands := false
	for _, block := range fencedBlock.FindAllStringSubmatch(guide, -1) {
		language, text := block[1], block[2]
		isCommands := language == "sh" || language == "bash"
		switch {
		case isCommands:
			steps = append(steps, step{commands: text})
		case language == "text" && followsCommands:
			steps[len(steps)-1].prints = strings.Split(strings.TrimSpace(text), "\n")
		}
		followsCommands = isCommands
	}
	return steps
}

// guideShell returns a shell that runs a script with the program on its PATH and a free port in place of the guide's.
// It stops at the first failure, and then ends the servers that the script has started.
func guideShell(t *testing.T, script string) *exec.Cmd {
	port, err := pgtest.FreePort()
	must(t, err)
	address := fmt.Sprintf("127.0.0.1:%d", port)
	script = "set -e\ntrap 'kill $(jobs -p) 2>/dev/null || true; wait' EXIT\n" + strings.ReplaceAll(script, "localhost:8080", address)
	path := filepath.Dir(program(t)) + string(filepath.ListSeparator) + os.Getenv("PATH")

	ctx, cancel := context.WithTimeout(t.Context(), 3*time.Minute)
	t.Cleanup(cancel)
	shell := exec.CommandContext(ctx, "bash", "-c", script)
	shell.WaitDelay = time.Second // what it started may outlive it
	shell.Env = append(os.Environ(), "PATH="+path, "MOTCUA_LANG=vi", "MOTCUA_DB=motcua.db", "MOTCUA_LISTEN="+address)
	shell.Env = append(shell.Env, envClockShift+"="+clockShift.String())
	return shell
}

// shows reports whether output contains a line from a guide. Runs of spaces match each other, and … matches any text.
func shows(output, line string) bool {
	pattern := regexp.QuoteMeta(strings.Join(strings.Fields(line), " "))
	return regexp.MustCompile(strings.NewReplacer(" ", " +", "…", ".*").Replace(pattern)).MatchString(output)
}
