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
	"github.com/motcua/motcua/engine/auth/signin"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/view"
)

// protect is the outermost middleware. It sets security headers, rejects foreign hosts and origins, and turns a panic
// into a 500 response, or aborts a response that has begun.
func (s *server) protect(next http.Handler) http.Handler {
	return http.HandlerFunc(func(inner http.ResponseWriter, r *http.Request) {
		writer := &statusWriter{ResponseWriter: inner, base: s.base}
		r = s.arrive(r)
		s.setCommonHeaders(writer.Header(), r)
		defer s.recoverPanic(writer, r)

		isAllowedOrigin := s.allowOrigin(writer, r)
		switch {
		case !s.servesHost(r.Host):
			// A foreign name that resolves to this server would make its site's pages same-origin (DNS rebinding).
			lang := web.Language(r)
			problem := newProblem(web.CodeHost, lang)
			problem.Detail = i18n.T("this host name is not allowed; use the server's public URL, or ask the operator to allow the name").In(lang)
			s.writeError(writer, r, problem)
		case isAllowedOrigin && isPreflight(r):
			// A browser asks whether a page of one of Config.Origins may call the API. It sends no credentials with
			// that question, so the answer is given here, without authentication.
			answerPreflight(writer)
		case !isAllowedOrigin && !isLookupOfOldBrowser(r) && (isPreflight(r) || s.origins.Check(r) != nil):
			// Any other site gets no preflight, and may send no unsafe request, which could use a session. An
			// allowed origin is exempt, because allowOrigin has removed its cookies.
			s.reject(writer, r, web.CodeOrigin)
		default:
			next.ServeHTTP(writer, r)
			return
		}

		// This request did not reach authenticate, which logs all others.
		s.logRequest(r, stateOf(r), writer.status, 0)
	})
}

// setCommonHeaders sets the headers that every response begins with, most of them for security.
func (s *server) setCommonHeaders(header http.Header, r *http.Request) {
	header.Set(requestIDHeader, web.RequestOf(r.Context()).ID)
	header.Set("Cache-Control", "no-store") // time alone can change any response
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

// recoverPanic logs the panic of a handler, and responds with status 500. It must be deferred directly.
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

// statusWriter records the status of a response. It is 0 until the header is written. The
// header's paths get the base then.
type statusWriter struct {
	http.ResponseWriter
	base   string
	status int
}

func (w *statusWriter) WriteHeader(status int) {
	w.status = status

	// Doing this here covers the pages as well as the API.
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
	if w.status == http.StatusSeeOther && w.base != "" { // http.Redirect adds a link without the base
		return len(b), nil
	}
	return w.ResponseWriter.Write(b)
}

// Unwrap gives http.ResponseController access to the underlying writer.
func (w *statusWriter) Unwrap() http.ResponseWriter { return w.ResponseWriter }

// servesHost reports whether host, which may include a port, names this server.
func (s *server) servesHost(host string) bool {
	u := url.URL{Host: host}
	is := func(name string) bool { return name != "" && strings.EqualFold(u.Hostname(), name) }
	return isLoopback(host) || is(s.host) || slices.ContainsFunc(s.Hosts, is)
}

// isLoopback reports whether host, which may include a port, is a loopback name.
func isLoopback(host string) bool {
	u := url.URL{Host: host}
	return slices.Contains([]string{"localhost", "127.0.0.1", "::1"}, strings.ToLower(u.Hostname()))
}

// authenticate is the middleware that identifies the caller, with admit, and logs the request afterwards.
func (s *server) authenticate(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		began := time.Now()
		state := new(requestState)
		r = r.WithContext(signin.BeginRequest(context.WithValue(r.Context(), requestStateKey{}, state)))

		// Only a GET request gets the time limit of a query. Another method may make a change, and the caller of an
		// interrupted change would not know how far it got.
		if r.Method == http.MethodGet {
			ctx, stop := web.WithTimeLimit(r.Context())
			defer stop()
			r = r.WithContext(ctx)
		}

		// If the handler writes nothing, net/http sends 200. If it panics before writing, recoverPanic sends 500, but
		// only once the request has been logged.
		defaultStatus := http.StatusInternalServerError
		defer func() {
			status := defaultStatus
			// w is the statusWriter of protect, unless a test uses this middleware alone.
			if writer, ok := w.(*statusWriter); ok && writer.status != 0 {
				status = writer.status
			}
			s.logRequest(r, state, status, time.Since(began))
		}()

		s.admit(next, w, r)
		defaultStatus = http.StatusOK
	})
}

// admit identifies the caller, and passes the request on. It leaves the requests of applicants to servePublic. In the
// others it rejects a bad token, and a misuse of the header Acting-For, in which a service names the person for whom it
// acts. It lets anonymous requests through; handlers decide whether they need a caller.
func (s *server) admit(next http.Handler, w http.ResponseWriter, r *http.Request) {
	// Applicants have credentials and limits of their own, and an officer's session must not count here.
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

	// An anonymous caller gets little time to send a body. A handler may allow more, as that of the setup page does
	// once it has checked its link. Without a body, net/http is already reading ahead on the connection, and would
	// cancel the request when the deadline passed.
	isAnonymous := state.caller.District == ""
	if isAnonymous && r.ContentLength != 0 {
		limitBodyTime(w, bodyTimeout)
	}
	next.ServeHTTP(w, r)
}

// requestState holds the caller of a request, who changes with a sign-in.
type requestState struct {
	// caller is an officer or a service, or zero.
	caller view.Identity
	// login is the applicant for whom the service acts, or who is signed in to the public pages, or "".
	login string
}

type requestStateKey struct{}

// stateOf returns the state that authenticate attached to a request, or a throwaway
// value if there is none.
func stateOf(r *http.Request) *requestState {
	state, ok := r.Context().Value(requestStateKey{}).(*requestState)
	if !ok {
		return new(requestState)
	}
	return state
}

// Caller returns the officer who sent a request that passed through the handler of [New]. It
// reports false for an anonymous request, and for a service, which gets no pages.
func Caller(ctx context.Context) (view.Identity, bool) {
	state, ok := ctx.Value(requestStateKey{}).(*requestState)
	if !ok || state.caller.Officer == "" || state.caller.Service != nil {
		return view.Identity{}, false
	}
	return state.caller, true
}

// logRequest reports a finished request to Config.Observe and Config.Log.
func (s *server) logRequest(r *http.Request, state *requestState, status int, took time.Duration) {
	if s.Observe != nil {
		s.Observe(r.Pattern, status, took)
	}

	attrs := []slog.Attr{
		slog.String("method", r.Method), slog.String("route", r.Pattern),
		slog.Int("status", status), slog.Int64("ms", took.Milliseconds()),
	}
	// An anonymous caller has no district. A service that acts for nobody has no officer, and is logged as the program.
	if who := &state.caller; who.District != "" {
		actor := cmp.Or(who.Officer, engine.ActorProgram)
		if state.login != "" { // an applicant's id is personal, and must not be logged
			actor = engine.ActorApplicant
		}
		attrs = append(attrs, slog.String("who", who.District+"/"+actor), slog.String("channel", string(who.Channel)))
		if who.Service != nil {
			attrs = append(attrs, slog.String("service", who.Service.Name))
		}
	}
	s.Log.LogAttrs(r.Context(), slog.LevelInfo, "answered", attrs...)
}
