package httpapi

import (
	"cmp"
	"log/slog"
	"net/http"
	"net/netip"
	"path"
	"slices"
	"strings"
	"time"

	"github.com/danielgtaylor/huma/v2"
	"github.com/danielgtaylor/huma/v2/adapters/humago"

	"github.com/motcua/motcua/adapters/internal/web"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/audit"
	"github.com/motcua/motcua/engine/auth/signin"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
)

// apiPrefix is the path prefix of all operations.
const apiPrefix = "/api/v1"

// Config configures the handler that [New] returns.
type Config struct {
	// Access authenticates callers, and keeps their tokens. Required.
	Access *signin.Access
	// PublicURL is the server's address for browsers, such as "https://motcua.example.vn" or
	// "https://example.vn/motcua". Links, redirects and cookies then lie under its path.
	// Requests for another host, and unsafe cross-origin requests, are rejected. Loopback is
	// always served, and so are Hosts.
	PublicURL string
	// Hosts are further host names that are served, such as the one by which programs reach the
	// server inside a cluster. Links still lead to PublicURL.
	Hosts []string
	// Origins are the sites whose pages may call the API from a browser (CORS), such as
	// "https://portal.example". They must send a token; session cookies are ignored.
	Origins []string
	// TrustedProxies are the machines whose X-Forwarded-For and X-Request-Id are trusted. The
	// default is this machine. Failed sign-ins are counted by the client's address.
	TrustedProxies []netip.Prefix
	// Language is the language of responses and pages, unless a request asks for another. The default is the
	// engine's.
	Language i18n.Lang
	// Feeds is how many feeds one officer may have open. Zero means 32.
	Feeds int
	// Log receives a record for each request and each failure, without personal data. If it
	// is nil, nothing is logged.
	Log *slog.Logger
	// Observe, if set, is called after each request with the route pattern, never the URL.
	Observe func(route string, status int, took time.Duration)
	// Pages, if set, handles the remaining paths outside /api. It can call [Caller] to learn
	// who is signed in.
	Pages http.Handler
	// Public, if set, handles the pages for applicants: /lookup, /public and the paths under /public. It can call
	// [Login] to learn who is signed in. No officer is signed in there.
	Public http.Handler
	// IsInternal says that applicants cannot reach PublicURL, so their slips do not lead there.
	IsInternal bool
	// Stopping, if set, ends all open feeds when it is closed.
	Stopping <-chan struct{}
	// OpenID, if set, is an identity provider that officers can use instead of a password.
	OpenID *OpenID
	// ApplicantOpenID, if set, is the identity provider with which applicants sign in to Public.
	ApplicantOpenID *OpenID
	// Demo lets visitors from this machine sign in with one click: as any officer or, without ApplicantOpenID, as a
	// sample citizen. Pages must then offer the officers at /demo, to which the sign-in page leads.
	Demo bool
}

type server struct {
	Config
	engine       *engine.Engine
	checkpointer *audit.Checkpointer
	mux          *http.ServeMux
	api          huma.API
	// openID and applicantOpenID are nil without Config.OpenID and Config.ApplicantOpenID.
	openID, applicantOpenID *openIDClient
	// publicQuota counts the requests of applicants by their address, and portalQuota those of services by name.
	// loginQuota counts the latter again, by the login for which they act.
	publicQuota, portalQuota, loginQuota *quota
	// host and base are the host name and the path in PublicURL; origins detects cross-origin requests.
	host, base string
	origins    *http.CrossOriginProtection
	tails      tails
}

