package httpapi

import (
	"bytes"
	"cmp"
	"context"
	_ "embed"
	"errors"
	"html/template"
	"maps"
	"net/http"
	"net/url"
	"slices"
	"strings"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/access"
	"github.com/motcua/motcua/engine/i18n"
)

var (
	//go:embed signin.html
	signInTemplate string
	//go:embed signin.css
	signInStyle string
)

// signInPolicy admits the page's own style, and the fonts of the pages behind it.
var signInPolicy = "default-src 'none'; font-src 'self'; style-src 'self' " + HashSource(signInStyle) +
	"; form-action 'self'; base-uri 'none'; frame-ancestors 'none'"

var signInTemplates = parsePage(signInTemplate, template.FuncMap{"style": func() template.CSS { return template.CSS(signInStyle) }})

// signInPage is what the sign-in page shows.
type signInPage struct {
	Error string
	// Name is who is signed in, or whom an invitation is for; Place their district.
	Name, District string
	// PasswordSetAt is when the password was set that is to be changed, By who gave the link.
	PasswordSetAt, InvitedBy string

	Next           string // where they want to go
	Provider       string // that they may sign in by
	Districts      []districtChoice
	Scenarios      []persona // in a demonstration
	CanImpersonate bool      // anybody can be anybody

	HasConsole  bool // there are pages behind this one, whose fonts it wears
	Invitation  string
	Login       string
	NeedsFactor bool // a second factor
	FactorQR    template.HTML
	FactorKey   string
}

// districtChoice is a district, with people who may be played.
type districtChoice struct {
	ID, Title string
	Units     []unitChoice
}

// unitChoice are the people of a unit.
type unitChoice struct {
	Title    string
	Officers []persona
}

// persona is somebody to be. In a story, Title and Does tell it, and Next is where it begins.
type persona struct{ District, ID, Name, Title, Summary, Next string }

// homeURL is where somebody goes who wanted to go nowhere else.
func (s *server) homeURL() string {
	if s.Pages != nil {
		return "/"
	}
	return "/sign-in"
}

// mountSignIn mounts what signing in needs.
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

// canImpersonate reports whether somebody may be whom they like: in a demonstration, at this machine.
func (s *server) canImpersonate(r *http.Request) bool {
	return s.Demo && isLoopback(r.Host) && r.Header.Get("X-Forwarded-For") == ""
}

// signIn takes the form of the page. In a demonstration it names who to be.
func (s *server) signIn(w http.ResponseWriter, r *http.Request) {
	if !s.parseForm(w, r) {
		return
	}
	next := localURL(r.PostForm.Get("next"))
	var secret string
	var who access.Identity
	var err error
	if officer := r.PostForm.Get("as"); s.canImpersonate(r) && officer != "" {
		secret, who, err = s.Access.StartSession(r.Context(), r.PostForm.Get("district"), officer)
	} else {
		secret, who, err = s.Access.SignIn(r.Context(), access.Credentials{
			District: r.PostForm.Get("district"), Login: strings.TrimSpace(r.PostForm.Get("login")),
			Password: r.PostForm.Get("password"), Code: stripSpaces(r.PostForm.Get("code")), Address: r.RemoteAddr,
		})
	}
	if err == nil {
		err = s.replaceSession(w, r, secret, who)
	}
	if err != nil {
		s.renderSignIn(w, r, 0, signInPage{Next: next}, err)
		return
	}
	http.Redirect(w, r, cmp.Or(next, s.homeURL()), http.StatusSeeOther)
}

func (s *server) signOut(w http.ResponseWriter, r *http.Request) {
	if err := s.endSession(r); err != nil {
		s.writeError(w, r, err)
		return
	}
	s.clearCookie(w, r, s.cookieName(r))
	http.Redirect(w, r, "/sign-in", http.StatusSeeOther)
}

