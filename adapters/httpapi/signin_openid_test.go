package httpapi_test

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/sha256"
	"encoding/base64"
	"encoding/json"
	"log/slog"
	"maps"
	"net/http"
	"net/http/httptest"
	"net/url"
	"strings"
	"testing"
	"time"

	"github.com/motcua/motcua/adapters/httpapi"
	"github.com/motcua/motcua/engine/signin"
)

// provider is a fake OpenID Connect provider with one user. It supports state, nonce and
// PKCE.
type provider struct {
	*httptest.Server
	key     *ecdsa.PrivateKey
	claims  map[string]any // signed in addition to the standard claims
	hidden  bool           // it does not publish its endpoints
	granted url.Values     // the parameters of the authorisation request

	supported []string // the claims that it says it supports
}

func newProvider(t *testing.T) *provider {
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	check(t, err)
	p := &provider{key: key, claims: map[string]any{}}
	mux := http.NewServeMux()
	reply := func(w http.ResponseWriter, v any) {
		w.Header().Set("Content-Type", "application/json")
		_ = json.NewEncoder(w).Encode(v)
	}
	mux.HandleFunc("/.well-known/openid-configuration", func(w http.ResponseWriter, r *http.Request) {
		if p.hidden {
			http.NotFound(w, r)
			return
		}
		reply(w, map[string]any{
			"issuer": p.URL, "authorization_endpoint": p.URL + "/auth", "token_endpoint": p.URL + "/token", "jwks_uri": p.URL + "/keys",
			"claims_supported": p.supported,
		})
	})
	mux.HandleFunc("/keys", func(w http.ResponseWriter, _ *http.Request) {
		point, err := key.PublicKey.Bytes()
		check(t, err)
		jwk := map[string]string{
			"kty": "EC",
			"crv": "P-256",
			"alg": "ES256",
			"use": "sig",
			"x":   encoded(point[1:33]),
			"y":   encoded(point[33:]),
		}
		reply(w, map[string]any{"keys": []any{jwk}})
	})
	mux.HandleFunc("/token", func(w http.ResponseWriter, r *http.Request) {
		if r.FormValue("code") == "outage" {
			w.WriteHeader(http.StatusBadGateway)
			return
		}
		proof := sha256.Sum256([]byte(r.FormValue("code_verifier")))
		id, secret, _ := r.BasicAuth()
		isGranted := r.FormValue("code") == "once" &&
			encoded(proof[:]) == p.granted.Get("code_challenge") &&
			r.FormValue("redirect_uri") == p.granted.Get("redirect_uri")
		if !isGranted || id != "motcua" || secret != "s" {
			w.WriteHeader(http.StatusBadRequest)
			reply(w, map[string]string{"error": "invalid_grant"})
			return
		}
		claims := map[string]any{
			"iss":   p.URL,
			"aud":   "motcua",
			"sub":   "1",
			"iat":   time.Now().Unix(),
			"exp":   time.Now().Add(time.Minute).Unix(),
			"nonce": p.granted.Get("nonce"),
		}
		maps.Copy(claims, p.claims)
		reply(w, map[string]string{"access_token": "a", "token_type": "Bearer", "id_token": p.sign(t, claims)})
	})
	p.Server = httptest.NewServer(mux)
	t.Cleanup(p.Close)
	return p
}

func encoded(b []byte) string { return base64.RawURLEncoding.EncodeToString(b) }

func (p *provider) sign(t *testing.T, claims map[string]any) string {
	body, err := json.Marshal(claims)
	check(t, err)
	text := encoded([]byte(`{"alg":"ES256"}`)) + "." + encoded(body)
	sum := sha256.Sum256([]byte(text))
	r, s, err := ecdsa.Sign(rand.Reader, p.key, sum[:])
	check(t, err)
	return text + "." + encoded(append(r.FillBytes(make([]byte, 32)), s.FillBytes(make([]byte, 32))...))
}

// authorise sends a browser to the provider and returns the callback URL.
func (p *provider) authorise(t *testing.T, b *browser) string {
	t.Helper()
	a := b.send(t, "/sign-in/openid?next=/cases", nil)
	expectPage(t, a, http.StatusSeeOther)
	u, err := url.Parse(a.Header().Get("Location"))
	check(t, err)
	p.granted = u.Query()
	if p.granted.Get("code_challenge_method") != "S256" || p.granted.Get("redirect_uri") != b.base+"/sign-in/openid/back" {
		t.Errorf("asked for %v", p.granted)
	}
	return "/sign-in/openid/back?code=once&state=" + p.granted.Get("state")
}

