package store

import (
	"context"
	"fmt"
	"io"
	"iter"
	"time"

	"github.com/google/uuid"
)

// Store is everything that the engine needs from a database. All methods are safe for concurrent use. A read sees every
// commit that was acknowledged before the read began.
//
// Any method may fail with [ErrUnavailable] (the store or its machine failed, or the context ended) or [ErrCorrupt]
// (stored data cannot be read). A read-only store fails writes with [ErrReadOnly].
type Store interface {
	Committer
	Cases
	Timers
	ConfigLogs
	Definitions
	PrivateValues
	Items
	Swapper
	Cursors
	Summaries
	Leases
	Clock

	// Directory lists all districts, sorted by name. If the districts are spread over several database hosts, Directory
	// works even while some hosts are unreachable. It may list a district whose creation was never completed.
	Directory(ctx context.Context) ([]Listing, error)
	// Districts returns the current [District] for each name, sorted by name, in one read. Unknown names are skipped.
	// It contacts only the hosts of the named districts. With no names, it returns all districts.
	Districts(ctx context.Context, names ...string) ([]District, error)
	// Close releases the store's resources. Later calls fail with ErrUnavailable.
	Close() error
}

// Committer is the part of a [Store] that writes journal entries.
type Committer interface {
	// Commit writes a batch of changes, and returns one outcome for each change, in the same order. The changes of each
	// district are written in one durable transaction. They are checked in order, each as if the earlier changes had
	// been committed. So if two changes expect the same sequence number of a case, or have the same command id, at most
	// one wins.
	//
	// An error means that the outcome is unknown: for each district, the transaction either committed completely or not
	// at all. Send the same changes again. A change that had been committed then gets Replayed, or Conflict if it has
	// no command id. Cancelling ctx stops the wait, but not necessarily the commit.
	Commit(ctx context.Context, changes []Change) ([]Outcome, error)
	// MixesDistricts reports whether the engine should combine several districts in one call of Commit, [Cases.Rows] or
	// [Cases.Load], because that is cheaper than one call per district.
	//
	// In a combined call, one blocked district must not hold up the others. The call must instead fail with
	// ErrUnavailable within about 200 ms, and the engine then retries each district separately.
	MixesDistricts() bool
}

// Cases is the part of a [Store] that reads cases and their journals.
type Cases interface {
	// Rows returns one row for each key, in the same order. The row is zero if there is no such case.
	Rows(ctx context.Context, keys []Key) ([]Row, error)
	// Load returns the row and the whole journal for each key, in the same order, using at most one read per district.
	// If a key is repeated, its results may share one journal slice. Damage to one case does not fail the call; see
	// [Loaded].
	Load(ctx context.Context, keys []Key) ([]Loaded, error)
	// List returns at most q.Limit rows that match q, in ascending order of case id.
	List(ctx context.Context, q Query) ([]Row, error)
	// Followers returns the ids of the cases that correct, repeat or appeal the given case (see Row.Follows), in
	// ascending order. It returns no ids for uuid.Nil.
	Followers(ctx context.Context, district string, id uuid.UUID) ([]uuid.UUID, error)
	// CaseByNumber returns the id of the case with the given number, or ErrNotFound. It does not find child cases,
	// because the store does not assign their numbers.
	CaseByNumber(ctx context.Context, district string, n Number) (uuid.UUID, error)
	// CasesByNumberEnd finds cases by the end of their number, as defined by [Number.EndsWith]. It returns at most
	// limit ids, in descending order of series.
	CasesByNumberEnd(ctx context.Context, district string, n Number, limit int) ([]uuid.UUID, error)
	// Journal yields a case's entries in order, starting at sequence number after+1. It yields nothing for an unknown
	// case, and stops at the first error. No lock is held while the caller processes an entry.
	Journal(ctx context.Context, district string, id uuid.UUID, after int64) iter.Seq2[Record, error]
	// Dependents returns the personal values and the summary of each case, in the order of ids, using only a few reads.
	// The ids must be distinct.
	Dependents(ctx context.Context, district string, ids []uuid.UUID) ([]Dependents, error)
	// Log is like Journal, but yields the entries of all the district's cases in commit order, starting at position
	// after+1. The log serves as a transactional outbox, in which each reader keeps its own cursor; see [Cursors].
	Log(ctx context.Context, district string, after int64) iter.Seq2[Record, error]
	// Command returns the entry that has the given command id, or ErrNotFound. ErrNotFound does not prove that the
	// command failed, because its commit may still be in progress. To be sure, send the command again.
	Command(ctx context.Context, district string, command uuid.UUID) (Record, error)
}

