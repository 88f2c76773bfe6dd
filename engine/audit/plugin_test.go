package audit_test

import (
	"context"
	"errors"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/uuid"

	"github.com/motcua/motcua/adapters/memory"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/audit"
	"github.com/motcua/motcua/engine/backup"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/internal/storage/kv"
	. "github.com/motcua/motcua/engine/internal/test/testcity"
	"github.com/motcua/motcua/engine/store"
)

// link is one node's connection to a shared store. It runs a function when an audit reads cases, and can be cut.
type link struct {
	store.Store
	onRead func(context.Context) error
	isCut  atomic.Bool
}

func (l *link) Dependents(ctx context.Context, district string, ids []uuid.UUID) ([]store.Dependents, error) {
	if err := l.onRead(ctx); err != nil {
		return nil, err
	}
	return l.Store.Dependents(ctx, district, ids)
}

func (l *link) SetCursor(ctx context.Context, district, reader string, from, to int64) error {
	if l.isCut.Load() {
		return store.ErrUnavailable
	}
	return l.Store.SetCursor(ctx, district, reader, from, to)
}

func auditingNode(t *testing.T, s store.Store) *City {
	return OpenCity(t, engine.Config{Store: s, Plugins: []engine.Plugin{audit.New()}})
}

// requestedAudit returns a node whose district has two entries and a queued audit.
func requestedAudit(t *testing.T) *City {
	c := auditingNode(t, NewCity(t, memory.New(memory.Config{Virtual: true}), nil).Store)
	c.Open("")
	c.Open("")
	Must(t, ErrOf(audit.For(c.Client).Request(t.Context())))
	wantJob(t, c.Client, audit.AuditQueued, 0, 0)
	return c
}

func wantJob(t *testing.T, c *engine.Client, state audit.AuditState, done, total int64) {
	t.Helper()
	job, err := audit.For(c).Latest(t.Context())
	Must(t, err)
	wantOK := state == audit.AuditDone && total > 0 // an audit without cases never passes
	if job.State != state || job.Done != done || job.Total != total || Deref(job.Audit).OK != wantOK {
		t.Fatalf("got %+v (%v), want %s with %d of %d", job, Deref(job.Audit).Verdict, state, done, total)
	}
}

func wantNoJob(t *testing.T, c *engine.Client) {
	t.Helper()
	job, err := audit.For(c).Latest(t.Context())
	if !errors.Is(err, errs.ErrNotFound) {
		t.Fatalf("got %+v, %v, want no audit", job, err)
	}
}

func TestASecondNodeTakesOverAnAuditOnlyIfTheFirstDies(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		second := requestedAudit(t)
		l := &link{Store: second.Store, onRead: func(ctx context.Context) error {
			<-ctx.Done()
			return ctx.Err()
		}}
		first := auditingNode(t, l)
		ended := make(chan error, 1)
		go func() { ended <- first.RunOnce(t.Context()) }()
		time.Sleep(2 * time.Minute)
		Must(t, ErrOf(audit.For(second.Client).Request(t.Context())))
		Must(t, second.RunOnce(t.Context()))
		wantJob(t, second.Client, audit.AuditRunning, 0, 2)

		l.isCut.Store(true) // the lease is neither renewed nor released
		if <-ended == nil {
			t.Error("the first node has not noticed the loss of its lease")
		}
		Must(t, second.RunOnce(t.Context()))
		wantJob(t, second.Client, audit.AuditDone, 2, 2)
	})
}

func TestAnOutageDelaysAnAuditAndAPanicFailsIt(t *testing.T) {
	l := &link{Store: requestedAudit(t).Store, onRead: func(context.Context) error { return store.ErrUnavailable }}
	c := auditingNode(t, l)
	if err := c.RunOnce(t.Context()); !errors.Is(err, errs.ErrUnavailable) {
		t.Fatal(err)
	}
	wantJob(t, c.Client, audit.AuditRunning, 0, 2)
	l.onRead = func(context.Context) error { panic("broken") }
	Must(t, c.RunOnce(t.Context()))
	wantJob(t, c.Client, audit.AuditFailed, 0, 2)
}

