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
	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/internal/cache"
	"github.com/motcua/motcua/engine/internal/core/snapshot"
	"github.com/motcua/motcua/engine/internal/errmap"
	"github.com/motcua/motcua/engine/internal/presenter"
	"github.com/motcua/motcua/engine/internal/record"
	"github.com/motcua/motcua/engine/journal"
	"github.com/motcua/motcua/engine/organisation"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view"
)

// Worklist returns the outline of an officer's work.
func (l *Lister) Worklist(ctx context.Context, district, officer string) (view.Worklist, error) {
	if officer == "" || l.Who.Service != nil { // a service may not see every case that the node remembers
		return view.Worklist{}, errs.New(errs.ErrInvalid, "a worklist is available only for an officer, not for a service")
	}

	doc := view.Worklist{Held: map[[2]string]int{}, Received: map[string]int{}}
	b := builder{Lister: l, query: &view.Query{Mine: officer}, worklist: &doc}
	err := b.list(ctx, district, func(item Item) bool {
		item.View.Queue = item.Case.Queue()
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

// newWorklistCase outlines a case that is part of the work.
func newWorklistCase(item *Item, cal *calendar.Calendar, now time.Time) *view.WorklistCase {
	c := item.View
	return &view.WorklistCase{
		ID: c.ID, Number: c.Number, Queue: c.Queue,
		Why: *c.Why, Asked: c.Asked, Confirms: c.Confirms, For: c.For, ForName: c.ForName,
		Urgency: c.Urgency(cal, now), Deadline: c.Deadline(now), Since: item.Case.File.StepTimer.Started,
	}
}

// workIndex is what a node remembers of a log, so that it need not read the summaries for every request. Each
// use checks it against the head of the log, so it does not matter which node has made a change.
type workIndex struct {
	mu     sync.Mutex
	head   store.District // as it was when the summaries were read
	readAt time.Time
	away   map[string]time.Time // until when each officer was on leave at the last use
	open   []*indexedCase       // without the confidential ones, which a work list always loads
	recent []store.Summary      // of the latest openings
}

// indexedCase is an open case. All but its summary is added when an outline first needs it.
type indexedCase struct {
	summary  store.Summary
	worklist *record.WorklistRow
	number   string
	// goesTo says, by district and officer, whether a head has a finding of the case to follow up.
	goesTo map[[2]string]bool
}

// The procedures of a district are counted in its latest openings.
const (
	recentCases = 100
	recentDays  = 30
)

// indexGeneration bounds the cases in all indexes of a node to about twice as many.
const indexGeneration = 50_000

// workIndexes returns the indexes of the logs whose work was asked for last.
func (b *builder) workIndexes() *cache.Recent[string, *workIndex] {
	if b.IsPast {
		return cache.NewRecent[string, *workIndex](indexGeneration)
	}

	shared := cache.Shared[struct{}, *cache.Recent[string, *workIndex]](&b.Today.Node.Caches)
	indexes, isKnown := shared.Get(struct{}{})
	if !isKnown {
		indexes = cache.NewRecent[string, *workIndex](indexGeneration)
		shared.Put(struct{}{}, indexes)
	}
	return indexes
}

// worklistLog counts the cases of a log, and outlines those that were not loaded up front.
func (b *builder) worklistLog(
	ctx context.Context, district *presenter.District, work *workload, upFront map[uuid.UUID]bool,
) error {
	log := district.ConfigLog.District
	indexes := b.workIndexes()
	index, isKnown := indexes.Get(log)
	if !isKnown {
		index = new(workIndex)
	}

	index.mu.Lock()
	defer index.mu.Unlock()
	if err := b.renewIndex(ctx, index, log); err != nil {
		return err
	}
	index.noteLeave(work.org, b.At)
	indexes.Put(log, index, len(index.open)+recentCases)

	if err := b.decodeOutlines(ctx, log, work, index.open, upFront); err != nil {
		return err
	}
	open := slices.DeleteFunc(slices.Clone(index.open), func(c *indexedCase) bool { return upFront[c.summary.Case] })
	if err := b.countFollowUps(ctx, log, work, open); err != nil {
		return err
	}
	if err := b.worklistIndexed(ctx, district, work, open); err != nil {
		return err
	}

	for i := range index.recent {
		if summary := &index.recent[i]; !upFront[summary.Case] && summary.Group().IsShared() {
			b.countReceived(summary.Procedure, summary.Opened, summary.Group().IsChild())
		}
	}
	return b.countLoaded(ctx, log, work)
}

// renewIndex reads the summaries again if they may have changed, and forgets the cases whose summaries have.
func (b *builder) renewIndex(ctx context.Context, index *workIndex, log string) error {
	heads, err := b.Store.Districts(ctx, log)
	if err != nil {
		return errmap.Wrap(err)
	}
	if len(heads) == 0 {
		return nil
	}
	head := heads[0]

	// A renewal can add a finding to a summary without moving the cursor. The head shows nearly every renewal, and
	// the limit of a minute covers the others.
	hasSameConfigLog := head.ConfigLog == index.head.ConfigLog
	mayBeRenewed := head.Renewed != index.head.Renewed || !head.NextRenewal.Equal(index.head.NextRenewal) ||
		b.At.Sub(index.readAt).Abs() >= time.Minute
	if hasSameConfigLog && head.Summarised == index.head.Summarised && !mayBeRenewed {
		return nil
	}

	known := map[uuid.UUID]*indexedCase{}
	for _, c := range index.open {
		known[c.summary.Case] = c
	}
	var open []*indexedCase
	filter := store.SummaryQuery{District: log, Status: store.Open}
	for summary, err := range store.AllSummaries(ctx, b.Store, filter) {
		if err != nil {
			return errmap.Wrap(err)
		}
		if summary.Group().IsConfidential() {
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

	lately := store.TimeRange{From: b.At.AddDate(0, 0, -recentDays)}
	filter = store.SummaryQuery{District: log, Opened: lately, Descending: true, Limit: recentCases}
	index.recent, err = b.Store.Summaries(ctx, filter)
	if err != nil {
		return errmap.Wrap(err)
	}

	index.open = open
	index.head = head
	index.readAt = b.At
	return nil
}

// noteLeave forgets to whom the findings go if a leave has begun or ended, which may be at any hour.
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

// decodeOutlines decodes the outlines of the cases in the officer's units. It loads a case that has none, and adds it
// to upFront. That happens after an upgrade, while the index still has a summary that has since been computed again.
func (b *builder) decodeOutlines(
	ctx context.Context, log string, work *workload, open []*indexedCase, upFront map[uuid.UUID]bool,
) error {
	var lacking []uuid.UUID
	for _, c := range open {
		if c.worklist != nil || upFront[c.summary.Case] || !slices.Contains(work.units, c.summary.Unit) {
			continue
		}

		if worklist, isTrusted := record.OutlineOf(&c.summary); isTrusted {
			c.worklist = worklist
		} else {
			lacking = append(lacking, c.summary.Case)
			upFront[c.summary.Case] = true
		}
	}
	return b.collectByID(ctx, log, lacking)
}

// countFollowUps counts the cases with a finding that the caller has to follow up. A summary can only rule that out,
// so the remaining cases are read once.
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

// readFindings notes for each case of a page whether a finding goes to the caller.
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
		if item.View == nil { // the case is damaged, and the response says so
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

// worklistIndexed counts cases of the index, and adds those that are part of the work.
func (b *builder) worklistIndexed(
	ctx context.Context, district *presenter.District, work *workload, open []*indexedCase,
) error {
	var keys []store.Key
	unnumbered := map[*indexedCase]*view.WorklistCase{}
	// One item stands for each case in turn.
	item := &Item{View: new(view.ListedCase), Case: &presenter.Case{File: new(casefile.Case)}}
	for _, c := range open {
		if !slices.Contains(work.units, c.summary.Unit) {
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

	// The store assigns a number, so it is in the row of a case, and neither in its journal nor in its summary.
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

// fill sets those fields of an item that a workload and an outline read.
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
		ID: c.summary.Case.String(), Number: c.number, Assignee: &assignee, Suspended: worklist.IsSuspended,
		EarliestDue: &worklist.Limit, BindingDue: &worklist.Limit, AnyOverdue: worklist.IsLate,
		Result: view.Deadline{Due: &worklist.ResultDue, Running: true, Overdue: worklist.IsOverdue},
	}
	if !worklist.Target.IsZero() {
		listed.EarliestDue = &worklist.Target
		listed.EarliestDueIsTarget = true
	}
	if worklist.WaitsFor != "" {
		listed.WaitsFor = new(string(worklist.WaitsFor))
	}
	if !worklist.WaitsUntil.IsZero() {
		listed.Step.Due = &worklist.WaitsUntil
	}
	*item.View = view.ListedCase{Case: listed, Queue: view.Queue(worklist.Queue)}
}

// countLoaded counts the cases of a log that were loaded up front.
func (b *builder) countLoaded(ctx context.Context, log string, work *workload) error {
	var open []Item
	for _, item := range b.loaded {
		if c := item.View; item.log == log {
			b.countHeld(&c.Case, work)
			b.countReceived(c.Procedure, c.Opened, c.Parent != nil)
			if c.Outcome == nil && b.getsFindings(work.org) {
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

// countHeld adds a case to the load of its holder, unless it waits.
func (b *builder) countHeld(c *view.Case, work *workload) {
	if c.Assignee != nil && c.WaitsFor == nil && slices.Contains(work.units, c.Assignee.Unit) {
		b.worklist.Held[[2]string{c.Assignee.Unit, deref(c.Assignee.Officer)}]++
	}
}

// countReceived counts an opening if it is recent. A child case was not received at the counter.
func (b *builder) countReceived(procedure string, opened time.Time, isChild bool) {
	if !isChild && b.At.Sub(opened) <= recentDays*24*time.Hour {
		b.worklist.Received[procedure]++
	}
}
