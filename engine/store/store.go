package store

import (
	"context"
	"fmt"
	"io"
	"iter"
	"time"

	"github.com/google/uuid"
)

// Store is everything the engine needs from a database. All methods are safe for concurrent use. A
// read sees every commit that was acknowledged before it began.
//
// Any method may fail with [ErrUnavailable] (the store or its machine failed, or the context ended)
// or [ErrCorrupt] (stored data cannot be read). A read-only store fails writes with [ErrReadOnly].
type Store interface {
	Committer
	Cases
	Timers
	ConfigLogs
	Definitions
	PrivateValues
	Items
	Cursors
	Summaries
	Leases
	Clock

	// Directory lists all districts, sorted by name. It works even while some of their hosts are
	// unreachable. It may list a district whose first record was never stored.
	Directory(ctx context.Context) ([]Listing, error)
	// Districts returns the heads of those of the named districts that exist, sorted by name, in one read. It asks only
	// their hosts. Without names it returns all.
	Districts(ctx context.Context, names ...string) ([]District, error)
	// Close releases the store's resources. Later calls fail with ErrUnavailable.
	Close() error
}

// Committer is the write port of cases.
type Committer interface {
	// Commit writes the changes of each district in one durable transaction and returns outcome i
	// for change i. The changes of a district are decided in order, each as if the earlier ones had
	// been committed. So of two that expect the same seq or have the same command id, one wins at most.
	//
	// An error means that the outcome is unknown: of each district, all changes are durable or none
	// is. Send the same changes again. A change that had won then comes back as a replay, or as a
	// conflict if it has no command id. Cancelling ctx stops the wait, but not necessarily the
	// commit.
	Commit(ctx context.Context, changes []Change) ([]Outcome, error)
	// MixesDistricts reports whether Commit and [Cases.Rows] serve several districts in one call
	// more cheaply than in a call each. Such a call must not wait for one of them while the others
	// could be served: within about 200 ms it fails with ErrUnavailable, and the engine sends each
	// district alone. If MixesDistricts is false, the engine always does.
	MixesDistricts() bool
}

// Cases reads what Commit wrote.
type Cases interface {
	// Rows returns row i for key i, or a zero Row if there is no such case.
	Rows(ctx context.Context, keys []Key) ([]Row, error)
	// Load returns case i for key i, with its whole journal, in one read for each district. The results of equal keys
	// may share their journal. Damage to one case does not fail the call; see [Loaded].
	Load(ctx context.Context, keys []Key) ([]Loaded, error)
	// List returns at most q.Limit rows that match q, in ascending order of case id.
	List(ctx context.Context, q Query) ([]Row, error)
	// Followers returns the ids of the district's cases that follow case id, in ascending order.
	Followers(ctx context.Context, district string, id uuid.UUID) ([]uuid.UUID, error)
	// CaseByNumber returns the id of the case to which the store assigned a number, or ErrNotFound.
	CaseByNumber(ctx context.Context, district string, n Number) (uuid.UUID, error)
	// CasesByNumberEnd returns at most limit cases with an assigned number that has n's count and a
	// series that ends in n's series. Later series come first.
	CasesByNumberEnd(ctx context.Context, district string, n Number, limit int) ([]uuid.UUID, error)
	// Journal yields the entries of a case whose seq is greater than after, in order. An unknown
	// case yields nothing. The sequence ends at the first error, and holds no lock while the caller
	// works.
	Journal(ctx context.Context, district string, id uuid.UUID, after int64) iter.Seq2[Record, error]
	// Dependents returns the other stored data of case ids[i] at index i, in a few reads. The ids
	// must be distinct.
	Dependents(ctx context.Context, district string, ids []uuid.UUID) ([]Dependents, error)
	// Log is like Journal for the entries of a district whose position is greater than after. The
	// log is the outbox: each reader keeps a cursor in it.
	Log(ctx context.Context, district string, after int64) iter.Seq2[Record, error]
	// Command returns the entry that a command created, or ErrNotFound. ErrNotFound proves nothing
	// while a commit with the same id may still be in flight; send the command again instead.
	Command(ctx context.Context, district string, command uuid.UUID) (Record, error)
}

