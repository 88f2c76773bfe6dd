package adminui

import (
	"crypto/sha1"
	"crypto/sha256"
	"fmt"
	"net/http"
	"slices"
	"strings"

	"github.com/motcua/motcua/adapters/webui/internal/ui"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
)

// trust is the template data for instructions on installing the server's own root certificate in a browser. It is used
// on the /trust page and on printed invitations.
type trust struct {
	Address string // the URL of /trust over plain HTTP, which needs no certificate
	Site    string
	// Thumbprint is the certificate's SHA-1 hash, which Windows displays. Fingerprint is its SHA-256 hash, which other
	// systems display.
	Thumbprint, Fingerprint string
}

// newTrust returns the addresses and hashes that a user needs to install and verify the server's own root certificate.
// It returns nil if the server has no such certificate.
func newTrust(req *ui.Request) *trust {
	if req.Root == nil {
		return nil
	}

	site := req.SiteURL()
	thumbprint := sha1.Sum(req.Root)
	fingerprint := sha256.Sum256(req.Root)
	return &trust{
		Address:     "http" + strings.TrimPrefix(site, "https") + "/trust",
		Site:        site,
		Thumbprint:  inGroups(thumbprint[:]),
		Fingerprint: inGroups(fingerprint[:]),
	}
}

// inGroups formats a hash as upper-case hexadecimal, in groups of eight digits.
func inGroups(sum []byte) string {
	var groups []string
	for group := range slices.Chunk(sum, 4) {
		groups = append(groups, fmt.Sprintf("%X", group))
	}
	return strings.Join(groups, " ")
}

type trustPage struct {
	ui.Layout
	*trust
}

// ShowTrust serves the page that explains how to install the server's own root certificate in a browser. It returns a
// not-found error if the server has no such certificate.
func ShowTrust(req *ui.Request) error {
	if req.Root == nil {
		return errNoRoot
	}
	page := trustPage{Layout: req.NewPublicLayout(req.Tr("Install the certificate")), trust: newTrust(req)}
	return req.Render(http.StatusOK, "adminui/trust.html", page)
}

// DownloadRoot responds with the server's own root certificate in DER format, so that a user can install it in a
// browser. It returns a not-found error if the server has no such certificate.
func DownloadRoot(req *ui.Request) error {
	if req.Root == nil {
		return errNoRoot
	}
	req.W.Header().Set("Content-Type", "application/x-x509-ca-cert")
	_, _ = req.W.Write(req.Root) // a failed write means that the client has gone
	return nil
}

var errNoRoot = &errs.Error{Kind: errs.ErrNotFound, Message: i18n.T("this server uses no certificate of its own, so there is nothing to install")}
