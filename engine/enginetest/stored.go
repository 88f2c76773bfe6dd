package enginetest

import (
	"context"

	"github.com/google/uuid"

	"github.com/motcua/motcua/engine/finding"
	"github.com/motcua/motcua/engine/internal/record"
	"github.com/motcua/motcua/engine/internal/register"
	"github.com/motcua/motcua/engine/store"
)

// Register reads a district's register from a store, for calling package finding directly.
// The error is the store's, or says which record is damaged.
func Register(ctx context.Context, s store.Store, district string) (finding.Register, error) {
	var records []register.Record
	for rec, err := range s.Register(ctx, district, 0) {
		if err != nil {
			return nil, err
		}
		r, err := register.Decode(rec.Bytes)
		if err != nil {
			return nil, err
		}
		records = append(records, r)
	}
	return register.Fold(district, records)
}

// CloneCase copies a case under a new id, with new hashes, so that a benchmark can fill a store
// quickly. m holds the row and the whole journal. A damaged one gives a *store.CorruptError.
func CloneCase(m *store.Change) (store.Change, error) {
	var out store.Change
	id, err := uuid.NewV7()
	if err != nil {
		return out, err
	}
	c, _, err := record.DecodeCase(&m.Row)
	if err != nil {
		return out, err
	}
	var head [32]byte // the hash of the previous entry
	for i := range m.Entries {
		entry, err := record.DecodeEntry(m.Entries[i])
		if err != nil {
			return out, err
		}
		entry.Command = id.String()
		if entry.Opening != nil {
			entry.Opening.Case = id.String()
		}
		rec, err := record.EncodeEntry(head, &entry)
		if err != nil {
			return out, err
		}
		head, out.Register = rec.Hash, entry.Register
		out.Entries = append(out.Entries, rec)
	}
	c.ID = id.String()
	if out.Row, err = record.EncodeCase(c, head); err != nil {
		return out, err
	}
	out.Row.Wake = m.Row.Wake
	return out, nil
}
