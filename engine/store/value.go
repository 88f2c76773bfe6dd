package store

import (
	"time"

	"github.com/google/uuid"
)

// District describes the current state of one district in a store, and is also called the district's head. It tells the
// engine in one read where the district's logs end, and whether any background work is pending. All fields are read
// atomically.
type District struct {
	Name string
	// Log is the position of the last entry in the district's log, which lists the entries of all its cases. ConfigLog
	// is the position of the last record in its configuration log.
	Log       int64
	ConfigLog int64
	// Last is the latest time of any journal entry or configuration log record.
	Last time.Time

	// These cursors say how far the engine's background tasks have got, such as delivering messages between cases and
	// writing case summaries. See [DeliveryCursor], [SummaryCursor], [CorrectionCursor] and [RenewalCursor].
	Delivered, Summarised, Corrected, Renewed int64
	// NextSweep is when the engine should next call [Timers.Due], or zero if no timer is waiting. It is a lower bound:
	// that call may find nothing due yet, and then corrects NextSweep.
	NextSweep time.Time
	// Edition and NextRenewal let [District.HasOutdated] tell whether any case summary must be recomputed.
	//
	// Edition is the lowest version number (Summary.Edition) of any summary. The value 0 means that there are no
	// summaries, so version 0 is reported as -1.
	//
	// NextRenewal is the earliest time at which a summary of that version needs refreshing, or zero if none does.
	Edition     int64
	NextRenewal time.Time
	// HasDeferredChildren reports whether a child case is waiting to be opened, that is, whether the district has an
	// item of [DeferredChildKind].
	HasDeferredChildren bool
}

// Names of the [Cursors] in which the engine's background tasks record their progress. A [District] includes the values
// of these cursors.
const (
	// DeliveryCursor holds the log position up to which messages between cases have been delivered, such as a request
	// to another office or its answer.
	DeliveryCursor = "deliver"
	// SummaryCursor holds the log position up to which case summaries have been written.
	SummaryCursor = "summary"
	// CorrectionCursor holds the configuration log position up to which changes have been applied to existing cases.
	CorrectionCursor = "correct"
	// RenewalCursor holds a version number (Summary.Edition) instead of a position. It is the last version to which all
	// the district's summaries were brought up to date.
	RenewalCursor = "renewal-edition"
)

// DeferredChildKind is the Kind of an [Item] that reminds the engine to open a child case later, because the district
// cannot open it yet. A child case is work that another case has requested, such as an opinion.
const DeferredChildKind = "child"

// ClaimKind is the Kind of the items that a [Claim] compares and replaces.
const ClaimKind = "claim"

// MayHaveDue reports whether a timer in the district may be due at the given time. If it returns false, there is no
// need to call [Timers.Due].
func (d *District) MayHaveDue(now time.Time) bool {
	return !d.NextSweep.IsZero() && !d.NextSweep.After(now)
}

// HasOutdated reports whether any of the district's case summaries must be recomputed. If it returns false, there is no
// need to call [Summaries.Outdated], which would find nothing.
//
// Summaries have a version number, and the edition parameter is the current version. A summary of an older version is
// always outdated. One of the current version is outdated once its RefreshAt is reached.
func (d *District) HasOutdated(edition int64, now time.Time) bool {
	if d.Edition != edition {
		return d.Edition != 0 && d.Edition < edition
	}
	return !d.NextRenewal.IsZero() && !d.NextRenewal.After(now)
}

// Listing is one district in the result of [Store.Directory].
type Listing struct {
	Name string
	// Host names the database machine that holds the district, if the store has several machines. Districts on the same
	// host become unavailable together.
	Host string
}

// Query selects one page of a district's cases for [Cases.List]. The zero Status selects both open and ended cases.
type Query struct {
	District string
	Status   Status
	// After is the last case id of the previous page, or uuid.Nil.
	After uuid.UUID
	// Limit is the page size, at least 1.
	Limit int
}

// Dependents holds the data that a store keeps for a case besides its row and journal. An audit reads it to check it
// against the journal.
type Dependents struct {
	// Private holds the case's personal values, as returned by [PrivateValues.Private].
	Private []PrivateValue
	// Summary is zero if no summary of the case has been written.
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

// PageKey says where one page of a list of cases ended, so that the next call can continue from there. The list is
// sorted by a time and then by case id. For [Summaries.Summaries], the query's Order selects the time. For
// [Timers.Due], it is when the case's timers are next to be checked.
type PageKey struct {
	At   time.Time
	Case uuid.UUID
}

// ConfigLogRecord is the stored form of one change to a district's configuration, such as its staff or calendar. Bytes
// is the encoded record, and Hash is the hash of exactly those bytes. See [ConfigLogs].
type ConfigLogRecord struct {
	Position int64
	At       time.Time
	Kind     string
	Bytes    []byte
	Hash     [32]byte
}

// EpochKind is the ConfigLogRecord.Kind of a record that begins an epoch. An epoch is one generation of a district's
// data, and a new epoch begins after a break such as a restore from backup. A change that was decided in an earlier
// epoch can no longer be committed; see Change.Epoch.
const EpochKind = "epoch"

// Item is one value in the key-value store [Items]. District, Kind and Name together form its key.
type Item struct {
	District string
	Kind     string
	Name     string
	Value    []byte
	// IsErasure tells [Items.PutItems] that the value being replaced may hold personal data. The store should then
	// remove leftover copies of the old value from its files, even if that is slow. The flag itself is not stored.
	IsErasure bool
}

// Copy describes a store that is a backup of another store. See [CopyMarker].
type Copy struct {
	// At is the time as of which the copy was made, or zero if the store is not a copy.
	At time.Time
	// ForAudit means that the copy is for auditors, and has no personal values, attachments or secrets. Such a copy
	// cannot be written to.
	ForAudit bool
	// Virtual means that the original store has a virtual clock. If the copy is later written to, it has a virtual
	// clock too.
	Virtual bool
}

// Definition is the source file of one version of a procedure, as kept in [Definitions].
type Definition struct {
	Procedure string
	Version   string
	// RulesHash identifies the procedure's rules, and TextsHash identifies its wording, such as titles. Each is 64 hex
	// digits.
	RulesHash string
	TextsHash string
	// Source is the unmodified content of the file.
	Source []byte
}

// Contradicts reports whether d and o give different rules for the same version of a procedure. A store refuses to hold
// both, because the rules of a published version must never change.
func (d Definition) Contradicts(o Definition) bool {
	return d.Procedure == o.Procedure && d.Version == o.Version && d.RulesHash != o.RulesHash
}
