// Package mailtest runs a local SMTP server, for tests of code that sends e-mail. The server records the messages that
// it receives.
//
//	server := mailtest.Start(t)
//	sender, err := mail.NewSender(server.URL, "motcua@ward.example")
//	…
//	messages := server.Messages()
package mailtest

import (
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"log"
	"mime"
	"mime/quotedprintable"
	"net"
	"net/mail"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/emersion/go-sasl"
	"github.com/emersion/go-smtp"
)

// Password is the only password that a [Server] accepts.
const Password = "smtp-s3cret"

// Server is an SMTP server that records the messages it receives. A test can provoke a failure through the recipient's
// address:
//
//   - An address that begins with "nobody" is rejected permanently (550).
//   - An address that begins with "later" is rejected temporarily (450).
//   - An address such as "rcpt-550-5.1.0@…" or "data-554-5.7.1@…" gets those status codes in reply to RCPT or DATA.
//
// Like many real servers, it rejects all mail from a client that does not greet it with a full host name (one with a
// dot).
type Server struct {
	// URL is the server's address, including a user name and the password.
	URL string

	t        testing.TB
	address  string
	tls      *tls.Config // nil without TLS
	signIns  atomic.Int64
	stop     func()
	mu       sync.Mutex
	messages []Message
}

// Message is an e-mail that a [Server] has received, with its headers and text decoded.
type Message struct{ ID, From, To, ReplyTo, Subject, Text string }

// Start starts a server without TLS. The server is stopped when the test ends.
func Start(t testing.TB) *Server { return StartTLS(t, "smtp", nil) }

// StartTLS is like [Start], but the server accepts a password only over TLS. With the scheme "smtp", the client must
// use STARTTLS. With "smtps", the connection uses TLS from the start.
func StartTLS(t testing.TB, scheme string, config *tls.Config) *Server {
	s := &Server{t: t, address: "127.0.0.1:0", tls: config, URL: scheme + "://motcua:" + Password + "@"}
	s.Resume()
	s.URL += s.address
	t.Cleanup(s.Stop)
	return s
}

// Stop closes the server's port, for example to simulate an outage.
func (s *Server) Stop() { s.stop() }

// Resume starts listening again after [Server.Stop], on the same port as before.
func (s *Server) Resume() {
	s.t.Helper()
	listener, err := (&net.ListenConfig{}).Listen(s.t.Context(), "tcp", s.address)
	if err != nil {
		s.t.Fatal(err)
	}
	// With smtps, TLS begins before the greeting. With smtp, the server offers STARTTLS itself if it has a TLSConfig.
	if strings.HasPrefix(s.URL, "smtps:") {
		listener = tls.NewListener(listener, s.tls)
	}
	s.address = listener.Addr().String() // the first call picks a free port, and later calls reuse it

	newSession := func(conn *smtp.Conn) (smtp.Session, error) { return &session{server: s, conn: conn}, nil }
	server := smtp.NewServer(smtp.BackendFunc(newSession))
	server.TLSConfig = s.tls
	server.AllowInsecureAuth = s.tls == nil
	server.ErrorLog = log.New(io.Discard, "", 0)

	s.stop = func() {
		_ = server.Close()
		_ = listener.Close() // server.Close misses the listener if Serve has not started yet
	}
	go func() { _ = server.Serve(listener) }() // runs until s.stop is called
}

// Messages returns the messages that the server has received so far, oldest first.
func (s *Server) Messages() []Message {
	s.mu.Lock()
	defer s.mu.Unlock()
	return slices.Clone(s.messages)
}

// SignIns returns the number of authentication attempts so far, including failed attempts.
func (s *Server) SignIns() int { return int(s.signIns.Load()) }

type session struct {
	server     *Server
	conn       *smtp.Conn
	isSignedIn bool
	to         string
}

func (*session) AuthMechanisms() []string { return []string{sasl.Plain} }

func (s *session) Auth(string) (sasl.Server, error) {
	s.server.signIns.Add(1)
	return sasl.NewPlainServer(func(_, _, password string) error {
		s.isSignedIn = password == Password
		if !s.isSignedIn {
			return errors.New("wrong password")
		}
		return nil
	}), nil
}

func (s *session) Mail(string, *smtp.MailOptions) error {
	if !s.isSignedIn {
		return smtp.ErrAuthRequired
	}
	return nil
}

func (s *session) Rcpt(to string, _ *smtp.RcptOptions) error {
	s.to = to
	switch {
	case !strings.Contains(s.conn.Hostname(), "."):
		return &smtp.SMTPError{Code: 504, EnhancedCode: smtp.EnhancedCode{5, 5, 2}, Message: "greet with a full host name"}
	case strings.HasPrefix(to, "nobody"):
		return &smtp.SMTPError{Code: 550, EnhancedCode: smtp.EnhancedCode{5, 1, 1}, Message: to + " is not known here"}
	case strings.HasPrefix(to, "later"):
		return &smtp.SMTPError{Code: 450, EnhancedCode: smtp.EnhancedCode{4, 2, 0}, Message: to + " is greylisted"}
	}
	return s.scripted("rcpt")
}

// scripted returns the SMTP error that a test has requested through the recipient's address, or nil if there is none
// for this step. The step is "rcpt" or "data". For example, the address "rcpt-550-5.1.0@example.com" makes the "rcpt"
// step fail with the codes 550 and 5.1.0.
func (s *session) scripted(step string) error {
	var code int
	var enhanced smtp.EnhancedCode
	if _, err := fmt.Sscanf(s.to, step+"-%d-%d.%d.%d@", &code, &enhanced[0], &enhanced[1], &enhanced[2]); err != nil {
		return nil // an ordinary address
	}
	return &smtp.SMTPError{Code: code, EnhancedCode: enhanced, Message: "as scripted"}
}

// Data handles the SMTP DATA command by decoding the message and recording it for [Server.Messages]. If the text,
// sender or subject cannot be decoded, Data records the message anyway and returns the error.
//
// A test can make Data fail by using a special recipient address. In that case, or if the header cannot be parsed,
// nothing is recorded.
func (s *session) Data(r io.Reader) error {
	received, err := mail.ReadMessage(r)
	if err != nil {
		return err
	}
	if err := s.scripted("data"); err != nil {
		return err
	}

	text, textErr := io.ReadAll(quotedprintable.NewReader(received.Body))
	from, fromErr := new(mime.WordDecoder).DecodeHeader(received.Header.Get("From"))
	subject, subjectErr := new(mime.WordDecoder).DecodeHeader(received.Header.Get("Subject"))

	s.server.mu.Lock()
	defer s.server.mu.Unlock()
	s.server.messages = append(s.server.messages, Message{
		ID:      received.Header.Get("Message-ID"),
		From:    from,
		To:      s.to,
		ReplyTo: received.Header.Get("Reply-To"),
		Subject: subject,
		Text:    strings.ReplaceAll(string(text), "\r\n", "\n"),
	})
	return errors.Join(textErr, fromErr, subjectErr)
}

func (*session) Reset() {}

func (*session) Logout() error { return nil }
