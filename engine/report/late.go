package report

import (
	"cmp"
	"context"
	"slices"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/internal/presenter"
	"github.com/motcua/motcua/engine/view"
)

// lateCase is an open case in which an office is late.
type lateCase struct {
	view.Case
	own *presenter.Case
}

// lateKeys divides the late cases of a district into the two kinds.
type lateKeys struct{ overdue, stepLate []CaseKey }

// addLate tells the overdue cases from those with a late step, which summaries count together. For a single district
// it also lists the most urgent ones.
func (o *overview) addLate(ctx context.Context) error {
	o.doc.AnyOverdue = []view.OverdueCase{}
	for i, district := range o.districts {
		figures := &o.doc.Districts[i]
		// Among several districts, one without late cases has nothing to divide, so its cases are not read. For a
		// single district addActivity has read the open cases already, and may have found late ones that lagging
		// summaries miss.
		if figures.AnyOverdue == 0 && len(o.districts) > 1 {
			continue
		}

		keys, err := readOrReuse(o, district, o.isOfManyDistricts(), func() (lateKeys, int, error) {
			return o.readLate(ctx, district)
		})
		if err != nil {
			return err
		}

		figures.ResultOverdue = len(keys.overdue)
		figures.StepLate = len(keys.stepLate)
		o.doc.ResultOverdue = append(o.doc.ResultOverdue, keys.overdue...)
		o.doc.StepLate = append(o.doc.StepLate, keys.stepLate...)
	}
	return nil
}

// readLate returns the late cases of a district, and their number. In the overview of a single district, which is
// never served from the cache, it also lists the most urgent ones.
func (o *overview) readLate(ctx context.Context, district string) (keys lateKeys, rows int, err error) {
	cases, err := o.lateCases(ctx, district)
	if err != nil {
		return lateKeys{}, 0, err
	}
	slices.SortFunc(cases, o.compareLate)

	if len(o.districts) == 1 {
		if err := o.addMostUrgent(ctx, cases); err != nil {
			return lateKeys{}, 0, err
		}
	}
	return divideLate(district, cases), len(cases), nil
}

// lateCases returns the late cases of a district, in no order. It builds no history.
func (o *overview) lateCases(ctx context.Context, district string) ([]*lateCase, error) {
	if o.activity != nil { // it has read all open cases
		return o.activity.late, nil
	}

	var cases []*lateCase
	query := engine.Query{AnyOverdue: true, Open: true, Order: view.ByDue}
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
	return cmp.Or(byUrgency, presenter.CompareTimes(deref(a.Due), deref(b.Due)), cmp.Compare(a.ID, b.ID))
}

func divideLate(district string, cases []*lateCase) (keys lateKeys) {
	for _, c := range cases {
		key := CaseKey{District: district, ID: c.ID}
		if c.IsStepLate() {
			keys.stepLate = append(keys.stepLate, key)
		} else {
			keys.overdue = append(keys.overdue, key)
		}
	}
	return keys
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
