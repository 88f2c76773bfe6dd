package cli

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"regexp"
	"strings"

	"github.com/motcua/motcua/adapters/postgres"
	"github.com/motcua/motcua/adapters/sqlite"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/store"
)

// OpenMode says whether [App.OpenStore] may create or modify a database.
type OpenMode uint8

// The modes of opening a database.
const (
	Existing OpenMode = iota // the database must exist
	Create                   // the database is created if it is missing
	ReadOnly                 // the database must exist, and is not modified
	// like Create, and also spreads existing tables over the nodes of a Citus (sharded PostgreSQL) cluster
	Migrate
)

// OpenStore opens the database db, which is the path of a SQLite file or a PostgreSQL URL. If virtual is true, a new
// database gets a virtual clock. The errors are ready to show to the user, and contain no passwords.
func (a *App) OpenStore(ctx context.Context, db string, mode OpenMode, virtual bool) (store.Store, error) {
	if isMalformedAddress(db) {
		return nil, openError(db, mode, store.ErrInvalid)
	}
	if IsPostgres(db) {
		return a.openPostgres(ctx, db, mode, virtual)
	}

	// Reject an empty file, except in the modes that may create a database in it.
	if mode == Existing || mode == ReadOnly {
		if err := CheckNotTruncated(db); err != nil {
			return nil, err
		}
	}
	// If somebody copied a backup over the database, the old write-ahead log (-wal file) may still be there. Opening
	// for writing would apply that log and corrupt the file. Reading does no damage, although it may see a mixture of
	// both databases.
	if mode != ReadOnly && HasForeignWAL(db) {
		message := i18n.T("the database file %q was replaced, but the -wal file next to it belongs to the earlier database", db)
		return nil, &ExitError{Status: StatusFailed, Message: message, Cause: store.ErrCorrupt}
	}

	config := sqlite.Config{Path: db, Mode: sqliteModes[mode], Virtual: virtual}
	st, err := sqlite.Open(ctx, config)
	if err != nil {
		return nil, openError(db, mode, err)
	}
	return st, nil
}

var sqliteModes = map[OpenMode]sqlite.Mode{
	Existing: sqlite.Existing,
	Create:   sqlite.Create,
	ReadOnly: sqlite.ReadOnly,
	Migrate:  sqlite.Create,
}

// HasForeignWAL reports whether the SQLite file db has a -wal file (write-ahead log) that belongs to a different
// database. That happens when somebody copies a backup over a database and leaves the old -wal file in place. SQLite
// would corrupt the backup by applying that log.
//
// Do not call it while this process has the database open, because closing any descriptor of a file releases the
// process's locks on that file.
func HasForeignWAL(db string) bool {
	// This check is only a precaution, so return false if a file cannot be read. Opening the database will report any
	// real problem.
	wal, err := os.Stat(sqlite.RealPath(db) + "-wal")
	if err != nil {
		return false // usually there is no -wal
	}
	if wal.Size() == 0 {
		return false // an empty log can do no harm
	}

	file, err := os.Open(db)
	if err != nil {
		return false
	}
	defer file.Close()

	// One byte of SQLite's header says whether the file uses a WAL. A backup does not use a WAL until it is first
	// opened for writing, so any -wal file next to it must be another database's.
	const formatOffset, withoutWAL = 18, 1
	var format [1]byte
	if _, err := file.ReadAt(format[:], formatOffset); err != nil {
		return false
	}
	return format[0] == withoutWAL
}

// CheckNotTruncated returns an error if the SQLite file db exists but is empty, as it may be after a failed copy.
// SQLite would silently treat that file as a new database.
func CheckNotTruncated(db string) error {
	info, err := os.Stat(db)
	if err != nil {
		return nil // opening the database will report any real problem
	}
	if !info.Mode().IsRegular() || info.Size() > 0 {
		return nil
	}
	return BadInput("%q is an empty file, perhaps because a copy failed; copy it again, or restore a backup with motcua restore FILE. For a new installation, run motcua migrate", Redact(db))
}

