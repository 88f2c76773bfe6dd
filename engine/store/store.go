package store

import (
	"context"
	"fmt"
	"io"
	"iter"
	"time"

	"github.com/google/uuid"
)

// Store is everything the engine asks of a database. All methods are safe for
// concurrent use. Reads see every commit acknowledged before they began.
//
// Any method may fail with [ErrUnavailable] (the store or its machine failed,
// or the context ended) or [ErrCorrupt] (what it holds cannot be read); a
// store opened for reading answers writes with [ErrReadOnly].
type Store interface {
	Committer
	Cases
	Timers
	Registers
	Definitions
	PrivateValues
	Notes
	Cursors
	Summaries
	Leases
	Clock

	// Districts lists the districts that have a register or a case, sorted by
	// name.
	Districts(ctx context.Context) ([]District, error)
	// Close frees what the store holds. Calls after Close fail with
	// ErrUnavailable.
	Close() error
}

// Committer is the write port of cases.
type Committer interface {
	// Commit writes the changes in one durable transaction and answers each
	// alone, outcome i for change i. Of two changes of one case, or under one
	// command id, in a batch either may win, never both.
	//
	// An error means that the outcome of the whole batch is unknown: all of it
	// is durable, or none. Send the same changes again: what had won is then
	// answered as a replay, and a change without a command id as a conflict.
	// A context that ends stops the waiting, not necessarily the commit.
	Commit(ctx context.Context, changes []Change) ([]Outcome, error)
}

// Cases reads what Commit wrote.
type Cases interface {
	// Rows returns the rows of several cases, row i that of key i; a zero Row
	// where there is no such case.
	Rows(ctx context.Context, keys []Key) ([]Row, error)
	// List returns the rows that match q, ascending by case id, at most
	// q.Limit. The next page begins after the last id of this one.
	List(ctx context.Context, q Query) ([]Row, error)
	// Followers returns the ids of the cases of the district whose Follows is
	// id, ascending.
	Followers(ctx context.Context, district string, id uuid.UUID) ([]uuid.UUID, error)
	// CaseByNumber returns the id of the case with a number that the store counted;
	// ErrNotFound if there is none.
	CaseByNumber(ctx context.Context, district string, n Number) (uuid.UUID, error)
	// CasesByNumberEnd returns the cases whose counted number ends so: with that count, in a
	// series that ends with the text; those of the last series first, at most limit.
	CasesByNumberEnd(ctx context.Context, district string, n Number, limit int) ([]uuid.UUID, error)
	// Journal yields the entries of a case with a seq greater than after, in
	// order of seq. A case that is not there yields nothing. The sequence ends
	// at the first error; no lock is held while the caller works.
	Journal(ctx context.Context, district string, id uuid.UUID, after int64) iter.Seq2[Record, error]
	// Log yields the entries of a district with a position greater than
	// after, in order of position. It is the outbox: whoever reads it keeps a
	// cursor. Same rules as Journal.
	Log(ctx context.Context, district string, after int64) iter.Seq2[Record, error]
	// Command returns the entry made by a command; ErrNotFound if there is
	// none. Presence is a fact. Absence proves nothing while a call under the
	// same id may still be under way: send the command again instead.
	Command(ctx context.Context, district string, command uuid.UUID) (Record, error)
}

// Timers finds the cases that something falls due in.
type Timers interface {
	// Due returns the rows of cases of the district whose Wake is at or before
	// now, at most limit (at least 1), in order of their sweep bound, and the
	// mark at which the next page begins; more is false when this was the last
	// page.
	// A page may be empty although there is more. Of a row that cannot be read
	// only District and Case are set: Case says what is wrong with it.
	//
	// The sweep bound is an instant at or before Wake that a store indexes in
	// its stead: it moves when a nearer wake is committed, and when Due passes
	// it and finds nothing due. A commit never writes one before the instant
	// of its own last entry. The zero
	// Mark sweeps everything; another skips what lies at or before it. Due
	// holds no lock on a case.
	Due(ctx context.Context, district string, after PageKey, now time.Time, limit int) (due []Row, next PageKey, more bool, err error)
	// NextSweeps returns, for each sweep, the earliest sweep bound after its mark:
	// nothing falls due before it, though perhaps nothing at it, which Due at
	// that instant then corrects. The zero time when no case waits for one.
	NextSweeps(ctx context.Context, sweeps []Sweep) ([]time.Time, error)
}

// Registers keeps one append-only log per district: organisation, bindings,
// calendar versions. The store knows their order and instants only.
type Registers interface {
	// Append adds records after position expect, all or none; the first
	// append creates the district. ErrConflict when the register is longer or
	// shorter than expect. ErrPast (a *PastError) when a record's instant lies
	// before that of an earlier record or of any entry of the district: it
	// would change what was decided already.
	Append(ctx context.Context, district string, expect int64, records []RegisterRecord) error
	// Register yields the records with a position greater than after, in
	// order; nothing for an unknown district.
	Register(ctx context.Context, district string, after int64) iter.Seq2[RegisterRecord, error]
}

