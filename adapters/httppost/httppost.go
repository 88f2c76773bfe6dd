// Package httppost posts signed messages to addresses that users have chosen, following the Standard Webhooks
// specification (https://www.standardwebhooks.com). To prevent server-side request forgery, it connects to an internal
// address only if the operator has allowed that address.
//
// A [Sender] delivers the events of package webhook, and a [Gateway] delivers the messages of package notification:
//
//	sender := httppost.NewSender(nil)
//	webhooks := webhook.New(webhook.Config{Sender: sender}) // for engine.Config.Plugins
//	gateway, err := sender.Gateway(url, "whsec_…")          // for notification.Config.Gateway
//
// Each call makes one attempt and stores nothing. Pauses and retries are left to the engine.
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
	// maxResponse is how many bytes of a response are read, so that its connection can be reused.
	maxResponse = 64 << 10
)

// Sender posts signed messages. It is safe for concurrent use.
type Sender struct {
	policy     policy
	transports map[string]*http.Transport // by scheme
	// proxyFor returns the proxy for a request, or nil. proxied is the transport through it.
	proxyFor func(*http.Request) (*url.URL, error)
	proxied  *http.Transport
}

// NewSender returns a sender that reaches public addresses over HTTPS, and the allowed ranges over HTTP or HTTPS. The
// sender checks the IP address of each direct connection as it is made, so a host name cannot lead it to an internal
// address outside those ranges.
//
// HTTPS goes through the proxy that the variables HTTPS_PROXY and NO_PROXY name, except to the allowed ranges. The
// sender then looks up the host name itself, and refuses it unless all its addresses are public. The proxy may resolve
// the name differently, but an internal server has no certificate for an outsider's name, so the TLS handshake fails.
func NewSender(allowed []netip.Prefix) *Sender {
	s := &Sender{policy: newPolicy(allowed), proxyFor: http.ProxyFromEnvironment}
	s.transports = map[string]*http.Transport{
		"http":  s.newDirectTransport("http"),
		"https": s.newDirectTransport("https"),
	}

	// This transport checks no address, so it must never connect directly.
	s.proxied = s.transports["https"].Clone()
	s.proxied.DialContext = nil
	s.proxied.Proxy = func(req *http.Request) (*url.URL, error) {
		proxy, err := s.proxyFor(req)
		if err != nil {
			return nil, errProxy // transportFor sends a request here if the setting is faulty, so that it fails
		}
		if proxy == nil {
			return nil, errProxy // to net/http, a nil proxy means a direct connection
		}
		return proxy, nil
	}
	return s
}

// newDirectTransport returns a transport that connects only to the IP addresses that may be reached with a scheme.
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

// transportFor returns the transport of a request whose scheme is http or https.
// HTTP never uses the proxy: it may reach only the allowed ranges, and those are reached directly.
func (s *Sender) transportFor(req *http.Request) (*http.Transport, error) {
	direct := s.transports[req.URL.Scheme]
	if !s.wantsProxy(req) || req.URL.Scheme != "https" {
		return direct, nil
	}

	// The proxy would make the connection, so the addresses must be checked beforehand.
	addresses, err := net.DefaultResolver.LookupNetIP(req.Context(), "ip", req.URL.Hostname())
	if err != nil {
		return nil, err
	}
	for _, ip := range addresses {
		if err := s.policy.check("https", ip); err != nil {
			return nil, err
		}
		// Only an allowed range passes the check for HTTP. It is reached directly, by a transport that checks each
		// address again as it connects.
		if s.policy.check("http", ip) == nil {
			return direct, nil
		}
	}
	return s.proxied, nil
}

// wantsProxy reports whether the environment asks for a proxy for a request. A faulty setting counts too, so that the
// request does not bypass the proxy.
func (s *Sender) wantsProxy(req *http.Request) bool {
	proxy, err := s.proxyFor(req)
	if err != nil {
		return true
	}
	return proxy != nil
}

// endsInNumber matches a host that is not a domain name. Some resolvers read "0x7f000001" or "127.1" as an IP address.
var endsInNumber = regexp.MustCompile(`(^|\.)(\d+|0x[\da-f]*)$`)

