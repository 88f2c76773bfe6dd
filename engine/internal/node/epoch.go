package node

import (
	"context"
	"crypto/rand"
	"encoding/hex"
	"errors"
	"fmt"
	"maps"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/google/uuid"

	"github.com/motcua/motcua/engine/calendar"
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
	e.Occasion = randomID()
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

// beginEpochs begins an epoch in the named districts, or in all. One that has left stays closed, unless
// the cause is Joined or Reopened; for the others those mean Restored.
//
// While the clock is in doubt, nobody knows which day's numbers to mark. The epochs are then dated at
// the trusted instant, which ends sessions and suspends tokens, and others follow when the hold ends.
func (n *Node) beginEpochs(ctx context.Context, s store.Store, e register.Epoch, names ...string) error {
	now, isHeld, err := n.instantIn(ctx, s)
	if err != nil {
		return err
	}
	districts, err := s.Districts(ctx, names...)
	if err != nil {
		return err
	}
	if isHeld {
		if err := writeRestoreItem(ctx, s, e); err != nil {
			return err
		}
		e.Occasion = holdOccasion
	}
	var errs errorList
	machines := newMachines(s)
	n.parallel(len(districts), maxParallelEpochs, func(i int) {
		_, err := n.beginEpoch(ctx, s, machines, districts[i].Name, e, now, func(state *register.State) bool {
			latest := state.LastSignOut() // a node that has seen a loss overrules one that has not
			if e.Cause == register.Promoted {
				latest = state.Epoch()
			}
			return (!state.HasLeft() || opensDistrict(e.Cause)) && latest.Occasion != e.Occasion
		})
		if err != nil {
			errs.add(err)
		}
	})
	if err = errs.join(); err == nil && len(districts) > 0 {
		err = kv.Restore.Put(ctx, s, kv.WholeStore, inheritableItem, true)
	}
	if err != nil {
		return err
	}
	if !isHeld && names == nil {
		if err := kv.Restore.Delete(ctx, s, kv.WholeStore, ""); err != nil {
			return err
		}
	}
	n.rollbacks.isOwed.Store(isHeld)
	return nil
}

// opensDistrict reports whether a cause is one for a district that has left.
func opensDistrict(c register.Cause) bool { return c == register.Joined || c == register.Reopened }

// holdOccasion is the Occasion of an epoch that begins while the clock is in doubt.
const holdOccasion = "hold"

// maxParallelEpochs is in how many districts an epoch is begun at a time.
const maxParallelEpochs = 4

// instantIn returns the instant at which to date a record of s. It reads nothing but s, because the
// node's own store may be closed.
func (n *Node) instantIn(ctx context.Context, s store.Store) (now time.Time, isHeld bool, err error) {
	now, err = New(Config{Store: s, Log: n.Log, LocalNow: n.LocalNow, Skew: n.Skew, Virtual: n.Virtual}).Now(ctx)
	if hold, ok := errors.AsType[*HoldError](err); ok {
		return hold.Trusted, true, nil
	}
	return now, false, err
}

// BeginEpoch begins an epoch in a district, and returns its register. The node's caches stay valid.
func (n *Node) BeginEpoch(ctx context.Context, district string, cause register.Cause) (*register.State, error) {
	now, err := n.Now(ctx)
	if err != nil {
		return nil, err
	}
	if cause != register.Left {
		if err := kv.Restore.Put(ctx, n.Store, kv.WholeStore, inheritableItem, true); err != nil {
			return nil, err
		}
	}
	return n.beginEpoch(ctx, n.Store, n.Machines, district, register.Epoch{Cause: cause}, now, func(state *register.State) bool {
		return cause != register.Left || !state.HasLeft()
	})
}

// beginEpoch completes e and appends it to a register of s, if that needs one. It uses no cached register.
func (n *Node) beginEpoch(
	ctx context.Context, s store.Store, machines *Machines, district string, e register.Epoch, now time.Time,
	isNeeded func(*register.State) bool,
) (*register.State, error) {
	registers := newDistricts(s)
	conflicts := map[int64]int{} // by the position that was read
	for range 1 + Retries {
		state, err := registers.Refresh(ctx, district)
		if err != nil || !isNeeded(state) {
			return state, err
		}
		ends, err := s.Districts(ctx, district)
		if err != nil {
			return nil, err
		}
		if len(ends) == 0 {
			return nil, fmt.Errorf("%q: %w", district, ErrNoDistrict)
		}
		e.ID = randomID()
		e.Position = ends[0].Log
		e.Since = calendar.Later(e.Since, ends[0].Last)
		e.NeedsApproval = e.Cause != register.Promoted && e.Cause != register.Left
		e.LastNumber = lastNumber(ctx, s, machines, ends[0])
		switch last := state.Epoch(); {
		case last.Cause == register.Promoted && last.Occasion == e.Occasion: // what was done since then is not lost
			e.Since, e.LastNumber = last.Since, last.LastNumber
		case opensDistrict(e.Cause) && !state.HasLeft() && last.Occasion != holdOccasion:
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
			if conflicts[position]++; conflicts[position] > Retries { // another writer would have added a record
				return nil, fmt.Errorf("%w: the register of %q does not have its stored size", store.ErrCorrupt, district)
			}
		}
		if errors.Is(err, store.ErrConflict) || errors.Is(err, store.ErrPast) {
			continue
		}
		if err != nil {
			return state, err
		}
		if n.Virtual {
			// a record counts only after its instant
			if err := s.Advance(ctx, state.At.Add(calendar.Tick)); err != nil {
				return state, err
			}
		}
		if n.rollbacks.guard != nil {
			n.rollbacks.guard.Begun(state)
		}
		return state, nil
	}
	return nil, fmt.Errorf("register of %q: %w", district, ErrOvertaken)
}

// inheritableItem names the item of [kv.Restore] without which [Node.InheritedEpoch] need not look at other districts.
const inheritableItem = "inheritable"

// InheritedEpoch returns the epoch with which a new district must begin, or the zero Epoch. If all other districts have
// lost work within a day, the new one may have existed in the lost time and issued today's numbers. If they all await
// approval, the database may be a copy for testing, and the new district must be silent too.
func (n *Node) InheritedEpoch(ctx context.Context, now time.Time) (e register.Epoch, err error) {
	if _, found, err := kv.Get[bool](ctx, n.Store, kv.Restore, kv.WholeStore, inheritableItem); !found {
		return e, err
	}
	logs, err := n.Logs(ctx)
	if _, err := Missing(err); err != nil {
		return e, err
	}
	model := ""
	isRecent := true
	awaitsApproval := true
	for _, d := range logs {
		o, err := n.outline(ctx, d)
		if err != nil || o.HasLeft { // one unreadable register must not keep other districts from being created
			continue
		}
		isRecent = isRecent && now.Sub(o.LastLoss) < 24*time.Hour
		awaitsApproval = awaitsApproval && !o.UnapprovedSince.IsZero()
		if model = d.Name; !isRecent && !awaitsApproval {
			return e, kv.Restore.Delete(ctx, n.Store, kv.WholeStore, inheritableItem)
		}
	}
	if model == "" {
		return e, nil
	}
	state, err := n.Districts.Peek(ctx, model)
	if err != nil {
		return e, err
	}
	if e = state.LastSignOut(); isRecent {
		e = state.LossBefore(register.EndOfLog)
	}
	if e.Cause == register.Promoted && awaitsApproval { // a promotion is never approved
		e.Cause = register.Restored
	}
	return register.Epoch{ID: randomID(), Cause: e.Cause, Since: e.Since, Occasion: e.Occasion, NeedsApproval: awaitsApproval}, nil
}

// lastNumber returns the number of the case that was opened last among the latest entries of a log, or "". It leaves
// out child cases, which use up no number, and confidential ones. The number is only a help for people, so an error
// must not keep an epoch from beginning.
func lastNumber(ctx context.Context, s store.Store, machines *Machines, d store.District) string {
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
				if m, err := machines.Get(ctx, c.Identity); err == nil && !m.Confidential {
					return row.Number.String()
				}
			}
		}
	}
	return ""
}