// Timers is the part of a [Store] that finds the cases whose timers are due to fire.
//
// Row.Wake says when a case's next timer fires, but updating an index on every change to Wake would be costly. A store
// instead indexes a "sweep bound": the time at which to look at the case next. A bound that is too early does no harm:
// Due finds that the case is not yet due, and moves the bound to Wake.
//
// So a commit needs to set the bound only if the case has none, or if Wake becomes earlier than the bound. The new
// bound is Wake, or the time of the commit's last entry if that is later.
type Timers interface {
	// Due returns one page of the cases that have a timer due at the given time, in order of sweep bound. The page has
	// at most limit rows, and limit must be at least 1.
	//
	// Pass the zero PageKey for the first page, and then the PageKey that the previous call returned. The boolean
	// result reports whether more pages follow, which is possible even after an empty page.
	//
	// If a row is damaged, only its District and Case are set, and reading that case reports the error. Due holds no
	// lock on any case.
	Due(
		ctx context.Context, district string, after PageKey, now time.Time, limit int,
	) (due []Row, next PageKey, more bool, err error)
}

// ConfigLogs is the part of a [Store] that keeps each district's configuration log. This append-only log records
// changes to the district's staff, calendar and procedure versions. The store does not decode the records.
type ConfigLogs interface {
	// Append atomically adds records to a district's configuration log. The first append creates the district.
	//
	// The items are written in the same transaction, as by [Items.PutItems]. Pass the data whose hashes the records
	// hold, such as officers' names, so that a crash cannot store one without the other.
	//
	// The expect parameter is the position of the log's last record, or 0 for a new district. Append returns
	// ErrConflict if the log ends elsewhere. It returns a *PastError if a record is dated before an earlier record or
	// any journal entry of the district, because such a record would change past decisions.
	Append(ctx context.Context, district string, expect int64, records []ConfigLogRecord, items ...Item) error
	// ConfigLog yields a district's records in order, starting at position after+1. It yields nothing for an unknown
	// district.
	ConfigLog(ctx context.Context, district string, after int64) iter.Seq2[ConfigLogRecord, error]
}

// Definitions is the part of a [Store] that keeps the published procedure files. The files are shared by all districts,
// and are identified by the hashes of their rules and texts.
type Definitions interface {
	// PutDefinitions atomically stores definitions in the given order. A version that is already stored never changes:
	// PutDefinitions skips a definition whose RulesHash and TextsHash are both stored, and returns ErrConflict for any
	// other definition of that version.
	//
	// A new version may come with several texts in one call, and all are stored. That lets a backup copy a database in
	// which a release before 0.9.0 changed the texts of a published version.
	PutDefinitions(ctx context.Context, ds []Definition) error
	// ListDefinitions returns the definitions in the order in which they were stored, skipping the given number from
	// the start. Definitions are never removed, so a caller can fetch just the new ones by passing the number that it
	// already has.
	ListDefinitions(ctx context.Context, after int) ([]Definition, error)
}

