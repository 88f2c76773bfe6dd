package httpapi

import (
	"net/http"
	"net/url"
	"slices"
	"strings"
)

// ParseOrigin validates an element of [Config.Origins], and returns it as browsers send it in the Origin header. For
// example, "https://Portal.example:443/" becomes "https://portal.example". It reports false unless the address has the
// scheme http or https, a host without a wildcard, and no path.
func ParseOrigin(address string) (string, bool) {
	u, ok := ParsePublicURL(strings.ToLower(address))
	if !ok || u.Path != "" || u.Hostname() == "" || strings.Contains(u.Host, "*") {
		return "", false
	}
	defaultPort := map[string]string{"http": ":80", "https": ":443"}[u.Scheme]
	return (&url.URL{Scheme: u.Scheme, Host: strings.TrimSuffix(u.Host, defaultPort)}).String(), true
}

// The headers that a cross-origin page may send and read, in addition to those that CORS always allows.
const (
	allowedHeaders = "Authorization, Content-Type, Accept-Language, Acting-For, File-Name, Idempotency-Key, If-Match, Last-Event-ID"
	exposedHeaders = "Content-Disposition, ETag, Location, Retry-After, " + requestIDHeader
)

// allowOrigin reports whether r is an API request from one of the sites in [Config.Origins]. If so, it sets the CORS
// headers that let the calling page read the response.
//
// It also removes the cookies from such a request, so the page must use a token. A browser may send an officer's
// session cookie with requests from a sibling host, such as another subdomain. That host must not be able to act as the
// officer.
func (s *server) allowOrigin(w http.ResponseWriter, r *http.Request) bool {
	if len(s.Origins) == 0 || !isAPI(r) {
		return false
	}

	header := w.Header()
	header.Add("Vary", "Origin")
	origin := r.Header.Get("Origin")
	if !slices.Contains(s.Origins, origin) {
		return false
	}

	r.Header = r.Header.Clone()
	r.Header.Del("Cookie")
	header.Set("Access-Control-Allow-Origin", origin)
	header.Set("Access-Control-Expose-Headers", exposedHeaders)
	return true
}

// isPreflight reports whether r is a CORS preflight request.
func isPreflight(r *http.Request) bool {
	return r.Method == http.MethodOptions && r.Header.Get("Access-Control-Request-Method") != ""
}

// answerPreflight responds to a CORS preflight request from an allowed origin, listing the permitted methods and
// headers.
func answerPreflight(w http.ResponseWriter) {
	h := w.Header()
	h.Set("Access-Control-Allow-Methods", "GET, POST, PUT, DELETE")
	h.Set("Access-Control-Allow-Headers", allowedHeaders)
	h.Set("Access-Control-Max-Age", "600")
	w.WriteHeader(http.StatusNoContent)
}
