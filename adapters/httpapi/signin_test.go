package httpapi_test

import (
	"bytes"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"net/url"
	"strings"
	"testing"
	"time"

	"github.com/motcua/motcua/adapters/httpapi"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/signin"
	"github.com/motcua/motcua/engine/view"
	"github.com/motcua/motcua/engine/view/authview"
)

// browser is a minimal HTTP client that keeps cookies and does not follow redirects.
type browser struct {
	http.Handler
	base    string
	cookies map[string]*http.Cookie
}

func newBrowser(h http.Handler, base string) *browser {
	return &browser{h, base, map[string]*http.Cookie{}}
}

// send gets a page, or posts a form to it.
func (b *browser) send(t testing.TB, path string, form url.Values, headers ...string) *httptest.ResponseRecorder {
	t.Helper()
	method := http.MethodGet
	if form != nil {
		method = http.MethodPost
	}
	r := httptest.NewRequestWithContext(t.Context(), method, b.base+path, strings.NewReader(form.Encode()))
	if r.URL.Hostname() == "localhost" {
		r.RemoteAddr = "127.0.0.1:1234"
	}
	r.Header.Set("Content-Type", "application/x-www-form-urlencoded")
	r.Header.Set("Accept-Language", "en")
	r.Header.Set("Sec-Fetch-Site", "same-origin")
	for _, h := range headers {
		name, value, _ := strings.Cut(h, ": ")
		r.Header.Set(name, value)
	}
	for _, c := range b.cookies {
		r.AddCookie(c)
	}
	out := httptest.NewRecorder()
	b.ServeHTTP(out, r)
	for _, c := range out.Result().Cookies() {
		if c.MaxAge < 0 {
			delete(b.cookies, c.Name)
		} else {
			b.cookies[c.Name] = c
		}
	}
	return out
}

// expectPage checks the status and that the page contains the texts.
func expectPage(t testing.TB, a *httptest.ResponseRecorder, status int, texts ...string) {
	t.Helper()
	page := a.Body.String()
	page = page[strings.Index(page, "</head>")+1:] // without its style
	for _, text := range texts {
		if !strings.Contains(page, text) {
			t.Errorf("%q is not in the page: %s", text, page)
		}
	}
	if a.Code != status {
		t.Errorf("status %d, want %d: %s", a.Code, status, page)
	}
}

