// Package holidays reads public holidays from an iCalendar file (RFC 5545), the format in which governments publish
// them.
package holidays

import (
	"bytes"
	"cmp"
	"errors"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode"
	"unicode/utf8"

	ics "github.com/arran4/golang-ical"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/i18n"
)

// Limits on a file. A country's holidays for many years stay far below them.
const (
	maxBytes    = 2 << 20
	maxLine     = 2 << 10 // the library needs memory in proportion to the square of a line's length
	maxHolidays = 1000    // as many as a calendar file can list
	maxDays     = 366     // of one holiday
	maxYears    = 100     // from the first holiday to the last
	maxTitle    = 120     // in characters
)

// File is the content of an iCalendar file.
type File struct {
	Closures []calendar.Closure // one for each closed day, sorted by date
	Years    []int              // the years in which a holiday begins, sorted
	LeftOut  []LeftOut          // in the order of the file
}

// Partial returns the years of which f seems to list only a part, because it begins or ends within them. f must have
// closures.
//
// The last year is partial if its holidays end in January, or at least two months earlier than those of the year
// before. For example, a file that has 25 December 2026, and ends on 1 May 2027, has only a part of 2027. The first
// year is judged likewise. One month proves nothing, because lunar holidays move.
func (f *File) Partial() (years []int) {
	earliest, latest := map[int]time.Month{}, map[int]time.Month{}
	for _, closure := range f.Closures {
		year, month, _ := closure.Date.Civil()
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

// LeftOut is an event that closes no day.
type LeftOut struct {
	Date   calendar.Date // the day on which the event begins
	Title  string
	Reason i18n.Text
}

// Read returns the days that the all-day events in text close. An event ends on the day before its DTEND, and lasts
// one day if it has neither that nor a DURATION. For example, an event from 10 to 12 March closes the 10th and 11th.
//
// Events that have a time of day, repeat, are cancelled, or begin before the year first are left out. So the result
// may have no closures. Read returns an error if text is malformed, incomplete or too large.
func Read(text []byte, first int) (*File, error) {
	events, err := parse(text)
	if err != nil {
		return nil, err
	}

	var file File
	titles := map[calendar.Date][]string{}
	for _, event := range events {
		title := titleOf(event)
		start, days, reason, err := datesOf(event)
		if err != nil {
			return nil, i18n.NewError("the event “%s”: %s", title, i18n.ErrorText(err))
		}
		if reason.IsZero() && start.Year() < first {
			reason = i18n.T("it begins before the calendar's first year")
		}
		if !reason.IsZero() {
			file.LeftOut = append(file.LeftOut, LeftOut{Date: start, Title: title, Reason: reason})
			continue
		}

		file.Years = append(file.Years, start.Year())
		if len(file.Years) > maxHolidays {
			return nil, i18n.NewError("it has more than %d holidays; remove the years that you do not need", maxHolidays)
		}
		for date := start; date < start+calendar.Date(days); date++ {
			if !slices.Contains(titles[date], title) {
				titles[date] = append(titles[date], title)
			}
		}
	}

	slices.Sort(file.Years)
	file.Years = slices.Compact(file.Years)
	if n := len(file.Years); n > 0 && file.Years[n-1]-file.Years[0] > maxYears {
		return nil, i18n.NewError("its holidays run from %d to %d; correct the dates, or remove the years that you do not need",
			file.Years[0], file.Years[n-1])
	}

	for _, date := range slices.Sorted(maps.Keys(titles)) {
		title := shorten(strings.Join(titles[date], ", "))
		file.Closures = append(file.Closures, calendar.Closure{Date: date, Title: i18n.Verbatim(title)})
	}
	return &file, nil
}

func parse(text []byte) ([]*ics.VEvent, error) {
	if len(text) > maxBytes {
		return nil, i18n.NewError("it is larger than %d MB; export only the holidays", maxBytes>>20)
	}

	text = bytes.TrimSpace(bytes.TrimPrefix(text, []byte("\ufeff")))
	upper := bytes.ToUpper(text)
	switch {
	case !bytes.HasPrefix(upper, []byte("BEGIN:VCALENDAR")):
		return nil, i18n.NewError("it is not an iCalendar file in UTF-8, which begins with BEGIN:VCALENDAR")
	case !bytes.HasSuffix(upper, []byte("END:VCALENDAR")): // the library accepts a file that is cut off between events
		return nil, i18n.NewError("it does not end with END:VCALENDAR, so it may be incomplete; download it again")
	}

	parsed, err := ics.ParseCalendarWithOptions(bytes.NewReader(text), ics.WithPropertyParser(parseLine))
	if malformed, ok := errors.AsType[*ics.MalformedError](err); ok {
		return nil, i18n.NewError("it is not valid iCalendar text in UTF-8 near line %d; correct it, or download it again", malformed.Line)
	}
	if err != nil {
		return nil, i18n.NewError("it is not valid iCalendar text in UTF-8; download it again")
	}
	return parsed.Events(), nil
}

// usedLine matches the start of a line that Read needs.
var usedLine = regexp.MustCompile(`^(?i:BEGIN|END|SUMMARY|DTSTART|DTEND|DURATION|STATUS|RRULE|RDATE)\b`)

// parseLine parses one unfolded line. It skips those that Read does not need, such as descriptions, because published
// files often have small faults in them.
func parseLine(line ics.ContentLine) (*ics.BaseProperty, error) {
	if !usedLine.MatchString(string(line)) {
		return nil, ics.ErrPropertySkipped
	}
	if len(line) > maxLine || !utf8.ValidString(string(line)) {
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
	return property, nil
}

func valueOf(event *ics.VEvent, name ics.ComponentProperty) string {
	if property := event.GetProperty(name); property != nil {
		return property.Value
	}
	return ""
}

// datesOf returns the day on which event begins, and either how many days it closes or the reason for leaving it out.
func datesOf(event *ics.VEvent) (start calendar.Date, days int, reason i18n.Text, err error) {
	startText, _, hasTime := strings.Cut(valueOf(event, ics.ComponentPropertyDtStart), "T")
	start, ok := parseDate(startText)

	switch {
	case !ok:
		return 0, 0, reason, i18n.NewError("DTSTART is missing or is not a date; write it like 20260304")
	case valueOf(event, ics.ComponentPropertyStatus) == string(ics.ObjectStatusCancelled):
		return start, 0, i18n.T("it is cancelled"), nil
	case event.HasProperty(ics.ComponentPropertyRrule), event.HasProperty(ics.ComponentPropertyRdate):
		return start, 0, i18n.T("it repeats; add each of its dates under closures"), nil
	case hasTime:
		return start, 0, i18n.T("it has a time of day; if the office closes, add it under closures with its hours"), nil
	}

	days, ok = lengthOf(event, start)
	if !ok || days < 0 || days > maxDays {
		return 0, 0, reason, i18n.NewError("DTEND or DURATION must end it on a date within a year after DTSTART")
	}
	return start, max(days, 1), reason, nil // some publishers repeat the start as the end
}

var wholeDays = regexp.MustCompile(`^\+?P(\d{1,4})([DW])$`)

// lengthOf returns the number of days from start to the end that event states, or 0 if it states none. The second
// result is false if the end cannot be read.
func lengthOf(event *ics.VEvent, start calendar.Date) (int, bool) {
	if text := valueOf(event, ics.ComponentPropertyDtEnd); text != "" {
		end, ok := parseDate(text)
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

func parseDate(text string) (calendar.Date, bool) {
	t, err := time.Parse("20060102", text)
	return calendar.DateOf(t.Date()), err == nil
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
