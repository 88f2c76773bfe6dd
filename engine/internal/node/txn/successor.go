package txn

import (
	"context"

	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/internal/kv"
	"github.com/motcua/motcua/engine/store"
)

// ChangesLinks reports whether [Cases.UpdateLinks] has work for an entry.
func ChangesLinks(e *casefile.Entry) bool { return continuedElsewhere(e) != nil }

// continuedElsewhere returns the case of another district that an opening continues, or nil.
func continuedElsewhere(e *casefile.Entry) *casefile.EarlierCase {
	if e.Opening == nil {
		return nil
	}
	trail := e.Opening.Predecessor.Trail
	if len(trail) == 0 || trail[len(trail)-1].District == e.Opening.District {
		return nil
	}
	return &trail[len(trail)-1]
}

// UpdateLinks tells the district that sent a transfer which case continues it, if e is the opening of that case. It is
// idempotent.
func (cs *Cases) UpdateLinks(ctx context.Context, key store.Key, e *casefile.Entry) error {
	earlier := continuedElsewhere(e)
	if earlier == nil {
		return nil
	}
	return kv.Successor.Put(ctx, cs.store, earlier.District, earlier.Case, key)
}
