package sqlite

import (
	"bytes"
	"database/sql"
	"errors"
	"io/fs"
	"math"
	"math/rand/v2"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/motcua/motcua/adapters/internal/sqlstore"
	"github.com/motcua/motcua/engine/store"
)

var start = time.Date(2026, 3, 2, 1, 0, 0, 0, time.UTC)

// enrol creates the district d1 by appending the first record to its configuration log.
func enrol(t testing.TB, s *Store) {
	t.Helper()
	if err := s.Append(ctx, "d1", 0, []store.ConfigLogRecord{{Position: 1, At: start, Kind: "unit", Bytes: []byte("x")}}); err != nil {
		t.Fatal(err)
	}
}

// change returns a change of one entry on a case of d1.
func change(c uuid.UUID, expect int64, command uuid.UUID) store.Change {
	at, since := start.Add(time.Duration(expect+1)*time.Second), time.Time{}
	if expect > 0 {
		since = at.Add(-time.Second)
	}
	return store.Change{
		Expect: expect, Since: since, ConfigLog: 1,
		Row:     store.Row{District: "d1", Case: c, Seq: expect + 1, At: at, Wake: at.Add(time.Hour)},
		Entries: []store.Record{{Seq: expect + 1, Bytes: bytes.Repeat([]byte{7}, 300), Command: command}},
	}
}

func win(t testing.TB, s *Store, c store.Change) {
	t.Helper()
	out, err := s.Commit(ctx, []store.Change{c})
	if err != nil || out[0].Kind != store.Won {
		t.Fatalf("outcome %v, error %v", out, err)
	}
}

func TestOpenFailsWithoutCreatingMissingFileInExistingOrReadOnlyMode(t *testing.T) {
	dir := t.TempDir()
	for _, mode := range []Mode{Existing, ReadOnly} {
		_, err := Open(ctx, Config{Path: filepath.Join(dir, "none.db"), Mode: mode})
		if !errors.Is(err, store.ErrMissing) || !errors.Is(err, fs.ErrNotExist) {
			t.Errorf("mode %d: error %v, want missing", mode, err)
		}
	}
	_, err := Open(ctx, Config{Path: filepath.Join(dir, "no", "such", "folder.db"), Mode: Create})
	if !errors.Is(err, store.ErrUnavailable) {
		t.Errorf("in a folder that is not there: %v, want unavailable", err)
	}
	_, err = Open(ctx, Config{Path: dir, Mode: Create})
	if !errors.Is(err, store.ErrUnavailable) {
		t.Errorf("a folder: %v, want unavailable", err)
	}
	if left, _ := os.ReadDir(dir); len(left) != 0 {
		t.Errorf("created %v", left)
	}
}

func TestOpenRefusesUnrelatedCorruptOrNewerDatabaseFileAndLeavesItUnchanged(t *testing.T) {
	dir := t.TempDir()
	other := filepath.Join(dir, "other.db")
	db, err := sql.Open("sqlite", other)
	if err != nil {
		t.Fatal(err)
	}
	if _, err := db.Exec("create table theirs (a int)"); err != nil {
		t.Fatal(err)
	}
	db.Close()
	text := filepath.Join(dir, "text.db")
	if err := os.WriteFile(text, bytes.Repeat([]byte("not a database\n"), 1000), 0o644); err != nil {
		t.Fatal(err)
	}
	changed := func(name, change string) string {
		path := filepath.Join(dir, name)
		s, err := Open(ctx, Config{Path: path, Mode: Create})
		if err != nil {
			t.Fatal(err)
		}
		defer s.Close()
		if _, err := s.conn.ExecContext(ctx, change); err != nil {
			t.Fatal(err)
		}
		return path
	}
	newer := changed("newer.db", "insert into compatibility (version, oldest) values (999, 1)")
	early := changed("early.db", "pragma user_version = 0")
	for path, want := range map[string]error{other: store.ErrForeign, text: store.ErrCorrupt, newer: store.ErrNewer, early: store.ErrForeign} {
		before, err := os.ReadFile(path)
		if err != nil {
			t.Fatal(err)
		}
		for _, mode := range []Mode{Existing, Create, ReadOnly} {
			if _, err := Open(ctx, Config{Path: path, Mode: mode}); !errors.Is(err, want) {
				t.Errorf("%s, mode %d: error %v, want %v", filepath.Base(path), mode, err, want)
			}
		}
		if after, _ := os.ReadFile(path); !bytes.Equal(before, after) {
			t.Errorf("%s was changed", filepath.Base(path))
		}
	}
}

