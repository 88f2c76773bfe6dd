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

// listenHTTPS opens the address of --https, or returns nil if there is none to serve. Without --https, it opens port
// 443 for --acme, or else may try 8443 for the office's network, where a failure is only printed. On the way it fills
// in the defaults of s.HTTPS, s.Certificates and s.PublicURL. hasListen says that --listen was set.
func (s *serve) listenHTTPS(ctx context.Context, hasListen bool, log *slog.Logger) (*server.HTTPSListener, error) {
	if s.HTTPS == server.Off {
		return nil, nil
	}

	isDefault := s.HTTPS == "" && s.ACME == ""
	switch {
	case isDefault:
		// Other machines are not served unasked if the operator has chosen how to serve, if this is a demo, in which
		// anyone can sign in, or if the machine's address is not on a private network.
		isConfigured := hasListen || s.PublicURL != "" || s.Certificate != ""
		if isConfigured || s.Demo || !server.OwnAddress().IsPrivate() {
			return nil, nil
		}
		s.HTTPS = ":8443"
	case s.HTTPS == "": // --acme is given without --https, and the authority must reach this port
		s.HTTPS = ":443"
	}

	if s.Certificates == "" {
		s.Certificates = "motcua-certificates"
		// The folder lies next to a SQLite file. With PostgreSQL there is no such file, so it is in the current folder.
		if !cli.IsPostgres(s.DB) {
			s.Certificates = filepath.Join(filepath.Dir(s.DB), s.Certificates)
		}
	}

	listener, err := s.ListenHTTPS(ctx, log)
	if err != nil {
		err = cli.Failed(err, "cannot serve other machines on %s", s.HTTPS)
		if isDefault { // nobody asked for HTTPS, and this machine can still be served
			s.PrintError(err)
			return nil, nil
		}
		return nil, err
	}
	return listener, nil
}

// announce says where the server is, so that a script can wait for the first line. With --json it prints addresses, to
// which it adds that of the set-up if one is needed. A failure to print is ignored. It opens the browser after a double
// click or, without --json, for the set-up on a desktop.
func (s *serve) announce(addresses map[string]string, setupLink string) {
	local := addresses["url"]
	remote := addresses["https_url"] // "" unless listenHTTPS has opened a listener
	lines := []string{s.Tr("Running at ") + local}
	// With --public-url the two addresses can be the same, and one line is then enough.
	if remote != "" && remote != local {
		lines = append(lines, s.Tr("On other machines, open ")+remote)
	}
	if remote != "" && s.ACME == "" { // browsers do not trust the certificate that motcua creates
		trustPage := "http" + strings.TrimPrefix(remote, "https") + "/trust"
		lines = append(lines, s.Tr("On each machine, first install the certificate from ")+trustPage)
	}

	page := strings.TrimSuffix(local, "/")
	needsSetup := setupLink != ""
	if needsSetup {
		path := "/setup?link=" + setupLink
		page += path
		addresses["setup_url"] = page
		lines = append(lines, "", s.Tr("There is no district yet. Set one up with this link, which works once and expires in three days:"), "  "+page)
		// Without a desktop, the link must be opened on another machine. It is not repeated if it is the same.
		if remote != "" && remote+path != page && !s.HasDesktop() {
			lines = append(lines, s.Tr("or from another machine:"), "  "+remote+path)
		}
	}

	if s.isClicked {
		lines = append(lines, "", s.Tr("Keep this window open: closing it stops motcua."))
	}
	_ = s.PrintEither(addresses, strings.Join(lines, "\n")+"\n")

	// --json suggests that a script has started the server, and it gets the link from the output.
	canShowSetup := needsSetup && !s.JSON && s.HasDesktop()
	if s.isClicked || canShowSetup {
		go s.browse(page)
	}
}

// browse opens an address through a private file, because other users can read the arguments of a browser.
func (s *serve) browse(address string) {
	page := fmt.Sprintf(`<!doctype html><title>motcua</title><meta http-equiv="refresh" content="0; url=%[1]s"><a href="%[1]s">motcua</a>`, html.EscapeString(address))
	_ = cli.OpenBrowser([]byte(page)) // the address has been printed
}
