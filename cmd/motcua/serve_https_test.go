package main

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"encoding/pem"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/motcua/motcua/adapters/postgres/pgtest"
	"github.com/motcua/motcua/engine/enginetest/testenv"
)

// download returns the answer to a GET, without following a redirect. It trusts only roots, and dials address if that is not "".
func download(url string, roots *x509.CertPool, address string) (*http.Response, []byte, error) {
	transport := &http.Transport{TLSClientConfig: &tls.Config{RootCAs: roots}, ForceAttemptHTTP2: true}
	defer transport.CloseIdleConnections()
	if address != "" {
		transport.DialContext = func(ctx context.Context, network, _ string) (net.Conn, error) {
			return new(net.Dialer).DialContext(ctx, network, address)
		}
	}
	r, err := http.NewRequest(http.MethodGet, url, http.NoBody)
	if err != nil {
		return nil, nil, err
	}
	answer, err := transport.RoundTrip(r)
	if err != nil {
		return nil, nil, err
	}
	defer answer.Body.Close()
	body, err := io.ReadAll(answer.Body)
	return answer, body, err
}

// Without TLS, other machines get the certificate and nothing else.
func TestServeRequiresTLSForRemoteClients(t *testing.T) {
	site := startServer(t, "--https", "127.0.0.1:0")["https_url"]
	plain := strings.Replace(site, "https", "http", 1)
	for path, want := range map[string]string{
		"/":            "/trust",
		"/sign-in":     site + "/sign-in",
		"/api/v1/mine": site + "/api/v1/mine",
		"/metrics":     site + "/metrics",
	} {
		answer, _, err := download(plain+path, nil, "")
		if must(t, err); answer.Header.Get("Location") != want {
			t.Errorf("%s without TLS: %s, %v", path, answer.Status, answer.Header)
		}
	}
	_, der, err := download(plain+"/trust/motcua.crt", nil, "")
	must(t, err)
	root, err := x509.ParseCertificate(der)
	must(t, err)
	roots := x509.NewCertPool()
	roots.AddCert(root)
	answer, page, err := download(site+"/sign-in", roots, "")
	if must(t, err); answer.ProtoMajor != 2 || !strings.Contains(string(page), "/guide") {
		t.Errorf("GET /sign-in = %s %s, want HTTP/2 and a link to the guide:\n%s", answer.Proto, answer.Status, page)
	}
}

// Pebble, the test authority of Let's Encrypt, calls the server back to verify that it controls the host name.
func TestServeObtainsCertificateThroughACME(t *testing.T) {
	for _, tool := range []string{"pebble", "pebble-challtestsrv"} {
		testenv.Program(t, tool)
	}
	address := func() string {
		port, err := pgtest.FreePort()
		must(t, err)
		return fmt.Sprint("127.0.0.1:", port)
	}
	folder, https, directory, management := t.TempDir(), address(), address(), address()
	own := startPebble(t, folder, https, directory, management, address(), address())
	var root []byte
	for began := time.Now(); ; time.Sleep(20 * time.Millisecond) {
		var err error
		if _, root, err = download("https://"+management+"/roots/0", own, ""); err == nil {
			break
		} else if time.Since(began) > time.Minute {
			t.Fatalf("timed out waiting for Pebble to answer: %v", err)
		}
	}
	roots := x509.NewCertPool()
	roots.AppendCertsFromPEM(root)

	t.Setenv("SSL_CERT_FILE", filepath.Join(folder, "pebble.pem"))
	const site = "https://motcua.ward.example"
	started := startServer(t, "--https", https, "--public-url", site, "--acme", "https://"+directory+"/dir", "--certificates", folder)
	answer, _, err := download(started["setup_url"], roots, https)
	if must(t, err); answer.StatusCode != http.StatusOK || !strings.HasPrefix(started["setup_url"], site) {
		t.Errorf("GET of the setup address %s = %s, want 200 at %s", started["setup_url"], answer.Status, site)
	}
	if _, _, err := download("https://other.example/", roots, https); err == nil {
		t.Error("a stranger makes the server ask for the certificate of another name")
	}
	if _, err := os.Stat(filepath.Join(folder, "motcua.ward.example")); err != nil {
		t.Errorf("the certificate is not kept: %v", err)
	}
}

// startPebble starts a certificate authority that looks for every host name at the address in the parameter https. It
// returns the root certificate of the authority's own HTTPS endpoint, and also writes it to pebble.pem.
func startPebble(t *testing.T, folder, https, directory, management, dns, dnsManagement string) *x509.CertPool {
	lender := httptest.NewTLSServer(nil) // its certificate is valid for 127.0.0.1
	lender.Close()
	key, err := x509.MarshalPKCS8PrivateKey(lender.TLS.Certificates[0].PrivateKey)
	must(t, err)
	pair, config := filepath.Join(folder, "pebble.pem"), filepath.Join(folder, "pebble.json")
	certificate := pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: lender.Certificate().Raw})
	must(t, os.WriteFile(pair, append(certificate, pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: key})...), 0o600))
	_, port, _ := strings.Cut(https, ":")
	settings, err := json.Marshal(map[string]any{"pebble": map[string]any{
		"listenAddress": directory, "managementListenAddress": management, "certificate": pair, "privateKey": pair, "tlsPort": json.Number(port),
	}})
	must(t, err)
	must(t, os.WriteFile(config, settings, 0o600))
	for _, args := range [][]string{
		{"pebble-challtestsrv", "-dns01", dns, "-management", dnsManagement, "-defaultIPv6", "", "-http01", "", "-https01", "", "-tlsalpn01", ""},
		{"pebble", "-config", config, "-dnsserver", dns},
	} {
		c := exec.CommandContext(t.Context(), args[0], args[1:]...)
		c.Env = append(os.Environ(), "PEBBLE_VA_NOSLEEP=1", "PEBBLE_WFE_NONCEREJECT=0")
		must(t, c.Start())
		t.Cleanup(func() { _ = c.Wait() }) // it is killed
	}
	roots := x509.NewCertPool()
	roots.AddCert(lender.Certificate())
	return roots
}