// Timers finds the cases with a timer that is due.
//
// A store indexes a sweep bound instead of the exact wake time. The bound is at or before Row.Wake,
// but a commit never sets it before the time of its own last entry. It moves when an earlier
// wake time is committed, and when Due passes it and finds nothing due.
type Timers interface {
	// Due returns a page of at most limit (at least 1) rows whose Wake is at or before now, in
	// order of sweep bound. It skips cases at or before the key after; the zero key skips none.
	// next is the key for the next page, and more is false on the last page. A page may be empty
	// even if more is true.
	//
	// For a row that cannot be read only District and Case are set; reading that case reports the
	// error. Due holds no lock on a case.
	Due(
		ctx context.Context, district string, after PageKey, now time.Time, limit int,
	) (due []Row, next PageKey, more bool, err error)
}

// ConfigLogs keeps one append-only register per district: organisation, bindings and calendar
// versions. The store knows only the order and the times of the records.
type ConfigLogs interface {
	// Append atomically adds records after position expect. The first append creates the district.
	// It returns ErrConflict if the register does not end at expect. It returns a *PastError if a
	// record is older than an earlier record or than any entry of the district, because that would
	// change past decisions.
	Append(ctx context.Context, district string, expect int64, records []ConfigLogRecord) error
	// ConfigLog yields the records whose position is greater than after, in order. An unknown
	// district yields nothing.
	ConfigLog(ctx context.Context, district string, after int64) iter.Seq2[ConfigLogRecord, error]
}

// Definitions keeps procedure files by rules hash. They are content-addressed and belong to no
// district.
type Definitions interface {
	// PutDefinitions atomically stores definitions in the given order, skipping those whose
	// rules hash and texts hash are already stored. It returns ErrConflict if a procedure and version is
	// stored with another rules hash.
	PutDefinitions(ctx context.Context, ds []Definition) error
	// ListDefinitions returns the definitions in the order they were stored, skipping the first
	// after of them. Definitions are never removed, so a caller can fetch just the new ones.
	ListDefinitions(ctx context.Context, after int) ([]Definition, error)
}

// PrivateValues keeps salts and personal values outside the hash chain; the journal holds only
// commitments to them. They arrive with a Change and can be erased.
type PrivateValues interface {
	// Private returns the values of case ids[i] that have not been erased at index i, sorted by seq and name, in one
	// read. The ids must be distinct.
	Private(ctx context.Context, district string, ids []uuid.UUID) ([][]PrivateValue, error)
	// Erase removes a case's values with the given names, or with any name if none is given. It spares those whose Seq
	// is greater than through, and returns how many it removed. Search values go with the value they were derived
	// from, and are not counted. As far as the store can ensure it, the bytes have left its files when Erase returns.
	Erase(ctx context.Context, district string, id uuid.UUID, through int64, names ...string) (int, error)
	// Search returns at most limit distinct cases that have a search value (see SearchPrefix)
	// beginning with text, in order of those values. The empty text finds nothing.
	Search(ctx context.Context, district, text string, limit int) ([]uuid.UUID, error)
	// CasesByHandle returns at most limit cases whose HandleName value equals handle, in descending
	// order of id. With time-ordered ids that is the newest first.
	CasesByHandle(ctx context.Context, district string, handle []byte, limit int) ([]uuid.UUID, error)
	// Secret returns the 32 random bytes that the store generated when it created the district, or
	// ErrNotFound. The secret appears in no journal or register.
	Secret(ctx context.Context, district string) ([]byte, error)
	// SetSecret replaces the secret of a district that is being copied from another database. It
	// returns ErrConflict once the district has an entry, and ErrNotFound for an unknown district.
	SetSecret(ctx context.Context, district string, secret []byte) error
}

// Items keeps district data that is not hashed and can be replaced or erased: names of people and files waiting for
// their date.
type Items interface {
	// PutItems atomically writes items, replacing those of the same kind and name. An item without a value deletes
	// the stored one. The district need not exist yet. If an item has IsErasure, its old value has left the store's
	// files when PutItems returns, as far as the store can ensure that.
	PutItems(ctx context.Context, district string, items []Item) error
	// Item returns the value of one item, or ErrNotFound.
	Item(ctx context.Context, kind, district, name string) ([]byte, error)
	// Items returns the items of a kind, sorted by district, kind and name. An empty district means all districts,
	// and then an empty kind means all kinds.
	Items(ctx context.Context, kind, district string) ([]Item, error)
}