func TestDamagedFileReturnsErrCorrupt(t *testing.T) {
	s := create(t, false)
	enrol(t, s)
	id := uuid.New()
	for seq := range int64(200) {
		win(t, s, change(id, seq, uuid.Nil))
	}
	if err := s.Close(); err != nil {
		t.Fatal(err)
	}
	whole, err := os.ReadFile(s.path)
	if err != nil {
		t.Fatal(err)
	}
	for name, damaged := range map[string][]byte{
		"cut short":         whole[:len(whole)/3],
		"pages overwritten": append(append([]byte(nil), whole[:8192]...), bytes.Repeat([]byte{0xa5}, len(whole)-8192)...),
	} {
		path := filepath.Join(t.TempDir(), "damaged.db")
		if err := os.WriteFile(path, damaged, 0o644); err != nil {
			t.Fatal(err)
		}
		err := func() error {
			s, err := Open(ctx, Config{Path: path})
			if err != nil {
				return err
			}
			defer s.Close()
			for _, err := range s.Journal(ctx, "d1", id, 0) {
				if err != nil {
					return err
				}
			}
			return nil
		}()
		if !errors.Is(err, store.ErrCorrupt) {
			t.Errorf("%s: error %v, want corrupt", name, err)
		}
	}
}

func TestInterruptedCreationIsCompletedByNextWriterButNotByReader(t *testing.T) {
	for mode, want := range map[Mode]error{Existing: nil, Create: nil, ReadOnly: store.ErrMissing} {
		path := filepath.Join(t.TempDir(), "half.db")
		must(t, os.WriteFile(path, nil, 0o644))

		err := withStore(ctx, Config{Path: path, Mode: mode}, func(s *Store) error {
			_, err := s.Districts(ctx)
			return err
		})
		if !errors.Is(err, want) {
			t.Errorf("mode %d: error %v, want %v", mode, err, want)
		}
	}
}

