package httpapi

import (
	"context"
	"errors"
	"log/slog"
	"net/http"
	"strings"
	"time"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/access"
)

// logRecord is what the log tells of a request: nothing that somebody typed.
type logRecord struct {
	caller       access.Identity
	caseID       string // of the case
	invited      string // the officer who may set a password by it
	readPersonal bool   // they saw personal values or reasons
}

type logRecordKey struct{}

// recordOf is the visit of a request that came through authenticate.
func recordOf(r *http.Request) *logRecord {
	rec, ok := r.Context().Value(logRecordKey{}).(*logRecord)
	if !ok {
		return new(logRecord)
	}
	return rec
}

// Caller tells who sent a request that came through the handler of New.
func Caller(ctx context.Context) (access.Identity, bool) {
	rec, ok := ctx.Value(logRecordKey{}).(*logRecord)
	if !ok || rec.caller.Officer == "" {
		return access.Identity{}, false
	}
	return rec.caller, true
}

// authenticate finds out who sends a request: by a token, or by the cookie of a session. What
// needs nobody is answered to anybody. Afterwards it tells the log and whoever observes.
func (s *server) authenticate(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		rec, began := new(logRecord), time.Now()
		r = r.WithContext(engine.WithRegisterCache(context.WithValue(r.Context(), logRecordKey{}, rec)))
		r.RemoteAddr = clientAddress(r)
		defer func() { s.logRequest(r, rec, w, time.Since(began)) }()
		var err error
		if rec.caller, err = s.identify(r); err != nil {
			s.writeError(w, r, err)
			return
		}
		next.ServeHTTP(w, r)
	})
}

// identify tells who sends a request; nobody, if it has no token and no session that goes on.
func (s *server) identify(r *http.Request) (who access.Identity, err error) {
	if scheme, secret, _ := strings.Cut(r.Header.Get("Authorization"), " "); strings.EqualFold(scheme, "Bearer") {
		return s.Access.AuthenticateToken(r.Context(), secret)
	}
	if cookie, noCookie := r.Cookie(s.cookieName(r)); noCookie == nil {
		authenticate := s.Access.AuthenticateSession
		if r.URL.Path == apiPrefix+"/feed" { // which browsers open again and again, whether anybody is there or not
			authenticate = s.Access.PeekSession
		}
		if who, err = authenticate(r.Context(), cookie.Value); errors.Is(err, access.ErrUnauthenticated) {
			err = nil // its time is over: they may sign in again
		}
	}
	return who, err
}

// logRequest logs an answer.
func (s *server) logRequest(r *http.Request, rec *logRecord, w http.ResponseWriter, took time.Duration) {
	status := http.StatusOK
	if sw, ok := w.(*statusWriter); ok && sw.status != 0 {
		status = sw.status
	}
	if s.Observe != nil {
		s.Observe(r.Pattern, status, took)
	}
	attrs := []slog.Attr{slog.String("method", r.Method), slog.String("route", r.Pattern), slog.Int("status", status), slog.Int64("ms", took.Milliseconds())}
	if rec.caller.Officer != "" {
		attrs = append(attrs, slog.String("who", rec.caller.District+"/"+rec.caller.Officer), slog.String("door", string(rec.caller.Channel)))
	}
	if rec.invited != "" {
		attrs = append(attrs, slog.String("invited", rec.invited))
	}
	if rec.caseID != "" {
		attrs = append(attrs, slog.String("case", rec.caseID))
	}
	if rec.readPersonal {
		attrs = append(attrs, slog.Bool("personal", true))
	}
	s.Log.LogAttrs(r.Context(), slog.LevelInfo, "answered", attrs...)
}

// isPublic reports whether a browser reached the server at PublicURL. Proxies on this machine
// often ask for it by its name here.
func (s *server) isPublic(r *http.Request) bool {
	return s.PublicURL != "" && (!isLoopback(r.Host) || r.Header.Get("X-Forwarded-For") != "")
}

// isSecure reports whether a browser reached the server by HTTPS, perhaps by way of a proxy.
func (s *server) isSecure(r *http.Request) bool {
	return r.TLS != nil || strings.HasPrefix(s.PublicURL, "https:") && s.isPublic(r)
}

// baseURL is that of the server, as the sender of a request reaches it.
func (s *server) baseURL(r *http.Request) string {
	if s.isPublic(r) {
		return strings.TrimSuffix(s.PublicURL, "/")
	}
	if s.isSecure(r) {
		return "https://" + r.Host
	}
	return "http://" + r.Host
}

// cookieName is that of the session. By HTTPS its prefix has browsers take the cookie from
// this host alone.
func (s *server) cookieName(r *http.Request) string {
	if s.isSecure(r) {
		return "__Host-motcua"
	}
	return "motcua"
}

// newCookie makes a cookie that no script reads and no other site sends along, but for links.
func (s *server) newCookie(r *http.Request, name, value string) *http.Cookie {
	return &http.Cookie{Name: name, Value: value, Path: "/", HttpOnly: true, Secure: s.isSecure(r), SameSite: http.SameSiteLaxMode}
}

// clearCookie tells the browser to delete a cookie.
func (s *server) clearCookie(w http.ResponseWriter, r *http.Request, name string) {
	c := s.newCookie(r, name, "")
	c.MaxAge = -1
	http.SetCookie(w, c)
}

// replaceSession gives a browser its session, in place of the one it had.
func (s *server) replaceSession(w http.ResponseWriter, r *http.Request, secret string, who access.Identity) error {
	if err := s.endSession(r); err != nil {
		return err
	}
	recordOf(r).caller = who
	http.SetCookie(w, s.newCookie(r, s.cookieName(r), secret))
	return nil
}

// endSession ends the session of a browser, if it has one.
func (s *server) endSession(r *http.Request) error {
	old, err := r.Cookie(s.cookieName(r))
	if err != nil {
		return nil
	}
	return s.Access.SignOut(r.Context(), old.Value)
}
