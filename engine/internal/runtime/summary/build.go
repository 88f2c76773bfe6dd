package summary

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/google/uuid"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/attribution"
	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/configlog"
	"github.com/motcua/motcua/engine/domain/finding"
	"github.com/motcua/motcua/engine/domain/history"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/internal/lib/concurrent"
	"github.com/motcua/motcua/engine/internal/runtime/cursor"
	"github.com/motcua/motcua/engine/internal/runtime/txn"
	"github.com/motcua/motcua/engine/internal/storage/record"
	"github.com/motcua/motcua/engine/store"
)

// Build computes the summaries of the given cases from their journals, and returns them sorted by case id. It does not
// store them. The ids must be distinct. The result also includes the summaries that depend on these cases, such as that
// of a parent in the same district.
//
// Errors are added to errs. A case with a damaged journal adds an error, but still gets a placeholder summary. The
// second result lists the given cases that must be tried again, because their own summary or a dependent summary could
// not be built.
//
// A problem such as a stall can arise in an open case merely because time passes. If Build detects a problem that has
// arisen since the case's last entry, it passes the case to the given callback, which may be nil. The callback
// must not keep the case.
//
// Build reads every journal from the store, so that any damage to the stored data is noticed.
func (s *Summariser) Build(
	ctx context.Context, state *configlog.State, ids []uuid.UUID, now time.Time, errs *concurrent.Errors,
	flag func(context.Context, *casefile.Case) error,
) (rows []store.Summary, failed []uuid.UUID) {
	return builder{Summariser: s, load: s.store.Load, state: state, now: now, errs: errs, flag: flag}.build(ctx, ids)
}

// BuildWritten is like [Summariser.Build], but does not read again the journals that this node has just written; see
// [txn.Cases.LoadWritten].
func (s *Summariser) BuildWritten(
	ctx context.Context, state *configlog.State, ids []uuid.UUID, now time.Time, errs *concurrent.Errors,
	flag func(context.Context, *casefile.Case) error,
) (rows []store.Summary, failed []uuid.UUID) {
	load := s.cases.LoadWritten
	return builder{Summariser: s, load: load, state: state, now: now, errs: errs, flag: flag}.build(ctx, ids)
}

// build does the work of [Summariser.Build].
func (b builder) build(ctx context.Context, ids []uuid.UUID) (rows []store.Summary, failed []uuid.UUID) {
	// For each case, remember which of the requested cases led to it, so that a failure is reported under that id.
	causes := map[uuid.UUID]uuid.UUID{}
	for _, id := range ids {
		causes[id] = id
	}

	// Each round builds the dependents of the previous round, such as parents and then their parents.
	for level := ids; len(level) > 0; {
		b.rows, b.failed, b.files = nil, nil, nil
		b.addAll(ctx, level)
		rows = append(rows, b.rows...)
		for _, id := range b.failed {
			failed = append(failed, causes[id])
		}

		level = nil
		for _, file := range b.files {
			cause := causes[uuid.MustParse(file.ID)]
			dependents, err := b.dependents(ctx, file)
			if err != nil {
				b.errs.Add(fmt.Errorf("summaries that depend on case %s: %w", file.ID, err))
				failed = append(failed, cause)
			}

			for _, id := range dependents {
				// Build each case only once, although a dependent may be in ids itself or be reached from several
				// cases.
				if _, isBuilt := causes[id]; !isBuilt {
					causes[id] = cause
					level = append(level, id)
				}
			}
		}
	}

	slices.SortFunc(rows, func(a, b store.Summary) int { return record.CompareIDs(a.Case, b.Case) })
	return rows, store.Distinct(failed, len(failed))
}

// builder computes the summaries for a batch of cases in one district, and collects the results and errors.
type builder struct {
	*Summariser
	load  func(context.Context, []store.Key) ([]store.Loaded, error)
	state *configlog.State
	now   time.Time
	errs  *concurrent.Errors
	flag  func(context.Context, *casefile.Case) error // see [Summariser.Build]

	rows   []store.Summary
	failed []uuid.UUID      // the cases whose summaries could not be built
	files  []*casefile.Case // the cases on which other summaries may depend
}