func (a *App) openPostgres(ctx context.Context, db string, mode OpenMode, virtual bool) (store.Store, error) {
	st, err := postgres.Open(ctx, postgres.Config{
		URL:     db,
		Mode:    postgresModes[mode],
		Virtual: virtual,
		Unsafe:  a.Unsafe,
	})
	if unsafe, ok := errors.AsType[*postgres.SettingsError](err); ok {
		return nil, unsafeServerError(unsafe)
	}
	if err != nil {
		return nil, openError(db, mode, err)
	}

	if a.Unsafe {
		for _, setting := range st.Refused() {
			fmt.Fprintf(a.Err, "%s: %s: %s\n", a.Name, a.Tr("UNSAFE"), setting.Text().In(a.Lang))
		}
	}
	return st, nil
}

var postgresModes = map[OpenMode]postgres.Mode{
	Existing: postgres.Existing,
	Create:   postgres.Create,
	ReadOnly: postgres.ReadOnly,
	Migrate:  postgres.Migrate,
}

// OpenEmptyStore opens or creates a database for a simulation, with a virtual clock. It returns an error if the
// database already contains a district.
func (a *App) OpenEmptyStore(ctx context.Context, db string) (store.Store, error) {
	st, err := a.OpenStore(ctx, db, Create, true)
	if err != nil {
		return nil, err
	}

	districts, err := st.Districts(ctx)
	if err != nil {
		_ = st.Close() // the first error is the one to report
		return nil, Failed(err, "cannot read database %q", Redact(db))
	}
	if len(districts) > 0 {
		_ = st.Close()
		return nil, NotEmptyError(db)
	}
	return st, nil
}

// NotEmptyError returns the error for a command that needs an empty database but found data in db.
func NotEmptyError(db string) error {
	return BadInput("%q already contains data and was not changed; choose another database", Redact(db))
}

// IsStoreMissing reports whether the database named by --db has not been created yet. It returns false for any other
// problem, which is reported when the database is opened.
func (a *App) IsStoreMissing(ctx context.Context) bool {
	if !IsPostgres(a.DB) {
		_, err := os.Stat(a.DB)
		return errors.Is(err, fs.ErrNotExist)
	}

	st, err := postgres.Open(ctx, postgres.Config{URL: a.DB, Mode: postgres.ReadOnly, Unsafe: true})
	if err != nil {
		return errors.Is(err, store.ErrMissing)
	}
	_ = st.Close()
	return false
}

// unsafeServerError returns the error for a PostgreSQL server with unsafe settings, such as those that could lose
// committed data. The message lists the settings, one per line.
func unsafeServerError(e *postgres.SettingsError) error {
	text := i18n.T("the PostgreSQL server does not meet the requirements:")
	for _, s := range e.Settings {
		text = i18n.T("%v\n  %v", text, s.Text())
	}
	return &ExitError{Status: StatusFailed, Message: i18n.T("%v\n  fix the server's settings, or pass --unsafe and risk losing acknowledged commands", text)}
}

