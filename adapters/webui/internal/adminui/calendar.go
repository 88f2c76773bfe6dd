package adminui

import (
	"cmp"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/motcua/motcua/adapters/webui/internal/forms"
	"github.com/motcua/motcua/adapters/webui/internal/ui"
	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/view"
)

// closeDays implements the form that closes the office on one day or on several consecutive days. The closure covers
// either the whole day or one period of office hours. closeDays adds one closure per day to c.file.
func (c *change) closeDays() error {
	c.title = c.Tr("Add a day off")
	c.lead = c.Tr("The due dates of open cases are recalculated.")

	closure, first := c.askClosure()
	// Stop early, because a mistyped year would make the loop add thousands of closures. askClosure has already marked
	// the input as invalid.
	if !isClosablePeriod(closure.From, closure.To) {
		return nil
	}

	for day := closure.From; day <= closure.To; day++ {
		if hasClosureOn(c.file.Closures, day) {
			first.Refuse("%s is already a day off. To change it, remove that day off first.", c.Cal.Zone().FormatDate(day))
		}
		closed := calendar.Closure{Date: day, Hours: closure.Hours, Title: closure.Reason}
		c.file.Closures = append(c.file.Closures, closed)
	}
	return nil
}

// askClosure adds inputs for the dates, hours and reason of an office closure to the form, and returns the submitted
// values. It also returns the input for the first day, so that the caller can attach a validation error to it.
func (c *change) askClosure() (closure admin.Closure, first *forms.Input) {
	first = c.Ask("date", "date", c.Tr("Date"), "").Required()
	last := c.Ask("to", "date", c.Tr("Last day"), "").WithHint(c.Tr("Only if the office is closed for more than one day."))
	closure.From = first.Date()
	closure.To = cmp.Or(last.Date(), closure.From)
	if !isClosablePeriod(closure.From, closure.To) {
		last.Refuse("The last day must not be before the first, and a closure may last at most %d days.",
			admin.MaxClosedDays)
	}

	hours := c.Choose("hours", c.Tr("Hours"), "", c.Tr("All day"), c.openingHours())
	if span, ok := calendar.ParseSession(hours.Value()); ok { // "All day" has an empty value, which leaves Hours nil
		closure.Hours = []calendar.Session{span}
	}
	closure.Reason = c.Ask("reason", "text", c.Tr("Reason"), "").Required().Title(i18n.Text{})
	return closure, first
}

// openingHours returns the office's distinct opening periods, such as "07:30-11:30", as choices for a form. They
// include any periods in which only the public counter is open, such as Saturday morning.
func (c *change) openingHours() []view.Choice {
	var choices []view.Choice
	for _, session := range slices.Concat(c.Cal.Data().Sessions, c.Cal.Data().Counter) {
		for _, span := range session.Hours {
			if !forms.HasChoice(choices, span.String()) {
				choices = append(choices, view.Choice{Value: span.String(), Title: span.String()})
			}
		}
	}
	return choices
}

// isClosablePeriod reports whether two dates are valid as the first and last day of an office closure. They must be in
// order, and span at most [admin.MaxClosedDays] days.
func isClosablePeriod(from, to calendar.Date) bool {
	return from <= to && to-from < admin.MaxClosedDays
}

func hasClosureOn(closures []calendar.Closure, day calendar.Date) bool {
	return slices.ContainsFunc(closures, func(x calendar.Closure) bool { return x.Date == day })
}

func compareClosureDates(x, y calendar.Closure) int { return cmp.Compare(x.Date, y.Date) }

// reopenDay implements the form that cancels an office closure. It removes from c.file the closure on the date in the
// query parameter "date".
func (c *change) reopenDay() error {
	day, _ := calendar.ParseDate(c.R.URL.Query().Get("date"))
	i := slices.IndexFunc(c.file.Closures, func(x calendar.Closure) bool { return x.Date == day })
	if i < 0 {
		return errGone
	}

	c.title = c.Tr("Remove the day off on %s", c.Cal.Zone().FormatDate(day))
	c.lead = c.Tr("The due dates of open cases may move earlier.")
	c.file.Closures = slices.Delete(c.file.Closures, i, i+1)
	return nil
}