// addAll builds the summaries of the given cases, and appends them to b.rows. Cases that fail are added to b.failed.
func (b *builder) addAll(ctx context.Context, ids []uuid.UUID) {
	b.rows = slices.Grow(b.rows, len(ids))
	for page := range slices.Chunk(ids, cursor.PageSize) {
		stored, err := b.load(ctx, store.Keys(b.state.District, page))
		if err != nil {
			for _, id := range page {
				b.fail(id, err)
			}
			continue
		}

		// Finish each case at once, so that the next one reuses its memory. Only the cases that have relatives wait,
		// because one read serves them all.
		var related []*pageCase
		for i, id := range page {
			c := pageCases.Get().(*pageCase)
			c.id, c.row = id, &stored[i].Row
			c.err = b.read(ctx, c, &stored[i])
			if c.err == nil && len(c.history.Case.Sources()) > 0 {
				related = append(related, c)
			} else {
				b.finish(ctx, c)
			}
		}

		b.link(ctx, related)
		for _, c := range related {
			b.finish(ctx, c)
		}
	}
}

// finish adds the summary or the failure of c to b. Afterwards c must not be used.
func (b *builder) finish(ctx context.Context, c *pageCase) {
	if err := b.add(ctx, c); err != nil {
		b.fail(c.id, err)
	}
	if len(c.entries) < txn.MinLongJournal { // otherwise the pool would keep megabytes
		c.row = nil
		pageCases.Put(c)
	}
}

// pageCase holds the working data for one case in a batch that is being summarised. If err is nil, the file field is
// the case's stored state, and the history field is its journal replayed up to the current time.
type pageCase struct {
	id      uuid.UUID
	row     *store.Row
	file    *casefile.Case
	history *history.History
	err     error

	entries []journal.Entry // the entries that history points to
	buffer  history.Buffer
	stored  casefile.Buffer // the memory of file
}

// pageCases recycles the memory in which summaries are built, which is about 100 KB for an ordinary case.
var pageCases = sync.Pool{New: func() any { return new(pageCase) }}

// fail records that a case's summary could not be built.
func (b *builder) fail(id uuid.UUID, err error) {
	b.errs.Add(fmt.Errorf("summary of case %s: %w", id, err))
	b.failed = append(b.failed, id)
}

// read decodes and replays a stored case's journal, and sets c.file and c.history. The history includes any
// timers that have fallen due since the last entry. It does not yet include related cases, such as children;
// [builder.link] adds those.
func (b *builder) read(ctx context.Context, c *pageCase, stored *store.Loaded) error {
	entries, err := record.DecodeInto(c.entries, stored)
	if err != nil {
		return err
	}
	c.entries = entries
	hist, err := b.historyOf(ctx, &c.buffer, entries)
	if err != nil {
		// Use Fold to find out whether the journal is damaged. A damaged case gets a provisional summary, whereas other
		// failures are retried.
		_, damage := record.Fold(stored)
		return cmp.Or(damage, err)
	}

	c.history = hist
	c.file = c.stored.Clone(hist.Case) // the stored state, before the due timers are fired below

	// The case's last entry may be later than b.now, if it was written after the caller read the clock.
	return hist.FireTimers(calendar.Later(b.now, c.file.At))
}

// historyOf replays a case's journal entries, and returns the case's history as of the last entry. It first loads every
// procedure version that the case has used. The entries must come from [record.DecodeInto], which checks that they
// begin with the case's opening.
func (b *builder) historyOf(
	ctx context.Context, buffer *history.Buffer, entries []journal.Entry,
) (*history.History, error) {
	pinned := versionsOf(entries)
	machine, err := b.machines.LatestOf(ctx, pinned)
	if err != nil {
		return nil, err
	}
	former, err := b.machines.Former(ctx, pinned)
	if err != nil {
		return nil, err
	}
	return buffer.Of(b.state, machine, entries, entries[len(entries)-1].At, former...)
}