// PrivateValues is the part of a [Store] that keeps personal data outside the journals, so that the data can be erased.
// A journal holds only salted hashes of the values. The values are written through Change.Private.
type PrivateValues interface {
	// Private returns each case's personal values that have not been erased, using a single read. The results are in
	// the same order as the ids, which must be distinct. Each case's values are sorted by Seq and Name.
	Private(ctx context.Context, district string, ids []uuid.UUID) ([][]PrivateValue, error)
	// Erase deletes the personal values of a case's journal entries from sequence number first to last, inclusive. If
	// names are given, only values with those names are deleted. It returns how many it deleted. Erase also deletes the
	// searchable copies of the values (see [SearchPrefix]), but does not count them.
	//
	// As far as the store can ensure it, the deleted bytes are gone from its files when Erase returns.
	Erase(ctx context.Context, district string, id uuid.UUID, first, last int64, names ...string) (int, error)
	// Search finds cases by the beginning of a personal value, such as a name. It looks only at the searchable copies
	// of values; see [SearchPrefix]. It returns at most limit distinct case ids, sorted by the matching value. An empty
	// text matches nothing.
	Search(ctx context.Context, district, text string, limit int) ([]uuid.UUID, error)
	// SearchAny returns the distinct cases that Search finds for any of the texts, in no particular order. The limit
	// applies to each text. A store on a database server normally needs only one read.
	SearchAny(ctx context.Context, district string, texts []string, limit int) ([]uuid.UUID, error)
	// CasesByHandle finds one applicant's cases. The handle is a keyed hash that identifies the applicant; see
	// [HandleName]. The result has at most limit ids in descending order, which is newest first if the ids are
	// time-ordered.
	CasesByHandle(ctx context.Context, district string, handle []byte, limit int) ([]uuid.UUID, error)
	// Secret returns the district's key for keyed hashes, such as handles, or ErrNotFound. The key is 32 random bytes
	// that the store generates when it creates the district. It appears in no journal or configuration log.
	Secret(ctx context.Context, district string) ([]byte, error)
	// SetSecret replaces a district's secret key, so that a district copied from another database keeps its key. It
	// returns ErrConflict if the district already has a journal entry, and ErrNotFound for an unknown district.
	SetSecret(ctx context.Context, district string, secret []byte) error
}

// Items is the part of a [Store] that serves as a key-value store. Unlike journal entries, items can be replaced or
// erased. Examples are officers' names and configuration files that are scheduled for a later date.
type Items interface {
	// PutItems atomically writes items, replacing any stored item of the same kind and name. An item with an empty
	// Value deletes the stored item. The district need not exist yet.
	//
	// If an item's IsErasure is set, the old value is gone from the store's files when PutItems returns, as far as the
	// store can ensure that.
	PutItems(ctx context.Context, district string, items []Item) error
	// Item returns the value of one item, or ErrNotFound.
	Item(ctx context.Context, kind, district, name string) ([]byte, error)
	// Items returns the items of one kind, sorted by district, kind and name. If district is "", it returns the items
	// of all districts. If both district and kind are "", it returns all items.
	Items(ctx context.Context, kind, district string) ([]Item, error)
}

// Cursors is the part of a [Store] that remembers how far each reader has processed a district's log. A reader is a
// named background task, such as the task that updates case summaries.
type Cursors interface {
	// Cursor returns the last log position that a reader has processed, or 0 if its cursor has never been set.
	Cursor(ctx context.Context, district, reader string) (int64, error)
	// Cursors returns every cursor that has been set in the named districts, keyed by district and then by reader. With
	// no names, it covers all districts.
	Cursors(ctx context.Context, districts ...string) (map[string]map[string]int64, error)
	// SetCursor moves a reader's cursor forward between the two given positions. It returns ErrConflict unless the
	// cursor is currently at the first of them, and ErrNotFound for an unknown district.
	SetCursor(ctx context.Context, district, reader string, from, to int64) error
}

