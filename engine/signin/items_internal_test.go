package signin

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"github.com/motcua/motcua/adapters/memory"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/internal/apicall"
	"github.com/motcua/motcua/engine/internal/storage/kv"
	"github.com/motcua/motcua/engine/store"
)

// serverStore is a store that the engine takes for a database server, which several nodes may share.
type serverStore struct{ store.Store }

func (serverStore) WallTime(context.Context) (time.Time, error) { return time.Now(), nil }
func (serverStore) IsElsewhere(context.Context) (bool, error)   { return false, nil }

// cachingTokens returns the items of a database server, with a cache for tokens.
func cachingTokens(t *testing.T, db store.Store) *cachedItems {
	t.Helper()
	e, err := engine.Open(t.Context(), engine.Config{Store: serverStore{db}})
	if err != nil {
		t.Fatal(err)
	}
	return newCachedItems(apicall.Unwrap(e), kv.Token.Kind()).(*cachedItems)
}

// Tokens are cached for 100 ms, and sessions are not cached. So a reader misses a token's change that bypasses the
// cache, and a node that writes a token waits until every copy has expired. The clock of this test is virtual.
func TestWriteOfCachedItemReturnsOnlyWhenNoNodeHasTheOldValue(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		db := memory.New(memory.Config{})
		writer, reader := cachingTokens(t, db), cachingTokens(t, db)
		put := func(to store.Items, table kv.Table, value string) (took time.Duration) {
			began := time.Now()
			err := kv.Write(t.Context(), to, "ward", table.Item("a", []byte(value)), table.Item("b", []byte(value)))
			if err != nil {
				t.Fatal(err)
			}
			return time.Since(began)
		}
		wantRead := func(when string, table kv.Table, want string) {
			for _, name := range []string{"a", "b"} {
				if got, err := table.Bytes(t.Context(), reader, "ward", name); string(got) != want {
					t.Errorf("%s, %s %s is %q, %v; want %q", when, table.Kind(), name, got, err, want)
				}
			}
		}

		for _, c := range []struct {
			table     kv.Table
			meanwhile string
			wait      time.Duration
		}{
			{table: kv.Token, meanwhile: "1", wait: 100 * time.Millisecond},
			{table: kv.Session, meanwhile: "2"},
		} {
			put(db, c.table, "1")
			wantRead("at first", c.table, "1")
			put(db, c.table, "2")
			wantRead("just after a change in the database", c.table, c.meanwhile)
			if took := put(writer, c.table, "3"); took != c.wait {
				t.Errorf("writing a %s takes %v, want %v", c.table.Kind(), took, c.wait)
			}
			wantRead("after another node's write", c.table, "3")
		}
	})
}
