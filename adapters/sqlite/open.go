package sqlite

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"syscall"
	"time"

	"github.com/jmoiron/sqlx"
	lib "modernc.org/sqlite/lib"

	"github.com/motcua/motcua/adapters/internal/sqlstore"
	"github.com/motcua/motcua/engine/store"
)

// Mode says what Open may do to the file.
type Mode uint8

const (
	// Existing opens a database and applies pending migrations. A missing file is ErrMissing.
	Existing Mode = iota
	// Create is like Existing, but creates a missing file.
	Create
	// ReadOnly opens a database without changing a byte of it or leaving files next to it, and
	// works in a read-only folder. A file whose first migration was interrupted is ErrMissing. One
	// with pending migrations is ErrOlder, unless readers need none of them.
	ReadOnly
)

// Config says which file to open and how. Only Path is required.
type Config struct {
	// Path is the file. It is never a URI and never ":memory:".
	Path string
	// Mode says whether the file may be created or changed. The default is Existing.
	Mode Mode
	// Virtual gives the database a virtual clock. Open fails with ErrNotVirtual if the database
	// already has districts on a real clock. A database keeps its virtual clock even if this is
	// false.
	Virtual bool
	// RemoveExternalCases confirms that the upgrade of a database of 0.4.0 may remove its external cases, with their
	// personal data. Without it, Open leaves such a database unchanged, and returns a [*store.ExternalCasesError].
	RemoveExternalCases bool
	// Busy is how long a write waits for another process before it fails with ErrUnavailable; 0
	// means 5 s.
	Busy time.Duration
	// Now is the wall clock, for leases and for a real [Store.Now]; nil means time.Now.
	Now func() time.Time

	readMode   string // SQLite's mode for reading connections; see chooseReadMode
	draft      bool   // trades durability for speed; see WriteAtomically
	migrations sqlstore.Migrations
}

func (c Config) withDefaults() Config {
	if c.Busy <= 0 {
		c.Busy = 5 * time.Second
	}
	if c.Now == nil {
		c.Now = time.Now
	}
	if c.migrations.FS == nil {
		c.migrations.FS = migrations
	}
	c.readMode = "ro"
	return c
}

// readConns is the size of the pool of reading connections.
const readConns = 4

// Open opens a database file. It returns
//
//   - ErrMissing if there is none and Mode is not Create;
//   - ErrForeign if it belongs to another program, and ErrNewer if to a newer motcua;
//   - ErrEdition if it belongs to an incompatible release, and then neither it nor its -wal is changed;
//   - ErrCorrupt if it is damaged or not a database;
//   - ErrUnavailable if it cannot be opened.
func Open(ctx context.Context, config Config) (*Store, error) {
	config = config.withDefaults()
	s, err := open(ctx, config)
	if err != nil {
		return nil, fmt.Errorf("open %s: %w", config.Path, translate(err))
	}
	return s, nil
}

// WasUpgraded reports whether [Open] migrated the database from the schema of an older release. Servers of that release
// can no longer write, and must be restarted with this one. It is false for a database that Open has created.
func (s *Store) WasUpgraded() bool { return s.wasUpgraded }

func open(ctx context.Context, config Config) (*Store, error) {
	if err := checkEditionUntouched(ctx, config); err != nil {
		return nil, err
	}

	// A reader must leave no trace next to the file, and for that may have to read a temporary copy.
	var tempDir string
	if config.Mode == ReadOnly {
		var err error
		tempDir, err = config.chooseReadMode()
		if err != nil {
			return nil, err
		}
	}

	// The file is inspected before a writer connects, which would switch even another program's file to WAL mode.
	upToDate, err := probe(ctx, config)
	if err != nil {
		return nil, errors.Join(err, os.RemoveAll(tempDir))
	}
	// For a reader, a file is out of date only if no migration has been applied yet, and a reader cannot apply one.
	if !upToDate && config.Mode == ReadOnly {
		err := fmt.Errorf("%w: the file exists but has no tables yet", store.ErrMissing)
		return nil, errors.Join(err, os.RemoveAll(tempDir))
	}

	s := newStore(config.Path, config.Now)
	s.tempDir = tempDir
	s.migrations = config.migrations
	s.version = config.migrations.Count()
	if config.Mode != ReadOnly {
		makePrivate(config.Path)
		s.writer, err = connect(ctx, config, false)
		if err != nil { // only a reader has a tempDir to remove
			return nil, err
		}
		s.writer.SetMaxOpenConns(1)
	}

	if err := s.prepare(ctx, config, upToDate); err != nil {
		s.Close()
		return nil, err
	}
	return s, nil
}

