package pagetest

import (
	"context"
	"fmt"
	"html"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/motcua/motcua/adapters/internal/browsertest"
)

// browse runs Chromium on a page and returns what it printed, the messages of
// its console among them. Without a browser the test is skipped.
func browse(t testing.TB, page string, flags ...string) string {
	t.Helper()
	args := append([]string{
		"--headless", "--no-sandbox", "--disable-gpu", "--allow-file-access-from-files", "--enable-logging=stderr",
		"--accept-lang=en", "--virtual-time-budget=5000", "--user-data-dir=" + t.TempDir(),
	}, flags...)
	chromium := exec.CommandContext(t.Context(), browsertest.Chromium(t), append(args, page)...)
	chromium.Env = append(os.Environ(), browsertest.FontEnv(t))
	out, err := chromium.CombinedOutput()
	if err != nil {
		t.Fatalf("Chromium: %v\n%s", err, out)
	}
	return string(out)
}

// browse starts a browser, and returns it with the address of the web UI. Each request is made as the officer in *user,
// so a test can switch officers by changing that variable.
func (act *fixture) browse(user *string) (*browsertest.Browser, string) {
	b := browsertest.Start(act.t)
	s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		act.ServeHTTP(w, r.WithContext(context.WithValue(r.Context(), userKey{}, *user)))
	}))
	act.t.Cleanup(s.Close)
	return b, s.URL
}

// writePage saves a page in a temporary folder and returns its path.
func writePage(t *testing.T, name, page string) string {
	t.Helper()
	file := filepath.Join(t.TempDir(), name)
	if err := os.WriteFile(file, []byte(page), 0o600); err != nil {
		t.Fatal(err)
	}
	return file
}

// The signed-in pages do not overflow a phone or desktop screen, and log no browser
// errors under their Content-Security-Policy.
func TestConsolePagesFitPhoneAndDesktopScreens(t *testing.T) {
	p := newFixtureWith(t, strings.Replace(permit, "| Permit\n", "| Permit"+strings.Repeat(" to build", 9)+"\n", 1))
	number := p.fileCase(strings.Repeat("Nguyễn ", 11) + strings.Repeat("Nguyễn", 13))
	for range 20 {
		p.transition(number, "an", "submit")
		p.transition(number, "chi", "send_back")
	}
	p.fileCase("Lê Văn Tám")
	p.transition(number, "an", "claim")
	frames := "<!doctype html>"
	pages := []string{
		"/",
		"/?case=" + number + "&do=ask",
		"/cases/" + number,
		"/cases/" + number + "/correct?field=owner",
		"/cases/" + number + "?do=ask",
		"/cases/" + number + "?entry=2",
		"/audit",
		"/cases/" + number + "/receipt",
		"/cases/" + number + "/control_sheet",
		"/register",
		"/reception?procedure=permit",
		"/cases?q=nguyen",
		"/city",
		"/procedures/permit",
		"/?tab=unit",
		p.editorWithFile(permit),
		"/editor?from=permit",
		"/editor/walk?from=permit",
	}
	p.pictures("an", pages...)
	for _, page := range pages {
		for _, width := range []int{390, 1366} {
			frames += fmt.Sprintf(`<iframe src="%s" width="%d" height="900"></iframe>`, html.EscapeString(page), width)
		}
	}
	frames += `<script>onload = () => { for (const f of document.querySelectorAll("iframe")) {
		const root = f.contentDocument.documentElement
		document.body.append(` + "` ${f.getAttribute('src')} ${f.width} over ${root.scrollWidth - root.clientWidth};`" + `)
	}
	const page = document.querySelector("[src^='/editor?']").contentDocument, file = page.querySelector("textarea")
	file.value = file.value.replace("to: sign}", "to: nowhere}")
	file.dispatchEvent(new Event("input", {bubbles: true}))
	setTimeout(() => {
		const led = page.querySelector("#diagnostics a")
		led.click()
		document.body.append(` + "`typed: ${led.textContent}: ${file.value.slice(file.selectionStart, file.selectionEnd)}`" + `)
		setTimeout(() => {
			const asks = () => !page.defaultView.dispatchEvent(new Event("beforeunload", {cancelable: true}))
			const lost = asks()
			file.form.dispatchEvent(new Event("submit", {bubbles: true}))
			document.body.append(page.activeElement !== file ? " without the cursor" : !lost ? " and lost" : asks() ? " and asked about when sent" : ".")
		}, 200)
	}, 2000) }</script>`
	s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path == "/frames" {
			fmt.Fprint(w, frames)
			return
		}
		p.ServeHTTP(framed{w}, r.WithContext(context.WithValue(r.Context(), userKey{}, "an")))
	}))
	defer s.Close()
	out := browse(t, s.URL+"/frames", "--dump-dom")
	for _, said := range regexp.MustCompile(`CONSOLE.*`).FindAllString(out, -1) {
		if !strings.Contains(said, "Autofocus processing was blocked") { // only one of the frames can have the focus
			t.Errorf("the browser logged %s, want nothing", said)
		}
	}
	found := regexp.MustCompile(`(/\S*) (\d+) over (-?\d+);`).FindAllStringSubmatch(out, -1)
	if typed := regexp.MustCompile(`typed: Line 23, column 59: to\.`).FindString(out); typed == "" {
		t.Errorf("what the linter says while somebody types does not lead to the line, or what they typed can be lost: %s",
			regexp.MustCompile(`typed: .*`).FindString(out))
	}
	if all := strings.Count(frames, "<iframe"); len(found) != all {
		t.Fatalf("of %d frames %d were seen:\n%s", all, len(found), out)
	}
	for _, f := range found {
		if f[3] != "0" {
			t.Errorf("%s on a screen of %s is too wide by %s", f[1], f[2], f[3])
		}
	}
}

