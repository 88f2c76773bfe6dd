package calendar

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/motcua/motcua/engine/i18n"
)

// Data is the content of a calendar file: office hours, holidays and a time zone for a range of dates. Pass it to New
// to get a Calendar that can compute due dates.
//
// Sessions holds the weekly office hours. Closures lists the holidays and other closed hours. Worked lists the days off
// that are worked in exchange for another day.
type Data struct {
	Name        string      `json:"name"`    // such as "vietnam"
	Edition     string      `json:"edition"` // the edition of the data, such as "2026-09"
	Title       i18n.Text   `json:"title"`
	Offset      Offset      `json:"offset"` // the offset from UTC, until the first of Changes
	From        Date        `json:"from"`   // the first date that the calendar covers
	To          Date        `json:"to"`     // the last date that the calendar covers
	Sessions    []Sessions  `json:"sessions"`
	Closures    []Closure   `json:"closures,omitempty"`
	Worked      []WorkedDay `json:"worked,omitempty"`
	Provisional []int       `json:"provisional,omitempty"` // the years whose days off are not officially decided yet
	Source      []string    `json:"source,omitempty"`
	// Zone is the IANA name of the time zone, or "" for a fixed offset. The name is never looked up in a time zone
	// database. Instead, Changes lists each change of the offset, such as for daylight saving, in order and within the
	// calendar's range.
	Zone    string        `json:"zone,omitempty"`
	Changes []ClockChange `json:"changes,omitempty"`
	// NoRollForward leaves a due date unchanged if it falls on a closed day. By default such a due date moves to the
	// next open day.
	NoRollForward bool `json:"no_roll_forward,omitempty"`
	// Dates selects how dates are written for people. It does not affect due dates.
	Dates DateOrder `json:"dates,omitempty"`
	// Counter holds the hours during which a district receives applicants on weekly days off, such as Saturday morning.
	// These hours do not affect due dates. They come from a district's own configuration, never from a calendar file.
	Counter []Sessions `json:"counter,omitempty"`
	// Earlier holds the office hours that a district had before Sessions took effect, oldest first. It is empty in a
	// calendar file.
	Earlier []EarlierSessions `json:"earlier,omitempty"`
}

// EarlierSessions holds weekly office hours that a district had during a past period. Data.Earlier lists these periods,
// oldest first. Each period begins on the day after the previous period ends. The first begins on the calendar's first
// day.
type EarlierSessions struct {
	Until    Date       `json:"until"`    // the last date that has these hours
	Sessions []Sessions `json:"sessions"` // the weekly office hours
}

// SessionsAt returns the weekly office hours that are in force on a date: the matching item of d.Earlier, or else
// d.Sessions.
func (d *Data) SessionsAt(date Date) []Sessions {
	for _, earlier := range d.Earlier {
		if date <= earlier.Until {
			return earlier.Sessions
		}
	}
	return d.Sessions
}

// Sessions gives the office hours on some days of the week, for a season or the whole year. If several items in a list
// match a date, the first applies.
type Sessions struct {
	Days Weekdays `json:"days"` // the days of the week, such as "mon-fri" or "tue, thu"
	// Hours lists periods such as "08:00-12:00", in order and not overlapping. It is empty if the office is closed.
	Hours []Session `json:"hours"`
	// Season is the part of each year in which the hours apply, such as "04-16..10-15". It is omitted for the whole
	// year.
	Season Season `json:"season,omitzero"`
}

// Closure closes the office for a whole day or for some hours. Examples are a public holiday, a day off in lieu, and a
// district's own closure.
type Closure struct {
	Date Date `json:"date"` // the local date that is closed
	// Hours lists the closed hours, in order and not overlapping. It is omitted if the whole day is closed.
	Hours []Session `json:"hours,omitempty"`
	Title i18n.Text `json:"title"`           // the name of the holiday, or the reason for closing
	Basis []string  `json:"basis,omitempty"` // the legal provisions or decisions that order the closure
}

// WorkedDay is a weekly day off that is worked in exchange for another day (làm bù). For example, offices may open on a
// Saturday to make up for closing on the Monday before a holiday.
type WorkedDay struct {
	Date Date `json:"date"` // the day off that is worked
	// For is the day that is closed in exchange. Its day of the week determines the office hours.
	For   Date      `json:"for"`
	Title i18n.Text `json:"title"`           // the reason for the exchange
	Basis []string  `json:"basis,omitempty"` // the decisions that order the exchange
}