// newStore returns a store without connections.
func newStore(path string, wall func() time.Time) *Store {
	s := &Store{
		path:      path,
		wall:      wall,
		writeLock: make(chan struct{}, 1),
		prepared:  map[statementKey]*sqlx.Stmt{},
	}

	s.Reader = sqlstore.NewReader(sqlstore.Dialect{
		Get:              s.get,
		Select:           s.all,
		Instant:          sortableInstant,
		IDs:              idArray,
		CaseIDs:          caseArray,
		MoveSweeps:       s.moveSweeps,
		Summaries:        summariesStatement,
		AllDistricts:     sqlAllDistricts,
		OneDistrict:      sqlOneDistrict,
		CasesByNumberEnd: sqlCasesByNumberEnd,
		SearchSummaries:  sqlSearchSummaries,
		AwaitingAnswer:   sqlAwaitingAnswer,
		Count:            sqlCount,
		SomeDistricts:    sqlSomeDistricts,
		SomeCursors:      sqlSomeCursors,
	})
	return s
}

// prepare brings the schema up to date, opens the connections, and reads whether the file has a virtual clock and
// whether it is a copy.
func (s *Store) prepare(ctx context.Context, config Config, upToDate bool) (err error) {
	if !upToDate { // open has refused a reader in this state, so there is a writer
		s.wasUpgraded, err = migrate(ctx, config.migrations, s.writer)
		if err != nil {
			return err
		}
	}
	if config.Mode != ReadOnly {
		if err := s.prepareWriter(ctx, config); err != nil {
			return err
		}
	}

	s.readers, err = connect(ctx, config, true)
	if err != nil {
		return err
	}
	s.readers.SetMaxOpenConns(readConns)
	s.readers.SetMaxIdleConns(readConns) // the default of 2 would close the others, with their prepared statements

	var applied int64
	if err := s.get(ctx, &applied, sqlVersion); err != nil {
		return err
	}
	s.lacksOutline = applied == 1

	_, s.virtual, err = s.Clock(ctx)
	if err != nil {
		return err
	}
	s.copy, err = s.CopyInfo(ctx)
	return err
}

// prepareWriter takes the writer's only connection for good, so migrations must have run before. It also creates the
// virtual clock if config asks for one.
func (s *Store) prepareWriter(ctx context.Context, config Config) (err error) {
	s.conn, err = s.writer.Connx(ctx)
	if err != nil {
		return err
	}
	if err := s.recordPlace(ctx); err != nil {
		return err
	}

	if config.RemoveExternalCases { // the migration has deleted personal data, of which SQLite may have left copies
		if err := s.write(ctx, func(t *tx) error { return t.clearGaps(itemPages) }); err != nil {
			return err
		}
		if err := s.emptyWAL(ctx); err != nil {
			return err
		}
	}

	if config.Virtual {
		return s.makeVirtual(ctx)
	}
	return nil
}

// probe fails for a file that must not be opened, such as another program's, and otherwise reports whether its schema
// is up to date. For a reader, so is a schema that lacks only migrations which readers do not need.
func probe(ctx context.Context, config Config) (upToDate bool, err error) {
	info, err := os.Stat(config.Path)
	switch {
	case errors.Is(err, fs.ErrNotExist) && config.Mode == Create:
		return false, nil
	case errors.Is(err, fs.ErrNotExist):
		return false, fmt.Errorf("%w: %w", store.ErrMissing, err)
	case err != nil:
		return false, fmt.Errorf("%w: %w", store.ErrUnavailable, err)
	case info.IsDir():
		return false, fmt.Errorf("%w: %w", store.ErrUnavailable, syscall.EISDIR)
	case info.Size() == 0: // its creation was interrupted before the first page, or another process has just begun it
		return false, nil
	}

	// A kill while a new file is switched to WAL mode can leave a rollback journal. SQLite must be allowed to roll it
	// back before anything can be read. A reader keeps the mode that chooseReadMode gave it.
	if config.Mode != ReadOnly {
		if _, err := os.Stat(config.Path + "-journal"); err == nil {
			config.readMode = "rw"
		}
	}

	db, err := connect(ctx, config, true)
	if err != nil {
		return false, err
	}
	defer db.Close()

	// Another process may be creating the file. If its tables are there, so is the id that is read after them.
	var tables []string
	if err := db.SelectContext(ctx, &tables, sqlTables); err != nil {
		return false, err
	}
	head, err := readHeader(ctx, db)
	if err != nil {
		return false, err
	}

	// The first migration writes the id. Until then a file is accepted if it has no tables of another program.
	isUnclaimed := head.application == 0 && onlyBookkeeping(tables)
	if head.application != applicationID && !isUnclaimed {
		return false, store.ErrForeign
	}
	if err := head.checkEdition(); err != nil {
		return false, err
	}

	if !slices.Contains(tables, versionTable) { // no migration has been committed, so all are pending
		return false, nil
	}
	return probeMigrations(ctx, config, db)
}

