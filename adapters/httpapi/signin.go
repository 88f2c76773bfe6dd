package httpapi

import (
	"bytes"
	"cmp"
	_ "embed"
	"errors"
	"html/template"
	"maps"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"sync"

	"github.com/motcua/motcua/adapters/internal/web"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/signin"
)

var (
	//go:embed signin.html
	signInTemplate string
	//go:embed signin.css
	signInRules string
	signInStyle = web.Style + signInRules
)

// signInPolicy allows the page's inline style.
var signInPolicy = "default-src 'none'; style-src " + web.HashSource(signInStyle) +
	"; form-action 'self'; base-uri 'none'; frame-ancestors 'none'"

var signInTemplates = sync.OnceValue(func() map[i18n.Lang]*template.Template {
	return parsePage(signInTemplate, template.FuncMap{"style": func() template.CSS { return template.CSS(signInStyle) }})
})

// signInPage is the model of signin.html, which serves all sign-in and password forms.
// The fields that are set select the form.
type signInPage struct {
	Error string
	// Name and District describe the officer who is signed in or invited.
	Name, District string
	// PasswordSetAt is when the current password was set, and InvitedBy who issued the
	// invitation for it.
	PasswordSetAt, InvitedBy string

	Next           string // where to go after signing in
	Provider       string // the label of the OpenID button
	Districts      []districtChoice
	CanImpersonate bool // the visitor can pick any officer
	NeedsSetup     bool // there is no district

	HasConsole  bool   // the guide and the public look-up are served
	Invitation  string // the secret of the invitation
	Login       string
	NeedsFactor bool // the officer must set up a second factor
	FactorQR    template.HTML
	FactorKey   string
}

// districtChoice is a district to sign in to. Units is set only in a demo.
type districtChoice struct {
	ID, Title string
	Units     []unitChoice
}

// unitChoice lists the officers of a unit.
type unitChoice struct {
	Title    string
	Officers []persona
}

// persona is an officer whom a demo visitor can play.
type persona struct{ ID, Name string }

// landingURL returns the target of the redirect after signing in. next is the page that the user asked for, or "".
// Unless they asked for a particular page, the web UI chooses their home page.
func (s *server) landingURL(next string) string {
	switch {
	case s.Pages == nil:
		return cmp.Or(next, "/sign-in")
	case next == "", next == "/":
		return "/?" + web.SignedInParameter
	}
	return next
}

// mountSignIn registers the sign-in and password pages.
func (s *server) mountSignIn() {
	s.mux.HandleFunc("GET /sign-in", s.showSignIn)
	s.mux.HandleFunc("POST /sign-in", s.signIn)
	s.mux.HandleFunc("POST /sign-out", s.signOut)
	s.mux.HandleFunc("GET /password", s.showPassword)
	s.mux.HandleFunc("POST /password", s.setPassword)
	if s.openID != nil {
		s.mux.HandleFunc("GET /sign-in/openid", s.beginOpenID)
		s.mux.HandleFunc("GET /sign-in/openid/back", s.finishOpenID)
	}
}

func (s *server) showSignIn(w http.ResponseWriter, r *http.Request) {
	s.renderSignIn(w, r, http.StatusOK, signInPage{Next: localURL(r.URL.Query().Get("next"))}, nil)
}

// canImpersonate reports whether the visitor may sign in as any officer. That requires a
// demo and a direct request from this machine.
func (s *server) canImpersonate(r *http.Request) bool {
	return s.Demo && isLoopback(r.Host) && r.Header.Get("X-Forwarded-For") == ""
}

// signIn handles the sign-in form. In a demo, the field "as" names the officer to play.
func (s *server) signIn(w http.ResponseWriter, r *http.Request) {
	if !s.parseForm(w, r) {
		return
	}
	next := localURL(r.PostForm.Get("next"))
	var secret string
	var who engine.Identity
	var err error
	if officer := r.PostForm.Get("as"); s.canImpersonate(r) && officer != "" {
		secret, who, err = s.Access.StartSession(r.Context(), r.PostForm.Get("district"), officer)
	} else {
		secret, who, err = s.Access.SignIn(r.Context(), signin.Credentials{
			District: r.PostForm.Get("district"), Login: strings.TrimSpace(r.PostForm.Get("login")),
			Password: r.PostForm.Get("password"), Code: stripSpaces(r.PostForm.Get("code")), Address: r.RemoteAddr, Device: s.device(r),
		})
	}
	if err != nil {
		s.renderSignIn(w, r, 0, signInPage{Next: next}, err)
		return
	}
	if err := s.replaceSession(w, r, secret, who); err != nil {
		s.renderSignIn(w, r, 0, signInPage{Next: next}, err)
		return
	}
	http.Redirect(w, r, s.landingURL(next), http.StatusSeeOther)
}

