// Package watch says what the daily lists of an official system tell about the
// dossiers that live there: what is late, what is due, who has it, and, from
// the lists of earlier days, what came, ended, moved, returned or lies still.
//
// A list holds states, not events, and nothing is said here that a list cannot
// show. The package reads no file (see adapters/dossierlist), draws nothing and
// moves no dossier: what it says is a function of lists, calendar and instant.
// A citizen's name and telephone number are there only if asked for, and in no Morning.
//
//	m, err := watch.Read(lists, cal, time.Time{}) // as of 08:00 on the day of the latest list
//	len(m.Overdue)
package watch

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/motcua/motcua/engine/calendar"
)

// List is what one file says on one day.
type List struct {
	Day  calendar.Date `json:"day"`
	File string        `json:"file"` // its name, with slashes: of several on one day the one that sorts last counts
	// Place is whose list it is, as its title says: "UBND XÃ ĐỒNG GIÓ"; "" if it does not.
	Place    string    `json:"place,omitempty"`
	Dossiers []Dossier `json:"dossiers"` // each code once, in any order
}

// Source is the office that gave most of the codes: "H99" of
// "H99.31-261217-0012". Provinces and ministries each run a system of their own,
// so it stands for the system of record where nobody names that. "" if the list is
// empty.
func (l *List) Source() string {
	count, best := map[string]int{}, ""
	for i := range l.Dossiers {
		o := issuingOffice(l.Dossiers[i].Code)
		count[o]++
		if count[o] > count[best] || count[o] == count[best] && o < best {
			best = o
		}
	}
	return best
}

// issuingOffice is the province or ministry in a code: the part that begins with a letter,
// "H47" of "000.00.19.H47-261217-0012".
func issuingOffice(code string) string {
	body, _, _ := strings.Cut(code, "-")
	for part := range strings.SplitSeq(body, ".") {
		if part != "" && (part[0] < '0' || part[0] > '9') {
			return part
		}
	}
	return body
}

// Dossier is what a list says of one dossier, words as the list writes them.
// What the list has no column for is zero.
type Dossier struct {
	Code      string    `json:"code"`           // "H99.31-261217-0012"
	Unit      string    `json:"unit,omitempty"` // who has it
	Officer   string    `json:"officer,omitempty"`
	Status    string    `json:"status,omitempty"`
	Condition Condition `json:"-"` // what Means says
	Due       Moment    `json:"due,omitzero"`
	Received  Moment    `json:"received,omitzero"`
	Filed     Moment    `json:"filed,omitzero"`
	Ended     Moment    `json:"ended,omitzero"`
	Procedure string    `json:"procedure,omitempty"`
	Field     string    `json:"field,omitempty"` // of work, which the procedure belongs to

	// Applicant and Phone are those of a citizen: "" unless somebody asked to keep them.
	Applicant string `json:"applicant,omitempty"`
	Phone     string `json:"phone,omitempty"`
}

// UnmarshalJSON reads what a dossier's JSON says, and finds out what its status
// means.
func (d *Dossier) UnmarshalJSON(b []byte) error {
	type plain Dossier
	err := json.Unmarshal(b, (*plain)(d))
	d.Condition = ConditionOf(d.Status, d.Ended)
	return err
}

// Number is the day and the number at the end of an official code.
func Number(code string) string {
	if i := strings.LastIndexByte(code, '-'); i > 0 {
		return code[strings.LastIndexByte(code[:i], '-')+1:]
	}
	return code
}

// Moment is a date as lists write it, with the time of day if they have one.
// The zero Moment is none.
type Moment struct {
	Date  calendar.Date
	Clock int // minutes after 00:00; 0 is no time of day, for so lists write a date without one
}

// IsZero reports whether there is no date.
func (m Moment) IsZero() bool { return m == Moment{} }

// After reports whether m is later than o. Two moments of one date are told
// apart only if both have a time of day.
func (m Moment) After(o Moment) bool {
	return m.Date > o.Date || m.Date == o.Date && m.Clock > o.Clock && o.Clock > 0
}

// MarshalText writes "2026-12-17", or "2026-12-17T16:30:00+07:00" if there is
// a time of day: official lists are in the time of Viet Nam. None is "".
func (m Moment) MarshalText() ([]byte, error) {
	switch {
	case m.IsZero():
		return nil, nil
	case m.Clock == 0:
		return m.Date.MarshalText()
	}
	return fmt.Appendf(nil, "%sT%02d:%02d:00%s", m.Date, m.Clock/60, m.Clock%60, offset), nil
}

// UnmarshalText reads what MarshalText writes.
func (m *Moment) UnmarshalText(b []byte) error {
	day, clock, timed := strings.Cut(string(b), "T")
	*m = Moment{}
	if day == "" {
		return nil
	}
	if timed {
		t, err := time.Parse("15:04:05Z07:00", clock)
		if err != nil {
			return err
		}
		m.Clock = t.Hour()*60 + t.Minute()
	}
	return m.Date.UnmarshalText([]byte(day))
}

// offset is the time of Viet Nam.
const offset calendar.Offset = 7 * 60

// Condition is what a status word means for the time of a dossier.
type Condition uint8

// A dossier that has not ended is in hand.
const (
	InProgress      Condition = iota
	AwaitingPapers            // waits for papers of the applicant
	AwaitingPayment           // waits for money of the applicant
	Suspended                 // suspended: nobody's time runs
	Settled                   // ended: done, refused or withdrawn, fetched or not
)

// IsOpen reports whether the dossier has not ended.
func (c Condition) IsOpen() bool { return c != Settled }

// IsWaiting reports whether the dossier waits for the applicant.
func (c Condition) IsWaiting() bool { return c == AwaitingPapers || c == AwaitingPayment }

// statusWords are the status words of official systems, small and without
// "hồ sơ" in front. Every other word means that the dossier is in work.
var statusWords = [...][]string{
	AwaitingPapers:  {"yêu cầu bổ sung giấy tờ", "yêu cầu bổ sung", "chờ bổ sung", "chờ bổ sung hồ sơ"},
	AwaitingPayment: {"yêu cầu thực hiện nghĩa vụ tài chính", "chờ thực hiện nghĩa vụ tài chính", "chờ thanh toán"},
	Suspended:       {"tạm dừng", "đang tạm dừng", "tạm dừng xử lý"},
	Settled: {
		"đã xử lý xong", "đã trả kết quả", "chờ trả kết quả", "chưa trả kết quả", "hoàn thành", "dừng xử lý",
		"công dân yêu cầu rút hồ sơ", "rút hồ sơ", "xin rút", "không được tiếp nhận", "từ chối", "bị từ chối",
		"từ chối tiếp nhận", "từ chối giải quyết", "trả lại",
	},
}

// ConditionOf gives the condition of a status word, whatever its case. Without a
// word a dossier is in work, or has ended if the list has a date for that.
func ConditionOf(status string, ended Moment) Condition {
	if status == "" && !ended.IsZero() {
		return Settled
	}
	word := strings.TrimPrefix(strings.ToLower(status), "hồ sơ ")
	return Condition(max(0, slices.IndexFunc(statusWords[:], func(words []string) bool { return slices.Contains(words, word) })))
}
