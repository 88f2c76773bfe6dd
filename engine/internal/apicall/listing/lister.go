package listing

import (
	"context"
	"maps"
	"slices"

	"github.com/motcua/motcua/engine/internal/apicall/authz"
	"github.com/motcua/motcua/engine/internal/apicall/casereader"
	"github.com/motcua/motcua/engine/internal/apicall/lookup"
	"github.com/motcua/motcua/engine/internal/apicall/snapshot"
	"github.com/motcua/motcua/engine/internal/convert/errmap"
	"github.com/motcua/motcua/engine/internal/convert/presenter"
	"github.com/motcua/motcua/engine/internal/runtime/directory"
	"github.com/motcua/motcua/engine/internal/storage/record"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view"
)

// Lister lists and searches cases for one API call.
//
// The filters in a query must hold ids, not names, so pass user input through [Lister.ResolveQuery] first. In the
// methods that take a query, an empty district means all the districts whose cases the caller may list.
type Lister struct {
	*snapshot.Snapshot
	rights *authz.Checker
	read   *casereader.Reader
	find   *lookup.Finder
	// lastPast caches the last result of [Lister.Past]. Keeping those of all districts would take too much memory.
	lastPast Past
}

// New returns a Lister for the API call that s belongs to.
func New(s *snapshot.Snapshot, rights *authz.Checker, read *casereader.Reader, find *lookup.Finder) Lister {
	return Lister{Snapshot: s, rights: rights, read: read, find: find}
}

// Item is one case in a list. While the list is being built, an item may hold only its sort key, and View and Case are
// nil until the case is loaded.
type Item struct {
	// View is the case as shown in the list. Case is the data from which View was built.
	View *view.ListedCase
	Case *presenter.Case

	position
	workload       *workload // if not nil, list the case only if it is part of this officer's work
	needsTextCheck bool      // whether the personal data must still be compared with Query.Text
}

// Key returns the key under which the item's case is stored.
func (item *Item) Key() store.Key { return record.CaseKey(item.log, item.id) }

// LoadedCases returns the cases in items, skipping any item whose case is not loaded.
func LoadedCases(items []Item) (cases []*presenter.Case) {
	for i := range items {
		if items[i].Case != nil {
			cases = append(cases, items[i].Case)
		}
	}
	return cases
}

// Page returns one page of the cases that match q. It also returns the cursor for the following page, or "" if this
// page is the last.
func (l *Lister) Page(ctx context.Context, district string, q *view.Query) (page []Item, next string, err error) {
	b := builder{Lister: l, query: q}
	return b.page(ctx, district)
}

// PageWithTakenIn returns one page of a district's register of received applications. It is like [Lister.Page], but
// also includes the cases that the district's front desk received on behalf of other districts. It lists only the cases
// whose time of receipt is within the given range, even if they were entered later.
func (l *Lister) PageWithTakenIn(
	ctx context.Context, district string, q *view.Query, received view.TimeRange,
) (page []Item, next string, err error) {
	b := builder{Lister: l, query: q, addsTakenIn: true, received: received}
	return b.page(ctx, district)
}

// All passes each case that matches q to the callback, in order, until the callback returns false. It does not stop at
// q.Limit.
func (l *Lister) All(ctx context.Context, district string, q *view.Query, yield func(Item) bool) error {
	b := builder{Lister: l, query: q}
	return b.list(ctx, district, yield)
}

// Load loads the cases with the given distinct keys, and returns them as list items in the same order. It omits cases
// that are missing, corrupt or hidden from the caller.
func (l *Lister) Load(ctx context.Context, keys []store.Key) ([]Item, error) {
	if err := l.ProjectCases(ctx, keys...); err != nil {
		return nil, err
	}

	b := builder{Lister: l, query: new(view.Query)}
	for page := range slices.Chunk(keys, snapshot.PageSize) {
		if err := b.collectByKey(ctx, page); err != nil {
			return nil, err
		}
	}
	return b.loaded, nil
}

// Each calls visit for each of a district's cases that matches q, until visit returns false or q.Limit is reached. It
// is meant for statistics, so it skips confidential cases even if the caller may read them.
func (l *Lister) Each(ctx context.Context, district string, q view.Query, visit func(*presenter.Case) bool) error {
	visited := 0
	return l.All(ctx, district, &q, func(item Item) bool {
		if item.Case.Machine.Confidential {
			return true
		}

		visited++
		wantsMore := visit(item.Case)
		return wantsMore && visited != q.Limit // a limit of 0 is never reached
	})
}

// CountLogs returns case counts for reports, computed from the stored case summaries. It takes groups of district ids,
// and returns the counts for each group. It omits confidential cases, and voided cases marked [store.Uncounted].
//
// The map, which may be nil, overrides the counts of individual districts, such as those whose summaries are stale. If
// some districts are unreachable, CountLogs returns the counts of the others together with an error.
func (l *Lister) CountLogs(
	ctx context.Context, groups [][]string, recounted map[string][]store.Count,
) ([][]store.Count, error) {
	parts, err := directory.Gather(ctx, l.Node.Directory, slices.Concat(groups...), l.countStored)

	byLog := map[string][]store.Count{}
	for _, part := range parts {
		maps.Copy(byLog, part)
	}
	maps.Copy(byLog, recounted)

	byGroup := make([][]store.Count, len(groups))
	for i, logs := range groups {
		for _, log := range logs {
			byGroup[i] = append(byGroup[i], byLog[log]...)
		}
	}
	return byGroup, errmap.Wrap(err)
}

// countStored returns case counts for the named districts, computed from their stored case summaries.
//
// A district may have been relocated to another database, where its cases continue. It is counted as of the relocation,
// so that the stale copies here do not appear to become late.
func (l *Lister) countStored(ctx context.Context, logs []string) (map[string][]store.Count, error) {
	counts, err := l.Node.Summaries.Count(ctx, logs, l.At)
	if err != nil {
		return nil, err
	}

	hasLateCase := func(group store.Count) bool { return group.Late > 0 }
	for _, log := range logs {
		if !slices.ContainsFunc(counts[log], hasLateCase) || !l.Node.ConfigLogs.HasLeft(ctx, log) {
			continue
		}
		state, err := l.Node.ConfigLogs.Get(ctx, log)
		if err != nil {
			return nil, err
		}
		then, err := l.Node.Summaries.Count(ctx, []string{log}, state.KnownUntil(l.At))
		if err != nil {
			return nil, err
		}
		counts[log] = then[log]
	}
	return counts, nil
}
