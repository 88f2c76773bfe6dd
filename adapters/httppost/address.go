package httppost

import (
	"net"
	"net/netip"
	"slices"

	"github.com/motcua/motcua/engine/i18n"
)

// Errors with which a [Sender] rejects a destination. Each has a Text method that returns a translatable message.
var (
	// ErrInternal means that the destination's IP address is neither public nor in a range that was passed to
	// [NewSender].
	ErrInternal error = &addressError{"the address is on an internal network; use a public address, or ask the server's operator to allow this one"}
	// ErrPlain means that the URL uses unencrypted HTTP, which is allowed only for the ranges passed to [NewSender].
	ErrPlain error = &addressError{"a public address needs HTTPS"}

	errAddress = &addressError{"not an HTTP or HTTPS address"}
	errProxy   = &addressError{"no secure connection could be made through the proxy"}
	errSecret  = &addressError{"the secret must be whsec_ followed by base64"}
)

// addressError is a translatable error that says why a message cannot be sent to its destination.
type addressError struct{ msg i18n.Msg }

func (e *addressError) Error() string { return e.Text().EN }

func (e *addressError) Text() i18n.Text { return i18n.T(e.msg) }

// globalIPv6 contains all public IPv6 addresses.
var globalIPv6 = netip.MustParsePrefix("2000::/3")

// special lists IP ranges that must not be treated as public, although package netip counts them as global. They are
// either not publicly routed, or can lead to internal addresses. The list follows IANA's registries of special-purpose
// addresses.
var special = []netip.Prefix{
	netip.MustParsePrefix("0.0.0.0/8"),        // "this network" (RFC 791)
	netip.MustParsePrefix("100.64.0.0/10"),    // carrier-grade NAT, and some clouds' metadata services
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

// policy decides which IP addresses a [Sender] may connect to, so that a webhook's URL cannot be used to reach internal
// servers. An address in one of the allowed ranges is always permitted. Any other address must be public, and outside
// the closed ranges.
type policy struct {
	allowed []netip.Prefix
	closed  []netip.Prefix // ranges reserved for special purposes, and this machine's own addresses
}

func newPolicy(allowed []netip.Prefix) policy {
	p := policy{allowed: slices.Clone(allowed), closed: slices.Clone(special)}
	own, _ := net.InterfaceAddrs() // on failure, this machine's public addresses are not blocked
	for _, address := range own {
		if network, err := netip.ParsePrefix(address.String()); err == nil {
			p.closed = append(p.closed, netip.PrefixFrom(network.Addr(), network.Addr().BitLen()))
		}
	}
	return p
}

// check returns nil if a [Sender] may connect to an IP address with the given URL scheme. It always accepts an address
// in one of the ranges that were passed to [NewSender]. Any other address must be public and must not belong to this
// machine, or check returns [ErrInternal]. It must also be reached over HTTPS, or check returns [ErrPlain].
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
