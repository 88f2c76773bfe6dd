package summary_test

import (
	"context"
	"errors"
	"math/rand/v2"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/google/uuid"

	"github.com/motcua/motcua/engine/audit"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/internal/apicall"
	"github.com/motcua/motcua/engine/internal/runtime/txn"
	"github.com/motcua/motcua/engine/internal/storage/record"
	. "github.com/motcua/motcua/engine/internal/test/testcity"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/store/storetest"
	"github.com/motcua/motcua/engine/view/auditview"
)

// journalCounter counts the journals that are loaded.
type journalCounter struct {
	store.Store
	loaded atomic.Int64
}

func (s *journalCounter) Load(ctx context.Context, keys []store.Key) ([]store.Loaded, error) {
	s.loaded.Add(int64(len(keys)))
	return s.Store.Load(ctx, keys)
}

func TestServerReadsOnlyThoseJournalsForSummariesThatItHasNotJustWritten(t *testing.T) {
	s := &journalCounter{Store: inMemory()}
	c := NewCity(t, s, nil)
	moved, ended, overtaken, long := c.Open("").Case, c.Open("").Case, c.Open("").Case, c.Open("").Case
	runAt(c, Monday)

	wantLoaded := func(after string, want int64) {
		t.Helper()
		s.loaded.Store(0)
		Must(t, c.RunOnce(t.Context()))
		if got := s.loaded.Load(); got != want {
			t.Errorf("after %s, %d journals were read, want %d", after, got, want)
		}
		c.CheckAudit()
	}

	c.MustDo(moved, "pass", "an", Monday)
	c.MustDo(ended, "withdraw", "applicant", Monday)
	wantLoaded("its own commands", 0)

	c.MustDo(overtaken, "claim", "an", Monday)
	AnotherNode(t, s, nil).MustDo(overtaken, "pass", "an", Monday)
	wantLoaded("another server's command", 1)
	if got := storedSummary(c, overtaken); got.Seq != 3 || got.State != "sign" {
		t.Errorf("the summary lacks the other server's transition: %+v", got)
	}

	for range txn.MinLongJournal / 2 {
		c.MustDo(long, "claim", "an", Monday)
		c.MustDo(long, "release", "an", Monday)
	}
	wantLoaded("a case has become too long to keep", 1)

	c = AnotherNode(t, s, nil)
	c.MustDo(moved, "sign", "chi", Monday)
	wantLoaded("a command that had to read its case", 0)
}

// Nothing reads an ended case again by itself, so the cache would hide damage to it for ever.
func TestEndedCaseLeavesTheCacheWithItsSummary(t *testing.T) {
	s := &journalCounter{Store: inMemory()}
	c := NewCity(t, s, nil)
	open, ended := c.Open("").Case, c.Open("").Case
	c.MustDo(ended, "withdraw", "applicant", Monday)
	Must(t, c.RunOnce(t.Context()))

	for id, want := range map[string]int64{open: 0, ended: 1} {
		s.loaded.Store(0)
		keys := []store.Key{record.CaseKey("ward", id)}
		Must(t, ErrOf(apicall.Unwrap(c.Engine).Node.Cases.LoadWritten(t.Context(), keys)))
		if got := s.loaded.Load(); got != want {
			t.Errorf("%d journals were read, want %d", got, want)
		}
	}
}

// replaceable is a store that can be exchanged for another without the engine's noticing.
type replaceable struct{ store.Store }

func TestJournalInMemoryIsNotUsedIfARestoredCaseHasOtherEntries(t *testing.T) {
	s := &replaceable{inMemory()}
	c := NewCity(t, s, nil)
	commandID := uuid.NewString()
	id := c.Open(commandID).Case
	c.MustDo(id, "pass", "an", Monday)

	// In the restored database, the case has as many entries, but the second is another one.
	restored := NewCity(t, inMemory(), nil)
	restored.Open(commandID)
	restored.MustDo(id, "claim", "an", Monday.Add(time.Minute))
	s.Store = restored.Store

	keys := []store.Key{record.CaseKey("ward", id)}
	got, err := apicall.Unwrap(c.Engine).Node.Cases.LoadWritten(t.Context(), keys)
	Must(t, err)
	want, err := restored.Store.Load(t.Context(), keys)
	Must(t, err)
	if diff := cmp.Diff(want, got); diff != "" || want[0].Seq != 2 {
		t.Errorf("the case has %d entries; the journal differs from the stored one:\n%s", want[0].Seq, diff)
	}
}

// damagedCase is a store in which the journal of one case cannot be read.
type damagedCase struct {
	store.Store
	id uuid.UUID
}

func (s *damagedCase) Load(ctx context.Context, keys []store.Key) ([]store.Loaded, error) {
	all, err := s.Store.Load(ctx, keys)
	for i := range all {
		if keys[i].Case == s.id {
			all[i].Journal, all[i].Damage = nil, &store.CorruptError{District: keys[i].District, Case: s.id, Seq: 1}
		}
	}
	return all, err
}

