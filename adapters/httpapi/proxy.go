package httpapi

import (
	"fmt"
	"math/rand/v2"
	"net/http"
	"net/netip"
	"net/url"
	"path"
	"regexp"
	"slices"
	"strings"
	"sync"

	"github.com/motcua/motcua/adapters/internal/web"
	"github.com/motcua/motcua/engine/i18n"
)

// basePath matches the paths that [Config.PublicURL] may have. It allows only characters that never need escaping.
var basePath = regexp.MustCompile(`^(/[A-Za-z0-9._~-]+)*$`)

// ParsePublicURL parses and validates an address for [Config.PublicURL], such as "https://example.vn/motcua". It
// removes a trailing slash.
//
// It reports false unless the address has the scheme http or https, and a host. An optional path must be clean and need
// no escaping. A user name, a query and a fragment are not allowed.
func ParsePublicURL(address string) (*url.URL, bool) {
	u, err := url.Parse(strings.TrimSuffix(address, "/"))
	if err != nil {
		return nil, false
	}

	isWeb := u.Host != "" && (u.Scheme == "https" || u.Scheme == "http")
	hasExtras := u.User != nil || strings.ContainsAny(address, "?#")
	isCleanPath := u.Path == "" || path.Clean(u.Path) == u.Path
	return u, isWeb && !hasExtras && isCleanPath && basePath.MatchString(u.EscapedPath())
}

// prepareRequest returns a copy of an incoming request that is ready for the handlers. It assigns a request ID, and
// sets RemoteAddr to the IP address of the client rather than that of a trusted proxy.
//
// If the server is hosted under a path prefix (s.base), such as "/motcua", prepareRequest also removes that prefix from
// the path, unless a proxy has already done so.
func (s *server) prepareRequest(r *http.Request) *http.Request {
	peer, err := netip.ParseAddrPort(r.RemoteAddr)
	hasPeer := err == nil // false on a Unix socket, for example

	// The request ID appears in the log and the response. Accept an ID only from a trusted proxy, and only with safe
	// characters.
	id := r.Header.Get(requestIDHeader)
	if !s.isProxy(peer.Addr()) || !plainID().MatchString(id) {
		id = fmt.Sprintf("%016x", rand.Uint64())
	}
	request := web.Request{ID: id, Base: s.base, IsSecure: s.isSecure(r), Language: s.defaultLanguage}
	r = r.WithContext(web.WithRequest(r.Context(), request))

	if hasPeer {
		r.RemoteAddr = s.clientAddress(peer.Addr(), r.Header).String()
	}

	// The prefix must match whole segments: /motcua2 is not under /motcua.
	rest, hasPrefix := strings.CutPrefix(r.URL.Path, s.base)
	isUnderBase := hasPrefix && (rest == "" || rest[0] == '/')
	if s.base != "" && isUnderBase {
		inner := *r.URL
		inner.Path = "/" + strings.TrimPrefix(rest, "/")
		inner.RawPath = strings.TrimPrefix(inner.RawPath, s.base)
		r.URL = &inner
	}
	return r
}

const requestIDHeader = "X-Request-Id"

// plainID matches a request ID from a proxy that is safe to repeat in the log and in a response.
var plainID = sync.OnceValue(func() *regexp.Regexp {
	return regexp.MustCompile(`^[A-Za-z0-9._-]{1,64}$`)
})

// isProxy reports whether address belongs to a trusted proxy, whose X-Forwarded-For and X-Request-Id headers may be
// used. If [Config.TrustedProxies] is empty, only loopback addresses are trusted.
func (s *server) isProxy(address netip.Addr) bool {
	address = address.Unmap().WithZone("")
	if len(s.TrustedProxies) == 0 {
		return address.IsLoopback()
	}
	return slices.ContainsFunc(s.TrustedProxies, func(trusted netip.Prefix) bool { return trusted.Contains(address) })
}

// clientAddress returns the IP address of the client that sent a request, possibly through proxies. It starts from
// peer, the address of the connection, and reads X-Forwarded-For from right to left until it finds an address that is
// not a trusted proxy. Addresses further left are ignored, because the client may have forged them.
func (s *server) clientAddress(peer netip.Addr, header http.Header) netip.Addr {
	hops := strings.Split(strings.Join(header.Values("X-Forwarded-For"), ","), ",")
	for _, hop := range slices.Backward(hops) {
		if !s.isProxy(peer) {
			break
		}
		sender, err := parseForwardedHop(strings.TrimSpace(hop))
		if err != nil {
			break
		}
		peer = sender
	}
	return peer.Unmap()
}

// parseForwardedHop parses an element of X-Forwarded-For: an IP address, with or without a port.
func parseForwardedHop(hop string) (netip.Addr, error) {
	if withPort, err := netip.ParseAddrPort(hop); err == nil {
		return withPort.Addr(), nil
	}
	return netip.ParseAddr(hop)
}

// rebaseHeader adds the server's path prefix, base, to the Location header and to the path of each cookie in h.
// Handlers write these paths as if the server were hosted at the root. For example, with the prefix "/motcua", a
// redirect to "/sign-in" becomes "/motcua/sign-in".
func rebaseHeader(h http.Header, base string) {
	if base == "" {
		return
	}

	if to := h.Get("Location"); strings.HasPrefix(to, "/") {
		h.Set("Location", base+to)
	}

	for i, line := range h["Set-Cookie"] {
		if c, err := http.ParseSetCookie(line); err == nil {
			c.Path = strings.TrimSuffix(base+c.Path, "/")
			h["Set-Cookie"][i] = c.String()
		}
	}
}

// defaultLanguage returns the language in which to answer r if r does not ask for one.
func (s *server) defaultLanguage(r *http.Request) i18n.Lang {
	if !s.InDistrictLanguage || !isAPI(r) {
		return s.Language
	}

	zone, err := s.engine.Zone(r.Context(), stateOf(r).caller.District)
	switch {
	case err != nil:
		return s.Language
	case zone.IsVietnam():
		return i18n.VI
	default:
		return i18n.EN
	}
}
