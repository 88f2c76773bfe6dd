package listing

import (
	"context"
	"maps"
	"slices"

	"github.com/motcua/motcua/engine/internal/core/authz"
	"github.com/motcua/motcua/engine/internal/core/casereader"
	"github.com/motcua/motcua/engine/internal/core/lookup"
	"github.com/motcua/motcua/engine/internal/core/snapshot"
	"github.com/motcua/motcua/engine/internal/errmap"
	"github.com/motcua/motcua/engine/internal/node/directory"
	"github.com/motcua/motcua/engine/internal/presenter"
	"github.com/motcua/motcua/engine/internal/record"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view"
)

// Lister lists cases for one call. Its methods take a query that has ids, not names; see [Lister.ResolveQuery]. For
// the district "" they list all that the caller may list.
type Lister struct {
	*snapshot.Snapshot
	rights *authz.Checker
	read   *casereader.Reader
	find   *lookup.Finder
}

// New returns the lister of a call.
func New(s *snapshot.Snapshot, rights *authz.Checker, read *casereader.Reader, find *lookup.Finder) Lister {
	return Lister{Snapshot: s, rights: rights, read: read, find: find}
}

// Item is a case in a list. An item that comes from a summary has only its position until the case is read.
type Item struct {
	// View is the case as the list shows it, and Case is what it was built from.
	View *view.ListedCase
	Case *presenter.Case

	position
	workload       *workload // if set, the case is listed only if it is part of this workload
	needsTextCheck bool      // the private values must still be compared with Query.Text
}

// Key returns the key of the case.
func (item *Item) Key() store.Key { return record.CaseKey(item.log, item.id) }

// LoadedCases returns the cases of those items that are loaded.
func LoadedCases(items []Item) (cases []*presenter.Case) {
	for i := range items {
		if items[i].Case != nil {
			cases = append(cases, items[i].Case)
		}
	}
	return cases
}

// Page returns the cases of one page, and the cursor of the next or "".
func (l *Lister) Page(ctx context.Context, district string, q *view.Query) (page []Item, next string, err error) {
	b := builder{Lister: l, query: q}
	return b.page(ctx, district)
}

// PageWithTakenIn is [Lister.Page] with the cases that the district's desk took in for others, which its logbook of
// applications shows too.
// It keeps to the cases that were received in a period, whenever they were entered.
func (l *Lister) PageWithTakenIn(
	ctx context.Context, district string, q *view.Query, received view.TimeRange,
) (page []Item, next string, err error) {
	b := builder{Lister: l, query: q, addsTakenIn: true, received: received}
	return b.page(ctx, district)
}

// All yields the matching cases in order, whatever the query's limit, until yield returns false.
func (l *Lister) All(ctx context.Context, district string, q *view.Query, yield func(Item) bool) error {
	b := builder{Lister: l, query: q}
	return b.list(ctx, district, yield)
}

// Load returns the items of a page of distinct cases, in the given order. It omits the missing, hidden or damaged ones.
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

// Each visits the cases of a district that match a query, up to its limit, and until visit returns false. It is for
// figures, so it visits no confidential case, whoever the caller is.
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

// CountLogs counts the cases in each group of logs from their summaries, except confidential and [store.Uncounted]
// ones, and returns the counts in the order of the groups. recounted, which may be nil, replaces the counts of logs
// whose stored summaries will not do, because they are behind or the query is about the past. If some logs do not
// answer, CountLogs returns the counts of the others together with the error.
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

// countStored counts the stored summaries of some logs. A district that has left is counted as of that time.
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
