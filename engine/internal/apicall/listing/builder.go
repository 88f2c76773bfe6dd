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
	"github.com/motcua/motcua/engine/internal/apicall/snapshot"
	"github.com/motcua/motcua/engine/internal/convert/errmap"
	"github.com/motcua/motcua/engine/internal/runtime/txn"
	"github.com/motcua/motcua/engine/internal/storage/record"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view"
)

// builder holds the state for running one list query. It merges two sorted sources: cases that were loaded up front,
// and streams of case summaries. A case from a stream is loaded only when the list reaches it.
type builder struct {
	*Lister
	query       *view.Query
	addsTakenIn bool           // also list the cases that the district's front desk received for other districts
	received    view.TimeRange // if set, list only the cases that were received in this period
	after       *position      // the parsed Query.After, or nil for the first page
	order       store.Order
	descending  bool
	exactFirst  bool              // list the exact matches of Query.Text before the other cases
	ranksParts  bool              // after the exact matches, list those with the diacritical marks of Query.Text
	logCount    int               // the number of districts whose cases are merged
	search      store.SearchTerms // the parsed Query.Text, or else one value from Query.Values
	spaced      store.SearchTerms // the parsed Query.Text, with spaces for its apostrophes and hyphens
	// office is set if Query.Text is a case number. A case number includes an office's code, such as "H29.12", and this
	// field holds that code in normalised form: "h2912".
	office       string
	successors   []store.Key // if Query.Text is a case number, the cases to which that case was transferred
	directBudget int         // how many more matches a text search may load up front, before it uses streams
	receivers    []string    // the district whose front desk ReportFilter.TakenInBy names, and those merged into it
	passers      []string    // ReportFilter.PassedIn lists buck-passing by these districts, or by any if nil
	loaded       []Item
	streams      []*summaryStream
	worklist     *view.Worklist // if not nil, an officer's work is collected here instead of in streams

	// countsSummaries makes the streams count cases instead of listing them; see [builder.countInStreams].
	countsSummaries bool
	counted         int

	// units holds, by district, Query.Unit and the units under it. It is set only for ReportFilter.SubUnits.
	units map[string][]string

	// These are the parsed period filters of query.Report.
	onTimeIn, postponedIn, missedIn, overrunIn, passedIn    period
	receivedIn, pendingAfter, measuredIn, workedIn, foundIn period
}

