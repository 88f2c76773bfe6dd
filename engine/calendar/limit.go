package calendar

import (
	"cmp"
	"fmt"
	"math"
	"math/big"
	"regexp"
	"slices"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/motcua/motcua/engine/i18n"
)

// Limit is a time limit of N units, such as 3 working days. N must be at least 1, except that [SameDay] accepts 0 or 1,
// which mean the same. The optional Ending field sets the time at which the last day ends, such as 24:00 instead of
// closing time.
//
// CutOff is an optional time of day, such as 15:00. If it is set, a start at or after the cut-off, or on a day off, is
// treated as received on the next working day. CutOff is in minutes after local midnight: 0 means no cut-off, and
// [CutOffMidnight] means 00:00. A limit in hours or minutes cannot have a cut-off.
type Limit struct {
	// The JSON keys are hashed in the records of the configuration log, and must not change.
	N      int64  `json:"N"`
	Unit   Unit   `json:"Unit"`
	Ending Ending `json:"Ending,omitzero"`
	CutOff int    `json:"Cut"`
	// NotCounting lists the days that a limit in days, working days or months leaves out.
	NotCounting LeftOut `json:"NotCounting,omitzero"`
	// From, unless it is 0, replaces the start from which the limit is counted; see [Limit.CountedFrom].
	From int64 `json:"From,omitzero"`
}

// CountedFrom returns l with a fixed start, such as the date of a letter. The limit is then counted as if its timer had
// started at that time, whichever start is passed to the calendar.
func (l Limit) CountedFrom(start time.Time) Limit {
	l.From = cmp.Or(start.UnixMicro(), 1) // 0 would mean no fixed start
	return l
}

// Start returns the time from which l is counted if its timer starts at the time started.
func (l Limit) Start(started time.Time) time.Time {
	if l.From == 0 {
		return started
	}
	return time.UnixMicro(l.From).UTC()
}

// Ending overrides the calendar's rules for when a limit expires. It is for procedures whose law has its own rules.
// Limits in hours or minutes ignore Ending.
type Ending struct {
	AtMidnight   bool // a working day ends at 24:00 instead of at closing time
	RollsForward bool // a due date on a day off moves to the next working day, even if the calendar sets NoRollForward
}

// CutOffMidnight is the value of Limit.CutOff for a cut-off at 00:00, since 0 means no cut-off. With this cut-off,
// every application is treated as received on the next working day.
const CutOffMidnight = -1

// unitSpellings lists the English and Vietnamese unit names that [ParseLimit] accepts. Each name stands for a multiple
// of a [Unit]: for example, a week is 7 times Day.
//
//i18n:keep vocabulary
var unitSpellings = []struct {
	one, many, vi string
	unit          Unit
	times         int64
}{
	{"working day", "working days", "ngày làm việc", WorkingDay, 1},
	{"working hour", "working hours", "giờ làm việc", WorkingMinute, 60},
	{"working minute", "working minutes", "phút làm việc", WorkingMinute, 1},
	{"day", "days", "ngày", Day, 1},
	{"week", "weeks", "tuần", Day, 7},
	{"month", "months", "tháng", Month, 1},
	{"year", "years", "năm", Month, 12},
	{"hour", "hours", "giờ", Minute, 60},
	{"minute", "minutes", "phút", Minute, 1},
}

// ParseLimit parses a time limit in English or Vietnamese, such as "3 working days", "same day cut-off 15:00" or "04
// giờ làm việc" (4 working hours). It returns an *InputError if s is invalid.
//
// A fraction of a month is an error. A fractional number of days is converted to minutes, rounded up:
//
//   - "1.5 working days" is 12 working hours, because a working day counts as 8 hours.
//   - "1.5 days" is 36 hours.
//   - "0.5 days" is 4 working hours. Less than one day is always read as working time, because offices do not work at
//     night.
func ParseLimit(s string) (Limit, error) {
	lengthText, cutOffText, hasCutOff := strings.Cut(cutOffWords.Replace(s), " cut-off ")
	limit, ok := parseLength(lengthText)
	if !ok {
		return Limit{}, inputError("invalid limit %q; write it like “3 working days”, “8 working hours” or “same day cut-off 15:00”", s)
	}

	if hasCutOff {
		cutOff, ok := ParseCutOff(cutOffText)
		if !ok {
			return Limit{}, inputError("invalid cut-off %q; write it like 15:00", cutOffText)
		}
		limit.CutOff = cutOff
	}
	return limit, limit.Check()
}

