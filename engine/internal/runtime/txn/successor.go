package txn

import (
	"context"

	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/internal/storage/kv"
	"github.com/motcua/motcua/engine/store"
)

// ChangesLinks reports whether an entry opens a case that continues a case from another district. Such an entry must be
// passed to [Cases.UpdateLinks].
func ChangesLinks(e *journal.Entry) bool { return continuedElsewhere(e) != nil }

// continuedElsewhere checks whether an entry opens a case that continues a case from another district, as after a
// transfer. If so, it returns the earlier case. Otherwise it returns nil.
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

// UpdateLinks links a transferred case to the new case that continues it in another district. The link is stored in the
// original district. The key identifies the new case, and e is its opening entry. UpdateLinks does nothing for any
// other entry, and is idempotent.
func (cs *Cases) UpdateLinks(ctx context.Context, key store.Key, e *journal.Entry) error {
	earlier := continuedElsewhere(e)
	if earlier == nil {
		return nil
	}
	return kv.Successor.Put(ctx, cs.Store, earlier.District, earlier.Case, key)
}
