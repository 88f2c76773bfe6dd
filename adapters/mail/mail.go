// Package mail sends notifications as e-mail, through an SMTP server.
//
//	sender, err := mail.NewSender("smtp://motcua:password@mail.ward.example:587", "motcua@ward.example")
//	plugin := notification.New(notification.Config{Mail: sender}) // for engine.Config.Plugins
//
// The package retries nothing and stores nothing; the engine does.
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
	"github.com/motcua/motcua/engine/notification/outbound"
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
// With the scheme smtp, by default at port 587, a server on another machine must offer STARTTLS. With smtps, by
// default at 465, any server must speak TLS from the start. Its certificate is checked. The messages go in the clear
// only with smtp to this machine, or with smtp+plain, by default at 25; no password goes to another machine that way.
//
// from is an address, perhaps with a name: "Ward <motcua@ward.example>". The default name is the district's. The
// sender greets the server with the domain of that address, because many servers refuse a machine's short name.
func NewSender(server, from string) (*Sender, error) {
	u, err := url.Parse(server)
	if err != nil {
		return nil, ErrServer // err quotes the URL, which may hold a password
	}
	// A path, a query or a fragment has no meaning here. It can come from an unescaped "/", "?" or "#" in the password,
	// and then the user's name would be taken for the host.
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

// defaultPorts has the port of each scheme.
var defaultPorts = map[string]string{"smtp": "587", "smtps": "465", "smtp+plain": "25"}

// connectionOptions returns the port, the encryption and the credentials for a server, by the rules of [NewSender].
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

	ip, _ := netip.ParseAddr(server.Hostname()) // a name gives the zero address, which is no loopback
	isLocal := server.Hostname() == "localhost" || ip.IsLoopback()
	exposesPassword := server.User != nil && !isLocal // if the connection is not encrypted
	auth := mail.SMTPAuthAutoDiscover
	switch {
	case server.Scheme == "smtps":
		options = append(options, mail.WithSSL())
	case server.Scheme == "smtp" && !isLocal:
		options = append(options, mail.WithTLSPolicy(mail.TLSMandatory))
	case server.Scheme == "smtp", server.Scheme == "smtp+plain" && !exposesPassword:
		// With smtp, only a server on this machine gets here, so the messages cross no network. A password is sent with
		// PLAIN, which automatic discovery does not choose on an unencrypted connection.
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

// SendNotification makes one attempt to send a notification by e-mail. Its Message-ID is the same at every
// attempt. An error names no recipient, and quotes only the code of the server's reply to a message.
//
// The error is an *errs.RejectedError if the recipient's address is invalid, or if the server has refused the message
// permanently for a reason that concerns only it or its recipient; see classify. It is a plain error if the server has
// deferred only this message, or if the client's options are invalid. Any other failure is an *errs.UnreachableError.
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
	if message.IsDelivered() { // whatever fails afterwards must not make it come twice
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

// compose returns the e-mail for a notification, or an *errs.RejectedError if the recipient's address is invalid.
func (s *Sender) compose(notification outbound.Notification) (*mail.Msg, error) {
	message := mail.NewMsg(mail.WithNoDefaultUserAgent())
	message.FromMailAddress(&netmail.Address{Name: cmp.Or(s.from.Name, notification.Sender), Address: s.from.Address})

	errRecipient := &errs.RejectedError{Err: errors.New("the recipient's address is invalid"), IsAddress: true}
	if strings.Contains(notification.To.Email, `"`) { // quotes could hide parameters of the SMTP command
		return nil, errRecipient
	}
	if err := message.To(notification.To.Email); err != nil {
		return nil, errRecipient // err quotes the address, which is personal data
	}

	if notification.ReplyTo != "" {
		// An address that the library rejects sets no header. That must not keep the message from its recipient.
		_ = message.ReplyTo(notification.ReplyTo)
	}

	message.Subject(notification.Subject)
	message.SetMessageIDWithValue(notification.ID + "@" + s.domain())
	message.SetGenHeader("Auto-Submitted", "auto-generated") // so that nobody's absence note answers
	message.SetGenHeader(mail.HeaderContentLang, string(notification.Language))
	message.SetBodyString(mail.TypeTextPlain, notification.Text)
	return message, nil
}

var (
	// enhancedCode finds a status code of RFC 3463, which some servers give without announcing it.
	enhancedCode = regexp.MustCompile(`\b[45]\d\d[ -]"?([45]\.\d{1,3}\.\d{1,3})\b`)
	// aboutAddress matches the status codes that say that the recipient does not exist, and aboutMailbox those of a
	// mailbox that takes no such message at present.
	aboutAddress = regexp.MustCompile(`^.\.(1\.([1-46]|10)|2\.1)$`)
	aboutMailbox = regexp.MustCompile(`^.\.2\.[023]$`)
	// aboutClient matches the words of a server that gives no status code, and refuses this client whatever the recipient.
	aboutClient = regexp.MustCompile(`(?i)\s(relay|auth|sender|helo|ehlo)`)
)

// classify returns an *errs.UnreachableError for a failure that concerns the server. For one that concerns only this
// message or its recipient, it returns an *errs.RejectedError if the failure is permanent, and otherwise a plain error.
//
// Many servers report a fault of the client, such as its greeting or a missing password, only in their answer to the
// recipient. That must not condemn the address.
func classify(failure *mail.SendError, recipient string) error {
	code := failure.ErrorCode()
	answer := strings.ReplaceAll(failure.Error(), recipient, "") // the patterns must not match within the address
	status := enhancedStatus(answer)

	// Only the replies to the recipient and to the end of the content are taken to concern this one message.
	var isAboutAddress, isAboutMessage bool
	switch failure.Reason {
	case mail.ErrSMTPRcptTo:
		// Without an enhanced status the basic code decides, unless the words blame this client. 450 needs no such
		// care: it is temporary, so taking it for a busy mailbox defers this message and condemns no address.
		goesByCode := status == "" && !aboutClient.MatchString(answer)
		isUnknownMailbox := goesByCode && slices.Contains([]int{501, 550, 551, 553}, code)
		isFullMailbox := goesByCode && (code == 452 || code == 552)
		isBusyMailbox := code == 450
		isAboutAddress = aboutAddress.MatchString(status) || isUnknownMailbox
		isAboutMessage = aboutMailbox.MatchString(status) || isBusyMailbox || isFullMailbox
	case mail.ErrSMTPDataClose:
		// A refused content concerns this message, except for two failures that the next message would meet too. The
		// status X.4.5 means that the mail system is congested, or that the sender's quota is used up.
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

// enhancedStatus returns the status code of RFC 3463 in a server's answer. It returns "" if there is none, or only
// X.0.0, which says nothing.
func enhancedStatus(answer string) string {
	match := enhancedCode.FindStringSubmatch(answer)
	if match == nil || strings.HasSuffix(match[1], ".0.0") {
		return ""
	}
	return match[1]
}
