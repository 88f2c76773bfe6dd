package enginetest

import (
	"github.com/google/uuid"

	"github.com/motcua/motcua/engine/internal/record"
	"github.com/motcua/motcua/engine/store"
)

// CloneCase copies a case under a new id, with new hashes, so that a benchmark can fill a store
// quickly. m holds the row and the whole journal. A damaged case gives a *store.CorruptError.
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
