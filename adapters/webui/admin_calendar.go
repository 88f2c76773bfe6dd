package webui

import (
	"cmp"
	"errors"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/auth"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/external"
	"github.com/motcua/motcua/engine/externallist"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/view"
)

// maxClosedDays is the longest closure that a form takes. A longer one is a mistyped date.
const maxClosedDays = 60

func (c *change) closeDays() error {
	c.title = c.say("Close a day")
	c.lead = c.say("The due dates of open cases are recalculated.")
	first := c.ask("date", "date", c.say("Date"), "").required()
	last := c.ask("to", "date", c.say("Last day"), "").hint(c.say("If there are several."))
	from, to := first.date(), cmp.Or(last.date(), first.date())
	var sessions []view.Choice
	for _, s := range slices.Concat(c.cal.Data().Sessions, c.cal.Data().Counter) {
		for _, span := range s.Hours {
			if choice := (view.Choice{Value: span.String(), Title: span.String()}); !slices.Contains(sessions, choice) {
				sessions = append(sessions, choice)
			}
		}
	}
	var closure calendar.Closure
	if span, ok := calendar.ParseSpan(c.choose("hours", c.say("Hours"), "", c.say("All day"), sessions).Value()); ok {
		closure.Hours = []calendar.Span{span}
	}
	closure.Title = c.ask("reason", "text", c.say("Reason"), "").required().title(i18n.Text{})
	if to < from || to-from >= maxClosedDays {
		last.refuse("The last day must follow the first, by at most %d days.", maxClosedDays)
		return nil
	}
	for closure.Date = from; closure.Date <= to; closure.Date++ {
		if slices.ContainsFunc(c.file.Closures, func(x calendar.Closure) bool { return x.Date == closure.Date }) {
			first.refuse("%s is closed already; to change that, open it again first.", c.cal.Zone().FormatDate(closure.Date))
		}
		c.file.Closures = append(c.file.Closures, closure)
	}
	return c.findListed(from, to)
}

// findListed adds to the preview the dossiers of the latest official list that are due on closed days.
func (c *change) findListed(from, to calendar.Date) error {
	if from == 0 {
		return nil
	}
	m, err := external.For(c.client).DailyReport(c.ctx())
	switch {
	case errors.Is(err, engine.ErrNotFound):
		return nil
	case errors.Is(err, engine.ErrDenied):
		return c.warnOfLists()
	case err != nil:
		return err
	}
	for snapshots := range m.All() {
		if d := m.Latest(snapshots[0].Code); d != nil && d.Condition == externallist.InProgress && from <= d.Due.Date && d.Due.Date <= to {
			c.listed = append(c.listed, touchedCase{Number: d.Code, Effects: []string{c.say(
				"still due %s on the official list: finish it before the closure, or move the due date in that system", c.cal.Zone().FormatDate(d.Due.Date))}})
		}
	}
	return nil
}

// warnOfLists stands in for [change.findListed] if the user sees no dossiers.
func (c *change) warnOfLists() error {
	if !c.can(auth.OpCaseExternal, c.district.District) {
		return nil
	}
	listed, err := external.For(c.client).CheckLists(c.ctx(), "", nil)
	if len(listed.Systems) > 0 {
		c.warnings = append(c.warnings, c.say(
			"Due dates on official lists do not move: a case that is due on a closed day must be finished before it. Those cases are not counted here."))
	}
	return err
}

func (c *change) reopenDay() error {
	day, _ := calendar.ParseDate(c.r.URL.Query().Get("date"))
	i := slices.IndexFunc(c.file.Closures, func(x calendar.Closure) bool { return x.Date == day })
	if i < 0 {
		return errGone
	}
	c.title = c.say("Open %s again", c.cal.Zone().FormatDate(day))
	c.lead = c.say("The due dates of open cases may move earlier.")
	c.file.Closures = slices.Delete(c.file.Closures, i, i+1)
	return nil
}

// editYear takes the days off and the swapped days of a year. If the year is provisional they replace
// the proposed ones, and otherwise they come on top of the common calendar.
func (c *change) editYear() error {
	year, _ := strconv.Atoi(c.r.URL.Query().Get("year"))
	inForce, err := c.cal.Year(year)
	if err != nil {
		return errNoPage
	}
	f, local := c.file, c.cal.Zone()
	isOfYear := func(x calendar.Closure) bool { return x.Date.Year() == year && len(x.Hours) == 0 }
	closed := slices.Clone(f.Closures)
	worked := slices.Clone(f.Worked)
	c.title = c.say("Days off of %d", year)
	c.lead = c.say("The common calendar has this year's holidays. List only additional days off.")
	if inForce.Provisional {
		closed = inForce.Closures
		worked = inForce.Worked
		f.Announced = append(f.Announced, year)
	}
	if slices.Contains(f.Announced, year) {
		c.lead = c.say("Make this match the official announcement. Office hours do not change.")
	}
	closed = slices.DeleteFunc(closed, func(x calendar.Closure) bool { return !isOfYear(x) })
	var swaps []string
	for _, w := range worked {
		if w.Date.Year() == year {
			swaps = append(swaps, c.say("%s instead of %s", local.FormatDate(w.Date), local.FormatDate(w.For)))
		}
	}
	february := func(day int) string { return local.FormatDate(calendar.DateOf(year, time.February, day)) }
	off := c.ask("closed", "long", c.say("Days off"), formatClosures(closed, c.lang, local)).
		hint(c.say("One period on each line, like: %s - %s Lunar New Year", february(14), february(18)))
	swapped := c.ask("worked", "long", c.say("Days worked by swap"), strings.Join(swaps, "\n")).
		hint(c.say("One day on each line, like: %s instead of %s", february(20), february(19)))
	f.Closures = append(slices.DeleteFunc(f.Closures, isOfYear), readClosures(off, year, closed, local)...)
	f.Worked = slices.DeleteFunc(f.Worked, func(w calendar.WorkedDay) bool { return w.Date.Year() == year })
	c.readSwaps(swapped, year, worked)
	if inForce.Provisional {
		off.required()
	}
	return nil
}

