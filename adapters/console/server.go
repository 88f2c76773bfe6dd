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
	engine   *engine.Engine
	activity sync.Map // by district and language, *place: what happened there last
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
	mux.Handle("GET "+assetPrefix, http.HandlerFunc(serveAsset))
	mux.HandleFunc("GET /lookup", s.serveLookup) // for anybody
	mux.Handle("GET /{$}", s.handle((*request).showDesk))
	mux.Handle("POST /many", s.handle((*request).postBulk))
	mux.Handle("GET /reception", s.handle((*request).showReception))
	mux.Handle("POST /reception", s.handle((*request).postReception))
	mux.Handle("GET /cases/{case}/{slip}", s.handle((*request).showSlip))
	mux.Handle("GET /register", s.handle((*request).showRegister))
	mux.Handle("GET /find", s.handle((*request).search))
	mux.Handle("GET /city", s.handle((*request).showCity))
	mux.Handle("GET /audit", s.handle((*request).showAudit))
	mux.Handle("GET /audit/export/{as}", s.handle((*request).export))
	mux.Handle("GET /reading", s.handle((*request).showLegend))
	mux.Handle("GET /procedures", s.handle((*request).showCatalogue))
	mux.Handle("GET /procedures/{name}", s.handle((*request).showProcedure))
	mux.Handle("/editor", s.handle((*request).showEditor))
	mux.Handle("POST /editor/check", s.handle((*request).checkFile))
	mux.Handle("POST /editor/publish", s.handle((*request).publishFile))
	mux.Handle("POST /editor/file", s.handle((*request).downloadFile))
	mux.Handle("/editor/walk", s.handle((*request).runTrial))
	mux.Handle("GET /cases", s.handle((*request).showCaseList))
	mux.Handle("GET /cases/{case}", s.handle((*request).showCase))
	mux.Handle("POST /cases/{case}", s.handle((*request).postCommand))
	if c.Demo {
		mux.Handle("GET /stories", s.handle((*request).leaveScenario))
		mux.Handle("GET /stories/{story}/{step}", s.handle((*request).goToStep))
	}
	mux.Handle("/", s.handle(func(*request) error { return errNoPage }))
	return mux, nil
}

var errNoPage = &engine.Error{Kind: engine.ErrNotFound, Message: i18n.Text{VI: "không có trang này", EN: "there is no such page"}}

// request is one request of somebody who is signed in.
type request struct {
	*server
	// Engine is the server's, except in a replay or a trial run.
	*engine.Engine
	w    http.ResponseWriter
	r    *http.Request
	user access.Identity
	lang i18n.Lang
	now  time.Time
	home engine.District // theirs
	// openable are the procedures of which they may open a case: they work at a counter.
	openable []engine.DistrictProcedure
	// isTrial is set where a case is only tried: it has no page and no papers.
	isTrial bool
}

func (s *server) newRequest(w http.ResponseWriter, r *http.Request) *request {
	return &request{server: s, Engine: s.engine, w: w, r: r, lang: requestLanguage(r)}
}

// load reads what every signed-in page needs.
func (req *request) load() (err error) {
	if req.now, err = req.Now(req.ctx()); err != nil {
		return err
	}
	if req.home, err = req.District(req.ctx(), req.user.District); err != nil {
		return err
	}
	req.openable, err = req.openableProcedures()
	return err
}

func (req *request) ctx() context.Context { return req.r.Context() }

func (req *request) say(vi, en string, args ...any) string { return say(req.lang, vi, en, args...) }

// allDistricts is the district to pass to authorise for an operation that concerns them all.
const allDistricts = ""

// authorise returns an error unless the user may perform an operation in a district.
func (req *request) authorise(op access.Operation, district string) error {
	return req.Access.Authorise(req.ctx(), req.user, op, access.Target{District: district})
}

// canReadPersonal reports whether the user may see the personal values of a case.
func (req *request) canReadPersonal(c *engine.Case) (bool, error) {
	return req.Access.CanReadPersonal(req.ctx(), req.user, c.District, c.ID)
}

