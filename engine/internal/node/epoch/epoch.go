package epoch

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/google/uuid"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/internal/concurrent"
	"github.com/motcua/motcua/engine/internal/configlog"
	"github.com/motcua/motcua/engine/internal/kv"
	"github.com/motcua/motcua/engine/internal/node/catalogue"
	"github.com/motcua/motcua/engine/internal/node/clock"
	"github.com/motcua/motcua/engine/internal/node/directory"
	"github.com/motcua/motcua/engine/internal/record"
	"github.com/motcua/motcua/engine/store"
)

// beginEpochs begins an epoch in those of the named districts, or of all, that lack it. A district that has left stays
// closed, unless the cause is Joined or Reopened. reconcileWithLast may correct the cause for a district.
//
// While the clock is untrusted, nobody knows which day's numbers to mark. The epochs are then dated at the trusted
// instant, so that their other effects, such as ending sessions, need not wait. Others follow when it is trusted again.
func (k *Tracker) beginEpochs(ctx context.Context, db store.Store, epoch configlog.Epoch, names ...string) error {
	now, isUntrusted, err := k.instantIn(ctx, db)
	if err != nil {
		return err
	}
	districts, err := db.Districts(ctx, names...)
	if err != nil {
		return err
	}

	// The restore item stands for the epochs that are to follow, also across a restart.
	if isUntrusted {
		if err := WriteRestoreItem(ctx, db, epoch); err != nil {
			return err
		}
		// With a constant occasion, lacksEpoch skips the repeated calls that come while the clock stays untrusted, and
		// reconcileWithLast recognises these epochs later. The item has a random occasion of its own.
		epoch.Occasion = untrustedClockOccasion
	}

	var errs concurrent.Errors
	machines := catalogue.New(db)
	concurrent.Each(len(districts), k.clock.Parallelism(maxParallelEpochs), func(i int) {
		_, err := k.beginEpoch(ctx, db, machines, epochRequest{
			district: districts[i].Name,
			epoch:    epoch,
			now:      now,
			isNeeded: func(state *configlog.State) bool { return lacksEpoch(state, epoch) },
		})
		if err != nil {
			errs.Add(err)
		}
	})
	if err := errs.Join(); err != nil {
		return err
	}

	// A district that is created later may have to inherit the epoch; see [Keeper.Inherited]. In a store without
	// districts no epoch has begun, so there is none to inherit.
	if len(districts) > 0 {
		if err := kv.Restore.Put(ctx, db, kv.WholeStore, inheritableItem, true); err != nil {
			return err
		}
	}

	// The restore item stays until every district has an epoch that a trusted clock has dated. It is about the whole
	// store, so a call for named districts leaves it for the others.
	if !isUntrusted && names == nil {
		if err := kv.Restore.Delete(ctx, db, kv.WholeStore, ""); err != nil {
			return err
		}
	}
	// If the clock was untrusted, the node still owes the epochs that a trusted clock dates.
	k.isOwed.Store(isUntrusted)
	return nil
}

// lacksEpoch reports whether a district must still begin an epoch. Several nodes may detect the same occasion, and only
// the first of them begins one.
func lacksEpoch(state *configlog.State, epoch configlog.Epoch) bool {
	if state.HasLeft() && !opensDistrict(epoch.Cause) {
		return false
	}
	if epoch.Cause == configlog.Promoted {
		return state.Epoch().Occasion != epoch.Occasion
	}

	// A node that has seen a loss overrules one that has not, so a promotion does not count here.
	return state.LastSignOut().Occasion != epoch.Occasion
}

// opensDistrict reports whether a cause is one for a district that has left.
func opensDistrict(c configlog.Cause) bool { return c == configlog.Joined || c == configlog.Reopened }

// untrustedClockOccasion is the Occasion of an epoch that begins while the clock is in doubt.
const untrustedClockOccasion = "untrusted-clock"

// maxParallelEpochs is in how many districts an epoch is begun at a time.
const maxParallelEpochs = 4

