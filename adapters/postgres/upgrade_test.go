package postgres

import (
	"database/sql"
	"encoding/binary"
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
	migrations int // how many it knows
}

// olderReleases ends with this release, which is upgraded by a migration that does nothing but include the functions.
var olderReleases = []olderRelease{
	{"0.7.0", 4}, {"0.8.0", 5}, {"0.9.0", 6}, {"0.10.0", 7}, {"0.11.0", 8}, {"0.12.0", 9}, thisRelease,
}

var thisRelease = olderRelease{"this release", len(sqlstore.Migrations{FS: migrations}.Files())}

// firstMigrations returns the first n migrations. Beyond those that exist, it adds one that only includes the
// functions.
func firstMigrations(t *testing.T, n int) sqlstore.Migrations {
	t.Helper()
	first := fstest.MapFS{}
	for _, name := range (sqlstore.Migrations{FS: migrations}).Files()[:min(n, thisRelease.migrations)] {
		text, err := migrations.ReadFile(name)
		must(t, err)
		first[name] = &fstest.MapFile{Data: text}
	}
	if n > thisRelease.migrations {
		first[fmt.Sprintf("migration/%05d_next.sql", n)] = &fstest.MapFile{Data: []byte("-- +goose Up\n" + includeFunctions)}
	}
	return sqlstore.Migrations{FS: first}
}

// successor returns the release to which r is upgraded.
func (r olderRelease) successor() olderRelease {
	return olderRelease{migrations: max(r.migrations+1, thisRelease.migrations)}
}

// forEachOlderRelease runs test as a subtest for each of olderReleases.
func forEachOlderRelease(t *testing.T, test func(*testing.T, olderRelease)) {
	for _, release := range olderReleases {
		t.Run(release.version, func(t *testing.T) { test(t, release) })
	}
}

// functionCall matches the call of an SQL function. Its groups are the name, and the arguments before schemaArg.
var functionCall = regexp.MustCompile(`(motcua\.\w+)\(([$0-9,\s]*?)(, )?` + schemaArg + `\)`)

// claimArguments matches a call that commits, up to the two arrays of claims. Its groups are the start of the call, the
// cases' numbers, and those two arrays.
var claimArguments = regexp.MustCompile(`(motcua\.(?:commit_v\d\(\$1, |batch_v\d\()(?:\$\d+, ){14})(\$\d+),\s+(\$\d+),\s+(\$\d+)`)

// withoutClaims replaces a match of claimArguments with a call that passes no claims, which releases up to 0.11.0 did
// not have. It still mentions their parameters, because the server must know the type of each.
const withoutClaims = "${1}case when num_nulls(${3}::text[], ${4}::bytea[]) >= 0 then ${2}::bigint[] end"

// renamingConn is a connection that calls the SQL functions as a release with the given number of migrations does.
type renamingConn struct {
	net.Conn
	migrations int
}

func (c renamingConn) Write(p []byte) (int, error) {
	const lastWithSuffix = 8
	call := fmt.Sprintf("${1}(${2}${3}%d)", c.migrations)
	if c.migrations <= lastWithSuffix {
		call = fmt.Sprintf("${1}_v%d(${2})", c.migrations)
	}
	if !functionCall.Match(p) {
		return c.Conn.Write(p)
	}

	// Each message of the protocol is a type byte, a length that counts itself, and a body.
	var sent []byte
	for rest := p; len(rest) > 0; {
		end := 1 + binary.BigEndian.Uint32(rest[1:])
		body := functionCall.ReplaceAll(rest[5:end], []byte(call))
		body = claimArguments.ReplaceAll(body, []byte(withoutClaims))
		sent = binary.BigEndian.AppendUint32(append(sent, rest[0]), uint32(4+len(body)))
		sent, rest = append(sent, body...), rest[end:]
	}
	_, err := c.Conn.Write(sent)
	return len(p), err
}

func (r olderRelease) Dial(network, address string) (net.Conn, error) {
	return r.DialTimeout(network, address, 0)
}

func (r olderRelease) DialTimeout(network, address string, timeout time.Duration) (net.Conn, error) {
	conn, err := net.DialTimeout(network, address, timeout)
	return renamingConn{conn, r.migrations}, err
}

// open creates or migrates the schema as the release does, and returns a store that sends the statements of that
// release.
func (r olderRelease) open(t *testing.T, owner string) *Store {
	t.Helper()
	config, err := pq.NewConfig(owner)
	must(t, err)
	config.SSLMode = pq.SSLModeDisable
	connector, err := pq.NewConnectorConfig(config)
	must(t, err)
	connector.Dialer(r)
	db := sql.OpenDB(connector)
	t.Cleanup(func() { _ = db.Close() })

	s, err := Open(ctx, Config{DB: db, Mode: Create, migrations: firstMigrations(t, r.migrations)})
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
		newer = release.successor().open(t, owner)
		return newer
	}
	storetest.Upgrade(t, old, upgrade, "a newer motcua has upgraded this database")

	created, again := old.WasUpgraded(), release.successor().open(t, owner).WasUpgraded()
	if created || !newer.WasUpgraded() || again {
		t.Errorf("WasUpgraded = %t, %t, %t; want true only for the second Open", created, newer.WasUpgraded(), again)
	}
	if err := old.CheckVersion(ctx); !errors.Is(err, store.ErrNewer) {
		t.Errorf("CheckVersion of the older release = %v, want %v", err, store.ErrNewer)
	}
	return newer
}

// Replacing the SQL functions does not by itself stop a call that is already running.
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
		next := firstMigrations(t, release.successor().migrations)
		go func() { migrated <- migrate(ctx, Config{URL: owner, migrations: next}) }()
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

		newer := release.successor().open(t, owner)
		must(t, newer.db.Get(&after, entries))
		if after != before {
			t.Errorf("the journal grew from %d to %d entries after the migration", before, after)
		}
		return newer
	}, "a newer motcua")
}

// A function that did not check its caller would let the previous release go on writing.
func TestEveryFunctionRefusesAnotherSchemaVersion(t *testing.T) {
	s := fresh(t, false)
	var calls []string
	must(t, s.db.Select(&calls, `select format('select motcua.%s(%s)', proname, repeat('null, ', pronargs - 1) || '0')
		from pg_proc where pronamespace = 'motcua'::regnamespace and proname !~ '_v[1-8]$'`))
	if want := strings.Count(functions, "create or replace function"); len(calls) != want {
		t.Fatalf("the schema has %d functions, and functions.sql has %d", len(calls), want)
	}

	// These two check after they have locked the first district of their changes.
	withDistrict := strings.NewReplacer("commit(null, null", "commit(1, array[1]", "batch(null", "batch(array[1]")
	for _, call := range calls {
		if _, err := s.db.Exec(withDistrict.Replace(call)); !errors.Is(translate(err), store.ErrNewer) {
			t.Errorf("%s: error %v, want %v", call, err, store.ErrNewer)
		}
	}
}

func TestLatestMigrationIncludesTheFunctionsAndStatementsNameIt(t *testing.T) {
	files := sqlstore.Migrations{FS: migrations}.Files()
	if want := fmt.Sprint(len(files)); schemaArg != want {
		t.Errorf("schemaArg = %s, want %s", schemaArg, want)
	}
	latest, err := migrations.ReadFile(files[len(files)-1])
	must(t, err)
	if !strings.Contains(string(latest), includeFunctions) {
		t.Errorf("%s lacks the line %q", files[len(files)-1], includeFunctions)
	}
}
