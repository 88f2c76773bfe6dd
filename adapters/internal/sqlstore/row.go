package sqlstore

import (
	"cmp"
	"crypto/sha256"
	"database/sql/driver"
	"encoding/binary"
	"encoding/hex"
	"time"

	"github.com/google/uuid"

	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/store"
)

// DistrictID returns the value of the district_id column for the district with the given name. The id is the first
// eight bytes of the name's SHA-256 hash, so it needs no database lookup and is the same in every database.
func DistrictID(district string) int64 {
	h := sha256.Sum256([]byte(district))
	return int64(binary.BigEndian.Uint64(h[:]))
}

// InvalidColumn returns the message for a store.CorruptError about a value that motcua would never have written. The
// column parameter names the affected column or table, such as "cases.sweep_at".
func InvalidColumn(column string) i18n.Text {
	return i18n.T("the column “%s” contains an invalid value", column)
}

// ID is a scan destination for a nullable UUID column. NULL becomes uuid.Nil. A malformed value sets Invalid instead of
// failing the scan, so that the caller can report which row is damaged.
type ID struct {
	uuid.UUID
	Invalid bool // the column holds something other than NULL or a non-zero UUID
}

// Scan implements [sql.Scanner]. It never returns an error. Instead, it sets id.Invalid if the value is malformed or is
// the all-zero UUID.
func (id *ID) Scan(value any) error {
	*id = ID{}
	if value == nil {
		return nil
	}

	if err := id.UUID.Scan(value); err != nil {
		id.Invalid = true
		return nil
	}
	id.Invalid = id.UUID == uuid.Nil
	return nil
}

// UUID wraps a uuid.UUID for use as a SQL parameter, so that it is sent as 16 bytes rather than as text.
type UUID uuid.UUID

// Value implements [driver.Valuer]. It returns the 16 bytes.
func (id UUID) Value() (driver.Value, error) { return id[:], nil }

// Instant is a scan destination for a nullable time column. It accepts a timestamp (PostgreSQL) or microseconds since
// 1970 (SQLite). NULL becomes the zero time. A bad value, such as infinity, sets Invalid instead of failing the scan,
// so that the caller can report which row is damaged.
type Instant struct {
	time.Time
	NotNull bool
	Invalid bool // the column holds something other than NULL or a non-zero time
}

// Scan implements [sql.Scanner]. It reads a time.Time or an int64 of microseconds since 1970, and converts it to UTC.
// It never returns an error. Instead, it sets t.Invalid if a non-NULL value has another type or is the zero time.
func (t *Instant) Scan(value any) error {
	*t = Instant{NotNull: value != nil}
	switch at := value.(type) {
	case time.Time:
		t.Time = at.UTC()
	case int64:
		t.Time = time.UnixMicro(at).UTC()
	}

	t.Invalid = t.NotNull && t.IsZero()
	return nil
}

// CaseRow is a scan destination for a row of the SQL table "cases", which holds the fields needed to find and lock each
// case. See [store.Row] for their meaning.
type CaseRow struct {
	CaseID  ID      `db:"case_id"`
	Seq     int64   `db:"seq"`
	At      Instant `db:"at"`
	Outcome string  `db:"outcome"`
	Follows ID      `db:"follows"`
	WakeAt  Instant `db:"wake_at"`
	Series  string  `db:"series"`
	Number  int64   `db:"number"`
}

// Row converts the scanned SQL row to a [store.Row] of the given district. It returns a *store.CorruptError if the row
// holds an invalid id or time.
func (r *CaseRow) Row(district string) (store.Row, error) {
	row := store.Row{
		District: district,
		Case:     r.CaseID.UUID,
		Seq:      r.Seq,
		At:       r.At.Time,
		Outcome:  r.Outcome,
		Follows:  r.Follows.UUID,
		Number:   store.Number{Series: r.Series, Count: r.Number},
		Wake:     r.WakeAt.Time,
	}

	if r.CaseID.Invalid || r.At.Invalid || r.Follows.Invalid || r.WakeAt.Invalid {
		return row, &store.CorruptError{District: district, Case: row.Case, Why: InvalidColumn("cases")}
	}
	return row, nil
}

