package main

import (
	"fmt"
	"html"
	"io/fs"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"net/url"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/motcua/motcua/adapters/memory"
	"github.com/motcua/motcua/cmd/internal/cli"
	"github.com/motcua/motcua/cmd/internal/server"
	"github.com/motcua/motcua/engine"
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

// brokenLinks returns the links of a page that lead to no file, or to no heading. The page is read as if it were in file.
func brokenLinks(t *testing.T, file, page string) (broken []string) {
	prose := codeSpan.ReplaceAllString(fencedBlock.ReplaceAllString(page, ""), "")
	for _, link := range markdownLink.FindAllStringSubmatch(prose, -1) {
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

var servedLink = regexp.MustCompile(`(?:href|src)="((?:/docs|#)[^"]*)"`)

// A visitor who has not signed in reaches every page and picture from /docs, and every link between them works.
func TestTheServerShowsTheDocumentation(t *testing.T) {
	st := memory.New(memory.Config{})
	eng, err := engine.Open(t.Context(), engine.Config{Store: st})
	must(t, err)
	srv, err := server.New(t.Context(), server.Settings{}, (&app{&cli.App{}}).newBackend(eng, st), slog.New(slog.DiscardHandler))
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

// The README's procedure and output are taken from the tutorial, whose commands [TestGuides] runs.
func TestTheReadmeQuotesTheTutorial(t *testing.T) {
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
	if words := len(strings.Fields(readme)); words >= 800 {
		t.Errorf("the README has %d words; keep it under 800", words)
	}
}
