package listing

import (
	"cmp"
	"context"
	"maps"
	"math"
	"slices"
	"time"

	"github.com/google/uuid"

	"github.com/motcua/motcua/engine/auth"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/internal/core/snapshot"
	"github.com/motcua/motcua/engine/internal/errmap"
	"github.com/motcua/motcua/engine/internal/presenter"
	"github.com/motcua/motcua/engine/internal/record"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view"
)

// builder builds a list by merging two sources: cases that were loaded up front, and
// streams of summaries, which give the positions of all other cases. It loads those only
// as far as the caller reads.
type builder struct {
	*Lister
	q            *view.Query
	addsTakenIn  bool // also list what the district's desk took in for others, as its register does
	after        *position
	order        store.Order
	descending   bool
	logCount     int               // how many logs are merged
	search       store.SearchTerms // the parsed Query.Text, or else one of Query.Values
	directBudget int               // how many more cases a text search may load without summaries
	receivers    []string          // the logs of the lineage of Query.TakenInBy
	loaded       []Item
	streams      []*summaryStream

	// The parsed Query.Settled. No case of the period was last changed before settledFrom.
	firstMonth, lastMonth view.Period
	settledFrom           time.Time
}

// page returns the cases of one page, and the cursor of the next or "".
func (b *builder) page(ctx context.Context, district string) (page []Item, next string, err error) {
	err = b.list(ctx, district, func(item Item) bool {
		if b.q.Limit > 0 && len(page) == b.q.Limit {
			next = page[len(page)-1].cursor(b.q.Order)
			return false
		}
		page = append(page, item)
		return true
	})
	if err != nil {
		return page, next, err
	}

	if b.q.FollowUp {
		slices.SortStableFunc(page, func(x, y Item) int { return compareFollowUps(x.View.FollowUp[0], y.View.FollowUp[0]) })
	}
	return page, next, nil
}

// list yields the matching cases of a district in order, until yield returns false. For "" it lists all districts
// that the caller may list.
func (b *builder) list(ctx context.Context, district string, yield func(Item) bool) error {
	if err := b.parseQuery(); err != nil {
		return err
	}
	q := b.q
	logs, err := b.LogsInScope(ctx, b.Source, district)
	if err != nil {
		return err
	}
	logs, err = b.rights.Allowed(ctx, auth.OpCaseList, logs)
	if err != nil {
		return err
	}
	b.logCount = len(logs)
	if q.TakenInBy != "" {
		if b.receivers, err = b.ForLookup().Districts.Logs(ctx, q.TakenInBy); err != nil {
			return err
		}
	}
	collect := b.collectAll
	switch {
	case q.Mine != "":
		collect = b.collectWork
	case q.IDs != nil:
		collect = b.collectNamed
	case q.Text != "":
		collect = b.collectByText
		b.search = parseSearch(b.q.Text)
		b.directBudget = snapshot.PageSize
	case len(q.Values) > 0:
		name := slices.Min(slices.Collect(maps.Keys(q.Values))) // the others only filter
		collect = b.collectByText
		b.search.Prefixes[0] = record.FieldSearchText(name, q.Values[name])
		b.directBudget = snapshot.PageSize
	case q.TakenInBy != "":
		collect = b.collectTakenIn
	case q.FollowUp:
		collect = b.collectFollowUps
	}
	for _, log := range logs {
		if err := collect(ctx, log); err != nil {
			return err
		}
	}
	if q.Mine != "" && len(b.loaded)+len(b.streams) == 0 {
		if isListed, err := b.Districts.ListsOfficer(ctx, logs, q.Mine); !isListed {
			return cmp.Or[error](err, errs.New(errs.ErrNotFound, "no officer «%s»", q.Mine).About(errs.NounOfficer))
		}
	}
	if err := b.collectElsewhere(ctx, district, logs); err != nil {
		return err
	}
	if q.Order == view.ByUrgency {
		for _, s := range b.streams {
			if err := b.collectPastDeadline(ctx, s); err != nil {
				return err
			}
		}
	}
	b.loaded = slices.DeleteFunc(b.loaded, func(item Item) bool {
		return !matchesQuery(q, &item.View.Case) || b.after != nil && !b.follows(*b.after, item.position)
	})
	slices.SortFunc(b.loaded, func(x, y Item) int { return b.compare(x.position, y.position) })
	return b.merge(ctx, yield)
}

