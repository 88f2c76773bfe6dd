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
	DayFirst: {"dmy", "02/01/2006", "02/01"}, MonthFirst: {"mdy", "01/02/2006", "01/02"}, YearFirst: {"ymd", "2006-01-02", "01-02"},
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
	return z.Local(t).Format(strings.Replace(strings.Replace(layout, "{date}", order.date, 1), "{day}", order.day, 1))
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
	s = strings.TrimSpace(i18n.Plain(s))
	var year, month, day string
	if p := yearFirst.FindStringSubmatch(s); p != nil {
		year = p[1]
		month = p[2]
		day = p[3]
	} else if p := yearLast.FindStringSubmatch(s); p != nil && z.dates == DayFirst {
		day = p[1]
		month = p[2]
		year = p[3]
	} else if p != nil && z.dates == MonthFirst {
		month = p[1]
		day = p[2]
		year = p[3]
	}
	if n, ok := parseDigits(year); ok && len(year) == 2 {
		year = strconv.Itoa(FullYear(n))
	}
	return ParseDate(fmt.Sprintf("%s-%02s-%02s", year, month, day))
}

// ParseTypedInstant is [ParseInstant] that also accepts a date of [Zone.ParseDate] with a local
// time before or after it: 9/3/26 8:05 or 8h05 09/03/2026.
func ParseTypedInstant(s string, z Zone) (time.Time, bool) {
	return ParseInstant(standardInstant(s, z), z)
}

// CheckSkipped returns an *InputError if s is written as [ParseTypedInstant] expects, but is a local time that the
// clocks of z skip. For any other text it returns nil.
func CheckSkipped(s string, z Zone) error {
	if local, z, ok := parseLocal(standardInstant(s, z), z); !ok || !z.skips(local) {
		return nil
	}
	return inputError("that time does not exist, because the clocks go forward that night; give a time before or after the change")
}

// standardInstant rewrites a typed instant for [ParseInstant].
func standardInstant(s string, z Zone) string {
	s = strings.TrimSpace(i18n.Plain(s))
	var date, hour, rest string
	if p := dateTime.FindStringSubmatch(s); p != nil {
		date = p[1]
		hour = p[2]
		rest = p[3] + p[4]
	} else if p := timeDate.FindStringSubmatch(s); p != nil {
		date = p[4]
		hour = p[1]
		rest = p[2] + p[3]
	}
	if d, ok := z.ParseDate(date); ok {
		s = fmt.Sprintf("%sT%02s:%s", d, hour, cmp.Or(rest, "00"))
	}
	return s
}
