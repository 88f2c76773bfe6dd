package calendar

import (
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"slices"
	"time"

	"github.com/motcua/motcua/engine/i18n"
)

// Tick is the smallest step of time. A clock expires one Tick after its due time.
const Tick = time.Microsecond

// Later returns the later of two times, or a if they are equal.
func Later(a, b time.Time) time.Time {
	if a.Before(b) {
		return b
	}
	return a
}

// Sooner returns the earlier of two times; the zero time means never.
func Sooner(a, b time.Time) time.Time {
	if a.IsZero() || !b.IsZero() && b.Before(a) {
		return b
	}
	return a
}

// Truncate returns t in the form used throughout motcua: UTC, in whole microseconds.
func Truncate(t time.Time) time.Time { return t.UTC().Truncate(Tick) }

// Calendar counts working time. It is immutable and safe for concurrent use. Create one with New.
type Calendar struct {
	data    Data // normalised: closures and worked days are sorted by date
	version string
	// named and rest are the canonical JSON up to the end of the name, and after it.
	named, rest string

	zone        Zone
	first, last int64      // validity in days since 1970-01-01, both included
	dayHours    []uint8    // for each day of the validity, its index in hours; 0 if closed
	hours       [][]Span   // the distinct sets of sessions that days have
	rank        []int32    // open days before each day; one longer than dayHours
	minutes     []int32    // open minutes before each day; one longer than dayHours
	open        []int32    // the open days, as days since 1970-01-01
	provisional [][2]int64 // first and last day of each provisional year, ascending
}

// New checks the data and builds a calendar from it. The error is an *InputError. The
// data's top-level slices are copied.
func New(d Data) (*Calendar, error) {
	if err := checkData(&d); err != nil {
		return nil, err
	}
	c := &Calendar{data: normalise(d)}
	canonical, err := json.Marshal(c.data)
	if err != nil {
		return nil, err
	}
	c.named, c.rest = cutName(string(canonical))
	c.version = versionOf(&d, canonical)
	c.zone = d.LocalZone()
	c.first, c.last = int64(d.From), int64(d.To)
	if err := c.buildIndex(); err != nil {
		return nil, err
	}
	if err := c.checkChangesAreOutsideHours(); err != nil {
		return nil, err
	}
	return c, nil
}

func versionOf(d *Data, canonical []byte) string {
	sum := sha256.Sum256(canonical)
	return d.Name + "@" + d.Edition + "#" + hex.EncodeToString(sum[:])[:12]
}

// normalise copies the data and sorts its lists by date, so that equivalent files get
// the same version.
func normalise(d Data) Data {
	// Unlike slices.Clone, these copies make an empty list nil, which changes its JSON.
	d.Sessions = append([]Sessions(nil), d.Sessions...)
	d.Counter = append([]Sessions(nil), d.Counter...)
	d.Closures = append([]Closure(nil), d.Closures...)
	d.Worked = append([]WorkedDay(nil), d.Worked...)
	d.Provisional = append([]int(nil), d.Provisional...)
	d.Changes = append([]ClockChange(nil), d.Changes...)
	slices.SortFunc(d.Closures, func(a, b Closure) int { return cmp.Compare(a.Date, b.Date) })
	slices.SortFunc(d.Worked, func(a, b WorkedDay) int { return cmp.Compare(a.Date, b.Date) })
	slices.Sort(d.Provisional)
	return d
}

// WithOverrides returns a district's calendar: c with the district's closures added and, if the district
// has sessions, with those instead of its own. If both close a date, the closed hours are combined
// under the district's title. A closure also closes a swapped working day. A year that the district
// has announced is no longer provisional.
//
// A district cannot add a working day to the week. Its sessions on the weekly days of rest of c become
// counter hours. If it has no other sessions, those of c stay in force.
func (c *Calendar) WithOverrides(o Overrides) (*Calendar, error) {
	d := c.data
	d.Name += "+" + o.District
	if len(o.Sessions) > 0 {
		d.Sessions, d.Counter = splitSessions(o.Sessions, c.data.Sessions)
	}
	d.Provisional = slices.DeleteFunc(slices.Clone(d.Provisional), func(year int) bool { return slices.Contains(o.Announced, year) })
	isReplaced := func(x Date) bool { return c.Provisional(x) && slices.Contains(o.Announced, x.Year()) }
	own := map[Date]int{} // index in the district's closures
	d.Closures = append([]Closure(nil), o.Closures...)
	for i, cl := range o.Closures {
		own[cl.Date] = i
	}
	for _, cl := range c.data.Closures {
		if isReplaced(cl.Date) {
			continue
		}
		if i, both := own[cl.Date]; both {
			d.Closures[i] = d.Closures[i].merge(cl)
		} else {
			d.Closures = append(d.Closures, cl)
		}
	}
	d.Worked = nil
	inherited := slices.DeleteFunc(slices.Clone(c.data.Worked), func(w WorkedDay) bool {
		return isReplaced(w.Date) || slices.ContainsFunc(o.Worked, func(x WorkedDay) bool { return x.Date == w.Date })
	})
	for _, w := range append(inherited, o.Worked...) {
		if i, both := own[w.Date]; !both || len(d.Closures[i].Hours) > 0 {
			d.Worked = append(d.Worked, w)
		}
	}
	return New(d)
}

