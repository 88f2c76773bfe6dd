// Package holidays reads public holidays from an iCalendar file (RFC 5545), the format in which governments publish
// them.
package holidays

import (
	"bytes"
	"cmp"
	"errors"
	"maps"
	"math"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode"

	ics "github.com/arran4/golang-ical"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/i18n"
)

// Limits on a file. A country's holidays for many years stay far below them.
const (
	maxBytes    = 2 << 20
	maxLine     = 2 << 10 // the library needs memory in proportion to the square of a line's length
	maxDepth    = 16      // of nested components
	maxHolidays = 1000    // as many as a calendar file can list
	maxDays     = 366     // of one holiday
	maxYears    = 100     // from the first holiday to the last
	maxTitle    = 120     // in characters
)

// laterYears is the number of years after a file's last year in which its yearly holidays are still listed. A new
// calendar covers that many more years.
const laterYears = 8

// File is the content of an iCalendar file.
type File struct {
	Closures []calendar.Closure // one for each closed day, sorted by date
	// Years lists, in order, the years that the file is about: those in which a holiday that does not repeat begins.
	// A file that has only yearly holidays is about the calendar's first two years.
	Years   []int
	Taken   []i18n.Text // describes each event that closes the office, in the order of the file
	LeftOut []LeftOut   // in the order of the file

	single     []calendar.Date // the days closed by the holidays that do not repeat, sorted
	hasEarlier bool            // whether such a holiday was left out because it is before the calendar's first year
}

// Partial returns the years of which f seems to list only a part, because it begins or ends within them. Yearly
// holidays are ignored, because they say nothing about where the file ends.
//
// The last year is partial if its holidays end in January, or at least two months earlier than those of the year
// before. For example, a file that has 25 December 2026, and ends on 1 May 2027, has only a part of 2027. The first
// year is judged likewise. One month proves nothing, because lunar holidays move.
//
// If only yearly holidays remain, a year is partial if it has none of them, or if the file's other holidays end before
// the calendar begins.
func (f *File) Partial() (years []int) {
	if len(f.single) == 0 {
		for _, year := range f.Years {
			isInYear := func(closure calendar.Closure) bool { return closure.Date.Year() == year }
			if f.hasEarlier || !slices.ContainsFunc(f.Closures, isInYear) {
				years = append(years, year)
			}
		}
		return years
	}

	earliest, latest := map[int]time.Month{}, map[int]time.Month{}
	for _, date := range f.single {
		year, month, _ := date.Civil()
		earliest[year] = cmp.Or(earliest[year], month)
		latest[year] = month
	}

	first, last := f.Years[0], f.Years[len(f.Years)-1]
	if earliest[first] == time.December || earliest[first]-2 >= cmp.Or(earliest[first+1], time.December) {
		years = append(years, first)
	}
	if latest[last] == time.January || latest[last]+2 <= latest[last-1] {
		years = append(years, last)
	}
	return slices.Compact(years)
}

// LeavesOut reports whether an event that was left out may fall in year.
func (f *File) LeavesOut(year int) bool {
	return slices.ContainsFunc(f.LeftOut, func(event LeftOut) bool {
		return event.Date.Year() <= year && year <= event.lastYear
	})
}

// LeftOut is an event that closes no day.
type LeftOut struct {
	Date   calendar.Date // the day on which the event begins
	Title  string
	Reason i18n.Text

	lastYear int // the last year in which the event may change the working days, or 0
}

// holiday is an all-day event.
type holiday struct {
	title  string
	start  calendar.Date
	days   int
	yearly *yearlyRule     // nil if the holiday does not repeat
	except []calendar.Date // the dates of yearly on which the holiday does not begin
	// isSingle is true if the holiday neither repeats nor replaces one date of a yearly holiday.
	isSingle bool
}

