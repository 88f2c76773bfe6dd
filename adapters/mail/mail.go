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
	"errors"
	"fmt"
	netmail "net/mail"
	"net/netip"
	"net/url"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/wneessen/go-mail"

	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/view/outbound"
)

// timeout is how long to wait for the SMTP server at each step of sending a message.
const timeout = 15 * time.Second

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
}

// NewSender returns a Sender for the given SMTP server. It validates its arguments, but does not connect.
//
// The server parameter is a URL such as "smtp://user:password@host:587". Its scheme selects the encryption and the
// default port:
//
//   - smtp (port 587) requires STARTTLS, except for localhost, where the messages cross no network and are not
//     encrypted.
//   - smtps (port 465) uses TLS from the start.
//   - smtp+plain (port 25) is not encrypted, so it allows a password only for localhost.
//
// With TLS, the server's certificate is verified.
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

	sender := &Sender{host: u.Hostname(), from: *address}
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

	// A connection carries one message, so it needs no RSET to prepare it for another.
	options := []mail.Option{mail.WithPort(int(port)), mail.WithTimeout(timeout), mail.WithoutRset()}

	ip, _ := netip.ParseAddr(server.Hostname()) // a host name gives the zero address, which is not loopback
	isLocal := server.Hostname() == "localhost" || ip.IsLoopback()
	exposesPassword := server.User != nil && !isLocal // if the connection is not encrypted
	auth := mail.SMTPAuthAutoDiscover
	switch {
	case server.Scheme == "smtps":
		options = append(options, mail.WithSSL())
	case server.Scheme == "smtp" && !isLocal:
		options = append(options, mail.WithTLSPolicy(mail.TLSMandatory))
	case server.Scheme == "smtp", server.Scheme == "smtp+plain" && !exposesPassword:
		// With the scheme smtp, only a server on this machine reaches this branch, so the messages cross no network.
		// Select PLAIN authentication explicitly, because automatic discovery does not choose it on an unencrypted
		// connection.
		options = append(options, mail.WithTLSPolicy(mail.NoTLS))
		auth = mail.SMTPAuthPlainNoEnc
	default: // an unknown scheme, or a password that would go to another machine in the clear
		return nil, ErrServer
	}

	if user := server.User; user != nil {
		password, _ := user.Password()
		options = append(options, mail.WithSMTPAuth(auth), mail.WithUsername(user.Username()), mail.WithPassword(password))
	}
	return options, nil
}

// domain returns the domain of the sender's address.
func (s *Sender) domain() string { return s.from.Address[strings.LastIndex(s.from.Address, "@")+1:] }

// SendNotification makes one attempt to send a notification by e-mail. Every attempt for the same notification uses the
// same Message-ID. The type of the error tells the engine whether to retry:
//
//   - *errs.RejectedError: the recipient's address is invalid, or the server has permanently refused this message.
//   - *errs.UnreachableError: the server cannot be used at present, for any message.
//   - Any other error: the server has temporarily refused only this message, or the client's options are invalid.
//
// To protect personal data, errors omit the recipient's address, and quote only the status codes from the server's
// reply to a message.
func (s *Sender) SendNotification(ctx context.Context, notification outbound.Notification) error {
	message, err := s.compose(notification)
	if err != nil {
		return err
	}

	client, err := mail.NewClient(s.host, s.options...)
	if err != nil {
		return err
	}
	conn, err := client.DialToSMTPClientWithContext(ctx)
	if err != nil {
		return &errs.UnreachableError{Err: fmt.Errorf("cannot use the SMTP server: %w", err)}
	}
	defer conn.Close()

	// Sending takes no context, so closing the connection is the way to interrupt it.
	stop := context.AfterFunc(ctx, func() { _ = conn.Text.Close() })
	defer stop()
	err = client.SendWithSMTPClient(conn, message)
	if message.IsDelivered() { // ignore err, because a retry would deliver the message twice
		_ = conn.Quit()
		return nil
	}

	if failure, ok := errors.AsType[*mail.SendError](err); ok {
		return classify(failure, notification.To.Email)
	}
	// The library reports its failures as a SendError, so this is a safeguard. err is left out, as it may name the
	// recipient.
	return &errs.UnreachableError{Err: errors.New("the SMTP server did not accept the message")}
}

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

