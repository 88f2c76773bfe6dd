package sqlite

import (
	"database/sql"
	"errors"
	"path/filepath"
	"testing"
	"testing/fstest"

	"github.com/pressly/goose/v3"
	"modernc.org/sqlite"

	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/store/storetest"
)

// plainDriver lacks the function that this package registers, as do other tools.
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
	path := filepath.Join(t.TempDir(), "ward.db")

	for start, want := range []int{len(own), 0} {
		s := openUntilCleanup(t, Config{Path: path, Mode: Create})
		if got := runGoose(t, path, own); got != want {
			t.Errorf("start %d applied %d of the program's migrations, want %d", start+1, got, want)
		}
		must(t, s.CheckVersion(ctx))
		must(t, s.CheckStorage(ctx))
	}
}
