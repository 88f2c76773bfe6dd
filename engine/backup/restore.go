package backup

import (
	"context"
	"errors"
	"slices"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/core"
	"github.com/motcua/motcua/engine/internal/errmap"
	"github.com/motcua/motcua/engine/internal/kv"
	"github.com/motcua/motcua/engine/internal/presenter"
	"github.com/motcua/motcua/engine/internal/register"
	"github.com/motcua/motcua/engine/internal/storecopy"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view"
)

// Epochs lists the epochs that were just begun.
type Epochs struct {
	Epochs []view.Epoch `json:"epochs"` // one for each district
}

// Restore copies a backup into the engine's store in one transaction, reads it back, and begins an epoch in each
// restored district. It returns those epochs. The districts then await approval; see the package's documentation. If
// Restore fails, nothing has changed, except that some attachments may have been added.
//
// Restore overwrites nothing. Without opts.District, the store must be empty. With opts.District, other districts may
// be in use in the store, but the named district must be absent, or exactly as it was when it was transferred out. So
// open the engine without district files in Config.Files, which would create the districts. The store must have the
// same kind of clock as the backup, real or virtual.
//
// Restore may be repeated as long as no entry has been written since. It then copies only the attachments that are
// still missing and not erased, and sets result.IsRepeat if there are none.
//
// Restore returns
//
//   - [engine.ErrNotFound] if the backup does not contain opts.District;
//   - [engine.ErrInvalid] if it would have to overwrite data, if the backup is an audit copy, if the store has the same
//     version of a procedure with other rules, or if the store is not a [store.Atomic], as SQLite and PostgreSQL are;
//   - [engine.ErrInvalid] if the backup has another kind of clock, or is dated in the future and would join other districts;
//   - [engine.ErrCorrupt] if the restored data differs from the backup when it is read back.
func Restore(ctx context.Context, e *engine.Engine, backup store.Store, opts Options) (result Result, epochs []view.Epoch, err error) {
	host := core.Unwrap(e)
	from, err := openBackup(ctx, host, backup, opts.Attachments)
	if err != nil {
		return result, nil, err
	}
	info, err := storecopy.CopyInfo(ctx, backup)
	if err != nil {
		return result, nil, errmap.Wrap(err)
	}
	if info.ForAudit {
		return result, nil, errs.New(errs.ErrInvalid, "an audit copy lacks personal values, and cannot be restored")
	}
	logs, err := logsToCopy(ctx, from, opts.District)
	if err != nil {
		return result, nil, err
	}
	if err := checkClockKind(ctx, host, from, logs); err != nil {
		return result, nil, err
	}
	result, begun, err := storecopy.Restore(ctx, host.Node, from.Node, logs, opts)
	if occupied, ok := errors.AsType[*storecopy.OccupiedError](err); ok {
		return result, nil, explainOccupied(ctx, host, backup, occupied)
	}
	for _, state := range begun {
		epochs = append(epochs, presenter.LastEpoch(state))
	}
	return result, epochs, copyError(err)
}

// openBackup returns an engine that only reads a backup. It begins no epoch there, and does not compare the clocks.
func openBackup(ctx context.Context, host *core.Engine, backup store.Store, attachments store.Attachments) (*core.Engine, error) {
	config := *host.Config
	config.Store = backup
	config.Attachments = attachments
	config.Skew = -1
	return core.Open(ctx, config)
}

// checkClockKind refuses a backup whose districts were created on another kind of clock than the store has. The audit
// trusts the times of the two kinds differently, and would fail after such a restore.
func checkClockKind(ctx context.Context, host, from *core.Engine, logs []string) error {
	districts, err := from.Store.Districts(ctx, logs...)
	if err != nil || len(districts) == 0 {
		return errmap.Wrap(err)
	}
	state, err := from.Districts.Register(ctx, districts[0].Name) // all districts of a store have the same kind
	switch {
	case err != nil || state.Virtual == host.Districts.IsVirtual:
		return err
	case state.Virtual:
		return errs.New(errs.ErrInvalid, "the backup has a virtual clock, and the database a real one").
			WithHint("restore it into a new database with a virtual clock")
	}
	return errs.New(errs.ErrInvalid, "the backup has a real clock, and the database a virtual one").
		WithHint("restore it into a new database")
}

