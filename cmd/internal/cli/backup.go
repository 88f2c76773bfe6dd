package cli

import (
	"context"
	"errors"
	"io/fs"
	"os"
	"time"

	"github.com/motcua/motcua/adapters/render"
	"github.com/motcua/motcua/adapters/sqlite"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/backup"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/store"
)

// Backup copies the engine's database to a SQLite file, which appears only after it is complete and verified. It sets
// the attachments and the progress of the options.
func (a *App) Backup(
	ctx context.Context, from *engine.Engine, to string, options backup.Options,
) (render.Backup, error) {
	result, err := a.backup(ctx, from, to, options)
	if err != nil {
		return render.Backup{}, err
	}
	return DescribeBackup(ctx, from, to, result), nil
}

// DescribeBackup returns the document of a copy that was written to a database.
func DescribeBackup(ctx context.Context, eng *engine.Engine, to string, result backup.Result) render.Backup {
	zone, _ := eng.Zone(ctx, "") // the copy is made, and must not seem to have failed
	return render.Backup{
		To:        Redact(to),
		At:        result.At,
		ForAudit:  result.ForAudit,
		Districts: result.Districts,
		Cases:     result.Cases,
		Entries:   result.Entries,
		Missing:   result.Missing,
		Documents: result.Attachments,
		IsRepeat:  result.IsRepeat,
		Damaged:   result.Damaged,
		Zone:      zone,
	}
}

// KeepsVirtualClock reports whether a copy of a database needs a virtual clock. That of a backup stands still anyway.
func KeepsVirtualClock(h engine.Health) bool {
	return h.IsVirtual && (h.Backup.At.IsZero() || h.Backup.Virtual)
}

// backup copies an engine's data into the SQLite file to. It writes a draft, and verifies it before it takes that name.
func (a *App) backup(
	ctx context.Context, from *engine.Engine, to string, options backup.Options,
) (result backup.Result, err error) {
	switch {
	case IsPostgres(to):
		return backup.Result{}, BadInput("a backup can be written only to a file; to load a backup into PostgreSQL, use motcua restore FILE")
	case isMalformedAddress(to): // a mistyped database address may hold a password, and must not become a file name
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
	if options.Attachments, err = a.Attachments(to); err != nil {
		return backup.Result{}, err
	}

	bar := a.Progress(-1, a.Tr("Backing up"))
	defer bar.Done()
	options.Progress = func(done, all int64) { bar.Update(int(done), int(all)) }

	config := sqlite.Config{Path: to, Virtual: KeepsVirtualClock(health)}
	forAudit := options.ForAudit || health.Backup.ForAudit // a copy of an audit copy is one too
	fill := func(draft *sqlite.Store) (err error) {
		result, err = backup.Write(ctx, from, draft, options)
		if err != nil {
			return err
		}
		if forAudit { // it replaces only another audit copy, which cannot be restored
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

// errDamageWouldReplace stops a copy with a damaged case from taking the name of an earlier one.
var errDamageWouldReplace = errors.New("a damaged copy would replace a backup")

// checkKeepsSoundBackup refuses to replace a file by a copy with damage, because only an earlier backup can repair it.
func checkKeepsSoundBackup(file string, result backup.Result) error {
	if _, err := os.Stat(file); err == nil && len(result.Damaged) > 0 {
		return errDamageWouldReplace
	}
	return nil
}

// backupWriteError explains why a backup could not be written to a file.
func backupWriteError(file string, forAudit bool, err error) error {
	if errors.Is(err, errDamageWouldReplace) {
		return BadInput("the data of a case is damaged, so the earlier backup %q was not overwritten; choose another name", file)
	}
	// The store lets a backup replace an earlier copy of either kind, but an audit copy only another audit copy.
	if errors.Is(err, fs.ErrExist) {
		if forAudit {
			return BadInput("%q already exists and is not an audit copy, so it was not overwritten; choose another name", file)
		}
		return BadInput("%q already exists and is not a backup, so it was not overwritten; choose another name", file)
	}

	// An error that is not the engine's, such as one of the file system, is reported as a failed write. So is the cause
	// of an unavailable store, if the error has one. Any other error of the engine keeps its own message.
	engineErr, ok := errors.AsType[*errs.Error](err)
	if !ok {
		return WriteError(file, err)
	}
	if errors.Is(err, errs.ErrUnavailable) && engineErr.Err != nil {
		return WriteError(file, engineErr.Err) // drops the engine's advice to resend the command
	}
	return err
}

// BackupFile is what a file turns out to be when it is read as a backup.
type BackupFile struct {
	// HasData reports a full backup with at least one district. IsOwn is [backup.IsOwn].
	HasData, IsOwn bool
	// At is the time as of which the backup was made.
	At time.Time
	// Secrets has the secret of each district, which tells it from one that was set up again under its name.
	Secrets map[string][]byte
}

// ReadBackupFile describes a file as a backup, and says whether it belongs to eng, which may be nil. An audit copy, or
// a database that is no copy, gives the zero BackupFile. It changes no byte of the file, and fails if it cannot read
// the file as a database. After an error the result holds what was learnt before it, so that a caller can still tell a
// backup with data from a file that may be anything.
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
	// A secret that cannot be read is left out, so that the file is still recognised as a backup. That district then
	// gives no evidence about which set-up the backup comes from.
	for _, district := range districts {
		if secret, err := st.Secret(ctx, district.Name); err == nil {
			found.Secrets[district.Name] = secret
		}
	}

	// Ownership is shown by the secrets of the districts, so a backup without districts belongs to no database.
	if found.HasData && eng != nil {
		found.IsOwn, err = backup.IsOwn(ctx, eng, st)
	}
	return found, err
}

// checkReplaceable refuses to replace the backup of another database or release, or one of this database while it
// awaits approval. It lets an audit copy or a backup without districts pass, unless another release wrote it. The store
// refuses to replace a file that is no backup.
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
		return BadInput("the database awaits approval, so the backup %q was not overwritten; choose another name", file)
	}
	return err
}

// AwaitsApproval reports whether any district awaits approval. Such a database may be a copy for testing, and must not
// delete the backups of its original.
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