// Overrides holds a district's changes to a shared base calendar, such as that of its country. The Closures field adds
// holidays. The Worked field adds make-up days: days off that are worked in exchange for another day.
//
// The Sessions field replaces the base calendar's weekly office hours, but cannot add a working day to the week. For
// example, if the base calendar is closed on Saturdays, a district's Saturday hours let applicants visit but do not
// count as working time. If Sessions lists only such hours, the base calendar's office hours still apply.
type Overrides struct {
	District string      `json:"district"`
	Sessions []Sessions  `json:"sessions,omitempty"`
	Closures []Closure   `json:"closures,omitempty"`
	Worked   []WorkedDay `json:"worked,omitempty"`
	// Announced lists the years for which the district supplies all the holidays itself. If the base calendar's
	// holidays for such a year are only provisional, they are dropped.
	Announced []int `json:"announced,omitempty"`
	// Fixed lists dates on which the base calendar's closures and worked days do not apply. It is set when a district
	// is merged into another and adopts that district's calendar. The merged district then keeps its own past holidays,
	// so that due dates do not move.
	Fixed []Date `json:"fixed,omitempty"`
}

// Offset is an offset of local time from UTC, in minutes. Its text form is
// "+07:00".
type Offset int

// Vietnam is Viet Nam's offset from UTC, +07:00.
const Vietnam Offset = 7 * 60

// Local returns t in a time zone with the fixed offset o.
func (o Offset) Local(t time.Time) time.Time { return t.In(time.FixedZone("", int(o)*60)) }

func (o Offset) isUnderOneDay() bool { return -minutesPerDay < o && o < minutesPerDay }

// ParseOffset parses an offset from UTC, such as "+07:00" or "-03:30". It returns false for any other form, and for 24
// hours or more.
func ParseOffset(s string) (Offset, bool) {
	if len(s) != len("+07:00") {
		return 0, false
	}
	minutes, ok := parseTimeOfDay(s[1:])
	if !ok || minutes == minutesPerDay {
		return 0, false
	}

	switch s[0] {
	case '+':
		return Offset(minutes), true
	case '-':
		return Offset(-minutes), true
	default:
		return 0, false
	}
}

// String formats the offset as "+07:00".
func (o Offset) String() string {
	if o < 0 {
		return "-" + timeOfDayText(int(-o))
	}
	return "+" + timeOfDayText(int(o))
}

// MarshalText formats the offset like String.
func (o Offset) MarshalText() ([]byte, error) { return []byte(o.String()), nil }

// UnmarshalText parses the offset like ParseOffset.
func (o *Offset) UnmarshalText(b []byte) error {
	return unmarshal(o, b, ParseOffset, "invalid offset %q; write it like +07:00")
}

// Season is a range of dates that recurs every year, with both ends included. Its text form "04-16..10-15" means 16
// April to 15 October. A season may span the new year. The zero Season is the whole year.
type Season struct{ From, To MonthDay }

// MonthDay is a date without a year, encoded as month*100 + day. For example, 416 is 16 April.
type MonthDay int

// parseSeason parses a season such as "04-16..10-15" (16 April to 15 October), and reports whether s is valid.
func parseSeason(s string) (Season, bool) {
	if len(s) != len("04-16..10-15") || s[5:7] != ".." {
		return Season{}, false
	}
	from, hasFrom := parseMonthDay(s[:5])
	to, hasTo := parseMonthDay(s[7:])
	return Season{From: from, To: to}, hasFrom && hasTo
}

// parseMonthDay parses a month and day such as "04-16", and reports whether s is valid. It assumes a leap year, so that
// "02-29" is accepted.
func parseMonthDay(s string) (MonthDay, bool) {
	t, err := time.Parse(time.DateOnly, "2024-"+s)
	if err != nil {
		return 0, false
	}
	return monthDay(t.Month(), t.Day()), true
}

func monthDay(m time.Month, d int) MonthDay { return MonthDay(int(m)*100 + d) }

func (s Season) contains(date Date) bool {
	if s == (Season{}) {
		return true
	}
	_, month, day := date.Civil()
	md := monthDay(month, day)
	if s.From > s.To { // the season spans the new year
		return md >= s.From || md <= s.To
	}
	return s.From <= md && md <= s.To
}

// String formats the season like "04-16..10-15", or returns "" for the whole year.
func (s Season) String() string {
	if s == (Season{}) {
		return ""
	}
	return fmt.Sprintf("%02d-%02d..%02d-%02d", s.From/100, s.From%100, s.To/100, s.To%100)
}

// MarshalText formats the season like String.
func (s Season) MarshalText() ([]byte, error) { return []byte(s.String()), nil }

