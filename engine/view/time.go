package view

import (
	"fmt"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/i18n"
)

// TimeLeft describes the working time until due, or by how much due was missed: "còn 1 giờ
// rưỡi", "còn 3 ngày làm việc", "trễ 2 ngày làm việc". Remaining time is rounded down, so that
// nobody counts on time they do not have. While the office has been closed since due, it is "trễ từ 25/12".
func TimeLeft(cal *calendar.Calendar, due, now time.Time) i18n.Text {
	if isClosedSince(cal, due, now) {
		return i18n.T("late since %s", describeMoment(cal, due, now))
	}
	if due.Before(now) {
		return describeDelay(cal, due, now)
	}

	left := describeHours(cal.Between(now, due))
	if n := daysLeft(cal, due, now); n > 0 {
		left = describeDays(n)
	} else if cal.DueDate(due) != cal.DateOf(now) { // on the same day, hours need no label
		left = i18n.T("%s of work", left)
	}
	return i18n.T("%s left", left)
}

// isClosedSince reports whether due has passed and the office has not been open since.
func isClosedSince(cal *calendar.Calendar, due, now time.Time) bool {
	return now.Sub(due) > time.Minute && cal.Between(due, now) == 0
}

// describeMoment gives the time of day of a due time that is today, and the date of any other.
func describeMoment(cal *calendar.Calendar, due, now time.Time) i18n.Text {
	if cal.DueDate(due) == cal.DateOf(now) {
		return i18n.Verbatim(cal.Local(due).Format("15:04"))
	}
	return ShortDate(cal.DueDate(due))
}

// daysLeft counts the working days after today, up to and including the due date. It returns 0 if less than a
// workday remains, which is described in hours.
func daysLeft(cal *calendar.Calendar, due, now time.Time) int {
	last := cal.DueDate(due)
	lastDay := cal.Between(cal.Midnight(last), cal.Midnight(last+1))
	if last == cal.DateOf(now) || cal.Between(now, due) < min(workday, lastDay) {
		return 0
	}
	return openDays(cal, now, cal.Midnight(last))
}

// TimeSaved describes how much working time a result came before or after due: "sớm 2 giờ",
// "trễ 3 giờ".
func TimeSaved(cal *calendar.Calendar, result, due time.Time) i18n.Text {
	if due.Before(result) {
		return describeDelay(cal, due, result)
	}
	return i18n.T("%s early", describeSpan(cal, result, due))
}

func lateBy(span i18n.Text) i18n.Text { return i18n.T("time::%s late", span) }

// describeDelay describes by how much a due time was missed.
func describeDelay(cal *calendar.Calendar, due, at time.Time) i18n.Text {
	if n := daysLate(cal, due, at); n > 0 {
		return lateBy(describeDays(n))
	}
	return lateBy(describeHours(cal.Between(due, at)))
}

// daysLate counts the working days after the due date, up to and including the day of at. It returns 0 for a delay
// that is described in hours: less than a workday after a due time that was before the office closed.
func daysLate(cal *calendar.Calendar, due, at time.Time) int {
	endOfDueDate := cal.Midnight(cal.DueDate(due) + 1)
	isDueAtClosing := cal.Between(due, endOfDueDate) == 0
	if !isDueAtClosing && cal.Between(due, at) < workday {
		return 0
	}
	return openDays(cal, due.Add(-calendar.Tick), at.Add(-calendar.Tick))
}

// workday is the shortest working time that is described in days.
const workday = 8 * time.Hour

func describeSpan(cal *calendar.Calendar, from, to time.Time) i18n.Text {
	open := cal.Between(from, to)
	if n := openDays(cal, from, to.Add(-calendar.Tick)); open >= workday && n > 0 {
		return describeDays(n)
	}
	return describeHours(open)
}

// openDays counts the working days after the date of from. Outside the calendar's range it
// counts every date.
func openDays(cal *calendar.Calendar, from, to time.Time) int {
	n, err := cal.OpenDays(from, to)
	if err != nil {
		n = int(cal.DateOf(to) - cal.DateOf(from))
	}
	return n
}

// minDaysForMonths is the number of working days from which a span is described in months.
const minDaysForMonths = 60

func describeDays(n int) i18n.Text {
	if n >= minDaysForMonths {
		return i18n.T("%d {month|months}", n/21)
	}
	return i18n.T("%d working {day|days}", n)
}

func describeHours(open time.Duration) i18n.Text {
	h := int(open / time.Hour)
	half := open%time.Hour >= 30*time.Minute
	switch {
	case h == 0:
		return i18n.T("%d {minute|minutes}", max(1, int(open/time.Minute)))
	case half && h < 4:
		return i18n.T("%d½ hours", h)
	}
	return i18n.T("%d {hour|hours}", h)
}

