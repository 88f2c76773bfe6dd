package sqlite

import (
	"database/sql"
	"errors"
	"path/filepath"
	"testing"
	"testing/fstest"

	"github.com/jmoiron/sqlx"
	"github.com/pressly/goose/v3"
	"modernc.org/sqlite"

	"github.com/motcua/motcua/adapters/internal/sqlstore"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/store/storetest"
)

// plainDriver lacks the function that this package registers, as do older releases and other tools.
const plainDriver = "plain sqlite"

func init() { sql.Register(plainDriver, &sqlite.Driver{}) }

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// openUntilCleanup opens a store, and closes it when the test ends.
func openUntilCleanup(t *testing.T, config Config) *Store {
	t.Helper()
	s, err := Open(ctx, config)
	must(t, err)
	t.Cleanup(func() { _ = s.Close() })
	return s
}

// runGoose applies migrations to a file with goose's defaults, and returns how many were pending.
func runGoose(t *testing.T, path string, files fstest.MapFS) int {
	t.Helper()
	db, err := sql.Open(plainDriver, path)
	must(t, err)
	defer db.Close()

	provider, err := goose.NewProvider(goose.DialectSQLite3, db, files)
	must(t, err)
	applied, err := provider.Up(ctx)
	must(t, err)
	return len(applied)
}

// migrationsOf050 returns the migrations of release 0.5.0, with their names after a prefix.
func migrationsOf050(t *testing.T, prefix string) fstest.MapFS {
	released := fstest.MapFS{}
	for _, name := range (sqlstore.Migrations{FS: migrations}).Files()[:2] {
		text, err := migrations.ReadFile(name)
		must(t, err)
		released[prefix+filepath.Base(name)] = &fstest.MapFile{Data: text}
	}
	return released
}

// fileOf050 returns an empty database as release 0.5.0 creates it.
func fileOf050(t *testing.T) string {
	path := filepath.Join(t.TempDir(), "ward.db")
	runGoose(t, path, migrationsOf050(t, ""))
	return path
}

func TestARunningOlderReleaseCannotWriteAfterAMigration(t *testing.T) {
	config := Config{Path: fileOf050(t)}
	old := openUntilCleanup(t, Config{
		Path:       config.Path,
		migrations: sqlstore.Migrations{FS: migrationsOf050(t, "migration/")},
	})

	// Release 0.5.0 sends the same statements, but through the plain driver, and without checking the version.
	must(t, errors.Join(old.conn.Close(), old.writer.Close()))
	old.writer = sqlx.MustOpen(plainDriver, config.withDefaults().dsn(false))
	must(t, old.prepareWriter(ctx, config))
	old.version = 999

	storetest.Upgrade(t, old, func() store.Store { return openUntilCleanup(t, config) }, "requires_motcua_0_6")

	// This is the check with which those releases open a file.
	head, err := readHeader(ctx, old.readers)
	must(t, err)
	if err := sqlstore.CheckEdition(head.edition); !errors.Is(err, store.ErrEdition) {
		t.Errorf("an older release opens the file with the error %v, want %v", err, store.ErrEdition)
	}
}

func TestOpenStoreCannotWriteAfterNewerReleaseMigratesDatabase(t *testing.T) {
	running := create(t, false)
	must(t, running.CheckVersion(ctx))

	next := Config{Path: running.path, migrations: withNextMigration(t, "")}
	storetest.Upgrade(t, running, func() store.Store { return openUntilCleanup(t, next) }, store.ErrNewer.Error())

	if err := running.CheckVersion(ctx); !errors.Is(err, store.ErrNewer) {
		t.Errorf("CheckVersion = %v, want %v", err, store.ErrNewer)
	}
}

func TestHostApplicationsGooseMigrationsApplyOnceAndLeaveStoreValid(t *testing.T) {
	own := fstest.MapFS{
		"00001_fee.sql":            {Data: []byte("-- +goose Up\ncreate table fee (pence integer, note text);")},
		"00002_note.sql":           {Data: []byte("-- +goose Up\nalter table fee drop column note;")},
		"20260601120000_money.sql": {Data: []byte("-- +goose Up\nalter table fee rename to payment;")},
	}
	paths := map[string]string{"new": filepath.Join(t.TempDir(), "new.db"), "upgraded": fileOf050(t)}

	for name, path := range paths {
		t.Run(name, func(t *testing.T) {
			for start, want := range []int{len(own), 0} {
				s := openUntilCleanup(t, Config{Path: path, Mode: Create})
				if got := runGoose(t, path, own); got != want {
					t.Errorf("start %d applied %d of the program's migrations, want %d", start+1, got, want)
				}
				must(t, s.CheckVersion(ctx))
				must(t, s.CheckStorage(ctx))
			}
		})
	}
}

func TestDatabaseOfOlderReleaseOpensAfterHostApplicationAddsItsOwnTable(t *testing.T) {
	path := fileOf050(t)
	own := fstest.MapFS{"20260601120000_fee.sql": {Data: []byte("-- +goose Up\ncreate table fee (pence integer);")}}
	runGoose(t, path, own)

	for _, mode := range []Mode{ReadOnly, Existing} {
		must(t, openUntilCleanup(t, Config{Path: path, Mode: mode}).CheckStorage(ctx))
	}
	if got := runGoose(t, path, own); got != 0 {
		t.Errorf("%d of the program's migrations ran again, want none", got)
	}
}