func TestAnOfficerSetsAPasswordAndSignsIn(t *testing.T) {
	w := newFixture(t)
	people, err := signin.New(w.Engine, signin.Config{})
	check(t, err)
	var log bytes.Buffer
	routes := map[string]int{}
	h, err := httpapi.New(w.Engine, httpapi.Config{
		Access: people, PublicURL: "https://motcua.example", Log: slog.New(slog.NewTextHandler(&log, nil)),
		Observe: func(route string, status int, _ time.Duration) { routes[route] = status },
	})
	check(t, err)
	b := newBrowser(h, "https://motcua.example")
	secret := invite(t, people.As(view.Identity{District: "xa-a", Officer: "chi"}, i18n.EN), "binh")

	expectPage(t, b.send(t, "/password?invitation="+secret, nil), 200, "Lê Thị Bình", "<svg", `pattern="[0-9]{3} ?[0-9]{3}" maxlength="7"`)
	form := url.Values{"invitation": {secret}, "password": {"too short"}}
	expectPage(t, b.send(t, "/password", form), 422, "at least 12 characters", "Lê Thị Bình")
	form.Set("password", "correct horse battery")
	expectPage(t, b.send(t, "/password", form), 303)
	expectPage(t, b.send(t, "/password", form), 401, "this link has been used")
	expectPage(t, b.send(t, "/sign-in", nil), 200, "Lê Thị Bình", "Sign out")

	change := url.Values{"current": {"wrong"}, "password": {"battery horse correct"}}
	expectPage(t, b.send(t, "/password", nil), 200, "Lê Thị Bình", "using a link issued by Phạm Chi")
	expectPage(t, b.send(t, "/password", change), 422, "the current password or the verification code is wrong", "Lê Thị Bình")
	change.Set("current", "correct horse battery")
	unchanged := url.Values{"current": {"correct horse battery"}, "password": {"correct horse battery"}}
	expectPage(t, b.send(t, "/password", unchanged), 422, "must differ from the current one")
	expectPage(t, newBrowser(h, "https://motcua.example").send(t, "/password", change), 401, "sign in again", `value="/password"`)
	old := b.cookies["__Host-motcua"].Value
	if expectPage(t, b.send(t, "/password", change), 303); old == b.cookies["__Host-motcua"].Value {
		t.Error("another password, and the same session")
	}
	expectPage(t, b.send(t, "/password", url.Values{"current": {"battery horse correct"}, "password": {"correct horse battery"}}), 303)

	c := b.cookies["__Host-motcua"]
	if c == nil || !c.Secure || !c.HttpOnly || c.SameSite != http.SameSiteLaxMode || c.Path != "/" || c.Domain != "" {
		t.Fatalf("cookie %+v", c)
	}
	expectPage(t, b.send(t, "/api/v1/mine", nil), 200)
	expectPage(t, b.send(t, "/api/v1/cases", url.Values{}, "Sec-Fetch-Site: cross-site"), 403)
	expectPage(t, b.send(t, "/sign-out", url.Values{}), 303)
	if len(b.cookies) != 1 || b.cookies[c.Name+"-device"] == nil {
		t.Errorf("other cookies than the browser's mark are left: %v", b.cookies)
	}
	b.cookies[c.Name] = c // a copy of the old cookie
	expectPage(t, b.send(t, "/api/v1/mine", nil), 401)

	typed := url.Values{"login": {"binh"}, "district": {"xa-a"}, "password": {"wrong"}, "next": {"/api/v1/mine?limit=1"}}
	expectPage(t, b.send(t, "/sign-in", typed), 401, "the login, password or code is wrong", "/api/v1/mine?limit=1")
	typed.Set("password", "correct horse battery")
	if a := b.send(t, "/sign-in", typed); a.Code != 303 || a.Header().Get("Location") != "/api/v1/mine?limit=1" || b.cookies[c.Name].Value == c.Value {
		t.Errorf("%d to %s", a.Code, a.Header().Get("Location"))
	}

	opened := w.open(t)
	expectPage(t, b.send(t, "/api/v1/cases/"+opened.Number+"/values", nil), 200, "Đỗ Minh")
	if !strings.Contains(log.String(), `route="POST /password" status=303 ms=`) || strings.Count(log.String(), "who=xa-a/binh") < 4 {
		t.Errorf("the log does not tell who came in: %s", &log)
	}
	for _, never := range []string{secret, "horse", "Bình", "Minh", "invitation="} {
		if strings.Contains(log.String(), never) {
			t.Errorf("the log has %q", never)
		}
	}
	if !strings.Contains(log.String(), `route="GET /api/v1/mine" status=200 ms=`) ||
		!strings.Contains(log.String(), `who=xa-a/binh channel=sign-in`) ||
		routes["POST /sign-out"] != 303 {
		t.Errorf("the log does not tell who asked what: %s, %v", &log, routes)
	}
}

func TestPasswordGuessingGetsStatus429(t *testing.T) {
	w := newFixture(t)
	b := newBrowser(w, "http://localhost:8080")
	form := url.Values{"login": {"an"}, "password": {"wrong"}}
	for range 5 {
		expectPage(t, b.send(t, "/sign-in", form), 401)
	}
	a := b.send(t, "/sign-in", form)
	expectPage(t, a, http.StatusTooManyRequests, "wait a minute")
	if a.Header().Get("Retry-After") == "" {
		t.Error("nobody says how long")
	}
}

