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
}

// Sessions gives the opening hours on some days of the week, for a season or the whole year. If
// several match a date, the first applies.
type Sessions struct {
	Days   Weekdays `json:"days"`            // the days of the week, such as "mon-fri" or "tue, thu"
	Hours  []Span   `json:"hours"`           // such as "08:00-12:00", ascending and disjoint; none closes those days
	Season Season   `json:"season,omitzero"` // the part of every year, such as "04-16..10-15"; omitted for all of it
}

// Closure closes a date or some hours of it: a holiday, a day in lieu, the day off of a
// swap, or a district's own closure.
type Closure struct {
	Date  Date      `json:"date"`            // the local date that is closed
	Hours []Span    `json:"hours,omitempty"` // the hours closed, ascending and disjoint; omitted for the whole day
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
}

// Offset is an offset of local time from UTC, in minutes. Its text form is
// "+07:00".
type Offset int

// Vietnam is the offset of Viet Nam.
const Vietnam Offset = 7 * 60

// Local returns t in the local time of the offset.
func (o Offset) Local(t time.Time) time.Time { return t.In(time.FixedZone("", int(o)*60)) }

// ParseOffset parses "+07:00" or "-03:30".
func ParseOffset(s string) (Offset, bool) {
	if len(s) != 6 || s[0] != '+' && s[0] != '-' {
		return 0, false
	}
	m, ok := parseClock(s[1:])
	if !ok || m == minutesPerDay {
		return 0, false
	}
	if s[0] == '-' {
		m = -m
	}
	return Offset(m), true
}

// String formats the offset as "+07:00".
func (o Offset) String() string {
	if o < 0 {
		return "-" + clockText(int(-o))
	}
	return "+" + clockText(int(o))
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
	if len(s) != 12 || s[5:7] != ".." {
		return Season{}, false
	}
	from, ok1 := parseMonthDay(s[:5])
	to, ok2 := parseMonthDay(s[7:])
	return Season{from, to}, ok1 && ok2
}

// parseMonthDay assumes a leap year, so that 02-29 is valid.
func parseMonthDay(s string) (MonthDay, bool) {
	t, err := time.Parse(time.DateOnly, "2024-"+s)
	return monthDay(t.Month(), t.Day()), err == nil
}

func monthDay(m time.Month, d int) MonthDay { return MonthDay(int(m)*100 + d) }