// editYear implements the form on which an administrator lists a year's days off. The form also lists swaps, which are
// rest days that are worked in exchange for another day off. The query parameter "year" selects the year, and the
// submitted lists are stored in c.file.
//
// A year is provisional until its official holidays are announced. For such a year, the districts' shared calendar has
// only proposed holidays. The form starts with those, and the submitted lists replace them.
func (c *change) editYear() error {
	year, _ := strconv.Atoi(c.R.URL.Query().Get("year"))
	inForce, err := c.Cal.Year(year)
	if err != nil { // the year is missing, or the calendar does not cover all of it
		return ui.ErrNoPage
	}

	file := c.file
	zone := c.Cal.Zone()
	// The form has no syntax for hours, so closures for part of a day are neither shown nor replaced.
	isWholeDayOfYear := func(x calendar.Closure) bool { return x.Date.Year() == year && len(x.Hours) == 0 }

	// Prefill the form with the district's own days off. In a provisional year, include the proposed holidays too.
	//
	// Clone the lists, because the originals are edited in place below, and the old titles are still needed then.
	closed := slices.Clone(file.Closures)
	worked := slices.Clone(file.Worked)
	if inForce.Provisional {
		closed = inForce.Closures
		worked = inForce.Worked
		// Marking the year as announced drops the shared calendar's proposed holidays. The submitted days replace them.
		file.Announced = append(file.Announced, year)
	}
	closed = slices.DeleteFunc(closed, func(x calendar.Closure) bool { return !isWholeDayOfYear(x) })
	var swaps []string
	for _, day := range worked {
		if day.Date.Year() == year {
			swaps = append(swaps, c.Tr("%s instead of %s", zone.FormatDate(day.Date), zone.FormatDate(day.For)))
		}
	}

	c.title = c.Tr("Days off of %d", year)
	c.lead = c.Tr("The shared calendar already has this year's holidays. List only additional days off.")
	// A district that has entered the year's official holidays itself must list them all. Other districts list only
	// their additions to the shared calendar.
	if slices.Contains(file.Announced, year) {
		c.lead = c.Tr("Make these days off match the official announcement. Office hours do not change.")
	}

	february := func(day int) string { return zone.FormatDate(calendar.DateOf(year, time.February, day)) }
	off := c.AskLines("closed", c.Tr("Days off"), FormatClosures(closed, c.Lang, zone)).
		WithHint(c.Tr("One period on each line, like: %s - %s Lunar New Year", february(14), february(18)))
	swapped := c.AskLines("worked", c.Tr("Make-up working days"), strings.Join(swaps, "\n")).
		WithHint(c.Tr("One day on each line, like: %s instead of %s", february(20), february(19)))

	// Replace the file's days for this year, except closures for part of a day. Store the days off first, because
	// readSwaps looks them up.
	file.Closures = slices.DeleteFunc(file.Closures, isWholeDayOfYear)
	file.Closures = append(file.Closures, ReadClosures(off, year, closed, zone)...)
	file.Worked = slices.DeleteFunc(file.Worked, func(w calendar.WorkedDay) bool { return w.Date.Year() == year })
	c.readSwaps(swapped, year, worked)
	// Require some days off, because an empty list would replace the proposed holidays and leave the year with none.
	if inForce.Provisional {
		off.Required()
	}
	return nil
}

// FormatClosures formats days off as text for a form, which [ReadClosures] parses back. Consecutive days with the same
// title share one line, such as "14/02/2027 – 18/02/2027 Lunar New Year". It sorts list in place.
func FormatClosures(list []calendar.Closure, lang i18n.Lang, local calendar.Zone) string {
	slices.SortFunc(list, compareClosureDates)

	var lines []string
	for len(list) > 0 {
		n := 1
		// Start a new line after admin.MaxClosedDays days, because ReadClosures rejects a longer period.
		for n < min(len(list), admin.MaxClosedDays) && list[n].Date == list[n-1].Date+1 && list[n].Title == list[0].Title {
			n++
		}
		days := dateRange(local, list[0].Date, list[n-1].Date)

		// Quote a title that would be parsed wrongly, for example because it begins with a date.
		title := list[0].Title.In(lang)
		if _, _, words := ReadDays(days+" "+title, list[0].Date.Year(), local); words != title {
			title = "“" + title + "”"
		}

		lines = append(lines, days+" "+title)
		list = list[n:]
	}
	return strings.Join(lines, "\n")
}

// ReadClosures parses the days off that an administrator has typed for a year, and returns one closure per day. Each
// line has a date or a date range and then a title, such as "14/02 - 18/02 Lunar New Year". If a line is invalid,
// ReadClosures records an error on the input, and the result is incomplete.
//
// known lists the existing closures. A line with the same title as one of them keeps that closure's translation and
// legal basis, which the form does not show.
func ReadClosures(in *forms.Input, year int, known []calendar.Closure, local calendar.Zone) []calendar.Closure {
	var list []calendar.Closure
	for line := range strings.Lines(in.Value()) {
		line = strings.TrimSpace(line)
		if line == "" {
			continue
		}

		// A single date is a period of one day. An unparsable line yields no title, and so is refused below.
		from, to, words := ReadDays(line, year, local)
		to = cmp.Or(to, from)
		title, hasTitle := i18n.Parse(words)
		isInYear := from.Year() == year && to.Year() == year
		if !hasTitle || !isInYear || !isClosablePeriod(from, to) {
			in.Refuse("Cannot read “%s”. Write one or two dates of %d, and then the name of the holiday.", line, year)
			continue
		}

		closure := calendar.Closure{Title: title}
		hasSameTitle := func(x calendar.Closure) bool { return x.Title.In(in.Form.Language) == words }
		if i := slices.IndexFunc(known, hasSameTitle); i >= 0 {
			closure = known[i]
		}

		for day := from; day <= to; day++ {
			if hasClosureOn(list, day) { // an input shows only its first error, so skip the remaining lines
				in.Refuse("%s appears twice.", local.FormatDate(day))
				return nil
			}
			closure.Date = day
			list = append(list, closure)
		}
	}
	return list
}