// parseLength parses the length of a time limit, such as "3 working days" or "same day". The text must not include a
// cut-off time.
func parseLength(s string) (Limit, bool) {
	//i18n:keep vocabulary
	if s == "same day" || strings.EqualFold(s, "trong ngày") {
		return Limit{N: 1, Unit: SameDay}, true
	}
	digits, word, _ := strings.Cut(s, " ")
	return parseAmount(digits, word)
}

//i18n:keep vocabulary
var cutOffWords = strings.NewReplacer(", giờ chốt ", " cut-off ", " giờ chốt ", " cut-off ")

// parseAmount returns the limit for a number and a unit name, such as "3" and "working days". It returns false if
// either is invalid.
func parseAmount(digits, word string) (Limit, bool) {
	n, ok := parseNumber(digits)
	if !ok {
		return Limit{}, false
	}

	for _, spelling := range unitSpellings {
		if word == spelling.one || word == spelling.many || strings.EqualFold(word, spelling.vi) {
			n.Mul(n, big.NewRat(spelling.times, 1))
			return limitOf(n, spelling.unit)
		}
	}
	return Limit{}, false
}

var (
	numberForm = regexp.MustCompile(`^([0-9]{1,19})(?:[.,]([0-9]{1,3})|/([0-9]{1,2}))?$`)
	// groupedForm matches an ambiguous number such as 1.825, whose dot or comma could mark either thousands or
	// decimals.
	groupedForm  = regexp.MustCompile(`^0*[1-9][0-9]*[.,][0-9]{3}$`)
	fractionSign = strings.NewReplacer("½", "1/2", "¼", "1/4", "¾", "3/4")
)

// parseNumber parses a whole number, a decimal or a fraction, such as "07", "7,5", "7.5", "1/4" or "½". It rejects a
// number such as "1.825", in which the dot could also be a thousands separator.
func parseNumber(s string) (*big.Rat, bool) {
	if utf8.RuneCountInString(s) == 1 { // "1½" must not become 11/2
		s = fractionSign.Replace(s)
	}
	match := numberForm.FindStringSubmatch(s)
	if match == nil || groupedForm.MatchString(s) {
		return nil, false
	}

	// A number has decimals or a divisor, never both. "7,5" is read as 75/10.
	whole := match[1]
	decimals := match[2]
	divisor := cmp.Or(match[3], "1"+strings.Repeat("0", len(decimals)))

	// numberForm matches only digits here, so neither conversion can fail.
	numerator, _ := new(big.Int).SetString(whole+decimals, 10)
	denominator, _ := new(big.Int).SetString(divisor, 10)
	if denominator.Sign() == 0 {
		return nil, false
	}
	return new(big.Rat).SetFrac(numerator, denominator), true
}

// limitOf returns a limit of n units, converting a fractional number of days to minutes. For example, 0.5 days becomes
// 4 working hours, and 1.5 days becomes 36 hours; see [ParseLimit]. It returns false for a fraction of a month, or on
// overflow. It may modify n.
func limitOf(n *big.Rat, unit Unit) (Limit, bool) {
	switch {
	case n.IsInt() || unit.isDuration():
		return roundedUpLimit(n, unit)
	case unit == Month:
		return Limit{}, false
	case unit == WorkingDay || n.Cmp(big.NewRat(1, 1)) < 0:
		const officeMinutesPerDay = 8 * 60
		n.Mul(n, big.NewRat(officeMinutesPerDay, 1))
		return roundedUpLimit(n, WorkingMinute)
	default:
		n.Mul(n, big.NewRat(minutesPerDay, 1))
		return roundedUpLimit(n, Minute)
	}
}

// roundedUpLimit returns a limit of n units, with n rounded up to a whole number. It returns false if that number
// overflows an int64.
func roundedUpLimit(n *big.Rat, unit Unit) (Limit, bool) {
	whole, remainder := new(big.Int).QuoRem(n.Num(), n.Denom(), new(big.Int))
	if remainder.Sign() > 0 {
		whole.Add(whole, big.NewInt(1))
	}
	return Limit{N: whole.Int64(), Unit: unit}, whole.IsInt64()
}

// ParseCutOff parses a time of day from "00:00" to "23:59" into a value for Limit.CutOff. The result is in minutes
// after midnight, except that "00:00" gives [CutOffMidnight]. It returns false if s is invalid.
func ParseCutOff(s string) (int, bool) {
	minutes, ok := parseTimeOfDay(s)
	if !ok || minutes == minutesPerDay {
		return 0, false
	}
	if minutes == 0 { // a CutOff of 0 would mean no cut-off
		return CutOffMidnight, true
	}
	return minutes, true
}

