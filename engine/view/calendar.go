package view

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/jedib0t/go-pretty/v6/text"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/i18n"
)

// WorkingTime is the working time between two instants: the open minutes in [From,
// To), and the open days after the date of From, up to that of To.
type WorkingTime struct {
	From        time.Time `json:"from"`
	To          time.Time `json:"to"`
	OpenMinutes int64     `json:"open_minutes"` // whole ones
	OpenTime    string    `json:"open_time"`    // exact: "7h30m0.5s"
	OpenDays    int       `json:"open_days"`
	Calendar    string    `json:"calendar"`
	Provisional bool      `json:"provisional"`
}

// NewWorkingTime counts between two instants as people type them.
func NewWorkingTime(c *calendar.Calendar, from, to string) (b WorkingTime, err error) {
	if b.From, err = ParseInstant(from, c.Offset()); err != nil {
		return b, err
	}
	if b.To, err = ParseInstant(to, c.Offset()); err != nil {
		return b, err
	}
	if b.To.Before(b.From) {
		return b, invalid("ĐẾN không được trước TỪ", "TO must not be before FROM")
	}
	first, last := c.DateOf(b.From), c.DateOf(b.To)
	if !c.Covers(first) || !c.Covers(last) {
		return b, &calendar.RangeError{Calendar: c.Name(), From: c.Data().From, To: c.Data().To}
	}
	if b.OpenDays, err = c.OpenDays(b.From, b.To); err != nil {
		return b, err
	}
	open := c.Between(b.From, b.To)
	b.OpenMinutes, b.OpenTime = int64(open/time.Minute), open.String()
	b.Calendar = c.Version()
	for y := first.Year(); y <= last.Year(); y++ {
		d := max(first, calendar.DateOf(y, time.January, 1))
		b.Provisional = b.Provisional || c.Provisional(d)
	}
	return b, nil
}

// Text says it for scripts, too: a name, a colon and a number.
func (b WorkingTime) Text(lang i18n.Lang) string {
	p := Printer{Lang: lang}
	p.Line("open_minutes: %d\nopen_days: %d", b.OpenMinutes, b.OpenDays)
	p.Line(p.Say("Lịch: %s", "Calendar: %s"), b.Calendar)
	if b.Provisional {
		p.Line("%s", p.Say("TẠM TÍNH: có năm chưa được quyết định trong lịch", "PROVISIONAL: a year of the calendar is not decided yet"))
	}
	return p.String()
}

// Due is when a limit is due, and why. Due is null while an open pause keeps the
// count from filling.
type Due struct {
	Due     *time.Time      `json:"due"`
	Expires *time.Time      `json:"expires"`
	Proof   *calendar.Proof `json:"proof"`
}

// newDue shows a proof.
func newDue(p calendar.Proof) Due { return Due{Due: p.Due, Expires: p.Expires, Proof: &p} }

// Text is the proof, day by day.
func (d Due) Text(lang i18n.Lang) string { return d.Proof.Text(lang) }

// Year is one year of a calendar.
type Year struct {
	Year        int                  `json:"year"`
	Calendar    string               `json:"calendar"`
	Title       i18n.Text            `json:"title"`
	Provisional bool                 `json:"provisional"`
	WorkingDays int                  `json:"working_days"`
	Months      []Month              `json:"months"`
	Sessions    []calendar.Sessions  `json:"sessions"`
	Closures    []calendar.Closure   `json:"closures"`
	Worked      []calendar.WorkedDay `json:"worked"`
	Source      []string             `json:"source"`

	days calendar.Year // day by day
}

// Month counts a month.
type Month struct {
	Month       int `json:"month"`
	WorkingDays int `json:"working_days"`
	OpenMinutes int `json:"open_minutes"`
}

// NewYear shows a year of a calendar.
func NewYear(c *calendar.Calendar, y calendar.Year) Year {
	d := c.Data()
	ans := Year{days: y,
		Year: y.Year, Calendar: c.Version(), Title: d.Title, Provisional: y.Provisional, WorkingDays: y.WorkingDays,
		Sessions: d.Sessions, Closures: append([]calendar.Closure{}, y.Closures...), Worked: append([]calendar.WorkedDay{}, y.Worked...),
		Source: append([]string{}, d.Source...),
	}
	for _, m := range y.Months {
		ans.Months = append(ans.Months, Month{int(m.Month), m.WorkingDays, m.OpenMinutes})
	}
	return ans
}

// monthWidth is the width of one month of the grid: 7 days of 4 columns.
const monthWidth = 28