// UnmarshalText parses a season such as "04-16..10-15", and "" as the whole year.
func (s *Season) UnmarshalText(b []byte) error {
	if len(b) == 0 {
		*s = Season{}
		return nil
	}
	return unmarshal(s, b, parseSeason, "invalid season %q; write it like 04-16..10-15")
}

const minutesPerDay = 24 * 60

// Session is one continuous period of office hours within a day. It is the interval [From, To), in minutes after local
// midnight. Its text form is "08:00-12:00", and it may end at 24:00.
type Session struct{ From, To int }

// ParseSession parses a period of office hours such as "08:00-12:00". It returns false for any other form, or if the
// period does not end after it begins.
func ParseSession(s string) (Session, bool) {
	fromText, toText, hasDash := strings.Cut(s, "-")
	from, hasFrom := parseTimeOfDay(fromText)
	to, hasTo := parseTimeOfDay(toText)
	return Session{From: from, To: to}, hasDash && hasFrom && hasTo && from < to
}

// String formats the session as "08:00-12:00".
func (s Session) String() string { return timeOfDayText(s.From) + "-" + timeOfDayText(s.To) }

// MarshalText formats the session like String.
func (s Session) MarshalText() ([]byte, error) { return []byte(s.String()), nil }

// UnmarshalText parses the session like ParseSession.
func (s *Session) UnmarshalText(b []byte) error {
	return unmarshal(s, b, ParseSession, "invalid office hours %q; write them like 08:00-12:00")
}

// minus returns the parts of s that remain after removing the given periods, which must be sorted. For example,
// 08:00-12:00 minus 09:00-10:00 leaves 08:00-09:00 and 10:00-12:00.
func (s Session) minus(sessions []Session) []Session {
	var uncovered []Session
	for _, cover := range sessions {
		if cover.From >= s.To {
			break
		}
		if s.From < cover.From {
			uncovered = append(uncovered, Session{From: s.From, To: cover.From})
		}
		s.From = max(s.From, cover.To)
	}

	if s.From < s.To {
		uncovered = append(uncovered, s)
	}
	return uncovered
}

// parseTimeOfDay parses a time from "00:00" to "24:00" into minutes after midnight, and reports whether s is valid.
func parseTimeOfDay(s string) (int, bool) {
	if len(s) != len("00:00") || s[2] != ':' {
		return 0, false
	}

	hours, hasHours := parseDigits(s[:2])
	minutes, hasMinutes := parseDigits(s[3:])
	total := hours*60 + minutes
	return total, hasHours && hasMinutes && minutes < 60 && total <= minutesPerDay
}

func timeOfDayText(minutes int) string { return fmt.Sprintf("%02d:%02d", minutes/60, minutes%60) }

// Weekdays is a set of days of the week, with one bit for each time.Weekday. Its text
// form lists days and ranges: "mon-fri", "tue, thu".
type Weekdays uint8

// weekdayNames lists the names used in the text form of Weekdays. Unlike time.Weekday, it starts with Monday.
var weekdayNames = []string{"mon", "tue", "wed", "thu", "fri", "sat", "sun"}

// Has reports whether the set contains the day.
func (w Weekdays) Has(d time.Weekday) bool { return w&(1<<d) != 0 }

// weekdayAt returns the day at index i of weekdayNames.
func weekdayAt(i int) time.Weekday { return time.Weekday((i + 1) % 7) }

// ParseWeekdays parses a list of days and ranges, such as "mon-fri", "sat" or "tue, thu". It returns false if the list
// is malformed, if a day appears twice (as in "mon-mon"), or if a range runs past Sunday (as in "sat-mon").
func ParseWeekdays(s string) (Weekdays, bool) {
	var set Weekdays
	for part := range strings.SplitSeq(s, ",") {
		firstName, lastName, isRange := strings.Cut(strings.TrimSpace(part), "-")
		if !isRange {
			lastName = firstName
		}

		first := slices.Index(weekdayNames, firstName)
		last := slices.Index(weekdayNames, lastName)
		isRangeOfOne := isRange && first == last
		if first < 0 || last < first || isRangeOfOne { // an unknown name has the index -1
			return 0, false
		}

		for i := first; i <= last; i++ {
			if set.Has(weekdayAt(i)) {
				return 0, false
			}
			set |= 1 << weekdayAt(i)
		}
	}
	return set, true
}

