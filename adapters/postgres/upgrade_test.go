package postgres

import (
	"database/sql"
	"errors"
	"fmt"
	"net"
	"regexp"
	"strings"
	"testing"
	"testing/fstest"
	"time"

	"github.com/lib/pq"

	"github.com/motcua/motcua/adapters/internal/sqlstore"
	"github.com/motcua/motcua/adapters/postgres/pgtest"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/store/storetest"
)

// namesOf050 gives the functions the names by which release 0.5.0 calls them.
var namesOf050 = strings.NewReplacer("summarise_v3(", "summarise_v2(", "erase_v3(", "erase_v2(", "_v3(", "_v1(")

// connOf050 is a connection that sends namesOf050, and the dialer of such connections.
type connOf050 struct{ net.Conn }

func (c connOf050) Write(p []byte) (int, error) {
	return c.Conn.Write([]byte(namesOf050.Replace(string(p))))
}

func (c connOf050) Dial(network, address string) (net.Conn, error) {
	return c.DialTimeout(network, address, 0)
}

func (connOf050) DialTimeout(network, address string, timeout time.Duration) (net.Conn, error) {
	conn, err := net.DialTimeout(network, address, timeout)
	return connOf050{conn}, err
}

// openAs050 creates the schema of release 0.5.0, and returns a store that sends the statements of that release.
func openAs050(t *testing.T, owner string) *Store {
	t.Helper()
	released := fstest.MapFS{}
	for _, name := range (sqlstore.Migrations{FS: migrations}).Files()[:2] {
		text, err := migrations.ReadFile(name)
		must(t, err)
		released[name] = &fstest.MapFile{Data: text}
	}

	config, err := pq.NewConfig(owner)
	must(t, err)
	config.SSLMode = pq.SSLModeDisable
	connector, err := pq.NewConnectorConfig(config)
	must(t, err)
	connector.Dialer(connOf050{})
	db := sql.OpenDB(connector)
	t.Cleanup(func() { _ = db.Close() })

	s, err := Open(ctx, Config{DB: db, Mode: Create, migrations: sqlstore.Migrations{FS: released}})
	must(t, err)
	t.Cleanup(func() { _ = s.Close() })
	return s
}

func TestARunningOlderReleaseCannotWriteAfterAMigration(t *testing.T) {
	checkUpgrade(t, pgtest.Start(t))
}

// checkUpgrade upgrades an empty database from 0.5.0 while that release writes, and returns the new release's store.
func checkUpgrade(t *testing.T, owner string) (newer *Store) {
	old := openAs050(t, owner)
	must(t, old.CheckVersion(ctx))
	upgrade := func() store.Store {
		newer = connectTo(t, owner, false)
		return newer
	}
	storetest.Upgrade(t, old, upgrade, "a newer motcua has upgraded this database")

	if err := old.CheckVersion(ctx); !errors.Is(err, store.ErrNewer) {
		t.Errorf("CheckVersion of the older release = %v, want %v", err, store.ErrNewer)
	}
	return newer
}

// New names do not stop a call that has already entered its function.
func TestACommitThatWaitsForTheMigrationFails(t *testing.T) {
	owner := pgtest.Start(t)
	old := openAs050(t, owner)
	awaitWaiters := func(want int) {
		const waiters = `select count(1) from pg_locks l join pg_database d on d.oid = l.database
			where d.datname = current_database() and not granted`
		for got, end := 0, time.Now().Add(time.Minute); got < want && time.Now().Before(end); {
			time.Sleep(time.Millisecond)
			must(t, old.config.DB.QueryRow(waiters).Scan(&got))
		}
	}

	storetest.Upgrade(t, old, func() store.Store {
		// The migration queues behind this reader, and the next commit behind the migration.
		reader, err := old.config.DB.Begin()
		must(t, err)
		_, err = reader.Exec("select from motcua.district")
		must(t, err)
		migrated := make(chan error, 1)
		go func() { migrated <- try(Config{URL: owner}) }()
		awaitWaiters(2)

		const entries = "select count(1) from motcua.journal"
		var before, after int
		must(t, reader.QueryRow(entries).Scan(&before))
		must(t, reader.Rollback())
		must(t, <-migrated)

		newer := connectTo(t, owner, false)
		must(t, newer.db.Get(&after, entries))
		if after != before {
			t.Errorf("the journal grew from %d to %d entries after the migration", before, after)
		}
		return newer
	}, "a newer motcua")
}

// A migration that left the names alone would let the release before it write on.
func TestFunctionsAreNamedAfterTheLastMigration(t *testing.T) {
	want := fmt.Sprintf("_v%d(", sqlstore.Migrations{FS: migrations}.Count())
	for name, statement := range statements(t) {
		for _, suffix := range regexp.MustCompile(`_v\d+\(`).FindAllString(statement, -1) {
			if suffix != want {
				t.Errorf("%s calls a function that ends in %s), want %s)", name, suffix, want)
			}
		}
	}
}
