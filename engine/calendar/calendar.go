package calendar

import (
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"slices"
	"sort"
	"time"

	"github.com/motcua/motcua/engine/i18n"
)

// Tick is the smallest step of time: a clock expires one Tick after due.
const Tick = time.Microsecond

// Truncate brings an instant to the form used everywhere: UTC, whole microseconds,
// digits beyond dropped.
func Truncate(t time.Time) time.Time { return t.UTC().Truncate(Tick) }

// Calendar answers questions about working time. It is immutable and safe for
// concurrent use. Make one with New.
type Calendar struct {
	data    Data // normalised: closures and worked days by date
	json    string
	version string

	offset      int64      // µs
	first, last int64      // validity in days since 1970-01-01, both included
	shape       []uint8    // of each day of the validity: index into hours, 0 closed
	hours       [][]Span   // the different days there are
	rank        []int32    // open days before each day; one more than shape
	minutes     []int32    // open minutes before each day; one more than shape
	open        []int32    // the open days, as days since 1970-01-01
	undecided   [][2]int64 // spans of days of undecided years, ascending
}

// New checks the data and builds the index. The error is an *InputError. The
// data's slices are copied.
func New(d Data) (*Calendar, error) {
	if err := check(&d); err != nil {
		return nil, err
	}
	c := &Calendar{data: normalise(d)}
	canonical, err := json.Marshal(c.data)
	if err != nil {
		return nil, err
	}
	sum := sha256.Sum256(canonical)
	c.json = string(canonical)
	c.version = d.Name + "@" + d.Edition + "#" + hex.EncodeToString(sum[:])[:12]
	c.offset = int64(d.Offset) * minute
	c.first, c.last = int64(d.From), int64(d.To)
	if err := c.index(); err != nil {
		return nil, err
	}
	return c, nil
}

// normalise copies the data and puts its lists into the order of dates, so
// that two files that say the same have one version.
func normalise(d Data) Data {
	d.Sessions = append([]Sessions(nil), d.Sessions...)
	d.Closures = append([]Closure(nil), d.Closures...)
	d.Worked = append([]WorkedDay(nil), d.Worked...)
	d.Provisional = append([]int(nil), d.Provisional...)
	sort.Slice(d.Closures, func(i, j int) bool { return d.Closures[i].Date < d.Closures[j].Date })
	sort.Slice(d.Worked, func(i, j int) bool { return d.Worked[i].Date < d.Worked[j].Date })
	sort.Ints(d.Provisional)
	return d
}

// Overlay gives the calendar of a district: the base with the district's
// sessions in place of its own, if the district has any, and its closures
// added. On a date that the base closes, too, what either closes is closed, in
// the district's words. A closure also closes a day worked by swap.
func (c *Calendar) Overlay(o Overlay) (*Calendar, error) {
	d := c.data
	d.Name += "+" + o.District
	if len(o.Sessions) > 0 {
		d.Sessions = o.Sessions
	}
	own := map[Date]int{} // places in the district's closures
	d.Closures = append([]Closure(nil), o.Closures...)
	for i, cl := range o.Closures {
		own[cl.Date] = i
	}
	for _, cl := range c.data.Closures {
		if i, both := own[cl.Date]; both {
			d.Closures[i] = d.Closures[i].and(cl)
		} else {
			d.Closures = append(d.Closures, cl)
		}
	}
	d.Worked = nil
	for _, w := range c.data.Worked {
		if i, both := own[w.Date]; !both || len(d.Closures[i].Hours) > 0 {
			d.Worked = append(d.Worked, w)
		}
	}
	return New(d)
}

// Name is the calendar's name, without edition.
func (c *Calendar) Name() string { return c.data.Name }

// Version identifies the calendar in entries: name@edition#, then the first
// 12 hexadecimal digits of the SHA-256 of its data.
func (c *Calendar) Version() string { return c.version }

// Data gives what the calendar was made of, lists by date. Do not change it.
func (c *Calendar) Data() Data { return c.data }

// JSON gives the data as Version hashes it.
func (c *Calendar) JSON() string { return c.json }

// Offset is the distance of local time from UTC.
func (c *Calendar) Offset() Offset { return c.data.Offset }

// Local gives the instant as the calendar's local wall clock shows it.
func (c *Calendar) Local(t time.Time) time.Time {
	return t.In(time.FixedZone("", int(c.data.Offset)*60))
}

// DateOf gives the local date of an instant.
func (c *Calendar) DateOf(t time.Time) Date { return Date(dayOf(c.local(t))) }

// Midnight gives the instant at which a date begins.
func (c *Calendar) Midnight(d Date) time.Time { return c.instant(int64(d) * day) }

// Covers reports whether the calendar holds for the date.
func (c *Calendar) Covers(d Date) bool { return c.within(int64(d)) }

// Hours gives the sessions of a date; none if it is closed or outside the
// validity. Do not change it.
func (c *Calendar) Hours(d Date) []Span { return c.hoursOf(int64(d)) }

// Provisional reports whether the date is in a year not yet decided.
func (c *Calendar) Provisional(d Date) bool { return c.reads(int64(d), int64(d)) }

// CloseOf gives the close of a date, or of the next open day if it is closed:
// when `until DATE` is due. The error is a *RangeError.
func (c *Calendar) CloseOf(year int, month time.Month, day int) (time.Time, error) {
	d := int64(DateOf(year, month, day))
	if !c.within(d) {
		return time.Time{}, c.outside()
	}
	k := c.rankOf(d)
	if k == len(c.open) {
		return time.Time{}, c.outside()
	}
	return c.instant(c.closeOf(int64(c.open[k]))), nil
}

