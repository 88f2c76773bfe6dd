package sim

import (
	"crypto/hmac"
	"crypto/sha256"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log"
	"math"
	"mime"
	"mime/quotedprintable"
	"net"
	"net/http"
	"net/http/httptest"
	netmail "net/mail"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/emersion/go-smtp"

	"github.com/motcua/motcua/engine/view"
)

// mode is the current behaviour of a peer, which is an outside system such as the mail server or the webhook receiver.
type mode string

const (
	up        mode = "up"
	down      mode = "down"
	busy      mode = "busy"      // the receiver asks for a pause
	rejecting mode = "rejecting" // the receiver rejects every event
)

// pause is how long a busy receiver asks the server to wait.
const pause = 10 * time.Minute

// mailServer is a strict SMTP server. It wants to be greeted with a domain, and knows no mailbox whose name begins
// with "nobody".
type mailServer struct {
	w       *world
	address string
	close   func()

	mu   sync.Mutex
	mode mode
	// failingSince is when the server first turned a message away in its current mode, or zero.
	failingSince time.Time
	// messages holds the messages that were accepted or permanently refused, in order.
	messages []message
}

// message is an e-mail. Its index is that of the step in which it was sent.
type message struct {
	index             int
	to, subject, text string
	isRefused         bool
}

func startMailServer(w *world) *mailServer {
	l, err := (&net.ListenConfig{}).Listen(w.ctx, "tcp", "127.0.0.1:0")
	w.check(err)
	m := &mailServer{w: w, address: l.Addr().String(), mode: up}
	s := smtp.NewServer(smtp.BackendFunc(func(c *smtp.Conn) (smtp.Session, error) {
		if !strings.Contains(c.Hostname(), ".") {
			return nil, &smtp.SMTPError{Code: 504, Message: "need a fully qualified host name"}
		}
		return &mailSession{server: m}, nil
	}))
	s.ErrorLog = log.New(io.Discard, "", 0)
	m.close = func() { _, _ = s.Close(), l.Close() }
	go func() { _ = s.Serve(l) }() // it fails when it is closed
	return m
}

func (m *mailServer) setMode(to mode) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.mode, m.failingSince = to, time.Time{}
}

func (m *mailServer) isDown() bool {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.mode != up
}

func (m *mailServer) forgetFailures() {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.failingSince = time.Time{}
}

func (m *mailServer) firstFailure() time.Time {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.failingSince
}

func (m *mailServer) record(msg message) {
	m.mu.Lock()
	defer m.mu.Unlock()
	msg.index = m.w.index
	m.messages = append(m.messages, msg)
}

// find returns the messages that keep accepts.
func (m *mailServer) find(keep func(message) bool) []message {
	m.mu.Lock()
	defer m.mu.Unlock()
	return filter(m.messages, keep)
}

type mailSession struct {
	server *mailServer
	to     string
}

func (s *mailSession) Mail(string, *smtp.MailOptions) error {
	s.server.mu.Lock()
	defer s.server.mu.Unlock()
	if s.server.mode != up {
		if in := s.server.w.installation; in != nil && s.server.failingSince.IsZero() {
			s.server.failingSince, _ = in.engine.Now(s.server.w.ctx)
		}
		return &smtp.SMTPError{Code: 421, Message: "try again later"}
	}
	return nil
}

func (s *mailSession) Rcpt(to string, _ *smtp.RcptOptions) error {
	if s.to = to; strings.HasPrefix(to, "nobody") {
		s.server.record(message{to: to, isRefused: true})
		return &smtp.SMTPError{Code: 550, EnhancedCode: smtp.EnhancedCode{5, 1, 1}, Message: to + " is not known here"}
	}
	return nil
}

func (s *mailSession) Data(r io.Reader) error {
	m, err := netmail.ReadMessage(r)
	if err != nil {
		return err
	}
	text, textErr := io.ReadAll(quotedprintable.NewReader(m.Body))
	subject, err := new(mime.WordDecoder).DecodeHeader(m.Header.Get("Subject"))
	s.server.record(message{to: s.to, subject: subject, text: string(text)})
	return errors.Join(textErr, err)
}

func (*mailSession) Reset() {}

func (*mailSession) Logout() error { return nil }

