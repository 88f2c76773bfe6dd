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

// visit is what the log tells of a request: nothing that somebody typed.
type visit struct {
	who      access.Identity
	id       string // of the case
	invited  string // the officer who may set a password by it
	personal bool   // they saw personal values or reasons
}

type visitKey struct{}

// visited is the visit of a request that came through signedIn.
func visited(r *http.Request) *visit {
	v, there := r.Context().Value(visitKey{}).(*visit)
	if !there {
		return new(visit)
	}
	return v
}

// Caller tells who sent a request that came through the handler of New.
func Caller(ctx context.Context) (access.Identity, bool) {
	v, there := ctx.Value(visitKey{}).(*visit)
	if !there || v.who.Officer == "" {
		return access.Identity{}, false
	}
	return v.who, true
}

// signedIn finds out who sends a request: by a token, or by the cookie of a session. What
// needs nobody is answered to anybody. Afterwards it tells the log and whoever observes.
func (s *server) signedIn(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		v, began := new(visit), time.Now()
		r = r.WithContext(engine.WithRegisterCache(context.WithValue(r.Context(), visitKey{}, v)))
		r.RemoteAddr = sender(r)
		defer func() { s.told(r, v, w, time.Since(began)) }()
		var err error
		if v.who, err = s.sentBy(r); err != nil {
			s.fail(w, r, err)
			return
		}
		next.ServeHTTP(w, r)
	})
}

// sentBy tells who sends a request; nobody, if it has no token and no session that goes on.
func (s *server) sentBy(r *http.Request) (who access.Identity, err error) {
	if scheme, secret, _ := strings.Cut(r.Header.Get("Authorization"), " "); strings.EqualFold(scheme, "Bearer") {
		return s.Access.AuthenticateToken(r.Context(), secret)
	}
	if cookie, none := r.Cookie(s.cookieName(r)); none == nil {
		find := s.Access.AuthenticateSession
		if r.URL.Path == prefix+"/feed" { // which browsers open again and again, whether anybody is there or not
			find = s.Access.PeekSession
		}
		if who, err = find(r.Context(), cookie.Value); errors.Is(err, access.ErrUnauthenticated) {
			err = nil // its time is over: they may sign in again
		}
	}
	return who, err
}

// told logs an answer.
func (s *server) told(r *http.Request, v *visit, w http.ResponseWriter, took time.Duration) {
	status := http.StatusOK
	if a, ok := w.(*answer); ok && a.status != 0 {
		status = a.status
	}
	if s.Observe != nil {
		s.Observe(r.Pattern, status, took)
	}
	about := []slog.Attr{slog.String("method", r.Method), slog.String("route", r.Pattern), slog.Int("status", status), slog.Int64("ms", took.Milliseconds())}
	if v.who.Officer != "" {
		about = append(about, slog.String("who", v.who.District+"/"+v.who.Officer), slog.String("door", string(v.who.Channel)))
	}
	if v.invited != "" {
		about = append(about, slog.String("invited", v.invited))
	}
	if v.id != "" {
		about = append(about, slog.String("case", v.id))
	}
	if v.personal {
		about = append(about, slog.Bool("personal", true))
	}
	s.Log.LogAttrs(r.Context(), slog.LevelInfo, "answered", about...)
}

// outside reports whether a browser reached the server at PublicURL. Proxies on this machine
// often ask for it by its name here.
func (s *server) outside(r *http.Request) bool {
	return s.PublicURL != "" && (!loopback(r.Host) || r.Header.Get("X-Forwarded-For") != "")
}

// secure reports whether a browser reached the server by HTTPS, perhaps by way of a proxy.
func (s *server) secure(r *http.Request) bool {
	return r.TLS != nil || strings.HasPrefix(s.PublicURL, "https:") && s.outside(r)
}

// address is that of the server, as the sender of a request reaches it.
func (s *server) address(r *http.Request) string {
	if s.outside(r) {
		return strings.TrimSuffix(s.PublicURL, "/")
	}
	if s.secure(r) {
		return "https://" + r.Host
	}
	return "http://" + r.Host
}

// cookieName is that of the session. By HTTPS its prefix has browsers take the cookie from
// this host alone.
func (s *server) cookieName(r *http.Request) string {
	if s.secure(r) {
		return "__Host-motcua"
	}
	return "motcua"
}

// cookie makes a cookie that no script reads and no other site sends along, but for links.
func (s *server) cookie(r *http.Request, name, value string) *http.Cookie {
	return &http.Cookie{Name: name, Value: value, Path: "/", HttpOnly: true, Secure: s.secure(r), SameSite: http.SameSiteLaxMode}
}

// clearCookie tells the browser to delete a cookie.
func (s *server) clearCookie(w http.ResponseWriter, r *http.Request, name string) {
	c := s.cookie(r, name, "")
	c.MaxAge = -1
	http.SetCookie(w, c)
}

// letIn gives a browser its session, in place of the one it had.
func (s *server) letIn(w http.ResponseWriter, r *http.Request, secret string, who access.Identity) error {
	if err := s.leave(r); err != nil {
		return err
	}
	visited(r).who = who
	http.SetCookie(w, s.cookie(r, s.cookieName(r), secret))
	return nil
}

// leave ends the session of a browser, if it has one.
func (s *server) leave(r *http.Request) error {
	old, none := r.Cookie(s.cookieName(r))
	if none != nil {
		return nil
	}
	return s.Access.SignOut(r.Context(), old.Value)
}
