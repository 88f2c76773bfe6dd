package backup

import (
	"bytes"
	"context"
	"errors"
	"slices"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/internal/apicall"
	"github.com/motcua/motcua/engine/internal/convert/errmap"
	"github.com/motcua/motcua/engine/internal/runtime/catalogue"
	"github.com/motcua/motcua/engine/internal/service/storecopy"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view"
)

// Options selects what [Write] and [Restore] copy. The zero value copies the whole store, without attachments.
type Options = store.BackupOptions

// BadFile describes an attachment that is damaged or missing, and so could not be copied.
type BadFile = store.BadFile

// Result describes a finished backup or restore.
type Result struct {
	store.BackupResult
	// Damaged lists the cases that were copied although their database row, a journal entry or some personal data was
	// lost or altered.
	Damaged []view.DamagedCase
}

// Write makes a backup by copying the engine's store into another store. The destination must be empty, and may be a
// different kind of database. The backup shows one point in time, and does not block other writers. It contains the
// journals, configuration logs and procedures. A full backup also contains the personal data, logins and secrets. Set
// opts.ForAudit to omit those, and so make an audit copy. Result.FreeText then names the text fields whose values the
// copy still holds, because their procedures do not mark them as personal.
//
// An interrupted backup is useless, so use sqlite.WriteAtomically to get a file that is either complete or absent.
//
// A full backup can be passed to [Restore], or used directly in place of a lost store. In both cases the engine records
// that recent work may have been lost; see "Epochs" in the package documentation. If the destination is a
// [store.CopyMarker], such as SQLite, its clock stands still at the time of the backup until an engine writes to it.
//
// # Damaged cases
//
// Damaged cases are copied as they are, and listed in Result.Damaged. A lost entry is replaced by a placeholder, and a
// lost database row is rebuilt from the journal. If damage cannot be traced to a case, Write fails with
// [errs.ErrCorrupt]. The engine also shows the operator an alert named "damage". It does not do so if only personal
// data was lost, because officers can still work on such a case.
//
// An attachment that is missing or does not match its digest is not copied, and is listed in Result.BadFiles. If the
// attachment storage does not belong to this database, that applies to all attachments; see admin.MarkAttachments.
//
// # Relocating a district
//
// Set opts.Leave to move a district to another database. The district becomes read-only in the engine's store before
// copying begins. If copying fails, it stays read-only, and Write must be called again. The district is also read-only
// in the backup, until the backup is restored. To cancel the relocation, call [BeginEpoch] or restore the backup into
// the engine's store.
//
// # Errors
//
// The errors of Write include
//
//   - [errs.ErrNotFound] if opts.District is unknown;
//   - [errs.ErrInvalid] if the destination already has a district;
//   - [errs.ErrInvalid] if opts.Leave is set without a district, or for an audit copy;
//   - [errs.ErrInvalid] if one store has a virtual clock and the other has a real clock;
//   - [errs.ErrInvalid] for an audit copy if the destination is not a [store.CopyMarker];
//   - [errs.ErrConflict] if a leaving district has unfinished work with a district that stays, such as an open request
//     or an undelivered answer;
//   - [errs.ErrUnavailable], before anything is copied, if opts.Leave is set and the attachment storage does not belong
//     to this database.
func Write(ctx context.Context, e *engine.Engine, to store.Store, opts Options) (Result, error) {
	host := apicall.Unwrap(e)
	source, err := storecopy.CopyInfo(ctx, host.Store)
	if err != nil {
		return Result{}, errmap.Wrap(err)
	}

	// A copy of an audit copy is an audit copy too, because the personal data and secrets are already missing.
	if source.ForAudit {
		opts.ForAudit = true
	}
	// A relocation moves one district, which must then be able to work from the copy. An audit copy cannot be restored.
	if opts.Leave && (opts.ForAudit || opts.District == "") {
		return Result{}, errs.New(errs.ErrInvalid, "to relocate a district, name the district and make a full backup, not an audit copy")
	}

	// An audit copy must be marked as such, because nothing else keeps it from being restored as a backup.
	if _, canBeMarked := to.(store.CopyMarker); opts.ForAudit && !canBeMarked {
		return Result{}, errs.New(errs.ErrInvalid, "this kind of store cannot be marked as an audit copy").
			WithHint("write the audit copy to a SQLite file")
	}

	logs, err := logsToCopy(ctx, host, opts.District)
	if err != nil {
		return Result{}, err
	}

	if err := checkDestinationClock(ctx, host, source, to); err != nil {
		return Result{}, err
	}

	copied, damaged, err := storecopy.Backup(ctx, host.Node, to, logs, opts)
	result := Result{BackupResult: copied}
	if errors.Is(err, store.ErrCorrupt) {
		// The copy failed because of corrupt data, but the error may not identify the damaged cases. Search for them,
		// so that the engine can alert the operator.
		damaged, _ = storecopy.FindDamaged(ctx, host.Store, logs)
		_, _ = storecopy.NoteDamaged(ctx, host.Node, host.Store, damaged)
	}
	if err != nil {
		return result, copyError(err)
	}

	result.Damaged, err = storecopy.NoteDamaged(ctx, host.Node, to, damaged)
	return result, copyError(err)
}

