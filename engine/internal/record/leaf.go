package record

import (
	"iter"

	"github.com/google/uuid"
	"golang.org/x/mod/sumdb/tlog"

	"github.com/motcua/motcua/engine/internal/merkle"
	"github.com/motcua/motcua/engine/store"
)

// Leaf is an entry of a log together with the number of its case.
type Leaf struct {
	store.Record
	Number store.Number
	// HasRow is false if the case has no row, and so no number.
	HasRow bool
}

// TreeHash returns the hash of the leaf in the tree that a seal covers.
func (l *Leaf) TreeHash() tlog.Hash { return merkle.EntryLeaf(l.Hash, l.Number.String()) }

// leafPage is how many entries get their numbers from one call.
const leafPage = 256

// Leaves yields the entries of a district's log with their numbers, which it reads with rows, as
// [store.Cases.Rows] does. The sequence ends at the first error. An error of log keeps the record that came with it,
// so that the caller can name the damaged entry.
func Leaves(
	district string, log iter.Seq2[store.Record, error], rows func([]store.Key) ([]store.Row, error),
) iter.Seq2[Leaf, error] {
	return func(yield func(Leaf, error) bool) {
		var page []store.Record
		for rec, err := range log {
			if err != nil {
				// The entries that were read before the error come first.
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

// yieldLeaves reads the rows for a page of entries in one call, and yields the leaves or the error. It reports whether
// the sequence goes on.
func yieldLeaves(
	district string, page []store.Record, rows func([]store.Key) ([]store.Row, error), yield func(Leaf, error) bool,
) bool {
	if len(page) == 0 { // the log was empty, or ended or failed at the start of a page
		return true
	}

	var keys []store.Key
	indexOfCase := map[uuid.UUID]int{} // in keys, and so in found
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
		// For a case without a row, rows returns a zero Row.
		if !yield(Leaf{Record: rec, Number: row.Number, HasRow: row.Seq > 0}, nil) {
			return false
		}
	}
	return true
}
