package store

import (
	"time"

	"github.com/google/uuid"
)

// Change is one atomic write to one case: new journal entries, and the case's updated row. The engine builds a Change
// after it has loaded the case and decided what happens to it.
//
// Expect, Since, ConfigLog, Epoch and Claim record the state on which the decision was based. If that state is out of
// date, [Committer.Commit] writes nothing and reports [Conflict].
type Change struct {
	// Expect is the sequence number of the case's last entry when the decision was made. It is 0 for a change that
	// opens a new case.
	Expect int64
	// Since is the time of entry number Expect, or zero for a new case. The store compares Since as well as Expect,
	// because after a restore from backup the case may reach the same sequence number with different entries.
	Since time.Time
	// ConfigLog is the position of the last record that the engine had read from the district's configuration log, or
	// 0. The change conflicts if the log has a further record that is dated before the change's last entry.
	ConfigLog int64
	// Epoch detects a decision that was made before a break in the district's history, such as a restore from backup.
	// Each break adds an [EpochKind] record to the configuration log. Epoch is the time of the last such record that
	// the engine had read, or zero if there was none. The change conflicts unless that record is the latest of its
	// kind.
	Epoch time.Time
	// Row is the case row after the change. Row.Seq is Expect + len(Entries).
	Row Row
	// Entries are the new entries, numbered Expect+1, Expect+2 and so on. There must be at least one entry, and at most
	// one may have a command id.
	Entries []Record
	// Private holds the personal values of the new entries. They are stored outside the journal, so that they can be
	// erased. The Seq of each value must be that of an element of Entries.
	Private []PrivateValue
	// Fence is the fencing token from [Leases.Lease], for a change made by background work. The change fails if another
	// owner has since taken the lease. A change with Fence 0 needs no lease.
	Fence int64
	// Claim, unless zero, makes the change conflict with concurrent changes to other cases that claim the same name.
	Claim Claim
}

// Claim is a compare-and-swap on an [Item] of [ClaimKind] in the district of a [Change]. It protects a decision that
// depends on other cases, such as "no other permit has this number". The engine reads the item, then examines the other
// cases, and commits the change with the value that it read.
//
// The change conflicts unless the item still has the value Seen. If the change wins, the item's value becomes the 16
// bytes of the change's command id, in the same transaction.
type Claim struct {
	// Name is the name of the item.
	Name string
	// Seen is the value that the engine read, or nil if there was no such item.
	Seen []byte
}

// Command returns the id of the command that caused the change, or uuid.Nil if none of its entries has a command id.
func (c *Change) Command() uuid.UUID {
	for i := range c.Entries {
		if id := c.Entries[i].Command; id != uuid.Nil {
			return id
		}
	}
	return uuid.Nil
}

// Row holds the few fields that a store needs to lock and find a case. The case's full state is stored only as its
// journal. An audit recomputes the row from the journal.
type Row struct {
	// District is the name of the district that owns the case.
	District string
	// Case is the id of the case, which is unique in its district.
	Case uuid.UUID
	// Seq is the sequence number of the last entry. It is 0 only in the zero Row, which means that the case does not
	// exist.
	Seq int64
	// At is the time of the last entry.
	At time.Time
	// Outcome says how the case ended, such as "done" or "refused". It is "" while the case is open.
	Outcome string
	// Follows is the id of the earlier case that this case corrects, repeats or appeals, or uuid.Nil. The earlier case
	// belongs to the same district, or to a district that was merged into it.
	Follows uuid.UUID
	// Number is the public case number. A change that opens a case sets only Number.Series, and the store assigns the
	// count. For a child case, the change gives the full number. Later changes cannot alter the number.
	Number Number
	// Wake is the next time at which one of the case's timers fires, or zero if no timer is due to fire.
	Wake time.Time
}

// Loaded is a case's row and whole journal, as returned by [Cases.Load].
type Loaded struct {
	// Row is zero if there is no such case.
	Row
	// Journal has the entries in order of sequence number. It is read atomically with Row, so an undamaged case has
	// exactly Row.Seq entries.
	Journal []Record
	// Damage is a *CorruptError if the row or an entry has a value that a store would never write. Journal then ends
	// before the damaged entry. The store does not inspect Record.Bytes, so nil does not prove that the entries can be
	// decoded.
	Damage error
}

// Record is a journal entry in its stored form. Bytes is the encoded entry, and Hash is the hash of exactly those
// bytes. Seq and Command are copied from the entry, so that a store can index them without decoding Bytes.
type Record struct {
	// Case is the id of the entry's case, and Position is the entry's position in the district's log. The store sets
	// both when it returns a Record. They are zero in a Change.
	Case     uuid.UUID
	Position int64

	Seq   int64
	Bytes []byte
	Hash  [32]byte
	// Command is the id of the command that created the entry, or uuid.Nil if the engine wrote
	// the entry by itself, as when a timer fires.
	Command uuid.UUID
}

// PrivateValue is personal data, such as an applicant's name, that is stored outside the journal so that it can be
// erased. Seq is the sequence number of the journal entry that the value belongs to. That entry holds only a hash of
// Salt and Value. Value may be empty.
type PrivateValue struct {
	Seq int64
	// Name identifies the value, and is unique within one entry.
	Name  string
	Salt  []byte
	Value []byte
}

// SearchPrefix marks a [PrivateValue] as a searchable copy of another value, for [PrivateValues.Search]. The copy's
// name consists of this prefix, one further byte and the original's name. For example, "@find>phone" is a copy of
// "phone". Erasing the original also erases its copies.
const SearchPrefix = "@find"

// HandleName is the name of the [PrivateValue] that holds an applicant's handle. A handle is a keyed hash that is the
// same in all of the applicant's cases in a district. See [PrivateValues.CasesByHandle].
const HandleName = "@handle"

// OutcomeKind says what a store did with a [Change].
type OutcomeKind uint8

const (
	// Won means that the change was committed and is durable.
	Won OutcomeKind = iota + 1
	// Replayed means that nothing was written, because a change with the same command id was committed earlier. The
	// caller must compare Outcome.First with its command, because reusing an id with different content is an error.
	Replayed
	// Conflict means that nothing was written, because the change was based on outdated state. Load the case and decide
	// again. The fields Expect, Since, ConfigLog, Epoch and Claim of [Change] describe what is compared.
	Conflict
	// Failed means that nothing was written and that retrying cannot help. Outcome.Err is ErrInvalid, ErrFenced,
	// ErrNotFound (unknown district) or ErrFull. The other changes in the batch are unaffected.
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

// Outcome is the result of [Committer.Commit] for one change. Kind determines which other fields are set.
type Outcome struct {
	Kind OutcomeKind
	// Seq is the sequence number of the case's last entry, for Won and Conflict. It is 0 if the case does not exist.
	Seq int64
	// Count is the serial number that a new case received (Number.Count), for Won.
	Count int64
	// Position is the position of the change's first entry in the district's log, for Won. The other entries follow
	// without gaps.
	Position int64
	// ConfigLog is the position of the last record in the district's configuration log, for Conflict.
	ConfigLog int64
	// First is set for Replayed, which means that the change's command id was already committed. It is the entry that
	// the command created then, and may belong to another case.
	First Record
	// Err is the reason, for Failed.
	Err error
}
