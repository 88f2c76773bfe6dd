package server

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"github.com/motcua/motcua/cmd/internal/cli"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/admin/adminview"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view"
)

// Backups makes a copy of the database every night. It goes by what a file contains, because a folder may also have the
// backups of a database that was lost, or of a copy. It must not be copied after first use.
type Backups struct {
	// Folder holds the backups, and is created if it is missing. If it is "", no backups are made.
	Folder string
	// Engine has the database.
	Engine *engine.Engine
	// Write writes and verifies a backup, atomically. It returns the cases that are damaged in it.
	Write func(ctx context.Context, file string) ([]view.DamagedCase, error)
	// Log, if set, is told of the files that are left alone, and of a backup with damaged cases.
	Log *slog.Logger

	since  atomic.Pointer[time.Time] // when the server started, or last found the database empty
	newest atomic.Pointer[string]    // the database's newest backup, once Ensure has found one
	others atomic.Pointer[[]string]  // the backups of other databases that Ensure has found
}

// A backup is due from backupHour, local time. A machine that is off at night makes it in the morning. Its name is the
// stem of its day, perhaps a dot and a number, and ".db".
const (
	backupHour     = 2
	backupsKept    = 14
	backupStem     = "motcua-2006-01-02"
	backupInterval = 10 * time.Minute
)

var backupName = regexp.MustCompile(`^motcua-\d{4}-\d\d-\d\d(\.\d+)?\.db$`)

// CheckNoBackups is for a database db that is missing or empty. It fails if a folder has a nightly backup with data, or
// one that cannot be read, or if [FindRescued] finds a file. The database has then probably been lost, and must not be
// set up anew.
func CheckNoBackups(ctx context.Context, folder, db string) error {
	if rescued, ok := FindRescued(folder, db); ok {
		return cli.BadInput("the database is missing or empty; check --db. %v", rescued.Advice(db))
	}

	hasIncompatible := false
	command := restoreCommand(ctx, folder, db, func(backup cli.BackupFile, err error) bool {
		if errors.Is(err, store.ErrEdition) { // a restore would refuse it
			hasIncompatible = true
			return false
		}
		if err != nil { // a file that cannot be read may have data
			return true
		}
		return backup.HasData // the backup of an empty database is no sign of a loss
	})

	switch {
	case command != "":
		return cli.BadInput("the database is missing or empty, but %q has backups. Check --db, or restore the newest one:\n  %s\nIf you do want a new set-up, put the database in another folder, or move those backups away first.", folder, command)
	case hasIncompatible:
		return cli.BadInput("%q has backups of an incompatible release of motcua; put the new database in another folder, so that they stay as they are", folder)
	}
	return nil
}

// Rescued is a file that [sqlite.Store.Rescue] has saved beside a database.
type Rescued struct {
	File string
	At   time.Time // when it was saved
}

// FindRescued returns the newest rescued file beside db. It reports false if there is none, or if a nightly backup in
// folder is newer: the rescued file is then left over from an earlier loss, and lacks the work done since. It also
// reports false if db is on PostgreSQL, where nothing is rescued.
func FindRescued(folder, db string) (newest Rescued, isFound bool) {
	if cli.IsPostgres(db) {
		return Rescued{}, false
	}

	dir := filepath.Dir(db)
	rescued, _ := fs.Glob(os.DirFS(dir), "rescued-*.db") // the pattern is valid
	for i := range rescued {
		rescued[i] = filepath.Join(dir, rescued[i])
	}

	// The rescued files come last, so that one of them wins over a backup with the same time of modification.
	for _, file := range slices.Concat(backupFiles(folder), rescued) {
		info, err := os.Stat(file)
		if err != nil { // such as a file that was removed after the listing; without a time it cannot be ranked
			continue
		}
		if !info.ModTime().Before(newest.At) {
			newest = Rescued{File: file, At: info.ModTime()}
		}
	}
	if !slices.Contains(rescued, newest.File) {
		return Rescued{}, false
	}
	return newest, true
}

