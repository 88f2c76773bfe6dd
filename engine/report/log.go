package report

import (
	"cmp"
	"context"
	"math"
	"slices"
	"time"

	"github.com/google/uuid"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/internal/history"
	"github.com/motcua/motcua/engine/internal/record"
	"github.com/motcua/motcua/engine/journal"
	"github.com/motcua/motcua/engine/store"
)

// rowPage is how many case rows are read at a time.
const rowPage = 500

// logQuery selects the cases of one district's log that were open, or got an entry, in a period.
type logQuery struct {
	district string
	// from and to bound the period, both inclusive. A zero from selects the whole log.
	from, to time.Time
	// withLater adds the cases that were opened after the period, but on which its counts depend: those that are open
	// now, and those that count from a receipt in the period or before it.
	withLater        bool
	withConfidential bool
}

// readLog visits the whole journals of the selected cases, and possibly of others, in the order of the log. It leaves
// out confidential cases, unless the query asks for them, and damaged ones, which the response then names.
func (c *call) readLog(ctx context.Context, query logQuery, visit func(uuid.UUID, *journal.Entry) error) error {
	// Bring the cases up to the time of the call, so that the figures include timers that are due but have not fired.
	if err := c.ProjectDistrict(ctx, query.district); err != nil {
		return err
	}

	omitted := map[uuid.UUID]bool{}
	return c.readRecords(ctx, query, func(rec store.Record) error {
		entry, err := record.DecodeEntry(rec)
		if err != nil {
			return err
		}

		// Only the first entry of a case has an Opening. It decides for the whole journal, because no migration changes
		// whether a case is confidential.
		if entry.Opening != nil && !query.withConfidential {
			version, err := c.Node.Machines.Pinned(ctx, &entry)
			if err != nil {
				return err
			}
			if version.Confidential {
				omitted[rec.Case] = true
			}
		}

		if omitted[rec.Case] {
			return nil
		}
		return visit(rec.Case, &entry)
	})
}

// readRecords visits the records of the selected cases. It visits the whole log if the period has no start, or if the
// summaries, by which it selects the cases, are absent or obsolete. Either way it leaves out the cases that it finds to
// be damaged.
func (c *call) readRecords(ctx context.Context, query logQuery, visit func(store.Record) error) error {
	reader := periodReader{logQuery: query, store: c.Store, visit: visit, cases: map[uuid.UUID]*selectedCase{}}
	hasSummaries, err := c.hasSummaries(ctx, query.district)
	if err != nil {
		return err
	}
	if query.from.IsZero() || !hasSummaries {
		return c.streamSound(ctx, &reader)
	}

	// The summaries of these cases may be missing or behind, so their journals must decide.
	unsummarised, err := c.Node.Summaries.Unsummarised(ctx, query.district)
	if err != nil {
		return err
	}
	if err := reader.selectBySummaries(ctx); err != nil {
		return err
	}
	if err := reader.selectByJournals(ctx, unsummarised); err != nil {
		return err
	}
	if err := c.deselectDamaged(ctx, &reader); err != nil {
		return err
	}

	return reader.read(ctx)
}

// hasSummaries reports whether a log has usable summaries. It has none as of a past time, or while they are rebuilt.
func (c *call) hasSummaries(ctx context.Context, district string) (bool, error) {
	logs, err := c.Node.Scheduler.Progress(ctx, district)
	if err != nil {
		return false, err
	}
	if len(logs) == 0 || logs[0].Summarised == 0 {
		return false, nil
	}

	isObsolete, err := c.Node.Summaries.HasObsolete(ctx, logs[0])
	if err != nil {
		return false, err
	}
	return !isObsolete, nil
}

// endOfLog is a position beyond every record.
const endOfLog = math.MaxInt64

// periodReader reads the cases of a logQuery. It streams the part of the log that was written in the period, and takes
// their earlier and later records from their journals.
type periodReader struct {
	logQuery
	store store.Store
	visit func(store.Record) error
	cases map[uuid.UUID]*selectedCase
}

// selectedCase is a case that a periodReader reads.
type selectedCase struct {
	opened time.Time
	// isFiled is set if the case is known not to be a child, whose opening may be written long after its time.
	isFiled bool
	// length is the number of its records when it was selected, and visited the number that have been visited.
	length, visited int64
}

// selectBySummaries selects the cases that are open, and those that were received by the end of the period and have
// changed since it began. Those opened after the period count only with withLater.
func (r *periodReader) selectBySummaries(ctx context.Context) error {
	byEndOfPeriod := store.TimeRange{Until: r.to.Add(calendar.Tick)}

	// An open case is selected whatever its receipt, because a report also counts the cases that are late now. The
	// second query includes open cases, so that it finds any of the period that changes while the first is read.
	queries := []store.SummaryQuery{
		{Status: store.Open, Order: store.ByDue},
		{Changed: store.TimeRange{From: r.from}, Received: byEndOfPeriod, Order: store.ByChange},
	}
	for _, query := range queries {
		query.District = r.district
		if !r.withLater {
			query.Opened = byEndOfPeriod
		}

		for summary, err := range store.AllSummaries(ctx, r.store, query) {
			if err != nil {
				return err
			}

			// The summary of a confidential case does not say whether it is a child, so it may be one.
			isFiled := !summary.Group().IsChild() && !summary.Group().IsConfidential()
			r.cases[summary.Case] = &selectedCase{opened: summary.Opened, isFiled: isFiled, length: summary.Seq}
		}
	}
	return nil
}

