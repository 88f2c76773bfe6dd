package postgres

import (
	"context"
	"os"
	"slices"
	"sync"
	"testing"

	"github.com/motcua/motcua/adapters/internal/sqlstore"
	"github.com/motcua/motcua/adapters/postgres/pgtest"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/store/storetest"
)

var ctx = context.Background()

// addresses maps each store to the URL of its database, so that tests can bypass the store.
var addresses sync.Map

// template is a database with the schema, from which others are copied.
var template struct {
	once    sync.Once
	address string
}

// fresh opens a new database for one test.
func fresh(t testing.TB, virtual bool) *Store {
	t.Helper()
	template.once.Do(func() {
		address := pgtest.Start(t)
		s, err := Open(ctx, Config{URL: address, Mode: Create})
		if err != nil {
			t.Fatal(err)
		}
		if err := s.Close(); err != nil {
			t.Fatal(err)
		}
		template.address = address
		if os.Getenv(pgtest.EnvDSN) != "" { // an external server drops it when this test ends
			t.Cleanup(func() { template.once, template.address = sync.Once{}, "" })
		}
	})
	if template.address == "" {
		t.Skip("no PostgreSQL")
	}
	return connectTo(t, pgtest.Copy(t, template.address), virtual)
}

func connectTo(t testing.TB, address string, virtual bool) *Store {
	t.Helper()
	s, err := Open(ctx, Config{URL: address, Mode: Create, Virtual: virtual, Conns: 8})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = s.Close() })
	addresses.Store(s, address)
	return s
}

// address returns the owner's URL of a store's database.
func address(s store.Store) string {
	a, _ := addresses.Load(s)
	return a.(string)
}

// empty removes every row but those the migrations make.
func empty(t testing.TB, address string) {
	t.Helper()
	statements := "update motcua.catalogue set size = 0"
	for _, table := range slices.Concat(districtTables, []string{"directory", "definition", "clock"}) {
		statements += "; delete from motcua." + table
	}
	err := pgtest.Exec(address, statements)
	if err != nil {
		t.Fatal(err)
	}
}

func TestStore(t *testing.T) {
	runSuite(t, address(fresh(t, false)), func(*Store) {})
}

// This is the closest that a test without Citus gets to the store's behaviour on Citus: one call for each district, and
// no use of motcua.batch.
func TestStorePassesConformanceSuiteWhenBatchesAreCommittedSeparatelyPerDistrict(t *testing.T) {
	runSuite(t, address(fresh(t, false)), byDistrict)
}

// byDistrict makes a store send one call for each district, as it does on Citus.
func byDistrict(s *Store) { s.isSharded = true }

// runSuite runs the suite on one database, which it empties before each check.
func runSuite(t *testing.T, one string, adjust func(*Store)) {
	open := func(t testing.TB, virtual bool) store.Store {
		empty(t, one)
		s := connectTo(t, one, virtual)
		adjust(s)
		return s
	}
	storetest.Run(t, open, storetest.Capabilities{
		Reopen: func(t testing.TB, s store.Store) store.Store {
			if err := s.Close(); err != nil {
				t.Fatal(err)
			}
			again, err := Open(ctx, Config{URL: address(s)})
			if err != nil {
				t.Fatal(err)
			}
			adjust(again)
			return again
		},
		Corrupt: func(t testing.TB, s store.Store, district string, position int64) {
			const statement = `update motcua.journal set hash = '\x00' where district_id = $1 and position = $2`
			err := pgtest.Exec(address(s), statement, sqlstore.DistrictID(district), position)
			if err != nil {
				t.Fatal(err)
			}
		},
	})
}