// Text is a page to pin to the wall: three months beside each other, then the
// closures by name, the swapped days and the hours.
func (y Year) Text(lang i18n.Lang) string {
	a := &Printer{Lang: lang}
	b := &a.Builder
	fmt.Fprintf(b, a.Say("NĂM %d: %d ngày làm việc\n", "%d: %d working days\n"), y.Year, y.WorkingDays)
	fmt.Fprintf(b, "%s\n", y.Title.In(lang))
	if y.Provisional {
		b.WriteString(a.Say("TẠM TÍNH: Nhà nước chưa quyết định ngày nghỉ của năm này\n", "PROVISIONAL: the days off of this year are not decided yet\n"))
	}
	for i := 0; i < 12; i += 3 {
		b.WriteByte('\n')
		columns := [3][]string{}
		for j := range columns {
			columns[j] = monthLines(a, y.days.Months[i+j])
		}
		for row := range columns[0] {
			line := pad(columns[0][row], monthWidth) + "  " + pad(columns[1][row], monthWidth) + "  " + columns[2][row]
			b.WriteString(strings.TrimRight(line, " ") + "\n")
		}
	}
	b.WriteString("\n" + a.Say("* nghỉ   + làm bù\n", "* closed   + worked by swap\n"))
	writeClosures(a, b, y.Closures)
	for _, w := range y.Worked {
		fmt.Fprintf(b, a.Say("+ %s  làm bù cho %s%s\n", "+ %s  worked for %s%s\n"), weekdayDate(a, w.Date), weekdayDate(a, w.For), textIf(len(w.Basis) > 0, " ("+strings.Join(w.Basis, "; ")+")"))
	}
	writeHours(a, b, y.Sessions)
	fmt.Fprintf(b, a.Say("Lịch: %s\n", "Calendar: %s\n"), y.Calendar)
	return b.String()
}

// monthLines draws one month: a title, the days of the week, six weeks.
func monthLines(a *Printer, m calendar.YearMonth) []string {
	title := a.Say(fmt.Sprintf("Tháng %d (%d ngày)", m.Month, m.WorkingDays), fmt.Sprintf("%s (%d days)", m.Month, m.WorkingDays))
	lines := []string{title, a.Say(" T2  T3  T4  T5  T6  T7  CN", " Mo  Tu  We  Th  Fr  Sa  Su")}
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

// pad fills a text up to a width in characters.
func pad(s string, width int) string {
	return s + strings.Repeat(" ", max(width-text.StringWidth(s), 0))
}

// writeClosures lists closures, those of one name on dates that follow each
// other as one.
func writeClosures(a *Printer, b *strings.Builder, list []calendar.Closure) {
	for i := 0; i < len(list); {
		j := i
		for j+1 < len(list) && list[j+1].Date == list[j].Date+1 && list[j+1].Title == list[i].Title && slices.Equal(list[j+1].Hours, list[i].Hours) {
			j++
		}
		when := weekdayDate(a, list[i].Date)
		if j > i {
			when += " - " + weekdayDate(a, list[j].Date)
		}
		for _, h := range list[i].Hours {
			when += " " + h.String()
		}
		basis := ""
		if len(list[i].Basis) > 0 {
			basis = " (" + strings.Join(list[i].Basis, "; ") + ")"
		}
		fmt.Fprintf(b, "* %s  %s%s\n", pad(when, 23), list[i].Title.In(a.Lang), basis)
		i = j + 1
	}
}

func writeHours(a *Printer, b *strings.Builder, list []calendar.Sessions) {
	for _, s := range list {
		hours := a.Say("đóng cửa", "closed")
		for i, h := range s.Hours {
			if i == 0 {
				hours = h.String()
			} else {
				hours += ", " + h.String()
			}
		}
		season := s.Season.String()
		if season != "" {
			season = " (" + season + ")"
		}
		fmt.Fprintf(b, a.Say("Giờ làm việc %s%s: %s\n", "Hours %s%s: %s\n"), s.Days, season, hours)
	}
}

// weekdayDate writes a date with its day of the week, without the year.
func weekdayDate(a *Printer, d calendar.Date) string {
	_, m, day := d.Civil()
	vi := [...]string{"CN", "T2", "T3", "T4", "T5", "T6", "T7"}[d.Weekday()]
	return a.Say(fmt.Sprintf("%s %02d/%02d", vi, day, int(m)), fmt.Sprintf("%s %02d %s", d.Weekday().String()[:3], day, m.String()[:3]))
}
