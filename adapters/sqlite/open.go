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

// Mode says whether [Open] may create or change the database file.
type Mode uint8

const (
	// Existing opens a database for reading and writing, and applies pending migrations. Open returns
	// [store.ErrMissing] if the file does not exist.
	Existing Mode = iota
	// Create is like Existing, but creates the file if it does not exist.
	Create
	// ReadOnly opens a database without changing it or leaving files next to it, and works even in a read-only folder.
	// Open returns [store.ErrOlder] if reading requires a migration that has not been applied. It returns
	// [store.ErrMissing] if the file has no tables yet, because its creation was interrupted.
	ReadOnly
)

// Config tells [Open] which database file to open and how. Only Path is required.
type Config struct {
	// Path is the file's path. It is never interpreted as a URI or as ":memory:".
	Path string
	// Mode says whether the file may be created or changed. The default is Existing.
	Mode Mode
	// Virtual gives the database a virtual clock, which lets tests and simulations control the time. Open returns
	// [store.ErrNotVirtual] if the database already has districts that run on real time. A database that has a virtual
	// clock keeps it even if Virtual is false.
	Virtual bool
	// Busy is how long a write waits for another process's lock before it fails with [store.ErrUnavailable]. The
	// default is 5 seconds.
	Busy time.Duration
	// Now returns the real time. The store uses it for leases and, unless the clock is virtual, for [Store.Now]. The
	// default is [time.Now].
	Now func() time.Time

	readMode   string // how read connections open the file; see chooseReadMode
	draft      bool   // do not flush commits to disk; set by writeDraft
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

// readConns is the maximum number of read connections.
const readConns = 4

// Open opens the motcua database at config.Path, and applies pending schema migrations unless config.Mode is
// [ReadOnly]. The caller must close the store.
//
// The most common errors are:
//
//   - [store.ErrMissing] if the file does not exist and the mode is not [Create]
//   - [store.ErrForeign] if the file belongs to another program
//   - [store.ErrNewer] if a newer release of motcua has migrated the file
//   - [store.ErrEdition] if the file comes from an incompatible release; the file and its -wal are left unchanged
//   - [store.ErrCorrupt] if the file is damaged or is not a database
//   - [store.ErrUnavailable] if the file cannot be opened
func Open(ctx context.Context, config Config) (*Store, error) {
	if config.Path == "" { // SQLite would open a temporary database, and delete it on closing
		return nil, fmt.Errorf("%w: set Config.Path to the database's file", store.ErrInvalid)
	}

	config = config.withDefaults()
	s, err := open(ctx, config)
	if err != nil {
		return nil, fmt.Errorf("open %s: %w", config.Path, translate(err))
	}
	return s, nil
}

// WasUpgraded reports whether [Open] migrated the database from the schema of an older release. Any server that still
// runs the older release can then no longer write, and must be restarted with this release. WasUpgraded returns false
// if Open created the database.
func (s *Store) WasUpgraded() bool { return s.wasUpgraded }

// open does the work of [Open], which wraps the error.
func open(ctx context.Context, config Config) (*Store, error) {
	named := config.Path
	config.Path = RealPath(named)

	if err := checkEditionUntouched(ctx, config); err != nil {
		return nil, err
	}

	// A read-only store must leave no files next to the database, so it may have to read a temporary copy.
	var tempDir string
	if config.Mode == ReadOnly {
		var err error
		tempDir, err = config.chooseReadMode()
		if err != nil {
			return nil, err
		}
	}

	// Inspect the file before connecting the writer, which would switch even another program's file to WAL mode.
	upToDate, err := probe(ctx, config)
	if err != nil {
		return nil, errors.Join(err, os.RemoveAll(tempDir))
	}
	// In read-only mode, upToDate is false only if no migration at all has been applied.
	if !upToDate && config.Mode == ReadOnly {
		err := fmt.Errorf("%w: the file exists but has no tables yet", store.ErrMissing)
		return nil, errors.Join(err, os.RemoveAll(tempDir))
	}

	// A writer watches the path as it was given, so that it also notices if a link is pointed at another file.
	s := newStore(named, config.Now)
	if config.Mode == ReadOnly {
		s.path = config.Path
	}
	s.tempDir = tempDir
	s.migrations = config.migrations
	s.version = config.migrations.Count()
	if config.Mode != ReadOnly {
		makePrivate(config.Path)
		s.writer, err = connect(ctx, config, false)
		if err != nil { // tempDir needs no cleanup, because only read-only mode sets it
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

// RealPath returns path with its symbolic links resolved. SQLite keeps a database's -wal and -shm files next to that
// file, and not next to a link. If the file does not exist or cannot be reached, RealPath returns path unchanged.
func RealPath(path string) string {
	if target, err := filepath.EvalSymlinks(path); err == nil {
		return target
	}
	return path
}

// newStore returns a Store for the given path, without opening the file. The caller must set up the connections. The
// given function must return the wall-clock time.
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

// prepare completes a Store that is being opened. It migrates the schema unless upToDate is true, and sets up the
// connections for writing and reading. It then caches whether the database has a virtual clock, and whether it is a
// backup.
func (s *Store) prepare(ctx context.Context, config Config, upToDate bool) (err error) {
	if !upToDate { // s.writer is set, because open rejects an outdated schema in read-only mode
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

	_, s.virtual, err = s.Clock(ctx)
	if err != nil {
		return err
	}
	s.copy, err = s.CopyInfo(ctx)
	return err
}

// prepareWriter reserves the only write connection as s.conn until the store is closed. Migrations must already have
// run, because they need that connection too. If config.Virtual is set, prepareWriter also gives the database a virtual
// clock.
func (s *Store) prepareWriter(ctx context.Context, config Config) (err error) {
	s.conn, err = s.writer.Connx(ctx)
	if err != nil {
		return err
	}
	if err := s.recordPlace(ctx); err != nil {
		return err
	}
	if !config.draft { // a backup becomes a database of its own only when it is put into use
		if err := s.identify(ctx); err != nil {
			return err
		}
	}

	if config.Virtual {
		return s.makeVirtual(ctx)
	}
	return nil
}

// probe inspects the database file before the store opens it, and reports whether the schema is up to date. It returns
// an error if the file must not be opened, for example because it belongs to another program.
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
	case info.Size() == 0: // creating the file was interrupted, or another process has just started to create it
		return false, nil
	}

	// A process that is killed while it switches a new file to WAL mode can leave a -journal file. SQLite must roll
	// that back before it can read anything, so allow writing. In read-only mode, keep the choice of chooseReadMode.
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

	// Read the tables before the header, because another process may be creating the file. If the tables exist, the
	// later read is sure to see the application ID.
	var tables []string
	if err := db.SelectContext(ctx, &tables, sqlTables); err != nil {
		return false, err
	}
	head, err := readHeader(ctx, db)
	if err != nil {
		return false, err
	}

	// The first migration sets the application ID. Accept a file without an ID only if it has no tables of another
	// program.
	isUnclaimed := head.application == 0 && onlyBookkeeping(tables)
	if head.application != applicationID && !isUnclaimed {
		return false, store.ErrForeign
	}
	if !isUnclaimed && head.edition != sqlstore.Edition && head.edition != sharedEdition {
		return false, store.ErrEdition
	}

	if !slices.Contains(tables, versionTable) { // no migration has been committed, so all are pending
		return false, nil
	}
	return probeMigrations(ctx, config, db)
}

// probeMigrations reports whether a database can be opened without first applying schema migrations. In read-only mode,
// an older schema is enough if the store can still read it.
//
// It returns an error if the database must not be opened. For example, a newer release may have migrated it.
func probeMigrations(ctx context.Context, config Config, db *sqlx.DB) (upToDate bool, err error) {
	var applied int64
	if err := db.GetContext(ctx, &applied, sqlVersion); err != nil {
		return false, err
	}
	known := config.migrations.Count()
	if err := sqlstore.CheckVersion(applied, known); err != nil {
		return false, err
	}
	if err := config.migrations.CheckHistory(ctx, applied, queryOf(db)); err != nil {
		return false, err
	}

	if config.Mode == ReadOnly { // a read-only store cannot migrate, but may not need the pending migrations
		return true, config.migrations.CheckReadable(applied)
	}

	// Refuse to write to a copy that was made for auditors, because it lacks data that an engine needs. Do so before
	// any migration changes the copy.
	mark, err := readCopyMark(ctx, db)
	if err != nil {
		return false, err
	}
	if mark.ForAudit {
		return false, ErrForAudit
	}
	return applied == known, nil
}

// queryOf returns a function that runs statements of package sqlstore on db.
func queryOf(db *sqlx.DB) sqlstore.Query {
	return func(ctx context.Context, dest any, statement string, args ...any) error {
		return db.SelectContext(ctx, dest, fromPostgres.Replace(statement), args...)
	}
}

// onlyBookkeeping reports whether a database with the given tables can be treated as new and empty. It allows only the
// two tables that the migration tool goose creates for an application that shares the file.
func onlyBookkeeping(tables []string) bool {
	for _, t := range tables {
		if t != "goose_db_version" && t != "sqlite_sequence" {
			return false
		}
	}
	return true
}

// connect opens a connection pool for the database at config.Path, and checks that it works. isReadOnly selects a
// read-only pool.
//
// For a write pool in mode [Create], connect creates a missing file itself, because SQLite would make the file readable
// by all users.
func connect(ctx context.Context, config Config, isReadOnly bool) (*sqlx.DB, error) {
	if config.Mode == Create && !isReadOnly {
		createPrivate(config.Path)
	}

	db, err := sqlx.Open("sqlite", config.dsn(isReadOnly))
	if err != nil {
		return nil, err
	}
	if err := ping(ctx, db, config.Busy); err != nil {
		db.Close()
		return nil, err
	}
	return db, nil
}

// dsn returns the SQLite data source name for a connection. Pass true for a read connection, and false for a write
// connection. The name includes the pragmas, so that they apply to every connection that the pool opens.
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
	params.Add("_pragma", "query_only(1)") // forbid writes even if the mode is "rw"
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

	// Use 32 MB both for the page cache and for the WAL, because commits rewrite the same index pages repeatedly. With
	// SQLite's defaults (2 MB and 4 MB), the writer spends a quarter of its time rereading and checkpointing those
	// pages. The price is a longer WAL checkpoint: with 16 busy callers, the 99th percentile of latency is 30 ms
	// instead of 15 ms.
	params.Add("_pragma", "cache_size(-32768)")
	params.Add("_pragma", "wal_autocheckpoint(8000)")
}

// ping opens the pool's first connection, and retries for up to timeout while the file is locked. The retries are
// needed because SQLite ignores its own busy timeout when it switches a new file to WAL mode.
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

// ErrUnfinished is returned by [Open] in mode [ReadOnly] if the database or its folder is write-protected, and the -wal
// file holds commits. Merging those commits into the database requires write access.
var ErrUnfinished = errors.New("its -wal file holds commits, and its folder is not writable")

// immutable is the value of Config.readMode that makes SQLite read the file without locks, and ignore its -wal.
const immutable = "immutable"

// chooseReadMode decides how a read-only store opens its database, and sets c.readMode. The aim is to leave the file
// and its folder unchanged. This takes care, because even a read-only SQLite connection normally leaves its write-ahead
// log (-wal) and the log's index (-shm) behind. The first matching rule applies:
//
//   - If the file or its folder is write-protected, nobody is expected to write, so the file is read without locks.
//     Such a read cannot see commits in the -wal. If there are any, chooseReadMode returns [ErrUnfinished].
//   - If the -wal has commits but there is no -shm, somebody has copied the files here. chooseReadMode copies both to a
//     temporary folder, and points c.Path at the copy. It returns the folder, which the caller must remove.
//   - If the -wal has commits, it belongs to a running or killed writer. The file is opened read-only, because closing
//     a read-write connection could merge the commits into the file.
//   - Otherwise the file is opened read-write but never written. SQLite then removes its extra files when the last
//     connection closes.
func (c *Config) chooseReadMode() (tempDir string, err error) {
	// There is nothing to read if the path is inaccessible, a folder or an empty file. The caller reports these
	// problems later.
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
	case !errors.Is(err, fs.ErrNotExist): // the -wal might hold commits, so no mode is known to be safe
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

// isReadOnlyDir reports whether files cannot be created in folder. It finds out by creating and removing a temporary
// file.
func isReadOnlyDir(folder string) bool {
	f, err := os.CreateTemp(folder, ".motcua-*")
	if err != nil {
		return true
	}
	return errors.Join(f.Close(), os.Remove(f.Name())) != nil
}

// copyToTemp copies the database at path and its -wal file to a new temporary folder. It returns the folder, which the
// caller must remove.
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
