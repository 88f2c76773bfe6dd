package listing

import (
	"context"
	"slices"

	"github.com/motcua/motcua/engine/domain/attribution"
	"github.com/motcua/motcua/engine/internal/convert/presenter"
	"github.com/motcua/motcua/engine/internal/storage/record"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view"
)

// matchesItem reports whether a loaded case passes all the query's filters. The filters that may read the store run
// last. Some filters also add details to item.View, such as why the case is on a worklist.
func (b *builder) matchesItem(ctx context.Context, item *Item) (bool, error) {
	if item.View == nil { // the case is missing, corrupt or hidden
		return false, nil
	}
	// When listing an officer's work, item.workload decides whether the case belongs on the worklist. It also records
	// the reason in item.View.Why.
	if item.workload != nil && !item.workload.includes(item) {
		return false, nil
	}
	if !b.matchesQuery(item) || !b.matchesValues(item) || !b.matchesAgency(item) {
		return false, nil
	}
	if !b.received.Contains(item.Case.File.CountsFrom()) {
		return false, nil
	}
	// TakenInBy selects the cases that a certain district's front desk received. Check it here, because the candidates
	// may have been gathered by another filter, such as Text.
	if b.query.Report.TakenInBy != "" && !slices.Contains(b.receivers, item.View.TakenInBy) {
		return false, nil
	}

	matches, err := b.matchesText(ctx, item)
	if err != nil {
		return false, err
	}
	if !matches {
		return false, nil
	}
	return b.matchesHistory(ctx, item)
}

// findSubUnits sets b.units for the districts in logs, if the query asks for the cases of a unit and those under it.
func (b *builder) findSubUnits(ctx context.Context, logs []string) error {
	if !b.query.Report.SubUnits || b.query.Unit == "" {
		return nil
	}

	b.units = map[string][]string{}
	for _, log := range logs {
		district, err := b.District(ctx, log)
		if err != nil {
			return err
		}
		b.units[log] = district.WithSubUnits(b.query.Unit)
	}
	return nil
}

// fitsUnit reports whether a case that is held by unit, and stored in the district log, passes the filter Query.Unit.
func (b *builder) fitsUnit(log, unit string) bool {
	return fits(b.query.Unit, unit) || slices.Contains(b.units[log], unit)
}

// matchesQuery reports whether a loaded case passes the query's simple filters, such as procedure, state, assignee and
// dates. These filters need neither the case's journal nor its personal data.
func (b *builder) matchesQuery(item *Item) bool {
	q := b.query
	c := &item.View.Case
	assignee := presenter.Deref(c.Assignee)

	stageFits := fits(q.Procedure, c.Procedure) && fits(q.State, c.State) && fits(q.Outcome, c.Outcome)
	assigneeFits := b.fitsUnit(item.Case.File.District, assignee.Unit) &&
		fits(q.Officer, presenter.Deref(assignee.Officer))
	waitFits := fits(q.Report.WaitsFor, c.WaitsFor) && fits(q.Task, c.Task)
	if !stageFits || !assigneeFits || !waitFits || !matchesFlags(q, c) {
		return false
	}
	if !fitsAny(q.Report.States, c.State) {
		return false
	}

	if asksForWorkload(q) && c.WaitsFor != "" {
		return false
	}

	return q.EarliestDue.Contains(presenter.Deref(c.EarliestDue)) &&
		q.Opened.Contains(c.Opened) && q.Changed.Contains(c.At)
}

// asksForWorkload reports whether q lists the pending cases of a unit or an officer. Like the overview report, such a
// list omits a case while it waits for somebody else.
func asksForWorkload(q *view.Query) bool {
	return q.Report.Pending && q.Report.WaitsFor == "" && (q.Unit != "" || q.Officer != "")
}

// fits reports whether got passes a filter with the value want. An empty filter accepts everything.
func fits[T ~string](want, got T) bool { return want == "" || want == got }

