package public

import (
	"context"
	"log/slog"
	"net/http"

	"github.com/motcua/motcua/adapters/internal/web"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/signin"
)

// Config configures the handler that [New] returns.
type Config struct {
	// Access rate-limits attempts to guess the access code on a receipt. It is required.
	Access *signin.Access
	// Login returns the id of the signed-in applicant, given a request's context. It returns false if nobody is signed
	// in. If Login is nil, the pages offer neither sign-in nor online applications.
	Login func(context.Context) (id string, ok bool)
	// PublicURL is the server's external URL, which goes into the QR code on a receipt or other printable form. If it
	// is empty, the URL is derived from the request.
	PublicURL string
	// Log receives a record for each page that fails, without personal data. The default is [slog.Default].
	Log *slog.Logger
}

// server holds the state that all requests share.
type server struct {
	Config
	engine *engine.Engine
}

// New returns the HTTP handler of the website for applicants. It serves /lookup, /public and the paths below /public,
// and is safe for concurrent use. The caller still owns the engine, and must call its Run method.
//
// The handler must be installed as httpapi.Config.Public, and responds with status 500 if it is served in any other
// way. It relies on package httpapi to block cross-site requests, forbid caching and referrers, limit concurrent
// requests, and sign applicants in and out.
func New(eng *engine.Engine, config Config) (http.Handler, error) {
	if eng == nil || config.Access == nil {
		return nil, &errs.Error{Kind: errs.ErrInvalid, Message: i18n.T("the engine or Config.Access is missing")}
	}
	config.Log = web.Logger(config.Log)
	s := &server{Config: config, engine: eng}

	mux := new(web.Mux)
	mux.HandleFunc("GET "+styleURL(), serveAsset("text/css", styleSheet()))
	mux.HandleFunc("GET "+scriptURL(), serveAsset("text/javascript", web.PersonScript))
	mux.Handle("/", s.handle(func(*request) error { return errNoPage }))

	mux.Handle("GET /public", s.handle((*request).showHome))
	mux.Handle("GET /public/districts/{district}", s.handle((*request).showDistrict))
	mux.Handle("GET /public/districts/{district}/offers/{procedure}", s.handle((*request).showOffer))

	mux.Handle("GET /public/districts/{district}/offers/{procedure}/apply", s.handle((*request).apply))
	mux.Handle("POST /public/districts/{district}/offers/{procedure}/apply", s.handle((*request).apply))

	mux.Handle("GET /lookup", s.handle((*request).lookUp))
	mux.Handle("POST /lookup", s.handle((*request).lookUpTyped))
	mux.Handle("GET /public/cases", s.handle((*request).showCases))
	mux.Handle("GET /public/cases/{case}", s.handleCase((*request).showCase))
	mux.Handle("GET /public/cases/{case}/papers/{id}", s.handleCase((*request).showPaper))
	mux.Handle("GET /public/cases/{case}/actions/{id}", s.handleCase((*request).act))
	mux.Handle("POST /public/cases/{case}/actions/{id}", s.handleCase((*request).act))
	return web.Router{Handler: behindHTTPAPI(mux), Mux: mux}, nil
}

// behindHTTPAPI wraps a handler so that it rejects any request that has not passed through package httpapi, which gives
// every request an id. This exposes a wrong setup. Without httpapi the pages would seem to work, but other sites could
// forge form submissions, and caches could store applicants' cases.
func behindHTTPAPI(pages http.Handler) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		if web.RequestOf(r.Context()).ID == "" {
			http.Error(w, "the handler of public.New must be served as httpapi.Config.Public", http.StatusInternalServerError)
			return
		}
		pages.ServeHTTP(w, r)
	}
}

// handle converts a page handler to an http.HandlerFunc. If the page handler returns an error, the visitor gets an
// error page.
func (s *server) handle(handler func(*request) error) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		if web.SwitchLanguage(w, r) { // the request only changed the language, and the response has been sent
			return
		}

		req := s.newRequest(w, r)
		if err := handler(req); err != nil {
			req.renderError(err)
		}
	}
}
