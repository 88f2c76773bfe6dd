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
	dayFirst  = regexp.MustCompile(`^(\d{1,2})[/.-](\d{1,2})[/.-](\d{2}|\d{4})$`)
	yearFirst = regexp.MustCompile(`^(\d{4})[/.-](\d{1,2})[/.-](\d{1,2})$`)
	dateTime  = regexp.MustCompile(`^(` + typedDate + `)(?:,? +|T)` + typedTime + `$`)
	timeDate  = regexp.MustCompile(`^` + typedTime + `,? +(` + typedDate + `)$`)
)

// FullYear returns the year that two digits stand for, from 1969 to 2068, as in POSIX.
func FullYear(twoDigits int) int { return 1969 + (twoDigits+31)%100 }

// ParseTypedDate parses a date as people type it: 2026-03-09, 09/03/2026 or 9.3.26. Unless the
// year comes first and in full, the day does, in both languages. See [FullYear].
func ParseTypedDate(s string) (Date, bool) {
	s = strings.TrimSpace(i18n.Plain(s))
	var year, month, day string
	if p := yearFirst.FindStringSubmatch(s); p != nil {
		year, month, day = p[1], p[2], p[3]
	} else if p := dayFirst.FindStringSubmatch(s); p != nil {
		day, month, year = p[1], p[2], p[3]
	}
	if n, ok := parseDigits(year); ok && len(year) == 2 {
		year = strconv.Itoa(FullYear(n))
	}
	return ParseDate(fmt.Sprintf("%s-%02s-%02s", year, month, day))
}

// ParseTypedInstant is [ParseInstant] that also accepts a date of [ParseTypedDate] with a local
// time before or after it: 9/3/26 8:05 or 8h05 09/03/2026.
func ParseTypedInstant(s string, z Zone) (time.Time, bool) {
	return ParseInstant(standardInstant(s), z)
}

// CheckSkipped returns an *InputError if s is written as [ParseTypedInstant] expects, but is a local time that the
// clocks of z skip. For any other text it returns nil.
func CheckSkipped(s string, z Zone) error {
	if local, z, ok := parseLocal(standardInstant(s), z); !ok || !z.skips(local) {
		return nil
	}
	return inputError("giờ này không tồn tại, vì đêm đó đồng hồ được vặn lên; ghi một giờ trước hoặc sau lúc đổi giờ",
		"that time does not exist, because the clocks go forward that night; give a time before or after the change")
}

// standardInstant rewrites a typed instant for [ParseInstant].
func standardInstant(s string) string {
	s = strings.TrimSpace(i18n.Plain(s))
	var date, hour, rest string
	if p := dateTime.FindStringSubmatch(s); p != nil {
		date, hour, rest = p[1], p[2], p[3]+p[4]
	} else if p := timeDate.FindStringSubmatch(s); p != nil {
		date, hour, rest = p[4], p[1], p[2]+p[3]
	}
	if d, ok := ParseTypedDate(date); ok {
		s = fmt.Sprintf("%sT%02s:%s", d, hour, cmp.Or(rest, "00"))
	}
	return s
}
