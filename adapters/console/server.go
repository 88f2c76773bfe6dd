package console

import (
	"bytes"
	"context"
	"errors"
	"io"
	"log/slog"
	"net/http"
	"net/url"
	"sync"
	"time"

	"github.com/motcua/motcua/adapters/httpapi"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/access"
	"github.com/motcua/motcua/engine/i18n"
)

// Config says who is let in, and where official systems are.
type Config struct {
	// Caller tells who asks, from the context of a request: what the server's sign-in found
	// out. Whom it does not know is sent to /sign-in. Required.
	Caller func(context.Context) (access.Identity, bool)
	// Access knows what they may see. Required.
	Access *access.Access
	// PublicURL is where people find the server, for the code on a receipt. "": where the
	// browser found it that prints one.
	PublicURL string
	// Systems are the addresses of official systems, by the names under which their
	// lists are kept: the way to a dossier that is only watched here.
	Systems map[string]string
	// Export writes what an auditor takes along: as "xes" the journal of a district, as "db"
	// a copy of the whole database, both without personal data. Nil: there is none.
	Export func(ctx context.Context, to io.Writer, as, district string, lang i18n.Lang) error
	// Demo has the pages tell the stories that [Scenarios] invites to.
	Demo bool
	// Log gets a record for each page that fails, without personal data. Nil: silence.
	Log *slog.Logger
}

// server makes the pages. It keeps nothing between two requests.
type server struct {
	Config
	engine *engine.Engine
	lately sync.Map // by district and language, *place: what happened there last
}

// New returns the signed-in console, to be served behind a sign-in that also turns away
// what pages of other sites send: httpapi.Config.Pages. It is safe for concurrent use. The
// engine stays the caller's, who has it Run.
func New(eng *engine.Engine, c Config) (http.Handler, error) {
	if eng == nil || c.Caller == nil || c.Access == nil {
		return nil, &engine.Error{Kind: engine.ErrInvalid, Message: i18n.Text{VI: "thiếu engine, Config.Who hoặc Config.Access", EN: "no engine, Config.Who or Config.Access"}}
	}
	if c.Log == nil {
		c.Log = slog.New(slog.DiscardHandler)
	}
	s, mux := &server{Config: c, engine: eng}, http.NewServeMux()
	mux.Handle("GET "+assets, http.HandlerFunc(asset))
	mux.HandleFunc("GET /lookup", s.lookUp) // for anybody
	mux.Handle("GET /{$}", s.page((*visit).desk))
	mux.Handle("POST /many", s.page((*visit).many))
	mux.Handle("GET /reception", s.page((*visit).reception))
	mux.Handle("POST /reception", s.page((*visit).receive))
	mux.Handle("GET /cases/{case}/{slip}", s.page((*visit).slip))
	mux.Handle("GET /register", s.page((*visit).register))
	mux.Handle("GET /find", s.page((*visit).find))
	mux.Handle("GET /city", s.page((*visit).city))
	mux.Handle("GET /audit", s.page((*visit).audit))
	mux.Handle("GET /audit/export/{as}", s.page((*visit).export))
	mux.Handle("GET /reading", s.page((*visit).reading))
	mux.Handle("GET /procedures", s.page((*visit).catalogue))
	mux.Handle("GET /procedures/{name}", s.page((*visit).procedure))
	mux.Handle("/editor", s.page((*visit).editor))
	mux.Handle("POST /editor/check", s.page((*visit).check))
	mux.Handle("POST /editor/publish", s.page((*visit).publish))
	mux.Handle("POST /editor/file", s.page((*visit).download))
	mux.Handle("/editor/walk", s.page((*visit).walk))
	mux.Handle("GET /cases", s.page((*visit).cases))
	mux.Handle("GET /cases/{case}", s.page((*visit).showCase))
	mux.Handle("POST /cases/{case}", s.page((*visit).do))
	if c.Demo {
		mux.Handle("GET /stories", s.page((*visit).leave))
		mux.Handle("GET /stories/{story}/{step}", s.page((*visit).follow))
	}
	mux.Handle("/", s.page(func(*visit) error { return errNoPage }))
	return mux, nil
}

var errNoPage = &engine.Error{Kind: engine.ErrNotFound, Message: i18n.Text{VI: "không có trang này", EN: "there is no such page"}}

// visit is one request of somebody who is signed in.
type visit struct {
	*server
	// Engine is the server's, except in a replay or a trial run.
	*engine.Engine
	w    http.ResponseWriter
	r    *http.Request
	who  access.Identity
	lang i18n.Lang
	now  time.Time
	home engine.District // theirs
	// opens are the procedures of which they may open a case: they work at a counter.
	opens []engine.DistrictProcedure
	// trial is set where a case is only tried: it has no page and no papers.
	trial bool
}

func (s *server) newRequest(w http.ResponseWriter, r *http.Request) *visit {
	return &visit{server: s, Engine: s.engine, w: w, r: r, lang: languageOf(r)}
}

// load reads what every signed-in page needs.
func (v *visit) load() (err error) {
	if v.now, err = v.Now(v.ctx()); err != nil {
		return err
	}
	if v.home, err = v.District(v.ctx(), v.who.District); err != nil {
		return err
	}
	v.opens, err = v.mayOpen()
	return err
}

func (v *visit) ctx() context.Context { return v.r.Context() }

func (v *visit) say(vi, en string, args ...any) string { return say(v.lang, vi, en, args...) }