// withNextMigration returns this program's migrations and one more, which begins with a comment.
func withNextMigration(t *testing.T, comment string) sqlstore.Migrations {
	folder := t.TempDir()
	if err := os.CopyFS(folder, migrations); err != nil {
		t.Fatal(err)
	}
	text := comment + "DROP INDEX cases_follows;"
	if err := os.WriteFile(filepath.Join(folder, "migration", "99999_next.sql"), []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	return sqlstore.Migrations{FS: os.DirFS(folder)}
}

// Backups are never migrated, so a later release must be able to read them as they are.
func TestReadOnlyOpenSucceedsWithPendingMigrationOnlyIfMarkedUnneededByReaders(t *testing.T) {
	s := create(t, false)
	for comment, want := range map[string]error{"-- Readers do not need this migration.\n": nil, "": store.ErrOlder} {
		c := Config{Path: s.path, Mode: ReadOnly, migrations: withNextMigration(t, comment)}
		if err := withStore(ctx, c, func(*Store) error { return nil }); !errors.Is(err, want) {
			t.Errorf("with the comment %q: %v, want %v", comment, err, want)
		}
	}
}

func TestConcurrentOpenersCanCreateSameFile(t *testing.T) {
	path := filepath.Join(t.TempDir(), "shared.db")
	var wg sync.WaitGroup
	for i := range 6 {
		wg.Go(func() {
			s, err := Open(ctx, Config{Path: path, Mode: Create})
			if err != nil {
				t.Errorf("open: %v", err)
				return
			}
			defer s.Close()
			name := string(rune('a' + i))
			if err := s.Append(ctx, name, 0, []store.ConfigLogRecord{{Position: 1, At: start, Kind: "unit", Bytes: []byte("x")}}); err != nil {
				t.Errorf("append: %v", err)
			}
		})
	}
	wg.Wait()
}

// A process that is creating the file holds its write lock before the file is in WAL mode.
func TestOpenWaitsForAnotherProcessCreatingSameDatabaseFile(t *testing.T) {
	path := filepath.Join(t.TempDir(), "shared.db")
	other, err := sql.Open("sqlite", "file:"+path+"?_txlock=immediate")
	if err != nil {
		t.Fatal(err)
	}
	defer other.Close()
	lock, err := other.Begin()
	if err != nil {
		t.Fatal(err)
	}
	time.AfterFunc(50*time.Millisecond, func() { _ = lock.Rollback() })
	s, err := Open(ctx, Config{Path: path, Mode: Create})
	if err != nil {
		t.Fatal(err)
	}
	s.Close()
}

func TestReadOnlyModeAllowsReadsAndRejectsWrites(t *testing.T) {
	s := create(t, false)
	enrol(t, s)
	c := change(uuid.New(), 0, uuid.New())
	win(t, s, c)
	for _, live := range []bool{true, false} { // beside a writer, and alone
		if !live {
			if err := s.Close(); err != nil {
				t.Fatal(err)
			}
		}
		r, err := Open(ctx, Config{Path: s.path, Mode: ReadOnly})
		if err != nil {
			t.Fatal(err)
		}
		if _, err := store.Case(ctx, r, "d1", c.Row.Case); err != nil {
			t.Error(err)
		}
		if _, _, _, err := r.Due(ctx, "d1", store.PageKey{}, start.Add(time.Hour*9), 5); err != nil {
			t.Error(err)
		}
		_, err = r.Commit(ctx, []store.Change{change(uuid.New(), 0, uuid.Nil)})
		for _, err := range []error{err, r.Advance(ctx, start), r.SetCursor(ctx, "d1", "x", 0, 1)} {
			if !errors.Is(err, store.ErrReadOnly) {
				t.Errorf("error %v, want read only", err)
			}
		}
		r.Close()
	}
}

func TestVirtualClockRequiresNewDatabase(t *testing.T) {
	s := create(t, true)
	s.Close()
	again, err := Open(ctx, Config{Path: s.path})
	if err != nil {
		t.Fatal(err)
	}
	if _, virtual, err := again.Now(ctx); err != nil || !virtual {
		t.Errorf("virtual %v, error %v: a database keeps its virtual clock", virtual, err)
	}
	again.Close()

	fresh := create(t, false)
	fresh.Close()
	fresh, err = Open(ctx, Config{Path: fresh.path, Virtual: true})
	if err != nil {
		t.Fatalf("an empty database: %v", err)
	}
	fresh.Close()

	lived := create(t, false)
	enrol(t, lived)
	lived.Close()
	if _, err := Open(ctx, Config{Path: lived.path, Virtual: true}); !errors.Is(err, store.ErrNotVirtual) {
		t.Errorf("a database with a district: error %v, want no virtual clock", err)
	}
}

func TestOpenRefusesEmptyPath(t *testing.T) {
	if _, err := Open(ctx, Config{Mode: Create}); !errors.Is(err, store.ErrInvalid) {
		t.Errorf("got %v, want ErrInvalid", err)
	}
}

func TestOpenTreatsURICharactersInDatabasePathAsPartOfFileName(t *testing.T) {
	for _, name := range []string{"a?mode=ro.db", "hồ sơ #1 100%.db", "a&b=c.db", "file:x.db"} {
		path := filepath.Join(t.TempDir(), name)
		s, err := Open(ctx, Config{Path: path, Mode: Create})
		if err != nil {
			t.Errorf("Open(%q): %v", name, err)
			continue
		}
		s.Close()
		if _, err := os.Stat(path); err != nil {
			t.Errorf("Open(%q) created no file of that name: %v", name, err)
		}
	}
}

func TestWriteLockTimeoutReturnsErrUnavailable(t *testing.T) {
	s := create(t, false)
	defer s.Close()
	enrol(t, s)
	other, err := Open(ctx, Config{Path: s.path, Busy: 50 * time.Millisecond})
	if err != nil {
		t.Fatal(err)
	}
	defer other.Close()
	err = s.write(ctx, func(*tx) error {
		_, err := other.Commit(ctx, []store.Change{change(uuid.New(), 0, uuid.Nil)})
		return err
	})
	if !errors.Is(err, store.ErrUnavailable) {
		t.Errorf("error %v, want unavailable", err)
	}
	win(t, other, change(uuid.New(), 0, uuid.Nil))
}

func TestErasedValuesRemainInNoDatabaseFile(t *testing.T) {
	s := create(t, false)
	defer s.Close()
	enrol(t, s)
	marker := []byte("Nguyễn Thị Đánh Dấu 0123456789")
	c := change(uuid.New(), 0, uuid.New())
	c.Private = []store.PrivateValue{{Seq: 1, Name: "name", Salt: []byte("salt"), Value: marker}}
	win(t, s, c)
	holds := func() (found bool) {
		files, _ := filepath.Glob(s.path + "*")
		for _, f := range files {
			b, err := os.ReadFile(f)
			if err != nil {
				t.Fatal(err)
			}
			found = found || bytes.Contains(b, marker)
		}
		return found
	}
	if !holds() {
		t.Fatal("the marker is not in the files to begin with")
	}
	if n, err := s.Erase(ctx, "d1", c.Row.Case, 1, math.MaxInt64); n != 1 || err != nil {
		t.Fatalf("erased %d, error %v", n, err)
	}
	if holds() {
		t.Error("the marker is still in the files")
	}
}

// Rows of different sizes in random order make SQLite move rows between pages.
func TestAnErasedRowLeavesNoCopyOnItsFormerPage(t *testing.T) {
	s := create(t, false)
	defer s.Close()
	enrol(t, s)
	random := rand.NewChaCha8([32]byte{})
	var ids []uuid.UUID
	for i := range 300 {
		c := change(uuid.Must(uuid.NewRandomFromReader(random)), 0, uuid.New())
		value := []byte([]string{"erased-", "remains-"}[i%2] + strings.Repeat("x", int(random.Uint64()%300)))
		c.Private = []store.PrivateValue{{Seq: 1, Name: "name", Salt: []byte("salt"), Value: value}, {Seq: 1, Name: store.SearchPrefix + ">name", Value: value}}
		win(t, s, c)
		ids = append(ids, c.Row.Case)
	}
	err := s.Atomically(ctx, func(view store.Store) (err error) {
		for i := 0; i < len(ids) && err == nil; i += 2 {
			_, err = view.Erase(ctx, "d1", ids[i], 1, math.MaxInt64, "name")
		}
		return err
	})
	file, readErr := os.ReadFile(s.path)
	var integrity string
	if err := errors.Join(err, readErr, s.conn.QueryRowContext(ctx, "pragma integrity_check").Scan(&integrity)); err != nil || integrity != "ok" {
		t.Fatalf("integrity check after the erasure = %q, %v; want ok", integrity, err)
	}
	if erased, remaining := bytes.Count(file, []byte("erased-")), bytes.Count(file, []byte("remains-")); erased > 0 || remaining < len(ids) {
		t.Errorf("the file has %d copies of erased values, and %d of the others", erased, remaining)
	}
}

// Sessions and the clock replace items constantly, so an ordinary replacement must not search the file for old copies.
func TestPutItemsScrubsLeftoverBytesFromDatabaseFileOnlyForErasures(t *testing.T) {
	s := create(t, false)
	defer s.Close()
	item := store.Item{Kind: "name", Name: "an", Value: []byte("An")}
	var number int64
	var page []byte
	err := errors.Join(s.PutItems(ctx, "d1", []store.Item{item}), s.conn.QueryRowContext(ctx, sqlErasablePages, false).Scan(&number, &page))
	if err != nil {
		t.Fatal(err)
	}
	copy(page[len(page)/2:], "remnant")
	if _, err := s.conn.ExecContext(ctx, sqlSetPage, number, page); err != nil {
		t.Fatal(err)
	}
	for _, item.IsErasure = range []bool{false, true} {
		err := s.PutItems(ctx, "d1", []store.Item{item})
		err = errors.Join(err, s.emptyWAL(ctx)) // so that the file has the current page
		file, readErr := os.ReadFile(s.path)
		if err := errors.Join(err, readErr); err != nil || bytes.Contains(file, []byte("remnant")) == item.IsErasure {
			t.Errorf("with IsErasure %v, the copy is wrongly kept or removed: %v", item.IsErasure, err)
		}
	}
}

func TestDatabaseSettingsMatchDocumentation(t *testing.T) {
	s := create(t, false)
	defer s.Close()
	for pragma, want := range map[string]string{
		"journal_mode": "wal", "synchronous": "2", "secure_delete": "1", "foreign_keys": "1", "busy_timeout": "5000",
		"application_id": "1836344181", "cache_size": "-32768", "wal_autocheckpoint": "8000",
	} {
		var got string
		if err := s.conn.GetContext(ctx, &got, "pragma "+pragma); err != nil || got != want {
			t.Errorf("%s is %q, want %q (%v)", pragma, got, want, err)
		}
	}
}

func TestQueryForDueCasesReturnsIDOfCorruptCaseAlongWithIntactCases(t *testing.T) {
	s := create(t, false)
	defer s.Close()
	enrol(t, s)
	broken, sound := uuid.Must(uuid.NewV7()), uuid.Must(uuid.NewV7())
	win(t, s, change(broken, 0, uuid.Nil))
	win(t, s, change(sound, 0, uuid.Nil))
	if _, err := s.conn.ExecContext(ctx, "update cases set follows = x'00' where case_id = ?", broken[:]); err != nil {
		t.Fatal(err)
	}
	due, _, _, err := s.Due(ctx, "d1", store.PageKey{}, start.Add(9*time.Hour), 10)
	if err != nil || len(due) != 2 || due[0].Case != broken || due[0].Seq != 0 || due[1].Seq != 1 {
		t.Errorf("due: %+v, %v", due, err)
	}
}

// SQLite switches a new file to WAL mode with a rollback journal. A kill at that moment leaves a
// hot journal, which only a connection that may write can roll back.
func TestOpenRecoversFromInterruptedFirstWrite(t *testing.T) {
	writing, left := filepath.Join(t.TempDir(), "a.db"), filepath.Join(t.TempDir(), "a.db")
	db, err := sql.Open("sqlite", writing)
	if err != nil {
		t.Fatal(err)
	}
	defer db.Close()
	db.SetMaxOpenConns(1)
	// The small cache makes SQLite write to the file before the commit.
	if _, err := db.Exec("pragma cache_size = 1; begin; create table t as select zeroblob(1000000) as b"); err != nil {
		t.Fatal(err)
	}
	for _, suffix := range []string{"", "-journal"} {
		if err := copyFile(left+suffix, writing+suffix); err != nil {
			t.Fatal(err)
		}
	}
	s, err := Open(ctx, Config{Path: left, Mode: Create})
	if err != nil {
		t.Fatal(err)
	}
	s.Close()
}
