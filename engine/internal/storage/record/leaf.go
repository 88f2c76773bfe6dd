package record

import (
	"iter"

	"github.com/google/uuid"
	"golang.org/x/mod/sumdb/tlog"

	"github.com/motcua/motcua/engine/internal/lib/merkle"
	"github.com/motcua/motcua/engine/store"
)

// Leaf is one leaf of the Merkle tree over a district's log: a journal entry together with the public number of its
// case.
type Leaf struct {
	store.Record
	Number store.Number
	// HasRow is false if the case's database row is missing. Number is then unknown.
	HasRow bool
}

// TreeHash returns the leaf's hash in the district's Merkle tree. It covers both the entry and the case number, so a
// checkpoint protects both.
func (l *Leaf) TreeHash() tlog.Hash { return merkle.EntryLeaf(l.Hash, l.Number.String()) }

// leafPage is the number of entries for which [Leaves] looks up case numbers at a time.
const leafPage = 256

// Leaves iterates over a district's log, and pairs each entry with its case number so that the log's Merkle tree can be
// computed. It reads the numbers in batches by calling the rows function, which must behave like [store.Cases.Rows].
//
// The iteration ends at the first error. An error from the log is yielded together with its record, so that the caller
// can identify the damaged entry.
func Leaves(
	district string, log iter.Seq2[store.Record, error], rows func([]store.Key) ([]store.Row, error),
) iter.Seq2[Leaf, error] {
	return func(yield func(Leaf, error) bool) {
		var page []store.Record
		for rec, err := range log {
			if err != nil {
				// Yield the entries that were read before the error, and then the error.
				if yieldLeaves(district, page, rows, yield) {
					yield(Leaf{Record: rec}, err)
				}
				return
			}

			page = append(page, rec)
			if len(page) < leafPage {
				continue
			}
			if !yieldLeaves(district, page, rows, yield) {
				return
			}
			page = page[:0]
		}
		yieldLeaves(district, page, rows, yield)
	}
}

// yieldLeaves handles one batch of log entries for [Leaves]. It looks up their case numbers with a single call to the
// rows function, and yields each entry with its number. It returns false if the iteration must stop, because the lookup
// failed or yield returned false.
func yieldLeaves(
	district string, page []store.Record, rows func([]store.Key) ([]store.Row, error), yield func(Leaf, error) bool,
) bool {
	if len(page) == 0 {
		return true
	}

	var keys []store.Key
	indexOfCase := map[uuid.UUID]int{} // index into both keys and found
	for _, rec := range page {
		if _, seen := indexOfCase[rec.Case]; !seen {
			indexOfCase[rec.Case] = len(keys)
			keys = append(keys, store.Key{District: district, Case: rec.Case})
		}
	}

	found, err := rows(keys)
	if err != nil {
		yield(Leaf{}, err)
		return false
	}

	for _, rec := range page {
		row := &found[indexOfCase[rec.Case]]
		// rows returns a zero Row for a missing case.
		if !yield(Leaf{Record: rec, Number: row.Number, HasRow: row.Seq > 0}, nil) {
			return false
		}
	}
	return true
}