// Summaries is the part of a [Store] that keeps one [Summary] row per case, for lists, filters and reports. A
// background task derives the rows from the journals. No other stored data depends on the rows, so they can be
// discarded and rebuilt at any time.
type Summaries interface {
	// Summarise writes the rows, which must be sorted by case id. A row does not replace a stored row that has a
	// greater Seq.
	//
	// In the same transaction, Summarise records how far the background task has read the district's log. It moves the
	// named reader's cursor between the two given positions, as [Cursors.SetCursor] does. If they are equal, no cursor
	// moves.
	Summarise(ctx context.Context, district, reader string, from, to int64, rows []Summary) error
	// Summaries returns at most q.Limit rows that match q, in the order that q asks for.
	Summaries(ctx context.Context, q SummaryQuery) ([]Summary, error)
	// Outdated returns the ids of at most limit cases whose summaries must be recomputed, in no particular order.
	//
	// Summaries have a version number, Summary.Edition, and the edition parameter is the current version. A summary of
	// an older version is always outdated. One of the current version is outdated once its RefreshAt is reached.
	Outdated(ctx context.Context, district string, edition int64, now time.Time, limit int) ([]uuid.UUID, error)
	// AwaitingAnswer finds the cases in which somebody has yet to respond to a detected problem. It returns their
	// Summary.AwaitsAnswerFrom, keyed by case id. It omits ended cases that have not changed since the given time.
	AwaitingAnswer(ctx context.Context, district string, since time.Time) (map[uuid.UUID]string, error)
	// Count counts the cases of each district, grouped by outcome and by the fields that the [Grouping] selects. The
	// groups are in no particular order. The now parameter determines which cases are late.
	//
	// The SQL stores maintain the counts in Summarise, so counting many districts is cheap. Only late cases are looked
	// up, because a case becomes late without any write.
	Count(ctx context.Context, districts []string, now time.Time, by Grouping) (map[string][]Count, error)
	// Totals returns each district's statistics (Summary.Figures), summed for each reporting period within the range.
	// The SQL stores maintain the sums in Summarise, so the cost does not depend on the number of cases.
	Totals(ctx context.Context, districts []string, months MonthRange) (map[string]Totals, error)
	// Revisions returns counters that increase whenever the result of Totals changes, so that a caller can cache that
	// result. There is one counter for each district and reporting period within the range that has ever had totals.
	// They are in no particular order.
	Revisions(ctx context.Context, districts []string, months MonthRange) ([]Revision, error)
}

// Leases is the part of a [Store] that assigns each district's background work to one engine instance at a time. A
// commit from an instance that has lost its lease fails; see Change.Fence.
type Leases interface {
	// Lease acquires or renews a district's lease for owner. The lifetime is measured by the store's wall clock, and a
	// lifetime of 0 releases the lease. Lease returns a fencing token, which increases whenever the lease gets a new
	// owner.
	//
	// It returns ErrFenced while another owner holds the lease, and ErrNotFound for an unknown district.
	Lease(ctx context.Context, district string, owner uuid.UUID, lifetime time.Duration) (fence int64, err error)
}

// Clock is the part of a [Store] that gives the engine the current time. The clock is either real or virtual. A virtual
// clock lets tests and simulations control the time.
type Clock interface {
	// Now returns the store's current time, and reports whether the clock is virtual. A virtual clock starts at the
	// zero time and never moves by itself. It shows the latest time that has been committed or passed to Advance.
	Now(ctx context.Context) (now time.Time, virtual bool, err error)
	// Advance moves a virtual clock forward to the given time, and does nothing if that time has passed. It returns
	// ErrNotVirtual if the clock is real.
	Advance(ctx context.Context, to time.Time) error
}

// CopyMarker is an optional interface for a [Store] that can be marked as a backup. The mark records the time at which
// the backup was made. The next write to the store removes the mark.
type CopyMarker interface {
	// MarkAsCopy marks the store as a backup. It must be the last write of the backup.
	MarkAsCopy(ctx context.Context, c Copy) error
	// CopyInfo returns the mark. The result's At is zero if the store is not marked.
	CopyInfo(ctx context.Context) (Copy, error)
}

// WallClock is an optional interface for a [Store] on a database server. All engine instances take their time from that
// server, so that they agree. An in-process store, such as SQLite, does not implement WallClock.
type WallClock interface {
	// WallTime returns the server's time at some point during the call.
	WallTime(ctx context.Context) (time.Time, error)
	// IsElsewhere reports whether the server is known to run on another machine. If it does, its clock is an
	// independent check on the local clock.
	IsElsewhere(ctx context.Context) (bool, error)
}