// openError converts an error from opening the database db into a message for the user, with advice where the cause is
// known. Passwords are removed from the message.
func openError(db string, mode OpenMode, err error) error {
	name := Redact(db)
	if invalid, ok := errors.AsType[*postgres.URLError](err); ok {
		return BadInput("cannot use the URL %q: %v", name, i18n.ErrorText(invalid.Reason))
	}

	switch {
	// Check this before ErrMissing, which it also matches. The advice differs, because motcua creates only the tables
	// of a PostgreSQL database, and not the database itself.
	case postgres.SQLState(err) == stateUnknownDatabase:
		return BadInput("database %q does not exist on the server; create it with createdb", name)
	// These modes create missing tables, so the error means that the PostgreSQL role lacks the right to do so.
	case errors.Is(err, store.ErrMissing) && (mode == Create || mode == Migrate):
		return BadInput("%q has no tables yet, and only its owner can create them; run motcua migrate with the owner's URL", name)
	case errors.Is(err, store.ErrMissing):
		return BadInput("no database %q; create it with motcua district load FILE or motcua migrate. If it was lost, do not create it: restore a backup with motcua restore FILE", name)
	case errors.Is(err, sqlite.ErrUnfinished):
		return BadInput("%q is in a read-only folder, and its -wal file holds data that is not in the main file yet; copy both files to a writable folder and use the copy", name)
	case errors.Is(err, sqlite.ErrForAudit):
		return BadInput("%q is an audit copy without personal values, and is read-only", name)
	case errors.Is(err, store.ErrNotVirtual):
		return BadInput("%q already contains data that was recorded with the real clock; a virtual clock needs a new database", name)
	case errors.Is(err, store.ErrInvalid):
		return BadInput("%q is not a valid URL; expected one like postgres://motcua@localhost/motcua", name)
	case errors.Is(err, store.ErrNewer):
		return BadInput("%q was written by a newer version of motcua; upgrade the program", name)
	case errors.Is(err, store.ErrOlder):
		return BadInput("%q was written by an older version of motcua; upgrade it with motcua migrate (on PostgreSQL, with the owner's URL)", name)
	case errors.Is(err, store.ErrEdition):
		message := i18n.T("%q was written by an incompatible release of motcua, and was not changed; open it with the release that wrote it, or create a new database in another folder", name)
		return &ExitError{Status: StatusFailed, Message: message, Cause: err}
	case errors.Is(err, store.ErrForeign):
		return Failed(RedactError(db, err), "%q is not a motcua database", name)
	case errors.Is(err, postgres.ErrNotGranted):
		return Failed(RedactError(db, err),
			"the role motcua_app has no privileges on the tables of %q; if the database is new, run motcua migrate with the owner's URL; if it comes from a dump, restore it again with its privileges, that is, without -x or --no-privileges", name)
	case postgres.SQLState(err) == stateInsufficientPrivilege:
		return Failed(RedactError(db, err),
			`the PostgreSQL user in %q lacks privileges; ask a database administrator to run "create role motcua_app nologin" (once), and then to grant motcua_app to that user`, name)
	}
	return Failed(RedactError(db, err), "cannot open database %q", name)
}

// IsPostgres reports whether db is a PostgreSQL URL rather than the path of a SQLite file.
func IsPostgres(db string) bool {
	scheme, _, found := strings.Cut(db, "://")
	return found && (strings.EqualFold(scheme, "postgres") || strings.EqualFold(scheme, "postgresql"))
}

// isMalformedAddress reports whether db looks like a database address but is not a postgres:// URL, as in "host=db
// password=x". Such a value must not be used as a file name or printed, because it may contain a password.
func isMalformedAddress(db string) bool {
	if IsPostgres(db) {
		return false
	}

	lower := strings.ToLower(db)
	hasScheme := strings.Contains(lower, "://") ||
		strings.HasPrefix(lower, "postgres:") ||
		strings.HasPrefix(lower, "postgresql:")
	return hasScheme || strings.Contains(lower, "password=") || otherAddress.MatchString(lower)
}

// otherAddress matches database addresses in the formats of other programs, such as "host=db port=5432". It must not
// match file names such as "c:\motcua.db" or "backup-10:30". A host or user therefore needs at least two characters,
// and a port at least three digits.
var otherAddress = regexp.MustCompile(`^\s*(host|hostaddr|port|user|dbname|service|sslmode|server)\s*=` + // host=db port=5432
	`|^([\w.-]+@)?([\w.-]{2,}|\[[0-9a-f:]+\]):\d{3,5}($|[/,?])` + // db:5432/motcua
	`|^[\w.-]{2,}:[^/\\]*@`) // motcua:password@db
