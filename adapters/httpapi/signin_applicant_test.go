package httpapi_test

import (
	"bufio"
	"crypto/sha256"
	"fmt"
	"io"
	"net/http"
	"net/http/cookiejar"
	"net/http/httptest"
	"net/url"
	"os/exec"
	"regexp"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/motcua/motcua/adapters/httpapi"
	"github.com/motcua/motcua/adapters/internal/browsertest"
	"github.com/motcua/motcua/engine/enginetest/testenv"
	"github.com/motcua/motcua/engine/signin"
)

// site is the public URL of the servers in this file. It has a path, which every redirect and cookie must respect.
const site = "https://tinh.example/motcua"

// realProvider is a running instance of the npm package oidc-provider, with an HTTP client that keeps the provider's
// cookies.
type realProvider struct {
	issuer  string
	visitor *http.Client
}

func startRealProvider(t *testing.T) *realProvider {
	t.Helper()
	module := browsertest.FromNPM(t, "oidc-provider", "lib/index.js")
	node := exec.CommandContext(t.Context(), "node", "testdata/provider.mjs", module, site+"/public/sign-in/back", site+"/sign-in/openid/back")
	_, err := node.StdinPipe() // it ends with this process, even after a panic
	check(t, err)
	out, err := node.StdoutPipe()
	check(t, err)
	check(t, node.Start())
	t.Cleanup(func() { _ = node.Wait() }) // the test's context has killed it

	jar, err := cookiejar.New(nil)
	check(t, err)
	stay := func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse }
	var issuer string
	var hasStarted bool
	testenv.WaitFor(t, "the provider to start", func() {
		for lines := bufio.NewScanner(out); !hasStarted && lines.Scan(); {
			issuer, hasStarted = strings.CutPrefix(lines.Text(), "issuer ")
		}
	})
	if !hasStarted {
		t.Fatal("the provider did not start")
	}
	return &realProvider{issuer, &http.Client{Jar: jar, CheckRedirect: stay}}
}

func (p *realProvider) config() *httpapi.OpenID {
	return &httpapi.OpenID{Issuer: p.issuer, ClientID: "motcua", ClientSecret: "a secret"}
}

// signIn goes to an address of the provider, fills in each of its pages as a person, and returns the path and query of
// the callback to which it finally redirects.
func (p *realProvider) signIn(t *testing.T, address, login string) string {
	t.Helper()
	var form url.Values
	for range 20 {
		if callback, isBack := strings.CutPrefix(address, site); isBack {
			return callback
		}

		method := http.MethodGet
		if form != nil {
			method = http.MethodPost
		}
		r, err := http.NewRequestWithContext(t.Context(), method, address, strings.NewReader(form.Encode()))
		check(t, err)
		r.Header.Set("Content-Type", "application/x-www-form-urlencoded")
		got, err := p.visitor.Do(r)
		check(t, err)
		page, err := io.ReadAll(got.Body)
		check(t, err)
		check(t, got.Body.Close())

		if next, err := got.Location(); err == nil {
			address, form = next.String(), nil
			continue
		}
		action := formAction.FindSubmatch(page)
		if got.StatusCode != http.StatusOK || action == nil {
			t.Fatalf("the provider answers %d: %s", got.StatusCode, page)
		}
		address, form = string(action[1]), url.Values{"login": {login}, "password": {"any"}}
		for _, input := range hiddenInput.FindAllSubmatch(page, -1) {
			form.Set(string(input[1]), string(input[2]))
		}
	}
	t.Fatal("the provider never sends the browser back")
	return ""
}

var (
	formAction  = regexp.MustCompile(`<form [^>]*action="([^"]+)"`)
	hiddenInput = regexp.MustCompile(`<input type="hidden" name="(\w+)" value="([^"]*)"`)
)

// whoIsThere replaces the web pages in these tests. It writes the applicant and the officer who are signed in.
var whoIsThere = http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
	login, _ := httpapi.Login(r.Context())
	officer, _ := httpapi.Caller(r.Context())
	fmt.Fprintf(w, "applicant=%s officer=%s", login, officer.Officer)
})

