// Package timetext formats dates, due times and delays for display, in Vietnamese and English, and parses the times
// that users type. The web pages, the command line and notifications use it, so that they all write times in the same
// way.
package timetext

import (
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/i18n"
)

// Distance describes the time between from and to, one of which is a deadline. It counts working days on the calendar,
// as time limits do: the first day is left out, and a half day counts as a day. A distance of under eight working hours,
// or within one day, is given in working hours instead.
//
// For example, in an office that works from 08:00 to 17:00 on weekdays, Wednesday 17:00 to Friday 09:00 is "2 working
// days", and Friday 17:00 to Monday 09:00 is "1 h".
func Distance(cal *calendar.Calendar, from, to time.Time) i18n.Text {
	working := cal.Between(from, to)

	// Midnight belongs to the day that it ends. The count is 0 beyond the calendar's range, where only hours are known.
	days, _ := cal.OpenDays(from.Add(-calendar.Tick), to.Add(-calendar.Tick))
	if days == 0 || working < 8*time.Hour {
		return calendar.DurationText(working)
	}
	return i18n.T("time_limit::%d working {day|days}", days)
}

// TimeLeft describes the [Distance] to a deadline, as in "3 h left" or "2 working days left".
//
// After the deadline, the text is just "time is up". It does not say "late", because the deadline may only be the end
// of a waiting period.
func TimeLeft(cal *calendar.Calendar, due, now time.Time) i18n.Text {
	if due.Before(now) {
		return i18n.T("time is up")
	}
	return i18n.T("%s left", Distance(cal, now, due))
}

// Overrun describes the working hours since a deadline, as a phrase to follow a word such as "Overdue": "by 9 h". If
// less than a working minute has passed, as when the office has been closed ever since, Overrun names the deadline
// instead: "since 17:00" or "since 6 Mar".
func Overrun(cal *calendar.Calendar, due, now time.Time) i18n.Text {
	if cal.Between(due, now) < time.Minute {
		return i18n.T("since %s", describeMoment(cal, due, now))
	}
	return i18n.T("countdown::by %s", calendar.DurationText(cal.Between(due, now)))
}

// describeMoment formats a deadline briefly. It returns the time of day, such as "17:00", if the deadline is today, and
// otherwise the date, such as "6 Mar".
func describeMoment(cal *calendar.Calendar, due, now time.Time) i18n.Text {
	if cal.DueDate(due) == cal.DateOf(now) {
		return i18n.Verbatim(cal.Local(due).Format("15:04"))
	}
	return ShortDate(cal.DueDate(due))
}

// TimeSaved compares a result with its due time, as in "2 working days early" or "late by 17 h".
func TimeSaved(cal *calendar.Calendar, result, due time.Time) i18n.Text {
	if due.Before(result) {
		return i18n.T("late %s", Overrun(cal, due, result))
	}
	return i18n.T("%s early", Distance(cal, result, due))
}

// IsProvisional reports whether a due date may still change, because it falls in a year whose public holidays have not
// been announced yet. It returns false for the zero time.
func IsProvisional(cal *calendar.Calendar, due time.Time) bool {
	return !due.IsZero() && cal.Provisional(cal.DueDate(due))
}

// ProvisionalNote returns the suffix to display after a due date: " (provisional)" if isProvisional is true, and
// otherwise an empty text. See [IsProvisional].
func ProvisionalNote(isProvisional bool) i18n.Text {
	if !isProvisional {
		return i18n.Text{}
	}
	return i18n.T(" (provisional)")
}

// LongDue formats a due time like [LongTime], such as "17:00 Friday 25 Dec". It adds the year if that time is more than
// three months ahead. It adds " (provisional)" if the date may still change because that year's holidays have not been
// announced.
func LongDue(cal *calendar.Calendar, due, now time.Time) i18n.Text {
	text := LongTime(cal, due)
	if due.After(now.AddDate(0, 3, 0)) {
		text = i18n.T("time::%s %d", text, cal.DueDate(due).Year())
	}
	return i18n.T("%s%s", text, ProvisionalNote(IsProvisional(cal, due)))
}

// LongTime formats a time with its weekday but without the year, such as "17:00 Friday 25 Dec". It uses the calendar's
// time zone. Midnight is written as the end of the previous day, such as "the end of Tuesday 15 Dec".
func LongTime(cal *calendar.Calendar, at time.Time) i18n.Text {
	d := cal.DueDate(at)
	weekday := i18n.Weekday(d.Weekday())
	if at.Equal(cal.Midnight(d + 1)) {
		return i18n.T("the end of %s %s", weekday, ShortDate(d))
	}
	return i18n.T("%s %s %s", cal.Local(at).Format("15:04"), weekday, ShortDate(d))
}

