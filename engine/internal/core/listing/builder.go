package listing

import (
	"context"
	"errors"
	"maps"
	"math"
	"slices"

	"github.com/google/uuid"

	"github.com/motcua/motcua/engine/auth"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/internal/core/snapshot"
	"github.com/motcua/motcua/engine/internal/errmap"
	"github.com/motcua/motcua/engine/internal/node/txn"
	"github.com/motcua/motcua/engine/internal/record"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view"
)

// builder builds a list by merging two sources: cases that were loaded up front, and
// streams of summaries, which give the positions of all other cases. It loads those only
// as far as the caller reads.
type builder struct {
	*Lister
	query        *view.Query
	addsTakenIn  bool           // also list what the district's desk took in for others, as its logbook does
	received     view.TimeRange // the logbook's period, which must contain the receipt from which a case counts
	after        *position      // the parsed Query.After, or nil for the first page
	order        store.Order
	descending   bool
	logCount     int               // how many logs are merged
	search       store.SearchTerms // the parsed Query.Text, or else one of Query.Values
	office       string            // what precedes the day, if Query.Text is a number
	successors   []store.Key       // the cases to which the case with that number was transferred
	directBudget int               // how many more cases a text search may load without summaries
	receivers    []string          // the logs of the lineage of ReportFilter.TakenInBy
	passers      []string          // the lineage for which ReportFilter.PassedIn counts, or nil for the total
	loaded       []Item
	streams      []*summaryStream
	worklist     *view.Worklist // if set, a work list fills it instead of adding streams

	// These are the parsed fields of the query.
	onTimeIn, missedIn, overrunIn, passedIn                 period
	receivedIn, pendingAfter, measuredIn, workedIn, foundIn period
}

// page returns the cases of one page, and the cursor of the next or "".
func (b *builder) page(ctx context.Context, district string) (page []Item, next string, err error) {
	err = b.list(ctx, district, func(item Item) bool {
		// A case beyond the limit only proves that there is another page.
		if b.query.Limit > 0 && len(page) == b.query.Limit {
			next = page[len(page)-1].cursor(b.query.Order)
			return false
		}
		page = append(page, item)
		return true
	})
	if err != nil {
		return page, next, err
	}

	// Follow-ups are ordered by the rank of their first finding. Only the page can be sorted so, because the caller's
	// findings are known only once a case is loaded. The cursor was taken before this changes the order.
	if b.query.Report.FollowUp {
		slices.SortStableFunc(page, func(x, y Item) int {
			return compareFollowUps(x.View.FollowUp[0], y.View.FollowUp[0])
		})
	}
	return page, next, nil
}

// list yields the matching cases of a district in order, until yield returns false. For "" it lists all districts
// that the caller may list.
func (b *builder) list(ctx context.Context, district string, yield func(Item) bool) error {
	if err := b.parseQuery(); err != nil {
		return err
	}
	if err := b.collect(ctx, district); err != nil {
		return err
	}

	// The store sorts by due date. Urgency differs from that for the cases past a deadline, so load and sort those
	// here.
	if b.query.Order == view.ByUrgency {
		for _, stream := range b.streams {
			if err := b.collectPastDeadline(ctx, stream); err != nil {
				return err
			}
		}
	}

	// The streams are filtered and sorted by the store, and start after the cursor. Do the same for the loaded cases.
	// merge applies matchesQuery again; here it just leaves fewer cases to sort.
	b.loaded = slices.DeleteFunc(b.loaded, func(item Item) bool {
		isOnEarlierPage := b.after != nil && !b.follows(*b.after, item.position)
		return isOnEarlierPage || !matchesQuery(b.query, &item.View.Case)
	})
	slices.SortFunc(b.loaded, func(x, y Item) int { return b.compare(x.position, y.position) })

	return b.merge(ctx, yield)
}