// collectExternalCases collects the external cases of a district that match.
func (b *builder) collectExternalCases(ctx context.Context, district string, match func(*presenter.ExternalCase) bool) error {
	all, err := b.ExternalCases(ctx, district)
	for i := range all {
		if d := &all[i]; match(d) {
			b.add(Item{View: &view.ListedCase{Case: d.Summary()}, External: d})
		}
	}
	return err
}

// collectNamed collects the own and external cases of a district that Query.IDs names.
func (b *builder) collectNamed(ctx context.Context, district string) error {
	var ids []uuid.UUID
	for _, text := range b.q.IDs {
		if id, err := uuid.Parse(text); err == nil {
			ids = append(ids, id)
		}
	}
	if len(ids) < len(b.q.IDs) {
		if err := b.collectExternalCases(ctx, district, func(d *presenter.ExternalCase) bool { return slices.Contains(b.q.IDs, d.Code()) }); err != nil {
			return err
		}
	}
	return b.collectProjected(ctx, district, store.Distinct(ids, len(ids)))
}

// collectProjected is collectByID for a list that has not projected the whole district.
func (b *builder) collectProjected(ctx context.Context, district string, ids []uuid.UUID) error {
	for _, id := range ids {
		if err := b.ProjectCase(ctx, store.Key{District: district, Case: id}); err != nil {
			return err
		}
	}
	return b.collectByID(ctx, district, ids)
}

// collectAll collects the external and the own cases of a district.
func (b *builder) collectAll(ctx context.Context, district string) error {
	if !b.q.Own {
		err := b.collectExternalCases(ctx, district, func(*presenter.ExternalCase) bool { return true })
		if err != nil || b.q.External {
			return err
		}
	}
	return b.collectFromSummaries(ctx, district)
}

// collectFromSummaries adds a stream of a district's summaries, and loads the cases whose
// summaries are out of date.
func (b *builder) collectFromSummaries(ctx context.Context, district string) error {
	if err := b.ProjectDistrict(ctx, district); err != nil {
		return err
	}
	changed, err := b.Node.Summaries.Unsummarised(ctx, district)
	if err != nil {
		return errmap.Wrap(err)
	}
	keyed, err := b.withKeyed(ctx, district, nil) // summaries have no key
	if err != nil {
		return err
	}
	s := b.addStream(district, setOf(slices.Concat(changed, keyed)))
	if b.order == store.ByDue && s.Status == store.AnyStatus { // ended cases come last, from a stream of their own
		ended := *s
		s.Status, ended.Status = store.Open, store.Ended
		b.streams = append(b.streams, &ended)
	}
	needsCheck := b.search != store.SearchTerms{}
	if needsCheck && len(changed) > snapshot.PageSize { // no node writes summaries, or the query is about the past
		ids, err := b.searchIDs(ctx, district, math.MaxInt32)
		if err != nil {
			return err
		}
		found := setOf(ids)
		changed = slices.DeleteFunc(changed, func(id uuid.UUID) bool { return !found[id] })
		needsCheck = false
	}
	before := len(b.loaded)
	err = b.collectByID(ctx, district, store.Distinct(append(changed, keyed...), len(changed)+len(keyed)))
	for i := before; i < len(b.loaded); i++ {
		b.loaded[i].needsTextCheck = needsCheck
	}
	return err
}

