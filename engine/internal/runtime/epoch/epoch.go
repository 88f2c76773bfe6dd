package epoch

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/google/uuid"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/configlog"
	"github.com/motcua/motcua/engine/internal/lib/concurrent"
	"github.com/motcua/motcua/engine/internal/runtime/catalogue"
	"github.com/motcua/motcua/engine/internal/runtime/clock"
	"github.com/motcua/motcua/engine/internal/runtime/directory"
	"github.com/motcua/motcua/engine/internal/storage/kv"
	"github.com/motcua/motcua/engine/internal/storage/record"
	"github.com/motcua/motcua/engine/store"
)

// beginEpochs records an epoch in each named district, or in all districts if names is nil. It skips districts that
// have already recorded the same incident; see [lacksEpoch].
//
// Depending on its cause, an epoch may sign users out, and keep new case numbers distinct from any that were lost. If
// the system clock is untrusted, the epoch is recorded twice:
//
//   - At once, provisionally, with an estimated time, because signing users out cannot wait.
//   - Again when the clock is trusted. Case numbers contain a date, so keeping them distinct needs the right date.
func (k *Tracker) beginEpochs(ctx context.Context, db store.Store, epoch configlog.Epoch, names ...string) error {
	now, isUntrusted, err := k.instantIn(ctx, db)
	if err != nil {
		return err
	}
	districts, err := db.Districts(ctx, names...)
	if err != nil {
		return err
	}

	// Save the epoch in the store as pending, so that it is recorded again with a trusted time, even after a restart.
	if isUntrusted {
		if err := WriteRestoreItem(ctx, db, epoch); err != nil {
			return err
		}
		// All provisional epochs share one incident id. A repeated call therefore adds no duplicate while the clock
		// stays untrusted. The id also lets reconcileWithLast recognise them later.
		epoch.Occasion = untrustedClockOccasion
	}

	var errs concurrent.Errors
	machines := catalogue.New(db)
	concurrent.Each(len(districts), k.Clock.Parallelism(maxParallelEpochs), func(i int) {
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

	// A district that is created later may have to inherit the epoch; see [Tracker.Inherited]. If there are no
	// districts, no epoch has begun, so there is nothing to inherit.
	if len(districts) > 0 {
		if err := kv.Restore.Put(ctx, db, kv.WholeStore, inheritableItem, true); err != nil {
			return err
		}
	}

	// Keep the pending epoch until every district has an epoch with a trusted time. It applies to the whole store, so a
	// call for only some districts must leave it for the others.
	if !isUntrusted && names == nil {
		if err := kv.Restore.Delete(ctx, db, kv.WholeStore, ""); err != nil {
			return err
		}
	}
	// If the clock was untrusted, FinishOwedRestore must record the pending epoch later.
	k.isOwed.Store(isUntrusted)
	return nil
}

// lacksEpoch reports whether a district still needs to record the given epoch. Several nodes may detect the same
// incident, and the epoch's Occasion field identifies that incident. The result is false if the district has already
// recorded it.
//
// A district that has left for another database is closed in this one. It needs no epoch, except one that opens it
// again.
func lacksEpoch(state *configlog.State, epoch configlog.Epoch) bool {
	if state.HasLeft() && !opensDistrict(epoch.Cause) {
		return false
	}
	if epoch.Cause == configlog.Promoted {
		return state.Epoch().Occasion != epoch.Occasion
	}

	// The new epoch must sign all users out. Another node may have recorded this incident as a harmless switch to a
	// standby database (Promoted), which signs nobody out. So compare with the latest epoch that did.
	return state.LastSignOut().Occasion != epoch.Occasion
}

// opensDistrict reports whether c is a kind of event that reopens a district which was closed for relocation to another
// database. That happens when the district arrives there, or when the relocation is called off.
func opensDistrict(c configlog.Cause) bool { return c == configlog.Joined || c == configlog.Reopened }

// untrustedClockOccasion is the incident id (Occasion) of a break in a district's history that is recorded
// provisionally, while the system clock is untrusted.
const untrustedClockOccasion = "untrusted-clock"

// maxParallelEpochs limits how many districts record an epoch at once. An epoch marks a break in a district's history,
// such as a restore from backup.
const maxParallelEpochs = 4

// instantIn returns the current time, for dating an epoch. If the system clock is untrusted, for example after a jump,
// it returns an estimate and sets isUntrusted.
//
// It uses db because the node's usual store may be blocked. That happens when the database server has been replaced,
// and lasts until the epoch is recorded.
func (k *Tracker) instantIn(ctx context.Context, db store.Store) (now time.Time, isUntrusted bool, err error) {
	now, err = k.Clock.Of(db).Now(ctx)
	if untrusted, ok := errors.AsType[*clock.UntrustedClockError](err); ok {
		return untrusted.Trusted, true, nil
	}
	return now, false, err
}

// Begin records a new epoch in one district, and returns the district's updated configuration. It is called when the
// operator declares a loss of data, or relocates the district to another database.
//
// A relocation has the cause [configlog.Left]. It is recorded only once, so an interrupted relocation can be run again.
// Begin does not clear the node's caches.
func (k *Tracker) Begin(ctx context.Context, district string, cause configlog.Cause) (*configlog.State, error) {
	now, err := k.Clock.Now(ctx)
	if err != nil {
		return nil, err
	}

	// The lost data may include a whole district. If that district is created again, it needs this epoch too, so store
	// a flag that tells [Tracker.Inherited] to look for the epoch. A relocation loses no data and needs no flag.
	if cause != configlog.Left {
		if err := kv.Restore.Put(ctx, k.Store, kv.WholeStore, inheritableItem, true); err != nil {
			return nil, err
		}
	}

	return k.beginEpoch(ctx, k.Store, k.Machines, epochRequest{
		district: district,
		epoch:    configlog.Epoch{Cause: cause},
		now:      now,
		isNeeded: func(state *configlog.State) bool {
			// An interrupted relocation may be run again. It then finds the district closed, and must not add a second
			// record.
			leavesAgain := cause == configlog.Left && state.HasLeft()
			return !leavesAgain
		},
	})
}

// epochRequest holds the arguments of [Tracker.beginEpoch], which records an epoch in one district.
type epochRequest struct {
	district string
	epoch    configlog.Epoch // the caller sets Cause, and may set Since and Occasion; beginEpoch fills in the rest
	now      time.Time
	// isNeeded is called before each attempt, because another node may have recorded the epoch meanwhile.
	isNeeded func(*configlog.State) bool
}

// beginEpoch appends an epoch to a district's configuration log, and returns the updated configuration. It fills in the
// epoch's id and the details of what has survived, and retries if another writer gets in first. If req.isNeeded returns
// false, it returns the configuration unchanged.
//
// It bypasses the node's cached configurations, which may contain records that the database has lost.
func (k *Tracker) beginEpoch(
	ctx context.Context, db store.Store, machines *catalogue.Machines, req epochRequest,
) (*configlog.State, error) {
	district := req.district
	epoch := req.epoch
	configLogs := directory.NewConfigLogs(db, 0)
	conflicts := map[int64]int{} // the number of conflicts at each configuration log position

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
		if len(ends) == 0 { // the district existed a moment ago, so the store has just lost it
			return nil, fmt.Errorf("%q: %w", district, directory.ErrNoDistrict)
		}
		end := ends[0]

		epoch.ID = record.RandomID()
		epoch.Position = end.Log
		// Since is the time up to which data is known to have survived. The log's last entry has survived, so Since is
		// at least that entry's time.
		epoch.Since = calendar.Later(epoch.Since, end.Last)
		// The district sends no messages until an administrator confirms that this database is the one in use. No
		// confirmation is needed if a standby took over with no known loss (Promoted), or if the district has moved to
		// another database (Left).
		epoch.NeedsApproval = epoch.Cause != configlog.Promoted && epoch.Cause != configlog.Left
		epoch.LastNumber = lastNumber(ctx, db, machines, end)
		reconcileWithLast(&epoch, state)

		// The last entry may be ahead of this node's clock, and the epoch must not be dated before that entry.
		next, err := appendEpoch(ctx, configLogs, state, epoch, calendar.Later(req.now, end.Last))
		switch {
		case errors.Is(err, store.ErrConflict):
			// After a conflict with another writer, the next attempt reads a longer log. If every attempt conflicts at
			// the same position, the store's count of the records must be wrong.
			conflicts[state.Position]++
			if conflicts[state.Position] > concurrent.Retries {
				return nil, fmt.Errorf("%w: the configuration log of %q does not have its stored size", store.ErrCorrupt, district)
			}
		case errors.Is(err, store.ErrPast):
			// An entry with a later time was written after the end of the log was read. Try again.
		case err != nil:
			return nil, err
		default:
			return next, k.activate(ctx, db, next)
		}
	}
	return nil, fmt.Errorf("configuration log of %q: %w", district, concurrent.ErrOvertaken)
}

// reconcileWithLast corrects a new epoch by comparing it with the district's previous epoch. It may change Cause,
// LastNumber and Since (the time up to which data survived).
//
// For example, a standby database takes over at 09:00 with no known loss, which is recorded as a "promotion". At 09:05
// a node finds that data is missing, and records a second epoch. The loss happened at 09:00, so the second epoch copies
// Since from the first.
func reconcileWithLast(epoch *configlog.Epoch, state *configlog.State) {
	last := state.Epoch()
	followsPromotion := last.Cause == configlog.Promoted
	nothingWrittenSince := last.Position == epoch.Position && last.Record == state.Position

	switch {
	case followsPromotion && last.Occasion == epoch.Occasion:
		// The same incident was recorded as a promotion, but has turned out to have lost data. The loss dates from the
		// promotion; work done since then has survived.
		epoch.Since = last.Since
		epoch.LastNumber = last.LastNumber
	case followsPromotion && epoch.Cause == configlog.Declared && nothingWrittenSince:
		// The operator is declaring that the promotion did lose data. Nothing has been written since, so this is the
		// same incident, and epoch.LastNumber (the last surviving case number) is still right.
		epoch.Since = last.Since
	case opensDistrict(epoch.Cause) && !state.HasLeft() && last.Occasion != untrustedClockOccasion:
		// The epoch claims that the district is being relocated from another database by means of a backup. A backup
		// made for relocation shows the district as closed, but this district is open. So record an ordinary restore,
		// which may have lost work.
		//
		// This does not apply if the relocation was already recorded provisionally, while the clock was untrusted,
		// because that record opened the district.
		epoch.Cause = configlog.Restored
	case state.HasLeft() && (epoch.Cause == configlog.Declared || epoch.Cause == configlog.Reopened):
		// A relocated district is being reopened in its old database. Either the operator has declared a loss for it,
		// or the backup for its relocation has been restored here. Any work that it did in the other database is lost.
		epoch.Cause = configlog.Reopened
		epoch.Since = last.At
	}
}

// appendEpoch appends the record of an epoch to a district's configuration log. state is the district's current
// configuration, and the result is the updated configuration.
func appendEpoch(
	ctx context.Context, configLogs *directory.ConfigLogs, state *configlog.State, epoch configlog.Epoch, at time.Time,
) (*configlog.State, error) {
	records, err := state.RecordsForEpoch(epoch, configlog.CommandLine, at)
	if err != nil {
		return nil, err
	}
	return configLogs.Append(ctx, state, records)
}

// activate puts a new epoch into effect, after it has been appended to a district's configuration log. If the clock is
// simulated, activate moves it just past the epoch's timestamp. It then reports the epoch to the callback that was
// passed to [Tracker.Guard], if any.
func (k *Tracker) activate(ctx context.Context, db store.Store, state *configlog.State) error {
	// A record takes effect only after its timestamp, and a virtual clock does not advance by itself.
	if k.Clock.IsVirtual() {
		if err := db.Advance(ctx, state.At.Add(calendar.Tick)); err != nil {
			return err
		}
	}

	if k.guard != nil {
		k.guard.Begun(state)
	}
	return nil
}

// inheritableItem is the key of a flag in [kv.Restore]. The flag means that there has been a break in history, such as
// a restore, that newly created districts may have to record too. If the flag is absent, [Tracker.Inherited] need not
// search the districts.
const inheritableItem = "inheritable"

// Inherited returns the epoch that a newly created district must copy from the existing districts. Usually none is
// needed, and the result is the zero Epoch. There are two exceptions:
//
//   - Every existing district has recorded a possible loss of data in the last 24 hours. The new district may have
//     existed in the lost data, and must not repeat the case numbers that it issued there.
//   - Every existing district is waiting for an administrator to confirm that this database is the one in use. The
//     database may be a test copy, so the new district must not send messages either.
//
// Districts that are unreadable, or were relocated to another database, are ignored.
func (k *Tracker) Inherited(ctx context.Context, now time.Time) (configlog.Epoch, error) {
	// A flag in the store is set whenever an epoch begins that a new district may have to copy. If the flag is absent,
	// there is no need to read the districts.
	_, mayInherit, err := kv.Get[bool](ctx, k.Store, kv.Restore, kv.WholeStore, inheritableItem)
	if err != nil {
		return configlog.Epoch{}, err
	}
	if !mayInherit {
		return configlog.Epoch{}, nil
	}

	// One unreadable district must not prevent the creation of other districts.
	districts, err := k.Districts.Logs(ctx)
	if _, err := directory.Missing(err); err != nil {
		return configlog.Epoch{}, err
	}

	model := "" // the district whose epoch will be copied
	allLostLately := true
	allAwaitApproval := true
	for _, district := range districts {
		meta, err := k.Districts.Metadata(ctx, district)
		if err != nil { // skip an unreadable district
			continue
		}
		if meta.HasLeft { // its last epoch is its own relocation, and says nothing about this database
			continue
		}

		// An epoch is inherited only if every district has one, so any district can serve as the model. A loss matters
		// for only a day, because case numbers include the date, so a later day's numbers cannot repeat lost ones.
		model = district.Name
		allLostLately = allLostLately && now.Sub(meta.LastLoss) < 24*time.Hour
		allAwaitApproval = allAwaitApproval && !meta.UnapprovedSince.IsZero()
		// If there is nothing to inherit, clear the flag so that later calls skip the search.
		if !allLostLately && !allAwaitApproval {
			return configlog.Epoch{}, kv.Restore.Delete(ctx, k.Store, kv.WholeStore, inheritableItem)
		}
	}
	if model == "" { // there are no other districts, or all are relocated or unreadable
		return configlog.Epoch{}, nil
	}

	state, err := k.ConfigLogs.Peek(ctx, model)
	if err != nil {
		return configlog.Epoch{}, err
	}
	// After a recent loss, copy the epoch of that loss, so that new case numbers differ from the lost ones. Otherwise
	// all districts are waiting for an administrator's confirmation. In that case copy the latest epoch of a kind that
	// ends users' sessions, such as a restore.
	original := state.LastSignOut()
	if allLostLately {
		original = state.LossBefore(configlog.EndOfLog)
	}

	cause := original.Cause
	// The new district must send no messages until the database is confirmed. The cause Promoted (a standby database
	// took over) would not stop them, so record a restore instead.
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

// lastNumber returns the number of the most recently opened case in a district, to show staff which cases survived a
// restore. It skips confidential cases, because not all staff may see them. It also skips child cases, whose numbers
// are derived from their parent's.
//
// It searches only the last 1024 entries of the district's log, and returns "" if it finds no suitable case. Errors are
// ignored, because the number is only informative.
func lastNumber(ctx context.Context, db store.Store, machines *catalogue.Machines, district store.District) string {
	// Try a short tail of the log before reading a longer one.
	for _, tail := range []int64{32, 1024} {
		var opened []uuid.UUID
		for rec, err := range db.Log(ctx, district.Name, max(0, district.Log-tail)) {
			if err != nil {
				continue
			}
			// A case's first entry opens it. An entry beyond district.Log is new work, not part of what survived.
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

// ordinaryNumber returns a case's number, if that number may be shown in the notice that tells staff which cases
// survived a restore. It returns false for a child case, whose number is derived from its parent's. It also returns
// false for a confidential case, because the notice's readers may not be allowed to see that case.
//
// If the case cannot be read, it returns false, so that the caller can try an earlier case.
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
