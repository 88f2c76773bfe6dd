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

// Period is a month, a quarter or a year of local time: "2026-11", "2026-Q4" or "2026". It can also be an ISO week,
// "2026-W50", or a range of weeks that includes both its ends, "2026-W38..2026-W50".
type Period string

var periodSyntax = regexp.MustCompile(`^([12][0-9]{3})(?:-(0[1-9]|1[0-2])|-Q([1-4]))?$`)

// MonthOf returns the month of a date.
func MonthOf(d calendar.Date) Period { return Period(d.String()[:len("2006-01")]) }

// QuarterOf returns the quarter of a date.
func QuarterOf(d calendar.Date) Period {
	year, month, _ := d.Civil()
	return Period(fmt.Sprintf("%d-Q%d", year, (month+2)/3))
}

// parse returns the year and the month or quarter. What the period does not name is 0, and so is
// everything if it is weekly or malformed.
func (p Period) parse() (year, month, quarter int) {
	if m := periodSyntax.FindStringSubmatch(string(p)); m != nil {
		year, _ = strconv.Atoi(m[1])
		month, _ = strconv.Atoi(m[2])
		quarter, _ = strconv.Atoi(m[3])
	}
	return year, month, quarter
}

// Dates returns the first and the last day of the period, or false if it is malformed.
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

// Title names the period within a sentence: "tháng 11/2026", "November 2026".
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
