package report

import (
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/finding"
	"github.com/motcua/motcua/engine/internal/core/listing"
	"github.com/motcua/motcua/engine/internal/presenter"
	"github.com/motcua/motcua/engine/view"
)

// overviewWeeks is the greatest length of [City.Weeks] and of [WorkLog.Weeks].
const overviewWeeks = 13

// WeekCount has the figures of a district in one week. Received and OnTime count only applications, and the others also
// the requests that a case has made of an office of the district.
type WeekCount struct {
	Week     view.Period `json:"week"`     // the ISO week, such as "2026-W50"
	Received int         `json:"received"` // the cases that were received in it
	OnTime   int         `json:"on_time"`  // the cases that were settled in it by their due date
	// Missed counts the cases whose first missed due date lies in the week, whether or not they have a result since.
	Missed int `json:"missed"`
	// Workload is as of the end of the week or, in the current week, as of now.
	Workload
	// ExcessSeconds is the working time beyond the limits in the cases that count in the week.
	ExcessSeconds int64 `json:"excess_seconds"`
}

// weekTally counts the cases of a week, or of any other period.
type weekTally struct {
	WeekCount
	dateRange
	hasEnded bool
	results  Punctuality
}

// newWeekTally returns the empty tally of a period, which must be well formed.
func newWeekTally(period view.Period, today calendar.Date) weekTally {
	first, last, _ := period.Dates()
	return weekTally{WeekCount: WeekCount{Week: period}, dateRange: dateRange{first, last}, hasEnded: last < today}
}

// recentWeeks returns the empty tallies of the weeks up to that of a day, without those before the district began.
func recentWeeks(district *presenter.District, lastDay, today calendar.Date) []weekTally {
	began := district.Register.Timeline.NextChange(time.Time{})
	for _, predecessor := range district.Continued {
		began = calendar.Sooner(began, predecessor.Timeline.NextChange(time.Time{}))
	}

	var weeks []weekTally
	for _, period := range view.WeeksUntil(lastDay, overviewWeeks).Weeks() {
		if week := newWeekTally(period, today); week.last >= district.Calendar().DateOf(began) {
			weeks = append(weeks, week)
		}
	}
	return weeks
}

// activityOf selects the cases of a period and of its weeks. The weeks may begin before the period does, and the last
// of them may end after it.
func activityOf(period dateRange, weeks []weekTally) listing.Activity {
	days := listing.Activity{First: period.first, Last: period.last}
	for _, week := range weeks {
		days.First = min(days.First, week.first)
		days.Last = max(days.Last, week.last)
	}
	return days
}

// add counts a case's receipt, missed due date, excess and result, each if its day lies in the period. It also counts
// the case in the workload if it was pending at the end of the period, or is pending now in one that has not ended.
func (t *weekTally) add(c *caseDays) {
	if c.IsApplication && t.contains(c.Received) {
		t.Received++
	}
	if t.contains(c.missed) {
		t.Missed++
	}
	if t.contains(c.countsOn) {
		t.ExcessSeconds += seconds(c.excess)
	}

	if t.contains(c.Settled) {
		t.OnTime += c.result.OnTime
		t.results = t.results.Plus(c.result)
	}

	// A period that has not ended has no last day to look back on, so it takes the case as it is now.
	switch {
	case !t.hasEnded && c.Settled == 0:
		t.Workload.add(c.isOverdue)
	case t.hasEnded && c.WasPendingAfter(t.last):
		t.Workload.add(c.WasOverdueAfter(t.last))
	}
}

// caseDays is what the weeks need of a case. A day that the case does not have is 0.
type caseDays struct {
	presenter.Stay
	// missed is the day of the first due date that it missed.
	missed calendar.Date
	// result is zero unless the case is an application that was settled under a time limit.
	result Punctuality
	// excess is that of its account, which counts on the day countsOn.
	excess   time.Duration
	countsOn calendar.Date

	// isOverdue says whether the case is past the applicant's due date now.
	isOverdue bool
}

// daysOfCase returns the days of a case.
func daysOfCase(c *presenter.Case) caseDays {
	days := caseDays{Stay: c.Stay(), missed: c.MissedOn(), countsOn: c.CountsOn(), isOverdue: c.File.IsResultOverdue()}

	// The row covers the case's whole life. It has a result only for an application that was settled under a time
	// limit, and any other case counts neither as on time nor as late.
	if result := finding.RowOf(c.History, c.Replacement, time.Time{}, c.History.Until).Result; !result.At.IsZero() {
		days.result = resultOf(result).Punctuality
	}

	for _, row := range c.Account().Rows {
		// A request has an account of its own, in which the excess of a wait for it counts.
		if !row.IsAsked() {
			days.excess += row.Excess
		}
	}
	return days
}
