package enginetest

import (
	"github.com/google/uuid"

	"github.com/motcua/motcua/engine/internal/storage/record"
	"github.com/motcua/motcua/engine/store"
)

// CloneCase returns a copy of a stored case with a new id and recomputed hashes, so that a benchmark can fill a store
// quickly. It returns a *store.CorruptError if an entry cannot be decoded.
//
// The original must hold the case's database row and its whole journal. The case must have had no command since it was
// opened. That is because the copy is committed as a single change, and a change can hold only one command.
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
		entry.Command = id.String() // with the original's command id, the store would treat the clone as a retry
		// Only the first entry has an Opening. It must contain the new case id.
		if entry.Opening != nil {
			entry.Opening.Case = id.String()
		}

		rec, err := record.EncodeEntry(head, &entry)
		if err != nil {
			return clone, err
		}
		head = rec.Hash
		// Say which configuration the entry was based on, because the store rejects a change based on an outdated one.
		clone.ConfigLog = entry.ConfigLog
		clone.Entries = append(clone.Entries, rec)
	}

	clone.Row = original.Row
	clone.Row.Case = id
	clone.Row.Number = store.Number{} // case numbers are unique, so the clone gets none
	return clone, nil
}
