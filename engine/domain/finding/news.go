package finding

import "slices"

// NewSince returns the indexes of the findings that have appeared since an earlier point in a case, so that they can be
// announced. An existing finding also counts as new if it now reports a different kind of problem, or names another
// party.
//
// h is the case's history, found holds its current findings, and seq is the last entry at that point, or 0. NewSince
// returns an error if the journal cannot be replayed.
func NewSince(r ConfigLog, h *History, found []Finding, seq int64) (indexes []int, err error) {
	var known []Finding
	if len(found) > 0 && seq > 0 {
		then, err := h.Rewind(seq, h.Entries[seq-1].At)
		if err != nil {
			return nil, err
		}
		known = Find(r, then)
	}

	for i := range found {
		// Match each known finding only once, because a second, new finding may cite the same entries.
		if at := slices.IndexFunc(known, found[i].continues); at >= 0 {
			known = slices.Delete(known, at, at+1)
		} else {
			indexes = append(indexes, i)
		}
	}
	return indexes, nil
}

// continues reports whether f is just a later version of the given finding, and so need not be announced as new. That
// is so if f has the same indicator, cites at least one of the same entries, and names no additional party. A finding
// that blames nobody never continues one that blames somebody, or vice versa.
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
