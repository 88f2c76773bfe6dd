package listing

import (
	"cmp"
	"context"
	"math"
	"slices"
	"strings"

	"github.com/google/uuid"

	"github.com/motcua/motcua/engine/internal/core/authz"
	"github.com/motcua/motcua/engine/internal/errmap"
	"github.com/motcua/motcua/engine/internal/record"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/procedure/source"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view"
)

// collectTakenIn collects the cases of a district that ReportFilter.TakenInBy took in.
func (b *builder) collectTakenIn(ctx context.Context, district string) error {
	ids, err := b.takenInIDs(ctx, district, b.receivers)
	if err != nil {
		return err
	}
	return b.collectProjected(ctx, district, ids)
}

// takenInIDs returns the cases of a log that the desks of some districts took in. It reads the index of search values.
// If the query sets Open, Mine or Opened, it leaves out those that a current summary rules out by status or opening.
func (b *builder) takenInIDs(ctx context.Context, log string, receivers []string) ([]uuid.UUID, error) {
	filter := store.SummaryQuery{District: log, Opened: store.TimeRange(b.query.Opened)}
	filter.Received = store.TimeRange(b.received)
	if b.query.Open || b.query.Mine != "" { // a worklist has only open cases from other districts
		filter.Status = store.Open
	}
	isFiltered := filter.Status == store.Open || b.query.Opened != view.TimeRange{}

	var ids []uuid.UUID
	for _, receiver := range receivers {
		text := record.TakenInSearchText(receiver)
		found, err := b.Store.Search(ctx, log, text, math.MaxInt32)
		if err != nil {
			return nil, errmap.Wrap(err)
		}

		// The search gives the desk's cases of all time. Narrowing them by their summaries saves loading each one.
		if len(found) > 0 && isFiltered {
			filter.Search.Prefixes[0] = text
			found, err = b.keepMatching(ctx, filter, found)
			if err != nil {
				return nil, err
			}
		}
		ids = append(ids, found...)
	}
	return ids, nil
}

// keepMatching removes the cases whose summaries are current and do not match a filter. It reuses the slice.
func (b *builder) keepMatching(ctx context.Context, filter store.SummaryQuery, found []uuid.UUID) ([]uuid.UUID, error) {
	changed, err := b.Node.Summaries.Unsummarised(ctx, filter.District)
	if err != nil {
		return nil, errmap.Wrap(err)
	}

	mayMatch := setOf(changed)
	for summary, err := range store.AllSummaries(ctx, b.Store, filter) {
		if err != nil {
			return nil, errmap.Wrap(err)
		}
		mayMatch[summary.Case] = true
	}

	return slices.DeleteFunc(found, func(id uuid.UUID) bool { return !mayMatch[id] }), nil
}

// asksForTakenIn reports whether a query about a lineage with these logs also covers what its desk took in for others.
func (b *builder) asksForTakenIn(logs []string) bool {
	query := b.query
	// The caller has the right to the work log of an officer of this lineage. In another district, an officer with the
	// same id is somebody else.
	asksForWorkLog := query.Report.Worker != "" || strings.HasPrefix(query.Report.Charged, officerMark)
	switch {
	case !b.AdmitsDesks || query.Report.Sample != nil || asksForWorkLog:
		// A desk has its rights in other districts only in a method that admits desks. A sample keeps to the logs whose
		// lengths it states, so that it can be drawn again.
		return false
	case query.Report.TakenInBy != "":
		// For the desk of another lineage, the filter only narrows this lineage's own cases.
		return slices.Contains(logs, query.Report.TakenInBy)
	case query.Mine != "" || b.addsTakenIn: // a desk's worklist and its logbook include such cases
		return true
	case b.IsOperator: // IDs and Text search only the caller's own desk, and the operator has none
		return false
	case query.IDs != nil:
		return len(b.loaded) < len(query.IDs) // some are not found yet
	default: // a search finds those cases too, but a plain list has only the district's own
		return query.Text != ""
	}
}

