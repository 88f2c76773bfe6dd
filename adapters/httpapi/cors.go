package httpapi

import (
	"net/http"
	"net/url"
	"slices"
	"strings"
)

// ParseOrigin parses one of Config.Origins, and returns it as browsers send it. It reports false
// unless the address has the scheme http or https, a host without a wildcard, and no path.
func ParseOrigin(address string) (string, bool) {
	u, ok := ParsePublicURL(strings.ToLower(address))
	if !ok || u.Path != "" || u.Hostname() == "" || strings.Contains(u.Host, "*") {
		return "", false
	}
	defaultPort := map[string]string{"http": ":80", "https": ":443"}[u.Scheme]
	return (&url.URL{Scheme: u.Scheme, Host: strings.TrimSuffix(u.Host, defaultPort)}).String(), true
}

// The headers that a page of another origin may send and read, besides those that any page may.
const (
	allowedHeaders = "Authorization, Content-Type, Accept-Language, Acting-For, File-Name, Idempotency-Key, If-Match, Last-Event-ID"
	exposedHeaders = "Content-Disposition, ETag, Location, Retry-After, " + requestIDHeader
)

// allowOrigin reports whether a request goes to the API from a page of one of Config.Origins, and then
// lets that page read the response. The page must bring a token. It gets no use of an officer's
// session, which a browser sends along from another host of the same site.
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

// isPreflight reports whether a browser asks if a page may send a request.
func isPreflight(r *http.Request) bool {
	return r.Method == http.MethodOptions && r.Header.Get("Access-Control-Request-Method") != ""
}

// answerPreflight tells a browser what a page of an allowed origin may send.
func answerPreflight(w http.ResponseWriter) {
	h := w.Header()
	h.Set("Access-Control-Allow-Methods", "GET, POST, PUT, DELETE")
	h.Set("Access-Control-Allow-Headers", allowedHeaders)
	h.Set("Access-Control-Max-Age", "600")
	w.WriteHeader(http.StatusNoContent)
}