// IsProvisional reports whether a due date falls in a year whose days off are not announced yet, so
// that it may still move. The zero time does not.
func IsProvisional(cal *calendar.Calendar, due time.Time) bool {
	return !due.IsZero() && cal.Provisional(cal.DueDate(due))
}

// ProvisionalNote returns what follows a due date wherever it is shown: " (tạm tính)", or nothing.
func ProvisionalNote(isProvisional bool) i18n.Text {
	if !isProvisional {
		return i18n.Text{}
	}
	return i18n.T(" (provisional)")
}

// LongDue is [LongTime] for a due time. It adds the year if that is more than three months after now, and says if
// it is provisional.
func LongDue(cal *calendar.Calendar, due, now time.Time) i18n.Text {
	text := LongTime(cal, due)
	if due.After(now.AddDate(0, 3, 0)) {
		text = i18n.T("time::%s %d", text, cal.DueDate(due).Year())
	}
	return i18n.T("%s%s", text, ProvisionalNote(IsProvisional(cal, due)))
}

// LongTime formats a time with its weekday: "17:00 thứ sáu 25/12", "hết thứ ba 15/12".
func LongTime(cal *calendar.Calendar, at time.Time) i18n.Text {
	d := cal.DueDate(at)
	weekday := i18n.Weekday(d.Weekday())
	if at.Equal(cal.Midnight(d + 1)) {
		return i18n.T("the end of %s %s", weekday, ShortDate(d))
	}
	return i18n.T("%s %s %s", cal.Local(at).Format("15:04"), weekday, ShortDate(d))
}

// formatTime formats t with a layout of package time, which the catalogues translate.
func formatTime(t time.Time, layout i18n.Msg) i18n.Text {
	translated := i18n.T(layout)
	return i18n.Compose(func(in func(i18n.Text) string) string { return t.Format(in(translated)) })
}

// ShortDate formats a date without its year: "07/01" or "7 Jan".
func ShortDate(d calendar.Date) i18n.Text {
	_, month, day := d.Civil()
	return i18n.Text{VI: fmt.Sprintf("%02d/%02d", day, int(month)), EN: fmt.Sprintf("%d %s", day, month.String()[:3])}
}

// LongDate formats a date with its weekday and year.
func LongDate(d calendar.Date) i18n.Text {
	return i18n.T("time::%s %s %d", i18n.Weekday(d.Weekday()), ShortDate(d), d.Year())
}

// FormatTime formats t in local time, to the minute.
func FormatTime(t time.Time, at calendar.Zone) string {
	return at.Format(t, "{date} 15:04")
}

// FormatSessions formats opening hours, each with a leading space.
func FormatSessions(hours []calendar.Session) string {
	return joinMapped(hours, "", func(h calendar.Session) string { return " " + h.String() })
}

// FormatDue is FormatTime for due times: midnight reads as 24:00 of the day before.
func FormatDue(t time.Time, at calendar.Zone) string {
	if before := at.Local(t.Add(-time.Nanosecond)); before.Day() != at.Local(t).Day() {
		return at.Format(before, "{date}") + " 24:00"
	}
	return FormatTime(t, at)
}

// FormatDate formats a date that belongs to no district, with the day first. For any other use
// [calendar.Zone.FormatDate].
func FormatDate(d calendar.Date) string { return calendar.Zone{}.FormatDate(d) }

// ParseInstant parses a time typed by a user. Without an offset it is local to at.
func ParseInstant(s string, at calendar.Zone) (time.Time, error) {
	if err := calendar.CheckSkipped(s, at); err != nil {
		return time.Time{}, i18n.NewError("%q: %v", s, err)
	}
	t, ok := calendar.ParseTypedInstant(s, at)
	if !ok {
		return t, i18n.NewError("cannot read the time %q; write it like 2026-03-02T08:30 or 2026-03-02T08:30:00Z", s)
	}
	return t, nil
}

// ParseAsOf parses a time, or a date as the last microsecond of that day. An empty string gives the
// zero time.
func ParseAsOf(s string, at calendar.Zone) (time.Time, error) {
	return ParseBound(s, at, 1, -calendar.Tick)
}

// ParseBound parses a time, or a date as its midnight plus the given days and nudge. An empty
// string gives the zero time.
func ParseBound(s string, at calendar.Zone, days calendar.Date, nudge time.Duration) (time.Time, error) {
	if s == "" {
		return time.Time{}, nil
	}

	date, isDate := at.ParseDate(s)
	if !isDate {
		return ParseInstant(s, at)
	}

	// ParseInstant only checks that the date is in range. It gets a fixed offset, because the zone's clocks may
	// skip midnight, and it would refuse that time.
	fixedZone := at.OffsetAt(at.At(date, 0)).Zone()
	_, err := ParseInstant(date.String()+"T00:00", fixedZone)
	return at.At(date+days, 0).Add(nudge), err
}
