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

// workingTimeText starts with "name: number" lines that scripts can parse.
func workingTimeText(b view.WorkingTime, lang i18n.Lang) string {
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
func yearText(y view.Year, lang i18n.Lang) string {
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
