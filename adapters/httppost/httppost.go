// Package httppost posts signed messages to URLs that users have chosen. The motcua server uses it for webhooks and for
// notifications by chat or SMS, and so can any program that embeds the engine.
//
// Messages are signed according to the Standard Webhooks specification (https://www.standardwebhooks.com). To prevent
// server-side request forgery, the package connects to an internal IP address only if the server's operator has allowed
// that address.
//
// A [Sender] delivers the events of package webhook, and a [Gateway] delivers the messages of package notification:
//
//	sender := httppost.NewSender(nil)
//	webhooks := webhook.New(webhook.Config{Sender: sender}) // for engine.Config.Plugins
//	gateway, err := sender.Gateway(url, "whsec_…")          // for notification.Config.Gateway
//
// Each call makes one attempt and stores nothing. The engine is responsible for retries and backoff.
//
// The API of this package may change in any release.
package httppost

import (
	"bytes"
	"context"
	"crypto/hmac"
	"crypto/sha256"
	"encoding/base64"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/netip"
	"net/url"
	"regexp"
	"strconv"
	"strings"
	"syscall"
	"time"

	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
)

const (
	// timeout is how long a receiver has to respond.
	timeout = 15 * time.Second
	// maxResponse limits the bytes that are read from a response's header, and from its body. The body is read only so
	// that the connection can be reused.
	maxResponse = 64 << 10
)

// Sender posts signed JSON messages to webhook receivers. Create one with [NewSender]. It is safe for concurrent use.
type Sender struct {
	policy     policy
	transports map[string]*http.Transport // direct transports, keyed by URL scheme
	// proxyFor returns the proxy for a request, or nil if none is needed. proxied is the transport that uses that
	// proxy.
	proxyFor func(*http.Request) (*url.URL, error)
	proxied  *http.Transport
}

// NewSender returns a Sender that may connect to public IP addresses over HTTPS. It may also reach the given IP ranges,
// such as an internal network, over HTTP or HTTPS. The Sender checks the IP address as it dials, so a host name that
// resolves to an internal address cannot bypass the check.
//
// The Sender honours HTTPS_PROXY and NO_PROXY, but reaches the given ranges directly. Before using a proxy, it resolves
// the host name itself and requires all of the addresses to be public. If the proxy then resolves the name to an
// internal server, the TLS handshake fails, because that server has no certificate for the name.
func NewSender(allowed []netip.Prefix) *Sender {
	s := &Sender{policy: newPolicy(allowed), proxyFor: http.ProxyFromEnvironment}
	s.transports = map[string]*http.Transport{
		"http":  s.newDirectTransport("http"),
		"https": s.newDirectTransport("https"),
	}

	// This transport does not check IP addresses, so it must never connect directly.
	s.proxied = s.transports["https"].Clone()
	s.proxied.DialContext = nil
	s.proxied.Proxy = func(req *http.Request) (*url.URL, error) {
		proxy, err := s.proxyFor(req)
		if err != nil {
			return nil, errProxy // the proxy setting is invalid, so fail rather than bypass the proxy
		}
		if proxy == nil {
			return nil, errProxy // to net/http, a nil proxy means a direct connection
		}
		return proxy, nil
	}
	return s
}

// newDirectTransport returns a transport, for the given URL scheme, that does not use a proxy. The transport checks
// each IP address against s.policy just before connecting, to prevent requests to internal servers.
func (s *Sender) newDirectTransport(scheme string) *http.Transport {
	// Control runs after the name has been resolved, for each IP address that is about to be dialled.
	dialer := &net.Dialer{Control: func(_, address string, _ syscall.RawConn) error {
		to, err := netip.ParseAddrPort(address)
		if err != nil {
			return err
		}
		return s.policy.check(scheme, to.Addr())
	}}

	return &http.Transport{
		DialContext:            dialer.DialContext,
		ForceAttemptHTTP2:      true,
		DisableCompression:     true,
		TLSHandshakeTimeout:    timeout,
		MaxIdleConns:           256,
		MaxIdleConnsPerHost:    32,
		IdleConnTimeout:        time.Minute,
		MaxResponseHeaderBytes: maxResponse,
	}
}