// Read returns the days that the all-day events in text close. An event ends on the day before its DTEND, and lasts
// one day if it has neither that nor a DURATION. For example, an event from 10 to 12 March closes the 10th and 11th.
//
// first is the calendar's first year. If it is 0, the calendar starts with the first holiday that does not repeat, or
// else in thisYear. A yearly holiday is listed from then until eight years after the last of [File.Years].
//
// Events that are no days off, have a time of day, repeat in another way, are cancelled, or begin before the year first
// are left out. So the result may have no closures.
// Read returns an error if text is malformed, incomplete or too large.
func Read(text []byte, first, thisYear int) (*File, error) {
	events, err := parse(text)
	if err != nil {
		return nil, err
	}

	var file File
	holidays, err := file.sortOut(events, first)
	if err != nil {
		return nil, err
	}
	if len(holidays) == 0 {
		return &file, nil
	}

	if len(file.Years) == 0 {
		first = cmp.Or(first, thisYear)
		file.Years = []int{first, first + 1}
	}
	first = cmp.Or(first, file.Years[0])
	last := file.Years[len(file.Years)-1]
	if last-file.Years[0] > maxYears {
		return nil, i18n.NewError("its holidays run from %d to %d; correct the dates, or remove the years that you do not need",
			file.Years[0], last)
	}

	if err := file.addClosures(holidays, first, last+laterYears); err != nil {
		return nil, err
	}
	return &file, nil
}

// sortOut returns the holidays among events, and fills in f.Years and f.LeftOut. first is as for [Read].
func (f *File) sortOut(events []*ics.VEvent, first int) (holidays []holiday, err error) {
	// An event with a RECURRENCE-ID replaces that occurrence of the yearly event that has the same UID.
	replaced := map[string][]calendar.Date{}
	for _, event := range events {
		uid := valueOf(event, ics.ComponentPropertyUniqueId)
		replaced[uid] = append(replaced[uid], listedDates(event, ics.ComponentPropertyRecurrenceId)...)
	}

	for _, event := range events {
		h, reason, err := holidayOf(event)
		if err != nil {
			return nil, i18n.NewError("the event “%s”: %s", titleOf(event), i18n.ErrorText(err))
		}
		if reason.IsZero() && h.yearly == nil && h.start.Year() < first {
			reason = i18n.T("it begins before the calendar's first year")
			f.hasEarlier = true
		}

		switch {
		case reason == reasonObservance:
			f.LeftOut = append(f.LeftOut, LeftOut{Date: h.start, Title: h.title, Reason: reason})
			continue
		case !reason.IsZero():
			lastYear := (h.start + calendar.Date(h.days-1)).Year()
			if repeats(event) {
				lastYear = math.MaxInt
			}
			f.LeftOut = append(f.LeftOut, LeftOut{Date: h.start, Title: h.title, Reason: reason, lastYear: lastYear})
			continue
		case len(holidays) == maxHolidays:
			return nil, errTooMany
		case h.yearly != nil:
			uid := valueOf(event, ics.ComponentPropertyUniqueId)
			h.except = slices.Concat(listedDates(event, ics.ComponentPropertyExdate), replaced[uid])
		case !event.HasProperty(ics.ComponentPropertyRecurrenceId):
			h.isSingle = true
			f.Years = append(f.Years, h.start.Year())
		}
		holidays = append(holidays, h)
		taken := i18n.T("took %d {day|days} from %s: “%s”", h.days, h.start, h.title)
		if h.yearly != nil {
			taken = i18n.T("%v, repeating yearly", taken)
		}
		f.Taken = append(f.Taken, taken)
	}

	slices.Sort(f.Years)
	f.Years = slices.Compact(f.Years)
	return holidays, nil
}

var errTooMany = i18n.NewError("it has more than %d holidays; remove the years that you do not need", maxHolidays)

// addClosures fills in f.Closures with the days that holidays close in the years from first to last.
func (f *File) addClosures(holidays []holiday, first, last int) error {
	titles := map[calendar.Date][]string{}
	newYear := calendar.DateOf(first, time.January, 1)
	count := 0
	for _, h := range holidays {
		starts := h.startsIn(first-1, last) // a holiday may begin in December and end in January
		count += len(starts)
		if count > maxHolidays {
			return errTooMany
		}

		for _, start := range starts {
			for date := max(start, newYear); date < start+calendar.Date(h.days); date++ {
				if !slices.Contains(titles[date], h.title) {
					titles[date] = append(titles[date], h.title)
				}
				if h.isSingle {
					f.single = append(f.single, date)
				}
			}
		}
	}

	slices.Sort(f.single)
	for _, date := range slices.Sorted(maps.Keys(titles)) {
		title := shorten(strings.Join(titles[date], ", "))
		f.Closures = append(f.Closures, calendar.Closure{Date: date, Title: i18n.Verbatim(title)})
	}
	return nil
}

