package txn

import (
	"context"

	"github.com/motcua/motcua/engine/internal/kv"
	"github.com/motcua/motcua/engine/journal"
	"github.com/motcua/motcua/engine/store"
)

// ChangesLinks reports whether [Cases.UpdateLinks] has work for an entry.
func ChangesLinks(e *journal.Entry) bool { return continuedElsewhere(e) != nil }

// continuedElsewhere returns the case of another district that an opening continues, or nil.
func continuedElsewhere(e *journal.Entry) *journal.EarlierCase {
	if e.Opening == nil {
		return nil
	}
	chain := e.Opening.Predecessor.EarlierCases
	if len(chain) == 0 || chain[len(chain)-1].District == e.Opening.District {
		return nil
	}
	return &chain[len(chain)-1]
}

// UpdateLinks tells the district that sent a transfer which case continues it, if e is the opening of that case. It is
// idempotent.
func (cs *Cases) UpdateLinks(ctx context.Context, key store.Key, e *journal.Entry) error {
	earlier := continuedElsewhere(e)
	if earlier == nil {
		return nil
	}
	return kv.Successor.Put(ctx, cs.store, earlier.District, earlier.Case, key)
}
