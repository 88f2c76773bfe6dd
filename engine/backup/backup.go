package backup

import (
	"bytes"
	"context"
	"errors"
	"slices"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/internal/attachment"
	"github.com/motcua/motcua/engine/internal/core"
	"github.com/motcua/motcua/engine/internal/errmap"
	"github.com/motcua/motcua/engine/internal/kv"
	"github.com/motcua/motcua/engine/internal/node/catalogue"
	"github.com/motcua/motcua/engine/internal/storecopy"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view"
)

// Options selects what [Write] and [Restore] copy. The zero value copies the whole store, without attachments.
type Options = store.BackupOptions

// Result describes a finished copy.
type Result struct {
	store.BackupResult
	// Damaged has the cases that [Write] has copied although their row, an entry or a personal value is lost or altered.
	Damaged []view.DamagedCase
	// ExternalCases is how many external cases a restore has left behind in a backup of 0.4.0.
	ExternalCases int
}

// Write copies the engine's store into to, which must be empty and may be of another kind. The copy has the journals,
// registers and procedures and, unless opts.ForAudit is set, the personal values, logins and secrets. It shows one
// point in time, although other writers continue meanwhile and are not blocked.
//
// A copy in a [store.CopyMarker], such as SQLite, answers as of that time while it is only read. An engine that writes
// to a full copy begins an epoch and continues from there. The copy can therefore replace a lost store, or be passed to
// [Restore]. A copy of an audit copy is an audit copy too. An interrupted copy is useless; sqlite.WriteAtomically
// writes a file that is either complete or absent.
//
// A damaged case is copied as it is, and named in Result.Damaged. A lost entry gets a placeholder, and a lost row is
// rebuilt from the journal. Damage that cannot be traced to a case fails the copy with [errs.ErrCorrupt]. Either way,
// the engine's background work raises the alert "damage". A case that lacks a personal value without an erasure is
// named in Result.Damaged too, but raises no alert, because it can still be worked on.
//
// opts.Leave transfers a district to another database. The district is read-only in the copy until the copy is
// restored. It becomes read-only in the engine's store before the copying begins, and stays so if the copying fails. In
// that case, call Write again. To reopen the district in the engine's store, call [BeginEpoch] or restore the copy
// there.
//
// The errors of Write include
//
//   - [errs.ErrNotFound] if opts.District is unknown;
//   - [errs.ErrInvalid] if to has a district, or if opts.Leave is set without a district or for an audit copy;
//   - [errs.ErrInvalid] if one of the two stores has a virtual clock, and the other a real one;
//   - [errs.ErrInvalid] for an audit copy if to is not a [store.CopyMarker];
//   - [errs.ErrConflict] if opts.Leave is set while an open request or an undelivered answer ties the district to
//     one that stays behind;
//   - [errs.ErrUnavailable], before it copies anything, if attachments are to be copied and the engine's attachments
//     lack a mark that admin.MarkAttachments has recorded in the store.
func Write(ctx context.Context, e *engine.Engine, to store.Store, opts Options) (Result, error) {
	host := core.Unwrap(e)
	source, err := storecopy.CopyInfo(ctx, host.Store)
	if err != nil {
		return Result{}, errmap.Wrap(err)
	}

	// An audit copy lacks what a full backup would need.
	if source.ForAudit {
		opts.ForAudit = true
	}
	// A transfer moves one district, which must be able to work from the copy. An audit copy cannot be restored.
	if opts.Leave && (opts.ForAudit || opts.District == "") {
		return Result{}, errs.New(errs.ErrInvalid, "to relocate a district, name the district and make a full backup, not an audit copy")
	}

	// Only its mark keeps an audit copy from being restored as a backup.
	if _, canBeMarked := to.(store.CopyMarker); opts.ForAudit && !canBeMarked {
		return Result{}, errs.New(errs.ErrInvalid, "this kind of store cannot be marked as an audit copy").
			WithHint("write the audit copy to a SQLite file")
	}

	logs, err := logsToCopy(ctx, host, opts.District)
	if err != nil {
		return Result{}, err
	}

	if !opts.ForAudit {
		if err := checkNoExternalCases(ctx, host.Store, opts.District); err != nil {
			return Result{}, err
		}
	}

	if err := checkDestinationClock(ctx, host, source, to); err != nil {
		return Result{}, err
	}

	// In the wrong folder, every attachment would seem to be missing, and the copy would be made without them. Only
	// marked attachments can tell the right folder, and an audit copy takes no attachments.
	copiesAttachments := opts.Attachments != nil && !opts.ForAudit
	if marked, ok := host.Config.Attachments.(*attachment.Marked); ok && copiesAttachments {
		if err := marked.CheckForCopy(ctx); err != nil {
			return Result{}, err
		}
	}

	copied, damaged, err := storecopy.Backup(ctx, host.Node, to, logs, opts)
	result := Result{BackupResult: copied}
	if errors.Is(err, store.ErrCorrupt) {
		// The copy stops where the damage shows, which may be in another case. This search is only for the alert.
		damaged, _ = storecopy.FindDamaged(ctx, host.Store, logs)
		_, _ = storecopy.NoteDamaged(ctx, host.Node, host.Store, damaged)
	}
	if err != nil {
		return result, copyError(err)
	}

	result.Damaged, err = storecopy.NoteDamaged(ctx, host.Node, to, damaged)
	return result, copyError(err)
}