// Cursors keeps each reader's position in a district's log.
type Cursors interface {
	// Cursor returns the last position that a reader has processed, or 0.
	Cursor(ctx context.Context, district, reader string) (int64, error)
	// Cursors returns the cursors that have been moved, by district and reader: those of the named
	// districts, or of all if none is named.
	Cursors(ctx context.Context, districts ...string) (map[string]map[string]int64, error)
	// SetCursor moves a cursor forward. It returns ErrConflict if the cursor is not at from, and
	// ErrNotFound for an unknown district.
	SetCursor(ctx context.Context, district, reader string, from, to int64) error
}

// Summaries keeps one row per case for lists, filters and reports. A reader of the log derives the
// rows. Nothing else depends on them, so they can be discarded and rebuilt at any time.
type Summaries interface {
	// Summarise atomically writes rows and moves a reader's cursor as SetCursor does. Rows must be
	// sorted by case id. A stored row with a greater Seq is kept. If from equals to, no cursor
	// moves.
	Summarise(ctx context.Context, district, reader string, from, to int64, rows []Summary) error
	// Summaries returns at most q.Limit rows that match q, in the order that q asks for.
	Summaries(ctx context.Context, q SummaryQuery) ([]Summary, error)
	// Outdated returns, in no order, at most limit cases whose row is of an earlier edition, or of
	// this edition with a RefreshAt at or before now.
	Outdated(ctx context.Context, district string, edition int64, now time.Time, limit int) ([]uuid.UUID, error)
	// AwaitingAnswer returns the non-empty values of Summary.AwaitsAnswerFrom in a district, by
	// case. It omits the ended cases that last changed before since.
	AwaitingAnswer(ctx context.Context, district string, since time.Time) (map[uuid.UUID]string, error)
	// Count returns, for each district and in no order, the number of rows per outcome and per
	// field selected in by. The SQL stores maintain these counts in Summarise, so counting a city
	// is cheap. Only late cases are looked up, because time alone changes them.
	Count(ctx context.Context, districts []string, now time.Time, by Grouping) (map[string][]Count, error)
	// Totals returns, for each district, the sums of its rows' figures in some months. The SQL stores
	// maintain them in Summarise, so the cost depends neither on the cases nor on the other months.
	Totals(ctx context.Context, districts []string, months MonthRange) (map[string]Totals, error)
	// Revisions returns, in no order, the revision of each of these months in which one of the districts
	// has or had totals. It lets a caller keep the totals that it has read, until they change.
	Revisions(ctx context.Context, districts []string, months MonthRange) ([]Revision, error)
}

// Leases assigns a district's background work to one node at a time. A change that carries the
// fence of a lost lease fails.
type Leases interface {
	// Lease takes or renews a district's lease for owner, measured by the store's wall clock; a
	// life of 0 releases it. It returns the fence, which increases with every change of owner. It
	// returns ErrFenced while another owner holds the lease, and ErrNotFound for an unknown
	// district.
	Lease(ctx context.Context, district string, owner uuid.UUID, lifetime time.Duration) (fence int64, err error)
}

// Clock is the time by which cases are decided.
type Clock interface {
	// Now returns the store's time. A virtual clock starts at the zero time, shows the latest
	// time committed or advanced to, and never moves by itself.
	Now(ctx context.Context) (now time.Time, virtual bool, err error)
	// Advance moves a virtual clock forward; an earlier time is ignored. It returns
	// ErrNotVirtual if the clock is real.
	Advance(ctx context.Context, to time.Time) error
}

// CopyMarker is a store that can be marked as a copy of another, frozen at the time it was made.
// The next write removes the mark.
type CopyMarker interface {
	// MarkAsCopy marks the store as a copy. It must be the last write.
	MarkAsCopy(ctx context.Context, c Copy) error
	// CopyInfo returns the mark. Its At is zero if the store is not a copy.
	CopyInfo(ctx context.Context) (Copy, error)
}

// WallClock is a store on a server whose clock all nodes follow. An in-process store has none.
type WallClock interface {
	// WallTime returns the server's time at some point during the call.
	WallTime(ctx context.Context) (time.Time, error)
	// IsElsewhere reports whether the server is known to run on another machine, so that its clock
	// is an independent source of time.
	IsElsewhere(ctx context.Context) (bool, error)
}

