package httpapi

import (
	"cmp"
	"context"
	"fmt"
	"log/slog"
	"net/http"
	"net/url"
	"runtime/debug"
	"slices"
	"strings"
	"time"

	"github.com/motcua/motcua/adapters/internal/web"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/signin"
	"github.com/motcua/motcua/engine/view"
)

// protect is the outermost middleware. It sets the security headers, answers CORS preflight requests from allowed
// origins, and recovers from a panic in a handler. It rejects requests for an unknown host name. It also rejects
// requests that could change data, such as a POST, if they come from a site that is not allowed.
func (s *server) protect(next http.Handler) http.Handler {
	return http.HandlerFunc(func(inner http.ResponseWriter, r *http.Request) {
		writer := &statusWriter{ResponseWriter: inner, base: s.base}
		r = s.prepareRequest(r)
		s.setCommonHeaders(writer.Header(), r)
		defer s.recoverPanic(writer, r)

		isAllowedOrigin := s.allowOrigin(writer, r)
		switch {
		case !s.servesHost(r.Host):
			// Prevent DNS rebinding: an attacker could point a host name at this server to make the attacker's pages
			// same-origin.
			lang := web.Language(r)
			problem := newProblem(web.CodeHost, lang)
			problem.Detail = i18n.T("this host name is not allowed; use the server's public URL, or ask the operator to allow the name").In(lang)
			s.writeError(writer, r, problem)
		case isAllowedOrigin && isPreflight(r):
			// Answer before authentication, because browsers send no credentials with a preflight request.
			answerPreflight(writer)
		case !isAllowedOrigin && !isLookupOfOldBrowser(r) && (isPreflight(r) || s.origins.Check(r) != nil):
			// Prevent cross-site request forgery: a request from another site could use an officer's session cookie.
			// There are two exemptions:
			//
			//   - An allowed origin is safe, because allowOrigin has removed the request's cookies.
			//   - The public form for looking up a case would always fail the check in old browsers.
			s.reject(writer, r, web.CodeOrigin)
		default:
			next.ServeHTTP(writer, r)
			return
		}

		// Log the request here, because it did not reach authenticate, which logs all other requests.
		s.logRequest(r, stateOf(r), writer.status, 0)
	})
}

// setCommonHeaders sets the default headers of every response: the request ID, caching headers and security headers.
func (s *server) setCommonHeaders(header http.Header, r *http.Request) {
	header.Set(requestIDHeader, web.RequestOf(r.Context()).ID)
	header.Set("Cache-Control", "no-store") // a response can go stale just because time passes
	header.Set("Vary", "Accept-Language")

	header.Set("Cross-Origin-Resource-Policy", "same-origin")
	header.Set("Referrer-Policy", "no-referrer")
	header.Set("X-Content-Type-Options", "nosniff")
	if isAPI(r) { // pages set their own policy
		header.Set("Content-Security-Policy", "default-src 'none'; frame-ancestors 'none'")
	}
	if s.isSecure(r) {
		header.Set("Strict-Transport-Security", "max-age=31536000")
	}
}

// recoverPanic recovers from a panic in a handler, logs it, and responds with status 500. If the response has already
// begun, it aborts the response instead. It must be deferred directly, so that recover works.
func (s *server) recoverPanic(w *statusWriter, r *http.Request) {
	failure := recover()
	if failure == nil {
		return
	}

	s.Log.ErrorContext(r.Context(), "a request failed",
		"panic", fmt.Sprintf("%T", failure), "stack", string(debug.Stack()))
	if w.status != 0 {
		panic(http.ErrAbortHandler) // a partial response must not look complete
	}
	s.reject(w, r, web.CodeFailed)
}

// statusWriter is a ResponseWriter that records the response's status, which is 0 until the header is written.
//
// It also supports a server that is hosted under a path prefix, such as "/motcua". The base field holds that prefix,
// which is added to the Location header and to the paths of cookies.
type statusWriter struct {
	http.ResponseWriter
	base   string
	status int
}

func (w *statusWriter) WriteHeader(status int) {
	w.status = status

	// Set a default Retry-After here, so that it covers the pages as well as the API.
	if status == http.StatusServiceUnavailable && w.Header().Get("Retry-After") == "" {
		w.Header().Set("Retry-After", "1")
	}
	rebaseHeader(w.Header(), w.base)
	w.ResponseWriter.WriteHeader(status)
}

func (w *statusWriter) Write(b []byte) (int, error) {
	if w.status == 0 {
		w.WriteHeader(http.StatusOK)
	}
	// Drop the body of a redirect, because http.Redirect writes a link without the path prefix.
	if w.status == http.StatusSeeOther && w.base != "" {
		return len(b), nil
	}
	return w.ResponseWriter.Write(b)
}

// Unwrap gives http.ResponseController access to the underlying writer.
func (w *statusWriter) Unwrap() http.ResponseWriter { return w.ResponseWriter }

// servesHost reports whether the server accepts requests for host, which may include a port. It accepts loopback names,
// the host of [Config.PublicURL], and the names in [Config.Hosts].
func (s *server) servesHost(host string) bool {
	u := url.URL{Host: host}
	is := func(name string) bool { return name != "" && strings.EqualFold(u.Hostname(), name) }
	return isLoopback(host) || is(s.host) || slices.ContainsFunc(s.Hosts, is)
}

