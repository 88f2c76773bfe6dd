//go:build unix

//go:debug x509usefallbackroots=1

package mail_test

import (
	"crypto/ed25519"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"net"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/motcua/motcua/adapters/internal/mailtest"
	"github.com/motcua/motcua/adapters/mail"
	"github.com/motcua/motcua/engine/view/outbound"
)

// remote is an address that reaches this machine, but that a sender treats as remote.
const remote = "0.0.0.0"

// roots are the only certificates that this test program trusts.
var roots = sync.OnceValue(func() *x509.CertPool {
	pool := x509.NewCertPool()
	x509.SetFallbackRoots(pool)
	return pool
})

// certified returns a server's TLS configuration with a self-signed certificate for ip.
func certified(t *testing.T, ip string, isTrusted bool) *tls.Config {
	public, key, _ := ed25519.GenerateKey(nil)
	template := &x509.Certificate{IPAddresses: []net.IP{net.ParseIP(ip)}, NotAfter: time.Now().Add(time.Hour)}
	der, err := x509.CreateCertificate(rand.Reader, template, template, public, key)
	if err != nil {
		t.Fatal(err)
	}
	if leaf, _ := x509.ParseCertificate(der); isTrusted {
		roots().AddCert(leaf)
	}
	return &tls.Config{Certificates: []tls.Certificate{{Certificate: [][]byte{der}, PrivateKey: key}}}
}

func TestNothingIsSentToRemoteServerWithoutTLS(t *testing.T) {
	good, unknown, others := certified(t, remote, true), certified(t, remote, false), certified(t, "10.0.0.5", true)
	for name, x := range map[string]struct {
		scheme string
		config *tls.Config
		want   string // in the error
	}{
		"STARTTLS":                     {"smtp", good, ""},
		"TLS from the start":           {"smtps", good, ""},
		"STARTTLS is not offered":      {"smtp", nil, "STARTTLS"},
		"an unknown authority":         {"smtp", unknown, "certificate"},
		"the same, from the start":     {"smtps", unknown, "certificate"},
		"another server's certificate": {"smtp", others, "certificate"},
	} {
		server := mailtest.StartTLS(t, x.scheme, x.config)
		sender, err := mail.NewSender(strings.Replace(server.URL, "127.0.0.1", remote, 1), "motcua@ward.example")
		if err == nil {
			err = sender.SendNotification(t.Context(), outbound.Notification{ID: "1", To: outbound.Recipient{Email: "lan@home.example"}, Subject: "a", Text: "b"})
		}
		signIns, messages := server.SignIns(), len(server.Messages())
		isSent := err == nil && signIns == 1 && messages == 1
		isRefused := err != nil && strings.Contains(err.Error(), x.want) && signIns+messages == 0
		if x.want == "" && !isSent || x.want != "" && !isRefused {
			t.Errorf("%s: %d sign-ins, %d messages: %v", name, signIns, messages, err)
		}
	}
}

// The server can check this account's password only with PLAIN or LOGIN, unless it offers neither.
func TestLoginPrefersPlainAndLogin(t *testing.T) {
	config := certified(t, remote, true)
	for offer, want := range map[string]string{
		"CRAM-MD5 LOGIN PLAIN":     "PLAIN",
		"GSSAPI NTLM LOGIN":        "LOGIN",
		"SCRAM-SHA-256 PLAIN NTLM": "PLAIN",
		"XOAUTH2 CRAM-MD5":         "CRAM-MD5",
	} {
		server := scriptedServer(t, config, func(line string) string {
			switch {
			case strings.HasPrefix(line, "EHLO"):
				return "250-hello\r\n250 AUTH " + offer
			case strings.HasPrefix(line, "AUTH "+want):
				return "235 welcome"
			case strings.HasPrefix(line, "AUTH"):
				return "535 5.7.8 authentication failed"
			}
			return ""
		})
		sender := senderFor(t, "smtps://motcua:secret@"+strings.Replace(server, "127.0.0.1", remote, 1))
		if got := outcome(t.Context(), sender, "lan@home.example"); got != "sent" {
			t.Errorf("offered %s: %s, want a login with %s", offer, got, want)
		}
	}
}
