package httppost

import (
	"net"
	"net/netip"
	"slices"

	"github.com/motcua/motcua/engine/i18n"
)

// The errors with which a [Sender] rejects an address. Each has a Text method that returns it in both languages.
var (
	// ErrInternal rejects an address that is neither public nor in an allowed range.
	ErrInternal error = &addressError{"the address is on an internal network; use a public address, or ask the server's operator to allow this one"}
	// ErrPlain rejects unencrypted HTTP to an address outside the allowed ranges.
	ErrPlain error = &addressError{"a public address needs HTTPS"}

	errAddress = &addressError{"not an HTTP or HTTPS address"}
	errProxy   = &addressError{"no secure connection could be made through the proxy"}
	errSecret  = &addressError{"the secret must be whsec_ followed by base64"}
)

// addressError says why a message is not sent to an address.
type addressError struct{ msg i18n.Msg }

func (e *addressError) Error() string { return e.Text().EN }

func (e *addressError) Text() i18n.Text { return i18n.T(e.msg) }

// globalIPv6 contains all public IPv6 addresses.
var globalIPv6 = netip.MustParsePrefix("2000::/3")

// special are the ranges that package netip counts as global, although they are not public or lead to addresses that
// are not. They follow IANA's registries of special-purpose addresses.
var special = []netip.Prefix{
	netip.MustParsePrefix("0.0.0.0/8"),        // this network
	netip.MustParsePrefix("100.64.0.0/10"),    // carriers' NAT, and some clouds' metadata
	netip.MustParsePrefix("168.63.129.16/32"), // Azure's platform
	netip.MustParsePrefix("192.0.0.0/24"),     // protocol assignments
	netip.MustParsePrefix("192.0.2.0/24"),     // documentation
	netip.MustParsePrefix("192.88.99.0/24"),   // 6to4 relays
	netip.MustParsePrefix("198.18.0.0/15"),    // benchmarks
	netip.MustParsePrefix("198.51.100.0/24"),  // documentation
	netip.MustParsePrefix("203.0.113.0/24"),   // documentation
	netip.MustParsePrefix("240.0.0.0/4"),      // reserved
	netip.MustParsePrefix("2001::/23"),        // protocol assignments, with Teredo
	netip.MustParsePrefix("2001:db8::/32"),    // documentation
	netip.MustParsePrefix("2002::/16"),        // 6to4
	netip.MustParsePrefix("3fff::/20"),        // documentation
}

// policy says which addresses may be reached.
type policy struct {
	allowed []netip.Prefix
	closed  []netip.Prefix // special, and this machine's own addresses
}

func newPolicy(allowed []netip.Prefix) policy {
	p := policy{allowed: slices.Clone(allowed), closed: slices.Clone(special)}
	own, _ := net.InterfaceAddrs() // if this fails, only this machine's public addresses stay reachable
	for _, address := range own {
		if network, err := netip.ParsePrefix(address.String()); err == nil {
			p.closed = append(p.closed, netip.PrefixFrom(network.Addr(), network.Addr().BitLen()))
		}
	}
	return p
}

// check returns ErrInternal or ErrPlain unless ip may be reached with the given URL scheme.
func (p *policy) check(scheme string, ip netip.Addr) error {
	ip = ip.Unmap().WithZone("")
	contains := func(network netip.Prefix) bool { return network.Contains(ip) }
	if slices.ContainsFunc(p.allowed, contains) {
		return nil
	}

	isNonPublicIPv6 := ip.Is6() && !contains(globalIPv6)
	if !ip.IsGlobalUnicast() || ip.IsPrivate() || isNonPublicIPv6 || slices.ContainsFunc(p.closed, contains) {
		return ErrInternal
	}
	if scheme != "https" {
		return ErrPlain
	}
	return nil
}