// probeMigrations is the rest of [probe], for a file that has a record of its migrations.
func probeMigrations(ctx context.Context, config Config, db *sqlx.DB) (upToDate bool, err error) {
	var applied int64
	if err := db.GetContext(ctx, &applied, sqlVersion); err != nil {
		return false, err
	}
	known := config.migrations.Count()
	if err := sqlstore.CheckVersion(applied, known); err != nil {
		return false, err
	}
	isComplete := applied == known

	if config.Mode == ReadOnly { // a reader cannot migrate, but it may not need the migrations that are pending
		return true, config.migrations.CheckReadable(applied)
	}

	// An audit copy lacks data that an engine needs, so it is refused for writing, before any migration changes it.
	mark, err := readCopyMark(ctx, db)
	if err != nil {
		return false, err
	}
	if mark.ForAudit {
		return false, ErrForAudit
	}
	if config.RemoveExternalCases {
		return isComplete, nil
	}

	selectAll := func(ctx context.Context, dest any, statement string, args ...any) error {
		return db.SelectContext(ctx, dest, fromPostgres.Replace(statement), args...)
	}
	return isComplete, sqlstore.CheckNoExternalCases(ctx, applied, selectAll)
}

// onlyBookkeeping reports whether the tables are just those that older releases made before the first migration.
func onlyBookkeeping(tables []string) bool {
	for _, t := range tables {
		if t != gooseTable && t != "sqlite_sequence" {
			return false
		}
	}
	return true
}

// connect opens a pool of reading connections, or the writer's pool. Only Create creates the file, and does not leave
// that to SQLite.
func connect(ctx context.Context, config Config, reading bool) (*sqlx.DB, error) {
	if config.Mode == Create && !reading {
		createPrivate(config.Path)
	}

	db, err := sqlx.Open("sqlite", config.dsn(reading))
	if err != nil {
		return nil, err
	}
	if err := ping(ctx, db, config.Busy); err != nil {
		db.Close()
		return nil, err
	}
	return db, nil
}

// dsn returns the data source name for a reading or a writing connection. The pragmas are part of it, so that every
// new connection gets them.
func (c Config) dsn(reading bool) string {
	params := url.Values{}
	params.Add("_pragma", fmt.Sprintf("busy_timeout(%d)", c.Busy.Milliseconds()))
	params.Add("_pragma", "foreign_keys(1)")
	if reading {
		c.addReaderParams(params)
	} else {
		c.addWriterParams(params)
	}

	file := url.URL{Path: c.Path}
	return "file:" + file.EscapedPath() + "?" + params.Encode()
}

func (c Config) addReaderParams(params url.Values) {
	if c.readMode == immutable {
		params.Set("mode", "ro")
		params.Set("immutable", "1")
	} else {
		params.Set("mode", c.readMode)
	}
	params.Add("_pragma", "query_only(1)") // the mode may be "rw"
}

func (c Config) addWriterParams(params url.Values) {
	params.Set("mode", "rw")
	params.Set("_txlock", "immediate")

	if c.draft {
		params.Add("_pragma", "journal_mode(MEMORY)")
		params.Add("_pragma", "synchronous(OFF)")
	} else {
		params.Add("_pragma", "journal_mode(WAL)")
		params.Add("_pragma", "synchronous(FULL)")
	}
	params.Add("_pragma", "secure_delete(ON)") // overwrite erased values

	// 32 MB each. Commits rewrite the same index pages again and again; with SQLite's defaults (2 and
	// 4 MB) the writer spends a quarter of its time reading them back and checkpointing them.
	// The price is a longer checkpoint: with 16 busy callers the 99th percentile is 30 ms, not 15.
	params.Add("_pragma", "cache_size(-32768)")
	params.Add("_pragma", "wal_autocheckpoint(8000)")
}

