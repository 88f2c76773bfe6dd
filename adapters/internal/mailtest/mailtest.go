// Package mailtest runs an SMTP server on this machine, for tests.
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

// Password is the password that a [Server] accepts. The server refuses every recipient whose address begins with
// "nobody", defers those that begin with "later", and refuses all if the client has greeted it with a name that has
// no dot. An address such as "rcpt-550-5.1.0@…" or "data-554-5.7.1@…" gets that answer at that step.
const Password = "smtp-s3cret"

// Server is an SMTP server that keeps what it is sent.
type Server struct {
	// URL is its address, with a user and the password.
	URL string

	t        testing.TB
	address  string
	tls      *tls.Config // nil without TLS
	signIns  atomic.Int64
	stop     func()
	mu       sync.Mutex
	messages []Message
}

// Message is a decoded e-mail.
type Message struct{ ID, From, To, ReplyTo, Subject, Text string }

// Start starts a server, which stops with the test.
func Start(t testing.TB) *Server { return StartTLS(t, "smtp", nil) }

// StartTLS is [Start] for a server that takes a password only over TLS: after STARTTLS with the scheme smtp, and
// from the start with smtps.
func StartTLS(t testing.TB, scheme string, config *tls.Config) *Server {
	s := &Server{t: t, address: "127.0.0.1:0", tls: config, URL: scheme + "://motcua:" + Password + "@"}
	s.Resume()
	s.URL += s.address
	t.Cleanup(s.Stop)
	return s
}

// Stop closes the server's port.
func (s *Server) Stop() { s.stop() }

// Resume opens the port again after [Server.Stop].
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
	s.address = listener.Addr().String() // the first call gets a free port, which later calls open again

	newSession := func(conn *smtp.Conn) (smtp.Session, error) { return &session{server: s, conn: conn}, nil }
	server := smtp.NewServer(smtp.BackendFunc(newSession))
	server.TLSConfig = s.tls
	server.AllowInsecureAuth = s.tls == nil
	server.ErrorLog = log.New(io.Discard, "", 0)

	s.stop = func() {
		_ = server.Close()
		_ = listener.Close() // the server does not know of it until Serve has begun
	}
	go func() { _ = server.Serve(listener) }() // it runs until s.stop is called
}

// Messages returns all that the server has accepted, in order.
func (s *Server) Messages() []Message {
	s.mu.Lock()
	defer s.mu.Unlock()
	return slices.Clone(s.messages)
}

// SignIns counts the attempts to sign in, right or wrong.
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
		return &smtp.SMTPError{Code: 550, Message: to + " is not known here"}
	case strings.HasPrefix(to, "later"):
		return &smtp.SMTPError{Code: 450, EnhancedCode: smtp.EnhancedCode{4, 2, 0}, Message: to + " is greylisted"}
	}
	return s.scripted("rcpt")
}

// scripted returns the answer that the recipient's address names for a step, or nil.
func (s *session) scripted(step string) error {
	var code int
	var enhanced smtp.EnhancedCode
	if _, err := fmt.Sscanf(s.to, step+"-%d-%d.%d.%d@", &code, &enhanced[0], &enhanced[1], &enhanced[2]); err != nil {
		return nil // an ordinary address
	}
	return &smtp.SMTPError{Code: code, EnhancedCode: enhanced, Message: "as scripted"}
}

// Data decodes and records a message, unless its header cannot be parsed or the test has scripted a failure for this
// step. If the text, the sender or the subject cannot be decoded, it records the message and returns the error.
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
