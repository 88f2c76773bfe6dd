package postgres

import (
	"errors"
	"os"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/motcua/motcua/adapters/postgres/pgtest"
	"github.com/motcua/motcua/engine/enginetest/testenv"
	"github.com/motcua/motcua/engine/store"
)

// callerLog holds one caller's acknowledged changes, and the one whose outcome is unknown.
type callerLog struct {
	won     []store.Change
	unknown *store.Change
}

// work commits changes to its own cases until the store fails. It counts the acknowledged changes in wins.
func work(t *testing.T, s *Store, district string, wins *atomic.Int64) (w callerLog) {
	var c store.Change
	for i := 0; ; i++ {
		if i%5 == 0 {
			c = transition(district, uuid.Must(uuid.NewV7()), 0)
		} else {
			c = transition(district, c.Row.Case, c.Row.Seq)
		}
		out, err := s.Commit(ctx, []store.Change{c})
		if err != nil {
			if !errors.Is(err, store.ErrUnavailable) {
				t.Errorf("commit: %v", err)
			}
			w.unknown = &c
			return w
		}
		if out[0].Kind != store.Won {
			t.Errorf("commit: %v (%v)", out[0].Kind, out[0].Err)
			return w
		}
		w.won = append(w.won, c)
		wins.Add(1)
	}
}

// TestAcknowledgedCommitsSurviveDatabaseServerCrashUnderLoad crashes the server under load several times. Acknowledged
// changes survive, resending resolves unknown outcomes, the log has no gap, and the open store
// keeps working.
func TestAcknowledgedCommitsSurviveDatabaseServerCrashUnderLoad(t *testing.T) {
	pgtest.Start(t) // skips where there is no PostgreSQL
	if os.Getenv(pgtest.EnvDSN) != "" {
		t.Skip("the server is not this test's to crash")
	}
	cluster := pgtest.OwnCluster(t)
	own := connectTo(t, cluster.Address("postgres"), false)
	districts := []string{"d1", "d2"}
	enrol(t, own, districts...)
	entries := map[string]int{}
	for round := range 3 {
		const callers = 6
		results := make([]callerLog, callers)
		var wins atomic.Int64
		var wg sync.WaitGroup
		for w := range callers {
			wg.Go(func() {

				results[w] = work(t, own, districts[w%2], &wins)
			})
		}
		testenv.WaitUntil(t, "the first commit", func() bool { return wins.Load() > 0 })
		time.Sleep(time.Duration(400+100*round) * time.Millisecond)
		if err := cluster.Crash(); err != nil {
			t.Fatal(err)
		}
		testenv.WaitFor(t, "the callers to notice the crash", wg.Wait)
		if err := cluster.Start(); err != nil {
			t.Fatal(err)
		}
		acknowledged, arrived := 0, 0
		for w, r := range results {
			district := districts[w%2]
			for i := range r.won {
				c := &r.won[i]
				e, err := own.Command(ctx, district, c.Entries[0].Command)
				if err != nil || e.Case != c.Row.Case || e.Seq != c.Row.Seq {
					t.Fatalf("round %d: an acknowledged entry is not there: %v", round, err)
				}
			}
			acknowledged += len(r.won)
			entries[district] += len(r.won)
			if r.unknown == nil {
				continue
			}
			out, err := own.Commit(ctx, []store.Change{*r.unknown})
			if err != nil || out[0].Kind != store.Won && out[0].Kind != store.Replayed {
				t.Fatalf("round %d: sent again: %v, %v", round, out, err)
			}
			if out[0].Kind == store.Replayed {
				arrived++
			}
			entries[district]++
		}
		if acknowledged == 0 {
			t.Errorf("round %d: nothing was acknowledged before the crash", round)
		}
		t.Logf("round %d: %d acknowledged, %d of the unknown had arrived", round, acknowledged, arrived)
		for _, d := range districts {
			position := 0
			seqs := map[uuid.UUID]int64{}
			for e, err := range own.Log(ctx, d, 0) {
				if err != nil {
					t.Fatal(err)
				}
				position++
				seqs[e.Case]++
				if e.Position != int64(position) || e.Seq != seqs[e.Case] {
					t.Fatalf("round %d: log of %s: entry %d at position %d, want %d at %d", round, d, e.Seq, e.Position, seqs[e.Case], position)
				}
			}
			if position != entries[d] {
				t.Fatalf("round %d: log of %s has %d entries, want %d", round, d, position, entries[d])
			}
			for id, seq := range seqs {
				if row, err := store.Case(ctx, own, d, id); err != nil || row.Seq != seq {
					t.Fatalf("round %d: case %s at %d, its journal ends at %d (%v)", round, id, row.Seq, seq, err)
				}
			}
		}
	}
}