// newNode returns a server that shares nothing with others but the database.
func (w *fixture) newNode(t *testing.T, config httpapi.Config) http.Handler {
	t.Helper()
	var err error
	config.Access, err = signin.New(w.Engine, signin.Config{})
	check(t, err)
	config.PublicURL, config.Pages = site, whoIsThere
	if config.Public == nil {
		config.Public = whoIsThere
	}
	node, err := httpapi.New(w.Engine, config)
	check(t, err)
	return node
}

// redirect returns where a request leads.
func (b *browser) redirect(t *testing.T, path string, form url.Values) string {
	t.Helper()
	got := b.send(t, path, form)
	expectPage(t, got, http.StatusSeeOther)
	return got.Header().Get("Location")
}

func (b *browser) expectSignedIn(t *testing.T, path, applicant, officer string) {
	t.Helper()
	if got, want := b.send(t, path, nil).Body.String(), "applicant="+applicant+" officer="+officer; got != want {
		t.Errorf("%s sees %q, want %q", path, got, want)
	}
}

func TestRealOpenIDProviderSignsInApplicantsAndOfficers(t *testing.T) {
	testenv.NeedFull(t)

	p, w := startRealProvider(t), newFixture(t)
	w.load(t, replaced(ward("xa-c", "Trần An"), "{name: Lê Thị Bình,", "{name: Lê Thị Bình, login: binh.le,"))
	config := httpapi.Config{OpenID: p.config(), ApplicantOpenID: p.config()}
	first, second := w.newNode(t, config), w.newNode(t, config)
	loginOf := func(subject string) string { return fmt.Sprintf("%x", sha256.Sum256([]byte(p.issuer+" "+subject))) }
	callback := func(b *browser, next, login string) string {
		return p.signIn(t, b.redirect(t, "/public/sign-in?next="+url.QueryEscape(next), nil), login)
	}

	t.Run("on any node, and only as an applicant", func(t *testing.T) {
		b := newBrowser(first, site)
		back := callback(b, "/public/cases?page=2", "binh.le")
		b.Handler = second
		if to := b.redirect(t, back, nil); to != "/motcua/public/cases?page=2" {
			t.Errorf("the sign-in leads to %s", to)
		}
		session := b.cookies["__Secure-motcua-applicant"]
		if len(b.cookies) != 1 || !session.HttpOnly || !session.Secure || session.Path != "/motcua" || session.MaxAge != 0 {
			t.Errorf("the cookies are %v", b.cookies)
		}

		b.Handler = first
		b.expectSignedIn(t, "/public", loginOf("binh.le"), "")
		b.expectSignedIn(t, "/cases", "", "")
		b.cookies["__Secure-motcua"] = &http.Cookie{Name: "__Secure-motcua", Value: session.Value}
		b.expectSignedIn(t, "/cases", "", "")
		for _, path := range []string{"/api/v1/cases", "/api/v1/applicant/cases"} {
			expectPage(t, b.send(t, path, nil), http.StatusUnauthorized)
		}

		expectPage(t, b.send(t, "/public/sign-out", url.Values{}, "Sec-Fetch-Site: cross-site"), http.StatusForbidden)
		b.redirect(t, "/public/sign-out", url.Values{})
		thief := newBrowser(second, site)
		thief.cookies[session.Name] = session
		thief.expectSignedIn(t, "/public", "", "")

		// The provider still has a session for this computer's previous user, but must ask for a login again.
		b.redirect(t, callback(b, "", "hoa"), nil)
		b.expectSignedIn(t, "/public", loginOf("hoa"), "")
	})

	t.Run("never to another site, or to a page of the staff", func(t *testing.T) {
		for _, next := range []string{"https://evil.example/public", "//evil.example/public", `/\evil.example`, "/admin", "/public/../admin", "/publicity"} {
			b := newBrowser(first, site)
			if to := b.redirect(t, callback(b, next, "hoa"), nil); to != "/motcua/public" {
				t.Errorf("next=%s leads to %s", next, to)
			}
		}
	})

	t.Run("only the sign-in that this browser has begun", func(t *testing.T) {
		for part, what := range []string{"state", "nonce", "verifier"} {
			b := newBrowser(first, site)
			back := callback(b, "", "hoa")
			flow := b.cookies["__Secure-motcua-applicant-openid"]
			parts := strings.Split(flow.Value, "/")
			parts[part] += "A"
			flow.Value = strings.Join(parts, "/")
			if to := b.redirect(t, back, nil); to != "/motcua/public?sign-in=failed" || len(b.cookies) > 0 {
				t.Errorf("another %s leads to %s, with the cookies %v", what, to, b.cookies)
			}
		}

		victim := newBrowser(first, site)
		victim.redirect(t, callback(newBrowser(first, site), "", "mallory"), nil)
		victim.expectSignedIn(t, "/public", "", "")
	})

	t.Run("an officer is no applicant", func(t *testing.T) {
		var err error
		p.visitor.Jar, err = cookiejar.New(nil)
		check(t, err)
		b := newBrowser(first, site)
		b.redirect(t, p.signIn(t, b.redirect(t, "/sign-in/openid", nil), "binh.le"), nil)
		b.expectSignedIn(t, "/cases", "", "binh")
		b.expectSignedIn(t, "/public", "", "")
	})
}

