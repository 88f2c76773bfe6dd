package node

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/internal/concurrent"
	"github.com/motcua/motcua/engine/internal/kv"
	"github.com/motcua/motcua/engine/store"
)

// Work is a kind of work that can stall.
type Work uint8

// The kinds of work.
const (
	// Committing is writing the changes of cases.
	Committing Work = iota
	// Growing is any write that needs more space on the database's disk.
	Growing
	// Reading is reading a district while other districts answer.
	Reading
	// Background is a pass over a district, a subscription's reading of a log, or a call of a [Job].
	Background
	// Lagging is background work that has not ended, whether or not anything fails. See [Node.Lags].
	Lagging
)

// Stall is work that has failed on every attempt since some time.
type Stall struct {
	Work Work
	// District is "" if the work concerns no single district.
	District string
	// Since is when the first of those attempts began, and Last when the latest failed with Err. Both are read from
	// Config.LocalNow.
	Since, Last time.Time
	Err         error
}

// stallMemory is how long a stall lasts without another attempt. Work that nobody repeats is no longer waiting.
const stallMemory = 2 * time.Minute

// stallKey identifies a piece of work. source tells the pieces of background work apart.
type stallKey struct {
	work     Work
	district string
	source   *failureLog
}

// stalls records which work is failing. It is safe for concurrent use.
type stalls struct {
	now       func() time.Time
	directory *Directory
	awaited   sync.Map // the *awaited work of a district's readers by its name, and each call of a job by itself

	mu       sync.Mutex
	current  map[stallKey]Stall
	pending  map[*store.Change]pendingCommit // by the first change of the call
	probedAt time.Time
}

// pendingCommit is a call of Commit that has not returned.
type pendingCommit struct {
	changes []store.Change
	began   time.Time
}

// record records the result of an attempt that took some time.
func (s *stalls) record(k stallKey, took time.Duration, err error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if err == nil {
		delete(s.current, k)
		return
	}
	now := s.now()
	began := now.Add(-took)
	if errors.Is(err, store.ErrNoSpace) {
		if k = (stallKey{work: Growing, district: k.district}); s.directory.host(k.district) == "" {
			k.district = "" // all districts are on that disk
		}
	}
	if earlier, ok := s.current[k]; ok && !earlier.isOver(now) {
		began = earlier.Since
	}
	s.current[k] = Stall{Work: k.work, District: k.district, Since: began, Last: now, Err: err}
}

// beginCommit records that a call of Commit begins, and returns the function that records its result. The failure of a
// batch that mixes districts is blamed on none, because each is then sent alone.
func (s *stalls) beginCommit(changes []store.Change) (end func(error)) {
	first, began := &changes[0], time.Now()
	s.mu.Lock()
	s.pending[first] = pendingCommit{changes, began}
	s.mu.Unlock()
	return func(err error) {
		s.mu.Lock()
		delete(s.pending, first)
		for i := 0; err == nil && len(s.current) > 0 && i < len(changes); i++ {
			s.endCommitting(changes[i].Row.District)
		}
		s.mu.Unlock()
		if err != nil && !slices.ContainsFunc(changes, func(c store.Change) bool { return c.Row.District != first.Row.District }) {
			s.record(stallKey{work: Committing, district: first.Row.District}, time.Since(began), err)
		}
	}
}

// endCommitting ends a district's stall of [Committing], if it has one. Apart from a lock, the cause is seldom one
// district's, so it also ends those of the other districts on its machine, which may not write again for a while. The
// caller holds s.mu.
func (s *stalls) endCommitting(district string) {
	own := stallKey{work: Committing, district: district}
	ended, ok := s.current[own]
	if delete(s.current, own); ok && !errors.Is(ended.Err, store.ErrLocked) {
		maps.DeleteFunc(s.current, func(k stallKey, other Stall) bool {
			return k.work == Committing && !errors.Is(other.Err, store.ErrLocked) && s.directory.host(k.district) == s.directory.host(district)
		})
	}
}

// isOver reports whether nobody has repeated the work for stallMemory. Only [Node.probeSpace] ends a stall of [Growing].
func (s Stall) isOver(now time.Time) bool { return s.Work != Growing && now.Sub(s.Last) > stallMemory }

var errUnfinished = errors.New("a commit has not returned")

