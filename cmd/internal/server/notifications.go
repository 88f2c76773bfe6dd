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

// NotificationSettings say how a server sends notices. Without SMTP and Gateway it sends none.
type NotificationSettings struct {
	SMTP, From      string // as [mail.NewSender] takes them
	Gateway, Secret string // the address of a program that passes notices on, and the key that signs them
}

// isInternal reports whether applicants cannot open the pages: the server has no address outside its own network,
// or a certificate that their browsers do not trust. The applicants of a demo sit at its machine.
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

// Notifications returns the senders that the settings ask for, with links to site, and the faults of those settings.
// A fault quotes no secret.
func (s *Settings) Notifications(site string) (config notification.Config, diags []i18n.Text) {
	diag := func(msg i18n.Msg, args ...any) { diags = append(diags, i18n.T(msg, args...)) }
	config.URL = site
	config.IsInternal = s.isInternal()

	// Mail and the gateway each need two settings. If only one is given, it is checked all the same, so that the
	// operator gets a fault and not a server that silently sends nothing.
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
		case gateway == nil: // only a missing or malformed secret gives no gateway
			diag("--notification-gateway needs --notification-secret, written as whsec_ followed by a key in base64")
		case err != nil:
			diag("--notification-gateway must be a public https:// URL, or one whose IP address is in --allow-webhook")
		default:
			config.Gateway = gateway
		}
	}

	// The people of the sample city are invented, and notices to them must not reach a real mail server or gateway.
	if s.Demo && (config.Mail != nil || config.Gateway != nil) {
		diag("--demo sends no notifications; omit --smtp and --notification-gateway")
	}
	return config, diags
}
