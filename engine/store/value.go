package store

import (
	"time"

	"github.com/google/uuid"
)

// District is the head of a tenant, which owns cases and a register. It says where the district's log and register end,
// and whether any background work is left to do. All fields are read at one moment.
type District struct {
	Name string
	// Log and Register are the positions of the last entry and the last record.
	Log       int64
	ConfigLog int64
	// Last is the latest time of any entry or record.
	Last time.Time

	// Delivered, Summarised, Corrected and Renewed are the values of [DeliveryCursor], [SummaryCursor],
	// [CorrectionCursor] and [RenewalCursor].
	Delivered, Summarised, Corrected, Renewed int64
	// NextSweep is the earliest sweep bound, or zero if no case has one; see [Timers]. No timer is due before it. If
	// none is due at the bound either, calling Due at that time moves the bound.
	NextSweep time.Time
	// Edition is the lowest edition of any summary, or 0 if there is none. So that a summary of edition 0 does not hide
	// the others, it counts as -1. NextRenewal is the earliest RefreshAt among the summaries of the lowest edition, or
	// zero if none of them has one.
	Edition     int64
	NextRenewal time.Time
	// HasDeferredChildren reports whether the district has an item of [DeferredChildKind].
	HasDeferredChildren bool
}

// The names of the engine's own cursors, which are part of a district's head.
const (
	// DeliveryCursor is the position of the log up to which the messages between cases are delivered.
	DeliveryCursor = "deliver"
	// SummaryCursor is the position of the log up to which summaries are written.
	SummaryCursor = "summary"
	// CorrectionCursor is the position of the register that has reached all cases.
	CorrectionCursor = "correct"
	// RenewalCursor is the edition under which all summaries were last up to date.
	RenewalCursor = "renewal-edition"
)

// DeferredChildKind is the kind of the items that name child cases which a district cannot open yet.
const DeferredChildKind = "child"

// MayHaveDue reports whether [Timers.Due] could find a case at a time.
func (d *District) MayHaveDue(now time.Time) bool {
	return !d.NextSweep.IsZero() && !d.NextSweep.After(now)
}

// HasOutdated reports whether [Summaries.Outdated] would find a case for an edition and a time.
func (d *District) HasOutdated(edition int64, now time.Time) bool {
	if d.Edition != edition {
		return d.Edition != 0 && d.Edition < edition
	}
	return !d.NextRenewal.IsZero() && !d.NextRenewal.After(now)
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
	// Private is what [PrivateValues.Private] returns for the case.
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

// PageKey is a position in a list sorted by time and case id. In a sweep the time is the
// sweep bound.
type PageKey struct {
	At   time.Time
	Case uuid.UUID
}

// ConfigLogRecord is one record of a district's register. Bytes is exactly what was hashed.
type ConfigLogRecord struct {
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
