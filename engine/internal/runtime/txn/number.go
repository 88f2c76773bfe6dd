package txn

import (
	"context"

	"github.com/google/uuid"

	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/internal/storage/record"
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
// that has number in its Target.Guess.
func (cs *Cases) GuessID(ctx context.Context, district string, number store.Number) (uuid.UUID, error) {
	if id, isCached := cs.numbers.Get(numberKey{district, number}); isCached {
		return id, nil
	}
	return cs.Store.CaseByNumber(ctx, district, number)
}

// MayHaveArrived returns false only if no case with the given client-chosen key has been transferred into the district.
// Concurrent calls share one read. It must not be called in a query.
func (cs *Cases) MayHaveArrived(ctx context.Context, district, key string) (bool, error) {
	return cs.searcher.MayFind(ctx, district, record.FirstKeySearchText(key))
}

// Guess says what must be true of a case whose id was chosen without reading the case. The zero Guess admits any case.
type Guess struct {
	// Number, unless zero, is the number by which the caller named the case.
	Number store.Number
	// IsOpen is set if the caller named the case by its key, because an ended case may have passed its key on.
	IsOpen bool
}

func (g Guess) admits(number store.Number, file *casefile.Case) bool {
	return (g.Number.Count == 0 || g.Number == number) && (!g.IsOpen || !file.Ended())
}