// fitsAny reports whether a value is in the list of wanted values. An empty list accepts everything.
func fitsAny(wanted []string, got string) bool {
	return len(wanted) == 0 || slices.Contains(wanted, got)
}

// asksForAwaitedBody reports whether a query selects the cases that are waiting for a particular outside body, named in
// ReportFilter.Agency. If OverrunIn is set, Agency selects the cases that the body delayed instead, so the result is
// false.
func asksForAwaitedBody(q *view.Query) bool { return q.Report.Agency != "" && q.Report.OverrunIn == "" }

// matchesAgency reports whether a case is waiting for the outside body named in ReportFilter.Agency. It returns true if
// Agency is empty. It also returns true if ReportFilter.OverrunIn is set, because the query then asks whether that body
// caused a delay, not whether the case is waiting for it now.
func (b *builder) matchesAgency(item *Item) bool {
	if !asksForAwaitedBody(b.query) {
		return true
	}
	own := item.Case
	waitsForAgency := item.View.WaitsFor == view.WaitsForAgency
	return waitsForAgency && b.namesAgency(attribution.AwaitedBody(own.Machine, own.File))
}

// matchesFlags reports whether c passes the query's boolean filters, such as Open and Suspended.
func matchesFlags(q *view.Query, c *view.Case) bool {
	isEnded := c.Outcome != ""
	// OtherWaits excludes waits for an outside body, because ReportFilter.Agency lists those separately.
	isOtherWait := c.WaitsFor != "" && c.WaitsFor != view.WaitsForAgency
	switch {
	case q.Open != q.Ended && q.Ended != isEnded: // exactly one of Open and Ended is set, and the case is the opposite
		return false
	case q.AnyOverdue && !c.AnyOverdue:
		return false
	case q.ResultOverdue && !c.Result.Overdue:
		return false
	case q.Report.StepLate && (!c.IsStepLate() || (q.Officer != "" && c.LateInEarlierTurn)):
		return false
	case q.Report.OtherWaits && !isOtherWait:
		return false
	case q.Report.Unassigned && q.Report.Charged == "" && presenter.Deref(c.Assignee).Officer != nil:
		// Unassigned normally selects the cases without an officer. It means something else if Charged is set too;
		// matchesCharged handles that.
		return false
	case q.Report.Pending && isEnded: // matchesFigure checks whether an open case already has its result
		return false
	case q.Suspended && !c.Suspended, q.Looping && !c.Looping:
		return false
	default:
		return true
	}
}

// matchesSummary reports whether a case may match the query, judging only by its stored summary. It applies the filters
// that the store cannot evaluate, to avoid loading cases that cannot match.
func (b *builder) matchesSummary(summary *store.Summary) bool {
	if b.search != (store.SearchTerms{}) && summary.Group().IsConfidential() { // see searchConfidential
		return false
	}

	// The summary of a voided case may have the placeholder outcome store.Uncounted. Its real outcome is checked after
	// loading.
	outcome := string(b.query.Outcome)
	if outcome != "" && summary.Outcome != outcome && summary.Outcome != store.Uncounted {
		return false
	}

	if !fitsAny(b.query.Report.States, summary.State) || !b.mayBeInFigure(summary) {
		return false
	}
	return !b.query.Looping || record.IsLooping(summary.Group())
}

// matchesHistory reports whether a case passes the filters that may need its journal: FollowUp, and the filters
// that drill down from a report. It loads the journal if necessary, and adds details of the match to item.View.
func (b *builder) matchesHistory(ctx context.Context, item *Item) (bool, error) {
	query := b.query
	if query.Report.FollowUp {
		hasFollowUps, err := b.addFollowUps(ctx, item)
		if err != nil {
			return false, err
		}
		if !hasFollowUps {
			return false, nil
		}
	}

	if !AsksForFigure(query) {
		return true, nil
	}
	return b.matchesFigure(ctx, item)
}