// collectElsewhere collects the matching cases that the desk of a query's district, or else of the caller's, took in
// for other districts, if the query covers such cases. It skips the logs that are listed already. It loads only what
// the index of that desk names, and loading drops whatever is hidden from the caller.
func (b *builder) collectElsewhere(ctx context.Context, district string, listed []string) error {
	home := cmp.Or(district, b.Who.District)
	if home == "" { // the operator lists all districts, and has no desk
		return nil
	}
	receivers, err := b.ForLookup().Districts.Logs(ctx, home)
	if err != nil {
		return err
	}
	if !b.asksForTakenIn(receivers) {
		return nil
	}

	// Only an officer who opens cases can have work in another district, so for the others none is read.
	if b.query.Mine != "" {
		isAtDesk, err := b.hasDeskInProvince(ctx, home, b.query.Mine)
		if err != nil {
			return err
		}
		if !isAtDesk {
			return nil
		}
	}

	logs, err := b.rights.LogsInProvince(ctx, home)
	if err != nil {
		return err
	}
	// The lineage and the province are today's. A query about the past skips the districts that did not exist yet.
	for _, log := range b.Districts.ExistingDistricts(ctx, logs) {
		if slices.Contains(listed, log) {
			continue
		}
		if err := b.collectTakenInFor(ctx, log, home, receivers); err != nil {
			return err
		}
	}
	return nil
}

// collectTakenInFor is collectElsewhere for one log of another district. receivers are the logs of home's lineage.
func (b *builder) collectTakenInFor(ctx context.Context, log, home string, receivers []string) error {
	ids, err := b.takenInIDs(ctx, log, receivers)
	if err != nil {
		return err
	}
	ids, err = b.narrow(ctx, log, ids)
	if err != nil {
		return err
	}

	firstNew := len(b.loaded)
	if err := b.collectProjected(ctx, log, ids); err != nil {
		return err
	}
	return b.keepDesksWork(ctx, home, firstNew)
}

// hasDeskInProvince reports whether a district names a province, and an officer opens cases of any procedure in that
// district.
func (b *builder) hasDeskInProvince(ctx context.Context, district, officer string) (bool, error) {
	reg, err := b.rights.LineageInProvince(ctx, district)
	if err != nil {
		return false, err
	}
	if reg == nil {
		return false, nil
	}

	org := reg.Timeline.Latest()
	runs, err := b.Today.Districts.Procedures(ctx, org)
	if err != nil {
		return false, err
	}
	mayOpen := func(run *source.Summary) bool { return authz.HasAnyRole(org, run.Name, run.OpenedBy, officer) }
	return slices.ContainsFunc(runs, mayOpen), nil
}

// narrow keeps those cases of a log that Query.IDs or Query.Text selects. It reuses the slice.
func (b *builder) narrow(ctx context.Context, log string, ids []uuid.UUID) ([]uuid.UUID, error) {
	query := b.query
	switch {
	case len(ids) == 0:
		return ids, nil
	case query.IDs != nil:
		return slices.DeleteFunc(ids, func(id uuid.UUID) bool { return !slices.Contains(query.IDs, id.String()) }), nil
	case query.Text == "":
		return ids, nil
	}

	found, err := b.searchIDs(ctx, log, math.MaxInt32)
	if err != nil {
		return nil, err
	}
	isFound := setOf(found)
	return slices.DeleteFunc(ids, func(id uuid.UUID) bool { return !isFound[id] }), nil
}

// keepDesksWork filters b.loaded[from:], which are cases of another district, if the query is for a worklist. It keeps
// only those that wait for the applicant at the desk of Query.Mine and are not suspended, and sets their Why.
func (b *builder) keepDesksWork(ctx context.Context, home string, from int) error {
	if b.query.Mine == "" {
		return nil
	}

	kept := b.loaded[:from]
	for _, item := range b.loaded[from:] {
		isAtDesk, err := b.rights.IsAtDeskOf(ctx, home, b.query.Mine, item.Case.Machine, item.Case.File)
		if err != nil {
			return err
		}

		// Once such a case is received, the desk can move it only while it waits for the applicant. A suspended case
		// must be resumed first.
		waitsForApplicant := deref(item.View.WaitsFor) == string(procedure.WaitsForApplicant)
		if isAtDesk && waitsForApplicant && !item.View.Suspended {
			item.View.Why = new(view.WhyWaiting)
			kept = append(kept, item)
		}
	}
	b.loaded = kept
	return nil
}
