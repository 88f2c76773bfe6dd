package httpapi

import (
	"bytes"
	"cmp"
	"context"
	_ "embed"
	"errors"
	"html/template"
	"maps"
	"net"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/access"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/view"
)

var (
	//go:embed signin.html
	signInPage string
	//go:embed signin.css
	signInStyle string
)

// signInPolicy admits the page's own style, and the fonts of the pages behind it.
var signInPolicy = "default-src 'none'; font-src 'self'; style-src 'self' " + HashSource(signInStyle) +
	"; form-action 'self'; base-uri 'none'; frame-ancestors 'none'"

var signInPages = parsePage(signInPage, template.FuncMap{"style": func() template.CSS { return template.CSS(signInStyle) }})

// door is what the sign-in page shows.
type door struct {
	Fault string
	// Name is who is signed in, or whom an invitation is for; Place their district.
	Name, Place string
	// Since is when the password was set that is to be changed, By who gave the link.
	Since, By string

	Next      string // where they want to go
	Provider  string // that they may sign in by
	Districts []place
	Stories   []player // in a demonstration
	Plays     bool     // anybody can be anybody

	Pages      bool // there are pages behind this one, whose fonts it wears
	Invitation string
	Login      string
	Needed     bool // a second factor
	Picture    template.HTML
	Key        string
}

// place is a district, with people who may be played.
type place struct {
	ID, Title string
	Units     []team
}

// team are the people of a unit.
type team struct {
	Title    string
	Officers []player
}

// player is somebody to be. In a story, Title and Does tell it, and Next is where it begins.
type player struct{ District, ID, Name, Title, Does, Next string }

// home is where somebody goes who wanted to go nowhere else.
func (s *server) home() string {
	if s.Pages != nil {
		return "/"
	}
	return "/sign-in"
}

// pages mounts what signing in needs.
func (s *server) pages() {
	s.mux.HandleFunc("GET /sign-in", s.showSignIn)
	s.mux.HandleFunc("POST /sign-in", s.signIn)
	s.mux.HandleFunc("POST /sign-out", s.signOut)
	s.mux.HandleFunc("GET /password", s.showPassword)
	s.mux.HandleFunc("POST /password", s.setPassword)
	if s.ids != nil {
		s.mux.HandleFunc("GET /sign-in/openid", s.toProvider)
		s.mux.HandleFunc("GET /sign-in/openid/back", s.fromProvider)
	}
}

func (s *server) showSignIn(w http.ResponseWriter, r *http.Request) {
	s.showDoor(w, r, http.StatusOK, door{Next: here(r.URL.Query().Get("next"))}, nil)
}

// plays reports whether somebody may be whom they like: in a demonstration, at this machine.
func (s *server) plays(r *http.Request) bool {
	return s.Demo && loopback(r.Host) && r.Header.Get("X-Forwarded-For") == ""
}

// signIn takes the form of the page. In a demonstration it names who to be.
func (s *server) signIn(w http.ResponseWriter, r *http.Request) {
	if !s.form(w, r) {
		return
	}
	next := here(r.PostForm.Get("next"))
	var secret string
	var who access.Identity
	var err error
	if officer := r.PostForm.Get("as"); s.plays(r) && officer != "" {
		secret, who, err = s.Access.StartSession(r.Context(), r.PostForm.Get("district"), officer)
	} else {
		secret, who, err = s.Access.SignIn(r.Context(), access.Credentials{
			District: r.PostForm.Get("district"), Login: strings.TrimSpace(r.PostForm.Get("login")),
			Password: r.PostForm.Get("password"), Code: spaceless(r.PostForm.Get("code")), Address: r.RemoteAddr,
		})
	}
	if err == nil {
		err = s.letIn(w, r, secret, who)
	}
	if err != nil {
		s.showDoor(w, r, 0, door{Next: next}, err)
		return
	}
	http.Redirect(w, r, cmp.Or(next, s.home()), http.StatusSeeOther)
}

func (s *server) signOut(w http.ResponseWriter, r *http.Request) {
	if err := s.leave(r); err != nil {
		s.fail(w, r, err)
		return
	}
	s.clearCookie(w, r, s.cookieName(r))
	http.Redirect(w, r, "/sign-in", http.StatusSeeOther)
}

// showPassword shows the form by which a password is set: by invitation, or in place of
// the one that somebody has.
func (s *server) showPassword(w http.ResponseWriter, r *http.Request) {
	if invitation := r.URL.Query().Get("invitation"); invitation != "" {
		s.invite(w, r, invitation, nil)
		return
	}
	s.showChange(w, r, nil)
}

