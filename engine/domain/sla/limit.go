package sla

import (
	"fmt"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/i18n"
)

// Limit is a time limit. It is an amount of time, such as 5 working days, or a date if Until is set. The zero value
// means no limit.
//
// The limit of a step can also be a share of the total time allowed for the case, such as "8 of 40 working hours".
// Shares come from the official tables that divide a procedure's total time among its steps. The caller must convert a
// share to working minutes before starting a timer.
type Limit struct {
	calendar.Limit
	// Until is the name of the case's field that holds the date on which the limit ends; see [Fields].
	Until string
	// Of is set if the limit is a share. For "8 of 40 working hours", N is the 8 hours and Of is the 40 hours, both in
	// minutes. If a case allows fewer working minutes than Of, the share shrinks in proportion. If Of is 0, the limit
	// never shrinks.
	Of int64
	// IsRest means that the step has no time of its own, and gets the working time that remains of the case's total.
	IsRest bool
}

// officeDay is the length of a working day in minutes, as assumed by the official tables of step times.
const officeDay = 8 * 60

// IsShare reports whether l is defined as a part of the total time allowed for the case, such as "8 of 40 working
// hours" or "rest of the total".
func (l Limit) IsShare() bool { return l.Of != 0 || l.IsRest }

// OfficeMinutes converts l to working minutes without a calendar, in the way that official tables of step times do:
// every day counts as 8 hours, and a month as 30 days. For example, 2 working days and 2 calendar days are both 960
// minutes. The result is 0 if Until or IsRest is set.
//
// Published procedures depend on this conversion, so it must never change.
func (l Limit) OfficeMinutes() int64 {
	count := min(l.N, 1<<30) // capped, so that the products fit in 64 bits
	switch l.Unit {
	case calendar.WorkingMinute:
		return count
	case calendar.Minute:
		return count / 3 // 8 of every 24 hours are office hours
	case calendar.SameDay, calendar.WorkingDay, calendar.Day:
		return max(count, 1) * officeDay
	case calendar.Month:
		return count * 30 * officeDay
	}
	return 0
}

// PublishedMinutes returns a step's time limit in working minutes, as written in the procedure. It is for limits that
// are a share of total, the whole case's limit.
//
// For example, "8 of 40 working hours" always gives 480 (8 hours), even if this case is allowed less than 40. "Rest of
// the total" gives the whole case's limit in minutes.
func (l Limit) PublishedMinutes(total Limit) int64 {
	if l.IsRest {
		return total.OfficeMinutes()
	}
	return l.N
}

// String formats the limit in the syntax of procedure files, such as "5 working days" or "8 of 40 working hours".
func (l Limit) String() string {
	switch {
	case l.Until != "":
		return "until " + l.Until
	case l.IsRest:
		return l.Text().EN
	case l.Of != 0 && l.N%60 == 0 && l.Of%60 == 0:
		return fmt.Sprintf("%d of %d working hours", l.N/60, l.Of/60)
	case l.Of != 0:
		return fmt.Sprintf("%d of %d working minutes", l.N, l.Of)
	}
	return l.Limit.String()
}

// Text formats the limit for display. Working hours that come to 1.5 days, 2.5 days and so on are shown in both units,
// as in "4.5 working days (36 hours)". A step's share of the case's time, such as "8 of 40 working hours", is shown as
// just the 8 hours.
func (l Limit) Text() i18n.Text {
	endsInHalfDay := l.Unit == calendar.WorkingMinute && l.N > officeDay && l.N%officeDay == officeDay/2
	switch {
	case l.Until != "":
		return i18n.T("until %s", l.Until)
	case l.IsRest:
		return i18n.T("rest of the total")
	case l.Of == 0 && endsInHalfDay:
		return i18n.T("%d.5 working days (%d hours)", l.N/officeDay, l.N/60)
	}
	return l.Limit.Text()
}

// unitLengths gives each unit an approximate length, so that limits with different units can be compared. A working day
// counts as 1.4 days (5 working days make a week) and has 8 working hours. A month counts as 30 days.
//
// Lengths are in fifths of a minute, which makes all of them whole numbers. A day is thus 24 × 60 × 5 = 7200.
var unitLengths = map[calendar.Unit]int64{
	calendar.SameDay:       10080,
	calendar.WorkingDay:    10080,
	calendar.WorkingMinute: 21,
	calendar.Day:           7200,
	calendar.Month:         216000,
	calendar.Minute:        5,
}

// Length returns the approximate length of l, for comparing limits with different units without a calendar. For
// example, 5 working days and 7 calendar days have the same length. The result is 0 for a limit that ends on a date. N
// is capped at 2³⁰, so that sums of lengths fit in 64 bits.
func (l Limit) Length() int64 { return min(l.N, 1<<30) * unitLengths[l.Unit] }
