package node

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/motcua/motcua/engine/internal/concurrent"
	"github.com/motcua/motcua/engine/internal/kv"
	"github.com/motcua/motcua/engine/internal/record"
	"github.com/motcua/motcua/engine/internal/register"
	"github.com/motcua/motcua/engine/store"
)

const (
	// restoreItemWait is how long a start waits for the item of [kv.Restore] from a server. Its host may be down.
	restoreItemWait = 2 * time.Second
	// pollsPerComparison is how seldom the ends of all logs are compared with what the node has seen.
	pollsPerComparison = 10
)

// Guard is what a node tells its owner about a store that went back in time.
type Guard struct {
	// Begun is called for each epoch that the node has begun.
	Begun func(*register.State)
}

// rollbacks is what a node remembers in order to detect that its store went back in time.
type rollbacks struct {
	guard *Guard // nil in a node that only copies or projects

	restoring sync.Mutex
	isOwed    atomic.Bool // the item of a backup is still to be acted on

	mu    sync.Mutex
	seen  map[string]sighting
	stops map[*context.CancelCauseFunc]bool // of the background work in progress
}

// sighting is a position that a district's log has reached, and the register at that time.
type sighting struct {
	log      int64
	register *register.State
}

// Guard makes the node begin an epoch whenever its store turns out to have gone back in time, and
// does so now if it has. It must be called before the node is used. A read-only store is left alone.
func (n *Node) Guard(ctx context.Context, g Guard) error {
	n.rollbacks.guard = &g
	server, isServer := n.Store.(store.Server)
	if !isServer {
		return n.finishRestore(ctx)
	}
	if err := server.OnReconnect(ctx, n.reconnect); err != nil {
		return err
	}
	if _, err := n.readRestoreItem(ctx, restoreItemWait); errors.Is(err, store.ErrUnavailable) {
		return nil
	}
	return n.finishRestore(ctx)
}

// reconnect implements [store.Reconnect].
func (n *Node) reconnect(ctx context.Context, s store.Store, r store.Rewind) error {
	n.stopWork()
	if r.Occasion == "" {
		if err := n.compare(ctx, s, true); err != nil { // one host that is down must not close the others
			n.logError(ctx, "cannot compare the logs with what this node has seen", "", err)
		}
		n.forget()
		return nil
	}
	e := register.Epoch{Cause: register.Restored, Since: r.Since, Occasion: r.Occasion}
	if !r.IsCopy {
		lost, err := n.losses(ctx, s, true)
		if err != nil {
			return err
		}
		if e.Cause = register.Promoted; len(lost) > 0 {
			e.Cause = register.FailedOver
		}
	}
	if err := n.beginEpochs(ctx, s, e); err != nil {
		return err // the next call needs what the node has seen
	}
	n.rollbacks.takeSightings()
	n.forget()
	return nil
}

// readRestoreItem returns the epoch that a backup must begin, or ErrNotFound. If its cause is
// Left, the backup is a district on its way, which stays closed until it is restored.
func (n *Node) readRestoreItem(ctx context.Context, wait time.Duration) (register.Epoch, error) {
	ctx, cancel := context.WithTimeout(ctx, wait)
	defer cancel()
	e, found, err := kv.Get[register.Epoch](ctx, n.Store, kv.Restore, kv.WholeStore, "")
	if err != nil {
		return e, err
	}
	if !found {
		err = store.ErrNotFound
	}
	return e, err
}

// writeRestoreItem makes the next writer of a store begin an epoch in every district.
func writeRestoreItem(ctx context.Context, s store.Items, e register.Epoch) error {
	e.Occasion = record.RandomID()
	return kv.Restore.Put(ctx, s, kv.WholeStore, "", e)
}

// finishRestore begins the epochs of a backup that has not been written to yet. If it is
// interrupted, the item stays and the next process goes on.
func (n *Node) finishRestore(ctx context.Context) error {
	n.rollbacks.restoring.Lock()
	defer n.rollbacks.restoring.Unlock()
	e, err := n.readRestoreItem(ctx, time.Minute)
	if err == nil && e.Cause != register.Left {
		n.rollbacks.isOwed.Store(true)
		err = n.beginEpochs(ctx, n.Store, e)
		n.forget()
	}
	if errors.Is(err, store.ErrNotFound) || errors.Is(err, store.ErrReadOnly) {
		n.rollbacks.isOwed.Store(false)
		return nil
	}
	return err
}

