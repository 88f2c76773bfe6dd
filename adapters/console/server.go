package console

import (
	"context"
	"errors"
	"io"
	"log/slog"
	"net/http"
	"net/url"
	"sync"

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

var errNoPage = &engine.Error{Kind: engine.ErrNotFound, Message: i18n.Text{VI: "không có trang này", EN: "there is no such page"}}

// badRequest returns an error that is shown with status 400. The cause may be nil.
func badRequest(cause error, vi, en string) error {
	return &engine.Error{Kind: engine.ErrInvalid, Message: text(vi, en), Err: cause}
}

func badDate(input string) error {
	return badRequest(nil, "không đọc được ngày «"+input+"»", "no date can be read in «"+input+"»")
}

type errorPage struct {
	layout
	Message string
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
	if err := req.render(status, "error.html", errorPage{req.newLayout(req.say("Không xem được", "Not shown"), ""), message}); err != nil {
		http.Error(req.w, message, status)
	}
}