// String formats the set in the form that [ParseWeekdays] accepts, such as "mon-wed, fri". It returns "" for the empty
// set.
func (w Weekdays) String() string {
	var parts []string
	for first := 0; first < 7; first++ {
		if !w.Has(weekdayAt(first)) {
			continue
		}
		last := first
		for last+1 < 7 && w.Has(weekdayAt(last+1)) {
			last++
		}

		part := weekdayNames[first]
		if last > first {
			part += "-" + weekdayNames[last]
		}
		parts = append(parts, part)
		first = last
	}
	return strings.Join(parts, ", ")
}

// MarshalText formats the set like String.
func (w Weekdays) MarshalText() ([]byte, error) { return []byte(w.String()), nil }

// UnmarshalText parses the set like ParseWeekdays.
func (w *Weekdays) UnmarshalText(b []byte) error {
	return unmarshal(w, b, ParseWeekdays, "invalid weekdays %q; write them like mon-fri or “tue, thu”")
}

// checkData validates a calendar's data, and returns an *InputError for the first problem that it finds. Checks that
// need the calendar's lookup tables are made later, by newFrom.
func checkData(d *Data) error {
	// A calendar's version has the form "name@edition#hash", so the name and edition must not contain those separators.
	switch {
	case d.Name == "" || strings.ContainsAny(d.Name, "@# \t\n"):
		return inputError("a calendar needs a name without @, # or spaces")
	case d.Edition == "" || strings.ContainsAny(d.Edition, "@# \t\n"):
		return inputError("a calendar needs an edition without @, # or spaces")
	case !d.Offset.isUnderOneDay():
		return inputError("the calendar's UTC offset is more than a day")
	case d.To < d.From || int64(d.To)-int64(d.From) >= maxDays: // the lookup tables count working minutes in an int32
		return inputError("a calendar must cover from one day to 1000 years")
	}

	if err := checkSessions(slices.Concat(d.Sessions, d.Counter)); err != nil {
		return err
	}
	if err := checkEarlier(d.Earlier); err != nil {
		return err
	}
	if err := checkChanges(d); err != nil {
		return err
	}
	if err := checkDates(d); err != nil {
		return err
	}
	return checkProvisionalYears(d)
}

func checkSessions(list []Sessions) error {
	for _, s := range list {
		if s.Days == 0 {
			return inputError("the office hours do not say on which days of the week they apply")
		}
		if err := checkHours(s.Hours); err != nil {
			return err
		}
	}
	return nil
}

// checkEarlier validates a district's past office hours. It returns an *InputError unless the Until dates are strictly
// ascending and all the hours are valid.
func checkEarlier(list []EarlierSessions) error {
	for i, earlier := range list {
		if i > 0 && earlier.Until <= list[i-1].Until {
			return inputError("the former office hours that ended on %s are listed out of order; sort former office hours by end date, oldest first", earlier.Until)
		}
		if err := checkSessions(earlier.Sessions); err != nil {
			return err
		}
	}
	return nil
}

// checkHours validates one day's periods of office hours. It returns an *InputError unless the periods are non-empty,
// in order, not overlapping, and between 00:00 and 24:00.
func checkHours(list []Session) error {
	previousEnd := 0
	for _, session := range list {
		if session.From < previousEnd || session.To <= session.From || session.To > minutesPerDay {
			return inputError("the office hours %s are invalid or out of order", session)
		}
		previousEnd = session.To
	}
	return nil
}

// checkDates validates a calendar's closures (such as holidays) and worked days. It returns an *InputError if a date is
// outside the calendar's range or appears twice, or if a closure has invalid hours. A worked day may have the same date
// as a closure that covers only some hours.
func checkDates(data *Data) error {
	taken := map[Date]bool{}
	take := func(date Date) error {
		if date < data.From || date > data.To {
			return inputError("date %s is outside the calendar's range", date)
		}
		if taken[date] {
			return inputError("date %s appears twice", date)
		}
		taken[date] = true
		return nil
	}

	for _, closure := range data.Closures {
		if err := take(closure.Date); err != nil {
			return err
		}
		if err := checkHours(closure.Hours); err != nil {
			return err
		}
	}

	// A worked day may be closed for some hours, so only whole-day closures conflict with worked days.
	for _, closure := range data.Closures {
		taken[closure.Date] = len(closure.Hours) == 0
	}
	for _, worked := range data.Worked {
		if err := take(worked.Date); err != nil {
			return err
		}
	}
	return nil
}

func checkProvisionalYears(data *Data) error {
	seen := map[int]bool{}
	for _, year := range data.Provisional {
		if year < data.From.Year() || year > data.To.Year() || seen[year] {
			return inputError("provisional year %d is outside the calendar's range or appears twice", year)
		}
		seen[year] = true
	}
	return nil
}
