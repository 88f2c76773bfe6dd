package report

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"time"

	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/internal/convert/presenter"
	"github.com/motcua/motcua/engine/internal/storage/record"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view"
)

// lateCase holds what an overview needs to count an open case as late, and to choose the most urgent cases.
type lateCase struct {
	id store.Key
	// due is the result of [view.Case.MostUrgentDue].
	due, earliestDue  time.Time
	isOverdue, isTask bool
	// isUnaccepted is true for an application whose step is late before any of its procedure's timers has started. Such
	// a case never becomes overdue, however long it is ignored. unit then has the case.
	isUnaccepted bool
	unit         string
}

// newLateCase describes the open case c, whose history must be loaded.
func newLateCase(c *presenter.Case, summary *view.Case) *lateCase {
	awaitsDueDate := len(c.File.Timers) == 0 && len(c.Machine.Timers) > 0 && c.IsPending()
	return &lateCase{
		id:  record.CaseKey(c.File.District, c.File.ID),
		due: summary.MostUrgentDue(), earliestDue: presenter.Deref(summary.EarliestDue),
		isOverdue: summary.Result.Overdue, isTask: c.IsTask(),
		isUnaccepted: awaitsDueDate && summary.IsStepLate() && summary.Parent == nil && summary.WaitsFor == "",
		unit:         presenter.Deref(summary.Assignee).Unit,
	}
}

// openCase is an open case that has been loaded, so that an overview can list it.
type openCase struct {
	view.Case
	late *lateCase
	own  *presenter.Case
}

func newOpenCase(c *presenter.Case) *openCase {
	summary := c.Summary()
	return &openCase{Case: summary, late: newLateCase(c, &summary), own: c}
}

// loadLate loads late cases with their histories.
func (o *overview) loadLate(ctx context.Context, late []*lateCase) ([]*presenter.Case, error) {
	var cases []*presenter.Case
	for _, c := range late { // one by one, because they can be in the logs of several districts
		loaded, err := o.Read.CasesForBreakdowns(ctx, []store.Key{c.id})
		if errors.Is(err, errs.ErrCorrupt) { // it was damaged after its tally was cached; have the response report it
			_, err = o.List.Load(ctx, []store.Key{c.id})
		}
		if err != nil {
			return nil, err
		}
		cases = append(cases, loaded...)
	}
	return cases, nil
}

// addLate refreshes each district's numbers of overdue cases and of cases with a late step. It reads the cases
// themselves, because the stored counts treat a case as overdue only once its timer has fired. In an overview of
// several districts, a district with many late cases keeps its stored counts, because reading them all would be too
// slow.
//
// For a single district, addLate also lists the most urgent cases in o.doc.AnyOverdue.
func (o *overview) addLate(ctx context.Context) error {
	o.doc.AnyOverdue = []view.OverdueCase{}
	if o.activity != nil { // a single district, whose open cases addActivity has already read
		figures := &o.doc.Districts[0]
		figures.clearLate()
		for _, c := range o.activity.late {
			figures.addLate(1, c.isOverdue, c.isTask)
		}
		slices.SortFunc(o.activity.late, compareLate)
		return o.addMostUrgent(ctx, o.activity.late)
	}

	for i, district := range o.districts {
		figures := &o.doc.Districts[i]
		isCostly := figures.AnyOverdue > maxFreshReads/len(o.districts)
		if figures.AnyOverdue == 0 || isCostly {
			continue
		}

		figures.clearLate()
		query := view.Query{AnyOverdue: true, Open: true, Order: view.ByDue}
		err := o.List.Each(ctx, district, query, func(c *presenter.Case) bool {
			figures.addLate(1, c.Summary().Result.Overdue, c.IsTask())
			return true
		})
		if err != nil {
			return err
		}
	}
	return nil
}

// compareLate orders late cases, most urgent first, as [view.CompareUrgency] does. In a tie, the case with the earliest
// due date of any kind comes first, such as the case whose step became late first. Remaining ties are broken by id, so
// that the order is deterministic.
func compareLate(a, b *lateCase) int {
	switch {
	case a.isOverdue && !b.isOverdue:
		return -1
	case b.isOverdue && !a.isOverdue:
		return 1
	}
	byDue := cmp.Or(presenter.CompareTimes(a.due, b.due), presenter.CompareTimes(a.earliestDue, b.earliestDue))
	return cmp.Or(byDue, record.CompareIDs(a.id.Case, b.id.Case))
}

// clearLate resets the figures that [DistrictCount.addLate] adds to.
func (d *DistrictCount) clearLate() { d.ResultOverdue, d.Tasks.Overdue, d.StepLate = 0, 0, 0 }

// addLate adds n late cases to the figure for their kind. isOverdue is false if they are late only in their step.
func (d *DistrictCount) addLate(n int, isOverdue, isTask bool) {
	switch {
	case !isOverdue:
		d.StepLate += n
	case isTask:
		d.Tasks.Overdue += n
	default:
		d.ResultOverdue += n
	}
}

// addMostUrgent appends the most urgent late cases of a single district to the overview's list, o.doc.AnyOverdue. The
// cases must already be sorted with the most urgent first.
func (o *overview) addMostUrgent(ctx context.Context, late []*lateCase) error {
	// A caller who asks for urgent cases wants to work through them, and gets a longer list than the usual short
	// sample.
	limit := maxOverdue
	if o.query.Urgent {
		limit = maxUrgentOverdue
	}

	cases, err := o.loadLate(ctx, late[:min(len(late), limit)])
	if err != nil {
		return err
	}
	for _, c := range cases {
		// The Overdue method names the units that caused the delay. Some may be in other districts that worked on the
		// case, so load those districts first.
		if err := o.Read.AddOthers(ctx, c); err != nil {
			return err
		}

		overdue := c.Overdue()
		if o.query.Urgent {
			overdue.MostTimeLostBy = c.MostTimeLostBy()
		}
		o.doc.AnyOverdue = append(o.doc.AnyOverdue, overdue)
	}
	return nil
}
