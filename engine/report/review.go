package report

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"time"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/finding"
	"github.com/motcua/motcua/engine/internal/cache"
	"github.com/motcua/motcua/engine/internal/core/listing"
	"github.com/motcua/motcua/engine/internal/errmap"
	"github.com/motcua/motcua/engine/internal/presenter"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view"
)

// What an overview reads from the cases themselves is kept for a while if it was costly.
const (
	keptTTL = 15 * time.Minute
	// maxFreshReads is how many rows one part of an overview may read at every call, in all its districts together.
	maxFreshReads = 5000
)

// kept is a part of a district's overview, as of readAt. Calls share it, so it must not be changed.
type kept[T any] struct {
	value  T
	period view.Period
	readAt time.Time
}

// readOrReuse returns what read returns for a district. With mayLag, and unless the overview is of the past, it caches
// a result for which read needed many rows, and returns that for a while instead. The cache holds one value of each
// type T for a district.
func readOrReuse[T any](
	o *overview, district string, mayLag bool, read func() (value T, rows int, err error),
) (T, error) {
	usesCache := mayLag && !o.isOfPast()
	shared := cache.Shared[string, kept[T]](&o.Today.Node.Caches)
	last, ok := shared.Get(district)
	// A cached value serves only the period for which it was read. Without Abs, it would outlast keptTTL for as long as
	// its time lay in the future, as it does after the clock is set back.
	isCurrent := ok && last.period == o.doc.Period && o.At.Sub(last.readAt).Abs() < keptTTL
	if usesCache && isCurrent {
		return last.value, nil
	}

	value, rows, err := read()
	if err != nil {
		var zero T
		return zero, err
	}

	// The budget is for all districts together, so this district's rows stand in for those of the others.
	wasCostly := rows*len(o.districts) > maxFreshReads
	if usesCache && wasCostly {
		shared.Put(district, kept[T]{value: value, period: o.doc.Period, readAt: o.At})
	}
	return value, nil
}

// isOfManyDistricts reports whether there are too many districts to read the cases of each at every call.
func (o *overview) isOfManyDistricts() bool { return len(o.districts) > maxRecountedDistricts }

// isMissing reports whether a district has failed to answer during this call.
func (o *overview) isMissing(district string) bool {
	return slices.ContainsFunc(o.MissingDistricts(), func(m view.MissingDistrict) bool { return m.District == district })
}

// bounds returns the first and the last instant of the period in a district.
func (o *overview) bounds(district string) (from, to time.Time) {
	first, last, _ := o.doc.Period.Dates() // addResults has checked it
	return boundsOf(o.described[district], first, last)
}

// addFindings adds the findings by family, and says whom to follow up and whom to praise. Unless the query asks for
// findings, it reads them only to confirm the praise of a unit.
func (o *overview) addFindings(ctx context.Context) error {
	singleOut(&o.doc, o.blamed)
	// An overview of one district praises units, which a finding can rule out. One of several praises whole districts,
	// whatever the findings.
	praisesUnits := len(o.districts) == 1 && len(o.doc.Praised) > 0
	if !o.query.Findings && !praisesUnits {
		return nil
	}

	for _, family := range finding.Families() {
		o.doc.Families = append(o.doc.Families, FamilyCount{Family: family, Findings: map[string][]view.Finding{}})
	}
	delay := o.doc.Family(finding.Delay)
	// ResultOverdue lists the cases that are overdue now, which says nothing about another period.
	if o.doc.IsCurrent() {
		delay.Cases = slices.Clone(o.doc.ResultOverdue)
	}

	for _, district := range o.districts {
		// The district has stopped answering during this call. City.Missing names it, and a further read could make the
		// whole overview fail.
		if o.isMissing(district) {
			continue
		}
		if err := o.addReviews(ctx, district); err != nil {
			return err
		}
		if err := o.addHabits(ctx, district); err != nil {
			return err
		}
	}

	delay.Cases = distinct(delay.Cases) // an overdue case may have a finding of delay too

	// Choose again, because the findings may have ruled out some who were praised.
	singleOut(&o.doc, o.blamed)
	return nil
}