func TestTheDemoSignsASampleCitizenIn(t *testing.T) {
	w := newFixture(t)
	demo := w.newNode(t, httpapi.Config{Demo: true})
	afar := newBrowser(demo, site)
	afar.redirect(t, "/public/sign-in", nil)
	afar.expectSignedIn(t, "/public", "", "")

	earlier, later := newBrowser(demo, "http://localhost"), newBrowser(demo, "http://localhost")
	earlier.redirect(t, "/public/sign-in", nil)
	earlier.expectSignedIn(t, "/public", "sample-citizen", "")
	later.redirect(t, "/public/sign-in", nil)
	earlier.expectSignedIn(t, "/public", "", "")

	// The same cookie is of no use on a server without a way to sign in, or after two hours.
	elsewhere := &browser{w.newNode(t, httpapi.Config{}), later.base, later.cookies}
	elsewhere.expectSignedIn(t, "/public", "", "")
	check(t, w.Advance(t.Context(), monday.Add(2*time.Hour-time.Second)))
	later.expectSignedIn(t, "/public", "sample-citizen", "")
	check(t, w.Advance(t.Context(), monday.Add(2*time.Hour+time.Second)))
	later.expectSignedIn(t, "/public", "", "")
}

// If sign-ins queued behind a hanging provider, they would use up the limit on concurrent public requests.
func TestConcurrentApplicantSignInsReachSlowOpenIDProviderInParallel(t *testing.T) {
	var arrived sync.WaitGroup
	arrived.Add(2)
	var met atomic.Int32
	provider := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		arrived.Done()
		arrived.Wait()
		if r.Context().Err() == nil { // a cancelled request means that the two did not overlap
			met.Add(1)
		}
		w.WriteHeader(http.StatusBadGateway)
	}))
	node := newFixture(t).newNode(t, httpapi.Config{ApplicantOpenID: &httpapi.OpenID{Issuer: provider.URL, ClientID: "motcua"}})

	var signIns sync.WaitGroup
	for range 2 {
		signIns.Go(func() {
			node.ServeHTTP(httptest.NewRecorder(), httptest.NewRequest(http.MethodGet, site+"/public/sign-in", nil))
		})
	}
	testenv.WaitFor(t, "both sign-ins to end", signIns.Wait)
	testenv.WaitFor(t, "both sign-ins to reach the provider", provider.Close)
	if met.Load() != 2 {
		t.Error("one sign-in waited until the other had timed out")
	}
}

func TestApplicantsSignInMakesBrowserForgetEarlierReceipt(t *testing.T) {
	node := newFixture(t).newNode(t, httpapi.Config{Demo: true, Public: whoIsThere})
	r := httptest.NewRequestWithContext(t.Context(), http.MethodGet, "http://localhost/public/sign-in", nil)
	r.RemoteAddr = "127.0.0.1:1234"
	got := httptest.NewRecorder()
	node.ServeHTTP(got, r)

	for _, cookie := range got.Result().Cookies() {
		if cookie.Name == "motcua-receipt" && cookie.MaxAge < 0 {
			return
		}
	}
	t.Errorf("the cookies %v do not delete the receipt", got.Result().Cookies())
}
