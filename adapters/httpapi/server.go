package httpapi

import (
	"context"
	"log/slog"
	"net/http"
	"net/url"
	"path"
	"strings"
	"time"

	"github.com/danielgtaylor/huma/v2"
	"github.com/danielgtaylor/huma/v2/adapters/humago"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/access"
	"github.com/motcua/motcua/engine/i18n"
)

// apiPrefix is where the operations lie.
const apiPrefix = "/api/v1"

// Config says who is let in, and how the server is known.
type Config struct {
	// Access knows people and what they may do. Required.
	Access *access.Access
	// PublicURL is where browsers find the server, as "https://motcua.example.vn": what
	// comes for another host, or from the page of another site, is refused. Loopback is
	// always answered. Empty: loopback only.
	PublicURL string
	// Log gets a record for each request and each failure, without personal data. Nil:
	// silence.
	Log *slog.Logger
	// Observe, if set, hears of each answer: its route, never the address.
	Observe func(route string, status int, took time.Duration)
	// Pages answers what lies outside of /api, and knows from [Caller] who is there. Nil:
	// nothing does.
	Pages http.Handler
	// Stopping, once closed, ends answers that would go on for ever. Nil: they do.
	Stopping <-chan struct{}
	// OpenID is an identity provider by which people sign in, beside their passwords. Nil:
	// none.
	OpenID *OpenID
	// Demo lets anybody sign in as anybody by one click.
	Demo bool
	// Scenarios are what a demonstration invites to, before its people. Nil: nothing.
	Scenarios func(context.Context) ([]Scenario, error)
}

// Scenario invites somebody to be an officer for a while.
type Scenario struct {
	District, Officer string
	Title, Summary    i18n.Text
	StartURL          string // the address of its first page
}

// server answers requests.
type server struct {
	Config
	engine *engine.Engine
	mux    *http.ServeMux
	api    huma.API
	openID *openIDClient // nil without OpenID
	// host is that of PublicURL; origins tells pages of other sites.
	host    string
	origins *http.CrossOriginProtection
	tails   tails
}

// New returns a handler for /api/ and whatever signing in needs. It is safe for
// concurrent use. The engine stays the caller's, who has it Run.
func New(e *engine.Engine, c Config) (http.Handler, error) {
	if e == nil || c.Access == nil {
		return nil, &engine.Error{Kind: engine.ErrInvalid, Message: text("thiếu engine hoặc Config.Access", "no engine, or no Config.Access")}
	}
	if c.Log == nil {
		c.Log = slog.New(slog.DiscardHandler)
	}
	s := &server{Config: c, engine: e, mux: http.NewServeMux(), origins: http.NewCrossOriginProtection()}
	s.tails.all = map[tailKey]*tail{}
	if c.PublicURL != "" {
		u, err := url.Parse(c.PublicURL)
		if err != nil || u.Host == "" || u.Scheme != "https" && u.Scheme != "http" || strings.Trim(u.Path, "/") != "" {
			return nil, &engine.Error{Kind: engine.ErrInvalid, Message: text("PublicURL phải có dạng https://tên-máy", "PublicURL must look like https://host")}
		}
		s.host = u.Hostname()
		if err := s.origins.AddTrustedOrigin(u.Scheme + "://" + u.Host); err != nil {
			return nil, err
		}
	}
	if c.OpenID != nil {
		client, err := newOpenIDClient(c.OpenID)
		if err != nil {
			return nil, err
		}
		s.openID = client
	}
	s.api = humago.NewWithPrefix(s.mux, apiPrefix, s.humaConfig())
	s.api.UseMiddleware(s.beginCall)
	for i := range operations {
		operations[i].mount(s, operations[i].describe(s))
	}
	if err := s.serveOpenAPI(); err != nil {
		return nil, err
	}
	s.mountSignIn()
	return s.protect(s.authenticate(http.HandlerFunc(s.route))), nil
}

// route finds the operation. The mux would answer what it does not know in plain text,
// and send a request with a strange path elsewhere.
func (s *server) route(w http.ResponseWriter, r *http.Request) {
	if path.Clean(r.URL.Path) != r.URL.Path {
		s.reject(w, r, codeNoRoute)
		return
	}
	h, pattern := s.mux.Handler(r)
	switch {
	case pattern != "":
		s.mux.ServeHTTP(w, r)
		return
	case !isAPI(r) && s.Pages != nil:
		s.Pages.ServeHTTP(w, r)
		return
	}
	probe := &headerRecorder{header: http.Header{}}
	h.ServeHTTP(probe, r)
	if allow := probe.header.Get("Allow"); allow != "" {
		w.Header().Set("Allow", allow)
		s.reject(w, r, codeMethod)
		return
	}
	s.reject(w, r, codeNoRoute)
}

func isAPI(r *http.Request) bool { return strings.HasPrefix(r.URL.Path, "/api/") }

// headerRecorder takes an answer that nobody reads but for its header.
type headerRecorder struct{ header http.Header }

func (h *headerRecorder) Header() http.Header { return h.header }

func (h *headerRecorder) Write(b []byte) (int, error) { return len(b), nil }

func (h *headerRecorder) WriteHeader(int) {}

func text(vi, en string) i18n.Text { return i18n.Text{VI: vi, EN: en} }