// Definitions keeps the files of procedures by identity. They belong to no
// district: content-addressed, the same everywhere.
type Definitions interface {
	// PutDefinitions keeps definitions in this order, but for those whose identity
	// and wording is there: all, or none. ErrConflict when a procedure and version
	// is there with another identity.
	PutDefinitions(ctx context.Context, ds []Definition) error
	// ListDefinitions returns those after the first so many, in the order they were
	// put. None is ever taken away, so whoever has read some asks for the rest.
	ListDefinitions(ctx context.Context, after int) ([]Definition, error)
}

// PrivateValues keeps salts and personal values beside the journal, which bears
// only commitments to them. They come with a Change and can be erased.
type PrivateValues interface {
	// Private returns what is left beside a case's journal, by seq, then name.
	Private(ctx context.Context, district string, id uuid.UUID) ([]PrivateValue, error)
	// Erase removes the values of these names beside a case's journal, of any
	// seq, or all if no name is given, and returns how many there were. The
	// bytes are gone from the store's files when it returns, as far as the
	// store can see to that. What cases are found by is erased with the value that it
	// is made of, and not counted.
	Erase(ctx context.Context, district string, id uuid.UUID, names ...string) (int, error)
	// Search returns the cases of the district beside whose journals a value whose
	// name begins with SearchPrefix begins with a text, in the order of these values; at
	// most limit, each once. "" finds nothing.
	Search(ctx context.Context, district, text string, limit int) ([]uuid.UUID, error)
	// CasesByHandle returns the cases of the district beside whose journals a value
	// lies under HandleName, at most limit, by descending id: the latest first
	// where ids are in the order of time.
	CasesByHandle(ctx context.Context, district string, handle []byte, limit int) ([]uuid.UUID, error)
	// Secret returns the 32 random bytes that the store drew for a district when
	// it was created. They stand in no journal or register, and leave the
	// database with it only. ErrNotFound for an unknown district.
	Secret(ctx context.Context, district string) ([]byte, error)
	// SetSecret gives a district without an entry the secret that it has in another
	// database, of which this one becomes a copy. ErrConflict once there is an entry,
	// ErrNotFound for an unknown district.
	SetSecret(ctx context.Context, district string, secret []byte) error
}

// Notes keeps what lies beside the register of a district and is in no hash: names
// of people, files that wait for their date, lists of official systems. All of it
// can be replaced and erased.
type Notes interface {
	// PutNotes writes notes in place of those of the same kind and name, all or none;
	// one without a value erases. The district need not be there yet. What is erased
	// or replaced is gone from the store's files when it returns, as far as the store
	// can see to that.
	PutNotes(ctx context.Context, district string, notes []Note) error
	// Note returns the value of one note; ErrNotFound if there is none.
	Note(ctx context.Context, kind, district, name string) ([]byte, error)
	// Notes returns the notes of a kind, of one district or, for "", of all, by
	// district, then name. Of all kinds they are for "" and "", by district, kind, name.
	Notes(ctx context.Context, kind, district string) ([]Note, error)
}

// Cursors remembers how far a reader of a district's log has come.
type Cursors interface {
	// Cursor returns the position the reader has done; 0 at first.
	Cursor(ctx context.Context, district, reader string) (int64, error)
	// Cursors returns the positions of all readers that have done anything, by
	// district, then reader.
	Cursors(ctx context.Context) (map[string]map[string]int64, error)
	// SetCursor moves it from one position to a later one. ErrConflict when
	// it does not stand at from. ErrNotFound for an unknown district.
	SetCursor(ctx context.Context, district, reader string, from, to int64) error
}

// Summaries keeps one row for each case, from which lists, filters and reports are
// answered. A reader of the log makes them; nothing else rests on them, so they
// can be thrown away and made anew at any time.
type Summaries interface {
	// Summarise writes rows in place of those of their cases, but for cases whose
	// row is of a later entry, and moves the cursor of a reader as SetCursor does:
	// all of it or nothing. With from equal to to no cursor is moved.
	Summarise(ctx context.Context, district, reader string, from, to int64, rows []Summary) error
	// Summaries returns the rows that match q, in its order, at most q.Limit. The next
	// page begins after the last row of this one.
	Summaries(ctx context.Context, q SummaryQuery) ([]Summary, error)
	// Outdated returns the cases whose row is of an edition before this one, or of
	// this one and to be made again by now; at most limit, in no order.
	Outdated(ctx context.Context, district string, edition int64, now time.Time, limit int) ([]uuid.UUID, error)
	// AwaitingAnswer returns what the rows of a district say under that name, by case, where they
	// say something.
	AwaitingAnswer(ctx context.Context, district string) (map[uuid.UUID]string, error)
	// Count counts, for each of the districts, the rows that are alike in outcome and in
	// what by says, in no order. Databases keep these counts in the transaction of
	// Summarise, so that a city is counted at a glance; who is late by now they look up,
	// since time alone changes it.
	Count(ctx context.Context, districts []string, now time.Time, by Grouping) (map[string][]Count, error)
}

