package server

import (
	"crypto/x509"
	"log/slog"
	"net"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"
)

func mustOpenAuthority(t *testing.T, folder, host string, now *time.Time) *authority {
	t.Helper()
	a, err := openAuthority(folder, host, func() time.Time { return *now }, slog.New(slog.DiscardHandler))
	if err != nil {
		t.Fatal(err)
	}
	return a
}

// verify verifies a certificate as a client would that trusts the given root.
func verify(leaf, issuer, root *x509.Certificate, host string, use x509.ExtKeyUsage, now time.Time) error {
	o := x509.VerifyOptions{DNSName: host, Roots: x509.NewCertPool(), Intermediates: x509.NewCertPool(), KeyUsages: []x509.ExtKeyUsage{use}, CurrentTime: now}
	o.Roots.AddCert(root)
	o.Intermediates.AddCert(issuer)
	_, err := leaf.Verify(o)
	return err
}

// The test assumes that an attacker has all the server's files, and that clients ignore the constraints of the root
// certificate.
func TestStolenKeyOfServersOwnCertificateAuthorityCannotCertifyOtherSites(t *testing.T) {
	now := time.Now()
	for _, host := range []string{"192.168.1.5", "motcua.ward.example", "fd00::5"} {
		folder := t.TempDir()
		a := mustOpenAuthority(t, folder, host, &now)
		files, _ := filepath.Glob(filepath.Join(folder, "*"))
		if stored, err := os.ReadFile(files[0]); err != nil || len(files) != 1 || strings.Count(string(stored), "BEGIN PRIVATE KEY") != 1 {
			t.Fatalf("%v hold more than the intermediate's key: %v", files, err)
		}
		lax := *a.root
		lax.PermittedDNSDomains, lax.PermittedIPRanges, lax.ExcludedIPRanges, lax.ExtKeyUsage = nil, nil, nil, nil
		for _, site := range []string{host, "bank.example", "ward.example", "192.168.1.1", "2001:db8::1"} {
			for _, use := range []x509.ExtKeyUsage{x509.ExtKeyUsageServerAuth, x509.ExtKeyUsageCodeSigning} {
				forged := &x509.Certificate{
					NotBefore:   now.Add(-time.Hour),
					NotAfter:    now.Add(time.Hour),
					ExtKeyUsage: []x509.ExtKeyUsage{use},
					DNSNames:    []string{site},
				}
				if address := net.ParseIP(site); address != nil {
					forged.DNSNames, forged.IPAddresses = nil, []net.IP{address}
				}
				leaf, _, err := issue(forged, a.issuer, a.key)
				if err != nil {
					t.Fatal(err)
				}
				if err := verify(leaf, a.issuer, &lax, site, use, now); (err == nil) != (site == host && use == x509.ExtKeyUsageServerAuth) {
					t.Errorf("the authority of %s, for %s and %v: %v", host, site, use, err)
				}
			}
		}
	}
}

// Clients install the root certificate once, so it must stay valid through years of renewals and restarts.
func TestSelfIssuedCertificateIsRenewedUnderSameRoot(t *testing.T) {
	const host = "192.168.1.5"
	now, folder := time.Now(), t.TempDir()
	a := mustOpenAuthority(t, folder, host, &now)
	installed := a.root
	for month := range 110 {
		if now = now.AddDate(0, 1, 0); month%20 == 0 {
			a = mustOpenAuthority(t, folder, host, &now)
		}
		c, err := a.certificate(nil)
		if err == nil {
			err = verify(c.Leaf, a.issuer, installed, host, x509.ExtKeyUsageServerAuth, now)
		}
		if err != nil {
			t.Fatalf("after %d months: %v", month, err)
		}
	}
	if now = now.AddDate(1, 0, 0); mustOpenAuthority(t, folder, host, &now).root.Equal(installed) {
		t.Error("an expired root is kept")
	}
}
