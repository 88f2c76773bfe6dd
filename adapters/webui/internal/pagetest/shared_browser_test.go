package pagetest

import (
	"fmt"
	"log/slog"
	"maps"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/motcua/motcua/adapters/httpapi"
	"github.com/motcua/motcua/adapters/internal/browsertest"
	"github.com/motcua/motcua/adapters/public"
	"github.com/motcua/motcua/adapters/webui"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/signin"
	"github.com/motcua/motcua/procedures"
)

// sharedBrowser is one browser that several people use in turn, at the sample ward's whole site with real sessions.
type sharedBrowser struct {
	*browsertest.Browser
	*fixture
	site string
}

// newSharedBrowser starts the site and a browser. The addresses /as?officer=ID and /as?applicant=ID stand in for an
// identity provider, and /broken drops the connection.
func newSharedBrowser(t *testing.T) *sharedBrowser {
	b := browsertest.Start(t)
	act := newFixtureOf(t, procedures.Load)
	file, err := procedures.District("phuong-hoan-kiem")
	act.check(err)
	act.load(string(file) + "apply_online: true\n")

	// With one complaint, the counter opens on that procedure unless it remembers another.
	_, err = act.in("phuong-hoan-kiem").OpenCase(t.Context(), engine.Opening{
		Procedure: "first-complaint",
		Command: engine.Command{
			Actor: "hoa",
			Input: map[string]any{"complainant": "Au Van Mot", "remote_area": false, "complaint": engine.OnPaper},
		},
	})
	act.check(err)

	access, err := signin.New(act.Engine, signin.Config{})
	act.check(err)
	officers, err := webui.New(act.Engine, webui.Config{Access: access, Caller: httpapi.Caller})
	act.check(err)
	applicants, err := public.New(act.Engine, public.Config{Access: access, Login: httpapi.Login})
	act.check(err)
	site, err := httpapi.New(act.Engine, httpapi.Config{
		Access: access, Pages: officers, Public: applicants, Log: slog.New(slog.DiscardHandler),
		ApplicantOpenID: &httpapi.OpenID{Issuer: "unused", ClientID: "motcua"},
	})
	act.check(err)

	mux := http.NewServeMux()
	mux.Handle("/", site)
	mux.Handle("/public/sign-in", http.RedirectHandler("/public", http.StatusSeeOther))
	mux.HandleFunc("/broken", func(http.ResponseWriter, *http.Request) { panic(http.ErrAbortHandler) })
	mux.HandleFunc("/as", func(w http.ResponseWriter, r *http.Request) {
		cookie, home := &http.Cookie{Name: "motcua", Path: "/", HttpOnly: true}, "/reception"
		var err error
		if login := r.FormValue("applicant"); login != "" {
			cookie.Name, home = "motcua-applicant", "/public/cases"
			cookie.Value, err = access.StartApplicantSession(r.Context(), login)
		} else {
			cookie.Value, _, err = access.StartSession(r.Context(), "phuong-hoan-kiem", r.FormValue("officer"))
		}
		if err != nil {
			t.Error(err)
		}
		http.SetCookie(w, cookie)
		http.Redirect(w, r, home, http.StatusSeeOther)
	})
	server := httptest.NewServer(mux)
	t.Cleanup(server.Close)

	b.Open(server.URL + "/public?lang=en")
	return &sharedBrowser{b, act, server.URL}
}

// What a person can find at the present page: what is shown or typed, and what scripts have stored.
const (
	onPage = `[document.title, document.body.innerHTML, ...[...document.querySelectorAll("input, textarea")].map((e) => e.value)]`
	stored = `[location.href, JSON.stringify([history.state, sessionStorage, localStorage])]`
)