// readSwaps parses the swapped working days that an administrator has typed for a year, and appends them to
// c.file.Worked. In a swap, the office works on a rest day and gets another day off in exchange. Each line has the form
// "20/02 instead of 19/02". An invalid line is recorded as an error on the input.
//
// known lists the existing swaps, so that an unchanged swap keeps its title.
func (c *change) readSwaps(in *forms.Input, year int, known []calendar.WorkedDay) {
	for line := range strings.Lines(in.Value()) {
		line = strings.TrimSpace(line)
		if line == "" {
			continue
		}

		day, dayOff, _ := ReadDays(line, year, c.Cal.Zone())
		swap := calendar.WorkedDay{Date: day, For: dayOff, Title: i18n.T("Make-up working day")}
		isSameSwap := func(x calendar.WorkedDay) bool { return x.Date == day && x.For == dayOff }
		if i := slices.IndexFunc(known, isSameSwap); i >= 0 {
			swap = known[i] // keep the existing title
		}

		// The second date must be either a closure in c.file, or a weekday holiday. An ordinary Saturday or Sunday does
		// not count, because a line with its two dates reversed would then be accepted.
		isListed := hasClosureOn(c.file.Closures, dayOff)
		isWeekend := dayOff.Weekday() == time.Saturday || dayOff.Weekday() == time.Sunday
		switch {
		case day.Year() != year || dayOff == 0:
			in.Refuse("Cannot read “%s”. Write the date of the make-up working day, and then the date of the day off that it makes up for.", line)
		case !isListed && (isWeekend || c.Cal.Hours(dayOff) != nil):
			in.Refuse("“%s”: the second date must be a day off. Add it to the days off above.", line)
		}
		// An invalid swap is appended too. That is harmless, because the file is not applied while any input has an
		// error.
		c.file.Worked = append(c.file.Worked, swap)
	}
}

// typedDay is the pattern for a typed date, such as "2027-02-14", "14/2" or "14.2.2027". It has two groups, which for
// the last example capture "14.2" and ".2027". The second is empty unless the date ends with a year.
const typedDay = `(\d{4}-\d{2}-\d{2}|\d{1,2}[/.]\d{1,2})([/.]\d{2,4})?`

// typedDays returns the pattern for a line in a list of days off. The line has a date, optionally a separator and a
// second date, and optionally a title. The separator is a dash, or a Vietnamese or English phrase such as "to" or
// "instead of".
//
//i18n:keep vocabulary
var typedDays = sync.OnceValue(func() *regexp.Regexp {
	const (
		separator = `(?:\s*[-–—]\s*|\s+(?i:đến|đến hết|to|làm bù cho|bù cho|cho|instead of|for)\s+)`
		words     = `(?:[\s:,]+(\D.*))?`
	)
	return regexp.MustCompile(`^` + typedDay + `(?:` + separator + typedDay + `)?` + words + `$`)
})

// ReadDays parses a typed line that has one or two dates followed by optional text, such as "14/02 - 18/02 Lunar New
// Year". The year parameter is the default for dates without a year.
//
// It returns the two dates and the text, without any enclosing “ and ”. The second date is 0 if the line has only one.
// All results are zero if the line is invalid.
func ReadDays(line string, year int, local calendar.Zone) (first, second calendar.Date, words string) {
	// Groups 1 and 2 are the first date and its year, 3 and 4 the second date and its year, and 5 the words.
	parts := typedDays().FindStringSubmatch(line)
	if parts == nil {
		return 0, 0, ""
	}

	// Try the date as typed, and then with the default year appended. An invalid date that has its own year, such as
	// "29/02/2027", fails both attempts, and so is never moved to another year.
	parse := func(day, itsYear string) (calendar.Date, bool) {
		if d, ok := local.ParseDate(day + itsYear); ok {
			return d, true
		}
		return local.ParseDate(day + itsYear + "/" + strconv.Itoa(year))
	}
	first, ok := parse(parts[1], parts[2])
	if ok && parts[3] != "" {
		second, ok = parse(parts[3], parts[4])
	}
	if !ok {
		return 0, 0, ""
	}

	words = strings.TrimSpace(parts[5])
	if strayDate.MatchString(words) { // a further date would be mistaken for part of the title
		return 0, 0, ""
	}
	// Remove the quotes that FormatClosures puts around a title that would otherwise be misread or rejected.
	if strings.HasPrefix(words, "“") && strings.HasSuffix(words, "”") {
		words = words[len("“") : len(words)-len("”")]
	}
	return first, second, words
}

// strayDate detects an extra date at the start of a holiday's title. For example, the line "04/02 and 05/02 Tết" would
// be parsed as one day off with the title "and 05/02 Tết", so it must be rejected. A date further into the title, as in
// "Quốc khánh 2/9", does not match.
//
//i18n:keep vocabulary
var strayDate = regexp.MustCompile(`^(?i:và|and|&|\+|[-–—]|tới|until)?\s*(\d{1,2}[/.]|\d{4}-\d{2}-)\d`)
