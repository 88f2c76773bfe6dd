package storecopy

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/motcua/motcua/engine/domain/configlog"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/internal/runtime/clock"
	"github.com/motcua/motcua/engine/internal/runtime/epoch"
	"github.com/motcua/motcua/engine/internal/runtime/node"
	"github.com/motcua/motcua/engine/internal/runtime/txn"
	"github.com/motcua/motcua/engine/internal/service/attachment"
	"github.com/motcua/motcua/engine/internal/storage/kv"
	"github.com/motcua/motcua/engine/internal/storage/record"
	"github.com/motcua/motcua/engine/store"
)

// OccupiedError reports that a backup or restore was refused because the destination already has a district. Either the
// copy would overwrite that district, or the operation requires an empty destination.
type OccupiedError struct {
	// District is the name of the district in the destination.
	District string
	// IsOther is true if a restore failed because of a district that is not in the backup.
	IsOther bool
}

func (e *OccupiedError) Error() string {
	return fmt.Sprintf("the store already has district %q", e.District)
}

// ErrAhead is returned by [Restore] if the backup is dated in the future and the destination has other districts. The
// engine's clock never goes backwards, so the restore would stop the clock for those districts too.
var ErrAhead = errors.New("the backup is dated in the future")

// ErrDiffers is returned by [Verify] if the data read back from a copy differs from the data that was written.
var ErrDiffers = fmt.Errorf("%w: the copy differs from the original", store.ErrCorrupt)

// Restored is the result of [Restore].
type Restored struct {
	store.BackupResult
	// Damaged lists the cases that were found to be damaged while they were copied.
	Damaged []store.Key

	files int // the number of uploaded files that the restored cases refer to
}

// Restore copies districts from a backup into a database, in one transaction, and verifies the copy. The first node is
// the engine on the destination database, and the second reads the backup. If districts is nil, Restore copies the
// whole backup, and the database must not have any other districts.
//
// Each copied district gets a record of the restore in its configuration log, unless it has moved to another database.
// The second result holds these updated configurations.
//
// If a district was earlier relocated out of this database, only its newer data is copied. If the same backup has
// already been restored, Restore only adds missing attachments, and returns no configurations.
func Restore(
	ctx context.Context, owner, from *node.Node, districts []string, opts store.BackupOptions,
) (result Restored, begun []*configlog.State, err error) {
	marked, hasStorage := owner.Attachments.(*attachment.Marked)
	if !hasStorage {
		opts.Attachments = nil
		return restoreInto(ctx, owner, from, districts, opts)
	}

	// Check the storage once, and then bypass its checks, which cannot write a marker during the transaction.
	if err := marked.CheckForCopy(ctx); err != nil {
		return result, nil, err
	}
	opts.Attachments = marked.Attachments
	result, begun, err = restoreInto(ctx, owner, from, districts, opts)
	result.BadFiles = slices.DeleteFunc(result.BadFiles, func(bad store.BadFile) bool { return bad.IsInCopy })
	if err != nil || result.files == 0 {
		return result, begun, err
	}
	return result, begun, marked.MarkRestored(ctx)
}

// restoreInto does the work of [Restore]. opts.Attachments is the destination for uploaded files.
func restoreInto(
	ctx context.Context, owner, from *node.Node, districts []string, opts store.BackupOptions,
) (result Restored, begun []*configlog.State, err error) {
	opts = store.BackupOptions{Attachments: opts.Attachments, Progress: opts.Progress}
	atomic, ok := owner.Store.(store.Atomic)
	if !ok {
		return result, nil, fmt.Errorf("%w: this kind of store cannot restore in one transaction", store.ErrInvalid)
	}
	now, err := owner.Clock.Now(ctx)
	if err != nil {
		return result, nil, err
	}

	err = atomic.Atomically(ctx, func(to store.Store) (err error) {
		c := newCopier(from, to, districts, opts)
		c.live = c.to
		begun, err = c.restore(ctx, owner, now)
		result = Restored{BackupResult: c.result, Damaged: c.damagedCases(), files: len(c.files.done)}
		return err
	})
	if err != nil {
		return result, nil, err
	}
	if !result.IsRepeat { // the owner's caches and its check of the clock are now out of date
		return result, begun, owner.Epochs.AfterRestore(ctx)
	}

	// The data has already been restored, but the earlier restore may have lacked some attachments.
	c := newCopier(from, owner.Store, districts, opts)
	err = c.copyMissingAttachments(ctx)
	result.Attachments = c.result.Attachments
	result.Missing = c.result.Missing
	result.BadFiles = c.result.BadFiles
	result.files = len(c.files.done)
	result.IsRepeat = c.result.Attachments == 0 // do not report a repeat if attachments were added
	return result, nil, err
}