func TestDeclaringDatabaseRestoreDiscardsStoredAuditResult(t *testing.T) {
	c := requestedAudit(t)
	Must(t, c.RunOnce(t.Context()))
	wantJob(t, c.Client, audit.AuditDone, 2, 2)
	Must(t, ErrOf(backup.BeginEpoch(t.Context(), c.Engine, "ward")))
	wantNoJob(t, c.Client)
}

func TestAStoredAuditHoldsNoPersonalValue(t *testing.T) {
	c := requestedAudit(t)
	const contact = "applicant@example.org"
	c.OpenWithContact(contact)
	Must(t, c.RunOnce(t.Context()))
	items, err := kv.AuditResult.Items(t.Context(), c.Store, "")
	Must(t, err)
	if len(items) != 1 || strings.Contains(string(items[0].Value), contact) {
		t.Errorf("stored audit results = %s, want one, without the contact", ItemsText(items))
	}
}

func TestOnlyAuditorsGetAStoredAuditOfConfidentialCases(t *testing.T) {
	c := auditingNode(t, CityRunning(t, ConfidentialPermit).Store)
	c.Open("")
	head := c.AsOfficer("ward", "an")
	Must(t, ErrOf(audit.For(c.Client).Request(t.Context())))
	wantNoJob(t, head)
	Must(t, ErrOf(audit.For(head).Request(t.Context())))
	Must(t, c.RunOnce(t.Context()))
	wantJob(t, c.Client, audit.AuditDone, 1, 1)
	wantJob(t, head, audit.AuditDone, 0, 0)
}

// misnumbered is a store in which the row of one case has a wrong number when it is read by its key.
type misnumbered struct {
	store.Store
	id string
}

func (m misnumbered) Rows(ctx context.Context, keys []store.Key) ([]store.Row, error) {
	rows, err := m.Store.Rows(ctx, keys)
	for i := range rows {
		if rows[i].Case.String() == m.id {
			rows[i].Number.Count++
		}
	}
	return rows, err
}

func TestOnlyAuditorsLearnOfADiscrepancyInTheChildOfAConfidentialCase(t *testing.T) {
	city := CityRunning(t, ProcedureTexts["permit"]+"confidential: true\n")
	_, child := city.Consult(Monday.Add(time.Hour))
	c := auditingNode(t, misnumbered{city.Store, child})

	for officer, want := range map[string]string{"em": child, "an": ""} {
		auditor := audit.For(c.AsOfficer("ward", officer))
		Must(t, ErrOf(auditor.Request(t.Context())))
		Must(t, c.RunOnce(t.Context()))
		job, err := auditor.Latest(t.Context())
		Must(t, err)

		found := job.Audit.FirstDiscrepancy
		if found == nil || found.Case != want || strings.Contains(found.English, "260302") != (want != "") {
			t.Errorf("%s is told of %+v", officer, found)
		}
	}
}

func TestOnlyAuditorsAreToldWhichUnreadableCaseIsDamaged(t *testing.T) {
	city := CityRunning(t, ProcedureTexts["permit"]+"confidential: true\n")
	city.Consult(Monday.Add(time.Hour))
	unreadable := func(context.Context) error { return &store.CorruptError{District: "ward"} }
	c := auditingNode(t, &link{Store: city.Store, onRead: unreadable})

	for officer, isTold := range map[string]bool{"em": true, "an": false} {
		auditor := audit.For(c.AsOfficer("ward", officer))
		Must(t, ErrOf(auditor.Request(t.Context())))
		Must(t, c.RunOnce(t.Context()))
		job, err := auditor.Latest(t.Context())
		Must(t, err)

		found := job.Audit.FirstDiscrepancy
		if found == nil || (found.Case != "") != isTold {
			t.Errorf("%s is told of %+v", officer, found)
		}
	}
}