// instantIn returns the instant at which to date a record of db. It reads nothing but db, because the
// node's own store may be closed.
func (k *Tracker) instantIn(ctx context.Context, db store.Store) (now time.Time, isUntrusted bool, err error) {
	now, err = k.clock.Of(db).Now(ctx)
	if untrusted, ok := errors.AsType[*clock.UntrustedClockError](err); ok {
		return untrusted.Trusted, true, nil
	}
	return now, false, err
}

// Begin begins an epoch in a district, and returns its register. A district that has left does not leave again. The
// node's caches stay valid.
func (k *Tracker) Begin(ctx context.Context, district string, cause configlog.Cause) (*configlog.State, error) {
	now, err := k.clock.Now(ctx)
	if err != nil {
		return nil, err
	}

	// A district that is created later may have to inherit the epoch, but [Keeper.Inherited] ignores one that has left.
	if cause != configlog.Left {
		if err := kv.Restore.Put(ctx, k.store, kv.WholeStore, inheritableItem, true); err != nil {
			return nil, err
		}
	}

	return k.beginEpoch(ctx, k.store, k.machines, epochRequest{
		district: district,
		epoch:    configlog.Epoch{Cause: cause},
		now:      now,
		isNeeded: func(state *configlog.State) bool {
			// A move that is repeated after an interruption finds the district closed, and must add no second record.
			leavesAgain := cause == configlog.Left && state.HasLeft()
			return !leavesAgain
		},
	})
}

// epochRequest asks for an epoch in one district.
type epochRequest struct {
	district string
	epoch    configlog.Epoch // has the cause, and Since and Occasion if they are known
	now      time.Time
	// isNeeded is asked before each attempt, because another node may have begun the epoch meanwhile.
	isNeeded func(*configlog.State) bool
}

// beginEpoch completes the requested epoch and appends it to the district's register in db, if that needs one. It
// returns the register. It uses no cached register, which might belong to the lost history.
func (k *Tracker) beginEpoch(
	ctx context.Context, db store.Store, machines *catalogue.Machines, req epochRequest,
) (*configlog.State, error) {
	district := req.district
	epoch := req.epoch
	configLogs := directory.NewConfigLogs(db, 0)
	conflicts := map[int64]int{} // by the position that was read

	for range 1 + concurrent.Retries {
		state, err := configLogs.Refresh(ctx, district)
		if err != nil {
			return nil, err
		}
		if !req.isNeeded(state) {
			return state, nil
		}

		ends, err := db.Districts(ctx, district)
		if err != nil {
			return nil, err
		}
		if len(ends) == 0 { // its register was just read, so the store has lost the district since
			return nil, fmt.Errorf("%q: %w", district, directory.ErrNoDistrict)
		}
		end := ends[0]

		epoch.ID = record.RandomID()
		epoch.Position = end.Log
		// The last entry has survived, so the loss begins no earlier than that, even if the caller knows no Since.
		epoch.Since = calendar.Later(epoch.Since, end.Last)
		// An approval confirms that this database is the one in use, and the district sends nothing until then. After a
		// promotion nothing is known to be missing, and a district that leaves sends nothing from here anyway.
		epoch.NeedsApproval = epoch.Cause != configlog.Promoted && epoch.Cause != configlog.Left
		epoch.LastNumber = lastNumber(ctx, db, machines, end)
		reconcileWithLast(&epoch, state)

		// The last entry may be ahead of this node's clock, and the epoch must not be dated before what it follows.
		next, err := appendEpoch(ctx, configLogs, state, epoch, calendar.Later(req.now, end.Last))
		switch {
		case errors.Is(err, store.ErrConflict):
			// A conflict with another writer makes the next attempt read a longer register. If every attempt conflicts
			// at the same position, the store's count of the records must be wrong.
			conflicts[state.Position]++
			if conflicts[state.Position] > concurrent.Retries {
				return nil, fmt.Errorf("%w: the configuration log of %q does not have its stored size", store.ErrCorrupt, district)
			}
		case errors.Is(err, store.ErrPast):
			// Something later was written since the end of the log was read. Try again.
		case err != nil:
			return nil, err
		default:
			return next, k.activate(ctx, db, next)
		}
	}
	return nil, fmt.Errorf("configuration log of %q: %w", district, concurrent.ErrOvertaken)
}

