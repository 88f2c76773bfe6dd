// Package mail sends the engine's notifications as e-mail through an SMTP server. A program that embeds the engine
// creates a [Sender] and passes it to the notification plugin:
//
//	sender, err := mail.NewSender("smtp://motcua:password@mail.ward.example:587", "motcua@ward.example")
//	plugin := notification.New(notification.Config{Mail: sender}) // for engine.Config.Plugins
//
// A Sender does not queue or retry messages, because the engine does that.
//
// The API of this package may change in any release.
package mail

import (
	"cmp"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"net"
	netmail "net/mail"
	"net/netip"
	"net/url"
	"strconv"
	"strings"
	"sync/atomic"
	"time"
	"unicode/utf8"

	"github.com/wneessen/go-mail"
	"github.com/wneessen/go-mail/smtp"

	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/view/outbound"
)

const (
	// connectTimeout limits the wait for a network connection, and for the reply to QUIT.
	connectTimeout = 15 * time.Second
	// commandTimeout limits the wait for the server's greeting, and then for its replies up to the message's text.
	commandTimeout = 5 * time.Minute
	// finalReplyTimeout limits the wait for the reply to a complete message (RFC 5321, section 4.5.3.2.6). The server
	// may already have accepted the message, so giving up earlier would send a second copy.
	finalReplyTimeout = 10 * time.Minute
)

// Errors that [NewSender] returns for an invalid server URL or sender address. They do not include the invalid text,
// because a server URL may contain a password.
var (
	ErrServer = errors.New("the address of the SMTP server must be like smtp://user:password@host:587 or smtps://host")
	ErrFrom   = errors.New("the sender must be an e-mail address")
)

// Sender sends notifications as e-mail through one SMTP server. Create it with [NewSender]. It is safe for concurrent
// use.
type Sender struct {
	host    string
	options []mail.Option
	from    netmail.Address
	// dial opens a network connection, which is encrypted from the start if the scheme is smtps.
	dial mail.DialContextFunc
	// lastAccepted is the recipient of the latest message that the server accepted, as a string.
	lastAccepted atomic.Value
}

// NewSender returns a Sender for the given SMTP server. It validates its arguments, but does not connect.
//
// The server parameter is a URL such as "smtp://user:password@host:587". Its scheme selects the encryption and the
// default port:
//
//   - smtp (port 587) requires STARTTLS. For localhost, where the messages cross no network, STARTTLS is used only if
//     the server offers it, and any certificate is accepted.
//   - smtps (port 465) uses TLS from the start.
//   - smtp+plain (port 25) is not encrypted, so it allows a password only for localhost.
//
// Apart from that exception, the server's certificate is verified. The Sender logs in with PLAIN or LOGIN if the server
// offers either, and otherwise with SCRAM, NTLM or CRAM-MD5.
//
// The from parameter is the sender's address, such as "Ward <motcua@ward.example>". If it has no display name, the
// district's name is used. The address's domain is also sent in the SMTP greeting, because many servers reject a bare
// host name.
func NewSender(server, from string) (*Sender, error) {
	u, err := url.Parse(server)
	if err != nil {
		return nil, ErrServer // err quotes the URL, which may hold a password
	}
	// Reject a path, query or fragment. It may come from an unescaped "/", "?" or "#" in the password, and the user
	// name would then be mistaken for the host.
	if u.Hostname() == "" || strings.Trim(u.Path, "/") != "" || u.RawQuery != "" || u.Fragment != "" {
		return nil, ErrServer
	}
	options, err := connectionOptions(u)
	if err != nil {
		return nil, err
	}

	address, err := netmail.ParseAddress(from)
	if err != nil {
		return nil, ErrFrom
	}

	dialer := &net.Dialer{Timeout: connectTimeout}
	sender := &Sender{host: u.Hostname(), from: *address, dial: dialer.DialContext}
	if u.Scheme == "smtps" {
		sender.dial = (&tls.Dialer{NetDialer: dialer}).DialContext
	}
	sender.options = append(options, mail.WithHELO(sender.domain()))
	return sender, nil
}

// defaultPorts maps each supported URL scheme to its default port.
var defaultPorts = map[string]string{"smtp": "587", "smtps": "465", "smtp+plain": "25"}

