package main

import (
	"bufio"
	"context"
	"fmt"
	"html"
	"io"
	"io/fs"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/motcua/motcua/adapters/memory"
	"github.com/motcua/motcua/cmd/internal/cli"
	"github.com/motcua/motcua/cmd/internal/server"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/enginetest/testenv"
)

var (
	markdownLink    = regexp.MustCompile(`\]\(([^)#:\s]*)(?:#([^)\s]*))?\)`)
	markdownHeading = regexp.MustCompile(`(?m)^#+ (.*)$`)
	codeSpan        = regexp.MustCompile("`[^`\n]*`")
	notInAnchor     = regexp.MustCompile(`[^\pL\pN_ -]`)
)

// anchors returns the anchors that GitHub gives to the headings of a page.
func anchors(page string) (all []string) {
	seen := map[string]int{}
	for _, heading := range markdownHeading.FindAllStringSubmatch(fencedBlock.ReplaceAllString(page, ""), -1) {
		anchor := strings.ReplaceAll(notInAnchor.ReplaceAllString(strings.ToLower(heading[1]), ""), " ", "-")
		if seen[anchor]++; seen[anchor] > 1 {
			anchor = fmt.Sprint(anchor, "-", seen[anchor]-1)
		}
		all = append(all, anchor)
	}
	return all
}

// prose returns a page without its code, in which brackets make no link.
func prose(page string) string {
	return codeSpan.ReplaceAllString(fencedBlock.ReplaceAllString(page, ""), "")
}

// brokenLinks returns the links of a page that lead to no file, or to no heading. The page is read as if it were in file.
func brokenLinks(t *testing.T, file, page string) (broken []string) {
	for _, link := range markdownLink.FindAllStringSubmatch(prose(page), -1) {
		target, anchor := file, link[2]
		if link[1] != "" {
			target = filepath.Join(filepath.Dir(file), link[1])
		}
		if _, err := os.Stat(target); err != nil || anchor != "" && !slices.Contains(anchors(readGuide(t, target)), anchor) {
			broken = append(broken, link[0][1:])
		}
	}
	return broken
}

func TestGuidesLinkToWhatExists(t *testing.T) {
	for _, file := range guides(t) {
		for _, link := range brokenLinks(t, file, readGuide(t, file)) {
			t.Errorf("%s: the link %s is broken", file, link)
		}
	}
	const planted = "[a](nothing.md) [b](#nothing) [c](concepts.md#nothing) [d](concepts.md#findings)"
	if broken := brokenLinks(t, "docs/README.md", planted); len(broken) != 3 {
		t.Errorf("got the broken links %v, want all but the last of %s", broken, planted)
	}
}

func TestTheIndexLinksToEveryGuide(t *testing.T) {
	const folder = repository + "/cmd/motcua/docs"
	index := filepath.Join(folder, "README.md")
	found := []string{index, filepath.Join(repository, "README.md")} // a reader starts at one of these
	for _, link := range markdownLink.FindAllStringSubmatch(prose(readGuide(t, index)), -1) {
		found = append(found, filepath.Join(folder, link[1]))
	}

	for _, file := range guides(t) {
		describesFixtures := strings.Contains(file, "/testdata/")
		if !describesFixtures && !slices.Contains(found, file) {
			t.Errorf("docs/README.md does not link to %s", file)
		}
	}
}

var servedLink = regexp.MustCompile(`(?:href|src)="((?:/docs|#)[^"]*)"`)

