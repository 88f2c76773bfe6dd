//i18n:keep stored: these texts become part of definitions, whose texts are hashed

// Package lunar computes the Vietnamese lunar calendar at UTC+7, and from it proposes the
// days off for years that the Government has not decided yet.
//
// No due date is computed from it directly. A proposal enters a calendar only as data that is
// marked provisional, which is why this package may use floats, unlike engine/calendar.
//
// The method is the one published by Hồ Ngọc Đức ("Thuật toán tính âm lịch"), after Meeus,
// Astronomical Algorithms (1998). A month begins on the day of the new moon at 105° East.
// The 11th month contains the winter solstice. In a year of thirteen months, the first month
// without a principal solar term is the leap month. It is valid for the years 1900 to 2100.
//
//	lunar.Of(calendar.DateOf(2030, 2, 2)) // 1/1, Tết
package lunar

import (
	"maps"
	"math"
	"slices"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/i18n"
)

// Date is a day of the Vietnamese lunar calendar.
type Date struct {
	Year, Month, Day int
	Leap             bool // the month is the leap month with that number
}

// epoch is the Julian day number of 1970-01-01.
const epoch = 2440588

// Of returns the lunar date of a Gregorian date. On 2054-05-07 and 2062-04-09, each the last day of a lunar month, its
// estimate of the month is one too high, and it returns day 0 of the next month. That does not affect [Propose], which
// looks for the 1st and the 10th day of a month.
func Of(d calendar.Date) Date {
	julianDay := int(d) + epoch
	k := int((float64(julianDay) - 2415021.076998695) / synodic) // lunar months since 1900
	// k counts months of the mean length, and a true new moon may come before the mean one. So the next is tried first.
	monthStart := newMoonDay(k + 1)
	if monthStart > julianDay {
		monthStart = newMoonDay(k)
	}

	// Months are counted from an 11th month. monthStart lies between the starts of two successive ones, and may equal
	// either. year is the Gregorian year in which the later one begins.
	year := d.Year()
	if month11(year) < monthStart {
		year++
	}
	previous11, next11 := month11(year-1), month11(year)
	// A month has 29 or 30 days. The extra days of a year add up to far less than 29, so the division drops them.
	monthsSince := (monthStart - previous11) / 29

	// Twelve months have about 354 days, and thirteen about 384. If there are thirteen, the leap month repeats the
	// number of the month before it, and so the later numbers are one lower too.
	month := monthsSince + 11
	isLeap := false
	if next11-previous11 > 365 {
		if leapAt := leapOffset(previous11); monthsSince >= leapAt {
			month--
			isLeap = monthsSince == leapAt
		}
	}
	if month > 12 {
		month -= 12
	}

	// The months 11 and 12 that begin with previous11 are the end of the lunar year before. The test of monthsSince
	// tells them from the month that begins at next11, which is also numbered 11 but belongs to year.
	if month >= 11 && monthsSince < 4 {
		year--
	}
	return Date{Year: year, Month: month, Day: julianDay - monthStart + 1, Leap: isLeap}
}

// Find returns the Gregorian date of a day in an ordinary (not leap) month of the lunar
// year that begins in the given year.
func Find(year, month, day int) (calendar.Date, bool) {
	for d := calendar.DateOf(year, 1, 1); d <= calendar.DateOf(year+1, 3, 1); d++ {
		if Of(d) == (Date{Year: year, Month: month, Day: day}) {
			return d, true
		}
	}
	return 0, false
}

// synodic is the mean length of a lunar month in days.
const synodic = 29.530588853

// month11 returns the first day of the 11th month, which contains the winter solstice of
// the year.
func month11(year int) int {
	off := int(calendar.DateOf(year, 12, 31)) + epoch - 2415021
	k := int(float64(off) / synodic)
	if nm := newMoonDay(k); solarTerm(nm) < 9 {
		return nm
	}
	return newMoonDay(k - 1)
}

// leapOffset returns how many months after the 11th month a11 the leap month comes, in a
// year of thirteen months. It is the first month in which the sun enters no new twelfth
// of the ecliptic.
func leapOffset(a11 int) int {
	k := int(math.Floor((float64(a11)-2415021.076998695)/synodic + 0.5))
	i, arc := 1, solarTerm(newMoonDay(k+1))
	for {
		last := arc
		i++
		arc = solarTerm(newMoonDay(k + i))
		if arc == last || i >= 14 {
			return i - 1
		}
	}
}

// newMoonDay returns the Julian day number, at UTC+7, of the kth new moon after that of
// 1900-01-01 13:52 UTC.
func newMoonDay(k int) int { return int(math.Floor(newMoon(k) + 0.5 + 7.0/24)) }

// newMoon returns the kth new moon as a Julian date in UTC.
func newMoon(k int) float64 {
	n := float64(k)
	t := n / 1236.85 // Julian centuries from 1900-01-00.5
	t2, t3 := t*t, t*t*t
	jd := 2415020.75933 + 29.53058868*n + 0.0001178*t2 - 0.000000155*t3
	jd += 0.00033 * sin(166.56+132.87*t-0.009173*t2)

	// Correct the mean new moon for the uneven motions of the sun and the moon.
	m := 359.2242 + 29.10535608*n - 0.0000333*t2 - 0.00000347*t3    // the sun's mean anomaly
	mpr := 306.0253 + 385.81691806*n + 0.0107306*t2 + 0.00001236*t3 // the moon's
	f := 21.2964 + 390.67050646*n - 0.0016528*t2 - 0.00000239*t3    // the moon's argument of latitude
	c := (0.1734-0.000393*t)*sin(m) + 0.0021*sin(2*m)
	c += -0.4068*sin(mpr) + 0.0161*sin(2*mpr) - 0.0004*sin(3*mpr)
	c += 0.0104*sin(2*f) - 0.0051*sin(m+mpr) - 0.0074*sin(m-mpr)
	c += 0.0004*sin(2*f+m) - 0.0004*sin(2*f-m) - 0.0006*sin(2*f+mpr)
	c += 0.0010*sin(2*f-mpr) + 0.0005*sin(2*mpr+m)

	deltaT := -0.000278 + 0.000265*t + 0.000262*t2 // dynamical time to UTC
	return jd + c - deltaT
}

