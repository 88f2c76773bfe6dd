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
)

// basePath matches the paths that a public URL may have. They need no escaping anywhere.
var basePath = regexp.MustCompile(`^(/[A-Za-z0-9._~-]+)*$`)

// ParsePublicURL parses Config.PublicURL, and returns it without a final slash. It reports false
// unless the address has the scheme http or https, a host, and at most a plain path.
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

// arrive returns a request as the handlers see it: with an id, with the client's IP address as RemoteAddr if the
// connection has one, and without the base in its path. A proxy may have removed the base already.
func (s *server) arrive(r *http.Request) *http.Request {
	peer, err := netip.ParseAddrPort(r.RemoteAddr)
	hasPeer := err == nil // false on a Unix socket, for example

	// The id goes into the log and the response, so only a trusted proxy may choose it, and only from safe characters.
	id := r.Header.Get(requestIDHeader)
	if !s.isProxy(peer.Addr()) || !plainID().MatchString(id) {
		id = fmt.Sprintf("%016x", rand.Uint64())
	}
	request := web.Request{ID: id, Base: s.base, IsSecure: s.isSecure(r), Language: s.Language}
	r = r.WithContext(web.WithRequest(r.Context(), request))

	if hasPeer {
		r.RemoteAddr = s.clientAddress(peer.Addr(), r.Header).String()
	}

	// The base must match whole segments: /motcua2 is not under /motcua.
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

// plainID matches the ids of a proxy that are safe to repeat in the log and in a response.
var plainID = sync.OnceValue(func() *regexp.Regexp {
	return regexp.MustCompile(`^[A-Za-z0-9._-]{1,64}$`)
})

// isProxy reports whether the server trusts what a machine says about a request.
func (s *server) isProxy(address netip.Addr) bool {
	address = address.Unmap().WithZone("")
	if len(s.TrustedProxies) == 0 {
		return address.IsLoopback()
	}
	return slices.ContainsFunc(s.TrustedProxies, func(trusted netip.Prefix) bool { return trusted.Contains(address) })
}

// clientAddress follows X-Forwarded-For back from the peer, to the first address that is not a
// trusted proxy. Whatever stands before that, the client may have made up.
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

// rebaseHeader puts the base before the path of a redirect and of each cookie.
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
