package report

import (
	"context"
	"unique"

	"github.com/motcua/motcua/engine/internal/account"
	"github.com/motcua/motcua/engine/internal/presenter"
)

// activity adds up what the overview of a single district reads from the cases themselves: the open ones, and those
// of its period and its weeks. Stored totals would not do, because they know months and units, but no weeks or officers.
type activity struct {
	district string
	// period is that of the overview, and weeks are those of City.Weeks.
	period weekTally
	weeks  []weekTally
	// figures are those of the cases that count in the period, as the totals of a month have them.
	figures map[figureKey]account.Amounts

	late   []*lateCase // the cases in which an office is late now
	queues map[queueKey]*Queue
	// staff has what each officer holds and is charged with, and under a unit's own party the remainder.
	staff      map[account.Party]*OfficerCount
	bodies     map[account.Party]*BodyCount
	otherWaits Workload
}

// addActivity reads the cases of a single district, and adds its weeks and its queues. It leaves the rest of what it
// has found to later steps.
func (o *overview) addActivity(ctx context.Context) error {
	// An overview of several districts has no weeks or queues, and takes its figures from stored totals.
	if len(o.districts) != 1 {
		return nil
	}

	district := o.districts[0]
	today := o.doc.Zone.DateOf(o.At)
	sums := &activity{
		district: district,
		period:   newWeekTally(o.doc.Period, today),
		figures:  map[figureKey]account.Amounts{},
		queues:   map[queueKey]*Queue{},
		staff:    map[account.Party]*OfficerCount{},
		bodies:   map[account.Party]*BodyCount{},
	}
	sums.weeks = recentWeeks(o.described[district], min(sums.period.last, today), today)

	days := activityOf(sums.period.dateRange, sums.weeks)
	if err := o.List.EachActive(ctx, district, days, sums.addCase); err != nil {
		return err
	}

	o.activity = sums
	o.doc.InPeriod = sums.period.WeekCount
	o.doc.Weeks = mapSlice(sums.weeks, func(week weekTally) WeekCount { return week.WeekCount })
	o.doc.Queues = sums.sortedQueues()
	if o.doc.Period.IsWeekly() { // addResults can count only whole months
		o.doc.Districts[0].Punctuality = sums.period.results
	}
	return nil
}

// addCase adds a case, which must have its account, to the period and the weeks. If the case is open, it also counts it
// in the figures of the present.
func (a *activity) addCase(c *presenter.Case) {
	days := daysOfCase(c)
	a.addDays(&days)
	// The cases that are open, or that are read for the weeks, may count in another period or not yet at all.
	if a.period.contains(days.countsOn) {
		a.addFigures(c)
		a.addCharges(c.Account())
	}

	if c.File.Ended() {
		return
	}
	summary := c.Summary()
	if summary.AnyOverdue {
		a.late = append(a.late, &lateCase{Case: summary, own: c})
	}
	// A case whose result is ready for collection is still open, but is in no queue and in nobody's workload.
	if c.IsPending() {
		a.addToQueue(&summary)
		a.workloadOf(c, &summary).add(summary.ResultOverdue)
	}
}

func (a *activity) addDays(days *caseDays) {
	a.period.add(days)
	for i := range a.weeks {
		a.weeks[i].add(days)
	}
}

func (a *activity) addFigures(c *presenter.Case) {
	for _, figure := range c.Account().Figures() {
		key := figureKey{Step: unique.Make(stepName{c.File.Procedure, figure.Step}), Party: unique.Make(figure.Party)}
		a.figures[key] = a.figures[key].Plus(figure.Amounts)
	}
}

// periodFigures returns the figures of the period as if it were one month, whose name is that of the period.
func (a *activity) periodFigures() figureSums {
	var lines []figureLine
	for key, amounts := range a.figures {
		lines = append(lines, figureLine{Key: key, Amounts: amounts})
	}
	return figureSums{districtMonth{a.district, a.period.Week}: {lines}}
}
