package externallist

import (
	"cmp"
	"encoding/json"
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
	Day calendar.Date `json:"day"`
	// File is the name of the file, with slashes. Among several of one day, the last in sort order counts, and a second
	// download comes after the first.
	File string `json:"file"`
	// Place is the office named in the list's title or else in most of its rows, such as "UBND XÃ ĐỒNG GIÓ", if there
	// is one.
	Place string `json:"place,omitempty"`
	// Cases are the rows of the list: each code once, in any order.
	Cases []Case `json:"cases"`
	// Doubts are the contradictions that were seen in the file, such as a total that is not the
	// number of its rows.
	Doubts []Doubt `json:"doubts,omitempty"`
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

// Source returns the office that issued most of the codes, "H99" for
// "H99.31-261217-0012", or "" for an empty list. Each province and ministry runs its own
// system, so the result identifies the system of record when nobody names it.
func (l *List) Source() string { return l.commonest(issuingOffice) }

// Office returns the prefix that most of the codes have, "H99.31" for "H99.31-261217-0012", or "" for an empty list. It
// identifies the district that the list belongs to.
func (l *List) Office() string {
	return l.commonest(func(code string) string { return strings.TrimSuffix(code, "-"+Number(code)) })
}

// commonest returns the part that most codes have. Of several such parts, it returns the first in sort order.
func (l *List) commonest(partOf func(code string) string) string {
	count := map[string]int{}
	best := ""
	for i := range l.Cases {
		part := partOf(l.Cases[i].Code)
		count[part]++

		winsTie := count[part] == count[best] && part < best
		if count[part] > count[best] || winsTie {
			best = part
		}
	}
	return best
}

// issuingOffice returns the province or ministry in a code, which is the part that
// begins with a letter: "H47" for "000.00.19.H47-261217-0012".
func issuingOffice(code string) string {
	body, _, _ := strings.Cut(code, "-")
	for part := range strings.SplitSeq(body, ".") {
		if part != "" && (part[0] < '0' || part[0] > '9') {
			return part
		}
	}
	return body
}

// Case is one row of a list, in the list's own words. Fields that the list has no column for
// are empty.
type Case struct {
	Code      string    `json:"code"`                // the external case's code in its system, such as "H99.31-261217-0012"
	Unit      string    `json:"unit,omitempty"`      // the name of the unit that holds it
	Officer   string    `json:"officer,omitempty"`   // the name of the officer who holds it
	Status    string    `json:"status,omitempty"`    // its status, which determines whether it is open, waiting or ended
	Condition Condition `json:"-"`                   // see ConditionOf
	Due       Moment    `json:"due,omitzero"`        // when its result is due
	Received  Moment    `json:"received,omitzero"`   // when the office accepted it
	Filed     Moment    `json:"filed,omitzero"`      // when the applicant submitted it
	Ended     Moment    `json:"ended,omitzero"`      // when it was settled
	Procedure string    `json:"procedure,omitempty"` // the title of its procedure
	Field     string    `json:"field,omitempty"`     // the field of work that the procedure belongs to

	// Applicant is the name of the applicant. It is empty unless the user asked to keep it.
	Applicant string `json:"applicant,omitempty"`
	// Phone is the applicant's phone number. It is empty unless the user asked to keep it.
	Phone string `json:"phone,omitempty"`
}

// UnmarshalJSON decodes a case and derives its Condition.
func (d *Case) UnmarshalJSON(b []byte) error {
	type plain Case
	err := json.Unmarshal(b, (*plain)(d))
	d.Condition = ConditionOf(d.Status, d.Ended)
	return err
}

// Number returns the day and serial number at the end of an official code, such as "261217-0012". People refer to a
// case by this number within their district.
func Number(code string) string {
	if i := strings.LastIndexByte(code, '-'); i > 0 {
		return code[strings.LastIndexByte(code[:i], '-')+1:]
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

// UnmarshalText reads what MarshalText writes.
func (m *Moment) UnmarshalText(b []byte) error {
	*m = Moment{}
	day, clock, hasClock := strings.Cut(string(b), "T")
	if day == "" {
		return nil
	}

	if hasClock {
		t, err := time.Parse("15:04:05Z07:00", clock)
		if err != nil {
			return err
		}
		m.Clock = t.Hour()*60 + t.Minute()
	}
	return m.Date.UnmarshalText([]byte(day))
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

	word := statusWord(status)
	for condition, words := range statusWords {
		if slices.Contains(words, word) {
			return Condition(condition)
		}
	}
	return InProgress
}
