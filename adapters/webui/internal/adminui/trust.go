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

// trust is what somebody needs to trust the server's own certificate.
type trust struct {
	Address string // of the page, which is served without TLS too
	Site    string
	// Thumbprint is the SHA-1 of the root, which Windows shows. Other systems show the Fingerprint, its SHA-256.
	Thumbprint, Fingerprint string
}

// newTrust returns nil if the server has no certificate of its own.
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

// ShowTrust explains how to install the server's root certificate.
func ShowTrust(req *ui.Request) error {
	if req.Root == nil {
		return errNoRoot
	}
	page := trustPage{Layout: req.NewPublicLayout(req.Tr("Install the certificate")), trust: newTrust(req)}
	return req.Render(http.StatusOK, "adminui/trust.html", page)
}

// DownloadRoot sends the server's root certificate.
func DownloadRoot(req *ui.Request) error {
	if req.Root == nil {
		return errNoRoot
	}
	req.W.Header().Set("Content-Type", "application/x-x509-ca-cert")
	_, _ = req.W.Write(req.Root) // a failed write means that the client has gone
	return nil
}

var errNoRoot = &errs.Error{Kind: errs.ErrNotFound, Message: i18n.T("this server uses no certificate of its own, so there is nothing to install")}
