package report

import (
	"cmp"
	"context"
	"math"
	"slices"
	"time"

	"github.com/google/uuid"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/history"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/internal/storage/record"
	"github.com/motcua/motcua/engine/store"
)

// rowPage is the number of cases that are loaded from the store in one read.
const rowPage = 500

// logQuery selects the cases that a report must read from one district's log. A case is selected if it was open during
// the report's period, or got a new journal entry then.
type logQuery struct {
	district string
	// These times bound the period, both inclusive. A zero start time selects the whole log.
	from, to time.Time
	// withLater also selects some cases that were entered into the system after the period. Such a case is selected if
	// it is still open, or if its application had been received by the end of the period.
	withLater        bool
	withConfidential bool
}

// readLog calls visit for every journal entry of the cases that the query selects, in the order of the district's log.
// It may visit other cases too. Confidential cases are skipped unless the query asks for them. Cases with damaged
// journals are skipped, and are reported in the response.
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

		// Only the first entry of a case has an Opening. Checking it is enough, because a migration to another
		// procedure version never changes whether a case is confidential.
		if entry.Opening != nil {
			isOmitted, err := c.omits(ctx, query, rec.Case, &entry)
			if err != nil {
				return err
			}
			if isOmitted {
				omitted[rec.Case] = true
			}
		}

		if omitted[rec.Case] {
			return nil
		}
		return visit(rec.Case, &entry)
	})
}

// omits reports whether the case that begins with the entry opening is confidential, and is either not asked for or
// hidden from the caller.
func (c *call) omits(ctx context.Context, query logQuery, id uuid.UUID, opening *journal.Entry) (bool, error) {
	version, err := c.Node.Machines.Pinned(ctx, opening)
	if err != nil || !version.Confidential {
		return false, err
	}
	if !query.withConfidential {
		return true, nil
	}
	return c.Rights.HidesMention(ctx, store.Key{District: query.district, Case: id})
}

// readRecords calls visit for every stored journal record of the cases that the query selects. It uses the stored case
// summaries to find those cases. If the summaries are unusable or the period has no start, it visits the district's
// whole log instead. Cases with damaged journals are always skipped.
func (c *call) readRecords(ctx context.Context, query logQuery, visit func(store.Record) error) error {
	reader := periodReader{logQuery: query, store: c.Store, visit: visit, cases: map[uuid.UUID]*selectedCase{}}
	hasSummaries, err := c.hasSummaries(ctx, query.district)
	if err != nil {
		return err
	}
	if query.from.IsZero() || !hasSummaries {
		return c.streamUndamaged(ctx, &reader)
	}

	selectCases := c.selectInPresent
	if c.IsPast {
		selectCases = c.selectInPast
	}
	if err := selectCases(ctx, &reader); err != nil {
		return err
	}
	if err := c.deselectDamaged(ctx, &reader); err != nil {
		return err
	}

	return reader.read(ctx)
}

// selectInPresent fills reader.cases for a report as of now.
func (c *call) selectInPresent(ctx context.Context, reader *periodReader) error {
	// The summaries of these cases may be missing or out of date, so they are selected from their journals.
	unsummarised, err := c.Node.Summaries.Unsummarised(ctx, reader.district)
	if err != nil {
		return err
	}
	if err := reader.selectBySummaries(ctx); err != nil {
		return err
	}
	return reader.selectByJournals(ctx, unsummarised)
}

// selectInPast fills reader.cases for a report as of a past time.
func (c *call) selectInPast(ctx context.Context, reader *periodReader) error {
	past, err := c.List.Past(ctx, reader.district)
	if err != nil {
		return err
	}
	for i := range past.Ended {
		if summary := &past.Ended[i]; reader.selects(summary.Opened, summary.Received, summary.Changed, true) {
			reader.addSummary(summary)
		}
	}
	return reader.selectByJournals(ctx, past.Others)
}

// hasSummaries reports whether the stored summaries of a district's cases can be used to select cases for a report. It
// returns false while the summaries are being built or rebuilt.
func (c *call) hasSummaries(ctx context.Context, district string) (bool, error) {
	summarised := c.ForLookup().Node // a view of the past has no summaries of its own
	logs, err := summarised.Scheduler.Progress(ctx, district)
	if err != nil {
		return false, err
	}
	if len(logs) == 0 || logs[0].Summarised == 0 {
		return false, nil
	}

	isObsolete, err := summarised.Summaries.HasObsolete(ctx, logs[0])
	if err != nil {
		return false, err
	}
	return !isObsolete, nil
}

