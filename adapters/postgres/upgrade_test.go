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
	"github.com/motcua/motcua/engine/enginetest/testenv"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/store/storetest"
)

// olderRelease imitates a release that knows only the first migrations.
type olderRelease struct {
	version    string
	migrations int               // how many it knows
	names      *strings.Replacer // gives the functions the names by which the release calls them
}

var olderReleases = []olderRelease{
	{"0.7.0", 4, strings.NewReplacer("_v8(", "_v4(")},
	{"0.8.0", 5, strings.NewReplacer("_v8(", "_v5(")},
	{"0.9.0", 6, strings.NewReplacer("_v8(", "_v6(")},
	{"0.10.0", 7, strings.NewReplacer("_v8(", "_v7(")},
}

// forEachOlderRelease runs test as a subtest for each of olderReleases.
func forEachOlderRelease(t *testing.T, test func(*testing.T, olderRelease)) {
	for _, release := range olderReleases {
		t.Run(release.version, func(t *testing.T) { test(t, release) })
	}
}

// renamingConn is a connection that replaces names in the statements that it sends.
type renamingConn struct {
	net.Conn
	names *strings.Replacer
}

func (c renamingConn) Write(p []byte) (int, error) {
	return c.Conn.Write([]byte(c.names.Replace(string(p))))
}

func (r olderRelease) Dial(network, address string) (net.Conn, error) {
	return r.DialTimeout(network, address, 0)
}

func (r olderRelease) DialTimeout(network, address string, timeout time.Duration) (net.Conn, error) {
	conn, err := net.DialTimeout(network, address, timeout)
	return renamingConn{conn, r.names}, err
}

// open creates the schema of the release, and returns a store that sends the statements of that release.
func (r olderRelease) open(t *testing.T, owner string) *Store {
	t.Helper()
	released := fstest.MapFS{}
	for _, name := range (sqlstore.Migrations{FS: migrations}).Files()[:r.migrations] {
		text, err := migrations.ReadFile(name)
		must(t, err)
		released[name] = &fstest.MapFile{Data: text}
	}

	config, err := pq.NewConfig(owner)
	must(t, err)
	config.SSLMode = pq.SSLModeDisable
	connector, err := pq.NewConnectorConfig(config)
	must(t, err)
	connector.Dialer(r)
	db := sql.OpenDB(connector)
	t.Cleanup(func() { _ = db.Close() })

	s, err := Open(ctx, Config{DB: db, Mode: Create, migrations: sqlstore.Migrations{FS: released}})
	must(t, err)
	t.Cleanup(func() { _ = s.Close() })
	return s
}

func TestARunningOlderReleaseCannotWriteAfterAMigration(t *testing.T) {
	forEachOlderRelease(t, func(t *testing.T, release olderRelease) { checkUpgrade(t, release, pgtest.Start(t)) })
}

// checkUpgrade upgrades an empty database while an older release writes, and returns the new release's store.
func checkUpgrade(t *testing.T, release olderRelease, owner string) (newer *Store) {
	old := release.open(t, owner)
	must(t, old.CheckVersion(ctx))
	upgrade := func() store.Store {
		newer = connectTo(t, owner, false)
		return newer
	}
	storetest.Upgrade(t, old, upgrade, "a newer motcua has upgraded this database")

	if created, again := old.WasUpgraded(), connectTo(t, owner, false).WasUpgraded(); created || !newer.WasUpgraded() || again {
		t.Errorf("WasUpgraded = %t, %t, %t; want true only for the second Open", created, newer.WasUpgraded(), again)
	}
	if err := old.CheckVersion(ctx); !errors.Is(err, store.ErrNewer) {
		t.Errorf("CheckVersion of the older release = %v, want %v", err, store.ErrNewer)
	}
	return newer
}

// A migration renames the SQL functions to lock out older releases. Renaming alone does not stop a call that is already
// running.
func TestOlderReleaseCommitBlockedByMigrationFailsAfterwards(t *testing.T) {
	forEachOlderRelease(t, checkWaitingCommitFails)
}

func checkWaitingCommitFails(t *testing.T, release olderRelease) {
	owner := pgtest.Start(t)
	old := release.open(t, owner)
	storetest.Upgrade(t, old, func() store.Store {
		// The migration queues behind this reader, and the next commit behind the migration.
		reader, err := old.config.DB.Begin()
		must(t, err)
		_, err = reader.Exec("select from motcua.district")
		must(t, err)
		migrated := make(chan error, 1)
		go func() { migrated <- try(Config{URL: owner}) }()
		testenv.WaitUntil(t, "the migration and a commit to queue for a lock", func() bool {
			const waiters = `select count(1) from pg_locks l join pg_database d on d.oid = l.database
				where d.datname = current_database() and not granted`
			var count int
			must(t, old.config.DB.QueryRow(waiters).Scan(&count))
			return count >= 2
		})

		const entries = "select count(1) from motcua.journal"
		var before, after int
		must(t, reader.QueryRow(entries).Scan(&before))
		must(t, reader.Rollback())
		must(t, testenv.Receive(t, "the migration to end", migrated))

		newer := connectTo(t, owner, false)
		must(t, newer.db.Get(&after, entries))
		if after != before {
			t.Errorf("the journal grew from %d to %d entries after the migration", before, after)
		}
		return newer
	}, "a newer motcua")
}

// If a migration did not rename the functions, the previous release could go on writing.
func TestSQLFunctionNamesEndInLatestMigrationNumber(t *testing.T) {
	want := fmt.Sprintf("_v%d(", sqlstore.Migrations{FS: migrations}.Count())
	for name, statement := range statements(t) {
		for _, suffix := range regexp.MustCompile(`_v\d+\(`).FindAllString(statement, -1) {
			if suffix != want {
				t.Errorf("%s calls a function that ends in %s), want %s)", name, suffix, want)
			}
		}
	}
}
