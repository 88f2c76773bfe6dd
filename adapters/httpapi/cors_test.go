package httpapi_test

import (
	"net/http"
	"net/http/httptest"
	"net/url"
	"testing"

	"github.com/motcua/motcua/adapters/httpapi"
	"github.com/motcua/motcua/adapters/httpapi/internal/wire"
	"github.com/motcua/motcua/engine/i18n"
)

// serve replaces the fixture's handler with one that has more settings.
func (w *fixture) serve(t testing.TB, c httpapi.Config) {
	t.Helper()
	var err error
	c.Access = w.people
	w.Handler, err = httpapi.New(w.Engine, c)
	check(t, err)
}

func TestCORSAllowsOnlyConfiguredOrigins(t *testing.T) {
	w := newFixture(t)
	w.serve(t, httpapi.Config{Origins: []string{"https://Portal.example:443/"}})
	const named, preflight = "https://portal.example", "Access-Control-Request-Method: POST"
	session := w.sessionHeader(t, "xa-a", "an")
	for _, c := range []struct {
		origin, who, method, path, header string
		status                            int
		isReadable                        bool
	}{
		{named, "", http.MethodOptions, "/api/v1/cases", preflight, http.StatusNoContent, true},
		{named, "xa-a/an", http.MethodPost, "/api/v1/cases/options", "X: y", http.StatusOK, true},
		{named, "", http.MethodPost, "/api/v1/cases/options", session, http.StatusUnauthorized, true},
		{named, "", http.MethodPost, "/sign-out", session, http.StatusForbidden, false},
		{named + ".evil.example", "", http.MethodOptions, "/api/v1/cases", preflight, http.StatusForbidden, false},
		{"http://portal.example", "xa-a/an", http.MethodPost, "/api/v1/cases/options", "X: y", http.StatusForbidden, false},
		{"null", "xa-a/an", http.MethodPost, "/api/v1/cases/options", "X: y", http.StatusForbidden, false},
	} {
		a := w.send(t, c.who, c.method, c.path, `{"procedure": "extract"}`, "Origin: "+c.origin, "Sec-Fetch-Site: same-site", c.header)
		h := a.Header()
		isReadable := h.Get("Access-Control-Allow-Origin") != ""
		if a.Code != c.status || isReadable != c.isReadable || h.Get("Access-Control-Allow-Credentials") != "" {
			t.Errorf("request %+v = %d, %v; want %d, origin allowed: %t, credentials never allowed", c, a.Code, h, c.status, c.isReadable)
		}
	}
}

func FuzzParseOrigin(f *testing.F) {
	for _, seed := range []string{"https://a.example", "http://[::1]:80/", "*", "https://*.example", "null", "https://a.example/x", "http://:80"} {
		f.Add(seed)
	}
	f.Fuzz(func(t *testing.T, address string) {
		origin, ok := httpapi.ParseOrigin(address)
		if u, err := url.Parse(origin); ok && (err != nil || u.Hostname() == "" || origin != (&url.URL{Scheme: u.Scheme, Host: u.Host}).String()) {
			t.Errorf("%q became %q", address, origin)
		}
	})
}

func TestUnknownHostGets421AndUnsupportedAcceptLanguageGetsConfiguredLanguage(t *testing.T) {
	w := newFixture(t)
	w.serve(t, httpapi.Config{PublicURL: "https://cases.example", Hosts: []string{"motcua.internal"}, Language: i18n.EN})
	for _, c := range []struct {
		host, accepted, language string
		status                   int
	}{
		{"motcua.internal:8080", "", "en", http.StatusOK}, {"cases.example", "*", "en", http.StatusOK}, {"cases.example", "fr", "en", http.StatusOK},
		{"cases.example", "fr, vi-VN;q=0.8, en;q=0.5", "vi", http.StatusOK}, {"other.internal", "", "", http.StatusMisdirectedRequest},
	} {
		r, out := httptest.NewRequest(http.MethodGet, "http://"+c.host+"/api/v1/checkpoints", nil), httptest.NewRecorder()
		r.Header.Set("Accept-Language", c.accepted)
		if w.ServeHTTP(out, r); out.Code != c.status || out.Header().Get("Content-Language") != c.language {
			t.Errorf("GET from %s accepting %q = %d, %v; want %d in the language %q", c.host, c.accepted, out.Code, out.Header(), c.status, c.language)
		}
	}
}

func TestErrorNamesUnknownRequestField(t *testing.T) {
	w := newFixture(t)
	for _, c := range [][3]string{
		{"", `, "childUnits": {}`, "body.childUnits"}, {"?dry_run=1", "", "query.dry_run"}, {"", `, "Đỗ Minh 001090012345": 1`, "body"},
	} {
		var p wire.Problem
		w.send(t, "xa-a/an", http.MethodPost, "/api/v1/cases"+c[0], `{"procedure": "extract"`+c[1]+`}`).expect(http.StatusUnprocessableEntity, &p)
		if p.Place != c[2] {
			t.Errorf("%q: at %q", c, p.Place)
		}
	}
}