// framed relaxes frame-ancestors, so that a test can show pages in frames.
type framed struct{ http.ResponseWriter }

func (f framed) WriteHeader(status int) {
	policy := f.Header().Get("Content-Security-Policy")
	f.Header().Set("Content-Security-Policy", strings.Replace(policy, "frame-ancestors 'none'", "frame-ancestors 'self'", 1))
	f.ResponseWriter.WriteHeader(status)
}

// axe-core finds no violation of WCAG 2.2 AA on any page.
func TestConsolePagesHaveNoWCAGViolationsFoundByAxe(t *testing.T) {
	axe := browsertest.FromNPM(t, "axe-core", "axe.min.js")
	p := newFixture(t)
	number := p.fileCase("Lê Văn Tám")
	p.fileCase("Trần Thị Nở")
	p.transition(number, "an", "claim")
	pages := []string{
		"/",
		"/?tab=unit",
		"/?case=" + number + "&do=ask",
		"/cases/" + number,
		"/cases/" + number + "/correct?field=owner",
		"/cases/" + number + "?entry=1",
		"/audit",
		"/reception?procedure=permit",
		"/cases?q=nguyen",
		"/city",
		"/procedures/permit",
		p.editorWithFile(permit),
		"/editor?from=permit",
		"/editor/walk?from=permit",
		"/planted",
	}
	s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		switch r.URL.Path {
		case "/frames":
			for _, page := range pages {
				fmt.Fprintf(w, `<iframe src="%s" width="1366" height="900"></iframe>`, html.EscapeString(page))
			}
			fmt.Fprint(w, `<script>onload = async () => { for (const f of document.querySelectorAll("iframe")) {
				const found = await f.contentWindow.axe.run(f.contentDocument)
				document.body.append(`+"`[${f.getAttribute('src')}: ${found.violations.map((v) => v.id + ' ' + v.nodes[0].html).join('; ')}]`"+`)
			} }</script>`)
		case "/axe.js":
			http.ServeFile(w, r, axe)
		case "/planted":
			fmt.Fprint(w, `<!doctype html><title>A</title><script src="/axe.js"></script><img src="/axe.js">`)
		default:
			got := httptest.NewRecorder()
			p.ServeHTTP(got, r.WithContext(context.WithValue(r.Context(), userKey{}, "an")))
			w.Header().Set("Content-Type", got.Header().Get("Content-Type"))
			fmt.Fprint(w, strings.Replace(got.Body.String(), "</body>", `<script src="/axe.js"></script></body>`, 1))
		}
	}))
	defer s.Close()
	found := regexp.MustCompile(`\[(/[^:]*): ([^\]]*)\]`).FindAllStringSubmatch(browse(t, s.URL+"/frames", "--dump-dom"), -1)
	if len(found) != len(pages) {
		t.Fatalf("of %d pages %d were looked at", len(pages), len(found))
	}
	for _, f := range found {
		if (f[2] != "") != (f[1] == "/planted") {
			t.Errorf("accessibility faults of %s = %q; want some on /planted and none elsewhere", f[1], f[2])
		}
	}
}
