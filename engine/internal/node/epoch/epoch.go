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
	"github.com/motcua/motcua/engine/internal/kv"
	"github.com/motcua/motcua/engine/internal/node/catalogue"
	"github.com/motcua/motcua/engine/internal/node/clock"
	"github.com/motcua/motcua/engine/internal/node/directory"
	"github.com/motcua/motcua/engine/internal/record"
	"github.com/motcua/motcua/engine/internal/register"
	"github.com/motcua/motcua/engine/store"
)

// beginEpochs begins an epoch in the named districts, or in all. One that has left stays closed, unless
// the cause is Joined or Reopened; for the others those mean Restored.
//
// While the clock is in doubt, nobody knows which day's numbers to mark. The epochs are then dated at
// the trusted instant, which ends sessions and suspends tokens, and others follow when it is trusted again.
func (k *Keeper) beginEpochs(ctx context.Context, s store.Store, e register.Epoch, names ...string) error {
	now, isUntrusted, err := k.instantIn(ctx, s)
	if err != nil {
		return err
	}
	districts, err := s.Districts(ctx, names...)
	if err != nil {
		return err
	}
	if isUntrusted {
		if err := WriteRestoreItem(ctx, s, e); err != nil {
			return err
		}
		e.Occasion = untrustedClockOccasion
	}
	var errs concurrent.Errors
	machines := catalogue.New(s)
	concurrent.Each(len(districts), k.clock.Parallelism(maxParallelEpochs), func(i int) {
		_, err := k.beginEpoch(ctx, s, machines, districts[i].Name, e, now, func(state *register.State) bool {
			latest := state.LastSignOut() // a node that has seen a loss overrules one that has not
			if e.Cause == register.Promoted {
				latest = state.Epoch()
			}
			return (!state.HasLeft() || opensDistrict(e.Cause)) && latest.Occasion != e.Occasion
		})
		if err != nil {
			errs.Add(err)
		}
	})
	if err = errs.Join(); err == nil && len(districts) > 0 {
		err = kv.Restore.Put(ctx, s, kv.WholeStore, inheritableItem, true)
	}
	if err != nil {
		return err
	}
	if !isUntrusted && names == nil {
		if err := kv.Restore.Delete(ctx, s, kv.WholeStore, ""); err != nil {
			return err
		}
	}
	k.isOwed.Store(isUntrusted)
	return nil
}

// opensDistrict reports whether a cause is one for a district that has left.
func opensDistrict(c register.Cause) bool { return c == register.Joined || c == register.Reopened }

// untrustedClockOccasion is the Occasion of an epoch that begins while the clock is in doubt.
const untrustedClockOccasion = "untrusted-clock"

// maxParallelEpochs is in how many districts an epoch is begun at a time.
const maxParallelEpochs = 4

// instantIn returns the instant at which to date a record of s. It reads nothing but s, because the
// node's own store may be closed.
func (k *Keeper) instantIn(ctx context.Context, s store.Store) (now time.Time, isUntrusted bool, err error) {
	now, err = k.clock.Of(s).Now(ctx)
	if untrusted, ok := errors.AsType[*clock.UntrustedClockError](err); ok {
		return untrusted.Trusted, true, nil
	}
	return now, false, err
}

// Begin begins an epoch in a district, and returns its register. The node's caches stay valid.
func (k *Keeper) Begin(ctx context.Context, district string, cause register.Cause) (*register.State, error) {
	now, err := k.clock.Now(ctx)
	if err != nil {
		return nil, err
	}
	if cause != register.Left {
		if err := kv.Restore.Put(ctx, k.store, kv.WholeStore, inheritableItem, true); err != nil {
			return nil, err
		}
	}
	return k.beginEpoch(ctx, k.store, k.machines, district, register.Epoch{Cause: cause}, now, func(state *register.State) bool {
		return cause != register.Left || !state.HasLeft()
	})
}