// page runs the query and returns one page of cases. It also returns the cursor for the following page, or "" if this
// page is the last.
func (b *builder) page(ctx context.Context, district string) (page []Item, next string, err error) {
	err = b.list(ctx, district, func(item Item) bool {
		// A case beyond the limit is not returned, but shows that there is another page.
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

	// FollowUp lists the cases with findings that a unit's head should look into. Sort them by their most important
	// finding. Findings are known only for loaded cases, so only this page can be sorted. The cursor is already set,
	// and is not affected.
	if b.query.Report.FollowUp {
		slices.SortStableFunc(page, func(x, y Item) int {
			return compareFollowUps(x.View.FollowUp[0], y.View.FollowUp[0])
		})
	}
	return page, next, nil
}

// list runs the query and calls yield for each matching case in order, until yield returns false. An empty district
// means all the districts whose cases the caller may list.
func (b *builder) list(ctx context.Context, district string, yield func(Item) bool) error {
	if err := b.parseQuery(); err != nil {
		return err
	}
	if err := b.collect(ctx, district); err != nil {
		return err
	}

	if b.countsSummaries {
		if err := b.countInStreams(ctx); err != nil {
			return err
		}
	}

	// The store cannot sort by urgency, only by due date. The two orders differ for cases that are past a deadline, so
	// sort those cases here.
	if b.query.Order == view.ByUrgency {
		for _, stream := range b.streams {
			if err := b.collectPastDeadline(ctx, stream); err != nil {
				return err
			}
		}
	}

	b.prepareRanking()
	if err := b.sortLoaded(ctx, 0); err != nil {
		return err
	}
	return b.merge(ctx, yield)
}

// sortLoaded puts b.loaded in list order. The cases from index firstNew on have not been ranked yet.
func (b *builder) sortLoaded(ctx context.Context, firstNew int) error {
	if b.exactFirst {
		if err := b.rankMatches(ctx, b.loaded[firstNew:]); err != nil {
			return err
		}
	}

	// Cases come from store queries (b.streams) and from memory (b.loaded). The store filters and sorts its results,
	// and skips earlier pages. Do the same for b.loaded. b.merge applies matchesQuery again, so applying it here only
	// saves sorting.
	b.loaded = slices.DeleteFunc(b.loaded, func(item Item) bool {
		isOnEarlierPage := b.after != nil && !b.follows(*b.after, item.position)
		return isOnEarlierPage || !b.matchesQuery(&item)
	})
	slices.SortFunc(b.loaded, func(x, y Item) int { return b.compare(x.position, y.position) })
	return nil
}

// collect finds the cases that may match the query. It puts some directly in b.loaded, and adds to b.streams the
// readers that supply the rest page by page.
//
// It searches the given district, or all districts if district is "", but only where the caller may list cases. For
// some queries it also finds the cases that the district's front desk received for other districts.
func (b *builder) collect(ctx context.Context, district string) error {
	logs, err := b.LogsInScope(ctx, b.Source, district)
	if err != nil {
		return err
	}
	// PassedIn selects the cases in which the given district passed the buck. These may belong to other districts, so
	// search all districts. The exception is a query about one unit (Charged): for a unit, reports count only the cases
	// of its own district.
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

	// TakenInBy selects the cases that one district's front desk received. Include the desks of districts that were
	// merged into that district. Use today's mergers even in a query about the past, as the permission checks do.
	if b.query.Report.TakenInBy != "" {
		b.receivers, err = b.ForLookup().Districts.Logs(ctx, b.query.Report.TakenInBy)
		if err != nil {
			return err
		}
	}

	if err := b.findSubUnits(ctx, logs); err != nil {
		return err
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

	// Mine selects one officer's work. If nothing was found, the officer may not exist, so check that.
	foundNothing := len(b.loaded) == 0 && len(b.streams) == 0
	if b.query.Mine != "" && foundNothing {
		if err := b.checkOfficerIsListed(ctx, logs); err != nil {
			return err
		}
	}

	return b.collectElsewhere(ctx, district, logs)
}

// prepareCollector chooses the function that gathers the query's candidate cases from one district. For a search, it
// also sets b.search. If the query sets several of the fields below, the first one determines the function.
func (b *builder) prepareCollector() func(ctx context.Context, log string) error {
	query := b.query
	switch {
	case query.Mine != "":
		return b.collectWork
	case query.IDs != nil:
		return b.collectNamed
	case query.Text != "":
		b.search, b.office = parseSearch(query.Text)
		b.spaced, _ = parseSearch(record.Spaced(query.Text))
		b.directBudget = snapshot.PageSize
		return b.collectByText
	case len(query.Values) > 0:
		// A case must have all the values, so searching for any one of them finds every candidate. matchesValues checks
		// the rest.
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

// checkOfficerIsListed returns ErrNotFound unless the officer named by Query.Mine exists in one of the districts in
// logs. A failure to read a district is returned only if no other district has the officer.
func (b *builder) checkOfficerIsListed(ctx context.Context, logs []string) error {
	isListed, err := b.Districts.ListsOfficer(ctx, logs, b.query.Mine)
	if isListed {
		return nil
	}
	if err != nil {
		return err
	}
	return errs.New(errs.ErrNotFound, "no officer “%s”", b.query.Mine).About(errs.NounOfficer)
}

// collectNamed loads the cases in Query.IDs from one district into b.loaded. It ignores malformed and repeated ids.
func (b *builder) collectNamed(ctx context.Context, district string) error {
	var ids []uuid.UUID
	for _, text := range b.query.IDs {
		if id, err := uuid.Parse(text); err == nil {
			ids = append(ids, id)
		}
	}
	return b.collectProjected(ctx, district, store.Distinct(ids, len(ids)))
}

// collectProjected loads the given cases of a district into b.loaded. It first brings them up to date in memory, by
// applying any timers that are due but have not fired yet. If ProjectDistrict has already done that for the whole
// district, use collectByID instead.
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

// collectFromSummaries is the general way to find a district's cases that may match the query. It adds streams to b,
// which read the stored case summaries page by page.
//
// The streams could miss the following cases, which are therefore loaded directly:
//
//   - Cases whose summaries are out of date.
//   - Cases whose key is Query.Text. A key is an identifier that a client chose when opening the case.
//   - Cases that continue an earlier case, as after a transfer, if Query.Text is the earlier case's key or number.
func (b *builder) collectFromSummaries(ctx context.Context, district string) error {
	return b.collectBesides(ctx, district, nil)
}

// collectBesides is like collectFromSummaries, but also loads the cases in found, which a search has found in memory.
func (b *builder) collectBesides(ctx context.Context, district string, found []uuid.UUID) error {
	if err := b.ProjectDistrict(ctx, district); err != nil {
		return err
	}
	changed, err := b.withoutSummary(ctx, district)
	if err != nil {
		return err
	}
	keyed, err := b.withKeyed(ctx, district, found) // summaries do not contain the key
	if err != nil {
		return err
	}
	keyed, err = b.withRespelled(ctx, district, keyed) // the streams search for the typed spelling only
	if err != nil {
		return err
	}

	b.separateEnded(b.addStream(district, setOf(slices.Concat(changed, keyed))))

	// Cases with stale summaries bypass the streams, so they have not been filtered by the search text. There can be
	// many such cases in a query about the past, or if no server is writing summaries. One search of the index is then
	// cheaper than reading each case's personal data.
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
	// Tell matchesText whether it must still compare these cases' personal data with the text. A case that was found by
	// its key matches either way.
	for i := firstNew; i < len(b.loaded); i++ {
		b.loaded[i].needsTextCheck = needsTextCheck
	}
	return nil
}

// withoutSummary returns the cases of a district that may match the query, but whose summaries do not describe the
// query's time. In a query about the past, that is every case, unless only open cases can match.
func (b *builder) withoutSummary(ctx context.Context, district string) ([]uuid.UUID, error) {
	if filter := b.summaryQuery(district); b.IsPast && (filter.Status == store.Open || !filter.Late.IsZero()) {
		past, err := b.Past(ctx, district)
		return slices.Clone(past.Others), err
	}
	ids, err := b.Node.Summaries.Unsummarised(ctx, district)
	return ids, errmap.Wrap(err)
}

func setOf(ids []uuid.UUID) map[uuid.UUID]bool {
	set := make(map[uuid.UUID]bool, len(ids))
	for _, id := range ids {
		set[id] = true
	}
	return set
}

// batchSize returns how many cases to load at a time. That is one more than the query's limit, to detect whether there
// is another page, but at most snapshot.PageSize.
func (b *builder) batchSize() int {
	if b.query.Limit > 0 {
		return min(b.query.Limit, snapshot.PageSize-1) + 1 // Limit may be math.MaxInt
	}
	return snapshot.PageSize
}

// collectByID loads the given cases of a district into b.loaded. The ids must be distinct. It skips cases that are
// missing, corrupt or hidden from the caller.
func (b *builder) collectByID(ctx context.Context, district string, ids []uuid.UUID) error {
	for chunk := range slices.Chunk(ids, snapshot.PageSize) {
		if err := b.collectByKey(ctx, store.Keys(district, chunk)); err != nil {
			return err
		}
	}
	return nil
}

// collectByKey loads one batch of distinct cases, which may be in different districts, into b.loaded. It skips cases
// that are missing, corrupt or hidden from the caller.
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

// add computes the sort key of a loaded case, and appends the case to b.loaded.
func (b *builder) add(item Item) {
	item.position = b.positionOf(item.View)
	b.loaded = append(b.loaded, item)
}

// newItem converts a stored case into a list item, without computing its sort key. It returns the zero Item if the case
// is hidden from the caller.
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
	if err := b.read.AddLooping(ctx, own); err != nil {
		return Item{}, err
	}

	isApplication := own.File.CountsAsApplication() && !own.IsTask() && !own.Machine.Confidential
	listed := &view.ListedCase{Case: own.Summary(), IsApplication: isApplication, Queue: own.Queue()}
	if listed.AnyOverdue {
		listed.Since = own.StepBegan()
	}
	return Item{View: listed, Case: own}, nil
}

// loadItems loads the cases with the given distinct keys, and returns one item per key, in the same order. An item's
// View is nil if its case is missing, corrupt or hidden from the caller. Corrupt cases are recorded, so that the
// response can report them.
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
		case read.Err != nil: // the only other error for a single case is store.ErrCorrupt
			err = b.leaveOutDamaged(ctx, keys[i], read)
		default:
			items[i], err = b.newItem(ctx, read.Stored())
		}
		if err != nil {
			return nil, err
		}
	}

	// A missing case may have lost its journal, and must then be reported as corrupt.
	for _, district := range slices.Sorted(maps.Keys(missing)) {
		if err := b.leaveOutVanished(ctx, district, missing[district]); err != nil {
			return nil, err
		}
	}
	return items, nil
}

// leaveOutVanished examines cases that could not be found while building a list. If such a case still has a stored
// summary, its journal has been lost, so the case is recorded as corrupt and the response reports it. The other cases
// are ignored, because they did not exist at the time of the query.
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

// leaveOutDamaged records that a case was left out of the list because its journal is corrupt, so that the response can
// warn about it. The warning includes the case's number only if the caller may know it.
func (b *builder) leaveOutDamaged(ctx context.Context, key store.Key, read *txn.Read) error {
	// If the case was found by a search for a name, its number would reveal whose case it is. That requires permission
	// to read personal data.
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
