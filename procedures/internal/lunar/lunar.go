//i18n:keep stored: these texts become part of definitions, whose texts are hashed

// Package lunar converts dates to the Vietnamese lunar calendar, and predicts the public holidays of years for which
// the Government has not announced them yet. Package procedures calls it to generate starter calendar files.
//
// No due date is computed from this package directly. A prediction enters a working calendar only as data that is
// marked provisional. That is why this package may use floating-point arithmetic, unlike engine/calendar.
//
// The method was published by Hồ Ngọc Đức ("Thuật toán tính âm lịch"), after Meeus, Astronomical Algorithms (1998). It
// is valid for the years 1900 to 2100. A month begins on the day of the new moon at 105° East (UTC+7). The 11th month
// contains the winter solstice. In a year of thirteen months, the leap month is the first month in which the sun's
// longitude crosses no multiple of 30°.
//
//	lunar.Of(calendar.DateOf(2030, 2, 2)) // day 1 of month 1, which is Tết (Lunar New Year)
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
	Leap             bool // the month is a leap month, which repeats the previous month's number
}

// epoch is the Julian day number of 1970-01-01. Adding it to a calendar.Date gives that date's Julian day number.
const epoch = 2440588

// Of converts a Gregorian date to the Vietnamese lunar calendar.
//
// The result is wrong for 2054-05-07 and 2062-04-09. Each is the last day of a lunar month, but Of returns day 0 of the
// next month. This does not affect [Propose], which looks only for the 1st and the 10th day of a month.
func Of(d calendar.Date) Date {
	julianDay := int(d) + epoch
	k := int((float64(julianDay) - 2415021.076998695) / synodic) // lunar months since 1900
	// k is an estimate from the mean length of a month, and the true new moon may come earlier than the mean. Try the
	// next month first.
	monthStart := newMoonDay(k + 1)
	if monthStart > julianDay {
		monthStart = newMoonDay(k)
	}

	// Lunar months are numbered from the month of the winter solstice, which is always month 11. Find the starts of two
	// successive such months, with previous11 <= monthStart <= next11.
	year := d.Year()
	if month11(year) < monthStart {
		year++
	}
	previous11, next11 := month11(year-1), month11(year)
	// Count the months since previous11. Some have 30 days instead of 29, but a year has too few extra days to change
	// the quotient.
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

	// So far, the year is the one in which next11 falls. Months 11 and 12 just after previous11 belong to the year
	// before. Checking monthsSince tells them apart from the month 11 that begins at next11.
	if month >= 11 && monthsSince < 4 {
		year--
	}
	return Date{Year: year, Month: month, Day: julianDay - monthStart + 1, Leap: isLeap}
}

// Find returns the Gregorian date of a lunar date, or false if it finds no such date. The lunar year is named after the
// Gregorian year in which it begins, and month never means a leap month. For example, Find(2030, 1, 1) returns Lunar
// New Year, 2 February 2030.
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

// month11 returns the Julian day number on which the 11th lunar month begins. That is the month that contains the
// winter solstice of the given Gregorian year.
func month11(year int) int {
	off := int(calendar.DateOf(year, 12, 31)) + epoch - 2415021
	k := int(float64(off) / synodic)
	if nm := newMoonDay(k); solarTerm(nm) < 9 {
		return nm
	}
	return newMoonDay(k - 1)
}

// leapOffset finds the leap month in a lunar year of thirteen months. It is the first month in which the sun's
// longitude crosses no multiple of 30°.
//
// The search starts from month 11 (the month of the winter solstice), which begins on Julian day a11. The result is the
// number of months from there to the leap month, so 1 means the very next month.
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

// newMoonDay returns the Julian day number of the day, at UTC+7, on which the kth new moon falls. New moon 0 was on
// 1900-01-01 at 13:52 UTC.
func newMoonDay(k int) int { return int(math.Floor(newMoon(k) + 0.5 + 7.0/24)) }

