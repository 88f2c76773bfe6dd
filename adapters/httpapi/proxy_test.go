package httpapi

import (
	"net/http"
	"net/http/httptest"
	"net/netip"
	"testing"

	"github.com/motcua/motcua/adapters/internal/web"
)

func TestForwardedHeadersCountOnlyFromATrustedProxy(t *testing.T) {
	office := []netip.Prefix{netip.MustParsePrefix("10.0.0.0/24")}
	for _, c := range []struct {
		trusted                 []netip.Prefix
		peer, forwarded, client string
		keepsID                 bool
	}{
		{nil, "127.0.0.1:9", "", "127.0.0.1", true},
		{nil, "[::1]:9", "198.51.100.1, 192.0.2.1", "192.0.2.1", true},
		{nil, "10.0.0.5:9", "192.0.2.1", "10.0.0.5", false},
		{office, "127.0.0.1:9", "192.0.2.1", "127.0.0.1", false},
		{office, "[::ffff:10.0.0.5]:9", "10.0.0.7, 192.0.2.1:4711, 10.0.0.6", "192.0.2.1", true},
		{office, "10.0.0.5:9", "192.0.2.1, unknown", "10.0.0.5", true},
	} {
		r := httptest.NewRequest(http.MethodGet, "/", nil)
		r.RemoteAddr, r.Header = c.peer, http.Header{"X-Forwarded-For": {c.forwarded}, "X-Request-Id": {"theirs"}}
		r = (&server{Config: Config{TrustedProxies: c.trusted}}).prepareRequest(r)
		if id := web.RequestOf(r.Context()).ID; r.RemoteAddr != c.client || (id == "theirs") != c.keepsID {
			t.Errorf("%+v: from %s, id %s", c, r.RemoteAddr, id)
		}
	}
}

func TestParsePublicURLRejectsMissingSchemeQueryUserInfoAndUnsafePaths(t *testing.T) {
	for address, want := range map[string]bool{
		"https://a.example": true, "http://a.example:8/": true, "https://a.example/x/mot-cua/": true,
		"a.example": false, "https://a.example//x": false, "https://a.example/x/..": false, "https://a.example/x?y": false,
		"https://a.example/$1": false, `https://a.example/x"y`: false, "https://a.example/x%2Fy": false, "https://u@a.example": false,
	} {
		if _, ok := ParsePublicURL(address); ok != want {
			t.Errorf("ParsePublicURL(%q): ok = %t, want %t", address, ok, want)
		}
	}
}
