package httpapi

import (
	"errors"
	"net/http"
	"strings"

	"github.com/motcua/motcua/adapters/internal/web"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/view"
)

// officerCookie is the name suffix of the cookie that holds an officer's session. See [web.CookieName].
const officerCookie = ""

// bearerToken returns the token in the request's Authorization header. It reports false unless the scheme is Bearer.
func bearerToken(r *http.Request) (secret string, ok bool) {
	scheme, secret, _ := strings.Cut(r.Header.Get("Authorization"), " ")
	return secret, strings.EqualFold(scheme, "Bearer")
}

// identify authenticates a request by its bearer token or, if it has no token, by an officer's session cookie. An
// invalid token is an error. A missing or invalid session is not an error: identify returns the zero Identity, which
// means an anonymous caller.
func (s *server) identify(r *http.Request) (view.Identity, error) {
	if secret, hasToken := bearerToken(r); hasToken {
		return s.Access.AuthenticateToken(r.Context(), secret)
	}

	cookie, err := r.Cookie(web.CookieName(r, officerCookie))
	if err != nil { // there is no such cookie
		return view.Identity{}, nil
	}

	// Automatic requests must not keep an idle session alive. These are the event feed, and refreshes that a page's
	// script marks with UnattendedHeader.
	authenticate := s.Access.AuthenticateSession
	isUnattended := r.URL.Path == apiPrefix+"/feed" || r.Header.Get(web.UnattendedHeader) != ""
	if isUnattended {
		authenticate = s.Access.PeekSession
	}

	who, err := authenticate(r.Context(), cookie.Value)
	if errors.Is(err, errs.ErrUnauthenticated) {
		return view.Identity{}, nil // the session has expired or is unknown; the officer can sign in again
	}
	return who, err
}

// isPublic reports whether the browser reached the server through [Config.PublicURL] rather than through localhost. A
// proxy on this machine often rewrites the host to localhost, so a request with X-Forwarded-For also counts as public.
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

// baseURL returns the server's URL as the browser sees it, without a trailing slash. It returns [Config.PublicURL] if
// that is set, unless the browser came directly to localhost. Otherwise it builds the URL from the request's Host
// header.
func (s *server) baseURL(r *http.Request) string {
	if s.isPublic(r) {
		return strings.TrimSuffix(s.PublicURL, "/")
	}
	if s.isSecure(r) {
		return "https://" + r.Host + s.base
	}
	return "http://" + r.Host + s.base
}

// replaceSession completes an officer's sign-in. It ends any session that the browser already has, and stores the new
// session's secret in the session cookie.
//
// It also updates the device cookie, which marks the browser as one that the officer has used. Such a browser has its
// own limit on failed sign-ins, so other people's guesses cannot lock the officer out.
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

// The device cookie marks a browser in which an officer has signed in before. That browser has its own limit on failed
// sign-ins, so a stranger's password guesses cannot lock the officer out. The cookie expires deviceLifetime seconds
// after the last sign-in.
const (
	deviceCookieSuffix = "-device"
	deviceLifetime     = 366 * 24 * 60 * 60
)

// device returns the value of the browser's device cookie, or "" if there is none. The cookie marks a browser in which
// an officer has signed in before. Passing it as [signin.Credentials.Device] gives that browser its own limit on failed
// sign-ins.
func (s *server) device(r *http.Request) string {
	c, err := r.Cookie(web.CookieName(r, deviceCookieSuffix))
	if err != nil {
		return ""
	}
	return c.Value
}

// endSession ends the officer's session that the request's cookie identifies, if any. It does not clear the cookie.
func (s *server) endSession(r *http.Request) error {
	old, err := r.Cookie(web.CookieName(r, officerCookie))
	if err != nil {
		return nil
	}
	return s.Access.SignOut(r.Context(), old.Value)
}