// newMoon returns the time of the kth new moon as a Julian date in UTC, where new moon 0 was on 1900-01-01. The formula
// and its coefficients come from the sources in the package comment.
func newMoon(k int) float64 {
	n := float64(k)
	t := n / 1236.85 // Julian centuries from 1900-01-00.5
	t2, t3 := t*t, t*t*t
	jd := 2415020.75933 + 29.53058868*n + 0.0001178*t2 - 0.000000155*t3
	jd += 0.00033 * sin(166.56+132.87*t-0.009173*t2)

	// Correct the mean new moon for the uneven motions of the sun and the moon.
	m := 359.2242 + 29.10535608*n - 0.0000333*t2 - 0.00000347*t3    // the sun's mean anomaly
	mpr := 306.0253 + 385.81691806*n + 0.0107306*t2 + 0.00001236*t3 // the moon's mean anomaly
	f := 21.2964 + 390.67050646*n - 0.0016528*t2 - 0.00000239*t3    // the moon's argument of latitude
	c := (0.1734-0.000393*t)*sin(m) + 0.0021*sin(2*m)
	c += -0.4068*sin(mpr) + 0.0161*sin(2*mpr) - 0.0004*sin(3*mpr)
	c += 0.0104*sin(2*f) - 0.0051*sin(m+mpr) - 0.0074*sin(m-mpr)
	c += 0.0004*sin(2*f+m) - 0.0004*sin(2*f-m) - 0.0006*sin(2*f+mpr)
	c += 0.0010*sin(2*f-mpr) + 0.0005*sin(2*mpr+m)

	deltaT := -0.000278 + 0.000265*t + 0.000262*t2 // dynamical time to UTC
	return jd + c - deltaT
}

// solarTerm divides the sun's yearly path into twelve sectors of 30°, and returns the sector, from 0 to 11, that the
// sun is in. Sector 0 begins at the spring equinox, and sector 9 at the winter solstice. The jd parameter is a Julian
// day number, and the sun's position is taken at the start of that day at UTC+7.
func solarTerm(jd int) int {
	t := (float64(jd) - 2451545.5 - 7.0/24) / 36525 // Julian centuries from 2000-01-01.5
	t2 := t * t
	m := 357.52910 + 35999.05030*t - 0.0001559*t2 - 0.00000048*t*t2
	l0 := 280.46645 + 36000.76983*t + 0.0003032*t2
	l := l0 + (1.914600-0.004817*t-0.000014*t2)*sin(m) + (0.019993-0.000101*t)*sin(2*m) + 0.000290*sin(3*m)
	return int(math.Floor(math.Mod(math.Mod(l, 360)+360, 360) / 30))
}

// sin returns the sine of an angle in degrees.
func sin(degrees float64) float64 { return math.Sin(degrees * math.Pi / 180) }

// Propose predicts Viet Nam's public holidays for a year in which the Government has not announced them yet. It returns
// the days off sorted by date, or false if year is outside 2021 to 2100. The days are:
//
//   - the holidays of the Labour Code 2019 art. 112(1), with the five days of Tết (Lunar New Year) placed as the Prime
//     Minister usually places them;
//   - a day in lieu for each of those holidays that falls on a weekend (art. 111(3));
//   - from 2026, 24 November (Resolution 28/2026/QH16), which is not in art. 112(1) and so gets no day in lieu.
//
// Propose does not predict swaps, in which a weekday off is made up by working on a weekend.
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

	before := calendar.Date(2) // by custom, two of the five days off come before the Lunar New Year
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
	// National Day has a second day off, normally 1 September. Use 3 September if the 1st is on a weekend, or if the
	// 3rd is a Friday and so joins the holiday to the weekend.
	switch national.Weekday() {
	case time.Sunday, time.Monday, time.Thursday:
		days.add(national+1, independence)
	default:
		days.add(national-1, independence)
	}

	// Add the days in lieu before adding 24 November, which does not get one.
	days.compensate()
	if year >= 2026 {
		days.add(calendar.DateOf(year, 11, 24), culture)
	}
	return days.sorted(), true
}

// Titles of the holidays in the Labour Code 2019 art. 112(1) and Resolution 28/2026.
var (
	newYear      = i18n.Text{VI: "Tết Dương lịch", EN: "New Year's Day"}
	lunarNewYear = i18n.Text{VI: "Tết Nguyên đán", EN: "Lunar New Year"}
	kings        = i18n.Text{VI: "Giỗ Tổ Hùng Vương", EN: "Hùng Kings' Day"}
	victory      = i18n.Text{VI: "Ngày Chiến thắng", EN: "Reunification Day"}
	labour       = i18n.Text{VI: "Ngày Quốc tế lao động", EN: "Labour Day"}
	independence = i18n.Text{VI: "Quốc khánh", EN: "National Day"}
	culture      = i18n.Text{VI: "Ngày Văn hóa Việt Nam", EN: "Vietnam Culture Day"}
)

// proposal maps each predicted day off in a year to its title.
type proposal map[calendar.Date]i18n.Text

// add makes d a day off with the given title. If d is already a day off, it keeps its first title.
func (p proposal) add(d calendar.Date, title i18n.Text) {
	if _, taken := p[d]; !taken {
		p[d] = title
	}
}

// compensate adds a day off in lieu for each holiday that falls on a Saturday or Sunday. The day in lieu is the next
// working day, as the Labour Code 2019 art. 111(3) requires.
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
