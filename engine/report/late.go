package report

import (
	"cmp"
	"context"
	"slices"

	"github.com/motcua/motcua/engine/internal/convert/presenter"
	"github.com/motcua/motcua/engine/view"
)

// openCase holds an open case both as a summary and as a loaded case.
type openCase struct {
	view.Case
	own *presenter.Case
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
		o.doc.Districts[0].divideLate(o.activity.late)
		slices.SortFunc(o.activity.late, o.compareLate)
		return o.addMostUrgent(ctx, o.activity.late)
	}

	for i, district := range o.districts {
		figures := &o.doc.Districts[i]
		isCostly := figures.AnyOverdue > maxFreshReads/len(o.districts)
		if figures.AnyOverdue == 0 || isCostly {
			continue
		}

		cases, err := o.lateCases(ctx, district)
		if err != nil {
			return err
		}
		figures.divideLate(cases)
	}
	return nil
}

// lateCases returns a district's open cases that have missed the applicant's due date or the time limit of a step, in
// no particular order. It does not compute the cases' histories.
func (o *overview) lateCases(ctx context.Context, district string) ([]*openCase, error) {
	var cases []*openCase
	query := view.Query{AnyOverdue: true, Open: true, Order: view.ByDue}
	err := o.List.Each(ctx, district, query, func(own *presenter.Case) bool {
		cases = append(cases, &openCase{Case: own.Summary(), own: own})
		return true
	})
	return cases, err
}

// compareLate orders late cases, most urgent first, as [view.CompareUrgency] does. In a tie, the case with the earliest
// due date of any kind comes first, such as the case whose step became late first. Remaining ties are broken by id, so
// that the order is deterministic.
func (o *overview) compareLate(a, b *openCase) int {
	byUrgency := view.CompareUrgency(&a.Case, &b.Case)
	byDue := presenter.CompareTimes(presenter.Deref(a.EarliestDue), presenter.Deref(b.EarliestDue))
	return cmp.Or(byUrgency, byDue, cmp.Compare(a.ID, b.ID))
}

// divideLate recounts d.ResultOverdue, d.Tasks.Overdue and d.StepLate. The list must contain all of the district's late
// cases.
func (d *DistrictCount) divideLate(cases []*openCase) {
	d.ResultOverdue = 0
	d.Tasks.Overdue = 0
	d.StepLate = 0
	for _, c := range cases {
		d.addLate(1, !c.IsStepLate(), c.own.IsTask())
	}
}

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
func (o *overview) addMostUrgent(ctx context.Context, cases []*openCase) error {
	// A caller who asks for urgent cases wants to work through them, and gets a longer list than the usual short
	// sample.
	limit := maxOverdue
	if o.query.Urgent {
		limit = maxUrgentOverdue
	}

	for _, c := range cases[:min(len(cases), limit)] {
		// The Overdue method names the units that caused the delay. Some may be in other districts that worked on the
		// case, so load those districts first.
		if err := o.Read.AddOthers(ctx, c.own); err != nil {
			return err
		}

		overdue := c.own.Overdue()
		if o.query.Urgent {
			overdue.MostTimeLostBy = c.own.MostTimeLostBy()
		}
		o.doc.AnyOverdue = append(o.doc.AnyOverdue, overdue)
	}
	return nil
}
