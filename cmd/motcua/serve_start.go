package main

import (
	"context"
	"fmt"
	"html"
	"log/slog"
	"path/filepath"
	"strings"

	"github.com/motcua/motcua/cmd/internal/cli"
	"github.com/motcua/motcua/cmd/internal/server"
)

// listenHTTPS opens the HTTPS listener through which other machines reach the server. It returns nil if no such
// listener is wanted. It fills in the defaults of s.HTTPS, s.Certificates and s.PublicURL.
//
// The address comes from --https. With only --acme, the port is 443.
//
// With neither flag, a server on a private network tries port 8443, so that colleagues can connect without any
// configuration. A failure is then only printed. This attempt is skipped if the operator has set --listen, --public-url
// or --certificate. The hasListen parameter reports whether --listen was set.
func (s *serve) listenHTTPS(ctx context.Context, hasListen bool, log *slog.Logger) (*server.HTTPSListener, error) {
	if s.HTTPS == server.Off {
		return nil, nil
	}

	isDefault := s.HTTPS == "" && s.ACME == ""
	switch {
	case isDefault:
		// Do not serve other machines by default if the operator has configured how to serve, or if this machine is not
		// on a private network. Never do so for a demo, in which anyone can sign in.
		isConfigured := hasListen || s.PublicURL != "" || s.Certificate != ""
		if isConfigured || s.Demo || !server.OwnAddress().IsPrivate() {
			return nil, nil
		}
		s.HTTPS = ":8443"
	case s.HTTPS == "": // only --acme is set, and the certificate authority connects to port 443
		s.HTTPS = ":443"
	}

	if s.Certificates == "" {
		s.Certificates = "motcua-certificates"
		// Put the folder next to the SQLite file. For PostgreSQL, use the working directory.
		if !cli.IsPostgres(s.DB) {
			s.Certificates = filepath.Join(filepath.Dir(s.DB), s.Certificates)
		}
	}

	listener, err := s.ListenHTTPS(ctx, log)
	if err != nil {
		err = cli.Failed(err, "cannot serve other machines on %s", s.HTTPS)
		if isDefault { // HTTPS was not requested, and users on this machine can still connect
			s.PrintError(err)
			return nil, nil
		}
		return nil, err
	}
	return listener, nil
}

// announce prints the server's URLs once the server is listening. With --json, it prints the addresses map instead of
// text.
//
// A database without districts must first be set up on a web page. In that case setupLink is the one-time token for
// that page; otherwise it is "". announce prints the page's URL too, and adds it to the map. It does the same with
// passwordPath, if the set-up lacks only its first password.
//
// announce also opens a browser if the program was started by a double click, or if set-up is needed and the machine
// has a desktop.
func (s *serve) announce(addresses map[string]string, setupLink, passwordPath string) {
	local := addresses["url"]
	remote := addresses["https_url"] // "" unless listenHTTPS has opened a listener
	lines := []string{s.Tr("Running at ") + local}
	// With --public-url the two addresses may be equal. Print only one of them then.
	if remote != "" && remote != local {
		lines = append(lines, s.Tr("On other machines, open ")+remote)
	}
	if remote != "" && s.ACME == "" { // browsers do not trust the certificate that motcua creates
		trustPage := "http" + strings.TrimPrefix(remote, "https") + "/trust"
		lines = append(lines, s.Tr("On each machine, first install the certificate from ")+trustPage)
	}

	page := strings.TrimSuffix(local, "/")
	path := passwordPath
	lead := s.Tr("Nobody has a password yet. The administrator sets one with this link, which works once; each start gives a new link:")
	if setupLink != "" {
		path = "/setup?link=" + setupLink
		lead = s.Tr("There is no district yet. Set one up with this link, which works once and expires in three days:")
	}
	needsSetup := path != ""
	if needsSetup {
		page += path
		addresses["setup_url"] = page
		lines = append(lines, "", lead, "  "+page)
		// If this machine has no desktop, the user must open the link on another machine, so print the remote URL too.
		if remote != "" && remote+path != page && !s.HasDesktop() {
			lines = append(lines, s.Tr("or from another machine:"), "  "+remote+path)
		}
	}

	if s.isClicked {
		lines = append(lines, "", s.Tr("Keep this window open: closing it stops motcua."))
	}
	_ = s.PrintEither(addresses, strings.Join(lines, "\n")+"\n")

	// Do not open the set-up page with --json, which suggests that a script started the server.
	canShowSetup := needsSetup && !s.JSON && s.HasDesktop()
	if s.isClicked || canShowSetup {
		go s.browse(page)
	}
}

// browse opens the given URL in the user's browser. The URL may contain a secret, and other users can read a process's
// arguments. The browser is therefore given a private file that redirects to the URL.
func (s *serve) browse(address string) {
	page := fmt.Sprintf(`<!doctype html><title>motcua</title><meta http-equiv="refresh" content="0; url=%[1]s"><a href="%[1]s">motcua</a>`, html.EscapeString(address))
	_ = cli.OpenBrowser([]byte(page)) // if this fails, the user can open the printed URL by hand
}