// redirect sends the browser to another page. It returns nil, so that a handler can end with it.
func (req *request) redirect(to string) error {
	http.Redirect(req.w, req.r, to, http.StatusSeeOther)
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
func (req *request) otherLanguageURL(q url.Values) string {
	other := i18n.EN
	if req.lang == i18n.EN {
		other = i18n.VI
	}
	q.Set("lang", string(other))
	return buildURL(req.r.URL.Path, q)
}

// badRequest returns an error that is shown with status 400. The cause may be nil.
func badRequest(cause error, vi, en string) error {
	return &engine.Error{Kind: engine.ErrInvalid, Message: text(vi, en), Err: cause}
}

func badDate(input string) error {
	return badRequest(nil, "không đọc được ngày «"+input+"»", "no date can be read in «"+input+"»")
}

// handle answers with what a function writes, or says what is wrong.
func (s *server) handle(handler func(*request) error) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		if switchLanguage(w, r) {
			return
		}
		req := s.newRequest(w, r)
		var signedIn bool
		if req.user, signedIn = s.Caller(r.Context()); !signedIn {
			http.Redirect(w, r, "/sign-in?next="+url.QueryEscape(r.URL.RequestURI()), http.StatusSeeOther)
			return
		}
		err := req.load()
		if err == nil {
			err = handler(req)
		}
		if err != nil {
			req.renderError(err)
		}
	}
}

// switchLanguage keeps the language that somebody chose, and reports whether they did.
func switchLanguage(w http.ResponseWriter, r *http.Request) bool {
	q := r.URL.Query()
	if !q.Has("lang") {
		return false
	}
	setCookie(w, "lang", string(parseLang(q.Get("lang"))), "/", aboutAYear)
	q.Del("lang")
	http.Redirect(w, r, buildURL(r.URL.Path, q), http.StatusSeeOther)
	return true
}

// buildURL is that of a page with a query.
func buildURL(path string, q url.Values) string {
	return (&url.URL{Path: path, RawQuery: q.Encode()}).String()
}

// render writes a page. Nothing of it is sent if it cannot be made whole.
func (req *request) render(status int, name string, model any) error {
	var b bytes.Buffer
	if err := execute(&b, name, req.lang, model); err != nil {
		return err
	}
	h := req.w.Header()
	h.Set("Content-Type", "text/html; charset=utf-8")
	h.Set("Content-Security-Policy", "default-src 'self'; base-uri 'none'; form-action 'self'; frame-ancestors 'none'; object-src 'none'")
	req.w.WriteHeader(status)
	_, _ = req.w.Write(b.Bytes()) // who does not listen gets nothing
	return nil
}

// renderError says what is wrong, as a page.
func (req *request) renderError(err error) {
	status, message := http.StatusInternalServerError, req.say("Máy chủ gặp lỗi, chưa có gì được ghi. Hãy thử lại.", "The server failed, and nothing was recorded. Please try again.")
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
	var e *engine.Error
	if status < http.StatusInternalServerError && errors.As(err, &e) {
		message = sentence(e.Message.In(req.lang)) // its hint speaks of the command line
	} else if status >= http.StatusInternalServerError {
		req.Log.ErrorContext(req.ctx(), "a page failed", "route", req.r.Pattern, "error", err)
	}
	if err := req.render(status, "fault.html", errorPage{req.newLayout(req.say("Không xem được", "Not shown"), ""), message}); err != nil {
		http.Error(req.w, message, status)
	}
}

type errorPage struct {
	layout
	Message string
}

// requestLanguage is the language that somebody chose, or that their browser asks for;
// otherwise Vietnamese.
func requestLanguage(r *http.Request) i18n.Lang {
	if c, err := r.Cookie("lang"); err == nil {
		return parseLang(c.Value)
	}
	return httpapi.Language(r)
}

func parseLang(lang string) i18n.Lang {
	if lang == string(i18n.EN) {
		return i18n.EN
	}
	return i18n.VI
}