// distinct removes all but the first occurrence of each case.
func distinct(cases []CaseKey) []CaseKey {
	seen := map[CaseKey]bool{}
	return slices.DeleteFunc(cases, func(k CaseKey) bool {
		wasSeen := seen[k]
		seen[k] = true
		return wasSeen
	})
}

// addReviews adds the cases of a district to the families, and marks the units that they blame.
func (o *overview) addReviews(ctx context.Context, district string) error {
	reviews, err := readOrReuse(o, district, o.isOfManyDistricts(), func() ([]caseReview, int, error) {
		return o.review(ctx, district)
	})
	if err != nil {
		return err
	}

	described := o.described[district]
	for i := range o.doc.Families {
		addToFamily(described, &o.doc.Families[i], reviews)
	}

	for _, review := range reviews {
		for _, unit := range review.Blamed {
			o.blamed[unit] = true
		}
	}
	return nil
}

// review reads the journals of those cases of a district that may have a finding or a delay in the period. It also
// returns how many summaries it has looked at.
func (o *overview) review(ctx context.Context, district string) (reviews []caseReview, rows int, err error) {
	logs, err := o.Districts.Logs(ctx, district)
	if err != nil {
		return nil, 0, err
	}

	from, to := o.bounds(district)
	// IDs must not be nil even if there is no case to review, because nil would select every case.
	query := engine.Query{IDs: []string{}, Order: view.ByDue}
	for _, log := range logs {
		ids, summaries, err := o.casesToReview(ctx, log, from, to)
		if err != nil {
			return nil, 0, errmap.Wrap(err)
		}
		query.IDs = append(query.IDs, ids...)
		rows += summaries
	}

	addReview := func(own *presenter.Case) error {
		err := o.Read.AddJournal(ctx, own)
		if errors.Is(err, store.ErrCorrupt) {
			// The journal is damaged. An audit reports that, and one case must not make the whole overview fail.
			return nil
		}
		if err != nil {
			return err
		}

		review, err := own.Review(from, to)
		if err != nil {
			return err
		}
		key := CaseKey{District: district, ID: own.File.ID}
		reviews = append(reviews, caseReview{Review: review, key: key, register: own.Register, machine: own.Machine})
		return nil
	}

	var reviewErr error
	listErr := o.List.Each(ctx, district, query, func(own *presenter.Case) bool {
		reviewErr = addReview(own)
		return reviewErr == nil
	})
	if err := cmp.Or(listErr, reviewErr); err != nil {
		return nil, 0, err
	}
	return reviews, rows, nil
}

// casesToReview returns the ids of the cases of a log that were opened by the end of a period, and are open or have
// changed since it began, except those whose summaries show that all is well. It adds those whose summaries are missing
// or behind. An id may repeat. It also returns how many summaries it has read.
func (o *overview) casesToReview(
	ctx context.Context, log string, from, to time.Time,
) (ids []string, rows int, err error) {
	// Bring the cases up to the time of the query, so that a timer that is due but has not fired counts as a change.
	if err := o.ProjectDistrict(ctx, log); err != nil {
		return nil, 0, err
	}

	// A case that has changed since it was summarised is reviewed whatever its summary says.
	changed, err := o.Node.Summaries.Unsummarised(ctx, log)
	if err != nil {
		return nil, 0, err
	}
	for _, id := range changed {
		ids = append(ids, id.String())
	}

	open := store.SummaryQuery{District: log, Status: store.Open, Order: store.ByDue, Opened: store.TimeRange{Until: to}}
	ended := store.SummaryQuery{
		District: log,
		Status:   store.Ended,
		Order:    store.ByChange,
		Changed:  store.TimeRange{From: from},
		Opened:   store.TimeRange{Until: to},
	}
	for _, query := range []store.SummaryQuery{open, ended} {
		for summary, err := range store.AllSummaries(ctx, o.Store, query) {
			if err != nil {
				return nil, 0, err
			}
			rows++
			if listing.NeedsReview(&summary, o.At) {
				ids = append(ids, summary.Case.String())
			}
		}
	}
	return ids, rows, nil
}