// versionsOf finds the procedure versions that a case has used, from its opening entry and any migrations. It returns a
// Case in which only the procedure and version fields are set. The caller needs these fields to load the procedures
// before it can replay the journal.
func versionsOf(entries []journal.Entry) *casefile.Case {
	opening := entries[0].Opening
	pinned := &casefile.Case{Procedure: opening.Procedure, Version: opening.Version, RulesHash: opening.RulesHash}
	for i := range entries {
		if migration := entries[i].Migration; migration != nil {
			pinned.Former = append(pinned.Former, pinned.RulesHash)
			pinned.Version = migration.Version
			pinned.RulesHash = migration.RulesHash
		}
	}
	return pinned
}

// link attaches the related cases, such as children, to the history of each of the given cases. It stores any error in
// the err field of the case concerned.
func (b *builder) link(ctx context.Context, cases []*pageCase) {
	var histories []*history.History
	for _, c := range cases {
		histories = append(histories, c.history)
	}
	if err := b.cases.Link(ctx, histories...); err == nil {
		return
	}

	// Linking all the cases at once failed, perhaps because of a single case. Try the cases one by one, so that the
	// others can continue.
	for _, c := range cases {
		c.err = b.cases.Link(ctx, c.history)
	}
}

// add builds the summary of one loaded case, and appends it to b.rows. If the case's journal is damaged or lost, add
// records the problem in b.errs and appends a provisional (placeholder) summary instead. It returns an error only if
// the case gets no summary.
func (b *builder) add(ctx context.Context, c *pageCase) error {
	// A case that has a summary but cannot be found has lost its journal. Treat it as damaged.
	if errors.Is(c.err, store.ErrNotFound) {
		vanished, err := record.Vanished(ctx, b.store, b.state.District, []uuid.UUID{c.id})
		switch {
		case err != nil:
			c.err = err
		case len(vanished) > 0:
			c.err = vanished[0]
		}
	}

	// Retrying cannot repair a damaged journal, so store a provisional summary and let the summarising move on. Also
	// drop the cached case, because otherwise this node would keep accepting commands for it.
	if errors.Is(c.err, store.ErrCorrupt) {
		b.errs.Add(fmt.Errorf("summary of case %s: %w", c.id, c.err))
		b.cases.Forget(store.Key{District: b.state.District, Case: c.id})
		row, err := b.provisionalSummary(ctx, b.state.District, c.id, c.row)
		if err != nil {
			return err
		}
		b.rows = append(b.rows, row)
		return nil
	}
	if c.err != nil {
		return c.err
	}

	row, err := b.summaryOf(ctx, c)
	if err != nil {
		return err
	}
	b.rows = append(b.rows, row)

	// Only a child case, a case that continues an earlier case (Follows) or a voided case can affect another case's
	// summary; see [builder.dependents].
	if file := c.file; file.Parent.Case != "" || file.Follows != "" || file.Voided {
		b.files = append(b.files, file.Clone())
	}
	return nil
}

// dependents returns the other cases in the district whose summaries must be rebuilt when the given case changes:
//
//   - Its parent, because a parent's summary includes the time spent on child cases.
//   - Its replacements, if the given case was voided. They may inherit the time already spent.
//   - Any voided case that it replaces, because the statistics may count the replacement instead.
//
// Cases in other districts are left out, because their summaries are rebuilt anyway: a parent's when its child answers,
// and a voided case's periodically.
func (b *builder) dependents(ctx context.Context, file *casefile.Case) (ids []uuid.UUID, err error) {
	district := b.state.District
	if file.Voided {
		ids, err = b.store.Followers(ctx, district, uuid.MustParse(file.ID))
		if err != nil {
			return nil, err
		}
	}

	if file.Parent.Case != "" && file.Parent.District == district {
		ids = append(ids, record.CaseKey(district, file.Parent.Case).Case)
	}
	if !file.Predecessor.ReceivedAt.IsZero() && file.Predecessor.District == district {
		ids = append(ids, record.CaseKey(district, file.Follows).Case)
	}
	return ids, nil
}

