package calendar

import (
	"cmp"
	"fmt"
	"regexp"
	"strconv"
	"strings"
	"time"

	"github.com/motcua/motcua/engine/i18n"
)

const (
	typedDate = `\d{1,4}[/.-]\d{1,2}[/.-]\d{1,4}`
	typedTime = `(\d{1,2})(?::(\d{2}(?::\d{2})?)|h(\d{2})?)`
)

var (
	yearLast  = regexp.MustCompile(`^(\d{1,2})[/.-](\d{1,2})[/.-](\d{2}|\d{4})$`)
	yearFirst = regexp.MustCompile(`^(\d{4})[/.-](\d{1,2})[/.-](\d{1,2})$`)
	dateTime  = regexp.MustCompile(`^(` + typedDate + `)(?:,? +|T)` + typedTime + `$`)
	timeDate  = regexp.MustCompile(`^` + typedTime + `,? +(` + typedDate + `)$`)
)

// FullYear returns the year that two digits stand for, from 1969 to 2068, as in POSIX.
func FullYear(twoDigits int) int { return 1969 + (twoDigits+31)%100 }

// DateOrder is the order in which people write the parts of a date. Its text is dmy, mdy or ymd.
type DateOrder uint8

// The orders, with the way in which each writes 7 April 2026.
const (
	DayFirst   DateOrder = iota // 07/04/2026
	MonthFirst                  // 04/07/2026
	YearFirst                   // 2026-04-07
)

var dateOrders = [...]struct{ name, date, day string }{
	DayFirst:   {name: "dmy", date: "02/01/2006", day: "02/01"},
	MonthFirst: {name: "mdy", date: "01/02/2006", day: "01/02"},
	YearFirst:  {name: "ymd", date: "2006-01-02", day: "01-02"},
}

// MarshalText returns dmy, mdy or ymd. The error is an *InputError.
func (o DateOrder) MarshalText() ([]byte, error) {
	if int(o) >= len(dateOrders) {
		return nil, errDateOrder()
	}
	return []byte(dateOrders[o].name), nil
}

// UnmarshalText reads dmy, mdy or ymd. The error is an *InputError.
func (o *DateOrder) UnmarshalText(b []byte) error {
	for i, known := range dateOrders {
		if known.name == string(b) {
			*o = DateOrder(i)
			return nil
		}
	}
	return errDateOrder()
}

func errDateOrder() error {
	return inputError("the order of dates must be dmy, mdy or ymd")
}

// Format is [time.Time.Format] for the local time of t. In the layout, {date} stands for the date and {day} for the
// date without its year, both in the zone's order: "{date} 15:04".
func (z Zone) Format(t time.Time, layout string) string {
	order := &dateOrders[z.dates]
	layout = strings.Replace(layout, "{date}", order.date, 1)
	layout = strings.Replace(layout, "{day}", order.day, 1)
	return z.Local(t).Format(layout)
}

// FormatDate formats a date in the zone's order.
func (z Zone) FormatDate(d Date) string {
	year, month, day := d.Civil()
	return time.Date(year, month, day, 0, 0, 0, 0, time.UTC).Format(dateOrders[z.dates].date)
}

// ParseTypedDate is [Zone.ParseDate] where no calendar is known, and so the day comes first.
func ParseTypedDate(s string) (Date, bool) { return Zone{}.ParseDate(s) }

// ParseDate parses a date as people type it: 2026-03-09, or in the zone's order, such as 09/03/2026 or 9.3.26. Where
// the year comes first, it must have four digits. See [FullYear].
func (z Zone) ParseDate(s string) (Date, bool) {
	year, month, day := z.splitTypedDate(strings.TrimSpace(i18n.Plain(s)))
	if n, ok := parseDigits(year); ok && len(year) == 2 {
		year = strconv.Itoa(FullYear(n))
	}
	return ParseDate(fmt.Sprintf("%s-%02s-%02s", year, month, day))
}

// splitTypedDate returns the digits of the parts of a date, or empty strings if the zone does not accept its form.
func (z Zone) splitTypedDate(s string) (year, month, day string) {
	if match := yearFirst.FindStringSubmatch(s); match != nil {
		return match[1], match[2], match[3]
	}

	match := yearLast.FindStringSubmatch(s)
	switch {
	case match != nil && z.dates == DayFirst:
		return match[3], match[2], match[1]
	case match != nil && z.dates == MonthFirst:
		return match[3], match[1], match[2]
	default:
		return "", "", ""
	}
}

// ParseTypedInstant is [ParseInstant] that also accepts a date of [Zone.ParseDate] with a local
// time before or after it: 9/3/26 8:05 or 8h05 09/03/2026.
func ParseTypedInstant(s string, z Zone) (time.Time, bool) {
	return ParseInstant(standardInstant(s, z), z)
}

// CheckSkipped returns an *InputError if s is written as [ParseTypedInstant] expects, but is a local time that the
// clocks of z skip. For any other text it returns nil.
func CheckSkipped(s string, z Zone) error {
	local, zone, ok := parseLocal(standardInstant(s, z), z)
	if ok && zone.skips(local) {
		return inputError("that time does not exist, because the clocks go forward that night; give a time before or after the change")
	}
	return nil
}

// standardInstant rewrites a typed instant for [ParseInstant]. Any other text is only made plain and trimmed.
func standardInstant(s string, z Zone) string {
	s = strings.TrimSpace(i18n.Plain(s))

	// typedTime has two groups for the minutes, after ":" and after "h". At most one of them matches.
	var typed, hour, minutes string
	if match := dateTime.FindStringSubmatch(s); match != nil {
		typed = match[1]
		hour = match[2]
		minutes = match[3] + match[4]
	} else if match := timeDate.FindStringSubmatch(s); match != nil {
		hour = match[1]
		minutes = match[2] + match[3]
		typed = match[4]
	}

	// If neither form matched, typed is empty and fails here too. ParseInstant then judges the text as it stands.
	date, ok := z.ParseDate(typed)
	if !ok {
		return s
	}
	return fmt.Sprintf("%sT%02s:%s", date, hour, cmp.Or(minutes, "00")) // "14h" has no minutes
}
