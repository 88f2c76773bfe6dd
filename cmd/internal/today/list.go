package today

import (
	"cmp"
	"fmt"
	"path"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/motcua/motcua/engine/calendar"
)

// List is the content of one file on one day.
type List struct {
	// Day is the date on which the list was exported.
	Day calendar.Date
	// File is the name of the file, with slashes. Among several of one day, the last in sort order counts, and a second
	// download comes after the first.
	File string
	// Place is the office named in the list's title or else in most of its rows, such as "UBND XÃ ĐỒNG GIÓ", if there
	// is one.
	Place string
	// Cases are the rows of the list: each code once, in any order.
	Cases []Case
	// Doubts are the contradictions that were seen in the file, such as a total that is not the
	// number of its rows.
	Doubts []Doubt
}

// copyMark matches what a browser adds to the name of a file that is downloaded again.
var copyMark = regexp.MustCompile(` ?\((\d{1,3})\)(\.\w+)$`)

// CopyOf splits the name of a repeated download, "list (2).xlsx", into that of the first, "list.xlsx", and its number.
// Any other name is returned as it is, with 0.
func CopyOf(file string) (first string, number int) {
	if mark := copyMark.FindStringSubmatch(file); mark != nil {
		number, _ = strconv.Atoi(mark[1])
		return strings.TrimSuffix(file, mark[0]) + mark[2], number
	}
	return file, 0
}

// compareLists orders lists from the one that counts least to the one that counts most.
func compareLists(a, b List) int {
	x, i := CopyOf(path.Base(a.File))
	y, j := CopyOf(path.Base(b.File))
	return cmp.Or(cmp.Compare(a.Day, b.Day), cmp.Compare(x, y), cmp.Compare(i, j), cmp.Compare(a.File, b.File))
}

// Case is one row of a list, in the list's own words. Fields that the list has no column for
// are empty.
type Case struct {
	Code      string    // the case's code in its system, such as "H99.31-261217-0012"
	Unit      string    // the name of the unit that holds it
	Officer   string    // the name of the officer who holds it
	Status    string    // its status, which determines whether it is open, waiting or ended
	Condition Condition // see ConditionOf
	Due       Moment    // when its result is due
	Received  Moment    // when the office accepted it
	Filed     Moment    // when the applicant submitted it
	Ended     Moment    // when it was settled
	Procedure string    // the title of its procedure
	Field     string    // the field of work that the procedure belongs to
}

var officialCode = regexp.MustCompile(`^\S+-(\d{6}-\d{4,7})$`)

// IsOfficialCode reports whether a code has the national form: the office, the day of filing and a serial number.
func IsOfficialCode(code string) bool { return officialCode.MatchString(code) }

// Number returns the day and serial number at the end of an official code, such as "261217-0012". People refer to a
// case by this number within their district. A code of another form is returned whole.
func Number(code string) string {
	if match := officialCode.FindStringSubmatch(code); match != nil {
		return match[1]
	}
	return code
}

// Moment is a date from a list, with the time of day if the list has one. The zero
// Moment means no date.
type Moment struct {
	Date  calendar.Date
	Clock int // minutes after 00:00; 0 means no time of day, which lists write as midnight
}

// IsZero reports whether there is no date.
func (m Moment) IsZero() bool { return m == Moment{} }

// After reports whether m is later than o. Moments of the same date are ordered only if
// both have a time of day.
func (m Moment) After(o Moment) bool {
	if m.Date != o.Date {
		return m.Date > o.Date
	}
	return o.Clock > 0 && m.Clock > o.Clock
}

// Time returns when m begins.
func (m Moment) Time(cal *calendar.Calendar) time.Time {
	return cal.Midnight(m.Date).Add(time.Duration(m.Clock) * time.Minute)
}

// Deadline returns the time after which a case that is due at m is late, or the zero time for the zero Moment. A date
// without a time of day ends at midnight.
func (m Moment) Deadline(cal *calendar.Calendar) time.Time {
	switch {
	case m.IsZero():
		return time.Time{}
	case m.Clock == 0:
		return cal.Midnight(m.Date + 1)
	}
	return m.Time(cal)
}

// MarshalText writes "2026-12-17" or, with a time of day, "2026-12-17T16:30:00+07:00":
// official lists use Vietnamese time. The zero Moment is "".
func (m Moment) MarshalText() ([]byte, error) {
	switch {
	case m.IsZero():
		return nil, nil
	case m.Clock == 0:
		return m.Date.MarshalText()
	}
	return fmt.Appendf(nil, "%sT%02d:%02d:00%s", m.Date, m.Clock/60, m.Clock%60, calendar.Vietnam), nil
}

// Condition is what a status means for the time limit of a case.
type Condition uint8

// The conditions. Every one but Settled is open.
const (
	InProgress        Condition = iota
	AwaitingDocuments           // from the applicant
	AwaitingPayment             // from the applicant
	Suspended                   // no clock runs
	Settled                     // done, refused or withdrawn, whether collected or not
)

// IsOpen reports whether the case has not ended.
func (c Condition) IsOpen() bool { return c != Settled }

// IsWaiting reports whether the case waits for the applicant.
func (c Condition) IsWaiting() bool { return c == AwaitingDocuments || c == AwaitingPayment }

// statusWords lists the statuses of official systems, in lower case and without a
// leading "hồ sơ". Any other status means InProgress.
//
//i18n:keep vocabulary
var statusWords = [...][]string{
	AwaitingDocuments: {"yêu cầu bổ sung giấy tờ", "yêu cầu bổ sung", "chờ bổ sung", "chờ bổ sung hồ sơ"},
	AwaitingPayment:   {"yêu cầu thực hiện nghĩa vụ tài chính", "chờ thực hiện nghĩa vụ tài chính", "chờ thanh toán"},
	Suspended:         {"tạm dừng", "đang tạm dừng", "tạm dừng xử lý"},
	Settled: {
		"đã xử lý xong", "đã trả kết quả", "chờ trả kết quả", "chưa trả kết quả", "hoàn thành", "dừng xử lý",
		"công dân yêu cầu rút hồ sơ", "rút hồ sơ", "xin rút", "không được tiếp nhận", "từ chối", "bị từ chối",
		"từ chối tiếp nhận", "từ chối giải quyết", "trả lại",
	},
}

// ConditionOf returns the condition of a status, in any capitalisation. A case without a
// status is settled if it has an end date and in progress otherwise.
func ConditionOf(status string, ended Moment) Condition {
	if status == "" && !ended.IsZero() {
		return Settled
	}

	//i18n:keep vocabulary
	word := strings.TrimPrefix(strings.ToLower(status), "hồ sơ ")
	for condition, words := range statusWords {
		if slices.Contains(words, word) {
			return Condition(condition)
		}
	}
	return InProgress
}