// Format formats t in Vietnamese and English. layout is an English layout for [time.Time.Format]. It is translated like
// any other message, so that each language can order the parts in its own way.
func Format(t time.Time, layout i18n.Msg) i18n.Text {
	translated := i18n.T(layout)
	return i18n.Compose(func(in func(i18n.Text) string) string { return t.Format(in(translated)) })
}

// ShortDate formats d without its year, such as "7 Jan" in English and "07/01" in Vietnamese.
func ShortDate(d calendar.Date) i18n.Text {
	_, month, day := d.Civil()
	return i18n.Text{VI: fmt.Sprintf("%02d/%02d", day, int(month)), EN: fmt.Sprintf("%d %s", day, month.String()[:3])}
}

// LongDate formats d with its weekday and year, such as "Friday 25 Dec 2026".
func LongDate(d calendar.Date) i18n.Text {
	return i18n.T("time::%s %s %d", i18n.Weekday(d.Weekday()), ShortDate(d), d.Year())
}

// FormatSessions formats a day's opening hours, such as "08:00-12:00 13:00-17:00". The result begins with a space, so
// that it can be appended to a date. It is "" if hours is empty.
func FormatSessions(hours []calendar.Session) string {
	var text strings.Builder
	for _, session := range hours {
		text.WriteString(" " + session.String())
	}
	return text.String()
}

// ParseInstant parses a date and time typed by a user, such as "2026-03-02T08:30" or "2026-03-02T08:30:00Z". Text
// without a UTC offset is read in the given time zone. It is an error if that local time does not exist because the
// clocks go forward for summer time.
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

// ParseAsOf parses the time as of which a user wants to see data. It accepts a date and time, like [ParseInstant]. A
// date alone means the last microsecond of that day in the given time zone. An empty string gives the zero time.
func ParseAsOf(s string, at calendar.Zone) (time.Time, error) {
	return ParseBound(s, at, 1, -calendar.Tick)
}

// ErrFuture is wrapped by the error that [ParsePast] returns for a time that has not come yet.
var ErrFuture = errors.New("the time has not come yet")

// ParsePast is like [ParseAsOf], but refuses a time that is later than now, because a query would answer it for now.
// Today's date is accepted, and so is a time less than a minute ahead, as another machine's clock may be.
func ParsePast(s string, at calendar.Zone, now time.Time) (time.Time, error) {
	asOf, err := ParseAsOf(s, at)
	if err != nil {
		return asOf, err
	}
	if date, isDate := at.ParseDate(s); (isDate && date == at.DateOf(now)) || asOf.Sub(now) < time.Minute {
		return asOf, nil
	}
	return time.Time{}, futureError{i18n.T("%s has not come yet: the database's clock shows %s", s, at.Format(now, "{date} 15:04"))}
}

// futureError is an [ErrFuture] with a translated message.
type futureError struct{ text i18n.Text }

func (e futureError) Error() string   { return e.text.EN }
func (e futureError) Text() i18n.Text { return e.text }
func (futureError) Unwrap() error     { return ErrFuture }

// ParseBound parses the start or the end of a period that a user typed, as in a search filter. It accepts a date and
// time, like [ParseInstant], or a date alone. An empty string gives the zero time.
//
// A date alone means the start of that day in the given time zone, plus days and nudge. For example, with s =
// "2026-03-02":
//
//	ParseBound(s, zone, 0, 0)              // 00:00 on 2 March
//	ParseBound(s, zone, 1, 0)              // 00:00 on 3 March
//	ParseBound(s, zone, 1, -calendar.Tick) // the last instant of 2 March
func ParseBound(s string, at calendar.Zone, days calendar.Date, nudge time.Duration) (time.Time, error) {
	if s == "" {
		return time.Time{}, nil
	}

	date, isDate := at.ParseDate(s)
	if !isDate {
		return ParseInstant(s, at)
	}

	// Call ParseInstant only to check that the date is in range. Give it a fixed UTC offset, because summer time may
	// skip midnight in the real zone, and ParseInstant would reject that time.
	fixedZone := at.OffsetAt(at.At(date, 0)).Zone()
	_, err := ParseInstant(date.String()+"T00:00", fixedZone)
	return at.At(date+days, 0).Add(nudge), err
}
