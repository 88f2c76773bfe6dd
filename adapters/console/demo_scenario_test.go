package console_test

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/motcua/motcua/adapters/console"
	"github.com/motcua/motcua/adapters/httpapi"
	"github.com/motcua/motcua/engine/access"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/procedures"
)

// Each scenario can be completed by clicks alone, in a browser without scripts: on what
// the hint says to press, or else on "next". Text that a hint quotes appears on its
// page.
func TestStoriesAreToldByClicks(t *testing.T) {
	p := newSampleWard(t)
	p.expect(p.get("em", "/stories/officer/1"), http.StatusNotFound) // not a demo yet

	p.check(p.Advance(t.Context(), time.Date(2026, 12, 11, 2, 0, 0, 0, time.UTC))) // much is late by now
	p.check(p.RunOnce(t.Context()))
	for _, name := range []string{"phuong-xuan-huong", "xa-dong-anh", procedures.CityOffices} {
		file, err := procedures.District(name)
		p.check(err)
		p.load(string(file))
	}
	people, err := access.New(p.Engine, access.Config{})
	p.check(err)
	pages, err := console.New(p.Engine, console.Config{Access: people, Caller: httpapi.Caller, Demo: true, Export: func(context.Context, io.Writer, string, string, i18n.Lang) error { return nil }})
	p.check(err)
	p.Handler, err = httpapi.New(p.Engine, httpapi.Config{Access: people, Pages: pages, Demo: true, Scenarios: console.Scenarios(p.Engine)})
	p.check(err)

	if strings.Contains(p.get("an", "/").text, `href="/password"`) {
		t.Error("a demonstration offers to change a password that nobody has")
	}
	const next, other = `.help a`, `.help button`
	var clicks, want []string
	for i, story := range [][]string{ // the page of each step, and what to press there
		{"/", ".work .what a", "/cases/*", next, "/", next, "/procedures", other},
		{"/city", ".chase a", "/cases/*", next, "/cases", next, "/", other},
		{"/city", ".figures th a", "/city", next, "/coverage", other},
		{"/admin", `[href^="/admin/closure"]`, "/admin/closure", next, "/history", other},
		{"/audit", ".acts .act", "/audit", next, "/cases/*", `[href="?entry=1"]`, "/cases/*", other},
		{"/procedures/*", `[href^="/editor?"]`, "/editor", `[formaction="/editor/walk"]`, "/editor/walk", `[formaction="/editor"]`, "/editor", next, "/editor/annex", other},
	} {
		clicks, want = append(clicks, fmt.Sprintf(".stories form:nth-of-type(%d) button", i+1)), append(want, "/sign-in")
		for n := 0; n < len(story); n += 2 {
			clicks, want = append(clicks, story[n+1]), append(want, fmt.Sprintf("%s %d/%d", story[n], n/2+1, len(story)/2))
		}
	}
	s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path != "/reader" {
			p.ServeHTTP(framed{w}, r)
			return
		}
		fmt.Fprintf(w, `<!doctype html><iframe sandbox="allow-same-origin allow-forms" width="1366" height="900"></iframe><script>
			const clicks = %q.split("|"), frame = document.querySelector("iframe")
			frame.onload = () => {
				const page = frame.contentDocument, line = page.querySelector(".help b")
				document.body.append("[" + page.location.pathname.replace(/(cases|procedures).+/, "$1/*") + (line ? " " + line.textContent : ""))
				for (const [, words] of line ? line.parentNode.textContent.matchAll(/“(.+?)”/g) : []) {
					if (!page.querySelector("main").textContent.includes(words)) document.body.append(" without " + words)
				}
				document.body.append("]")
				if (clicks.length) page.querySelector(clicks.shift()).click()
			}
			frame.src = "/sign-in"</script>`, strings.Join(clicks, "|"))
	}))
	defer s.Close()
	var seen []string
	for _, at := range regexp.MustCompile(`\[(/[^\]]*)\]`).FindAllStringSubmatch(browse(t, s.URL+"/reader", "--dump-dom", "--accept-lang=vi"), -1) {
		seen = append(seen, at[1])
	}
	if got, want := strings.Join(seen, "\n"), strings.Join(append(want, "/sign-in"), "\n"); got != want {
		t.Errorf("the stories went\n%s\nand not\n%s", got, want)
	}
}
