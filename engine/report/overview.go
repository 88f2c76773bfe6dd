package report

import (
	"cmp"
	"context"
	"slices"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/internal/core"
	"github.com/motcua/motcua/engine/internal/describe"
	"github.com/motcua/motcua/engine/internal/tenant"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view"
)

// maxOverdue is the length of the list of overdue cases, as [view.City] states it.
const maxOverdue = 10

// The most that an overview of the present reads.
const (
	maxRecounted             = 1000 // entries, of all logs whose summaries are behind
	maxDistrictsWithExternal = 4    // for their dossiers, which have no summaries
)

// OverviewQuery selects the content of an overview.
type OverviewQuery struct {
	// Period is the time whose results are counted. The default is the current month. A malformed
	// one is an ErrInvalid.
	Period view.Period
}

// Overview returns the figures of the client's ward, or of all on which the caller may report, with
// whom to follow up and whom to praise. [Client.Cases] lists the cases behind each figure, except
// the confidential ones that the caller may not see.
//
// The figures come from summaries, so their cost does not grow with the journals. If the summaries
// of a long log are behind, City.Behind says by how much, and a timer that nobody has fired yet
// makes a case overdue but does not move it. Short logs are counted exactly. So is the past, for
// which every journal is read. Among more than four wards, a result that is recorded for an earlier
// month may count for this one, until its ward has its turn to be counted again.
func (c Client) Overview(ctx context.Context, query OverviewQuery) (view.City, error) {
	ctx, q, err := c.begin(ctx, core.Query)
	if err != nil {
		return view.City{}, err
	}
	o := overview{
		call: q, recounted: map[string][]store.Count{},
		described: map[string]*describe.District{}, settled: map[string]view.Punctuality{},
	}
	if o.districts, err = q.DistrictsToReport(ctx); err != nil {
		return view.City{}, err
	}
	o.doc = view.City{Until: q.At, Period: query.Period, OmitsExternal: len(o.districts) > maxDistrictsWithExternal}
	for _, step := range []func(context.Context) error{o.catchUp, o.addFigures, o.addResults, o.addLoop, o.addOverdue} {
		if err := step(ctx); err != nil {
			return view.City{}, err
		}
	}
	o.doc.Missing = q.MissingDistricts()
	return o.doc, nil
}

// overview builds a view.City.
type overview struct {
	*call
	doc       view.City
	districts []string
	recounted map[string][]store.Count      // the logs whose stored summaries are not used
	described map[string]*describe.District // by ward
	settled   map[string]view.Punctuality   // the results of all time, by ward
}

// catchUp recounts the logs that are short or past, unless their summaries are current. It notes
// how far those of the others are behind.
func (o *overview) catchUp(ctx context.Context) error {
	logs, err := o.LogsOfEach(ctx, o.districts)
	if err != nil || len(logs) == 0 {
		return err
	}
	progress, err := o.Node.Progress(ctx, slices.Concat(logs...)...)
	if err != nil {
		return tenant.Wrap(err)
	}
	budget := int64(maxRecounted)
	for _, log := range progress {
		isRecounted := false
		if log.End > 0 && (log.End <= budget || o.Present != nil) {
			budget -= log.End
			if isRecounted, err = o.recount(ctx, log.District); err != nil {
				return err
			}
		}
		if !isRecounted {
			o.doc.Entries += int(log.Summarised)
			o.doc.Behind += int(max(0, log.End-log.Summarised)) // the cursor was read later than the end
		}
	}
	return nil
}

// recount counts the cases of a log from their journals, and reports whether that was needed.
func (o *overview) recount(ctx context.Context, log string) (bool, error) {
	if err := o.ProjectDistrict(ctx, log); err != nil {
		return false, err
	}
	if o.Present == nil {
		if changed, err := o.Node.Unsummarised(ctx, log); err != nil || len(changed) == 0 {
			return false, tenant.Wrap(err)
		}
	}
	reg, err := o.Register(ctx, log)
	if err != nil {
		return false, err
	}
	summaries, err := o.Node.FreshSummaries(ctx, reg, o.At)
	counts := make([]store.Count, len(summaries))
	for i := range summaries {
		s := &summaries[i]
		if counts[i] = s.Count(); !s.Late.IsZero() && s.Late.Before(o.At) {
			counts[i].Late, counts[i].LateSince = 1, s.Late
		}
		o.doc.Entries += int(s.Seq)
	}
	o.recounted[log] = counts
	return true, tenant.Wrap(err)
}