// A visitor who has not signed in reaches every page and picture from /docs, and every link between them works.
func TestTheServerShowsTheDocumentation(t *testing.T) {
	st := memory.New(memory.Config{})
	eng, err := engine.Open(t.Context(), engine.Config{Store: st, Builtins: engine.AllBuiltins()})
	must(t, err)
	srv, err := server.New(t.Context(), server.Settings{}, (&app{&cli.App{Now: shiftedNow}}).newBackend(eng, st), slog.New(slog.DiscardHandler))
	must(t, err)
	get := func(path string) *httptest.ResponseRecorder {
		w := httptest.NewRecorder()
		srv.Handler.ServeHTTP(w, httptest.NewRequest(http.MethodGet, "http://localhost"+path, nil))
		return w
	}

	bodies := map[string]string{}
	var visit func(from string, address *url.URL)
	visit = func(from string, address *url.URL) {
		if _, seen := bodies[address.Path]; !seen {
			response := get(address.Path)
			if response.Code != http.StatusOK {
				t.Errorf("%s links to %s: status %d", from, address, response.Code)
			}
			bodies[address.Path] = response.Body.String()
			for _, link := range servedLink.FindAllStringSubmatch(bodies[address.Path], -1) {
				next, err := address.Parse(html.UnescapeString(link[1]))
				must(t, err)
				visit(address.Path, next)
			}
		}
		if address.Fragment != "" && !strings.Contains(bodies[address.Path], ` id="`+address.Fragment+`"`) {
			t.Errorf("%s links to %s: there is no such heading", from, address)
		}
	}
	visit("the visitor", &url.URL{Path: "/docs"})

	must(t, fs.WalkDir(documentation(), ".", func(name string, d fs.DirEntry, err error) error {
		if _, seen := bodies["/docs/"+name]; err == nil && !d.IsDir() && name != "README.md" && !seen {
			t.Errorf("no link leads to %s; add it to docs/README.md", name)
		}
		return err
	}))
	if !strings.Contains(bodies["/docs/language.md"], `<code class="language-yaml">`) {
		t.Error("the reference of the language is not shown")
	}
	for _, path := range []string{"/docs/nothing.md", "/docs/reference", "/docs/%2e%2e/main.go"} {
		if status := get(path).Code; status != http.StatusNotFound {
			t.Errorf("%s: status %d, want 404", path, status)
		}
	}
}

// The README's procedure and output are taken from the tutorial, whose commands [TestGuideCommandsPrintDocumentedOutput] runs.
func TestEveryLineOfReadmeYAMLAndConsoleBlocksAppearsInTutorial(t *testing.T) {
	readme, tutorial := readGuide(t, filepath.Join(repository, "README.md")), readGuide(t, "docs/tutorial.md")
	for _, block := range fencedBlock.FindAllStringSubmatch(readme, -1) {
		if block[1] != "yaml" && block[1] != "console" {
			continue
		}
		for line := range strings.Lines(block[2]) {
			if !strings.Contains(tutorial, strings.TrimPrefix(line, "$ ")) {
				t.Errorf("the tutorial lacks this line of the README: %s", line)
			}
		}
	}
}

// The README's first command is run as it is written, but on a free port. Its second command runs this test.
func TestFirstCommandInReadmeStartsDemoServer(t *testing.T) {
	demo, tests, _ := strings.Cut(tryItSection.commands(t, 1)[0], "\n")
	if command, _, _ := strings.Cut(tests, "#"); strings.TrimSpace(command) != "./test.sh" {
		t.Errorf("no test runs this command of the README: %s", tests)
	}
	testenv.NeedFull(t)
	t.Parallel()

	ctx, cancel := context.WithTimeout(t.Context(), 20*time.Minute) // the command may have to compile everything
	defer cancel()
	shell := exec.CommandContext(ctx, "bash", "-c", demo)
	shell.Dir = repository
	shell.Env = append(os.Environ(), "MOTCUA_LISTEN=127.0.0.1:0")
	shell.Stderr = t.Output()
	// go run passes no signal on to the program, so the whole group is killed.
	shell.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	shell.Cancel = func() error { return syscall.Kill(-shell.Process.Pid, syscall.SIGKILL) }
	out, err := shell.StdoutPipe()
	must(t, err)
	must(t, shell.Start())
	t.Cleanup(func() { _ = shell.Wait() }) // it is killed

	announcement, err := bufio.NewReader(out).ReadString('\n')
	if ctx.Err() != nil {
		t.Fatal("timed out waiting for the demo to print its address")
	}
	must(t, err)
	response, err := http.Get(regexp.MustCompile(`http://\S+`).FindString(announcement))
	must(t, err)
	defer response.Body.Close()

	page, err := io.ReadAll(response.Body)
	must(t, err)
	if !strings.Contains(string(page), "Trần Thị Mai") {
		t.Errorf("the first screen does not show the README's case:\n%s", page)
	}
}