// collect fills b.loaded and b.streams from the logs of a district that the caller may list, and with what a desk took
// in for other districts.
func (b *builder) collect(ctx context.Context, district string) error {
	logs, err := b.LogsInScope(ctx, b.Source, district)
	if err != nil {
		return err
	}
	// A district may have passed the cases of others. Its units count only its own.
	if b.query.Report.PassedIn != "" && district != "" && b.query.Report.Charged == "" {
		b.passers = logs
		logs, err = b.LogsInScope(ctx, b.Source, "")
		if err != nil {
			return err
		}
	}
	logs, err = b.rights.Allowed(ctx, auth.OpCaseList, logs)
	if err != nil {
		return err
	}
	b.logCount = len(logs)

	// The filter covers the whole lineage, because a desk inherits what the districts that it continues took in. That
	// is today's lineage even in a query about the past, as it is for the desk's rights.
	if b.query.Report.TakenInBy != "" {
		b.receivers, err = b.ForLookup().Districts.Logs(ctx, b.query.Report.TakenInBy)
		if err != nil {
			return err
		}
	}

	collectLog := b.prepareCollector()
	if err := b.findSuccessors(ctx, logs); err != nil {
		return err
	}
	for _, log := range logs {
		if err := collectLog(ctx, log); err != nil {
			return err
		}
	}

	// An empty worklist may mean that there is no such officer, which is an error. One who has a post in a unit has
	// a stream for it, even if they have no work, so they need no such check.
	foundNothing := len(b.loaded) == 0 && len(b.streams) == 0
	if b.query.Mine != "" && foundNothing {
		if err := b.checkOfficerIsListed(ctx, logs); err != nil {
			return err
		}
	}

	return b.collectElsewhere(ctx, district, logs)
}

// prepareCollector returns the function that collects the candidates of one log for the query. For a search it also
// sets the terms. The order of the branches is the precedence of the query's fields.
func (b *builder) prepareCollector() func(ctx context.Context, log string) error {
	query := b.query
	switch {
	case query.Mine != "":
		return b.collectWork
	case query.IDs != nil:
		return b.collectNamed
	case query.Text != "":
		b.search, b.office = parseSearch(query.Text)
		b.directBudget = snapshot.PageSize
		return b.collectByText
	case len(query.Values) > 0:
		// A case must have all the values, so a search for one finds every candidate. matchesValues checks them all.
		field := slices.Min(slices.Collect(maps.Keys(query.Values)))
		b.search.Prefixes[0] = record.FieldSearchText(field, query.Values[field])
		b.directBudget = snapshot.PageSize
		return b.collectByText
	case query.Report.TakenInBy != "":
		return b.collectTakenIn
	case query.Report.FollowUp:
		return b.collectFollowUps
	default:
		return b.collectFromSummaries
	}
}

// checkOfficerIsListed returns an ErrNotFound unless one of the logs lists the officer Query.Mine. A log that cannot be
// read matters only if no other lists them.
func (b *builder) checkOfficerIsListed(ctx context.Context, logs []string) error {
	isListed, err := b.Districts.ListsOfficer(ctx, logs, b.query.Mine)
	if isListed {
		return nil
	}
	if err != nil {
		return err
	}
	return errs.New(errs.ErrNotFound, "no officer «%s»", b.query.Mine).About(errs.NounOfficer)
}

// collectNamed collects the cases of a district that Query.IDs names.
func (b *builder) collectNamed(ctx context.Context, district string) error {
	var ids []uuid.UUID
	for _, text := range b.query.IDs {
		if id, err := uuid.Parse(text); err == nil {
			ids = append(ids, id)
		}
	}
	return b.collectProjected(ctx, district, store.Distinct(ids, len(ids)))
}

// collectProjected is collectByID for a list that has not projected the whole district. It first brings each case up
// to the time of the query.
func (b *builder) collectProjected(ctx context.Context, district string, ids []uuid.UUID) error {
	for page := range slices.Chunk(ids, snapshot.PageSize) {
		if err := b.ProjectCases(ctx, store.Keys(district, page)...); err != nil {
			return err
		}
		if err := b.collectByID(ctx, district, page); err != nil {
			return err
		}
	}
	return nil
}

// collectFromSummaries adds the streams of a district's summaries. It loads the cases whose summaries are out of date,
// and those whose key is Query.Text.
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

	b.separateEnded(b.addStream(district, setOf(slices.Concat(changed, keyed))))

	// The store applies a search only to the streams, so each changed case must be checked later.
	// There are many if no node writes summaries, or if the query is about the past. One search
	// of the index then selects them, instead of a read of each one's private values.
	needsTextCheck := b.search != store.SearchTerms{}
	if needsTextCheck && len(changed) > snapshot.PageSize {
		ids, err := b.searchIDs(ctx, district, math.MaxInt32)
		if err != nil {
			return err
		}
		isFound := setOf(ids)
		changed = slices.DeleteFunc(changed, func(id uuid.UUID) bool { return !isFound[id] })
		needsTextCheck = false
	}

	firstNew := len(b.loaded)
	toLoad := store.Distinct(append(changed, keyed...), len(changed)+len(keyed))
	if err := b.collectByID(ctx, district, toLoad); err != nil {
		return err
	}
	// This marks the keyed cases too, which does no harm: matchesText accepts those before it reads the mark.
	for i := firstNew; i < len(b.loaded); i++ {
		b.loaded[i].needsTextCheck = needsTextCheck
	}
	return nil
}

