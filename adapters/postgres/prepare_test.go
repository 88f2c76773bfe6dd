package postgres

import (
	"errors"
	"os"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/motcua/motcua/adapters/postgres/pgtest"
	"github.com/motcua/motcua/engine/store"
)

// preparedAfter opens a store with one connection, and reads an item the given number of times. It returns the store
// and a function that counts the prepared statements of its session.
func preparedAfter(t *testing.T, address string, reads int) (*Store, func() int) {
	t.Helper()
	s, err := Open(ctx, Config{URL: address, Conns: 1})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = s.Close() })
	for range reads {
		if value, err := s.Item(ctx, "kind", "d1", "name"); err != nil || string(value) != "\x00\\x" {
			t.Fatalf("Item = %q, %v; want %q", value, err, "\x00\\x")
		}
	}
	return s, func() (n int) {
		if err := s.db.Get(&n, "select count(1) from pg_prepared_statements"); err != nil {
			t.Fatal(err)
		}
		return n
	}
}

// driverConn returns the one connection of an idle store.
func driverConn(t *testing.T, s *Store) (c *preparingConn) {
	t.Helper()
	conn, err := s.db.Conn(ctx)
	if err == nil {
		err = errors.Join(conn.Raw(func(raw any) error { c = raw.(*preparingConn); return nil }), conn.Close())
	}
	if err != nil {
		t.Fatal(err)
	}
	return c
}

func TestFrequentStatementsArePreparedOnlyOnDirectConnections(t *testing.T) {
	first := fresh(t, false)
	if err := first.PutItems(ctx, "d1", []store.Item{{Kind: "kind", Name: "name", Value: []byte("\x00\\x")}}); err != nil {
		t.Fatal(err)
	}
	own := address(first)
	t.Run("seldom", func(t *testing.T) {
		if _, count := preparedAfter(t, own, prepareAfter); count() != 0 {
			t.Error("a statement is prepared")
		}
	})
	t.Run("through a pooler", func(t *testing.T) {
		pooled := pgtest.Bouncer(t, own, userOf(t, login(t, own, "in role motcua_app")))
		if _, count := preparedAfter(t, pooled, 4*prepareAfter); count() != 0 {
			t.Error("a statement is prepared")
		}
	})
	t.Run("often", func(t *testing.T) {
		s, count := preparedAfter(t, own, 4*prepareAfter)
		c := driverConn(t, s)
		if c.route == indirect && os.Getenv(pgtest.EnvDSN) != "" {
			t.Skip("something stands between this test and its server")
		}
		if n := count(); n != 1 {
			t.Fatalf("%d statements are prepared, want 1", n)
		}
		c.since = c.since.Add(-2 * planTTL)
		if _, err := s.Item(ctx, "kind", "d1", "none"); !errors.Is(err, store.ErrNotFound) || count() != 0 {
			t.Errorf("a plan has outlived its time: %v", err)
		}
	})
}

func TestReadsOfOneCaseArePrepared(t *testing.T) {
	first := fresh(t, false)
	enrol(t, first, "d1")
	id := uuid.New()
	_, err := first.Commit(ctx, []store.Change{transition("d1", id, 0)})
	must(t, err)

	s, count := preparedAfter(t, address(first), 0)
	for range prepareAfter + 1 {
		loaded, err := s.Load(ctx, []store.Key{{District: "d1", Case: id}})
		if err != nil || len(loaded[0].Journal) != 1 {
			t.Fatalf("Load = %v, %v; want one entry", loaded, err)
		}
		_, privateErr := store.PrivateOf(ctx, s, "d1", id)
		_, followersErr := s.Followers(ctx, "d1", id)
		_, searchErr := s.SearchAny(ctx, "d1", []string{"a", "b"}, 5)
		must(t, errors.Join(privateErr, followersErr, searchErr))
		driverConn(t, s).since = time.Now() // so that no plan expires on a slow machine
	}
	if n := count(); n != 4 && !s.isSharded && driverConn(t, s).route == direct {
		t.Errorf("%d statements are prepared, want 4", n)
	}
}
