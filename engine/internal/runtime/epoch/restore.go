package epoch

import (
	"context"
	"errors"
	"time"

	"github.com/motcua/motcua/engine/domain/configlog"
	"github.com/motcua/motcua/engine/internal/storage/kv"
	"github.com/motcua/motcua/engine/internal/storage/record"
	"github.com/motcua/motcua/engine/store"
)

// ReadRestoreItem is used to find out whether db is a backup that has not been put into use yet. It returns the marker
// that [WriteRestoreItem] left in db, or store.ErrNotFound if there is none. timeout limits the read.
//
// Switching to a backup breaks the history of its districts, and the marker describes the break that they must record.
// Its Cause field is [configlog.Left] if the backup was made in order to relocate districts to another database.
func ReadRestoreItem(ctx context.Context, db store.Store, timeout time.Duration) (configlog.Epoch, error) {
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()

	epoch, found, err := kv.Get[configlog.Epoch](ctx, db, kv.Restore, kv.WholeStore, "")
	if err != nil {
		return epoch, err
	}
	if !found {
		return epoch, store.ErrNotFound
	}
	return epoch, nil
}

// WriteRestoreItem marks db as a backup, so that the engine notices when the backup is put into use. It does so by
// storing the given epoch, with a random ID in its Occasion field.
//
// The next engine that opens db for writing records the epoch in every district. The exception is a backup that is made
// to move districts to another database (cause [configlog.Left]). Those districts must stay closed until they arrive
// there.
func WriteRestoreItem(ctx context.Context, db store.Items, e configlog.Epoch) error {
	e.Occasion = record.RandomID()
	return kv.Restore.Put(ctx, db, kv.WholeStore, "", e)
}

// finishRestore checks whether the store is a backup that has just been put into use. If so, it records an epoch in
// every district. It does nothing for an ordinary or read-only store. If it is interrupted, the next call continues the
// work, even in another process.
func (k *Tracker) finishRestore(ctx context.Context) error {
	k.restoring.Lock()
	defer k.restoring.Unlock()

	// There is nothing to do if no epoch is pending, or if the store is read-only.
	err := k.actOnRestoreItem(ctx)
	if errors.Is(err, store.ErrNotFound) || errors.Is(err, store.ErrReadOnly) {
		k.isOwed.Store(false)
		return nil
	}
	return err
}

// actOnRestoreItem handles a backup that has been put into use. Every backup is marked with a pending epoch: a break in
// history that the districts have yet to record. actOnRestoreItem records that epoch in every district, and then clears
// the node's caches. It returns store.ErrNotFound if the store has no such mark.
func (k *Tracker) actOnRestoreItem(ctx context.Context) error {
	epoch, err := ReadRestoreItem(ctx, k.Store, time.Minute)
	if err != nil {
		return err
	}
	if epoch.Cause == configlog.Left {
		return nil // a backup for a relocation, whose districts stay closed until it is restored
	}

	k.isOwed.Store(true)
	err = k.beginEpochs(ctx, k.Store, epoch)
	k.clearCaches() // even after an error, because some districts may have their epoch
	return err
}

// FinishOwedRestore completes unfinished work after a restore from backup. Every district must record the restore in
// its configuration log. That work is left unfinished if it fails, or if the system clock cannot be trusted at the
// time.
//
// FinishOwedRestore is called on every trusted reading of the clock, so it does not access the store unless there is
// such work.
func (k *Tracker) FinishOwedRestore(ctx context.Context) error {
	if !k.isOwed.Load() {
		return nil
	}
	return k.finishRestore(ctx)
}

// BeginRestored records the epoch e in districts that have just been restored from a backup. If no names are given, it
// does so in all districts.
func (k *Tracker) BeginRestored(ctx context.Context, e configlog.Epoch, names ...string) error {
	return k.beginEpochs(ctx, k.Store, e, names...)
}

// AfterRestore must be called after a backup has been restored into the node's store. It clears the node's caches, and
// makes the clock repeat its startup check. If the restore still has to be recorded in the districts' configuration
// logs, it does that too.
func (k *Tracker) AfterRestore(ctx context.Context) error {
	k.clearCaches()
	k.Clock.Distrust() // to the clock, an old backup looks like a long downtime
	return k.finishRestore(ctx)
}
