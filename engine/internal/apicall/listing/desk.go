package listing

import (
	"cmp"
	"context"
	"math"
	"slices"
	"strings"

	"github.com/google/uuid"

	"github.com/motcua/motcua/engine/domain/organisation"
	"github.com/motcua/motcua/engine/internal/apicall/authz"
	"github.com/motcua/motcua/engine/internal/convert/errmap"
	"github.com/motcua/motcua/engine/internal/storage/record"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view"
)

// collectTakenIn loads into b.loaded the cases of a district that were received on its behalf by another district's
// front desk. ReportFilter.TakenInBy names the receiving district.
func (b *builder) collectTakenIn(ctx context.Context, district string) error {
	ids, err := b.takenInIDs(ctx, district, b.receivers)
	if err != nil {
		return err
	}
	return b.collectProjected(ctx, district, ids)
}

// takenInIDs returns the ids of the cases that other districts' front desks received on behalf of one district. log is
// the id of the district that owns the cases, and receivers lists the districts whose desks received them.
//
// If the query asks only for open cases, or for a range of opening times, takenInIDs drops the cases that cannot match.
func (b *builder) takenInIDs(ctx context.Context, log string, receivers []string) ([]uuid.UUID, error) {
	filter := store.SummaryQuery{District: log, Opened: store.TimeRange(b.query.Opened)}
	filter.Received = store.TimeRange(b.received)
	if b.query.Open || b.query.Mine != "" { // an officer's worklist (Mine) shows these cases only while they are open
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

		// The search returns every case that the desk has ever received. Filter them by their summaries, to avoid
		// loading each case.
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

// keepMatching narrows a list of case ids in place, without loading the cases. It keeps the cases whose stored
// summaries match the filter. It also keeps those whose summaries are out of date, because they may match.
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

// asksForTakenIn reports whether a list should include the cases that a district's front desk received on behalf of
// other districts. A plain list omits them, but a search or a worklist, for example, includes them. logs lists the
// desk's district and the districts that were merged into it.
func (b *builder) asksForTakenIn(logs []string) bool {
	query := b.query
	// These filters select one officer's work. Do not apply them to other districts, where the caller has no right to
	// see that, and where the officer's id could mean somebody else.
	asksForWorkLog := query.Report.Worker != "" || strings.HasPrefix(query.Report.Charged, officerMark)
	switch {
	case !b.AdmitsDesks || query.Report.Sample != nil || asksForWorkLog:
		// Only API methods that set AdmitsDesks let a desk read other districts' cases. A random sample omits such
		// cases too: it must be reproducible, and the response records only this district's state for that purpose.
		return false
	case query.Report.TakenInBy != "":
		// If the filter names another district's desk, it only narrows this district's own cases.
		return slices.Contains(logs, query.Report.TakenInBy)
	case query.Mine != "" || b.addsTakenIn: // a desk's worklist and its register of applications include such cases
		return true
	case b.IsOperator: // a search extends only to the caller's own desk, and the operator has none
		return false
	case query.IDs != nil:
		return len(b.loaded) < len(query.IDs) // some of the cases have not been found yet
	default: // a search includes such cases, but a plain list does not
		return query.Text != ""
	}
}

// collectElsewhere loads into b.loaded the cases that a district's front desk received for other districts. Such cases
// are stored in those other districts, so the ordinary search misses them. It does nothing unless the query covers such
// cases; see asksForTakenIn.
//
// An empty district means the caller's own. listed names the districts to skip because they were already searched.
func (b *builder) collectElsewhere(ctx context.Context, district string, listed []string) error {
	home := cmp.Or(district, b.Who.District)
	if home == "" { // the operator is listing all districts, and has no desk
		return nil
	}
	receivers, err := b.ForLookup().Districts.Logs(ctx, home)
	if err != nil {
		return err
	}
	if !b.asksForTakenIn(receivers) {
		return nil
	}

	// Only an officer who opens cases can have work in another district, so skip the search for other officers.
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
	// The list of districts is today's. In a query about the past, skip the districts that did not exist yet.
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

// collectTakenInFor loads into b.loaded the matching cases that one district's front desk received for another
// district.
//
// The log parameter names the district that stores the cases, and home names the desk's district. The receivers
// parameter lists the desk's district and the districts that were merged into it.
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

// hasDeskInProvince reports whether an officer could receive applications on behalf of other districts. That requires
// the officer's district to belong to a province, and the officer to have a role that opens cases of some procedure.
func (b *builder) hasDeskInProvince(ctx context.Context, district, officer string) (bool, error) {
	configLog, err := b.rights.LineageInProvince(ctx, district)
	if err != nil {
		return false, err
	}
	if configLog == nil {
		return false, nil
	}

	received, err := b.receivedProcedures(ctx, configLog.Timeline.Latest(), officer)
	return len(received) > 0, err
}

// receivedProcedures returns the names of the procedures in org whose cases any of the officers may open.
func (b *builder) receivedProcedures(
	ctx context.Context, org *organisation.View, officers ...string,
) (names []string, err error) {
	runs, err := b.Today.Districts.Procedures(ctx, org)
	if err != nil {
		return nil, err
	}
	for _, run := range runs {
		mayOpen := func(officer string) bool { return authz.HasAnyRole(org, run.Name, run.OpenedBy, officer) }
		if slices.ContainsFunc(officers, mayOpen) {
			names = append(names, run.Name)
		}
	}
	return names, nil
}

// narrow filters ids in place, keeping the cases that match Query.IDs or Query.Text. It keeps all the cases if neither
// is set. The log parameter is the id of the cases' district.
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

// keepDesksWork filters another district's cases for the worklist of a front desk officer, who is named by Query.Mine.
// It keeps a case only if the officer's desk received it and the case is waiting for the applicant. It does nothing
// unless Query.Mine is set.
//
// The cases to filter are b.loaded[from:]. The home parameter is the officer's district.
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

		// After receiving such a case, the desk can act on it only while it waits for the applicant. A suspended case
		// must be resumed first.
		waitsForApplicant := item.View.WaitsFor == view.WaitsForApplicant
		if isAtDesk && waitsForApplicant && !item.View.Suspended {
			item.View.Why = new(view.WhyWaiting)
			kept = append(kept, item)
		}
	}
	b.loaded = kept
	return nil
}
