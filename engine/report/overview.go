package report

import (
	"cmp"
	"context"
	"slices"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/finding"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/core"
	"github.com/motcua/motcua/engine/internal/errmap"
	"github.com/motcua/motcua/engine/internal/presenter"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view"
)

// The maximum lengths of the list of overdue cases. The comments on [City] and [OverviewQuery] state the same numbers.
const (
	maxOverdue       = 10
	maxUrgentOverdue = 100
)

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
	// Urgent adds the cases that must be finished today or on the next working day, and lists up to 100 overdue cases
	// instead of ten. Rows adds a row for each case of the period, and all rates and indices, which costs a read of the
	// period's journals. Both apply only to the overview of a single district.
	Urgent, Rows bool
	// Findings adds the families of findings and the time lost. It costs a read of the journals of the period's cases
	// that are late or have a finding and, for up to four districts, of the logs of the period's quarters.
	Findings bool
}

// Overview returns the figures of the client's district or, if the client has none, of all districts on which the
// caller may report. It also says whom to follow up with and whom to praise. [engine.Client.Cases] lists the cases
// behind each figure. External cases count like the engine's own, as Result of package externallist defines, unless
// there are more than four districts.
//
// The figures come from stored summaries, and from the rows of the cases that are late now, so their cost does not grow
// with the history. Before a unit is praised, the findings of the period are read too. Short logs are counted
// exactly, and so is the past, for which every journal is read. Otherwise the figures can lag:
//
//   - If the summaries of a long log are behind, City.Behind says by how many entries. A timer that is due but has not
//     fired yet then makes its case overdue, but does not move it.
//   - In an overview of more than four districts, a result that is recorded for an earlier month may count for the
//     current month until its district is counted again.
//   - Office habits in a busy district may be a quarter of an hour old. In an overview of more than four districts, so may
//     the other findings, and the division of the late cases into overdue and step late.
//
// It needs the right [auth.OpReport]. It returns [engine.ErrInvalid] if the period is malformed.
func (c Client) Overview(ctx context.Context, query OverviewQuery) (City, error) {
	ctx, call, err := c.begin(ctx, core.Query)
	if err != nil {
		return City{}, err
	}
	o := overview{
		call: call, query: query, recounted: map[string][]store.Count{}, external: map[string][]unitResult{},
		described: map[string]*presenter.District{}, settled: map[string]Punctuality{},
		lateExternal: map[string][]lateResult{}, blamed: map[string]bool{},
	}
	if o.districts, err = call.Rights.DistrictsToReport(ctx); err != nil {
		return City{}, err
	}
	o.doc = City{Until: call.At, Period: query.Period, OmitsExternal: len(o.districts) > maxDistrictsWithExternal}
	for _, step := range []func(context.Context) error{o.catchUp, o.addFigures, o.addResults, o.addLoop, o.addLate, o.addFindings, o.addDueSoon, o.addRows, o.addReadings} {
		if err := step(ctx); err != nil {
			return City{}, err
		}
	}
	o.doc.Missing = call.MissingDistricts()
	return o.doc, nil
}

// overview holds the state of one call of [Client.Overview].
type overview struct {
	*call
	query     OverviewQuery
	doc       City
	districts []string
	recounted map[string][]store.Count       // fresh counts by log, which replace the stored summaries
	described map[string]*presenter.District // by district
	settled   map[string]Punctuality         // the own results of all time, by district
	external  map[string][]unitResult        // the results of external cases, by district

	lateExternal map[string][]lateResult // by district
	blamed       map[string]bool         // the units of a single district that must not be praised
}

// lateResult is an external case that was settled late.
type lateResult struct {
	key   CaseKey
	month view.Period
}