// Advice says, in full sentences, how to put the file in the place of db. The file is copied and not renamed, because
// SQLite destroys a database that it opens beside the -wal of another.
func (r Rescued) Advice(db string) i18n.Text {
	return i18n.T("The server saved the data as %[1]q at %[3]s. Unless you have a later backup, move what is left of %[2]q (also its -wal and -shm files) to another folder, and then copy %[1]q to %[2]q. Delete the rescued file after the next backup.", r.File, db, r.At.Format("15:04 02/01/2006"))
}

// CheckNotSetUpAnew fails if a folder has nightly backups of districts of the database db, which is open as st, and all
// of them come from another set-up. The database has then taken the place of a lost one, and would issue its numbers
// again.
func CheckNotSetUpAnew(ctx context.Context, folder, db string, st store.Store) error {
	// A district's secret tells it from one that was set up again under the same name. A file that cannot be read has
	// no secrets to compare, so its error is not needed.
	hasOwn := false
	command := restoreCommand(ctx, folder, db, func(backup cli.BackupFile, _ error) (isOfOtherSetup bool) {
		for district, theirs := range backup.Secrets {
			ours, err := st.Secret(ctx, district)
			if err != nil { // such as for a district that the database does not have
				continue
			}
			if bytes.Equal(ours, theirs) {
				hasOwn = true
			} else {
				isOfOtherSetup = true
			}
		}
		return isOfOtherSetup
	})

	// A backup of this very set-up shows that it has been in use with this folder before. The other files then only
	// raise the alert backup_foreign, and do not keep the server from starting.
	if hasOwn || command == "" {
		return nil
	}
	return cli.BadInput("this database was newly set up, but %q has backups of the same district from another database, so case numbers could be issued twice. Check --db, or move this database away and restore the newest backup:\n  %s\nIf you do want a new set-up, name another folder with --backups.", folder, command)
}

// AdviseOfDamage adds the way out to an error which says that the SQLite file db is corrupt. It returns other errors
// unchanged.
func AdviseOfDamage(ctx context.Context, folder, db string, err error) error {
	damage, ok := errors.AsType[i18n.Error](err)
	if !ok || !errors.Is(err, store.ErrCorrupt) || cli.IsPostgres(db) {
		return err
	}

	message := i18n.Join([]i18n.Text{damage.Text(), remedyOfDamage(ctx, folder, db)}, "\n")
	return &cli.ExitError{Status: cli.StatusFailed, Cause: err, Message: message}
}

// remedyOfDamage returns the way out of a corrupt database: a rescued file, else removing a foreign -wal, else a
// restore.
func remedyOfDamage(ctx context.Context, folder, db string) i18n.Text {
	if rescued, ok := FindRescued(folder, db); ok {
		return rescued.Advice(db)
	}
	// A backup was probably copied over the database while the -wal of the old one was still there. SQLite mixes them.
	if cli.HasForeignWAL(db) {
		return i18n.T("The database file itself may be intact. Move only its -wal and -shm files to another folder, and try again. Until then, do not open it with another program.")
	}

	// The command is advice to follow, so it must not name a backup that is unreadable or empty. CheckNoBackups counts
	// an unreadable one, because it asks whether data may exist.
	command := restoreCommand(ctx, folder, db, func(backup cli.BackupFile, err error) bool {
		if err != nil {
			return false
		}
		return backup.HasData
	})
	if command == "" { // the operator may keep a backup elsewhere, and fills in its name
		command = `motcua restore FILE --db "` + db + `"`
	}
	return i18n.T("If --db is right, move the damaged database file with its -wal and -shm files to another folder and keep them. Then restore the newest backup:\n  %s", command)
}

