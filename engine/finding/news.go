package finding

import (
	"slices"

	"github.com/motcua/motcua/engine/internal/history"
	"github.com/motcua/motcua/engine/journal"
)

// NewSince returns the indexes of those findings of a history that are new, or have a new indicator or party, since
// the last of some earlier entries. These are the beginning of its journal. Errors come from history.Of.
func NewSince(r ConfigLog, h *History, found []Finding, earlier []journal.Entry) (indexes []int, err error) {
	var known []Finding
	if len(found) > 0 && len(earlier) > 0 {
		then, err := history.Of(r, h.Versions[0], earlier, earlier[len(earlier)-1].At, h.Versions[1:]...)
		if err != nil {
			return nil, err
		}
		if err := history.Link(h.LoadLinked, then); err != nil {
			return nil, err
		}
		known = Find(r, then)
	}

	for i := range found {
		// A known finding is continued only once, because a second one may cite its entries too.
		if at := slices.IndexFunc(known, found[i].continues); at >= 0 {
			known = slices.Delete(known, at, at+1)
		} else {
			indexes = append(indexes, i)
		}
	}
	return indexes, nil
}

// continues reports whether f has the indicator and some evidence of an earlier finding, and names nobody else.
func (f *Finding) continues(earlier Finding) bool {
	if f.IsRoute() != earlier.IsRoute() {
		return false
	}
	for _, party := range f.Parties {
		isSame := func(p Party) bool {
			return p.District == party.District && p.Unit == party.Unit && p.Officer == party.Officer
		}
		if !slices.ContainsFunc(earlier.Parties, isSame) {
			return false
		}
	}

	wasCited := func(seq int64) bool { return slices.Contains(earlier.Evidence, seq) }
	return f.Indicator == earlier.Indicator && slices.ContainsFunc(f.Evidence, wasCited)
}
