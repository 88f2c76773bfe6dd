package history

import (
	"slices"

	"github.com/motcua/motcua/engine/domain/journal"
)

// entryIndex lists the sequence numbers of some kinds of entry, in order. It serves the questions that a page asks
// about every entry, which would otherwise search the whole journal each time. The entries may have been undone since.
type entryIndex struct {
	migrations []int64
	receipts   []int64 // the corrections of a time of receipt
	filings    []int64 // the entries that bring documents
}

func (x *entryIndex) add(e *journal.Entry, seq int64) {
	if e.Migration != nil {
		x.migrations = append(x.migrations, seq)
	}
	if e.Kind == journal.ReceivedEarlier {
		x.receipts = append(x.receipts, seq)
	}
	if len(e.Documents) > 0 && !e.Kind.IsAnnotation() {
		x.filings = append(x.filings, seq)
	}
}

// lastFiling returns the last entry up to and including entry seq that stands and brings the named document, or nil.
func (h *History) lastFiling(document string, seq int64) *Entry {
	count, _ := slices.BinarySearch(h.index.filings, seq+1)
	for _, filing := range slices.Backward(h.index.filings[:count]) {
		if e := &h.Entries[filing-1]; e.Stands() && journal.FindDocument(e.Documents, document) != nil {
			return e
		}
	}
	return nil
}
