package postgres

import (
	"database/sql/driver"
	"errors"
	"testing"
	"time"

	"github.com/google/uuid"
	"github.com/jmoiron/sqlx"

	"github.com/motcua/motcua/adapters/postgres/pgtest"
	"github.com/motcua/motcua/engine/enginetest/testenv"
	"github.com/motcua/motcua/engine/store"
)

// startProxy puts a proxy in front of a database until the test ends.
func startProxy(t *testing.T, address string) *pgtest.Proxy {
	t.Helper()
	p, err := pgtest.NewProxy(address)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = p.Close() })
	return p
}

// TestStatementExecutesOnceWhenConnectionIsCut cuts connections after the statement was sent. The caller must get
// an unknown outcome, never the success of a second execution, and resending must reveal what
// happened.
func TestStatementExecutesOnceWhenConnectionIsCut(t *testing.T) {
	direct := fresh(t, false)
	enrol(t, direct, "d1")
	p := startProxy(t, address(direct))
	s, err := Open(ctx, Config{URL: p.URL(), Conns: 2})
	if err != nil {
		t.Fatal(err)
	}
	defer s.Close()
	for i := range 24 {
		c := transition("d1", uuid.Must(uuid.NewV7()), 0)
		how := []pgtest.Cut{pgtest.CutEOF, pgtest.CutReset, pgtest.CutBeforeSend}[i%3]
		p.CutOn("motcua.commit(", how, []time.Duration{0, 2 * time.Millisecond, 20 * time.Millisecond}[i/3%3])
		_, err := s.Commit(ctx, []store.Change{c})
		if !errors.Is(err, store.ErrUnavailable) {
			t.Fatalf("cut %d: error %v, want unavailable", i, err)
		}
		out, err := s.Commit(ctx, []store.Change{c})
		if err != nil {
			t.Fatalf("cut %d: sent again: %v", i, err)
		}
		if k := out[0].Kind; k != store.Won && k != store.Replayed || how == pgtest.CutBeforeSend && k != store.Won {
			t.Fatalf("cut %d: sent again: %v", i, k)
		}
		if out[0].Kind == store.Replayed && out[0].First.Case != c.Row.Case {
			t.Fatalf("cut %d: another case's answer", i)
		}
		count(t, direct, c.Row.Case, 1)
	}
	if n := p.Cuts(); n != 24 {
		t.Fatalf("%d connections cut", n)
	}
	position := int64(0)
	for e, err := range direct.Log(ctx, "d1", 0) {
		if position++; err != nil || e.Position != position {
			t.Fatalf("position %d after %d (%v)", e.Position, position-1, err)
		}
	}
	if position != 24 {
		t.Fatalf("%d entries, want 24", position)
	}
}

// TestBareDriverExecutesStatementTwiceWhenConnectionIsCut shows why the connector exists. If it fails, lib/pq has changed:
// review the new behaviour before upgrading.
func TestBareDriverExecutesStatementTwiceWhenConnectionIsCut(t *testing.T) {
	direct := fresh(t, false)
	enrol(t, direct, "d1")
	p := startProxy(t, address(direct))
	db, err := sqlx.Open("postgres", p.URL()+"&binary_parameters=yes")
	if err != nil {
		t.Fatal(err)
	}
	defer db.Close()
	s := &Store{db: db, connector: new(connector), wall: time.Now}

	// On a busy machine the second execution may overtake the first, and then wins.
	testenv.WaitUntil(t, "the replay of a first execution that nobody was told of", func() bool {
		p.CutOn("motcua.commit(", pgtest.CutEOF, 50*time.Millisecond)
		out, err := s.Commit(ctx, []store.Change{transition("d1", uuid.Must(uuid.NewV7()), 0)})
		must(t, err)
		return out[0].Kind == store.Replayed
	})
}

// TestRetryAfterConnectionCutDuringCommitAppliesChangeExactlyOnce cuts the connection during COMMIT. The store uses an explicit
// transaction when it retries a batch one change at a time.
func TestRetryAfterConnectionCutDuringCommitAppliesChangeExactlyOnce(t *testing.T) {
	direct := fresh(t, false)
	enrol(t, direct, "d1")
	p := startProxy(t, address(direct))
	s, err := Open(ctx, Config{URL: p.URL(), Conns: 2})
	if err != nil {
		t.Fatal(err)
	}
	defer s.Close()
	for i, how := range []pgtest.Cut{pgtest.CutEOF, pgtest.CutReset, pgtest.CutBeforeSend, pgtest.CutReset, pgtest.CutEOF} {
		poison := transition("d1", uuid.Must(uuid.NewV7()), 0)
		poison.Private = []store.PrivateValue{{Seq: 1, Name: noise(9000)}}
		good := transition("d1", uuid.Must(uuid.NewV7()), 0)
		p.CutOn("COMMIT", how, 30*time.Millisecond)
		if _, err := s.Commit(ctx, []store.Change{good, poison}); !errors.Is(err, store.ErrUnavailable) {
			t.Fatalf("cut %d: error %v, want unavailable", i, err)
		}
		out, err := s.Commit(ctx, []store.Change{good, poison})
		if err != nil {
			t.Fatal(err)
		}
		want := store.Replayed // the COMMIT arrived
		if how == pgtest.CutBeforeSend {
			want = store.Won // it did not, and all was rolled back
		}
		if out[0].Kind != want || out[1].Kind != store.Failed {
			t.Errorf("cut %d: sent again: %v and %v, want %v and failed", i, out[0].Kind, out[1].Kind, want)
		}
		count(t, direct, good.Row.Case, 1)
		count(t, direct, poison.Row.Case, 0)
	}
}

func TestCallsTimeOutOnUnresponsiveNetwork(t *testing.T) {
	direct := fresh(t, false)
	enrol(t, direct, "d1")
	p := startProxy(t, address(direct))
	conn, err := newConnector(p.URL(), 300*time.Millisecond, "")
	if err != nil {
		t.Fatal(err)
	}
	var c driver.Conn
	// The short timeout also applies to connecting, so retry in case the server is busy.
	testenv.WaitUntil(t, "a connection", func() bool {
		c, err = conn.Connect(ctx)
		return err == nil
	})
	defer c.Close()
	p.CutOn("clock_timestamp", pgtest.CutBlackHole, 0)
	began := time.Now()
	_, err = readFacts(ctx, c.(driver.QueryerContext), sqlFacts)
	if took := time.Since(began); err == nil || took < 200*time.Millisecond || took >= readTimeout {
		t.Fatalf("back after %v with error %v", took, err)
	}
}

// count fails unless a case has n entries.
func count(t *testing.T, s *Store, c uuid.UUID, n int) {
	t.Helper()
	got := 0
	for _, err := range s.Journal(ctx, "d1", c, 0) {
		if err != nil {
			t.Fatal(err)
		}
		got++
	}
	if got != n {
		t.Fatalf("case %s has %d entries, want %d", c, got, n)
	}
}
