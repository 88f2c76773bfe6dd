package epoch

import (
	"context"
	"errors"
	"time"

	"github.com/motcua/motcua/engine/internal/configlog"
	"github.com/motcua/motcua/engine/internal/kv"
	"github.com/motcua/motcua/engine/internal/record"
	"github.com/motcua/motcua/engine/store"
)

// ReadRestoreItem returns the epoch that a backup must begin, or ErrNotFound. If its cause is
// Left, the backup is a district on its way, which stays closed until it is restored.
func ReadRestoreItem(ctx context.Context, db store.Store, wait time.Duration) (configlog.Epoch, error) {
	ctx, cancel := context.WithTimeout(ctx, wait)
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

// WriteRestoreItem makes the next writer of a store begin an epoch in every district.
func WriteRestoreItem(ctx context.Context, db store.Items, e configlog.Epoch) error {
	e.Occasion = record.RandomID()
	return kv.Restore.Put(ctx, db, kv.WholeStore, "", e)
}

// finishRestore begins the epochs of a backup that has not been written to yet. If it is
// interrupted, the item stays and the next process goes on.
func (k *Tracker) finishRestore(ctx context.Context) error {
	k.restoring.Lock()
	defer k.restoring.Unlock()

	// Nothing is owed if there is no item, or if the store is read-only and cannot take an epoch.
	err := k.actOnRestoreItem(ctx)
	if errors.Is(err, store.ErrNotFound) || errors.Is(err, store.ErrReadOnly) {
		k.isOwed.Store(false)
		return nil
	}
	return err
}

// actOnRestoreItem begins the epochs that the restore item asks for. It returns store.ErrNotFound without an item.
func (k *Tracker) actOnRestoreItem(ctx context.Context) error {
	epoch, err := ReadRestoreItem(ctx, k.store, time.Minute)
	if err != nil {
		return err
	}
	if epoch.Cause == configlog.Left {
		return nil // the district is on its way to another database, and stays closed
	}

	k.isOwed.Store(true)
	err = k.beginEpochs(ctx, k.store, epoch)
	k.clearCaches() // also after an error, because some districts may have their epoch
	return err
}

// FinishOwedRestore begins the epochs that had to wait while the clock was in doubt. Without any, it asks no store.
func (k *Tracker) FinishOwedRestore(ctx context.Context) error {
	if !k.isOwed.Load() {
		return nil
	}
	return k.finishRestore(ctx)
}

// BeginRestored begins an epoch in the districts that a restore has just written: the named ones, or all.
func (k *Tracker) BeginRestored(ctx context.Context, e configlog.Epoch, names ...string) error {
	return k.beginEpochs(ctx, k.store, e, names...)
}

// AfterRestore makes the node start afresh once a backup has been restored into its store.
func (k *Tracker) AfterRestore(ctx context.Context) error {
	k.clearCaches()
	k.clock.Distrust() // an old backup looks like long downtime
	return k.finishRestore(ctx)
}