// catchUp recounts the short logs whose summaries are behind, and all logs if the overview is of the past. For the
// other logs it records how far their summaries are behind. A log with obsolete summaries is recounted too, or left out.
func (o *overview) catchUp(ctx context.Context) error {
	logs, err := o.Districts.LogsOfEach(ctx, o.districts)
	if err != nil || len(logs) == 0 {
		return err
	}
	progress, err := o.Node.Scheduler.Progress(ctx, slices.Concat(logs...)...)
	if err != nil {
		return errmap.Wrap(err)
	}
	budget := int64(maxRecounted)
	for _, log := range progress {
		isShort := log.End <= budget || o.Districts.Present != nil
		isRecounted := false
		isObsolete := false
		if !isShort {
			if isObsolete, err = o.Node.Summaries.HasObsolete(ctx, log); err != nil {
				return errmap.Wrap(err)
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
	if o.Districts.Present == nil {
		if changed, err := o.Node.Summaries.Unsummarised(ctx, log); err != nil || len(changed) == 0 {
			return false, errmap.Wrap(err)
		}
	}
	reg, err := o.Districts.Register(ctx, log)
	if err != nil {
		return false, err
	}
	summaries, err := o.Node.Summaries.Fresh(ctx, reg, o.At)
	counts := make([]store.Count, len(summaries))
	for i := range summaries {
		s := &summaries[i]
		if counts[i] = s.Count(); !s.Late.IsZero() && s.Late.Before(o.At) {
			counts[i].Late, counts[i].LateSince = 1, s.Late
		}
	}
	o.recounted[log] = counts
	return true, errmap.Wrap(err)
}

// countCases returns the counts of each district, its predecessors included. It reads summaries, so its cost does not
// depend on the length of the journals. A group may occur more than once in a district's counts. recounted replaces the
// counts of some logs, and may be nil.
//
// Findings that arise only from the passing of time may be a quarter of an hour old. Count.Late is exact.
func (c *call) countCases(ctx context.Context, districts []string, by store.Grouping, recounted map[string][]store.Count) (map[string][]store.Count, error) {
	logs, err := c.Districts.LogsOfEach(ctx, districts)
	if err != nil {
		return nil, err
	}
	counts, err := c.List.CountLogs(ctx, logs, by, recounted)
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
	o.doc.Districts = make([]DistrictCount, len(o.districts))
	for i, district := range o.districts {
		d, err := o.District(ctx, district)
		if err != nil {
			return err
		}
		n := &o.doc.Districts[i]
		*n = countDistrict(d, counts[district])
		if o.described[district], o.settled[district] = d, n.Punctuality; i == 0 {
			o.doc.Zone = d.Calendar().Zone()
		}
		if o.doc.Cases += n.Cases; o.doc.OmitsExternal {
			continue
		}
		if err := o.addExternal(ctx, n); err != nil {
			return err
		}
	}
	return nil
}

// addExternal counts the overdue external cases of a district, and keeps the results of the others for addResults.
func (o *overview) addExternal(ctx context.Context, n *DistrictCount) error {
	var all []presenter.ExternalCase
	err := o.List.Each(ctx, n.District, engine.Query{External: true}, func(_ *presenter.Case, d *presenter.ExternalCase) bool {
		x := d.Settlement()
		if !x.At.IsZero() {
			o.external[n.District] = append(o.external[n.District], resultOf(x))
		}
		if x.IsLate {
			key := CaseKey{District: n.District, ID: d.Code(), IsExternal: true}
			o.lateExternal[n.District] = append(o.lateExternal[n.District], lateResult{key, view.Period(x.Month)})
		}
		all = append(all, *d)
		return true
	})
	systems := presenter.CountSystems(all, "")
	for _, s := range systems {
		n.Overdue += s.Overdue
		n.External.Overdue += s.Overdue
	}
	if len(o.districts) == 1 && len(systems) > 0 {
		o.doc.Systems = systems
	}
	return err
}

// addDueSoon adds the cases whose last working day before their due date is today or the next.
func (o *overview) addDueSoon(ctx context.Context) error {
	if !o.query.Urgent || len(o.districts) != 1 {
		return nil
	}
	cal := o.described[o.districts[0]].Calendar()
	after := func(day calendar.Date) calendar.Date {
		for day++; cal.Covers(day) && len(cal.Hours(day)) == 0; day++ {
		}
		return day
	}
	today := cal.DateOf(o.At)
	o.doc.NextWorkingDay = after(today)
	query := engine.Query{Open: true, Order: view.ByDue, Due: view.TimeRange{From: o.At, Until: cal.Midnight(after(o.doc.NextWorkingDay) + 1)}}
	return o.List.Each(ctx, o.districts[0], query, func(own *presenter.Case, externalCase *presenter.ExternalCase) bool {
		var c view.Case
		if own != nil {
			c = own.Summary()
		} else {
			c = externalCase.Summary()
		}
		endsOn := func(day calendar.Date) bool {
			end := cal.Midnight(day + 1)
			return !c.Due.After(end) || cal.Covers(cal.DateOf(*c.Due)) && cal.Between(end, *c.Due) == 0
		}
		switch {
		case c.Overdue || c.WaitsFor != nil:
		case endsOn(today):
			o.doc.DueToday = append(o.doc.DueToday, c)
		case endsOn(o.doc.NextWorkingDay):
			o.doc.DueNext = append(o.doc.DueNext, c)
		}
		return true
	})
}

// addRows adds a row for each case that the periodic report counts.
func (o *overview) addRows(ctx context.Context) (err error) {
	if !o.query.Rows || len(o.districts) != 1 {
		return nil
	}
	first, last, _ := o.doc.Period.Dates() // addResults has checked it
	o.doc.Rows = []CaseRow{}
	fields := map[string]string{} // by the folded title of a procedure
	add := func(own *presenter.Case, externalCase *presenter.ExternalCase) bool {
		var row CaseRow
		if externalCase != nil {
			row = externalRow(externalCase, first, last)
		} else if err = o.Read.AddJournal(ctx, own); err == nil {
			row = ownRow(own, first, last)
		}
		if row.Field != "" {
			fields[i18n.Fold(row.Procedure)] = row.Field
		}
		if row.IsCounted() || row.IsOverdue {
			o.doc.Rows = append(o.doc.Rows, row)
		}
		return err == nil
	}
	since := view.TimeRange{From: o.described[o.districts[0]].Calendar().Midnight(first)}
	for _, query := range []engine.Query{{Open: true}, {Ended: true, Changed: since}} {
		if listErr := o.List.Each(ctx, o.districts[0], query, add); listErr != nil || err != nil {
			return cmp.Or(listErr, err)
		}
	}
	for i := range o.doc.Rows { // so that a procedure has one line, whichever system has its cases
		row := &o.doc.Rows[i]
		row.Field = cmp.Or(fields[i18n.Fold(row.Procedure)], row.Field)
	}
	slices.SortFunc(o.doc.Rows, func(a, b CaseRow) int {
		return cmp.Or(cmp.Compare(a.Received, b.Received), cmp.Compare(a.Number, b.Number))
	})
	return nil
}

// addReadings adds the rates and indices that accompany the rows in a workbook.
func (o *overview) addReadings(ctx context.Context) error {
	if o.doc.Rows == nil {
		return nil
	}
	first, last, _ := o.doc.Period.Dates() // addResults has checked it
	query := ReportQuery{From: first.String(), To: last.String()}
	s, err := o.survey(ctx, o.described[o.districts[0]], &query, &finding.Survey{})
	if err != nil {
		return err
	}
	o.doc.Readings = s.allReadings()
	return nil
}

// addLoop adds the worst loop of the district that has the most cases in loops.
func (o *overview) addLoop(ctx context.Context) error {
	if o.doc.Total().Circulating == 0 {
		return nil
	}
	district := slices.MaxFunc(o.doc.Districts, func(a, b DistrictCount) int { return cmp.Compare(a.Circulating, b.Circulating) }).District
	var loops []view.Loop
	err := o.List.Each(ctx, district, engine.Query{Own: true, Circulating: true}, func(own *presenter.Case, _ *presenter.ExternalCase) bool {
		if l := own.Loop(); l.Cases > 0 {
			loops = presenter.AddLoop(loops, l)
		}
		return true
	})
	o.doc.Loop = o.described[district].WorstLoop(loops)
	return err
}
