package listing

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/google/uuid"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/organisation"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/internal/apicall/snapshot"
	"github.com/motcua/motcua/engine/internal/convert/errmap"
	"github.com/motcua/motcua/engine/internal/convert/presenter"
	"github.com/motcua/motcua/engine/internal/lib/cache"
	"github.com/motcua/motcua/engine/internal/storage/record"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view"
)

// Worklist returns a compact list of all the cases that wait for an officer, most urgent first. The web interface uses
// it to count and group the cases without loading each one. Worklist returns ErrInvalid if officer is "", or if the
// caller is an external program.
func (l *Lister) Worklist(ctx context.Context, district, officer string) (view.Worklist, error) {
	if officer == "" || l.Who.Service != nil { // the cached index is not filtered by what a service may see
		return view.Worklist{}, errs.New(errs.ErrInvalid, "a worklist is available only for an officer, not for a service")
	}

	doc := view.Worklist{Held: map[[2]string]int{}, Received: map[string]int{}}
	b := builder{Lister: l, query: &view.Query{Mine: officer}, worklist: &doc}
	err := b.list(ctx, district, func(item Item) bool {
		doc.Cases = append(doc.Cases, newWorklistCase(&item, item.Case.Calendar(), b.At))
		return true
	})

	slices.SortFunc(doc.Cases, func(x, y *view.WorklistCase) int {
		first := position{at: x.Deadline, isOverdue: x.Urgency == view.Overdue}
		second := position{at: y.Deadline, isOverdue: y.Urgency == view.Overdue}
		return cmp.Or(first.compare(second), cmp.Compare(x.Number, y.Number))
	})
	return doc, err
}

// newWorklistCase returns the short form in which a case appears on an officer's worklist. Call workload.includes on
// the item first, because that sets item.View.Why, the reason for listing the case.
func newWorklistCase(item *Item, cal *calendar.Calendar, now time.Time) *view.WorklistCase {
	c := item.View
	return &view.WorklistCase{
		ID: c.ID, Number: c.Number, Queue: c.Queue,
		Why: *c.Why, Asked: c.Asked, Confirms: c.Confirms, Reviews: c.Reviews, For: c.For, ForName: c.ForName,
		Urgency: c.Urgency(cal, now), Deadline: c.MostUrgentDue(), Since: item.Case.File.StepBegan(),
	}
}

// workIndex caches the summaries of one district's open cases, so that building a worklist need not read them all for
// every request. Before each use, renewIndex checks the cache against the store, so changes by other engines are
// noticed too.
type workIndex struct {
	mu     sync.Mutex
	head   store.District // the state of the district's log when the summaries were read
	readAt time.Time
	away   map[string]time.Time // the end of each officer's leave, as of the last use
	open   []*indexedCase       // excludes confidential cases, which a worklist always loads
	recent []store.Summary      // the summaries of the most recently opened cases

	confidential []*indexedCase // the other open cases
}

// indexedCase is an open case in a [workIndex], the cache from which worklists are built. At first it holds only the
// case's summary. The case number and the details that a worklist shows are filled in on first use.
type indexedCase struct {
	summary  store.Summary
	worklist *record.WorklistRow
	number   string
	// goesTo caches whether a unit's head must follow up a delay or buck-passing in the case. The key is the head's
	// district and officer id.
	goesTo map[[2]string]bool
}

// To find a district's most used procedures, a worklist looks at the newest cases. These constants limit the number and
// age of those cases.
const (
	recentCases = 100
	recentDays  = 30
)

// indexGeneration limits the cached indexes from which officers' worklists are built. Together, one engine's indexes
// hold at most about twice this number of cases.
const indexGeneration = 50_000

// workIndexes returns the engine's cache of each district's open cases, from which worklists are built. It is keyed by
// district. A query about the past gets a new, empty cache, because the shared one describes the present.
func (l *Lister) workIndexes() *cache.Recent[string, *workIndex] {
	if l.IsPast {
		return cache.NewRecent[string, *workIndex](indexGeneration)
	}

	shared := cache.Shared[struct{}, *cache.Recent[string, *workIndex]](&l.Today.Node.Caches)
	return shared.GetOrPut(struct{}{}, cache.NewRecent[string, *workIndex](indexGeneration))
}