func setOf(ids []uuid.UUID) map[uuid.UUID]bool {
	set := make(map[uuid.UUID]bool, len(ids))
	for _, id := range ids {
		set[id] = true
	}
	return set
}

// batchSize returns how many cases are read at a time. It is one more than a page, to see whether another follows.
func (b *builder) batchSize() int {
	if b.query.Limit > 0 {
		return min(b.query.Limit+1, snapshot.PageSize)
	}
	return snapshot.PageSize
}

// collectByID loads distinct cases of a district into b.loaded. It skips those that are missing, hidden or damaged.
func (b *builder) collectByID(ctx context.Context, district string, ids []uuid.UUID) error {
	for chunk := range slices.Chunk(ids, snapshot.PageSize) {
		if err := b.collectByKey(ctx, store.Keys(district, chunk)); err != nil {
			return err
		}
	}
	return nil
}

// collectByKey is collectByID for one page of cases, which may be in several districts.
func (b *builder) collectByKey(ctx context.Context, page []store.Key) error {
	items, err := b.loadItems(ctx, page)
	if err != nil {
		return err
	}

	for _, item := range items {
		if item.View != nil {
			b.add(item)
		}
	}
	return nil
}

// add adds a loaded case.
func (b *builder) add(item Item) {
	item.position = b.positionOf(item.View)
	b.loaded = append(b.loaded, item)
}

// newItem returns the item for a case, without its position. That of a hidden case has a nil view.
func (b *builder) newItem(ctx context.Context, stored txn.StoredCase) (Item, error) {
	isHidden, err := b.rights.IsHidden(ctx, stored.Machine, stored.Case)
	if err != nil {
		return Item{}, err
	}
	if isHidden {
		return Item{}, nil
	}

	own, err := b.read.Describe(ctx, stored)
	if err != nil {
		return Item{}, err
	}
	isApplication := own.File.CountsAsApplication() && !own.Machine.Confidential
	return Item{View: &view.ListedCase{Case: own.Summary(), IsApplication: isApplication}, Case: own}, nil
}

// loadItems returns one item for each of some distinct keys, in the same order. The item of a missing, hidden or
// damaged case has a nil view.
func (b *builder) loadItems(ctx context.Context, keys []store.Key) ([]Item, error) {
	page, err := b.Node.Cases.ReadCases(ctx, keys)
	if err != nil {
		return nil, errmap.Wrap(err)
	}

	items := make([]Item, len(page))
	missing := map[string][]uuid.UUID{} // by district
	for i := range page {
		read := &page[i]
		switch {
		case errors.Is(read.Err, store.ErrNotFound):
			missing[keys[i].District] = append(missing[keys[i].District], keys[i].Case)
		case read.Err != nil: // the only other error of a single case is store.ErrCorrupt
			err = b.leaveOutDamaged(ctx, keys[i], read)
		default:
			items[i], err = b.newItem(ctx, read.Stored())
		}
		if err != nil {
			return nil, err
		}
	}

	// A missing case may have lost its journal, and must then be reported as damaged.
	for _, district := range slices.Sorted(maps.Keys(missing)) {
		if err := b.leaveOutVanished(ctx, district, missing[district]); err != nil {
			return nil, err
		}
	}
	return items, nil
}

// leaveOutVanished is leaveOutDamaged for those of some missing cases of which only the summary is left. The others do
// not exist, or did not at the time of the query.
func (b *builder) leaveOutVanished(ctx context.Context, district string, missing []uuid.UUID) error {
	vanished, err := record.Vanished(ctx, b.Today.Store, district, missing)
	if err != nil {
		return errmap.Wrap(err)
	}

	for _, damage := range vanished {
		key := store.Key{District: district, Case: damage.Case}
		b.Today.Node.Scheduler.NoteDamage(key)
		b.LeaveOutDamaged(key, "", damage)
	}
	return nil
}

// leaveOutDamaged has the response say that it lacks a damaged case.
func (b *builder) leaveOutDamaged(ctx context.Context, key store.Key, read *txn.Read) error {
	// The number of a case that a search has found would tell whose name it has, which takes the right to read that.
	op := auth.OpCaseList
	if b.query.Text != "" && !read.Row.Number.EndsWith(b.search.NumberEnd) {
		op = auth.OpCasePersonal
	}
	number, err := b.rights.NumberOfDamaged(ctx, op, key)
	if err != nil {
		return err
	}

	b.LeaveOutDamaged(key, number, read.Err)
	return nil
}
