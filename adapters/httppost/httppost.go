// Package httppost posts signed messages to addresses that somebody else has chosen, as the Standard
// Webhooks specification describes (https://www.standardwebhooks.com). It reaches no internal address
// unless the operator allows it.
//
//	sender := httppost.NewSender(nil)
//	plugin := webhook.New(webhook.Config{Sender: sender}) // for engine.Config.Plugins
//	err := sender.Send(ctx, url, "whsec_…", id, body)     // or post a message of your own
//
// The package retries nothing and stores nothing; a subscription of the engine does.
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

	"github.com/motcua/motcua/engine/i18n"
)

const (
	// timeout is how long a receiver has to answer.
	timeout = 15 * time.Second
	// maxAnswer is how much of an answer is read, so that its connection can be used again.
	maxAnswer = 64 << 10
)

// Sender posts messages. It is safe for concurrent use.
type Sender struct {
	policy     policy
	transports map[string]*http.Transport // by scheme
}

// NewSender returns a sender that reaches public addresses over HTTPS, and the allowed ranges also over
// HTTP. It checks the address of each connection as it is made, so no name can lead it elsewhere. For that
// reason it uses no proxy.
func NewSender(allowed []netip.Prefix) *Sender {
	s := &Sender{policy: newPolicy(allowed), transports: map[string]*http.Transport{}}
	for _, scheme := range []string{"http", "https"} {
		dialer := &net.Dialer{Control: func(_, address string, _ syscall.RawConn) error {
			to, err := netip.ParseAddrPort(address)
			if err != nil {
				return err
			}
			return s.policy.check(scheme, to.Addr())
		}}
		s.transports[scheme] = &http.Transport{
			DialContext: dialer.DialContext, ForceAttemptHTTP2: true, DisableCompression: true, TLSHandshakeTimeout: timeout,
			MaxIdleConns: 256, MaxIdleConnsPerHost: 32, IdleConnTimeout: time.Minute, MaxResponseHeaderBytes: maxAnswer,
		}
	}
	return s
}

// endsInNumber matches a host that is no name. Some resolvers read "0x7f000001" or "127.1" as an IP address.
var endsInNumber = regexp.MustCompile(`(^|\.)(\d+|0x[\da-f]*)$`)

// Check returns an error for a faulty URL, and [ErrInternal] or [ErrPlain] if a URL shows by itself that Send
// would. It looks up no name.
func (s *Sender) Check(address string) error {
	u, err := url.Parse(address)
	if err != nil || s.transports[u.Scheme] == nil {
		return errAddress
	}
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
	if u.Scheme == "http" && len(s.policy.allowed) == 0 {
		return ErrPlain
	}
	return nil
}

// Send posts a JSON body once. id must be the same at every attempt, and contain no dot. The secret is
// "whsec_" and the key in base64. Only a status of 2xx within 15 seconds is a success; a redirect is not
// followed. An error quotes neither the path and query of the address, which may be secret, nor the answer.
func (s *Sender) Send(ctx context.Context, address, secret, id string, body []byte) error {
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	req, err := http.NewRequestWithContext(ctx, http.MethodPost, address, bytes.NewReader(body))
	if err != nil || s.transports[req.URL.Scheme] == nil {
		return errAddress
	}
	key, err := parseSecret(secret)
	if err != nil {
		return err
	}
	now, mac := strconv.FormatInt(time.Now().Unix(), 10), hmac.New(sha256.New, key)
	fmt.Fprintf(mac, "%s.%s.%s", id, now, body)
	req.Header.Set("Content-Type", "application/json")
	req.Header.Set("User-Agent", "motcua")
	req.Header.Set("Webhook-Id", id)
	req.Header.Set("Webhook-Timestamp", now)
	req.Header.Set("Webhook-Signature", "v1,"+base64.StdEncoding.EncodeToString(mac.Sum(nil)))
	answer, err := s.transports[req.URL.Scheme].RoundTrip(req)
	if err != nil {
		return explain(err)
	}
	defer answer.Body.Close()
	_, _ = io.CopyN(io.Discard, answer.Body, maxAnswer) // only the status counts
	if answer.StatusCode/100 != 2 {
		return i18n.NewError("bên nhận trả lời %d %s", "the receiver answered %d %s", answer.StatusCode, http.StatusText(answer.StatusCode))
	}
	return nil
}

func parseSecret(secret string) ([]byte, error) {
	key, err := base64.StdEncoding.DecodeString(strings.TrimPrefix(secret, "whsec_"))
	if err != nil || len(key) == 0 {
		return nil, errSecret
	}
	return key, nil
}

// explain returns the error of a request without the addresses that a name stands for, or those of this
// network: whoever chose the name will read it.
func explain(err error) error {
	if refusal, ok := errors.AsType[*addressError](err); ok {
		return refusal
	}
	if lookup, ok := errors.AsType[*net.DNSError](err); ok {
		return i18n.NewError("không phân giải được tên %s", "the name %s cannot be resolved", lookup.Name)
	}
	if errors.Is(err, context.DeadlineExceeded) {
		return i18n.NewError("bên nhận không trả lời trong %s", "no answer within %s", timeout)
	}
	if op, ok := errors.AsType[*net.OpError](err); ok {
		err = op.Err
	}
	return i18n.NewError("không gửi được: %v", "cannot send: %v", err)
}