// startsIn returns the dates on which h begins in the years from first to last.
func (h *holiday) startsIn(first, last int) (starts []calendar.Date) {
	for year := first; year <= last; year++ {
		date, occurs := h.start, h.start.Year() == year
		if h.yearly != nil {
			date, occurs = h.yearly.dateIn(year)
		}
		if occurs && !slices.Contains(h.except, date) {
			starts = append(starts, date)
		}
	}
	return starts
}

func parse(text []byte) ([]*ics.VEvent, error) {
	if len(text) > maxBytes {
		return nil, i18n.NewError("it is larger than %d MB; export only the holidays", maxBytes>>20)
	}

	// Unfold the lines first, because a publisher may fold one in the middle of a character.
	text, err := i18n.Decode([]byte(unfolder.Replace(string(text))))
	if err != nil {
		return nil, err
	}
	text = bytes.TrimSpace([]byte(i18n.Normalise(string(text))))
	upper := bytes.ToUpper(text)
	switch {
	case !bytes.HasPrefix(upper, []byte("BEGIN:VCALENDAR")):
		return nil, i18n.NewError("it is not an iCalendar file in UTF-8, which begins with BEGIN:VCALENDAR")
	case !bytes.HasSuffix(upper, []byte("END:VCALENDAR")): // the library accepts a file that is cut off between events
		return nil, i18n.NewError("it does not end with END:VCALENDAR, so it may be incomplete; download it again")
	}

	parsed, err := ics.ParseCalendarWithOptions(bytes.NewReader(text), ics.WithPropertyParser(new(lineParser).parse))
	if malformed, ok := errors.AsType[*ics.MalformedError](err); ok {
		return nil, i18n.NewError("it is not valid iCalendar text in UTF-8 near line %d; correct it, or download it again", malformed.Line)
	}
	if err != nil {
		return nil, i18n.NewError("it is not valid iCalendar text in UTF-8; download it again")
	}
	return parsed.Events(), nil
}

var (
	unfolder = strings.NewReplacer("\r\n ", "", "\r\n\t", "", "\n ", "", "\n\t", "")
	// usedLine matches the start of a line that Read needs, and labelLine captures a line that may classify an event.
	usedLine = regexp.MustCompile(
		`^(?i:BEGIN|END|SUMMARY|DTSTART|DTEND|DURATION|STATUS|RRULE|RDATE|EXDATE|UID|RECURRENCE-ID|` + allDayFlag + `)\b`)
	labelLine = regexp.MustCompile(`^(?i:DESCRIPTION|CATEGORIES)\b[^:]*:(.{0,200})`)
)

// lineParser parses the unfolded lines of a file.
type lineParser struct{ depth int }

// parse skips the lines that Read does not need, because published files often have small faults in them. For the same
// reason it does not check a description, which it returns as one of the event's categories.
func (p *lineParser) parse(line ics.ContentLine) (*ics.BaseProperty, error) {
	if label := labelLine.FindStringSubmatch(string(line)); label != nil {
		return &ics.BaseProperty{IANAToken: string(ics.PropertyCategories), Value: label[1]}, nil
	}
	if !usedLine.MatchString(string(line)) {
		return nil, ics.ErrPropertySkipped
	}
	if len(line) > maxLine || p.depth > maxDepth {
		return nil, ics.ErrParse
	}

	property, err := ics.ParseProperty(line)
	if err != nil {
		return nil, err
	}
	if property == nil {
		return nil, ics.ErrParse
	}

	// Names are not case-sensitive, but the library compares them exactly.
	property.IANAToken = strings.ToUpper(property.IANAToken)
	if property.IANAToken != string(ics.PropertySummary) {
		property.Value = strings.ToUpper(strings.TrimSpace(property.Value))
	}
	switch property.IANAToken {
	case "BEGIN":
		p.depth++
	case "END":
		p.depth--
	}
	return property, nil
}

func valueOf(event *ics.VEvent, name ics.ComponentProperty) string {
	if property := event.GetProperty(name); property != nil {
		return property.Value
	}
	return ""
}