// isLoopback reports whether host is localhost, 127.0.0.1 or ::1. The host may include a port.
func isLoopback(host string) bool {
	u := url.URL{Host: host}
	return slices.Contains([]string{"localhost", "127.0.0.1", "::1"}, strings.ToLower(u.Hostname()))
}

// authenticate is the middleware that identifies the caller, whom handlers can then get from [stateOf]. It also sets a
// timeout on GET requests, and logs each request when it has finished.
func (s *server) authenticate(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		began := time.Now()
		state := new(requestState)
		r = r.WithContext(signin.BeginRequest(context.WithValue(r.Context(), requestStateKey{}, state)))

		// Only GET requests get a timeout. Other methods may change data, and after an interruption the caller would
		// not know how much had been changed.
		if r.Method == http.MethodGet {
			ctx, stop := web.WithTimeLimit(r.Context())
			defer stop()
			r = r.WithContext(ctx)
		}

		// Choose the status to log in case the handler writes none. If the handler returns, net/http sends 200. If it
		// panics, recoverPanic sends 500, but only after the request has been logged.
		defaultStatus := http.StatusInternalServerError
		defer func() {
			status := defaultStatus
			// The protect middleware wraps w in a statusWriter, but a test may use this middleware alone.
			if writer, ok := w.(*statusWriter); ok && writer.status != 0 {
				status = writer.status
			}
			s.logRequest(r, state, status, time.Since(began))
		}()

		s.admit(next, w, r)
		defaultStatus = http.StatusOK
	})
}

// admit authenticates the caller, stores the caller in the request's state, and calls the next handler. Anonymous
// requests are let through, because each handler decides whether it needs a caller. Requests to the applicants' pages
// and API go to [server.servePublic] instead.
//
// An external program may name the officer for whom it acts in the Acting-For header. admit writes an error response if
// that header is misused, or if the bearer token is invalid.
func (s *server) admit(next http.Handler, w http.ResponseWriter, r *http.Request) {
	// Applicants have their own credentials and limits, and an officer's session must be ignored on their routes.
	if isPublicPage(r.URL.Path) || isApplicantAPI(r.URL.Path) {
		s.servePublic(next, w, r)
		return
	}

	state := stateOf(r)
	var err error
	state.caller, err = s.identify(r)
	if err != nil {
		s.writeError(w, r, err)
		return
	}
	state.caller, err = addActingFor(r, state.caller)
	if err != nil {
		s.writeError(w, r, err)
		return
	}

	// Give an anonymous caller little time to send a body; a handler may extend the deadline. Set no deadline if there
	// is no body: net/http is then already reading ahead on the connection, and would cancel the request when the
	// deadline passed.
	isAnonymous := state.caller.District == ""
	if isAnonymous && r.ContentLength != 0 {
		limitBodyTime(w, bodyTimeout)
	}
	next.ServeHTTP(w, r)
}

// requestState records who sent a request. The context holds a pointer to it, so that a handler that signs someone in
// can update it for the request log.
type requestState struct {
	// caller is the authenticated officer or service. It is zero if there is neither.
	caller view.Identity
	// login is an applicant's ID. It is set if an applicant is signed in to the public pages, or if an external program
	// sent the request on an applicant's behalf.
	login string
}

type requestStateKey struct{}

// stateOf returns the record of who sent r, which the authenticate middleware has stored in the context. If there is no
// such record, stateOf returns a new, empty one.
func stateOf(r *http.Request) *requestState {
	state, ok := r.Context().Value(requestStateKey{}).(*requestState)
	if !ok {
		return new(requestState)
	}
	return state
}

// Caller returns the officer who sent the request with the given context. The request must have passed through the
// handler that [New] returns, as requests to [Config.Pages] do.
//
// Caller reports false for an anonymous request. It also reports false for a service, because services may not use the
// pages.
func Caller(ctx context.Context) (view.Identity, bool) {
	state, ok := ctx.Value(requestStateKey{}).(*requestState)
	if !ok || state.caller.Officer == "" || state.caller.Service != nil {
		return view.Identity{}, false
	}
	return state.caller, true
}

// logRequest reports a finished request to [Config.Observe] and [Config.Log]. It logs the route pattern, the status,
// the duration and the caller. It omits the URL and an applicant's ID, to keep personal data out of the log.
func (s *server) logRequest(r *http.Request, state *requestState, status int, took time.Duration) {
	if s.Observe != nil {
		s.Observe(r.Pattern, status, took)
	}

	attrs := []slog.Attr{
		slog.String("method", r.Method), slog.String("route", r.Pattern),
		slog.Int("status", status), slog.Int64("ms", took.Milliseconds()),
	}
	// An anonymous caller has no district. An external program that acts on its own behalf has no officer, and is
	// logged as ActorProgram.
	if who := &state.caller; who.District != "" {
		actor := cmp.Or(who.Officer, engine.ActorProgram)
		if state.login != "" { // an applicant's ID is personal data, and must not be logged
			actor = engine.ActorApplicant
		}
		attrs = append(attrs, slog.String("who", who.District+"/"+actor), slog.String("channel", string(who.Channel)))
		if who.Service != nil {
			attrs = append(attrs, slog.String("service", who.Service.Name))
		}
	}
	s.Log.LogAttrs(r.Context(), slog.LevelInfo, "answered", attrs...)
}
