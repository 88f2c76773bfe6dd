package view

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/jedib0t/go-pretty/v6/text"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/i18n"
)

// WorkingTime is the working time between two instants: the open minutes in [From, To), and
// the open days after the date of From up to and including the date of To.
type WorkingTime struct {
	From        time.Time `json:"from"`
	To          time.Time `json:"to"`
	OpenMinutes int64     `json:"open_minutes"` // rounded down
	OpenTime    string    `json:"open_time"`    // exact: "7h30m0.5s"
	OpenDays    int       `json:"open_days"`
	Calendar    string    `json:"calendar"`
	Provisional bool      `json:"provisional"`
}

// NewWorkingTime counts the working time between two instants typed by a user.
func NewWorkingTime(c *calendar.Calendar, from, to string) (b WorkingTime, err error) {
	if b.From, err = ParseInstant(from, c.Zone()); err != nil {
		return b, err
	}
	if b.To, err = ParseInstant(to, c.Zone()); err != nil {
		return b, err
	}
	if b.To.Before(b.From) {
		return b, i18n.NewError("ĐẾN không được trước TỪ", "TO must not be before FROM")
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

// Text starts with "name: number" lines that scripts can parse.
func (b WorkingTime) Text(lang i18n.Lang) string {
	p := Printer{Lang: lang}
	p.Line("open_minutes: %d\nopen_days: %d", b.OpenMinutes, b.OpenDays)
	p.Line(p.Say("Lịch: %s", "Calendar: %s"), b.Calendar)
	if b.Provisional {
		p.Line("%s", p.Say("TẠM TÍNH: có năm chưa được quyết định trong lịch", "PROVISIONAL: the days off of a year in the calendar are not yet decided"))
	}
	return p.String()
}

// Due is a due instant with its proof.
type Due struct {
	Due     *time.Time      `json:"due"`     // the last instant that is in time; null while an open pause stops the count
	Expires *time.Time      `json:"expires"` // the first instant that is late, a microsecond after Due; null if that is null
	Proof   *calendar.Proof `json:"proof"`   // how the date was counted, day by day
}

// NewDue returns the document of a proof.
func NewDue(p calendar.Proof) Due { return Due{Due: p.Due, Expires: p.Expires, Proof: &p} }

// Text returns the proof, day by day.
func (d Due) Text(lang i18n.Lang) string { return d.Proof.Text(lang) }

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

	days calendar.Year // for the grid of Text
}

// Month holds the totals of one month.
type Month struct {
	Month       int `json:"month"`        // from 1 for January to 12
	WorkingDays int `json:"working_days"` // the number of days in the month on which offices open
	OpenMinutes int `json:"open_minutes"` // the opening hours of those days, added up, in minutes
}

// NewYear returns the document of year y of calendar c.
func NewYear(c *calendar.Calendar, y calendar.Year) Year {
	d := c.Data()
	sessions := mapSlice(d.Sessions, func(s calendar.Sessions) calendar.Sessions { s.Hours = nonNil(s.Hours); return s })
	return Year{
		Year: y.Year, Calendar: c.Version(), Title: d.Title, Provisional: y.Provisional, WorkingDays: y.WorkingDays,
		Months:   mapSlice(y.Months[:], func(m calendar.YearMonth) Month { return Month{int(m.Month), m.WorkingDays, m.OpenMinutes} }),
		Sessions: sessions, Closures: nonNil(y.Closures), Worked: nonNil(y.Worked), Source: nonNil(slices.Clone(d.Source)), days: y,
	}
}

// monthWidth is the width of one month of the grid: 7 days of 4 columns.
const monthWidth = 28

// Text returns a wall calendar with three months per row, followed by the closures, the
// swapped days and the opening hours.
func (y Year) Text(lang i18n.Lang) string {
	p := Printer{Lang: lang}
	p.Line(p.Say("NĂM %d: %d ngày làm việc", "%d: %d working days"), y.Year, y.WorkingDays)
	p.Line("%s", y.Title.In(lang))
	if y.Provisional {
		p.Line("%s", p.Say("TẠM TÍNH: Nhà nước chưa quyết định ngày nghỉ của năm này",
			"PROVISIONAL: this year's days off are not yet decided"))
	}
	for quarter := range slices.Chunk(y.days.Months[:], 3) {
		p.Line("")
		months := mapSlice(quarter, p.monthLines)
		for row := range months[0] {
			line := joinMapped(months, "  ", func(lines []string) string { return text.Pad(lines[row], monthWidth, ' ') })
			p.Line("%s", strings.TrimRight(line, " "))
		}
	}
	p.Line("\n%s", p.Say("* nghỉ   + làm bù", "* closed   + make-up working day"))
	p.writeClosures(y.Closures)
	for _, w := range y.Worked {
		p.Line(p.Say("+ %s  làm bù cho %s%s", "+ %s  makes up for %s%s"), p.weekdayDate(w.Date),
			p.weekdayDate(w.For), inParentheses(w.Basis, "; "))
	}
	for _, s := range y.Sessions {
		hours := cmp.Or(joinMapped(s.Hours, ", ", calendar.Span.String), p.Say("đóng cửa", "closed"))
		p.Line(p.Say("Giờ làm việc %s%s: %s", "Hours %s%s: %s"), s.Days, seasonNote(s), hours)
	}
	p.Line(p.Say("Lịch: %s", "Calendar: %s"), y.Calendar)
	return p.String()
}

// seasonNote returns the season of s in parentheses, or "" if s applies all year.
func seasonNote(s calendar.Sessions) string {
	season := s.Season.String()
	return textIf(season != "", " ("+season+")")
}

// monthLines returns the eight lines of one month: title, weekdays and six weeks.
func (p *Printer) monthLines(m calendar.YearMonth) []string {
	title := p.Say(fmt.Sprintf("Tháng %d (%d ngày)", m.Month, m.WorkingDays), fmt.Sprintf("%s (%d days)", m.Month, m.WorkingDays))
	lines := []string{title, p.Say(" T2  T3  T4  T5  T6  T7  CN", " Mo  Tu  We  Th  Fr  Sa  Su")}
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
		when := p.weekdayDate(first.Date) + textIf(n > 1, " - "+p.weekdayDate(closures[n-1].Date)) + FormatSpans(first.Hours)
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
	return i18n.Textf("%s %02d/%02d", "%s %02d %.3s", i18n.ShortWeekday(d.Weekday()), day, month).In(p.Lang)
}