func TestSignInNeverRedirectsToAnotherSite(t *testing.T) {
	w := newFixture(t)
	people, err := signin.New(w.Engine, signin.Config{})
	check(t, err)
	h, err := httpapi.New(w.Engine, httpapi.Config{Access: people, Demo: true})
	check(t, err)
	for next, want := range map[string]string{
		"/case/1?a=b#c": "/case/1?a=b#c", "https://evil.example": "/sign-in", "//evil.example": "/sign-in", `/\evil.example`: "/sign-in",
		"/\t/evil.example": "/sign-in", "evil": "/sign-in", "javascript:alert(1)": "/sign-in",
	} {
		b := newBrowser(h, "http://localhost:8080")
		a := b.send(t, "/sign-in", url.Values{"as": {"an"}, "district": {"xa-b"}, "next": {next}})
		if a.Code != 303 || a.Header().Get("Location") != want {
			t.Errorf("%q leads to %d %q", next, a.Code, a.Header().Get("Location"))
		}
		expectPage(t, b.send(t, "/sign-in", nil), 200, "Trần An")
	}
}

// Links use the public URL even if a proxy rewrites the host to localhost.
func TestLinksUsePublicURLBehindProxy(t *testing.T) {
	w := newFixture(t)
	h, err := httpapi.New(w.Engine, httpapi.Config{Access: w.people, PublicURL: "https://motcua.example/"})
	check(t, err)
	w.Handler = h
	for header, want := range map[string]string{
		"X-Forwarded-For: 192.0.2.1": "https://motcua.example/password?",
		"Accept: */*":                "http://localhost:8080/password?",
	} {
		cookie := w.sessionHeader(t, "xa-a", "chi")
		if strings.HasPrefix(want, "https") {
			cookie = strings.Replace(cookie, "motcua=", "__Host-motcua=", 1)
		}
		var made authview.Invitation
		a := w.send(t, "", http.MethodPost, "/api/v1/invitations", `{"officer": "binh"}`, cookie, header).expect(http.StatusOK, &made)
		if !strings.HasPrefix(made.Address, want) || (a.Header().Get("Strict-Transport-Security") != "") != strings.HasPrefix(want, "https") {
			t.Errorf("invitation with %q = %s, %v; want a link to %s, and Strict-Transport-Security exactly for https", header, made.Address, a.Header(), want)
		}
	}
}

// Impersonation works only in a demo, and only from its own machine.
func TestImpersonationWorksOnlyInLocalDemo(t *testing.T) {
	w := newFixture(t)
	as := url.Values{"as": {"an"}, "district": {"xa-b"}}
	expectPage(t, newBrowser(w, "http://localhost:8080").send(t, "/sign-in", as), 401)
	people, err := signin.New(w.Engine, signin.Config{})
	check(t, err)
	h, err := httpapi.New(w.Engine, httpapi.Config{Access: people, Demo: true, PublicURL: "https://motcua.example"})
	check(t, err)
	expectPage(t, newBrowser(h, "https://motcua.example").send(t, "/sign-in", as), 401)
	expectPage(t, newBrowser(h, "http://localhost:8080").send(t, "/sign-in", as, "X-Forwarded-For: 192.0.2.1"), 401)
	expectPage(t, newBrowser(h, "http://localhost:8080").send(t, "/sign-in", as), 303)

	// Anybody can send the header "Host: localhost".
	for peer, status := range map[string]int{"192.0.2.1:1234": 401, "@": 401, "[::1]:1234": 303} {
		fromPeer := http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			r.RemoteAddr = peer
			h.ServeHTTP(w, r)
		})
		expectPage(t, newBrowser(fromPeer, "http://localhost:8080").send(t, "/sign-in", as), status)
	}
}

// replaced returns text with old replaced by new. It panics if old does not occur.
func replaced(text, old, new string) string {
	if !strings.Contains(text, old) {
		panic(old + " is not there")
	}
	return strings.Replace(text, old, new, 1)
}

func TestAutomaticPageRefreshDoesNotExtendSession(t *testing.T) {
	w := newFixture(t, nil)
	attended, unattended := w.sessionHeader(t, "xa-a", "an"), w.sessionHeader(t, "xa-a", "an")
	for i, status := range []int{http.StatusOK, http.StatusUnauthorized} {
		check(t, w.Advance(t.Context(), monday.Add(time.Duration(i+1)*40*time.Minute)))
		w.send(t, "", http.MethodGet, "/api/v1/mine", "", attended).expect(http.StatusOK)
		w.send(t, "", http.MethodGet, "/api/v1/mine", "", unattended, "Motcua-Unattended: 1").expect(status)
	}
}
