package postgres

import (
	"database/sql"
	"errors"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/motcua/motcua/adapters/postgres/pgtest"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/store/storetest"
)

// ownPool opens a pool as a program would.
func ownPool(t testing.TB, address string, conns int) *sql.DB {
	t.Helper()
	pool, err := sql.Open("postgres", address)
	if err != nil {
		t.Fatal(err)
	}
	pool.SetMaxOpenConns(conns)
	t.Cleanup(func() { _ = pool.Close() })
	return pool
}

func TestAProgramGetsItsPoolBackAsItWas(t *testing.T) {
	address := pgtest.Start(t)
	if _, err := Open(ctx, Config{DB: ownPool(t, address, 3), Mode: Create}); !errors.Is(err, store.ErrInvalid) {
		t.Errorf("a pool that would deadlock: %v", err)
	}
	pool := ownPool(t, address, 4)
	s, err := Open(ctx, Config{DB: pool, Mode: Create})
	if err != nil {
		t.Fatal(err)
	}
	item := store.Item{Kind: "k", Name: `a "name", {with} \ NULL`, Value: []byte{0, '"', '\\', 0xff}}
	if err := s.PutItems(ctx, "ward", []store.Item{item}); err != nil {
		t.Fatal(err)
	}
	if got, err := s.Item(ctx, item.Kind, "ward", item.Name); err != nil || string(got) != string(item.Value) {
		t.Errorf("the note came back as %q: %v", got, err)
	}
	checks := storetest.Checks()
	commits := slices.IndexFunc(checks, func(c storetest.Check) bool { return strings.HasPrefix(c.Name, "openings that win") })
	checks[commits].Run(t, s) // a commit sends arrays of every type that a borrowed connection converts
	if err := s.Close(); err != nil || pool.Stats().InUse != 0 {
		t.Errorf("%d connections are still in use: %v", pool.Stats().InUse, err)
	}
	var isOwnRole bool
	var timeout string
	err = pool.QueryRow("select current_user = session_user, current_setting('statement_timeout')").Scan(&isOwnRole, &timeout)
	if err != nil || !isOwnRole || timeout != "0" {
		t.Errorf("own role: %v, timeout %s: %v", isOwnRole, timeout, err)
	}
}

// The whole suite takes some seconds, so it runs only with the crash tests.
func TestStoreInAProgramsPoolWithCrashTests(t *testing.T) {
	if os.Getenv("MOTCUA_CRASH_ROUNDS") == "" {
		t.Skip("runs with ./test.sh crash")
	}
	one := address(fresh(t, false))
	storetest.Run(t, func(t testing.TB, virtual bool) store.Store {
		empty(t, one)
		s, err := Open(ctx, Config{DB: ownPool(t, one, 16), Virtual: virtual})
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { _ = s.Close() })
		return s
	}, storetest.Capabilities{})
}