// addStream adds a stream of a district's summaries that skips the loaded cases.
func (b *builder) addStream(district string, loaded map[uuid.UUID]bool) *summaryStream {
	s := &summaryStream{more: true, loaded: loaded, matches: b.matchesSummary, SummaryQuery: store.SummaryQuery{
		District: district, Procedure: b.q.Procedure, State: b.q.State, Outcome: b.q.Outcome, Unit: b.q.Unit, Officer: b.q.Officer,
		Due: store.TimeRange(b.q.Due), Opened: store.TimeRange(b.q.Opened), Changed: store.TimeRange(b.q.Changed), Search: b.search,
		Order: b.order, Descending: b.descending, Limit: b.batchSize()/b.logCount + 1,
	}}
	switch {
	case b.q.Open || b.q.FollowUp || AsksForLoops(b.q) || b.q.Task != "":
		s.Status = store.Open
	case b.q.Ended:
		s.Status = store.Ended
	}
	if s.Outcome == string(procedure.Cancelled) {
		s.Outcome = "" // a voided case may be stored as uncounted, so matchesSummary decides
	}
	if b.q.Overdue {
		s.Late = b.At
	}
	if b.q.Settled != "" && s.Changed.From.Before(b.settledFrom) {
		s.Changed.From = b.settledFrom
	}
	if b.after != nil && !b.after.isOverdue {
		s.After = b.pageKey(*b.after, district)
	}
	b.streams = append(b.streams, s)
	return s
}

// collectPastDeadline takes the cases that have passed a deadline out of a stream, and loads them, because a summary
// does not say which deadline that was. For the cases that remain, the orders by urgency and by due date are the same.
func (b *builder) collectPastDeadline(ctx context.Context, s *summaryStream) error {
	if s.Status == store.Ended {
		return nil
	}
	pastDue := s.SummaryQuery // includes a missed target, which makes nobody late
	pastDue.Due.Until = calendar.Sooner(pastDue.Due.Until, b.At)
	late := s.SummaryQuery // includes a suspended case, which has no due date
	late.Late = b.At
	var ids []uuid.UUID
	for _, query := range []store.SummaryQuery{pastDue, late} {
		for summary, err := range store.AllSummaries(ctx, b.Store, query) {
			if err != nil {
				return errmap.Wrap(err)
			}
			if s.includes(&summary) {
				s.loaded[summary.Case] = true
				ids = append(ids, summary.Case)
			}
		}
	}
	before := len(b.loaded)
	err := b.collectByID(ctx, s.District, ids)
	for i := before; i < len(b.loaded); i++ {
		b.loaded[i].workload = s.workload
	}
	return err
}

func setOf(ids []uuid.UUID) map[uuid.UUID]bool {
	set := make(map[uuid.UUID]bool, len(ids))
	for _, id := range ids {
		set[id] = true
	}
	return set
}

// batchSize returns how many cases are read at a time.
func (b *builder) batchSize() int {
	if b.q.Limit > 0 {
		return min(b.q.Limit+1, snapshot.PageSize)
	}
	return snapshot.PageSize
}

// collectByID loads cases of a district.
func (b *builder) collectByID(ctx context.Context, district string, ids []uuid.UUID) error {
	for chunk := range slices.Chunk(ids, snapshot.PageSize) {
		keys := make([]store.Key, len(chunk))
		for i, id := range chunk {
			keys[i] = store.Key{District: district, Case: id}
		}
		found, err := b.loadItems(ctx, keys)
		if err != nil {
			return err
		}
		for _, item := range found {
			if item.View != nil {
				b.add(item)
			}
		}
	}
	return nil
}

// add adds a loaded case.
func (b *builder) add(item Item) {
	item.position = b.positionOf(item.View)
	b.loaded = append(b.loaded, item)
}

// decode returns the item for a row, without its position. That of a hidden case has a nil view.
func (b *builder) decode(ctx context.Context, row *store.Row) (Item, error) {
	loaded, err := b.DecodeRow(ctx, row)
	if err != nil {
		return Item{}, err
	}
	if isHidden, err := b.rights.IsHidden(ctx, loaded.Machine, loaded.Case); err != nil || isHidden {
		return Item{}, err
	}
	d, err := b.read.Describe(ctx, loaded)
	if err != nil {
		return Item{}, err
	}
	return Item{View: &view.ListedCase{Case: d.Summary()}, Own: d}, nil
}

