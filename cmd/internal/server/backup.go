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

	"github.com/motcua/motcua/adapters/render"
	"github.com/motcua/motcua/cmd/internal/cli"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view/adminview"
)

// Backups makes a backup of the database every night, and deletes old backups. The folder may also hold backups of
// another database, such as a lost one or a test copy. Backups therefore recognises its own files by their content, not
// only by their names.
//
// A Backups must not be copied after first use.
type Backups struct {
	// Folder holds the backups, and is created if it is missing. If it is "", no backups are made.
	Folder string
	// Engine is the engine whose database is backed up.
	Engine *engine.Engine
	// Write writes a backup to file atomically, and verifies it. The result lists what is damaged or missing.
	Write func(ctx context.Context, file string) (render.Backup, error)
	// Log, if set, receives warnings about backups with damaged cases, and about files that may belong to another
	// database.
	Log *slog.Logger

	since atomic.Pointer[time.Time] // when the server started, or last found the database empty
	// the path of this database's newest backup; nil until Ensure has found or made one
	newest atomic.Pointer[string]
	others atomic.Pointer[[]string] // the backups of other databases that Ensure has found in Folder
	// the number of attachments that the last backup of this server found damaged or missing
	badFiles atomic.Int64
}

// Each day's backup is due from backupHour, local time. A machine that is switched off at night makes the backup when
// it starts. The file name is the date in the layout backupStem, an optional number, and ".db": for example,
// motcua-2026-03-02.db or motcua-2026-03-02.2.db.
const (
	backupHour     = 2
	backupsKept    = 14
	backupStem     = "motcua-2006-01-02"
	backupInterval = 10 * time.Minute
)

var backupName = regexp.MustCompile(`^motcua-\d{4}-\d\d-\d\d(\.\d+)?\.db$`)

// CheckNoBackups stops a lost database from being replaced by a new, empty one. Call it when the database is missing or
// empty, and pass the folder of nightly backups and the database's path or URL.
//
// It returns an error with advice for the operator if there are signs of earlier data. One sign is a nightly backup
// that has data or cannot be read. The other is an emergency copy that the server has saved; see [FindRescued].
func CheckNoBackups(ctx context.Context, folder, db string) error {
	if rescued, ok := FindRescued(folder, db); ok {
		return cli.BadInput("the database is missing or empty; check --db. %v", rescued.Advice(db))
	}

	// A file that cannot be read may have data. A backup of an empty database does not indicate a loss.
	mayHaveData := func(backup cli.BackupFile, err error) bool { return err != nil || backup.HasData }
	if command := restoreCommand(ctx, folder, db, mayHaveData); command != "" {
		return cli.BadInput("the database is missing or empty, but %q has backups. Check --db, or restore the newest one:\n  %s\nIf you do want a new set-up, put the database in another folder, or move those backups away first.", folder, command)
	}
	return nil
}

// Rescued describes an emergency copy of a SQLite database. The server saves such a copy in the database's folder if
// the database file is deleted or moved while in use; see [sqlite.Store.Rescue].
type Rescued struct {
	File string
	At   time.Time // when the copy was saved
}

