package server

import (
	"crypto"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"log/slog"
	"net"
	"net/netip"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/motcua/motcua/cmd/internal/cli"
)

// authority issues the certificates of one host, for a server that has no public name.
//
// Desks install its root, so whoever steals its files must not be able to pose as another site. The root signs
// one intermediate, and its key is never stored. Both may vouch only for the host, and only as a web server.
// Some systems ignore such limits in a root; all enforce them in an intermediate.
type authority struct {
	host         string
	root, issuer *x509.Certificate
	key          crypto.Signer // of issuer
	now          func() time.Time

	mu   sync.Mutex
	leaf *tls.Certificate
}

const (
	authorityLifetime = 10 * 365 * 24 * time.Hour
	leafLifetime      = 90 * 24 * time.Hour // it is replaced when half of that is over
	clockSlack        = 48 * time.Hour      // how far a desk's clock may be behind
)

// openAuthority reads the authority of a host from a folder. It makes one if there is none, or if that would expire
// before a new certificate does.
func openAuthority(folder, host string, now func() time.Time, log *slog.Logger) (*authority, error) {
	auth := &authority{host: host, now: now}
	// An IPv6 address has colons, which Windows does not allow in a file name.
	file := filepath.Join(folder, strings.ReplaceAll(host, ":", "-")+".pem")

	stored, err := os.ReadFile(file)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, err
	}
	if err == nil {
		// A damaged file is reported and not replaced, because every desk would have to install the new root.
		if err := auth.decode(stored); err != nil {
			return nil, fmt.Errorf("%s: %w", file, err)
		}
		if now().Add(leafLifetime).Before(auth.root.NotAfter) {
			return auth, nil
		}
	}

	created, err := newAuthority(host, now())
	if err != nil {
		return nil, err
	}
	// Files in the folder are taken for an earlier authority, whose root the desks may have installed.
	if earlier, _ := os.ReadDir(folder); len(earlier) > 0 { // the folder may not exist yet
		log.Error("the address has changed or its certificate has expired; every desk must install the new one from /trust", "host", host)
	}
	if err := saveAuthority(folder, file, created); err != nil {
		return nil, err
	}
	if err := auth.decode(created); err != nil {
		return nil, err
	}
	return auth, nil
}

// saveAuthority writes the result of newAuthority to a file in folder, which it creates if necessary.
func saveAuthority(folder, file string, encoded []byte) error {
	if err := os.MkdirAll(folder, 0o700); err != nil {
		return err
	}
	return cli.WriteFile(file, func(w io.Writer) error {
		_, err := w.Write(encoded)
		return err
	})
}

// newAuthority returns the intermediate, the root and the intermediate's key, as PEM.
func newAuthority(host string, now time.Time) ([]byte, error) {
	root, rootKey, err := issue(limitedTo(host, "motcua "+host, 1, now), nil, nil)
	if err != nil {
		return nil, err
	}
	issuer, key, err := issue(limitedTo(host, "motcua issuer "+host, 0, now), root, rootKey)
	if err != nil {
		return nil, err
	}

	private, err := x509.MarshalPKCS8PrivateKey(key)
	if err != nil {
		return nil, err
	}
	return slices.Concat(
		pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: issuer.Raw}),
		pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: root.Raw}),
		pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: private}),
	), nil
}

// limitedTo describes an authority for a host and the names below it. A kind of name without a constraint would be
// free, so DNS names, IP addresses, e-mail addresses and URIs each have one.
func limitedTo(host, name string, pathLength int, now time.Time) *x509.Certificate {
	nothing := []string{"invalid"} // RFC 2606 reserves this domain, so it permits no real name
	template := &x509.Certificate{
		Subject:   pkix.Name{CommonName: name[:min(len(name), 64)]}, // the limit of RFC 5280
		NotBefore: now.Add(-clockSlack),
		NotAfter:  now.Add(authorityLifetime),

		IsCA:                  true,
		BasicConstraintsValid: true,
		MaxPathLen:            pathLength,
		MaxPathLenZero:        pathLength == 0, // package x509 would otherwise take 0 for no limit
		KeyUsage:              x509.KeyUsageCertSign,
		ExtKeyUsage:           []x509.ExtKeyUsage{x509.ExtKeyUsageServerAuth},

		PermittedDNSDomainsCritical: true,
		PermittedDNSDomains:         nothing,
		PermittedEmailAddresses:     nothing,
		PermittedURIDomains:         nothing,
	}

	// The host is either an IP address or a DNS name, and the other kind must be ruled out. For an address, the DNS
	// names stay limited to nothing. For a name, all addresses are excluded, because an empty list would permit any.
	if address, err := netip.ParseAddr(host); err == nil {
		bits := address.BitLen()
		template.PermittedIPRanges = []*net.IPNet{{IP: address.AsSlice(), Mask: net.CIDRMask(bits, bits)}}
		return template
	}

	template.PermittedDNSDomains = []string{host}
	template.ExcludedIPRanges = []*net.IPNet{
		{IP: net.IPv4zero.To4(), Mask: net.CIDRMask(0, 32)},
		{IP: net.IPv6zero, Mask: net.CIDRMask(0, 128)},
	}
	return template
}

// issue makes a key and its certificate, which signs itself if parent is nil.
func issue(template, parent *x509.Certificate, parentKey crypto.Signer) (*x509.Certificate, crypto.Signer, error) {
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		return nil, nil, err
	}
	if parent == nil {
		parent = template
		parentKey = key
	}

	der, err := x509.CreateCertificate(rand.Reader, template, parent, key.Public(), parentKey)
	if err != nil {
		return nil, nil, err
	}
	certificate, err := x509.ParseCertificate(der)
	return certificate, key, err
}

// decode sets the certificates and the key from what newAuthority has returned.
func (a *authority) decode(stored []byte) error {
	pair, err := tls.X509KeyPair(stored, stored)
	if err != nil {
		return err
	}

	a.issuer = pair.Leaf
	a.key = pair.PrivateKey.(crypto.Signer)
	a.root, err = x509.ParseCertificate(pair.Certificate[len(pair.Certificate)-1])
	return err
}

// certificate returns the server's certificate, which is kept only in memory. It issues one at the first handshake,
// and again when half of its life is over.
func (a *authority) certificate(*tls.ClientHelloInfo) (*tls.Certificate, error) {
	a.mu.Lock()
	defer a.mu.Unlock()

	now := a.now()
	if a.leaf != nil {
		hasBegun := now.After(a.leaf.Leaf.NotBefore) // false if the clock was set far back
		hasHalfLeft := now.Add(leafLifetime / 2).Before(a.leaf.Leaf.NotAfter)
		if hasBegun && hasHalfLeft {
			return a.leaf, nil
		}
	}

	template := &x509.Certificate{
		Subject:     pkix.Name{Organization: []string{"motcua"}},
		NotBefore:   now.Add(-clockSlack),
		NotAfter:    now.Add(leafLifetime),
		KeyUsage:    x509.KeyUsageDigitalSignature,
		ExtKeyUsage: []x509.ExtKeyUsage{x509.ExtKeyUsageServerAuth},
	}
	if address := net.ParseIP(a.host); address != nil {
		template.IPAddresses = []net.IP{address}
	} else {
		template.DNSNames = []string{a.host}
	}

	leaf, key, err := issue(template, a.issuer, a.key)
	if err != nil {
		return nil, err
	}
	a.leaf = &tls.Certificate{Certificate: [][]byte{leaf.Raw, a.issuer.Raw}, PrivateKey: key, Leaf: leaf}
	return a.leaf, nil
}