// Check returns an *InputError if the limit is invalid.
func (l Limit) Check() error {
	switch {
	case l.Unit.Kind() == 0:
		return inputError("the time limit has no unit, such as working days")
	case l.Unit == SameDay && (l.N < 0 || l.N > 1):
		return inputError("“same day” cannot have a number other than 1")
	case l.Unit != SameDay && l.N < 1:
		return inputError("the number in a time limit must be a whole number of at least 1")
	case l.CutOff != 0 && l.Unit.isDuration():
		return inputError("a time limit in hours or minutes cannot have a cut-off time")
	case l.NotCounting != "" && (l.Unit.isDuration() || l.Unit == SameDay):
		return inputError("only a time limit in days, weeks, months or years can leave days out")
	case l.CutOff < CutOffMidnight || l.CutOff >= minutesPerDay:
		return inputError("the cut-off must be from 00:00 to 23:59")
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

// Text formats the limit for display. Unlike [Limit.String], it is translated, and uses hours or years where they give
// a whole number: 120 minutes is shown as "2 hours".
func (l Limit) Text() i18n.Text {
	text := l.lengthText()
	if l.CutOff != 0 {
		text = i18n.T("%s, cut-off %s", text, l.cutOffText())
	}
	return l.NotCounting.Qualify(text)
}

// lengthText formats the limit for display without its cut-off, as in "3 working days".
func (l Limit) lengthText() i18n.Text {
	// Show 120 minutes as "2 hours", and 24 months as "2 years". Days are never shown as weeks.
	switch {
	case l.Unit == SameDay:
		return i18n.T("time_limit::same day")
	case l.Unit == WorkingDay:
		return i18n.T("time_limit::%d working {day|days}", l.N)
	case l.Unit == WorkingMinute && l.N%60 == 0:
		return i18n.T("time_limit::%d working {hour|hours}", l.N/60)
	case l.Unit == WorkingMinute:
		return i18n.T("time_limit::%d working {minute|minutes}", l.N)
	case l.Unit == Day:
		return i18n.T("time_limit::%d {day|days}", l.N)
	case l.Unit == Month && l.N%12 == 0:
		return i18n.T("time_limit::%d {year|years}", l.N/12)
	case l.Unit == Month:
		return i18n.T("time_limit::%d {month|months}", l.N)
	case l.Unit == Minute && l.N%60 == 0:
		return i18n.T("time_limit::%d {hour|hours}", l.N/60)
	case l.Unit == Minute:
		return i18n.T("time_limit::%d {minute|minutes}", l.N)
	}
	return i18n.T("%d", l.N) // a limit without a valid unit, such as the zero Limit
}

func (l Limit) cutOffText() string { return timeOfDayText(max(l.CutOff, 0)) }

// Rule is a unit of time as users name it on the command line and in JSON, such as "weeks". Times and Unit give its
// length: for "weeks", Times is 7 and Unit is [Day].
type Rule struct {
	Name  string
	Unit  Unit
	Times int64
}

// Rules lists the units that [RuleLimit] accepts, in the order in which the help text shows them.
var Rules = []Rule{
	{"working_days", WorkingDay, 1},
	{"working_hours", WorkingMinute, 60},
	{"working_minutes", WorkingMinute, 1},
	{"calendar_days", Day, 1},
	{"hours", Minute, 60},
	{"minutes", Minute, 1},
	{"weeks", Day, 7},
	{"months", Month, 1},
	{"years", Month, 12},
	{"same_day", SameDay, 1},
}

// RuleLimit builds a time limit from a unit's name and a number, as given on the command line. For example,
// RuleLimit("weeks", 2) returns a limit of 14 days. [Rules] lists the names. It returns an *InputError if the name is
// unknown or n is out of range.
func RuleLimit(name string, n int64) (Limit, error) {
	i := slices.IndexFunc(Rules, func(rule Rule) bool { return rule.Name == name })
	if i < 0 {
		return Limit{}, inputError("unknown counting rule %q", name)
	}

	rule := Rules[i]
	if n > math.MaxInt64/rule.Times {
		return Limit{}, inputError("the time limit is too long for any calendar")
	}
	limit := Limit{N: n * rule.Times, Unit: rule.Unit}
	return limit, limit.Check()
}

// Unit is the unit of time of a [Limit]. Larger units are stored as multiples: a week is 7 days, a year is 12 months,
// and an hour is 60 minutes.
type Unit uint8

const (
	// SameDay is due at closing time on the start date. If the start is too late for that, or on a day off, it is due
	// on the next working day. Sources: Civil Status Law 2014 art. 5(3), Decree 23/2015/NĐ-CP art. 7.
	SameDay Unit = iota + 1
	// WorkingDay counts the days on which the office is open (ngày làm việc), beginning after the start date. Source:
	// Civil Code 2015 art. 147(2), (3), 148(1), (6).
	WorkingDay
	// WorkingMinute counts the minutes within office hours (giờ làm việc) from the exact start time. Sources: Civil
	// Code 2015 art. 147(1), and the practice of internal procedures.
	WorkingMinute
	// Day counts calendar days (ngày), and is due at 24:00 on the last day. By default, a due date on a day off moves
	// to the next working day. Source: Civil Code 2015 art. 148(1), (5), (6).
	Day
	// Month counts months (tháng). It is due on the same day of the month as the start, or on the last day of a month
	// that is too short. Source: Civil Code 2015 art. 148(3), (4), (5).
	Month
	// Minute counts elapsed time (giờ, phút), regardless of office hours and days off. Source: Civil Code 2015 art.
	// 147(1).
	Minute
)

// String returns the unit's stable name: "same_day", "working_day", "working_minute",
// "day", "month" or "minute". It returns "" for an invalid unit.
func (u Unit) String() string { return u.info().name }

// Kind groups the units whose amounts can be added and compared. For example, "same day" can be added to 2 working
// days, because both units are of the kind [OpenDays]. There is no fixed conversion between kinds.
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

// isDuration reports whether the unit counts minutes, as opposed to whole dates.
func (u Unit) isDuration() bool { return u == WorkingMinute || u == Minute }

// IsWorkingTime reports whether the unit counts only the time in which offices are open.
func (u Unit) IsWorkingTime() bool { return u.Kind() == OpenDays || u == WorkingMinute }

// info returns the unit's row of unitInfos, which is zero for an invalid unit.
func (u Unit) info() *unitInfo {
	if int(u) >= len(unitInfos) {
		u = 0
	}
	return &unitInfos[u]
}

type unitInfo struct {
	name             string // stored in journals and shown in proofs
	kind             Kind
	counting, source i18n.Text
}

var unitInfos = [...]unitInfo{
	SameDay: {
		name: "same_day", kind: OpenDays,
		counting: i18n.T("same day: due at closing time on the start day, if that is a working day and the start is before both the cut-off and closing time; otherwise at closing time on the next working day"),
		source:   i18n.T("Civil Status Law 2014 art. 5(3); Decree 23/2015/NĐ-CP art. 7; Decree 61/2018/NĐ-CP art. 18"),
	},
	WorkingDay: {
		name: "working_day", kind: OpenDays,
		counting: i18n.T("working days: the start day is not counted; a day counts if the timer is running at closing time; due at closing time on the last day"),
		source:   i18n.T("Civil Code 2015 art. 147(2), (3); motcua's reading of art. 148(1), (6)"),
	},
	WorkingMinute: {
		name: "working_minute", kind: OpenMinutes,
		counting: i18n.T("working hours: every minute of office hours counts, from the moment of the start"),
		source:   i18n.T("Civil Code 2015 art. 147(1); the convention of 8 working hours a day in internal procedures"),
	},
	Day: {
		name: "day", kind: Dates,
		counting: i18n.T("days: the start day is not counted; a day counts if the timer is running at 24:00; due at 24:00 on the last day"),
		source:   i18n.T("Civil Code 2015 art. 147(2), (3); art. 148(1), (2), (5), (6)"),
	},
	Month: {
		name: "month", kind: Months,
		counting: i18n.T("months: due at 24:00 on the same day of the month (or the month's last day) plus any paused days"),
		source:   i18n.T("Civil Code 2015 art. 147(2), (3); art. 148(3), (4), (5), (6)"),
	},
	Minute: {
		name: "minute", kind: Elapsed,
		counting: i18n.T("hours: elapsed time from the moment of the start, regardless of the calendar"),
		source:   i18n.T("Civil Code 2015 art. 147(1)"),
	},
}

// The legal sources for what a timer does after a pause: it either resumes or restarts from zero.
var (
	resumeSource  = i18n.T("after a pause, counting resumes where it stopped (as in Decree 155/2026/NĐ-CP art. 12)")
	restartSource = i18n.T("once the supplement is received, counting restarts from zero (Decree 61/2018/NĐ-CP art. 19(4))")
)
