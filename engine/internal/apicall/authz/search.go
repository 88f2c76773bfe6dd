package authz

import (
	"context"
	"slices"

	"github.com/google/uuid"

	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/internal/convert/errmap"
	"github.com/motcua/motcua/engine/internal/storage/record"
	"github.com/motcua/motcua/engine/store"
)

// HiddenMatches returns the confidential cases of a district that a search for any of the terms must skip, because the
// caller is not among their readers. Loading such a case only to discard it would make the search measurably slower,
// and so reveal, for example, who has filed a denunciation.
//
// HiddenMatches therefore loads no match, and makes the same queries whether or not there is one. The result may
// include hidden cases that do not match. The remaining cases must still pass [Checker.IsHidden].
//
// Only stored entries count. An officer who gains access through a timeout finds the case once that is recorded.
func (c *Checker) HiddenMatches(
	ctx context.Context, district string, terms ...store.SearchTerms,
) (map[uuid.UUID]bool, error) {
	seesAll, err := c.seesAll(ctx, district)
	if err != nil {
		return nil, err
	}
	if seesAll {
		return nil, nil
	}

	names, err := c.ConfidentialProcedures(ctx, district)
	if err != nil {
		return nil, err
	}
	var queries []store.SummaryQuery
	for _, name := range names {
		for _, search := range terms {
			queries = append(queries, store.SummaryQuery{District: district, Procedure: name, Search: search})
		}
	}
	if len(queries) == 0 {
		return nil, nil
	}

	hidden := hiddenCases{store: c.Today.Store, officer: c.Who.Officer, ids: map[uuid.UUID]bool{}}
	if c.actor != "" {
		hidden.officer = c.actorIn(ctx, district)
	}
	return hidden.ids, errmap.Wrap(hidden.collect(ctx, district, queries))
}

// hiddenCases collects the confidential cases to which one officer has no access.
type hiddenCases struct {
	store   store.Store
	officer string
	ids     map[uuid.UUID]bool
}

// collect takes the readers from the summaries that the queries select. Summaries can lag, so it then applies the part
// of the district's log that has not been summarised yet.
func (h *hiddenCases) collect(ctx context.Context, district string, queries []store.SummaryQuery) error {
	// Read the position before the summaries, so that no entry falls between the two.
	heads, err := h.store.Districts(ctx, district)
	if err != nil {
		return err
	}
	if len(heads) == 0 {
		return nil
	}

	for _, query := range queries {
		for summary, err := range store.AllSummaries(ctx, h.store, query) {
			if err != nil {
				return err
			}
			if summary.Group().IsConfidential() && !record.NamesReader(&summary, h.officer) {
				h.ids[summary.Case] = true
			}
		}
	}

	for rec, err := range h.store.Log(ctx, district, heads[0].Summarised) {
		if err != nil {
			return err
		}
		if entry, err := record.DecodeEntry(rec); err == nil { // one damaged case must not stop every search
			h.apply(rec.Case, &entry)
		}
	}
	return nil
}

func (h *hiddenCases) apply(id uuid.UUID, entry *journal.Entry) {
	admits := slices.ContainsFunc(entry.Readers, func(r journal.Reader) bool { return r.Officer == h.officer })
	opensConfidential := entry.Kind == journal.Opened && len(entry.Readers) > 0
	excludes := entry.Kind == journal.Excluded && entry.Officer == h.officer

	switch {
	case admits:
		delete(h.ids, id)
	case opensConfidential, excludes:
		h.ids[id] = true
	}
}

// ConfidentialProcedures returns the names of the procedures under which a district may have confidential cases. These
// are the confidential procedures that it has ever run, and the requests that other districts may have sent to it.
func (c *Checker) ConfidentialProcedures(ctx context.Context, district string) ([]string, error) {
	names, err := c.Node.Machines.Confidential(ctx)
	if err != nil {
		return nil, errmap.Wrap(err)
	}
	state, err := c.Districts.ConfigLog(ctx, district)
	if err != nil {
		return nil, err
	}

	org := state.Timeline.Latest()
	takesRequests := org.Province() != "" || len(org.Answers()) > 0
	return slices.DeleteFunc(names, func(name string) bool {
		adoptedName, request := procedure.SplitRequest(name)
		mayBeAsked := request != "" && takesRequests
		return !mayBeAsked && len(state.Timeline.Versions(adoptedName)) == 0
	}), nil
}