// transportFor chooses between a direct connection and the configured proxy for req, whose scheme must be http or
// https. Before choosing the proxy, it resolves the host name, and returns an error if s.policy forbids an address.
//
// Internal IP ranges that the operator has allowed are always reached directly. Plain HTTP is permitted only to those
// ranges, so it never uses the proxy.
func (s *Sender) transportFor(req *http.Request) (*http.Transport, error) {
	direct := s.transports[req.URL.Scheme]
	if !s.wantsProxy(req) || req.URL.Scheme != "https" {
		return direct, nil
	}

	// Check the addresses now, because the proxy will make the connection and the dialer cannot check them.
	addresses, err := net.DefaultResolver.LookupNetIP(req.Context(), "ip", req.URL.Hostname())
	if err != nil {
		return nil, err
	}
	for _, ip := range addresses {
		if err := s.policy.check("https", ip); err != nil {
			return nil, err
		}
		// If the policy would accept even plain HTTP, the address is in a range that the operator has allowed, so
		// bypass the proxy. The direct transport checks each address again as it dials.
		if s.policy.check("http", ip) == nil {
			return direct, nil
		}
	}
	return s.proxied, nil
}

// wantsProxy reports whether the environment variables specify a proxy for req. It also returns true if the setting is
// invalid, so that the request fails instead of bypassing the proxy.
func (s *Sender) wantsProxy(req *http.Request) bool {
	proxy, err := s.proxyFor(req)
	if err != nil {
		return true
	}
	return proxy != nil
}

// endsInNumber matches a host whose last label is a number, and which is therefore not a domain name. Some resolvers
// read "0x7f000001" or "127.1" as an IP address.
var endsInNumber = regexp.MustCompile(`(^|\.)(\d+|0x[\da-f]*)$`)

// Check validates a URL before it is saved as a destination. It does not resolve the host name, so [Sender.Send] may
// still reject a URL that passes.
//
// The URL must have the scheme http or https, and a host. A disguised IP address, such as "127.1", is not accepted as a
// host. Check returns [ErrInternal] or [ErrPlain] if the URL alone shows that the Sender may not connect to it.
func (s *Sender) Check(address string) error {
	u, err := url.Parse(address)
	if err != nil {
		return errAddress // do not return err: it quotes the URL, whose path or query may be secret
	}
	if s.transports[u.Scheme] == nil || u.Hostname() == "" {
		return errAddress
	}

	// localhost and its subdomains mean loopback, so they need no lookup. Accept them if ::1 or 127.0.0.1 is allowed.
	host := strings.TrimSuffix(strings.ToLower(u.Hostname()), ".")
	if host == "localhost" || strings.HasSuffix(host, ".localhost") {
		if s.policy.check(u.Scheme, netip.IPv6Loopback()) == nil {
			return nil
		}
		host = "127.0.0.1"
	}
	if ip, err := netip.ParseAddr(host); err == nil {
		return s.policy.check(u.Scheme, ip)
	}
	if endsInNumber.MatchString(host) {
		return errAddress
	}

	// Plain HTTP is permitted only to the IP ranges that were passed to NewSender. If there are none, reject it now.
	// Otherwise the answer depends on what the host name resolves to.
	if u.Scheme == "http" && len(s.policy.allowed) == 0 {
		return ErrPlain
	}
	return nil
}

// Send makes one attempt to post a signed JSON body to a URL. It succeeds only if the receiver responds with a 2xx
// status within 15 seconds. It does not follow redirects.
//
// The id parameter identifies the message. It must be the same in every attempt, and must not contain a dot. The post
// has one signature for each of secrets. A secret is "whsec_" followed by the signing key in base64.
//
// The error tells the caller whether to retry:
//
//   - An *errs.RejectedError means that the receiver refused this message, with status 400, 409, 413 or 422.
//   - An *errs.UnreachableError reports any other failure to post, with the receiver's Retry-After if there is one. It
//     matches [ErrInternal] or [ErrPlain] if the destination is forbidden, and has IsGone set for status 410.
//   - Any other error means that a secret or the URL is malformed, and nothing was sent.
//
// Errors never quote the response body, or the URL's path and query, which may be secret.
func (s *Sender) Send(ctx context.Context, address string, secrets []string, id string, body []byte) error {
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()

	req, err := http.NewRequestWithContext(ctx, http.MethodPost, address, bytes.NewReader(body))
	if err != nil {
		return errAddress // do not return err, which may quote the URL
	}
	if s.transports[req.URL.Scheme] == nil {
		return errAddress
	}

	req.Header.Set("Content-Type", "application/json")
	req.Header.Set("User-Agent", "motcua")
	if err := addSignatures(req.Header, secrets, id, body); err != nil {
		return err
	}

	transport, err := s.transportFor(req)
	if err != nil {
		return &errs.UnreachableError{Err: sanitiseError(err)}
	}
	response, err := transport.RoundTrip(req)
	if err != nil {
		// If the request went through the proxy, hide the details of the failure, which would reveal what is listening
		// behind the proxy. A timeout is still reported.
		if transport == s.proxied && ctx.Err() == nil {
			err = errProxy
		}
		return &errs.UnreachableError{Err: sanitiseError(err)}
	}
	defer response.Body.Close()

	_, _ = io.CopyN(io.Discard, response.Body, maxResponse) // only the status counts
	return statusError(response)
}