func (s *server) signOut(w http.ResponseWriter, r *http.Request) {
	if err := s.endSession(r); err != nil {
		s.writeError(w, r, err)
		return
	}
	s.clearCookie(w, r, s.cookieName(r))
	http.Redirect(w, r, "/sign-in", http.StatusSeeOther)
}

// renderSignIn renders the page. If formErr is not nil, it is shown and determines the
// status.
func (s *server) renderSignIn(w http.ResponseWriter, r *http.Request, status int, page signInPage, formErr error) {
	lang := web.PageLanguage(r)
	if formErr != nil {
		p := s.problemFor(r, lang, formErr)
		status, page.Error = p.Status, p.Detail
		maps.Copy(w.Header(), p.GetHeaders())
	}
	page.HasConsole = s.Pages != nil
	if err := s.fillSignIn(r, &page); err != nil {
		s.writeError(w, r, err)
		return
	}
	var body bytes.Buffer
	if err := signInTemplates()[lang].Execute(&body, page); err != nil {
		s.writeError(w, r, err)
		return
	}
	w.Header().Set("Content-Security-Policy", signInPolicy)
	w.Header().Set("Content-Language", string(lang))
	w.Header().Set("Content-Type", "text/html; charset=utf-8")
	w.WriteHeader(status)
	_, _ = w.Write(web.RequestOf(r.Context()).Rebase(body.Bytes())) // a failed write means that the client has gone
}

// fillSignIn adds the officer who is already signed in or, otherwise, the choices for
// signing in.
func (s *server) fillSignIn(r *http.Request, page *signInPage) (err error) {
	if page.Invitation != "" {
		return nil
	}
	lang := web.PageLanguage(r)
	if who, signedIn := Caller(r.Context()); signedIn && (page.Error == "" || page.PasswordSetAt != "") {
		rosters, err := signin.ReadOfficers(r.Context(), s.engine, who.District)
		page.Name, page.District = displayNames(rosters, who, lang)
		return err
	}
	if s.openID != nil {
		page.Provider = cmp.Or(s.openID.Title.In(lang), "OpenID")
	}
	titles, err := s.engine.DistrictTitles(r.Context())
	if err == nil && len(titles) == 0 && s.Pages != nil {
		page.NeedsSetup, _ = admin.IsEmpty(r.Context(), s.engine) // in doubt, the form is shown
	}
	var rosters signin.Officers
	if page.CanImpersonate = s.canImpersonate(r) && len(titles) > 0; page.CanImpersonate {
		rosters, err = signin.ReadOfficers(r.Context(), s.engine, "")
	}
	if err != nil {
		return err
	}
	for _, id := range slices.Sorted(maps.Keys(titles)) {
		p := districtChoice{ID: id, Title: titles[id].In(lang)}
		if rosters[id].Organisation != nil {
			p.Units = personas(rosters[id], lang)
		}
		page.Districts = append(page.Districts, p)
	}
	return nil
}

// personas returns the officers of a district, each under the first unit they belong to.
func personas(roster signin.Roster, lang i18n.Lang) (all []unitChoice) {
	seen := map[string]bool{}
	for _, u := range roster.Organisation.Units() {
		t := unitChoice{Title: u.Title.In(lang)}
		for _, o := range u.Officers {
			if !seen[o.ID] {
				t.Officers = append(t.Officers, persona{ID: o.ID, Name: cmp.Or(roster.People[o.ID].Name, o.ID)})
			}
			seen[o.ID] = true
		}
		if len(t.Officers) > 0 {
			all = append(all, t)
		}
	}
	return all
}

// displayNames returns the display names of an officer and their district.
func displayNames(rosters signin.Officers, who engine.Identity, lang i18n.Lang) (name, district string) {
	roster := rosters[who.District]
	return cmp.Or(roster.People[who.Officer].Name, who.Officer), roster.Title.In(lang)
}

// parseForm parses the posted form. On failure it writes the error response and returns
// false.
func (s *server) parseForm(w http.ResponseWriter, r *http.Request) bool {
	r.Body = http.MaxBytesReader(w, r.Body, maxAnonymousBytes)
	err := r.ParseForm()
	if err == nil {
		return true
	}
	code := web.CodeBody
	if _, ok := errors.AsType[*http.MaxBytesError](err); ok {
		code = web.CodeTooLarge
	}
	s.reject(w, r, code)
	return false
}

// localURL returns address if it is a path on this server, and "" otherwise. This
// prevents open redirects.
func localURL(address string) string {
	u, err := url.Parse(address)
	if err != nil || u.Scheme != "" || u.Host != "" || u.User != nil || !strings.HasPrefix(address, "/") ||
		strings.HasPrefix(address, "//") || strings.ContainsAny(address, "\\\t\r\n") {
		return ""
	}
	return address
}