// beginEpoch completes e and appends it to a register of s, if that needs one. It uses no cached register.
func (k *Keeper) beginEpoch(
	ctx context.Context, s store.Store, machines *catalogue.Machines, district string, e register.Epoch, now time.Time,
	isNeeded func(*register.State) bool,
) (*register.State, error) {
	registers := directory.NewRegisters(s, 0)
	conflicts := map[int64]int{} // by the position that was read
	for range 1 + concurrent.Retries {
		state, err := registers.Refresh(ctx, district)
		if err != nil || !isNeeded(state) {
			return state, err
		}
		ends, err := s.Districts(ctx, district)
		if err != nil {
			return nil, err
		}
		if len(ends) == 0 {
			return nil, fmt.Errorf("%q: %w", district, directory.ErrNoDistrict)
		}
		e.ID = record.RandomID()
		e.Position = ends[0].Log
		e.Since = calendar.Later(e.Since, ends[0].Last)
		e.NeedsApproval = e.Cause != register.Promoted && e.Cause != register.Left
		e.LastNumber = lastNumber(ctx, s, machines, ends[0])
		switch last := state.Epoch(); {
		case last.Cause == register.Promoted && last.Occasion == e.Occasion: // what was done since then is not lost
			e.Since, e.LastNumber = last.Since, last.LastNumber
		case last.Cause == register.Promoted && e.Cause == register.Declared && last.Position == e.Position && last.Record == state.Position:
			e.Since = last.Since // a restore looked like a promotion, and nothing has been written since
		case opensDistrict(e.Cause) && !state.HasLeft() && last.Occasion != untrustedClockOccasion:
			e.Cause = register.Restored
		case state.HasLeft() && (e.Cause == register.Declared || e.Cause == register.Reopened):
			e.Cause, e.Since = register.Reopened, last.At
		}
		records, err := state.RecordsForEpoch(e, register.CommandLine, calendar.Later(now, ends[0].Last))
		position := state.Position
		if err == nil {
			state, err = registers.Append(ctx, state, records)
		}
		if errors.Is(err, store.ErrConflict) {
			if conflicts[position]++; conflicts[position] > concurrent.Retries { // another writer would have added a record
				return nil, fmt.Errorf("%w: the register of %q does not have its stored size", store.ErrCorrupt, district)
			}
		}
		if errors.Is(err, store.ErrConflict) || errors.Is(err, store.ErrPast) {
			continue
		}
		if err != nil {
			return state, err
		}
		if k.clock.IsVirtual() {
			// a record counts only after its instant
			if err := s.Advance(ctx, state.At.Add(calendar.Tick)); err != nil {
				return state, err
			}
		}
		if k.guard != nil {
			k.guard.Begun(state)
		}
		return state, nil
	}
	return nil, fmt.Errorf("register of %q: %w", district, concurrent.ErrOvertaken)
}

// inheritableItem names the item of [kv.Restore] without which [Keeper.Inherited] need not look at other districts.
const inheritableItem = "inheritable"

// Inherited returns the epoch with which a new district must begin, or the zero Epoch. If all other districts have
// lost work within a day, the new one may have existed in the lost time and issued today's numbers. If they all await
// approval, the database may be a copy for testing, and the new district must send nothing either.
func (k *Keeper) Inherited(ctx context.Context, now time.Time) (e register.Epoch, err error) {
	if _, found, err := kv.Get[bool](ctx, k.store, kv.Restore, kv.WholeStore, inheritableItem); !found {
		return e, err
	}
	logs, err := k.districts.Logs(ctx)
	if _, err := directory.Missing(err); err != nil {
		return e, err
	}
	model := ""
	isRecent := true
	awaitsApproval := true
	for _, d := range logs {
		meta, err := k.districts.Metadata(ctx, d)
		if err != nil || meta.HasLeft { // one unreadable register must not keep other districts from being created
			continue
		}
		isRecent = isRecent && now.Sub(meta.LastLoss) < 24*time.Hour
		awaitsApproval = awaitsApproval && !meta.UnapprovedSince.IsZero()
		if model = d.Name; !isRecent && !awaitsApproval {
			return e, kv.Restore.Delete(ctx, k.store, kv.WholeStore, inheritableItem)
		}
	}
	if model == "" {
		return e, nil
	}
	state, err := k.registers.Peek(ctx, model)
	if err != nil {
		return e, err
	}
	if e = state.LastSignOut(); isRecent {
		e = state.LossBefore(register.EndOfLog)
	}
	if e.Cause == register.Promoted && awaitsApproval { // a promotion is never approved
		e.Cause = register.Restored
	}
	return register.Epoch{ID: record.RandomID(), Cause: e.Cause, Since: e.Since, Occasion: e.Occasion, NeedsApproval: awaitsApproval}, nil
}

// lastNumber returns the number of the case that was opened last among the latest entries of a log, or "". It leaves
// out child cases, which use up no number, and confidential ones. The number is only a help for people, so an error
// must not keep an epoch from beginning.
func lastNumber(ctx context.Context, s store.Store, machines *catalogue.Machines, d store.District) string {
	for _, entries := range []int64{32, 1024} {
		var opened []uuid.UUID
		for rec, err := range s.Log(ctx, d.Name, max(0, d.Log-entries)) {
			if err == nil && rec.Seq == 1 && rec.Position <= d.Log {
				opened = append(opened, rec.Case)
			}
		}
		for _, id := range slices.Backward(opened) {
			row, err := store.Case(ctx, s, d.Name, id)
			if _, _, isChild := row.Number.Parent(); err != nil || isChild {
				continue
			}
			if c, _, err := record.DecodeCase(&row); err == nil {
				if m, err := machines.Get(ctx, c.RulesHash); err == nil && !m.Confidential {
					return row.Number.String()
				}
			}
		}
	}
	return ""
}