// reconcileWithLast corrects the cause of a new epoch, and what it says has survived, in the light of the district's
// last epoch.
func reconcileWithLast(epoch *configlog.Epoch, state *configlog.State) {
	last := state.Epoch()
	followsPromotion := last.Cause == configlog.Promoted
	nothingWrittenSince := last.Position == epoch.Position && last.Record == state.Position

	switch {
	case followsPromotion && last.Occasion == epoch.Occasion:
		// The same occasion was recorded as a promotion, and turns out to have lost work. What was done since the
		// promotion is not lost.
		epoch.Since = last.Since
		epoch.LastNumber = last.LastNumber
	case followsPromotion && epoch.Cause == configlog.Declared && nothingWrittenSince:
		// The operator declares a restore that looked like a promotion, so the loss dates from that. A loss must be
		// declared before anything else is written, so a promotion that was followed by work is not taken for the same
		// event. With nothing written since, the last number that was just read is still right.
		epoch.Since = last.Since
	case opensDistrict(epoch.Cause) && !state.HasLeft() && last.Occasion != untrustedClockOccasion:
		// A restore of named districts is taken for a move, but a district that really moves is closed in its backup.
		// This one is open, so the backup is an ordinary one, and later work may be lost. The exception is a district
		// that was opened while the clock was untrusted, and now gets its second epoch.
		epoch.Cause = configlog.Restored
	case state.HasLeft() && (epoch.Cause == configlog.Declared || epoch.Cause == configlog.Reopened):
		// The district opens again where it had left, because the operator has named it in a declaration, or the backup
		// of its move has been restored here. What it did elsewhere since then is lost.
		epoch.Cause = configlog.Reopened
		epoch.Since = last.At
	}
}

// appendEpoch appends the records of an epoch to the register that ends at state, and returns the new state.
func appendEpoch(
	ctx context.Context, configLogs *directory.ConfigLogs, state *configlog.State, epoch configlog.Epoch, at time.Time,
) (*configlog.State, error) {
	records, err := state.RecordsForEpoch(epoch, configlog.CommandLine, at)
	if err != nil {
		return nil, err
	}
	return configLogs.Append(ctx, state, records)
}

// activate puts the epoch that was just appended to a register into force, and tells the guard.
func (k *Tracker) activate(ctx context.Context, db store.Store, state *configlog.State) error {
	// A record counts only after its instant, and a virtual clock does not get there by itself.
	if k.clock.IsVirtual() {
		if err := db.Advance(ctx, state.At.Add(calendar.Tick)); err != nil {
			return err
		}
	}

	if k.guard != nil {
		k.guard.Begun(state)
	}
	return nil
}

// inheritableItem names the item of [kv.Restore] without which [Keeper.Inherited] need not look at other districts.
const inheritableItem = "inheritable"

