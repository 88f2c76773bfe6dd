package view

import (
	"fmt"
	"regexp"
	"strconv"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/calendar/timetext"
	"github.com/motcua/motcua/engine/i18n"
)

// Period is the range of days that a report covers, in the district's local time. It is a month ("2026-11"), a quarter
// ("2026-Q4"), a year ("2026"), an ISO week ("2026-W50"), or an inclusive range of weeks ("2026-W38..2026-W50").
type Period string

var periodSyntax = regexp.MustCompile(`^([12][0-9]{3})(?:-(0[1-9]|1[0-2])|-Q([1-4]))?$`)

// MonthOf returns the month that contains d, such as "2026-11".
func MonthOf(d calendar.Date) Period { return Period(d.String()[:len("2006-01")]) }

// QuarterOf returns the quarter that contains d, such as "2026-Q4".
func QuarterOf(d calendar.Date) Period {
	year, month, _ := d.Civil()
	return Period(fmt.Sprintf("%d-Q%d", year, (month+2)/3))
}

// parse splits a period such as "2026-11", "2026-Q4" or "2026" into its numbers. A part that p does not have is 0, so
// "2026-Q4" gives 2026, 0, 4. All three results are 0 if p is a week, a range of weeks, or malformed.
func (p Period) parse() (year, month, quarter int) {
	if m := periodSyntax.FindStringSubmatch(string(p)); m != nil {
		year, _ = strconv.Atoi(m[1])
		month, _ = strconv.Atoi(m[2])
		quarter, _ = strconv.Atoi(m[3])
	}
	return year, month, quarter
}

// Dates returns the first and the last day of p. For example, "2026-Q4" gives 1 October and 31 December 2026. ok is
// false if p is malformed.
func (p Period) Dates() (first, last calendar.Date, ok bool) {
	year, month, quarter := p.parse()
	if year == 0 {
		return p.weekDates()
	}

	firstMonth := 1
	months := 12
	switch {
	case month > 0:
		firstMonth = month
		months = 1
	case quarter > 0:
		firstMonth = 3*quarter - 2
		months = 3
	}

	first = calendar.DateOf(year, time.Month(firstMonth), 1)
	dayAfter := calendar.DateOf(year, time.Month(firstMonth+months), 1) // month 13 is January of the next year
	return first, dayAfter - 1, true
}

// Title returns the name of the period for use within a sentence. For example, "2026-11" is "November 2026" in English
// and "tháng 11/2026" in Vietnamese.
func (p Period) Title() i18n.Text {
	if first, last, ok := p.weekDates(); ok {
		return weeksTitle(first, last)
	}

	switch year, month, quarter := p.parse(); {
	case month > 0:
		return timetext.Format(time.Date(year, time.Month(month), 1, 0, 0, 0, 0, time.UTC), "date_layout::January 2006")
	case quarter > 0:
		quarters := [...]i18n.Msg{"Q1 %d", "Q2 %d", "Q3 %d", "Q4 %d"}
		return i18n.T(quarters[quarter-1], year)
	}
	return i18n.T("year::%s", string(p))
}