// Server is an optional interface for a [Store] whose database server can be restarted or replaced while the engine is
// running. The replacement may be a standby or a restored backup, and so may lack recent commits. The engine uses
// Server to detect such a rollback before it writes again.
type Server interface {
	// OnReconnect registers a callback that the store runs whenever the server has been restarted or replaced. The
	// callback also runs immediately if the database has already been rolled back, as by a restore. Until the callback
	// succeeds, other calls that need a new connection fail with ErrUnavailable. A read-only store never runs the
	// callback.
	OnReconnect(ctx context.Context, f Reconnect) error
	// CheckServer checks whether the server has been restarted or replaced, as the store does for each new connection.
	// Call it every few seconds, because a connection pooler can keep connections open across such a change.
	CheckServer(ctx context.Context) error
}

// Reconnect is the callback for [Server.OnReconnect]. It prepares the engine to work with a database server that has
// been restarted or replaced. It must access the database only through s, which is valid until it returns. If it fails,
// it is called again.
type Reconnect func(ctx context.Context, s Store, r Rewind) error

// Rewind describes a possible loss of recent commits, as after a failover or a restore from backup. The store passes it
// to the [Reconnect] callback. It is zero if there is no sign of a loss, or if another engine instance has already
// handled the loss.
type Rewind struct {
	// Occasion identifies the incident, and is the same for all engine instances that detect it.
	Occasion string
	// IsCopy is true if the database appears to be a restored copy, and false if a standby was promoted.
	IsCopy bool
	// Since is the latest time up to which all commits are known to have survived.
	Since time.Time
}

// Case returns the row of one case, or ErrNotFound.
func Case(ctx context.Context, s Cases, district string, id uuid.UUID) (Row, error) {
	rows, err := s.Rows(ctx, []Key{{District: district, Case: id}})
	if err != nil {
		return Row{}, err
	}
	if rows[0].Seq == 0 {
		return Row{}, fmt.Errorf("case %s of district %q: %w", id, district, ErrNotFound)
	}
	return rows[0], nil
}

// PrivateOf returns the personal values of one case that have not been erased. It calls [PrivateValues.Private] with a
// single id.
func PrivateOf(ctx context.Context, s PrivateValues, district string, id uuid.UUID) ([]PrivateValue, error) {
	values, err := s.Private(ctx, district, []uuid.UUID{id})
	if err != nil {
		return nil, err
	}
	return values[0], nil
}

// SearchEach implements [PrivateValues.SearchAny] by calling search, a store's method Search, for each text.
func SearchEach(
	ctx context.Context, search func(context.Context, string, string, int) ([]uuid.UUID, error),
	district string, texts []string, limit int,
) ([]uuid.UUID, error) {
	var all []uuid.UUID
	for _, text := range texts {
		ids, err := search(ctx, district, text, limit)
		if err != nil {
			return nil, err
		}
		all = append(all, ids...)
	}
	return Distinct(all, len(all)), nil
}

// Keys returns a [Key] in the given district for each case id, in the same order.
func Keys(district string, ids []uuid.UUID) []Key {
	keys := make([]Key, len(ids))
	for i, id := range ids {
		keys[i] = Key{District: district, Case: id}
	}
	return keys
}

// All yields every row that matches the query, by calling [Cases.List] page by page. The page size is query.Limit, or
// 500 if query.Limit is 0. The sequence ends at the first error. Range over it only once, because a second loop would
// not start from the beginning.
func All(ctx context.Context, s Cases, query Query) iter.Seq2[Row, error] {
	if query.Limit == 0 {
		query.Limit = defaultPageSize
	}

	return func(yield func(Row, error) bool) {
		for {
			rows, err := s.List(ctx, query)
			if err != nil {
				yield(Row{}, err)
				return
			}

			for i := range rows {
				if !yield(rows[i], nil) {
					return
				}
				query.After = rows[i].Case
			}
			if len(rows) != query.Limit {
				return
			}
		}
	}
}

// defaultPageSize is how many rows [All] and [AllSummaries] read at a time.
const defaultPageSize = 500

// AllSummaries yields every summary that matches the query, by calling [Summaries.Summaries] page by page. It ignores
// query.After and query.Limit. The sequence ends at the first error.
func AllSummaries(ctx context.Context, s Summaries, query SummaryQuery) iter.Seq2[Summary, error] {
	return func(yield func(Summary, error) bool) {
		page := query
		page.After = nil
		page.Limit = defaultPageSize

		for {
			rows, err := s.Summaries(ctx, page)
			if err != nil {
				yield(Summary{}, err)
				return
			}

			for i := range rows {
				if !yield(rows[i], nil) {
					return
				}
				last := rows[i].PageKey(page.Order)
				page.After = &last
			}
			if len(rows) != page.Limit {
				return
			}
		}
	}
}

