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

// DistrictID returns the district_id for a name: the first eight bytes of its SHA-256. It needs no
// lookup and no sequence, and is the same in every database.
func DistrictID(district string) int64 {
	h := sha256.Sum256([]byte(district))
	return int64(binary.BigEndian.Uint64(h[:]))
}

// InvalidColumn returns the message for a column that holds a value no store writes.
func InvalidColumn(column string) i18n.Text {
	return i18n.T("the column «%s» contains an invalid value", column)
}

// ID scans a column of ids; NULL becomes uuid.Nil. A bad value sets Invalid instead of failing the
// scan, so that the caller can name the damaged row.
type ID struct {
	uuid.UUID
	Invalid bool // not an id, or all zeroes instead of NULL
}

// Scan implements [sql.Scanner].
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

// UUID is an id as the argument of a statement.
type UUID uuid.UUID

// Value implements [driver.Valuer]. It returns the 16 bytes.
func (id UUID) Value() (driver.Value, error) { return id[:], nil }

// Instant scans a timestamp, or microseconds since 1970; NULL becomes the zero time. As with [ID],
// a bad value such as infinity sets Invalid.
type Instant struct {
	time.Time
	NotNull bool
	Invalid bool // not an instant, or the zero time instead of NULL
}

// Scan implements [sql.Scanner].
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

// CaseRow is a row of the table cases.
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

// Row returns the case as package store describes it. If an id or a time is invalid, it returns a *store.CorruptError
// that names the table, not the column.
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

// JournalRow is a row of the table journal.
type JournalRow struct {
	CaseID    ID     `db:"case_id"`
	Seq       int64  `db:"seq"`
	Position  int64  `db:"position"`
	CommandID ID     `db:"command_id"`
	Hash      []byte `db:"hash"`
	Bytes     []byte `db:"bytes"`
}

// Record returns the journal entry as package store describes it. If an id or the length of the hash is invalid, it
// returns a *store.CorruptError that names the table, not the column.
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

// loadedRow is a row of sqlLoad. It is either a row of the table cases or, with IsEntry, one of the table journal. The
// two tables share the columns case_id and seq.
type loadedRow struct {
	IsEntry bool `db:"is_entry"`
	CaseRow
	Position  int64  `db:"position"`
	CommandID ID     `db:"command_id"`
	Hash      []byte `db:"hash"`
	Bytes     []byte `db:"bytes"`
}

// addTo adds the row to the case that it belongs to. The case's own row must come first, and then its entries in order.
func (r *loadedRow) addTo(loaded *store.Loaded, district string) {
	if !r.IsEntry {
		loaded.Row, loaded.Damage = r.Row(district)
		return
	}

	// One statement has read both tables, so a case that has entries without a row has lost it. Here and below, only
	// the first damage of a case is kept.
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
	// The journal ends before the first damage, so that it has no gap; see [store.Loaded].
	if loaded.Damage == nil {
		loaded.Journal = append(loaded.Journal, record)
	}
}

// headRow is the head of a district.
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

// district returns the head as package store describes it. An invalid last_at is a *store.CorruptError, because it is
// in the district's own row. The other instants come from single cases, and fail nothing; see pastIfInvalid.
func (r *headRow) district() (store.District, error) {
	if r.LastAt.Invalid {
		return store.District{}, &store.CorruptError{District: r.Name, Why: InvalidColumn("district.last_at")}
	}

	// The statement gives edition 0 and no again_at for a district without summaries. A real edition 0 must differ from
	// that, or HasOutdated would find nothing to renew.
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

// pastIfInvalid returns an instant of a head, or one that is long past if the value is damaged. It comes from the row
// of a single case, whose damage must not make the whole district unreadable, nor hide the work of the other cases.
func pastIfInvalid(at Instant) time.Time {
	if at.Invalid {
		return time.Unix(0, 0).UTC()
	}
	return at.Time
}

// configLogRow is a row of the table register.
type configLogRow struct {
	Position int64   `db:"position"`
	At       Instant `db:"at"`
	Kind     string  `db:"kind"`
	Hash     []byte  `db:"hash"`
	Bytes    []byte  `db:"bytes"`
}

func (r *configLogRow) record(district string) (store.ConfigLogRecord, error) {
	rec := store.ConfigLogRecord{Position: r.Position, At: r.At.Time, Kind: r.Kind, Bytes: r.Bytes}
	copy(rec.Hash[:], r.Hash)

	if r.At.Invalid || len(r.Hash) != len(rec.Hash) {
		return rec, &store.CorruptError{District: district, Seq: r.Position, Why: InvalidColumn("register")}
	}
	return rec, nil
}

// definitionRow is a row of the table definition.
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

// HexBytes decodes a digest that package store has checked. It never returns nil, which is NULL.
func HexBytes(s string) []byte {
	b, _ := hex.DecodeString(s)
	return append([]byte{}, b...)
}