// provisionalSummary returns a placeholder summary for a case whose journal is damaged. It reuses the stored summary,
// so that the case still counts in statistics. If there is none, it builds a minimal summary from the case's database
// row. The result is marked with [record.ProvisionalEdition], so that lists report the damage and the journal is tried
// again later.
func (s *Summariser) provisionalSummary(
	ctx context.Context, district string, id uuid.UUID, row *store.Row,
) (store.Summary, error) {
	dependents, err := s.store.Dependents(ctx, district, []uuid.UUID{id})
	if err != nil {
		return store.Summary{}, err
	}

	summary := dependents[0].Summary
	if summary.Case == uuid.Nil { // the case has never been summarised
		// A summary must have times and a sequence number, so use defaults in case the row is damaged or lost too.
		at := cmp.Or(row.At, time.Unix(0, 0).UTC())
		seq := max(row.Seq, 1)
		summary = store.Summary{Case: id, Seq: seq, Outcome: row.Outcome, Opened: at, Changed: at, Received: at}
		// Mark a confidential case, so that it is left out of the totals that everybody can see.
		if row.Number.IsConfidential() {
			summary.Found = store.ConfidentialMark
		}
	}
	summary.Edition = record.ProvisionalEdition
	return summary, nil
}

// summaryOf computes the summary of a case from its replayed history. The summary includes the case's findings, and the
// time at which it must next be refreshed. If a finding has arisen since the case's last entry, summaryOf first reports
// it through b.flag.
func (b *builder) summaryOf(ctx context.Context, c *pageCase) (store.Summary, error) {
	state, file, hist := b.state, c.file, c.history
	now := hist.Until
	var times *attribution.Breakdown
	findings, nextFinding := finding.Search{ConfigLog: state, History: hist, Breakdown: func() *attribution.Breakdown {
		times = attribution.Of(hist)
		return times
	}}.FindWithNext()
	// If a new finding cannot be reported, give up. The stored summary then stays outdated, so the case is tried again.
	if err := b.announce(ctx, c, findings); err != nil {
		return store.Summary{}, err
	}

	replacement, err := b.cases.ReplacementOf(ctx, state, file)
	// A case that was voided may have been replaced by a new case. Ignore a replacement whose journal is corrupt, so
	// that this summary can still be built.
	if err != nil && !errors.Is(err, store.ErrCorrupt) {
		return store.Summary{}, err
	}

	if times == nil {
		times = attribution.ForTotals(hist)
	}
	row, err := record.FullSummary(state, hist.Machine, file, hist, times, findings, replacement)
	if err != nil {
		return store.Summary{}, err
	}
	row.Edition = record.SummaryEdition(state)

	// The summary of a voided case can change when the case is replaced:
	//
	//   - If the case was already late, reports count it until its replacement counts instead.
	//   - Some findings last only until the case is replaced.
	//
	// After a merger, the replacement may be opened in another district, and then nothing here triggers a refresh. So
	// refresh the summary often while a replacement is still possible.
	isLateVoid := file.Voided && finding.RowOf(hist, finding.NotReplaced, time.Time{}, now).IsCounted()
	endsWithReplacement := func(f finding.Finding) bool { return f.UntilReplaced }
	dependsOnReplacement := isLateVoid || slices.ContainsFunc(findings, endsWithReplacement)
	isReplaced := replacement != finding.NotReplaced
	switch {
	case dependsOnReplacement && file.MayBeReplaced(state.LatestCalendar(), now):
		row.RefreshAt = now.Add(RenewalInterval)
	case !file.Ended(), isLateVoid && isReplaced:
		// Refresh at least daily. That updates the figures of a late case, and limits the harm if nextFinding was
		// predicted wrongly. A late voided case also needs this, because whether it counts depends on how its
		// replacement ends.
		row.RefreshAt = calendar.Earliest(nextMidnight(state, now), nextFinding)
	default: // the case has ended, so only a future finding can change its summary
		row.RefreshAt = nextFinding
	}

	// The time breakdown is incomplete if a related case could not be read. Refresh soon, because no entry will signal
	// that the related case is readable again.
	if len(hist.Relatives) > 0 && times.IsIncomplete {
		row.RefreshAt = calendar.Earliest(row.RefreshAt, now.Add(RenewalInterval))
	}
	return row, nil
}

// nextMidnight returns the next midnight in the district's time zone. All daily refreshes of the district's case
// summaries are scheduled for that time, so that one background pass can do them all.
func nextMidnight(state *configlog.State, now time.Time) time.Time {
	zone := state.Zone()
	return zone.At(zone.DateOf(now)+1, 0)
}
