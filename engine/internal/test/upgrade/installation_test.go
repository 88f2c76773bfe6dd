package upgrade

import (
	"context"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/audit"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/notification"
	"github.com/motcua/motcua/engine/notification/webhook"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view"
	"github.com/motcua/motcua/engine/view/outbound"
	"github.com/motcua/motcua/procedures"
)

// installation is this version's engine on a fixture, configured as the program configures it.
type installation struct {
	fixture
	store    store.Store
	eng      *engine.Engine
	receiver *receiver
}

// start opens an engine on the migrated store of a fixture. It does no background work yet.
func start(t *testing.T, f fixture, s store.Store) *installation {
	in := &installation{fixture: f, store: s, receiver: &receiver{webhookSecret: f.want.WebhookSecret}}
	in.openEngine(t)
	must(t, admin.CheckAttachments(t.Context(), in.eng))
	must(t, in.eng.On(t.Context(), "archive", in.receiver.handle))
	return in
}

func (in *installation) openEngine(t *testing.T) {
	plugins := []engine.Plugin{
		webhook.New(webhook.Config{Sender: in.receiver}),
		notification.New(notification.Config{Mail: in.receiver}),
		audit.New(),
	}
	eng, err := engine.Open(t.Context(), engine.Config{
		Store: in.store, Attachments: in.files(), Procedures: procedures.Load, Calendars: procedures.Calendar,
		Language: i18n.EN, Plugins: plugins,
		Builtins: engine.AllBuiltins(),
	})
	must(t, err)
	in.eng = eng
}

func (in *installation) operator() *engine.Client { return in.eng.Operator().InDistrict("ward") }

func (in *installation) as(officer string) *engine.Client {
	return in.eng.As(view.Identity{District: "ward", Officer: officer})
}

// districtOf returns the district of a case by its name in expected.json, which is DISTRICT/CASE outside the ward.
func districtOf(name string) string {
	district, _, found := strings.Cut(name, "/")
	if !found {
		return "ward"
	}
	return district
}

// in returns the client of an officer in the district of the case with that name.
func (in *installation) in(name, officer string) *engine.Client {
	return in.eng.As(view.Identity{District: districtOf(name), Officer: officer})
}

// read returns a case by its name in expected.json.
func (in *installation) read(t *testing.T, name string) view.CaseDetail {
	t.Helper()
	c, err := in.eng.Operator().InDistrict(districtOf(name)).Case(t.Context(), in.want.Cases[name])
	must(t, err)
	return c
}

// state describes a case in one line, in the form that the generator records.
func (in *installation) state(t *testing.T, name string) string {
	t.Helper()
	c := in.read(t, name)
	s := fmt.Sprintf("%s@%d in %s after %d entries", c.Procedure, c.Version, c.State, c.Seq)
	if c.Assignee != nil {
		s += ", held by " + c.Assignee.Unit
	}
	if c.EarliestDue != nil {
		s += ", due " + c.EarliestDue.UTC().Format(time.RFC3339)
	}
	for _, child := range c.Children {
		part, err := in.eng.Operator().InDistrict(child.District).Case(t.Context(), child.ID)
		if errors.Is(err, errs.ErrNotFound) {
			s += fmt.Sprintf(", part %s not open yet", child.Name)
			continue
		}
		must(t, err)
		s += fmt.Sprintf(", part %s in %s", child.Name, part.State)
	}
	return s
}

// deliveries lists what left an engine. Events went to the subscription "archive" and Posts to the
// webhook; both are written as NUMBER/SEQ.
type deliveries struct{ Events, Posts []string }

// receiver stands for the systems outside the engine, and records what they get.
type receiver struct {
	webhookSecret string
	// refused is the number of the case whose posts fail. While it is set, the webhooks of the town and the harbour, and
	// all notifications of a returned case, fail too.
	refused string

	mu      sync.Mutex
	got     deliveries
	digests []string // the officers who got a morning digest
	// accountMail has the subjects of the messages about the account of the harbour's officer tu.
	accountMail []string
	// goneSecrets is the number of secrets that signed the latest post to goneURL.
	goneSecrets int
}

func (r *receiver) record(list *[]string, item string) error {
	r.mu.Lock()
	defer r.mu.Unlock()
	*list = append(*list, item)
	return nil
}

func entryName(number string, seq int64) string { return fmt.Sprint(number, "/", seq) }

func (r *receiver) handle(_ context.Context, e view.Event) error {
	if e.NewEpoch != nil {
		return nil
	}
	return r.record(&r.got.Events, entryName(e.Number, e.Entry.Seq))
}

func (r *receiver) Check(string) error { return nil }

// The destinations at which deliveries fail: the webhooks of the town and the harbour, and an applicant's address.
const (
	rejectingURL   = "https://rejecting.example"
	unreachableURL = "https://unreachable.example"
	goneURL        = "https://gone.example"
	deadAddress    = "nobody@mail.example"
)

// Send records the posts to the ward's webhook, which must have its original address and secret.
func (r *receiver) Send(_ context.Context, url string, secrets []string, _ string, body []byte) error {
	isTowns := url == rejectingURL || url == unreachableURL
	switch {
	case isTowns && r.refused == "":
		return nil
	case url == goneURL && r.refused == "":
		r.mu.Lock()
		defer r.mu.Unlock()
		r.goneSecrets = len(secrets)
		return nil
	case url == goneURL:
		return &errs.UnreachableError{Err: errors.New("410 Gone"), IsGone: true}
	case url == rejectingURL:
		return &errs.RejectedError{Err: errors.New("422 Unprocessable Content")}
	case url == unreachableURL:
		return &errs.UnreachableError{Err: errors.New("connection refused")}
	}
	if url != webhookURL || fmt.Sprintf("%x", sha256.Sum256([]byte(secrets[0]))) != r.webhookSecret {
		return errors.New("wrong address or secret")
	}
	var post struct{ Data view.Event }
	if err := json.Unmarshal(body, &post); err != nil {
		return err
	}
	if post.Data.Number == r.refused {
		return errors.New("503 Service Unavailable")
	}
	return r.record(&r.got.Posts, entryName(post.Data.Number, post.Data.Entry.Seq))
}

func (r *receiver) SendNotification(_ context.Context, n outbound.Notification) error {
	if n.To.Email == deadAddress {
		return &errs.RejectedError{Err: errors.New("550 no such user"), IsAddress: true}
	}
	if r.refused != "" && slices.Contains(n.Topics, view.TopicReturned) {
		return errors.New("451 try again later")
	}
	if n.To.Officer == "tu" && slices.Contains(n.Topics, view.TopicLogin) {
		return r.record(&r.accountMail, n.Subject)
	}
	if !slices.Contains(n.Topics, view.TopicDigest) {
		return nil
	}
	return r.record(&r.digests, n.To.Officer)
}
