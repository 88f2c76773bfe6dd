package httpapi

import (
	"context"
	"fmt"
	"log/slog"
	"net"
	"net/http"
	"net/url"
	"runtime/debug"
	"slices"
	"strings"
	"time"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/access"
)

// protect turns away what no honest client sends, and answers for what panics.
func (s *server) protect(next http.Handler) http.Handler {
	return http.HandlerFunc(func(inner http.ResponseWriter, r *http.Request) {
		w := &statusWriter{ResponseWriter: inner}
		h := w.Header()
		h.Set("Cache-Control", "no-store") // a due passes, a register changes: no answer lasts
		if isAPI(r) {                      // pages have policies of their own
			h.Set("Content-Security-Policy", "default-src 'none'; frame-ancestors 'none'")
		}
		h.Set("Cross-Origin-Resource-Policy", "same-origin")
		h.Set("Referrer-Policy", "no-referrer")
		if s.isSecure(r) {
			h.Set("Strict-Transport-Security", "max-age=31536000")
		}
		h.Set("Vary", "Accept-Language")
		h.Set("X-Content-Type-Options", "nosniff")
		defer func() {
			failure := recover()
			if failure == nil {
				return
			}
			s.Log.ErrorContext(r.Context(), "a request failed", "panic", fmt.Sprintf("%T", failure), "stack", string(debug.Stack()))
			if w.status != 0 {
				panic(http.ErrAbortHandler) // half an answer is none
			}
			s.reject(w, r, codeFailed)
		}()
		switch {
		case !s.servesHost(r.Host):
			s.reject(w, r, codeHost)
		case s.origins.Check(r) != nil:
			s.reject(w, r, codeOrigin)
		default:
			next.ServeHTTP(w, r)
		}
	})
}

// statusWriter is a response that knows its status, 0 until it begins.
type statusWriter struct {
	http.ResponseWriter
	status int
}

func (w *statusWriter) WriteHeader(status int) {
	w.status = status
	w.ResponseWriter.WriteHeader(status)
}

func (w *statusWriter) Write(b []byte) (int, error) {
	if w.status == 0 {
		w.status = http.StatusOK
	}
	return w.ResponseWriter.Write(b)
}

// Unwrap lets http.ResponseController find what the connection can do.
func (w *statusWriter) Unwrap() http.ResponseWriter { return w.ResponseWriter }

// servesHost reports whether a request for a host is meant for this server.
func (s *server) servesHost(host string) bool {
	u := url.URL{Host: host}
	return isLoopback(host) || s.host != "" && strings.EqualFold(u.Hostname(), s.host)
}

// isLoopback reports whether a host is this machine, as seen from itself.
func isLoopback(host string) bool {
	u := url.URL{Host: host}
	return slices.Contains([]string{"localhost", "127.0.0.1", "::1"}, strings.ToLower(u.Hostname()))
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

// clientAddress is the address that a request comes from: what a proxy on this machine says last
// of it, else that of the connection.
func clientAddress(r *http.Request) string {
	host, _, err := net.SplitHostPort(r.RemoteAddr)
	if err != nil {
		return r.RemoteAddr
	}
	if ip := net.ParseIP(host); ip != nil && ip.IsLoopback() {
		if forwarded := r.Header.Values("X-Forwarded-For"); len(forwarded) > 0 {
			last := forwarded[len(forwarded)-1]
			return strings.TrimSpace(last[strings.LastIndexByte(last, ',')+1:])
		}
	}
	return host
}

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