// loadItems loads cases. The item of a missing or hidden case has a nil view.
func (b *builder) loadItems(ctx context.Context, keys []store.Key) ([]Item, error) {
	rows, err := b.Node.Cases.Rows(ctx, keys)
	if err != nil {
		return nil, errmap.Wrap(err)
	}
	found := make([]Item, len(rows))
	for i := range rows {
		if rows[i].Seq == 0 {
			continue
		}
		if found[i], err = b.decode(ctx, &rows[i]); err != nil {
			return nil, err
		}
	}
	return found, nil
}

// merge yields the loaded cases and those of the streams in one order.
func (b *builder) merge(ctx context.Context, yield func(Item) bool) error {
	for {
		var batch []Item
		var keys []store.Key
		for len(batch) < b.batchSize() {
			item, ok, err := b.next(ctx)
			if err != nil {
				return err
			}
			if !ok {
				break
			}
			if batch = append(batch, item); item.View == nil {
				keys = append(keys, store.Key{District: item.log, Case: uuid.MustParse(item.id)})
			}
		}
		if len(batch) == 0 {
			return nil
		}
		items, err := b.loadItems(ctx, keys)
		if err != nil {
			return err
		}
		for _, item := range batch {
			if item.View == nil {
				items[0].position = item.position
				items[0].workload = item.workload
				item, items = items[0], items[1:]
			}
			if item.View == nil || item.workload != nil && !item.workload.includes(&item) || !matchesQuery(b.q, &item.View.Case) || !b.matchesValues(&item) {
				continue
			}
			if b.q.TakenInBy != "" && !slices.Contains(b.receivers, item.View.TakenInBy) {
				continue
			}
			matches, err := b.matchesText(ctx, &item)
			if err != nil {
				return err
			}
			if !matches {
				continue
			}
			matches, err = b.matchesHistory(ctx, &item)
			if err != nil {
				return err
			}
			if !matches {
				continue
			}
			if !yield(item) {
				return nil
			}
		}
	}
}

// next removes and returns the first remaining item.
func (b *builder) next(ctx context.Context) (first Item, ok bool, err error) {
	var from *summaryStream
	if len(b.loaded) > 0 {
		first, ok = b.loaded[0], true
	}
	for _, s := range b.streams {
		if err := s.fill(ctx, b.Store); err != nil {
			return first, false, err
		}
		if len(s.positions) > 0 && (!ok || b.follows(s.positions[0], first.position)) {
			first = Item{position: s.positions[0], workload: s.workload}
			ok = true
			from = s
		}
	}
	switch {
	case from != nil:
		from.positions = from.positions[1:]
	case ok:
		b.loaded = b.loaded[1:]
	}
	return first, ok, nil
}

// summaryStream reads the summaries of one district page by page.
type summaryStream struct {
	store.SummaryQuery
	loaded    map[uuid.UUID]bool // cases to skip, because they were loaded
	workload  *workload          // nil unless the query has Mine
	matches   func(*store.Summary) bool
	positions []position
	more      bool
}

// includes reports whether the stream yields the case of a summary.
func (s *summaryStream) includes(summary *store.Summary) bool {
	return !s.loaded[summary.Case] && s.matches(summary) && (s.workload == nil || s.workload.mayInclude(summary))
}

// fill reads more pages while the stream has no position left.
func (s *summaryStream) fill(ctx context.Context, from store.Summaries) error {
	for len(s.positions) == 0 && s.more {
		rows, err := from.Summaries(ctx, s.SummaryQuery)
		if err != nil {
			return errmap.Wrap(err)
		}
		for i := range rows {
			m := rows[i].PageKey(s.Order)
			s.After = &m
			if s.includes(&rows[i]) {
				s.positions = append(s.positions, position{at: m.At, log: s.District, id: m.Case.String()})
			}
		}
		s.more = len(rows) == s.Limit
		s.Limit = min(2*s.Limit, snapshot.PageSize) // the last page was not enough
	}
	return nil
}