// Inherited returns the epoch with which a new district must begin, or the zero Epoch. If all other districts have
// lost work within a day, the new one may have existed in the lost time and issued today's numbers. If they all await
// approval, the database may be a copy for testing, and the new district must send nothing either.
// Districts that have left or cannot be read do not count.
func (k *Tracker) Inherited(ctx context.Context, now time.Time) (configlog.Epoch, error) {
	// The item is set when an epoch begins that a new district may have to inherit. Without it the search is skipped.
	_, mayInherit, err := kv.Get[bool](ctx, k.store, kv.Restore, kv.WholeStore, inheritableItem)
	if err != nil {
		return configlog.Epoch{}, err
	}
	if !mayInherit {
		return configlog.Epoch{}, nil
	}

	// One district that cannot be read must not keep other districts from being created.
	districts, err := k.districts.Logs(ctx)
	if _, err := directory.Missing(err); err != nil {
		return configlog.Epoch{}, err
	}

	model := "" // the district whose epoch is copied
	allLostLately := true
	allAwaitApproval := true
	for _, district := range districts {
		meta, err := k.districts.Metadata(ctx, district)
		if err != nil { // unreadable metadata must not keep a district from being created either
			continue
		}
		if meta.HasLeft { // its last epoch is about its own move, and says nothing about this database
			continue
		}

		// Any district will do as the model, because something is inherited only if they all have it. A day is the
		// limit because numbers count by the day, so those of a later day cannot repeat lost ones.
		model = district.Name
		allLostLately = allLostLately && now.Sub(meta.LastLoss) < 24*time.Hour
		allAwaitApproval = allAwaitApproval && !meta.UnapprovedSince.IsZero()
		if !allLostLately && !allAwaitApproval { // nothing is left to inherit, so spare later districts this search
			return configlog.Epoch{}, kv.Restore.Delete(ctx, k.store, kv.WholeStore, inheritableItem)
		}
	}
	if model == "" { // there is no other district, or all have left or cannot be read
		return configlog.Epoch{}, nil
	}

	state, err := k.configLogs.Peek(ctx, model)
	if err != nil {
		return configlog.Epoch{}, err
	}
	// After a recent loss, the new district copies that loss, so that its numbers are kept apart from the lost ones.
	// Otherwise all districts await approval, and it copies the last epoch that ended sessions.
	original := state.LastSignOut()
	if allLostLately {
		original = state.LossBefore(configlog.EndOfLog)
	}

	cause := original.Cause
	// The last loss may be a promotion that followed a restore which is still unapproved. AwaitsApproval passes over
	// promotions, so the copy is recorded as a restore, or the new district would be free to send.
	if cause == configlog.Promoted && allAwaitApproval {
		cause = configlog.Restored
	}
	return configlog.Epoch{
		ID:            record.RandomID(),
		Cause:         cause,
		Since:         original.Since,
		Occasion:      original.Occasion,
		NeedsApproval: allAwaitApproval,
	}, nil
}

// lastNumber returns the number of the case that was opened last among the latest entries of a log, or "". It leaves
// out child cases, which use up no number, and confidential ones. The number is only a help for people, so an error
// must not keep an epoch from beginning.
func lastNumber(ctx context.Context, db store.Store, machines *catalogue.Machines, district store.District) string {
	// Try a short tail of the log before reading a long one.
	for _, tail := range []int64{32, 1024} {
		var opened []uuid.UUID
		for rec, err := range db.Log(ctx, district.Name, max(0, district.Log-tail)) {
			if err != nil {
				continue
			}
			// The first entry of a case opens it. One beyond district.Log is new work, and not among what survived.
			if rec.Seq == 1 && rec.Position <= district.Log {
				opened = append(opened, rec.Case)
			}
		}

		for _, id := range slices.Backward(opened) {
			if number, ok := ordinaryNumber(ctx, db, machines, store.Key{District: district.Name, Case: id}); ok {
				return number
			}
		}
	}
	return ""
}

// ordinaryNumber returns the number of a case for an epoch to name. It reports false for a child, which uses up no
// number, and for a confidential case, because an epoch is shown to people who may not see that case. It drops errors
// and reports false for them too, so that [lastNumber] tries an earlier case and the epoch still begins.
func ordinaryNumber(ctx context.Context, db store.Store, machines *catalogue.Machines, key store.Key) (string, bool) {
	loaded, err := db.Load(ctx, []store.Key{key})
	if err != nil {
		return "", false
	}
	row := &loaded[0]
	if _, _, isChild := row.Number.Parent(); isChild {
		return "", false
	}

	folded, err := record.Fold(row)
	if err != nil {
		return "", false
	}
	machine, err := machines.LatestOf(ctx, folded.Case)
	if err != nil {
		return "", false
	}
	if machine.Confidential {
		return "", false
	}
	return row.Number.String(), true
}