// restoreCommand returns the command that restores into db the nightly backup with the latest content among those that
// match, or "" if none does.
func restoreCommand(ctx context.Context, folder, db string, matches func(cli.BackupFile, error) bool) (command string) {
	var latest time.Time
	for _, file := range backupFiles(folder) {
		backup, err := cli.ReadBackupFile(ctx, nil, file)
		if matches(backup, err) && !backup.At.Before(latest) {
			// %q would double the backslashes of Windows.
			command = `motcua restore "` + file + `" --db "` + cli.Redact(db) + `"`
			latest = backup.At
		}
	}
	return command
}

// BeforeConfirmLayout is the name, as a layout of package time, of the backup that is made before a clock is confirmed.
const BeforeConfirmLayout = "motcua-before-2006-01-02-1504.db"

// beforeConfirm makes a backup that is exempt from the removal of old ones, if any are made.
func (b *Backups) beforeConfirm(ctx context.Context) error {
	if b.Folder == "" {
		return nil
	}
	if err := os.MkdirAll(b.Folder, 0o700); err != nil {
		return err
	}
	_, err := b.Write(ctx, filepath.Join(b.Folder, time.Now().Format(BeforeConfirmLayout)))
	return err
}

// run makes backups until ctx ends, if there is a folder for them. While the clock is untrusted, it goes by the last
// trusted instant, because a backup that is named for a day in the future would pass for the newest.
func (b *Backups) run(ctx context.Context) {
	if b.Folder == "" {
		return
	}

	for ctx.Err() == nil {
		// If UntrustedClock fails, the backup is tried by the system clock rather than skipped.
		now := time.Now()
		if untrusted, _ := admin.UntrustedClock(ctx, b.Engine); untrusted != nil {
			now = untrusted.Trusted.Local()
		}

		err := b.Ensure(ctx, now)
		if ctx.Err() != nil { // a backup that the shutdown has interrupted is no failure
			return
		}
		if err != nil {
			b.Log.Error("the backup failed and will be retried", "folder", b.Folder, "error", err)
		}

		select {
		case <-ctx.Done():
		case <-time.After(backupInterval):
		}
	}
}

// Ensure makes the backup that is due at now, unless it exists. After making one, it removes the database's oldest
// backups beyond 14. An empty database gets no backup. One that awaits approval, or has a damaged case, removes none.
func (b *Backups) Ensure(ctx context.Context, now time.Time) error {
	stem := filepath.Join(b.Folder, now.Add(-backupHour*time.Hour).Format(backupStem))
	// b.newest may name a file that somebody has removed since, and the backup must then be made again.
	isOfToday := func(file string) bool { return strings.HasPrefix(file, stem) && exists(file) }
	// Most calls end here, and are spared opening each backup in the folder.
	if newest := b.newest.Load(); newest != nil && isOfToday(*newest) {
		return nil
	}

	isEmpty, err := admin.IsEmpty(ctx, b.Engine)
	if err != nil {
		return err
	}
	if isEmpty {
		b.since.Store(new(time.Now())) // puts off the alert about a missing backup
		return nil
	}

	// Today's backup may exist all the same, made before a restart or by another server.
	own := b.ownFiles(ctx)
	if len(own) > 0 { // the alert about the age of the backup needs this one even if today's fails below
		b.newest.Store(&own[len(own)-1])
	}
	if i := slices.IndexFunc(own, isOfToday); i >= 0 {
		b.newest.Store(&own[i])
		return nil
	}

	// A restored database awaits approval until somebody confirms that it is the one in use. Until then it may be a
	// copy for testing, which shares the folder with its original.
	mayBeCopy, err := cli.AwaitsApproval(ctx, b.Engine)
	if err != nil {
		return err
	}

	if err := os.MkdirAll(b.Folder, 0o700); err != nil {
		return err
	}
	file := unusedBackupName(stem, mayBeCopy)
	damaged, err := b.Write(ctx, file)
	if err != nil {
		return err
	}
	b.newest.Store(&file)
	if len(damaged) > 0 && b.Log != nil {
		b.Log.WarnContext(ctx, "the backup has damaged cases, so earlier backups are kept; run motcua audit replay",
			"file", file, "cases", len(damaged))
	}

	if mayBeCopy { // own may then have the original's backups, which the copy must not delete
		return nil
	}
	if len(damaged) > 0 { // only an earlier backup can repair the damage
		return nil
	}
	surplus := max(0, len(own)+1-backupsKept) // own lacks the new backup
	return removeBackups(own[:surplus])
}