func TestOfficerSignsInThroughOpenIDProviderWithDiscoveredOrConfiguredEndpoints(t *testing.T) {
	w := newFixture(t)
	w.load(t, replaced(ward("xa-c", "Trần An"), "{name: Lê Thị Bình,", "{name: Lê Thị Bình, login: binh@xa-c.example,"))
	people, err := signin.New(w.Engine, signin.Config{})
	check(t, err)
	p := newProvider(t)
	p.hidden = true
	published := httpapi.OpenID{Issuer: p.URL, ClientID: "motcua", ClientSecret: "s"}
	byHand := published
	byHand.AuthURL, byHand.TokenURL, byHand.KeysURL = p.URL+"/auth", p.URL+"/token", p.URL+"/keys"
	server := func(o httpapi.OpenID) *browser {
		h, err := httpapi.New(w.Engine, httpapi.Config{
			Access:    people,
			PublicURL: "https://motcua.example",
			OpenID:    &o,
			Log:       slog.New(slog.NewTextHandler(t.Output(), nil)),
		})
		check(t, err)
		return newBrowser(h, "https://motcua.example")
	}
	b := server(published)
	expectPage(t, b.send(t, "/sign-in/openid", nil), http.StatusServiceUnavailable)
	p.hidden = false
	p.claims["preferred_username"] = "binh@xa-c.example"
	for _, b := range []*browser{b, server(byHand)} {
		if a := b.send(t, p.authorise(t, b), nil); a.Code != http.StatusSeeOther || a.Header().Get("Location") != "/cases" {
			t.Fatalf("%d to %s: %s", a.Code, a.Header().Get("Location"), a.Body)
		}
		expectPage(t, b.send(t, "/sign-in", nil), 200, "Lê Thị Bình", "Ward xa-c")
	}

	fails := func(why string, status int, spoil func(back string) string) {
		t.Helper()
		b := server(byHand)
		a := b.send(t, spoil(p.authorise(t, b)), nil)
		if a.Code != status || len(b.cookies) != 0 {
			t.Errorf("%s: %d, cookies %v", why, a.Code, b.cookies)
		}
	}
	as := func(claim string, value any) func(string) string {
		return func(back string) string { p.claims[claim] = value; return back }
	}
	fails("another state", 401, func(back string) string { return back + "x" })
	fails("another code", 401, func(back string) string { return replaced(back, "once", "twice") })
	fails("the provider is down", 503, func(back string) string { return replaced(back, "once", "outage") })
	fails("another nonce", 401, as("nonce", "x"))
	delete(p.claims, "nonce")
	fails("for another client", 401, as("aud", "x"))
	delete(p.claims, "aud")
	fails("too old", 401, as("exp", 1))
	delete(p.claims, "exp")
	fails("an officer's id is no login", 403, as("preferred_username", "binh"))
	if a := server(byHand).send(t, "/sign-in/openid/back?code=once&state=", nil); a.Code != 401 {
		t.Errorf("from nowhere: %d", a.Code)
	}

	// A login matches in any letter case, unless it is the provider's subject.
	p.claims["preferred_username"] = "Binh@xa-c.example"
	expectPage(t, b.send(t, p.authorise(t, b), nil), http.StatusSeeOther)
	byHand.Claim = "sub"
	fails("a subject in another letter case", 403, as("sub", "Binh@xa-c.example"))
	p.claims["sub"] = "binh@xa-c.example"
	b = server(byHand)
	expectPage(t, b.send(t, p.authorise(t, b), nil), http.StatusSeeOther)
}

// The provider's session outlives "Sign out". Bình signed in there five minutes ago, and has left the browser.
func TestProvidersOwnSessionDoesNotSignTheNextPersonIn(t *testing.T) {
	w := newFixture(t)
	w.load(t, replaced(ward("xa-c", "Trần An"), "{name: Lê Thị Bình,", "{name: Lê Thị Bình, login: binh@xa-c.example,"))
	people, err := signin.New(w.Engine, signin.Config{})
	check(t, err)
	p := newProvider(t)
	p.supported = []string{"sub", "auth_time"}
	h, err := httpapi.New(w.Engine, httpapi.Config{
		Access:    people,
		PublicURL: "https://motcua.example",
		OpenID:    &httpapi.OpenID{Issuer: p.URL, ClientID: "motcua", ClientSecret: "s"},
		Log:       slog.New(slog.NewTextHandler(t.Output(), nil)),
	})
	check(t, err)
	b := newBrowser(h, "https://motcua.example")

	slow := time.Now().Add(-time.Hour).Unix() // the time on the provider's clock
	for _, tt := range []struct {
		why      string
		authTime any
		want     int
	}{
		{"it reuses its session", slow - 300, http.StatusUnauthorized},
		{"it does not say when it asked", nil, http.StatusUnauthorized},
		{"it asks for credentials", slow, http.StatusSeeOther},
	} {
		p.claims = map[string]any{"preferred_username": "binh@xa-c.example", "iat": slow, "auth_time": tt.authTime}
		if a := b.send(t, p.authorise(t, b), nil); a.Code != tt.want {
			t.Errorf("%s: status %d, want %d", tt.why, a.Code, tt.want)
		}
		if p.granted.Get("prompt") != "login" || p.granted.Get("max_age") != "0" {
			t.Errorf("the provider was asked for %v", p.granted)
		}
	}
}

func TestLogNamesTheErrorWithWhichTheProviderAnswered(t *testing.T) {
	w, p := newFixture(t), newProvider(t)
	var log strings.Builder
	b := newBrowser(w.newNode(t, httpapi.Config{
		OpenID: &httpapi.OpenID{Issuer: p.URL, ClientID: "motcua", ClientSecret: "s"},
		Log:    slog.New(slog.NewTextHandler(&log, nil)),
	}), site)

	back := strings.Replace(p.authorise(t, b), "code=once", "error=invalid_scope&error_description=no+email", 1)
	expectPage(t, b.send(t, back, nil), http.StatusUnauthorized)
	if !strings.Contains(log.String(), "invalid_scope") || !strings.Contains(log.String(), "no email") {
		t.Errorf("the log is %q", &log)
	}
}
