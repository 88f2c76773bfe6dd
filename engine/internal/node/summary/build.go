package summary

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/google/uuid"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/finding"
	"github.com/motcua/motcua/engine/internal/concurrent"
	"github.com/motcua/motcua/engine/internal/history"
	"github.com/motcua/motcua/engine/internal/node/cursor"
	"github.com/motcua/motcua/engine/internal/record"
	"github.com/motcua/motcua/engine/internal/register"
	"github.com/motcua/motcua/engine/store"
)

// Build builds the summaries of some distinct cases, sorted by id. A damaged case gets a provisional one. Build also
// returns those of ids for which it has none, and adds their errors and those of the damaged cases to errs.
//
// It tries the voided cases that these cases replace too, because a replacement changes their summaries without adding
// an entry to their journals. It skips in silence those that fail, as one of another district does. Such a summary is
// renewed at its RefreshAt.
func (s *Summariser) Build(
	ctx context.Context, state *register.State, ids []uuid.UUID, now time.Time, errs *concurrent.Errors,
) (rows []store.Summary, failed []uuid.UUID) {
	own := builder{Summariser: s, state: state, now: now, errs: errs}
	own.addAll(ctx, ids)

	replaced := builder{Summariser: s, state: state, now: now, errs: new(concurrent.Errors)}
	replaced.addAll(ctx, store.Distinct(own.replaced, len(own.replaced)))

	// A replaced case may be among ids too.
	rows = append(own.rows, replaced.rows...)
	slices.SortStableFunc(rows, func(a, b store.Summary) int { return record.CompareIDs(a.Case, b.Case) })
	return slices.CompactFunc(rows, func(a, b store.Summary) bool { return a.Case == b.Case }), own.failed
}

// builder collects the summaries of some cases of one district.
type builder struct {
	*Summariser
	state *register.State
	now   time.Time
	errs  *concurrent.Errors

	rows     []store.Summary
	failed   []uuid.UUID // the cases without a summary
	replaced []uuid.UUID // the voided cases from whose receipt one of the cases counts
}

// addAll adds the summaries of cases, which it loads a page at a time. It reads their journals from the store even if
// the node has them, so that a renewal finds damage.
func (b *builder) addAll(ctx context.Context, ids []uuid.UUID) {
	for page := range slices.Chunk(ids, cursor.PageSize) {
		stored, pageErr := b.store.Load(ctx, store.Keys(b.state.District, page))
		for i, id := range page {
			err := pageErr
			if err == nil {
				err = b.add(ctx, id, &stored[i])
			}
			if err != nil {
				b.errs.Add(fmt.Errorf("summary of case %s: %w", id, err))
				b.failed = append(b.failed, id)
			}
		}
	}
}

// add adds the summary of one case.
func (b *builder) add(ctx context.Context, id uuid.UUID, stored *store.Loaded) error {
	row, file, err := b.summaryOf(ctx, b.state, stored, b.now)
	// A damaged journal stays damaged, so its case gets a provisional summary instead of holding back the cursor.
	if errors.Is(err, store.ErrCorrupt) {
		b.errs.Add(fmt.Errorf("summary of case %s: %w", id, err))
		b.cases.Forget(store.Key{District: b.state.District, Case: id})
		row, err = b.provisionalSummary(ctx, b.state.District, id, &stored.Row)
	}
	if err != nil {
		return err
	}

	b.rows = append(b.rows, row)
	if file != nil && finding.ReplacementBy(file) != finding.NotReplaced {
		b.replaced = append(b.replaced, record.CaseKey(file.District, file.Follows).Case)
	}
	return nil
}

// provisionalSummary returns the summary of a damaged case: the stored one, so that the case still counts in the
// figures, or else the little that its row says. See [record.ProvisionalEdition].
func (s *Summariser) provisionalSummary(
	ctx context.Context, district string, id uuid.UUID, row *store.Row,
) (store.Summary, error) {
	dependents, err := s.store.Dependents(ctx, district, []uuid.UUID{id})
	if err != nil {
		return store.Summary{}, err
	}

	summary := dependents[0].Summary
	if summary.Case == uuid.Nil {
		at := cmp.Or(row.At, time.Unix(0, 0).UTC()) // a summary needs its times, and the row may be damaged too
		summary = store.Summary{Case: id, Seq: row.Seq, Outcome: row.Outcome, Opened: at, Changed: at}
		if row.Number.IsConfidential() {
			summary.Found = store.ConfidentialMark
		}
	}
	summary.Edition = record.ProvisionalEdition
	return summary, nil
}

// summaryOf builds the summary of a case from its journal, as of an instant. It also returns the case.
func (s *Summariser) summaryOf(
	ctx context.Context, state *register.State, stored *store.Loaded, now time.Time,
) (store.Summary, *casefile.Case, error) {
	folded, err := record.Fold(stored)
	if err != nil {
		return store.Summary{}, nil, err
	}
	file := folded.Case
	machine, err := s.machines.Get(ctx, file.RulesHash)
	if err != nil {
		return store.Summary{}, nil, err
	}
	former, err := s.machines.Former(ctx, file)
	if err != nil {
		return store.Summary{}, nil, err
	}

	now = calendar.Later(now, file.At) // the case may have got entries since the caller read the clock
	hist, err := history.Of(state, machine, folded.Entries, now, former...)
	if err != nil {
		return store.Summary{}, nil, err
	}
	findings, nextFinding := finding.FindWithNext(state, hist)
	replacement, err := s.cases.ReplacementOf(ctx, state, file)
	// A damaged follower replaces nothing. Its own summary is tried again, and after a repair Build renews this one too.
	if err != nil && !errors.Is(err, store.ErrCorrupt) {
		return store.Summary{}, nil, err
	}

	row, err := record.FullSummary(state, machine, file, hist, findings, replacement)
	if err != nil {
		return store.Summary{}, nil, err
	}
	row.Edition = record.SummaryEdition(state)

	// A case that was already late when it was voided still counts in reports, so that voiding cannot hide lateness,
	// until another case counts in its place. A replacement in the district that continues this one changes the summary
	// without an entry in this log. Only a renewal can notice it, so renewals are frequent while one may still come.
	isLateVoid := file.Voided && finding.RowOf(hist, finding.NotReplaced, time.Time{}, now).IsCounted()
	endsWithReplacement := func(f finding.Finding) bool { return f.UntilReplaced }
	dependsOnReplacement := isLateVoid || slices.ContainsFunc(findings, endsWithReplacement)
	isReplaced := replacement != finding.NotReplaced
	switch {
	case dependsOnReplacement && file.MayBeReplaced(state.LatestCalendar(), now):
		row.RefreshAt = now.Add(RenewalInterval)
	case !file.Ended(), isLateVoid && isReplaced:
		// These are renewed every day, which bounds the harm of a detector that fails to say when it could fire.
		// Whether a late voided case counts can still change, because it
		// depends on whether the replacing case is answered or becomes late. Findings with UntilReplaced need no such
		// renewal, because any replacement drops them.
		row.RefreshAt = calendar.Sooner(nextMidnight(state, now), nextFinding)
	default: // the case has ended, so time changes its summary only if a finding is still to come
		row.RefreshAt = nextFinding
	}
	return row, file, nil
}

// nextMidnight returns when a district's day ends. The daily renewal falls due then for all its cases, and so takes one
// visit.
func nextMidnight(state *register.State, now time.Time) time.Time {
	zone := state.Zone()
	return zone.At(zone.DateOf(now)+1, 0)
}