var (
	// enhancedCode extracts an RFC 3463 status code, such as 5.1.1, from an SMTP reply. Some servers send these codes
	// without advertising the extension.
	enhancedCode = regexp.MustCompile(`\b[45]\d\d[ -]"?([45]\.\d{1,3}\.\d{1,3})\b`)
	// aboutAddress matches the RFC 3463 codes for an address that is invalid or does not exist. aboutMailbox matches
	// the codes for a mailbox that cannot accept the message, for example because it is full.
	aboutAddress = regexp.MustCompile(`^.\.(1\.([1-46]|10)|2\.1)$`)
	aboutMailbox = regexp.MustCompile(`^.\.2\.[023]$`)
	// aboutClient matches words in an SMTP reply which suggest that the server refuses this client, whoever the
	// recipient is. It is used for replies without an RFC 3463 code.
	aboutClient = regexp.MustCompile(`(?i)\s(relay|auth|sender|helo|ehlo)`)
)

// classify converts a failed SMTP send into an error that tells the engine whether to retry:
//
//   - A failure that would affect any message gives an *errs.UnreachableError.
//   - A permanent failure of only this message or its recipient gives an *errs.RejectedError.
//   - A temporary failure of only this message or its recipient gives a plain error.
//
// A rejected recipient does not always mean a bad address. Many servers also reject the recipient when the sender is at
// fault, for example for not authenticating. The details of the reply therefore decide.
func classify(failure *mail.SendError, recipient string) error {
	code := failure.ErrorCode()
	answer := strings.ReplaceAll(failure.Error(), recipient, "") // the patterns must not match within the address
	status := enhancedStatus(answer)

	// Only the replies to RCPT TO and to the end of DATA are taken to concern this particular message.
	var isAboutAddress, isAboutMessage bool
	switch failure.Reason {
	case mail.ErrSMTPRcptTo:
		// Prefer a detailed status such as 5.1.1. Without one, use the three-digit code, unless the reply's text blames
		// the sender. Always treat 450 as a busy mailbox, because at worst the message is retried later.
		goesByCode := status == "" && !aboutClient.MatchString(answer)
		isUnknownMailbox := goesByCode && slices.Contains([]int{501, 550, 551, 553}, code)
		isFullMailbox := goesByCode && (code == 452 || code == 552)
		isBusyMailbox := code == 450
		isAboutAddress = aboutAddress.MatchString(status) || isUnknownMailbox
		isAboutMessage = aboutMailbox.MatchString(status) || isBusyMailbox || isFullMailbox
	case mail.ErrSMTPDataClose:
		// A refusal of the content concerns only this message, unless the server is gone or congested. Status X.4.5
		// means that the mail system is congested, or that the sender's quota is used up.
		isServerGone := code == 0 || code == 421 // no reply, or the server is closing the connection
		isCongested := strings.HasSuffix(status, ".4.5")
		isAboutAddress = aboutAddress.MatchString(status) // a server may check the recipient only at this point
		isAboutMessage = !isServerGone && !isCongested
	}

	codes := strings.TrimSpace(fmt.Sprint(code, " ", status))
	err := fmt.Errorf("the SMTP server failed at %s, with the code %s", failure.Reason, codes)
	switch {
	case !isAboutAddress && !isAboutMessage:
		return &errs.UnreachableError{Err: err}
	case code >= 500: // permanent
		return &errs.RejectedError{Err: err, IsAddress: isAboutAddress}
	}
	return err
}

// enhancedStatus returns the RFC 3463 status code in an SMTP server's reply, such as "5.1.1" in "550 5.1.1 User
// unknown". It returns "" if the reply has no such code, or only the uninformative code X.0.0.
func enhancedStatus(answer string) string {
	match := enhancedCode.FindStringSubmatch(answer)
	if match == nil || strings.HasSuffix(match[1], ".0.0") {
		return ""
	}
	return match[1]
}
