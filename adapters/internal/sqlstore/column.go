package sqlstore

import (
	"crypto/sha256"
	"encoding/binary"
	"encoding/hex"
	"time"

	"github.com/google/uuid"

	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/store"
)

// DistrictID is the district_id of a name: the first eight bytes of its SHA-256. It
// needs no look-up and no sequence, and is the same in every database.
func DistrictID(district string) int64 {
	h := sha256.Sum256([]byte(district))
	return int64(binary.BigEndian.Uint64(h[:]))
}

// InvalidColumn says that a column holds what no store writes.
func InvalidColumn(column string) i18n.Text {
	return i18n.Textf("«%s» chứa giá trị không thể có", "«%s» holds what cannot be", column)
}

// ID is a column of an id. NULL is uuid.Nil. Rows may hold what no store wrote:
// whoever reads the row says where it stands.
type ID struct {
	uuid.UUID
	Invalid bool // no id, or zeroes instead of NULL
}

// Scan implements [sql.Scanner].
func (id *ID) Scan(value any) error {
	*id = ID{}
	if value == nil {
		return nil
	}
	err := id.UUID.Scan(value)
	id.Invalid = err != nil || id.UUID == uuid.Nil
	return nil
}

// Instant is a column of an instant, or of microseconds since 1970. NULL is the
// zero time. It may be wrong as an [ID] may: infinity is no time.
type Instant struct {
	time.Time
	NotNull bool // not NULL
	Invalid bool // no instant, or the zero time instead of NULL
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

// Row is what the row says; a *store.CorruptError for one that no store wrote.
func (r *CaseRow) Row(district string) (store.Row, error) {
	row := store.Row{
		District: district, Case: r.CaseID.UUID, Seq: r.Seq, At: r.At.Time, Outcome: r.Outcome, Unit: r.Unit, Officer: r.Officer,
		Follows: r.Follows.UUID, Wake: r.WakeAt.Time, Doc: r.Doc, Number: store.Number{Series: r.Series, Count: r.Number},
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

// Record is what the row says; a *store.CorruptError for one that no store wrote.
func (r *JournalRow) Record(district string) (store.Record, error) {
	rec := store.Record{Case: r.CaseID.UUID, Position: r.Position, Seq: r.Seq, Bytes: r.Bytes, Command: r.CommandID.UUID}
	copy(rec.Hash[:], r.Hash)
	if r.CaseID.Invalid || r.CommandID.Invalid || len(r.Hash) != len(rec.Hash) {
		return rec, &store.CorruptError{District: district, Case: rec.Case, Seq: r.Seq, Why: InvalidColumn("journal")}
	}
	return rec, nil
}

// registered is a row of the table register.
type registered struct {
	Position int64   `db:"position"`
	At       Instant `db:"at"`
	Kind     string  `db:"kind"`
	Hash     []byte  `db:"hash"`
	Bytes    []byte  `db:"bytes"`
}

func (r *registered) record(district string) (store.RegisterRecord, error) {
	rec := store.RegisterRecord{Position: r.Position, At: r.At.Time, Kind: r.Kind, Bytes: r.Bytes}
	copy(rec.Hash[:], r.Hash)
	if r.At.Invalid || len(r.Hash) != len(rec.Hash) {
		return rec, &store.CorruptError{District: district, Seq: r.Position, Why: InvalidColumn("register")}
	}
	return rec, nil
}

// definition is a row of the table definition.
type definition struct {
	Procedure string `db:"procedure"`
	Version   string `db:"version"`
	Identity  []byte `db:"identity"`
	Wording   []byte `db:"wording"`
	Source    []byte `db:"source"`
}

func (r *definition) definition() store.Definition {
	return store.Definition{
		Procedure: r.Procedure, Version: r.Version,
		Identity: hex.EncodeToString(r.Identity), Wording: hex.EncodeToString(r.Wording), Source: r.Source,
	}
}

// HexBytes writes 64 hex digits as 32 bytes, never NULL; the port has checked them.
func HexBytes(s string) []byte {
	b, _ := hex.DecodeString(s)
	return append([]byte{}, b...)
}
