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

// closeDays closes the office on one day or on several in a row, all day or for one session.
func (c *change) closeDays() error {
	c.title = c.Tr("Add a day off")
	c.lead = c.Tr("The due dates of open cases are recalculated.")

	closure, first := c.askClosure()
	// With a mistyped year, the loop below could add a closure for each of thousands of days.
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

// askClosure asks for the days, the hours and the reason of a closure. first is the input for its first day.
func (c *change) askClosure() (closure admin.Closure, first *forms.Input) {
	first = c.Ask("date", "date", c.Tr("Date"), "").Required()
	last := c.Ask("to", "date", c.Tr("Last day"), "").WithHint(c.Tr("If the office is closed for several days."))
	closure.From = first.Date()
	closure.To = cmp.Or(last.Date(), closure.From)
	if !isClosablePeriod(closure.From, closure.To) {
		last.Refuse("The last day must not be before the first, and a closure may last at most %d days.",
			admin.MaxClosedDays)
	}

	hours := c.Choose("hours", c.Tr("Hours"), "", c.Tr("All day"), c.openingHours())
	if span, ok := calendar.ParseSession(hours.Value()); ok { // "All day" is empty, and gives a closure without hours
		closure.Hours = []calendar.Session{span}
	}
	closure.Reason = c.Ask("reason", "text", c.Tr("Reason"), "").Required().Title(i18n.Text{})
	return closure, first
}

// openingHours returns each span in which the office or its counter is open on some day, once.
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

// isClosablePeriod reports whether a form accepts two dates as the first and the last day of a closure.
func isClosablePeriod(from, to calendar.Date) bool {
	return from <= to && to-from < admin.MaxClosedDays
}

func hasClosureOn(closures []calendar.Closure, day calendar.Date) bool {
	return slices.ContainsFunc(closures, func(x calendar.Closure) bool { return x.Date == day })
}

func compareClosureDates(x, y calendar.Closure) int { return cmp.Compare(x.Date, y.Date) }

// reopenDay removes the closure on the date of the URL.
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

// editYear takes the district's own days off and swapped days of a year. If the year is provisional, they replace the
// ones that the common calendar proposes.
func (c *change) editYear() error {
	year, _ := strconv.Atoi(c.R.URL.Query().Get("year"))
	inForce, err := c.Cal.Year(year)
	if err != nil { // the URL has no year, or one that the calendar does not cover in full
		return ui.ErrNoPage
	}

	file := c.file
	zone := c.Cal.Zone()
	// A line of the form cannot express hours, so closures of part of a day are neither shown nor replaced.
	isWholeDayOfYear := func(x calendar.Closure) bool { return x.Date.Year() == year && len(x.Hours) == 0 }

	// The form starts from the district's own days or, in a provisional year, from all that are in force, including the
	// proposed ones. Its own are copied, because the file's lists are edited in place below, while the old days are
	// still needed for their titles.
	closed := slices.Clone(file.Closures)
	worked := slices.Clone(file.Worked)
	if inForce.Provisional {
		closed = inForce.Closures
		worked = inForce.Worked
		// Announcing the year drops the days that the common calendar proposes for it. The answers take their place.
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
	// In an announced year the file has all the holidays, and not just additions to the common calendar.
	if slices.Contains(file.Announced, year) {
		c.lead = c.Tr("Make this match the official announcement. Office hours do not change.")
	}

	february := func(day int) string { return zone.FormatDate(calendar.DateOf(year, time.February, day)) }
	off := c.AskLines("closed", c.Tr("Days off"), formatClosures(closed, c.Lang, zone)).
		WithHint(c.Tr("One period on each line, like: %s - %s Lunar New Year", february(14), february(18)))
	swapped := c.AskLines("worked", c.Tr("Make-up working days"), strings.Join(swaps, "\n")).
		WithHint(c.Tr("One day on each line, like: %s instead of %s", february(20), february(19)))

	// The answers replace what the file has for the year, except the closures of part of a day. The days off come
	// first, because readSwaps looks them up.
	file.Closures = slices.DeleteFunc(file.Closures, isWholeDayOfYear)
	file.Closures = append(file.Closures, readClosures(off, year, closed, zone)...)
	file.Worked = slices.DeleteFunc(file.Worked, func(w calendar.WorkedDay) bool { return w.Date.Year() == year })
	c.readSwaps(swapped, year, worked)
	// The answer replaces the proposed holidays, so an empty one would leave the year without any.
	if inForce.Provisional {
		off.Required()
	}
	return nil
}

// formatClosures writes one line for each run of days with the same title.
func formatClosures(list []calendar.Closure, lang i18n.Lang, local calendar.Zone) string {
	slices.SortFunc(list, compareClosureDates)

	var lines []string
	for len(list) > 0 {
		n := 1
		// A run is cut at admin.MaxClosedDays, because readClosures refuses a longer period.
		for n < min(len(list), admin.MaxClosedDays) && list[n].Date == list[n-1].Date+1 && list[n].Title == list[0].Title {
			n++
		}
		days := dateRange(local, list[0].Date, list[n-1].Date)

		// Quote a title that would not be read back as it is, such as one that begins like a date.
		title := list[0].Title.In(lang)
		if _, _, words := readDays(days+" "+title, list[0].Date.Year(), local); words != title {
			title = "«" + title + "»"
		}

		lines = append(lines, days+" "+title)
		list = list[n:]
	}
	return strings.Join(lines, "\n")
}

// readClosures reads what formatClosures writes. The form shows a title in one language only, so a line with the title
// of a known closure keeps that closure's other language and its basis. If a line is faulty, it refuses the input, and
// the result is incomplete.
func readClosures(in *forms.Input, year int, known []calendar.Closure, local calendar.Zone) []calendar.Closure {
	var list []calendar.Closure
	for line := range strings.Lines(in.Value()) {
		line = strings.TrimSpace(line)
		if line == "" {
			continue
		}

		// A line with one date is a period of one day. One that readDays cannot read has no words, and so no title.
		from, to, words := readDays(line, year, local)
		to = cmp.Or(to, from)
		title, hasTitle := i18n.Parse(words)
		isInYear := from.Year() == year && to.Year() == year
		if !hasTitle || !isInYear || !isClosablePeriod(from, to) {
			in.Refuse("Cannot read «%s». Write one or two dates of %d, and then the name of the holiday.", line, year)
			continue
		}

		closure := calendar.Closure{Title: title}
		hasSameTitle := func(x calendar.Closure) bool { return x.Title.In(in.Form.Language) == words }
		if i := slices.IndexFunc(known, hasSameTitle); i >= 0 {
			closure = known[i]
		}

		// The file has one closure for each day of the period.
		for day := from; day <= to; day++ {
			if hasClosureOn(list, day) { // the input keeps only its first refusal, so the other lines need not be read
				in.Refuse("%s appears twice.", local.FormatDate(day))
				return nil
			}
			closure.Date = day
			list = append(list, closure)
		}
	}
	return list
}

// readSwaps adds to the file the days that are worked in exchange for a day off.
func (c *change) readSwaps(in *forms.Input, year int, known []calendar.WorkedDay) {
	for line := range strings.Lines(in.Value()) {
		line = strings.TrimSpace(line)
		if line == "" {
			continue
		}

		day, dayOff, _ := readDays(line, year, c.Cal.Zone())
		swap := calendar.WorkedDay{Date: day, For: dayOff, Title: i18n.T("Worked by swap")}
		isSameSwap := func(x calendar.WorkedDay) bool { return x.Date == day && x.For == dayOff }
		if i := slices.IndexFunc(known, isSameSwap); i >= 0 {
			swap = known[i] // it keeps its title
		}

		// The day off must be a closure of the file, or a weekday on which the calendar has no hours, such as a holiday
		// of the common calendar. A weekend must be in the file, or a line with its two dates the wrong way round would
		// pass.
		isListed := hasClosureOn(c.file.Closures, dayOff)
		isWeekend := dayOff.Weekday() == time.Saturday || dayOff.Weekday() == time.Sunday
		switch {
		case day.Year() != year || dayOff == 0:
			in.Refuse("Cannot read «%s». Write the day that is worked, and then the day off.", line)
		case !isListed && (isWeekend || c.Cal.Hours(dayOff) != nil):
			in.Refuse("«%s»: the second date must be a day off. Add it to the days off above.", line)
		}
		// A refused swap does no harm here: the file is not loaded while an input has a problem.
		c.file.Worked = append(c.file.Worked, swap)
	}
}

// typedDay matches a date, and separately a year that follows it.
const typedDay = `(\d{4}-\d{2}-\d{2}|\d{1,2}[/.]\d{1,2})([/.]\d{2,4})?`

// typedDays matches a line that begins with a date, perhaps followed by a few words and another.
//
//i18n:keep vocabulary
var typedDays = sync.OnceValue(func() *regexp.Regexp {
	const (
		separator = `(?:\s*[-–—]\s*|\s+(?i:đến|đến hết|to|làm bù cho|bù cho|cho|instead of|for)\s+)`
		words     = `(?:[\s:,]+(\D.*))?`
	)
	return regexp.MustCompile(`^` + typedDay + `(?:` + separator + typedDay + `)?` + words + `$`)
})

// readDays reads the one or two dates with which a line begins, and the words after them. A date without a year is of
// the given one. second is 0 if there is only one date. All results are zero if the line cannot be read, as when
// either date is wrong. If the words as a whole are between « and », it returns what is between them.
func readDays(line string, year int, local calendar.Zone) (first, second calendar.Date, words string) {
	// Groups 1 and 2 are the first date and its year, 3 and 4 the second date and its year, and 5 the words.
	parts := typedDays().FindStringSubmatch(line)
	if parts == nil {
		return 0, 0, ""
	}

	// The typed text is tried first, because it may be a whole date. A day and a month alone need the year added.
	// The second attempt keeps itsYear so that it fails if a year was typed. Otherwise the invalid "29/02/2027" could
	// be read as 29 February of the given year.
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
	if strayDate.MatchString(words) { // that date would be lost in the title
		return 0, 0, ""
	}
	// formatClosures quotes a title that would otherwise be misread, or be refused by the test above.
	if strings.HasPrefix(words, "«") && strings.HasSuffix(words, "»") {
		words = words[len("«") : len(words)-len("»")]
	}
	return first, second, words
}

// strayDate matches words that begin like another date of the period: "và 05/02 Tết". In "Quốc khánh 2/9"
// the date is part of the name.
//
//i18n:keep vocabulary
var strayDate = regexp.MustCompile(`^(?i:và|and|&|\+|[-–—]|tới|until)?\s*(\d{1,2}[/.]|\d{4}-\d{2}-)\d`)
