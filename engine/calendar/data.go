package calendar

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/motcua/motcua/engine/i18n"
)

// Data is the content of a calendar file, as a plain value without an index.
type Data struct {
	Name        string      `json:"name"`    // "vietnam"
	Edition     string      `json:"edition"` // of the data: "2026-09"
	Title       i18n.Text   `json:"title"`
	Offset      Offset      `json:"offset"` // before the first of Changes
	From        Date        `json:"from"`   // first date of the validity
	To          Date        `json:"to"`     // last date of the validity
	Sessions    []Sessions  `json:"sessions"`
	Closures    []Closure   `json:"closures,omitempty"`
	Worked      []WorkedDay `json:"worked,omitempty"`
	Provisional []int       `json:"provisional,omitempty"` // years not yet decided
	Source      []string    `json:"source,omitempty"`
	// Zone is the IANA name of the time zone, or "" for a fixed offset. Changes are its changes of
	// offset during the validity, ascending. Only Changes are used; the name is never looked up.
	Zone    string        `json:"zone,omitempty"`
	Changes []ClockChange `json:"changes,omitempty"`
	// NoRollForward leaves a deadline on a closed date. Otherwise it moves to the next open day.
	NoRollForward bool `json:"no_roll_forward,omitempty"`
	// Dates says how people write dates. No count depends on it.
	Dates DateOrder `json:"dates,omitempty"`
	// Counter holds the hours in which a district's counter is open on weekly days of rest. No count
	// depends on them. A calendar file has none; [Calendar.WithOverrides] sets them.
	Counter []Sessions `json:"counter,omitempty"`
	// Earlier holds the office hours that a district had before Sessions, the oldest first. A calendar file has none.
	Earlier []EarlierSessions `json:"earlier,omitempty"`
}

// EarlierSessions are office hours that others have replaced. They apply up to a date, from the day after the
// previous item of [Data.Earlier] if there is one.
type EarlierSessions struct {
	Until    Date       `json:"until"`    // the last date that has these hours
	Sessions []Sessions `json:"sessions"` // as in Data
}

// sessionsAt returns the office hours that are in force on a date.
func (d *Data) sessionsAt(date Date) []Sessions {
	for _, earlier := range d.Earlier {
		if date <= earlier.Until {
			return earlier.Sessions
		}
	}
	return d.Sessions
}

// Sessions gives the opening hours on some days of the week, for a season or the whole year. If
// several match a date, the first applies.
type Sessions struct {
	Days   Weekdays  `json:"days"`            // the days of the week, such as "mon-fri" or "tue, thu"
	Hours  []Session `json:"hours"`           // such as "08:00-12:00", ascending and disjoint; none closes those days
	Season Season    `json:"season,omitzero"` // the part of every year, such as "04-16..10-15"; omitted for all of it
}

// Closure closes a date or some hours of it: a holiday, a day in lieu, the day off of a
// swap, or a district's own closure.
type Closure struct {
	Date  Date      `json:"date"`            // the local date that is closed
	Hours []Session `json:"hours,omitempty"` // the hours closed, ascending and disjoint; omitted for the whole day
	Title i18n.Text `json:"title"`           // the name of the holiday, or the reason for closing
	Basis []string  `json:"basis,omitempty"` // the legal provisions or decisions that close it
}

// WorkedDay is a day of rest that is worked by swap (làm bù) for a closed day.
type WorkedDay struct {
	Date  Date      `json:"date"`            // the day of rest that is worked
	For   Date      `json:"for"`             // the closed day; its day of the week gives the opening hours
	Title i18n.Text `json:"title"`           // the occasion of the swap
	Basis []string  `json:"basis,omitempty"` // the decisions that order it
}

// Overrides holds a district's changes to its base calendar. Sessions on the base's working days,
// if any, replace all of the base's; those on other days are counter hours. Closures and Worked are added.
type Overrides struct {
	District string      `json:"district"`
	Sessions []Sessions  `json:"sessions,omitempty"`
	Closures []Closure   `json:"closures,omitempty"`
	Worked   []WorkedDay `json:"worked,omitempty"`
	// Announced are years whose days off the district lists in full. While such a year is provisional
	// in the base, the days that the base proposes for it are dropped.
	Announced []int `json:"announced,omitempty"`
	// Fixed are dates on which the closures and worked days of the base do not apply. They keep the past of a district
	// that was merged into another.
	Fixed []Date `json:"fixed,omitempty"`
}

// Offset is an offset of local time from UTC, in minutes. Its text form is
// "+07:00".
type Offset int