// addSignatures signs a message with each of secrets according to the Standard Webhooks specification. It sets the
// headers for the message's ID, the current time and the HMAC-SHA256 signatures.
func addSignatures(header http.Header, secrets []string, id string, body []byte) error {
	now := strconv.FormatInt(time.Now().Unix(), 10)
	var signatures []string
	for _, secret := range secrets {
		key, err := parseSecret(secret)
		if err != nil {
			return err
		}
		mac := hmac.New(sha256.New, key)
		fmt.Fprintf(mac, "%s.%s.%s", id, now, body)
		signatures = append(signatures, "v1,"+base64.StdEncoding.EncodeToString(mac.Sum(nil)))
	}

	header.Set("Webhook-Id", id)
	header.Set("Webhook-Timestamp", now)
	header.Set("Webhook-Signature", strings.Join(signatures, " "))
	return nil
}

// statusError converts the status of a webhook receiver's response into an error, or nil for 2xx. A status that blames
// the message itself gives a RejectedError, which is not retried automatically. Any other status gives an
// UnreachableError.
func statusError(response *http.Response) error {
	if response.StatusCode/100 == 2 {
		return nil
	}

	err := i18n.NewError("the receiver answered %d %s", response.StatusCode, http.StatusText(response.StatusCode))
	switch response.StatusCode {
	case http.StatusBadRequest, http.StatusConflict, http.StatusRequestEntityTooLarge, http.StatusUnprocessableEntity:
		return &errs.RejectedError{Err: err}
	}
	return &errs.UnreachableError{
		Err:        err,
		RetryAfter: retryAfter(response.Header.Get("Retry-After")),
		IsGone:     response.StatusCode == http.StatusGone,
	}
}

// retryAfter returns the delay that a Retry-After header asks for. The header may be a number of seconds or a date. The
// result is 0 if the header is empty, malformed or a date in the past.
func retryAfter(header string) time.Duration {
	if at, err := http.ParseTime(header); err == nil {
		return max(0, time.Until(at))
	}
	seconds, _ := strconv.ParseUint(header, 10, 32) // a syntax error gives 0, and an overflow gives the maximum
	return time.Duration(seconds) * time.Second
}

// parseSecret decodes the signing key from a webhook secret, which is base64 with an optional "whsec_" prefix. It
// returns an error if the key is malformed or empty.
func parseSecret(secret string) ([]byte, error) {
	key, err := base64.StdEncoding.DecodeString(strings.TrimPrefix(secret, "whsec_"))
	if err != nil {
		return nil, errSecret
	}
	if len(key) == 0 {
		return nil, errSecret
	}
	return key, nil
}

// sanitiseError converts the error from a failed HTTP request into a translatable message for the user who configured
// the URL. The message omits IP addresses, so that it does not reveal details of the network.
func sanitiseError(err error) error {
	if refusal, ok := errors.AsType[*addressError](err); ok {
		return refusal
	}
	if lookup, ok := errors.AsType[*net.DNSError](err); ok {
		return i18n.NewError("the name %s cannot be resolved", lookup.Name)
	}
	if errors.Is(err, context.DeadlineExceeded) {
		return i18n.NewError("no answer within %s", timeout)
	}

	if op, ok := errors.AsType[*net.OpError](err); ok {
		err = op.Err
	}
	return i18n.NewError("cannot send: %v", err)
}