// lastSeen returns the furthest position that the node has seen in a district's log.
func (l *rollbacks) lastSeen(district string) int64 {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.seen[district].log
}

// see records that a district's log has reached a position.
func (l *rollbacks) see(state *register.State, position int64) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.seen == nil {
		l.seen = map[string]sighting{}
	}
	if old := l.seen[state.District]; position >= old.log {
		l.seen[state.District] = sighting{position, state}
	}
}

// takeSightings returns and forgets the sightings of some districts, or of all if none is named.
func (l *rollbacks) takeSightings(districts ...string) map[string]sighting {
	l.mu.Lock()
	defer l.mu.Unlock()
	taken := map[string]sighting{}
	if len(districts) == 0 {
		taken, l.seen = l.seen, nil
	}
	for _, name := range districts {
		taken[name] = l.seen[name]
		delete(l.seen, name)
	}
	return taken
}

// compare begins an epoch wherever [Node.losses] finds one.
func (n *Node) compare(ctx context.Context, s store.Store, isThorough bool) error {
	lost, err := n.losses(ctx, s, isThorough)
	for _, known := range lost {
		err = errors.Join(err, n.shrunk(ctx, s, known))
	}
	return err
}

// losses returns the districts whose log or register in s is shorter than the node has seen it, each with its register
// as the node knew it then. With isThorough it also finds those that other nodes have made long enough again.
func (n *Node) losses(ctx context.Context, s store.Store, isThorough bool) (lost []*register.State, err error) {
	n.rollbacks.mu.Lock()
	seen := maps.Clone(n.rollbacks.seen) // before the ends are read, so that none can be ahead of them
	n.rollbacks.mu.Unlock()
	known := n.Districts.cached()
	if len(known) == 0 && len(seen) == 0 {
		return nil, nil
	}
	districts, err := s.Districts(ctx)
	for _, d := range districts {
		isLost := func(x sighting) bool {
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
		case isLost(sighting{register: state}):
			lost = append(lost, state)
		case isLost(seen[d.Name]):
			lost = append(lost, seen[d.Name].register)
		case state != nil && state.Position == d.Register: // else an epoch that the node does not know may precede d.Log
			n.rollbacks.see(state, d.Log)
		}
	}
	return lost, err
}

// isOverwritten reports whether s has another record in the place of the last one that was seen, or has since
// recorded a promotion which the log survived only up to an earlier position.
func (x sighting) isOverwritten(ctx context.Context, s store.Store) (bool, error) {
	records, err := newDistricts(s).Records(ctx, x.register.District, x.register.Position-1)
	if err != nil || len(records) == 0 || records[0].Hash != x.register.Head {
		return err == nil, err
	}
	state, err := x.register.With(records[1:])
	return err == nil && slices.ContainsFunc(state.Epochs(), func(e register.Epoch) bool {
		return e.Cause == register.Promoted && e.Record > x.register.Position && e.Position < x.log
	}), err
}

// checkRegister explains a conflict that the case does not: the register on which a decision rested
// may belong to a history that is lost.
func (n *Node) checkRegister(ctx context.Context, known *register.State) error {
	if n.rollbacks.guard == nil {
		return nil
	}
	if ok, err := n.isStored(ctx, known); ok || err != nil {
		return err
	}
	return n.shrunk(ctx, n.Store, known)
}

// isStored reports whether the store has the last record of a register.
func (n *Node) isStored(ctx context.Context, known *register.State) (bool, error) {
	for rec, err := range n.Store.Register(ctx, known.District, known.Position-1) {
		return err == nil && rec.Hash == known.Head, err
	}
	return false, nil
}

// checkPosition records a commit that won at a log position. before is what lastSeen returned before
// the commit was sent.
func (n *Node) checkPosition(ctx context.Context, known *register.State, before, first, last int64) {
	if n.rollbacks.guard == nil {
		return
	}
	if first > before {
		n.rollbacks.see(known, last)
		return
	}
	if seen := n.rollbacks.takeSightings(known.District)[known.District]; seen.register != nil {
		if err := n.shrunk(ctx, n.Store, seen.register); err != nil {
			n.logError(ctx, "the log is shorter than this node has seen it, and no epoch could be begun", known.District, err)
		}
	}
}

