package cli

import (
	"context"
	"errors"
	"io/fs"
	"os"
	"time"

	"github.com/motcua/motcua/adapters/folder"
	"github.com/motcua/motcua/adapters/render"
	"github.com/motcua/motcua/adapters/sqlite"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/backup"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/store"
)

// Backup copies the engine's database to a SQLite file, and returns a summary for printing. The file appears only once
// the copy is complete and verified. Backup overrides options.Attachments and options.Progress, to copy attachments to
// a folder next to the file and to show a progress bar.
func (a *App) Backup(
	ctx context.Context, from *engine.Engine, to string, options backup.Options,
) (render.Backup, error) {
	result, err := a.backup(ctx, from, to, options)
	if err != nil {
		return render.Backup{}, err
	}
	return DescribeBackup(ctx, from, to, result), nil
}

// DescribeBackup converts the result of a backup or a restore into a summary for printing. destination is a file name
// or URL, and any password in it is hidden.
func DescribeBackup(ctx context.Context, eng *engine.Engine, destination string, result backup.Result) render.Backup {
	zone, _ := eng.Zone(ctx, "") // ignore the error, because the copy has succeeded and must not be reported as failed
	return render.Backup{
		To:        Redact(destination),
		At:        result.At,
		ForAudit:  result.ForAudit,
		FreeText:  result.FreeText,
		Districts: result.Districts,
		Cases:     result.Cases,
		Entries:   result.Entries,
		Missing:   result.Missing,
		BadFiles:  result.BadFiles,
		Documents: result.Attachments,
		IsRepeat:  result.IsRepeat,
		Damaged:   result.Damaged,
		Zone:      zone,
	}
}

// KeepsVirtualClock reports whether a backup or restore must give its destination a virtual clock. It must if the
// source database, which h describes, has one.
//
// In a restore, the source is a backup file, and backups always report a virtual clock. What counts then is the clock
// of the database that was backed up.
func KeepsVirtualClock(h engine.Health) bool {
	return h.IsVirtual && (h.Backup.At.IsZero() || h.Backup.Virtual)
}

// backup implements [App.Backup]. It writes the copy under a temporary name, verifies it, and then renames it. It
// refuses to overwrite a file that may still be needed, such as the backup of another database.
func (a *App) backup(
	ctx context.Context, from *engine.Engine, to string, options backup.Options,
) (result backup.Result, err error) {
	switch {
	case IsPostgres(to):
		return backup.Result{}, BadInput("a backup can be written only to a file; to load a backup into PostgreSQL, use motcua restore FILE --db URL")
	case isMalformedAddress(to): // a mistyped database URL may contain a password, and must not become a file name
		return backup.Result{}, openError(to, Create, store.ErrInvalid)
	}

	health, err := from.Health(ctx)
	if err != nil {
		return backup.Result{}, err
	}
	if err := checkReplaceable(ctx, from, to); err != nil {
		return backup.Result{}, err
	}
	// If attachments are copied, they go to a folder next to the backup.
	options.Attachments = folder.NewAttachments(attachmentsBeside(to))

	bar := a.Progress(-1, a.Tr("Backing up"))
	defer bar.Done()
	options.Progress = func(done, all int64) { bar.Update(int(done), int(all)) }

	config := sqlite.Config{Path: to, Virtual: KeepsVirtualClock(health)}
	forAudit := options.ForAudit || health.Backup.ForAudit // a copy of an audit copy is also an audit copy
	fill := func(draft *sqlite.Store) (err error) {
		result, err = backup.Write(ctx, from, draft, options)
		if err != nil {
			return err
		}
		if forAudit { // an audit copy can only replace another audit copy, so no backup is at risk
			return nil
		}
		return checkKeepsSoundBackup(to, result)
	}
	check := func(draft *sqlite.Store) error { return backup.Verify(ctx, draft, result) }
	if err := sqlite.WriteAtomically(ctx, config, forAudit, fill, check); err != nil {
		return backup.Result{}, backupWriteError(to, forAudit, err)
	}
	return result, nil
}

// errDamageWouldReplace is returned when a backup that contains a damaged case would overwrite an existing file.
var errDamageWouldReplace = errors.New("a damaged copy would replace a backup")

// checkKeepsSoundBackup returns an error if the new backup contains damaged cases and would overwrite an existing file.
// The earlier backup must be kept, because it may be the only way to repair those cases.
func checkKeepsSoundBackup(file string, result backup.Result) error {
	if _, err := os.Stat(file); err == nil && len(result.Damaged) > 0 {
		return errDamageWouldReplace
	}
	return nil
}