// restore does the part of [Restore] that runs in the transaction: it checks that the restore is allowed, copies and
// verifies the data, and records the restore in each district. It takes the destination's node and current time. If the
// backup has already been restored, it sets c.result.IsRepeat and copies nothing.
func (c *copier) restore(ctx context.Context, owner *node.Node, now time.Time) (begun []*configlog.State, err error) {
	hasOthers, err := c.compareStores(ctx)
	if err != nil {
		return nil, err
	}
	if c.result.IsRepeat {
		return nil, nil
	}

	if err := c.checkSeparable(ctx, owner); err != nil {
		return nil, err
	}

	if err := c.run(ctx); err != nil {
		return nil, err
	}
	// The engine's clock never goes backwards. If a restored entry is dated in the future, the clock stands still until
	// that time. Refuse the restore if that would affect other districts in the database. A virtual clock needs no
	// check, because it can simply be advanced.
	isAhead := !owner.Virtual && c.result.At.Sub(now) >= clock.MaxJump
	if isAhead && hasOthers {
		return nil, ErrAhead
	}
	if err := Verify(ctx, c.to.Store, c.result, c.districts...); err != nil {
		return nil, err
	}

	return c.beginEpochs(ctx, owner)
}

// beginEpochs is the last step of a restore. It records the restore in the configuration logs of the copied districts,
// which begins a new epoch. owner is the destination's engine node, whose clock dates the records. The result holds the
// configurations of the restored districts that are open for work.
//
// A backup can contain a district that is closed because it has moved to another database. Such a district gets no
// record and stays closed, unless this restore is the one that moves it here.
func (c *copier) beginEpochs(ctx context.Context, owner *node.Node) (begun []*configlog.State, err error) {
	// Read the mark that Backup left in the source, which says why the backup was made. It is missing if the source is
	// not a backup.
	next, err := epoch.ReadRestoreItem(ctx, c.from.Store, time.Minute)
	if err != nil && !errors.Is(err, store.ErrNotFound) {
		return nil, err
	}

	// The restore counts as a move between databases if the caller named the districts, or if the backup was made in
	// order to move them. Choose the cause to record, which BeginRestored may still correct:
	//
	//   - Reopened: a move away from here was cancelled, so work in the other database may be lost.
	//   - Joined: the districts have moved here.
	//   - Restored: this is not a move.
	isMove := c.districts != nil || next.Cause == configlog.Left
	switch {
	case isMove && c.isCalledOff:
		next.Cause = configlog.Reopened
	case isMove:
		next.Cause = configlog.Joined
	default:
		next.Cause = configlog.Restored
	}
	next.Since = c.result.At
	next.Occasion = record.RandomID()
	if !isMove {
		if err := attachment.RecordAncestry(ctx, c.from.Store, c.to.Store); err != nil {
			return nil, err
		}
	}

	// Use a temporary node, so that the epochs are written inside the transaction but dated by the owner's clock.
	receiver := node.New(node.Config{
		Store:    c.to.Store,
		Log:      owner.Log,
		LocalNow: owner.LocalNow,
		Skew:     owner.Skew,
		Virtual:  owner.Virtual,
	})
	if err := receiver.Epochs.BeginRestored(ctx, next, c.districts...); err != nil {
		return nil, err
	}

	for _, name := range c.names() {
		state, err := receiver.ConfigLogs.Refresh(ctx, name)
		if err != nil {
			return nil, err
		}
		if state.HasLeft() {
			continue
		}
		begun = append(begun, state)

		// A file that the backup lacks may yet turn up in storage that another database uses.
		if c.copiesFiles() && !c.files.wasThere && c.result.Missing == 0 {
			if err := txn.NoteOwnAttachments(ctx, c.to.Store, state); err != nil {
				return nil, err
			}
		}
	}
	return begun, nil
}

// compareStores checks, before a restore, whether the destination already has any of the districts to be copied. Such a
// district is acceptable in two situations. If the district was relocated away and is now returning, compareStores
// prepares to copy only its newer data. If the same backup has already been restored, it sets c.result.IsRepeat.
// Otherwise it returns an [*OccupiedError].
//
// hasOthers reports whether the destination has districts that the restore does not touch. It is always false if
// IsRepeat is set.
func (c *copier) compareStores(ctx context.Context) (hasOthers bool, err error) {
	wanted, err := c.from.Store.Districts(ctx, c.districts...)
	if err != nil {
		return false, err
	}
	listed, err := c.to.Store.Directory(ctx)
	if err != nil {
		return false, err
	}
	existing, err := c.to.Store.Districts(ctx, c.districts...)
	if err != nil {
		return false, err
	}

	var restored []string
	for _, district := range existing {
		isRestored, err := c.compareDistrict(ctx, district, wanted)
		if err != nil {
			return false, err
		}
		if isRestored {
			restored = append(restored, district.Name)
		}
	}
	// This restore is not a repeat. Report whether the destination has any districts besides those that will be copied.
	if len(restored) == 0 {
		return len(listed) > len(existing), nil
	}

	// A restore is one transaction, so an earlier run of the same restore would have copied every district.
	if len(restored) != len(wanted) {
		return false, &OccupiedError{District: restored[0]}
	}
	c.result.IsRepeat = true
	return false, c.describeRepeat(ctx, wanted)
}