func (s *server) showChange(w http.ResponseWriter, r *http.Request, fault error) {
	who, there := Caller(r.Context())
	if !there {
		http.Redirect(w, r, "/sign-in?next=/password", http.StatusSeeOther)
		return
	}
	d, lang := door{}, Language(r)
	has, err := s.Access.PasswordInfo(r.Context(), who)
	if err == nil {
		d.Since = has.Since.In(time.FixedZone("", int(view.DefaultOffset)*60)).Format("02/01/2006 15:04")
	}
	if err == nil && has.By.Officer != "" {
		var names *engine.Names
		if names, err = s.engine.Names(r.Context(), has.By.District); err == nil {
			d.By, _ = called(names, has.By, lang)
		}
	}
	if errors.Is(err, access.ErrUnauthenticated) {
		err = &engine.Error{Kind: access.ErrDenied, Message: say("tài khoản này chưa có mật khẩu; xin quản trị viên liên kết để đặt", "this account has no password; ask an administrator for a link to set one")}
	}
	s.showDoor(w, r, http.StatusOK, d, cmp.Or(fault, err))
}

// changePassword gives an officer another password, and their browser a session in place
// of the one that ends.
func (s *server) changePassword(w http.ResponseWriter, r *http.Request, who access.Identity, password, code, another string) error {
	err := s.Access.ChangePassword(r.Context(), who, access.Credentials{Password: password, Code: spaceless(code), Address: r.RemoteAddr}, another)
	if err != nil || who.Channel != engine.SignedIn {
		return err
	}
	secret, who, err := s.Access.StartPasswordSession(r.Context(), who)
	if err == nil {
		err = s.letIn(w, r, secret, who)
	}
	return err
}

// spaceless is a code as it was made: telephones show it as "123 456".
func spaceless(code string) string { return strings.ReplaceAll(code, " ", "") }

func (s *server) setPassword(w http.ResponseWriter, r *http.Request) {
	if !s.form(w, r) {
		return
	}
	invitation := r.PostForm.Get("invitation")
	who, there := Caller(r.Context())
	if invitation == "" && !there {
		s.showDoor(w, r, 0, door{Next: "/password"}, &engine.Error{Kind: access.ErrUnauthenticated, Message: say(
			"phiên đăng nhập đã hết, mật khẩu chưa đổi; hãy đăng nhập lại", "you are no longer signed in, and the password was not changed; sign in again")})
		return
	}
	if invitation == "" {
		if err := s.changePassword(w, r, who, r.PostForm.Get("current"), r.PostForm.Get("code"), r.PostForm.Get("password")); err != nil {
			s.showChange(w, r, err)
			return
		}
		http.Redirect(w, r, s.home(), http.StatusSeeOther)
		return
	}
	who, err := s.Access.SetPassword(r.Context(), invitation, r.PostForm.Get("password"), spaceless(r.PostForm.Get("code")))
	var secret string
	if err == nil {
		secret, who, err = s.Access.StartPasswordSession(r.Context(), who)
	}
	if err == nil {
		err = s.letIn(w, r, secret, who)
	}
	if err != nil {
		s.invite(w, r, invitation, err)
		return
	}
	http.Redirect(w, r, s.home(), http.StatusSeeOther)
}

// invite shows an invitation, and what was wrong with the form.
func (s *server) invite(w http.ResponseWriter, r *http.Request, secret string, fault error) {
	in, err := s.Access.Invitation(r.Context(), secret)
	if errors.Is(err, access.ErrUnauthenticated) {
		err = &engine.Error{Kind: access.ErrUnauthenticated, Message: say("liên kết này đã dùng hoặc đã hết hạn; xin quản trị viên liên kết mới", "this link was used or is too old; ask an administrator for a new one")}
	}
	if err != nil {
		s.showDoor(w, r, 0, door{}, err)
		return
	}
	factor, err := url.Parse(in.FactorURL)
	if err != nil {
		s.fail(w, r, err)
		return
	}
	picture, err := view.QRCode(in.FactorURL)
	if err != nil {
		s.fail(w, r, err)
		return
	}
	names, err := s.engine.Names(r.Context(), in.District)
	if err != nil {
		s.fail(w, r, err)
		return
	}
	d := door{Invitation: secret, Login: cmp.Or(names.Officers[in.Officer].Login, in.Officer), Needed: in.NeedsFactor, Picture: template.HTML(picture), Key: factor.Query().Get("secret")}
	d.Name, d.Place = called(names, in.Identity, Language(r))
	s.showDoor(w, r, http.StatusOK, d, fault)
}