// JournalRow is a scan destination for a row of the SQL table "journal", which holds one encoded journal entry per row.
// See [store.Record] for the meaning of the fields.
type JournalRow struct {
	CaseID    ID     `db:"case_id"`
	Seq       int64  `db:"seq"`
	Position  int64  `db:"position"`
	CommandID ID     `db:"command_id"`
	Hash      []byte `db:"hash"`
	Bytes     []byte `db:"bytes"`
}

// Record converts the scanned SQL row to a [store.Record], the stored form of a journal entry. It returns a
// *store.CorruptError if the case id or command id is invalid, or if the hash has the wrong length.
func (r *JournalRow) Record(district string) (store.Record, error) {
	rec := store.Record{
		Case:     r.CaseID.UUID,
		Position: r.Position,
		Seq:      r.Seq,
		Bytes:    r.Bytes,
		Command:  r.CommandID.UUID,
	}
	copy(rec.Hash[:], r.Hash)

	if r.CaseID.Invalid || r.CommandID.Invalid || len(r.Hash) != len(rec.Hash) {
		return rec, &store.CorruptError{District: district, Case: rec.Case, Seq: r.Seq, Why: InvalidColumn("journal")}
	}
	return rec, nil
}

// loadedRow is one result row of sqlLoad, a UNION query that reads cases together with their journals. The row is a
// journal entry if IsEntry is true, and otherwise a row of the table "cases". A journal entry uses only the fields
// CaseID and Seq of the embedded CaseRow.
type loadedRow struct {
	Ordinal int  `db:"n"` // see [Reader.LoadWith]
	IsEntry bool `db:"is_entry"`
	CaseRow
	Position  int64  `db:"position"`
	CommandID ID     `db:"command_id"`
	Hash      []byte `db:"hash"`
	Bytes     []byte `db:"bytes"`
}

// addTo adds one scanned SQL row to a case that is being loaded. Call it first with the case's row from the table
// "cases", and then with each journal entry in order. The first invalid or missing row is reported in loaded.Damage,
// and no further entries are added.
func (r *loadedRow) addTo(loaded *store.Loaded, district string) {
	if !r.IsEntry {
		loaded.Row, loaded.Damage = r.Row(district)
		return
	}

	// An entry without a case row means that the row is lost. A concurrent write cannot be the cause, because a single
	// statement has read both tables.
	if loaded.Case == uuid.Nil && loaded.Damage == nil {
		why := i18n.T("the case has a journal, but its row in the table of cases is missing")
		loaded.Damage = &store.CorruptError{District: district, Case: r.CaseID.UUID, Why: why}
	}

	entry := JournalRow{
		CaseID: r.CaseID, Seq: r.Seq, Position: r.Position, CommandID: r.CommandID, Hash: r.Hash, Bytes: r.Bytes,
	}
	record, err := entry.Record(district)
	if err != nil {
		loaded.Damage = cmp.Or(loaded.Damage, err)
	}
	// Add no entries after the first damaged row, so that the loaded journal has no gap.
	if loaded.Damage == nil {
		loaded.Journal = append(loaded.Journal, record)
	}
}

// headRow is a scan destination for a district's status: where its logs end, and whether any background work is
// pending. See [store.District] for the meaning of the values.
type headRow struct {
	Name          string  `db:"name"`
	LogSize       int64   `db:"log_size"`
	ConfigLogSize int64   `db:"register_size"`
	LastAt        Instant `db:"last_at"`
	Delivered     int64   `db:"delivered"`
	Summarised    int64   `db:"summarised"`
	Corrected     int64   `db:"corrected"`
	Renewed       int64   `db:"renewed"`
	SweepAt       Instant `db:"sweep_at"`
	Edition       int64   `db:"edition"`
	AgainAt       Instant `db:"again_at"`
	HasDeferred   bool    `db:"has_deferred"`
}