// endOfLog is a log position that is greater than the position of any record.
const endOfLog = math.MaxInt64

// periodReader reads the journals of the cases that a report needs for a period, without reading the district's whole
// log. Fill the cases map with [call.selectInPresent] or [call.selectInPast], and then call read.
type periodReader struct {
	logQuery
	store store.Store
	visit func(store.Record) error
	cases map[uuid.UUID]*selectedCase
}

// selectedCase describes a case that a report needs, and tracks how much of its journal has been read.
type selectedCase struct {
	opened time.Time
	// isFiled is true if the case is known not to be a child case. A report uses the first records of these top-level
	// cases to find where its period starts in the district's log. A child case would not do, because its first record
	// may be written long after its timestamp.
	isFiled bool
	// length is the number of records that the journal had when the case was selected. visited is the number of records
	// that have been visited so far.
	length, visited int64
}

// selectBySummaries uses the stored case summaries to find the cases that a report needs, and adds them to r.cases. It
// selects:
//
//   - the cases that are open now
//   - the cases that were received by the end of the period, and have changed since the period began
//
// A case can be opened (entered into the system) later than its application was received. Both groups omit cases that
// were opened after the period, unless r.withLater is set.
func (r *periodReader) selectBySummaries(ctx context.Context) error {
	byEndOfPeriod := store.TimeRange{Until: r.to.Add(calendar.Tick)}

	// The first query ignores the time of receipt, because a report also counts the cases that are late now. The second
	// query includes open cases, so that it finds any case of the period that changed while the first query ran.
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
			r.addSummary(&summary)
		}
	}
	return nil
}

// addSummary adds the case with the given summary to r.cases.
func (r *periodReader) addSummary(summary *store.Summary) {
	// A confidential case's summary hides whether it is a child case, so assume that it may be one.
	isFiled := !summary.Group().IsChild() && !summary.Group().IsConfidential()
	r.cases[summary.Case] = &selectedCase{opened: summary.Opened, isFiled: isFiled, length: summary.Seq}
}

// selectByJournals loads the journals of the given cases, and adds the cases that match the query to r.cases. It is
// used for cases whose stored summaries are missing or out of date.
func (r *periodReader) selectByJournals(ctx context.Context, ids []uuid.UUID) error {
	for page := range slices.Chunk(ids, rowPage) {
		stored, err := r.store.Load(ctx, store.Keys(r.district, page))
		if err != nil {
			return err
		}

		for i, id := range page {
			folded, err := record.Fold(&stored[i])
			if err != nil {
				// The journal is damaged or lost. Select the case anyway, so that the caller can report it. The
				// journal's length is unknown, and a huge value ensures that it never counts as fully read.
				r.cases[id] = &selectedCase{length: math.MaxInt64}
				continue
			}
			if c := folded.Case; r.selects(c.Opened, c.CountsFrom(), c.At, c.Ended()) {
				r.cases[id] = &selectedCase{opened: c.Opened, isFiled: c.Parent.Case == "", length: c.Seq}
			}
		}
	}
	return nil
}

// selects reports whether a report needs the case for the query's period. A case that was opened by the end of the
// period is needed if it is still open, or has changed since the period began. For cases that were opened after the
// period, see logQuery.withLater.
func (q *logQuery) selects(opened, received, changed time.Time, hasEnded bool) bool {
	if !opened.After(q.to) {
		return !hasEnded || !changed.Before(q.from)
	}
	return q.withLater && (!hasEnded || !received.After(q.to))
}

// read calls r.visit for every journal record of the cases in r.cases, keeping each journal in order.
//
// Loading every journal separately would be slow, so most records come from one scan of the district's log. The scan
// starts at the first case that was opened in the report's period, and stops after the period. Records before and after
// that stretch are loaded from the individual journals.
func (r *periodReader) read(ctx context.Context) error {
	firstID, first := r.firstFiled()
	if first == nil {
		// There is no case at which to start the scan, so load every journal separately.
		return r.readJournals(ctx, endOfLog, func(*selectedCase) bool { return true })
	}

	start, err := r.openingPosition(ctx, firstID)
	if err != nil {
		return err
	}

	// Some cases have records before the scan's starting point; visit those records first. The log can be out of time
	// order by up to LogSkew, so also check the cases that were opened slightly after that point.
	mayStartEarlier := func(c *selectedCase) bool { return c.opened.Before(first.opened.Add(history.LogSkew)) }
	if err := r.readJournals(ctx, start, mayStartEarlier); err != nil {
		return err
	}

	if err := r.scan(ctx, start); err != nil {
		return err
	}
	return r.readJournals(ctx, endOfLog, (*selectedCase).hasUnvisitedRecords)
}