// Server is a store on a server that can be restarted, or replaced by a standby or a copy, while
// nodes use it.
type Server interface {
	// OnReconnect has f called whenever the store finds that its server has been restarted or
	// replaced, and immediately if the database was rolled back. Until f has returned nil, other
	// calls that need a new connection fail with ErrUnavailable. A read-only store never calls f.
	OnReconnect(ctx context.Context, f Reconnect) error
	// CheckServer repeats the checks of a new connection, because a connection pooler can hide that
	// the server was replaced. Call it every few seconds.
	CheckServer(ctx context.Context) error
}

// Reconnect prepares a node for a server that has been restarted or replaced. It must use s, which is
// the same database and is valid until it returns. If it fails, it is called again.
type Reconnect func(ctx context.Context, s Store, r Rewind) error

// Rewind says that a database may have been rolled back. It is zero if there is no sign of that, or
// if another node has handled it.
type Rewind struct {
	// Occasion identifies the rollback, and is the same for all nodes that detect it.
	Occasion string
	// IsCopy is true for another database with the same data, and false after the promotion of a standby.
	IsCopy bool
	// Since is the last time up to which everything is known to have survived.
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

// PrivateOf returns the private values of one case.
func PrivateOf(ctx context.Context, s PrivateValues, district string, id uuid.UUID) ([]PrivateValue, error) {
	values, err := s.Private(ctx, district, []uuid.UUID{id})
	if err != nil {
		return nil, err
	}
	return values[0], nil
}

// Keys returns the keys of some cases of a district.
func Keys(district string, ids []uuid.UUID) []Key {
	keys := make([]Key, len(ids))
	for i, id := range ids {
		keys[i] = Key{District: district, Case: id}
	}
	return keys
}

// All yields every row that matches a query. It reads query.Limit rows at a time, or 500 if that is 0. The
// sequence ends at the first error. It is meant to be iterated once, because it keeps its position between loops.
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

// AllSummaries yields every summary that matches a query, whose After and Limit it sets. The sequence ends at the
// first error.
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

// Versioned is a store whose database a newer release can migrate while it is open.
type Versioned interface {
	// CheckVersion returns ErrNewer if that has happened. Every write then fails.
	CheckVersion(ctx context.Context) error
}

// Checker is a store that can find damage which the reads of [Store] would not reveal to an audit:
// rows of a district that does not exist, or wrong values in columns that only the store uses.
// Checking is slow, because it reads every key.
type Checker interface {
	// Check returns a *CorruptError for the first damaged row, or nil.
	Check(ctx context.Context) error
	// CheckDistrict is like Check for what the store derives by itself in one district: the sweep bounds, the
	// counts and totals of the summaries, and the time of the last epoch. It also finds a summary without a case,
	// and an item that names another district. Others may write meanwhile.
	CheckDistrict(ctx context.Context, district string) error
	// CheckStorage is like Check for the tables and indexes themselves, through which a query could miss rows that are
	// there. Others may write meanwhile.
	CheckStorage(ctx context.Context) error
}

// Attachments keeps uploaded files outside the database, in a folder or an object store. An attachment's name is its
// commitment, which reveals nothing about its content. All methods are safe for concurrent use, also from several
// machines.
//
// A file is unattached until a case refers to it. The engine removes files that stay unattached.
type Attachments interface {
	// Put atomically stores an unattached file. write writes the content and returns the name, which is known only
	// then. If write fails, nothing is stored and its error is returned.
	Put(ctx context.Context, write func(io.Writer) (name string, err error)) error
	// Open opens an attachment, or returns ErrNotFound. The caller must close it.
	Open(ctx context.Context, name string) (*Attachment, error)
	// Attach records that a case refers to a file, or returns ErrNotFound. It is idempotent.
	Attach(ctx context.Context, name string) error
	// Remove deletes an attachment if it exists.
	Remove(ctx context.Context, name string) error
	// Unattached returns the names of the unattached files that were stored before a time. It also deletes incomplete
	// uploads older than that.
	Unattached(ctx context.Context, before time.Time) ([]string, error)
}

// Attachment is an uploaded file that is open for reading.
type Attachment struct {
	io.ReadSeekCloser
	Size int64
	// Stored is when Put stored the file.
	Stored   time.Time
	Attached bool
}

// Distinct returns the first limit distinct ids, in their original order.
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
