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

// OpenMode says what opening a database may do to it.
type OpenMode uint8

// The modes of opening a database.
const (
	Existing OpenMode = iota // the database must exist
	Create                   // the database is created if it is missing
	ReadOnly                 // the database must exist, and no byte of it changes
	Migrate                  // like Create, and on Citus existing tables are distributed
)

// OpenStore opens a SQLite file or a PostgreSQL database. With virtual, a new one gets a virtual clock. The errors are
// worded for the user.
func (a *App) OpenStore(ctx context.Context, db string, mode OpenMode, virtual bool) (store.Store, error) {
	if isMalformedAddress(db) {
		return nil, openError(db, mode, store.ErrInvalid)
	}
	if IsPostgres(db) {
		return a.openPostgres(ctx, db, mode, virtual)
	}

	// The other modes may create a database, and an empty file serves for that.
	if mode == Existing || mode == ReadOnly {
		if err := CheckNotTruncated(db); err != nil {
			return nil, err
		}
	}
	// Opening for writing would mix the foreign -wal into the file for good. A reader changes nothing, so it is let
	// through, although what it reads may be such a mixture.
	if mode != ReadOnly && HasForeignWAL(db) {
		message := i18n.T("the database file %q was replaced, but the -wal file next to it belongs to the earlier database", db)
		return nil, &ExitError{Status: StatusFailed, Message: message, Cause: store.ErrCorrupt}
	}

	config := sqlite.Config{Path: db, Mode: sqliteModes[mode], Virtual: virtual, RemoveExternalCases: a.RemoveExternal}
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

// HasForeignWAL reports whether a backup was copied over a database whose -wal is still there. SQLite would mix the
// two. The process must not have the database open, because closing any descriptor of a file drops its locks.
func HasForeignWAL(db string) bool {
	// This is only a precaution: if a file cannot be examined, the answer is no, and opening the database reports any
	// real problem.
	wal, err := os.Stat(db + "-wal")
	if err != nil {
		return false // usually there is no -wal
	}
	if wal.Size() == 0 {
		return false // it holds no pages to mix in
	}

	file, err := os.Open(db)
	if err != nil {
		return false
	}
	defer file.Close()

	// One byte of SQLite's header says whether the file uses a WAL. A backup gets a WAL only
	// when it is first opened for writing.
	const formatOffset, withoutWAL = 18, 1
	var format [1]byte
	if _, err := file.ReadAt(format[:], formatOffset); err != nil {
		return false
	}
	return format[0] == withoutWAL
}

// CheckNotTruncated refuses a database file of zero bytes, as a failed copy leaves it. SQLite would take it for a new
// database.
func CheckNotTruncated(db string) error {
	info, err := os.Stat(db)
	if err != nil {
		return nil // other problems show when the database is opened
	}
	if !info.Mode().IsRegular() || info.Size() > 0 {
		return nil
	}
	return BadInput("%q is an empty file, perhaps because a copy failed; copy it again, or restore a backup with motcua restore FILE. For a new installation, run motcua migrate", Redact(db))
}

func (a *App) openPostgres(ctx context.Context, db string, mode OpenMode, virtual bool) (store.Store, error) {
	st, err := postgres.Open(ctx, postgres.Config{
		URL:                 db,
		Mode:                postgresModes[mode],
		Virtual:             virtual,
		Unsafe:              a.Unsafe,
		RemoveExternalCases: a.RemoveExternal,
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

// OpenEmptyStore opens a database with a virtual clock for a simulation. It refuses a database that has a district.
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

// NotEmptyError refuses a database that should be empty.
func NotEmptyError(db string) error {
	return BadInput("%q already contains data and was not changed; choose another database", Redact(db))
}

// IsStoreMissing reports whether --db does not exist yet. Other problems show when it is opened.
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

// unsafeServerError lists the settings for which a server is refused, one per line.
func unsafeServerError(e *postgres.SettingsError) error {
	text := i18n.T("the PostgreSQL server does not meet the requirements:")
	for _, s := range e.Settings {
		text = i18n.T("%v\n  %v", text, s.Text())
	}
	return &ExitError{Status: StatusFailed, Message: i18n.T("%v\n  fix the server's settings, or pass --unsafe and risk losing acknowledged commands", text)}
}

// openError explains why a database could not be opened.
func openError(db string, mode OpenMode, err error) error {
	name := Redact(db)
	if edition, ok := errors.AsType[*store.EditionError](err); ok {
		return incompatibleError(name, edition)
	}
	if external, ok := errors.AsType[*store.ExternalCasesError](err); ok {
		return BadInput("%q was not upgraded, because it holds copies of cases from an external system, which this version no longer stores (cases: %d, lists: %d). The upgrade removes these copies permanently, with their personal data; journals, configuration logs and checkpoints are kept. Keep a backup made with motcua 0.4.0 if you need them, and confirm with motcua migrate --remove-external-cases",
			name, external.Cases, external.Lists)
	}

	switch {
	// This is an ErrMissing too, but motcua creates only the tables of a PostgreSQL database, so the advice differs.
	case sqlState(err) == stateUnknownDatabase:
		return BadInput("database %q does not exist on the server; create it with createdb", name)
	// These modes create what is missing, so the error means that this role may not create the tables.
	case errors.Is(err, store.ErrMissing) && (mode == Create || mode == Migrate):
		return BadInput("%q has no tables yet, and only its owner can create them; run motcua migrate with the owner's URL", name)
	case errors.Is(err, store.ErrMissing):
		return BadInput("no database %q; create it with motcua district load or motcua migrate. If it was lost, do not create it: restore a backup with motcua restore FILE", name)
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
	case errors.Is(err, store.ErrForeign):
		return Failed(RedactError(db, err), "%q is not a motcua database", name)
	case errors.Is(err, postgres.ErrNotGranted):
		return Failed(RedactError(db, err),
			"the role motcua_app has no privileges on the tables of %q; if the database is new, run motcua migrate with the owner's URL; if it comes from a dump, restore it again with its privileges, that is, without -x or --no-privileges", name)
	case sqlState(err) == stateInsufficientPrivilege:
		return Failed(RedactError(db, err),
			"the role in %q lacks privileges; ask an administrator to run create role motcua_app nologin (once), then grant motcua_app to that role", name)
	}
	return Failed(RedactError(db, err), "cannot open database %q", name)
}

// incompatibleError refuses a database or a backup of another schema edition, and names the release that opens it.
func incompatibleError(name string, cause *store.EditionError) error {
	release := i18n.T("the release that wrote it")
	if cause.Release != "" {
		release = i18n.Verbatim("motcua " + cause.Release)
	}
	message := i18n.T("%q was written by an incompatible release of motcua, and was not changed; open it with %v, or create a new database in another folder", name, release)
	return &ExitError{Status: StatusFailed, Message: message, Cause: cause}
}

// sqlState returns the SQLSTATE of an error, or "".
func sqlState(err error) string {
	var withState interface{ SQLState() string }
	if errors.As(err, &withState) {
		return withState.SQLState()
	}
	return ""
}

// IsPostgres reports whether db is a PostgreSQL address and not a file.
func IsPostgres(db string) bool {
	scheme, _, found := strings.Cut(db, "://")
	return found && (strings.EqualFold(scheme, "postgres") || strings.EqualFold(scheme, "postgresql"))
}

// isMalformedAddress reports whether db looks like a mistyped address. It must not be used as a file name or printed,
// because it may contain a password.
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

// otherAddress matches the ways in which other programs name a database. A host or a user has at least two letters,
// unlike a drive of Windows, and a port at least three digits, unlike the minutes in the name of a backup.
var otherAddress = regexp.MustCompile(`^\s*(host|hostaddr|port|user|dbname|service|sslmode|server)\s*=` + // host=db port=5432
	`|^([\w.-]+@)?([\w.-]{2,}|\[[0-9a-f:]+\]):\d{3,5}($|[/,?])` + // db:5432/motcua
	`|^[\w.-]{2,}:[^/\\]*@`) // motcua:password@db
