package server

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"sync/atomic"
	"time"

	"golang.org/x/crypto/acme/autocert"

	"github.com/motcua/motcua/engine/admin/adminview"
	"github.com/motcua/motcua/engine/i18n"
)

// replaceBy returns when somebody must act on a certificate: a sixth of its life before it expires, but at least a day
// and a half and at most 14 days. Automatic renewal comes earlier.
func replaceBy(c *x509.Certificate) time.Time {
	lifetime := c.NotAfter.Sub(c.NotBefore)
	margin := min(max(lifetime/6, 36*time.Hour), 14*24*time.Hour)
	return c.NotAfter.Add(-margin)
}

var certificateFailure = adminview.Alert{
	What:   "certificate",
	Cause:  i18n.T("The HTTPS certificate cannot be read, so the server keeps using the old one."),
	Remedy: i18n.T("Ask the server's operator to check the certificate and key files."),
}

// certificateAlert returns the alert about a certificate that must be replaced by some time before it expires.
func certificateAlert(expires, due time.Time, remedy i18n.Text) []adminview.Alert {
	return []adminview.Alert{{
		What: "certificate", Left: time.Until(due), Remedy: remedy,
		Cause: i18n.T("The server's HTTPS certificate is valid only until %s.", expires.Local().Format(time.DateOnly)),
	}}
}

// certificateFiles serves the certificate in a pair of PEM files, which may be replaced while the server runs.
type certificateFiles struct {
	certificate, key string
	current          atomic.Pointer[tls.Certificate]
}

// load reads the files. After an error, as when only one of them has been replaced yet, the previous certificate stays.
func (f *certificateFiles) load() error {
	pair, err := tls.LoadX509KeyPair(f.certificate, f.key)
	if err != nil {
		return err
	}
	if old := f.current.Load(); old != nil && isValid(old.Leaf) && !isValid(pair.Leaf) {
		return errors.New("the new certificate has expired, or is not valid yet")
	}
	f.current.Store(&pair)
	return nil
}

func isValid(c *x509.Certificate) bool {
	now := time.Now()
	return !now.Before(c.NotBefore) && now.Before(c.NotAfter)
}

func (f *certificateFiles) get(*tls.ClientHelloInfo) (*tls.Certificate, error) {
	return f.current.Load(), nil
}

// tlsConfig returns the configuration of a listener that asks get for its certificate at each handshake.
func tlsConfig(get func(*tls.ClientHelloInfo) (*tls.Certificate, error)) *tls.Config {
	return &tls.Config{GetCertificate: get, NextProtos: []string{"h2", "http/1.1"}}
}

// alerts reloads the files, and returns the alert about the certificate that is served afterwards. Any certificate of
// its chain may be the first to expire.
func (f *certificateFiles) alerts(context.Context) ([]adminview.Alert, error) {
	loadErr := f.load()
	pair := f.current.Load()

	firstToExpire := pair.Leaf
	for _, der := range pair.Certificate[1:] {
		issuer, err := x509.ParseCertificate(der)
		if err != nil {
			continue
		}
		if issuer.NotAfter.Before(firstToExpire.NotAfter) {
			firstToExpire = issuer
		}
	}

	remedy := i18n.T("Ask the operator to replace the files of --certificate and --key. The server loads them within a minute, without a restart.")
	return certificateAlert(firstToExpire.NotAfter, replaceBy(firstToExpire), remedy), loadErr
}

// acmeAlerts returns the source of the alert about a host's certificate from an ACME authority. There is none before
// the first visit.
func acmeAlerts(cache autocert.Cache, host string) func(context.Context) ([]adminview.Alert, error) {
	return func(ctx context.Context) ([]adminview.Alert, error) {
		stored, err := cache.Get(ctx, host)
		if errors.Is(err, autocert.ErrCacheMiss) {
			return nil, nil
		}
		if err != nil {
			return nil, err
		}
		pair, err := tls.X509KeyPair(stored, stored)
		if err != nil {
			return nil, err
		}

		remedy := i18n.T("The certificate has not been renewed automatically. Ask the operator to check that the certificate authority can reach port 443 of the server, and then to open any page to trigger the renewal.")
		return certificateAlert(pair.Leaf.NotAfter, replaceBy(pair.Leaf), remedy), nil
	}
}

// alerts returns the alert about the root. It is due a month before a restart would replace the root, because every
// desk must then install the new one.
func (a *authority) alerts(context.Context) ([]adminview.Alert, error) {
	replaceableFrom := a.root.NotAfter.Add(-leafLifetime) // see openAuthority
	remedy := i18n.T("On a quiet day, ask the operator to delete the folder of --certificates and restart the server. Each computer that uses motcua must then install the new certificate from /trust.")
	return certificateAlert(a.root.NotAfter, replaceableFrom.AddDate(0, -1, 0), remedy), nil
}
