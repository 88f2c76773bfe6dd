// Package txn runs transactions on cases. A transaction loads one case, asks package decider which entries a command
// adds, and commits those entries. Every change to a case goes through this package, whether it comes from a user's
// command or from the scheduler. Start reading at [Txn].
//
// A case is stored only as its journal, which is replayed ("folded") when the case is read. Reads and commits from
// concurrent callers are batched into single store calls. Recently written cases and unusually long journals are
// cached. [Cases] also reads cases outside transactions, and erases personal data.
//
// The package contains no permission checks and no workflow rules; the rules are in package decider. It does not do the
// work that follows a commit, such as delivering messages, but only reports each commit to Config.OnCommit.
package txn

import (
	"context"
	"log/slog"
	"sync/atomic"
	"time"

	"github.com/google/uuid"

	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/internal/lib/cache"
	"github.com/motcua/motcua/engine/internal/runtime/catalogue"
	"github.com/motcua/motcua/engine/internal/runtime/clock"
	"github.com/motcua/motcua/engine/internal/runtime/directory"
	"github.com/motcua/motcua/engine/internal/runtime/epoch"
	"github.com/motcua/motcua/engine/internal/runtime/health"
	"github.com/motcua/motcua/engine/internal/storage/batch"
	"github.com/motcua/motcua/engine/internal/storage/record"
	"github.com/motcua/motcua/engine/store"
)

// Config holds the dependencies and settings of [Cases].
type Config struct {
	// Store holds the cases.
	Store store.Store
	// Attachments stores uploaded files. It is nil if there is no file storage, or if the files must not be changed.
	Attachments store.Attachments
	// Machines looks up the procedure version of a case.
	Machines *catalogue.Machines
	// ConfigLogs provides each district's staff and calendar, against which commands are checked.
	ConfigLogs *directory.ConfigLogs
	// Districts reports whether the district of a parent or child case is reachable.
	Districts *directory.Districts
	// Health receives the outcomes of commits, and of the cleanup of unused uploads.
	Health *health.Monitor
	// Clock provides the time for messages between cases. Uploads are not cleaned up while Clock reports an error.
	Clock *clock.Clock
	// Epochs checks the outcomes of commits for signs that the database has gone back to an earlier state.
	Epochs *epoch.Tracker
	// Log receives the errors that cannot be returned to a caller.
	Log *slog.Logger
	// LocalNow returns the time on this machine's clock.
	LocalNow func() time.Time
	// InstantDelivery makes a message between cases take effect at the time when it was sent, instead of the time when
	// it is delivered. It is set for read-only queries, which deliver pending messages in memory.
	InstantDelivery bool
	// OnCommit is called after each successful commit, while the case is still locked. It must not block.
	OnCommit func(Committed)
	// OnDamage is called whenever a case's journal is found to be damaged. It must not block.
	OnDamage func(store.Key)
	// Below is normally nil. It is set to create a temporary [Cases] for one read-only query, and points to the
	// engine's long-lived instance. Store is then an in-memory layer over the real store, in which the query can run
	// pending background work.
	Below *Cases
}

// Cases reads the cases of one store, and runs the transactions that change them. It is safe for concurrent use.
//
// Each engine instance has one long-lived Cases. A read-only query may also get a temporary Cases of its own; see
// Config.Below.
type Cases struct {
	Config

	committer *batch.Committer
	reader    store.Store // see [Cases.Reader]
	loader    *batch.Loader
	searcher  *batch.Searcher // nil in a query
	written   *writeCache
	numbers   *cache.Recent[numberKey, uuid.UUID] // the ids of recently written cases; see [Cases.GuessID]
	// The cache of long journals. The temporary instances for queries share it.
	long *longJournals
	// The journals that a query has recently replayed, or nil outside a query.
	page             *cache.Recent[store.Key, *record.Journal]
	locks            caseLocks
	assignments      caseLocks                 // one lock per district; see [Txn.LockAssignment]
	uploadsCleanedAt atomic.Pointer[time.Time] // when the cleanup of unused uploads last started
}

