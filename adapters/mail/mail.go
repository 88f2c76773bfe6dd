// Package mail sends notices as e-mail, through an SMTP server.
//
//	sender, err := mail.NewSender("smtp://motcua:password@mail.ward.example:587", "motcua@ward.example")
//	plugin := notification.New(notification.Config{Mail: sender}) // for engine.Config.Plugins
//
// The package retries nothing and stores nothing; the engine does.
package mail

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	netmail "net/mail"
	"net/netip"
	"net/url"
	"strconv"
	"strings"
	"time"

	"github.com/wneessen/go-mail"

	"github.com/motcua/motcua/engine/view"
)

// timeout is how long the server has for each step.
const timeout = 15 * time.Second

// The errors of [NewSender]. They do not quote its arguments.
var (
	ErrServer = errors.New("the address of the SMTP server must be like smtp://user:password@host:587 or smtps://host")
	ErrFrom   = errors.New("the sender must be an e-mail address")
)

// Sender sends e-mail. It is safe for concurrent use.
type Sender struct {
	host    string
	options []mail.Option
	from    netmail.Address
}

// NewSender returns a sender that uses a server, without connecting to it.
//
// With the scheme smtp, by default at port 587, the server must offer STARTTLS. With smtps, by default at
// 465, it must speak TLS from the start. Its certificate is checked. Only a server on this machine, or one
// with the scheme smtp+plain, by default at 25, gets the messages in the clear; no password goes to another
// machine that way.
//
// from is an address, perhaps with a name: "Ward <motcua@ward.example>". The default name is the ward's.
func NewSender(server, from string) (*Sender, error) {
	u, err := url.Parse(server)
	if err != nil || u.Hostname() == "" || strings.Trim(u.Path, "/") != "" || u.RawQuery+u.Fragment != "" {
		return nil, ErrServer
	}
	port, err := strconv.ParseUint(cmp.Or(u.Port(), map[string]string{"smtp": "587", "smtps": "465", "smtp+plain": "25"}[u.Scheme]), 10, 16)
	if err != nil || port == 0 {
		return nil, ErrServer
	}
	s := &Sender{host: u.Hostname(), options: []mail.Option{mail.WithPort(int(port)), mail.WithTimeout(timeout), mail.WithoutRset()}}
	ip, _ := netip.ParseAddr(s.host)
	isLocal, auth := s.host == "localhost" || ip.IsLoopback(), mail.SMTPAuthAutoDiscover
	switch {
	case u.Scheme == "smtps":
		s.options = append(s.options, mail.WithSSL())
	case u.Scheme == "smtp" && !isLocal:
		s.options = append(s.options, mail.WithTLSPolicy(mail.TLSMandatory))
	case u.Scheme == "smtp" || u.Scheme == "smtp+plain" && (isLocal || u.User == nil):
		s.options, auth = append(s.options, mail.WithTLSPolicy(mail.NoTLS)), mail.SMTPAuthPlainNoEnc
	default:
		return nil, ErrServer
	}
	if u.User != nil {
		password, _ := u.User.Password()
		s.options = append(s.options, mail.WithSMTPAuth(auth), mail.WithUsername(u.User.Username()), mail.WithPassword(password))
	}
	address, err := netmail.ParseAddress(from)
	if err != nil {
		return nil, ErrFrom
	}
	s.from = *address
	return s, nil
}

// SendNotification sends a notice to its e-mail address, once. Its Message-ID is the same at every attempt. An
// error names no recipient: of the server's answer to a message it has only the code.
func (s *Sender) SendNotification(ctx context.Context, n view.Notification) error {
	m := mail.NewMsg(mail.WithNoDefaultUserAgent())
	m.FromMailAddress(&netmail.Address{Name: cmp.Or(s.from.Name, n.Sender), Address: s.from.Address})
	if m.To(n.To.Email) != nil {
		return errors.New("the recipient's address is faulty")
	}
	m.Subject(n.Subject)
	m.SetMessageIDWithValue(n.ID + s.from.Address[strings.LastIndex(s.from.Address, "@"):])
	m.SetGenHeader("Auto-Submitted", "auto-generated") // so that nobody's absence note answers
	m.SetGenHeader(mail.HeaderContentLang, string(n.Language))
	m.SetBodyString(mail.TypeTextPlain, n.Text)
	client, err := mail.NewClient(s.host, s.options...)
	if err != nil {
		return err
	}
	conn, err := client.DialToSMTPClientWithContext(ctx)
	if err != nil {
		return fmt.Errorf("cannot use the SMTP server: %w", err)
	}
	defer conn.Close()
	defer context.AfterFunc(ctx, func() { _ = conn.Text.Close() })()
	err = client.SendWithSMTPClient(conn, m)
	if m.IsDelivered() { // whatever fails afterwards must not make it come twice
		_ = conn.Quit()
		return nil
	}
	if failure, ok := errors.AsType[*mail.SendError](err); ok {
		return fmt.Errorf("the SMTP server failed at %s, with the code %d %s", failure.Reason, failure.ErrorCode(), failure.EnhancedStatusCode())
	}
	return errors.New("the SMTP server did not take the message")
}
