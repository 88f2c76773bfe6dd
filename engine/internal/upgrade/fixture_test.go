// Package upgrade tests that this version of motcua can take over the databases of every release.
// The folder testdata holds what each release wrote, for SQLite and for PostgreSQL; its README
// describes the fixtures. The package has only tests.
package upgrade

import (
	"compress/gzip"
	"encoding/json"
	"io"
	"os"
	"path/filepath"
	"testing"

	"github.com/motcua/motcua/adapters/folder"
	"github.com/motcua/motcua/adapters/postgres"
	"github.com/motcua/motcua/adapters/postgres/pgtest"
	"github.com/motcua/motcua/adapters/sqlite"
	"github.com/motcua/motcua/engine/store"
)

// backend is a kind of store. An address is the path of a SQLite file or the URL of a PostgreSQL database.
type backend struct {
	// name is the folder of the store's fixture, and also the name of its database/sql driver.
	name string
	// empty returns the address of a database without a schema.
	empty func(t *testing.T) string
	// load copies the fixture in a folder into a new database, and returns its address.
	load func(t *testing.T, dir string) string
	// open opens a database and applies the pending migrations.
	open func(t *testing.T, address string) (store.Store, error)
	// schemaQuery returns one line of text for each object of the schema.
	schemaQuery string
}

var sqliteBackend = backend{
	name:  "sqlite",
	empty: func(t *testing.T) string { return filepath.Join(t.TempDir(), "motcua.db") },
	load: func(t *testing.T, dir string) string {
		path := filepath.Join(t.TempDir(), "motcua.db")
		must(t, os.WriteFile(path, gunzip(t, filepath.Join(dir, "motcua.db.gz")), 0o600))
		return path
	},
	open: func(t *testing.T, path string) (store.Store, error) {
		return sqlite.Open(t.Context(), sqlite.Config{Path: path, Mode: sqlite.Create})
	},
	schemaQuery: sqliteSchema,
}

var postgresBackend = backend{
	name:  "postgres",
	empty: func(t *testing.T) string { return pgtest.Start(t) },
	load: func(t *testing.T, dir string) string {
		url := pgtest.Start(t)
		must(t, pgtest.Exec(url, createRole))
		must(t, pgtest.Exec(url, string(gunzip(t, filepath.Join(dir, "dump.sql.gz")))))
		return url
	},
	open: func(t *testing.T, url string) (store.Store, error) {
		return postgres.Open(t.Context(), postgres.Config{URL: url, Mode: postgres.Create})
	},
	schemaQuery: postgresSchema,
}

// createRole creates the role to which a dump grants privileges. Roles belong to the server, so a
// dump does not contain them, and another test may create the role at the same moment.
const createRole = `do $$ begin
	if not exists (select from pg_roles where rolname = 'motcua_app') then
		begin create role motcua_app nologin; exception when duplicate_object or unique_violation then null; end;
	end if;
	if not pg_has_role(current_user, 'motcua_app', 'member') then
		begin execute format('grant motcua_app to %I', current_user); exception when unique_violation then null; end;
	end if;
end $$`

// expected is the file expected.json: what the release itself reported about its fixture. Cases are
// referred to by the names that the README lists.
type expected struct {
	// Fingerprint and Attachments, the number of files checked, come from the release's audit.
	Fingerprint string
	Attachments int64
	// Token and Session are secrets of the officer binh. WebhookSecret is the SHA-256 of the webhook's secret.
	Token, Session, WebhookSecret string
	// ListDigest identifies the latest official list. OverdueExternal are the codes of the overdue external cases.
	ListDigest      string
	OverdueExternal []string
	// Delivered is what the release had delivered when the fixture was saved.
	Delivered deliveries
	// Cases has the number of each case, and States its state in the form of [installation.state].
	Cases, States map[string]string
	// Moves are the commands that the release ran after the fixture was saved, each with the resulting state.
	Moves []struct {
		Case, Officer, Event, State string
		Values                      map[string]string
	}
}

// shipped is what came with a release: the template of imported procedures, and the versions of the procedures that the ward runs.
type shipped struct {
	template string
	versions map[string]int
	// planAuthor is credited with the scheduled file. Before 0.3.0, the register did not prove who had scheduled it.
	planAuthor string
}

var shippedBy = map[string]shipped{
	"0.1.0": {"one-stop-1", map[string]int{"birth-bundle": 3, "birth-registration": 3, "residence-registration": 2}, "command line"},
	"0.2.0": {"one-stop-2", map[string]int{"birth-bundle": 4, "birth-registration": 4, "record-answer": 1}, "command line"},
	"0.3.0": {"one-stop-3", map[string]int{"birth-bundle": 4, "birth-registration": 4, "record-answer": 1}, "yen"},
}

// fixture is a private copy of what one release wrote to one store.
type fixture struct {
	backend
	address, attachments string
	seals                folder.Seals
	want                 expected
	shipped              shipped
}

// releases returns the folders of all releases. A folder that has only its generator is not a release yet.
func releases(t *testing.T) (dirs []string) {
	sums, err := filepath.Glob("testdata/*/migrations.sum")
	if err != nil || len(sums) == 0 {
		t.Fatalf("found no release in testdata: %v", err)
	}
	for _, file := range sums {
		dirs = append(dirs, filepath.Dir(file))
	}
	return dirs
}

// forEachFixture runs a test on a new copy of each fixture of each release.
func forEachFixture(t *testing.T, test func(*testing.T, fixture)) {
	for _, release := range releases(t) {
		for _, b := range []backend{sqliteBackend, postgresBackend} {
			t.Run(filepath.Base(release)+"/"+b.name, func(t *testing.T) {
				if testing.Short() && b.name == postgresBackend.name {
					t.Skip("SKIPPED: -short leaves out PostgreSQL")
				}
				test(t, loadFixture(t, release, b))
			})
		}
	}
}

func loadFixture(t *testing.T, release string, b backend) fixture {
	dir := filepath.Join(release, b.name)
	f := fixture{backend: b, address: b.load(t, dir), attachments: t.TempDir(), seals: folder.Seals(filepath.Join(dir, "seals"))}
	f.shipped = shippedBy[filepath.Base(release)]
	must(t, os.CopyFS(f.attachments, os.DirFS(filepath.Join(dir, "attachments"))))
	text, err := os.ReadFile(filepath.Join(dir, "expected.json"))
	must(t, err)
	must(t, json.Unmarshal(text, &f.want))
	return f
}

// migrate opens the database at an address, which brings its schema up to date. The store is closed
// when the test ends.
func (b backend) migrate(t *testing.T, address string) store.Store {
	s, err := b.open(t, address)
	must(t, err)
	t.Cleanup(func() { must(t, s.Close()) })
	return s
}

func (f fixture) files() *folder.Attachments { return folder.NewAttachments(f.attachments) }

func gunzip(t *testing.T, path string) []byte {
	file, err := os.Open(path)
	must(t, err)
	defer file.Close()
	r, err := gzip.NewReader(file)
	must(t, err)
	content, err := io.ReadAll(r)
	must(t, err)
	return content
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