// connectionOptions converts an SMTP server's URL into client options for the port, encryption and credentials.
// [NewSender] describes the supported schemes. It returns [ErrServer] if the scheme or port is invalid, or if a
// password would be sent unencrypted to another machine.
func connectionOptions(server *url.URL) ([]mail.Option, error) {
	port, err := strconv.ParseUint(cmp.Or(server.Port(), defaultPorts[server.Scheme]), 10, 16)
	if err != nil { // the port is too large, or an unknown scheme has no default
		return nil, ErrServer
	}
	if port == 0 { // it parses, but no server can listen there
		return nil, ErrServer
	}

	options := []mail.Option{mail.WithPort(int(port)), mail.WithTimeout(commandTimeout)}

	ip, _ := netip.ParseAddr(server.Hostname()) // a host name gives the zero address, which is not loopback
	isLocal := server.Hostname() == "localhost" || ip.IsLoopback()
	exposesPassword := server.User != nil && !isLocal // if the connection is not encrypted
	switch {
	case server.Scheme == "smtps":
		options = append(options, mail.WithSSL())
	case server.Scheme == "smtp" && !isLocal:
		options = append(options, mail.WithTLSPolicy(mail.TLSMandatory))
	case server.Scheme == "smtp":
		// A server on this machine may demand STARTTLS before a login, but its certificate rarely names localhost.
		anyCertificate := &tls.Config{InsecureSkipVerify: true}
		options = append(options, mail.WithTLSPolicy(mail.TLSOpportunistic), mail.WithTLSConfig(anyCertificate))
	case server.Scheme == "smtp+plain" && !exposesPassword:
		options = append(options, mail.WithTLSPolicy(mail.NoTLS))
	default: // an unknown scheme, or a password that would go to another machine in the clear
		return nil, ErrServer
	}

	if user := server.User; user != nil {
		// Prefer PLAIN and LOGIN, because many servers advertise other mechanisms that their accounts cannot use.
		auth := mail.WithOpportunisticSMTPAuth(mail.SMTPAuthPlain, mail.SMTPAuthLogin)
		if isLocal {
			auth = mail.WithOpportunisticSMTPAuth(mail.SMTPAuthPlainNoEnc, mail.SMTPAuthLoginNoEnc)
		}
		password, _ := user.Password()
		options = append(options, auth, mail.WithUsername(user.Username()), mail.WithPassword(password))
	}
	return options, nil
}

// domain returns the domain of the sender's address.
func (s *Sender) domain() string { return s.from.Address[strings.LastIndex(s.from.Address, "@")+1:] }

// SendNotification makes one attempt to send a notification by e-mail. Every attempt for the same notification uses the
// same Message-ID. The type of the error tells the engine whether to retry:
//
//   - *errs.RejectedError: the recipient's address is invalid, or their mailbox refuses this message for good.
//   - *errs.UnreachableError: the server cannot be used at present, for any message.
//   - Any other error: the server has refused this message, but may accept it later.
//
// To protect personal data, errors omit the recipient's address, and quote only the status codes from the server's
// reply to a message.
func (s *Sender) SendNotification(ctx context.Context, notification outbound.Notification) error {
	message, err := s.compose(notification)
	if err != nil {
		return err
	}

	to := message.GetTo()[0].Address
	send := func(conn *smtp.Client) error { return transmit(conn, to, message) }
	err = s.transaction(ctx, []string{to, notification.ReplyTo}, send)
	if err == nil {
		s.lastAccepted.Store(to)
		return nil
	}

	if reply, ok := errors.AsType[*refusal](err); ok {
		return reply.classify(func() bool { return s.acceptsOthers(ctx, to, reply) })
	}
	return &errs.UnreachableError{Err: fmt.Errorf("cannot use the SMTP server: %w", err)}
}

