package history

import (
	"iter"

	"github.com/motcua/motcua/engine/domain/journal"
)

// HasSuspension reports whether entries, a part of a journal, suspend their case, even if that was later undone. It
// returns the first error of entries.
func HasSuspension(entries iter.Seq2[journal.Entry, error]) (bool, error) {
	for entry, err := range entries {
		if err != nil {
			return false, err
		}
		if entry.Kind == journal.Suspended {
			return true, nil
		}
	}
	return false, nil
}