// lockIndex returns the up-to-date index of a district's open cases. The caller must unlock it.
func (l *Lister) lockIndex(ctx context.Context, log string) (*workIndex, error) {
	indexes := l.workIndexes()
	index, isKnown := indexes.Get(log)
	if !isKnown {
		index = new(workIndex)
	}

	index.mu.Lock()
	if err := l.renewIndex(ctx, index, log); err != nil {
		index.mu.Unlock()
		return nil, err
	}
	indexes.Put(log, index, len(index.open)+len(index.confidential)+recentCases)
	return index, nil
}

// addLogToWorklist adds one district's cases to an officer's worklist, b.worklist, and updates its totals, such as
// cases per assignee. It takes the open cases from a cache, so that few journals need to be read.
//
// Cases that cannot be taken from the cache are kept in b.loaded. They are only counted here, and [Lister.Worklist]
// lists them. The upFront map holds their ids, and this call may add to it.
func (b *builder) addLogToWorklist(
	ctx context.Context, district *presenter.District, work *workload, upFront map[uuid.UUID]bool,
) error {
	log := district.ConfigLog.District
	index, err := b.lockIndex(ctx, log)
	if err != nil {
		return err
	}
	defer index.mu.Unlock()
	index.noteLeave(work.org, b.At)

	if err := b.decodeWorklistRows(ctx, log, work, index.open, upFront); err != nil {
		return err
	}
	open := slices.DeleteFunc(slices.Clone(index.open), func(c *indexedCase) bool { return upFront[c.summary.Case] })
	if err := b.countFollowUps(ctx, log, work, open); err != nil {
		return err
	}
	if err := b.addIndexedToWorklist(ctx, district, work, open); err != nil {
		return err
	}

	for i := range index.recent {
		if summary := &index.recent[i]; !upFront[summary.Case] && summary.Group().IsShared() {
			b.countReceived(summary.Procedure, summary.Opened, summary.Group().IsChild())
		}
	}
	return b.countLoaded(ctx, log, work)
}

// renewIndex brings a district's cached index of open cases up to date. It reads the case summaries from the store
// again only if they may have changed. Data cached about a case is discarded if its summary has changed. The caller
// must hold index.mu.
func (l *Lister) renewIndex(ctx context.Context, index *workIndex, log string) error {
	heads, err := l.Store.Districts(ctx, log)
	if err != nil {
		return errmap.Wrap(err)
	}
	if len(heads) == 0 {
		return nil
	}
	head := heads[0]

	// Skip the read if the store's progress markers show that no summary has changed:
	//
	//   - head.Summarised advances when new journal entries are summarised.
	//   - head.Renewed or head.NextRenewal nearly always changes when a summary is recomputed without a new entry. To
	//     catch the exceptions, read again after a minute.
	hasSameConfigLog := head.ConfigLog == index.head.ConfigLog
	mayBeRenewed := head.Renewed != index.head.Renewed || !head.NextRenewal.Equal(index.head.NextRenewal) ||
		l.At.Sub(index.readAt).Abs() >= time.Minute
	if hasSameConfigLog && head.Summarised == index.head.Summarised && !mayBeRenewed {
		return nil
	}

	known := map[uuid.UUID]*indexedCase{}
	for _, c := range index.open {
		known[c.summary.Case] = c
	}
	var open, confidential []*indexedCase
	filter := store.SummaryQuery{District: log, Status: store.Open}
	for summary, err := range store.AllSummaries(ctx, l.Store, filter) {
		if err != nil {
			return errmap.Wrap(err)
		}
		if summary.Group().IsConfidential() {
			confidential = append(confidential, &indexedCase{summary: summary})
			continue
		}

		c := known[summary.Case]
		if c == nil || c.summary != summary {
			c = &indexedCase{summary: summary, goesTo: map[[2]string]bool{}}
		}
		if !hasSameConfigLog {
			clear(c.goesTo)
		}
		open = append(open, c)
	}

	lately := store.TimeRange{From: l.At.AddDate(0, 0, -recentDays)}
	filter = store.SummaryQuery{District: log, Opened: lately, Descending: true, Limit: recentCases}
	index.recent, err = l.Store.Summaries(ctx, filter)
	if err != nil {
		return errmap.Wrap(err)
	}

	index.open, index.confidential = open, confidential
	index.head = head
	index.readAt = l.At
	return nil
}

