package txn

import (
	"context"

	"github.com/google/uuid"

	"github.com/motcua/motcua/engine/store"
)

// numberGeneration is the number of cases in each of the two generations of the cache of case numbers. The whole cache
// takes about 4 MB.
const numberGeneration = 16_384

// numberKey identifies a case by its public number.
type numberKey struct {
	district string
	number   store.Number
}

// GuessID returns the id of the district's case with the given number, or store.ErrNotFound. It reads nothing if this
// node has recently written the case.
//
// The result can be wrong if the database has gone back to an earlier state unnoticed. So use it only for a transaction
// that has number as its Target.Named.
func (cs *Cases) GuessID(ctx context.Context, district string, number store.Number) (uuid.UUID, error) {
	if id, isCached := cs.numbers.Get(numberKey{district, number}); isCached {
		return id, nil
	}
	return cs.Store.CaseByNumber(ctx, district, number)
}

// admits reports whether a case with the given number can be the target.
func (t *Target) admits(number store.Number) bool { return t.Named.Count == 0 || t.Named == number }
