// Package mail sends notifications as e-mail, through an SMTP server.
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
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/wneessen/go-mail"

	"github.com/motcua/motcua/engine/errs"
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
// from is an address, perhaps with a name: "Ward <motcua@ward.example>". The default name is the district's. The
// sender greets the server with the domain of that address, because many servers refuse a machine's short name.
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
	isLocal := s.host == "localhost" || ip.IsLoopback()
	auth := mail.SMTPAuthAutoDiscover
	switch {
	case u.Scheme == "smtps":
		s.options = append(s.options, mail.WithSSL())
	case u.Scheme == "smtp" && !isLocal:
		s.options = append(s.options, mail.WithTLSPolicy(mail.TLSMandatory))
	case u.Scheme == "smtp" || u.Scheme == "smtp+plain" && (isLocal || u.User == nil):
		s.options = append(s.options, mail.WithTLSPolicy(mail.NoTLS))
		auth = mail.SMTPAuthPlainNoEnc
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
	s.options = append(s.options, mail.WithHELO(s.domain()))
	return s, nil
}

// domain returns the domain of the sender's address.
func (s *Sender) domain() string { return s.from.Address[strings.LastIndex(s.from.Address, "@")+1:] }

// SendNotification makes one attempt to send a notification by e-mail. Its Message-ID is the same at every
// attempt. An error names no recipient, and quotes only the code of the server's reply to a message.
//
// The error is an *errs.RejectedError if the server has refused the recipient or the message permanently, and a plain
// error if it has deferred only this one. Any other failure is an *errs.UnreachableError.
func (s *Sender) SendNotification(ctx context.Context, n view.Notification) error {
	m := mail.NewMsg(mail.WithNoDefaultUserAgent())
	m.FromMailAddress(&netmail.Address{Name: cmp.Or(s.from.Name, n.Sender), Address: s.from.Address})
	if strings.Contains(n.To.Email, `"`) || m.To(n.To.Email) != nil { // quotes could hide parameters of the SMTP command
		return &errs.RejectedError{Err: errors.New("the recipient's address is invalid"), IsAddress: true}
	}
	m.Subject(n.Subject)
	m.SetMessageIDWithValue(n.ID + "@" + s.domain())
	m.SetGenHeader("Auto-Submitted", "auto-generated") // so that nobody's absence note answers
	m.SetGenHeader(mail.HeaderContentLang, string(n.Language))
	m.SetBodyString(mail.TypeTextPlain, n.Text)
	client, err := mail.NewClient(s.host, s.options...)
	if err != nil {
		return err
	}
	conn, err := client.DialToSMTPClientWithContext(ctx)
	if err != nil {
		return &errs.UnreachableError{Err: fmt.Errorf("cannot use the SMTP server: %w", err)}
	}
	defer conn.Close()
	defer context.AfterFunc(ctx, func() { _ = conn.Text.Close() })()
	err = client.SendWithSMTPClient(conn, m)
	if m.IsDelivered() { // whatever fails afterwards must not make it come twice
		_ = conn.Quit()
		return nil
	}
	if failure, ok := errors.AsType[*mail.SendError](err); ok {
		return classify(failure, n.To.Email)
	}
	return &errs.UnreachableError{Err: errors.New("the SMTP server did not accept the message")}
}

var (
	// enhancedCode finds a status code of RFC 3463, which some servers give without announcing it.
	enhancedCode = regexp.MustCompile(`\b[45]\d\d[ -]"?([45]\.\d{1,3}\.\d{1,3})\b`)
	// aboutAddress matches the status codes that say that the recipient does not exist, and aboutMailbox those of a mailbox
	// that takes no such message at present.
	aboutAddress = regexp.MustCompile(`^.\.(1\.([1-46]|10)|2\.1)$`)
	aboutMailbox = regexp.MustCompile(`^.\.2\.[023]$`)
	// aboutClient matches the words of a server that gives no status code, and refuses this client whatever the recipient.
	aboutClient = regexp.MustCompile(`(?i)\s(relay|auth|sender|helo|ehlo)`)
)

// classify says whether a failure concerns the server or one message. Many servers report a fault of the client, such as
// its greeting or a missing password, only in their answer to the recipient. That must not condemn the address.
func classify(failure *mail.SendError, recipient string) error {
	code := failure.ErrorCode()
	status := ""
	answer := strings.ReplaceAll(failure.Error(), recipient, "")
	if found := enhancedCode.FindStringSubmatch(answer); found != nil && !strings.HasSuffix(found[1], ".0.0") { // that says nothing
		status = found[1]
	}
	err := fmt.Errorf("the SMTP server failed at %s, with the code %s", failure.Reason, strings.TrimSpace(fmt.Sprint(code, " ", status)))
	isAddress, isMessage := false, false
	switch failure.Reason {
	case mail.ErrSMTPRcptTo:
		isBare := status == "" && !aboutClient.MatchString(answer)
		isAddress = aboutAddress.MatchString(status) || isBare && slices.Contains([]int{501, 550, 551, 553}, code)
		isMessage = aboutMailbox.MatchString(status) || code == 450 || isBare && (code == 452 || code == 552)
	case mail.ErrSMTPDataClose:
		isAddress = aboutAddress.MatchString(status)
		isMessage = code != 0 && code != 421 && !strings.HasSuffix(status, ".4.5") // that is congestion, or the sender's quota
	}
	switch {
	case !isAddress && !isMessage:
		return &errs.UnreachableError{Err: err}
	case code >= 500:
		return &errs.RejectedError{Err: err, IsAddress: isAddress}
	}
	return err
}