// expectNoTrace presses Back to the start of the history, and Forward to its end. It fails if one of the words appears
// in what the JavaScript expression found gives at any page, or in a cookie.
func (s *sharedBrowser) expectNoTrace(when, found string, words ...string) {
	s.t.Helper()
	for _, delta := range []int{-1, 1} {
		for s.Step(delta) {
			text := s.Eval(found) + fmt.Sprint(s.Cookies())
			for _, word := range words {
				if strings.Contains(text, word) {
					s.t.Errorf("%s, %s gives away %q", when, s.Eval("location.href"), word)
				}
			}
		}
	}
}

func (s *sharedBrowser) expectCookies(want ...string) {
	s.t.Helper()
	if got := slices.Sorted(maps.Keys(s.Cookies())); !slices.Equal(got, want) {
		s.t.Errorf("the browser has the cookies %v, want %v", got, want)
	}
}

func (s *sharedBrowser) fill(name, value string) {
	s.t.Helper()
	s.Eval(fmt.Sprintf(`document.getElementsByName(%q)[0].focus()`, name))
	s.Press(value)
}

func (s *sharedBrowser) expectValue(name, want string) {
	s.t.Helper()
	if got := s.Eval(fmt.Sprintf(`document.getElementsByName(%q)[0].value`, name)); got != want {
		s.t.Errorf("%s holds %q, want %q", name, got, want)
	}
}

// apply fills in an application twice over: the form comes back, because it lacks a document.
func (s *sharedBrowser) apply(login, name, phone string) {
	s.t.Helper()
	s.Open(s.site + "/as?applicant=" + login)
	s.Open(s.site + "/public/districts/phuong-hoan-kiem/offers/marital-status-certificate/apply")
	s.fill("value.requester", name)
	s.Submit("Check before sending")
	s.expectValue("value.requester", name)
	s.fill("value.phone", phone)
	s.Submit("My cases")
}

// denounce receives a denunciation as Hoa. Her first attempt comes back, because it does not say whom it concerns.
func (s *sharedBrowser) denounce() {
	s.t.Helper()
	s.Open(s.site + "/as?officer=hoa")
	s.Open(s.site + "/reception?procedure=denunciation")
	s.fill("value.denouncer", "Au Thi Hai")
	s.fill("value.accused", "An officer")
	s.Eval(`document.getElementsByName("paper.denunciation")[0].click()`)
	s.Eval(`document.querySelector("form.opening").noValidate = true`)
	s.Submit("Receive")
	s.expectValue("value.denouncer", "Au Thi Hai")

	s.Eval(`document.getElementsByName("concerns")[0].value = "kien"`)
	for range 2 { // the form may first say who will read the case
		if s.Eval("location.pathname") == "/reception" {
			s.Submit("Receive")
		}
	}
	s.Expect("M-0001")
	if title := s.Eval("document.title"); strings.Contains(title, "M-0001") || strings.Contains(title, "enunciation") {
		s.t.Errorf("the history gets the title %q", title)
	}
}

func (s *sharedBrowser) signOfficerOut() {
	s.t.Helper()
	s.Eval(`document.querySelector(".top .menu").open = true`)
	s.Submit("Sign out")
}

func TestBackAndForwardShowNothingOfCitizensOrOfficersWhoSignedOut(t *testing.T) {
	for _, hasScripts := range []bool{true, false} {
		t.Run(fmt.Sprint("scripts=", hasScripts), func(t *testing.T) {
			s := newSharedBrowser(t)
			s.Scripts(hasScripts)
			found := onPage + ".concat(" + stored + ")"
			// Without scripts, an entry keeps its address, and so shows a blank form of the same procedure.
			denunciation := []string{"Au Thi Hai"}
			if hasScripts {
				denunciation = append(denunciation, "M-0001", `name="value.denouncer"`)
			}

			s.apply("lan", "Dang Thi Lan", "0900000111")
			s.Submit("Sign out")
			s.expectCookies("lang")
			s.apply("minh", "Ho Van Minh", "0900000222")
			s.expectNoTrace("for the second citizen", found, "Dang Thi Lan", "0900000111")
			s.Submit("Sign out")
			s.expectNoTrace("after both citizens", found, "Dang Thi Lan", "0900000111", "Ho Van Minh", "0900000222")

			s.denounce()
			s.signOfficerOut()
			s.expectCookies("lang")
			s.Open(s.site + "/as?officer=kien")
			s.expectNoTrace("for the accused", found, denunciation...)

			s.beginDenunciation()
			s.signOfficerOut()
			s.expectNoTrace("after both officers", found, "Au Thi Hai", "Vo Van Ba")
		})
	}
}