// noteLeave keeps the index correct when officers go on leave or return, which can happen without any change in the
// store. A problem with a case, such as a delay, is referred to a unit head. The choice of head depends on who is away,
// and is cached in the index. noteLeave clears that cache if anybody's leave has changed since the previous call.
// index.mu must be held.
func (index *workIndex) noteLeave(org *organisation.View, now time.Time) {
	away := map[string]time.Time{}
	for _, officer := range org.People() {
		away[officer] = org.AwayUntil(officer, now)
	}
	if maps.EqualFunc(away, index.away, time.Time.Equal) {
		return
	}

	index.away = away
	for _, c := range index.open {
		clear(c.goesTo)
	}
}

// decodeWorklistRows prepares the cached open cases that may concern an officer for a worklist. A case's stored summary
// contains, as JSON, the few details that a worklist shows. decodeWorklistRows decodes them into
// [indexedCase.worklist].
//
// If those details are missing or outdated, as after an upgrade, it loads the whole case into b.loaded and adds its id
// to upFront. Cases that are already in upFront are skipped.
func (b *builder) decodeWorklistRows(
	ctx context.Context, log string, work *workload, open []*indexedCase, upFront map[uuid.UUID]bool,
) error {
	var lacking []uuid.UUID
	for _, c := range open {
		if c.worklist != nil || upFront[c.summary.Case] || !work.mayConcern(&c.summary) {
			continue
		}

		if worklist, isTrusted := record.WorklistRowOf(&c.summary); isTrusted {
			c.worklist = worklist
		} else {
			lacking = append(lacking, c.summary.Case)
			upFront[c.summary.Case] = true
		}
	}
	return b.collectByID(ctx, log, lacking)
}

// countFollowUps counts the open cases in which the caller, as the head of a unit, must follow up a finding. It adds
// the count to b.worklist.FollowUps.
//
// Most cases can be ruled out by their stored summaries. The rest are loaded once, and the answer is cached in their
// goesTo field.
func (b *builder) countFollowUps(ctx context.Context, log string, work *workload, open []*indexedCase) error {
	if !b.getsFindings(work.org) {
		return nil
	}

	caller := [2]string{b.Who.District, b.Who.Officer}
	var unread []*indexedCase
	for _, c := range open {
		if _, isKnown := c.goesTo[caller]; isKnown || c.summary.AwaitsAnswerFrom == "" {
			continue
		}
		if mayFollowUp(work.org, b.Who.Officer, &c.summary, b.At) {
			unread = append(unread, c)
		} else {
			c.goesTo[caller] = false
		}
	}
	for page := range slices.Chunk(unread, snapshot.PageSize) {
		if err := b.readFindings(ctx, log, caller, page); err != nil {
			return err
		}
	}

	for _, c := range open {
		if c.goesTo[caller] {
			b.worklist.FollowUps++
		}
	}
	return nil
}

// readFindings loads the given cases to see whether the calling officer must follow up any findings in them. It caches
// each answer in the case's goesTo map, keyed by the officer's district and id.
func (b *builder) readFindings(ctx context.Context, log string, caller [2]string, page []*indexedCase) error {
	var keys []store.Key
	for _, c := range page {
		keys = append(keys, store.Key{District: log, Case: c.summary.Case})
	}
	if err := b.LoadWithRelatives(ctx, keys); err != nil {
		return err
	}
	items, err := b.loadItems(ctx, keys)
	if err != nil {
		return err
	}

	for i, item := range items {
		if item.View == nil { // the case is damaged, which the response reports
			continue
		}
		goesToCaller, err := b.addFollowUps(ctx, &item)
		if err != nil {
			return err
		}
		page[i].goesTo[caller] = goesToCaller
	}
	return nil
}