// listedDates returns the dates in the event's properties of the given name, each of which may hold a list.
func listedDates(event *ics.VEvent, name ics.ComponentProperty) (dates []calendar.Date) {
	for _, property := range event.GetProperties(name) {
		for value := range strings.SplitSeq(property.Value, ",") {
			if date, ok := parseDay(value); ok {
				dates = append(dates, date)
			}
		}
	}
	return dates
}

func repeats(event *ics.VEvent) bool {
	return event.HasProperty(ics.ComponentPropertyRrule) || event.HasProperty(ics.ComponentPropertyRdate)
}

// holidayOf returns the holiday that event describes, and the reason for leaving the event out, if there is one.
func holidayOf(event *ics.VEvent) (h holiday, reason i18n.Text, err error) {
	startText := valueOf(event, ics.ComponentPropertyDtStart)
	hasTime := !isAllDay(event)
	if hasTime {
		startText, _, _ = strings.Cut(startText, "T")
	}
	start, ok := parseDay(startText)
	h = holiday{title: titleOf(event), start: start, days: 1}

	rules := event.GetProperties(ics.ComponentPropertyRrule)
	if len(rules) == 1 && !event.HasProperty(ics.ComponentPropertyRdate) {
		if rule, isYearly := parseYearly(rules[0].Value, start); isYearly {
			h.yearly = &rule
		}
	}

	switch {
	case !ok:
		return h, reason, i18n.NewError("DTSTART is missing or is not a date; write it like 20260304")
	case valueOf(event, ics.ComponentPropertyStatus) == string(ics.ObjectStatusCancelled):
		return h, i18n.T("it is cancelled"), nil
	case isWorkingDay(event, start):
		return h, i18n.T("it is a working day, not a day off; add it under worked, with the day for which it is exchanged"), nil
	case hasLabel(event, observanceLabel) && !hasLabel(event, dayOffLabel):
		return h, reasonObservance, nil
	case repeats(event) && h.yearly == nil:
		return h, i18n.T("it repeats, but not simply once a year; add each of its dates under closures"), nil
	case hasTime:
		return h, i18n.T("it has a time of day; if the office closes, add it under closures with its hours"), nil
	}

	days, ok := lengthOf(event, start)
	if !ok || days < 0 || days > maxDays {
		return h, reason, i18n.NewError("DTEND or DURATION must end it on a date within a year after DTSTART")
	}
	h.days = max(days, 1) // some publishers repeat the start as the end
	return h, reason, nil
}

var wholeDays = regexp.MustCompile(`^\+?P(\d{1,4})([DW])$`)

// lengthOf returns the number of days from start to the end that event states, or 0 if it states none. The second
// result is false if the end cannot be read.
func lengthOf(event *ics.VEvent, start calendar.Date) (int, bool) {
	if text := valueOf(event, ics.ComponentPropertyDtEnd); text != "" {
		end, ok := parseDay(text)
		return int(end - start), ok
	}

	match := wholeDays.FindStringSubmatch(cmp.Or(valueOf(event, ics.ComponentPropertyDuration), "P0D"))
	if match == nil {
		return 0, false
	}
	n, _ := strconv.Atoi(match[1])
	if match[2] == "W" {
		n *= 7
	}
	return n, true
}

// parseDay returns the day that a date or a time stands for. Outlook writes a day as its local midnight in UTC, so a
// time stands for the day that begins nearest to it: 20260303T170000Z is 4 March in Viet Nam.
func parseDay(text string) (calendar.Date, bool) {
	t, err := time.Parse("20060102T150405"[:min(max(len(text), 8), 15)], strings.TrimSuffix(text, "Z"))
	return calendar.DateOf(t.Round(24 * time.Hour).Date()), err == nil
}

// titleOf returns the event's name as one line of visible text, which a calendar file accepts as a title.
func titleOf(event *ics.VEvent) string {
	title := strings.Map(func(c rune) rune {
		switch {
		case c == '|': // in a calendar file, it separates two languages
			return '/'
		case unicode.IsSpace(c):
			return ' '
		case !unicode.IsPrint(c):
			return -1
		}
		return c
	}, valueOf(event, ics.ComponentPropertySummary))
	return cmp.Or(shorten(strings.Join(strings.Fields(title), " ")), "Holiday")
}

func shorten(title string) string {
	if runes := []rune(title); len(runes) > maxTitle {
		return string(runes[:maxTitle-1]) + "…"
	}
	return title
}
