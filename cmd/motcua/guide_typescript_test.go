package main

import (
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"sync"
	"testing"

	"github.com/motcua/motcua/adapters/webui/browsertest"
)

// namedFile matches a block of a guide whose first line is a comment with the name of its file.
var namedFile = regexp.MustCompile("(?ms)^```\\w+\n((?:#|//|<!--) (\\w+\\.\\w+)(?: -->)?\n.*?)^```$")

// plantedTypeErrors fail the check of types unless it rejects each of them.
const plantedTypeErrors = `
export function planted(c: components["schemas"]["CaseDetail"]) {
  // @ts-expect-error: no such outcome
  c.outcome === "granted";
  // @ts-expect-error: an ended case has no holder
  c.holder.unit;
  // @ts-expect-error: the event is missing
  connect("").POST("/cases/{case}/commands", { params: asRead(c), body: {} });
}
`

// The TypeScript section of the HTTP guide is followed as it stands: a client is generated from the
// server's description, its code is type-checked, and a page of another origin moves a case in a browser.
func TestGuideForTypeScript(t *testing.T) {
	browsertest.Chromium(t)
	var modules string
	for _, name := range []string{"@types/node", "openapi-fetch", "openapi-typescript", "typescript", "esbuild"} {
		modules = filepath.Dir(filepath.Dir(browsertest.FromNPM(t, name, "package.json")))
	}
	t.Parallel()
	readme, err := os.ReadFile("docs/http.md")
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

	files := "cd " + folder + "\ncat > planning.yaml <<'END'\n" + string(procedure) + "END\n"
	for _, file := range namedFile.FindAllStringSubmatch(guide, -1) {
		files += "cat > " + file[2] + " <<'END'\n" + file[1] + "END\n"
	}
	files += "cat >> api.ts <<'END'\n" + plantedTypeErrors + "END\n"
	const installed = `npm() { ln -s "$modules" node_modules; }; npx() { "$@"; }` // the packages are here already
	guide = "```sh\nmodules=" + modules + "\n" + installed + "\n" + files + "```\n" +
		strings.NewReplacer("```bash", "```sh", "http://localhost:3000", origin.URL).Replace(guide) +
		"```sh\ncurl -sS " + origin.URL + "/browse -d token=$alice\nmotcua case show PP-1234567\n```\n" +
		"```text\nvia the service portal; …BT123456\nAlice Archer: Validate…via a program\n```\n"

	var following sync.WaitGroup
	defer following.Wait()
	defer close(browsed)
	following.Go(func() {
		defer close(token)
		for _, fault := range followGuide(t, guide) {
			t.Error(fault)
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
	b.Expect("PP-1234567: Rear extension")
	b.Click("Validate")
	await("output:not(:empty)")
	b.Expect("PP-1234567 is now with Development management")

	// The same page under another name is another origin, which the server was not told of.
	b.Open(strings.Replace(origin.URL, "127.0.0.1", "localhost", 1))
	b.Eval(`void (window.failure = new Promise((done) => onunhandledrejection = (event) => done(event.reason)))`)
	b.Type("Token", alice)
	b.Click("Show my cases")
	if failure := b.Eval("failure"); !strings.Contains(failure, "Failed to fetch") {
		t.Errorf("a page of another origin gets: %s", failure)
	}
}
