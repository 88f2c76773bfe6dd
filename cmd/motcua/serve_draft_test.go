package main

import (
	"context"
	"encoding/json"
	"io"
	"net/http"
	"net/http/cookiejar"
	"net/url"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/motcua/motcua/cmd/internal/cli"
	"github.com/motcua/motcua/engine/enginetest/testenv"
	"github.com/motcua/motcua/engine/i18n"
)

const readmePermit = repository + "/procedures/examples/permit/permit.yaml"

// visitServer runs `motcua serve` in this process, as if no locale were set. If the server starts, visitServer calls
// visit with its URL, and stops it. It returns the exit status and standard error.
func visitServer(t *testing.T, visit func(site string), args ...string) (status int, errs string) {
	t.Helper()
	announcement, out := io.Pipe()
	var stderr strings.Builder
	app := &cli.App{Now: shiftedNow, Out: out, Err: &stderr, Lang: i18n.EN, ServerLang: i18n.VI, Getenv: func(string) string { return "" }}
	root := program.Command(app)
	root.SetArgs(append([]string{"serve", "--json", "--listen", "127.0.0.1:0"}, args...))

	ctx, stop := context.WithCancel(t.Context())
	defer stop()
	ended := make(chan error, 1)
	go func() {
		defer out.Close()
		ended <- root.ExecuteContext(ctx)
	}()

	var started struct{ URL string }
	if json.NewDecoder(announcement).Decode(&started) == nil {
		visit(strings.TrimSuffix(started.URL, "/"))
	}
	stop()
	status = app.PrintError(testenv.Receive(t, "the server to stop", ended))
	return status, stderr.String()
}

// fetchPage gets a page, or posts form to it if form is not nil. It keeps cookies across redirects.
func fetchPage(t *testing.T, address string, form url.Values) string {
	t.Helper()
	jar, err := cookiejar.New(nil)
	must(t, err)
	client := &http.Client{Jar: jar}

	var response *http.Response
	if form == nil {
		response, err = client.Get(address)
	} else {
		response, err = client.PostForm(address, form)
	}
	must(t, err)
	defer response.Body.Close()

	page, err := io.ReadAll(response.Body)
	must(t, err)
	if response.StatusCode != http.StatusOK {
		t.Errorf("%s: %s\n%s", response.Request.URL, response.Status, page)
	}
	return string(page)
}

var openingButton = regexp.MustCompile(`name="as" value="(.*)">\s*.*name="next" value="(/reception.*)">`)

// openFirstForm follows "Open a case" from the first page of a demo.
func openFirstForm(t *testing.T, site string) {
	t.Helper()
	button := openingButton.FindStringSubmatch(fetchPage(t, site, nil))
	if button == nil {
		t.Fatal("the first page does not offer to open a case")
	}
	page := fetchPage(t, site+"/sign-in", url.Values{"district": {"sample"}, "as": {button[1]}, "next": {button[2]}})
	if !strings.Contains(page, `action="/reception`) || !strings.Contains(page, "1 week") {
		t.Errorf("want the opening form, below an English bar for the clock:\n%s", page)
	}
}

func TestEveryShippedProcedureRunsAsDemoOrSaysWhyNot(t *testing.T) {
	testenv.NeedFull(t)
	t.Setenv(envClockShift, shiftToFixedTime())
	top, err := filepath.Abs(repository)
	must(t, err)
	t.Chdir(t.TempDir())

	onlyChildren := map[string]bool{"record-answer.yaml": true, "task-opinion.yaml": true}
	for _, folder := range []string{"catalogue", "examples"} {
		for _, file := range yamlFiles(filepath.Join(top, "procedures", folder)) {
			name := filepath.Base(file)
			t.Run(name, func(t *testing.T) {
				status, errs := visitServer(t, func(site string) { openFirstForm(t, site) }, "--demo", file)
				isRefused := status == cli.StatusBadInput && strings.Contains(errs, "cannot run alone")
				if isRefused != onlyChildren[name] || (status != 0 && !isRefused) {
					t.Errorf("exit %d: %s", status, errs)
				}
				if strings.Contains(errs, "needs a program") != (name == "archive-search.yaml") {
					t.Errorf("only archive-search needs a program, but got: %s", errs)
				}
			})
		}
	}

	if written, _ := os.ReadDir("."); len(written) > 0 {
		t.Errorf("the demos wrote %v", written)
	}
}