// beginDenunciation leaves a form half filled in.
func (s *sharedBrowser) beginDenunciation() {
	s.t.Helper()
	s.Open(s.site + "/reception?procedure=denunciation")
	s.fill("value.denouncer", "Vo Van Ba")
}

func TestSignInPageBehindBackDoesNotLeadToPreviousOfficersCase(t *testing.T) {
	s := newSharedBrowser(t)
	s.denounce()
	s.signOfficerOut()
	s.expectNoTrace("after the sign-out", onPage+".concat("+stored+")", "Au Thi Hai", "M-0001", "%3Ddenunciation")
}

func TestBackRestoresInputOnlyWhileItsAuthorIsSignedIn(t *testing.T) {
	s := newSharedBrowser(t)
	s.apply("lan", "Dang Thi Lan", "0900000111")
	s.Step(-1)
	s.expectValue("value.requester", "Dang Thi Lan")
	s.expectValue("value.phone", "0900000111")
	s.Step(-1)
	s.expectValue("value.requester", "Dang Thi Lan")
	s.Step(1)
	s.Step(1)

	s.check(s.Advance(t.Context(), monday.Add(48*time.Hour)))
	s.expectNoTrace("after the session has expired", onPage+".concat("+stored+")", "Dang Thi Lan", "0900000111")

	s.Open(s.site + "/as?officer=hoa")
	s.beginDenunciation()
	s.Submit("My work")
	s.Step(-1)
	s.expectValue("value.denouncer", "Vo Van Ba")

	s.Submit("My work")
	s.Open(s.site + "/as?officer=kien")
	s.expectNoTrace("after a sign-in without a sign-out", onPage+".concat("+stored+")", "Vo Van Ba", "hoa@")
}

func TestSignOutClosesOfficersOtherTabs(t *testing.T) {
	s := newSharedBrowser(t)
	s.denounce()
	other := s.NewTab()
	other.Open(s.site + "/reception")
	other.Eval(`document.querySelector(".top .menu").open = true`)
	other.Submit("Sign out")
	s.Await(`location.pathname === "/sign-in"`)
}

func TestCounterRemembersNoConfidentialProcedure(t *testing.T) {
	w := newDenouncingWard(t)
	form := denunciationForm("Âu Văn Hai", "-")
	blank := w.get(receptionist, denunciationURL)
	for _, input := range hidden.FindAllStringSubmatch(postedForm.FindString(blank.text), -1) {
		form.Set(input[1], input[2])
	}

	opened := w.post(receptionist, "/reception", form)
	w.expect(opened, http.StatusSeeOther)
	if cookies := fmt.Sprint(opened.Result().Cookies()); strings.Contains(cookies, "denunciation") {
		t.Errorf("the browser is told to keep %s", cookies)
	}
}

func TestBackRestoresApplicantsAnswersAfterConnectionBreaks(t *testing.T) {
	s := newSharedBrowser(t)
	s.Open(s.site + "/as?applicant=lan")
	s.Open(s.site + "/public/districts/phuong-hoan-kiem/offers/marital-status-certificate/apply")
	s.fill("value.requester", "Dang Thi Lan")
	s.Eval(`document.querySelector("form.fields button:not(.hid)").formAction = "/broken"`)
	s.Eval(`document.querySelector("form.fields button:not(.hid)").click()`)
	s.Await(`location.protocol === "chrome-error:"`)

	s.Step(-1)
	s.expectValue("value.requester", "Dang Thi Lan")
}
