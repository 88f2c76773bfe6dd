package main

import (
	"context"
	"fmt"
	"html"
	"io"
	"log/slog"
	"path/filepath"
	"strings"

	"github.com/motcua/motcua/cmd/internal/cli"
	"github.com/motcua/motcua/cmd/internal/server"
)

// listenHTTPS opens the address of --https, or returns nil. A server of which no address is given serves the
// office's network if it can.
func (s *serve) listenHTTPS(ctx context.Context, hasListen bool, log *slog.Logger) (*server.HTTPSListener, error) {
	isDefault := s.HTTPS == "" && s.ACME == ""
	switch {
	case s.HTTPS == server.Off, isDefault && (hasListen || s.Demo || s.PublicURL+s.Certificate != "" || !server.OwnAddress().IsPrivate()):
		return nil, nil
	case isDefault:
		s.HTTPS = ":8443"
	case s.HTTPS == "":
		s.HTTPS = ":443"
	}
	if s.Certificates == "" {
		if s.Certificates = "motcua-certificates"; !cli.IsPostgres(s.DB) {
			s.Certificates = filepath.Join(filepath.Dir(s.DB), s.Certificates)
		}
	}
	l, err := s.ListenHTTPS(ctx, log)
	if err == nil {
		return l, nil
	}
	if err = cli.Failed(err, "cannot serve other machines on %s", s.HTTPS); isDefault {
		s.PrintError(err) // this machine can still be served
		return nil, nil
	}
	return nil, err
}

// announce says where the server is, and opens its set-up on a desktop. A script can wait for the first line. The
// server runs even if nobody reads it.
func (s *serve) announce(started map[string]string, setupLink string) {
	page := strings.TrimSuffix(started["url"], "/")
	others := started["https_url"]
	lines := []string{s.Say("Running at ") + started["url"]}
	if others != "" && others != started["url"] {
		lines = append(lines, s.Say("Other machines open ")+others)
	}
	if others != "" && s.ACME == "" {
		lines = append(lines, s.Say("On each machine, first install the certificate from ")+"http"+strings.TrimPrefix(others, "https")+"/trust")
	}
	if path := "/setup?link=" + setupLink; setupLink != "" {
		page += path
		started["setup_url"] = page
		lines = append(lines, "", s.Say("There is no district yet. Set one up with this link, which works once and expires in three days:"), "  "+page)
		if others != "" && others+path != page && !s.HasDesktop() {
			lines = append(lines, s.Say("or from another machine:"), "  "+others+path)
		}
	}
	if s.onClickedStart != nil {
		lines = append(lines, "", s.Say("Keep this window open: closing it stops motcua."))
		defer s.onClickedStart()
	}
	_ = s.PrintEither(started, strings.Join(lines, "\n")+"\n")
	if s.onClickedStart != nil || setupLink != "" && !s.JSON && s.HasDesktop() {
		go s.browse(page)
	}
}

// browse opens an address through a private file, because other users can read the arguments of a browser.
func (s *serve) browse(address string) {
	quiet := *s.App
	quiet.In = nil
	quiet.Out = io.Discard
	quiet.Err = io.Discard
	page := fmt.Sprintf(`<!doctype html><title>motcua</title><meta http-equiv="refresh" content="0; url=%[1]s"><a href="%[1]s">motcua</a>`, html.EscapeString(address))
	_ = quiet.OpenBrowser("serve.html", []byte(page)) // the address has been printed
}