// district converts the scanned SQL row to a [store.District]. It returns a *store.CorruptError if last_at, the time of
// the district's latest write, is invalid. The other times come from individual cases. Invalid values are tolerated
// there, because one damaged case must not make the whole district unreadable.
func (r *headRow) district() (store.District, error) {
	if r.LastAt.Invalid {
		return store.District{}, &store.CorruptError{District: r.Name, Why: InvalidColumn("district.last_at")}
	}

	// Each case has a cached summary for lists and reports, with a version number called its edition. r.Edition is the
	// district's lowest edition, which tells the engine whether any summaries need recomputing.
	//
	// The engine takes 0 to mean that there are no summaries, so report a real edition 0 as -1. The again_at column
	// tells the two apart: it is NULL only if there are no summaries.
	edition := r.Edition
	if hasSummary := r.AgainAt.NotNull; hasSummary && edition == 0 {
		edition = -1
	}

	nextRenewal := Instant{Time: pastIfInvalid(r.AgainAt)}
	return store.District{
		Name:        r.Name,
		Log:         r.LogSize,
		ConfigLog:   r.ConfigLogSize,
		Last:        r.LastAt.Time,
		Delivered:   r.Delivered,
		Summarised:  r.Summarised,
		Corrected:   r.Corrected,
		Renewed:     r.Renewed,
		NextSweep:   pastIfInvalid(r.SweepAt),
		Edition:     edition,
		NextRenewal: nextRenewal.orZero(),

		HasDeferredChildren: r.HasDeferred,
	}, nil
}

// pastIfInvalid returns the scanned time, or the Unix epoch if the stored value is invalid.
//
// It is used to schedule a district's background work, such as firing timers, which runs at the earliest time stored
// for any case. If that value is damaged, a time in the past makes the work due at once, so that the other cases are
// not held up.
func pastIfInvalid(at Instant) time.Time {
	if at.Invalid {
		return time.Unix(0, 0).UTC()
	}
	return at.Time
}

// configLogRow is a scan destination for one change to a district's configuration. The configuration log is stored in
// the SQL table "register".
type configLogRow struct {
	Position int64   `db:"position"`
	At       Instant `db:"at"`
	Kind     string  `db:"kind"`
	Hash     []byte  `db:"hash"`
	Bytes    []byte  `db:"bytes"`
}

// record converts the scanned SQL row to a [store.ConfigLogRecord]. It returns a *store.CorruptError if the time is
// invalid or the hash has the wrong length.
func (r *configLogRow) record(district string) (store.ConfigLogRecord, error) {
	rec := store.ConfigLogRecord{Position: r.Position, At: r.At.Time, Kind: r.Kind, Bytes: r.Bytes}
	copy(rec.Hash[:], r.Hash)

	if r.At.Invalid || len(r.Hash) != len(rec.Hash) {
		return rec, &store.CorruptError{District: district, Seq: r.Position, Why: InvalidColumn("register")}
	}
	return rec, nil
}

// definitionRow is a scan destination for a row of the SQL table "definition", which holds the source files of
// published procedures.
type definitionRow struct {
	Procedure string `db:"procedure"`
	Version   string `db:"version"`
	RulesHash []byte `db:"rules_hash"`
	TextsHash []byte `db:"texts_hash"`
	Source    []byte `db:"source"`
}

func (r *definitionRow) definition() store.Definition {
	return store.Definition{
		Procedure: r.Procedure,
		Version:   r.Version,
		RulesHash: hex.EncodeToString(r.RulesHash),
		TextsHash: hex.EncodeToString(r.TextsHash),
		Source:    r.Source,
	}
}

// HexBytes decodes a hex-encoded hash for use as a SQL parameter. It ignores errors, so the caller must have validated
// s. It never returns nil, because nil would be stored as NULL.
func HexBytes(s string) []byte {
	b, _ := hex.DecodeString(s)
	return append([]byte{}, b...)
}