// backupWriteError converts an error from writing a backup file into a message for the user. Set forAudit if the file
// was to be an audit copy, which omits personal data and must never replace a full backup.
func backupWriteError(file string, forAudit bool, err error) error {
	if errors.Is(err, errDamageWouldReplace) {
		return BadInput("the new backup would contain a case with damaged data, so the earlier backup %q was not overwritten; choose another name for the new backup", file)
	}
	// A full backup may replace any earlier copy, but an audit copy may replace only another audit copy.
	if errors.Is(err, fs.ErrExist) {
		if forAudit {
			return BadInput("%q already exists and is not an audit copy, so it was not overwritten; choose another name", file)
		}
		return BadInput("%q already exists and is not a backup, so it was not overwritten; choose another name", file)
	}

	// Report file system errors as a failed write, whether or not the engine has wrapped them in ErrUnavailable. Other
	// errors of the engine keep their own message.
	engineErr, ok := errors.AsType[*errs.Error](err)
	if !ok {
		return WriteError(file, err)
	}
	if errors.Is(err, errs.ErrUnavailable) && engineErr.Err != nil {
		return WriteError(file, engineErr.Err) // drops the engine's advice to resend the command
	}
	return err
}

// BackupFile describes a file that may be a backup. It is returned by [ReadBackupFile].
type BackupFile struct {
	// HasData reports whether the file is a full backup with at least one district. IsOwn reports whether the backup
	// was made from the database of the engine passed to ReadBackupFile.
	HasData, IsOwn bool
	// At is the time of the data in the backup.
	At time.Time
	// Secrets maps each district's name to the random secret that it was created with. The secret distinguishes the
	// district from another that was later created under the same name.
	Secrets map[string][]byte
}

// ReadBackupFile inspects a SQLite file, without modifying it, to find out whether it is a backup of eng's database. If
// eng is nil, the result's IsOwn is false. The result is zero if the file is a live database, or an audit copy (which
// omits personal data and cannot be restored).
//
// If an error occurs, the result still holds what was read before it. A caller can therefore check HasData to avoid
// overwriting a partly readable backup.
func ReadBackupFile(ctx context.Context, eng *engine.Engine, file string) (BackupFile, error) {
	st, err := sqlite.Open(ctx, sqlite.Config{Path: file, Mode: sqlite.ReadOnly})
	if err != nil {
		return BackupFile{}, err
	}
	defer st.Close()

	info, err := st.CopyInfo(ctx)
	if err != nil {
		return BackupFile{}, err
	}
	if isFullBackup := !info.At.IsZero() && !info.ForAudit; !isFullBackup {
		return BackupFile{}, nil
	}

	found := BackupFile{At: info.At, Secrets: map[string][]byte{}}
	districts, err := st.Districts(ctx)
	if err != nil {
		return found, err
	}
	found.HasData = len(districts) > 0
	// Skip a secret that cannot be read, so that the file is still recognised as a backup.
	for _, district := range districts {
		if secret, err := st.Secret(ctx, district.Name); err == nil {
			found.Secrets[district.Name] = secret
		}
	}

	// IsOwn compares the secrets of districts, so a backup without districts belongs to no database.
	if found.HasData && eng != nil {
		found.IsOwn, err = backup.IsOwn(ctx, eng, st)
	}
	return found, err
}

// checkReplaceable returns an error if writing a new backup would overwrite an existing one that must be kept. That is
// so if:
//
//   - an incompatible release wrote the existing backup;
//   - the existing backup is of another database; or
//   - the database being backed up may be only a test copy of the real one; see [AwaitsApproval].
//
// Files that are not backups are protected separately, by [sqlite.WriteAtomically].
func checkReplaceable(ctx context.Context, from *engine.Engine, file string) error {
	old, err := ReadBackupFile(ctx, from, file)
	switch {
	case errors.Is(err, store.ErrEdition):
		return Failed(openError(file, ReadOnly, err), "choose another name for the backup")
	case !old.HasData: // also if the file is missing or unreadable
		return nil
	case err != nil:
		return err
	case !old.IsOwn:
		return BadInput("%q is a backup of another database, so it was not overwritten; choose another name", file)
	}

	awaits, err := AwaitsApproval(ctx, from)
	if awaits {
		return BadInput("the database is waiting for an administrator to approve it, so the earlier backup %q was not overwritten; choose another name for the new backup", file)
	}
	return err
}

// AwaitsApproval reports whether the database may be only a test copy, which must not delete or overwrite the backups
// of its original. After a database is restored or copied, an administrator must confirm that it is the one in use. The
// result is true while any district lacks that confirmation.
func AwaitsApproval(ctx context.Context, eng *engine.Engine) (bool, error) {
	isEmpty, err := admin.IsEmpty(ctx, eng)
	if err != nil {
		return false, err
	}
	if isEmpty {
		return false, nil
	}

	approval, err := admin.For(eng.Operator()).Approval(ctx)
	return len(approval.Epochs) > 0, err
}
