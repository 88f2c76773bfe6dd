package authz

import (
	"context"
	"maps"
	"slices"

	"github.com/google/uuid"

	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/internal/convert/errmap"
	"github.com/motcua/motcua/engine/internal/runtime/txn"
	"github.com/motcua/motcua/engine/internal/storage/record"
	"github.com/motcua/motcua/engine/store"
)

// A Matcher decides whether a search finds a confidential case. values holds the case's search values, from
// [record.ConfidentialSearchValues].
type Matcher func(stored txn.StoredCase, values []store.PrivateValue) bool

// SearchConfidential returns the confidential cases of a district that the caller may see and that matches accepts.
// These cases are not in the search index, so every search has to call SearchConfidential too. Personal values count
// only if the caller may read them. A damaged case is skipped, so that it does not stop every search.
//
// What SearchConfidential reads depends on the caller alone, so the time that it takes reveals no hidden value.
func (c *Checker) SearchConfidential(ctx context.Context, district string, matches Matcher) ([]uuid.UUID, error) {
	ids, err := c.confidentialCases(ctx, district)
	if err != nil {
		return nil, err
	}

	var found []uuid.UUID
	for page := range slices.Chunk(ids, txn.PageSize) {
		cases, err := c.Node.Cases.ReadCases(ctx, store.Keys(district, page))
		if err != nil {
			return nil, errmap.Wrap(err)
		}
		private, err := c.Store.Private(ctx, district, page)
		if err != nil {
			return nil, errmap.Wrap(err)
		}

		for i := range cases {
			if cases[i].Err != nil { // damaged, or opened after the time of the query
				continue
			}
			isFound, err := c.matchConfidential(ctx, cases[i].Stored(), private[i], matches)
			if err != nil {
				return nil, err
			}
			if isFound {
				found = append(found, page[i])
			}
		}
	}
	return found, nil
}

func (c *Checker) matchConfidential(
	ctx context.Context, stored txn.StoredCase, private []store.PrivateValue, matches Matcher,
) (bool, error) {
	mayRead, err := c.MayRead(ctx, stored.Machine, stored.Case)
	if err != nil {
		return false, err
	}
	if !mayRead { // an auditor may still see the case, but without its personal values
		private = nil
	}

	isHidden, err := c.IsHidden(ctx, stored.Machine, stored.Case)
	if err != nil {
		return false, err
	}
	return !isHidden && matches(stored, record.ConfidentialSearchValues(stored.Machine, stored.Case, private)), nil
}

// confidentialCases returns the sorted ids of the confidential cases in a district that the caller may be able to see.
// It loads none of them, so each must still pass [Checker.IsHidden].
//
// Only stored entries count. An officer who gains access through a timeout finds the case once that is recorded.
func (c *Checker) confidentialCases(ctx context.Context, district string) ([]uuid.UUID, error) {
	if c.Who.Service != nil { // a program never sees a confidential case
		return nil, nil
	}
	procedures, err := c.ConfidentialProcedures(ctx, district)
	if err != nil {
		return nil, err
	}
	if len(procedures) == 0 {
		return nil, nil
	}

	seesAll, err := c.seesAll(ctx, district)
	if err != nil {
		return nil, err
	}
	cases := readerCases{procedures: procedures, reader: c.Who.Officer, ids: map[uuid.UUID]bool{}}
	switch {
	case seesAll:
		cases.reader = ""
	case c.actor != "":
		cases.reader = c.actorIn(ctx, district)
	}

	if err := cases.collect(ctx, c.Today.Store, district); err != nil {
		return nil, errmap.Wrap(err)
	}
	return slices.SortedFunc(maps.Keys(cases.ids), record.CompareIDs), nil
}

// readerCases collects the confidential cases to which one officer was given access.
type readerCases struct {
	procedures []string // the result of ConfidentialProcedures
	reader     string   // the officer, or "" to collect all confidential cases
	ids        map[uuid.UUID]bool
}

// collect takes the cases from the district's summaries. Summaries can lag, so it then applies the part of the
// district's log that has not been summarised yet.
func (r *readerCases) collect(ctx context.Context, from store.Store, district string) error {
	// Read the position before the summaries, so that no entry falls between the two.
	heads, err := from.Districts(ctx, district)
	if err != nil {
		return err
	}
	if len(heads) == 0 {
		return nil
	}

	for _, name := range r.procedures {
		query := store.SummaryQuery{District: district, Procedure: name, Reader: r.reader}
		for summary, err := range store.AllSummaries(ctx, from, query) {
			if err != nil {
				return err
			}
			if summary.Group().IsConfidential() {
				r.ids[summary.Case] = true
			}
		}
	}

	for rec, err := range from.Log(ctx, district, heads[0].Summarised) {
		if err != nil {
			return err
		}
		if entry, err := record.DecodeEntry(rec); err == nil { // one damaged case must not stop every search
			r.apply(rec.Case, &entry)
		}
	}
	return nil
}

func (r *readerCases) apply(id uuid.UUID, entry *journal.Entry) {
	admits := slices.ContainsFunc(entry.Readers, func(named journal.Reader) bool { return named.Officer == r.reader })
	mayOpenConfidential := entry.Opening != nil && slices.Contains(r.procedures, entry.Opening.Procedure)

	switch {
	case admits, entry.Kind == journal.Lifted && entry.Officer == r.reader, mayOpenConfidential && r.reader == "":
		r.ids[id] = true
	case entry.Kind == journal.Excluded && entry.Officer == r.reader:
		delete(r.ids, id)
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