// Stalls returns the work of this node that is failing, and the commits that hang, in no order. It asks no store.
func (n *Node) Stalls() []Stall {
	n.stalls.mu.Lock()
	defer n.stalls.mu.Unlock()
	now := n.LocalNow()
	maps.DeleteFunc(n.stalls.current, func(_ stallKey, s Stall) bool { return s.isOver(now) })
	all := maps.Clone(n.stalls.current)
	for _, p := range n.stalls.pending {
		age := time.Since(p.began)
		for i := 0; age > concurrent.Timeout && i < len(p.changes); i++ {
			k := stallKey{work: Committing, district: p.changes[i].Row.District}
			s := all[k]
			all[k] = Stall{Work: k.work, District: k.district, Since: calendar.Sooner(s.Since, now.Add(-age)), Last: now, Err: cmp.Or(s.Err, errUnfinished)}
		}
	}
	return slices.Collect(maps.Values(all))
}

// awaited is background work that should end.
type awaited struct {
	district string
	position int64 // of the log, which the district's readers must pass
	began    time.Time
	err      error // says what it is
}

var errReadersBehind = errors.New("messages between cases, or summaries, are behind the log")

// Lags returns the calls of jobs that have not returned, and the districts whose messages or summaries have not reached
// the end that the log had at an earlier call. It reads the stored cursors, so it does not matter which node has the
// work, or why that is late. A cursor with nothing to do may be left unsaved for renewalInterval.
//
// Only a node that runs on a real clock has lags. Districts that do not answer stay as they were.
func (n *Node) Lags(ctx context.Context) (all []Stall, err error) {
	if !n.IsRunning() || n.Virtual {
		return nil, nil
	}
	logs, err := n.Progress(ctx)
	for _, l := range logs {
		reached := min(l.Delivered, l.Summarised)
		if o := n.Districts.LastOutline(l.District); reached >= l.End || o != nil && o.HasLeft {
			n.stalls.awaited.Delete(l.District)
		} else if old, ok := n.stalls.awaited.Load(l.District); !ok || reached >= old.(*awaited).position {
			n.stalls.awaited.Store(l.District, &awaited{l.District, l.End, time.Now(), errReadersBehind})
		}
	}
	now := n.LocalNow()
	for _, value := range n.stalls.awaited.Range {
		if a := value.(*awaited); time.Since(a.began) > concurrent.Timeout {
			all = append(all, Stall{Work: Lagging, District: a.district, Since: now.Add(-time.Since(a.began)), Last: now, Err: a.err})
		}
	}
	_, err = Missing(err)
	return all, err
}

// commandTimeout is how long a command may wait for a database server, including the wait behind other commands for the
// same case. It is less than the ten seconds after which many HTTP clients give up.
const commandTimeout = 8 * time.Second

// LimitCommand returns a context that ends when a command has waited too long for a database server. Its outcome is
// then unknown. A store in this process limits its own waits.
func (n *Node) LimitCommand(ctx context.Context) (context.Context, context.CancelFunc) {
	if _, isServer := n.Store.(store.WallClock); !isServer {
		return ctx, func() {}
	}
	return context.WithTimeout(ctx, commandTimeout)
}

// answerTimeout is how long a machine must have failed to answer before its districts are refused without asking it.
const answerTimeout = 5 * time.Second

// CheckAnswering returns a *MissingError if a district is on a machine of its own that has stopped answering the
// running node. It asks no store. A request that goes on regardless would wait for the store's timeouts.
func (n *Node) CheckAnswering(district string) error {
	n.stalls.mu.Lock()
	s, ok := n.stalls.current[stallKey{work: Reading, district: district}]
	n.stalls.mu.Unlock()
	if ok && s.Last.Sub(s.Since) >= answerTimeout && n.IsRunning() && n.Directory.host(district) != "" {
		return &MissingError{[]string{district}, errSilent}
	}
	return nil
}

// A full disk is probed once in every spaceProbeInterval, with a write of spaceProbeBytes.
const (
	spaceProbeInterval = 10 * time.Second
	spaceProbeBytes    = 1 << 20
)

// probeSpace ends a stall of [Growing] once the disk takes a large write. A commit that succeeds proves nothing,
// because it may fit into space that the database has already.
func (n *Node) probeSpace(ctx context.Context) (again bool, err error) {
	var full []stallKey
	n.stalls.mu.Lock()
	if n.Virtual || time.Since(n.stalls.probedAt) >= spaceProbeInterval {
		for k := range n.stalls.current {
			if k.work == Growing {
				full, n.stalls.probedAt = append(full, k), time.Now()
			}
		}
	}
	n.stalls.mu.Unlock()
	for _, k := range full {
		district := cmp.Or(k.district, kv.WholeStore)
		filler := make([]byte, spaceProbeBytes)
		rand.Read(filler) // never fails; a database would compress anything regular
		if kv.Probe.PutBytes(ctx, n.Store, district, "", filler) == nil && kv.Probe.Delete(ctx, n.Store, district, "") == nil {
			n.stalls.record(k, 0, nil)
		}
	}
	return false, nil
}