// selectByJournals selects among the cases that their summaries cannot decide.
func (r *periodReader) selectByJournals(ctx context.Context, ids []uuid.UUID) error {
	for page := range slices.Chunk(ids, rowPage) {
		stored, err := r.store.Load(ctx, store.Keys(r.district, page))
		if err != nil {
			return err
		}

		for i, id := range page {
			folded, err := record.Fold(&stored[i])
			if err != nil {
				// The journal is damaged or lost. The case is selected all the same, so that deselectDamaged checks it.
				// If it passes that check, this length keeps read from skipping it.
				r.cases[id] = &selectedCase{length: math.MaxInt64}
				continue
			}
			if c := folded.Case; r.selects(c) {
				r.cases[id] = &selectedCase{opened: c.Opened, isFiled: c.Parent.Case == "", length: c.Seq}
			}
		}
	}
	return nil
}

// selects reports whether the query selects a case.
func (q *logQuery) selects(c *casefile.Case) bool {
	if !c.Opened.After(q.to) {
		return !c.Ended() || !c.At.Before(q.from)
	}
	return q.withLater && (!c.Ended() || !c.CountsFrom().After(q.to))
}

// read visits the records of the selected cases. To save a read of the store for each case, it streams the part of the
// log that was written in the period, and takes the records before and after that part from the journals.
func (r *periodReader) read(ctx context.Context) error {
	firstID, first := r.firstFiled()
	if first == nil {
		// No opening marks where the period begins in the log, so every case is read from its journal.
		return r.readJournals(ctx, endOfLog, func(*selectedCase) bool { return true })
	}

	start, err := r.openingPosition(ctx, firstID)
	if err != nil {
		return err
	}

	// The log is in the order of time only to within LogSkew, so a case that was opened
	// a little after the first one may still come before it.
	mayStartEarlier := func(c *selectedCase) bool { return c.opened.Before(first.opened.Add(history.LogSkew)) }
	if err := r.readJournals(ctx, start, mayStartEarlier); err != nil {
		return err
	}

	if err := r.stream(ctx, start, r.isLaterOpening, r.visitIfNext); err != nil {
		return err
	}

	hasUnvisitedRecords := func(c *selectedCase) bool { return c.visited < c.length }
	return r.readJournals(ctx, endOfLog, hasUnvisitedRecords)
}

// firstFiled returns the first selected case that was filed since the period began, or nil.
func (r *periodReader) firstFiled() (firstID uuid.UUID, first *selectedCase) {
	for id, c := range r.cases {
		if !c.isFiled || c.opened.Before(r.from) {
			continue
		}
		// Ids break ties, so that the result does not depend on the order of the map.
		if first == nil || cmp.Or(c.opened.Compare(first.opened), slices.Compare(id[:], firstID[:])) < 0 {
			firstID = id
			first = c
		}
	}
	return firstID, first
}

// isLaterOpening reports whether a record opens a case so long after the period that no record of the period follows.
func (r *periodReader) isLaterOpening(rec store.Record) bool {
	if rec.Seq != 1 {
		return false
	}

	// Damage tells nothing about the time. It is reported if the case is a selected one.
	opening, err := record.DecodeEntry(rec)
	if err != nil {
		return false
	}
	return !opening.At.Before(r.to.Add(history.LogSkew))
}

// openingPosition returns the position of a case's first record, or endOfLog if the case is newer than the call.
func (r *periodReader) openingPosition(ctx context.Context, id uuid.UUID) (int64, error) {
	for rec, err := range r.store.Journal(ctx, r.district, id, 0) {
		return rec.Position, err
	}
	return endOfLog, nil
}

// stream visits the records from the position start, and stops before the first for which isEnd is true.
func (r *periodReader) stream(
	ctx context.Context, start int64, isEnd func(store.Record) bool, visit func(store.Record) error,
) error {
	for rec, err := range r.store.Log(ctx, r.district, start-1) {
		if err != nil {
			return err
		}
		if isEnd(rec) {
			return nil
		}
		if err := visit(rec); err != nil {
			return err
		}
	}
	return nil
}

// visitIfNext visits a record if it is the next one of a selected case.
func (r *periodReader) visitIfNext(rec store.Record) error {
	c := r.cases[rec.Case]
	if c == nil || rec.Seq != c.visited+1 {
		return nil
	}
	c.visited = rec.Seq
	return r.visit(rec)
}

// readJournals visits the remaining records of some selected cases before a position, in the order of the log.
func (r *periodReader) readJournals(ctx context.Context, end int64, isWanted func(*selectedCase) bool) error {
	var wanted []uuid.UUID
	for id, c := range r.cases {
		if isWanted(c) {
			wanted = append(wanted, id)
		}
	}

	var records []store.Record
	for page := range slices.Chunk(wanted, rowPage) {
		stored, err := r.store.Load(ctx, store.Keys(r.district, page))
		if err != nil {
			return err
		}

		for i, id := range page {
			taken, err := r.cases[id].takeRecords(&stored[i], end)
			if err != nil {
				return err
			}
			records = append(records, taken...)
		}
	}

	// takeRecords may give two records of a case the same position, and a stable sort keeps them in their order.
	slices.SortStableFunc(records, func(a, b store.Record) int { return cmp.Compare(a.Position, b.Position) })
	for _, rec := range records {
		if err := r.visit(rec); err != nil {
			return err
		}
	}
	return nil
}

// takeRecords returns the records of a case before a position that are not visited yet, and counts them as visited.
func (c *selectedCase) takeRecords(stored *store.Loaded, end int64) (records []store.Record, err error) {
	var position int64
	for _, rec := range stored.Journal {
		if rec.Seq <= c.visited {
			continue
		}
		// A projected timer may have a lower position than an entry that was committed during the call.
		position = max(position, rec.Position)
		if position >= end {
			return records, nil
		}

		rec.Position = position
		records = append(records, rec)
		c.visited = rec.Seq
	}
	return records, stored.Damage
}
