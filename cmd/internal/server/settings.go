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

// Settings is the configuration of a [Server]. Most fields correspond to a flag of `motcua serve`, whose help describes
// them in full. Validate the settings with [Settings.Check].
type Settings struct {
	Listen, PublicURL string
	// ManageListen is a separate address for the health checks and metrics. If it is "", they are served on Listen,
	// where /readyz and /metrics are available only to this machine.
	ManageListen string

	// Certificate and Key are the paths of PEM files for serving TLS on Listen. If they are empty, Listen serves plain
	// HTTP.
	Certificate, Key string
	// HTTPS is an optional second address. The server obtains or creates the TLS certificate for this address by
	// itself; see [Settings.ListenHTTPS].
	HTTPS string
	// ACME selects who issues the certificate for HTTPS: "letsencrypt", or the directory URL of another ACME authority.
	// If it is "", the server acts as its own certificate authority.
	ACME string
	// Certificates is the folder in which the certificates for HTTPS are stored.
	Certificates string

	TrustedProxies     []string // addresses or ranges whose X-Forwarded-For is trusted
	WebhookRanges      []string // internal addresses or ranges that webhooks may reach
	Hosts, Origins     []string // see [httpapi.Config]
	Backups            string   // the folder for nightly backups; "" disables them
	OpenID             httpapi.OpenID
	OpenIDTitle        string
	Language           i18n.Lang // the default language of responses
	InDistrictLanguage bool      // the API prefers the district's language, because nobody has chosen Language
	Demo               bool      // the cases are samples, and anyone can sign in as anyone

	// ApplicantOpenID is the OpenID provider with which applicants sign in. If its Issuer is empty, applying online is
	// disabled, except in a demo.
	ApplicantOpenID httpapi.OpenID

	NotificationSettings

	https *HTTPSListener
}

// Check validates the settings, and returns one message for each problem. The messages name the flags of `motcua
// serve`.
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

	// An OpenID provider without an issuer counts as switched off, so its other settings would be silently ignored. For
	// the officers' provider, a missing client ID is reported later, by New.
	hasOpenIDFlag := s.OpenID != (httpapi.OpenID{}) || s.OpenIDTitle != ""
	if hasOpenIDFlag && s.OpenID.Issuer == "" {
		diag("--openid-issuer is required with the other --openid flags")
	}
	isComplete := s.ApplicantOpenID.Issuer != "" && s.ApplicantOpenID.ClientID != ""
	if s.ApplicantOpenID != (httpapi.OpenID{}) && !isComplete {
		diag("applicants' sign-in needs both --applicant-openid-issuer and --applicant-openid-client")
	}

	diags = append(diags, s.checkAddresses()...)
	_, notificationProblems := s.Notifications("") // the site is needed only for links, not for validation
	diags = append(diags, notificationProblems...)
	return append(diags, s.checkListen()...)
}

// checkAddresses checks the syntax of the settings that hold URLs, host names and IP ranges, and returns one message
// for each malformed setting. Empty settings are accepted.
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

	// These names are compared with a request's host name after its port is removed. A URL, a wildcard or a name with a
	// port would therefore not do what the operator expects.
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

// checkListen validates the address s.Listen, and returns nil if there is no problem. An address that other machines
// can reach requires a public URL, and is not allowed in a demo.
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

// isHostPort reports whether address has the form "host:port". The host may be empty.
func isHostPort(address string) bool {
	_, _, err := net.SplitHostPort(address)
	return err == nil
}

// WebhookSender returns a sender of webhook requests that may reach the internal addresses in s.WebhookRanges, as well
// as public addresses. If any range is malformed, no internal address is allowed.
func (s *Settings) WebhookSender() *httppost.Sender {
	allowed, _ := parseRanges(s.WebhookRanges)
	return httppost.NewSender(allowed)
}

// parseRanges parses a list of CIDR ranges and single IP addresses, such as "10.0.1.0/24" and "10.0.0.5".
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

// parseRange parses a CIDR range or a single IP address. For example, "10.0.0.5" gives 10.0.0.5/32.
func parseRange(word string) (netip.Prefix, error) {
	if single, err := netip.ParseAddr(word); err == nil {
		single = single.Unmap()
		return single.Prefix(single.BitLen())
	}
	return netip.ParsePrefix(word)
}

// parseWebURL parses an absolute HTTP or HTTPS URL. It returns nil for anything else.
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

// URL returns the URL that users open to reach the server. It is s.PublicURL if that is set. Otherwise it is built from
// the given address of the listener, as in "http://127.0.0.1:8080".
func (s *Settings) URL(at net.Addr) string {
	switch {
	case s.PublicURL != "":
		return s.PublicURL
	case s.Certificate != "":
		return "https://" + at.String()
	}
	return "http://" + at.String()
}
