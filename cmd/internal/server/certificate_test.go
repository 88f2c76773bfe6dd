package server_test

import (
	"crypto/ed25519"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/motcua/motcua/adapters/memory"
	"github.com/motcua/motcua/cmd/internal/server"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/view/adminview"
)

// newCertificate returns a certificate that is valid for the given number of days, and its key, both as PEM.
func newCertificate(t *testing.T, name string, days int) (certificate, key []byte) {
	public, private, err := ed25519.GenerateKey(nil)
	must(t, err)
	template := &x509.Certificate{Subject: pkix.Name{CommonName: name}, NotBefore: time.Now(), NotAfter: time.Now().Add(time.Duration(days) * 24 * time.Hour)}
	certificate, err = x509.CreateCertificate(rand.Reader, template, template, public, private)
	must(t, err)
	key, err = x509.MarshalPKCS8PrivateKey(private)
	must(t, err)
	return pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: certificate}), pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: key})
}

func TestExpiringCertificateRaisesAlertAndReplacementIsReloaded(t *testing.T) {
	folder := t.TempDir()
	settings := server.Settings{Certificate: filepath.Join(folder, "certificate.pem"), Key: filepath.Join(folder, "key.pem")}
	certificate, key := newCertificate(t, "old", 1)
	must(t, os.WriteFile(settings.Certificate, certificate, 0o600))
	must(t, os.WriteFile(settings.Key, key, 0o600))
	eng, err := engine.Open(t.Context(), engine.Config{
		Store:    memory.New(memory.Config{}),
		Builtins: engine.AllBuiltins(),
	})
	must(t, err)
	var log serverLog
	s, err := server.New(t.Context(), settings, server.Backend{Engine: eng}, slog.New(slog.NewJSONHandler(&log, nil)))
	must(t, err)
	address := run(t, s)
	// await waits for the server's first alert to be as wanted, and returns the name on the certificate that it then serves.
	await := func(wanted func(adminview.Alert) bool) string {
		t.Helper()
		for deadline := time.Now().Add(time.Minute); !slices.ContainsFunc(s.Alerts(t.Context()), wanted); time.Sleep(20 * time.Millisecond) {
			if time.Now().After(deadline) {
				t.Fatalf("the alerts are %+v", s.Alerts(t.Context()))
			}
		}
		c, err := tls.Dial("tcp", address, &tls.Config{InsecureSkipVerify: true, NextProtos: []string{"h2"}})
		must(t, err)
		defer c.Close()
		return c.ConnectionState().PeerCertificates[0].Subject.CommonName + " by " + c.ConnectionState().NegotiatedProtocol
	}
	log.await(t, `"msg":"somebody must act","what":"certificate"`)

	certificate, key = newCertificate(t, "renewed", 90)
	must(t, os.WriteFile(settings.Certificate, certificate, 0o600))
	if served := await(func(a adminview.Alert) bool { return strings.Contains(a.Cause.EN, "cannot be read") }); served != "old by h2" {
		t.Errorf("with only one file replaced, the server serves %s", served)
	}
	must(t, os.WriteFile(settings.Key, key, 0o600))
	if served := await(func(a adminview.Alert) bool {
		return a.What == "certificate" && a.Left.Round(time.Hour) == 76*24*time.Hour
	}); served != "renewed by h2" {
		t.Errorf("with both files replaced, the server serves %s", served)
	}
}