// receiver is the portal to which the webhook of ward A posts. It keeps the latest entry of each case, as the guide
// in adapters/httpapi says.
type receiver struct {
	*httptest.Server
	w *world

	mu   sync.Mutex
	mode mode
	// transitions counts how often the receiver has changed its URL path. The earlier paths are down.
	transitions int
	secrets     []string
	posts       []post
	latest      map[string]view.Event // by case id
	epochs      map[string]string     // the latest that it knows, by district
}

// post is a request that the receiver got. Its index is that of the step in which it arrived.
type post struct {
	index  int
	at     time.Time
	status int
	body   string
}

func startReceiver(w *world) *receiver {
	r := &receiver{w: w, mode: up, latest: map[string]view.Event{}, epochs: map[string]string{}}
	r.Server = httptest.NewServer(r)
	return r
}

// update calls f while it holds the receiver's lock.
func (r *receiver) update(f func()) {
	r.mu.Lock()
	defer r.mu.Unlock()
	f()
}

func (r *receiver) address() string { return fmt.Sprint(r.URL, "/hook/", r.transitions) }

// postsIn returns the posts of a step.
func (r *receiver) postsIn(index int) (posts []post) {
	r.update(func() { posts = filter(r.posts, func(p post) bool { return p.index == index }) })
	return posts
}

func (r *receiver) ServeHTTP(rw http.ResponseWriter, req *http.Request) {
	body, _ := io.ReadAll(req.Body) // a part of a body fails the signature
	r.mu.Lock()
	defer r.mu.Unlock()
	p := post{index: r.w.index, status: http.StatusNoContent, body: string(body)}
	if in := r.w.installation; in != nil {
		p.at, _ = in.engine.Now(req.Context())
	}
	switch {
	case r.mode == down || r.URL+req.URL.Path != r.address():
		p.status = http.StatusServiceUnavailable
	case r.mode == busy:
		p.status = http.StatusTooManyRequests
		rw.Header().Set("Retry-After", fmt.Sprint(pause.Seconds()))
	case !r.isSigned(req.Header, body):
		p.status = http.StatusUnauthorized
	case r.mode == rejecting || r.take(body) != nil:
		p.status = http.StatusUnprocessableEntity
	}
	r.posts = append(r.posts, p)
	rw.WriteHeader(p.status)
}

// isSigned checks the signature of Standard Webhooks against the secrets that the receiver was given.
func (r *receiver) isSigned(h http.Header, body []byte) bool {
	return slices.ContainsFunc(r.secrets, func(secret string) bool {
		// a malformed secret matches no signature
		key, _ := base64.StdEncoding.DecodeString(strings.TrimPrefix(secret, "whsec_"))
		mac := hmac.New(sha256.New, key)
		fmt.Fprintf(mac, "%s.%s.%s", h.Get("Webhook-Id"), h.Get("Webhook-Timestamp"), body)
		return slices.Contains(strings.Fields(h.Get("Webhook-Signature")), "v1,"+base64.StdEncoding.EncodeToString(mac.Sum(nil)))
	})
}

// take processes an event.
func (r *receiver) take(body []byte) error {
	var event struct {
		Type string
		Data struct {
			view.Event
			PreviousEpoch string `json:"previous_epoch"`
		}
	}
	if err := json.Unmarshal(body, &event); err != nil {
		return err
	}
	e, last := event.Data.Event, r.latest[event.Data.Case]
	switch {
	case event.Type == "district.epoch":
		r.beginEpoch(e, event.Data.PreviousEpoch == r.epochs[e.District])
	case e.Epoch != last.Epoch || e.Entry.Seq > last.Entry.Seq:
		r.latest[e.Case] = e
	}
	return nil
}

// beginEpoch handles the event that announces a new epoch, as after a restore. It fetches again each case whose latest
// event was lost. If the receiver has missed an earlier epoch (isNext is false), it fetches all its cases of that
// district.
func (r *receiver) beginEpoch(epoch view.Event, isNext bool) {
	r.epochs[epoch.District] = epoch.Epoch
	for id, e := range r.latest {
		if e.District != epoch.District || isNext && e.Position <= epoch.Position {
			continue
		}
		delete(r.latest, id)
		// a fetched case has no log position, so treat it as lost in every later epoch
		if c, err := r.w.engine.Operator().Case(r.w.ctx, id); err == nil {
			r.latest[id] = view.Event{District: e.District, Case: id, Epoch: epoch.Epoch, Position: math.MaxInt64, Entry: c.History[len(c.History)-1]}
		}
	}
}