// FindRescued looks for an emergency copy of the database, which the server saves if the SQLite file is deleted or
// moved while in use. It returns the newest such copy in the database's directory. There is never one for PostgreSQL.
//
// folder holds the nightly backups. If one of those is newer, the emergency copy is out of date, and FindRescued
// returns false.
func FindRescued(folder, db string) (newest Rescued, isFound bool) {
	if cli.IsPostgres(db) {
		return Rescued{}, false
	}

	dir := filepath.Dir(db)
	rescued, _ := fs.Glob(os.DirFS(dir), "rescued-*.db") // the pattern is valid
	for i := range rescued {
		rescued[i] = filepath.Join(dir, rescued[i])
	}

	// Put the emergency copies last, so that a copy wins over a backup with the same modification time.
	for _, file := range slices.Concat(backupFiles(folder), rescued) {
		info, err := os.Stat(file)
		if err != nil { // the file may have been removed since the listing, and cannot be compared without a time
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

// Advice returns instructions that tell the operator how to replace the database at db with the emergency copy r.File.
//
// They say to copy the file rather than rename it, so that a spare remains. If the operator leaves the old write-ahead
// log (-wal file) in place by mistake, SQLite destroys the restored database when it opens it.
func (r Rescued) Advice(db string) i18n.Text {
	return i18n.T("At %[3]s, the server saved a rescue copy of the data as %[1]q. Unless you have a later backup, restore the rescue copy: move what is left of %[2]q, with its -wal and -shm files, to another folder, and then copy %[1]q to %[2]q. Delete the rescue copy after the next backup.", r.File, db, r.At.Format("15:04 02/01/2006"))
}

// CheckNotSetUpAnew returns an error if somebody replaced a lost database with a new one instead of restoring a backup.
// The new database would issue the same case numbers again. The server calls it at start-up, with the folder of nightly
// backups, the database's path or URL, and the open database.
//
// The check fails if a backup and the database each have a district of the same name, but the two districts were
// created separately. It passes once the folder also holds a backup of the current database.
func CheckNotSetUpAnew(ctx context.Context, folder, db string, st store.Store) error {
	// Compare the random secret that each district gets when it is created, which differs if the district was set up
	// again under the same name. Ignore read errors, because an unreadable file has no secrets to compare.
	hasOwn := false
	command := restoreCommand(ctx, folder, db, func(backup cli.BackupFile, _ error) (isOfOtherSetup bool) {
		for district, theirs := range backup.Secrets {
			ours, err := st.Secret(ctx, district)
			if err != nil { // for example, the database does not have this district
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

	// A backup of this database shows that it has already been used with this folder. Let the server start; the other
	// backups only raise an alert.
	if hasOwn || command == "" {
		return nil
	}
	return cli.BadInput("this database was newly set up, but %q has backups of the same district from another database, so case numbers could be issued twice. Check --db, or move this database away and restore the newest backup:\n  %s\nIf you do want a new set-up, name another folder with --backups.", folder, command)
}

// AdviseOfDamage adds recovery instructions for the operator to an error which says that a SQLite database is corrupt.
// It takes the folder of nightly backups and the database's path, so that it can suggest a backup to restore. Any other
// error is returned unchanged.
func AdviseOfDamage(ctx context.Context, folder, db string, err error) error {
	damage, ok := errors.AsType[i18n.Error](err)
	if !ok || !errors.Is(err, store.ErrCorrupt) || cli.IsPostgres(db) {
		return err
	}

	message := i18n.Join([]i18n.Text{damage.Text(), remedyOfDamage(ctx, folder, db)}, "\n")
	return &cli.ExitError{Status: cli.StatusFailed, Cause: err, Message: message}
}

// remedyOfDamage returns instructions for recovering from a corrupt SQLite database at db. It prefers an emergency copy
// that the server has saved; see [FindRescued]. Otherwise, if the -wal file seems to belong to another database, the
// advice is to move that file away. The last resort is to restore the newest backup in folder.
func remedyOfDamage(ctx context.Context, folder, db string) i18n.Text {
	if rescued, ok := FindRescued(folder, db); ok {
		return rescued.Advice(db)
	}
	// A backup was probably copied over the database while the old database's -wal file was still there. SQLite then
	// mixes the two.
	if cli.HasForeignWAL(db) {
		return i18n.T("The database file itself may be intact. Move only its -wal and -shm files to another folder, and try again. Until then, do not open it with another program.")
	}

	// Recommend only a backup that is readable and has data, because the operator will run this command.
	command := restoreCommand(ctx, folder, db, func(backup cli.BackupFile, err error) bool {
		if err != nil {
			return false
		}
		return backup.HasData
	})
	if command == "" { // the operator may have a backup elsewhere, and can fill in its name
		command = `motcua restore FILE --db "` + db + `"`
	}
	return i18n.T("If --db is right, move the damaged database file with its -wal and -shm files to another folder and keep them. Then restore the newest backup:\n  %s", command)
}

// restoreCommand returns a "motcua restore" command line to suggest to the operator. The command restores one of the
// folder's nightly backups into the given database.
//
// The callback receives each backup, with any error from reading it, and reports whether the backup is a candidate.
// restoreCommand chooses the candidate with the most recent data, and returns "" if there is none.
func restoreCommand(ctx context.Context, folder, db string, matches func(cli.BackupFile, error) bool) (command string) {
	var latest time.Time
	for _, file := range backupFiles(folder) {
		backup, err := cli.ReadBackupFile(ctx, nil, file)
		if matches(backup, err) && !backup.At.Before(latest) {
			// Do not use %q, which would double the backslashes in a Windows path.
			command = `motcua restore "` + file + `" --db "` + cli.Redact(db) + `"`
			latest = backup.At
		}
	}
	return command
}

// BeforeConfirmLayout is the file name, as a layout for [time.Time.Format], of the backup that is made before somebody
// confirms a jump of the system clock; see [admin.Client.ConfirmClock].
const BeforeConfirmLayout = "motcua-before-2006-01-02-1504.db"

// backUpBeforeClockJump makes an extra backup, which is never deleted automatically. It does nothing if b.Folder is "".
//
// When the system clock jumps, somebody must confirm that the new time is correct, and backUpBeforeClockJump runs just
// before that. If the clock was wrong after all, journal entries dated in the future cannot be undone, but the operator
// can restore this backup.
func (b *Backups) backUpBeforeClockJump(ctx context.Context) error {
	if b.Folder == "" {
		return nil
	}
	if err := os.MkdirAll(b.Folder, 0o700); err != nil {
		return err
	}
	_, err := b.Write(ctx, filepath.Join(b.Folder, time.Now().Format(BeforeConfirmLayout)))
	return err
}

// run makes the nightly backups until ctx is cancelled. It checks every backupInterval whether a backup is due, which
// also retries a failed backup. It returns immediately if b.Folder is "".
//
// If the engine has detected a suspicious jump of the system clock, run uses the last trusted time instead. Otherwise a
// backup could be named after a future date, and would then be mistaken for the newest.
func (b *Backups) run(ctx context.Context) {
	if b.Folder == "" {
		return
	}

	for ctx.Err() == nil {
		// If UntrustedClock fails, use the system clock rather than skip the backup.
		now := time.Now()
		if untrusted, _ := admin.UntrustedClock(ctx, b.Engine); untrusted != nil {
			now = untrusted.Trusted.Local()
		}

		err := b.Ensure(ctx, now)
		if ctx.Err() != nil { // the shutdown interrupted the backup, which is not a failure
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

// Ensure makes the backup for the day that contains the given time, unless that backup exists already or the database
// is empty. For backups, a new day starts at 02:00.
//
// After making a backup, Ensure deletes all but the 14 newest backups of this database. It deletes nothing if the new
// backup has a damaged case, because an older backup is needed for the repair, or if the attachment storage is missing
// or foreign. It also deletes nothing while the database may be a test copy that shares the folder with its original;
// see [cli.AwaitsApproval].
func (b *Backups) Ensure(ctx context.Context, now time.Time) error {
	stem := filepath.Join(b.Folder, now.Add(-backupHour*time.Hour).Format(backupStem))
	// Check that the file still exists, because a backup that somebody has deleted must be made again.
	isOfToday := func(file string) bool { return strings.HasPrefix(file, stem) && exists(file) }
	// Most calls return here, which avoids opening every backup in the folder.
	if newest := b.newest.Load(); newest != nil && isOfToday(*newest) {
		return nil
	}

	isEmpty, err := admin.IsEmpty(ctx, b.Engine)
	if err != nil {
		return err
	}
	if isEmpty {
		b.since.Store(new(time.Now())) // postpones the alert about a missing backup
		return nil
	}

	// Today's backup may still exist, if it was made before a restart or by another server.
	own := b.ownFiles(ctx)
	if len(own) > 0 { // the alert about the backup's age needs this file even if today's backup fails below
		b.newest.Store(&own[len(own)-1])
	}
	if i := slices.IndexFunc(own, isOfToday); i >= 0 {
		b.newest.Store(&own[i])
		return nil
	}

	// A restored database awaits approval until somebody confirms that it is the live database. Until then it may be a
	// test copy that shares the folder with its original.
	mayBeCopy, err := cli.AwaitsApproval(ctx, b.Engine)
	if err != nil {
		return err
	}

	if err := os.MkdirAll(b.Folder, 0o700); err != nil {
		return err
	}
	file := unusedBackupName(stem, mayBeCopy)
	written, err := b.Write(ctx, file)
	if err != nil {
		return err
	}
	b.newest.Store(&file)
	b.badFiles.Store(int64(len(written.BadFiles)))
	b.logDamage(ctx, file, &written)

	if mayBeCopy { // own may include the original's backups, which a test copy must not delete
		return nil
	}
	if len(written.Damaged) > 0 { // only an earlier backup can repair the damage
		return nil
	}
	if admin.CheckAttachments(ctx, b.Engine) != nil { // the earlier backups may be the last complete ones
		return nil
	}
	surplus := max(0, len(own)+1-backupsKept) // add 1 for the new backup, which is not in own
	return removeBackups(own[:surplus])
}

// logDamage logs the damaged cases and the bad attachments of the backup that was written to file.
func (b *Backups) logDamage(ctx context.Context, file string, written *render.Backup) {
	if b.Log == nil {
		return
	}
	if len(written.Damaged) > 0 {
		b.Log.WarnContext(ctx, "the backup has damaged cases, so earlier backups are kept; run motcua audit replay",
			"file", file, "cases", len(written.Damaged))
	}
	// Omit the case's number, because the case may be confidential.
	for _, bad := range written.BadFiles[:min(len(written.BadFiles), maxLoggedAlerts)] {
		b.Log.WarnContext(ctx, "the backup found an attachment damaged or missing",
			"district", bad.District, "attachment", bad.Name, "damaged", bad.IsDamaged, "in_backup", bad.IsInCopy)
	}
}

// unusedBackupName returns a file name for a new backup: the first of stem.db, stem.2.db, stem.3.db and so on that does
// not exist. Set mayBeCopy if the database may be a test copy that shares the folder with the live database. The name
// stem.db is then skipped, so that it stays free for the live database.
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

// removeBackups deletes the given files. It ignores a file that no longer exists, because another server may share the
// folder and have deleted it.
func removeBackups(files []string) error {
	for _, file := range files {
		if err := os.Remove(file); err != nil && !errors.Is(err, fs.ErrNotExist) {
			return err
		}
	}
	return nil
}

// ownFiles returns the nightly backups in b.Folder that belong to this database, oldest day first. It logs a warning
// for every other file that is named like a nightly backup. It also stores in b.others those files that hold another
// database's data, so that they raise an alert.
func (b *Backups) ownFiles(ctx context.Context) (own []string) {
	var others []string
	defer b.others.Store(&others)

	for _, file := range backupFiles(b.Folder) {
		backup, err := cli.ReadBackupFile(ctx, b.Engine, file)
		if backup.IsOwn { // false after any error, so an unreadable file is never treated as this database's backup
			own = append(own, file)
			continue
		}

		// Raise an alert only for a file that is readable, and so is known to belong to another database. Ignore a file
		// without data, because there is nothing to restore from it.
		isReadable := err == nil
		if isReadable && backup.HasData {
			others = append(others, file)
		}
		// Do not warn after a cancellation, which makes this database's own backups unreadable too.
		if b.Log != nil && ctx.Err() == nil {
			b.Log.Warn("the backup folder has a file that may belong to another database, so the file is never deleted", "file", file, "error", err)
		}
	}
	return own
}

// backupFiles returns the paths of the files in folder that are named like nightly backups, oldest day first. It does
// not look at their content.
func backupFiles(folder string) (files []string) {
	// a missing folder has no backups, and other errors surface when a backup is written
	entries, _ := os.ReadDir(folder)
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

// lastTime returns when the database's newest backup was made, or the zero time if no backup is known.
func (b *Backups) lastTime() time.Time {
	if newest := b.newest.Load(); newest != nil {
		if info, err := os.Stat(*newest); err == nil {
			return info.ModTime().UTC()
		}
	}
	return time.Time{}
}

// The alert about a missing backup becomes due when the newest backup is older than backupAge. It is never due within
// backupGrace of the server's start, so that the server has time to make a backup.
const (
	backupAge   = 26 * time.Hour
	backupGrace = time.Hour
)

// alerts returns the administrators' alerts about backups. The list always includes the "backup has not been made"
// alert, even when all is well. That alert needs no action until its Left field runs down to zero, which happens when
// the newest backup is too old.
//
// There are further alerts if the folder holds backups of another database, and if the last backup found bad
// attachments.
func (b *Backups) alerts(now time.Time) (all []adminview.Alert) {
	if others := b.others.Load(); others != nil && slices.ContainsFunc(*others, exists) {
		all = append(all, adminview.Alert{
			What: "backup_foreign", Left: adminview.AtOnce,
			Cause:  i18n.T("The backup folder has backups of another database."),
			Remedy: i18n.T("If cases are missing, ask the server's operator to restore from those backups; the server log names the files. If no case is missing, move the files out of the backup folder."),
		})
	}

	if count := b.badFiles.Load(); count > 0 {
		all = append(all, adminview.Alert{
			What: "backup_files", Left: adminview.AtOnce,
			Cause:  i18n.T("Attachments that the last nightly backup found damaged or missing: %d.", count),
			Remedy: i18n.T("Ask the server's operator to copy them back from a backup; the server log names the files. The next nightly backup checks them again."),
		})
	}

	due := calendar.Later(b.lastTime().Add(backupAge), b.since.Load().Add(backupGrace))
	return append(all, adminview.Alert{
		What: "backup", Left: due.Sub(now),
		Cause:  i18n.T("The nightly backup has not been made."),
		Remedy: i18n.T("Ask the server's operator to find the reason in the server log. The server retries every ten minutes."),
	})
}
