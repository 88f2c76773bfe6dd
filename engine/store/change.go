package store

import (
	"time"

	"github.com/google/uuid"
)

// Change is the result of one decision on one case: new entries, and the case row after them.
type Change struct {
	// Expect is the seq of the case when the decision was made; 0 opens the case.
	Expect int64
	// Since is the time of the entry at Expect, or zero for an opening. It is compared too,
	// because after a restore from backup the case may reach Expect again by another path.
	Since time.Time
	// ConfigLog is the last register position that the decision knew, or 0. The change conflicts if
	// a later record is older than the change's last entry.
	ConfigLog int64
	// Epoch is the time of the last register record of [EpochKind] that the decision knew, or
	// zero. The change conflicts unless that is the district's last one.
	Epoch time.Time
	// Row is the case row after the change. Row.Seq is Expect + len(Entries).
	Row Row
	// Entries have seq Expect+1, Expect+2, and so on. There is at least one, and at most one has a
	// command id.
	Entries []Record
	// Private holds values to store outside the hash chain, each under the seq of one of Entries.
	Private []PrivateValue
	// Fence is the lease's fence for background work. A change with fence 0 needs no lease.
	Fence int64
}

// Command returns the command id of the change, or uuid.Nil.
func (c *Change) Command() uuid.UUID {
	for i := range c.Entries {
		if id := c.Entries[i].Command; id != uuid.Nil {
			return id
		}
	}
	return uuid.Nil
}

// Row is what a store needs to lock and find a case. The case itself is stored only as its journal, from which an
// audit recomputes the row.
type Row struct {
	// District is the name of the district that owns the case.
	District string
	// Case is the id of the case, which is unique in its district.
	Case uuid.UUID
	// Seq is the seq of the last entry. It is 0 only in the zero Row, which stands for a missing case.
	Seq int64
	// At is the time of the last entry.
	At time.Time
	// Outcome is "" while the case is open.
	Outcome string
	// Follows is the case of the same district that this one follows, or uuid.Nil.
	Follows uuid.UUID
	// Number is the case number. An opening gives either a series, in which the store assigns the
	// count, or the full number of a child case. Later changes cannot alter it.
	Number Number
	// Wake is the next time at which a timer fires, or zero.
	Wake time.Time
}

// Loaded is a case as [Cases.Load] returns it.
type Loaded struct {
	// Row is zero if there is no such case.
	Row
	// Journal has the entries in order of seq. It was read together with Row, so in an undamaged case it has Row.Seq
	// of them.
	Journal []Record
	// Damage is a *CorruptError if the row or a record holds a value that no store writes, and otherwise nil. Journal
	// then ends before that record. The store does not look into Record.Bytes.
	Damage error
}

// Record is a journal entry as the store keeps it. Bytes is exactly what was hashed; Seq and
// Command repeat values inside it.
type Record struct {
	// Case and Position are set by the store on reading, and are zero in a Change.
	Case     uuid.UUID
	Position int64

	Seq   int64
	Bytes []byte
	Hash  [32]byte
	// Command is the id of the command that created the entry, or uuid.Nil if the engine wrote
	// the entry by itself, as when a timer fires.
	Command uuid.UUID
}

// PrivateValue is a salt, and optionally a personal value, that belongs to a commitment in entry
// Seq.
type PrivateValue struct {
	Seq int64
	// Name is unique within an entry.
	Name  string
	Salt  []byte
	Value []byte
}

// SearchPrefix begins the name of a search value, by which people find cases. It is followed by a
// one-byte mark and the name of the value it was derived from. Both are erased together.
const SearchPrefix = "@find"

// HandleName is the name of the private value that identifies an applicant across cases.
const HandleName = "@handle"

// OutcomeKind is the result of committing a change.
type OutcomeKind uint8

const (
	// Won means that the change is durable.
	Won OutcomeKind = iota + 1
	// Replayed means that a change with the same command id won earlier. The caller must compare
	// the content: the same id with different content is an error.
	Replayed
	// Conflict means that the case is not at Expect and Since, that the district is in another epoch,
	// or that a register record unknown to the decision is older than the last entry. Load the case
	// and decide again.
	Conflict
	// Failed means that the change can never win. Err is ErrInvalid, ErrFenced, ErrNotFound
	// (unknown district) or ErrFull. The rest of the batch is unaffected.
	Failed
)

// String returns the name of the kind in lower case.
func (k OutcomeKind) String() string {
	switch k {
	case Won:
		return "won"
	case Replayed:
		return "replayed"
	case Conflict:
		return "conflict"
	case Failed:
		return "failed"
	}
	return "none"
}

// Outcome is the result for one change of a batch.
type Outcome struct {
	Kind OutcomeKind
	// Seq is the current seq of the case, for Won and Conflict. It is 0 if the case does not exist.
	Seq int64
	// Count is the count in the number of a case that was opened.
	Count int64
	// Position is the log position of the first entry, for Won. The other entries follow without
	// gaps.
	Position int64
	// ConfigLog is the district's last register position, for Conflict.
	ConfigLog int64
	// First is the entry that the command originally created, for Replayed. It may belong to
	// another case.
	First Record
	// Err is the reason, for Failed.
	Err error
}