// compareDistrict decides what a restore does with a district that the destination already has. It takes that district,
// and the list of districts to be copied from the backup.
//
//   - If this backup seems to have been restored already, compareDistrict returns true.
//   - If the district once moved to another database and is now returning, compareDistrict returns false. It also calls
//     resume, which modifies the destination. It sets c.isCalledOff if the return merely cancels the move.
//   - Otherwise it returns an [*OccupiedError].
func (c *copier) compareDistrict(
	ctx context.Context, existing store.District, wanted []store.District,
) (isRestored bool, err error) {
	i := slices.IndexFunc(wanted, func(district store.District) bool { return district.Name == existing.Name })
	if i < 0 { // for example, a whole backup is being restored into a store that has other districts
		return false, &OccupiedError{District: existing.Name, IsOther: true}
	}

	inBackup, err := c.from.ConfigLogs.Refresh(ctx, existing.Name)
	if err != nil {
		return false, err
	}
	here, err := c.to.ConfigLogs.Refresh(ctx, existing.Name)
	if err != nil {
		return false, err
	}

	// The district may have left this database and be returning. That requires a backup that continues the history
	// stored here. An epoch is a break in that history, such as the departure, and has a random ID. So the backup
	// qualifies if it includes the latest epoch that is stored here.
	isDescendant := slices.ContainsFunc(inBackup.Epochs(), func(e configlog.Epoch) bool {
		return e.ID == here.Epoch().ID
	})
	if here.HasLeft() && isDescendant {
		// A backup of a whole store may hold the district exactly as it is here: closed, because it has moved away. It
		// is then not returning, and must stay closed.
		//
		// A backup of only this district does count as a return. Restoring such a file is how an operator cancels a
		// move.
		isWholeStore := c.districts == nil && len(wanted) > 1
		if isWholeStore && inBackup.Head == here.Head {
			return true, nil
		}

		// The district is returning. If it has begun no epoch since it left, the relocation is being cancelled.
		if inBackup.Epoch().ID == here.Epoch().ID {
			c.isCalledOff = true
		}
		return false, c.resume(ctx, existing, here)
	}

	// Check whether this backup was already restored. If so, the log of entries is as long as the backup's, and the
	// configuration log has gained only records of restores (epochs) and their approvals. In any other state, the
	// restore would overwrite data.
	hasAddedEpoch := here.Position > inBackup.Position && here.HeadBeforeEpochs() == inBackup.HeadBeforeEpochs()
	if existing.Log == wanted[i].Log && hasAddedEpoch {
		return true, nil
	}
	return false, &OccupiedError{District: existing.Name}
}

// describeRepeat fills in c.result when the backup seems to have been restored already, so that nothing needs to be
// copied. It first confirms this by comparing checksums of the districts' logs in both stores, and returns an
// [*OccupiedError] if they differ.
func (c *copier) describeRepeat(ctx context.Context, districts []store.District) (err error) {
	for _, district := range districts {
		inBackup := newLogSum()
		here := newLogSum()
		err := errors.Join(inBackup.read(ctx, c.from.Store, district), here.read(ctx, c.to.Store, district))
		if err != nil {
			return err
		}

		sum := inBackup.chain(c.result.Sum, district.Name)
		if sum != here.chain(c.result.Sum, district.Name) {
			return &OccupiedError{District: district.Name}
		}

		c.result.Sum = sum
		c.result.Districts++
		c.result.Entries += district.Log
		for _, err := range store.All(ctx, c.from.Store, store.Query{District: district.Name}) {
			if err != nil {
				return err
			}
			c.result.Cases++
		}
	}

	c.result.At, err = c.from.Clock.Trusted(ctx)
	return err
}