// allDistricts is the district to pass to authorise for an operation that concerns them all.
const allDistricts = ""

// authorise returns an error unless the user may perform an operation in a district.
func (v *visit) authorise(op access.Operation, district string) error {
	return v.Access.Authorise(v.ctx(), v.who, op, access.Target{District: district})
}

// canReadPersonal reports whether the user may see the personal values of a case.
func (v *visit) canReadPersonal(c *engine.Case) (bool, error) {
	return v.Access.CanReadPersonal(v.ctx(), v.who, c.District, c.ID)
}

// redirect sends the browser to another page. It returns nil, so that a handler can end with it.
func (v *visit) redirect(to string) error {
	http.Redirect(v.w, v.r, to, http.StatusSeeOther)
	return nil
}

// Cookie lifetimes in seconds.
const (
	aboutAYear      = 1 << 25
	aboutTwelveDays = 1 << 20
)

// setCookie sets a cookie that scripts cannot read. maxAge is as in [http.Cookie].
func setCookie(w http.ResponseWriter, name, value, path string, maxAge int) {
	http.SetCookie(w, &http.Cookie{Name: name, Value: value, Path: path, MaxAge: maxAge, HttpOnly: true, SameSite: http.SameSiteLaxMode})
}

// otherLanguageURL returns the URL of the current page in the other language. It modifies q.
func (v *visit) otherLanguageURL(q url.Values) string {
	other := i18n.EN
	if v.lang == i18n.EN {
		other = i18n.VI
	}
	q.Set("lang", string(other))
	return address(v.r.URL.Path, q)
}

// badRequest returns an error that is shown with status 400. The cause may be nil.
func badRequest(cause error, vi, en string) error {
	return &engine.Error{Kind: engine.ErrInvalid, Message: text(vi, en), Err: cause}
}

func badDate(input string) error {
	return badRequest(nil, "không đọc được ngày «"+input+"»", "no date can be read in «"+input+"»")
}

// page answers with what a function writes, or says what is wrong.
func (s *server) page(write func(*visit) error) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		if chosen(w, r) {
			return
		}
		v := s.newRequest(w, r)
		var signedIn bool
		if v.who, signedIn = s.Caller(r.Context()); !signedIn {
			http.Redirect(w, r, "/sign-in?next="+url.QueryEscape(r.URL.RequestURI()), http.StatusSeeOther)
			return
		}
		err := v.load()
		if err == nil {
			err = write(v)
		}
		if err != nil {
			v.fail(err)
		}
	}
}

// chosen keeps the language that somebody chose, and reports whether they did.
func chosen(w http.ResponseWriter, r *http.Request) bool {
	q := r.URL.Query()
	if !q.Has("lang") {
		return false
	}
	setCookie(w, "lang", string(known(q.Get("lang"))), "/", aboutAYear)
	q.Del("lang")
	http.Redirect(w, r, address(r.URL.Path, q), http.StatusSeeOther)
	return true
}

// address is that of a page with a query.
func address(path string, q url.Values) string {
	return (&url.URL{Path: path, RawQuery: q.Encode()}).String()
}

// show writes a page. Nothing of it is sent if it cannot be made whole.
func (v *visit) show(status int, page string, view any) error {
	var b bytes.Buffer
	if err := write(&b, page, v.lang, view); err != nil {
		return err
	}
	h := v.w.Header()
	h.Set("Content-Type", "text/html; charset=utf-8")
	h.Set("Content-Security-Policy", "default-src 'self'; base-uri 'none'; form-action 'self'; frame-ancestors 'none'; object-src 'none'")
	v.w.WriteHeader(status)
	_, _ = v.w.Write(b.Bytes()) // who does not listen gets nothing
	return nil
}

// fail says what is wrong, as a page.
func (v *visit) fail(err error) {
	status, words := http.StatusInternalServerError, v.say("Máy chủ gặp lỗi, chưa có gì được ghi. Hãy thử lại.", "The server failed, and nothing was recorded. Please try again.")
	for _, k := range []struct {
		kind   error
		status int
	}{
		{access.ErrDenied, http.StatusForbidden}, {engine.ErrNotFound, http.StatusNotFound}, {engine.ErrInvalid, http.StatusBadRequest},
		{engine.ErrConflict, http.StatusConflict}, {engine.ErrUnavailable, http.StatusServiceUnavailable},
	} {
		if errors.Is(err, k.kind) {
			status = k.status
			break
		}
	}
	var said *engine.Error
	if status < http.StatusInternalServerError && errors.As(err, &said) {
		words = sentence(said.Message.In(v.lang)) // its hint speaks of the command line
	} else if status >= http.StatusInternalServerError {
		v.Log.ErrorContext(v.ctx(), "a page failed", "route", v.r.Pattern, "error", err)
	}
	if err := v.show(status, "fault.html", faultView{v.frame(v.say("Không xem được", "Not shown"), ""), words}); err != nil {
		http.Error(v.w, words, status)
	}
}

type faultView struct {
	frameView
	Words string
}

// languageOf is the language that somebody chose, or that their browser asks for;
// otherwise Vietnamese.
func languageOf(r *http.Request) i18n.Lang {
	if c, err := r.Cookie("lang"); err == nil {
		return known(c.Value)
	}
	return httpapi.Language(r)
}

func known(lang string) i18n.Lang {
	if lang == string(i18n.EN) {
		return i18n.EN
	}
	return i18n.VI
}