// unusedBackupName returns the first of stem.db, stem.2.db, stem.3.db and so on that does not exist. A copy for testing
// leaves the plain name to its original.
func unusedBackupName(stem string, mayBeCopy bool) string {
	if plain := stem + ".db"; !mayBeCopy && !exists(plain) {
		return plain
	}

	for n := 2; ; n++ {
		if numbered := fmt.Sprintf("%s.%d.db", stem, n); !exists(numbered) {
			return numbered
		}
	}
}

// removeBackups removes files. One that is gone already is no error, because another server may share the folder.
func removeBackups(files []string) error {
	for _, file := range files {
		if err := os.Remove(file); err != nil && !errors.Is(err, fs.ErrNotExist) {
			return err
		}
	}
	return nil
}

// ownFiles returns the nightly backups of the database, the oldest day first. For the alerts, it stores in b.others the
// backups of other databases that have data.
func (b *Backups) ownFiles(ctx context.Context) (own []string) {
	var others []string
	defer b.others.Store(&others)

	for _, file := range backupFiles(b.Folder) {
		backup, err := cli.ReadBackupFile(ctx, b.Engine, file)
		if backup.IsOwn { // false after any error, so a file that cannot be read is not taken for the database's own
			own = append(own, file)
			continue
		}

		// Only a file that could be read is known to be another database's. It raises an alert only if it has data,
		// because otherwise there is nothing to restore from it.
		isReadable := err == nil
		if isReadable && backup.HasData {
			others = append(others, file)
		}
		// After a cancellation, the database's own backups cannot be read either, and the warning would mislead.
		if b.Log != nil && ctx.Err() == nil {
			b.Log.Warn("the backup folder has a file that may belong to another database, so the file is never deleted", "file", file, "error", err)
		}
	}
	return own
}

// backupFiles returns the files of a folder that are named like nightly backups, the oldest day first.
func backupFiles(folder string) (files []string) {
	entries, _ := os.ReadDir(folder) // a missing folder has none, and writing a backup reports other errors
	for _, entry := range entries {
		if backupName.MatchString(entry.Name()) {
			files = append(files, filepath.Join(folder, entry.Name()))
		}
	}
	return files
}

func exists(file string) bool {
	_, err := os.Lstat(file)
	return err == nil
}

// lastTime returns when the database's newest backup was made, or zero if none is known.
func (b *Backups) lastTime() time.Time {
	if newest := b.newest.Load(); newest != nil {
		if info, err := os.Stat(*newest); err == nil {
			return info.ModTime().UTC()
		}
	}
	return time.Time{}
}

// Somebody must act when the newest backup is older than backupAge, unless the server has started within backupGrace
// and is still making one.
const (
	backupAge   = 26 * time.Hour
	backupGrace = time.Hour
)

// alerts returns the alert about the age of the newest backup, and one if the folder has backups of another database.
func (b *Backups) alerts(now time.Time) (all []adminview.Alert) {
	if others := b.others.Load(); others != nil && slices.ContainsFunc(*others, exists) {
		all = append(all, adminview.Alert{
			What: "backup_foreign", Left: adminview.AtOnce,
			Cause:  i18n.T("The backup folder has backups of another database."),
			Remedy: i18n.T("If cases are missing, ask the server's operator to restore from the files that the server log names. Otherwise, move those files away."),
		})
	}

	due := calendar.Later(b.lastTime().Add(backupAge), b.since.Load().Add(backupGrace))
	return append(all, adminview.Alert{
		What: "backup", Left: due.Sub(now),
		Cause:  i18n.T("The nightly backup has not been made."),
		Remedy: i18n.T("Ask the server's operator to find the reason in the server log. The server retries every ten minutes."),
	})
}