// Name returns the calendar's name, without its edition.
func (c *Calendar) Name() string { return c.data.Name }

// Version returns the string that identifies the calendar in entries: "name@edition#",
// then the first 12 hexadecimal digits of the SHA-256 of its JSON.
func (c *Calendar) Version() string { return c.version }

// Data returns the calendar's data, with lists sorted by date. The caller must not
// modify it.
func (c *Calendar) Data() Data { return c.data }

// JSON returns the canonical JSON of the data, which Version hashes.
func (c *Calendar) JSON() string { return c.named + c.rest }

// Zone returns the calendar's local time.
func (c *Calendar) Zone() Zone { return c.zone }

// Local returns t in the calendar's local time.
func (c *Calendar) Local(t time.Time) time.Time { return c.zone.Local(t) }

// DateOf returns the local date of a time.
func (c *Calendar) DateOf(t time.Time) Date { return Date(dayOf(c.local(t))) }

// DueDate returns the local date of a due time. Midnight belongs to the date that it ends.
func (c *Calendar) DueDate(due time.Time) Date { return c.DateOf(due.Add(-Tick)) }

// Midnight returns the time at which a date begins.
func (c *Calendar) Midnight(d Date) time.Time { return c.instant(int64(d) * day) }

// Covers reports whether the date is within the calendar's validity.
func (c *Calendar) Covers(d Date) bool { return c.covers(int64(d)) }

// Hours returns the sessions of a date, or nil if it is closed or outside the validity.
// The caller must not modify the result.
func (c *Calendar) Hours(d Date) []Span { return c.hoursOf(int64(d)) }

// Provisional reports whether the date is in a year whose days off are not decided yet.
func (c *Calendar) Provisional(d Date) bool { return c.anyProvisional(int64(d), int64(d)) }

// CloseOf returns the closing time of a date. For a closed date it returns that of the next open
// day or, if due dates do not roll forward, the date's 24:00. That is when a limit "until DATE" is
// due. The error is a *RangeError.
func (c *Calendar) CloseOf(year int, month time.Month, day int) (time.Time, error) {
	d := int64(DateOf(year, month, day))
	if !c.covers(d) {
		return time.Time{}, c.rangeError()
	}
	if c.data.NoRollForward && c.hoursOf(d) == nil {
		return c.Midnight(Date(d + 1)), nil
	}
	k := c.rankOf(d)
	if k == len(c.open) {
		return time.Time{}, c.rangeError()
	}
	return c.instant(c.closeOf(int64(c.open[k]))), nil
}

// LastOpen returns t if it is in a session or on its edge, and otherwise the last close
// before t. It returns t if the calendar has no such close.
func (c *Calendar) LastOpen(t time.Time) time.Time {
	at := c.local(t)
	d := dayOf(at)
	spans := c.hoursOf(d)
	for i := len(spans) - 1; i >= 0; i-- {
		if from, to := d*day+int64(spans[i].From)*minute, d*day+int64(spans[i].To)*minute; from <= at {
			return c.instant(min(at, to))
		}
	}
	if k := c.rankOf(d); k > 0 && c.covers(d) {
		return c.instant(c.closeOf(int64(c.open[k-1])))
	}
	return t
}

// NextOpen is like LastOpen, but looks for the next opening after t.
func (c *Calendar) NextOpen(t time.Time) time.Time {
	at := c.local(t)
	d := dayOf(at)
	for _, s := range c.hoursOf(d) {
		if from, to := d*day+int64(s.From)*minute, d*day+int64(s.To)*minute; at <= to {
			return c.instant(max(at, from))
		}
	}
	if k := c.rankOf(d + 1); k < len(c.open) && c.covers(d) {
		next := int64(c.open[k])
		return c.instant(next*day + int64(c.hoursOf(next)[0].From)*minute)
	}
	return t
}

// Between returns the working time in [from, to), exact to the microsecond, or 0 if to
// is not after from. Time outside the validity counts as closed.
func (c *Calendar) Between(from, to time.Time) time.Duration {
	a, b := c.local(from), c.local(to)
	if b <= a {
		return 0
	}
	return time.Duration(c.openTimeBefore(b)-c.openTimeBefore(a)) * time.Microsecond
}

// OpenDays counts the open days after the local date of from, up to and including that
// of to. The error is a *RangeError.
func (c *Calendar) OpenDays(from, to time.Time) (int, error) {
	a, b := dayOf(c.local(from))+1, dayOf(c.local(to))+1
	if a >= b {
		return 0, nil
	}
	if !c.covers(a) || !c.covers(b-1) {
		return 0, c.rangeError()
	}
	return c.rankOf(b) - c.rankOf(a), nil
}

// remaining returns the parts of a day's sessions that the closure leaves open.
func (c *Closure) remaining(sessions []Span) []Span {
	if len(c.Hours) == 0 {
		return nil
	}
	var open []Span
	for _, s := range sessions {
		open = append(open, s.minus(c.Hours)...)
	}
	return open
}

