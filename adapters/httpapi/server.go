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
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/signin"
)

// apiPrefix is the path prefix of all operations.
const apiPrefix = "/api/v1"

// Config configures the handler that [New] returns.
type Config struct {
	// Access authenticates callers, and manages their sessions and tokens. It is required.
	Access *signin.Access
	// PublicURL is the server's address for browsers, such as "https://motcua.example.vn" or
	// "https://example.vn/motcua". If it has a path, links, redirects and cookies use that path as a prefix.
	//
	// Requests for any other host name are rejected, except for loopback names and the names in Hosts. Unsafe
	// cross-origin requests, such as a POST from a site that is not in Origins, are also rejected.
	PublicURL string
	// Hosts lists additional host names to accept, such as the name that programs use inside a cluster. Links still
	// point to PublicURL.
	Hosts []string
	// Origins lists the sites whose pages may call the API from a browser (CORS), such as "https://portal.example".
	// These pages must send a token, because their cookies are ignored.
	Origins []string
	// TrustedProxies lists the addresses whose X-Forwarded-For and X-Request-Id headers are trusted. The default is the
	// loopback addresses. List any other reverse proxy here, because failed sign-ins are limited by client address.
	TrustedProxies []netip.Prefix
	// Language is the language of responses and pages, unless a request asks for another. The default is the engine's
	// language.
	Language i18n.Lang
	// InDistrictLanguage makes the API use the language of the caller's district in place of Language: Vietnamese in
	// Viet Nam, and English elsewhere.
	InDistrictLanguage bool
	// Feeds is how many event streams (GET /api/v1/feed) one officer may have open at once. Zero means 32.
	Feeds int
	// Log receives a record for each request and each failure, without personal data. The default is [slog.Default].
	Log *slog.Logger
	// Observe, if set, is called after each request, for example to record metrics. It gets the route pattern, never
	// the URL.
	Observe func(route string, status int, took time.Duration)
	// Pages, if set, serves the web UI for officers. It gets the requests outside /api/ that are not for the sign-in
	// pages or for Public. It can call [Caller] to learn who is signed in.
	Pages http.Handler
	// Public, if set, serves the pages for applicants: /lookup, /public and the paths under /public. It can call
	// [Login] to learn which applicant is signed in. Officers' sessions are ignored on these pages.
	Public http.Handler
	// IsInternal says that PublicURL is on an internal network, which applicants cannot reach. The API then leaves that
	// address off the receipts and other printable forms that it serves to applicants.
	IsInternal bool
	// Stopping, if set, is a channel that you close at shutdown to end all open event streams.
	Stopping <-chan struct{}
	// OpenID, if set, is an identity provider that officers can use instead of a password.
	OpenID *OpenID
	// ApplicantOpenID, if set, is the identity provider with which applicants sign in to Public.
	ApplicantOpenID *OpenID
	// Demo lets visitors sign in as any officer, without a password. If ApplicantOpenID is nil, they can also sign in
	// as a sample applicant. The sign-in page redirects to /demo, where the Pages handler must list the officers to
	// choose from.
	//
	// This applies only to requests from a loopback address that have a loopback name in the Host header, and no
	// X-Forwarded-For header. A demo server should still listen only on a loopback address.
	Demo bool
}

// server holds the state that all requests share.
type server struct {
	Config
	engine       *engine.Engine
	checkpointer *audit.Checkpointer
	mux          *web.Mux
	api          huma.API
	// openID is nil unless Config.OpenID is set, and applicantOpenID is nil unless Config.ApplicantOpenID is set.
	openID, applicantOpenID *openIDClient
	// These quotas limit concurrent requests from applicants:
	//
	//   - publicQuota counts requests without a token, per IP address.
	//   - portalQuota counts requests per portal, which is an external program that acts for applicants.
	//   - loginQuota counts the same requests as portalQuota, but per applicant.
	publicQuota, portalQuota, loginQuota *quota
	// host and base are the host name and the path prefix from PublicURL. origins detects cross-origin requests.
	host, base string
	origins    *http.CrossOriginProtection
	tails      tails
}

// New returns an HTTP handler that serves the API under /api/v1, the sign-in pages, [Config.Pages] and [Config.Public].
// The handler is safe for concurrent use. New does not start the engine, so the caller must still call its Run method.
//
// New returns ErrInvalid if eng or Config.Access is nil, or if an address or OpenID setting is invalid.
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
		mux:          new(web.Mux),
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

	return web.Router{Handler: srv.protect(srv.authenticate(http.HandlerFunc(srv.route))), Mux: srv.mux}, nil
}

// addProviders creates the OpenID Connect clients for officers and for applicants, if they are configured.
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

// parseAddresses validates [Config.PublicURL] and [Config.Origins] when the server is created. It sets s.host and
// s.base from the public URL, and normalises the origins so that they can be compared with Origin headers.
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
		// Trust the server's own origin explicitly. If a browser sends no Sec-Fetch-Site, its Origin is compared with
		// Host. A proxy may have rewritten Host, and the server's own forms would then be rejected as cross-origin.
		if err := s.origins.AddTrustedOrigin(public.Scheme + "://" + public.Host); err != nil {
			return err
		}
	}

	s.Origins = slices.Clone(s.Origins) // do not modify the slice that was passed to New
	for i, address := range s.Origins {
		origin, ok := ParseOrigin(address)
		if !ok {
			return &errs.Error{Kind: errs.ErrInvalid, Message: i18n.T("each entry in Origins must look like https://host")}
		}
		s.Origins[i] = origin
	}
	return nil
}

// route dispatches a request to a registered route or, if none matches, to the handlers of the web pages. It writes 404
// and 405 responses itself, as JSON. The mux would write them as plain text, and would redirect a path that is not
// clean.
func (s *server) route(w http.ResponseWriter, r *http.Request) {
	// Check the escaped path, because a client can name a case by a key of its own choosing, which may contain slashes.
	if escaped := r.URL.EscapedPath(); path.Clean(escaped) != escaped {
		s.reject(w, r, web.CodeNoRoute)
		return
	}

	handler, pattern := s.mux.Handler(r)
	if pattern != "" {
		s.mux.ServeHTTP(w, r) // call the mux rather than handler, because only the mux sets the pattern and path values
		return
	}
	if pages := s.pagesFor(r); pages != nil {
		pages.ServeHTTP(w, r)
		return
	}

	// Run the mux's error handler to tell a wrong method from an unknown path. It sets Allow only for a wrong method.
	probe := &headerRecorder{header: http.Header{}}
	handler.ServeHTTP(probe, r)
	if allow := probe.header.Get("Allow"); allow != "" {
		w.Header().Set("Allow", allow)
		s.reject(w, r, web.CodeMethod)
		return
	}
	s.reject(w, r, web.CodeNoRoute)
}

// pagesFor returns the handler for a request that matches no registered route. This is [Config.Public] for the
// applicants' pages, and [Config.Pages] for other pages. It returns nil for a path under /api/, or if the handler is
// not configured.
func (s *server) pagesFor(r *http.Request) http.Handler {
	switch {
	case isAPI(r): // an API client needs a JSON error, not a page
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