// Versioned is an optional interface for a [Store] whose database can be migrated by a newer release while this program
// still has it open.
type Versioned interface {
	// CheckVersion returns ErrNewer if a newer release has migrated the database. All writes by this program then fail.
	CheckVersion(ctx context.Context) error
}

// Checker is an optional interface for a [Store] that can check its own integrity. An audit uses it to find damage that
// ordinary reads would not reveal, such as rows of an unknown district or wrong values in the store's internal columns.
// The checks are slow, because they read every key.
type Checker interface {
	// Check returns a *CorruptError for the first damaged row, or nil if it finds no damage.
	Check(ctx context.Context) error
	// CheckDistrict is like Check, but verifies the data that the store derives for one district, such as the timer
	// index and the precomputed counts and totals. It also detects a summary without a case, and an item that names the
	// wrong district. It may run concurrently with writes.
	CheckDistrict(ctx context.Context, district string) error
	// CheckStorage is like Check, but verifies the database's tables and indexes themselves, because a damaged index
	// could hide rows from a query. It may run concurrently with writes.
	CheckStorage(ctx context.Context) error
}

// Attachments stores uploaded files outside the database, for example in a folder or an object store. A file's name is
// a salted hash, which reveals nothing about the content. All methods are safe for concurrent use, even from several
// machines.
//
// A new file is unattached until Attach records that a case refers to it. The engine eventually removes files that stay
// unattached.
type Attachments interface {
	// Put atomically stores a new, unattached file. It calls the write function, which writes the content and then
	// returns the name computed from it. If the function fails, Put stores nothing and returns the error.
	Put(ctx context.Context, write func(io.Writer) (name string, err error)) error
	// Open opens a file for reading, or returns ErrNotFound. The caller must close the file.
	Open(ctx context.Context, name string) (*Attachment, error)
	// Attach records that a case refers to a file. It returns ErrNotFound if the file does not exist. It is idempotent.
	Attach(ctx context.Context, name string) error
	// Remove deletes a file if it exists.
	Remove(ctx context.Context, name string) error
	// Unattached returns the names of the unattached files that were stored before the given time. It also deletes
	// incomplete uploads from before that time.
	Unattached(ctx context.Context, before time.Time) ([]string, error)
}

// AttachmentImporter is an optional interface of [Attachments], with which a backup or a restore stores many files more
// cheaply than with Put and Attach.
type AttachmentImporter interface {
	// Import atomically stores the attached file name, in place of any file of that name. It calls write to write the
	// content. If write fails, Import stores nothing and returns the error. The file can be opened at once, but may
	// vanish in a crash until Sync has returned.
	Import(ctx context.Context, name string, write func(io.Writer) error) error
	// Sync makes every imported file durable, including those of a process that was killed before it called Sync.
	Sync(ctx context.Context) error
}

// AttachmentLister is an optional interface of [Attachments], with which the approval of a restore finds the files of
// lost cases, and moves them away.
type AttachmentLister interface {
	// Attached returns the size of each attached file, by name.
	Attached(ctx context.Context) (map[string]int64, error)
	// SetAside moves attached files to a place where no other method finds them, and returns that place for display.
	SetAside(ctx context.Context, names []string) (location string, err error)
}

// Attachment is an uploaded file that is open for reading.
type Attachment struct {
	io.ReadSeekCloser
	Size int64
	// Stored is when Put stored the file.
	Stored   time.Time
	Attached bool
}

// Distinct returns a new slice of the ids without duplicates, in their original order. The result has at most limit
// elements.
func Distinct(ids []uuid.UUID, limit int) (distinct []uuid.UUID) {
	seen := make(map[uuid.UUID]bool, len(ids))
	for _, id := range ids {
		if len(distinct) < limit && !seen[id] {
			distinct = append(distinct, id)
			seen[id] = true
		}
	}
	return distinct
}