func (c *selectedCase) hasUnvisitedRecords() bool { return c.visited < c.length }

// firstFiled returns the first case in r.cases that was opened since the period began, or nil if there is none. The
// opening of that case shows where the period begins in the district's log. Cases that may be child cases are ignored,
// because their openings can be written to the log late.
func (r *periodReader) firstFiled() (firstID uuid.UUID, first *selectedCase) {
	for id, c := range r.cases {
		if !c.isFiled || c.opened.Before(r.from) {
			continue
		}
		// Break ties by id, so that the result does not depend on the iteration order of the map.
		if first == nil || cmp.Or(c.opened.Compare(first.opened), slices.Compare(id[:], firstID[:])) < 0 {
			firstID = id
			first = c
		}
	}
	return firstID, first
}

// isLaterOpening reports whether a scan of the district's log has passed the end of the period and can stop at rec.
// This is true if rec opens a case at least [history.LogSkew] after the period. The margin is needed because the log is
// only roughly in time order.
func (r *periodReader) isLaterOpening(rec store.Record) bool {
	if rec.Seq != 1 {
		return false
	}

	// A damaged record gives no time, so keep scanning. The damage is reported elsewhere if the case is selected.
	opening, err := record.DecodeEntry(rec)
	if err != nil {
		return false
	}
	return !opening.At.Before(r.to.Add(history.LogSkew))
}

// openingPosition returns the position of a case's first record in the district's log. The reader sees the log as it
// was at a fixed time. For a case that was opened after that time, the result is endOfLog.
func (r *periodReader) openingPosition(ctx context.Context, id uuid.UUID) (int64, error) {
	for rec, err := range r.store.Journal(ctx, r.district, id, 0) {
		return rec.Position, err
	}
	return endOfLog, nil
}

// scan reads the district's log from position start, and passes a record to r.visit if it is the next unvisited record
// of a case in r.cases. Other records are ignored, so that each journal is visited once and in order.
//
// The scan stops after the period, or when no case has unvisited records. The latter matters in a view of the past,
// which would otherwise read all the later records, only to hide them.
func (r *periodReader) scan(ctx context.Context, start int64) error {
	unfinished := 0
	for _, c := range r.cases {
		if c.hasUnvisitedRecords() {
			unfinished++
		}
	}

	for rec, err := range r.store.Log(ctx, r.district, start-1) {
		if err != nil || r.isLaterOpening(rec) {
			return err
		}
		c := r.cases[rec.Case]
		if c == nil || rec.Seq != c.visited+1 {
			continue
		}

		c.visited = rec.Seq
		if c.visited == c.length {
			unfinished--
		}
		if err := r.visit(rec); err != nil || unfinished == 0 {
			return err
		}
	}
	return nil
}

// readJournals loads the journals of the cases in r.cases for which isWanted returns true. It calls r.visit for each
// record not yet visited, in the order of the district's log. Records at or after the given log position are left for
// later.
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

	// Use a stable sort, because takeRecords may give two records of a case the same position.
	slices.SortStableFunc(records, func(a, b store.Record) int { return cmp.Compare(a.Position, b.Position) })
	for _, rec := range records {
		if err := r.visit(rec); err != nil {
			return err
		}
	}
	return nil
}

// takeRecords returns the records of the case's stored journal that have not been visited yet, and marks them as
// visited. Records at or after the given position in the district's log are left for a later call. If takeRecords
// returns the last readable record of a damaged journal, it also returns an error that describes the damage.
func (c *selectedCase) takeRecords(stored *store.Loaded, end int64) (records []store.Record, err error) {
	var position int64
	for _, rec := range stored.Journal {
		if rec.Seq <= c.visited {
			continue
		}
		// The caller sorts by position, so never let positions decrease within a journal. A timer that is due but has
		// not fired adds a simulated entry at the journal's end. That entry's position may be lower than that of a real
		// entry committed during this query.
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
