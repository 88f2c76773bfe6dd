package httppost

import (
	"context"
	"errors"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"net/netip"
	"net/url"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	standardwebhooks "github.com/standard-webhooks/standard-webhooks/libraries/go"
	"golang.org/x/net/dns/dnsmessage"

	"github.com/motcua/motcua/engine/errs"
)

const secret = "whsec_MfKQ9r8GKYqrTwjUPD8ILPZIo2LaLaSw"

var loopback = []netip.Prefix{netip.MustParsePrefix("127.0.0.1/32")}

func TestStandardWebhooksLibraryAcceptsSignature(t *testing.T) {
	verifier, err := standardwebhooks.NewWebhook(secret)
	if err != nil {
		t.Fatal(err)
	}
	receiver := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if body, _ := io.ReadAll(r.Body); verifier.Verify(body, r.Header) != nil || r.Header.Get("webhook-id") != "ward_1" {
			http.Error(w, "confidential", http.StatusUnauthorized)
		}
	}))
	defer receiver.Close()
	s, body := NewSender(loopback), []byte(`{"title": "Một cửa %s"}`)
	if err := s.Send(t.Context(), receiver.URL, []string{secret}, "ward_1", body); err != nil {
		t.Error(err)
	}
	if err := s.Send(t.Context(), receiver.URL, []string{"whsec_AAAA"}, "ward_1", body); err == nil || err.Error() != "the receiver answered 401 Unauthorized" {
		t.Errorf("with another secret: %v", err)
	}
}

func TestReceiverWithEitherSecretAcceptsPostAndCanAnswerGone(t *testing.T) {
	secrets := []string{"whsec_bmV3IHNlY3JldA==", secret}
	for _, known := range secrets {
		verifier, err := standardwebhooks.NewWebhook(known)
		if err != nil {
			t.Fatal(err)
		}
		receiver := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			if body, _ := io.ReadAll(r.Body); verifier.Verify(body, r.Header) == nil {
				w.WriteHeader(http.StatusGone)
			}
		}))
		err = NewSender(loopback).Send(t.Context(), receiver.URL, secrets, "ward_1", []byte("{}"))
		if unreachable, ok := errors.AsType[*errs.UnreachableError](err); !ok || !unreachable.IsGone {
			t.Errorf("a receiver with %s: %v, want IsGone, which it answers to a valid signature", known, err)
		}
		receiver.Close()
	}
}

func TestSenderRejectsPrivateAddressesOutsideAllowlistAndPlainHTTPToPublicOnes(t *testing.T) {
	s := NewSender([]netip.Prefix{netip.MustParsePrefix("10.1.0.0/16")})
	for want, hosts := range map[error]string{
		nil: "8.8.8.8 [2606:4700::1111] [::ffff:8.8.8.8] 10.1.2.3 [::ffff:10.1.2.3] example.org",
		ErrInternal: "127.0.0.1 127.9.9.9 0.0.0.0 0.1.2.3 10.2.0.1 172.16.0.1 192.168.1.1 169.254.169.254 100.100.100.200 168.63.129.16 224.0.0.1 " +
			"255.255.255.255 [::] [::1] [::ffff:127.0.0.1] [::127.0.0.1] [fe80::1%25eth0] [fd00:ec2::254] [fec0::1] [64:ff9b::a00:1] [2002:a00:1::] " +
			"[2001::1] localhost LOCALHOST. a.localhost",
	} {
		for host := range strings.FieldsSeq(hosts) {
			if err := s.Check("https://" + host + "/"); err != want {
				t.Errorf("Check of the host %s = %v, want %v", host, err, want)
			}
		}
	}
	for address, want := range map[string]error{
		"http://10.1.2.3": nil, "http://8.8.8.8": ErrPlain, "file:///etc/passwd": errAddress, "\x00": errAddress,
		"https://": errAddress, "https:x": errAddress, "https://:443": errAddress,
		"https://2130706433": errAddress, "https://0x7f000001": errAddress, "https://127.1.": errAddress,
		"https://0177.0.0.1": errAddress, "https://1.example": nil,
	} {
		if err := s.Check(address); err != want {
			t.Errorf("Check(%q) = %v, want %v", address, err, want)
		}
	}
	if err := s.Send(t.Context(), "http://8.8.8.8/", []string{secret}, "1", nil); !errors.Is(err, ErrPlain) {
		t.Errorf("HTTP to a public address: %v", err)
	}
}

// resolveAllNames replaces the default DNS resolver until the test ends. Every lookup gets the current result of the
// address function.
func resolveAllNames(t *testing.T, address func() [4]byte) {
	usual := net.DefaultResolver
	t.Cleanup(func() { net.DefaultResolver = usual })
	net.DefaultResolver = &net.Resolver{PreferGo: true, Dial: func(context.Context, string, string) (net.Conn, error) {
		ours, theirs := net.Pipe()
		go func() {
			defer ours.Close()
			var m dnsmessage.Message
			query := make([]byte, 1024) // after two bytes of length, as over TCP
			if n, err := ours.Read(query); err != nil || m.Unpack(query[2:n]) != nil {
				return
			}
			m.Response, m.RecursionAvailable, m.Additionals = true, true, nil
			if q := m.Questions[0]; q.Type == dnsmessage.TypeA {
				m.Answers = []dnsmessage.Resource{{Header: dnsmessage.ResourceHeader{Name: q.Name, Class: q.Class}, Body: &dnsmessage.AResource{A: address()}}}
			}
			answer, _ := m.Pack()
			_, _ = ours.Write(append([]byte{0, byte(len(answer))}, answer...))
		}()
		return theirs, nil
	}}
}