// BeginEpoch records that a district and its predecessors may have lost their latest work, and returns the new epochs.
// The districts then await approval. An empty district means every district that has not left. Use BeginEpoch for a
// loss that the engine cannot detect, such as a disk that was rolled back to a snapshot, and call it before anything else
// is written.
//
// Naming a district that has left for another database reopens it. That cancels the transfer, and the work that was
// done in the other database is lost.
//
// The error is [engine.ErrNotFound] if the district is unknown.
func BeginEpoch(ctx context.Context, e *engine.Engine, district string) (Epochs, error) {
	host := core.Unwrap(e)
	doc := Epochs{Epochs: []view.Epoch{}}
	logs, err := host.Districts.Logs(ctx, district)
	if err != nil {
		return doc, err
	}
	for _, log := range logs {
		state, err := host.Districts.Register(ctx, log)
		if err != nil {
			return doc, err
		}
		if state.HasLeft() && district == "" {
			continue
		}
		if state, err = host.Node.Epochs.Begin(ctx, log, register.Declared); err != nil {
			return doc, errmap.Wrap(err)
		}
		doc.Epochs = append(doc.Epochs, presenter.LastEpoch(state))
	}
	return doc, nil
}

// explainOccupied returns an error that says how a backup differs from the district in the store, and what the operator
// can do.
func explainOccupied(ctx context.Context, host *core.Engine, backup store.Store, occupied *storecopy.OccupiedError) error {
	name := occupied.District
	if ends, _ := host.Store.Districts(ctx, name); len(ends) > 0 && ends[0].Log == 0 { // if this fails, so do the reads below
		if loaded, _ := kv.Revision.Items(ctx, host.Store, name); len(loaded) > 0 {
			return errs.New(errs.ErrInvalid, "the district «%s» was created from Config.Files when the engine was opened, so nothing was restored", name).
				WithHint("restore into a new store with an engine that has no Files, and then open it with them")
		}
	}
	if occupied.IsOther {
		return copyError(occupied)
	}
	isStale, staleErr := continues(ctx, host.Store, backup, name)
	isNewer, newerErr := continues(ctx, backup, host.Store, name)
	state, err := host.Node.Registers.Refresh(ctx, name)
	if err := errors.Join(staleErr, newerErr, err); err != nil {
		return errmap.Wrap(err)
	}
	if isNewer {
		return copyError(occupied)
	}
	refusal := errs.New(errs.ErrInvalid, "the database already contains data of «%s», and was not changed: the two copies have diverged; each has a history that the other lacks, and they cannot be joined", name)
	if isStale {
		refusal = errs.New(errs.ErrInvalid, "the database already contains data of «%s», and was not changed: the file is older than what is here", name)
	}
	reopen := i18n.T("restore the file that this database wrote when the district left; what was done in the other database must be entered again")
	switch {
	case isStale && state.HasLeft():
		return refusal.WithHint("use the file that is written on leaving the database where the district works now; failing that, %s", reopen)
	case state.HasLeft():
		return refusal.WithHint("to open the district here again, %s", reopen)
	case isStale:
		return refusal.WithHint("go on working here; to go back to the state of the file, use an empty database")
	}
	return refusal.WithHint("go on working here, have the district leave the other database, and enter its work again; to keep the file's copy instead, use an empty database")
}

// continues reports whether the store later continues the history of a district in the store earlier: whether it has
// the records with which the district's register and log end there.
func continues(ctx context.Context, later, earlier store.Store, district string) (bool, error) {
	found, err := earlier.Districts(ctx, district)
	if err != nil || len(found) == 0 {
		return false, err
	}
	var ends [2][]byte
	for i, s := range []store.Store{later, earlier} {
		for rec, err := range s.Register(ctx, district, max(found[0].Register-1, 0)) {
			if err != nil {
				return false, err
			}
			ends[i] = append(ends[i], rec.Bytes...)
			break
		}
		if found[0].Log == 0 {
			continue
		}
		for rec, err := range s.Log(ctx, district, found[0].Log-1) {
			if err != nil {
				return false, err
			}
			ends[i] = append(ends[i], rec.Bytes...)
			break
		}
	}
	return slices.Equal(ends[0], ends[1]), nil
}