// LastOpen gives the instant itself if it lies in a session or at its edge, else
// the last close before it. Where the calendar has none it is the instant.
func (c *Calendar) LastOpen(t time.Time) time.Time {
	at := c.local(t)
	d := dayOf(at)
	spans := c.hoursOf(d)
	for i := len(spans) - 1; i >= 0; i-- {
		if from, to := d*day+int64(spans[i].From)*minute, d*day+int64(spans[i].To)*minute; from <= at {
			return c.instant(min(at, to))
		}
	}
	if k := c.rankOf(d); k > 0 && c.within(d) {
		return c.instant(c.closeOf(int64(c.open[k-1])))
	}
	return t
}

// NextOpen is LastOpen the other way: else the next opening after it.
func (c *Calendar) NextOpen(t time.Time) time.Time {
	at := c.local(t)
	d := dayOf(at)
	for _, s := range c.hoursOf(d) {
		if from, to := d*day+int64(s.From)*minute, d*day+int64(s.To)*minute; at <= to {
			return c.instant(max(at, from))
		}
	}
	if k := c.rankOf(d + 1); k < len(c.open) && c.within(d) {
		next := int64(c.open[k])
		return c.instant(next*day + int64(c.hoursOf(next)[0].From)*minute)
	}
	return t
}

// Between gives the open time in [from, to), exact to the microsecond; 0 when
// to is not after from. Time outside the validity counts as closed.
func (c *Calendar) Between(from, to time.Time) time.Duration {
	a, b := c.local(from), c.local(to)
	if b <= a {
		return 0
	}
	return time.Duration(c.opened(b)-c.opened(a)) * time.Microsecond
}

// OpenDays counts the open days d with from's local date < d <= to's. The
// error is a *RangeError.
func (c *Calendar) OpenDays(from, to time.Time) (int, error) {
	a, b := dayOf(c.local(from))+1, dayOf(c.local(to))+1
	if a >= b {
		return 0, nil
	}
	if !c.within(a) || !c.within(b-1) {
		return 0, c.outside()
	}
	return c.rankOf(b) - c.rankOf(a), nil
}

// leaves returns the part of a day's sessions in which a closure leaves the
// office open.
func (c *Closure) leaves(sessions []Span) []Span {
	if len(c.Hours) == 0 {
		return nil
	}
	var open []Span
	for _, s := range sessions {
		open = append(open, s.minus(c.Hours)...)
	}
	return open
}

// and closes what either of two closures of one date closes, in c's words.
func (c Closure) and(o Closure) Closure {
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

// closureOn finds the closure of a date, if it has one.
func (c *Calendar) closureOn(d Date) (Closure, bool) {
	list := c.data.Closures
	i := sort.Search(len(list), func(i int) bool { return list[i].Date >= d })
	if i == len(list) || list[i].Date != d {
		return Closure{}, false
	}
	return list[i], true
}

// workedOn finds what is said of a day worked by swap.
func (c *Calendar) workedOn(d Date) (WorkedDay, bool) {
	list := c.data.Worked
	i := sort.Search(len(list), func(i int) bool { return list[i].Date >= d })
	if i == len(list) || list[i].Date != d {
		return WorkedDay{}, false
	}
	return list[i], true
}

// Year is what a wall calendar shows of a year.
type Year struct {
	Year        int
	Provisional bool
	Months      [12]YearMonth
	WorkingDays int
	Closures    []Closure   // by date
	Worked      []WorkedDay // by date
}

// YearMonth is one month of it.
type YearMonth struct {
	Month       time.Month
	WorkingDays int
	OpenMinutes int
	Days        []YearDay
}

// YearDay is one date.
type YearDay struct {
	Date   Date
	Open   bool
	Closed bool // by a closure, all day or for some hours, not weekly rest alone
	Worked bool // open by swap
}

// Year gives a year's page. The error is a *RangeError when the calendar does
// not hold for the whole of it.
func (c *Calendar) Year(year int) (Year, error) {
	if year < 1 || year > 9999 || !c.Covers(DateOf(year, time.January, 1)) || !c.Covers(DateOf(year, time.December, 31)) {
		return Year{}, c.outside()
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
				month.OpenMinutes += total(hours)
			}
			y.Provisional = y.Provisional || c.Provisional(d)
			month.Days = append(month.Days, day)
		}
		y.WorkingDays += month.WorkingDays
	}
	return y, nil
}

// InputError refuses a question or calendar data that makes no sense.
type InputError struct{ text i18n.Text }

func inputError(vi, en string, args ...any) error { return &InputError{i18n.Textf(vi, en, args...)} }

// read sets what a text of a file says, by the parser of its kind. The sentences are for
// the text that it cannot read.
func read[T any](to *T, text []byte, parse func(string) (T, bool), vi, en string) error {
	v, ok := parse(string(text))
	if !ok {
		return inputError(vi, en, text)
	}
	*to = v
	return nil
}

func (e *InputError) Error() string { return e.text.EN }

// Text says what is wrong in both languages.
func (e *InputError) Text() i18n.Text { return e.text }

// RangeError says that a count reads a date outside the calendar's validity
// (time rule 2), or runs past the year 9999.
type RangeError struct {
	Calendar string // its name
	From, To Date   // its validity, both dates included
}

func (e *RangeError) Error() string { return e.Text().EN }

// Text says so in both languages.
func (e *RangeError) Text() i18n.Text {
	return i18n.Textf("phép tính ra ngoài phạm vi của lịch %s (%s đến %s); cần lịch mới hơn",
		"the count goes outside calendar %s (%s to %s); load a newer calendar", e.Calendar, e.From, e.To)
}