// merge combines two closures of one date, keeping the title and basis of c.
func (c Closure) merge(o Closure) Closure {
	if len(c.Hours) == 0 || len(o.Hours) == 0 {
		c.Hours = nil
		return c
	}
	hours := slices.Clone(c.Hours)
	for _, s := range o.Hours {
		hours = append(hours, s.minus(c.Hours)...)
	}
	slices.SortFunc(hours, func(a, b Span) int { return cmp.Compare(a.From, b.From) })
	c.Hours = hours
	return c
}

func (c *Calendar) closureOn(d Date) (Closure, bool) {
	i, ok := slices.BinarySearchFunc(c.data.Closures, d, func(x Closure, d Date) int { return cmp.Compare(x.Date, d) })
	if !ok {
		return Closure{}, false
	}
	return c.data.Closures[i], true
}

func (c *Calendar) workedOn(d Date) (WorkedDay, bool) {
	i, ok := slices.BinarySearchFunc(c.data.Worked, d, func(x WorkedDay, d Date) int { return cmp.Compare(x.Date, d) })
	if !ok {
		return WorkedDay{}, false
	}
	return c.data.Worked[i], true
}

// ChangedDays returns the dates, in order, on which two calendars have different closures or worked days.
// Titles and weekly hours make no difference.
func ChangedDays(before, after *Calendar) []Date {
	var dates []Date
	for _, c := range [...]*Calendar{before, after} {
		for _, closure := range c.data.Closures {
			dates = append(dates, closure.Date)
		}
		for _, worked := range c.data.Worked {
			dates = append(dates, worked.Date)
		}
	}
	slices.Sort(dates)
	return slices.DeleteFunc(slices.Compact(dates), func(d Date) bool {
		closedBefore, wasClosed := before.closureOn(d)
		closedAfter, isClosed := after.closureOn(d)
		_, wasWorked := before.workedOn(d)
		_, isWorked := after.workedOn(d)
		return wasClosed == isClosed && wasWorked == isWorked && slices.Equal(closedBefore.Hours, closedAfter.Hours)
	})
}

// Year is one year as a wall calendar shows it.
type Year struct {
	Year        int
	Provisional bool
	Months      [12]YearMonth
	WorkingDays int
	Closures    []Closure   // by date
	Worked      []WorkedDay // by date
}

// YearMonth is one month of a Year.
type YearMonth struct {
	Month       time.Month
	WorkingDays int
	OpenMinutes int
	Days        []YearDay
}

// YearDay is one date of a YearMonth.
type YearDay struct {
	Date   Date
	Open   bool
	Closed bool // by a closure, for the whole day or some hours; not set for weekly rest
	Worked bool // open because it is worked by swap
}

// Year returns the given year. The error is a *RangeError if the calendar does not cover
// all of it.
func (c *Calendar) Year(year int) (Year, error) {
	if year < 1 || year > 9999 || !c.Covers(DateOf(year, time.January, 1)) || !c.Covers(DateOf(year, time.December, 31)) {
		return Year{}, c.rangeError()
	}
	y := Year{Year: year}
	for m := time.January; m <= time.December; m++ {
		month := &y.Months[m-1]
		month.Month = m
		for d := DateOf(year, m, 1); d < DateOf(year, m+1, 1); d++ {
			hours := c.Hours(d)
			day := YearDay{Date: d, Open: len(hours) > 0}
			if cl, ok := c.closureOn(d); ok {
				day.Closed = true
				y.Closures = append(y.Closures, cl)
			}
			if w, ok := c.workedOn(d); ok && day.Open {
				day.Worked = true
				y.Worked = append(y.Worked, w)
			}
			if day.Open {
				month.WorkingDays++
				month.OpenMinutes += totalMinutes(hours)
			}
			y.Provisional = y.Provisional || c.Provisional(d)
			month.Days = append(month.Days, day)
		}
		y.WorkingDays += month.WorkingDays
	}
	return y, nil
}

// InputError reports an invalid question, limit or calendar.
type InputError struct{ text i18n.Text }

func inputError(msg i18n.Msg, args ...any) error { return &InputError{i18n.T(msg, args...)} }

// unmarshal implements UnmarshalText with parse. invalid is the error message, which takes the text.
func unmarshal[T any](to *T, text []byte, parse func(string) (T, bool), invalid i18n.Msg) error {
	v, ok := parse(string(text))
	if !ok {
		return inputError(invalid, text)
	}
	*to = v
	return nil
}

func (e *InputError) Error() string { return e.text.EN }

// Text returns the message in both languages.
func (e *InputError) Text() i18n.Text { return e.text }

// RangeError means that a count needs a date outside the calendar's validity, or runs past the year
// 9999.
type RangeError struct {
	Calendar string // its name
	From, To Date   // its validity, both dates included
}

func (e *RangeError) Error() string { return e.Text().EN }

// Text returns the message in both languages.
func (e *RangeError) Text() i18n.Text {
	return i18n.T("the count goes outside calendar %s (%s to %s); load a newer calendar", e.Calendar, e.From, e.To)
}