// ping opens the first connection. It retries while the file is locked, because SQLite ignores the
// busy timeout when it switches a new file to WAL mode.
func ping(ctx context.Context, db *sqlx.DB, timeout time.Duration) error {
	deadline := time.Now().Add(timeout)
	for {
		err := db.PingContext(ctx)
		isLocked := primaryCode(err) == lib.SQLITE_BUSY
		if !isLocked || time.Now().After(deadline) {
			return err
		}
		time.Sleep(5 * time.Millisecond)
	}
}

// ErrUnfinished means that a file in a read-only folder has commits in its -wal, which only a
// writer can merge.
var ErrUnfinished = errors.New("its -wal file holds commits, and its folder is not writable")

// immutable is the read mode for a file that nobody can change.
const immutable = "immutable"

// chooseReadMode picks a way to read the file that leaves it and its folder as they were. By default
// even a read-only connection leaves a -wal and a -shm behind. Each of these rules overrides those above it:
//
//   - Normally the file is opened read-write but never written. SQLite then removes its extra files
//     when the last connection closes.
//   - If the -wal holds commits, closing the last read-write connection would merge them into the
//     file, so it is opened read-only. The -wal and -shm belong to a writer that is running or was killed.
//   - A -wal with commits but without a -shm means that somebody copied the file and its -wal. A temporary copy of
//     both is read.
//   - If the file or its folder is read-only, nobody is expected to write, so the file is read without locks.
//     Commits in a -wal would be missed that way, so they cause ErrUnfinished.
//
// If it makes a copy, it sets c.Path to it and returns its folder.
func (c *Config) chooseReadMode() (tempDir string, err error) {
	// A path that cannot be examined, a folder and an empty file have nothing to read. open reports them after probe.
	info, err := os.Stat(c.Path)
	if err != nil {
		return "", nil
	}
	if info.IsDir() || info.Size() == 0 {
		return "", nil
	}

	walHasCommits := false
	switch wal, err := os.Stat(c.Path + "-wal"); {
	case err == nil:
		walHasCommits = wal.Size() > 0
	case !errors.Is(err, fs.ErrNotExist): // there may be commits in a -wal, so no mode can be chosen safely
		return "", err
	}

	isWriteProtected := info.Mode().Perm()&0o222 == 0 || isReadOnlyDir(filepath.Dir(c.Path))
	switch {
	case isWriteProtected && walHasCommits:
		return "", ErrUnfinished
	case isWriteProtected:
		c.readMode = immutable
	case hasLoneWAL(c.Path):
		tempDir, err = copyToTemp(c.Path)
		if err != nil {
			return "", err
		}
		c.Path = filepath.Join(tempDir, filepath.Base(c.Path))
	case walHasCommits:
		c.readMode = "ro"
	default:
		c.readMode = "rw"
	}
	return tempDir, nil
}

// isReadOnlyDir reports whether no file can be created in a folder. Only an attempt can tell.
func isReadOnlyDir(folder string) bool {
	f, err := os.CreateTemp(folder, ".motcua-*")
	if err != nil {
		return true
	}
	return errors.Join(f.Close(), os.Remove(f.Name())) != nil
}

// copyToTemp copies a file and its -wal to a new temporary folder.
func copyToTemp(path string) (folder string, err error) {
	folder, err = os.MkdirTemp("", "motcua-")
	if err != nil {
		return "", err
	}

	for _, suffix := range []string{"", "-wal"} {
		from := path + suffix
		to := filepath.Join(folder, filepath.Base(path)+suffix)
		if err := copyFile(to, from); err != nil {
			return "", errors.Join(fmt.Errorf("copy %s to read it: %w", from, err), os.RemoveAll(folder))
		}
	}
	return folder, nil
}

func copyFile(to, from string) error {
	in, err := os.Open(from)
	if err != nil {
		return err
	}
	defer in.Close()

	out, err := os.OpenFile(to, os.O_WRONLY|os.O_CREATE|os.O_EXCL, privateMode)
	if err != nil {
		return err
	}
	_, err = io.Copy(out, in)
	return errors.Join(err, out.Close())
}