// checkDestinationClock returns ErrInvalid unless the destination of a backup has the same kind of clock as the
// engine's store: real or virtual. With the wrong kind, the copied timestamps would fail the audit.
//
// source describes the engine's store if that store is itself a backup. Otherwise source.At is zero.
func checkDestinationClock(ctx context.Context, host *apicall.Engine, source store.Copy, to store.Store) error {
	needsVirtual := host.Districts.IsVirtual
	if !source.At.IsZero() { // the store is itself a backup, so use the kind of clock that its original had
		needsVirtual = source.Virtual
	}
	_, isVirtual, err := to.Now(ctx)
	if err != nil {
		return errmap.Wrap(err)
	}

	switch {
	case isVirtual == needsVirtual:
		return nil
	case needsVirtual:
		return errs.New(errs.ErrInvalid, "the database has a virtual clock, and the backup's destination a real one").
			WithHint("write the backup to a new database with a virtual clock")
	default:
		return errs.New(errs.ErrInvalid, "the database has a real clock, and the backup's destination a virtual one").
			WithHint("write the backup to a new database with a real clock")
	}
}

// Verify checks a backup by reading it back. Pass the store that [Write] wrote to, and the result that Write returned.
// Verify returns [errs.ErrCorrupt] if the store's contents do not match that result.
func Verify(ctx context.Context, s store.Store, written Result) error {
	return copyError(storecopy.Verify(ctx, s, written.BackupResult))
}

// IsOwn reports whether s is a backup of the engine's own database, or of some of its districts. Call it before you
// delete or overwrite a backup, because a file's name does not prove which database it came from. It returns false for
// an audit copy, and for a store without districts.
//
// IsOwn compares the random secret that each district gets when it is created. A restore keeps those secrets. If
// database B was restored from a backup of database A, then B counts that backup as its own. But A does not count B's
// later backups as its own, because they record a restore that A has not seen.
func IsOwn(ctx context.Context, e *engine.Engine, s store.Store) (bool, error) {
	host := apicall.Unwrap(e)
	districts, err := s.Districts(ctx)
	if err != nil {
		return false, errmap.Wrap(err)
	}

	for _, district := range districts {
		isOwn, err := isOwnDistrict(ctx, host, s, district.Name)
		if err != nil {
			return false, errmap.Wrap(err)
		}
		if !isOwn {
			return false, nil
		}
	}
	return len(districts) > 0, nil
}

