package public

import (
	"context"
	"log/slog"
	"net/http"

	"github.com/motcua/motcua/adapters/internal/web"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/auth/signin"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
)

// Config configures the handler that [New] returns.
type Config struct {
	// Access limits the guesses at the code of a receipt. Required.
	Access *signin.Access
	// Login returns the id of the applicant who is signed in, from the context of a request. If it is nil, nobody
	// can apply, and the pages offer no sign-in.
	Login func(context.Context) (id string, ok bool)
	// PublicURL is the server's address, for the QR code on a slip. If it is empty, the address is taken from the
	// request.
	PublicURL string
	// Log receives a record for each page that fails, without personal data. If it is nil, nothing is logged.
	Log *slog.Logger
}

// server is the state that requests share.
type server struct {
	Config
	engine *engine.Engine
}

// New returns the handler of /lookup, /public and the paths below /public. It is safe for concurrent use. The caller
// still owns the engine and must call its Run method.
//
// The handler is for httpapi.Config.Public, and responds with status 500 to a request that has not passed through
// package httpapi. That package guards against cross-site requests, forbids caching and referrers, limits the requests
// in progress, and signs applicants in and out.
func New(eng *engine.Engine, config Config) (http.Handler, error) {
	if eng == nil || config.Access == nil {
		return nil, &errs.Error{Kind: errs.ErrInvalid, Message: i18n.T("the engine or Config.Access is missing")}
	}
	config.Log = web.Logger(config.Log)
	s := &server{Config: config, engine: eng}

	mux := http.NewServeMux()
	mux.HandleFunc("GET "+styleURL(), serveStyle)
	mux.Handle("/", s.handle(func(*request) error { return errNoPage }))

	// offer.go
	mux.Handle("GET /public", s.handle((*request).showHome))
	mux.Handle("GET /public/districts/{district}", s.handle((*request).showDistrict))
	mux.Handle("GET /public/districts/{district}/offers/{procedure}", s.handle((*request).showOffer))

	// apply.go
	mux.Handle("GET /public/districts/{district}/offers/{procedure}/apply", s.handle((*request).apply))
	mux.Handle("POST /public/districts/{district}/offers/{procedure}/apply", s.handle((*request).apply))

	mux.Handle("GET /lookup", s.handle((*request).lookUp))                                 // receipt.go
	mux.Handle("POST /lookup", s.handle((*request).lookUpTyped))                           // receipt.go
	mux.Handle("GET /public/cases", s.handle((*request).showCases))                        // case.go
	mux.Handle("GET /public/cases/{case}", s.handleCase((*request).showCase))              // case.go
	mux.Handle("GET /public/cases/{case}/papers/{id}", s.handleCase((*request).showPaper)) // paper.go
	mux.Handle("GET /public/cases/{case}/actions/{id}", s.handleCase((*request).act))      // action.go
	mux.Handle("POST /public/cases/{case}/actions/{id}", s.handleCase((*request).act))     // action.go
	return behindHTTPAPI(mux), nil
}

// behindHTTPAPI refuses the requests that have not passed through package httpapi, which gives each an id. Without its
// protection the pages would seem to work, while other sites could send their forms and caches could keep their cases.
func behindHTTPAPI(pages http.Handler) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		if web.RequestOf(r.Context()).ID == "" {
			http.Error(w, "the handler of public.New must be served as httpapi.Config.Public", http.StatusInternalServerError)
			return
		}
		pages.ServeHTTP(w, r)
	}
}

// handle adapts the handler of a page. If the handler returns an error, the error page is rendered.
func (s *server) handle(handler func(*request) error) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		if web.SwitchLanguage(w, r) { // the request only chose a language, and has been answered
			return
		}

		req := s.newRequest(w, r)
		if err := handler(req); err != nil {
			req.renderError(err)
		}
	}
}