// transaction connects to the server, logs in and names the sender. It then returns the result of send, and closes the
// connection. Cancelling ctx interrupts it at any point. addresses lists the other addresses that send will use.
func (s *Sender) transaction(ctx context.Context, addresses []string, send func(*smtp.Client) error) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()

	// SMTP commands take no context, so closing the connection is the way to interrupt them.
	dial := func(_ context.Context, network, address string) (net.Conn, error) {
		socket, err := s.dial(ctx, network, address)
		if err == nil {
			context.AfterFunc(ctx, func() { _ = socket.Close() })
		}
		return socket, err
	}
	client, err := mail.NewClient(s.host, append([]mail.Option{mail.WithDialContextFunc(dial)}, s.options...)...)
	if err != nil {
		return err
	}
	conn, err := client.DialToSMTPClientWithContext(ctx)
	if err != nil {
		return err
	}
	defer func() { // ignore errors, because the message's fate is already decided
		_ = conn.UpdateDeadline(connectTimeout)
		_ = conn.Quit()
	}()

	// Only addresses can need SMTPUTF8, because all other headers are encoded. A relay would bounce a message that asks
	// for it needlessly, if the next server lacks it (RFC 6531, section 3.4).
	all := s.from.Address + strings.Join(addresses, "")
	conn.SkipSMTPUTF8(utf8.RuneCountInString(all) == len(all))
	if err := conn.Mail(path(s.from.Address)); err != nil {
		return asRefusal(stepSender, err)
	}
	return send(conn)
}

// transmit sends message to the address to, in a transaction that has named its sender.
func transmit(conn *smtp.Client, to string, message *mail.Msg) error {
	if err := conn.Rcpt(path(to)); err != nil {
		return asRefusal(stepRecipient, err)
	}
	text, err := conn.Data()
	if err != nil {
		return asRefusal(stepData, err)
	}
	if _, err := message.WriteTo(text); err != nil {
		return err
	}

	if err := conn.UpdateDeadline(finalReplyTimeout); err != nil {
		return err
	}
	return asRefusal(stepEnd, text.Close())
}

// acceptsOthers reports whether the server, which has given reply to the recipient refused, would accept mail for
// somebody else. It asks about the sender's own address and the last one that worked, and sends no message. It uses a
// new connection, because some servers hang up after a refusal.
func (s *Sender) acceptsOthers(ctx context.Context, refused string, reply *refusal) (accepts bool) {
	last, _ := s.lastAccepted.Load().(string)
	others := []string{s.from.Address, last}
	// The sender may have no mailbox, but every domain has a postmaster (RFC 5321, section 4.5.1). Ask about that
	// address only after "no such mailbox", because even a blocked client is often allowed to write to it.
	if aboutAddress.MatchString(reply.status) {
		others = append(others, "postmaster@"+s.domain())
	}

	_ = s.transaction(ctx, others, func(conn *smtp.Client) error { // after any failure, accepts stays false
		for _, other := range others {
			accepts = accepts || (other != "" && other != refused && conn.Rcpt(path(other)) == nil)
		}
		return nil
	})
	return accepts
}

// path returns address in angle brackets, as SMTP commands need it.
func path(address string) string { return (&netmail.Address{Address: address}).String() }

// compose builds the plain-text e-mail for a notification. It returns an *errs.RejectedError if the recipient's address
// is invalid.
func (s *Sender) compose(notification outbound.Notification) (*mail.Msg, error) {
	message := mail.NewMsg(mail.WithNoDefaultUserAgent())
	message.FromMailAddress(&netmail.Address{Name: cmp.Or(s.from.Name, notification.Sender), Address: s.from.Address})

	errRecipient := &errs.RejectedError{Err: errors.New("the recipient's address is invalid"), IsAddress: true}
	if strings.Contains(notification.To.Email, `"`) { // quotes could be used to inject SMTP parameters
		return nil, errRecipient
	}
	if err := message.To(notification.To.Email); err != nil {
		return nil, errRecipient // err quotes the address, which is personal data
	}

	if notification.ReplyTo != "" {
		// Ignore an invalid Reply-To address, so that the message is still sent without that header.
		_ = message.ReplyTo(notification.ReplyTo)
	}

	message.Subject(notification.Subject)
	message.SetMessageIDWithValue(notification.ID + "@" + s.domain())
	message.SetGenHeader("Auto-Submitted", "auto-generated") // suppresses out-of-office replies
	message.SetGenHeader(mail.HeaderContentLang, string(notification.Language))
	message.SetBodyString(mail.TypeTextPlain, notification.Text)
	return message, nil
}