func TestReadmeRunsAndTestsItsPermit(t *testing.T) {
	if !strings.Contains(readGuide(t, permitSection.file), "```yaml\n"+readGuide(t, readmePermit)+"```") {
		t.Errorf("the README's procedure differs from %s", readmePermit)
	}
	demo, test, _ := strings.Cut(permitSection.commands(t, 1)[0], "\n")
	t.Setenv(envClockShift, shiftToFixedTime())
	t.Chdir(repository)

	args := strings.Fields(strings.TrimPrefix(demo, "go run ./cmd/motcua serve"))
	if status, errs := visitServer(t, func(site string) { openFirstForm(t, site) }, args...); status != 0 {
		t.Errorf("%s: exit %d: %s", demo, status, errs)
	}
	if status, out, errs := run("", strings.Fields(strings.TrimPrefix(test, "go run ./cmd/motcua"))...); status != 0 {
		t.Errorf("%s: exit %d: %s%s", test, status, out, errs)
	}
}

func TestDemoOfProcedureRefusesBadInput(t *testing.T) {
	broken := filepath.Join(t.TempDir(), "broken.yaml")
	must(t, os.WriteFile(broken, []byte(strings.Replace(readGuide(t, readmePermit), "to: inspect", "to: inspekt", 1)), 0o600))

	for want, args := range map[string][]string{
		"broken.yaml:15:":              {"--demo", broken},
		"omit --db":                    {"--demo", readmePermit, "--db", broken + ".db"},
		"on this machine only":         {"--demo", readmePermit, "--listen", "0.0.0.0:0"},
		"serve --demo " + readmePermit: {readmePermit},
		"--calendar needs --demo FILE": {"--demo", "--calendar", "england"},
	} {
		if status, errs := visitServer(t, func(string) {}, args...); status != cli.StatusBadInput || !strings.Contains(errs, want) {
			t.Errorf("%v: exit %d, want %q in: %s", args, status, want, errs)
		}
	}
}

func TestDemoOfProcedureStartsWhileItIsInForce(t *testing.T) {
	wednesday := time.Date(2026, time.March, 4, 20, 0, 0, 0, time.UTC)
	for legal, want := range map[string]string{
		"":                     "2026-03-04 09:00:00",
		`from: "2026-03-14", `: "2026-03-16 09:00:00", // from a Saturday
		`to: "2026-02-15", `:   "2026-02-13 09:00:00", // to a Sunday
	} {
		file := filepath.Join(t.TempDir(), "draft.yaml")
		must(t, os.WriteFile(file, []byte(strings.Replace(readGuide(t, readmePermit), "legal: {", "legal: {"+legal, 1)), 0o600))
		draft, err := readDraft(file, "england")
		must(t, err)
		if got := draft.start(wednesday).UTC().Format(time.DateTime); got != want {
			t.Errorf("with %q the demo starts at %s, want %s", legal, got, want)
		}
	}
}

func TestRealServerStaysVietnameseWithoutLocale(t *testing.T) {
	visit := func(site string) {
		if page := fetchPage(t, site+"/sign-in", nil); !strings.Contains(page, `<html lang="vi"`) {
			t.Errorf("the page is not in Vietnamese:\n%s", page)
		}
	}
	if status, errs := visitServer(t, visit, "--db", filepath.Join(t.TempDir(), "motcua.db")); status != 0 {
		t.Errorf("exit %d: %s", status, errs)
	}
}
