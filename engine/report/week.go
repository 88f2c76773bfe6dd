package report

import (
	"cmp"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/externallist"
	"github.com/motcua/motcua/engine/finding"
	"github.com/motcua/motcua/engine/internal/core/listing"
	"github.com/motcua/motcua/engine/internal/presenter"
	"github.com/motcua/motcua/engine/view"
)

// overviewWeeks is the greatest length of [City.Weeks] and of [WorkLog.Weeks].
const overviewWeeks = 13

// WeekCount has the figures of a district in one week. They include external cases. Received and OnTime count only
// applications, and the others also the requests that a case has made of an office of the district.
type WeekCount struct {
	Week     view.Period `json:"week"`     // the ISO week, such as "2026-W50"
	Received int         `json:"received"` // the cases that were received in it
	OnTime   int         `json:"on_time"`  // the cases that were settled in it by their due date
	// Missed counts the cases whose first missed due date lies in the week, whether or not they have a result since.
	Missed int `json:"missed"`
	// Workload is as of the end of the week or, in the current week, as of now.
	Workload
	// ExcessSeconds is the working time beyond the limits in the own cases that count in the week.
	ExcessSeconds int64 `json:"excess_seconds"`
}

// weekTally counts the cases of a week, or of any other period.
type weekTally struct {
	WeekCount
	dateRange
	hasEnded bool
	// results count own and external cases together, and externalResults only the latter.
	results, externalResults Punctuality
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
	if c.isApplication && t.contains(c.received) {
		t.Received++
	}
	if t.contains(c.missed) {
		t.Missed++
	}
	if t.contains(c.countsOn) {
		t.ExcessSeconds += seconds(c.excess)
	}

	if t.contains(c.settled) {
		t.OnTime += c.result.OnTime
		t.results = t.results.Plus(c.result)
		if c.isExternal {
			t.externalResults = t.externalResults.Plus(c.result)
		}
	}

	switch {
	case !t.hasEnded && c.settled == 0:
		t.Workload.add(c.isOverdue)
	case t.hasEnded && c.wasPendingAfter(t.last):
		t.Workload.add(c.wasOverdueAfter(t.last))
	}
}

// caseDays is what the weeks need of an own or an external case. A day that the case does not have is 0.
type caseDays struct {
	isApplication, isExternal bool
	// settled is the day of its result or its ending, and missed that of the first due date that it missed.
	received, settled, missed calendar.Date
	// result is zero unless the case is an application that was settled under a time limit.
	result Punctuality
	// excess is that of its account, which counts on the day countsOn.
	excess   time.Duration
	countsOn calendar.Date

	// isOverdue says whether the case is past the applicant's due date now, and wasOverdueAfter whether it was at the
	// end of a past day on which it was pending.
	isOverdue       bool
	wasOverdueAfter func(calendar.Date) bool
}

// wasPendingAfter reports whether the case was pending at the end of a day.
func (c *caseDays) wasPendingAfter(day calendar.Date) bool {
	return c.received <= day && (c.settled == 0 || c.settled > day)
}

// daysOfOwn returns the days of a case that is kept here, and not merely known from an official list.
func daysOfOwn(c *presenter.Case) caseDays {
	cal := c.History.Calendar
	days := caseDays{
		// A case with a parent is a request that another case has made of an office.
		isApplication:   c.File.Parent.Case == "",
		received:        cal.DateOf(c.File.CountsFrom()),
		missed:          c.MissedOn(),
		countsOn:        c.CountsOn(),
		isOverdue:       c.File.IsResultOverdue(),
		wasOverdueAfter: func(day calendar.Date) bool { return c.WasOverdueAt(cal.Midnight(day + 1)) },
	}

	if !c.IsPending() {
		days.settled = cal.DateOf(c.History.Settled)
	}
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

func daysOfExternal(c *presenter.ExternalCase, summary *view.Case) caseDays {
	days := caseDays{isApplication: true, isExternal: true, missed: c.MissedOn(), isOverdue: summary.ResultOverdue}
	days.received, days.settled = externalDays(c, summary)
	days.wasOverdueAfter = func(day calendar.Date) bool { return days.missed != 0 && days.missed <= day }

	if result := c.Settlement(); !result.At.IsZero() {
		days.result = resultOf(result).Punctuality
	}
	return days
}

// externalDays returns the days on which an external case was received and ended. The second is 0 while it is open.
func externalDays(c *presenter.ExternalCase, summary *view.Case) (received, ended calendar.Date) {
	listed := c.Last()
	result, hasEnded := externallist.ResultOf(c.Seen)
	switch {
	case hasEnded:
		// An end has no date only if the first list shows the case as ended already, so that list's day stands in.
		ended = cmp.Or(result.At.Date, c.Seen[0].Day)
	case summary.Outcome != nil:
		// The last list that has the case shows it as open, but the latest list omits it.
		ended = listed.Day
	}

	received = c.Calendar().DateOf(summary.Opened)
	if ended != 0 && cmp.Or(listed.Received, listed.Filed).IsZero() {
		// The lists give no date of receipt, and the first of them may come after the end.
		received = min(received, ended)
	}
	return received, ended
}
