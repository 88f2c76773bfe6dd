package epoch

import (
	"context"
	"errors"
	"maps"
	"slices"
	"time"

	"github.com/motcua/motcua/engine/internal/concurrent"
	"github.com/motcua/motcua/engine/internal/node/catalogue"
	"github.com/motcua/motcua/engine/internal/node/directory"
	"github.com/motcua/motcua/engine/internal/node/health"
	"github.com/motcua/motcua/engine/internal/register"
	"github.com/motcua/motcua/engine/store"
)

const (
	// restoreItemWait is how long a start waits for the item of [kv.Restore] from a server. Its host may be down.
	restoreItemWait = 2 * time.Second
	// pollsPerComparison is how seldom the ends of all logs are compared with what the node has seen.
	pollsPerComparison = 10
)

// highWaterMark is a position that a district's log has reached, and the register at that time.
type highWaterMark struct {
	log      int64
	register *register.State
}

// reconnect implements [store.Reconnect].
func (k *Keeper) reconnect(ctx context.Context, s store.Store, r store.Rewind) error {
	k.stopWork()
	if r.Occasion == "" {
		if err := k.compare(ctx, s, true); err != nil { // one host that is down must not close the others
			health.LogError(ctx, k.log, "cannot compare the logs with what this node has seen", "", err)
		}
		k.clearCaches()
		return nil
	}
	e := register.Epoch{Cause: register.Restored, Since: r.Since, Occasion: r.Occasion}
	if !r.IsCopy {
		lost, err := k.losses(ctx, s, true)
		if err != nil {
			return err
		}
		if e.Cause = register.Promoted; len(lost) > 0 {
			e.Cause = register.FailedOver
		}
	}
	if err := k.beginEpochs(ctx, s, e); err != nil {
		return err // the next call needs what the node has seen
	}
	k.takeHighWaterMarks()
	k.clearCaches()
	return nil
}

// LastSeen returns the furthest position that the node has seen in a district's log.
func (k *Keeper) LastSeen(district string) int64 {
	k.mu.Lock()
	defer k.mu.Unlock()
	return k.seen[district].log
}

// see records that a district's log has reached a position.
func (k *Keeper) see(state *register.State, position int64) {
	k.mu.Lock()
	defer k.mu.Unlock()
	if k.seen == nil {
		k.seen = map[string]highWaterMark{}
	}
	if old := k.seen[state.District]; position >= old.log {
		k.seen[state.District] = highWaterMark{position, state}
	}
}

// takeHighWaterMarks returns and drops the high-water marks of some districts, or of all if none is named.
func (k *Keeper) takeHighWaterMarks(districts ...string) map[string]highWaterMark {
	k.mu.Lock()
	defer k.mu.Unlock()
	taken := map[string]highWaterMark{}
	if len(districts) == 0 {
		taken, k.seen = k.seen, nil
	}
	for _, name := range districts {
		taken[name] = k.seen[name]
		delete(k.seen, name)
	}
	return taken
}

// compare begins an epoch wherever [Keeper.losses] finds one.
func (k *Keeper) compare(ctx context.Context, s store.Store, isThorough bool) error {
	lost, err := k.losses(ctx, s, isThorough)
	for _, known := range lost {
		err = errors.Join(err, k.handleRollback(ctx, s, known))
	}
	return err
}

// losses returns the districts whose log or register in s is shorter than the node has seen it, each with its register
// as the node knew it then. With isThorough it also finds those that other nodes have made long enough again.
func (k *Keeper) losses(ctx context.Context, s store.Store, isThorough bool) (lost []*register.State, err error) {
	k.mu.Lock()
	seen := maps.Clone(k.seen) // before the ends are read, so that none can be ahead of them
	k.mu.Unlock()
	known := k.registers.AllCached()
	if len(known) == 0 && len(seen) == 0 {
		return nil, nil
	}
	districts, err := s.Districts(ctx)
	for _, d := range districts {
		isLost := func(x highWaterMark) bool {
			if x.register == nil {
				return false
			}
			isGone := d.Register < x.register.Position || d.Log < x.log
			if !isGone && isThorough && err == nil {
				isGone, err = x.isOverwritten(ctx, s)
			}
			return isGone
		}
		switch state := known[d.Name]; {
		case isLost(highWaterMark{register: state}):
			lost = append(lost, state)
		case isLost(seen[d.Name]):
			lost = append(lost, seen[d.Name].register)
		case state != nil && state.Position == d.Register: // else an epoch that the node does not know may precede d.Log
			k.see(state, d.Log)
		}
	}
	return lost, err
}