// Leases gives the background work of a district to one node at a time. It is
// fenced: a change that bears the fence of a lease that was lost fails.
type Leases interface {
	// Lease takes, renews or, with a life of 0, gives up the lease of a
	// district for owner, by the store's wall clock. It returns the fence,
	// which is greater after every change of owner. ErrFenced while somebody
	// else holds it; ErrNotFound for an unknown district.
	Lease(ctx context.Context, district string, owner uuid.UUID, life time.Duration) (fence int64, err error)
}

// Clock is the time by which cases are decided.
type Clock interface {
	// Now returns the store's clock. On a database with a virtual clock it is
	// the last instant committed or advanced to, the zero time at first, and
	// never moves by itself.
	Now(ctx context.Context) (now time.Time, virtual bool, err error)
	// Advance moves a virtual clock to an instant; at or before its now it
	// does nothing. ErrNotVirtual on any other.
	Advance(ctx context.Context, to time.Time) error
}

// CopyMarker is a store that can be a copy of another, and then shows how things stood when
// it was made. Whoever writes to it goes on from there: with that it is a copy no more.
type CopyMarker interface {
	// MarkAsCopy makes the store a copy. It is the last that is written to it.
	MarkAsCopy(ctx context.Context, c Copy) error
	// CopyInfo says what the store is a copy of; the zero value if it is none.
	CopyInfo(ctx context.Context) (Copy, error)
}

// WallClock is a store on a machine of its own, with a clock of its own that all
// nodes go by. A store inside the process has none.
type WallClock interface {
	// WallTime returns that clock as it stood while the call was under way.
	WallTime(ctx context.Context) (time.Time, error)
}

// Case returns the row of a case; ErrNotFound if there is none.
func Case(ctx context.Context, s Cases, district string, id uuid.UUID) (Row, error) {
	rows, err := s.Rows(ctx, []Key{{District: district, Case: id}})
	if err == nil && rows[0].Seq == 0 {
		err = fmt.Errorf("case %s of district %q: %w", id, district, ErrNotFound)
	}
	if err != nil {
		return Row{}, err
	}
	return rows[0], nil
}

// All yields the rows that List gives for a query, however many: it asks for 500 at a time,
// or as many as the query says. The sequence ends at the first error.
func All(ctx context.Context, s Cases, q Query) iter.Seq2[Row, error] {
	if q.Limit == 0 {
		q.Limit = 500
	}
	return func(yield func(Row, error) bool) {
		for more := true; more; {
			rows, err := s.List(ctx, q)
			if err != nil {
				yield(Row{}, err)
				return
			}
			for i := range rows {
				if !yield(rows[i], nil) {
					return
				}
				q.After = rows[i].Case
			}
			more = len(rows) == q.Limit
		}
	}
}

// AllSummaries yields the summaries of a district, however many, as All does rows.
func AllSummaries(ctx context.Context, s Summaries, district string) iter.Seq2[Summary, error] {
	return func(yield func(Summary, error) bool) {
		q := SummaryQuery{District: district, Limit: 500}
		for more := true; more; {
			rows, err := s.Summaries(ctx, q)
			if err != nil {
				yield(Summary{}, err)
				return
			}
			for i := range rows {
				if !yield(rows[i], nil) {
					return
				}
				last := rows[i].PageKey(q.Order)
				q.After = &last
			}
			more = len(rows) == q.Limit
		}
	}
}

// Checker is a store that can find what no read of [Store] meets and an audit
// must not miss: rows under a district that is not there, or columns that
// repeat something for the store's own use. A store whose form leaves no room
// for such rows has none. It is slow: it reads every key.
type Checker interface {
	// Check returns a *CorruptError that names the first such row, nil when
	// there is none.
	Check(ctx context.Context) error
}

// Papers keeps the documents that people hand in, each as one file under the name of
// its commitment, which tells nothing of it. They lie outside the database, in a folder
// or a store of objects. All methods are safe for concurrent use, by any number of
// machines.
//
// A paper is new until a case names it; new ones that nobody hands in are thrown away.
type Papers interface {
	// Put keeps a new paper, whole or not at all. write writes it and says its name,
	// which is known only then; its error is returned as it is, and nothing is kept.
	Put(ctx context.Context, write func(io.Writer) (name string, err error)) error
	// Open opens a paper, new or not, for the caller to close; ErrNotFound if there is
	// none.
	Open(ctx context.Context, name string) (*Paper, error)
	// Attach says that a case names the paper. Done again it changes nothing. ErrNotFound
	// if there is none.
	Attach(ctx context.Context, name string) error
	// Remove deletes a paper, new or not. Without one it does nothing.
	Remove(ctx context.Context, name string) error
	// Unattached returns the names of new papers that were put before an instant, and throws
	// away what was broken off before it.
	Unattached(ctx context.Context, before time.Time) ([]string, error)
}

// Paper is an open paper.
type Paper struct {
	io.ReadSeekCloser
	Size int64
	// Stored is when it was put; Kept: a case names it.
	Stored   time.Time
	Attached bool
}
