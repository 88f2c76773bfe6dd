package server

import (
	"errors"
	"net/netip"
	"path"
	"slices"
	"strings"

	"github.com/motcua/motcua/adapters/httpapi"
	"github.com/motcua/motcua/adapters/mail"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/notification"
)

// NotificationSettings configures how the server sends notifications. If SMTP and Gateway are both empty, none are
// sent.
type NotificationSettings struct {
	SMTP, From      string // the mail server's URL and the sender's address; see [mail.NewSender]
	Gateway, Secret string // the URL of a chat or SMS gateway, and the key that signs requests to it
}

// isInternal reports whether applicants cannot open the server's web pages from their own devices. It returns true if
// the server has no public address. It also returns true if the server issues its own TLS certificate, because
// applicants' browsers do not trust that certificate.
//
// A demo is never internal, because its user plays the applicant on the server's own machine.
func (s *Settings) isInternal() bool {
	if s.Demo {
		return false
	}
	public, hasPublicURL := httpapi.ParsePublicURL(s.PublicURL)
	hasOwnRoot := s.https != nil && s.https.root != nil
	if !hasPublicURL || hasOwnRoot {
		return true
	}

	host := strings.ToLower(public.Hostname())
	if ip, err := netip.ParseAddr(host); err == nil {
		return ip.IsPrivate() || !ip.IsGlobalUnicast()
	}
	privateDomains := []string{".local", ".localhost", ".internal", ".lan"}
	return !strings.Contains(host, ".") || slices.Contains(privateDomains, path.Ext(host))
}

// Notifications builds the configuration for sending notifications by e-mail and through a chat or SMS gateway. The
// site parameter is the base URL for links in the messages. The diags result describes any invalid settings, and never
// quotes a password or secret.
func (s *Settings) Notifications(site string) (config notification.Config, diags []i18n.Text) {
	diag := func(msg i18n.Msg, args ...any) { diags = append(diags, i18n.T(msg, args...)) }
	config.URL = site
	config.IsInternal = s.isInternal()

	// Mail and the gateway each need two settings. Validate the pair even if only one is given, so that the operator
	// gets an error instead of a server that silently sends nothing.
	if s.SMTP != "" || s.From != "" {
		sender, err := mail.NewSender(s.SMTP, s.From)
		switch {
		case errors.Is(err, mail.ErrFrom):
			diag("--smtp needs --mail-from, like motcua@office.example")
		case err != nil:
			diag("--smtp must be like smtp://user:password@mail.ward.example:587, or smtps://…; percent-encode any /, # or ? in the password")
		default:
			config.Mail = sender
		}
	}

	if s.Gateway != "" || s.Secret != "" {
		gateway, err := s.WebhookSender().Gateway(s.Gateway, s.Secret)
		switch {
		case gateway == nil: // the secret is missing or malformed
			diag("--notification-gateway needs --notification-secret, written as whsec_ followed by a key in base64")
		case err != nil:
			diag("--notification-gateway must be a public https:// URL, or one whose IP address is in --allow-webhook")
		default:
			config.Gateway = gateway
		}
	}

	// The people in the demo are invented, so messages to them must not reach a real mail server or gateway.
	if s.Demo && (config.Mail != nil || config.Gateway != nil) {
		diag("--demo sends no notifications; omit --smtp and --notification-gateway")
	}
	return config, diags
}