// Vietnam is the offset of Viet Nam.
const Vietnam Offset = 7 * 60

// Local returns t in the local time of the offset.
func (o Offset) Local(t time.Time) time.Time { return t.In(time.FixedZone("", int(o)*60)) }

func (o Offset) isUnderOneDay() bool { return -minutesPerDay < o && o < minutesPerDay }

// ParseOffset parses "+07:00" or "-03:30".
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

// Season is a part of every year, both days included, such as "04-16..10-15". It may
// span the new year. The zero Season is the whole year.
type Season struct{ From, To MonthDay }

// MonthDay is a day of any year as month*100 + day, so 416 is 16 April.
type MonthDay int

// parseSeason parses "04-16..10-15".
func parseSeason(s string) (Season, bool) {
	if len(s) != len("04-16..10-15") || s[5:7] != ".." {
		return Season{}, false
	}
	from, hasFrom := parseMonthDay(s[:5])
	to, hasTo := parseMonthDay(s[7:])
	return Season{From: from, To: to}, hasFrom && hasTo
}

// parseMonthDay parses "04-16". It assumes a leap year, so that 02-29 is valid.
func parseMonthDay(s string) (MonthDay, bool) {
	t, err := time.Parse(time.DateOnly, "2024-"+s)
	if err != nil {
		return 0, false
	}
	return monthDay(t.Month(), t.Day()), true
}

func monthDay(m time.Month, d int) MonthDay { return MonthDay(int(m)*100 + d) }

func (s Season) contains(md MonthDay) bool {
	switch {
	case s == Season{}:
		return true
	case s.From <= s.To:
		return s.From <= md && md <= s.To
	default: // the season spans the new year
		return md >= s.From || md <= s.To
	}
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

// Session is a period of opening hours within a day, [From, To) in minutes after local midnight. Its text
// form is "08:00-12:00", and it may end at 24:00.
type Session struct{ From, To int }

// ParseSession parses "08:00-12:00".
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

// minus returns the parts of s that the sorted sessions do not cover.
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

// parseTimeOfDay parses "00:00" to "24:00" into minutes.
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

// weekdayNames are in the order of the working week.
var weekdayNames = []string{"mon", "tue", "wed", "thu", "fri", "sat", "sun"}

// Has reports whether the set contains the day.
func (w Weekdays) Has(d time.Weekday) bool { return w&(1<<d) != 0 }

// weekdayAt returns the day at index i of weekdayNames.
func weekdayAt(i int) time.Weekday { return time.Weekday((i + 1) % 7) }

// ParseWeekdays parses "mon-fri", "sat" or "tue, thu". No day may be named twice, not even as in "mon-mon", and a range
// may not run on past Sunday.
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

// String formats the set as ParseWeekdays reads it, with consecutive days as a range. The empty set gives "".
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
	return unmarshal(w, b, ParseWeekdays, "invalid weekdays %q; write them like mon-fri or «tue, thu»")
}

// checkData makes those checks of the data that need no index. A fault is an *InputError.
func checkData(d *Data) error {
	// The name and the edition become parts of the version, in which @ and # are separators.
	switch {
	case d.Name == "" || strings.ContainsAny(d.Name, "@# \t\n"):
		return inputError("a calendar needs a name without @, # or spaces")
	case d.Edition == "" || strings.ContainsAny(d.Edition, "@# \t\n"):
		return inputError("a calendar needs an edition without @, # or spaces")
	case !d.Offset.isUnderOneDay():
		return inputError("the calendar's UTC offset is more than a day")
	case d.To < d.From || int64(d.To)-int64(d.From) >= maxDays: // the index counts all open minutes in an int32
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
			return inputError("the office hours name no day of the week")
		}
		if err := checkHours(s.Hours); err != nil {
			return err
		}
	}
	return nil
}

// checkEarlier returns an *InputError unless the items are in the order of their dates, and have valid sessions.
func checkEarlier(list []EarlierSessions) error {
	for i, earlier := range list {
		if i > 0 && earlier.Until <= list[i-1].Until {
			return inputError("the earlier office hours that apply until %s are out of order; list earlier office hours by date", earlier.Until)
		}
		if err := checkSessions(earlier.Sessions); err != nil {
			return err
		}
	}
	return nil
}

// checkHours returns an *InputError unless the sessions are ascending, disjoint and within one day.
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

// checkDates returns an *InputError if a closure or a worked day is outside the validity, or repeats the date of
// another, or if a closure has invalid hours. A worked day may share its date with a closure of some hours.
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

	// A day that is worked by swap may be closed in part, so only whole days stay taken.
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
