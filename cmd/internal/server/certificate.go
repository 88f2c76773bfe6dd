package server

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"sync/atomic"
	"time"

	"golang.org/x/crypto/acme/autocert"

	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/view/adminview"
)

// replaceBy returns the time at which to alert the operator that a certificate has not been renewed. The margin before
// expiry is a sixth of the certificate's lifetime, but at least 36 hours and at most 14 days. For example, it is 5 days
// for a 30-day certificate. Automatic renewal normally happens before this time.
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

// certificateAlert returns a list with one alert, which says when the HTTPS certificate expires. due says by when
// somebody must act, and remedy says what they should do.
func certificateAlert(expires, due time.Time, remedy i18n.Text) []adminview.Alert {
	return []adminview.Alert{{
		What: "certificate", Left: time.Until(due), Remedy: remedy,
		Cause: i18n.T("The server's HTTPS certificate is valid only until %s.", expires.Local().Format(time.DateOnly)),
	}}
}

// certificateFiles provides the server's TLS certificate from two PEM files, which hold the certificate and its key.
// The operator may replace the files while the server runs.
type certificateFiles struct {
	certificate, key string
	current          atomic.Pointer[tls.Certificate]
}

// load reads the certificate and key files, and uses them for new connections. It refuses to replace a valid
// certificate with one that has expired or is not valid yet. After any error the previous certificate stays in use, so
// it is safe to call load when only one of the files has been replaced so far.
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

// tlsConfig returns a TLS configuration for HTTP/2 and HTTP/1.1. It calls the given function at each handshake, so the
// certificate can change without a restart.
func tlsConfig(get func(*tls.ClientHelloInfo) (*tls.Certificate, error)) *tls.Config {
	return &tls.Config{GetCertificate: get, NextProtos: []string{"h2", "http/1.1"}}
}

// alerts reloads the certificate files, and returns an alert about the expiry of the certificate in use. If another
// certificate in its chain expires sooner, the alert uses that date. If the reload fails, the error is returned
// together with the alert for the previous certificate.
//
// The server calls this method periodically, which is how it picks up renewed files.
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

// acmeAlerts returns a health check for a certificate that is renewed automatically through ACME, as with Let's
// Encrypt. The check reads the host's certificate from the cache, and returns an alert about its expiry. The alert
// needs no action unless renewal is overdue. There is no alert until the first HTTPS request has caused a certificate
// to be issued.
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

// alerts returns an alert about the expiry of the authority's root certificate.
//
// A server that starts within leafLifetime of the expiry creates a new root, which must then be installed on every
// officer's computer. The alert becomes due one month before that period begins, so that the operator can plan the
// change.
func (a *authority) alerts(context.Context) ([]adminview.Alert, error) {
	replaceableFrom := a.root.NotAfter.Add(-leafLifetime) // from this time on, openAuthority creates a new root
	remedy := i18n.T("Ask the operator to choose a quiet day, delete the folder that --certificates names, and restart the server. Then install the new certificate from the server's /trust page on each computer that uses motcua.")
	return certificateAlert(a.root.NotAfter, replaceableFrom.AddDate(0, -1, 0), remedy), nil
}
