package calendar

import (
	"fmt"
	"math"
	"strconv"
	"strings"

	"github.com/motcua/motcua/engine/i18n"
)

// Limit is an allowance of time: N of a unit, at least 1 (of SameDay 0 or 1,
// which mean the same). Cut is the cut-off in minutes after local midnight, 0 for none and
// CutOffMidnight for 00:00; only counts of dates may have one.
type Limit struct {
	// The JSON keys are hashed in register records and must not change.
	N      int64 `json:"N"`
	Unit   Unit  `json:"Unit"`
	CutOff int   `json:"Cut"`
}

// CutOffMidnight is the Cut of a cut-off at 00:00: every start is at or after it.
const CutOffMidnight = -1

// words are the units a limit may be written in, singular first.
var words = []struct {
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

// ParseLimit reads "3 working days", "same day cut-off 15:00" and the like.
// The error is an *InputError.
func ParseLimit(s string) (Limit, error) {
	body, cut, hasCut := strings.Cut(s, " cut-off ")
	l := Limit{N: 1, Unit: SameDay}
	if body != "same day" {
		digits, word, _ := strings.Cut(body, " ")
		var ok bool
		if l, ok = limitOf(digits, word); !ok {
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

func limitOf(digits, word string) (Limit, bool) {
	for _, r := range digits {
		if r < '0' || r > '9' {
			return Limit{}, false
		}
	}
	n, err := strconv.ParseInt(digits, 10, 64)
	if err != nil {
		return Limit{}, false
	}
	for _, w := range words {
		if (word == w.one || word == w.many) && n <= math.MaxInt64/w.times {
			return Limit{N: n * w.times, Unit: w.unit}, true
		}
	}
	return Limit{}, false
}

// ParseCutOff reads a cut-off, "00:00" to "23:59", into the form of Limit.Cut.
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

// Check reports what is wrong with a limit that no text was parsed for, as an
// *InputError.
func (l Limit) Check() error {
	switch {
	case l.Unit.Kind() == 0:
		return inputError("thời hạn không có đơn vị", "the limit has no unit")
	case l.Unit == SameDay && (l.N < 0 || l.N > 1):
		return inputError("«trong ngày» không đi với số khác 1", "same day takes no number but 1")
	case l.Unit != SameDay && l.N < 1:
		return inputError("số lượng phải là số nguyên từ 1 trở lên", "the number must be a whole number of at least 1")
	case l.CutOff != 0 && l.Unit.duration():
		return inputError("giờ chốt chỉ dùng cho thời hạn đếm ngày, không dùng cho giờ hay phút", "a cut-off goes with a count of dates, not with hours or minutes")
	case l.CutOff < CutOffMidnight || l.CutOff >= minutesPerDay:
		return inputError("giờ chốt phải từ 00:00 đến 23:59", "the cut-off must be from 00:00 to 23:59")
	}
	return nil
}

// String writes the limit in its canonical form, which ParseLimit reads:
// "3 working days", "same day cut-off 15:00", "90 working minutes".
func (l Limit) String() string {
	s := "same day"
	if l.Unit != SameDay {
		s = fmt.Sprintf("%d %s", l.N, strings.ReplaceAll(l.Unit.String(), "_", " "))
		if l.N != 1 {
			s += "s"
		}
	}
	if l.CutOff != 0 {
		s += " cut-off " + l.cutText()
	}
	return s
}

// Text writes the limit for people, hours where they are whole.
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
		vi, en = vi+", giờ chốt "+l.cutText(), en+", cut-off "+l.cutText()
	}
	return i18n.Text{VI: vi, EN: en}
}

func (l Limit) cutText() string { return clockText(max(l.CutOff, 0)) }

// Rule is the name of a way of counting on the command line and in JSON.
// Times is how many of the Unit one of it makes.
type Rule struct {
	Name  string
	Unit  Unit
	Times int64
}

// Rules are all ways of counting, in the order of help.
var Rules = []Rule{
	{"working_days", WorkingDay, 1}, {"working_hours", WorkingMinute, 60}, {"working_minutes", WorkingMinute, 1},
	{"calendar_days", Day, 1}, {"hours", Minute, 60}, {"minutes", Minute, 1},
	{"weeks", Day, 7}, {"months", Month, 1}, {"years", Month, 12}, {"same_day", SameDay, 1},
}

// RuleLimit gives the limit of n by the rule of that name. An n so large that
// it overflows is refused as any count outside every calendar is.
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

// Unit is what a limit counts. Larger words of the language are multiples of
// these: a week is 7 days, a year 12 months, an hour 60 minutes.
type Unit uint8

const (
	// SameDay counts one open day, the start's own if it still can be: Civil
	// Status Law 2014 art. 5(3), Decree 23/2015/NĐ-CP art. 7.
	SameDay Unit = iota + 1
	// WorkingDay counts open days (ngày làm việc) after the start's date: Civil
	// Code 2015 art. 147(2), (3), 148(1), (6).
	WorkingDay
	// WorkingMinute counts minutes inside sessions (giờ làm việc) from the very
	// instant: art. 147(1), usage of internal procedures.
	WorkingMinute
	// Day counts dates (ngày) to 24:00, off closed days: art. 148(1), (5), (6).
	Day
	// Month counts months (tháng) to the corresponding day or the month's last:
	// art. 148(3), (4), (5).
	Month
	// Minute counts elapsed time (giờ, phút), without any calendar: art. 147(1).
	Minute
)

// unitNames are the names in journals and proofs.
var unitNames = [...]string{"", "same_day", "working_day", "working_minute", "day", "month", "minute"}

// String gives the stable name: "same_day", "working_day", "working_minute",
// "day", "month", "minute"; "" for no unit.
func (u Unit) String() string {
	if int(u) >= len(unitNames) {
		return ""
	}
	return unitNames[u]
}

// Kind is a family of units inside which amounts can be added and compared.
// Kinds are never converted into each other (time rule 1).
type Kind uint8

const (
	// OpenDays is the kind of SameDay and WorkingDay.
	OpenDays Kind = iota + 1
	// Dates is the kind of Day.
	Dates
	// Months is the kind of Month.
	Months
	// OpenMinutes is the kind of WorkingMinute.
	OpenMinutes
	// Elapsed is the kind of Minute.
	Elapsed
)

// kinds gives the kind of each unit.
var kinds = [...]Kind{0, OpenDays, OpenDays, OpenMinutes, Dates, Months, Elapsed}

// Kind gives the unit's kind; 0 for no unit.
func (u Unit) Kind() Kind {
	if int(u) >= len(kinds) {
		return 0
	}
	return kinds[u]
}

// duration reports whether the unit measures time rather than counting dates.
func (u Unit) duration() bool { return u == WorkingMinute || u == Minute }

// Counting says in a sentence how the unit is counted.
func (u Unit) Counting() i18n.Text { return countings[u.known()] }

// Source names the provision the counting rests on; doc.go of the package has
// the whole list.
func (u Unit) Source() i18n.Text { return sources[u.known()] }

func (u Unit) known() Unit {
	if u.Kind() == 0 {
		return 0
	}
	return u
}

var countings = [...]i18n.Text{
	{},
	{VI: "trong ngày: chính ngày nhận nếu là ngày làm việc, nhận trước giờ chốt và trước giờ đóng cửa; nếu không, ngày làm việc kế tiếp; hết hạn lúc đóng cửa",
		EN: "same day: the day of the start itself if it is open and the start is before the cut-off and the close; else the next open day; due at the close"},
	{VI: "ngày làm việc: không tính ngày bắt đầu; ngày được tính khi lúc đóng cửa thời hạn đang chạy; hết hạn lúc đóng cửa ngày cuối",
		EN: "working days: the day of the start is not counted; a day counts when the clock runs at its close; due at the close of the last"},
	{VI: "giờ làm việc: tính từng phút trong các buổi làm việc kể từ lúc bắt đầu",
		EN: "working hours: every minute inside a session from the very start"},
	{VI: "ngày: không tính ngày bắt đầu; ngày được tính khi lúc 24:00 thời hạn đang chạy; hết hạn lúc 24:00 ngày cuối, gặp ngày nghỉ thì lùi đến ngày làm việc kế tiếp",
		EN: "days: the day of the start is not counted; a date counts when the clock runs at its 24:00; due at 24:00 of the last, moved off closed days to the next open day"},
	{VI: "tháng: hết hạn lúc 24:00 ngày tương ứng hoặc ngày cuối tháng, cộng số ngày tạm dừng, gặp ngày nghỉ thì lùi đến ngày làm việc kế tiếp",
		EN: "months: due at 24:00 of the corresponding day or the month's last, plus the paused days, moved off closed days to the next open day"},
	{VI: "giờ: tính liên tục từ lúc bắt đầu, không theo lịch làm việc",
		EN: "hours: elapsed time from the very start, without the calendar"},
}

var sources = [...]i18n.Text{
	{},
	{VI: "Luật Hộ tịch 2014 điều 5 khoản 3; Nghị định 23/2015/NĐ-CP điều 7; Nghị định 61/2018/NĐ-CP điều 18",
		EN: "Civil Status Law 2014 art. 5(3); Decree 23/2015/NĐ-CP art. 7; Decree 61/2018/NĐ-CP art. 18"},
	{VI: "Bộ luật Dân sự 2015 điều 147 khoản 2, 3; cách hiểu của motcua về điều 148 khoản 1, 6",
		EN: "Civil Code 2015 art. 147(2), (3); motcua's reading of art. 148(1), (6)"},
	{VI: "Bộ luật Dân sự 2015 điều 147 khoản 1; quy ước 8 giờ làm việc mỗi ngày trong quy trình nội bộ",
		EN: "Civil Code 2015 art. 147(1); usage of internal procedures"},
	{VI: "Bộ luật Dân sự 2015 điều 147 khoản 2, 3; điều 148 khoản 1, 2, 5, 6",
		EN: "Civil Code 2015 art. 147(2), (3); art. 148(1), (2), (5), (6)"},
	{VI: "Bộ luật Dân sự 2015 điều 147 khoản 2, 3; điều 148 khoản 3, 4, 5, 6",
		EN: "Civil Code 2015 art. 147(2), (3); art. 148(3), (4), (5), (6)"},
	{VI: "Bộ luật Dân sự 2015 điều 147 khoản 1",
		EN: "Civil Code 2015 art. 147(1)"},
}

// The sources of what pauses do.
var (
	resumeSource = i18n.Text{
		VI: "hết tạm dừng thì tính tiếp phần còn lại (như Nghị định 155/2026/NĐ-CP điều 12)",
		EN: "after a pause the rest is counted on (as Decree 155/2026/NĐ-CP art. 12)"}
	restartSource = i18n.Text{
		VI: "nhận đủ bổ sung thì tính lại từ đầu (Nghị định 61/2018/NĐ-CP điều 19 khoản 4)",
		EN: "after the supplement the limit runs again from zero (Decree 61/2018/NĐ-CP art. 19(4))"}
)