// isOverwritten reports whether s has another record in the place of the last one that was seen, or has since
// recorded a promotion which the log survived only up to an earlier position.
func (x highWaterMark) isOverwritten(ctx context.Context, s store.Store) (bool, error) {
	records, err := directory.NewRegisters(s, 0).Records(ctx, x.register.District, x.register.Position-1)
	if err != nil || len(records) == 0 || records[0].Hash != x.register.Head {
		return err == nil, err
	}
	state, err := x.register.With(records[1:])
	return err == nil && slices.ContainsFunc(state.Epochs(), func(e register.Epoch) bool {
		return e.Cause == register.Promoted && e.Record > x.register.Position && e.Position < x.log
	}), err
}

// CheckRegister explains a conflict that the case does not: the register on which a decision rested
// may belong to a history that is lost.
func (k *Keeper) CheckRegister(ctx context.Context, known *register.State) error {
	if k.guard == nil {
		return nil
	}
	if ok, err := k.districts.IsStored(ctx, known); ok || err != nil {
		return err
	}
	return k.handleRollback(ctx, k.store, known)
}

// CheckPosition records a commit that won at a log position. before is what LastSeen returned before
// the commit was sent.
func (k *Keeper) CheckPosition(ctx context.Context, known *register.State, before, first, last int64) {
	if k.guard == nil {
		return
	}
	if first > before {
		k.see(known, last)
		return
	}
	if seen := k.takeHighWaterMarks(known.District)[known.District]; seen.register != nil {
		if err := k.handleRollback(ctx, k.store, seen.register); err != nil {
			health.LogError(ctx, k.log, "the log is shorter than this node has seen it, and no epoch could be begun", known.District, err)
		}
	}
}

// handleRollback begins an epoch in a district that has lost what the node has seen, unless somebody else has
// begun one since. known is the register as the node knew it then.
//
// If that other epoch is a promotion, the standby did lag. It may then lack a revocation in any district, so an epoch
// that needs approval begins in all of them.
func (k *Keeper) handleRollback(ctx context.Context, s store.Store, known *register.State) error {
	ctx = context.WithoutCancel(ctx) // the caller may be background work, which is stopped now
	k.stopWork()
	now, _, err := k.instantIn(ctx, s)
	if err != nil {
		return err
	}
	isNew := func(e register.Epoch) bool {
		return e.ID != "" && !slices.ContainsFunc(known.Epochs(), func(old register.Epoch) bool { return old.ID == e.ID })
	}
	state, err := k.beginEpoch(ctx, s, catalogue.New(s), known.District, register.Epoch{Cause: register.Shrunk}, now, func(state *register.State) bool {
		return !state.HasLeft() && !isNew(state.Epoch())
	})
	if err != nil {
		return err
	}
	if e := state.Epoch(); e.Cause == register.Promoted || e.Cause == register.FailedOver && isNew(e) {
		if err := k.beginEpochs(ctx, s, register.Epoch{Cause: register.FailedOver, Occasion: e.Occasion}); err != nil {
			return err
		}
	}
	k.takeHighWaterMarks(known.District)
	k.clearCaches()
	return nil
}

// answering is a node's store, of which Districts leaves out those that do not answer.
type answering struct {
	store.Store
	districts *directory.Districts
}

func (s answering) Districts(ctx context.Context, names ...string) ([]store.District, error) {
	return s.districts.Logs(ctx, names...)
}

// Watch looks for signs of a rollback that neither a commit nor a new connection would show, until ctx ends. It
// leaves it to the loop to log that the store does not answer.
func (k *Keeper) Watch(ctx context.Context, poll time.Duration) {
	server, isServer := k.store.(store.Server)
	for i := 1; isServer && concurrent.Sleep(ctx, poll); i++ {
		if server.CheckServer(ctx) == nil && i%pollsPerComparison == 0 {
			_ = k.compare(ctx, answering{k.store, k.districts}, false)
		}
	}
}
