package httpapi

import (
	"errors"
	"net/http"
	"strings"

	"github.com/motcua/motcua/adapters/internal/web"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/view"
)

// officerCookie is the suffix of the cookie that holds an officer's session.
const officerCookie = ""

// bearerToken returns the token in the header Authorization, if that has the scheme Bearer.
func bearerToken(r *http.Request) (secret string, ok bool) {
	scheme, secret, _ := strings.Cut(r.Header.Get("Authorization"), " ")
	return secret, strings.EqualFold(scheme, "Bearer")
}

// identify returns the sender of a request, from its bearer token or session cookie.
// Without either, or with a session that is not valid, it returns the zero Identity and no error.
func (s *server) identify(r *http.Request) (view.Identity, error) {
	if secret, hasToken := bearerToken(r); hasToken {
		return s.Access.AuthenticateToken(r.Context(), secret)
	}

	cookie, err := r.Cookie(web.CookieName(r, officerCookie))
	if err != nil { // there is no such cookie
		return view.Identity{}, nil
	}

	// What a browser does by itself must not keep the session alive: following the feed, and the refreshes that a
	// page's script marks with the header.
	authenticate := s.Access.AuthenticateSession
	isUnattended := r.URL.Path == apiPrefix+"/feed" || r.Header.Get(web.UnattendedHeader) != ""
	if isUnattended {
		authenticate = s.Access.PeekSession
	}

	who, err := authenticate(r.Context(), cookie.Value)
	if errors.Is(err, errs.ErrUnauthenticated) {
		return view.Identity{}, nil // the session has expired or is unknown; they can sign in again
	}
	return who, err
}

// isPublic reports whether the browser reached the server at PublicURL. A proxy on this
// machine often rewrites the host to localhost, so X-Forwarded-For counts too.
func (s *server) isPublic(r *http.Request) bool {
	return s.PublicURL != "" && (!isLoopback(r.Host) || r.Header.Get("X-Forwarded-For") != "")
}

// isSecure reports whether the browser used HTTPS, directly or through a proxy.
func (s *server) isSecure(r *http.Request) bool {
	if r.TLS != nil {
		return true
	}
	return strings.HasPrefix(s.PublicURL, "https:") && s.isPublic(r)
}

// baseURL returns the server's URL as the sender of a request sees it.
func (s *server) baseURL(r *http.Request) string {
	if s.isPublic(r) {
		return strings.TrimSuffix(s.PublicURL, "/")
	}
	if s.isSecure(r) {
		return "https://" + r.Host + s.base
	}
	return "http://" + r.Host + s.base
}

// replaceSession ends the browser's current session and sets the cookie of a new one.
func (s *server) replaceSession(w http.ResponseWriter, r *http.Request, secret string, who view.Identity) error {
	if err := s.endSession(r); err != nil {
		return err
	}
	device, err := s.Access.RememberDevice(r.Context(), who, s.device(r))
	if err != nil {
		return err
	}

	stateOf(r).caller = who
	http.SetCookie(w, web.NewCookie(r, web.CookieName(r, officerCookie), secret))
	if device != "" {
		cookie := web.NewCookie(r, web.CookieName(r, deviceCookieSuffix), device)
		cookie.MaxAge = deviceLifetime
		http.SetCookie(w, cookie)
	}
	return nil
}

// A cookie tells in which browsers an officer has signed in, so that a stranger's guesses cannot
// lock them out. It lasts deviceLifetime seconds after the last sign-in.
const (
	deviceCookieSuffix = "-device"
	deviceLifetime     = 366 * 24 * 60 * 60
)

// device returns the browser's value of signin.Credentials.Device.
func (s *server) device(r *http.Request) string {
	c, err := r.Cookie(web.CookieName(r, deviceCookieSuffix))
	if err != nil {
		return ""
	}
	return c.Value
}

// endSession ends the browser's session, if it has one.
func (s *server) endSession(r *http.Request) error {
	old, err := r.Cookie(web.CookieName(r, officerCookie))
	if err != nil {
		return nil
	}
	return s.Access.SignOut(r.Context(), old.Value)
}