// showDoor writes the page, with what went wrong if something did.
func (s *server) showDoor(w http.ResponseWriter, r *http.Request, status int, d door, fault error) {
	lang := Language(r)
	if fault != nil {
		p := s.problemFor(r, fault)
		status, d.Fault = p.Status, p.Detail
		var said *engine.Error
		if errors.As(fault, &said) && slices.Contains([]error{access.ErrUnauthenticated, access.ErrDenied, access.ErrTooManyAttempts, engine.ErrInvalid}, said.Kind) {
			d.Fault = said.Text().In(lang) // with what to do
		}
		maps.Copy(w.Header(), p.GetHeaders())
	}
	d.Pages = s.Pages != nil
	if err := s.furnish(r, &d); err != nil {
		s.fail(w, r, err)
		return
	}
	var page bytes.Buffer
	if err := signInPages[lang].Execute(&page, d); err != nil {
		s.fail(w, r, err)
		return
	}
	w.Header().Set("Content-Security-Policy", signInPolicy)
	w.Header().Set("Content-Language", string(lang))
	w.Header().Set("Content-Type", "text/html; charset=utf-8")
	w.WriteHeader(status)
	_, _ = page.WriteTo(w) // who does not listen gets nothing
}

// furnish says who is signed in already, or what there is to choose from.
func (s *server) furnish(r *http.Request, d *door) (err error) {
	if d.Invitation != "" {
		return nil
	}
	lang := Language(r)
	if who, there := Caller(r.Context()); there && (d.Fault == "" || d.Since != "") {
		names, err := s.engine.Names(r.Context(), who.District)
		if err == nil {
			d.Name, d.Place = called(names, who, lang)
		}
		return err
	}
	if s.ids != nil {
		d.Provider = cmp.Or(s.ids.Title.In(lang), "OpenID")
	}
	if s.plays(r) && s.Scenarios != nil {
		told, err := s.Scenarios(r.Context())
		if err != nil {
			return err
		}
		for _, t := range told {
			d.Stories = append(d.Stories, player{District: t.District, ID: t.Officer, Title: t.Title.In(lang), Does: t.Summary.In(lang), Next: t.StartURL})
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
		p := place{ID: id, Title: names.District.In(lang)}
		if d.Plays = s.plays(r); d.Plays {
			if p.Units, err = s.players(r.Context(), id, names, lang); err != nil {
				return err
			}
		}
		d.Districts = append(d.Districts, p)
	}
	return nil
}

// players are the people of a district, each in the first unit that they work in.
func (s *server) players(ctx context.Context, district string, names *engine.Names, lang i18n.Lang) ([]team, error) {
	org, err := s.engine.Organisation(ctx, district)
	if err != nil {
		return nil, err
	}
	var all []team
	seen := map[string]bool{}
	for _, u := range org.Units() {
		t := team{Title: u.Title.In(lang)}
		for _, o := range u.Officers {
			if !seen[o.ID] {
				t.Officers = append(t.Officers, player{ID: o.ID, Name: names.Officer(o.ID)})
			}
			seen[o.ID] = true
		}
		if len(t.Officers) > 0 {
			all = append(all, t)
		}
	}
	return all, nil
}

// called is what somebody and their district are called.
func called(names *engine.Names, who access.Identity, lang i18n.Lang) (name, place string) {
	return names.Officer(who.Officer), names.District.In(lang)
}

// mostOfForm is how many bytes a form here can have.
const mostOfForm = 16 << 10

// form reads the form that was sent. It reports false when it has answered that it cannot.
func (s *server) form(w http.ResponseWriter, r *http.Request) bool {
	r.Body = http.MaxBytesReader(w, r.Body, mostOfForm)
	err := r.ParseForm()
	if err == nil {
		return true
	}
	code := codeBody
	if _, ok := errors.AsType[*http.MaxBytesError](err); ok {
		code = codeLarge
	}
	s.reject(w, r, code)
	return false
}

// here is an address if it lies on this server, else "".
func here(address string) string {
	u, err := url.Parse(address)
	if err != nil || u.Scheme != "" || u.Host != "" || u.User != nil || !strings.HasPrefix(address, "/") ||
		strings.HasPrefix(address, "//") || strings.ContainsAny(address, "\\\t\r\n") {
		return ""
	}
	return address
}

// sender is the address that a request comes from: what a proxy on this machine says last
// of it, else that of the connection.
func sender(r *http.Request) string {
	host, _, err := net.SplitHostPort(r.RemoteAddr)
	if err != nil {
		return r.RemoteAddr
	}
	if ip := net.ParseIP(host); ip != nil && ip.IsLoopback() {
		if said := r.Header.Values("X-Forwarded-For"); len(said) > 0 {
			last := said[len(said)-1]
			return strings.TrimSpace(last[strings.LastIndexByte(last, ',')+1:])
		}
	}
	return host
}