// shrunk begins an epoch in a district that has lost what the node has seen, unless somebody else has
// begun one since. known is the register as the node knew it then.
//
// If that other epoch is a promotion, the standby did lag. It may then lack a revocation in any district, so an epoch
// that needs approval begins in all of them.
func (n *Node) shrunk(ctx context.Context, s store.Store, known *register.State) error {
	ctx = context.WithoutCancel(ctx) // the caller may be background work, which is stopped now
	n.stopWork()
	now, _, err := n.instantIn(ctx, s)
	if err != nil {
		return err
	}
	isNew := func(e register.Epoch) bool {
		return e.ID != "" && !slices.ContainsFunc(known.Epochs(), func(k register.Epoch) bool { return k.ID == e.ID })
	}
	state, err := n.beginEpoch(ctx, s, newMachines(s), known.District, register.Epoch{Cause: register.Shrunk}, now, func(state *register.State) bool {
		return !state.HasLeft() && !isNew(state.Epoch())
	})
	if err != nil {
		return err
	}
	if e := state.Epoch(); e.Cause == register.Promoted || e.Cause == register.FailedOver && isNew(e) {
		if err := n.beginEpochs(ctx, s, register.Epoch{Cause: register.FailedOver, Occasion: e.Occasion}); err != nil {
			return err
		}
	}
	n.rollbacks.takeSightings(known.District)
	n.forget()
	return nil
}

// errForgotten is the cause with which a context of untilForgotten ends.
var errForgotten = fmt.Errorf("%w: the store may have been rolled back", store.ErrUnavailable)

// untilForgotten returns a context for background work. It ends when the node forgets its caches,
// because work that was read from a lost history must not be written into the new one.
func (n *Node) untilForgotten(ctx context.Context) (context.Context, func()) {
	ctx, stop := context.WithCancelCause(ctx)
	l := &n.rollbacks
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.stops == nil {
		l.stops = map[*context.CancelCauseFunc]bool{}
	}
	l.stops[&stop] = true
	return ctx, func() {
		stop(nil)
		l.mu.Lock()
		defer l.mu.Unlock()
		delete(l.stops, &stop)
	}
}

func (n *Node) stopWork() {
	n.rollbacks.mu.Lock()
	defer n.rollbacks.mu.Unlock()
	for stop := range n.rollbacks.stops {
		(*stop)(errForgotten)
	}
}

// forget drops everything that the node and its owner have cached of the store.
func (n *Node) forget() {
	n.stopWork()
	n.workers.forget()
	n.Districts.forget()
	n.Machines.forget()
	n.cache.forget()
	n.journals.forget()
	n.Caches.Clear()
}

// Run does all background work until ctx ends, and returns once that work has stopped. It runs
// [Node.Loop], which it restarts whenever the store has gone back in time, and calls each [Job] on a
// goroutine of its own. It also looks for signs of a rollback that neither a commit nor a new connection
// would show.
func (n *Node) Run(ctx context.Context, poll time.Duration) {
	n.runs.Add(1)
	defer n.runs.Add(-1)
	var running sync.WaitGroup
	defer running.Wait()
	running.Go(func() { n.watchStore(ctx, poll) })
	for _, job := range n.allJobs() {
		running.Go(func() { n.repeat(ctx, job, poll) })
	}
	for ctx.Err() == nil {
		working, stop := n.untilForgotten(ctx)
		n.Loop(working, poll)
		stop()
		n.workers.forget() // the loop may have made some while it stopped
	}
}

// answering is a node's store, of which Districts leaves out those that do not answer.
type answering struct {
	store.Store
	node *Node
}

func (s answering) Districts(ctx context.Context, names ...string) ([]store.District, error) {
	return s.node.Logs(ctx, names...)
}

// watchStore leaves it to the loop to log that the store does not answer.
func (n *Node) watchStore(ctx context.Context, poll time.Duration) {
	server, isServer := n.Store.(store.Server)
	for i := 1; isServer && concurrent.Sleep(ctx, poll); i++ {
		if server.CheckServer(ctx) == nil && i%pollsPerComparison == 0 {
			_ = n.compare(ctx, answering{n.Store, n}, false)
		}
	}
}
