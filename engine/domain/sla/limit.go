package sla

import (
	"cmp"
	"fmt"
	"strings"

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
	// Until says on which date the limit ends. It is the name of the case's field that holds the date, a day of the year
	// as in "next 31 March", or another timer's due date as in "expiry of legal"; see [Fields].
	Until string
	// Lead, if set, makes the limit end that long before the date in Until, as in "10 days before hearing".
	Lead Lead
	// Since is the name of the case's field that holds the date from which the amount of time is counted, as in "12
	// weeks from announced". A timer's limit also has that date, in From, so that later values of the field cannot
	// change a limit that has ended.
	Since string
	// Of is set if the limit is a share. For "8 of 40 working hours", N is the 8 hours and Of is the 40 hours, both in
	// minutes. If a case allows fewer working minutes than Of, the share shrinks in proportion. If Of is 0, the limit
	// never shrinks.
	Of int64
	// IsRest means that the step has no time of its own, and gets the working time that remains of the case's total.
	IsRest bool
}

// Lead is the amount of time by which a [Limit] ends before a date.
type Lead struct {
	N    int64
	Unit calendar.Unit
}

// These prefixes mark the values of Limit.Until that are not the name of a field. A name has no spaces.
const (
	UntilNext     = "next "
	UntilExpiryOf = "expiry of "
)

// IsDated reports whether l ends on a date or is counted from one, so that it has no fixed length from its timer's
// start.
func (l Limit) IsDated() bool { return l.Until != "" || l.Since != "" }

// IsLength reports whether l is an amount of time that is counted from its timer's start.
func (l Limit) IsLength() bool { return l.Unit != 0 && l.Since == "" }

// Field returns the name of the field whose date l depends on, or "" if there is none.
func (l Limit) Field() string {
	if l.NextDay() != 0 || l.ExpiryOf() != "" {
		return ""
	}
	return cmp.Or(l.Until, l.Since)
}

// ExpiryOf returns the name of the timer from whose due date l is counted back, or "" if there is none.
func (l Limit) ExpiryOf() string {
	if timer, ok := strings.CutPrefix(l.Until, UntilExpiryOf); ok {
		return timer
	}
	return ""
}

// NextDay returns the day of the year in a limit such as "until next 31 March", or 0 for any other limit.
func (l Limit) NextDay() calendar.MonthDay {
	text, ok := strings.CutPrefix(l.Until, UntilNext)
	if !ok {
		return 0
	}
	day, _ := calendar.ParseDayOfYear(text)
	return day
}

// IgnoresStart reports whether l ends on a date that does not depend on when its timer starts.
func (l Limit) IgnoresStart() bool { return l.Until != "" && l.NextDay() == 0 }

// LeadLimit returns l.Lead with the ending of l, for [calendar.Calendar.DueBefore].
func (l Limit) LeadLimit() calendar.Limit {
	return calendar.Limit{N: l.Lead.N, Unit: l.Lead.Unit, Ending: l.Ending}
}

// officeDay is the length of a working day in minutes, as assumed by the official tables of step times.
const officeDay = 8 * 60

// IsShare reports whether l is defined as a part of the total time allowed for the case, such as "8 of 40 working
// hours" or "rest of the total".
func (l Limit) IsShare() bool { return l.Of != 0 || l.IsRest }

// OfficeMinutes converts l to working minutes without a calendar, in the way that official tables of step times do:
// every day counts as 8 hours, and a month as 30 days. For example, 2 working days and 2 calendar days are both 960
// minutes. The result is 0 if l is dated, or if IsRest is set.
//
// Published procedures depend on this conversion, so it must never change.
func (l Limit) OfficeMinutes() int64 {
	if l.IsDated() {
		return 0
	}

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
	case l.Lead.N != 0:
		return l.LeadLimit().String() + " before " + l.Until
	case l.Until != "":
		return "until " + l.Until
	case l.Since != "":
		return l.Limit.String() + " from " + l.Since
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
	case l.IsDated():
		return l.TextWith(i18n.Verbatim(cmp.Or(l.Field(), l.ExpiryOf())))
	case l.IsRest:
		return i18n.T("rest of the total")
	case l.Of == 0 && endsInHalfDay:
		return i18n.T("%d.5 working days (%d hours)", l.N/officeDay, l.N/60)
	}
	return l.Limit.Text()
}

// TextWith is like [Limit.Text] for a dated limit, but shows anchor in place of the name of the limit's field or timer.
func (l Limit) TextWith(anchor i18n.Text) i18n.Text {
	switch {
	case l.NextDay() != 0:
		return i18n.T("until the next %s", l.NextDay().Text())
	case l.ExpiryOf() != "":
		return i18n.T("time_limit::%s before %s expires", l.LeadLimit().Text(), anchor)
	case l.Lead.N != 0:
		return i18n.T("time_limit::%s before %s", l.LeadLimit().Text(), anchor)
	case l.Since != "":
		amount := l.Limit
		amount.NotCounting = ""
		return l.NotCounting.Qualify(i18n.T("time_limit::%s from %s", amount.Text(), anchor))
	}
	return i18n.T("until %s", anchor)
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
