package view

import (
	"slices"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/i18n"
)

// WorkingTime is the working time between two times: the open minutes in [From, To), and the open days after the date
// of From up to and including the date of To.
type WorkingTime struct {
	From        time.Time `json:"from"`
	To          time.Time `json:"to"`
	OpenMinutes int64     `json:"open_minutes"` // rounded down
	OpenTime    string    `json:"open_time"`    // exact: "7h30m0.5s"
	OpenDays    int       `json:"open_days"`
	Calendar    string    `json:"calendar"`
	Provisional bool      `json:"provisional"`
}

// NewWorkingTime counts the working time between two times typed by a user.
func NewWorkingTime(c *calendar.Calendar, from, to string) (b WorkingTime, err error) {
	if b.From, err = ParseInstant(from, c.Zone()); err != nil {
		return b, err
	}
	if b.To, err = ParseInstant(to, c.Zone()); err != nil {
		return b, err
	}
	if b.To.Before(b.From) {
		return b, i18n.NewError("TO must not be before FROM")
	}
	first, last := c.DateOf(b.From), c.DateOf(b.To)
	if !c.Covers(first) || !c.Covers(last) {
		return b, &calendar.RangeError{Calendar: c.Name(), From: c.Data().From, To: c.Data().To}
	}
	if b.OpenDays, err = c.OpenDays(b.From, b.To); err != nil {
		return b, err
	}
	open := c.Between(b.From, b.To)
	b.OpenMinutes, b.OpenTime = wholeMinutes(open), open.String()
	b.Calendar = c.Version()
	for y := first.Year(); y <= last.Year(); y++ {
		d := max(first, calendar.DateOf(y, time.January, 1))
		b.Provisional = b.Provisional || c.Provisional(d)
	}
	return b, nil
}

// Due is a due date with its proof.
type Due struct {
	Due     *time.Time      `json:"due"`     // the last moment that is on time; null while an open pause stops the count
	Expires *time.Time      `json:"expires"` // the first moment that is late, a microsecond after Due; null if that is null
	Proof   *calendar.Proof `json:"proof"`   // how the date was counted, day by day
}

// NewDue returns the response for a proof.
func NewDue(p calendar.Proof) Due { return Due{Due: p.Due, Expires: p.Expires, Proof: &p} }

// Year is one year of a calendar.
type Year struct {
	Year        int                  `json:"year"`         // the year that is shown, such as 2026
	Calendar    string               `json:"calendar"`     // the version of the calendar
	Title       i18n.Text            `json:"title"`        // the name of the calendar
	Provisional bool                 `json:"provisional"`  // whether the year's days off are not yet decided
	WorkingDays int                  `json:"working_days"` // the number of days in the year on which offices open
	Months      []Month              `json:"months"`       // the totals of the twelve months, January first
	Sessions    []calendar.Sessions  `json:"sessions"`     // the opening hours; of several that match a date, the first applies
	Closures    []calendar.Closure   `json:"closures"`     // the year's holidays and other closures
	Worked      []calendar.WorkedDay `json:"worked"`       // the year's days of rest that are worked by swap
	Source      []string             `json:"source"`       // the legal texts on which the calendar rests

	// Counter lists the hours in which a district's counter is open on weekly days of rest. They do not count
	// towards time limits. It is omitted if there are none.
	Counter []calendar.Sessions `json:"counter,omitempty"`

	// Grid has every day of the year, for drawing a wall calendar.
	Grid calendar.Year `json:"-"`
}

// Month holds the totals of one month.
type Month struct {
	Month       int `json:"month"`        // from 1 for January to 12
	WorkingDays int `json:"working_days"` // the number of days in the month on which offices open
	OpenMinutes int `json:"open_minutes"` // the opening hours of those days, added up, in minutes
}

// NewYear returns the response for year y of calendar c.
func NewYear(c *calendar.Calendar, y calendar.Year) Year {
	d := c.Data()
	withHours := func(s calendar.Sessions) calendar.Sessions {
		s.Hours = nonNil(s.Hours)
		return s
	}
	return Year{
		Year: y.Year, Calendar: c.Version(), Title: d.Title, Provisional: y.Provisional, WorkingDays: y.WorkingDays,
		Months:   mapSlice(y.Months[:], func(m calendar.YearMonth) Month { return Month{int(m.Month), m.WorkingDays, m.OpenMinutes} }),
		Sessions: mapSlice(d.Sessions, withHours), Counter: mapSlice(d.Counter, withHours),
		Closures: nonNil(y.Closures), Worked: nonNil(y.Worked), Source: nonNil(slices.Clone(d.Source)), Grid: y,
	}
}
