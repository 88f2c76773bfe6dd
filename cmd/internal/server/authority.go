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
	authorityLife = 10 * 365 * 24 * time.Hour
	leafLife      = 90 * 24 * time.Hour // it is replaced when half of that is over
	clockSlack    = 48 * time.Hour      // how far a desk's clock may be behind
)

// openAuthority reads the authority of a host from a folder. It makes one if there is none, or if that has expired.
func openAuthority(folder, host string, now func() time.Time, log *slog.Logger) (*authority, error) {
	a := &authority{host: host, now: now}
	file := filepath.Join(folder, strings.ReplaceAll(host, ":", "-")+".pem")
	stored, err := os.ReadFile(file)
	if err == nil {
		if err = a.decode(stored); err != nil {
			return nil, fmt.Errorf("%s: %w", file, err)
		}
		if now().Add(leafLife).Before(a.root.NotAfter) {
			return a, nil
		}
	} else if !errors.Is(err, fs.ErrNotExist) {
		return nil, err
	}
	if stored, err = newAuthority(host, now()); err != nil {
		return nil, err
	}
	if earlier, _ := os.ReadDir(folder); len(earlier) > 0 { // the folder may not exist yet
		log.Error("the address has changed or its certificate has expired; every desk must install the new one from /trust", "host", host)
	}
	if err := os.MkdirAll(folder, 0o700); err != nil {
		return nil, err
	}
	if err := cli.WriteFile(file, func(w io.Writer) error { _, err := w.Write(stored); return err }); err != nil {
		return nil, err
	}
	return a, a.decode(stored)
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
	var all []byte
	for _, b := range []*pem.Block{{Type: "CERTIFICATE", Bytes: issuer.Raw}, {Type: "CERTIFICATE", Bytes: root.Raw}, {Type: "PRIVATE KEY", Bytes: private}} {
		all = append(all, pem.EncodeToMemory(b)...)
	}
	return all, err
}

// limitedTo describes an authority for a host and the names below it. A kind of name without a constraint
// would be free, so each kind has one.
func limitedTo(host, name string, pathLength int, now time.Time) *x509.Certificate {
	nothing := []string{"invalid"} // RFC 2606
	c := &x509.Certificate{
		Subject: pkix.Name{CommonName: name[:min(len(name), 64)]}, NotBefore: now.Add(-clockSlack), NotAfter: now.Add(authorityLife),
		IsCA: true, BasicConstraintsValid: true, MaxPathLen: pathLength, MaxPathLenZero: pathLength == 0,
		KeyUsage: x509.KeyUsageCertSign, ExtKeyUsage: []x509.ExtKeyUsage{x509.ExtKeyUsageServerAuth},
		PermittedDNSDomainsCritical: true, PermittedDNSDomains: nothing, PermittedEmailAddresses: nothing, PermittedURIDomains: nothing,
	}
	if address, err := netip.ParseAddr(host); err == nil {
		c.PermittedIPRanges = []*net.IPNet{{IP: address.AsSlice(), Mask: net.CIDRMask(address.BitLen(), address.BitLen())}}
		return c
	}
	c.PermittedDNSDomains = []string{host}
	c.ExcludedIPRanges = []*net.IPNet{{IP: net.IPv4zero.To4(), Mask: net.CIDRMask(0, 32)}, {IP: net.IPv6zero, Mask: net.CIDRMask(0, 128)}}
	return c
}

// issue makes a key and its certificate, which signs itself if parent is nil.
func issue(template, parent *x509.Certificate, parentKey crypto.Signer) (*x509.Certificate, crypto.Signer, error) {
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		return nil, nil, err
	}
	if parent == nil {
		parent, parentKey = template, key
	}
	der, err := x509.CreateCertificate(rand.Reader, template, parent, key.Public(), parentKey)
	if err != nil {
		return nil, nil, err
	}
	c, err := x509.ParseCertificate(der)
	return c, key, err
}

func (a *authority) decode(stored []byte) error {
	pair, err := tls.X509KeyPair(stored, stored)
	if err != nil {
		return err
	}
	a.issuer, a.key = pair.Leaf, pair.PrivateKey.(crypto.Signer)
	a.root, err = x509.ParseCertificate(pair.Certificate[len(pair.Certificate)-1])
	return err
}

// certificate returns the server's certificate, which is kept only in memory.
func (a *authority) certificate(*tls.ClientHelloInfo) (*tls.Certificate, error) {
	a.mu.Lock()
	defer a.mu.Unlock()
	now := a.now()
	if a.leaf != nil && now.After(a.leaf.Leaf.NotBefore) && now.Add(leafLife/2).Before(a.leaf.Leaf.NotAfter) {
		return a.leaf, nil
	}
	template := &x509.Certificate{
		Subject: pkix.Name{Organization: []string{"motcua"}}, NotBefore: now.Add(-clockSlack), NotAfter: now.Add(leafLife),
		KeyUsage: x509.KeyUsageDigitalSignature, ExtKeyUsage: []x509.ExtKeyUsage{x509.ExtKeyUsageServerAuth}, DNSNames: []string{a.host},
	}
	if address := net.ParseIP(a.host); address != nil {
		template.DNSNames = nil
		template.IPAddresses = []net.IP{address}
	}
	leaf, key, err := issue(template, a.issuer, a.key)
	if err != nil {
		return nil, err
	}
	a.leaf = &tls.Certificate{Certificate: [][]byte{leaf.Raw, a.issuer.Raw}, PrivateKey: key, Leaf: leaf}
	return a.leaf, nil
}
