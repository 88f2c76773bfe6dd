package calendar

import "github.com/motcua/motcua/engine/i18n"

// Unit is what a limit counts. The larger units of the procedure language are multiples
// of these: a week is 7 days, a year 12 months, an hour 60 minutes.
type Unit uint8

const (
	// SameDay counts one open day, the start's own if that is still possible: Civil Status
	// Law 2014 art. 5(3), Decree 23/2015/NĐ-CP art. 7.
	SameDay Unit = iota + 1
	// WorkingDay counts open days (ngày làm việc) after the start's date: Civil
	// Code 2015 art. 147(2), (3), 148(1), (6).
	WorkingDay
	// WorkingMinute counts minutes inside sessions (giờ làm việc) from the exact start: art.
	// 147(1), and the practice of internal procedures.
	WorkingMinute
	// Day counts dates (ngày) to 24:00, moving off closed days: art. 148(1), (5), (6).
	Day
	// Month counts months (tháng) to the corresponding day or the month's last:
	// art. 148(3), (4), (5).
	Month
	// Minute counts elapsed time (giờ, phút), without any calendar: art. 147(1).
	Minute
)

// String returns the unit's stable name: "same_day", "working_day", "working_minute",
// "day", "month" or "minute". It returns "" for an invalid unit.
func (u Unit) String() string { return u.info().name }

// Kind is a family of units whose amounts can be added and compared. Kinds are never
// converted into each other (time rule 1).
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

// Kind returns the unit's kind, or 0 for an invalid unit.
func (u Unit) Kind() Kind { return u.info().kind }

// isDuration reports whether the unit measures time rather than counting dates.
func (u Unit) isDuration() bool { return u == WorkingMinute || u == Minute }

// Counting describes in one sentence how the unit is counted.
func (u Unit) Counting() i18n.Text { return u.info().counting }

// Source names the legal provisions on which the counting rests. The package comment
// lists them all.
func (u Unit) Source() i18n.Text { return u.info().source }

// info returns the unit's row of unitInfos, which is zero for an invalid unit.
func (u Unit) info() *unitInfo {
	if int(u) >= len(unitInfos) {
		u = 0
	}
	return &unitInfos[u]
}

type unitInfo struct {
	name             string // in journals and proofs
	kind             Kind
	counting, source i18n.Text
}

var unitInfos = [...]unitInfo{
	SameDay: {
		name: "same_day", kind: OpenDays,
		counting: i18n.Text{VI: "trong ngày: chính ngày nhận nếu là ngày làm việc, nhận trước giờ chốt và trước giờ đóng cửa; nếu không, ngày làm việc kế tiếp; hết hạn lúc đóng cửa",
			EN: "same day: the day of the start itself if it is open and the start is before the cut-off and the close; else the next open day; due at the close"},
		source: i18n.Text{VI: "Luật Hộ tịch 2014 điều 5 khoản 3; Nghị định 23/2015/NĐ-CP điều 7; Nghị định 61/2018/NĐ-CP điều 18",
			EN: "Civil Status Law 2014 art. 5(3); Decree 23/2015/NĐ-CP art. 7; Decree 61/2018/NĐ-CP art. 18"},
	},
	WorkingDay: {
		name: "working_day", kind: OpenDays,
		counting: i18n.Text{VI: "ngày làm việc: không tính ngày bắt đầu; ngày được tính khi lúc đóng cửa thời hạn đang chạy; hết hạn lúc đóng cửa ngày cuối",
			EN: "working days: the day of the start is not counted; a day counts when the clock runs at its close; due at the close of the last"},
		source: i18n.Text{VI: "Bộ luật Dân sự 2015 điều 147 khoản 2, 3; cách hiểu của motcua về điều 148 khoản 1, 6",
			EN: "Civil Code 2015 art. 147(2), (3); motcua's reading of art. 148(1), (6)"},
	},
	WorkingMinute: {
		name: "working_minute", kind: OpenMinutes,
		counting: i18n.Text{VI: "giờ làm việc: tính từng phút trong các buổi làm việc kể từ lúc bắt đầu",
			EN: "working hours: every minute inside a session from the very start"},
		source: i18n.Text{VI: "Bộ luật Dân sự 2015 điều 147 khoản 1; quy ước 8 giờ làm việc mỗi ngày trong quy trình nội bộ",
			EN: "Civil Code 2015 art. 147(1); usage of internal procedures"},
	},
	Day: {
		name: "day", kind: Dates,
		counting: i18n.Text{VI: "ngày: không tính ngày bắt đầu; ngày được tính khi lúc 24:00 thời hạn đang chạy; hết hạn lúc 24:00 ngày cuối, gặp ngày nghỉ thì lùi đến ngày làm việc kế tiếp",
			EN: "days: the day of the start is not counted; a date counts when the clock runs at its 24:00; due at 24:00 of the last, moved off closed days to the next open day"},
		source: i18n.Text{VI: "Bộ luật Dân sự 2015 điều 147 khoản 2, 3; điều 148 khoản 1, 2, 5, 6",
			EN: "Civil Code 2015 art. 147(2), (3); art. 148(1), (2), (5), (6)"},
	},
	Month: {
		name: "month", kind: Months,
		counting: i18n.Text{VI: "tháng: hết hạn lúc 24:00 ngày tương ứng hoặc ngày cuối tháng, cộng số ngày tạm dừng, gặp ngày nghỉ thì lùi đến ngày làm việc kế tiếp",
			EN: "months: due at 24:00 of the corresponding day or the month's last, plus the paused days, moved off closed days to the next open day"},
		source: i18n.Text{VI: "Bộ luật Dân sự 2015 điều 147 khoản 2, 3; điều 148 khoản 3, 4, 5, 6",
			EN: "Civil Code 2015 art. 147(2), (3); art. 148(3), (4), (5), (6)"},
	},
	Minute: {
		name: "minute", kind: Elapsed,
		counting: i18n.Text{VI: "giờ: tính liên tục từ lúc bắt đầu, không theo lịch làm việc",
			EN: "hours: elapsed time from the very start, without the calendar"},
		source: i18n.Text{VI: "Bộ luật Dân sự 2015 điều 147 khoản 1",
			EN: "Civil Code 2015 art. 147(1)"},
	},
}

// The legal sources for the two effects of a pause.
var (
	resumeSource = i18n.Text{
		VI: "hết tạm dừng thì tính tiếp phần còn lại (như Nghị định 155/2026/NĐ-CP điều 12)",
		EN: "after a pause the rest is counted on (as Decree 155/2026/NĐ-CP art. 12)"}
	restartSource = i18n.Text{
		VI: "nhận đủ bổ sung thì tính lại từ đầu (Nghị định 61/2018/NĐ-CP điều 19 khoản 4)",
		EN: "after the supplement the limit runs again from zero (Decree 61/2018/NĐ-CP art. 19(4))"}
)
