package enginetest

import (
	"github.com/google/uuid"

	"github.com/motcua/motcua/engine/internal/record"
	"github.com/motcua/motcua/engine/store"
)

// CloneCase copies a case under a new id, with new hashes, so that a benchmark can fill a store quickly. original holds
// the row and the whole journal of a case that was only opened: a clone is one change, and a store accepts only one
// entry with a command id in a change. An entry that cannot be decoded gives a *store.CorruptError.
func CloneCase(original *store.Change) (store.Change, error) {
	var clone store.Change
	id, err := uuid.NewV7()
	if err != nil {
		return clone, err
	}

	var head [32]byte // the hash of the previous entry
	for i := range original.Entries {
		entry, err := record.DecodeEntry(original.Entries[i])
		if err != nil {
			return clone, err
		}
		entry.Command = id.String() // with the original's command id, the store would take the clone for a retry
		// Only the first entry has an Opening. It must name the case under which the journal is stored.
		if entry.Opening != nil {
			entry.Opening.Case = id.String()
		}

		rec, err := record.EncodeEntry(head, &entry)
		if err != nil {
			return clone, err
		}
		head = rec.Hash
		clone.ConfigLog = entry.ConfigLog // without it, the store would report a conflict with the register's records
		clone.Entries = append(clone.Entries, rec)
	}

	clone.Row = original.Row
	clone.Row.Case = id
	clone.Row.Number = store.Number{} // a number names one case
	return clone, nil
}