// formatClosures writes one line for each run of days with the same title.
func formatClosures(list []calendar.Closure, lang i18n.Lang, local calendar.Zone) string {
	slices.SortFunc(list, func(x, y calendar.Closure) int { return cmp.Compare(x.Date, y.Date) })
	var lines []string
	for len(list) > 0 {
		n := 1
		for n < min(len(list), maxClosedDays) && list[n].Date == list[n-1].Date+1 && list[n].Title == list[0].Title {
			n++
		}
		days := dateRange(local, list[0].Date, list[n-1].Date)
		title := list[0].Title.In(lang)
		if _, _, words := readDays(days+" "+title, list[0].Date.Year(), local); words != title { // it begins like a date, for example
			title = "«" + title + "»"
		}
		lines, list = append(lines, days+" "+title), list[n:]
	}
	return strings.Join(lines, "\n")
}

// readClosures reads what formatClosures writes. A title of known keeps its other language and its basis.
func readClosures(in *input, year int, known []calendar.Closure, local calendar.Zone) (list []calendar.Closure) {
	for line := range strings.Lines(in.Value()) {
		if line = strings.TrimSpace(line); line == "" {
			continue
		}
		from, to, words := readDays(line, year, local)
		title, ok := i18n.Parse(words)
		if to = cmp.Or(to, from); !ok || from.Year() != year || to.Year() != year || to < from || to-from >= maxClosedDays {
			in.refuse("Cannot read «%s». Write one or two dates of %d, and then the name of the holiday.", line, year)
			continue
		}
		closure := calendar.Closure{Title: title}
		if i := slices.IndexFunc(known, func(x calendar.Closure) bool { return x.Title.In(in.form.language) == words }); i >= 0 {
			closure = known[i]
		}
		for closure.Date = from; closure.Date <= to; closure.Date++ {
			if slices.ContainsFunc(list, func(x calendar.Closure) bool { return x.Date == closure.Date }) {
				in.refuse("%s appears twice.", local.FormatDate(closure.Date))
				return nil
			}
			list = append(list, closure)
		}
	}
	return list
}

// readSwaps adds to the file the days that are worked in exchange for a day off.
func (c *change) readSwaps(in *input, year int, known []calendar.WorkedDay) {
	for line := range strings.Lines(in.Value()) {
		if line = strings.TrimSpace(line); line == "" {
			continue
		}
		day, dayOff, _ := readDays(line, year, c.cal.Zone())
		w := calendar.WorkedDay{Date: day, For: dayOff, Title: i18n.T("Worked by swap")}
		if i := slices.IndexFunc(known, func(x calendar.WorkedDay) bool { return x.Date == day && x.For == dayOff }); i >= 0 {
			w = known[i]
		}
		isListed := slices.ContainsFunc(c.file.Closures, func(x calendar.Closure) bool { return x.Date == dayOff })
		isWeekend := dayOff.Weekday() == time.Saturday || dayOff.Weekday() == time.Sunday
		switch {
		case day.Year() != year || dayOff == 0:
			in.refuse("Cannot read «%s». Write the day that is worked, and then the day off.", line)
		case !isListed && (isWeekend || c.cal.Hours(dayOff) != nil):
			in.refuse("«%s»: the second date must be the day off; list it above, too.", line)
		}
		c.file.Worked = append(c.file.Worked, w)
	}
}

// typedDay matches a date, and separately a year that follows it.
const typedDay = `(\d{4}-\d{2}-\d{2}|\d{1,2}[/.]\d{1,2})([/.]\d{2,4})?`

// typedDays matches a line that begins with a date, perhaps followed by a few words and another.
//
//i18n:keep vocabulary
var typedDays = sync.OnceValue(func() *regexp.Regexp {
	return regexp.MustCompile(`^` + typedDay + `(?:(?:\s*[-–—]\s*|\s+(?i:đến|đến hết|to|làm bù cho|bù cho|cho|instead of|for)\s+)` + typedDay + `)?(?:[\s:,]+(\D.*))?$`)
})

// readDays reads the one or two dates with which a line begins, and the words after them. A date
// without a year is of the given one. A date that is missing is 0, and both are if either is wrong. Words between
// « and » are taken as they are.
func readDays(line string, year int, local calendar.Zone) (first, second calendar.Date, words string) {
	parts := typedDays().FindStringSubmatch(line)
	if parts == nil {
		return 0, 0, ""
	}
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
	if words = strings.TrimSpace(parts[5]); !ok || strayDate.MatchString(words) {
		return 0, 0, ""
	}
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