// addIndexedToWorklist adds to b.worklist those cached open cases that wait for the officer, without reading their
// journals. It also counts how many cases are assigned to each person in the officer's units.
func (b *builder) addIndexedToWorklist(
	ctx context.Context, district *presenter.District, work *workload, open []*indexedCase,
) error {
	var keys []store.Key
	unnumbered := map[*indexedCase]*view.WorklistCase{}
	// Reuse one item for all the cases.
	item := &Item{View: new(view.ListedCase), Case: &presenter.Case{File: new(casefile.Case)}}
	for _, c := range open {
		if !work.mayConcern(&c.summary) {
			continue
		}
		c.fill(item, work.org)
		b.countHeld(&item.View.Case, work)
		if !work.includes(item) {
			continue
		}

		outlined := newWorklistCase(item, district.Calendar(), b.At)
		b.worklist.Cases = append(b.worklist.Cases, outlined)
		if c.number == "" {
			keys = append(keys, store.Key{District: district.ConfigLog.District, Case: c.summary.Case})
			unnumbered[c] = outlined
		}
	}

	// The store assigns case numbers, so a number is in neither the journal nor the summary. Read the numbers that are
	// not cached yet.
	numbers, err := b.Numbers(ctx, keys)
	if err != nil {
		return err
	}
	for c, outlined := range unnumbered {
		c.number = numbers[outlined.ID]
		outlined.Number = c.number
	}
	return nil
}

// fill populates the given list item from the cached case c, without reading the case's journal. It sets only the
// fields that are needed to put the case on a worklist. c.worklist must not be nil.
func (c *indexedCase) fill(item *Item, org *organisation.View) {
	worklist := c.worklist
	file := item.Case.File
	file.Askers = worklist.Askers
	file.StepTimer.Started = worklist.Since
	file.Assignee = journal.Assignee{Unit: c.summary.Unit, Role: worklist.Role}

	assignee := view.Assignee{
		Unit: c.summary.Unit, Role: worklist.Role, Officer: &c.summary.Officer,
		Returned: worklist.IsUnlocked, Vacant: len(file.EligibleOfficers(org)) == 0,
	}
	listed := view.Case{
		ID: c.summary.Case.String(), Number: c.number, Procedure: c.summary.Procedure,
		Assignee: &assignee, Suspended: worklist.IsSuspended,
		EarliestDue: &worklist.Limit, AnyOverdue: worklist.IsLate,
		Result: view.Deadline{Due: &worklist.ResultDue, Running: true, Overdue: worklist.IsOverdue},
	}
	listed.WaitsFor = view.WaitsFor(worklist.WaitsFor)
	if !worklist.WaitsUntil.IsZero() {
		listed.Step.Due = &worklist.WaitsUntil
	}
	*item.View = view.ListedCase{Case: listed, Queue: view.Queue(worklist.Queue)}
}

// countLoaded adds one district's cases in b.loaded to the totals that an officer's worklist shows. These totals are
// the cases per assignee, the recent applications, and the cases with problems to follow up. The log parameter is the
// district's id. The district's other cases are not loaded, and are counted separately from a cache.
func (b *builder) countLoaded(ctx context.Context, log string, work *workload) error {
	var open []Item
	for _, item := range b.loaded {
		if c := item.View; item.log == log {
			b.countHeld(&c.Case, work)
			b.countReceived(c.Procedure, c.Opened, c.Parent != nil)
			if c.Outcome == "" && b.getsFindings(work.org) {
				open = append(open, item)
			}
		}
	}

	followUps := builder{Lister: b.Lister, query: &view.Query{Report: view.ReportFilter{FollowUp: true}}, loaded: open}
	return followUps.merge(ctx, func(Item) bool {
		b.worklist.FollowUps++
		return true
	})
}

// countHeld counts c towards its assignee's total in an officer's worklist. It skips a case that is waiting, or is not
// assigned to one of that officer's units.
func (b *builder) countHeld(c *view.Case, work *workload) {
	if c.Assignee != nil && c.WaitsFor == "" && slices.Contains(work.units, c.Assignee.Unit) {
		b.worklist.Held[[2]string{c.Assignee.Unit, presenter.Deref(c.Assignee.Officer)}]++
	}
}

// countReceived adds a case to the worklist's count of recent applications per procedure. It skips old cases. It also
// skips child cases, which are opened by another case and not by an applicant.
func (b *builder) countReceived(procedure string, opened time.Time, isChild bool) {
	if !isChild && b.At.Sub(opened) <= recentDays*24*time.Hour {
		b.worklist.Received[procedure]++
	}
}