// isOwnDistrict reports whether a district in a backup came from the engine's own database. Each district gets a random
// secret when it is created, so the secret must be the same in both stores.
//
// A database that was restored elsewhere has that secret too. However, each restore adds a record, called an epoch, to
// the district's configuration log. The engine's store must therefore also have the backup's latest epoch, if there is
// one.
func isOwnDistrict(ctx context.Context, host *apicall.Engine, backup store.Store, district string) (bool, error) {
	ownSecret, ownErr := host.Store.Secret(ctx, district)
	if errors.Is(ownErr, store.ErrNotFound) { // the engine's database does not have the district at all
		return false, nil
	}
	backupSecret, backupErr := backup.Secret(ctx, district)
	if err := errors.Join(ownErr, backupErr); err != nil {
		return false, err
	}
	// The secrets differ if the backup is of an unrelated district with the same name. They also differ for a copy that
	// was made for auditors, which omits the original's secret.
	if !bytes.Equal(ownSecret, backupSecret) {
		return false, nil
	}

	// A restored database has the same secret as its original, so compare the epochs to tell their backups apart.
	var lastEpoch store.ConfigLogRecord
	for rec, err := range backup.ConfigLog(ctx, district, 0) {
		if err != nil {
			return false, err
		}
		if rec.Kind == store.EpochKind {
			lastEpoch = rec
		}
	}
	if lastEpoch.Position == 0 { // the backup has no epoch to compare
		return true, nil
	}

	// The engine's configuration log must have the same record at the same position.
	for rec, err := range host.Store.ConfigLog(ctx, district, lastEpoch.Position-1) {
		if err != nil {
			return false, err
		}
		return rec.Hash == lastEpoch.Hash, nil
	}
	return false, nil // the engine's configuration log ends before that epoch
}

// logsToCopy returns the sorted IDs of the districts whose logs a backup or restore must copy. Merged districts are
// always copied together, so the result has the given district and all districts that are joined to it by mergers. If
// district is "", the result is nil, which means the whole store.
func logsToCopy(ctx context.Context, host *apicall.Engine, district string) ([]string, error) {
	if district == "" {
		return nil, nil
	}

	// Read the configuration log only to detect an unknown district.
	if _, err := host.Districts.ConfigLog(ctx, district); err != nil {
		return nil, err
	}

	logs, err := host.Districts.LineageLogs(ctx, district)
	if err != nil {
		return nil, err
	}
	slices.Sort(logs)
	return logs, nil
}

// copyError converts an error from a backup or restore into an [errs.Error] for the operator, with a hint where one is
// known. It returns nil if err is nil.
func copyError(err error) error {
	if occupied, ok := errors.AsType[*storecopy.OccupiedError](err); ok {
		refusal := errs.New(errs.ErrInvalid, "nothing was written, because the database already contains data of the district “%s”", occupied.District)
		// The destination holds a district that is not in the backup. That blocks a full restore, but the operator can
		// still restore a single district alongside it.
		if occupied.IsOther {
			return refusal.WithHint("use an empty database, or name the district to add")
		}
		return refusal.WithHint("use an empty database")
	}

	if tied, ok := errors.AsType[*storecopy.TiedError](err); ok {
		return errs.New(errs.ErrConflict, "the district cannot be relocated yet, because it shares unfinished work with other districts: %s", tied.List()).
			WithHint("first finish the work that the district shares with other districts")
	}

	// The destination has the same version of a procedure, but with different rules.
	if locked, ok := errors.AsType[*catalogue.LockedError](err); ok {
		return errs.Invalid(locked)
	}

	switch {
	// The engine's time never goes backwards. Restoring entries from the future would freeze it for all districts.
	case errors.Is(err, storecopy.ErrAhead):
		return errs.New(errs.ErrInvalid, "the backup is dated in the future").
			WithHint("check the clocks of both machines")
	case errors.Is(err, storecopy.ErrDiffers):
		return errs.New(errs.ErrCorrupt, "the copy differs from the original when read back").
			WithHint("check the disk, then try again")
	}
	return errmap.Wrap(err)
}
