package calendar

import (
	"fmt"
	"math"
	"strconv"
	"strings"

	"github.com/motcua/motcua/engine/i18n"
)

// Limit is an allowance of time: N units, at least 1. For SameDay, N may be 0 or 1,
// which mean the same. CutOff is in minutes after local midnight, with 0 for none and
// CutOffMidnight for 00:00. Only counts of dates may have a cut-off.
type Limit struct {
	// The JSON keys are hashed in register records and must not change.
	N      int64 `json:"N"`
	Unit   Unit  `json:"Unit"`
	CutOff int   `json:"Cut"`
}

// CutOffMidnight is the CutOff for 00:00. Every start is at or after it.
const CutOffMidnight = -1

// unitSpellings lists the units in which a limit may be written.
var unitSpellings = []struct {
	one, many string
	unit      Unit
	times     int64
}{
	{"working day", "working days", WorkingDay, 1},
	{"working hour", "working hours", WorkingMinute, 60},
	{"working minute", "working minutes", WorkingMinute, 1},
	{"day", "days", Day, 1},
	{"week", "weeks", Day, 7},
	{"month", "months", Month, 1},
	{"year", "years", Month, 12},
	{"hour", "hours", Minute, 60},
	{"minute", "minutes", Minute, 1},
}

// ParseLimit parses a limit such as "3 working days" or "same day cut-off 15:00". The
// error is an *InputError.
func ParseLimit(s string) (Limit, error) {
	body, cut, hasCut := strings.Cut(s, " cut-off ")
	l := Limit{N: 1, Unit: SameDay}
	if body != "same day" {
		digits, word, _ := strings.Cut(body, " ")
		var ok bool
		if l, ok = parseAmount(digits, word); !ok {
			return Limit{}, inputError("thời hạn %q không đọc được; viết như «3 working days», «8 working hours», «same day cut-off 15:00»",
				"limit %q is not understood; write as in «3 working days», «8 working hours», «same day cut-off 15:00»", s)
		}
	}
	if hasCut {
		var ok bool
		if l.CutOff, ok = ParseCutOff(cut); !ok {
			return Limit{}, inputError("giờ chốt %q không đọc được; viết như 15:00", "cut-off %q is not understood; write as in 15:00", cut)
		}
	}
	return l, l.Check()
}

func parseAmount(digits, word string) (Limit, bool) {
	n, err := strconv.ParseInt(digits, 10, 64)
	if err != nil || digits[0] == '+' || digits[0] == '-' {
		return Limit{}, false
	}
	for _, w := range unitSpellings {
		if (word == w.one || word == w.many) && n <= math.MaxInt64/w.times {
			return Limit{N: n * w.times, Unit: w.unit}, true
		}
	}
	return Limit{}, false
}

// ParseCutOff parses "00:00" to "23:59" into a value for Limit.CutOff.
func ParseCutOff(s string) (int, bool) {
	m, ok := parseClock(s)
	if !ok || m == minutesPerDay {
		return 0, false
	}
	if m == 0 {
		return CutOffMidnight, true
	}
	return m, true
}

// Check returns an *InputError if the limit is invalid.
func (l Limit) Check() error {
	switch {
	case l.Unit.Kind() == 0:
		return inputError("thời hạn không có đơn vị", "the limit has no unit")
	case l.Unit == SameDay && (l.N < 0 || l.N > 1):
		return inputError("«trong ngày» không đi với số khác 1", "same day takes no number but 1")
	case l.Unit != SameDay && l.N < 1:
		return inputError("số lượng phải là số nguyên từ 1 trở lên", "the number must be a whole number of at least 1")
	case l.CutOff != 0 && l.Unit.isDuration():
		return inputError("giờ chốt chỉ dùng cho thời hạn đếm ngày, không dùng cho giờ hay phút",
			"a cut-off goes with a count of dates, not with hours or minutes")
	case l.CutOff < CutOffMidnight || l.CutOff >= minutesPerDay:
		return inputError("giờ chốt phải từ 00:00 đến 23:59", "the cut-off must be from 00:00 to 23:59")
	}
	return nil
}

// String formats the limit in its canonical form, which ParseLimit accepts: "3 working
// days", "same day cut-off 15:00", "90 working minutes".
func (l Limit) String() string {
	s := "same day"
	if l.Unit != SameDay {
		s = fmt.Sprintf("%d %s", l.N, strings.ReplaceAll(l.Unit.String(), "_", " "))
		if l.N != 1 {
			s += "s"
		}
	}
	if l.CutOff != 0 {
		s += " cut-off " + l.cutOffText()
	}
	return s
}

// Text formats the limit for people, in hours or years if the number is whole.
func (l Limit) Text() i18n.Text {
	n, vi, en := l.N, "", ""
	switch l.Unit {
	case SameDay:
		vi, en = "trong ngày", "same day"
	case WorkingDay:
		vi, en = "ngày làm việc", "working day"
	case WorkingMinute:
		vi, en = "phút làm việc", "working minute"
		if n%60 == 0 {
			n, vi, en = n/60, "giờ làm việc", "working hour"
		}
	case Day:
		vi, en = "ngày", "day"
	case Month:
		vi, en = "tháng", "month"
		if n%12 == 0 {
			n, vi, en = n/12, "năm", "year"
		}
	case Minute:
		vi, en = "phút", "minute"
		if n%60 == 0 {
			n, vi, en = n/60, "giờ", "hour"
		}
	}
	if l.Unit != SameDay {
		if n != 1 {
			en += "s"
		}
		vi, en = fmt.Sprintf("%d %s", n, vi), fmt.Sprintf("%d %s", n, en)
	}
	if l.CutOff != 0 {
		vi, en = vi+", giờ chốt "+l.cutOffText(), en+", cut-off "+l.cutOffText()
	}
	return i18n.Text{VI: vi, EN: en}
}

func (l Limit) cutOffText() string { return clockText(max(l.CutOff, 0)) }

// Rule is a way of counting as the command line and JSON name it. One of it equals Times
// Units.
type Rule struct {
	Name  string
	Unit  Unit
	Times int64
}

// Rules lists all ways of counting, in the order of the help text.
var Rules = []Rule{
	{"working_days", WorkingDay, 1}, {"working_hours", WorkingMinute, 60}, {"working_minutes", WorkingMinute, 1},
	{"calendar_days", Day, 1}, {"hours", Minute, 60}, {"minutes", Minute, 1},
	{"weeks", Day, 7}, {"months", Month, 1}, {"years", Month, 12}, {"same_day", SameDay, 1},
}

// RuleLimit returns the limit of n by the named rule. The error is an *InputError, also
// if n overflows.
func RuleLimit(name string, n int64) (Limit, error) {
	for _, r := range Rules {
		if r.Name != name {
			continue
		}
		if n > math.MaxInt64/r.Times {
			return Limit{}, inputError("số lượng quá lớn, vượt mọi lịch", "the number is too large for any calendar")
		}
		l := Limit{N: n * r.Times, Unit: r.Unit}
		return l, l.Check()
	}
	return Limit{}, inputError("không có cách tính %q", "no rule %q", name)
}
