package sqlstore

import (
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
	return i18n.T("«%s» holds an impossible value", column)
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
	Unit    string  `db:"unit"`
	Officer string  `db:"officer"`
	Follows ID      `db:"follows"`
	WakeAt  Instant `db:"wake_at"`
	Doc     []byte  `db:"doc"`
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
		Unit:     r.Unit,
		Officer:  r.Officer,
		Follows:  r.Follows.UUID,
		Number:   store.Number{Series: r.Series, Count: r.Number},
		Wake:     r.WakeAt.Time,
		Doc:      r.Doc,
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

// registerRow is a row of the table register.
type registerRow struct {
	Position int64   `db:"position"`
	At       Instant `db:"at"`
	Kind     string  `db:"kind"`
	Hash     []byte  `db:"hash"`
	Bytes    []byte  `db:"bytes"`
}

func (r *registerRow) record(district string) (store.RegisterRecord, error) {
	rec := store.RegisterRecord{Position: r.Position, At: r.At.Time, Kind: r.Kind, Bytes: r.Bytes}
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