// countCases counts the cases of wards from their summaries, by ward, so its cost does not depend
// on the length of the journals. A group may occur more than once. recounted replaces the counts
// of some logs, and may be nil.
// Findings that only the passing of time causes may be a quarter of an hour old; Late is exact.
func (c *call) countCases(ctx context.Context, districts []string, by store.Grouping, recounted map[string][]store.Count) (map[string][]store.Count, error) {
	logs, err := c.LogsOfEach(ctx, districts)
	if err != nil {
		return nil, err
	}
	counts, err := c.CountLogs(ctx, logs, by, recounted)
	byDistrict := map[string][]store.Count{}
	for i, district := range districts {
		byDistrict[district] = counts[i]
	}
	return byDistrict, err
}

// addFigures counts the cases of each ward.
func (o *overview) addFigures(ctx context.Context) error {
	counts, err := o.countCases(ctx, o.districts, store.Grouping{Found: true}, o.recounted)
	if err != nil {
		return err
	}
	o.doc.Districts = make([]view.DistrictCount, len(o.districts))
	for i, district := range o.districts {
		d, err := o.District(ctx, district)
		if err != nil {
			return err
		}
		n := &o.doc.Districts[i]
		*n = d.Count(counts[district])
		if o.described[district], o.settled[district] = d, n.Punctuality; i == 0 {
			o.doc.Zone = d.Calendar().Zone()
		}
		if o.doc.Cases += n.Cases; o.doc.OmitsExternal {
			continue
		}
		err = o.Each(ctx, district, engine.Query{External: true, Overdue: true}, func(*describe.Case, *describe.ExternalCase) bool {
			n.Overdue++
			return true
		})
		if err != nil {
			return err
		}
	}
	return nil
}

// addOverdue adds the cases that have been overdue longest, if the overview is of a single ward.
func (o *overview) addOverdue(ctx context.Context) (err error) {
	o.doc.Overdue = []view.OverdueCase{}
	if len(o.districts) != 1 {
		return nil
	}
	q := engine.Query{Overdue: true, Open: true, Order: engine.ByDue, Limit: maxOverdue}
	listErr := o.Each(ctx, o.districts[0], q, func(own *describe.Case, externalCase *describe.ExternalCase) bool {
		if externalCase != nil {
			o.doc.Overdue = append(o.doc.Overdue, externalCase.Overdue(o.At))
		} else if err = o.AddJournal(ctx, own); err == nil {
			o.doc.Overdue = append(o.doc.Overdue, own.Overdue())
		}
		return err == nil
	})
	slices.SortStableFunc(o.doc.Overdue, func(a, b view.OverdueCase) int { return cmp.Compare(b.LateMinutes, a.LateMinutes) })
	return cmp.Or(listErr, err)
}

// addLoop adds the worst loop of the ward with the most circulating cases.
func (o *overview) addLoop(ctx context.Context) error {
	if o.doc.Total().Circulating == 0 {
		return nil
	}
	district := slices.MaxFunc(o.doc.Districts, func(a, b view.DistrictCount) int { return cmp.Compare(a.Circulating, b.Circulating) }).District
	var loops []view.Loop
	err := o.Each(ctx, district, engine.Query{Own: true, Circulating: true}, func(own *describe.Case, _ *describe.ExternalCase) bool {
		if l := own.Loop(); l.Cases > 0 {
			loops = describe.AddLoop(loops, l)
		}
		return true
	})
	o.doc.Loop = o.described[district].WorstLoop(loops)
	return err
}