// Check validates an address without resolving its host name. It returns an error if the address cannot be parsed, if
// its scheme is neither http nor https, if it has no host, or if its host is no IP address but has a number as its last
// label. It returns [ErrInternal] or [ErrPlain] if the URL alone shows that the address may not be reached.
func (s *Sender) Check(address string) error {
	u, err := url.Parse(address)
	if err != nil {
		return errAddress // err quotes the address, whose path or query may be secret
	}
	if s.transports[u.Scheme] == nil || u.Hostname() == "" {
		return errAddress
	}

	// localhost and the names under it stand for loopback, so they need no lookup. They pass if ::1 or 127.0.0.1 does.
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

	// A name may resolve into an allowed range, so HTTP is sure to fail only if there is no such range.
	if u.Scheme == "http" && len(s.policy.allowed) == 0 {
		return ErrPlain
	}
	return nil
}

// Send makes one attempt to post a JSON body. id identifies the message: it must be the same in every attempt, and
// contain no dot. secret is "whsec_" followed by the signing key in base64.
//
// Send succeeds only if the receiver responds with a 2xx status within 15 seconds. It follows no redirect. The statuses
// 400, 409, 413 and 422 concern the message, and give an *errs.RejectedError. Any other failure of the post gives an
// *errs.UnreachableError, with the receiver's Retry-After if there is one. That error matches [ErrInternal] or
// [ErrPlain] if the address may not be reached. An error quotes neither the body of the response, nor the path and
// query of the address, which may be secret. A malformed secret, or an address that cannot be parsed or whose scheme is
// neither http nor https, gives an error of neither type, and nothing is posted.
func (s *Sender) Send(ctx context.Context, address, secret, id string, body []byte) error {
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()

	req, err := http.NewRequestWithContext(ctx, http.MethodPost, address, bytes.NewReader(body))
	if err != nil {
		return errAddress // err may quote the address
	}
	if s.transports[req.URL.Scheme] == nil {
		return errAddress
	}

	key, err := parseSecret(secret)
	if err != nil {
		return err
	}
	req.Header.Set("Content-Type", "application/json")
	req.Header.Set("User-Agent", "motcua")
	addSignature(req.Header, key, id, body)

	transport, err := s.transportFor(req)
	if err != nil {
		return &errs.UnreachableError{Err: explain(err)}
	}
	response, err := transport.RoundTrip(req)
	if err != nil {
		// The details of a failure would tell what listens behind the proxy. A timeout is still reported as such.
		if transport == s.proxied && ctx.Err() == nil {
			err = errProxy
		}
		return &errs.UnreachableError{Err: explain(err)}
	}
	defer response.Body.Close()

	_, _ = io.CopyN(io.Discard, response.Body, maxResponse) // only the status counts
	return statusError(response)
}

// addSignature sets the three headers of Standard Webhooks.
func addSignature(header http.Header, key []byte, id string, body []byte) {
	now := strconv.FormatInt(time.Now().Unix(), 10)
	mac := hmac.New(sha256.New, key)
	fmt.Fprintf(mac, "%s.%s.%s", id, now, body)

	header.Set("Webhook-Id", id)
	header.Set("Webhook-Timestamp", now)
	header.Set("Webhook-Signature", "v1,"+base64.StdEncoding.EncodeToString(mac.Sum(nil)))
}

// statusError returns the error that [Sender.Send] documents for the status of a response, or nil for 2xx.
func statusError(response *http.Response) error {
	if response.StatusCode/100 == 2 {
		return nil
	}

	err := i18n.NewError("the receiver answered %d %s", response.StatusCode, http.StatusText(response.StatusCode))
	switch response.StatusCode {
	case http.StatusBadRequest, http.StatusConflict, http.StatusRequestEntityTooLarge, http.StatusUnprocessableEntity:
		return &errs.RejectedError{Err: err}
	}
	return &errs.UnreachableError{Err: err, RetryAfter: retryAfter(response.Header.Get("Retry-After"))}
}

// retryAfter returns the wait that a header Retry-After asks for, in seconds or as a date, or 0 if it is malformed.
func retryAfter(header string) time.Duration {
	if at, err := http.ParseTime(header); err == nil {
		return max(0, time.Until(at))
	}
	seconds, _ := strconv.ParseUint(header, 10, 32) // a larger number gives the largest
	return time.Duration(seconds) * time.Second
}

// parseSecret returns the signing key in a secret.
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

// explain returns the error of a request without the IP addresses of the receiver or of this network, because the user
// who chose the URL will read it.
func explain(err error) error {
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
