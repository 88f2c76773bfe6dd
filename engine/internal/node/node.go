// Package node runs cases for package engine: it loads them, has them decided and commits
// the result, and it does the background work that follows a commit.
//
//	n := node.New(node.Config{Store: s, Log: log, LocalNow: time.Now, Lease: 5 * time.Second})
//	go n.Run(ctx, time.Second)
//	tx, err := n.Load(ctx, node.Request{Key: key, At: now}) // then Decide and Commit
//
// The write path is [Txn]. The commits and row reads of concurrent callers are batched
// into single store calls, and the rows that the node wrote last are cached.
//
// Background work ([Node.Run], [Node.RunOnce]) goes district by district: it corrects open
// cases after a change of the register, fires timers, delivers messages between cases and
// writes summaries. A lease gives each district to one of the nodes that share a store,
// and all nodes use the store's clock. A node that does not believe the clock holds: see
// [HoldError]. One that finds its store gone back in time begins an epoch: see [Node.Guard].
//
// Recurring work that needs no lease is a [Job]. Run and RunOnce both call the jobs.
//
// A [Subscription] hands the entries of logs to a function of the program, beside that work and
// under a lease of its own.
//
// One district's trouble stays its own. A district whose calls are slow or fail is batched apart,
// no round of background work waits for a district, and whatever reads many districts goes
// through [Gather]. It reads their outlines and not their registers: see [Node.Outlines].
//
// A [Projector] over an [Overlay] does the same work in memory, to answer as of an instant.
//
// The package holds no rules of procedures, which are in package casefile, and presents
// nothing to people.
package node

import (
	"context"
	"crypto/sha256"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"sync"
	"sync/atomic"
	"time"

	"github.com/google/uuid"

	"github.com/motcua/motcua/engine/internal/cache"
	"github.com/motcua/motcua/engine/store"
)

// Config says what a Node works with.
type Config struct {
	Store store.Store
	// Attachments stores uploaded files. It is nil if there are none or they must not be touched.
	Attachments store.Attachments
	// Machines, Districts and Directory are caches that another node may share. Nil creates new ones.
	Machines  *Machines
	Districts *Districts
	Directory *Directory
	Log       *slog.Logger
	// LocalNow is this machine's clock. Skew is how far the store's clock may differ from
	// it; with a negative Skew the store's clock is ignored.
	LocalNow func() time.Time
	Skew     time.Duration
	// Virtual is set if the store has a virtual clock, which never moves by itself.
	Virtual bool
	// InstantDelivery makes a message between cases arrive at the instant it was sent,
	// instead of the instant it is delivered.
	InstantDelivery bool
	// Lease is how long a district's lease lasts.
	Lease time.Duration
}

// Node is one process's share of the engine over a store. It is safe for concurrent use.
type Node struct {
	Config
	// Caches is the group of the caches of whoever uses the node. It is cleared when the store has gone
	// back in time.
	Caches cache.Group
	// IsTrial marks a node that tries a draft in a scratch store. It must be set before the node is used.
	IsTrial bool

	id                 uuid.UUID // identifies this node as the owner of leases
	clock              *clock
	trust              trust
	rollbacks          rollbacks
	committer          *committer
	rows               *batcher[store.Key, store.Row]
	cache              rowCache
	journals           journalCache
	caseLocks          caseLocks
	workers            districtWorkers
	subscriptions      subscriptions
	sweepTurns         turns        // one for each case whose timers a sweep is firing
	jobs               []Job        // those of AddJob
	runs               atomic.Int32 // calls of Run in progress
	status             status
	stalls             stalls
	wakeup             chan struct{}
	wakeAt             atomic.Int64              // when the loop wakes by itself, in Unix microseconds
	attachmentsSweptAt atomic.Pointer[time.Time] // when unattached uploads were last removed
}

// New returns a node. It starts nothing.
func New(config Config) *Node {
	n := &Node{Config: config}
	if n.Machines == nil {
		n.Machines = newMachines(n.Store)
	}
	if n.Districts == nil {
		n.Districts = newDistricts(n.Store)
		n.Districts.linger = n.Linger()
	}
	if n.Directory == nil {
		n.Directory = newDirectory(n.Store)
	}
	n.id = uuid.New()
	n.clock = newClock(n.Store, n.LocalNow, n.Skew)
	n.stalls = stalls{now: n.LocalNow, directory: n.Directory, current: map[stallKey]Stall{}, pending: map[*store.Change]pendingCommit{}}
	n.committer = newCommitter(n.Store, maxCommitters)
	n.committer.observe = n.stalls.beginCommit
	n.rows = newRowLoader(n.Store)
	n.caseLocks.held = map[store.Key]*caseLock{}
	n.workers = districtWorkers{store: n.Store, byName: map[string]*districtWorker{}}
	n.wakeup = make(chan struct{}, 1)
	n.sweepTurns = n.semaphore(maxSettling)
	return n
}

