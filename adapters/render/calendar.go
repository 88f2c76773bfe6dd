package render

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/jedib0t/go-pretty/v6/text"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/view"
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
	if b.From, err = view.ParseInstant(from, c.Zone()); err != nil {
		return b, err
	}
	if b.To, err = view.ParseInstant(to, c.Zone()); err != nil {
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
	b.OpenMinutes = int64(open / time.Minute)
	b.OpenTime = open.String()
	b.Calendar = c.Version()
	for y := first.Year(); y <= last.Year(); y++ {
		d := max(first, calendar.DateOf(y, time.January, 1))
		b.Provisional = b.Provisional || c.Provisional(d)
	}
	return b, nil
}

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

// workingTimeText starts with "name: number" lines that scripts can parse.
func workingTimeText(b WorkingTime, lang i18n.Lang) string {
	p := NewPrinter(lang)
	p.Line("open_minutes: %d\nopen_days: %d", b.OpenMinutes, b.OpenDays)
	p.Line("%s", p.Say("Calendar: %s", b.Calendar))
	if b.Provisional {
		p.Line("%s", p.Say("PROVISIONAL: the days off of a year in the calendar are not yet decided"))
	}
	return p.String()
}

// dueText returns the proof, day by day.
func dueText(d view.Due, lang i18n.Lang) string { return d.Proof.Text(lang) }

// monthWidth is the width of one month of the grid: 7 days of 4 columns.
const monthWidth = 28

// yearText returns a wall calendar with three months per row, followed by the closures, the
// swapped days and the opening hours.
func yearText(y Year, lang i18n.Lang) string {
	p := NewPrinter(lang)
	p.Line("%s", p.Say("%d: %d working days", y.Year, y.WorkingDays))
	p.Line("%s", y.Title.In(lang))
	if y.Provisional {
		p.Line("%s", p.Say("PROVISIONAL: this year's days off are not yet decided"))
	}
	for quarter := range slices.Chunk(y.Grid.Months[:], 3) {
		p.Line("")
		months := mapSlice(quarter, p.monthLines)
		for row := range months[0] {
			line := joinMapped(months, "  ", func(lines []string) string { return text.Pad(lines[row], monthWidth, ' ') })
			p.Line("%s", strings.TrimRight(line, " "))
		}
	}
	p.Line("\n%s", p.Say("* closed   + make-up working day"))
	p.writeClosures(y.Closures)
	for _, w := range y.Worked {
		p.Line("%s", p.Say("+ %s  makes up for %s%s", p.weekdayDate(w.Date),
			p.weekdayDate(w.For), inParentheses(w.Basis, "; ")))
	}
	for _, s := range y.Sessions {
		p.Line("%s", p.Say("Hours %s%s: %s", s.Days, seasonNote(s), p.sessionHours(s)))
	}
	for _, s := range y.Counter {
		p.Line("%s", p.Say("Counter hours %s%s: %s (not counted towards time limits)", s.Days, seasonNote(s), p.sessionHours(s)))
	}
	p.Line("%s", p.Say("Calendar: %s", y.Calendar))
	return p.String()
}

// sessionHours lists the hours of s, or says that its days are closed.
func (p *Printer) sessionHours(s calendar.Sessions) string {
	return cmp.Or(joinMapped(s.Hours, ", ", calendar.Span.String), p.Say("closed"))
}

// seasonNote returns the season of s in parentheses, or "" if s applies all year.
func seasonNote(s calendar.Sessions) string {
	season := s.Season.String()
	return textIf(season != "", " ("+season+")")
}

// monthLines returns the eight lines of one month: title, weekdays and six weeks.
func (p *Printer) monthLines(m calendar.YearMonth) []string {
	month := i18n.Text{VI: strconv.Itoa(int(m.Month)), EN: m.Month.String()}
	title := p.Say("month::%s (%d days)", month, m.WorkingDays)
	lines := []string{title, p.Say(" Mo  Tu  We  Th  Fr  Sa  Su")}
	week := strings.Repeat("    ", (int(m.Days[0].Date.Weekday())+6)%7)
	for _, d := range m.Days {
		_, _, n := d.Date.Civil()
		mark := " "
		switch {
		case d.Worked:
			mark = "+"
		case d.Closed:
			mark = "*"
		}
		week += fmt.Sprintf("%3d%s", n, mark)
		if d.Date.Weekday() == time.Sunday {
			lines, week = append(lines, week), ""
		}
	}
	lines = append(lines, week)
	for len(lines) < 8 {
		lines = append(lines, "")
	}
	return lines
}

// writeClosures lists closures, merging equal ones on consecutive dates into a range.
func (p *Printer) writeClosures(closures []calendar.Closure) {
	for len(closures) > 0 {
		first, n := closures[0], 1
		for n < len(closures) && closures[n].Date == closures[n-1].Date+1 && sameClosure(closures[n], first) {
			n++
		}
		when := p.weekdayDate(first.Date) + textIf(n > 1, " - "+p.weekdayDate(closures[n-1].Date)) + view.FormatSpans(first.Hours)
		p.Line("* %s  %s%s", text.Pad(when, 23, ' '), first.Title.In(p.Lang), inParentheses(first.Basis, "; "))
		closures = closures[n:]
	}
}

// sameClosure reports whether two closures have the same title and hours, whatever their dates.
func sameClosure(a, b calendar.Closure) bool {
	return a.Title == b.Title && slices.Equal(a.Hours, b.Hours)
}

// weekdayDate formats a date with its short weekday and without the year.
func (p *Printer) weekdayDate(d calendar.Date) string {
	_, month, day := d.Civil()
	date := i18n.Text{VI: fmt.Sprintf("%02d/%02d", day, month), EN: fmt.Sprintf("%02d %.3s", day, month)}
	return p.Say("%s %s", i18n.ShortWeekday(d.Weekday()), date)
}
