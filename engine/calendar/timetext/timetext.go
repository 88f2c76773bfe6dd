// Package timetext writes dates, due times and lateness for people, in Vietnamese and English, and parses the times
// that people type.
package timetext

import (
	"fmt"
	"strings"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/i18n"
)

// TimeLeft describes the working time until due: "3 h left", "24 h of work left".
//
// After due it says only that the time is up, because a wait that runs out makes nobody late.
func TimeLeft(cal *calendar.Calendar, due, now time.Time) i18n.Text {
	if due.Before(now) {
		return i18n.T("time is up")
	}

	left := calendar.DurationText(cal.Between(now, due))
	if cal.DueDate(due) != cal.DateOf(now) { // on the same day, hours need no label
		left = i18n.T("%s of working time", left)
	}
	return i18n.T("%s left", left)
}

// Overrun says by how much working time a deadline was missed or, if none has passed, since when.
func Overrun(cal *calendar.Calendar, due, now time.Time) i18n.Text {
	overrun := cal.Between(due, now)
	if overrun == 0 {
		return i18n.T("since %s", describeMoment(cal, due, now))
	}
	return i18n.T("countdown::by %s", calendar.DurationText(overrun))
}

// describeMoment gives the time of day of a due time that is today, and the date of any other.
func describeMoment(cal *calendar.Calendar, due, now time.Time) i18n.Text {
	if cal.DueDate(due) == cal.DateOf(now) {
		return i18n.Verbatim(cal.Local(due).Format("15:04"))
	}
	return ShortDate(cal.DueDate(due))
}

// TimeSaved describes how much working time a result came before or after due: "2 h early", "late by 3 h".
func TimeSaved(cal *calendar.Calendar, result, due time.Time) i18n.Text {
	if due.Before(result) {
		return i18n.T("late %s", Overrun(cal, due, result))
	}
	return i18n.T("%s early", calendar.DurationText(cal.Between(result, due)))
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

// Format formats t with a layout of package time, which the catalogues translate.
func Format(t time.Time, layout i18n.Msg) i18n.Text {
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

// FormatSessions formats opening hours, each with a leading space.
func FormatSessions(hours []calendar.Session) string {
	var text strings.Builder
	for _, session := range hours {
		text.WriteString(" " + session.String())
	}
	return text.String()
}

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
