package server_test

import (
	"bytes"
	"encoding/json"
	"html"
	"log/slog"
	"net/http"
	"net/http/cookiejar"
	"net/http/httptest"
	"net/url"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/motcua/motcua/adapters/memory"
	"github.com/motcua/motcua/cmd/internal/server"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/domain/source"
	"github.com/motcua/motcua/engine/signin"
	"github.com/motcua/motcua/engine/view"
	"github.com/motcua/motcua/procedures"
)

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// openWard returns an engine with the district xa-a.
func openWard(t *testing.T, config engine.Config) *engine.Engine {
	config.Calendars, config.Procedures = procedures.Calendar, func(string) ([]byte, error) { return []byte(permit), nil }
	config.Builtins = engine.AllBuiltins()
	eng, err := engine.Open(t.Context(), config)
	must(t, err)
	if _, virtual, _ := config.Store.Now(t.Context()); virtual {
		must(t, eng.Advance(t.Context(), time.Date(2026, 11, 16, 2, 0, 0, 0, time.UTC)))
	}
	files := []source.File{{Name: "district.yaml", Text: []byte(districtFiles[1])}}
	_, err = admin.For(eng.Operator()).LoadDistricts(t.Context(), files, admin.LoadOptions{})
	must(t, err)
	return eng
}

// reference matches every attribute that holds a path, whatever its name, and the files of a style sheet.
var reference = regexp.MustCompile(`([\w-]+)="([/?][^"]*)"|(url)\(([^)#]+)\)`)

func TestServerUnderPathPrefixKeepsAllLinksInsidePrefix(t *testing.T) {
	const site = "https://province.example/wards/motcua"
	eng := openWard(t, engine.Config{Store: memory.New(memory.Config{Virtual: true})})
	var log bytes.Buffer
	s, err := server.New(t.Context(), server.Settings{PublicURL: site + "/"}, server.Backend{Engine: eng}, slog.New(slog.NewJSONHandler(&log, nil)))
	must(t, err)
	jar, err := cookiejar.New(nil)
	must(t, err)
	send := func(address, body string) *httptest.ResponseRecorder {
		t.Helper()
		if !strings.HasPrefix(address, site) {
			t.Fatalf("%s is outside", address)
		}
		r := httptest.NewRequest(http.MethodGet, address, strings.NewReader(body))
		if body != "" {
			r.Method = http.MethodPost
		}
		if !strings.HasPrefix(body, "{") {
			r.Header.Set("Content-Type", "application/x-www-form-urlencoded")
		}
		r.Header.Set("Idempotency-Key", "1")
		for _, c := range jar.Cookies(r.URL) {
			r.AddCookie(c)
		}
		w := httptest.NewRecorder()
		s.Handler.ServeHTTP(w, r)
		jar.SetCookies(r.URL, w.Result().Cookies())
		return w
	}
	wantLocation := func(w *httptest.ResponseRecorder, want string) {
		t.Helper()
		if got := w.Header().Get("Location"); got != "/wards/motcua"+want {
			t.Fatalf("%d, to %q instead of %q: %s", w.Code, got, want, w.Body)
		}
	}
	seen := map[string]bool{}
	var crawl func(page *url.URL)
	crawl = func(page *url.URL) {
		if seen[page.Path] && page.RawQuery != "lang=en" || seen[page.String()] {
			return
		}
		seen[page.Path], seen[page.String()] = true, true
		w := send(page.String(), "")
		if w.Code == http.StatusNotFound || w.Code >= http.StatusInternalServerError {
			t.Errorf("GET %s = %d, want neither 404 nor a server error", page, w.Code)
		}
		found := [][]string{{"", "href", w.Header().Get("Location"), "", ""}}
		if strings.HasPrefix(w.Header().Get("Content-Type"), "text/") && !strings.HasSuffix(page.Path, ".js") {
			found = append(found, reference.FindAllStringSubmatch(w.Body.String(), -1)...)
		}
		for _, m := range found {
			to, err := page.Parse(html.UnescapeString(m[2] + m[4]))
			must(t, err)
			switch to.Fragment = ""; m[1] + m[3] {
			case "value": // the value of a form field, not a link
			case "href", "src", "url":
				crawl(to)
			default:
				if !strings.HasPrefix(to.String(), site) {
					t.Errorf("%s: %s is outside", page, m[0])
				}
			}
		}
	}
	start := func(path string) {
		u, err := url.Parse(site + path)
		must(t, err)
		crawl(u)
	}
	start("/sign-in")
	start("/lookup")
	start("/api/v1/docs")

	wantLocation(send(site+"/city", ""), "/sign-in?next=%2Fcity")
	auth, err := signin.New(eng, signin.Config{})
	must(t, err)
	invitation, err := auth.Operator("en").Invite(t.Context(), "xa-a", "an", site)
	must(t, err)
	send(invitation.Address, "")
	_, secret, _ := strings.Cut(invitation.Address, "?")
	wantLocation(send(site+"/password", secret+"&password=quite+a+long+sentence"), "/?signed-in")
	wantLocation(send(site+"/sign-in", "login=an&password=quite+a+long+sentence&next=/../city"), "/city")

	w := send(site+"/api/v1/cases", `{"procedure": "permit", "input": {"unit": "land", "owner": "A", "floors": "2"}}`)
	var opened view.CommandResult
	must(t, json.Unmarshal(w.Body.Bytes(), &opened))
	wantLocation(w, "/api/v1/cases/"+opened.ID)
	start("")
	start("/cases/" + opened.Number)
	if receipt := send(site+"/cases/"+opened.Number+"/receipt", "").Body.String(); !strings.Contains(receipt, site+"/lookup") {
		t.Errorf("the receipt does not lead to the look-up: %.2000s", receipt)
	}
	if !seen["/wards/motcua/guide"] || !strings.Contains(send(site+"/api/v1/openapi.json", "").Body.String(), `"url":"/wards/motcua/api/v1"`) {
		t.Errorf("the pages were not crawled, or the API is described elsewhere: %v", seen)
	}
	if cookies := jar.Cookies(&url.URL{Scheme: "https", Host: "province.example", Path: "/wards/motcua-other"}); len(cookies) > 0 {
		t.Errorf("another program is sent %v", cookies)
	}

	for _, path := range []string{"/api/v1/nothing", "/api/v1/cases/9999", "/api/v1/cases?limit=many"} {
		var p struct {
			Type      string `json:"type"`
			RequestID string `json:"request_id"`
		}
		w := send(site+path, "")
		must(t, json.Unmarshal(w.Body.Bytes(), &p))
		if p.RequestID == "" || p.RequestID != w.Header().Get("X-Request-Id") || strings.Count(log.String(), `"request_id":"`+p.RequestID+`"`) != 1 ||
			!strings.HasPrefix(p.Type, "/wards/motcua/api/v1/docs#") {
			t.Errorf("GET %s = %+v; want the header's request ID, logged once, and a type under /wards/motcua/api/v1/docs", path, p)
		}
	}
	wantLocation(send(site+"/sign-out", "now"), "/sign-in")
	wantLocation(send(site, ""), "/sign-in?next=%2F")
}