// randomID does not use the engine's source of randomness, which a simulation makes repeatable.
func randomID() string {
	var id [8]byte
	rand.Read(id[:]) // never fails
	return hex.EncodeToString(id[:])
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
	for i := 1; isServer && sleep(ctx, poll); i++ {
		if server.CheckServer(ctx) == nil && i%pollsPerComparison == 0 {
			_ = n.compare(ctx, answering{n.Store, n}, false)
		}
	}
}

// hasLeft reports whether a district is closed here. It reads the store only if that was so before.
func (n *Node) hasLeft(ctx context.Context, district string) bool {
	state, err := n.Districts.Get(ctx, district)
	if err != nil {
		return err == nil && state.HasLeft()
	}
	if state.HasLeft() {
		state, err = n.Districts.Refresh(ctx, district)
	}
	return err == nil && state.HasLeft()
}

// IsSilent reports whether nothing of a district may leave the process: no notification, no webhook, and no call of a
// handler or worker. That is so while the district or one that it continues awaits approval, after it has left, and
// always in a trial. Whatever sends must ask first. It reads the store only if the district was silent before.
func (n *Node) IsSilent(ctx context.Context, district string) (bool, error) {
	if n.IsTrial {
		return true, nil
	}
	for names := []string{district}; len(names) > 0; names = names[1:] {
		isSilent := func(s *register.State) bool { return s.HasLeft() || s.AwaitsApproval() }
		state, err := n.Districts.Get(ctx, names[0])
		if err != nil {
			return true, err
		}
		if isSilent(state) {
			state, err = n.Districts.Refresh(ctx, names[0])
			if err != nil || isSilent(state) {
				return true, err
			}
		}
		if names[0] == district {
			names = append(names, state.Timeline.Latest().Continues()...)
		}
	}
	return false, nil
}