// solarTerm returns the twelfth of the ecliptic that the sun is in at the local midnight
// (UTC+7) that begins the Julian day. Term 0 begins at the spring equinox and term 9 at
// the winter solstice.
func solarTerm(jd int) int {
	t := (float64(jd) - 2451545.5 - 7.0/24) / 36525 // Julian centuries from 2000-01-01.5
	t2 := t * t
	m := 357.52910 + 35999.05030*t - 0.0001559*t2 - 0.00000048*t*t2
	l0 := 280.46645 + 36000.76983*t + 0.0003032*t2
	l := l0 + (1.914600-0.004817*t-0.000014*t2)*sin(m) + (0.019993-0.000101*t)*sin(2*m) + 0.000290*sin(3*m)
	return int(math.Floor(math.Mod(math.Mod(l, 360)+360, 360) / 30))
}

// sin takes degrees.
func sin(degrees float64) float64 { return math.Sin(degrees * math.Pi / 180) }

// Propose returns the days off that law and custom imply for a year, as closures sorted
// by date: the statutory days of the Labour Code 2019 art. 112(1), Tết as the Prime
// Minister usually fixes it, a day next to 2 September, chosen by its weekday, and
// compensation under art. 111(3). From 2026 it adds 24 November (Resolution
// 28/2026/QH16), which is not a day of art. 112(1) and so is not compensated. It
// proposes no swapped days, and returns false outside the years 2021 to 2100.
func Propose(year int) ([]calendar.Closure, bool) {
	tet, hasTet := Find(year, 1, 1)
	kingsDay, hasKingsDay := Find(year, 3, 10)
	// The Labour Code 2019 applies from 2021, and the lunar method is valid until 2100. Find is not expected to fail
	// in those years, but its zero date must not become a holiday.
	if !hasTet || !hasKingsDay || year < 2021 || year > 2100 {
		return nil, false
	}

	days := proposal{}
	days.add(calendar.DateOf(year, 1, 1), newYear)

	before := calendar.Date(2) // by custom, this many of the five days of Tết come before lunar 1/1
	if tet.Weekday() == time.Tuesday {
		before = 1 // the five days then run from Monday to Friday
	}
	for d := tet - before; d < tet-before+5; d++ {
		days.add(d, lunarNewYear)
	}

	days.add(kingsDay, kings)
	days.add(calendar.DateOf(year, 4, 30), victory)
	days.add(calendar.DateOf(year, 5, 1), labour)

	national := calendar.DateOf(year, 9, 2)
	days.add(national, independence)
	// The second day is the one before, unless that is on a weekend (for a Sunday or Monday), or the day after joins
	// the holiday to the weekend (for a Thursday).
	switch national.Weekday() {
	case time.Sunday, time.Monday, time.Thursday:
		days.add(national+1, independence)
	default:
		days.add(national-1, independence)
	}

	// 24 November is added last, because it is not compensated.
	days.compensate()
	if year >= 2026 {
		days.add(calendar.DateOf(year, 11, 24), culture)
	}
	return days.sorted(), true
}

// The days of the Labour Code 2019 art. 112(1), and of Resolution 28/2026.
var (
	newYear      = i18n.Text{VI: "Tết Dương lịch", EN: "New Year's Day"}
	lunarNewYear = i18n.Text{VI: "Tết Nguyên đán", EN: "Lunar New Year"}
	kings        = i18n.Text{VI: "Giỗ Tổ Hùng Vương", EN: "Hùng Kings' Day"}
	victory      = i18n.Text{VI: "Ngày Chiến thắng", EN: "Reunification Day"}
	labour       = i18n.Text{VI: "Ngày Quốc tế lao động", EN: "Labour Day"}
	independence = i18n.Text{VI: "Quốc khánh", EN: "National Day"}
	culture      = i18n.Text{VI: "Ngày Văn hóa Việt Nam", EN: "Vietnam Culture Day"}
)

// proposal collects a year's days off.
type proposal map[calendar.Date]i18n.Text

// add closes a date. A date that is already closed keeps its title.
func (p proposal) add(d calendar.Date, title i18n.Text) {
	if _, taken := p[d]; !taken {
		p[d] = title
	}
}

// compensate gives the next working day off for each holiday that falls on a Saturday or
// Sunday (art. 111(3)).
func (p proposal) compensate() {
	for _, c := range p.sorted() {
		if !isWeekend(c.Date) {
			continue
		}
		d := c.Date + 1
		for p.isClosed(d) {
			d++
		}
		p.add(d, i18n.Text{VI: "Nghỉ bù " + c.Title.VI, EN: "In lieu of " + c.Title.EN})
	}
}

func isWeekend(d calendar.Date) bool {
	return d.Weekday() == time.Saturday || d.Weekday() == time.Sunday
}

func (p proposal) isClosed(d calendar.Date) bool {
	_, off := p[d]
	return off || isWeekend(d)
}

func (p proposal) sorted() []calendar.Closure {
	all := make([]calendar.Closure, 0, len(p))
	for _, d := range slices.Sorted(maps.Keys(p)) {
		all = append(all, calendar.Closure{Date: d, Title: p[d]})
	}
	return all
}