func TestDNSNamesAndRedirectsCannotReachPrivateAddresses(t *testing.T) {
	var calls atomic.Int32
	receiver := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		calls.Add(1)
		if w.Header().Set("Connection", "close"); r.URL.Path == "/moved" {
			http.Redirect(w, r, "/", http.StatusTemporaryRedirect)
		}
	}))
	defer receiver.Close()
	var address atomic.Value
	address.Store([4]byte{127, 0, 0, 1})
	resolveAllNames(t, func() [4]byte { return address.Load().([4]byte) })
	named := strings.Replace(receiver.URL, "127.0.0.1", "hooks.example", 1)
	send := func(s *Sender, to string) error { return s.Send(t.Context(), to, []string{secret}, "1", nil) }

	if err := send(NewSender(nil), named); !errors.Is(err, ErrInternal) || calls.Load() != 0 {
		t.Errorf("a name of this machine: %v", err)
	}
	s := NewSender(loopback)
	if err := errors.Join(s.Check(named), send(s, named)); err != nil {
		t.Fatal(err)
	}
	if err := send(s, named+"/moved"); err == nil || calls.Load() != 2 {
		t.Errorf("a redirect: %v after %d calls", err, calls.Load())
	}
	address.Store([4]byte{127, 0, 0, 2})
	if err := send(s, named); !errors.Is(err, ErrInternal) {
		t.Errorf("the name was bound anew: %v", err)
	}
	receiver.Close()
	if err := send(s, receiver.URL+"/T0KEN?key=T0KEN"); err == nil || strings.Contains(err.Error(), "T0KEN") || strings.Contains(err.Error(), "127.") {
		t.Errorf("nobody listens: %v", err)
	}
}

func TestSendClassifiesStatusAsRejectedOrRetryable(t *testing.T) {
	receiver := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		status, _ := strconv.Atoi(r.FormValue("status"))
		w.Header().Set("Retry-After", r.FormValue("wait"))
		w.WriteHeader(status)
	}))
	defer receiver.Close()
	send := func(query string) error {
		return NewSender(loopback).Send(t.Context(), receiver.URL+"?status="+query, []string{secret}, "1", nil)
	}
	if _, ok := errors.AsType[*errs.RejectedError](send("422")); !ok {
		t.Error("422 is no rejection")
	}
	inAnHour := url.QueryEscape(time.Now().Add(time.Hour).UTC().Format(http.TimeFormat))
	for query, want := range map[string]time.Duration{
		"404":                  0,
		"500":                  0,
		"429&wait=600":         10 * time.Minute,
		"503&wait=" + inAnHour: time.Hour,
		"429&wait=-5":          0,
	} {
		if e, ok := errors.AsType[*errs.UnreachableError](send(query)); !ok || e.RetryAfter.Round(time.Minute) != want {
			t.Errorf("Send answered with %s = %#v, want an UnreachableError to retry after %v", query, e, want)
		}
	}
}

func TestSendThroughProxyRefusesHostThatResolvesToPrivateAddress(t *testing.T) {
	receiver := httptest.NewTLSServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { w.Header().Set("Connection", "close") }))
	defer receiver.Close()
	var tunnels atomic.Int32
	// connects every host name to the receiver
	proxy := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		tunnels.Add(1)
		far, err := net.Dial("tcp", receiver.Listener.Addr().String())
		near, _, hijackErr := http.NewResponseController(w).Hijack()
		if err := errors.Join(err, hijackErr); err != nil {
			t.Error(err)
			return
		}
		defer near.Close()
		_, _ = io.WriteString(near, "HTTP/1.1 200 OK\r\n\r\n")
		go func() { _, _ = io.Copy(far, near); _ = far.Close() }()
		_, _ = io.Copy(near, far)
	}))
	defer proxy.Close()
	var address atomic.Value
	address.Store([4]byte{8, 8, 8, 8})
	resolveAllNames(t, func() [4]byte { return address.Load().([4]byte) })
	s := NewSender(nil)
	s.proxyFor = func(*http.Request) (*url.URL, error) { return url.Parse(proxy.URL) }
	s.proxied.TLSClientConfig = receiver.Client().Transport.(*http.Transport).TLSClientConfig
	send := func(to string) error { return s.Send(t.Context(), to, []string{secret}, "1", nil) }

	if err := send("https://example.com/"); err != nil || tunnels.Load() != 1 {
		t.Errorf("a public name: %v", err)
	}
	if err := send("https://outsider.example/"); !errors.Is(err, errProxy) {
		t.Errorf("a name that only the proxy leads inside: %v", err)
	}
	address.Store([4]byte{10, 0, 0, 1})
	for _, to := range []string{"https://example.com/", "https://10.0.0.1/", "http://example.com/"} {
		if err := send(to); !errors.Is(err, ErrInternal) || tunnels.Load() != 2 {
			t.Errorf("Send to %s = %v with %d tunnels so far; want ErrInternal and still 2", to, err, tunnels.Load())
		}
	}
}