func TestSummaryFromMemoryDoesNotHideDamageThatAnotherServerFound(t *testing.T) {
	s := &damagedCase{Store: inMemory()}
	c := NewCity(t, s, nil)
	id := c.Open("").Case
	s.id = uuid.MustParse(id)
	if err := AnotherNode(t, s, nil).RunOnce(t.Context()); !errors.Is(err, errs.ErrCorrupt) {
		t.Fatalf("the other server: %v", err)
	}

	c.MustDo(id, "pass", "an", Monday)
	err := c.RunOnce(t.Context())
	if got := storedSummary(c, id); !errors.Is(err, errs.ErrCorrupt) || got.Edition != record.ProvisionalEdition {
		t.Errorf("the summary has the edition %d; error %v", got.Edition, err)
	}
}

// workOnTwoServers lets two servers send random commands and write summaries. Each attempt at the summaries is cut
// short at a random call of the store, and some servers are then killed and replaced. The other server finishes the
// work. The result is the first discrepancy that an audit finds after such a round, or nil.
//
// Each server reaches the store through connect.
func workOnTwoServers(t *testing.T, seed uint64, connect func(store.Store) store.Store) *auditview.Discrepancy {
	shared := NewCity(t, inMemory(), nil).Store
	Must(t, shared.Advance(t.Context(), Monday))
	var faults [2]*storetest.Faulty
	var servers [2]*City
	start := func(i int) {
		faults[i] = storetest.NewFaulty(connect(shared))
		servers[i] = AnotherNode(t, faults[i], nil)
	}
	start(0)
	start(1)

	random := rand.New(rand.NewPCG(seed, 0))
	for range 8 {
		first := random.IntN(2)
		servers[first].WorkAtRandom(random.Uint64(), 8)
		servers[1-first].WorkAtRandom(random.Uint64(), 8)

		hit := random.IntN(2)
		op := []string{"Rows", "Load", "Summarise"}[random.IntN(3)]
		faults[hit].Inject(storetest.Fault{Op: op, Call: 1 + random.IntN(2), After: random.IntN(2) == 0, Persistent: true})
		if err := servers[hit].RunOnce(t.Context()); err != nil && !errors.Is(err, errs.ErrUnavailable) {
			t.Fatal(err)
		}
		faults[hit].Inject(storetest.Fault{})
		if isKilled := random.IntN(2) == 0; isKilled {
			start(hit)
		}
		Must(t, servers[1-hit].RunOnce(t.Context()))

		// An audit rebuilds every summary from the stored journal, and excuses one only if the cursor is behind.
		heads, err := shared.Districts(t.Context(), "ward")
		Must(t, err)
		if head := heads[0]; head.Summarised != head.Log {
			t.Fatalf("%d of %d entries are summarised", head.Summarised, head.Log)
		}
		verdict, err := audit.Replay(t.Context(), shared, audit.Options{})
		Must(t, err)
		if verdict.FirstDiscrepancy != nil {
			return verdict.FirstDiscrepancy
		}
	}
	return nil
}

func TestStoredSummariesEqualRebuiltOnesWithTwoServersThatFailAndAreKilled(t *testing.T) {
	for seed := range uint64(4) {
		if wrong := workOnTwoServers(t, seed, func(s store.Store) store.Store { return s }); wrong != nil {
			t.Errorf("seed %d: %+v", seed, *wrong)
		}
	}
}

// ownRows is a planted bug. It reports each case's row as it was last committed through this value, so that a server
// always trusts the journal in its memory.
type ownRows struct {
	store.Store
	rows sync.Map
}

func (s *ownRows) Commit(ctx context.Context, changes []store.Change) ([]store.Outcome, error) {
	outcomes, err := s.Store.Commit(ctx, changes)
	for i, outcome := range outcomes {
		if outcome.Kind == store.Won {
			s.rows.Store(record.KeyOf(&changes[i].Row), changes[i].Row)
		}
	}
	return outcomes, err
}

func (s *ownRows) Rows(ctx context.Context, keys []store.Key) ([]store.Row, error) {
	rows, err := s.Store.Rows(ctx, keys)
	for i := range rows {
		if own, ok := s.rows.Load(keys[i]); ok {
			rows[i].Seq, rows[i].At = own.(store.Row).Seq, own.(store.Row).At
		}
	}
	return rows, err
}

func TestComparisonWithRebuiltSummariesCatchesAServerThatTrustsItsMemory(t *testing.T) {
	wrong := workOnTwoServers(t, 0, func(s store.Store) store.Store { return &ownRows{Store: s} })
	if wrong == nil || wrong.Check != auditview.CheckSummary {
		t.Errorf("the audit found %+v, want a wrong summary", wrong)
	}
}
