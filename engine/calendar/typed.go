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

// FullYear expands a two-digit year to a year from 1969 to 2068, as POSIX does. For example, 26 becomes 2026, and 75
// becomes 1975.
func FullYear(twoDigits int) int { return 1969 + (twoDigits+31)%100 }

// DateOrder is the order in which people write the day, month and year of a date. As text it is "dmy", "mdy" or "ymd".
type DateOrder uint8

// The date orders. The examples show how each order writes 7 April 2026.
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

// MarshalText returns "dmy", "mdy" or "ymd". It returns an *InputError if o is not a valid order.
func (o DateOrder) MarshalText() ([]byte, error) {
	if int(o) >= len(dateOrders) {
		return nil, errDateOrder()
	}
	return []byte(dateOrders[o].name), nil
}

// UnmarshalText parses "dmy", "mdy" or "ymd". It returns an *InputError for any other text.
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

// Format converts t to the zone's local time, and formats it as [time.Time.Format] does. The layout may also contain
// {date} for the full date, and {day} for the date without its year. Both follow the zone's [DateOrder]. For example,
// "{date} 15:04" gives "07/04/2026 08:30" if the day comes first.
func (z Zone) Format(t time.Time, layout string) string {
	order := &dateOrders[z.dates]
	layout = strings.Replace(layout, "{date}", order.date, 1)
	layout = strings.Replace(layout, "{day}", order.day, 1)
	return z.Local(t).Format(layout)
}

// FormatDate formats a date in the zone's [DateOrder], such as "07/04/2026" or "2026-04-07".
func (z Zone) FormatDate(d Date) string {
	year, month, day := d.Civil()
	return time.Date(year, month, day, 0, 0, 0, 0, time.UTC).Format(dateOrders[z.dates].date)
}

// ParseTypedDate parses a date that a person has typed, such as "09/03/2026" (day first) or "2026-03-09". Use
// [Zone.ParseDate] instead if the local order of day and month is known.
func ParseTypedDate(s string) (Date, bool) { return Zone{}.ParseDate(s) }

// ParseDate parses a date that a person has typed, and reports whether it is valid. It always accepts a date that
// begins with a four-digit year, such as "2026-03-09". It also accepts the zone's [DateOrder], such as "09/03/2026" or
// "9.3.26" if the day comes first. A two-digit year is expanded by [FullYear].
func (z Zone) ParseDate(s string) (Date, bool) {
	year, month, day := z.splitTypedDate(strings.TrimSpace(i18n.Plain(s)))
	if n, ok := parseDigits(year); ok && len(year) == 2 {
		year = strconv.Itoa(FullYear(n))
	}
	return ParseDate(fmt.Sprintf("%s-%02s-%02s", year, month, day))
}

// splitTypedDate splits a date such as "2026-03-09" or "9/3/26" into its year, month and day. If the year comes last,
// the zone's [DateOrder] decides which number is the day. It returns empty strings if the zone does not accept the
// format.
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

// ParseTypedInstant parses a date and time that a person has typed, such as "9/3/26 8:05" or "8h05 09/03/2026". The
// time is local to the given zone. It accepts every date that [Zone.ParseDate] does, and every format of
// [ParseInstant]. It returns false if s is invalid.
func ParseTypedInstant(s string, z Zone) (time.Time, bool) {
	return ParseInstant(standardInstant(s, z), z)
}

// CheckSkipped returns an *InputError if s is a well-formed local time that does not exist in z, because the clocks go
// forward for daylight saving. For any other text it returns nil. Use it to give a clearer message when
// [ParseTypedInstant] rejects s.
func CheckSkipped(s string, z Zone) error {
	local, zone, ok := parseLocal(standardInstant(s, z), z)
	if ok && zone.skips(local) {
		return inputError("that time does not exist, because the clocks go forward that night; give a time before or after the change")
	}
	return nil
}

// standardInstant converts a date and time that a person has typed into the format of [ParseInstant]. For example,
// "8h05 9/3/26" becomes "2026-03-09T08:05" if z writes the day first. Any other text is only trimmed and passed through
// [i18n.Plain].
func standardInstant(s string, z Zone) string {
	s = strings.TrimSpace(i18n.Plain(s))

	// Each pattern has two groups for the minutes: one for the form "8:05", and one for "8h05". At most one of them
	// matches, so they can be concatenated.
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

	// If neither pattern matched, the date is empty, so ParseDate fails and s is returned as it is.
	date, ok := z.ParseDate(typed)
	if !ok {
		return s
	}
	return fmt.Sprintf("%sT%02s:%s", date, hour, cmp.Or(minutes, "00")) // "14h" has no minutes
}