// renderSignIn writes the page, with what went wrong if something did.
func (s *server) renderSignIn(w http.ResponseWriter, r *http.Request, status int, page signInPage, formErr error) {
	lang := Language(r)
	if formErr != nil {
		p := s.problemFor(r, formErr)
		status, page.Error = p.Status, p.Detail
		var e *engine.Error
		if errors.As(formErr, &e) && slices.Contains([]error{access.ErrUnauthenticated, access.ErrDenied, access.ErrTooManyAttempts, engine.ErrInvalid}, e.Kind) {
			page.Error = e.Text().In(lang) // with what to do
		}
		maps.Copy(w.Header(), p.GetHeaders())
	}
	page.HasConsole = s.Pages != nil
	if err := s.fillSignIn(r, &page); err != nil {
		s.writeError(w, r, err)
		return
	}
	var body bytes.Buffer
	if err := signInTemplates[lang].Execute(&body, page); err != nil {
		s.writeError(w, r, err)
		return
	}
	w.Header().Set("Content-Security-Policy", signInPolicy)
	w.Header().Set("Content-Language", string(lang))
	w.Header().Set("Content-Type", "text/html; charset=utf-8")
	w.WriteHeader(status)
	_, _ = body.WriteTo(w) // who does not listen gets nothing
}

// fillSignIn says who is signed in already, or what there is to choose from.
func (s *server) fillSignIn(r *http.Request, page *signInPage) (err error) {
	if page.Invitation != "" {
		return nil
	}
	lang := Language(r)
	if who, signedIn := Caller(r.Context()); signedIn && (page.Error == "" || page.PasswordSetAt != "") {
		names, err := s.engine.Names(r.Context(), who.District)
		if err == nil {
			page.Name, page.District = displayNames(names, who, lang)
		}
		return err
	}
	if s.openID != nil {
		page.Provider = cmp.Or(s.openID.Title.In(lang), "OpenID")
	}
	if s.canImpersonate(r) && s.Scenarios != nil {
		scenarios, err := s.Scenarios(r.Context())
		if err != nil {
			return err
		}
		for _, sc := range scenarios {
			page.Scenarios = append(page.Scenarios, persona{District: sc.District, ID: sc.Officer, Title: sc.Title.In(lang), Summary: sc.Summary.In(lang), Next: sc.StartURL})
		}
	}
	all, err := s.engine.Districts(r.Context())
	if err != nil {
		return err
	}
	for _, id := range all {
		names, err := s.engine.Names(r.Context(), id)
		if err != nil {
			return err
		}
		p := districtChoice{ID: id, Title: names.District.In(lang)}
		if page.CanImpersonate = s.canImpersonate(r); page.CanImpersonate {
			if p.Units, err = s.personas(r.Context(), id, names, lang); err != nil {
				return err
			}
		}
		page.Districts = append(page.Districts, p)
	}
	return nil
}

// personas are the people of a district, each in the first unit that they work in.
func (s *server) personas(ctx context.Context, district string, names *engine.Names, lang i18n.Lang) ([]unitChoice, error) {
	org, err := s.engine.Organisation(ctx, district)
	if err != nil {
		return nil, err
	}
	var all []unitChoice
	seen := map[string]bool{}
	for _, u := range org.Units() {
		t := unitChoice{Title: u.Title.In(lang)}
		for _, o := range u.Officers {
			if !seen[o.ID] {
				t.Officers = append(t.Officers, persona{ID: o.ID, Name: names.Officer(o.ID)})
			}
			seen[o.ID] = true
		}
		if len(t.Officers) > 0 {
			all = append(all, t)
		}
	}
	return all, nil
}

// displayNames is what somebody and their district are called.
func displayNames(names *engine.Names, who access.Identity, lang i18n.Lang) (name, district string) {
	return names.Officer(who.Officer), names.District.In(lang)
}

// maxFormBytes is how many bytes a form here can have.
const maxFormBytes = 16 << 10

// parseForm reads the form that was sent. It reports false when it has answered that it cannot.
func (s *server) parseForm(w http.ResponseWriter, r *http.Request) bool {
	r.Body = http.MaxBytesReader(w, r.Body, maxFormBytes)
	err := r.ParseForm()
	if err == nil {
		return true
	}
	code := codeBody
	if _, ok := errors.AsType[*http.MaxBytesError](err); ok {
		code = codeTooLarge
	}
	s.reject(w, r, code)
	return false
}

// localURL is an address if it lies on this server, else "".
func localURL(address string) string {
	u, err := url.Parse(address)
	if err != nil || u.Scheme != "" || u.Host != "" || u.User != nil || !strings.HasPrefix(address, "/") ||
		strings.HasPrefix(address, "//") || strings.ContainsAny(address, "\\\t\r\n") {
		return ""
	}
	return address
}
