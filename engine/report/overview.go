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

// maxOverdue is the maximum length of the list of overdue cases. The comment on [view.City] states the same number.
const maxOverdue = 10

// Limits on what an overview reads besides summaries.
const (
	// maxRecounted is how many entries an overview of the present may read to count short logs exactly.
	maxRecounted = 1000
	// maxRecountedAfterUpgrade is how many more it reads in place of summaries that an older program wrote.
	maxRecountedAfterUpgrade = 100_000
	// maxDistrictsWithExternal is the largest number of districts for which an overview counts external cases,
	// which have no summaries.
	maxDistrictsWithExternal = 4
)

// OverviewQuery selects the content of an overview.
type OverviewQuery struct {
	// Period is the period whose results are counted. The default is the current month.
	Period view.Period
}

// Overview returns the figures of the client's district or, if the client has none, of all districts on which the
// caller may report. It also says whom to follow up with and whom to praise. [engine.Client.Cases] lists the cases
// behind each figure.
//
// The figures come from stored summaries, so their cost does not grow with the journals. Short logs are counted
// exactly, and so is the past, for which every journal is read. Otherwise the figures can lag:
//
//   - If the summaries of a long log are behind, City.Behind says by how many entries. A timer that is due but has not
//     fired yet then makes its case overdue, but does not move it.
//   - In an overview of more than four districts, a result that is recorded for an earlier month may count for the
//     current month until its district is counted again.
//
// It needs the right [engine.OpReport]. It returns [engine.ErrInvalid] if the period is malformed.
func (c Client) Overview(ctx context.Context, query OverviewQuery) (view.City, error) {
	ctx, call, err := c.begin(ctx, core.Query)
	if err != nil {
		return view.City{}, err
	}
	o := overview{
		call: call, recounted: map[string][]store.Count{},
		described: map[string]*describe.District{}, settled: map[string]view.Punctuality{},
	}
	if o.districts, err = call.DistrictsToReport(ctx); err != nil {
		return view.City{}, err
	}
	o.doc = view.City{Until: call.At, Period: query.Period, OmitsExternal: len(o.districts) > maxDistrictsWithExternal}
	for _, step := range []func(context.Context) error{o.catchUp, o.addFigures, o.addResults, o.addLoop, o.addOverdue} {
		if err := step(ctx); err != nil {
			return view.City{}, err
		}
	}
	o.doc.Missing = call.MissingDistricts()
	return o.doc, nil
}

// overview holds the state of one call of [Client.Overview].
type overview struct {
	*call
	doc       view.City
	districts []string
	recounted map[string][]store.Count      // fresh counts by log, which replace the stored summaries
	described map[string]*describe.District // by district
	settled   map[string]view.Punctuality   // the results of all time, by district
}

// catchUp recounts the short logs whose summaries are behind, and all logs if the overview is of the past. For the
// other logs it records how far their summaries are behind. A log with obsolete summaries is recounted too, or left out.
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
		isShort, isRecounted, isObsolete := log.End <= budget || o.Present != nil, false, false
		if !isShort {
			if isObsolete, err = o.Node.HasObsoleteSummaries(ctx, log); err != nil {
				return tenant.Wrap(err)
			}
		}
		if log.End > 0 && (isShort || isObsolete && log.End <= budget+maxRecountedAfterUpgrade) {
			budget -= log.End
			if isRecounted, err = o.recount(ctx, log.District); err != nil {
				return err
			}
		}
		if isObsolete && !isRecounted {
			o.recounted[log.District], log.Summarised = nil, 0
		}
		if !isRecounted {
			o.doc.Behind += int(max(0, log.End-log.Summarised)) // the cursor was read later than the end
		}
	}
	return nil
}

// recount counts the cases of a log from their journals. It returns false, and counts nothing, if the stored summaries
// are current.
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
	}
	o.recounted[log] = counts
	return true, tenant.Wrap(err)
}

// countCases returns the counts of each district, its predecessors included. It reads summaries, so its cost does not
// depend on the length of the journals. A group may occur more than once in a district's counts. recounted replaces the
// counts of some logs, and may be nil.
//
// Findings that arise only from the passing of time may be a quarter of an hour old. Count.Late is exact.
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

// addFigures counts the cases of each district.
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

// addOverdue adds the cases that have been overdue longest, if the overview is of a single district.
func (o *overview) addOverdue(ctx context.Context) (err error) {
	o.doc.Overdue = []view.OverdueCase{}
	if len(o.districts) != 1 {
		return nil
	}
	query := engine.Query{Overdue: true, Open: true, Order: engine.ByDue, Limit: maxOverdue}
	listErr := o.Each(ctx, o.districts[0], query, func(own *describe.Case, externalCase *describe.ExternalCase) bool {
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

// addLoop adds the worst loop of the district that has the most cases in loops.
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
