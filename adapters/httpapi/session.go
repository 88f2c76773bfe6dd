package httpapi

import (
	"errors"
	"net/http"
	"strings"

	"github.com/motcua/motcua/engine/access"
)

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