// New returns a handler for /api/, the sign-in pages, Config.Pages and Config.Public. It is safe for
// concurrent use. The caller still owns the engine and must call its Run method.
func New(eng *engine.Engine, config Config) (http.Handler, error) {
	if eng == nil || config.Access == nil {
		return nil, &errs.Error{Kind: errs.ErrInvalid, Message: i18n.T("the engine or Config.Access is missing")}
	}
	config.Log = web.Logger(config.Log)
	config.Language = cmp.Or(config.Language, eng.Language())

	srv := &server{
		Config:       config,
		engine:       eng,
		checkpointer: audit.NewCheckpointer(eng),
		mux:          http.NewServeMux(),
		origins:      http.NewCrossOriginProtection(),
		tails:        tails{all: map[tailKey]*tail{}},

		publicQuota: newQuota(maxPublicRequests, maxRequestsPerAddress, maxRequestsWhenCrowded),
		portalQuota: newQuota(maxPortalRequests, maxRequestsPerPortal, maxRequestsPerPortal),
		loginQuota:  newQuota(maxPortalRequests, maxRequestsPerLogin, maxRequestsWhenCrowded),
	}
	if err := srv.parseAddresses(); err != nil {
		return nil, err
	}
	if err := srv.addProviders(); err != nil {
		return nil, err
	}

	srv.api = humago.NewWithPrefix(srv.mux, apiPrefix, srv.humaConfig())
	srv.api.UseMiddleware(srv.beginCall)
	for i := range operations {
		operations[i].mount(srv, operations[i].describe(srv))
	}
	if err := srv.serveOpenAPI(); err != nil {
		return nil, err
	}
	srv.mountSignIn()
	srv.mountApplicantSignIn()

	return srv.protect(srv.authenticate(http.HandlerFunc(srv.route))), nil
}

// addProviders makes a client for each identity provider that is configured.
func (s *server) addProviders() (err error) {
	if s.OpenID != nil {
		s.openID, err = newOpenIDClient(s.OpenID, officersAudience(s.OpenID.Claim))
		if err != nil {
			return err
		}
	}
	if s.ApplicantOpenID != nil {
		s.applicantOpenID, err = newOpenIDClient(s.ApplicantOpenID, applicantsAudience)
	}
	return err
}

// parseAddresses checks PublicURL and Origins, and keeps them in the form that requests are compared with.
func (s *server) parseAddresses() error {
	if s.PublicURL != "" {
		public, ok := ParsePublicURL(s.PublicURL)
		if !ok {
			return &errs.Error{
				Kind:    errs.ErrInvalid,
				Message: i18n.T("PublicURL must look like https://host or https://host/path"),
			}
		}
		s.host = public.Hostname()
		s.base = public.Path
		// If a browser sends no Sec-Fetch-Site, its Origin is compared with Host. A proxy may have rewritten Host, and
		// the server's own forms would then be refused as cross-origin.
		if err := s.origins.AddTrustedOrigin(public.Scheme + "://" + public.Host); err != nil {
			return err
		}
	}

	s.Origins = slices.Clone(s.Origins) // the original belongs to the caller of New
	for i, address := range s.Origins {
		origin, ok := ParseOrigin(address)
		if !ok {
			return &errs.Error{Kind: errs.ErrInvalid, Message: i18n.T("each of Origins must look like https://host")}
		}
		s.Origins[i] = origin
	}
	return nil
}

// route dispatches a request. It handles misses itself, because the mux would report
// them in plain text and would redirect a path that is not clean.
func (s *server) route(w http.ResponseWriter, r *http.Request) {
	// Test the escaped path, because the key of a case may have slashes of its own.
	if escaped := r.URL.EscapedPath(); path.Clean(escaped) != escaped {
		s.reject(w, r, web.CodeNoRoute)
		return
	}

	handler, pattern := s.mux.Handler(r)
	if pattern != "" {
		s.mux.ServeHTTP(w, r) // unlike handler, the mux sets the request's pattern and path values
		return
	}
	if pages := s.pagesFor(r); pages != nil {
		pages.ServeHTTP(w, r)
		return
	}

	// The mux's own response tells a wrong method from an unknown path: only the first has the header Allow.
	probe := &headerRecorder{header: http.Header{}}
	handler.ServeHTTP(probe, r)
	if allow := probe.header.Get("Allow"); allow != "" {
		w.Header().Set("Allow", allow)
		s.reject(w, r, web.CodeMethod)
		return
	}
	s.reject(w, r, web.CodeNoRoute)
}

// pagesFor returns the handler of a path that the mux does not know, or nil.
func (s *server) pagesFor(r *http.Request) http.Handler {
	switch {
	case isAPI(r): // it gets a problem that a program can read, and not a page
		return nil
	case isPublicPage(r.URL.Path):
		return s.Public
	}
	return s.Pages
}

func isAPI(r *http.Request) bool { return strings.HasPrefix(r.URL.Path, "/api/") }

// headerRecorder is a ResponseWriter that keeps the header and discards the rest.
type headerRecorder struct{ header http.Header }

func (h *headerRecorder) Header() http.Header         { return h.header }
func (h *headerRecorder) Write(b []byte) (int, error) { return len(b), nil }
func (h *headerRecorder) WriteHeader(int)             {}
