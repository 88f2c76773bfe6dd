package report

import (
	"cmp"
	"context"
	"slices"

	"github.com/motcua/motcua/engine/internal/presenter"
	"github.com/motcua/motcua/engine/view"
)

// lateCase is an open case in which an office is late.
type lateCase struct {
	view.Case
	own *presenter.Case
}

// addLate counts the late cases again from the cases themselves, where that is cheap: a summary calls a case overdue
// only once its timer has fired. For a single district it also lists the most urgent ones.
func (o *overview) addLate(ctx context.Context) error {
	o.doc.AnyOverdue = []view.OverdueCase{}
	if o.activity != nil { // it has read all open cases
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

// lateCases returns the late cases of a district, in no order. It builds no history.
func (o *overview) lateCases(ctx context.Context, district string) ([]*lateCase, error) {
	var cases []*lateCase
	query := view.Query{AnyOverdue: true, Open: true, Order: view.ByDue}
	err := o.List.Each(ctx, district, query, func(own *presenter.Case) bool {
		cases = append(cases, &lateCase{Case: own.Summary(), own: own})
		return true
	})
	return cases, err
}

// compareLate puts the more urgent case first. Of two that are due to their applicants at the same time, that is the one
// whose step ran out first. Ids break ties, so that the order does not depend on how the cases were read.
func (o *overview) compareLate(a, b *lateCase) int {
	byUrgency := view.CompareUrgency(&a.Case, &b.Case, o.At)
	byDue := presenter.CompareTimes(deref(a.EarliestDue), deref(b.EarliestDue))
	return cmp.Or(byUrgency, byDue, cmp.Compare(a.ID, b.ID))
}

// divideLate sets ResultOverdue and StepLate from all late cases of the district.
func (d *DistrictCount) divideLate(cases []*lateCase) {
	d.StepLate = 0
	for _, c := range cases {
		if c.IsStepLate() {
			d.StepLate++
		}
	}
	d.ResultOverdue = len(cases) - d.StepLate
}

// addMostUrgent lists the first late cases of a single district. The cases must be sorted by urgency.
func (o *overview) addMostUrgent(ctx context.Context, cases []*lateCase) error {
	// The list is a short sample, unless the caller has asked for the urgent cases in order to work through them.
	limit := maxOverdue
	if o.query.Urgent {
		limit = maxUrgentOverdue
	}

	for _, c := range cases[:min(len(cases), limit)] {
		// Overdue names the parties that share the delay. One may be a unit of another district to which the case has
		// sent a request, so those districts are loaded first.
		if err := o.Read.AddOthers(ctx, c.own); err != nil {
			return err
		}
		o.doc.AnyOverdue = append(o.doc.AnyOverdue, c.own.Overdue())
	}
	return nil
}
