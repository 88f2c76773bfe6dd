package store

import (
	"time"

	"github.com/google/uuid"
)

// District describes a tenant, which owns cases and a register.
type District struct {
	Name string
	// Log and Register are the positions of the last entry and the last record.
	Log      int64
	Register int64
	// Last is the latest time of any entry or record.
	Last time.Time
}

// Listing says where a district is kept.
type Listing struct {
	Name string
	// Host names the machine, if the store has several. Districts of one host fail together.
	Host string
}

// Query selects cases of one district. An empty filter matches all.
type Query struct {
	District string
	Status   Status
	// After is the last case id of the previous page, or uuid.Nil.
	After uuid.UUID
	// Limit is the page size, at least 1.
	Limit int
}

// Dependents is what a store keeps of a case besides its row and its journal.
type Dependents struct {
	// Private is the result of [PrivateValues.Private].
	Private []PrivateValue
	// Summary is zero if the case has none.
	Summary Summary
	// NumberResolves reports whether [Cases.CaseByNumber] finds the case by the number in its row.
	NumberResolves bool
}

// Status selects cases by whether they have ended.
type Status uint8

const (
	// AnyStatus selects all cases.
	AnyStatus Status = iota
	// Open selects cases without an outcome.
	Open
	// Ended selects cases with an outcome.
	Ended
)

// Key identifies a case.
type Key struct {
	District string
	Case     uuid.UUID
}

// Sweep is a district to sweep and the key after which to start.
type Sweep struct {
	District string
	After    PageKey
}

// PageKey is a position in a list sorted by time and case id. In a sweep the time is the
// sweep bound.
type PageKey struct {
	At   time.Time
	Case uuid.UUID
}

// RegisterRecord is one record of a district's register. Bytes is exactly what was hashed.
type RegisterRecord struct {
	Position int64
	At       time.Time
	Kind     string
	Bytes    []byte
	Hash     [32]byte
}

// EpochKind is the kind of a register record that marks a break in the district's history, such as
// a restore. Whatever was decided before it can no longer be committed; see Change.Epoch.
const EpochKind = "epoch"

// Item is a value in [Items]. District, Kind and Name identify it.
type Item struct {
	District string
	Kind     string
	Name     string
	Value    []byte
	// IsErasure tells PutItems that the value which this item replaces may hold personal data, so the store should
	// search for copies of it, however slowly. The flag is not stored.
	IsErasure bool
}

// Copy describes a store that is a copy of another.
type Copy struct {
	// At is the time as of which the copy was made, or zero if the store is not a copy.
	At time.Time
	// ForAudit means that personal values, attachments and secrets were left out. Such a copy cannot be written to.
	ForAudit bool
	// Virtual means that the original has a virtual clock, which the copy keeps once it is written
	// to.
	Virtual bool
}

// Definition is the file of one procedure version.
type Definition struct {
	Procedure string
	Version   string
	// RulesHash and TextsHash are 64 hex digits each.
	RulesHash string
	TextsHash string
	// Source is the file as it was read.
	Source []byte
}

// Contradicts reports whether o has the same procedure and version but another rules hash.
func (d Definition) Contradicts(o Definition) bool {
	return d.Procedure == o.Procedure && d.Version == o.Version && d.RulesHash != o.RulesHash
}