// Linger returns how long a node relies on a register or a token that it has read from a server, so
// that a program's every request need not read both again. Whoever changes one waits as long before
// saying that it is done, so no node acts on what is known to be changed. For a store in this
// process, where reading is cheap, it is 0.
func (n *Node) Linger() time.Duration {
	if _, isServer := n.Store.(store.WallClock); isServer {
		return 100 * time.Millisecond
	}
	return 0
}

// NewID returns a UUID v7 with the given instant, so that recent ids are neighbours in
// every index. Its other bits come from random.
func NewID(now time.Time, random io.Reader) (uuid.UUID, error) {
	var id uuid.UUID
	if _, err := io.ReadFull(random, id[6:]); err != nil {
		return uuid.Nil, fmt.Errorf("cannot generate an id: %w", err)
	}
	var ms [8]byte
	binary.BigEndian.PutUint64(ms[:], uint64(max(now.UnixMilli(), 0)))
	copy(id[:6], ms[2:])
	id[6] = id[6]&0x0f | 0x70
	id[8] = id[8]&0x3f | 0x80
	return id, nil
}

// deriveID returns a UUID v8 that depends only on parts.
func deriveID(parts ...string) uuid.UUID {
	h := sha256.New()
	for _, p := range parts {
		var n [8]byte
		binary.BigEndian.PutUint64(n[:], uint64(len(p)))
		h.Write(n[:])
		io.WriteString(h, p)
	}
	var id uuid.UUID
	copy(id[:], h.Sum(nil))
	id[6] = id[6]&0x0f | 0x80
	id[8] = id[8]&0x3f | 0x80
	return id
}

// ParseID parses the id of a command or a case. Any text that is not a UUID maps to a UUID
// derived from it, so callers may use ids of their own.
func ParseID(text string) uuid.UUID {
	if id, err := uuid.Parse(text); err == nil && id != uuid.Nil {
		return id
	}
	return deriveID("id", text)
}

// KeyID returns the id of the case that a caller's key names in a district.
func KeyID(district, key string) uuid.UUID { return deriveID("key", district, key) }

// ReplacementID returns the id of the case that takes over the key of a voided one.
func ReplacementID(key, voided string) uuid.UUID { return deriveID("replacement", key, voided) }

// maxParallelCases is how many cases of a district are delivered or corrected at a time,
// so that one commit serves many.
const maxParallelCases = 256

// semaphore returns a semaphore with the given number of slots. On a virtual clock it has
// one slot, so that a scenario writes the same log every time.
func (n *Node) semaphore(slots int) chan struct{} {
	if n.Virtual {
		slots = 1
	}
	return make(chan struct{}, slots)
}

// turns is a semaphore for work that districts share. A turn passes to the next once patience has
// run out, so a district that hangs cannot keep the others from theirs.
type turns chan struct{}

// take waits for a turn, and returns the function that ends it.
func (t turns) take() (end func()) {
	t <- struct{}{}
	overdue := time.AfterFunc(patience, func() { <-t })
	return func() {
		if overdue.Stop() {
			<-t
		}
	}
}

// parallel calls f for 0 to count-1, at most limit at a time, and waits for all calls.
func (n *Node) parallel(count, limit int, f func(i int)) {
	var calls sync.WaitGroup
	slots := n.semaphore(limit)
	for i := range count {
		slots <- struct{}{}
		calls.Go(func() {
			defer func() { <-slots }()
			f(i)
		})
	}
	calls.Wait()
}

// maxErrors is how many errors an errorList keeps.
const maxErrors = 20

// errorList collects the first errors of work that goes on after a failure. It is safe
// for concurrent use.
type errorList struct {
	mu   sync.Mutex
	errs []error
}

func (l *errorList) add(err error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if len(l.errs) < maxErrors {
		l.errs = append(l.errs, err)
	}
}

func (l *errorList) join() error {
	l.mu.Lock()
	defer l.mu.Unlock()
	return errors.Join(l.errs...)
}

// logError logs a failure of background work, unless the cause is that ctx has ended.
func (n *Node) logError(ctx context.Context, message, district string, err error) {
	if ctx.Err() == nil {
		n.Log.ErrorContext(ctx, message, "district", district, "error", err)
	}
}
