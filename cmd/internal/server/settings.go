package server

import (
	"crypto/tls"
	"net"
	"net/netip"
	"net/url"
	"slices"
	"strings"

	"github.com/motcua/motcua/adapters/httpapi"
	"github.com/motcua/motcua/adapters/httppost"
	"github.com/motcua/motcua/engine/i18n"
)

// Settings are what an operator chooses for a server. The help of `motcua serve` describes each.
type Settings struct {
	Listen, PublicURL string
	// ManageListen is the address of health and metrics. "" means Listen, for this machine only.
	ManageListen string

	// Certificate and Key are PEM files. Without them the server uses HTTP.
	Certificate, Key string
	// HTTPS is a second address, served with a certificate that the server gets or makes; see [Settings.ListenHTTPS].
	HTTPS string
	// ACME is the directory of the authority that issues that certificate, or "letsencrypt". "" means an authority of
	// the server's own.
	ACME string
	// Certificates is the folder that keeps that certificate.
	Certificates string

	TrustedProxies []string // IP addresses or ranges
	WebhookRanges  []string // likewise; the internal addresses that webhooks may reach
	Hosts, Origins []string // see [httpapi.Config]
	Backups        string   // the folder of nightly backups; "" means none
	OpenID         httpapi.OpenID
	OpenIDTitle    string
	Language       i18n.Lang // of answers to requests that ask for none
	Demo           bool      // the engine is that of [StartDemo], and anyone can sign in as anyone

	// ApplicantOpenID is the provider with which applicants sign in. Without its Issuer, only a demo lets them apply.
	ApplicantOpenID httpapi.OpenID

	NotificationSettings

	https *HTTPSListener
}

// Check returns the faults in the settings.
func (s *Settings) Check() (diags []i18n.Text) {
	diag := func(msg i18n.Msg, args ...any) { diags = append(diags, i18n.T(msg, args...)) }

	if (s.Certificate == "") != (s.Key == "") {
		diag("--certificate and --key must be given together")
	} else if s.Certificate != "" {
		if _, err := tls.LoadX509KeyPair(s.Certificate, s.Key); err != nil {
			diag("cannot load --certificate and --key: %s", err.Error())
		}
	}
	diags = append(diags, s.checkHTTPS()...)

	// New would silently ignore the settings of a provider that has no issuer. A missing client id makes New
	// fail, and is found here already only for the applicants' provider.
	hasOpenIDFlag := s.OpenID != (httpapi.OpenID{}) || s.OpenIDTitle != ""
	if hasOpenIDFlag && s.OpenID.Issuer == "" {
		diag("--openid-issuer is required with the other --openid flags")
	}
	isComplete := s.ApplicantOpenID.Issuer != "" && s.ApplicantOpenID.ClientID != ""
	if s.ApplicantOpenID != (httpapi.OpenID{}) && !isComplete {
		diag("applicants' sign-in needs both --applicant-openid-issuer and --applicant-openid-client")
	}

	diags = append(diags, s.checkAddresses()...)
	_, notificationProblems := s.Notifications("") // the site is needed only for links, and not for the faults
	diags = append(diags, notificationProblems...)
	return append(diags, s.checkListen()...)
}

// checkAddresses returns the faults of malformed URLs, host names and IP ranges. These settings are all optional here.
func (s *Settings) checkAddresses() (diags []i18n.Text) {
	diag := func(msg i18n.Msg, args ...any) { diags = append(diags, i18n.T(msg, args...)) }

	if _, ok := httpapi.ParsePublicURL(s.PublicURL); s.PublicURL != "" && !ok {
		diag("--public-url must be a URL like https://motcua.ward.example or https://province.example/motcua")
	}
	if _, err := parseRanges(s.TrustedProxies); err != nil {
		diag("--trusted-proxy must be IP addresses or ranges, like 10.0.0.5,10.0.1.0/24")
	}
	if _, err := parseRanges(s.WebhookRanges); err != nil {
		diag("--allow-webhook must be IP addresses or ranges, like 10.0.0.5,10.0.1.0/24")
	}

	// These names are compared with a request's host name, without its port. A URL, a wildcard or a name with a port
	// would therefore not do what the operator expects.
	isBadHost := func(name string) bool {
		return strings.ContainsAny(name, "/*:") && net.ParseIP(name) == nil // an IPv6 address has colons, but no port
	}
	if slices.ContainsFunc(s.Hosts, isBadHost) {
		diag("--allow-host must be host names without a port, like motcua.internal")
	}

	isBadOrigin := func(address string) bool {
		_, ok := httpapi.ParseOrigin(address)
		return !ok
	}
	if slices.ContainsFunc(s.Origins, isBadOrigin) {
		diag("--allow-origin must name each origin, without a path, like https://portal.example")
	}

	if s.ManageListen != "" && !isHostPort(s.ManageListen) {
		diag("--manage-listen must be a host and port like 127.0.0.1:8081")
	}
	return diags
}

// checkListen returns a fault if Listen is malformed, or if it admits other machines and the settings do not suit that.
func (s *Settings) checkListen() []i18n.Text {
	host, _, err := net.SplitHostPort(s.Listen)
	if err != nil {
		return []i18n.Text{i18n.T("--listen must be a host and port like 127.0.0.1:8080")}
	}

	switch {
	case host == "localhost" || net.ParseIP(host).IsLoopback():
		return nil
	case s.Demo:
		return []i18n.Text{i18n.T("--demo lets anyone sign in, so it listens on this machine only; omit --listen or use 127.0.0.1")}
	case s.PublicURL == "":
		return []i18n.Text{i18n.T("--public-url is required when other machines can reach the server; give the URL that users open")}
	}
	return nil
}

// isHostPort reports whether an address has the form host:port, where the host may be empty.
func isHostPort(address string) bool {
	_, _, err := net.SplitHostPort(address)
	return err == nil
}

// WebhookSender returns the sender that WebhookRanges ask for. If one range is malformed, all are ignored.
func (s *Settings) WebhookSender() *httppost.Sender {
	allowed, _ := parseRanges(s.WebhookRanges)
	return httppost.NewSender(allowed)
}

// parseRanges parses IP addresses and ranges.
func parseRanges(words []string) (all []netip.Prefix, err error) {
	for _, word := range words {
		network, err := parseRange(word)
		if err != nil {
			return nil, err
		}
		all = append(all, network)
	}
	return all, nil
}

// parseRange parses a range, or an IP address as the range that has only that address.
func parseRange(word string) (netip.Prefix, error) {
	if single, err := netip.ParseAddr(word); err == nil {
		single = single.Unmap()
		return single.Prefix(single.BitLen())
	}
	return netip.ParsePrefix(word)
}

// parseWebURL returns nil unless address is an absolute HTTP or HTTPS URL.
func parseWebURL(address string) *url.URL {
	u, err := url.Parse(address)
	if err != nil {
		return nil
	}
	if u.Host == "" || (u.Scheme != "https" && u.Scheme != "http") {
		return nil
	}
	return u
}

// URL returns the address that people use for a server that listens at an address.
func (s *Settings) URL(at net.Addr) string {
	switch {
	case s.PublicURL != "":
		return s.PublicURL
	case s.Certificate != "":
		return "https://" + at.String()
	}
	return "http://" + at.String()
}