// New returns a [Cases] for config.Store.
//
// A read-only query may need a temporary Cases, in which pending background work runs in memory. To create one, set
// config.Below to the permanent Cases, whose cached journals are then reused.
func New(config Config) *Cases {
	cs := &Cases{
		Config:      config,
		committer:   batch.NewCommitter(config.Store, config.Health.BeginCommit),
		written:     newWriteCache(),
		numbers:     cache.NewRecent[numberKey, uuid.UUID](numberGeneration),
		locks:       caseLocks{held: map[store.Key]*caseLock{}},
		assignments: caseLocks{held: map[store.Key]*caseLock{}},
	}

	if below := config.Below; below != nil {
		// A query's store has entries that may never be committed, and these must stay out of the shared journal cache.
		// So read that store directly, not through cs.long.
		//
		// Report damaged journals to config.Below, because no scheduler runs for a query.
		cs.reader = config.Store
		cs.long = below.long
		cs.page = cache.NewRecent[store.Key, *record.Journal](PageWithRelatives)
		cs.OnDamage = below.noteDamage
	} else {
		cs.long = newLongJournals(config.Store)
		cs.reader = cs.long
		cs.loader = batch.NewLoader(cs.reader)
		cs.searcher = batch.NewSearcher(config.Store)
	}
	return cs
}

// Reader returns the store from which cs reads cases. This is normally the real store, wrapped in a cache of long
// journals. If cs was created for a single read-only query, it is that query's own store.
func (cs *Cases) Reader() store.Store { return cs.reader }

// Committed describes a change to one case that this node has committed. Its slices and pointers are shared, and must
// not be modified.
type Committed struct {
	store.Key
	// First is the position of the first new entry in the district's log, which lists the entries of all the district's
	// cases.
	First int64
	// Entries are the new entries. Records holds the same entries in the encoded form that was sent to the store.
	Entries []journal.Entry
	Records []store.Record
	// After is the state of the case after the new entries. Wake is when the case's next timer is due, or zero if there
	// is none.
	After *casefile.Case
	Wake  time.Time
}

// Last returns the position of the last new entry in the district's log.
func (c *Committed) Last() int64 { return c.First + int64(len(c.Entries)) - 1 }

// Record returns the i'th new entry as it would be read from the district's log, with its case id and log position
// filled in.
func (c *Committed) Record(i int) store.Record {
	rec := c.Records[i]
	rec.Case = c.Case
	rec.Position = c.First + int64(i)
	return rec
}

// ClearCache empties the caches of cases and journals. It is needed when the database has gone back to an earlier
// state.
func (cs *Cases) ClearCache() {
	cs.written.Clear()
	cs.numbers.Clear()
	cs.long.kept.Clear()
}

// Forget removes a case from the caches. Call it when the case's stored journal is found to be damaged. Otherwise this
// node would keep accepting commands for a case that no other node can read.
func (cs *Cases) Forget(key store.Key) {
	cs.written.Delete(key)
	cs.long.kept.Delete(key)
}

// noteDamage removes a case with a damaged journal from the caches, and reports the case to Config.OnDamage.
func (cs *Cases) noteDamage(key store.Key) {
	cs.Forget(key)
	cs.OnDamage(key)
}

// Commits returns the number of batch commits that cs has sent to the store, and their total duration. It does not
// count the commits that run a caller's own SQL (Target.InTx), because those are not batched.
func (cs *Cases) Commits() (int64, time.Duration) { return cs.committer.Totals() }

// commandTimeout is how long a command may wait for a database server, including the wait behind other commands for the
// same case. It is less than the ten seconds after which many HTTP clients give up.
const commandTimeout = 8 * time.Second

// LimitCommand returns a context that limits how long a command may wait for a database server. If the context times
// out, the command may or may not have been committed. For an in-process store such as SQLite, which limits its own
// waits, LimitCommand returns ctx unchanged.
func (cs *Cases) LimitCommand(ctx context.Context) (context.Context, context.CancelFunc) {
	if _, isServer := cs.Store.(store.WallClock); !isServer {
		return ctx, func() {}
	}
	return context.WithTimeout(ctx, commandTimeout)
}
