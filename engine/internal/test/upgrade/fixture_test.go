// Package upgrade tests that this version of motcua can take over the databases of every release from 0.7.0 on, on
// SQLite and on PostgreSQL. Each test also runs on a database that today's code has just written. Each release freezes
// such a database in an archive in testdata, with a backup, checkpoints and a proof. The README there describes these
// fixtures. The package has only tests.
package upgrade

import (
	"bytes"
	"compress/gzip"
	"encoding/json"
	"errors"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"testing"

	"golang.org/x/mod/semver"

	"github.com/motcua/motcua/adapters/folder"
	"github.com/motcua/motcua/adapters/postgres"
	"github.com/motcua/motcua/adapters/postgres/pgtest"
	"github.com/motcua/motcua/adapters/sqlite"
	"github.com/motcua/motcua/engine/enginetest/testenv"
	"github.com/motcua/motcua/engine/store"
)

// backend is a kind of store. An address is the path of a SQLite file or the URL of a PostgreSQL database.
type backend struct {
	// name is the folder of the store's fixture, and also the name of its database/sql driver.
	name string
	// empty returns the address of a database without a schema.
	empty func(t *testing.T) string
	// source is like empty. It also returns a function that dumps the database once its store is closed.
	source func(t *testing.T) (address string, dump func() []byte)
	// dumpName is the file in which a fixture keeps the dump.
	dumpName string
	// load copies a dump into a new database, and returns its address.
	load func(t *testing.T, dump []byte) string
	// open opens a database and applies the pending migrations.
	open func(t *testing.T, address string) (store.Store, error)
	// schemaQuery returns one line of text for each object of the schema.
	schemaQuery string
}

var sqliteBackend = backend{
	name:  "sqlite",
	empty: func(t *testing.T) string { return filepath.Join(t.TempDir(), "motcua.db") },
	source: func(t *testing.T) (string, func() []byte) {
		path := filepath.Join(t.TempDir(), "motcua.db")
		return path, func() []byte { return get(os.ReadFile(path)) }
	},
	dumpName: "motcua.db.gz",
	load: func(t *testing.T, dump []byte) string {
		path := filepath.Join(t.TempDir(), "motcua.db")
		must(t, os.WriteFile(path, dump, 0o600))
		return path
	},
	open: func(t *testing.T, path string) (store.Store, error) {
		config := sqlite.Config{Path: path, Mode: sqlite.Create, Virtual: true}
		return sqlite.Open(t.Context(), config)
	},
	schemaQuery: sqliteSchema,
}

var postgresBackend = backend{
	name:  "postgres",
	empty: func(t *testing.T) string { return pgtest.Start(t) },
	source: func(t *testing.T) (string, func() []byte) {
		cluster := pgtest.OwnCluster(t)
		url := cluster.Address("postgres")
		return url, func() []byte {
			pgDump := exec.Command(cluster.Tool("pg_dump"), "--inserts", "--no-owner", "--exclude-table-data=motcua.server", url)
			return dumpNoise.ReplaceAll(get(pgDump.Output()), nil)
		}
	},
	dumpName: "dump.sql.gz",
	load: func(t *testing.T, dump []byte) string {
		url := pgtest.Start(t)
		must(t, pgtest.Exec(url, createRole))
		must(t, pgtest.Exec(url, string(dump)))
		return url
	},
	open: func(t *testing.T, url string) (store.Store, error) {
		config := postgres.Config{URL: url, Mode: postgres.Create, Virtual: true}
		return postgres.Open(t.Context(), config)
	},
	schemaQuery: postgresSchema,
}

// dumpNoise matches the lines of a dump that only psql understands, or that name the server's version.
var dumpNoise = regexp.MustCompile(`(?m)^(\\(un)?restrict|-- Dumped) .*\n`)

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
// referred to by the names that the generator gives them.
type expected struct {
	// Fingerprint and Attachments, the number of files checked, come from the release's audit.
	Fingerprint string
	Attachments int64
	// Token and Session are secrets of the officer binh. WebhookSecret is the SHA-256 of the webhook's secret.
	Token, Session, WebhookSecret string
	// PortalToken is that of the service portal. ApplicantSession is a secret of its applicant citizen, and ReceiptCode
	// opens their case town/paid.
	PortalToken, ApplicantSession, ReceiptCode string
	// Lease is the ID of the lease on the task of the case task-leased.
	Lease string
	// Delivered is what the release had delivered when the fixture was saved.
	Delivered deliveries
	// Cases has the number of each case, and States its state in the form of [installation.state].
	Cases, States map[string]string
	// Transitions are the commands that the release ran after the fixture was saved, each with the resulting state.
	Transitions []transition `json:"Moves"`
}

type transition struct {
	Case, Officer, Event string
	Values               values `json:",omitempty"`
	State                string
}

// fixture is a private copy of what one release wrote to one store.
type fixture struct {
	backend
	// release is the version that wrote the fixture, or "" for today's code.
	release string

	dir, address, attachments string
	checkpoints               folder.Checkpoints
	want                      expected
}

var backends = []backend{sqliteBackend, postgresBackend}

// sharedFixtures is the folder that keeps the unpacked archives, and the fresh fixture of each store, until all tests
// have run.
var sharedFixtures string

func TestMain(m *testing.M) {
	sharedFixtures = get(os.MkdirTemp("", "fixtures"))
	defer os.RemoveAll(sharedFixtures)
	m.Run()
}

// fresh returns the folder of a fixture that today's code has written. The tests share it, because writing it takes
// seconds. Without MOTCUA_TEST_FULL, fresh skips the test, so that only the frozen fixtures are tested.
func fresh(t *testing.T, b backend) string {
	testenv.NeedFull(t)

	dir := filepath.Join(sharedFixtures, b.name)
	if _, err := os.Stat(dir); err != nil {
		must(t, os.CopyFS(dir, os.DirFS(generate(t, b))))
	}
	return dir
}

// forEachFixture runs a test on a fresh fixture of each store, and on a copy of each frozen one.
func forEachFixture(t *testing.T, test func(*testing.T, fixture)) {
	for _, b := range backends {
		t.Run("fresh/"+b.name, func(t *testing.T) {
			test(t, loadFixture(t, fresh(t, b), b))
		})
		for _, release := range releases(t) {
			t.Run(release+"/"+b.name, func(t *testing.T) {
				f := loadFixture(t, unpacked(t, release, b.name), b)
				f.release = release
				test(t, f)
			})
		}
	}
}

func loadFixture(t *testing.T, dir string, b backend) fixture {
	address := b.load(t, gunzip(t, filepath.Join(dir, b.dumpName)))
	f := fixture{backend: b, dir: dir, address: address, attachments: t.TempDir()}
	f.checkpoints = folder.Checkpoints(filepath.Join(dir, "seals"))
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

// predates reports whether a release before version wrote the fixture.
func (f fixture) predates(version string) bool {
	return f.release != "" && semver.Compare("v"+f.release, "v"+version) < 0
}

func (f fixture) files() *folder.Attachments { return folder.NewAttachments(f.attachments) }

func gzipped(t *testing.T, content []byte) []byte {
	var packed bytes.Buffer
	w := gzip.NewWriter(&packed)
	_, err := w.Write(content)
	must(t, errors.Join(err, w.Close()))
	return packed.Bytes()
}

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