func (s Season) contains(md MonthDay) bool {
	switch {
	case s == Season{}:
		return true
	case s.From <= s.To:
		return s.From <= md && md <= s.To
	default:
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

// Span is one session of a day, [From, To) in minutes after local midnight. Its text
// form is "08:00-12:00", and it may end at 24:00.
type Span struct{ From, To int }

// ParseSpan parses "08:00-12:00".
func ParseSpan(s string) (Span, bool) {
	a, b, found := strings.Cut(s, "-")
	from, ok1 := parseClock(a)
	to, ok2 := parseClock(b)
	return Span{from, to}, found && ok1 && ok2 && from < to
}

// String formats the span as "08:00-12:00".
func (s Span) String() string { return clockText(s.From) + "-" + clockText(s.To) }

// MarshalText formats the span like String.
func (s Span) MarshalText() ([]byte, error) { return []byte(s.String()), nil }

// UnmarshalText parses the span like ParseSpan.
func (s *Span) UnmarshalText(b []byte) error {
	return unmarshal(s, b, ParseSpan, "invalid session %q; write it like 08:00-12:00")
}

// minus returns the parts of s that the sorted spans do not cover.
func (s Span) minus(spans []Span) []Span {
	var left []Span
	for _, x := range spans {
		if x.From >= s.To {
			break
		}
		if s.From < x.From {
			left = append(left, Span{s.From, x.From})
		}
		s.From = max(s.From, x.To)
	}
	if s.From < s.To {
		left = append(left, s)
	}
	return left
}

// parseClock parses "00:00" to "24:00" into minutes.
func parseClock(s string) (int, bool) {
	if len(s) != 5 || s[2] != ':' {
		return 0, false
	}
	h, ok1 := parseDigits(s[:2])
	m, ok2 := parseDigits(s[3:])
	return h*60 + m, ok1 && ok2 && m < 60 && (h < 24 || h == 24 && m == 0)
}

func clockText(minutes int) string { return fmt.Sprintf("%02d:%02d", minutes/60, minutes%60) }

// Weekdays is a set of days of the week, with one bit for each time.Weekday. Its text
// form lists days and ranges: "mon-fri", "tue, thu".
type Weekdays uint8

// weekdayNames are in the order of the working week.
var weekdayNames = []string{"mon", "tue", "wed", "thu", "fri", "sat", "sun"}

// Has reports whether the set contains the day.
func (w Weekdays) Has(d time.Weekday) bool { return w&(1<<d) != 0 }

// weekdayAt returns the day at index i of weekdayNames.
func weekdayAt(i int) time.Weekday { return time.Weekday((i + 1) % 7) }

// ParseWeekdays parses "mon-fri", "sat" or "tue, thu". No day may be named twice.
func ParseWeekdays(s string) (Weekdays, bool) {
	var set Weekdays
	for part := range strings.SplitSeq(s, ",") {
		a, b, isRange := strings.Cut(strings.TrimSpace(part), "-")
		if !isRange {
			b = a
		}
		from := slices.Index(weekdayNames, a)
		to := slices.Index(weekdayNames, b)
		if from < 0 || to < from || isRange && from == to {
			return 0, false
		}
		for i := from; i <= to; i++ {
			bit := Weekdays(1) << weekdayAt(i)
			if set&bit != 0 {
				return 0, false
			}
			set |= bit
		}
	}
	return set, true
}

// String formats the set in the shortest form that ParseWeekdays accepts.
func (w Weekdays) String() string {
	var parts []string
	for i := 0; i < 7; i++ {
		if !w.Has(weekdayAt(i)) {
			continue
		}
		j := i
		for j+1 < 7 && w.Has(weekdayAt(j+1)) {
			j++
		}
		if j > i {
			parts = append(parts, weekdayNames[i]+"-"+weekdayNames[j])
		} else {
			parts = append(parts, weekdayNames[i])
		}
		i = j
	}
	return strings.Join(parts, ", ")
}

// MarshalText formats the set like String.
func (w Weekdays) MarshalText() ([]byte, error) { return []byte(w.String()), nil }

// UnmarshalText parses the set like ParseWeekdays.
func (w *Weekdays) UnmarshalText(b []byte) error {
	return unmarshal(w, b, ParseWeekdays, "invalid weekdays %q; write them like mon-fri or «tue, thu»")
}

// checkData returns an *InputError if the data does not describe a valid calendar.
func checkData(d *Data) error {
	switch {
	case d.Name == "" || strings.ContainsAny(d.Name, "@# \t\n"):
		return inputError("a calendar needs a name without @, # or spaces")
	case d.Edition == "" || strings.ContainsAny(d.Edition, "@# \t\n"):
		return inputError("a calendar needs an edition without @, # or spaces")
	case d.Offset <= -minutesPerDay || d.Offset >= minutesPerDay:
		return inputError("the offset is more than a day")
	case d.To < d.From || int64(d.To)-int64(d.From) >= maxDays:
		return inputError("a calendar must cover from one day to 1000 years")
	}
	if err := checkSessions(slices.Concat(d.Sessions, d.Counter)); err != nil {
		return err
	}
	if err := checkChanges(d); err != nil {
		return err
	}
	return checkDates(d)
}

func checkSessions(list []Sessions) error {
	for _, s := range list {
		if s.Days == 0 {
			return inputError("the sessions name no day of the week")
		}
		if err := checkHours(s.Hours); err != nil {
			return err
		}
	}
	return nil
}

func checkHours(list []Span) error {
	at := 0
	for _, h := range list {
		if h.From < at || h.To <= h.From || h.To > minutesPerDay {
			return inputError("session %s is invalid or out of order", h)
		}
		at = h.To
	}
	return nil
}

func checkDates(d *Data) error {
	outside := func(x Date) error {
		return inputError("date %s is outside the calendar's range", x)
	}
	twice := func(x Date) error {
		return inputError("date %s appears twice", x)
	}
	seen := map[Date]bool{}
	for _, c := range d.Closures {
		if c.Date < d.From || c.Date > d.To {
			return outside(c.Date)
		}
		if seen[c.Date] {
			return twice(c.Date)
		}
		seen[c.Date] = true
		if err := checkHours(c.Hours); err != nil {
			return err
		}
	}
	for _, c := range d.Closures {
		seen[c.Date] = len(c.Hours) == 0 // a day worked by swap may be closed in part
	}
	for _, w := range d.Worked {
		if w.Date < d.From || w.Date > d.To {
			return outside(w.Date)
		}
		if seen[w.Date] {
			return twice(w.Date)
		}
		seen[w.Date] = true
	}
	years := map[int]bool{}
	for _, y := range d.Provisional {
		if y < d.From.Year() || y > d.To.Year() || years[y] {
			return inputError("provisional year %d is outside the calendar's range or appears twice", y)
		}
		years[y] = true
	}
	return nil
}