// checkDestinationClock refuses a destination with the other kind of clock, in which the copy would fail its audit.
// source is the mark of the engine's store as a copy.
func checkDestinationClock(ctx context.Context, host *core.Engine, source store.Copy, to store.Store) error {
	needsVirtual := host.Districts.IsVirtual
	if !source.At.IsZero() { // the clock of a backup stands still, whichever kind its original has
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

// checkNoExternalCases refuses a database of 0.4.0 that has been opened only for reading, and so still has them.
func checkNoExternalCases(ctx context.Context, s store.Store, district string) error {
	lists, err := kv.List.Items(ctx, s, district)
	if err != nil {
		return errmap.Wrap(err)
	}
	if len(lists) == 0 {
		return nil
	}
	return errs.New(errs.ErrInvalid, "cannot back up the database, because it still holds copies of cases from an external system, which this version would leave out (cases: %d)",
		store.CountExternalCases(lists)).WithHint("make the backup with motcua 0.4.0, or upgrade the database first")
}

// Verify reads the backup in s, and returns [errs.ErrCorrupt] if it differs from what [Write] reported as written.
func Verify(ctx context.Context, s store.Store, written Result) error {
	return copyError(storecopy.Verify(ctx, s, written.BackupResult))
}

// IsOwn reports whether s is a full backup of the engine's database, or of some of its districts. Call it before
// you delete or replace a backup, because the name of a file does not say which database it came from.
//
// A database is identified by the random secret that each district gets when it is created, and that every full backup
// has. A restored database therefore owns the backups of its original. The original does not own those of a restored
// copy, because they have an epoch that it lacks. Nobody owns an audit copy, or a store without districts.
func IsOwn(ctx context.Context, e *engine.Engine, s store.Store) (bool, error) {
	host := core.Unwrap(e)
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

// isOwnDistrict is [IsOwn] for one district of a backup.
func isOwnDistrict(ctx context.Context, host *core.Engine, backup store.Store, district string) (bool, error) {
	ownSecret, ownErr := host.Store.Secret(ctx, district)
	if errors.Is(ownErr, store.ErrNotFound) { // the engine's database does not have the district at all
		return false, nil
	}
	backupSecret, backupErr := backup.Secret(ctx, district)
	if err := errors.Join(ownErr, backupErr); err != nil {
		return false, err
	}
	// An unrelated database has another secret for a district of the same name. So does an audit copy, which is not
	// given the original's.
	if !bytes.Equal(ownSecret, backupSecret) {
		return false, nil
	}

	// A restored database has the secret of its original, so only the epochs tell their backups apart.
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

	// The engine's register must have the same record at that position.
	for rec, err := range host.Store.ConfigLog(ctx, district, lastEpoch.Position-1) {
		if err != nil {
			return false, err
		}
		return rec.Hash == lastEpoch.Hash, nil
	}
	return false, nil // the engine's register ends before that epoch
}

// logsToCopy returns the sorted ids of all districts in the lineage of a district. For "" it returns nil, which means
// the whole store.
func logsToCopy(ctx context.Context, host *core.Engine, district string) ([]string, error) {
	if district == "" {
		return nil, nil
	}

	// Reading the register reports an unknown district.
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

// copyError turns the error of a backup or restore into an error of the engine.
func copyError(err error) error {
	if occupied, ok := errors.AsType[*storecopy.OccupiedError](err); ok {
		refusal := errs.New(errs.ErrInvalid, "the database already contains data of «%s», and was not changed", occupied.District)
		// The data in the way is of a district that the backup lacks, so the backup's can be added beside it by name.
		if occupied.IsOther {
			return refusal.WithHint("use an empty database, or name the district to add")
		}
		return refusal.WithHint("use an empty database")
	}

	if tied, ok := errors.AsType[*storecopy.TiedError](err); ok {
		return errs.New(errs.ErrConflict, "the district cannot be relocated yet, because it shares unfinished work with other districts: %s", tied.List()).
			WithHint("finish that shared work first")
	}

	// The receiving store has the same version of a procedure with other rules.
	if locked, ok := errors.AsType[*catalogue.LockedError](err); ok {
		return errs.Invalid(locked)
	}

	switch {
	// Entries from the future would stop the real clock for the districts that the store has already.
	case errors.Is(err, storecopy.ErrAhead):
		return errs.New(errs.ErrInvalid, "the backup is dated in the future").
			WithHint("check the clocks of both machines")
	case errors.Is(err, storecopy.ErrDiffers):
		return errs.New(errs.ErrCorrupt, "the copy differs from the original when read back").
			WithHint("check the disk, then try again")
	}
	return errmap.Wrap(err)
}