// copyMissingAttachments copies the uploaded files that an earlier restore of the same backup did not find. An operator
// can thus supply the files later, by running the restore again. Files that have since been erased in the destination
// are not copied.
func (c *copier) copyMissingAttachments(ctx context.Context) error {
	if !c.copiesFiles() {
		return nil
	}

	districts, err := c.from.Store.Districts(ctx, c.districts...)
	if err != nil {
		return err
	}
	attachments, err := c.restoredAttachments(ctx, districts)
	if err != nil {
		return err
	}

	var failure error
	for _, file := range attachments {
		if file == nil {
			continue
		}
		c.private.dropShortCases()
		failure = c.copyAttachment(ctx, *file)
		if failure != nil {
			break
		}
	}
	if failure == nil {
		failure = c.finishFiles(ctx)
	}

	// The destination may be in use, so a file may have been erased just before it was copied. Repeat the erasures,
	// even if the copying failed or was cancelled.
	ctx = context.WithoutCancel(ctx)
	removeIfErased := func(key store.Key, _ int64, entry *journal.Entry) error {
		if entry.Kind != journal.Erased {
			return nil
		}
		return txn.IgnoreDamage(c.to.Cases.ReleaseAttachments(ctx, c.options.Attachments, key, entry))
	}
	for _, district := range districts {
		failure = errors.Join(failure, eachEntry(ctx, c.to.Store, district.Name, district.Log, removeIfErased))
	}
	return failure
}

// restoredAttachments lists the uploaded files of a backup that has already been restored, so that missing files can be
// copied. A file maps to nil if it has been erased.
//
// The districts argument says where each log ends in the backup. The entries are read from the destination, so that
// erasures made after the restore are seen too.
func (c *copier) restoredAttachments(
	ctx context.Context, districts []store.District,
) (map[journal.Commitment]*caseFile, error) {
	kept := map[journal.Commitment]*caseFile{}
	for _, district := range districts {
		err := eachEntry(ctx, c.to.Store, district.Name, 0, func(
			key store.Key, position int64, entry *journal.Entry,
		) error {
			if entry.Kind == journal.Erased { // an erasure counts even if it is past the end of the backup
				erased, err := c.to.Cases.ErasedFiles(ctx, key, entry)
				for _, file := range erased {
					kept[file] = nil
				}
				return txn.IgnoreDamage(err)
			}

			// Skip files that were submitted after the end of the backup, which cannot supply them. Also skip files
			// that were seen before, so that a later mention does not undo an erasure.
			for _, file := range filesOf(key, entry.Documents) {
				if _, isSeen := kept[file.commitment]; !isSeen && position <= district.Log {
					kept[file.commitment] = &file
				}
			}
			return nil
		})
		if err != nil {
			return nil, err
		}
	}
	return kept, nil
}

// eachEntry calls visit for each journal entry in a district's log after the given position. It skips damaged entries,
// and stops at the first error.
func eachEntry(
	ctx context.Context, s store.Store, district string, after int64,
	visit func(key store.Key, position int64, entry *journal.Entry) error,
) error {
	for rec, err := range storableRecords(ctx, s, district, after) {
		if err != nil {
			return err
		}
		entry := soundEntry(rec)
		if entry == nil {
			continue
		}
		if err := visit(store.Key{District: district, Case: rec.Case}, rec.Position, entry); err != nil {
			return err
		}
	}
	return nil
}

// resume prepares to restore a district that once moved out of the destination database and is now moving back. The
// destination still has the district's older history, which is therefore marked as already copied. The district's old
// key-value items there, such as tokens and names, are deleted.
//
// existing and state give the district's log positions and configuration in the destination.
func (c *copier) resume(ctx context.Context, existing store.District, state *configlog.State) error {
	log := c.logOf(existing.Name)
	log.District = existing
	log.epoch = state.Epoch().At // a store refuses a change that does not state the time of the last epoch
	c.result.Entries += existing.Log

	for row, err := range store.All(ctx, c.to.Store, store.Query{District: existing.Name}) {
		if err != nil {
			return err
		}
		copied := log.caseOf(row.Case)
		copied.seq = row.Seq
		copied.at = row.At
		c.result.Cases++
	}

	// Delete the old items, so that anything the district has deleted since, such as a token or a name, does not
	// reappear. The backup's items replace them. Keep only the child cases that are waiting here to be opened.
	if err := kv.Clear(ctx, c.to.Store, existing.Name, kv.Child); err != nil {
		return err
	}

	// Take the checksum of the older history from the backup, so that Verify notices if the two stores differ there.
	return log.sum.read(ctx, c.from.Store, existing)
}

// leave closes districts to further work, before they are relocated to another database. If the districts share
// unfinished work with districts that stay, it returns a [*TiedError] and closes nothing.
func leave(ctx context.Context, n *node.Node, districts []string) error {
	if err := checkUntied(ctx, districts, n, n); err != nil {
		return err
	}

	// Begin does nothing for a district that is already closed, so a relocation can be retried.
	for _, name := range districts {
		if _, err := n.Epochs.Begin(ctx, name, configlog.Left); err != nil {
			return err
		}
	}
	return nil
}
