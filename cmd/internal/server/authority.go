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

// authority is a private certificate authority (CA) that issues the TLS certificates for one host. It provides HTTPS
// for a server that has no public name. Officers install its root certificate on their computers.
//
// Somebody who steals the CA's file must not be able to impersonate other sites to those computers. The root and the
// intermediate certificate are therefore constrained to the host, and to server authentication. The intermediate is
// needed because some systems ignore constraints in a root. The root's key signs only the intermediate, and is never
// stored.
type authority struct {
	host         string
	root, issuer *x509.Certificate
	key          crypto.Signer // the private key of issuer, the intermediate certificate
	now          func() time.Time

	mu   sync.Mutex
	leaf *tls.Certificate
}

const (
	authorityLifetime = 10 * 365 * 24 * time.Hour
	// the validity of the server's certificate, which is replaced halfway through
	leafLifetime = 90 * 24 * time.Hour
	// certificates are backdated by this much, in case a client's clock is behind
	clockSlack = 48 * time.Hour
)

// openAuthority loads the server's private certificate authority for host from a file in folder. It creates and saves a
// new authority if there is no such file. It also replaces an authority whose root would expire before a newly issued
// server certificate does.
func openAuthority(folder, host string, now func() time.Time, log *slog.Logger) (*authority, error) {
	auth := &authority{host: host, now: now}
	// Replace the colons of an IPv6 address, which Windows does not allow in a file name.
	file := filepath.Join(folder, strings.ReplaceAll(host, ":", "-")+".pem")

	stored, err := os.ReadFile(file)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, err
	}
	if err == nil {
		// Report a damaged file rather than replacing it, because a new root would have to be installed on every
		// officer's computer.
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
	// Any file in the folder suggests an earlier authority. Officers may have installed its root, and must now install
	// the new root.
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

// saveAuthority writes a certificate authority, as encoded by newAuthority, to the named file. It first creates the
// file's folder if necessary.
func saveAuthority(folder, file string, encoded []byte) error {
	if err := os.MkdirAll(folder, 0o700); err != nil {
		return err
	}
	return cli.WriteFile(file, func(w io.Writer) error {
		_, err := w.Write(encoded)
		return err
	})
}

// newAuthority creates a private certificate authority that can issue certificates only for host. It returns three PEM
// blocks: the intermediate certificate, the root certificate, and the intermediate's private key. The root's private
// key is discarded.
func newAuthority(host string, now time.Time) ([]byte, error) {
	root, rootKey, err := issue(caTemplate(host, "motcua "+host, 1, now), nil, nil)
	if err != nil {
		return nil, err
	}
	issuer, key, err := issue(caTemplate(host, "motcua issuer "+host, 0, now), root, rootKey)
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

// caTemplate returns the template for a CA certificate that can issue server certificates only for host and its
// subdomains. The host may also be an IP address. The name parameter is the certificate's common name, and pathLength
// is the number of intermediate CAs allowed below it.
//
// X.509 permits any name of a type that has no constraint. The template therefore constrains DNS names, IP addresses,
// e-mail addresses and URIs.
func caTemplate(host, name string, pathLength int, now time.Time) *x509.Certificate {
	nothing := []string{"invalid"} // RFC 2606 reserves this domain, so it permits no real name
	template := &x509.Certificate{
		Subject:   pkix.Name{CommonName: name[:min(len(name), 64)]}, // RFC 5280 allows at most 64 characters
		NotBefore: now.Add(-clockSlack),
		NotAfter:  now.Add(authorityLifetime),

		IsCA:                  true,
		BasicConstraintsValid: true,
		MaxPathLen:            pathLength,
		MaxPathLenZero:        pathLength == 0, // package x509 would otherwise treat 0 as unlimited
		KeyUsage:              x509.KeyUsageCertSign,
		ExtKeyUsage:           []x509.ExtKeyUsage{x509.ExtKeyUsageServerAuth},

		PermittedDNSDomainsCritical: true,
		PermittedDNSDomains:         nothing,
		PermittedEmailAddresses:     nothing,
		PermittedURIDomains:         nothing,
	}

	// Permit only the type of name that the host has. For an IP address, DNS names stay limited to "invalid". For a DNS
	// name, exclude all IP addresses, because an empty list of permitted ranges would allow any address.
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

// issue generates a new private key and a certificate for it, based on template. The certificate is signed by parent
// with parentKey. If parent is nil, the certificate is self-signed.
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

// decode sets a.issuer, a.root and a.key from the PEM blocks that newAuthority produced.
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

// certificate returns the server's TLS certificate, for use as tls.Config.GetCertificate. It issues a certificate at
// the first handshake, and a new one whenever half of leafLifetime has passed. The certificate is kept only in memory.
func (a *authority) certificate(*tls.ClientHelloInfo) (*tls.Certificate, error) {
	a.mu.Lock()
	defer a.mu.Unlock()

	now := a.now()
	if a.leaf != nil {
		hasBegun := now.After(a.leaf.Leaf.NotBefore) // false if the system clock was set far back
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
